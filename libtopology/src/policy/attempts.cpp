// The time of a round stands for all decisions in it.
#include "policy/attempts.hpp"

namespace topology::supervisor {

namespace {

PlannedAction planned(const Repair& repair, PlannedAction::Stage stage) {
  auto request = repair.request();
  return {.action = {std::move(request.operation), std::move(request.instance), std::move(request.destination)},
          .cause = repair.is_readiness_point() ? std::optional(repair.point.kind) : std::nullopt,
          .stage = stage};
}

}  // namespace

Attempts::Subject Attempts::subject_of(const Repair& repair) {
  return {repair.point.instance, repair.point.kind, repair.operation ? repair.operation->operation : ""};
}

void Attempts::begin_round(Clock::time_point now) {
  last_round_ = std::exchange(round_, now);
  std::erase_if(histories_, [now](const auto& each) {
    return std::max(each.second.seen_at, each.second.ended_at) + Backoff().longest < now;
  });
}

// An ordinary repair may count on the other replicas to acknowledge meanwhile. Nothing more urgent waits for it.
bool Attempts::must_queue(const Repair& repair, const ClusterId& cluster) const {
  constexpr std::ptrdiff_t most_ordinary_repairs = 8;
  const auto is_ordinary = [](const auto& each) { return each.second.repair.activity == Activity::repair; };
  const auto repairs_cluster = [&](const auto& each) {
    return each.second.cluster == cluster && each.second.repair.changes;
  };
  const auto rebuilds = [](const auto& each) { return each.second.repair.activity == Activity::rebuild; };
  return running_.contains(repair.point.instance) ||
         (repair.activity == Activity::rebuild && std::ranges::any_of(running_, rebuilds)) ||
         (repair.activity == Activity::repair &&
          (std::ranges::any_of(running_, repairs_cluster) ||
           std::ranges::count_if(running_, is_ordinary) >= most_ordinary_repairs));
}

bool Attempts::is_due(const Repair& repair, const ClusterState& state) {
  const bool is_for_fence_list = repair.activity == Activity::fence && repair.operation && !repair.changes;
  if (!repair.is_planned() || is_for_fence_list || hold_on(repair, state)) {
    return false;
  }
  const auto [entry, is_new] = histories_.try_emplace(subject_of(repair));
  auto& history = entry->second;
  if (is_new || history.seen_at < last_round_) {
    history.found_at = round_;
  }
  history.seen_at = round_;
  const auto backoff =
      std::min(repair.backoff.first * (1 << std::clamp(history.count - 1, 0, 16)), repair.backoff.longest);
  return round_ >= history.found_at + repair.delay && (history.count == 0 || round_ >= history.ended_at + backoff) &&
         (!state.readings.is_in_flux || repair.runs_beside_operations) && !must_queue(repair, state.cluster.id);
}

void Attempts::begin(const Repair& repair, const ClusterId& cluster) {
  running_.emplace(repair.point.instance, Running{repair, cluster});
}

bool Attempts::end(const Repair& repair, const std::string& error, Clock::time_point now) {
  withdraw(repair);
  auto& history = histories_[subject_of(repair)];
  history.count = repair.operation && error.empty() ? 1 : history.count + 1;  // only another failover undoes a return
  history.ended_at = now;
  return std::exchange(history.error, error) != error && !error.empty();
}

void Attempts::withdraw(const Repair& repair) {
  running_.erase(repair.point.instance);
}

void Attempts::forget(const InstanceKey& server) {
  std::erase_if(histories_, [&](const auto& each) { return std::get<InstanceKey>(each.first) == server; });
}

std::string Attempts::error_of(const Repair& repair) const {
  const auto found = histories_.find(subject_of(repair));
  return found == histories_.end() || !repair.obstacle.empty() ? repair.obstacle : found->second.error;
}

std::vector<PlannedAction> Attempts::describe(std::span<const Repair> plan, const ClusterState& state) const {
  using enum PlannedAction::Stage;
  std::vector<PlannedAction> actions;
  for (const auto& [server, each] : running_) {
    if (each.cluster == state.cluster.id) {
      actions.emplace_back(planned(each.repair, running)).error = error_of(each.repair);
    }
  }
  for (const auto& repair : plan) {
    const auto other = running_.find(repair.point.instance);
    if (!repair.is_planned() || (other != running_.end() && subject_of(other->second.repair) == subject_of(repair))) {
      continue;
    }
    auto& action = actions.emplace_back(planned(repair, due));
    action.hold = hold_on(repair, state);
    action.error = error_of(repair);
    action.stage = action.hold ? held : action.error.empty() ? due : failed;
  }
  return actions;
}

}  // namespace topology::supervisor
