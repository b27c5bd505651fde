// Finds, creates and removes the channel by which a master replicates from outside its cluster.
#pragma once

#include "engine/write_terms.hpp"

namespace topology::operations {

// The replication account that is configured for the source.
[[nodiscard]] std::optional<mysql::Credentials> account_for(const InstanceKey& source, const Options& options);

// Takes an Instance or a ServerState. Null if it has no outside channel from that source.
[[nodiscard]] const ReplicationChannel* outside_channel(const auto& server, const InstanceKey& source,
                                                        const Options& options) {
  const auto found = std::ranges::find_if(server.outside_channels, [&](const ReplicationChannel& each) {
    return options.resolve(each.source) == options.resolve(source);
  });
  return found == server.outside_channels.end() ? nullptr : &*found;
}

// Null without a declaration, or without its channel.
[[nodiscard]] inline const ReplicationChannel* declared_channel(const Operation& operation, const Server& server) {
  const auto source = outside_source_of(operation, server);
  return source ? outside_channel(server.state, source->server, operation.options) : nullptr;
}

// Takes what a probe shows of the channel: its TLS settings, filters and delay.
void copy_settings(const ReplicationChannel& channel, OutsideSource& source);
// The same with the options that only a further reading shows. Errors: Refusal::privileges if some cannot be read.
[[nodiscard]] Done read_settings(Operation& operation, Server& master, ReplicationChannel channel,
                                 OutsideSource& source);

// A dry run stores nothing.
[[nodiscard]] Done store_declaration(Operation& operation, const Server& master, std::optional<OutsideSource> source);

// Creates or replaces the channel, and starts it. The semi-sync replica role ends first, or the source would count on
// this server.
[[nodiscard]] Changes outside_channel_changes(const ServerState& master, const OutsideSource& source,
                                              mysql::Credentials account,
                                              mysql::ThreadsAfterChange threads = mysql::ThreadsAfterChange::both);
// Replaces any channel from that source or with that name.
[[nodiscard]] Done create_outside_channel(Operation& operation, Server& master, OutsideSource source);
// Returns when the source has accepted the position of that channel.
[[nodiscard]] Done await_source(Operation& operation, Server& master, InstanceKey source);

// Both apply the relay log first, because the source may have purged those transactions.
[[nodiscard]] Done stop_outside_channel(Operation& operation, Server& server, ReplicationChannel channel);
[[nodiscard]] Done remove_outside_channel(Operation& operation, Server& server, ReplicationChannel channel);

}  // namespace topology::operations
