// The picture of a fleet, what it remembers, and what it forgets by itself.
#include <algorithm>
#include <set>
#include <utility>

#include "core/pause.hpp"
#include "discovery/fleet.hpp"
#include "discovery/forgetting.hpp"

namespace topology {

namespace asio = boost::asio;
using std::chrono::steady_clock;
using std::chrono::system_clock;

namespace {

constexpr std::chrono::minutes sweep_interval{1};
// An instance that was only heard of, never reached, is dropped when nobody has named it for so many poll intervals.
constexpr int unheard_polls = 60;

std::string random_hex_id() {
  static thread_local std::random_device device;
  constexpr std::string_view digits = "0123456789abcdef";
  std::string id(16, '0');
  for (auto& digit : id) {
    digit = digits[device() % digits.size()];
  }
  return id;
}

// Whether the roles say only what the snapshot shows without them.
bool shows_roles(const Topology& topology, const ClusterId& id, const RecordedRoles& roles) {
  const auto writer = topology.find(roles.writer);
  if (!writer || !roles.old_masters.empty() || !roles.guests.empty()) {
    return false;
  }
  const auto& cluster = topology.cluster_of(topology.node(*writer));
  return cluster.id == id && cluster.root == *writer && !cluster.is_guest;
}

}  // namespace

std::vector<std::shared_ptr<const Observation>> Fleet::shown_observations() const {
  const bool are_all_measured = std::ranges::all_of(entries_, [](const auto& each) { return each.second->measured(); });
  std::set<InstanceKey> masters;
  for (const auto& [key, entry] : entries_) {
    if (!are_all_measured && entry->measured()) {
      const auto found = neighbours_of(*entry->observation->instance);
      masters.insert(found.masters.begin(), found.masters.end());
    }
  }
  std::vector<std::shared_ptr<const Observation>> shown;
  for (const auto& [key, entry] : entries_) {
    if (entry->measured() || masters.contains(key)) {
      shown.push_back(entry->observation);
    }
  }
  return shown;
}

void Fleet::follow_renamed_masters() {
  for (auto& [id, master] : inputs_.masters) {
    master = resolved(master);
  }
}

// Who gives an alias by hand takes it away from the cluster that was detected to have it.
void Fleet::set_alias_overrides(std::unordered_map<ClusterId, std::string> aliases) {
  auto& known = inputs_.alias_overrides;
  if (aliases == known) {
    return;
  }
  for (const auto& [id, alias] : aliases) {
    const auto before = known.find(id);
    if (before == known.end() || before->second != alias) {
      std::erase_if(aliases_, [&given = alias](const auto& detected) { return detected.second == given; });
    }
  }
  known = std::move(aliases);
  picture_is_old_ = true;
}

void Fleet::grant_claimed_alias(const Cluster& cluster) {
  const auto is_it = [&](const auto& item) { return item.second == cluster.claimed_alias; };
  if (cluster.claimed_alias.empty() || std::ranges::any_of(inputs_.alias_overrides, is_it)) {
    return;
  }
  std::erase_if(aliases_, is_it);
  aliases_[cluster.id] = cluster.claimed_alias;
  picture_is_old_ = true;
}

std::vector<InstanceKey> Fleet::unread_seeds() const {
  std::vector<InstanceKey> seeds;
  for (const auto& [key, entry] : entries_) {
    if (entry->seed && !entry->measured()) {
      seeds.push_back(key);
    }
  }
  std::ranges::sort(seeds);
  return seeds;
}

// The last probe of an unreachable server may be older than the promotion.
void Fleet::correct_last_probes(const RecordedRoles& roles) {
  const auto unreachable = [this](const InstanceKey& server) {
    const auto entry = find(server);
    const bool has_failed = entry && entry->measured() && !entry->observation->check.last_check_valid;
    return has_failed ? entry : nullptr;
  };
  for (const auto& old_master : roles.old_masters) {
    if (const auto old = unreachable(old_master); old && resolved(old->observation->left_master) == roles.writer) {
      auto now = std::make_shared<Observation>(*old->observation);
      now->left_master = {};
      old->observation = std::move(now);
      require_change(old->key);
    }
    const auto is_outdated = [&](const ReplicationChannel& channel) { return resolved(channel.source) == old_master; };
    if (const auto writer = unreachable(roles.writer);
        writer && std::ranges::any_of(writer->observation->instance->channels, is_outdated)) {
      amend(roles.writer, [&](Instance& instance) { std::erase_if(instance.channels, is_outdated); });
    }
  }
}

void Fleet::set_roles(const ClusterId& cluster, std::optional<RecordedRoles> roles) {
  if (roles) {
    correct_last_probes(*roles);
  }
  const auto known = inputs_.roles.find(cluster);
  if (known == inputs_.roles.end() ? !roles : known->second == roles) {
    return;
  }
  // Each cluster of a new fleet gets such roles. A snapshot for each would take quadratic time.
  if (known == inputs_.roles.end() && shows_roles(*topology_, cluster, *roles)) {
    inputs_.roles.emplace(cluster, std::move(*roles));
    return;
  }
  std::vector<InstanceKey> concerned;
  const auto add_servers = [&](const RecordedRoles& each) {
    concerned.push_back(each.writer);
    concerned.append_range(each.old_masters);
    concerned.append_range(each.guests);
  };
  if (known != inputs_.roles.end()) {
    add_servers(known->second);
    inputs_.roles.erase(known);
  }
  if (roles) {
    add_servers(*roles);
    inputs_.roles.emplace(cluster, std::move(*roles));
  }
  if (const auto master = inputs_.masters.find(cluster); master != inputs_.masters.end()) {
    concerned.push_back(master->second);
  }
  for (const auto& server : concerned) {
    if (topology_->find(server)) {
      require_change(server);
    }
  }
}

void Fleet::amend(const InstanceKey& key, const std::function<void(Instance&)>& change) {
  const auto entry = find(key);
  if (!entry || !entry->measured()) {
    return;
  }
  const auto before = entry->observation;
  auto instance = std::make_shared<Instance>(*before->instance);
  change(*instance);
  auto now = std::make_shared<Observation>(*before);
  now->instance = std::move(instance);
  now->not_receiving_since = not_receiving_since(*now);
  entry->observation = now;
  require_change(entry->key);
  probe_soon(*entry);
  events_.on_observed(*now, entry->announced ? before.get() : nullptr);
}

void Fleet::follow_clock() {
  constexpr std::chrono::milliseconds least_step{250};  // the two clocks are not read at the same instant
  const auto offset = std::chrono::duration_cast<SystemTime::duration>(system_clock::now().time_since_epoch() -
                                                                       steady_clock::now().time_since_epoch());
  const auto step = offset - std::exchange(clock_offset_, offset).value_or(offset);
  if (std::chrono::abs(step) < least_step) {
    return;
  }
  for (const auto& [key, entry] : entries_) {
    auto stepped = std::make_shared<Observation>(*entry->observation);
    stepped->check.clock_step += step;
    entry->observation = std::move(stepped);
  }
  picture_is_old_ = true;
}

void Fleet::note_change(const InstanceKey& key) {
  changed_.insert(key);
  schedule_.probed(SnapshotSchedule::Probe::change);
}

void Fleet::require_change(const InstanceKey& key) {
  changed_.insert(key);
  schedule_.require_changes();
}

void Fleet::build_fleet() {
  follow_renamed_masters();
  inputs_.observations = shown_observations();
  inputs_.alias_of_name = policy_.alias_of_name;
  inputs_.new_cluster_id = random_hex_id;
  topology_ = std::make_shared<const Topology>(Topology::build(inputs_));
  inputs_.remember(*topology_);
  inputs_.remember_detected_aliases(*topology_);
}

// Returns false if the changes may concern other clusters, or if the changed ones have most of the servers.
bool Fleet::build_changed_clusters() {
  std::vector<NodeIndex> changed;
  for (const auto& key : changed_) {
    if (const auto index = topology_->find(key)) {
      changed.push_back(*index);
    } else {
      return false;
    }
  }
  const auto related = topology_->related_nodes(changed);
  if (2 * related.size() > topology_->nodes().size()) {
    return false;
  }
  for (const auto index : related) {
    inputs_.observations.push_back(entries_.at(topology_->node(index).key())->observation);
  }
  const auto part = Topology::build(inputs_);
  auto whole = topology_->with_part(part, inputs_);
  if (!whole) {
    return false;
  }
  inputs_.remember_part(*topology_, part);
  inputs_.remember_detected_aliases(part);
  topology_ = std::make_shared<const Topology>(std::move(*whole));
  return true;
}

std::shared_ptr<const Topology> Fleet::topology() {
  using Scope = SnapshotSchedule::Scope;
  follow_clock();
  const auto began = steady_clock::now();
  if (picture_is_old_ || began >= schedule_.due()) {
    auto scope = picture_is_old_ ? Scope::fleet : schedule_.scope_at(began);
    if (scope == Scope::fleet || !build_changed_clusters()) {
      scope = Scope::fleet;
      build_fleet();
    }
    inputs_.observations.clear();
    changed_.clear();
    picture_is_old_ = false;
    schedule_.built(scope, began, steady_clock::now(), entries_.size(), policy_.poll_interval);
  }
  return topology_;
}

std::shared_ptr<const Topology> Fleet::current_topology() {
  picture_is_old_ = picture_is_old_ || schedule_.due() != steady_clock::time_point::max();
  return topology();
}

void Fleet::start() {
  tasks_.spawn_loop("cleanup", [self = shared_from_this()] { return sweep(self); });
}

void Fleet::restore(DiscoveryMemory memory) {
  cluster_ids_ = std::move(memory.cluster_ids);
  aliases_ = std::move(memory.aliases);
  domains_ = std::move(memory.domains);
  inputs_.alias_overrides = std::move(memory.alias_overrides);
  inputs_.masters = std::move(memory.masters);
  inputs_.inherit_aliases();
  rewind_future_times(memory.observations, std::chrono::system_clock::now());
  const std::set<InstanceKey> unreachable(memory.unreachable.begin(), memory.unreachable.end());
  for (auto& remembered : memory.observations) {
    if (!remembered.key.is_valid() || policy_.ignore(remembered.key)) {
      continue;
    }
    const auto entry = know(remembered.key);
    if (entry->key != remembered.key) {  // another spelling of the name was recorded
      events_.on_forgotten(remembered.key);
    }
    if (entry->restored) {
      continue;
    }
    entry->restored = true;
    const bool is_unreachable = unreachable.contains(remembered.key);
    remembered.key = entry->key;
    remembered.check.last_check_valid = false;
    if (memory.is_present && remembered.instance && !is_unreachable) {
      const auto now = std::chrono::system_clock::now();
      remembered.check = {
          .last_attempted = now, .last_checked = now, .last_seen = now, .last_check_valid = true, .error = ""};
    }
    entry->observation = std::make_shared<const Observation>(std::move(remembered));
  }
  for (const auto& [key, entry] : entries_) {
    if (entry->measured() && entry->observation->instance->key == key) {
      learn_outside_names(*entry->observation->instance);
    }
  }
  picture_is_old_ = true;
  // Before anything is probed: whoever was a master then stays one as long as he can be written to.
  static_cast<void>(topology());
}

DiscoveryMemory Fleet::memory() {
  const auto snapshot = current_topology();
  DiscoveryMemory memory{{}, cluster_ids_, aliases_, domains_, inputs_.alias_overrides, inputs_.masters};
  for (const auto& node : snapshot->nodes()) {
    memory.observations.push_back(*node.observation);
    if (!node.observation->check.last_check_valid) {
      memory.unreachable.push_back(node.key());
    }
  }
  return memory;
}

void Fleet::reconfigure(DiscoveryPolicy policy, std::shared_ptr<const mysql::ProbeSettings> settings) {
  policy_ = std::move(policy);
  settings_ = std::move(settings);
  places_.resize(policy_.max_concurrent_probes);
  dead_places_.resize(policy_.max_concurrent_dead_probes);
  resolver_.expire();
  for (const auto& [key, entry] : entries_) {
    entry->prober->set_settings(settings_);
    entry->better_name_tried = {};
    if (policy_.probing == Probing::continuous) {
      probe_soon(*entry);
    }
  }
  picture_is_old_ = true;
}

asio::awaitable<void> Fleet::sweep(std::shared_ptr<Fleet> self) {
  while (!self->stopped_) {
    self->sweep_timer_.expires_after(sweep_interval);
    co_await wait_on(self->sweep_timer_);
    if (!self->stopped_) {
      self->sweep_once();
    }
  }
}

void Fleet::sweep_once() {
  const auto now = steady_clock::now();
  const auto wall_clock = system_clock::now();
  const auto unheard_since = now - unheard_polls * std::max(policy_.poll_interval, policy_.dead_poll_max);
  std::vector<InstanceKey> gone;
  for (const auto& [key, entry] : entries_) {
    const bool unseen = entry->measured() && is_long_unseen(entry->observation->check.last_seen, wall_clock,
                                                            now - entry->watched_since, policy_.forget_unseen_after);
    const bool unheard = !entry->measured() && !entry->seed && entry->known_since < unheard_since;
    if (unseen || unheard) {
      gone.push_back(key);
    }
  }
  for (const auto& key : gone) {
    forget(key);
  }
  std::erase_if(forgotten_until_, [now](const auto& item) { return item.second < now; });
  unite_twins();
  check_names(names_.seen_before(now - sweep_interval / 2));
}

void Fleet::stop() {
  stopped_ = true;
  sweep_timer_.cancel();
  names_ = {};
  while (!entries_.empty()) {
    retire(entries_.begin()->second);
  }
}

asio::awaitable<void> Fleet::shutdown(std::shared_ptr<Fleet> self) {
  self->stop();
  co_await self->tasks_.join();
}

}  // namespace topology
