// Writes and reads the memory of a discovery.
#include <unistd.h>

#include <cerrno>
#include <cstdio>
#include <fstream>
#include <memory>
#include <utility>

#include "core/stored_json.hpp"
#include "net/try.hpp"
#include "topology/stored_observation.hpp"

namespace topology {
namespace {

template <class Key, class Value>
using Pairs = std::vector<std::pair<Key, Value>>;

struct RememberedInstance {
  InstanceKey key;
  SystemTime last_seen{};
  std::string observation;  // see to_stored()
};

struct RememberedFleet {
  int version = 0;
  std::vector<RememberedInstance> instances{};
  Pairs<InstanceKey, ClusterId> cluster_ids{};
  Pairs<ClusterId, std::string> aliases{};
  Pairs<ClusterId, std::string> domains{};
  Pairs<ClusterId, std::string> alias_overrides{};
  Pairs<ClusterId, InstanceKey> masters{};
  std::vector<InstanceKey> unreachable{};
};

// These names are a stored format: only add to them.
BOOST_DESCRIBE_STRUCT(RememberedInstance, (), (key, last_seen, observation))
BOOST_DESCRIBE_STRUCT(RememberedFleet, (),
                      (version, instances, cluster_ids, aliases, domains, alias_overrides, masters, unreachable))

constexpr int memory_version = 1;

Error file_error(const std::filesystem::path& file) {
  return {std::error_code(errno, std::generic_category()), file.string()};
}

}  // namespace

std::string memory_to_stored(const DiscoveryMemory& memory) {
  RememberedFleet fleet{.version = memory_version};
  for (const auto& observation : memory.observations) {
    fleet.instances.push_back({observation.key, observation.check.last_seen, to_stored(observation)});
  }
  fleet.cluster_ids.assign(memory.cluster_ids.begin(), memory.cluster_ids.end());
  fleet.aliases.assign(memory.aliases.begin(), memory.aliases.end());
  fleet.domains.assign(memory.domains.begin(), memory.domains.end());
  fleet.alias_overrides.assign(memory.alias_overrides.begin(), memory.alias_overrides.end());
  fleet.masters.assign(memory.masters.begin(), memory.masters.end());
  fleet.unreachable = memory.unreachable;
  return stored::to_text(fleet);
}

Result<DiscoveryMemory> memory_from_stored(std::string_view text) {
  TRY_ASSIGN(const auto fleet, stored::from_text<RememberedFleet>(text));
  if (fleet.version != memory_version) {
    return make_error(Errc::parse_error, "it is not a stored topology of version " + std::to_string(memory_version));
  }
  DiscoveryMemory memory;
  for (const auto& instance : fleet.instances) {
    auto seen = from_stored(instance.observation);
    if (!seen) {
      return make_error(Errc::parse_error, instance.key.to_string() + ": " + seen.error().context);
    }
    auto& observation = memory.observations.emplace_back();
    observation.key = instance.key;
    observation.instance = std::move(seen->instance);
    observation.warnings = std::move(seen->warnings);
    observation.not_receiving_since = seen->not_receiving_since;
    observation.writable_since = seen->writable_since;
    observation.left_master = seen->left_master;
    observation.check.last_seen = instance.last_seen;
    observation.check.error = "not probed since the start";
  }
  memory.cluster_ids.insert(fleet.cluster_ids.begin(), fleet.cluster_ids.end());
  memory.aliases.insert(fleet.aliases.begin(), fleet.aliases.end());
  memory.domains.insert(fleet.domains.begin(), fleet.domains.end());
  memory.alias_overrides.insert(fleet.alias_overrides.begin(), fleet.alias_overrides.end());
  memory.masters.insert(fleet.masters.begin(), fleet.masters.end());
  memory.unreachable = fleet.unreachable;
  return memory;
}

Result<void> save_memory(const std::filesystem::path& file, const DiscoveryMemory& memory) {
  const auto text = memory_to_stored(memory);
  const auto temporary = file.string() + ".new";
  const auto close = [](std::FILE* stream) { static_cast<void>(std::fclose(stream)); };
  const std::unique_ptr<std::FILE, decltype(close)> out(std::fopen(temporary.c_str(), "we"), close);
  if (!out || std::fwrite(text.data(), 1, text.size(), out.get()) != text.size() || std::fflush(out.get()) != 0 ||
      ::fdatasync(::fileno(out.get())) != 0) {
    return file_error(temporary);
  }
  if (std::rename(temporary.c_str(), file.c_str()) != 0) {
    return file_error(file);
  }
  return {};
}

Result<DiscoveryMemory> load_memory(const std::filesystem::path& file) {
  std::ifstream in(file);
  if (!in) {
    return errno == ENOENT ? Result<DiscoveryMemory>(DiscoveryMemory()) : file_error(file);
  }
  std::string text;
  std::getline(in, text, '\0');
  if (in.bad()) {
    return file_error(file);
  }
  auto memory = memory_from_stored(text);
  if (!memory) {
    return make_error(Errc::parse_error, file.string() + ": " + memory.error().context);
  }
  return memory;
}

}  // namespace topology
