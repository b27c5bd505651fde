// Only the servers tell one site about the other, so the two may have different groups.
#include "policy/guests.hpp"

#include "core/message_text.hpp"
#include "core/outside_channels.hpp"
#include "policy/overdue_probe.hpp"
#include "topology/remedy.hpp"

namespace topology::supervisor {

namespace {

using std::chrono::seconds;
using std::chrono::sys_seconds;

bool answers(const Node* node) {
  return node != nullptr && node->observation->check.last_check_valid;
}

const ReplicationChannel* replicating_channel(const Node& server) {
  if (!answers(&server) || server.instance()->outside_channels.empty()) {
    return nullptr;
  }
  const auto& channel = server.instance()->outside_channels.front();
  return channel.is_replicating() && channel.behind_source ? &channel : nullptr;
}

Guest& entry_of(std::vector<Guest>& guests, const InstanceKey& server) {
  const auto found = std::ranges::find(guests, server, &Guest::server);
  return found != guests.end() ? *found : guests.emplace_back(Guest{.server = server});
}

void add_direct_guests(std::vector<Guest>& guests, const Node& member, const FleetView& view) {
  for (const auto& key : member.instance()->replicas) {
    const auto* const node = view.find(key);
    // A server may still be listed by a former source, and have a channel from elsewhere.
    if (answers(node) && node->cluster != member.cluster && !node->master &&
        std::ranges::contains(node->instance()->outside_channels, member.instance()->server_id,
                              &ReplicationChannel::source_server_id)) {
      const auto& seen = *node->instance();
      const bool is_standby = seen.read_only && seen.outside_channels.front().name == outside_channel_name;
      auto& role = entry_of(guests, key).role;
      role = is_standby ? Guest::Role::standby : replicating_channel(*node) != nullptr ? Guest::Role::reader : role;
    }
  }
}

}  // namespace

std::optional<bool> guest_tag(const Annotations& annotations, const InstanceKey& server) {
  const auto tags = annotations.tags.find(server);
  if (tags == annotations.tags.end() || !(tags->second.contains("guest") || tags->second.contains("not-guest"))) {
    return std::nullopt;
  }
  return tags->second.contains("guest");
}

std::optional<seconds> lag_behind_source(const Node& server, sys_seconds stalled_since, SystemTime now) {
  if (const auto* const channel = replicating_channel(server)) {
    return channel->behind_source;
  }
  return stalled_since == sys_seconds()
             ? std::nullopt
             : std::optional(std::max(seconds(0), std::chrono::floor<seconds>(now) - stalled_since));
}

sys_seconds follow_stall(const Node& server, sys_seconds stalled_since, SystemTime now) {
  return replicating_channel(server) != nullptr ? sys_seconds()
         : stalled_since == sys_seconds()       ? std::chrono::floor<seconds>(now)
                                                : stalled_since;
}

void follow_guests(ClusterRecord& record, const Cluster& cluster, const FleetView& view) {
  const auto& topology = *view.topology;
  auto& guests = record.guests;
  for (const auto index : cluster.members) {
    if (const auto& member = topology.node(index); answers(&member)) {
      add_direct_guests(guests, member, view);
    }
  }
  std::erase_if(guests, [&](const Guest& each) {
    const auto* const node = view.find(each.server);
    return node == nullptr ? each.sought_until <= view.now : &topology.cluster_of(*node) == &cluster;
  });
  for (const auto& each : std::vector(guests)) {
    const auto* const node = view.find(each.server);
    if (node == nullptr) {
      continue;
    }
    auto& own = entry_of(guests, each.server);
    own.sought_until = {};
    own.stalled_since = node->master ? sys_seconds() : follow_stall(*node, own.stalled_since, view.now);
    if (node->master || !answers(node) || started_named_channel(*node->instance()) != nullptr) {
      own.stopped_since = {};
    } else if (own.stopped_since == sys_seconds() && own.role == Guest::Role::standby) {
      own.stopped_since = std::chrono::floor<seconds>(view.now);
    }
    const auto& site = topology.cluster_of(*node);
    if (!node->master || !record.has_guest(topology.node(site.root).key())) {
      for (const auto index : site.members) {
        entry_of(guests, topology.node(index).key()).role = each.role;
      }
    }
  }
  std::erase_if(guests, [&](const Guest& each) {
    const auto* const node = view.find(each.server);
    return node != nullptr &&
           guest_tag(*view.annotations, topology.node(topology.cluster_of(*node).root).key()) == false;
  });
  std::erase_if(record.members, [&](const InstanceKey& each) { return record.has_guest(each); });
}

std::vector<GuestStatus> guests_of(const ClusterRecord& record, const FleetView& view) {
  std::vector<GuestStatus> all;
  for (const auto& guest : record.guests) {
    const auto* const node = view.find(guest.server);
    if (node != nullptr && node->instance() != nullptr && !node->master &&
        !node->instance()->outside_channels.empty()) {
      all.push_back({.key = guest.server,
                     .source = node->instance()->outside_channels.front().source,
                     .is_standby = guest.role == Guest::Role::standby,
                     .is_replicating = replicating_channel(*node) != nullptr,
                     .lag = lag_behind_source(*node, guest.stalled_since, view.now)});
    }
  }
  return all;
}

const Node* writer_at_other_site(const ClusterRecord& record, const FleetView& view, SystemTime since) {
  for (const auto& guest : record.guests) {
    const auto* const node = probe_since(*view.topology, guest.server, since);
    if (!record.is_standby() && guest.role != Guest::Role::reader && answers(node) && !node->master &&
        !node->instance()->read_only) {
      return node;
    }
  }
  return nullptr;
}

ReadinessPoint other_writer_point(const Node& other, const Cluster& cluster, const FleetView& view) {
  const auto& site = view.topology->cluster_of(other);
  const auto independence =
      site.is_guest ? client_command("forget-cluster", site.name) : client_command("tag", other.key()) + " not-guest";
  return {ReadinessPoint::Severity::weakens, ReadinessPoint::Kind::other_site, view.topology->node(cluster.root).key(),
          format("{} takes writes at another site", other.key()),
          format("if that site has replaced this one, run {} {} --standby; if this one is to go on, make that site a "
                 "standby; if they are independent now, run {}",
                 client_command("set-source", cluster.alias), other.key(), independence)};
}

namespace {

// A replica that answers says nothing about its master, and a server that awaits its first probe may be the master.
bool is_standby_unreachable(const ClusterRecord& record, const FleetView& view) {
  bool has_standby = false;
  bool has_answer = false;
  for (const auto& guest : record.guests) {
    const auto* const node = guest.role == Guest::Role::standby ? view.find(guest.server) : nullptr;
    has_standby = has_standby || guest.role == Guest::Role::standby;
    if (node == nullptr) {
      continue;
    }
    const auto& top = view.topology->node(view.topology->cluster_of(*node).root);
    if (node->observation->check.last_checked == SystemTime() || (answers(node) && !answers(&top))) {
      return true;
    }
    has_answer = has_answer || answers(node);
  }
  return has_standby && !has_answer;
}

// A promotion stops the channel, reads this cluster's master two seconds later, and removes the channel. A channel that
// stays stopped has been stopped by an operator, and an old master of the standby has none.
const Node* standby_in_promotion(const ClusterRecord& record, const FleetView& view) {
  constexpr seconds longest_stop{6};
  const Node* without_channel = nullptr;
  bool has_channel = false;
  for (const auto& guest : record.guests) {
    const auto* const node = view.find(guest.server);
    if (guest.role != Guest::Role::standby || !answers(node) || node->instance()->is_replica()) {
      continue;
    }
    if (node->instance()->outside_channels.empty()) {
      without_channel = node;
      continue;
    }
    has_channel = true;
    if (started_named_channel(*node->instance()) == nullptr &&
        (guest.stopped_since == sys_seconds() || view.now < guest.stopped_since + longest_stop)) {
      return node;
    }
  }
  return has_channel ? nullptr : without_channel;
}

}  // namespace

std::optional<ReadinessPoint> other_site_blocker(const Node& master, const ClusterRecord& record, bool was_observed,
                                                 const FleetView& view) {
  const auto& check = master.observation->check;
  const bool is_closed = check.last_check_valid && master.instance()->read_only;
  const auto* const other = writer_at_other_site(record, view, SystemTime());
  if (other != nullptr && (is_closed || !was_observed || other->observation->writable_since > check.last_seen)) {
    auto point = other_writer_point(*other, view.topology->cluster_of(master), view);
    point.severity = ReadinessPoint::Severity::prevents;
    return point;
  }
  const auto blocker = [&](std::string problem, std::string_view remedy) {
    return ReadinessPoint{ReadinessPoint::Severity::prevents, ReadinessPoint::Kind::other_site, master.key(),
                          std::move(problem),
                          format("{}; if it takes no writes for certain, run {}", remedy,
                                 client_command(is_closed ? "set-writeable" : "recover", master.key()))};
  };
  if (const auto* const standby = is_closed ? standby_in_promotion(record, view) : nullptr) {
    return blocker(
        format("its standby {} has stopped or removed its channel, and may be being promoted", standby->key()),
        "see the status of the standby");
  }
  if (!was_observed && is_standby_unreachable(record, view)) {
    return blocker(
        "the master of its standby does not answer, and may have been promoted during an outage that no node saw",
        "start the standby");
  }
  return std::nullopt;
}

std::vector<InstanceKey> outdated_standby_probes(const ClusterRecord& record, const FleetView& view) {
  std::vector<InstanceKey> servers;
  for (const auto& guest : record.guests) {
    const auto* const node = view.find(guest.server);
    if (guest.role == Guest::Role::standby && answers(node) &&
        !node->observation->check.is_seen_since(view.now - seconds(1))) {
      servers.push_back(guest.server);
    }
  }
  return servers;
}

}  // namespace topology::supervisor
