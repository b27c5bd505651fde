// Carries out a planned operation: a takeover, a rejoin, a move, or a change of one server.
#pragma once

#include <boost/asio/awaitable.hpp>
#include <chrono>
#include <functional>
#include <map>
#include <memory>
#include <optional>
#include <set>
#include <string>
#include <vector>

#include "topology/hook_moment.hpp"
#include "topology/operations/request.hpp"
#include "topology/operations/table.hpp"
#include "topology/recovery/pseudo_gtid.hpp"
#include "topology/recovery/read_only_master.hpp"
#include "topology/recovery/rejoin.hpp"
#include "topology/rewind.hpp"
#include "topology/topology.hpp"

namespace topology::operations {

// The server that last took the writes of a cluster.
struct LastMaster {
  recovery::LostMaster master;
  // Those that a failover would read, and the members of the cluster that no longer have a source.
  std::vector<InstanceKey> replicas{};
};

// No function may block or throw.
struct Options : recovery::RejoinOptions {
  // For a replica to catch up with another server (ReasonableMaintenanceReplicationLagSeconds).
  std::chrono::milliseconds catch_up_timeout{20'000};
  std::chrono::milliseconds window_timeout{5000};  // for which a takeover may keep the master read-only
  bool use_super_read_only = false;                // for set-read-only
  std::size_t max_parallel_moves = 32;             // MaxConcurrentReplicaOperations
  recovery::PseudoGtid pseudo_gtid{};
  bool rebuilds_by_hook = false;                       // RebuildProcesses is set; else MySQL's CLONE is used
  std::chrono::milliseconds restart_timeout{300'000};  // for a rebuilt server to answer again
  // From the name that a replica has for its source to the name in the topology, and back.
  std::function<InstanceKey(const InstanceKey&)> resolve = std::identity();
  std::function<InstanceKey(const InstanceKey&)> unresolve = std::identity();
  // Fills in what operators have said of a server: promotion rule, veto, second choice.
  std::function<void(recovery::Contender&)> describe = [](recovery::Contender&) {};
  // LoginRules::clients of a master, from earlier readings.
  std::function<std::set<std::string>(const InstanceKey&)> known_clients = [](const InstanceKey&) {
    return std::set<std::string>();
  };
  // Who has the server in maintenance, and why; "" when it is not.
  std::function<std::string(const InstanceKey&)> maintenance = [](const InstanceKey&) { return std::string(); };
  // The replaced masters that have not rejoined, each with the present master of its cluster.
  std::map<InstanceKey, InstanceKey> fenced{};
  // The replicas that a recovery has lost, likewise.
  std::map<InstanceKey, InstanceKey> lost_replicas{};
  recovery::ChoicePolicy choice{};  // its limits on data center and region also bind a takeover
  // What is on record of a server that set-writeable is to make the master again.
  std::function<recovery::ReadOnlyMaster(const InstanceKey&)> recall = [](const InstanceKey&) {
    return recovery::ReadOnlyMaster();
  };
  // Where a rebuild saves the transactions that it destroys (RebuildSaveDirectory); "" for nowhere.
  std::string save_directory{};
  // Asked by a rebuild before its first change, also in a dry run (RebuildCheckProcesses). May be empty.
  std::function<boost::asio::awaitable<Result<bool>>(const Request&)> check_rebuild{};
  // False keeps a dry run from logging in with replication accounts, which repeated failures could lock.
  bool tries_accounts = true;
  // For rehearse-rescue; see RecoveryOptions::start_donor. May be empty.
  std::function<boost::asio::awaitable<Result<std::optional<InstanceKey>>>(InstanceKey server, recovery::DonorRequest)>
      start_donor{};
  // May replace replication_account and credentials_query for the server that an operation is about (Servers).
  std::function<void(const InstanceKey&, recovery::RejoinOptions&)> choose_account = [](const auto&, auto&) {};
  // Of the cluster that a server belongs to or has left; nothing if none is on record. While that master takes no
  // writes, another server needs its commits in order to be made writable.
  std::function<std::optional<LastMaster>(const InstanceKey&)> last_master = [](const InstanceKey&) {
    return std::nullopt;
  };
  // For rejoin: where the old master's binary log ended when it was last promoted, if that is on record.
  std::optional<BinlogCoordinates> promoted_at{};
  // For rebuild: what is on record of the server.
  TransactionSet unacknowledged{};         // by a final LOSSLESS verdict; adds to Request::unacknowledged
  bool is_incomplete = false;              // an earlier rebuild has not ended
  std::optional<RewindProgress> rewind{};  // what that one last gave to Ports::record_rewind
  Decompress decompress{};                 // without it, compressed transactions are not rewound
  bool is_new_server = false;              // neither a replica nor an old master, so it must be empty
  // For rejoin, instead of `promoted_at`: the transactions that a MariaDB old master had at that time.
  TransactionSet promoted_with{};
};

// Shared between an operation and whoever started it, on one executor.
struct Handle {
  bool is_canceled = false;                   // it undoes its changes as soon as it can, unless it is committed
  bool is_committed = false;                  // a takeover has passed its point of no return
  std::vector<recovery::StepReport> steps{};  // so far
  std::set<InstanceKey> stopped_replicas{};   // from just before it stops or moves one, until both threads run again
  std::string abort_reason{};                 // if an operator has canceled it
  std::optional<Report> outcome{};            // without statements and steps; set before the last call of Ports::save
};

// Each may be empty.
struct Ports {
  // Returns when the journal survives this program. "" ends it. After an error nothing more is changed.
  std::function<boost::asio::awaitable<Result<void>>(std::string journal)> save{};
  // Asked before each change. After a "no" nothing more is changed or undone.
  std::function<boost::asio::awaitable<bool>()> may_act{};
  // True when commands ran. An error of a hook before the promotion refuses the takeover.
  std::function<boost::asio::awaitable<Result<bool>>(HookMoment, const Report&)> run_hooks{};
  std::function<boost::asio::awaitable<Result<void>>(InstanceKey master)> publish{};
  // A takeover has replaced the master, or gives up a candidate that may be writable; a standby has left its source; or
  // a rebuild is about to replace the data. Returns when that is stored.
  std::function<boost::asio::awaitable<Result<void>>(const Report&)> record{};
  std::shared_ptr<Handle> handle = std::make_shared<Handle>();
  // Whether run_hooks would run commands. If it is empty, a takeover prepares for them, which lengthens its window.
  std::function<bool(HookMoment)> has_hooks{};
  OnServersRead on_servers_read{};
  // Returns when the progress is stored, and the server is marked as incomplete. When `record` announces a copy, the
  // stored stage must become `replaced`.
  std::function<boost::asio::awaitable<Result<void>>(RewindProgress)> record_rewind{};
  // Called before `publish` if the takeover's last reading of its old master has shown read_only.
  std::function<void(const InstanceKey& old_master)> on_fenced{};
};

// Each change is journaled with its inverse before it is made, sent only to the server that the topology knows at that
// address, and read back. A failure undoes what can be undone. The topology says which servers there are; what they
// do is read from them.
//
// These run on the caller's executor, which must run one handler at a time; the caller must not be cancelled.
//
// Errors are in the report: see End and RefusalKind. A null topology, or options without connect_options, are refused
// as RefusalKind::argument. Call Discovery::settled() before taking the topology: a replica that it lacks is not moved,
// and a takeover warns of it.
[[nodiscard]] boost::asio::awaitable<Report> run(Request request, std::shared_ptr<const Topology> topology,
                                                 Options options, Ports ports);

// The same operation on a model of the servers, which are only read. Errors: as run().
[[nodiscard]] boost::asio::awaitable<Report> dry_run(Request request, std::shared_ptr<const Topology> topology,
                                                     Options options);

// Ends the sessions of an interrupted operation, then undoes it or, if it was committed, finishes it.
// Errors: as run(); Errc::parse_error for a journal that cannot be read.
[[nodiscard]] boost::asio::awaitable<Report> resume(std::string journal, std::shared_ptr<const Topology> topology,
                                                    Options options, Ports ports);

struct JournalSummary {
  Request request;
  std::vector<InstanceKey> servers;
  std::optional<InstanceKey> successor{};  // of a takeover, once it may have been made writable
};
// Errors: Errc::parse_error.
[[nodiscard]] Result<JournalSummary> summarize(std::string_view journal);

// The cluster of a server as the model has it, one server a line.
[[nodiscard]] std::string modeled_tree(const Topology& topology, const InstanceKey& member,
                                       const mysql::ServerModel& model);

}  // namespace topology::operations
