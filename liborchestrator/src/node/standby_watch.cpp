// The picture of the state may be some seconds old; that is enough to know whom to look at.
#include "node/standby_watch.hpp"

#include <chrono>
#include <utility>

#include "leader/recorded_fleet.hpp"
#include "net/try.hpp"
#include "settings/fleet_settings.hpp"
#include "settings/recovery_policies.hpp"

namespace orchestrator {

namespace asio = boost::asio;

namespace {

// A cluster is named after its master.
state::Result<std::vector<std::string>> read_cluster_names(state::State& recorded) {
  TRY_ASSIGN(auto clusters, recorded.all<state::ClusterRecord>());
  std::vector<std::string> names;
  for (auto& cluster : clusters) names.push_back(std::move(cluster.name));
  return names;
}

}  // namespace

asio::awaitable<void> StandbyWatch::check() {
  if (state_.leads()) {
    seen_ = 0;
    co_return;
  }
  monitor_.try_logins();
  if (state_.applied() != seen_) {
    co_await watch_recorded_masters();
  }
}

asio::awaitable<void> StandbyWatch::watch_recorded_masters() {
  const auto applied = state_.applied();
  auto names = co_await state_.ask(read_cluster_names);
  const bool has_new_master = !names || *names != cluster_names_;
  if (!has_new_master && std::chrono::steady_clock::now() < next_read_) {
    co_return;
  }
  auto memory = co_await load_recorded_fleet(state_);
  if (!memory || task_.is_stopped() || state_.leads()) {
    co_return;
  }
  const auto picture = recorded_topology(std::move(*memory), discovery_policy(configuration_).alias_of_name);
  seen_ = applied;
  if (names) cluster_names_ = std::move(*names);
  // The state of a large fleet changes all the time, and reading it would fill the event loop. The replicas of a new
  // master may be recorded just after it.
  const std::chrono::microseconds pause_for_each_instance(has_new_master ? 0 : 1500);
  next_read_ = std::chrono::steady_clock::now() + pause_for_each_instance * std::ssize(picture->nodes());
  monitor_.watch(*picture, supervisor_policy(configuration_));
}

}  // namespace orchestrator
