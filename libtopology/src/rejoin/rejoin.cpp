// Looks at both masters, then changes the old one.
#include "topology/recovery/rejoin.hpp"

#include <algorithm>
#include <boost/asio/this_coro.hpp>
#include <memory>
#include <optional>
#include <string_view>
#include <utility>

#include "recovery/transactions.hpp"
#include "rejoin/comparison.hpp"
#include "rejoin/replication_account.hpp"
#include "rejoin/replication_check.hpp"
#include "topology/mysql/session.hpp"
#include "topology/recovery/fence.hpp"

namespace topology::recovery {

namespace asio = boost::asio;
using std::chrono::steady_clock;

namespace {

constexpr std::size_t most_siblings = 3;  // that are asked, one after the other

class Rejoining {
 public:
  using Done = asio::awaitable<Result<void>>;
  using Report = Result<RejoinReport>;

  Rejoining(asio::any_io_executor executor, RejoinRequest request, RejoinOptions options)
      : executor_(std::move(executor)), request_(std::move(request)), options_(std::move(options)) {}

  asio::awaitable<Report> run();

 private:
  [[nodiscard]] mysql::Deadline in(std::chrono::milliseconds time) const { return steady_clock::now() + time; }
  [[nodiscard]] std::string names(std::string_view verb) const {
    return request_.old_master.to_string() + " " + std::string(verb) + " " + request_.new_master.to_string();
  }

  Done connect(InstanceKey key, std::unique_ptr<mysql::ServerControl>& control);
  Done look();
  asio::awaitable<Result<std::string>> read_variable(InstanceKey key, std::string name);
  Done add_replicated_position();
  asio::awaitable<std::string> warning();
  asio::awaitable<void> look_at_siblings();
  Done find_account();
  asio::awaitable<void> add_ciphersuites();
  asio::awaitable<Report> close();
  Done change();
  [[nodiscard]] Report refusal(ExtraTransactions extra) const;

