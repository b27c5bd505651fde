// How operations and recoveries reach the write term of a cluster.
#pragma once

#include "core/site_pair.hpp"
#include "engine/operation.hpp"
#include "recovery/data_mark.hpp"
#include "recovery/doubt.hpp"
#include "recovery/write_term.hpp"
#include "topology/detail/outside_source.hpp"

namespace topology {

// Confined to the executor of the operations. Each call takes any member of the cluster.
class WriteTerms {
 public:
  virtual ~WriteTerms() = default;

  // Nothing until the cluster has been seen with a master, or one has been stored.
  [[nodiscard]] virtual std::optional<recovery::WriteTerm> find(const InstanceKey& member) const = 0;
  // Returns when the resulting term is stored.
  // Errors: those of recovery::next(); Errc::busy if the store fails, after which the term may still be stored.
  [[nodiscard]] virtual operations::Done change(InstanceKey member, recovery::TermEvent event) = 0;
  // A thread of the replica is about to be stopped, and is meant to run again. If the operation or its leader fails
  // meanwhile, a repair starts it. Both are stored in the background.
  virtual void begin_interruption(const ReplicaProcess& replica) = 0;
  virtual void end_interruption(const InstanceKey& replica) = 0;
  [[nodiscard]] virtual bool is_interrupted(const InstanceKey& replica) const = 0;
  // Those of the server's present replicas that could acknowledge its commits, once they have the role.
  [[nodiscard]] virtual std::vector<InstanceKey> possible_semi_sync_replicas(const InstanceKey& server) const = 0;
  // An old master, until it has rejoined or an operator has made it writable.
  [[nodiscard]] virtual bool is_old_master(const InstanceKey& server) const = 0;
  // False for a replica that is drained, or whose semi-sync role an operator has disabled.
  [[nodiscard]] virtual bool may_enlist(const InstanceKey& replica) const = 0;
  // The last process of the server that was seen without flushing each commit, until its end has been examined.
  [[nodiscard]] virtual std::optional<recovery::UnflushedProcess> unflushed_process(
      const InstanceKey& server) const = 0;
  [[nodiscard]] virtual std::optional<recovery::DataDoubt> data_doubt(const InstanceKey& server) const = 0;
  // Marks the server and the replicas below it, and returns when that is stored.
  [[nodiscard]] virtual operations::Done add_doubt(InstanceKey server, recovery::DataDoubt doubt) = 0;
  // From the end of its time as a master.
  [[nodiscard]] virtual std::optional<recovery::DataMark> data_mark(const InstanceKey& server) const = 0;
  // It starts with super_read_only whatever its role is, so no role must be persisted there.
  [[nodiscard]] virtual bool is_guarded(const InstanceKey& server) const = 0;
  // Under any name of the server; null if it has never answered.
  [[nodiscard]] virtual std::shared_ptr<const Instance> last_probe(const InstanceKey& server) const = 0;
  [[nodiscard]] virtual std::optional<OutsideSource> outside_source(const InstanceKey& member) const = 0;
  [[nodiscard]] virtual std::optional<SitePair> site_pair(const InstanceKey& /*member*/) const { return std::nullopt; }
  // The paired site as it is now, with a new reading of its master if that answers.
  [[nodiscard]] virtual boost::asio::awaitable<Result<SiteState>> ask_other_site(InstanceKey /*member*/) {
    co_return make_error(Errc::unsupported, "the cluster is not paired");
  }
  // Whether a declaration would outlast the call.
  [[nodiscard]] virtual bool keeps_declarations() const = 0;
  // Replaces or ends the declaration of the master's cluster, and returns when that is stored.
  [[nodiscard]] virtual operations::Done declare(InstanceKey master, std::optional<OutsideSource> source) = 0;
};

namespace operations {

// The name that write terms use for the source of a channel.
[[nodiscard]] InstanceKey known_name(const Operation& operation, const InstanceKey& source);
[[nodiscard]] std::optional<recovery::WriteTerm> term_of(const Operation& operation, const Server& member);
[[nodiscard]] bool is_writer(const Operation& operation, const Server& server);
// See DurabilityRules.
[[nodiscard]] bool needs_proof(const Operation& operation, const Server& member);
// A dry run stores nothing.
[[nodiscard]] Done change_term(Operation& operation, const Server& member, recovery::TermEvent event);

// For a server that was read with its final semi-sync role. Replicas that were not read are left out.
[[nodiscard]] recovery::term::Open opening_of(const Server& server, const std::vector<Server*>& replicas);

// Those of the replicas that need the semi-sync role, so that `master` has one more than `wait_count`.
[[nodiscard]] std::vector<Server*> replicas_to_enlist(const Operation& operation, const Server& master,
                                                      const std::vector<Server*>& replicas, std::uint32_t wait_count);

// MariaDB shows no GTIDs of what it has received by file and position. Before the change deletes such a relay log,
// the writer's log takes its place in the term, or the replica's own transactions if it has applied all of it. A
// relay log that orchestrator itself has reset would otherwise pass for a lost one. If that fails, a failover
// waits until the next review.
[[nodiscard]] boost::asio::awaitable<void> cover_relay_log(Operation& operation, Server& replica,
                                                           const mysql::Change& change);
// Stores what the term must say before the change is made. The engine calls it before every change.
[[nodiscard]] Done record_in_term(Operation& operation, Server& server, const mysql::Change& change);
// Then this, with the session that will carry the change: a restart ends semi-sync, and may lose transactions.
[[nodiscard]] Result<void> check_process(const Operation& operation, const Server& server, const mysql::Change& change);
// And this after a change has been read back.
void note_result(const Operation& operation, const Server& server);

[[nodiscard]] std::optional<OutsideSource> outside_source_of(const Operation& operation, const Server& member);
[[nodiscard]] bool is_standby(const Operation& operation, const Server& member);
// Every change that makes a server writable passes this check.
[[nodiscard]] Result<void> check_not_standby(const Operation& operation, const Server& server);

}  // namespace operations
}  // namespace topology
