// Looks at the master and its replicas once more before it changes anything: two of them must not take writes.
#include "topology/recovery/read_only_master.hpp"

#include <algorithm>
#include <boost/asio/this_coro.hpp>
#include <map>

#include "engine/run_all.hpp"
#include "operations/failover/recovery_context.hpp"
#include "recovery/transactions.hpp"
#include "safety/rules.hpp"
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
  return originating_on(master, elsewhere.subtracted(ended_master(master, {}).transactions));
}

// Without the MariaDB domains that are left in gtid_slave_pos and are in the binary log of neither server.
TransactionSet without_stale_domains(const ServerState& replica, const ServerState& master) {
  MariadbGtidPosition stale;
  for (const auto& gtid : gtids_of(mariadb_position(replica.received))) {
    if (!replica.binlog_state.empty() && !master.binlog_state.domain(gtid.domain) &&
        has_only_position_in(replica, gtid.domain)) {
      stale.add(gtid);
    }
  }
  return replica.received.subtracted(TransactionSet(std::move(stale)));
}

using States = std::vector<const ServerState*>;

bool is_from(const ReplicationChannel& channel, const ServerState& master, const ServerState& replica) {
  return replica.channels.size() == 1 || channel.source == master.key || channel.source_server_id == master.server_id;
}

bool has_uuid(const TransactionSet& set, const std::string& uuid) {
  return mysql_set(set).without_uuids(std::span(&uuid, 1)) != mysql_set(set);
}

// Retrieved_Gtid_Set is empty after a restart with relay_log_recovery and after a change of the source. Then the UUIDs
// tell: what no replica wrote is history if the master has or had something of that server. If it is not known what
// the master had, the same holds for what every replica has.
TransactionSet lost_mysql_history(const ServerState& master, const ServerState& replica, const States& replicas,
                                  const ReadOnlyMaster& seen) {
  const bool is_known = seen.was_seen_writable && replica.executed.subtracted(seen.last_seen) != replica.executed;
  MysqlGtidSet history;
  if (replica.channels.size() == 1) {
    std::vector<std::string> errant;
    for (const auto& source : mysql_set(replica.executed).sources()) {
      const auto& uuid = source.first.uuid;
      const auto has_some = [&](const ServerState* server) { return has_uuid(server->executed, uuid); };
      if (std::ranges::count(replicas, uuid, &ServerState::server_uuid) > 0 ||
          !(has_some(&master) || has_uuid(seen.last_seen, uuid) ||
            (!is_known && std::ranges::all_of(replicas, has_some)))) {
        errant.push_back(uuid);
      }
    }
    history = mysql_set(replica.executed).without_uuids(errant);
  }
  for (const auto& channel : replica.channels) {
    if (const auto retrieved = MysqlGtidSet::parse(channel.retrieved_gtid_set);
        retrieved && is_from(channel, master, replica)) {
      history = history.united(*retrieved);
    }
  }
  return TransactionSet(history.subtracted(mysql_set(master.executed)));
}

TransactionSet lost_mariadb_history(const ServerState& master, const ServerState& replica) {
  const auto has = ended_master(master, {}).transactions;
  const auto logged = gtids_of(mariadb_position(has));
  const auto missing = replica.received.subtracted(has);
  MariadbGtidPosition lost;
  for (const auto& gtid : gtids_of(mariadb_position(missing))) {
    const auto is_other_source = [&](const ReplicationChannel& channel) {
      return channel.source_server_id == gtid.server_id && !is_from(channel, master, replica);
    };
    if (gtid.server_id != replica.server_id && std::ranges::none_of(replica.channels, is_other_source) &&
        (logged.empty() || std::ranges::count(logged, gtid.domain, &MariadbGtid::domain) > 0)) {
      lost.add(gtid);
    }
  }
  return TransactionSet(std::move(lost));
}

// What a replica has received from the master's address and the master lacks, as when it was restored from a backup or
// provisioned again. What the replica wrote itself, or has from another source, does not count.
TransactionSet lost_history(const ServerState& master, const ServerState& replica, const States& replicas,
                            const ReadOnlyMaster& seen) {
  return master.version.is_mariadb() ? lost_mariadb_history(master, replica)
                                     : lost_mysql_history(master, replica, replicas, seen);
}

