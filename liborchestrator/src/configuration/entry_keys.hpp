// The keys that an entry of Clusters or Servers may have.
#pragma once

#include <span>
#include <string_view>

namespace orchestrator {

// A key that exists only in entries, with its row of docs/reference/configuration.md.
struct EntryKey {
  std::string_view name;
  std::string_view values;
  std::string_view meaning;
};

struct EntryKeys {
  std::span<const EntryKey> own;
  std::span<const std::string_view> general;  // the general keys that an entry may override
};

[[nodiscard]] EntryKeys keys_of_cluster_entry();
[[nodiscard]] EntryKeys keys_of_server_entry();

}  // namespace orchestrator
