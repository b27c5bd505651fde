// Looks at the master and its replicas once more before it changes anything: two of them must not take writes.
#include "topology/recovery/read_only_master.hpp"

#include <algorithm>
#include <boost/asio/this_coro.hpp>
#include <map>
#include <memory>
#include <optional>

#include "engine/run_all.hpp"
#include "operations/failover/recovery_context.hpp"
#include "recovery/transactions.hpp"
#include "topology/mysql/server_control.hpp"
#include "topology/recovery/fence.hpp"
#include "topology/recovery/journal.hpp"

namespace topology::recovery {

namespace asio = boost::asio;
using std::chrono::steady_clock;

namespace {

bool replicates(const ServerState& state) noexcept {
  return std::ranges::any_of(state.channels, [](const auto& channel) { return is_started(channel.io_thread); });
}

// What the master wrote and no longer has, as after a power failure without sync_binlog.
TransactionSet lost_commits(const ServerState& master, const TransactionSet& elsewhere) {
  const auto missing = elsewhere.subtracted(ended_master(master, {}).transactions);
  if (const auto* gtids = missing.mysql()) {
    return TransactionSet(gtids->subtracted(gtids->without_uuids(std::span(&master.server_uuid, 1))));
  }
  MariadbGtidPosition own;
  for (const auto& gtid : gtids_of(mariadb_position(missing))) {
    if (gtid.server_id == master.server_id) {
      own.add(gtid);
    }
  }
  return TransactionSet(std::move(own));
}

class MasterOpening {
 public:
  MasterOpening(asio::any_io_executor executor, ReadOnlyMaster master, RecoveryOptions options, Ports ports)
      : executor_(std::move(executor)),
        master_(std::move(master)),
        options_(std::move(options)),
        ports_(ports),
        context_(ports, master_.uid, master_.key, options_.look_timeout) {}

  asio::awaitable<RecoveryReport> run();

 private:
  using Task = asio::awaitable<void>;

  asio::awaitable<bool> prepare();
  asio::awaitable<bool> look();
  asio::awaitable<bool> open();
  Task look_at_master();
  Task look_at_replica(const InstanceKey& key);
  Task publish();
  [[nodiscard]] asio::awaitable<Result<ServerState>> read(const InstanceKey& key);
  void refuse(RecoveryEnd end, const InstanceKey& instance, std::string reason);

