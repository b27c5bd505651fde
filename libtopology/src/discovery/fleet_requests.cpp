// What users ask of a fleet: discover, refresh, wait, forget.
#include <algorithm>
#include <iterator>
#include <utility>

#include "core/pause.hpp"
#include "discovery/fleet.hpp"
#include "net/try.hpp"
#include "topology/detail/instance_name.hpp"

namespace topology {

namespace asio = boost::asio;
using std::chrono::steady_clock;
using std::chrono::system_clock;

namespace {

Error stopped_error() {
  return make_error(Errc::canceled, "discovery has been stopped");
}

}  // namespace

asio::awaitable<ObservationResult> Fleet::fresh_look(FleetEntryPtr entry) {
  if (stopped_) {
    co_return stopped_error();
  }
  if (!entry->probing_since) {
    probe_soon(*entry);
  }
  co_await wait_on(entry->probe_ended);
  // Callers expect the result in the next snapshot.
  note_change(entry->key);
  if (const auto delay = schedule_.due() - steady_clock::now(); delay.count() > 0) {
    co_await pause_for(delay);
  }
  if (entry->naming) {
    co_await wait_on(entry->named);
  }
  const auto key = resolved(entry->key);
  auto current = find(key);
  if (current && current != entry && current->observation->check.last_checked == SystemTime{}) {
    // The server is known by its own name now, which has yet to be probed.
    co_await wait_on(current->probe_ended);
    current = find(key);
  }
  if (!current && entry->error.code) {
    co_return entry->error;
  }
  if (!current) {
    co_return make_error(Errc::canceled, "instance " + key.to_string() + " was forgotten meanwhile");
  }
  const auto seen = current->observation;
  if (!seen->check.last_check_valid) {
    co_return current->error;
  }
  co_return seen;
}

asio::awaitable<ObservationResult> Fleet::discover(InstanceKey key) {
  const net::Tasks::Guest guest(tasks_);
  if (!key.is_valid()) {
    co_return make_error(Errc::invalid_argument, "instance '" + key.to_string() + "' has no usable host and port");
  }
  if (names_.is_other_name(key)) {
    auto self = shared_from_this();
    auto learned = key;
    co_await check_name(std::move(self), std::move(learned));
  }
  auto asked = key;
  constexpr auto asker = NameAsker::user;
  CO_TRY_ASSIGN(const auto name, co_await resolve(std::move(asked), asker));
  if (policy_.ignore(name)) {
    co_return make_error(Errc::invalid_argument,
                         "instance " + name.to_string() + " is ignored by DiscoveryIgnoreHostnameFilters");
  }
  forgotten_until_.erase(plain_name(name));
  const bool known_before = find(resolved(name)) != nullptr;
  const auto entry = know(name);
  auto seen = co_await fresh_look(entry);
  if (!seen && !known_before && !entry->measured() && !entry->seed && find(entry->key) == entry) {
    retire(entry);
  }
  if (seen) {
    take_other_name(key, **seen);
  }
  co_return seen;
}

// For those who ask by this name and cannot wait for a look-up. The name may have an entry from an older policy.
void Fleet::take_other_name(const InstanceKey& name, const Observation& seen) {
  const auto entry = find(resolved(name));
  if (!entry) {
    names_.learn(name, seen.key, steady_clock::now());
  } else if (entry->key != seen.key &&
             (!entry->measured() || is_same_server(seen_server(*entry->observation), seen_server(seen)))) {
    rename(entry, seen.key);
  }
}

asio::awaitable<ObservationResult> Fleet::refresh(InstanceKey key) {
  const net::Tasks::Guest guest(tasks_);
  const auto entry = find(resolved(key));
  if (!entry) {
    co_return make_error(Errc::invalid_argument, "instance " + key.to_string() + " is not known");
  }
  co_return co_await fresh_look(entry);
}

asio::awaitable<std::shared_ptr<const Observation>> Fleet::inspect(std::shared_ptr<Fleet> self, InstanceKey key) {
  const net::Tasks::Guest guest(self->tasks_);
  const auto asked = system_clock::now();
  if (const auto entry = self->find(self->resolved(key))) {
    // The first probe may have been under way already.
    for (int probes = 0; probes < 2 && !entry->stopped && entry->observation->check.last_attempted < asked; ++probes) {
      [[maybe_unused]] const auto seen = co_await self->fresh_look(entry);
    }
    co_return entry->stopped ? nullptr : entry->observation;
  }
  if (self->stopped_ || !key.is_valid() || self->policy_.ignore(key) || self->policy_.ignore_master(key)) {
    co_return nullptr;
  }
  auto seen = std::make_shared<Observation>();
  seen->key = key;
  const auto outcome = co_await self->look_at(std::move(key));
  seen->instance = outcome.instance ? *outcome.instance : nullptr;
  seen->check.last_check_valid = outcome.instance.has_value();
  seen->check.error_number = outcome.error_number;
  co_return seen;
}

void Fleet::discover_later(InstanceKey key) {
  const auto self = shared_from_this();
  const auto listed = being_discovered_.insert(key);
  tasks_.spawn("discovery", discover_in_background(self, std::move(key)),
               net::on_release([self, listed] { self->being_discovered_.erase(listed); }));
}

asio::awaitable<void> Fleet::discover_in_background(std::shared_ptr<Fleet> self, InstanceKey key) {
  [[maybe_unused]] const auto seen = co_await self->discover(std::move(key));
}

// The member and all instances that replication connects it with.
std::vector<FleetEntryPtr> Fleet::entries_around(const std::optional<InstanceKey>& member) const {
  std::vector<FleetEntryPtr> found;
  if (!member) {
    std::ranges::transform(entries_, std::back_inserter(found), [](const auto& each) { return each.second; });
    return found;
  }
  std::set<InstanceKey> visited;
  for (std::vector<InstanceKey> next{*member}; !next.empty();) {
    const auto entry = find(resolved(next.back()));
    next.pop_back();
    if (!entry || !visited.insert(entry->key).second) {
      continue;
    }
    found.push_back(entry);
    if (entry->measured()) {
      const auto neighbours = neighbours_of(*entry->observation->instance);
      next.insert(next.end(), neighbours.masters.begin(), neighbours.masters.end());
      next.insert(next.end(), neighbours.replicas.begin(), neighbours.replicas.end());
    }
    for (const auto& [server_id, replica] : entry->found_replicas) {
      next.push_back(replica);
    }
  }
  return found;
}

// Starts the probes that are missing, and returns an instance to wait for. When all have a result, a source whose
// replicas may report wrong names is probed once more, which starts the search for them.
std::optional<InstanceKey> Fleet::settle(const std::vector<FleetEntryPtr>& entries,
                                         std::set<InstanceKey>& probed_again) {
  std::optional<InstanceKey> pending;
  for (const auto& entry : entries) {
    if (!entry->probed && policy_.probing == Probing::on_request) {
      probe_soon(*entry);
    }
    if (!entry->has_result || entry->naming || entry->running_searches > 0) {
      pending = entry->key;
    }
  }
  if (pending) {
    return pending;
  }
  for (const auto& entry : entries) {
    if (entry->defers_search && entry->observation->check.last_check_valid && probed_again.insert(entry->key).second) {
      entry->has_result = false;
      probe_soon(*entry);
      pending = entry->key;
    }
  }
  return pending;
}

asio::awaitable<Result<void>> Fleet::settled(std::shared_ptr<Fleet> self, std::optional<InstanceKey> member,
                                             mysql::Deadline deadline) {
  constexpr std::chrono::milliseconds check_interval{5};
  const net::Tasks::Guest guest(self->tasks_);
  std::set<InstanceKey> probed_again;
  bool has_waited = false;
  while (!self->stopped_) {
    const auto entries = self->entries_around(member);
    auto pending = self->settle(entries, probed_again);
    if (!pending && !member && !self->being_discovered_.empty()) {
      pending = *self->being_discovered_.begin();
    }
    if (!pending && entries.empty()) {
      co_return make_error(Errc::invalid_argument, member ? "instance " + member->to_string() + " is not known"
                                                          : "no instance is known; call discover() first");
    }
    if (!pending) {
      // The schedule must not keep the results from the next snapshot.
      self->picture_is_old_ = self->picture_is_old_ || !member;
      if (has_waited && member) {
        std::ranges::for_each(entries, [&](const FleetEntryPtr& entry) { self->require_change(entry->key); });
      }
      co_return Result<void>();
    }
    if (steady_clock::now() >= deadline) {
      co_return make_error(Errc::timeout, "discovery of " + pending->to_string() + " has not finished");
    }
    has_waited = true;
    co_await pause_for(check_interval);
  }
  co_return stopped_error();
}

bool Fleet::forget(const InstanceKey& key, std::chrono::milliseconds at_least) {
  const auto entry = find(resolved(key));
  if (!entry) {
    return false;
  }
  const auto name = entry->key;
  // Its source or its replicas may go on naming it, by whatever name.
  const auto until = steady_clock::now() + std::max<steady_clock::duration>(at_least, 3 * policy_.poll_interval);
  for (const auto& other : names_.seen_before(steady_clock::time_point::max(), name)) {
    forgotten_until_[plain_name(other)] = until;
  }
  forgotten_until_[plain_name(name)] = until;
  retire(entry);
  cluster_ids_.erase(name);
  events_.on_forgotten(name);
  return true;
}

std::size_t Fleet::forget_cluster(const ClusterId& id) {
  const auto picture = current_topology();
  const auto clusters = picture->clusters();
  const auto cluster = std::find_if(clusters.begin(), clusters.end(), [&](const auto& c) { return c.id == id; });
  std::size_t count = 0;
  if (cluster != clusters.end()) {
    for (const auto member : cluster->members) {
      count += forget(picture->node(member).key()) ? 1 : 0;
    }
  }
  aliases_.erase(id);
  inputs_.detected_aliases.erase(id);
  domains_.erase(id);
  return count;
}

}  // namespace topology
