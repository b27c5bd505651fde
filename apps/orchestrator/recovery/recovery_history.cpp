// Reads what ReplicatedJournal has written.
#include "recovery/recovery_history.hpp"

#include <fmt/format.h>

#include <algorithm>
#include <boost/json/parse.hpp>
#include <boost/json/value.hpp>
#include <boost/system/error_code.hpp>
#include <optional>
#include <utility>

#include "logging/shell_word.hpp"
#include "topology/recovery/report.hpp"

namespace orchestrator {

namespace asio = boost::asio;
namespace json = boost::json;
using topology::recovery::JournalEntry;
using topology::recovery::Step;

namespace {

constexpr std::chrono::hours remembered{24};

std::optional<JournalEntry> entry_of(const state::RecoveryStep& step) {
  const auto parsed = topology::recovery::parse_step(step.name);
  if (!parsed || step.phase != "begins") {
    return std::nullopt;
  }
  JournalEntry entry{.step = *parsed, .message = step.message};
  boost::system::error_code error;
  const auto facts = json::parse(step.record, error);
  if (error || !facts.is_object()) {
    return entry;
  }
  for (const auto& [name, value] : facts.get_object()) {
    if (!value.is_string()) {
      continue;
    }
    std::string text(value.get_string());
    if (name == "instance") {
      if (auto instance = topology::parse_instance_key(text)) {
        entry.instance = std::move(*instance);
      }
    } else {
      entry.facts.emplace_back(name, std::move(text));
    }
  }
  return entry;
}

// Nothing when there is nothing left to do.
std::optional<UnfinishedRecovery> unfinished(const state::Recovery& recovery,
                                             const std::vector<state::RecoveryStep>& steps) {
  UnfinishedRecovery result{.recovery = recovery, .journal = journal_of(steps), .order = read_order(steps)};
  bool hooks_are_left = false;
  for (const auto& step : steps) {
    if (step.name == "hooks" && step.phase == "ended") {
      result.ended_hooks.insert(step.message);
    } else if (step.name == to_string(Step::post_hooks)) {
      hooks_are_left = step.phase == "begins";
    }
  }
  return recovery.is_running() || hooks_are_left ? std::optional(std::move(result)) : std::nullopt;
}

state::Result<RecoveryHistory> read_history(state::State& state) {
  const auto since = std::chrono::time_point_cast<state::Time::duration>(std::chrono::system_clock::now() - remembered);
  const auto recoveries = state.recoveries({});
  if (!recoveries) {
    return recoveries.error();
  }
  RecoveryHistory history;
  std::set<topology::InstanceKey> masters_since;  // the newest recovery comes first
  for (const auto& recovery : *recoveries) {
    if (recovery.started_at < since && !recovery.is_running()) {
      continue;
    }
    history.started.push_back(recovery.started_at);
    if (recovery.successful && recovery.type == "MasterRecovery") {
      if (!masters_since.contains(recovery.key)) {
        history.replaced.try_emplace(recovery.key, Replacement{recovery.ended_at, recovery.successor});
      }
      masters_since.insert(recovery.successor);
    }
    const auto steps = state.steps(recovery.uid);
    if (!steps) {
      return steps.error();
    }
    if (auto left = unfinished(recovery, *steps)) {
      history.unfinished.push_back(std::move(*left));
    }
  }
  return history;
}

}  // namespace

std::vector<JournalEntry> journal_of(const std::vector<state::RecoveryStep>& steps) {
  std::vector<JournalEntry> journal;
  for (const auto& step : steps) {
    auto entry = entry_of(step);
    if (entry && entry->step != Step::post_hooks) {
      journal.push_back(std::move(*entry));
    }
  }
  return journal;
}

asio::awaitable<state::Result<RecoveryHistory>> load_recovery_history(StateClient& state) {
  auto history = co_await state.ask(read_history);
  co_return history;
}

asio::awaitable<std::vector<api::Blocker>> past_blockers(StateClient& state, std::string cluster_id,
                                                         std::chrono::seconds recovery_block) {
  const auto question = [cluster_id](state::State& store) {
    state::RecoveryQuery query;
    query.cluster_id = cluster_id;
    return store.recoveries(query);
  };
  const auto recoveries = co_await state.ask(question);
  std::vector<api::Blocker> blockers;
  if (!recoveries) {
    co_return blockers;
  }
  const auto now = std::chrono::system_clock::now();
  for (const auto& recovery : *recoveries) {
    if (recovery.is_running()) {
      blockers.push_back({api::Blocker::Kind::running_recovery,
                          fmt::format("recovery {} of this cluster is under way", recovery.uid), ""});
    } else if (recovery.successful && !recovery.acknowledgement.given && recovery.ended_at + recovery_block > now) {
      const auto left = std::chrono::ceil<std::chrono::minutes>(recovery.ended_at + recovery_block - now).count();
      blockers.push_back(
          {api::Blocker::Kind::recent_recovery,
           fmt::format("the cluster has been recovered a short time ago, and is not again for {} minutes", left),
           fmt::format("orchestrator-client -c ack-cluster-recoveries -alias {} -r REASON",
                       shell_word(recovery.cluster_alias))});
      break;
    }
  }
  co_return blockers;
}

}  // namespace orchestrator
