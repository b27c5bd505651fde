// The channels by which a server replicates from outside its cluster.
#pragma once

#include <algorithm>
#include <iterator>
#include <utility>
#include <vector>

#include "topology/detail/outside_source.hpp"

namespace topology {

// These take an Instance or a ServerState.

[[nodiscard]] bool has_only_named_channel(const auto& server) {
  return server.channels.size() == 1 && server.channels.front().name == outside_channel_name;
}

[[nodiscard]] bool has_running_named_channel(const auto& server) {
  return std::ranges::any_of(server.outside_channels, [](const ReplicationChannel& each) {
    return each.name == outside_channel_name && each.is_replicating();
  });
}

// The other site takes a read-only server with such a channel for a standby. Null if it has none.
[[nodiscard]] const ReplicationChannel* started_named_channel(const auto& server) {
  const auto found = std::ranges::find_if(server.outside_channels, [](const ReplicationChannel& each) {
    return each.name == outside_channel_name && is_started(each.sql_thread);
  });
  return found == server.outside_channels.end() ? nullptr : &*found;
}

// Moves the selected channels to its outside_channels.
void set_apart(auto& server, const auto& is_outside) {
  for (auto& channel : std::exchange(server.channels, {})) {
    (is_outside(channel) ? server.outside_channels : server.channels).push_back(std::move(channel));
  }
}

[[nodiscard]] bool has_channels(const auto& server) {
  return !server.channels.empty() || !server.outside_channels.empty();
}

// Its channels, and then its outside channels.
[[nodiscard]] std::vector<ReplicationChannel> all_channels(const auto& server) {
  auto all = server.channels;
  std::ranges::copy(server.outside_channels, std::back_inserter(all));
  return all;
}

}  // namespace topology
