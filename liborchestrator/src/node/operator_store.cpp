// Applies operators' commands and keeps the picture of them.
#include "node/operator_store.hpp"

#include <fmt/format.h>
#include <syslog.h>

#include <algorithm>
#include <utility>

#include "logging/log.hpp"
#include "net/try.hpp"
#include "orchestrator/detail/text.hpp"
#include "state/state.hpp"
#include "topology/text.hpp"

namespace orchestrator {

namespace {

// The legacy line of a file: fields between tabs. Operators' texts must not forge lines or fields.
std::string file_line(const state::Audit& audit) {
  return fmt::format("{}\t{}\t{}\t{}\t[{}]\t{}\t\n", topology::timestamp(audit.at), audit.type,
                     without_control_characters(audit.key.hostname), audit.key.port,
                     without_control_characters(audit.cluster_name), without_control_characters(audit.message));
}

std::string log_line(const state::Audit& audit) {
  return without_control_characters("auditType:" + audit.type + " instance:" + audit.key.to_string() +
                                    " cluster:" + audit.cluster_name + " message:" + audit.message);
}

}  // namespace

GroupOperatorStore::GroupOperatorStore(StateClient& state, const GeneralSettings& settings)
    : state_(state), audit_file_(log_from_any_thread(LogLevel::error)) {
  reconfigure(settings);
}

void GroupOperatorStore::reconfigure(const GeneralSettings& settings) {
  settings_ = settings;
}

void GroupOperatorStore::tell(const state::Audit& audit) {
  if (!settings_.audit_log_file.empty()) {
    const bool taken = audit_file_.append(settings_.audit_log_file, file_line(audit));
    if (!taken) {
      log_error("the audit line is not appended to {}, for which too many wait already: {}", settings_.audit_log_file,
                log_line(audit));
    }
  }
  if (settings_.audit_to_syslog) {
    syslog(LOG_INFO, "%s", log_line(audit).c_str());
  }
  if (settings_.audit_log_file.empty() && !settings_.audit_to_syslog) {
    log_info("{}", log_line(audit));
  }
}

GroupOperatorStore::Outcome<std::vector<state::Answer>> GroupOperatorStore::apply(
    std::vector<state::Command> commands) {
  // Of each command its place among those that go to the group; an audit line may stay here.
  constexpr auto stays_here = static_cast<std::size_t>(-1);
  std::vector<state::Command> sent;
  std::vector<std::size_t> places;
  std::vector<state::Audit> lines;
  auto repetition = group::Repetition::harmless;
  for (auto& command : commands) {
    const auto* line = std::get_if<state::RecordAudit>(&command);
    if (line != nullptr) {
      lines.push_back(line->audit);
    }
    if (line != nullptr && !settings_.audit_to_backend_db) {
      places.push_back(stays_here);
      continue;
    }
    places.push_back(sent.size());
    if (state::repetition_of(command) == state::Repetition::forbidden) {
      repetition = group::Repetition::forbidden;
    }
    sent.push_back(std::move(command));
  }
  std::vector<state::Answer> given;
  if (!sent.empty()) {
    CO_TRY_ASSIGN(auto applied, co_await state_.apply(std::move(sent), repetition));
    given = std::move(applied);
    if (std::ranges::all_of(given, [](const auto& answer) { return answer.outcome == state::Outcome::refused; })) {
      lines.clear();
    }
    const auto seen = co_await refresh();
    if (!seen) {
      log_warning("what operators have said cannot be read again: {}", seen.error().message());
    }
  }
  for (const auto& line : lines) {
    tell(line);
  }
  std::vector<state::Answer> answers;
  for (const auto place : places) {
    answers.push_back(place == stays_here ? state::Answer{} : given.at(place));
  }
  co_return answers;
}

boost::asio::awaitable<state::Result<void>> GroupOperatorStore::refresh() {
  const auto question = [](state::State& state) { return state.annotation_changes(); };
  CO_TRY_ASSIGN(auto found, co_await state_.ask(question));
  if (!found.steps.empty()) {
    // Readers notice a change by the new object. The old one is copied only if a reader still holds it.
    annotations_ = annotations_.use_count() == 1 ? std::make_shared<state::Annotations>(std::move(*annotations_))
                                                 : std::make_shared<state::Annotations>(*annotations_);
    found.apply_to(*annotations_);
  }
  on_look(*annotations_);
  co_return state::Result<void>{};
}

GroupOperatorStore::Outcome<std::vector<state::Audit>> GroupOperatorStore::audit(state::AuditQuery query) {
  return state_.ask([query](state::State& state) { return state.audit(query); });
}

GroupOperatorStore::Outcome<bool> GroupOperatorStore::recoveries_disabled() {
  return state_.ask([](state::State& state) { return state.recoveries_disabled(); });
}

GroupOperatorStore::Outcome<std::optional<state::AccessToken>> GroupOperatorStore::access_token(
    std::string public_token) {
  return state_.ask([public_token](state::State& state) { return state.access_token(public_token); });
}

GroupOperatorStore::Outcome<std::vector<state::Detection>> GroupOperatorStore::detections(state::DetectionQuery query) {
  return state_.ask([query](state::State& state) { return state.detections(query); });
}

GroupOperatorStore::Outcome<std::vector<state::Recovery>> GroupOperatorStore::recoveries(state::RecoveryQuery query) {
  return state_.ask([query](state::State& state) { return state.recoveries(query); });
}

GroupOperatorStore::Outcome<std::vector<state::RecoveryStep>> GroupOperatorStore::recovery_steps(
    std::string recovery_uid) {
  return state_.ask([recovery_uid](state::State& state) { return state.steps(recovery_uid); });
}

GroupOperatorStore::Outcome<std::vector<state::BlockedRecovery>> GroupOperatorStore::blocked_recoveries() {
  return state_.ask([](state::State& state) { return state.all<state::BlockedRecovery>(); });
}

GroupOperatorStore::Outcome<std::vector<state::TopologyEvent>> GroupOperatorStore::topology_events(
    std::string cluster_id) {
  return state_.ask([cluster_id](state::State& state) { return state.topology_events(cluster_id); });
}

GroupOperatorStore::Outcome<std::vector<state::Operation>> GroupOperatorStore::operations(state::OperationQuery query) {
  return state_.ask([query](state::State& state) { return state.operations(query); });
}

GroupOperatorStore::Outcome<std::optional<std::string>> GroupOperatorStore::stored_value(std::string key) {
  return state_.ask([key](state::State& state) { return state.value_of(key); });
}

GroupOperatorStore::Outcome<state::EventPage> GroupOperatorStore::present_events() {
  return state_.ask([](state::State& state) { return state.present_events(); });
}

GroupOperatorStore::Outcome<std::vector<state::KeyValue>> GroupOperatorStore::stored_values(std::string prefix) {
  const auto question = [](state::State& state) { return state.all<state::KeyValue>(); };
  auto found = co_await state_.ask(question);
  if (found) {
    std::erase_if(*found, [&prefix](const state::KeyValue& row) { return !row.key.starts_with(prefix); });
  }
  co_return found;
}

}  // namespace orchestrator
