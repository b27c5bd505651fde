// The source may be a proxy, a replica, or the end of a chain, so its channels are followed upward.
#include "operations/sites/other_site.hpp"

#include "core/outside_channels.hpp"
#include "recovery/transactions.hpp"

namespace topology::operations {

namespace {

namespace asio = boost::asio;

constexpr std::size_t longest_path = 16;

std::vector<std::string> log_files_of(const OwnSite& own) {
  std::vector<std::string> files;
  std::ranges::transform(own.members, std::back_inserter(files),
                         [](const auto* each) { return each->self_coordinates.file; });
  return files;
}

bool is_member(const SiteServer& server, const OwnSite& own) {
  return std::ranges::any_of(own.members, [&](const Instance* each) { return server.is(*each); });
}

// The server ids of two MariaDB sites may overlap, so the channel must also have the name that set-source gives.
bool leads_back(const SiteServer& server, const ReplicationChannel& channel, const OwnSite& own) {
  const auto is_its_source = [&](const Instance* member) {
    return channel.source_uuid.empty() ? member->server_id == channel.source_server_id
                                       : member->server_uuid == channel.source_uuid;
  };
  return channel.name == outside_channel_name &&
         (server.shows_channels
              ? std::ranges::any_of(own.members, is_its_source)
              : !is_started(channel.sql_thread) ||
                    std::ranges::count(own.readers, server.state.server_id, &SiteServer::Replica::server_id) > 0);
}

std::string reason_not_to_follow(const OtherSite& site) {
  const auto& top = site.master();
  if (!top.shows_channels) {
    return format("{} seems to be a replica, and no configured account may see its source; grant {} there", top.key(),
                  top.state.version.is_mariadb() ? "SLAVE MONITOR" : "REPLICATION CLIENT");
  }
  if (top.state.channels.size() > 1) {
    return format("{} has several sources", top.key());
  }
  return site.path.size() < longest_path ? "" : format("the sources of {} form a ring", site.source().key());
}

Done add_readers(const Operation& operation, InstanceKey member, OwnSite& own) {
  const auto server = co_await read_own_server(operation, std::move(member));
  if (server) {
    own.allows_named_channels = own.allows_named_channels && server->allows_named_channels;
    std::ranges::copy_if(server->replicas, std::back_inserter(own.readers), [&](const auto& replica) {
      return std::ranges::count(own.members, replica.server_id, &Instance::server_id) == 0;
    });
  }
  co_return Result<void>();
}

}  // namespace

asio::awaitable<OwnSite> read_own_site(const Operation& operation, const Server& master) {
  const auto& topology = *operation.topology;
  const auto top = topology.find(master.key());
  auto indexes = top ? topology.descendants(*top) : std::vector<NodeIndex>();
  indexes.insert(indexes.begin(), top ? 1 : 0, top.value_or(0));
  OwnSite own;
  std::vector<Done> readings;
  for (const auto index : indexes) {
    if (const auto& node = topology.node(index); node.instance() != nullptr) {
      own.members.push_back(node.instance());
      if (node.observation->check.last_check_valid) {
        readings.push_back(add_readers(operation, node.key(), own));
      }
    }
  }
  [[maybe_unused]] const auto done = co_await all_of(std::move(readings));
  co_return own;
}

asio::awaitable<Result<OtherSite>> read_other_site(const Operation& operation, const OwnSite& own, InstanceKey source) {
  const auto files = log_files_of(own);
  auto server = co_await read_site_server(operation, std::move(source), files);
  if (!server) {
    co_return server.error();
  }
  OtherSite site;
  site.path.push_back(std::move(*server));
  while (site.master().state.read_only && !site.master().state.channels.empty()) {
    const auto channel = site.master().state.channels.front();
    if (site.master().state.channels.size() == 1 && leads_back(site.master(), channel, own)) {
      site.reverse_channel = channel;
      break;
    }
    if (site.doubt = reason_not_to_follow(site); !site.doubt.empty()) {
      break;
    }
    auto name = channel.source.reattached();
    server = co_await read_site_server(operation, name, files);
    if (!server) {
      site.doubt = format("{} replicates from {}, which cannot be read ({})", site.master().key(), name,
                          text_of(server.error()));
      break;
    }
    if (is_member(*server, own)) {
      site.reverse_channel = channel;
      break;
    }
    site.path.push_back(std::move(*server));
  }
  co_return site;
}

bool OtherSite::has_one_of(std::span<const ServerIdentity> servers) const {
  return std::ranges::any_of(path, [&](const SiteServer& each) {
    return std::ranges::any_of(servers, [&](const ServerIdentity& server) { return each.is(server); });
  });
}

OtherSite as_other_site(const SiteState& standby) {
  const auto& reading = *standby.reading;
  SiteServer master{.hostname = reading.identity.hostname,
                    .data_directory = reading.identity.data_directory,
                    .has_gtids = reading.has_gtids,
                    .offers_tls = reading.offers_tls};
  auto& state = master.state;
  state.key = standby.master;
  state.version = parse_server_version(reading.version, "");
  state.server_id = reading.identity.server_id;
  state.server_uuid = reading.identity.server_uuid;
  state.read_only = !standby.takes_writes;
  state.executed = reading.executed;
  state.binlog_state = recovery::mariadb_position(reading.executed);
  state.received = reading.received;
  state.purged = reading.purged;
  ReplicationChannel channel;
  channel.io_thread = channel.sql_thread = standby.is_replicating ? ThreadState::running : ThreadState::stopped;
  channel.last_io_error = reading.channel_error;
  channel.behind_source = standby.lag;
  return {.path = {std::move(master)}, .reverse_channel = std::move(channel)};
}

asio::awaitable<std::vector<InstanceKey>> list_site(const Operation& operation, const OwnSite& own,
                                                    const OtherSite& other) {
  std::vector<InstanceKey> servers;
  std::set<InstanceKey> tried;
  const std::vector<std::string> no_files;
  for (const auto& each : other.path) {
    if (&each != &other.source() && tried.insert(each.key()).second) {
      servers.push_back(each.key());
    }
    for (const auto& replica : each.replicas) {
      if (!replica.key.is_valid() || std::ranges::count(own.members, replica.server_id, &Instance::server_id) > 0 ||
          !tried.insert(replica.key).second) {
        continue;
      }
      const auto server = co_await read_site_server(operation, replica.key, no_files);
      if (server && server->state.read_only && !has_only_named_channel(server->state)) {
        servers.push_back(replica.key);
      }
    }
  }
  co_return servers;
}

asio::awaitable<std::optional<InstanceKey>> find_own_standby(const Operation& operation, const OwnSite& own) {
  std::vector<InstanceKey> found;
  const auto files = log_files_of(own);
  for (const auto& reader : own.readers) {
    // A former source lists it until it next sends an event.
    if (reader.key.is_valid() && std::ranges::count(found, reader.key) == 0) {
      const auto server = co_await read_site_server(operation, reader.key, files);
      found.insert(found.end(), server && server->state.read_only && has_only_named_channel(server->state) ? 1 : 0,
                   reader.key);
    }
  }
  co_return found.size() == 1 ? std::optional(found.front()) : std::nullopt;
}

}  // namespace topology::operations
