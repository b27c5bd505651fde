// Rebuilds the input of a recovery from its journal, which has the replicas' earlier state, and from the topology,
// which has their identities.
#include "supervisor/recovery/resumption.hpp"

#include <algorithm>
#include <boost/asio/this_coro.hpp>
#include <utility>

#include "detection/refusal_check.hpp"
#include "policy/contenders.hpp"
#include "topology/cluster_info.hpp"
#include "topology/mysql/server_control.hpp"
#include "topology/recovery/journal.hpp"

namespace topology::supervisor {

namespace asio = boost::asio;
using recovery::Contender;

Finding failure_of(const Recovery& recovery, const Topology& topology) {
  Finding finding;
  finding.key = recovery.key;
  finding.code = parse_analysis_code(recovery.analysis).value_or(AnalysisCode::dead_master);
  finding.recovery = info(finding.code).recovery;
  finding.is_actionable = true;
  finding.facts.reachability = Reachability::lost;
  finding.evidence = {"another node had begun to recover from it"};
  const auto clusters = topology.clusters();
  const auto cluster = std::ranges::find(clusters, recovery.cluster_id, &Cluster::id);
  if (cluster != clusters.end()) {
    finding.cluster = cluster_info(topology, *cluster);
  }
  finding.cluster.id = recovery.cluster_id;
  finding.cluster.name = recovery.cluster_name;
  finding.cluster.alias = recovery.cluster_alias;
  return finding;
}

std::vector<Contender> journaled_replicas(const std::vector<recovery::JournalEntry>& journal, const FleetView& view,
                                          const SupervisorPolicy& settings) {
  std::vector<Contender> replicas;
  for (const auto& replica : read_journal(journal).replicas) {
    const auto index = view.topology->find(replica.key);
    if (index && view.topology->node(*index).instance() != nullptr) {
      replicas.push_back(contender_of(view.topology->node(*index), view, settings));
    }
  }
  return replicas;
}

recovery::RecoveryReport report_of(const Recovery& recovery) {
  using recovery::RecoveryEnd;
  recovery::RecoveryReport report;
  report.uid = recovery.uid;
  report.epoch = recovery.epoch;
  report.failed = recovery.key;
  report.end = recovery.successful ? RecoveryEnd::recovered : RecoveryEnd::failed;
  if (recovery.successor != InstanceKey{}) {
    report.successor = recovery.successor;
  }
  report.successor_coordinates = recovery.successor_coordinates;
  report.lost = recovery.lost_replicas;
  return report;
}

// The detector keeps connecting to a suspect, and drops its verdict at the first answer.
std::optional<Judgement> ResumedCheck::detector_verdict() const {
  const auto known = monitor_.judgements().find(failed_);
  if (known != monitor_.judgements().end() &&
      (known->second.verdict == FailureVerdict::dead || known->second.verdict == FailureVerdict::only_for_us)) {
    return known->second;
  }
  return std::nullopt;
}

asio::awaitable<Judgement> ResumedCheck::look(std::chrono::steady_clock::time_point deadline) {
  using Clock = std::chrono::steady_clock;
  using Word = VoterView::Word;
  constexpr std::chrono::milliseconds short_timeout{250};
  auto limit = std::min(deadline, Clock::now() + short_timeout);
  auto verdict = detector_verdict();
  if (verdict && verdict->verdict != FailureVerdict::dead) {
    co_return *verdict;
  }
  if (!verdict) {
    const auto views = co_await monitor_.ask_voters(failed_, limit);
    if (const auto view = std::ranges::find(views, Word::master_answers, &VoterView::word); view != views.end()) {
      co_return Judgement{FailureVerdict::only_for_us, view->voter + " still reaches it", {}};
    }
  }
  // Where the detector's own attempts have failed, one more only closes the gap since its latest.
  const bool is_lost = verdict || monitor_.detector().sees(failed_) == Word::master_lost;
  limit = std::min(deadline, Clock::now() + (is_lost ? short_timeout : options_.connect_timeout));
  auto judgement = co_await try_to_connect(limit);
  if (judgement.verdict == FailureVerdict::dead && !is_lost && Clock::now() < deadline) {
    limit = std::min(deadline, Clock::now() + options_.connect_timeout);
    judgement = co_await try_to_connect(limit);
  }
  judgement.is_refused = verdict && verdict->is_refused;
  if (!verdict && judgement.verdict == FailureVerdict::dead && options_.start_donor) {
    limit = Clock::now() + short_timeout;
    judgement.is_refused = co_await refuses_connections(failed_, limit);
  }
  co_return judgement;
}

asio::awaitable<Judgement> ResumedCheck::try_to_connect(std::chrono::steady_clock::time_point deadline) {
  const auto executor = co_await asio::this_coro::executor;
  auto connect = options_.connect_options(failed_);
  const auto connected = co_await mysql::ServerControl::connect(executor, std::move(connect), deadline);
  if (connected) {
    co_return Judgement{FailureVerdict::alive, "it answers a new connection", {}};
  }
  const auto reason = connected.error().message();
  const auto verdict = is_from_server(connected.error()) ? FailureVerdict::cannot_judge : FailureVerdict::dead;
  co_return Judgement{verdict, reason, {}};
}

}  // namespace topology::supervisor
