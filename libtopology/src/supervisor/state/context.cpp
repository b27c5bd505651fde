// The readings and waits that all parts of a supervisor use.
#include "supervisor/state/context.hpp"

#include <algorithm>
#include <random>

#include "core/network_time.hpp"
#include "core/pause.hpp"
#include "policy/overdue_probe.hpp"
#include "supervisor/state/record_keeper.hpp"

namespace topology::supervisor {

std::string new_uid() {
  std::random_device device;
  std::string uid(32, '0');
  std::ranges::generate(uid, [&] { return "0123456789abcdef"[device() % 16]; });
  return uid;
}

bool Context::is_silent(const InstanceKey& server) const {
  const auto seen = discovery.observation(server);
  if (seen && seen->check.last_checked == SystemTime()) {
    return discovery.probe_duration(server) > std::chrono::seconds(2);
  }
  return seen && is_overdue(*seen, policy.analysis.view.poll_interval, std::chrono::system_clock::now());
}

std::shared_ptr<const Instance> Context::live_probe(const InstanceKey& server) const {
  const auto seen = discovery.observation(server);
  return seen && seen->check.last_check_valid && !is_silent(server) ? seen->instance : nullptr;
}

boost::asio::awaitable<void> Context::await_receiver_restarts(std::vector<InstanceKey> replicas) const {
  using namespace std::chrono_literals;
  const auto is_restarting = std::bind_front(&FailureDetector::is_restarting, &monitor.detector());
  // A START after the freeze would let the old master commit again.
  const auto could_acknowledge = [&](const InstanceKey& replica) {
    const auto term = is_restarting(replica) ? keeper->find(replica) : std::nullopt;
    const auto seen = keeper->last_probe(replica);
    return term && term->needs_proof && (term->find(replica) != nullptr || !seen || seen->semi_sync.replica_enabled);
  };
  const auto begun = std::chrono::steady_clock::now();
  const auto limit = [&] {
    return 5s + (std::ranges::any_of(replicas, could_acknowledge) ? longest_connection_attempt : 0s);
  };
  while (std::ranges::any_of(replicas, is_restarting) && std::chrono::steady_clock::now() < begun + limit()) {
    co_await pause_for(2ms);
  }
}

boost::asio::awaitable<GlobalRecoveries> Context::read_global_switch() {
  const auto disabled = co_await store.ask(std::mem_fn(&StoreView::recoveries_disabled));
  if (!disabled) {
    co_return GlobalRecoveries::unknown;
  }
  if (std::exchange(are_recoveries_disabled, *disabled) != *disabled) {
    log.info({}, "recoveries are {}", *disabled ? "disabled" : "enabled again");
  }
  co_return *disabled ? GlobalRecoveries::disabled : GlobalRecoveries::enabled;
}

operations::SiteReadings Context::site_readings(InstanceKey master) const {
  auto options = policy.operations;
  options.resolve = std::bind_front(&Discovery::resolved, &discovery);
  return {std::move(master), discovery.topology(), std::move(options)};
}

}  // namespace topology::supervisor
