// Changes max_connections with SET GLOBAL, so a restart of the server also restores it.
#include "supervisor/controller/connection_limit.hpp"

#include "control/control_statements.hpp"
#include "core/message_text.hpp"
#include "supervisor/state/lease.hpp"
#include "supervisor/state/record_keeper.hpp"

namespace topology::supervisor {

using namespace std::chrono_literals;
using std::chrono::steady_clock;

void ConnectionLimit::make_room(RoomFor room) {
  needed_at_ = steady_clock::now();
  if (!std::exchange(is_busy_, true)) {
    context_.tasks.spawn("connection limit", adjust(shared_from_this(), room));
  }
}

void ConnectionLimit::restore_if_due() {
  if (steady_clock::now() >= needed_at_ + 3s && !std::exchange(is_busy_, true)) {
    context_.tasks.spawn("connection limit", adjust(shared_from_this(), std::nullopt));
  }
}

std::optional<RaisedLimit> ConnectionLimit::stored() const {
  return note_on(context_.keeper->notes(), master_).connection_limit;
}

boost::asio::awaitable<Result<void>> ConnectionLimit::store(std::optional<RaisedLimit> limit) {
  return context_.keeper->amend(master_, [limit](MemberNote& note) { note.connection_limit = limit; });
}

// The failure detector no longer watches a master that has been replaced.
boost::asio::awaitable<Result<mysql::ResultSet>> ConnectionLimit::query(std::string statement) {
  if (auto& detector = context_.monitor.detector(); detector.last_seen(master_)) {
    co_return co_await detector.query(master_, std::move(statement));
  }
  const auto& options = context_.policy.operations;
  auto login = options.connect_options(master_);
  if (const auto seen = context_.keeper->last_probe(master_)) {
    login.expected_identity = identity_of(*seen);
  }
  const auto executor = context_.tasks.executor();
  const auto deadline = steady_clock::now() + options.connect_timeout + 2s;
  const auto control = co_await mysql::ServerControl::connect(executor, std::move(login), deadline);
  Lease lease(context_.store);
  const bool leads = co_await lease.may_act();
  if (!control || !leads) {
    co_return control ? make_error(Errc::canceled, "this node is no longer the leader") : control.error();
  }
  co_return co_await (*control)->select(statement, statement, deadline);
}

boost::asio::awaitable<std::optional<std::uint64_t>> ConnectionLimit::read_number(std::string statement) {
  const auto rows = co_await query(std::move(statement));
  co_return rows && !rows->empty() ? rows->row(0).number<std::uint64_t>("Value") : std::nullopt;
}

ConnectionLimit::Task ConnectionLimit::set_limit(std::uint64_t limit, std::string reason) {
  Lease lease(context_.store);
  if (!co_await lease.may_act()) {
    co_return;
  }
  auto statement = mysql::set_connection_limit_statement(limit).text;
  const auto done = co_await query(std::move(statement));
  const auto message = format("{}: {}", reason, done ? "done" : done.error().message());
  const auto view = context_.view();
  const auto* const node = view.find(master_);
  if (node != nullptr && std::exchange(last_message_, message) != message) {
    context_.log.info({.instance = master_.to_string()}, "{}: {}", master_, message);
    context_.events.on_repair(cluster_info(*view.topology, view.topology->cluster_of(*node)), master_, message);
  }
}

ConnectionLimit::Task ConnectionLimit::raise(RoomFor room) {
  auto question = mysql::no_free_connection_statement().text;
  const auto connected = co_await read_number(std::move(question));
  if (!connected) {
    co_return;
  }
  question = mysql::connection_limit_statement().text;
  const auto present = co_await read_number(std::move(question));
  if (!present) {
    co_return;
  }
  const auto configured = stored().value_or(RaisedLimit()).original(*present);
  const RaisedLimit limit{configured, *present, raised_connection_limit(configured, *connected, room)};
  if (limit.raised <= limit.previous) {
    co_return;
  }
  if (co_await store(limit)) {
    auto reason =
        format("it is full while its commits wait; raising max_connections from {} to {}", configured, limit.raised);
    co_await set_limit(limit.raised, std::move(reason));
  }
}

// The note ends in the next call, which reads the limit back.
ConnectionLimit::Task ConnectionLimit::restore() {
  auto question = mysql::connection_limit_statement().text;
  const auto present = co_await read_number(std::move(question));
  if (!present) {
    co_return;
  }
  const auto configured = stored().value_or(RaisedLimit()).original(*present);
  if (configured == *present) {
    [[maybe_unused]] const auto saved = co_await store(std::nullopt);
    co_return;
  }
  auto reason = format("restoring max_connections to {}", configured);
  co_await set_limit(configured, std::move(reason));
}

ConnectionLimit::Task ConnectionLimit::adjust(std::shared_ptr<ConnectionLimit> self, std::optional<RoomFor> room) {
  const auto end = net::on_release([&] { self->is_busy_ = false; });
  auto work = room ? self->raise(*room) : self->restore();
  co_await std::move(work);
}

}  // namespace topology::supervisor
