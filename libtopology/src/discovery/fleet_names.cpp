// The names of a fleet's instances: what others call them, what they call themselves.
#include <algorithm>
#include <array>
#include <utility>
#include <vector>

#include "discovery/fleet.hpp"
#include "discovery/outside_names.hpp"
#include "net/try.hpp"
#include "topology/detail/instance_name.hpp"

namespace topology {

namespace asio = boost::asio;
using std::chrono::steady_clock;
using std::chrono::system_clock;

// The name that the fleet should know the server by, as far as can be told without asking there: what its name is
// looked up to, else what it calls itself. Entries have other names when they were seeds, remembered or made under an
// older policy.
asio::awaitable<InstanceKey> Fleet::better_name(FleetEntryPtr entry, std::shared_ptr<const Instance> instance) {
  const bool tried = entry->better_name_tried != steady_clock::time_point{} &&
                     steady_clock::now() - entry->better_name_tried < policy_.resolve_cache_lifetime;
  if (tried) {
    co_return entry->key;
  }
  auto hostname = entry->key.hostname;
  constexpr auto asker = NameAsker::probe;
  const auto looked_up = co_await resolver_.resolve(std::move(hostname), policy_, asker);
  const InstanceKey by_policy{looked_up ? *looked_up : entry->key.hostname, entry->key.port};
  if (plain_name(by_policy) != plain_name(entry->key)) {
    const auto known = resolved(by_policy);
    const auto& found = known == entry->key ? by_policy : known;
    co_return policy_.ignore(found) ? entry->key : found;
  }
  const InstanceKey own{own_name(*instance, policy_.server_name_method), entry->key.port};
  const bool usable = own.is_valid() && !policy_.reject_resolved(own.hostname);
  co_return usable ? own : entry->key;
}

// A server is known by a better name once that name has been seen to lead to it.
asio::awaitable<void> Fleet::take_name(std::shared_ptr<Fleet> self, FleetEntryPtr entry,
                                       std::shared_ptr<const Instance> instance, InstanceKey name) {
  const auto measured_at = system_clock::now();
  const auto known = self->find(self->resolved(name));
  auto other = known ? known->observation->instance : nullptr;
  auto other_measured_at = known ? known->observation->check.last_seen : measured_at;
  if (!other) {
    const auto prober = self->make_prober(name);
    const auto deadline = steady_clock::now() + self->policy_.probe_deadline;
    const auto outcome = co_await prober->probe(deadline);
    other = outcome.instance ? *outcome.instance : nullptr;
    other_measured_at = system_clock::now();
  }
  const bool leads_there = other && is_same_server({*other, other_measured_at}, {*instance, measured_at});
  if (leads_there && !entry->stopped && !self->stopped_) {
    self->rename(entry, name);
  }
  entry->naming = false;
  entry->named.cancel();
}

// A pattern that finds nothing in the short name is given the full one.
asio::awaitable<std::shared_ptr<const Instance>> Fleet::with_outside_names(FleetEntryPtr entry,
                                                                           std::shared_ptr<const Instance> instance,
                                                                           std::string address) {
  const auto source = instance->master_key();
  if (const auto named = is_ip_address(source.hostname) ? find(resolved(source)) : nullptr) {
    named->is_named_by_address = true;
  }
  if (is_ip_address(entry->key.hostname)) {
    co_return instance;
  }
  const auto before = entry->observation->instance;
  NameEvidence evidence{
      .address = std::move(address), .is_named_by_address = entry->is_named_by_address, .before = before.get()};
  const auto others = names_.seen_before(steady_clock::time_point::max(), entry->key);
  for (const auto& other : others) {
    if (other.port == entry->key.port && !policy_.reject_resolved(other.hostname) &&
        (other.hostname == evidence.address || completes(other.hostname, entry->key))) {
      const auto addresses = co_await resolver_.addresses(other.hostname, policy_);
      // A name server that is down after a restart must not change what patterns match and stores publish.
      if (!addresses.empty() || (before && other.hostname == before->full_hostname)) {
        evidence.synonyms.push_back(other.hostname);
      }
    }
  }
  if (is_short_name(entry->key.hostname) && !is_short_name(source.hostname) && !is_ip_address(source.hostname)) {
    const auto canonical = co_await resolver_.canonical_name(entry->key.hostname, policy_);
    evidence.canonical_name = policy_.reject_resolved(canonical) ? "" : canonical;
  }
  auto names = choose_outside_names(*instance, evidence);
  if (entry->stopped || (names.full.empty() && names.source.empty())) {
    co_return instance;
  }
  auto named = std::make_shared<Instance>(*instance);
  named->full_hostname = std::move(names.full);
  named->source_hostname = std::move(names.source);
  const auto complete = [&](std::string& value, const std::string& query, const mysql::AttributeOfHost& of_host) {
    if (value.empty() && query.empty() && !named->full_hostname.empty()) {
      value = of_host(named->full_hostname);
    }
  };
  const auto& queries = settings_->queries;
  const auto& patterns = settings_->attributes_of_host;
  complete(named->attributes.data_center, queries.data_center, patterns.data_center);
  complete(named->attributes.region, queries.region, patterns.region);
  complete(named->attributes.physical_environment, queries.physical_environment, patterns.physical_environment);
  learn_outside_names(*named);
  co_return named;
}

// They must mean the server even if it is down when a replica or a store first mentions them.
void Fleet::learn_outside_names(const Instance& instance) {
  for (const auto* hostname : {&instance.full_hostname, &instance.source_hostname}) {
    if (const InstanceKey name{*hostname, instance.key.port}; name.is_valid() && !find(resolved(name))) {
      names_.learn(name, instance.key, steady_clock::now());
    }
  }
}

// Rewrites the names of masters and replicas into those the fleet uses, so that edges meet.
asio::awaitable<std::shared_ptr<const Instance>> Fleet::with_fleet_names(std::shared_ptr<const Instance> instance) {
  const auto found = neighbours_of(*instance);
  std::unordered_map<InstanceKey, InstanceKey> changed;
  const std::array<const std::vector<InstanceKey>*, 2> neighbours{&found.masters, &found.replicas};
  for (const auto* keys : neighbours) {
    for (const auto& key : *keys) {
      if (!find(resolved(key))) {
        resolver_.ask(key.hostname, policy_);
      }
    }
  }
  constexpr auto asker = NameAsker::probe;
  for (const auto* keys : neighbours) {
    for (const auto& key : *keys) {
      auto name = key;
      const auto answer = co_await resolve(std::move(name), asker);
      if (answer && *answer != key) {
        changed[key] = *answer;
      }
    }
  }
  for (const auto& channel : instance->channels) {
    if (const auto source = find_source(*instance, channel)) {
      changed[channel.source] = *source;
    }
  }
  co_return changed.empty() ? instance : with_neighbours_renamed(*instance, changed);
}

// A name that leads nowhere from here counts as direct, as behind NAT.
asio::awaitable<Discovery::SourcePath> Fleet::find_source_path(InstanceKey named, InstanceKey source) {
  using enum Discovery::SourcePath;
  const auto entry = find(source);
  if (!entry || !entry->measured() || entry->observation->address.empty()) {
    co_return unknown;
  }
  const auto seen = entry->observation;
  const auto is_named = [&](const std::string& host) { return plain_host(host) == plain_host(named.hostname); };
  const std::array own{source.hostname, seen->address, seen->instance->report_host, seen->instance->full_hostname};
  if (named.port == source.port && std::ranges::any_of(own, is_named)) {
    co_return direct;
  }
  const auto addresses = co_await resolver_.addresses(named.hostname, policy_);
  const auto is_its = [&](const std::string& each) { return plain_host(each) == plain_host(seen->address); };
  if (addresses.empty() || (named.port == source.port && std::ranges::any_of(addresses, is_its))) {
    co_return direct;
  }
  const auto snapshot = topology_;
  const auto index = snapshot->find(source);
  const auto is_direct = [&](NodeIndex member) {
    const auto other = find(snapshot->node(member).key());
    return other && other->source_path == direct;
  };
  co_return index&& std::ranges::any_of(snapshot->cluster_of(snapshot->node(*index)).members, is_direct) ? indirect
                                                                                                         : unknown;
}

void Fleet::note_donor(const InstanceKey& donor, const InstanceKey& master, std::chrono::milliseconds duration) {
  donors_[donor] = {master, std::chrono::steady_clock::now() + duration};
}

std::shared_ptr<const Instance> Fleet::without_donors(std::shared_ptr<const Instance> instance) {
  std::erase_if(donors_, [](const auto& each) { return each.second.until < std::chrono::steady_clock::now(); });
  for (std::size_t at = 0; !donors_.empty() && at < instance->channels.size(); ++at) {
    if (const auto donor = donors_.find(instance->channels[at].source); donor != donors_.end()) {
      auto copy = std::make_shared<Instance>(*instance);
      auto& channel = copy->channels[at];
      channel.source = donor->second.master;
      channel.source_server_id = 0;
      channel.source_uuid.clear();
      channel.io_thread = ThreadState::stopped;  // or the master would seem to live
      instance = std::move(copy);
    }
  }
  return instance;
}

// The instance that a replica receives from, when the name that it has for it leads nowhere from here: the replica
// knows the ids of its source, and on MariaDB, where these are not unique, the source knows its replicas.
std::optional<InstanceKey> Fleet::find_source(const Instance& replica, const ReplicationChannel& channel) {
  const auto named = find(resolved(channel.source));
  const bool leads_nowhere = named && !named->measured() && named->observation->check.last_checked != SystemTime{};
  if (!leads_nowhere || channel.io_thread != ThreadState::running) {
    return std::nullopt;
  }
  std::optional<InstanceKey> found;
  for (const auto& [key, entry] : entries_) {
    const auto* instance = entry->observation->instance.get();
    if (instance == nullptr || instance->server_id != channel.source_server_id) {
      continue;
    }
    const auto& replicas = instance->replicas;
    const bool is_source = channel.source_uuid.empty()
                               ? std::find(replicas.begin(), replicas.end(), replica.key) != replicas.end()
                               : instance->server_uuid == channel.source_uuid;
    if (is_source && found) {
      return std::nullopt;
    }
    found = is_source ? std::optional(key) : found;
  }
  if (found) {
    named->known_since = steady_clock::now();  // the name is still in use
  }
  return found;
}

asio::awaitable<Result<InstanceKey>> Fleet::resolve(InstanceKey key, NameAsker asker) {
  auto known = resolved(key);
  if (find(known)) {
    co_return known;
  }
  auto hostname = key.hostname;
  CO_TRY_ASSIGN(const auto answer, co_await resolver_.resolve(std::move(hostname), policy_, asker));
  key.hostname = answer;
  co_return resolved(key);
}

// What a user means by a name, also by one that nobody has used yet.
asio::awaitable<Result<InstanceKey>> Fleet::identify(InstanceKey key) {
  constexpr auto asker = NameAsker::user;
  auto name = co_await resolve(std::move(key), asker);
  if (!name || find(*name)) {
    co_return name;
  }
  auto unknown = *name;
  co_return co_await instance_at(std::move(unknown));
}

// The instance that is reached at one of the name's addresses; the name itself when there is none. A server may listen
// on several ports, so it is asked at a port that no instance has; no other host is connected to.
asio::awaitable<InstanceKey> Fleet::instance_at(InstanceKey name) {
  auto hostname = name.hostname;
  const auto addresses = co_await resolver_.addresses(std::move(hostname), policy_);
  std::vector<FleetEntryPtr> by_address;
  bool has_address = false;
  for (const auto& [key, entry] : entries_) {
    const auto address = plain_host(entry->observation->address);
    const auto is_its = [&](const std::string& each) { return plain_host(each) == address; };
    const bool is_there = std::any_of(addresses.begin(), addresses.end(), is_its);
    has_address = has_address || is_there;
    if (is_there && key.port == name.port) {
      by_address.push_back(entry);
    }
  }
  FleetEntryPtr found = by_address.size() == 1 ? by_address.front() : nullptr;
  if (by_address.empty() && has_address) {
    auto asked = name;
    const auto outcome = co_await look_at(std::move(asked));
    found = outcome.instance ? find_server({**outcome.instance, system_clock::now()}) : nullptr;
  }
  if (found && !found->stopped) {
    names_.learn(name, found->key, steady_clock::now());
  }
  co_return found ? found->key : name;
}

InstanceKey Fleet::resolved(const InstanceKey& key) const {
  return names_.resolved(key);
}

}  // namespace topology
