// Turns what a recovery tells into commands.
#include "recovery/replicated_journal.hpp"

#include <spdlog/spdlog.h>

#include <algorithm>
#include <boost/json/object.hpp>
#include <boost/json/serialize.hpp>
#include <chrono>
#include <iterator>
#include <utility>
#include <vector>

#include "api/certificate_json.hpp"
#include "api/plan_json.hpp"
#include "logging/log_text.hpp"
#include "recovery/deposed_master.hpp"
#include "recovery/step_remarks.hpp"

namespace orchestrator {

namespace asio = boost::asio;
using topology::recovery::JournalEntry;
using topology::recovery::RecoveryReport;

namespace {

state::Time now() {
  return std::chrono::time_point_cast<state::Time::duration>(std::chrono::system_clock::now());
}

topology::Error translated(const state::Error& error) {
  return {error.code, error.context};
}

// No other node is elected within so short a time after a majority has agreed; a node that was frozen meanwhile sees
// that more has passed.
constexpr std::chrono::milliseconds confirmation_lifetime{20};

}  // namespace

std::string facts_json(const std::vector<std::pair<std::string, std::string>>& facts) {
  boost::json::object object;
  for (const auto& [name, value] : facts) {
    object[name] = log_text(value);
  }
  return boost::json::serialize(object);
}

asio::awaitable<bool> ReplicatedJournal::may_act() {
  const auto asked = std::chrono::steady_clock::now();
  if (!is_superseded_ && asked - confirmed_ > confirmation_lifetime) {
    const bool leads = co_await state_.still_leads();
    if (leads) {
      confirmed_ = asked;
    } else {
      is_superseded_ = true;
    }
  }
  co_return !is_superseded_ && state_.leads() && state_.term() == term_;
}

state::Command ReplicatedJournal::remark_of(std::string name, std::string phase, std::string message) const {
  state::RecoveryStep step;
  step.recovery_uid = terms_.recovery.uid;
  step.at = now();
  step.name = std::move(name);
  step.phase = std::move(phase);
  step.message = std::move(message);
  return state::RecordRecoveryStep{std::move(step)};
}

asio::awaitable<void> ReplicatedJournal::remark(std::string name, std::string phase, std::string message) {
  return record_remarks({remark_of(std::move(name), std::move(phase), std::move(message))});
}

asio::awaitable<void> ReplicatedJournal::hooks_ended(const HookReport& hooks) {
  std::vector<state::Command> commands;
  for (auto& step : hook_remarks(terms_.recovery.uid, hooks, now())) {
    commands.emplace_back(state::RecordRecoveryStep{std::move(step)});
  }
  commands.push_back(remark_of("hooks", "ended", hooks.list));
  return record_remarks(std::move(commands));
}

asio::awaitable<void> ReplicatedJournal::record_remarks(std::vector<state::Command> commands) {
  const auto answers = co_await state_.apply(std::move(commands), group::Repetition::harmless, group::Proposer::leader);
  if (!answers) {
    spdlog::warn("what was done about recovery {} cannot be recorded: {}", terms_.recovery.uid,
                 answers.error().message());
  }
}

asio::awaitable<topology::Result<std::uint64_t>> ReplicatedJournal::claim() {
  std::vector<state::Command> commands;
  commands.emplace_back(state::RegisterDetection{terms_.detection});
  if (!terms_.order.is_automatic()) {
    commands.emplace_back(state::RecordRecoveryStep{order_remark(terms_.recovery, terms_.order)});
  }
  commands.emplace_back(state::ClaimRecovery{terms_.recovery, terms_.blocks_since, terms_.forced});
  const auto answers = co_await state_.apply(std::move(commands), group::Repetition::harmless, group::Proposer::leader);
  if (!answers) {
    co_return translated(answers.error());
  }
  is_news_ = !answers->front().existed;
  term_ = state_.term();
  const auto& claimed = answers->back();
  if (claimed.outcome == state::Outcome::refused) {
    co_return topology::make_error(
        topology::Errc::canceled,
        "recovery " + std::to_string(claimed.id) +
            " of this cluster runs, or has succeeded a short time ago and is not acknowledged");
  }
  const auto uid = terms_.recovery.uid;
  const auto question = [uid](state::State& state) { return state.recoveries({.uid = uid}); };
  auto found = co_await state_.ask(question);
  if (!found || found->empty()) {
    co_return topology::make_error(topology::Errc::timeout, "this node cannot read the recovery that it has claimed");
  }
  terms_.recovery = std::move(found->front());
  terms_.recovery.detection_id = answers->front().id;
  co_return terms_.recovery.epoch;
}

asio::awaitable<topology::Result<void>> ReplicatedJournal::record(JournalEntry entry) {
  terms_.entries.push_back(entry);
  state::RecoveryStep step;
  step.recovery_uid = terms_.recovery.uid;
  step.epoch = terms_.recovery.epoch;
  step.at = now();
  step.name = to_string(entry.step);
  step.phase = "begins";
  step.message = step_message(entry.instance, entry.message);
  if (!entry.instance.hostname.empty()) {
    entry.facts.emplace_back("instance", entry.instance.to_string());
  }
  step.record = facts_json(entry.facts);
  const auto begun = std::chrono::steady_clock::now();
  std::vector<state::Command> commands;
  commands.emplace_back(state::RecordRecoveryStep{std::move(step)});
  const auto answers = co_await state_.apply(std::move(commands), group::Repetition::harmless, group::Proposer::leader);
  if (!answers) {
    co_return translated(answers.error());
  }
  if (answers->front().outcome != state::Outcome::done) {
    is_superseded_ = true;
    co_return topology::make_error(topology::Errc::canceled, "another node has taken this recovery over");
  }
  confirmed_ = begun;
  co_return topology::Result<void>();
}

asio::awaitable<topology::Result<void>> ReplicatedJournal::finish(const RecoveryReport& report) {
  auto& recovery = terms_.recovery;
  recovery.ended_at = now();
  recovery.successful = report.successful();
  recovery.successor = report.successor.value_or(topology::InstanceKey{});
  recovery.successor_alias = report.successor ? terms_.alias_of(*report.successor) : std::string();
  recovery.successor_coordinates = report.successor_coordinates;
  recovery.certificate = report.certificate ? certificate_json(*report.certificate) : std::string();
  recovery.plan = api::verdicts_json(report.choice.verdicts);
  recovery.lost_replicas = report.lost;
  recovery.participants = report.followers;
  recovery.errors.clear();
  std::ranges::transform(report.errors, std::back_inserter(recovery.errors), log_text);
  std::vector<state::Command> commands;
  for (const auto& step : report.steps) {
    commands.emplace_back(state::RecordRecoveryStep{outcome_remark(recovery.uid, step, origin())});
  }
  for (const auto& candidate : report.may_be_writable) {
    commands.emplace_back(state::RecordRecoveryStep{may_be_writable_remark(recovery, candidate)});
  }
  if (terms_.has_post_hooks && report.end != topology::recovery::RecoveryEnd::refused) {
    state::RecoveryStep step;
    step.recovery_uid = recovery.uid;
    step.epoch = recovery.epoch;
    step.at = recovery.ended_at;
    step.name = to_string(topology::recovery::Step::post_hooks);
    step.phase = "begins";
    commands.emplace_back(state::RecordRecoveryStep{std::move(step)});
  }
  const auto update = commands.size();
  commands.emplace_back(state::UpdateRecovery{recovery});
  if (terms_.blocks_nothing) {
    state::AcknowledgeRecoveries acknowledgement;
    acknowledgement.scope = state::AckScope::uid;
    acknowledgement.uid = recovery.uid;
    acknowledgement.at = recovery.ended_at;
    acknowledgement.by = "orchestrator";
    acknowledgement.comment = "the master was not replaced";
    commands.emplace_back(std::move(acknowledgement));
  }
  const auto answers = co_await state_.apply(std::move(commands), group::Repetition::harmless, group::Proposer::leader);
  if (!answers) {
    co_return translated(answers.error());
  }
  if (answers->at(update).outcome != state::Outcome::done) {
    co_return topology::make_error(topology::Errc::canceled, "another node has taken this recovery over");
  }
  co_return topology::Result<void>();
}

}  // namespace orchestrator
