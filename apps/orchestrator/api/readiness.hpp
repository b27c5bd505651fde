// What the routes need to know of clusters before anything fails: whether they could fail over, and what is missing.
#pragma once

#include <boost/asio/awaitable.hpp>
#include <optional>
#include <string>
#include <string_view>
#include <vector>

#include "topology/cluster_info.hpp"
#include "topology/error.hpp"
#include "topology/instance_key.hpp"

namespace orchestrator::api {

// One thing that is in the way of a failover, or that spoils it.
struct ReadinessPoint {
  enum class Severity {
    prevents,  // the master would not be replaced, or for lack of GTIDs no replica could follow the successor
    weakens,   // it would be, with less than could be had
    unknown,   // what could not be found out; says nothing against the cluster
    note,      // an optional improvement
  };
  // At most one of each kind for an instance.
  enum class Kind {
    global_switch,       // disable-global-recoveries
    filter,              // Recover…ClusterFilters, RecoveryIgnoreHostnameFilters
    downtime,            // of the master
    recent_recovery,     // one that is not acknowledged, within RecoveryPeriodBlockSeconds
    no_replica,          // nobody replicates from the master
    no_candidate,        // no replica can be promoted; the points of kind `excluded` say why
    excluded,            // this replica cannot be promoted
    missing_grants,      // the orchestrator's account cannot do what a recovery needs
    binary_log,          // log_bin or log_replica_updates is off
    no_gtid,             // the replica could not follow another master
    read_only,           // not in the option file
    relay_log_recovery,  // on, on a replica that acknowledges
    semi_sync_replicas,  // fewer acknowledge than are waited for
    semi_sync_timeout,   // shorter than a failover
    semi_sync_wait_no_replica,
    semi_sync_wait_point,
    unreachable,
    cannot_follow,    // the replica could not replicate from the successor
    outside_source,   // the master replicates from a server outside the cluster
    sync_binlog,      // not 1
    optional_grants,  // privileges that would improve a failover
    state_on_master,  // the orchestrator's own state is stored on the master
    old_master,       // the master has already been replaced
    store,            // a key-value store cannot be reached
  };
  Severity severity = Severity::weakens;
  Kind kind = Kind::excluded;
  topology::InstanceKey instance{};  // default-made when it concerns the whole cluster
  std::string problem{};             // for people: "log_bin is off"
  std::string remedy{};              // what to do; "" when there is nothing

  friend bool operator==(const ReadinessPoint&, const ReadinessPoint&) = default;
};

// "prevents", "weakens", "unknown", "note".
[[nodiscard]] std::string_view to_string(ReadinessPoint::Severity severity) noexcept;
// "global-switch", "filter" …
[[nodiscard]] std::string_view to_string(ReadinessPoint::Kind kind) noexcept;
// People have decided so, or the cluster is meant to be what it is: no fault of a setting.
[[nodiscard]] bool is_intended(ReadinessPoint::Kind kind) noexcept;

struct ClusterReadiness {
  topology::ClusterInfo cluster{};
  topology::InstanceKey master{};                    // whose failure this is about
  std::optional<topology::InstanceKey> successor{};  // who would take its place now
  std::vector<ReadinessPoint> points{};              // the worst first

  // If the master failed now, it would be replaced without anybody's help.
  [[nodiscard]] bool is_ready() const noexcept;
};

// Called on the server's executor.
class FailoverReadiness {
 public:
  using Clusters = std::vector<ClusterReadiness>;
  // The picture, the filters and what operators have said are always those of this moment. Settings and privileges of
  // the servers are read anew, or were within the last minutes.
  enum class Settings { recent, fresh };

  virtual ~FailoverReadiness() = default;
  // Of one cluster, which is known, or of all, by name. Changes nothing; takes some milliseconds for each server that
  // must be asked, at most its connect timeout. An error: it cannot be said (this node does not lead, the state cannot
  // be read, or this server recovers nothing, which is what this function says unless it is overridden).
  virtual boost::asio::awaitable<topology::Result<Clusters>> readiness(std::optional<topology::ClusterId> cluster,
                                                                       Settings settings);
};

// For a server that recovers nothing. Lives as long as the program.
[[nodiscard]] FailoverReadiness& no_readiness() noexcept;

}  // namespace orchestrator::api
