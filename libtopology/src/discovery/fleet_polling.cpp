// The poll loop of each instance, from the probe to the observation.
#include <algorithm>
#include <iterator>
#include <utility>

#include "core/outside_channels.hpp"
#include "core/pause.hpp"
#include "discovery/fleet.hpp"
#include "discovery/master_changes.hpp"
#include "discovery/poll_schedule.hpp"
#include "topology/detail/instance_name.hpp"
#include "topology/transaction_set.hpp"

namespace topology {

namespace asio = boost::asio;
using std::chrono::steady_clock;
using std::chrono::system_clock;

namespace {

constexpr std::chrono::seconds sample_retention{120};
// An instance left out because of its replication user is looked at again so much later.
constexpr std::chrono::minutes filtered_pause{10};
// How long users who discover an instance wait for its final name.
constexpr std::chrono::milliseconds naming_patience{1500};

// Whether the server that an entry has just reached may be known by another entry.
bool may_be_another_server(const FleetEntry& entry, const Observation& before) {
  return !entry.announced || !before.check.last_check_valid ||
         before.instance->server_uuid != entry.observation->instance->server_uuid;
}

// The probe found no change of role, source, replicas or server.
bool is_routine(const Observation& now, const Observation& before) {
  return now.instance && !concerns_masters(now, &before) && now.instance->replicas == before.instance->replicas &&
         now.instance->server_uuid == before.instance->server_uuid;
}

}  // namespace

std::unique_ptr<mysql::InstanceProber> Fleet::make_prober(const InstanceKey& key) const {
  return std::make_unique<mysql::InstanceProber>(executor_, key, settings_);
}

FleetEntryPtr Fleet::find(const InstanceKey& key) const {
  const auto found = entries_.find(key);
  return found == entries_.end() ? nullptr : found->second;
}

FleetEntryPtr Fleet::know(const InstanceKey& name) {
  const auto known = find(resolved(name));
  const auto key = shown_name(name);
  return known ? known : add_entry(key, make_prober(key));
}

FleetEntryPtr Fleet::add_entry(const InstanceKey& key, std::unique_ptr<mysql::InstanceProber> prober) {
  auto entry = std::make_shared<FleetEntry>(executor_, key, std::move(prober));
  entry->prober->set_lost_handler([weak = weak_from_this(), key] {
    const auto self = weak.lock();
    const auto lost = self ? self->find(key) : nullptr;
    if (lost) {
      self->probe_soon(*lost);
    }
  });
  if (stopped_) {
    entry->stopped = true;
    return entry;
  }
  entries_.emplace(key, entry);
  names_.add_instance(key);
  tasks_.spawn_loop("polling", [self = shared_from_this(), entry] { return poll(self, entry); });
  return entry;
}

// Ends the poll loop, which closes the connection at its end; who waits for a probe of it is woken.
void Fleet::retire(const FleetEntryPtr& entry) {
  entry->stopped = true;
  entry->turn.cancel();
  entry->probe_ended.cancel();
  const auto node = entries_.extract(entry->key);  // kept to the end: `entry` may refer into it
  names_.remove_instance(entry->key);
  if (entry->measured()) {
    by_uuid_[entry->observation->instance->server_uuid].erase(entry->key);
  }
  picture_is_old_ = true;
}

void Fleet::probe_soon(FleetEntry& entry) {
  entry.wanted_again = true;
  entry.turn.cancel();
}

asio::awaitable<void> Fleet::poll(std::shared_ptr<Fleet> self, FleetEntryPtr entry) {
  while (!entry->stopped) {
    co_await self->turn_of(entry);
    if (!entry->stopped && !entry->wanted_again) {
      co_await self->routine_.pass(entry->turn);
    }
    if (!entry->stopped) {
      const bool was_wanted = std::exchange(entry->wanted_again, false);
      co_await self->probe(entry);
      if (was_wanted) {
        self->note_change(entry->key);
      }
    }
  }
  entry->prober->close();
}

// Waits until the instance is to be probed, because its time has come or because somebody wants it now.
asio::awaitable<void> Fleet::turn_of(FleetEntryPtr entry) {
  const bool continuous = policy_.probing == Probing::continuous;
  const bool first = !entry->probed;
  if (entry->wanted_again || (continuous && first)) {
    co_return;
  }
  if (continuous) {
    const auto interval = std::chrono::duration_cast<std::chrono::milliseconds>(policy_.poll_interval * poll_stretch_);
    const PollSchedule schedule{interval, policy_.dead_poll_factor, policy_.dead_poll_max};
    entry->turn.expires_at(next_routine_time(steady_clock::now(), next_wait(schedule, entry->failures, jitter())));
  } else {
    entry->turn.expires_at(steady_clock::time_point::max());
  }
  co_await wait_on(entry->turn);
}

asio::awaitable<void> Fleet::probe(FleetEntryPtr entry) {
  auto& places = entry->failures == 0 ? places_ : dead_places_;
  co_await places.take();
  const PlaceGuard guard(places);
  if (entry->stopped) {
    co_return;
  }
  entry->probed = true;
  entry->probing_since = steady_clock::now();
  const auto end_probe = net::on_release([&entry] {
    entry->probing_since.reset();
    entry->has_result = entry->has_result || !entry->wanted_again;
    entry->probe_ended.cancel();
  });
  const auto started = system_clock::now();
  const auto deadline = steady_clock::now() + policy_.probe_deadline;
  entry->prober->set_known_server(entry->observation->instance);
  auto outcome = co_await entry->prober->probe(deadline);
  if (!entry->stopped && outcome.instance) {
    if (const auto checked = check_identity(*entry, **outcome.instance); !checked) {
      outcome = {.instance = checked.error(), .latency = outcome.latency};
    }
  }
  const bool has_room =
      std::hash<InstanceKey>()(entry->key) % std::max<std::size_t>(1, entries_.size()) < policy_.max_kept_connections;
  if (steady_clock::now() < entry->reconnect_until || !has_room) {
    entry->prober->close();
  }
  if (!entry->stopped) {
    record_sample(*entry, outcome, started);
    co_await absorb(entry, std::move(outcome), started);
  }
}

asio::awaitable<void> Fleet::absorb(FleetEntryPtr entry, mysql::ProbeOutcome outcome, SystemTime started) {
  if (outcome.skipped_by_filter) {
    entry->error = outcome.instance.error();
    forgotten_until_[plain_name(entry->key)] = steady_clock::now() + filtered_pause;
    retire(entry);
    co_return;
  }
  std::shared_ptr<const Instance> instance;
  auto name = entry->key;
  if (outcome.instance) {
    auto measured = without_donors(*outcome.instance);
    check_moved_sources(*measured);
    measured = co_await with_outside_names(entry, measured, outcome.address);
    instance = co_await with_fleet_names(measured);
    auto named_source = measured->master_key();
    auto source = instance->master_key();
    entry->source_path = co_await find_source_path(std::move(named_source), std::move(source));
    instance = with_boundary(std::move(instance), *measured, entry->observation->instance.get());
    instance = with_found_replicas(entry, std::move(instance), outcome);
    name = co_await better_name(entry, instance);
    if (entry->stopped) {
      co_return;
    }
  }
  follow_clock();
  const auto before = entry->observation;
  auto now = std::make_shared<Observation>(*before);
  now->check.last_attempted = started;
  now->check.last_checked = system_clock::now();
  now->check.clock_step = {};
  now->check.latency = outcome.latency;
  now->check.partial_success = outcome.reached;
  now->check.last_check_valid = instance != nullptr;
  now->check.error_number = outcome.error_number;
  now->warnings = std::move(outcome.warnings);
  if (instance) {
    now->instance = instance;
    now->check.last_seen = now->check.last_checked;
    now->check.error.clear();
    now->address = outcome.address;
    entry->failures = 0;
    // After a stall, neither this reading nor its latency tells how the server is now.
    if (before->check.last_check_valid &&
        outcome.latency > 4 * before->check.latency + std::chrono::milliseconds(500)) {
      probe_soon(*entry);
    }
  } else {
    entry->error = outcome.instance.error();
    now->check.error = entry->error.message();
    ++entry->failures;
  }
  now->not_receiving_since = not_receiving_since(*now);
  now->writable_since = writable_since(*now, *before);
  const auto left = before->left_master.is_valid() ? find(before->left_master) : nullptr;
  now->left_master = left_master(*now, *before, left ? left->observation.get() : nullptr);
  entry->observation = now;
  if (is_routine(*now, *before)) {
    schedule_.probed(SnapshotSchedule::Probe::routine);
  } else {
    note_change(entry->key);
  }
  if (instance) {
    if (before->instance && before->instance->server_uuid != instance->server_uuid) {
      check_names(names_.seen_before(steady_clock::now(), entry->key));
    }
    if (may_be_another_server(*entry, *before) && unite_with_twin(entry)) {
      co_return;
    }
    follow(*instance);
    if (name != entry->key) {
      try_name(entry, std::move(instance), std::move(name));
    }
  } else if (entry->failures == 1) {
    check_names(names_.seen_before(steady_clock::now(), entry->key));
  }
  events_.on_observed(*now, entry->announced ? before.get() : nullptr);
  entry->announced = true;
}

// An outside channel keeps the name of its source as `measured` has it, since that may be a proxy.
std::shared_ptr<const Instance> Fleet::with_boundary(std::shared_ptr<const Instance> instance, const Instance& measured,
                                                     const Instance* before) const {
  const auto named_source = [&](const ReplicationChannel& channel) {
    return std::ranges::find(measured.channels, channel.name, &ReplicationChannel::name)->source;
  };
  const auto is_outside = [&](const ReplicationChannel& channel) {
    const bool was_outside = before != nullptr && std::ranges::count(before->outside_channels, named_source(channel),
                                                                     &ReplicationChannel::source) > 0;
    return boundary_ ? boundary_(*instance, channel.source).value_or(was_outside) : was_outside;
  };
  if (std::ranges::none_of(instance->channels, is_outside)) {
    return instance;
  }
  auto copy = std::make_shared<Instance>(*instance);
  set_apart(*copy, is_outside);
  for (auto& channel : copy->outside_channels) {
    channel.source = named_source(channel);
  }
  if (copy->channels.empty()) {  // it is no replica, so its own writes count, and it does not lag
    const auto applied = MariadbGtidPosition::parse(copy->executed_gtid_set);
    const auto logged = MariadbGtidPosition::parse(copy->gtid_binlog_state);
    if (copy->version.is_mariadb() && applied && logged) {
      copy->executed_gtid_set = applied->united(*logged).to_string();
    }
    copy->lag.reset();
  }
  return copy;
}

void Fleet::try_name(const FleetEntryPtr& entry, std::shared_ptr<const Instance> instance, InstanceKey name) {
  entry->better_name_tried = steady_clock::now();
  entry->naming = true;
  entry->named.expires_after(naming_patience);
  tasks_.spawn("renaming", take_name(shared_from_this(), entry, std::move(instance), std::move(name)));
}

void Fleet::follow(const Instance& instance) {
  const auto found = neighbours_of(instance);
  for (const auto& master : found.masters) {
    if (!policy_.ignore_master(master)) {
      hear_of(master);
    }
  }
  for (const auto& replica : found.replicas) {
    if (!policy_.ignore_replica(replica)) {
      hear_of(replica);
    }
  }
}

void Fleet::hear_of(const InstanceKey& key) {
  if (policy_.ignore(key)) {
    return;
  }
  const auto forgotten = forgotten_until_.find(plain_name(key));
  if (forgotten != forgotten_until_.end() && steady_clock::now() < forgotten->second) {
    return;
  }
  know(key)->known_since = steady_clock::now();
}

void Fleet::record_sample(FleetEntry& entry, const mysql::ProbeOutcome& outcome, SystemTime started) {
  auto error = outcome.instance ? std::string() : outcome.instance.error().message();
  if (!entry.sample || entry.sample->error != error || entry.sample->key != entry.key) {
    entry.sample = std::make_shared<const ProbeSample>(ProbeSample{.key = entry.key, .error = std::move(error)});
  }
  samples_.push_back({started, outcome.latency, entry.sample});
  const auto oldest = started - sample_retention;
  while (samples_.front().at < oldest) {
    samples_.pop_front();
  }
}

std::vector<ProbeSample> Fleet::samples(std::chrono::seconds last) const {
  const auto oldest = system_clock::now() - last;
  const auto first = std::find_if(samples_.begin(), samples_.end(), [&](const auto& s) { return s.at >= oldest; });
  std::vector<ProbeSample> samples;
  std::transform(first, samples_.end(), std::back_inserter(samples), [](const StoredSample& sample) {
    return ProbeSample{sample.at, sample.texts->key, sample.latency, sample.texts->error};
  });
  return samples;
}

}  // namespace topology
