// Applies each command as commands.hpp describes it.
#include "supervisor/state/memory_store.hpp"

#include <algorithm>

#include "net/try.hpp"

namespace topology::supervisor {

namespace asio = boost::asio;

asio::awaitable<bool> OperationStore::still_leads() {
  co_return leads();
}

asio::awaitable<Result<void>> OperationStore::yield_leadership() {
  co_return make_error(Errc::unsupported, "no other program shares this store");
}

std::unique_ptr<OperationStore> make_memory_store() {
  return std::make_unique<MemoryStore>();
}

asio::awaitable<Result<std::vector<Answer>>> MemoryStore::apply(std::vector<Command> commands) {
  CO_TRY(persist(commands));
  co_return perform(commands);
}

asio::awaitable<Result<void>> MemoryStore::read(std::function<void(StoreView&)> reader) {
  reader(*this);
  co_return Result<void>();
}

std::vector<Answer> MemoryStore::perform(const std::vector<Command>& commands) {
  std::vector<Answer> answers;
  for (const auto& command : commands) {
    ++index_;
    answers.push_back(std::visit([this](const auto& each) { return perform(each); }, command));
  }
  return answers;
}

Recovery* MemoryStore::find(const std::string& uid) {
  const auto found = std::ranges::find(recoveries_, uid, &Recovery::uid);
  return found == recoveries_.end() ? nullptr : &*found;
}

Result<std::vector<Recovery>> MemoryStore::recoveries(const RecoveryQuery& query) {
  const auto fits = [](const auto& wanted, const auto& value) { return !wanted || *wanted == value; };
  std::vector<Recovery> found;
  auto skipped = query.page.skipped;
  for (auto each = recoveries_.rbegin(); each != recoveries_.rend() && found.size() < query.page.size; ++each) {
    const bool is_wanted =
        fits(query.id, each->id) && fits(query.uid, each->uid) && fits(query.cluster_id, each->cluster_id) &&
        fits(query.cluster_name, each->cluster_name) && fits(query.cluster_alias, each->cluster_alias) &&
        fits(query.successor, each->successor) && each->ended_at >= query.ended_since.value_or(Time()) &&
        (query.stage == RecoveryStage::any || each->is_running() == (query.stage == RecoveryStage::running)) &&
        (query.notice == RecoveryNotice::any || !each->acknowledgement.given);
    if (is_wanted && skipped > 0) {
      --skipped;
    } else if (is_wanted) {
      found.push_back(*each);
    }
  }
  return found;
}

Result<std::vector<RecoveryStep>> MemoryStore::steps(const std::string& recovery_uid) {
  const auto found = steps_.find(recovery_uid);
  return found == steps_.end() ? std::vector<RecoveryStep>() : found->second;
}

Answer MemoryStore::perform(const BeginDowntime& command) {
  auto next = *annotations_;
  const bool is_new = next.downtimes.insert_or_assign(command.downtime.key, command.downtime).second;
  annotations_ = std::make_shared<const Annotations>(std::move(next));
  return {.count = 1, .existed = !is_new};
}

Answer MemoryStore::perform(const EndDowntime& command) {
  auto next = *annotations_;
  const auto count = next.downtimes.erase(command.key);
  annotations_ = std::make_shared<const Annotations>(std::move(next));
  return {.outcome = count == 0 ? Outcome::unchanged : Outcome::done, .count = count};
}

Answer MemoryStore::perform(const SwitchRecoveries& command) {
  return {.outcome =
              std::exchange(is_disabled_, command.disabled) == command.disabled ? Outcome::unchanged : Outcome::done};
}

// Nothing else ends a detection here, so it is active for an hour.
Answer MemoryStore::perform(const RegisterDetection& command) {
  const auto& detection = command.detection;
  std::erase_if(detections_, [&](const Detection& each) {
    return each.detected_at + std::chrono::hours(1) < detection.detected_at;
  });
  const auto known = std::ranges::find_if(detections_, [&](const Detection& each) {
    return each.key == detection.key && each.actionable == detection.actionable;
  });
  if (known != detections_.end()) {
    return {.outcome = Outcome::unchanged, .id = known->id, .existed = true};
  }
  detections_.emplace_back(detection).id = index_;
  return {.id = index_, .count = 1};
}

Answer MemoryStore::perform(const ClaimRecovery& command) {
  auto* known = find(command.recovery.uid);
  const bool existed = known != nullptr;
  if (existed && !known->is_running()) {
    return {.outcome = Outcome::refused, .id = known->id, .existed = true};
  }
  if (!existed) {
    const auto other = std::find_if(recoveries_.rbegin(), recoveries_.rend(), [&](const Recovery& each) {
      return each.cluster_id == command.recovery.cluster_id && command.must_yield_to(each);
    });
    if (other != recoveries_.rend()) {
      return {.outcome = Outcome::refused, .id = other->id};
    }
    known = &recoveries_.emplace_back();
    known->id = recoveries_.size();
  }
  auto recovery = command.recovery;
  recovery.id = known->id;
  recovery.acknowledgement = known->acknowledgement;
  recovery.epoch = index_;
  recovery.ended_at = {};
  *known = std::move(recovery);
  return {.id = known->id, .count = 1, .existed = existed};
}

Answer MemoryStore::perform(const UpdateRecovery& command) {
  auto* const known = find(command.recovery.uid);
  if (known == nullptr || known->epoch != command.recovery.epoch) {
    return {.outcome = Outcome::refused};
  }
  auto recovery = command.recovery;
  recovery.id = known->id;
  recovery.acknowledgement = known->acknowledgement;
  *known = std::move(recovery);
  return {.id = known->id, .count = 1, .existed = true};
}

Answer MemoryStore::perform(const RecordRecoveryStep& command) {
  const auto* const known = find(command.step.recovery_uid);
  if (command.step.epoch != 0 && (known == nullptr || known->epoch != command.step.epoch)) {
    return {.outcome = Outcome::refused};
  }
  steps_[command.step.recovery_uid].emplace_back(command.step).id = index_;
  return {.id = index_, .count = 1};
}

Answer MemoryStore::perform(const AcknowledgeRecoveries& command) {
  const auto is_of_place = [&](const auto& each) {
    return (command.scope == AckScope::instance && each.key == command.key) ||
           (command.scope == AckScope::cluster && each.cluster_id == command.cluster_id);
  };
  std::erase_if(detections_, is_of_place);
  Answer answer{.outcome = Outcome::unchanged};
  for (auto& each : recoveries_) {
    const bool is_meant = command.scope == AckScope::all || is_of_place(each) ||
                          (command.scope == AckScope::id && each.id == command.id) ||
                          (command.scope == AckScope::uid && each.uid == command.uid);
    if (is_meant && !each.acknowledgement.given) {
      each.acknowledgement = {true, command.at, command.by, command.comment};
      answer.outcome = Outcome::done;
      answer.keys.push_back(each.key);
    }
  }
  answer.count = answer.keys.size();
  return answer;
}

Answer MemoryStore::perform(const SaveJournal& command) {
  if (command.text.empty()) {
    journals_.erase(command.uid);
  } else {
    journals_[command.uid] = command.text;
  }
  return {};
}

Answer MemoryStore::perform(const SaveClusterRecord& command) {
  if (command.text.empty()) {
    cluster_records_.erase(command.cluster_id);
  } else {
    cluster_records_[command.cluster_id] = command.text;
  }
  return {};
}

}  // namespace topology::supervisor
