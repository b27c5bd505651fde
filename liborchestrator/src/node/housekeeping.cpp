// Proposes what is to be forgotten.
#include "node/housekeeping.hpp"

#include <algorithm>
#include <utility>

#include "logging/log.hpp"

namespace orchestrator {

namespace asio = boost::asio;

state::Expire limits(const Configuration& configuration, topology::SystemTime now) {
  const auto time = std::chrono::time_point_cast<state::Time::duration>(now);
  state::Expire expire;
  expire.now = time;
  expire.unresolves_before = time - configuration.hostnames.resolve_expiry;
  expire.pools_before = time - configuration.maintenance.instance_pool_expiry;
  // By when it was generated: its life begins later, when it is acquired.
  expire.tokens_before =
      time - configuration.authentication.token_use_expiry - configuration.authentication.token_expiry;
  expire.detections_before = time - configuration.recovery.detection_block;
  expire.blocked_before = time - configuration.recovery.recovery_block;
  expire.audit_before = time - configuration.general.audit_purge_age;
  expire.history_before = time - configuration.general.audit_purge_age;
  return expire;
}

bool is_due(const state::Annotations& annotations, const state::Expire& limits) {
  const auto ended = [&](const auto& item) { return item.second.ends_at <= limits.now; };
  const auto expired = [&](const auto& item) { return item.second.expires_at <= limits.now; };
  const auto old_name = [&](const auto& item) { return item.second.registered_at < limits.unresolves_before; };
  const auto has_old = [&](const auto& pool) {
    return std::any_of(pool.second.begin(), pool.second.end(),
                       [&](const auto& item) { return item.second < limits.pools_before; });
  };
  return std::any_of(annotations.downtimes.begin(), annotations.downtimes.end(), ended) ||
         std::any_of(annotations.candidates.begin(), annotations.candidates.end(), expired) ||
         std::any_of(annotations.maintenances.begin(), annotations.maintenances.end(), expired) ||
         std::any_of(annotations.unresolved_hostnames.begin(), annotations.unresolved_hostnames.end(), old_name) ||
         std::any_of(annotations.pools.begin(), annotations.pools.end(), has_old);
}

asio::awaitable<void> Housekeeping::look() {
  if (!leads_()) {
    [[maybe_unused]] const auto seen = co_await operators_.refresh();
    co_return;
  }
  const auto expire = limits(configuration_, std::chrono::system_clock::now());
  const auto now = Clock::now();
  const auto snapshot_interval = configuration_.discovery.snapshot_interval;
  const bool takes_picture = snapshot_interval.count() > 0 && now >= last_picture_ + snapshot_interval;
  if (!takes_picture && now < next_of_the_rest_ && !is_due(*operators_.annotations(), expire)) {
    co_return;
  }
  std::vector<state::Command> commands;
  commands.emplace_back(expire);
  if (takes_picture) {
    commands.emplace_back(state::TakeTopologyPicture{expire.now, expire.now - state::picture_lifetime});
    last_picture_ = now;
  }
  const auto applied = co_await operators_.apply(std::move(commands));
  if (!applied) {
    log_warning("cannot purge expired records: {}", applied.error().message());
  } else if (now >= next_of_the_rest_) {
    next_of_the_rest_ = now + interval_of_the_rest;
  }
}

}  // namespace orchestrator
