// Writes the markers. A marker on any server but the master would be an errant transaction, so the role and then
// the leadership are checked just before the write.
#include "supervisor/controller/marker_injection.hpp"

#include <random>

#include "policy/holds.hpp"
#include "supervisor/fence/fence_list.hpp"
#include "supervisor/state/lease.hpp"
#include "topology/mysql/server_control.hpp"

namespace topology::supervisor {

namespace asio = boost::asio;

void MarkerInjection::inject_due(const FleetView& view) {
  const auto& topology = *view.topology;
  const auto now = std::chrono::steady_clock::now();
  if (!context_.policy.injects_pseudo_gtid || now < next_) {
    return;
  }
  next_ = now + std::chrono::seconds(5);
  for (const auto& cluster : topology.clusters()) {
    const auto index = topology.writable_master(cluster);
    if (index && cluster.members.size() > 1 && topology.node(*index).observation->check.last_check_valid &&
        !hold_on(Activity::marker, topology.node(*index).key(), intent_of(cluster, view, context_.policy))) {
      context_.tasks.spawn("Pseudo-GTID injection",
                           inject(shared_from_this(), topology.node(*index).observation->instance, cluster.id));
    }
  }
}

asio::awaitable<void> MarkerInjection::inject(std::shared_ptr<MarkerInjection> self,
                                              std::shared_ptr<const Instance> master, ClusterId cluster) {
  auto& context = self->context_;
  Lease lease(context.store);
  const auto deadline = std::chrono::steady_clock::now() + std::chrono::seconds(4);
  auto options = context.policy.operations.connect_options(master->key);
  options.expected_identity = identity_of(*master);
  const auto control = co_await mysql::ServerControl::connect(self->context_.executor, std::move(options), deadline);
  if (!control) {
    co_return;
  }
  const auto state = co_await (*control)->read_state(deadline);
  if (!state || state->read_only) {
    co_return;
  }
  const bool leads = co_await lease.may_act();
  if (!leads || context.activities.must_wait(Work::marker, cluster) ||
      context.fence_list->role_of(master->key) >= MasterRole::old) {
    co_return;
  }
  mysql::Change marker = mysql::WriteMarker{
      recovery::marker_name(std::chrono::system_clock::now(), state->server_id, std::random_device()())};
  const auto written = co_await (*control)->apply(std::move(marker), deadline);
  if (written) {
    self->errors_.erase(master->key);
  } else if (const auto error = written.error().message(); std::exchange(self->errors_[master->key], error) != error) {
    context.log.warning({.instance = master->key.to_string()},
                        "cannot write a Pseudo-GTID marker: {}; the account needs GRANT DROP ON _pseudo_gtid_.*",
                        error);
  }
}

}  // namespace topology::supervisor
