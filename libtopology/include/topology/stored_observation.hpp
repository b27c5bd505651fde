// The stored form of what discovery has observed, for the next start of the program.
#pragma once

#include <filesystem>
#include <memory>
#include <string>
#include <string_view>
#include <vector>

#include "topology/discovery.hpp"
#include "topology/error.hpp"
#include "topology/observation.hpp"

namespace topology {

// What is kept of an observation; how the checks went is not, as they are made anew after a start.
struct StoredObservation {
  std::shared_ptr<const Instance> instance;  // null when it was never measured
  std::vector<ProbeWarning> warnings;
  SystemTime not_receiving_since{};
  SystemTime writable_since{};
  InstanceKey left_master{};
};

// JSON of all measured fields, under names of its own: it is no part of the HTTP interface.
[[nodiscard]] std::string to_stored(const Observation& observation);

// Gives back what was written. A field that an older program did not write has its default, one that it does not know
// is left out. Errors: Errc::parse_error naming the field.
[[nodiscard]] Result<StoredObservation> from_stored(std::string_view text);

// JSON of Discovery::memory(), with the time at which each instance was last seen. It has no passwords.
[[nodiscard]] std::string memory_to_stored(const DiscoveryMemory& memory);
// Errors: Errc::parse_error.
[[nodiscard]] Result<DiscoveryMemory> memory_from_stored(std::string_view text);

// Replaces the file atomically, by way of FILE.new, and blocks until the data is on the disk. Errors: the operating
// system's, in std::generic_category(); the file is then unchanged.
[[nodiscard]] Result<void> save_memory(const std::filesystem::path& file, const DiscoveryMemory& memory);
// An empty memory if the file does not exist. Errors: the operating system's; Errc::parse_error.
[[nodiscard]] Result<DiscoveryMemory> load_memory(const std::filesystem::path& file);

}  // namespace topology
