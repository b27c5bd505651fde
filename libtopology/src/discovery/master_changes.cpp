// Notices when the master of a cluster is another one, without a picture for each probe.
#include "discovery/master_changes.hpp"

#include <boost/asio/post.hpp>
#include <optional>
#include <utility>

#include "discovery/fleet.hpp"

namespace topology {
namespace {

bool has_same_source(const Instance& left, const Instance& right) noexcept {
  const ReplicationChannel* one = left.primary_channel();
  const ReplicationChannel* other = right.primary_channel();
  if (one == nullptr || other == nullptr) return one == other;
  return one->source == other->source && one->io_thread == other->io_thread;
}

}  // namespace

bool concerns_masters(const Observation& now, const Observation* before) noexcept {
  const Instance* seen = now.instance.get();
  const Instance* known = before == nullptr ? nullptr : before->instance.get();
  if (seen == nullptr || known == nullptr) return seen != known;
  if (now.check.last_check_valid != before->check.last_check_valid) return true;
  return seen != known && (seen->read_only != known->read_only || !has_same_source(*seen, *known) ||
                           seen->group.primary != known->group.primary);
}

std::vector<MasterChange> MasterChanges::update(const Topology& picture) {
  std::vector<MasterChange> changes;
  std::unordered_map<ClusterId, InstanceKey> masters;
  for (const Cluster& cluster : picture.clusters()) {
    const auto known = masters_.find(cluster.id);
    const auto former = known == masters_.end() ? std::nullopt : std::optional(known->second);
    const std::optional<NodeIndex> found = picture.writable_master(cluster);
    const bool answers = found && picture.nodes()[*found].observation->check.last_check_valid;
    const auto master = answers ? std::optional(picture.nodes()[*found].key()) : former;
    if (!master) continue;
    if (master != former) changes.push_back({cluster.id, cluster.alias, *master, former});
    masters.emplace(cluster.id, *master);
  }
  masters_ = std::move(masters);
  return changes;
}

void MasterChanges::remember(const Topology& picture) {
  for (const Cluster& cluster : picture.clusters()) {
    if (const auto master = picture.writable_master(cluster)) masters_[cluster.id] = picture.nodes()[*master].key();
  }
}

DiscoveryEvents MasterNotifier::listen(DiscoveryEvents events) {
  const auto self = shared_from_this();
  events.on_observed = [self, then = std::move(events.on_observed)](const Observation& now, const Observation* before) {
    if (concerns_masters(now, before)) self->look_soon();
    then(now, before);
  };
  events.on_forgotten = [self, then = std::move(events.on_forgotten)](const InstanceKey& key) {
    self->look_soon();
    then(key);
  };
  return events;
}

void MasterNotifier::remember() {
  if (const auto fleet = fleet_.lock()) changes_.remember(*fleet->topology());
}

void MasterNotifier::look_soon() {
  if (std::exchange(looks_soon_, true)) return;
  boost::asio::post(executor_, [self = shared_from_this()] { self->look(); });
}

void MasterNotifier::look() {
  looks_soon_ = false;
  const auto fleet = fleet_.lock();
  if (!fleet) return;
  for (const MasterChange& change : changes_.update(*fleet->current_topology())) on_changed_(change);
}

}  // namespace topology
