// The options of the channel that a successor forgets, kept in the recovery's journal for the old master's rejoin.
#pragma once

#include <span>

#include "topology/mysql/change.hpp"
#include "topology/recovery/journal.hpp"

namespace topology::recovery {

[[nodiscard]] JournalEntry forgotten_channel_entry(const InstanceKey& successor, const mysql::ChannelOptions& options);
// Empty options when the journal has none.
[[nodiscard]] mysql::ChannelOptions read_forgotten_channel(std::span<const JournalEntry> entries);

}  // namespace topology::recovery
