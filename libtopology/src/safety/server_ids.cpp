// See the header.
#include "safety/server_ids.hpp"

#include <algorithm>

#include "core/message_text.hpp"
#include "topology/instance.hpp"
#include "topology/server_identity.hpp"

namespace topology::safety {

namespace {

// A multi-source replica may ignore on one channel what it gets on another.
bool ignores(const std::vector<ReplicationChannel>& channels, std::uint32_t server_id) {
  return !channels.empty() && std::ranges::all_of(channels, [&](const ReplicationChannel& channel) {
    return std::ranges::count(channel.ignored_server_ids, server_id) > 0;
  });
}

bool skips_domain(const std::vector<ReplicationChannel>& channels, std::uint32_t domain) {
  return !channels.empty() && std::ranges::all_of(channels, [&](const ReplicationChannel& channel) {
    return std::ranges::count(channel.ignored_domain_ids, domain) > 0 ||
           (!channel.do_domain_ids.empty() && std::ranges::count(channel.do_domain_ids, domain) == 0);
  });
}

// A replica that skips the master's domain too does so on purpose. Both servers may be null.
bool would_skip_domain(const std::vector<ReplicationChannel>& channels, const Instance* successor,
                       const Instance* master) {
  return successor != nullptr && master != nullptr && skips_domain(channels, successor->gtid_domain_id) &&
         !skips_domain(channels, master->gtid_domain_id);
}

// One server may be known under two names.
bool is_in_conflict(const Instance& other, const Instance& server) {
  if (other.server_id == server.server_id) {
    return server.server_id != 0 && !is_same_server(identity_of(other), identity_of(server));
  }
  return (!server.server_uuid.empty() && other.server_uuid == server.server_uuid) ||
         ignores(other.channels, server.server_id) || skips_domain(other.channels, server.gtid_domain_id);
}

}  // namespace

// A server that does not answer may have been replaced by the one that now has its server_id.
std::vector<std::shared_ptr<const Instance>> id_conflicts_of(const Topology& topology, const InstanceKey& server,
                                                             const InstanceKey* source) {
  std::vector<std::shared_ptr<const Instance>> conflicts;
  const auto index = topology.find(server);
  const auto* const own = index ? topology.node(*index).instance() : nullptr;
  if (own == nullptr) {
    return conflicts;
  }
  const auto neighbor = source == nullptr ? *index : topology.find(*source).value_or(*index);
  for (const auto member : topology.cluster_of(topology.node(neighbor)).members) {
    const auto& seen = *topology.node(member).observation;
    if (member != *index && seen.check.last_check_valid && seen.instance != nullptr &&
        is_in_conflict(*seen.instance, *own) &&
        std::ranges::any_of(seen.instance->channels, [](const auto& each) { return is_started(each.io_thread); })) {
      conflicts.push_back(seen.instance);
    }
  }
  return conflicts;
}

void add_ignoring_replicas(const Contender& server, const Instance* master, Objections& found) {
  const auto id = server.state.server_id;
  for (const auto& other : server.id_conflicts) {
    if (other->server_id == id || ignores(other->channels, id)) {
      found.push_back({Refusal::replica_left_behind,
                       format("its writes would be skipped by {}, which has server_id {} {}", other->key, id,
                              other->server_id == id ? "too" : "in IGNORE_SERVER_IDS"),
                       Weight::risk});
    } else if (would_skip_domain(other->channels, server.instance.get(), master)) {
      found.push_back({Refusal::replica_left_behind,
                       format("its writes would be skipped by {}, which filters out its gtid_domain_id {}", other->key,
                              server.instance->gtid_domain_id),
                       Weight::risk});
    }
  }
}

void add_id_conflicts(const Contender& replica, const Contender& source, const SourceFacts& facts, Objections& found) {
  const auto add = [&](std::string reason) { found.push_back({Refusal::same_server_id, std::move(reason)}); };
  const auto& own = replica.state;
  const auto& next = source.state;
  if ((own.server_id != 0 && own.server_id == next.server_id) ||
      (!own.server_uuid.empty() && own.server_uuid == next.server_uuid)) {
    add(format("has the same server_id or server_uuid as {}", next.key));
  }
  const bool is_promoted = facts.role == SourceRole::future_master;
  if (is_promoted && ignores(own.channels, next.server_id)) {
    add(format("has the server_id of {} in IGNORE_SERVER_IDS", next.key));
  }
  if (is_promoted && would_skip_domain(own.channels, source.instance.get(), facts.former_source)) {
    found.push_back({Refusal::replication_filters, format("would skip all writes of {}, whose gtid_domain_id is {}",
                                                          next.key, source.instance->gtid_domain_id)});
  }
  const auto is_from_source = [&](const ReplicationChannel& each) { return each.source_server_id == next.server_id; };
  const bool is_mariadb = own.version.is_mariadb();
  for (const auto& other : replica.id_conflicts) {
    if ((is_mariadb ? other->server_id == own.server_id : other->server_uuid == own.server_uuid) &&
        std::ranges::any_of(other->channels, is_from_source)) {
      add(format("has the same {} as {}, which replicates from {}; they would disconnect each other",
                 is_mariadb ? "server_id" : "server_uuid", other->key, next.key));
    }
  }
}

}  // namespace topology::safety
