// One server has one entry, whatever names lead to it.
#include <algorithm>
#include <tuple>
#include <utility>

#include "discovery/fleet.hpp"
#include "discovery/outside_names.hpp"
#include "topology/detail/instance_name.hpp"
#include "topology/server_identity.hpp"

namespace topology {

namespace asio = boost::asio;
using std::chrono::steady_clock;
using std::chrono::system_clock;

namespace {

bool is_checked(const FleetEntry& entry) {
  return entry.observation->check.last_attempted != SystemTime{};
}

// Of two entries of one server the greater one keeps its name: a name that leads to it now, the one that the server
// gives itself, its usual port before an extra one, and else the one that was known first.
auto merits_of(const FleetEntry& entry, ServerNameMethod method) {
  const auto& instance = *entry.observation->instance;
  return std::tuple(entry.observation->check.last_check_valid,
                    plain_host(entry.key.hostname) == plain_host(own_name(instance, method)),
                    entry.key.port == instance.report_port, -entry.watched_since.time_since_epoch(), entry.key);
}

// How long caches may go on resolving a name to an address that another server has taken.
std::chrono::milliseconds name_settling_time(const DiscoveryPolicy& policy) {
  constexpr int polls = 300;
  return std::min<std::chrono::milliseconds>(polls * policy.poll_interval, std::chrono::minutes(5));
}

// The known server reported the instance's name as its own, and the one found reports another name.
bool reports_another_name(const Instance& found, const Instance& known) {
  const auto name = plain_host(found.key.hostname);
  return found.server_id != known.server_id && !is_ip_address(name) && plain_host(known.report_host) == name &&
         !found.report_host.empty() && plain_host(found.report_host) != name;
}

}  // namespace

// The entry of an unrelated cluster that has this server; null when there is none.
FleetEntryPtr Fleet::find_in_other_cluster(const Instance& found) {
  const auto picture = topology();
  const auto own = picture->find(found.key);
  const auto identity = identity_of(found);
  for (const auto& node : picture->nodes()) {
    if (own && node.instance() != nullptr && is_same_server(identity_of(*node.instance()), identity) &&
        !have_common_origin(picture->cluster_of(node).id, picture->cluster_of(picture->node(*own)).id)) {
      return find(node.key());
    }
  }
  return nullptr;
}

// A rebuilt server takes over the entry at once. One that evidently belongs elsewhere does so only when the name has
// led to it for longer than a stale DNS answer lasts; until then the instance counts as unreachable.
Result<void> Fleet::check_identity(FleetEntry& entry, const Instance& found) {
  const auto known = entry.observation->instance;
  if (!known || known->server_uuid == found.server_uuid || is_same_server(identity_of(*known), identity_of(found))) {
    entry.other_server_since.reset();
    return {};
  }
  const auto now = steady_clock::now();
  const auto since = std::exchange(entry.other_server_since, std::nullopt).value_or(now);
  const bool is_address = is_ip_address(plain_host(entry.key.hostname));
  if (is_address && known->is_replica() && known->replicas.empty()) {
    return {};  // nobody is sent to it, and the server's own cluster needs to see it
  }
  entry.reconnect_until = now + name_settling_time(policy_);
  const auto other = find_in_other_cluster(found);
  if ((other || reports_another_name(found, *known)) && now - since < name_settling_time(policy_)) {
    entry.other_server_since = since;
    const auto name = other ? other->key.to_string() : found.report_host;
    return make_error(Errc::wrong_server, entry.key.to_string() + " leads to the server known as " + name +
                                              "; forget " + entry.key.to_string() + " if that is intended");
  }
  if (other && !other->observation->check.last_check_valid) {
    std::swap(cluster_ids_[entry.key], cluster_ids_[other->key]);  // the id and the alias follow the server
    changed_.insert({entry.key, other->key});
  }
  return {};
}

FleetEntryPtr Fleet::find_server(const SeenServer& server, const FleetEntry* except) const {
  const auto names = by_uuid_.find(server.instance.server_uuid);
  if (names == by_uuid_.end()) {
    return nullptr;
  }
  for (const auto& key : names->second) {
    auto entry = find(key);
    if (entry && entry.get() != except && entry->measured() &&
        is_same_server(server, seen_server(*entry->observation))) {
      return entry;
    }
  }
  return nullptr;
}

// True when the entry gave way. A twin that does not answer may do so again at its next turn: then is the time to
// choose, or when entries are swept.
bool Fleet::unite_with_twin(const FleetEntryPtr& entry) {
  const auto& uuid = entry->observation->instance->server_uuid;
  if (uuid.empty()) {
    return false;
  }
  by_uuid_[uuid].insert(entry->key);
  // After a restart, only a new probe can show that it is the same server.
  for (const auto& name : by_uuid_[uuid]) {
    if (const auto other = find(name); other && !other->observation->check.last_check_valid) {
      probe_soon(*other);
    }
  }
  while (const auto twin = find_server(seen_server(*entry->observation), entry.get())) {
    if (!twin->observation->check.last_check_valid) {
      return false;
    }
    if (merits_of(*entry, policy_.server_name_method) < merits_of(*twin, policy_.server_name_method)) {
      rename(entry, twin->key);
      return true;
    }
    rename(twin, entry->key);
  }
  return false;
}

void Fleet::unite_twins() {
  std::vector<FleetEntryPtr> entries;
  for (const auto& [key, entry] : entries_) {
    if (entry->measured() && is_checked(*entry)) {
      entries.push_back(entry);
    }
  }
  for (const auto& entry : entries) {
    const auto twin = entry->stopped ? nullptr : find_server(seen_server(*entry->observation), entry.get());
    if (twin && is_checked(*twin)) {
      const bool gives_way =
          merits_of(*entry, policy_.server_name_method) < merits_of(*twin, policy_.server_name_method);
      rename(gives_way ? entry : twin, gives_way ? twin->key : entry->key);
    }
  }
}

// One server has one entry: what there was under the old name goes, the name stays as another name of the server.
void Fleet::rename(const FleetEntryPtr& entry, const InstanceKey& wanted) {
  const auto old = entry->key;
  const auto name = shown_name(wanted);
  names_.rename(old, name, steady_clock::now());
  if (const auto cluster = cluster_ids_.find(old); cluster != cluster_ids_.end()) {
    cluster_ids_.try_emplace(name, cluster->second);
    cluster_ids_.erase(old);
  }
  const auto replacement = know(name);
  replacement->seed = replacement->seed || entry->seed;
  const bool is_newer = replacement->observation->check.last_seen < entry->observation->check.last_seen;
  if (entry->measured() && (is_newer || !replacement->measured())) {
    auto known = std::make_shared<Observation>(*entry->observation);
    auto instance = std::make_shared<Instance>(*known->instance);
    known->key = instance->key = name;
    instance->full_hostname = completes(old.hostname, name) ? old.hostname : "";
    instance->source_hostname = instance->full_hostname;
    known->instance = std::move(instance);
    replacement->observation = std::move(known);
  }
  if (!replacement->probed) {
    probe_soon(*replacement);
  }
  retire(entry);
  rename_for_neighbours(*entry, name);
  if (entry->announced || entry->restored) {
    events_.on_forgotten(old);
  }
}

// Who names it so far would else be seen apart from it until the next probe.
void Fleet::rename_for_neighbours(const FleetEntry& entry, const InstanceKey& name) {
  if (!entry.measured()) {
    return;
  }
  const auto neighbours = neighbours_of(*entry.observation->instance);
  for (const auto* keys : {&neighbours.masters, &neighbours.replicas}) {
    for (const auto& key : *keys) {
      const auto other = find(resolved(key));
      if (other && other->measured() && mentions(*other->observation->instance, entry.key)) {
        auto changed = std::make_shared<Observation>(*other->observation);
        changed->instance = with_neighbours_renamed(*changed->instance, {{entry.key, name}});
        other->observation = std::move(changed);
        if (keys == &neighbours.replicas) {  // it may be a guest that follows a proxy
          probe_soon(*other);
        }
      }
    }
  }
}

// A measurement that no entry keeps.
asio::awaitable<mysql::ProbeOutcome> Fleet::look_at(InstanceKey key) {
  co_await places_.take();
  const PlaceGuard guard(places_);
  const auto prober = make_prober(key);
  const auto deadline = steady_clock::now() + policy_.probe_deadline;
  co_return co_await prober->probe(deadline);
}

// Looks where a learned name leads now: it may have moved to another server. A name that leads nowhere is kept, since
// the server may be down.
asio::awaitable<void> Fleet::check_name(std::shared_ptr<Fleet> self, InstanceKey name) {
  if (!self->names_being_checked_.insert(name).second) {
    co_return;
  }
  auto asked = name;
  const auto outcome = co_await self->look_at(std::move(asked));
  self->names_being_checked_.erase(name);
  if (self->stopped_ || !outcome.instance || !self->names_.is_other_name(name)) {
    co_return;
  }
  const auto& instance = **outcome.instance;
  const auto entry = self->find(self->names_.resolved(name));
  const bool is_still_it =
      entry && entry->measured() && entry->observation->instance->server_uuid == instance.server_uuid;
  const auto holder = is_still_it ? entry : self->find_server({instance, system_clock::now()});
  if (holder) {
    self->names_.learn(name, holder->key, steady_clock::now());
  } else {
    self->names_.unlearn(name);
  }
}

void Fleet::check_names(std::vector<InstanceKey> names) {
  for (auto& name : names) {
    tasks_.spawn("name check", check_name(shared_from_this(), std::move(name)));
  }
}

// A replica tells which server its source's name leads to.
void Fleet::check_moved_sources(const Instance& replica) {
  for (const auto& channel : replica.channels) {
    const auto entry = names_.is_other_name(channel.source) ? find(resolved(channel.source)) : nullptr;
    if (!entry || !entry->measured() || channel.io_thread != ThreadState::running) {
      continue;
    }
    const auto& source = *entry->observation->instance;
    const bool has_moved = channel.source_uuid.empty() ? channel.source_server_id != source.server_id
                                                       : channel.source_uuid != source.server_uuid;
    if (has_moved) {
      tasks_.spawn("name check", check_name(shared_from_this(), channel.source));
    }
  }
}

}  // namespace topology
