// Converts the entries of a recovery's journal to commands of the store.
#include "supervisor/recovery/stored_journal.hpp"

#include <algorithm>
#include <boost/json/object.hpp>
#include <boost/json/serialize.hpp>
#include <chrono>
#include <iterator>
#include <utility>
#include <vector>

#include "net/try.hpp"
#include "policy/deposed_master.hpp"
#include "policy/step_remarks.hpp"
#include "topology/detail/certificate_json.hpp"
#include "topology/text.hpp"

namespace topology::supervisor {

namespace asio = boost::asio;
using recovery::JournalEntry;
using recovery::RecoveryReport;

std::string facts_json(const std::vector<std::pair<std::string, std::string>>& facts) {
  boost::json::object object;
  for (const auto& [name, value] : facts) {
    object[name] = log_text(value);
  }
  return boost::json::serialize(object);
}

Command StoredJournal::remark_of(std::string name, std::string phase, std::string message) const {
  RecoveryStep step;
  step.recovery_uid = options_.recovery.uid;
  step.at = stored_now();
  step.name = std::move(name);
  step.phase = std::move(phase);
  step.message = std::move(message);
  return RecordRecoveryStep{std::move(step)};
}

asio::awaitable<void> StoredJournal::post_hooks_ended() {
  return record_steps({remark_of(std::string(to_string(recovery::Step::post_hooks)), "done", "")});
}

asio::awaitable<void> StoredJournal::hooks_ended(HookMoment moment, std::vector<RecoveryStep> remarks) {
  std::vector<Command> commands;
  for (auto& step : remarks) {
    commands.emplace_back(RecordRecoveryStep{std::move(step)});
  }
  commands.push_back(remark_of("hooks", "ended", std::string(to_string(moment))));
  return record_steps(std::move(commands));
}

asio::awaitable<void> StoredJournal::record_steps(std::vector<Command> commands) {
  const auto answers = co_await store_.apply(std::move(commands));
  if (!answers) {
    options_.log.warning({}, "what was done about recovery {} cannot be recorded: {}", options_.recovery.uid,
                         answers.error().message());
  }
}

asio::awaitable<Result<std::uint64_t>> StoredJournal::claim() {
  // Nodes of all releases must apply a claim alike, so the leader itself exempts the recoveries that cannot block it.
  if (!options_.forced) {
    const RecoveryQuery query{.cluster_id = options_.recovery.cluster_id, .ended_since = options_.blocks_since};
    const auto read_recent = [query](StoreView& view) { return view.recoveries(query); };
    const auto recent = co_await store_.ask(read_recent);
    const auto blocks = [this](const Recovery& each) {
      return each.blocks_next(options_.blocks_since) && can_block(each, options_.kind);
    };
    if (recent && !recent->empty() && std::ranges::none_of(*recent, blocks)) {
      options_.blocks_since = std::ranges::max(*recent, {}, &Recovery::ended_at).ended_at;
    }
  }
  std::vector<Command> commands;
  const bool is_failure = !options_.order.is_takeover();
  if (is_failure) {
    commands.emplace_back(RegisterDetection{options_.detection});
  }
  if (!options_.order.is_automatic()) {
    commands.emplace_back(RecordRecoveryStep{order_remark(options_.recovery, options_.order)});
  }
  commands.emplace_back(ClaimRecovery{options_.recovery, options_.blocks_since, options_.forced});
  const auto sent = std::chrono::steady_clock::now();
  CO_TRY_ASSIGN(const auto answers, co_await store_.apply(std::move(commands)));
  lease_.confirm(sent);
  is_news_ = !answers.front().existed;

  const auto& claimed = answers.back();
  if (claimed.outcome == Outcome::refused) {
    co_return make_error(Errc::canceled,
                         "recovery " + std::to_string(claimed.id) +
                             " of this cluster runs, or has succeeded a short time ago and is not acknowledged");
  }
  const auto uid = options_.recovery.uid;
  const auto question = [uid](StoreView& view) { return view.recoveries({.uid = uid}); };
  auto found = co_await store_.ask(question);
  if (!found || found->empty()) {
    co_return make_error(Errc::timeout, "this node cannot read the recovery that it has claimed");
  }
  options_.recovery = std::move(found->front());
  options_.recovery.detection_id = is_failure ? answers.front().id : 0;
  co_return options_.recovery.epoch;
}

asio::awaitable<Result<void>> StoredJournal::record(JournalEntry entry) {
  options_.entries.push_back(entry);
  RecoveryStep step;
  step.recovery_uid = options_.recovery.uid;
  step.epoch = options_.recovery.epoch;
  step.at = stored_now();
  step.name = to_string(entry.step);
  step.phase = "begins";
  step.message = step_message(entry.instance, entry.message);
  if (!entry.instance.hostname.empty()) {
    entry.facts.emplace_back("instance", entry.instance.to_string());
  }
  step.record = facts_json(entry.facts);
  const auto begun = std::chrono::steady_clock::now();
  std::vector<Command> commands;
  commands.emplace_back(RecordRecoveryStep{std::move(step)});
  CO_TRY_ASSIGN(const auto answers, co_await store_.apply(std::move(commands)));
  if (answers.front().outcome != Outcome::done) {
    lease_.give_up();
    co_return make_error(Errc::canceled, "another node has taken this recovery over");
  }
  lease_.confirm(begun);
  co_return Result<void>();
}

std::vector<DeposedMaster> StoredJournal::deposed(const RecoveryReport& report) const {
  if (options_.kind != RecoveredKind::master) {
    return {};
  }
  auto servers = replaced_by(options_.recovery, report.may_be_writable, options_.entries, options_.order);
  for (auto& server : servers) {
    server.is_settled = is_settled(options_.last_steps, server);
  }
  return servers;
}

asio::awaitable<Result<void>> StoredJournal::finish(const RecoveryReport& report) {
  auto& recovery = options_.recovery;
  recovery.ended_at = stored_now();
  recovery.successful = report.successful();
  recovery.successor = report.successor.value_or(InstanceKey{});
  recovery.successor_alias = report.successor ? options_.alias_of(*report.successor) : std::string();
  recovery.successor_coordinates = report.successor_coordinates;
  recovery.certificate = report.certificate ? certificate_json(*report.certificate) : std::string();
  recovery.plan = verdicts_json(report.choice.verdicts);
  recovery.lost_replicas = report.lost;
  recovery.participants = report.followers;
  recovery.errors.clear();
  std::ranges::transform(report.errors, std::back_inserter(recovery.errors), log_text);
  auto commands = options_.on_end ? options_.on_end(report, deposed(report)) : std::vector<Command>();
  for (const auto& step : report.steps) {
    commands.emplace_back(RecordRecoveryStep{outcome_remark(recovery.uid, step, origin())});
  }
  for (const auto& candidate : report.may_be_writable) {
    commands.emplace_back(RecordRecoveryStep{may_be_writable_remark(recovery, candidate)});
  }
  for (const auto& remark : options_.last_steps) {
    commands.emplace_back(RecordRecoveryStep{remark});
  }
  if (options_.has_post_hooks && report.end != recovery::RecoveryEnd::refused) {
    RecoveryStep step;
    step.recovery_uid = recovery.uid;
    step.epoch = recovery.epoch;
    step.at = recovery.ended_at;
    step.name = to_string(recovery::Step::post_hooks);
    step.phase = "begins";
    commands.emplace_back(RecordRecoveryStep{std::move(step)});
  }
  const auto update = commands.size();
  commands.emplace_back(UpdateRecovery{recovery});
  if (report.has_lost_successor) {
    options_.acknowledgement = "the successor needs a recovery of its own";
  }
  if (!options_.acknowledgement.empty()) {
    AcknowledgeRecoveries acknowledgement;
    acknowledgement.scope = AckScope::uid;
    acknowledgement.uid = recovery.uid;
    acknowledgement.at = recovery.ended_at;
    acknowledgement.by = "orchestrator";
    acknowledgement.comment = options_.acknowledgement;
    commands.emplace_back(std::move(acknowledgement));
  }
  CO_TRY_ASSIGN(const auto answers, co_await store_.apply(std::move(commands)));
  if (answers.at(update).outcome != Outcome::done) {
    co_return make_error(Errc::canceled, "another node has taken this recovery over");
  }
  co_return Result<void>();
}

}  // namespace topology::supervisor