class MasterOpening {
 public:
  MasterOpening(const asio::any_io_executor& executor, ReadOnlyMaster master, const RecoveryOptions& options,
                Ports ports)
      : master_(std::move(master)), context_(executor, ports, options), server_(context_.engine.server(master_.key)) {
    context_.report.uid = master_.uid;
    context_.report.failed = master_.key;
    if (master_.identity) {
      server_.expect(*master_.identity);
    }
  }

  asio::awaitable<RecoveryReport> run();

 private:
  using Task = asio::awaitable<void>;

  asio::awaitable<bool> prepare();
  asio::awaitable<bool> look();
  asio::awaitable<bool> open();
  Task look_at_master();
  Task look_at_replica(const InstanceKey& key);
  void refuse(RecoveryEnd end, const InstanceKey& instance, std::string reason);

  ReadOnlyMaster master_;
  RecoveryContext context_;
  operations::Server& server_;  // the master
  safety::WriteFacts facts_;
  std::map<InstanceKey, TransactionSet> received_;  // by its replicas
  States replicas_;                                 // that answer and have a source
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

asio::awaitable<void> MasterOpening::look_at_master() {
  const auto read = co_await server_.read();
  const auto& state = server_.state;
  if (!read) {
    refuse(RecoveryEnd::failed, master_.key, read.error().message());
  } else if (replicates(state)) {
    refuse(RecoveryEnd::outdated, master_.key, "replicates from " + state.channels.front().source.to_string());
  } else {
    is_open_ = !state.read_only;
  }
}

asio::awaitable<void> MasterOpening::look_at_replica(const InstanceKey& key) {
  auto& replica = context_.engine.server(key);
  const auto read = co_await replica.read();
  if (read) {
    received_[key] = replica.state.received;
  }
  if (read && !replica.state.channels.empty()) {
    replicas_.push_back(&replica.state);
  }
  if (read && !replica.state.read_only && !replicates(replica.state)) {
    facts_.other_writers.push_back(key);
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
  if (auto veto = first_veto(safety::may_any_take_writes(facts_)); !veto.empty()) {
    refuse(RecoveryEnd::refused, master_.key, std::move(veto));
    co_return false;
  }
  received_[master_.key] = master_.last_seen;
  for (const auto* replica : replicas_) {
    received_[replica->key] = without_stale_domains(*replica, server_.state);
  }
  for (const auto& [holder, transactions] : received_) {
    if (const auto lost = lost_commits(server_.state, transactions); !is_open_ && !lost.empty()) {
      refuse(RecoveryEnd::refused, master_.key,
             "has lost transactions that " + (holder == master_.key ? "it had before" : holder.to_string() + " has") +
                 " (" + brief(lost) + ") and would use their GTIDs again; replace it with force-master-failover");
      co_return false;
    }
  }
  for (const auto* replica : replicas_) {
    if (const auto lost = lost_history(server_.state, *replica, replicas_, master_); !is_open_ && !lost.empty()) {
      refuse(RecoveryEnd::refused, master_.key,
             "lacks transactions that " + replica->key.to_string() + " has received from its address (" + brief(lost) +
                 "), as if it had been restored or provisioned again; replace it with force-master-failover, or use "
                 "set-writeable if they are errant");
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
    const auto running = context_.show_running(Step::promote, master_.key, "opening it for writes again");
    mysql::Change writable = mysql::SetWriteAccess{mysql::WriteAccess::writable};
    const auto opened = co_await context_.engine.attempt(server_, std::move(writable));
    if (!opened) {
      context_.failed(Step::promote, begun, master_.key, opened.error().message());
      co_return false;
    }
    context_.done(Step::promote, begun, master_.key, "takes writes again");
    mysql::Change persist = mysql::PersistRole();
    const auto persisted = co_await context_.engine.attempt(server_, std::move(persist));
    if (!persisted) {
      context_.failed(Step::promote, begun, master_.key,
                      "may be read-only after a restart: " + persisted.error().message());
    }
  }
  context_.report.successor = master_.key;
  context_.report.end = RecoveryEnd::recovered;
  co_return true;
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
    co_await context_.publish(master_.key);
  }
  co_await context_.finish();
  co_return std::move(context_.report);
}

}  // namespace

asio::awaitable<RecoveryReport> detail::open_master(ReadOnlyMaster master, RecoveryOptions options, Ports ports) {
  const auto executor = co_await asio::this_coro::executor;
  MasterOpening opening(executor, std::move(master), options, ports);
  auto report = co_await opening.run();
  co_return report;
}

}  // namespace topology::recovery