  asio::any_io_executor executor_;
  ReadOnlyMaster master_;
  RecoveryOptions options_;
  Ports ports_;
  RecoveryContext context_;
  std::unique_ptr<mysql::ServerControl> control_;  // of the master
  std::optional<InstanceKey> rival_;
  ServerState state_;                               // of the master
  std::map<InstanceKey, TransactionSet> received_;  // by its replicas
  bool is_open_ = false;
};

void MasterOpening::refuse(RecoveryEnd end, const InstanceKey& instance, std::string reason) {
  context_.report.end = end;
  context_.failed(Step::look_again, steady_clock::now(), instance, std::move(reason));
}

asio::awaitable<bool> MasterOpening::prepare() {
  JournalEntry entry{.step = Step::save_evidence, .instance = master_.key, .message = master_.evidence};
  const bool saved = co_await context_.begin(std::move(entry));
  if (!saved || read_journal(master_.journal).has_begun) {
    co_return saved;
  }
  for (const auto step : {Step::detection_hooks, Step::pre_hooks}) {
    const auto consent = co_await context_.ask_hooks(step);
    if (consent == RecoveryContext::Consent::refused) {
      co_return false;
    }
  }
  co_return true;
}

// ---- Looking -------------------------------------------------------------------------------------------------------

asio::awaitable<Result<ServerState>> MasterOpening::read(const InstanceKey& key) {
  auto connect = options_.connect_options(key);
  if (key == master_.key && master_.identity) {
    connect.expected_identity = master_.identity;
  }
  const auto deadline = steady_clock::now() + options_.connect_timeout;
  auto connected = co_await mysql::ServerControl::connect(executor_, std::move(connect), deadline);
  if (!connected) {
    co_return connected.error();
  }
  const auto answer_deadline = steady_clock::now() + options_.look_timeout;
  auto state = co_await (*connected)->read_state(answer_deadline);
  if (key == master_.key) {
    control_ = std::move(*connected);
  }
  co_return state;
}

asio::awaitable<void> MasterOpening::look_at_master() {
  const auto state = co_await read(master_.key);
  if (!state) {
    refuse(RecoveryEnd::failed, master_.key, state.error().message());
  } else if (replicates(*state)) {
    refuse(RecoveryEnd::outdated, master_.key, "replicates from " + state->channels.front().source.to_string());
  } else {
    is_open_ = !state->read_only;
    state_ = *state;
  }
}

asio::awaitable<void> MasterOpening::look_at_replica(const InstanceKey& key) {
  const auto state = co_await read(key);
  if (state) {
    received_[key] = state->received;
  }
  if (state && !state->read_only && !replicates(*state)) {
    rival_ = key;
  }
}

asio::awaitable<bool> MasterOpening::look() {
  const auto begun = steady_clock::now();
  std::vector<Task> tasks;
  tasks.push_back(look_at_master());
  for (const auto& replica : master_.replicas) {
    tasks.push_back(look_at_replica(replica));
  }
  co_await run_all(std::move(tasks));
  if (!context_.report.errors.empty()) {
    co_return false;
  }
  if (is_open_ && master_.journal.empty()) {
    refuse(RecoveryEnd::master_is_alive, master_.key, "takes writes already");
    co_return false;
  }
  if (rival_) {
    refuse(RecoveryEnd::refused, *rival_, "takes writes and replicates from nobody: it may be the master now");
    co_return false;
  }
  received_[master_.key] = master_.last_seen;
  for (const auto& [holder, transactions] : received_) {
    if (const auto lost = lost_commits(state_, transactions); !is_open_ && !lost.empty()) {
      refuse(RecoveryEnd::refused, master_.key,
             "has lost transactions that " + (holder == master_.key ? "it had before" : holder.to_string() + " has") +
                 " (" + brief(lost) + ") and would use their GTIDs again; replace it with force-master-failover");
      co_return false;
    }
  }
  context_.done(Step::look_again, begun, master_.key, is_open_ ? "takes writes already" : "answers and is read-only");
  co_return true;
}

// ---- Opening -------------------------------------------------------------------------------------------------------

asio::awaitable<bool> MasterOpening::open() {
  if (!is_open_) {
    JournalEntry entry{.step = Step::promote, .instance = master_.key, .message = "opening it for writes again"};
    const bool allowed = co_await context_.begin(std::move(entry));
    if (!allowed) {
      co_return false;
    }
    const auto begun = steady_clock::now();
    const auto deadline = begun + options_.statement_timeout;
    const auto running = context_.show_running(Step::promote, master_.key, "opening it for writes again");
    auto opened = co_await control_->make_writable(deadline);
    if (opened) {
      const auto state = co_await control_->read_state(deadline);
      opened = !state             ? Result<void>(state.error())
               : state->read_only ? Result<void>(make_error(Errc::query_failed, "is still read-only"))
                                  : opened;
    }
    if (!opened) {
      context_.failed(Step::promote, begun, master_.key, opened.error().message());
      co_return false;
    }
    context_.done(Step::promote, begun, master_.key, "takes writes again");
    const auto persisted = co_await control_->persist_role(deadline);
    if (!persisted) {
      context_.failed(Step::promote, begun, master_.key,
                      "may be read-only after a restart: " + persisted.error().message());
    }
  }
  context_.report.successor = master_.key;
  context_.report.end = RecoveryEnd::recovered;
  co_return true;
}

asio::awaitable<void> MasterOpening::publish() {
  const auto begun = steady_clock::now();
  const auto running = context_.show_running(Step::publish, master_.key, "writing it to the key-value stores");
  const auto published = co_await ports_.publication.publish(master_.key, context_.report.epoch);
  if (published) {
    context_.done(Step::publish, begun, master_.key, "is published");
  } else {
    context_.failed(Step::publish, begun, master_.key, published.error().message());
  }
}

asio::awaitable<RecoveryReport> MasterOpening::run() {
  const auto nothing = []() -> Task { co_return; };
  const bool claimed = co_await context_.claim(RecoveryContext::Start::anew, nothing);
  if (!claimed) {
    co_return std::move(context_.report);
  }
  bool goes_on = co_await prepare();
  if (goes_on) {
    goes_on = co_await look();
  }
  if (goes_on) {
    goes_on = co_await open();
  }
  if (goes_on) {
    co_await publish();
  }
  co_await context_.finish();
  co_return std::move(context_.report);
}

}  // namespace

asio::awaitable<RecoveryReport> detail::open_master(ReadOnlyMaster master, RecoveryOptions options, Ports ports) {
  const auto executor = co_await asio::this_coro::executor;
  MasterOpening opening(executor, std::move(master), std::move(options), ports);
  auto report = co_await opening.run();
  co_return report;
}

}  // namespace topology::recovery
