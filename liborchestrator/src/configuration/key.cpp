// Look-ups in the table of configuration keys.
#include "configuration/key.hpp"

#include <algorithm>
#include <array>
#include <unordered_map>

#include "orchestrator/detail/text.hpp"
#include "topology/detail/ascii.hpp"

namespace orchestrator {
namespace {

constexpr std::array<std::string_view, 25> deprecated = {
    "DatabaselessMode__experimental",
    "BufferBinlogEvents",
    "BinlogFileHistoryDays",
    "MaintenanceOwner",
    "ReadLongRunningQueries",
    "DiscoveryPollSeconds",
    "ActiveNodeExpireSeconds",
    "AuditPageSize",
    "SlaveStartPostWaitMilliseconds",
    "MySQLTopologyMaxPoolConnections",
    "MaintenancePurgeDays",
    "MaintenanceExpireMinutes",
    "HttpTimeoutSeconds",
    "AgentAutoDiscover",
    "PseudoGTIDCoordinatesHistoryHeuristicMinutes",
    "PseudoGTIDPreferIndependentMultiMatch",
    "MaxOutdatedKeysToShow",
    "StatusSimpleHealth",
    "RecoveryPollSeconds",
    "MySQLInterpolateParams",
    "RemoveForgottenClustersFromKV",
    "UnreachableMasterWithStaleSlavesProcesses",
    "RemoteSSHForMasterFailover",
    "RemoteSSHCommand",
    "RemoteSSHCommandUseSudo",
};

std::vector<Section> join_sections() {
  std::vector<Section> all;
  for (const auto& part :
       {key_table::service_sections(), key_table::security_sections(), key_table::topology_sections(),
        key_table::recovery_sections(), key_table::integration_sections()}) {
    all.insert(all.end(), part.begin(), part.end());
  }
  return all;
}

}  // namespace

const std::vector<Section>& configuration_sections() {
  static const std::vector<Section> sections = join_sections();
  return sections;
}

const Key* find_key(std::string_view name) {
  static const auto by_name = [] {
    std::unordered_map<std::string, const Key*> map;
    for (const Section& section : configuration_sections()) {
      for (const Key& key : section.keys) map.emplace(topology::lower_case(key.name), &key);
    }
    return map;
  }();
  const auto found = by_name.find(topology::lower_case(name));
  return found == by_name.end() ? nullptr : found->second;
}

std::span<const std::string_view> deprecated_keys() {
  return deprecated;
}

bool is_deprecated_key(std::string_view name) {
  const auto wanted = topology::lower_case(name);
  return std::any_of(deprecated.begin(), deprecated.end(),
                     [&](std::string_view known) { return topology::lower_case(known) == wanted; });
}

std::string_view nearest_key(std::string_view name) {
  constexpr std::size_t longest_name = 64;
  if (name.size() > longest_name) return {};
  const auto wanted = topology::lower_case(name);
  std::string_view nearest;
  std::size_t fewest = std::max<std::size_t>(2, name.size() / 3) + 1;
  for (const Section& section : configuration_sections()) {
    for (const Key& key : section.keys) {
      const auto distance = edit_distance(wanted, topology::lower_case(key.name));
      if (distance >= fewest) continue;
      fewest = distance;
      nearest = key.name;
    }
  }
  return nearest;
}

}  // namespace orchestrator