  asio::any_io_executor executor_;
  RejoinRequest request_;
  RejoinOptions options_;
  std::unique_ptr<mysql::ServerControl> old_control_;
  std::unique_ptr<mysql::ServerControl> new_control_;
  ServerState old_;
  ServerState new_;
  std::optional<ServerState> sibling_;  // the first that answers and replicates from the new master
  mysql::SourceChange change_;
};

Rejoining::Done Rejoining::connect(InstanceKey key, std::unique_ptr<mysql::ServerControl>& control) {
  auto options = options_.connect_options(key);
  const auto deadline = in(options_.connect_timeout);
  auto connected = co_await mysql::ServerControl::connect(executor_, std::move(options), deadline);
  if (!connected) {
    co_return connected.error();
  }
  control = std::move(*connected);
  co_return Result<void>();
}

// The new master last: what it writes meanwhile would look like a loss otherwise.
Rejoining::Done Rejoining::look() {
  const auto deadline = in(options_.statement_timeout);
  auto old_state = co_await old_control_->read_state(deadline);
  if (!old_state) {
    co_return old_state.error();
  }
  old_ = std::move(*old_state);
  auto new_state = co_await new_control_->read_state(deadline);
  if (!new_state) {
    co_return new_state.error();
  }
  new_ = std::move(*new_state);
  if (new_.version.is_mariadb()) {
    const auto added = co_await add_replicated_position();
    co_return added;
  }
  co_return Result<void>();
}

asio::awaitable<Result<std::string>> Rejoining::read_variable(InstanceKey key, std::string name) {
  auto options = options_.connect_options(key);
  const auto deadline = in(options_.connect_timeout + options_.statement_timeout);
  const auto session = co_await mysql::Session::connect(executor_, std::move(options), deadline);
  if (!session) {
    co_return session.error();
  }
  auto statement = "SELECT @@GLOBAL." + name;
  const auto rows = co_await (*session)->execute(std::move(statement), deadline);
  if (!rows) {
    co_return rows.error();
  }
  co_return rows->empty() ? std::string() : std::string(rows->row(0).text(std::size_t{0}));
}

// A MariaDB server that was made from a backup has not logged what it began with, and names it nowhere else once it has
// written itself.
Rejoining::Done Rejoining::add_replicated_position() {
  std::string name = "gtid_slave_pos";
  const auto text = co_await read_variable(request_.new_master, std::move(name));
  if (!text) {
    co_return text.error();
  }
  const auto position = MariadbGtidPosition::parse(*text);
  if (!position) {
    co_return position.error();
  }
  for (const auto& gtid : gtids_of(*position)) {
    new_.binlog_state.add(gtid);
  }
  co_return Result<void>();
}

// The binary log, and with it the GTIDs, may know of commits that a crashed server's tables have lost.
asio::awaitable<std::string> Rejoining::warning() {
  std::string name = "innodb_flush_log_at_trx_commit";
  const auto value = co_await read_variable(request_.old_master, std::move(name));
  if (!value || *value == "1") {
    co_return "";
  }
  co_return "; it does not flush every commit (innodb_flush_log_at_trx_commit is " + *value +
      "), so if it has crashed, compare its data or rebuild it";
}

asio::awaitable<void> Rejoining::look_at_siblings() {
  const auto count = std::min(request_.siblings.size(), most_siblings);
  for (std::size_t i = 0; i < count && !sibling_; ++i) {
    std::unique_ptr<mysql::ServerControl> control;
    const auto key = request_.siblings[i];
    const auto connected = co_await connect(key, control);
    if (!connected) {
      continue;
    }
    const auto deadline = in(options_.statement_timeout);
    auto state = co_await control->read_state(deadline);
    if (state && channel_from(*state, new_) != nullptr) {
      sibling_ = std::move(*state);
    }
  }
}

Rejoining::Done Rejoining::find_account() {
  const auto* model = sibling_ ? channel_from(*sibling_, new_) : nullptr;
  change_.source = request_.new_master;
  change_.positioning = mysql::Positioning::former_primary;
  change_.channel = model == nullptr ? "" : model->name;
  const auto own = std::ranges::find(old_.channels, change_.channel, &ReplicationChannel::name);
  // A channel without TLS may be left from an earlier attempt, or from the operator who supplied the account.
  auto tls = model != nullptr ? std::optional(model->tls) : request_.tls;
  if (own == old_.channels.end() || (tls && tls->allowed && !own->tls.allowed)) {
    change_.tls = std::move(tls);
  }
  std::string trouble;
  const auto take = [&](Result<ReplicationAccount> found) {
    if (!found) {
      trouble += "; " + found.error().message();
      return false;
    }
    change_.credentials = std::move(found->credentials);
    if (found->tls) {
      change_.tls = std::move(found->tls);
    }
    return true;
  };
  const auto deadline = in(options_.connect_timeout + options_.statement_timeout);
  if (!options_.credentials_query.empty()) {
    auto server = options_.connect_options(request_.new_master);
    auto query = options_.credentials_query;
    auto found = co_await ask_for_account(std::move(server), std::move(query), deadline);
    if (take(std::move(found))) {
      co_return Result<void>();
    }
  }
  if (own != old_.channels.end() && !own->user.empty()) {
    co_return Result<void>();
  }
  if (!old_.version.is_mariadb() && sibling_) {
    auto server = options_.connect_options(sibling_->key);
    auto channel = change_.channel;
    auto found = co_await read_stored_account(std::move(server), std::move(channel), deadline);
    if (take(std::move(found))) {
      co_return Result<void>();
    }
  }
  co_return make_error(Errc::invalid_argument,
                       names("has no account to replicate from") + trouble +
                           ". Set ReplicationCredentialsQuery, or give it one by hand and try again: " +
                           statement_with_account(old_.version, request_.new_master));
}

asio::awaitable<void> Rejoining::add_ciphersuites() {
  if (!change_.tls || !sibling_ || old_.version.is_mariadb()) {
    co_return;
  }
  auto server = options_.connect_options(sibling_->key);
  const auto deadline = in(options_.connect_timeout + options_.statement_timeout);
  auto suites = co_await read_ciphersuites(std::move(server), change_.channel, deadline);
  change_.tls->ciphersuites = std::move(suites);
}

// Nothing may be written between the last comparison and the change.
asio::awaitable<Rejoining::Report> Rejoining::close() {
  RejoinReport report;
  if (refuses_writes(old_)) {
    co_return report;
  }
  auto options = options_.connect_options(request_.old_master);
  const auto fenced = co_await fence(*old_control_, std::move(options));
  if (!fenced) {
    co_return fenced.error();
  }
  const auto seen = co_await look();
  if (!seen) {
    co_return seen.error();
  }
  auto extra = find_extra_transactions(old_, new_);
  if (!extra.empty()) {
    co_return refusal(std::move(extra));
  }
  co_return report;
}

// A replica that is still a semi-synchronous source would wait for an acknowledgement of all that it applies: 10 s, or
// for ever (tried on MariaDB 10.11).
Rejoining::Done Rejoining::change() {
  const bool is_semi_sync = sibling_ ? sibling_->semi_sync.replica_enabled : new_.semi_sync.master_enabled;
  const auto deadline = in(options_.statement_timeout);
  if (old_.semi_sync.available && old_.semi_sync.replica_enabled != is_semi_sync) {
    const auto set = co_await old_control_->set_semi_sync_replica(is_semi_sync, deadline);
    if (!set) {
      co_return set;
    }
  }
  if (old_.semi_sync.master_enabled) {
    const mysql::SemiSyncSource off;
    const auto set = co_await old_control_->set_semi_sync_source(off, deadline);
    if (!set) {
      co_return set;
    }
  }
  auto change = change_;
  const auto changed = co_await old_control_->change_source(std::move(change), deadline);
  if (!changed) {
    co_return changed;
  }
  const auto received = co_await wait_until_replicating(*old_control_, change_, options_);
  co_return received;
}

Rejoining::Report Rejoining::refusal(ExtraTransactions extra) const {
  RejoinReport report;
  report.end = RejoinEnd::has_extra_transactions;
  report.message = describe_extra(old_, new_, extra);
  report.extra = std::move(extra);
  return report;
}

asio::awaitable<Rejoining::Report> Rejoining::run() {
  const auto reached_old = co_await connect(request_.old_master, old_control_);
  if (!reached_old) {
    co_return reached_old.error();
  }
  const auto reached_new = co_await connect(request_.new_master, new_control_);
  if (!reached_new) {
    co_return reached_new.error();
  }
  const auto seen = co_await look();
  if (!seen) {
    co_return seen.error();
  }
  if (auto obstacle = find_obstacle(old_, new_, options_.older_replicas)) {
    co_return std::move(*obstacle);
  }
  RejoinReport report;
  const auto* present = channel_from(old_, new_);
  if (present != nullptr && present->is_replicating()) {
    report.message = names("replicates from") + " already";
    co_return report;
  }
  auto extra = find_extra_transactions(old_, new_);
  if (!extra.empty()) {
    co_return refusal(std::move(extra));
  }
  co_await look_at_siblings();
  const auto found = co_await find_account();
  if (!found) {
    co_return found.error();
  }
  co_await add_ciphersuites();
  const auto caution = co_await warning();
  if (request_.mode == RejoinMode::dry_run) {
    report.end = RejoinEnd::possible;
    report.message = names("would replicate from") + caution;
    co_return report;
  }
  auto closed = co_await close();
  if (!closed || closed->end == RejoinEnd::has_extra_transactions) {
    co_return closed;
  }
  const auto changed = co_await change();
  if (!changed) {
    co_return changed.error();
  }
  report.message = names("replicates from") + caution;
  co_return report;
}

}  // namespace

asio::awaitable<Result<RejoinReport>> detail::rejoin(RejoinRequest request, RejoinOptions options) {
  const auto executor = co_await asio::this_coro::executor;
  Rejoining rejoining(executor, std::move(request), std::move(options));
  auto report = co_await rejoining.run();
  co_return report;
}

}  // namespace topology::recovery
