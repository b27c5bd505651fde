// What an operator asks of the servers, and what came of it.
#pragma once

#include <chrono>
#include <functional>
#include <optional>
#include <string>
#include <string_view>
#include <utility>
#include <vector>

#include "topology/binlog_coordinates.hpp"
#include "topology/enum_names.hpp"
#include "topology/mysql/change.hpp"
#include "topology/recovery/report.hpp"
#include "topology/refusal.hpp"
#include "topology/server_identity.hpp"

namespace topology::operations {

// One point of the history, in the binary logs of an old master and of its successor.
struct Handover {
  BinlogCoordinates old_end{};
  BinlogCoordinates new_start{};

  friend bool operator==(const Handover&, const Handover&) = default;
};

struct Request {
  Request() = default;
  Request(std::string_view name, InstanceKey of, std::optional<InstanceKey> to = std::nullopt)
      : operation(name), instance(std::move(of)), destination(std::move(to)) {}

  std::string operation;  // a name in operations::table
  InstanceKey instance;   // of a takeover: the master that the caller expects
  std::optional<InstanceKey> destination;
  std::string value;                   // see OperationRow::value_kind
  std::optional<std::string> channel;  // needed only on a replica that has several and no default one
  bool force = false;                  // overrides refusals that lose no transaction
  bool accept_data_loss = false;       // a relay log may be deleted although no other server has its transactions
  std::string tag;                     // the caller's name for it in Supervisor::running()
  // Restricts an operation on the replicas of a server, or the candidates of a takeover. May be empty.
  std::function<bool(const InstanceKey&)> selects;
  // Of a rejoin, which Supervisor fills in: replicas of the new master, whose semi-sync role, TLS settings and (on
  // MySQL) account the old master gets; and the TLS settings to use if none answers.
  std::vector<InstanceKey> siblings;
  std::optional<ReplicationTls> tls;
  // Of a repair, which Supervisor fills in: what the server needs, given its state just before.
  std::function<mysql::Changes(const ServerState&)> repair;
  std::vector<std::string> allow;         // the names of single refusals to override: see topology/refusal.hpp
  mysql::ChannelOptions channel_options;  // of a rejoin, like `tls`
  std::string requested_by;               // for the history of takeovers
  // Asked by Supervisor while the request waits for another operation; after a "no" it is refused. May be empty.
  std::function<bool()> is_wanted;
  // Of a rebuild: the replica of the destination to copy from, instead of the destination itself.
  std::optional<InstanceKey> donor;
  // Of a rebuild: transactions that it may destroy without accept_data_loss, once it has saved them.
  std::optional<TransactionSet> unacknowledged;
  // Of a relocate or repair, which Supervisor fills in: the rules of a failover apply instead. The replica moves only
  // if the destination takes writes, and has every transaction that the replica has applied or received.
  bool is_lost_replica = false;
  // The name by which the operation is followed and aborted. It is kept in the journal.
  std::string id;
  // For orchestrator::Control: Report::topology_version of a dry run. The request is refused if that is outdated.
  std::string expected_topology;
  std::optional<Handover> handover;  // of a rejoin, like `tls`

