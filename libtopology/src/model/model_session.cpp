// Nothing here sends a change to a real server.
#include "model/model_session.hpp"

#include <atomic>
#include <boost/asio/this_coro.hpp>

#include "control/control_session.hpp"
#include "control/decode_state.hpp"
#include "core/message_text.hpp"
#include "core/pause.hpp"
#include "core/time_slice.hpp"
#include "net/try.hpp"

namespace topology::mysql {

namespace {

// Beyond the numbers of real sessions.
std::uint64_t next_model_session() {
  static std::atomic<std::uint64_t> next = std::uint64_t{1} << 40U;
  return ++next;
}

VariableNames semi_sync_variables(const ServerState& state) {
  if (!state.semi_sync.available) {
    return {};
  }
  VariableNames names{"rpl_semi_sync_master_enabled", "rpl_semi_sync_slave_enabled"};
  if (!state.version.is_mariadb()) {
    names.insert("rpl_semi_sync_master_wait_for_slave_count");
  }
  return names;
}

// Each step visits all servers. A whole run on a small model is shorter than a slice.
boost::asio::awaitable<void> share_event_loop(const ServerModel& model) {
  constexpr std::size_t small_model = 8;
  if (model.servers.size() > small_model) {
    co_await TimeSlice::await();
  }
}

ControlBackend::Answer<void> read_into(ServerModel& model, ControlBackend& real, Deadline deadline) {
  auto state = co_await real.read_state(deadline);
  // As in a real run, a receiver that has just been started gets time to connect.
  const auto settled_by = deadline - (deadline - std::chrono::steady_clock::now()) / 2;
  while (state && std::ranges::any_of(state->channels, is_starting) && std::chrono::steady_clock::now() < settled_by) {
    co_await pause_for(std::chrono::milliseconds(10));
    state = co_await real.read_state(deadline);
  }
  if (!state) {
    co_return state.error();
  }
  const auto position = co_await real.read_log_position(deadline);
  co_await share_event_loop(model);
  if (!model.servers.contains(state->key)) {
    const bool is_dead = model.assumed_dead.contains(state->key);
    model.add({std::move(*state), position ? *position : BinlogCoordinates(), true, is_dead});
  }
  co_return Result<void>();
}

// What the servers above this one had received and not applied when they were read.
TransactionSet backlog_above(const ServerModel& model, const ServerModel::Server& server) {
  TransactionSet waiting;
  const auto* replica = &server;
  for (auto hops = model.servers.size(); hops > 0; --hops) {
    const auto& channels = replica->state.channels;
    const auto channel = std::ranges::find(channels, ThreadState::running, &ReplicationChannel::io_thread);
    const auto source =
        channel == channels.end() ? model.servers.end() : model.servers.find(model.source_key(*channel));
    if (source == model.servers.end()) {
      break;
    }
    replica = &source->second;
    const auto is_delayed = [](const ReplicationChannel& each) { return each.sql_delay.count() > 0; };
    if (replica->backlog || std::ranges::any_of(replica->state.channels, is_delayed)) {
      waiting = waiting.united(replica->state.received.subtracted(replica->state.executed));
    }
  }
  return waiting;
}

}  // namespace

ModelSession::ModelSession(std::shared_ptr<ServerModel> model, ServerModel::Server& modeled,
                           std::unique_ptr<ControlBackend> real)
    : model_(std::move(model)), modeled_(modeled), real_(std::move(real)) {
  const auto& state = modeled.state;
  server = real_ ? real_->server : ConnectedServer{state.key, state.version, semi_sync_variables(state), "model@%", {}};
  server.connection_id = next_model_session();
  modeled.sessions.insert(server.connection_id);
}

ModelSession::Answer<std::unique_ptr<ControlBackend>> ModelSession::connect(boost::asio::any_io_executor executor,
                                                                            ConnectOptions options, Deadline deadline) {
  auto model = std::move(options.model);
  const auto key = options.server;
  const auto source_name = options.source_name();
  const auto is_outside = options.is_outside;
  const bool logs_in = !options.held_session;
  std::unique_ptr<ControlBackend> real;
  if (const auto known = model->servers.find(key); known == model->servers.end() || known->second.is_real) {
    CO_TRY_ASSIGN(auto connected, co_await ControlSession::connect(std::move(executor), std::move(options), deadline));
    real = std::move(connected);
    real->server.is_outside = is_outside;
    CO_TRY(co_await read_into(*model, *real, deadline));
  }
  co_await share_event_loop(*model);
  auto& modeled = model->servers.at(key);
  if (std::exchange(modeled.source_name, source_name) != source_name && source_name != key) {
    model->replicate();  // a receiver that has never connected finds it only by this name
  }
  if (modeled.is_dead) {
    co_return make_error(Errc::connection_failed, key.to_string() + ": assumed to be dead");
  }
  if (logs_in && modeled.login_error.code) {
    co_return modeled.login_error;
  }
  co_return std::unique_ptr<ControlBackend>(new ModelSession(std::move(model), modeled, std::move(real)));
}

void ModelSession::end(std::uint64_t session) noexcept {
  modeled_.sessions.erase(session);
  modeled_.lock_holder = modeled_.lock_holder == session ? 0 : modeled_.lock_holder;
}

bool ModelSession::is_alive() const noexcept {
  return !modeled_.is_dead && modeled_.sessions.contains(server.connection_id) && (!real_ || real_->is_alive());
}

Error ModelSession::lost() const {
  return make_error(Errc::connection_lost, server.key.to_string());
}

ModelSession::Answer<std::vector<ResultSet>> ModelSession::ask(ControlStatements statements, Deadline deadline) {
  if (!is_alive()) {
    co_return lost();
  }
  if (real_) {
    auto answers = co_await real_->ask(std::move(statements), deadline);
    co_await share_event_loop(*model_);
    co_return answers;
  }
  std::vector<ResultSet> answers;
  for (const auto& statement : statements) {
    const auto known = modeled_.answers.find(statement.text);
    answers.push_back(known == modeled_.answers.end() ? ResultSet() : known->second);
  }
  co_return answers;
}

ModelSession::Answer<ServerState> ModelSession::read_state(Deadline deadline) {
  co_await share_event_loop(*model_);
  apply_delayed();
  // A backlog may never end, so it counts as applied only when the real server shows that.
  const auto backlog = modeled_.backlog;
  const auto awaited = backlog_above(*model_, modeled_).subtracted(modeled_.state.received);
  if (real_ && (backlog || !awaited.empty())) {
    const auto real = co_await real_->read_state(deadline);
    const auto* const channel = real && backlog ? real->channel(backlog->name) : nullptr;
    if (channel != nullptr && (backlog->is_replicating() ? channel->exec_coordinates >= backlog->read_coordinates
                                                         : real->executed.contains(real->received))) {
      modeled_.backlog.reset();
    }
    if (real && real->received.contains(awaited)) {
      modeled_.state.received = modeled_.state.received.united(awaited);
    }
    model_->replicate();
  }
  co_return is_alive() ? Result<ServerState>(modeled_.state) : Result<ServerState>(lost());
}

ModelSession::Answer<BinlogCoordinates> ModelSession::read_log_position(Deadline /*deadline*/) {
  co_return is_alive() ? Result<BinlogCoordinates>(modeled_.log_position) : Result<BinlogCoordinates>(lost());
}

// The real server has applied its relay log once its delay has passed.
void ModelSession::apply_delayed() {
  for (auto& channel : modeled_.state.channels) {
    if (real_ && channel.sql_delay.count() > 0 && std::chrono::steady_clock::now() >= opened_at_ + channel.sql_delay) {
      const auto delay = std::exchange(channel.sql_delay, {});
      model_->replicate();
      channel.sql_delay = delay;
    }
  }
}

ModelSession::Answer<bool> ModelSession::is_commit_blocked(Deadline deadline) {
  if (!real_) {
    co_return modeled_.lock_holder != 0;
  }
  co_return co_await real_->is_commit_blocked(deadline);
}

ModelSession::Answer<bool> ModelSession::wait(Applied wanted, Deadline deadline) {
  if (!is_alive()) {
    co_return lost();
  }
  const auto* channel = modeled_.state.channel(wanted.channel);
  if (wanted.coordinates.empty() ? modeled_.state.executed.contains(wanted.transactions)
                                 : channel != nullptr && channel->exec_coordinates >= wanted.coordinates) {
    co_return true;
  }
  co_await pause_for(server_limit(deadline));
  co_return false;
}

// What the real server would say to a statement for which the account lacks the privilege.
ModelSession::Answer<void> ModelSession::check_privileges(const ControlStatements& statements, Deadline deadline) {
  if (real_ && !grants_ && !assumes_privileges) {
    ControlStatement question{.text = "SHOW GRANTS"};
    auto rows = co_await ask_one(*real_, std::move(question), deadline);
    grants_ = rows ? std::move(*rows) : ResultSet();
  }
  for (const auto& statement : statements) {
    if (grants_ && !grants_->empty() && lacks_privilege(*grants_, statement.need, server.version)) {
      co_return make_error(Errc::access_denied,
                           format("{}: {} would be denied; needed: {}", server.key, shown(statement),
                                  grant_text(privilege_for(statement.need, server.version), server.account)));
    }
  }
  co_return Result<void>();
}

ModelSession::Answer<void> ModelSession::execute(const Change& change, ControlStatements statements,
                                                 Deadline deadline) {
  CO_TRY(co_await check_privileges(statements, deadline));
  co_await share_event_loop(*model_);
  using Fault = ServerModel::Fault;
  const auto fault = is_alive() && model_->before_change ? model_->before_change(server.key, change) : Fault::none;
  if (fault == Fault::refused) {
    co_return make_error(Errc::query_failed,
                         server.key.to_string() + ": refused " + (statements.empty() ? "" : shown(statements.back())));
  }
  if (is_alive() && fault != Fault::not_arrived) {
    model_->apply(modeled_, change);
    if (const auto* ended = std::get_if<EndSession>(&change)) {
      end(ended->id);
    } else if (std::holds_alternative<LockCommits>(change)) {
      modeled_.lock_holder = server.connection_id;
    }
  }
  if (fault != Fault::none) {
    end(server.connection_id);
  }
  co_return is_alive() ? Result<void>() : Result<void>(lost());
}

ModelSession::Answer<Executed> ModelSession::execute_until_refused(const Change& change, ControlStatements statements,
                                                                   Deadline deadline) {
  const Executed all{statements.size()};
  const auto done = co_await execute(change, std::move(statements), deadline);
  co_return done ? Result<Executed>(all) : Result<Executed>(done.error());
}

}  // namespace topology::mysql
