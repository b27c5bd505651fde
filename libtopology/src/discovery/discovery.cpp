// The public face of a fleet.
#include "topology/discovery.hpp"

#include <utility>

#include "discovery/fleet.hpp"
#include "discovery/master_changes.hpp"

namespace topology {

namespace asio = boost::asio;

Discovery::Discovery(asio::any_io_executor executor, DiscoveryPolicy policy,
                     std::shared_ptr<const mysql::ProbeSettings> settings, DiscoveryEvents events)
    : master_notifier_(events.on_master_changed
                           ? std::make_shared<MasterNotifier>(executor, std::move(events.on_master_changed))
                           : nullptr) {
  if (master_notifier_) events = master_notifier_->listen(std::move(events));
  fleet_ = std::make_shared<Fleet>(std::move(executor), std::move(policy), std::move(settings), std::move(events));
  if (master_notifier_) master_notifier_->watch(fleet_);
  fleet_->start();
}

Discovery::~Discovery() {
  fleet_->stop();
}

void Discovery::restore(DiscoveryMemory memory) {
  fleet_->restore(std::move(memory));
  if (master_notifier_) master_notifier_->remember();
}

asio::awaitable<ObservationResult> Discovery::discover(InstanceKey key) {
  return fleet_->discover(std::move(key));
}

DiscoveryMemory Discovery::memory() {
  return fleet_->memory();
}

asio::awaitable<Result<void>> Discovery::settled(mysql::Deadline deadline) {
  return Fleet::settled(fleet_, std::nullopt, deadline);
}

asio::awaitable<Result<void>> Discovery::settled(InstanceKey member, mysql::Deadline deadline) {
  return Fleet::settled(fleet_, std::move(member), deadline);
}

void Discovery::discover_later(const InstanceKey& key) {
  fleet_->discover_later(key);
}

void Discovery::add_seed(const InstanceKey& key) {
  fleet_->know(key)->seed = true;
}

std::vector<InstanceKey> Discovery::unread_seeds() const {
  return fleet_->unread_seeds();
}

asio::awaitable<ObservationResult> Discovery::refresh(InstanceKey key) {
  return fleet_->refresh(std::move(key));
}

asio::awaitable<std::shared_ptr<const Observation>> Discovery::inspect(InstanceKey key) {
  return Fleet::inspect(fleet_, std::move(key));
}

bool Discovery::forget(const InstanceKey& key) {
  return fleet_->forget(key);
}

bool Discovery::forget_for(const InstanceKey& key, std::chrono::milliseconds time) {
  return fleet_->forget(key, time);
}

std::size_t Discovery::forget_cluster(const ClusterId& id) {
  return fleet_->forget_cluster(id);
}

asio::awaitable<Result<InstanceKey>> Discovery::resolve(InstanceKey key) {
  return fleet_->identify(std::move(key));
}

InstanceKey Discovery::resolved(const InstanceKey& key) const {
  return fleet_->resolved(key);
}

void Discovery::expire_resolved_names() {
  fleet_->expire_resolved_names();
}

void Discovery::set_alias_overrides(std::unordered_map<ClusterId, std::string> aliases) {
  fleet_->set_alias_overrides(std::move(aliases));
}

void Discovery::grant_claimed_alias(const Cluster& cluster) {
  fleet_->grant_claimed_alias(cluster);
}

void Discovery::confirm_roles() {
  fleet_->confirm_roles();
}

Discovery::SourcePath Discovery::source_path(const InstanceKey& replica) const {
  const auto entry = fleet_->find(replica);
  return entry ? entry->source_path : SourcePath::unknown;
}

void Discovery::set_roles(const ClusterId& cluster, std::optional<RecordedRoles> roles) {
  fleet_->set_roles(cluster, std::move(roles));
}

void Discovery::stretch_polls(double factor) {
  fleet_->stretch_polls(factor);
}

void Discovery::set_boundary(ClusterBoundary boundary) {
  fleet_->set_boundary(std::move(boundary));
}

void Discovery::note_donor(const InstanceKey& donor, const InstanceKey& master, std::chrono::milliseconds duration) {
  fleet_->note_donor(donor, master, duration);
}

void Discovery::amend(const InstanceKey& key, const std::function<void(Instance&)>& change) {
  fleet_->amend(key, change);
}

std::shared_ptr<const Topology> Discovery::topology() {
  return fleet_->topology();
}

std::chrono::steady_clock::duration Discovery::probe_duration(const InstanceKey& key) const {
  const auto entry = fleet_->find(fleet_->resolved(key));
  const auto now = std::chrono::steady_clock::now();
  return now - (entry ? entry->probing_since.value_or(now) : now);
}

std::shared_ptr<const Observation> Discovery::observation(const InstanceKey& key) const {
  fleet_->follow_clock();
  const auto entry = fleet_->find(fleet_->resolved(key));
  return entry ? entry->observation : nullptr;
}

std::vector<ProbeSample> Discovery::samples(std::chrono::seconds last) const {
  return fleet_->samples(last);
}

std::size_t Discovery::active_probes() const noexcept {
  return fleet_->active();
}

std::size_t Discovery::waiting_probes() const noexcept {
  return fleet_->waiting();
}

void Discovery::reconfigure(DiscoveryPolicy policy, std::shared_ptr<const mysql::ProbeSettings> settings) {
  fleet_->reconfigure(std::move(policy), std::move(settings));
}

void Discovery::stop() {
  fleet_->stop();
}

asio::awaitable<void> Discovery::shutdown() {
  return Fleet::shutdown(fleet_);
}

}  // namespace topology
