// What follows for discovery from one measurement.
#include "discovery/fleet_entry.hpp"

#include <algorithm>
#include <tuple>

#include "core/server_start.hpp"
#include "topology/detail/instance_name.hpp"

namespace topology {

Neighbours neighbours_of(const Instance& instance) {
  Neighbours found;
  for (const auto& channel : instance.channels) {
    if (channel.source.is_valid() && channel.source != instance.key) {
      found.masters.push_back(channel.source);
    }
  }
  for (const auto& replica : instance.replicas) {
    if (replica.is_valid() && replica != instance.key) {
      found.replicas.push_back(replica);
    }
  }
  for (const auto& member : instance.group.members) {
    if (member.is_valid() && member != instance.key) {
      found.replicas.push_back(member);
    }
  }
  return found;
}

bool mentions(const Instance& instance, const InstanceKey& neighbour) noexcept {
  const auto has = [&neighbour](const std::vector<InstanceKey>& keys) {
    return std::find(keys.begin(), keys.end(), neighbour) != keys.end();
  };
  return has(instance.replicas) || has(instance.group.members) || instance.group.primary == neighbour ||
         std::any_of(instance.channels.begin(), instance.channels.end(),
                     [&neighbour](const ReplicationChannel& channel) { return channel.source == neighbour; });
}

std::shared_ptr<const Instance> with_neighbours_renamed(const Instance& instance,
                                                        const std::unordered_map<InstanceKey, InstanceKey>& names) {
  const auto rename = [&names](InstanceKey& key) {
    if (const auto other = names.find(key); other != names.end()) {
      key = other->second;
    }
  };
  auto renamed = std::make_shared<Instance>(instance);
  for (auto& channel : renamed->channels) {
    rename(channel.source);
  }
  auto& replicas = renamed->replicas;
  std::for_each(replicas.begin(), replicas.end(), rename);
  std::sort(replicas.begin(), replicas.end());
  replicas.erase(std::unique(replicas.begin(), replicas.end()), replicas.end());
  std::for_each(renamed->group.members.begin(), renamed->group.members.end(), rename);
  rename(renamed->group.primary);
  return renamed;
}

bool is_same_server(const SeenServer& one, const SeenServer& other) noexcept {
  // Uptimes are in whole seconds, and a measurement takes a while. Zero is an uptime that was not measured.
  constexpr std::chrono::seconds tolerance{5};
  const auto identity = [](const Instance& instance) {
    return std::tie(instance.server_uuid, instance.server_id, instance.hostname, instance.report_host,
                    instance.report_port);
  };
  const auto started_apart = (one.at - one.instance.uptime) - (other.at - other.instance.uptime);
  const bool started_together = one.instance.uptime.count() == 0 || other.instance.uptime.count() == 0 ||
                                std::chrono::abs(started_apart) <= tolerance;
  return !one.instance.server_uuid.empty() && identity(one.instance) == identity(other.instance) && started_together;
}

void rewind_future_times(std::span<Observation> observations, SystemTime now) {
  std::vector<SystemTime*> future;
  auto latest = now;
  for (auto& each : observations) {
    for (auto* const time : {&each.check.last_seen, &each.not_receiving_since, &each.writable_since}) {
      if (*time > now) {
        future.push_back(time);
        latest = std::max(latest, *time);
      }
    }
  }
  for (auto* const time : future) {
    *time -= latest - now;
  }
}

SystemTime not_receiving_since(const Observation& observation) {
  const auto* channel = observation.instance ? observation.instance->primary_channel() : nullptr;
  if (channel == nullptr || (observation.check.last_check_valid && channel->io_thread == ThreadState::running)) {
    return {};
  }
  const auto since = observation.not_receiving_since;
  return since == SystemTime{} ? observation.check.last_checked : since;
}

SystemTime writable_since(const Observation& now, const Observation& before) {
  if (!now.check.last_check_valid || !before.instance) {
    return before.writable_since;
  }
  const auto uptime = now.instance->uptime;
  const bool has_restarted = uptime < before.instance->uptime || now.check.last_seen - uptime > before.check.last_seen;
  if (now.instance->read_only || has_restarted) {
    return {};
  }
  constexpr std::chrono::seconds longest_doubt{5};
  return before.instance->read_only ? std::max(before.check.last_seen, now.check.last_seen - longest_doubt)
                                    : before.writable_since;
}

InstanceKey left_master(const Observation& now, const Observation& before, const Observation* master) {
  if (!now.check.last_check_valid || !before.instance) {
    return before.left_master;
  }
  const auto& server = *now.instance;
  const auto& earlier = *before.instance;
  const auto* const channel = server.primary_channel();
  if (channel != nullptr && (server.read_only || channel->io_thread == ThreadState::running)) {
    return {};
  }
  if (before.left_master.is_valid()) {
    // Only a probe by this process leaves an address, so both times are from one clock.
    const bool is_alive = master != nullptr && !master->address.empty() && !before.address.empty() &&
                          master->check.is_seen_since(before.check.last_seen) && !master->instance->read_only;
    const auto* const back =
        master != nullptr && master->check.last_check_valid ? master->instance->primary_channel() : nullptr;
    const bool has_rejoined = channel == nullptr && back != nullptr && master->instance->read_only &&
                              back->io_thread == ThreadState::running && back->source_server_id == server.server_id;
    return is_alive || has_rejoined ? InstanceKey() : before.left_master;
  }
  const auto* const former = earlier.primary_channel();
  if (former == nullptr) {
    return {};
  }
  // A restart turns read_only off without anyone's decision.
  const bool is_made_writable =
      earlier.read_only && server.uptime >= earlier.uptime && is_same_start(server.started, earlier.started);
  const bool is_stopped = channel != nullptr && (is_started(former->io_thread) || is_started(former->sql_thread)) &&
                          !is_started(channel->io_thread) && !is_started(channel->sql_thread) &&
                          channel->last_sql_errno == 0;
  return channel == nullptr || is_made_writable || is_stopped ? former->source.reattached() : InstanceKey();
}

InstanceKey shown_name(InstanceKey name) {
  auto plain = plain_host(name.hostname);
  if (is_ip_address(plain)) {
    name.hostname = std::move(plain);
  } else {
    name.hostname.resize(plain.size());  // which lacks the dot at the end
  }
  return name;
}

std::string own_name(const Instance& instance, ServerNameMethod method) {
  switch (method) {
    case ServerNameMethod::none:
      return {};
    case ServerNameMethod::hostname:
      return instance.hostname;
    case ServerNameMethod::report_host:
      return instance.report_host;
  }
  return {};
}

}  // namespace topology
