// Reads what StoredJournal has written.
#include "policy/recovery_history.hpp"

#include <algorithm>
#include <boost/json/value.hpp>
#include <boost/system/error_code.hpp>
#include <optional>
#include <utility>

#include "core/message_text.hpp"
#include "net/json.hpp"
#include "net/try.hpp"
#include "topology/recovery/report.hpp"
#include "topology/remedy.hpp"
#include "topology/text.hpp"

namespace topology::supervisor {

namespace asio = boost::asio;
namespace json = boost::json;
using recovery::JournalEntry;
using recovery::Step;

namespace {

constexpr std::chrono::hours remembered{24};

std::optional<JournalEntry> entry_of(const RecoveryStep& step) {
  const auto parsed = recovery::parse_step(step.name);
  if (!parsed || step.phase != "begins") {
    return std::nullopt;
  }
  JournalEntry entry{.step = *parsed, .message = step.message};
  const auto facts = net::parse_json_or_null(step.record);
  if (!facts.is_object()) {
    return entry;
  }
  for (const auto& [name, value] : facts.get_object()) {
    if (!value.is_string()) {
      continue;
    }
    std::string text(value.get_string());
    if (name == "instance") {
      if (auto instance = parse_instance_key(text)) {
        entry.instance = std::move(*instance);
      }
    } else {
      entry.facts.emplace_back(name, std::move(text));
    }
  }
  return entry;
}

// Nothing when there is nothing left to do.
std::optional<UnfinishedRecovery> unfinished(const Recovery& recovery, const std::vector<RecoveryStep>& steps) {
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

}  // namespace

std::vector<JournalEntry> journal_of(const std::vector<RecoveryStep>& steps) {
  std::vector<JournalEntry> journal;
  for (const auto& step : steps) {
    auto entry = entry_of(step);
    if (entry && entry->step != Step::post_hooks) {
      journal.push_back(std::move(*entry));
    }
  }
  return journal;
}

Result<std::vector<UnfinishedRecovery>> read_unfinished_recoveries(StoreView& view) {
  const auto since = std::chrono::time_point_cast<Time::duration>(std::chrono::system_clock::now() - remembered);
  auto recoveries = view.recoveries({.stage = RecoveryStage::running});
  const auto recent = view.recoveries({.ended_since = since});
  if (!recoveries || !recent) {
    return recoveries ? recent.error() : recoveries.error();
  }
  recoveries->insert(recoveries->end(), recent->begin(), recent->end());
  TRY_ASSIGN(const auto journals, view.journals());
  std::vector<UnfinishedRecovery> found;
  for (const auto& recovery : *recoveries) {
    if (recovery.started_at < since && !recovery.is_running()) {
      continue;
    }
    TRY_ASSIGN(const auto steps, view.steps(recovery.uid));
    const bool has_own_journal = recovery.is_running() && journals.contains(recovery.uid);
    if (auto left = unfinished(recovery, steps); left && !has_own_journal) {
      found.push_back(std::move(*left));
    }
  }
  return found;
}

asio::awaitable<std::vector<Blocker>> past_blockers(OperationStore& store, std::string cluster_id, RecoveredKind kind,
                                                    std::chrono::seconds recovery_block) {
  const auto question = [cluster_id](StoreView& view) { return view.recoveries({.cluster_id = cluster_id}); };
  const auto recoveries = co_await store.ask(question);
  std::vector<Blocker> blockers;
  if (!recoveries) {
    co_return blockers;
  }
  const auto now = stored_now();
  for (const auto& recovery : *recoveries) {
    if (recovery.is_running()) {
      blockers.push_back(
          {Blocker::Kind::running_recovery, format("recovery {} of this cluster is under way", recovery.uid), ""});
    } else if (recovery.blocks_next(now - recovery_block) && can_block(recovery, kind)) {
      const auto left = std::chrono::ceil<std::chrono::minutes>(recovery.ended_at + recovery_block - now).count();
      blockers.push_back({Blocker::Kind::recent_recovery,
                          format("automatic recovery of this cluster is blocked for another {} minutes", left),
                          client_command("ack-cluster-recoveries", recovery.cluster_alias) + " -r REASON"});
      break;
    }
  }
  co_return blockers;
}

}  // namespace topology::supervisor
