// Uses the session of the master inspection.
#include "supervisor/dead_replica_sessions.hpp"

#include <algorithm>

#include "core/error_numbers.hpp"
#include "policy/holds.hpp"
#include "policy/overdue_probe.hpp"
#include "recovery/assessment.hpp"
#include "supervisor/lease.hpp"

namespace topology::supervisor {

using namespace std::chrono_literals;
using std::chrono::steady_clock;

namespace {

// The names and addresses of unreachable replicas that the master still counts, although it can commit without them.
std::vector<std::string> hosts_of_lost_replicas(const Topology& topology, const Node& master,
                                                const ClusterRecord& record, const RecoveryTools& tools) {
  std::vector<std::string> lost;
  std::vector<std::string> living;
  std::uint32_t ackers = 0;
  for (const auto index : master.replicas) {
    const auto& replica = topology.node(index);
    const auto& check = replica.observation->check;
    const auto latest = tools.parts.discovery.observation(replica.key());
    const bool is_lost =
        (!check.last_check_valid && !proves_alive(check.error_number) && check.last_checked != SystemTime()) ||
        (latest && is_overdue(*latest, tools.policy.analysis.view.poll_interval, std::chrono::system_clock::now()));
    auto& hosts = is_lost && record.term().find(replica.key()) != nullptr ? lost : living;
    const auto* const kept = record.find_replica(replica.key());  // this leader may never have reached it
    hosts.insert(hosts.end(),
                 {replica.key().hostname, replica.observation->address, kept == nullptr ? "" : kept->address});
    ackers += !is_lost && recovery::is_acknowledging(replica) ? 1 : 0;
  }
  const auto& role = master.instance()->semi_sync;
  const bool are_spare = role.master_clients > ackers && ackers >= std::max(1U, role.master_wait_for_replica_count);
  std::erase_if(lost, [&](const std::string& host) {
    return !are_spare || host.empty() || std::ranges::count(living, host) > 0;
  });
  return lost;
}

}  // namespace

bool DeadReplicaSessions::update(const Topology& topology, const Node& master, const FleetView& view) {
  const auto& cluster = topology.cluster_of(master);
  const auto& record = view.record_of(cluster.id);
  auto lost = record.has_term() ? hosts_of_lost_replicas(topology, master, record, tools_) : std::vector<std::string>();
  if (!lost.empty()) {
    if (const auto intent = intent_of(cluster, view, tools_.policy);
        !intent.recovers_master || hold_on(Activity::release, master_, intent)) {
      lost.clear();
    }
  }
  return std::exchange(hosts_, lost) != lost && !lost.empty();
}

// A master counts a replica whose host has lost power until TCP gives up, and a failover would wait for that replica
// meanwhile. Ending its session settles the question: a replica that lives connects again at once.
boost::asio::awaitable<void> DeadReplicaSessions::end(mysql::ServerControl& control) {
  if (hosts_.empty()) {
    next_ = std::min(next_, steady_clock::now() + 10s);
  }
  if (hosts_.empty() || (steady_clock::now() < next_ && hosts_ == disconnected_hosts_)) {
    co_return;
  }
  next_ = steady_clock::now() + 1min;
  disconnected_hosts_ = hosts_;
  Lease lease(tools_.parts.store);
  const auto deadline = steady_clock::now() + 2s;
  const std::string question = "SELECT ID, HOST FROM information_schema.PROCESSLIST WHERE COMMAND LIKE 'Binlog Dump%'";
  const auto sessions = co_await control.select(question, question, deadline);
  for (std::size_t at = 0; sessions && at < sessions->size(); ++at) {
    const std::string peer(sessions->row(at).text("HOST"));
    const auto session = sessions->row(at).number<std::uint64_t>("ID").value_or(0);
    const bool leads = co_await lease.may_act();
    if (leads && std::ranges::count(hosts_, peer.substr(0, peer.rfind(':'))) > 0) {
      const auto ended = co_await control.end_session(session, deadline);
      tools_.parts.log.info({.instance = master_.to_string()},
                            "{}: ending the session of the unreachable replica at {}: {}", master_, peer,
                            ended ? "done" : ended.error().message());
    }
  }
}

}  // namespace topology::supervisor
