// Sentences about the instance itself, then about its replicas, then about the structure.
#include "analysis/evidence_text.hpp"

#include <algorithm>
#include <cstdio>
#include <map>
#include <utility>

#include "analysis/name_list.hpp"
#include "analysis/replica_word.hpp"
#include "analysis/structure_text.hpp"
#include "core/error_numbers.hpp"
#include "topology/detail/replication_links.hpp"

namespace topology {
namespace {

using Sentences = std::vector<std::string>;

// "2026-01-31 23:59:59 UTC".
std::string to_text(SystemTime time) {
  const auto day = std::chrono::floor<std::chrono::days>(time);
  const std::chrono::year_month_day date(day);
  const std::chrono::hh_mm_ss clock(std::chrono::floor<std::chrono::seconds>(time - day));
  char text[64];
  std::snprintf(text, sizeof text, "%04d-%02u-%02u %02d:%02d:%02d UTC", static_cast<int>(date.year()),
                static_cast<unsigned>(date.month()), static_cast<unsigned>(date.day()),
                static_cast<int>(clock.hours().count()), static_cast<int>(clock.minutes().count()),
                static_cast<int>(clock.seconds().count()));
  return text;
}

std::string with_error(const std::string& text, std::uint32_t number) {
  return number == 0 ? text : text + ": error " + std::to_string(number);
}

void explain_check(const Node& node, Sentences& sentences) {
  const auto& check = node.observation->check;
  if (proves_alive(check.error_number)) {
    sentences.push_back("it is alive and cannot be judged: it answers with error " +
                        std::to_string(check.error_number));
  }
  if (!check.last_check_valid) {
    const auto since = check.last_seen == SystemTime{} ? "it has never been measured"
                                                       : "it was last measured at " + to_text(check.last_seen);
    sentences.push_back(check.error.empty() ? since : since + ": " + check.error);
  }
}

std::string_view describe(FailureVerdict verdict) noexcept {
  switch (verdict) {
    case FailureVerdict::dead:
      return "it is dead";
    case FailureVerdict::wait:
      return "it may be dead";
    case FailureVerdict::alive:
      return "it is alive";
    case FailureVerdict::only_for_us:
      return "only this node cannot reach it";
    case FailureVerdict::cannot_judge:
      return "it cannot be judged";
  }
  return "";
}

void explain_judgement(const InstanceKey& key, const AnalysisEvidence& evidence, Sentences& sentences) {
  const auto found = evidence.judgements.find(key);
  if (found == evidence.judgements.end()) {
    return;
  }
  const auto text = "the failure detector says that " + std::string(describe(found->second.verdict));
  sentences.push_back(found->second.reason.empty() ? text : text + ": " + found->second.reason);
}

std::string sentence_of(ReplicaWord word, std::uint32_t error, const Names& names) {
  const auto text = list_names(names);
  const bool is_one = names.size() == 1;
  switch (word) {
    case ReplicaWord::unreachable:
      return text + " cannot be reached";
    case ReplicaWord::replicating:
      return text + (is_one ? " receives from it" : " receive from it");
    case ReplicaWord::receiving:
      return with_error(text + (is_one ? " receives" : " receive") + " from it, but the SQL thread is stopped", error);
    case ReplicaWord::connecting:
      return text + (is_one ? " is" : " are") + " trying to connect to it";
    case ReplicaWord::cannot_connect:
      return with_error(text + " cannot connect to it", error);
    case ReplicaWord::refused:
      return text + " cannot connect to it: it answers with error " + std::to_string(error);
    case ReplicaWord::stopped:
      return with_error("the IO thread of " + text + " is stopped", error);
  }
  return "";
}

std::uint32_t error_of(ReplicaWord word, const ReplicationChannel* channel) noexcept {
  if (channel == nullptr || word == ReplicaWord::unreachable) {
    return 0;
  }
  return word == ReplicaWord::receiving ? channel->last_sql_errno : channel->last_io_errno;
}

void explain_replicas(const Topology& topology, const Node& node, const AnalysisFacts& facts, Sentences& sentences) {
  std::map<std::pair<ReplicaWord, std::uint32_t>, Names> words;
  for (const auto each : replicas_on_any_channel(node)) {
    const auto& replica = topology.node(each);
    const auto* channel = channel_between(topology, node, replica);
    const auto word = word_of(replica, channel);
    const bool is_outdated = facts.reachability == Reachability::lost &&
                             (word == ReplicaWord::replicating || word == ReplicaWord::receiving);
    if (!is_outdated) {
      words[{word, error_of(word, channel)}].push_back(replica.key());
    }
  }
  for (const auto& [word, names] : words) {
    sentences.push_back(sentence_of(word.first, word.second, names));
  }
}

void explain_source(const Node& node, Sentences& sentences) {
  const auto* channel = node.instance()->primary_channel();
  const auto word = word_of(node, channel);
  const auto error = error_of(word, channel);
  const auto answer = word == ReplicaWord::refused ? ", which answers with error " : ": error ";
  sentences.push_back("it cannot connect to " + node.instance()->master_key().to_string() + answer +
                      std::to_string(error));
}

// Why nothing is done about a loss that would need it.
void explain_restraint(const Finding& finding, Sentences& sentences) {
  if (finding.recovery != RecoveryKind::detection_only || !is_actionable(info(finding.code).recovery)) {
    return;
  }
  sentences.push_back(finding.facts.was_measured
                          ? "nothing is done about it: no reachable replica is trying to connect to it"
                          : "nothing is done about it: it is not known whether it is a master");
}

void explain_lag(const Topology& topology, const Node& node, Sentences& sentences) {
  auto least = std::chrono::seconds::max();
  for (const auto each : replicas_on_any_channel(node)) {
    least = std::min(least, topology.node(each).instance()->lag.value_or(least));
  }
  sentences.push_back("all of its replicas lag, by " + std::to_string(least.count()) + " s or more");
}

void explain_code(const Topology& topology, const Node& node, const Finding& finding, const AnalysisEvidence& evidence,
                  Sentences& sentences) {
  using Code = AnalysisCode;
  const auto is_one_of = [&finding](auto... codes) { return ((finding.code == codes) || ...); };
  if (is_one_of(Code::master_cannot_commit)) {
    if (finding.facts.bytes_to_send) {
      sentences.push_back("its replicas are receiving, so it is not replaced");
    } else if (!finding.facts.is_replaced_as_stuck) {
      sentences.push_back(
          "it is replaced only by force-master-failover, or after RecoverStuckMasterSeconds if "
          "RecoverStuckMasterClusterFilters names its cluster, or if the cluster has a Durability and its replicas "
          "are ready to acknowledge");
    }
  } else if (is_one_of(Code::non_writeable_master)) {
    sentences.push_back("read_only is on");
  } else if (is_one_of(Code::binlog_server_failing_to_connect_to_master,
                       Code::first_tier_replica_failing_to_connect_to_master)) {
    explain_source(node, sentences);
  } else if (is_one_of(Code::locked_semi_sync_master, Code::locked_semi_sync_master_hypothesis,
                       Code::master_with_too_many_semi_sync_replicas)) {
    sentences.push_back(explain_semi_sync(finding.facts));
    if (const auto stale = evidence.stale_coordinates.find(finding.key); finding.facts.has_stale_coordinates) {
      sentences.push_back("its binary log has been at " + finding.coordinates.to_string() + " since " +
                          to_text(stale->second.first_seen));
    }
  } else {
    explain_replicas(topology, node, finding.facts, sentences);
    if (is_one_of(Code::unreachable_master_with_lagging_replicas,
                  Code::unreachable_intermediate_master_with_lagging_replicas)) {
      explain_lag(topology, node, sentences);
    }
    explain_restraint(finding, sentences);
    if (finding.facts.is_master && finding.master_key.is_valid()) {
      sentences.push_back("it replicates from " + finding.master_key.to_string() +
                          ", which is not a known instance; a server that replaces it will not");
    }
  }
}

}  // namespace

std::vector<std::string> explain(const Topology& topology, NodeIndex index, const Finding& finding,
                                 const AnalysisEvidence& evidence) {
  const auto& node = topology.node(index);
  Sentences sentences;
  if (finding.code != AnalysisCode::no_problem) {
    if (finding.facts.cannot_commit) {
      const auto& stall = evidence.commit_stalls.at(node.key());
      sentences.push_back("it has not committed since " + to_text(stall.since) + ": " + stall.cause);
    } else if (finding.facts.reachability != Reachability::answers) {
      explain_check(node, sentences);
      explain_judgement(node.key(), evidence, sentences);
    }
    explain_code(topology, node, finding, evidence, sentences);
  }
  for (const auto warning : finding.structure_warnings) {
    auto sentence = explain(topology, node, warning, finding, evidence);
    if (!std::ranges::contains(sentences, sentence)) {
      sentences.push_back(std::move(sentence));
    }
  }
  return sentences;
}

}  // namespace topology
