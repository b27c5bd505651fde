// Replicas that do not say where they are, or say it wrongly: report_host may be missing, unknown here, copied from
// another server. Their source knows their ids and to which hosts it sends the binary log; the rest is found by trying.
#include <algorithm>
#include <utility>

#include "discovery/fleet.hpp"

namespace topology {

namespace asio = boost::asio;
using std::chrono::steady_clock;

namespace {

constexpr std::size_t most_candidates = 100;
// The pause after a search that did not find everybody, which doubles.
constexpr std::chrono::seconds first_pause{5};
constexpr unsigned most_doublings = 6;

// MariaDB lists no UUIDs, but replicas of one source have different ids.
bool has_ids_of(const Instance& instance, const mysql::ListedReplica& listed) {
  return instance.server_id == listed.server_id &&
         (listed.server_uuid.empty() || listed.server_uuid == instance.server_uuid);
}

bool is_listed_as(const Instance& instance, const mysql::ListedReplica& listed) {
  return has_ids_of(instance, listed) && instance.is_replica();
}

// Where the missing replicas may be: each host that receives the log, with each port that any of them reports, or the
// source's.
std::vector<InstanceKey> candidates(const mysql::ReplicaListing& missing, const InstanceKey& source) {
  std::vector<InstanceKey> keys;
  for (const auto& host : missing.receivers) {
    keys.push_back({host, source.port});
    for (const auto& listed : missing.replicas) {
      keys.push_back({host, listed.reported.port});
    }
  }
  std::sort(keys.begin(), keys.end());
  keys.erase(std::unique(keys.begin(), keys.end()), keys.end());
  std::erase_if(keys, [&source](const InstanceKey& key) { return key == source || !key.is_valid(); });
  keys.resize(std::min(keys.size(), most_candidates));
  return keys;
}

}  // namespace

std::optional<InstanceKey> Fleet::find_listed(const FleetEntry& source, const mysql::ListedReplica& listed) const {
  std::vector<InstanceKey> places{listed.reported};
  if (const auto found = source.found_replicas.find(listed.server_id); found != source.found_replicas.end()) {
    places.push_back(found->second);
  }
  if (const auto same = by_uuid_.find(listed.server_uuid); same != by_uuid_.end()) {
    places.insert(places.end(), same->second.begin(), same->second.end());
  }
  for (const auto& place : places) {
    const auto entry = find(resolved(place));
    if (entry && entry->measured() && is_listed_as(*entry->observation->instance, listed)) {
      return entry->key;
    }
  }
  return std::nullopt;
}

// A reported name is tried first, as every instance that is heard of.
bool Fleet::is_to_be_sought(const mysql::ListedReplica& listed) const {
  if (!listed.reported.is_valid()) {
    return true;
  }
  const auto entry = find(resolved(listed.reported));
  return entry && entry->observation->check.last_checked != SystemTime{};
}

// The instance with its replicas by the names that lead to them; starts a search for those that are missing.
std::shared_ptr<const Instance> Fleet::with_found_replicas(const FleetEntryPtr& source,
                                                           std::shared_ptr<const Instance> instance,
                                                           mysql::ProbeOutcome& outcome) {
  mysql::ReplicaListing missing;
  std::vector<InstanceKey> misnamed;
  std::vector<InstanceKey> found;
  for (const auto& listed : outcome.listing.replicas) {
    if (auto key = find_listed(*source, listed)) {
      if (*key != resolved(listed.reported)) {
        misnamed.push_back(resolved(listed.reported));
      }
      found.push_back(std::move(*key));
    } else if (const auto named = find(resolved(listed.reported));
               named && named != source && named->measured() && has_ids_of(*named->observation->instance, listed)) {
      probe_soon(*named);  // it was last seen as a master; a search would give it a second name
    } else {
      missing.replicas.push_back(listed);
    }
  }
  if (missing.replicas.empty() && !found.empty()) {
    std::erase(outcome.warnings, outcome.listing.doubt);
    source->searches = 0;
  }
  source->defers_search = std::ranges::any_of(missing.replicas, [this](const auto& listed) {
    return !is_to_be_sought(listed) && !policy_.ignore(listed.reported) && !policy_.ignore_replica(listed.reported);
  });
  std::erase_if(missing.replicas, [this](const auto& listed) { return !is_to_be_sought(listed); });
  if (!missing.replicas.empty() && !outcome.listing.receivers.empty() && steady_clock::now() >= source->next_search) {
    missing.receivers = std::move(outcome.listing.receivers);
    source->next_search = steady_clock::now() + first_pause * (1U << std::min(source->searches++, most_doublings));
    ++source->running_searches;
    tasks_.spawn("replica search", seek_replicas(shared_from_this(), source, std::move(missing)),
                 net::on_release([source] { --source->running_searches; }));
  }
  if (misnamed.empty()) {
    return instance;
  }
  auto corrected = std::make_shared<Instance>(*instance);
  auto& replicas = corrected->replicas;
  std::erase_if(replicas, [&](const InstanceKey& key) { return std::ranges::count(misnamed, key) > 0; });
  replicas.insert(replicas.end(), found.begin(), found.end());
  std::sort(replicas.begin(), replicas.end());
  replicas.erase(std::unique(replicas.begin(), replicas.end()), replicas.end());
  return corrected;
}

asio::awaitable<void> Fleet::seek_replicas(std::shared_ptr<Fleet> self, FleetEntryPtr source,
                                           mysql::ReplicaListing missing) {
  const auto keys = candidates(missing, source->key);
  for (const auto& key : keys) {
    if (self->stopped_ || source->stopped || missing.replicas.empty()) {
      break;
    }
    if (self->policy_.ignore(key) || self->policy_.ignore_replica(key)) {
      continue;
    }
    const auto known = self->find(self->resolved(key));
    auto instance = known ? known->observation->instance : nullptr;
    if (!instance) {
      auto place = key;
      const auto outcome = co_await self->look_at(std::move(place));
      instance = outcome.instance ? *outcome.instance : nullptr;
    }
    const auto listed = std::ranges::find_if(
        missing.replicas, [&](const auto& each) { return instance && is_listed_as(*instance, each); });
    if (listed != missing.replicas.end()) {
      source->found_replicas[listed->server_id] = key;
      missing.replicas.erase(listed);
      self->hear_of(key);
    }
  }
}

}  // namespace topology