  [[nodiscard]] Overrides overrides() const noexcept { return {force, accept_data_loss, allow}; }
  [[nodiscard]] bool allows(Refusal refusal) const noexcept { return overrides().allows(refusal); }
};

// Requests for the common operations; operations::table has all. These functions do not fail: the arguments are checked
// when the request is run.

// Makes a replica the master, and the old master its replica. Without a successor the best replica is chosen.
[[nodiscard]] inline Request takeover(InstanceKey master, std::optional<InstanceKey> successor = std::nullopt) {
  return {"graceful-master-takeover-auto", std::move(master), std::move(successor)};
}
[[nodiscard]] inline Request relocate(InstanceKey replica, InstanceKey source) {
  return {"relocate", std::move(replica), std::move(source)};
}
[[nodiscard]] inline Request relocate_replicas(InstanceKey old_source, InstanceKey new_source) {
  return {"relocate-replicas", std::move(old_source), std::move(new_source)};
}
// Chooses one replica of the source, and moves the others below it.
[[nodiscard]] inline Request regroup_replicas(InstanceKey source) {
  return {"regroup-replicas", std::move(source)};
}
// For a read-only server that has no source.
[[nodiscard]] inline Request attach_replica(InstanceKey server, InstanceKey source) {
  return {"attach-replica", std::move(server), std::move(source)};
}
[[nodiscard]] inline Request start_replica(InstanceKey replica) {
  return {"start-replica", std::move(replica)};
}
[[nodiscard]] inline Request stop_replica(InstanceKey replica) {
  return {"stop-replica", std::move(replica)};
}
[[nodiscard]] inline Request restart_replica(InstanceKey replica) {
  return {"restart-replica", std::move(replica)};
}
[[nodiscard]] inline Request set_read_only(InstanceKey server) {
  return {"set-read-only", std::move(server)};
}
[[nodiscard]] inline Request set_writable(InstanceKey server) {
  return {"set-writeable", std::move(server)};
}
// `any` rewinds the server if that is possible, and copies its master otherwise.
enum class RebuildMethod { any, rewind, copy };
BOOST_DESCRIBE_ENUM(RebuildMethod, any, rewind, copy)
[[nodiscard]] std::string_view to_string(RebuildMethod method) noexcept;
// Supervisor finds the master by itself; run() needs it as Request::destination.
[[nodiscard]] inline Request rebuild(InstanceKey server, RebuildMethod method = RebuildMethod::any) {
  Request request("rebuild", std::move(server));
  if (method != RebuildMethod::any) {
    request.value = method == RebuildMethod::rewind ? "rewind" : "copy";
  }
  return request;
}
// Sets SOURCE_DELAY; zero removes the delay.
[[nodiscard]] inline Request delay(InstanceKey replica, std::chrono::seconds time) {
  Request request("delay-replication", std::move(replica));
  request.value = std::to_string(time.count());
  return request;
}

enum class End {
  done,
  refused,     // nothing was changed
  undone,      // it failed, and the servers are as before
  partial,     // see Report::errors and Report::replicas
  unfinished,  // the journal says what is left to do or undo
};
BOOST_DESCRIBE_ENUM(End, done, refused, undone, partial, unfinished)

[[nodiscard]] std::string_view to_string(End end) noexcept;

// Why an operation was refused, with the codes that Report::error then has. Error::refusal names the exact check.
enum class RefusalKind {
  none,         // it was not refused
  argument,     // the request or the options are invalid: Errc::invalid_argument or parse_error
  busy,         // a recovery, another operation or maintenance is in the way: Errc::busy or canceled
  unsafe,       // unsafe or impossible for the servers as they are: Errc::unsafe, wrong_server or query_failed
  unreachable,  // a server or the store cannot be used: the code of that failure, such as Errc::connection_failed
};
BOOST_DESCRIBE_ENUM(RefusalKind, none, argument, busy, unsafe, unreachable)

[[nodiscard]] std::string_view to_string(RefusalKind kind) noexcept;

struct Statement {
  InstanceKey server;
  std::string text;  // without passwords

  friend bool operator==(const Statement&, const Statement&) = default;
};

struct ReplicaResult {
  InstanceKey key;
  InstanceKey source;         // at the end
  std::string method;         // for people: "by GTID, because …"
  std::string error{};        // "" when it was moved
  bool is_connected = false;  // in a takeover: it was last seen to receive from the successor
};

struct Report {
  End end = End::refused;
  std::string message{};  // for people
  Error error{};          // why it failed; empty for End::done. After End::refused it has Error::refusal
  // Who was promoted or chosen; of a rejoin or a move of replicas, their new source.
  std::optional<InstanceKey> successor{};
  BinlogCoordinates coordinates{};  // of a takeover: the successor's, before its first write
  std::vector<ReplicaResult> replicas{};
  std::vector<std::string> lines{};      // the answer to a question; the extra transactions that refuse a rejoin
  std::uint64_t extra_transactions = 0;  // how many those are
  std::vector<std::string> warnings{};
  std::vector<std::string> errors{};  // of parts that failed
  std::vector<Statement> statements{};
  std::vector<recovery::StepReport> steps{};
  std::string tree{};  // of a dry run: the cluster afterwards

  // Of a takeover, for the fence list and a later failover. orchestrator::Control fills in only the first.
  bool is_promoted = false;
  std::vector<InstanceKey> may_be_writable{};
  std::optional<ReplicationTls> tls{};     // that the successor had as a replica
  bool is_co_master = false;               // the successor keeps its source
  std::uint32_t semi_sync_wait_count = 0;  // of the successor; 0 without semi-sync

  RefusalKind refusal_kind = RefusalKind::none;  // set with End::refused
  std::string saved_to{};                        // of a rebuild: the file with the transactions that it destroys

  // Only orchestrator::Control fills these in.
  std::optional<InstanceKey> instance{};  // Request::instance under the name that the leader uses
  std::optional<InstanceKey> source{};    // of that server, at the end

  // Of a rebuild; orchestrator::Control does not fill in the last. A promotion sets loses_data if it has no proof, and
  // gives the reason for its verdict in `lines`.
  RebuildMethod method = RebuildMethod::any;  // once it is chosen
  bool loses_data = false;                    // it needs Request::accept_data_loss
  TransactionSet destroyed{};                 // see DestroyedGtids::gtids

  std::string topology_version{};  // of a dry run through orchestrator::Control; see Request::expected_topology

  // A takeover has succeeded once its successor takes writes, even if a replica could not follow.
  [[nodiscard]] bool has_succeeded() const noexcept {
    return end == End::done || (is_promoted && (end == End::partial || !error.code));
  }
  // Whether it has taken effect, or may have, and parts of it have failed.
  [[nodiscard]] bool has_errors() const noexcept {
    return end == End::partial || end == End::unfinished || (end == End::done && !errors.empty());
  }
};

}  // namespace topology::operations
