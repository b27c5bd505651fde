// The journal knows the replicas as they were; the picture knows who they are.
#include "recovery/resumption.hpp"

#include <algorithm>
#include <boost/asio/this_coro.hpp>
#include <utility>

#include "recovery/contenders.hpp"
#include "topology/cluster_info.hpp"
#include "topology/mysql/server_control.hpp"
#include "topology/recovery/journal.hpp"

namespace orchestrator {

namespace asio = boost::asio;
using topology::recovery::Contender;

topology::Finding failure_of(const state::Recovery& recovery, const topology::Topology& topology) {
  topology::Finding finding;
  finding.key = recovery.key;
  finding.code = topology::parse_analysis_code(recovery.analysis).value_or(topology::AnalysisCode::dead_master);
  finding.recovery = info(finding.code).recovery;
  finding.is_actionable = true;
  finding.facts.reachability = topology::Reachability::lost;
  finding.evidence = {"another node had begun to recover from it"};
  const auto clusters = topology.clusters();
  const auto cluster = std::ranges::find(clusters, recovery.cluster_id, &topology::Cluster::id);
  if (cluster != clusters.end()) {
    finding.cluster = cluster_info(topology, *cluster);
  }
  finding.cluster.id = recovery.cluster_id;
  finding.cluster.name = recovery.cluster_name;
  finding.cluster.alias = recovery.cluster_alias;
  return finding;
}

std::vector<Contender> journaled_replicas(const std::vector<topology::recovery::JournalEntry>& journal,
                                          const FleetView& view, const RecoverySettings& settings) {
  std::vector<Contender> replicas;
  for (const auto& replica : read_journal(journal).replicas) {
    const auto index = view.topology->find(replica.key);
    if (index && view.topology->node(*index).instance() != nullptr) {
      replicas.push_back(contender_of(view.topology->node(*index), view, settings));
    }
  }
  return replicas;
}

topology::recovery::RecoveryReport report_of(const state::Recovery& recovery) {
  using topology::recovery::RecoveryEnd;
  topology::recovery::RecoveryReport report;
  report.uid = recovery.uid;
  report.epoch = recovery.epoch;
  report.failed = recovery.key;
  report.end = recovery.successful ? RecoveryEnd::recovered : RecoveryEnd::failed;
  if (recovery.successor != topology::InstanceKey{}) {
    report.successor = recovery.successor;
  }
  report.successor_coordinates = recovery.successor_coordinates;
  report.lost = recovery.lost_replicas;
  return report;
}

// The detector keeps connecting to a suspect, and drops its verdict at the first answer.
std::optional<topology::Judgement> ResumedWitness::detector_verdict() const {
  using topology::FailureVerdict;
  const auto known = monitor_.judgements().find(failed_);
  if (known != monitor_.judgements().end() &&
      (known->second.verdict == FailureVerdict::dead || known->second.verdict == FailureVerdict::only_for_us)) {
    return known->second;
  }
  return std::nullopt;
}

asio::awaitable<topology::Judgement> ResumedWitness::look(std::chrono::steady_clock::time_point deadline) {
  using Clock = std::chrono::steady_clock;
  using topology::FailureVerdict;
  using Word = topology::VoterView::Word;
  constexpr std::chrono::milliseconds short_timeout{250};
  auto limit = std::min(deadline, Clock::now() + short_timeout);
  auto verdict = detector_verdict();
  if (verdict && verdict->verdict != FailureVerdict::dead) {
    co_return *verdict;
  }
  if (!verdict) {
    const auto views = co_await monitor_.ask_voters(failed_, limit);
    if (const auto view = std::ranges::find(views, Word::master_answers, &topology::VoterView::word);
        view != views.end()) {
      co_return topology::Judgement{FailureVerdict::only_for_us, view->voter + " still reaches it", {}};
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
  co_return judgement;
}

asio::awaitable<topology::Judgement> ResumedWitness::try_to_connect(std::chrono::steady_clock::time_point deadline) {
  using topology::FailureVerdict;
  const auto executor = co_await asio::this_coro::executor;
  auto connect = options_.connect_options(failed_);
  const auto connected = co_await topology::mysql::ServerControl::connect(executor, std::move(connect), deadline);
  if (connected) {
    co_return topology::Judgement{FailureVerdict::alive, "it answers a new connection", {}};
  }
  const auto reason = connected.error().message();
  const auto verdict = is_from_server(connected.error()) ? FailureVerdict::cannot_judge : FailureVerdict::dead;
  co_return topology::Judgement{verdict, reason, {}};
}

}  // namespace orchestrator
