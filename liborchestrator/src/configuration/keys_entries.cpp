// The lists of entries that change settings for some clusters or servers.
#include <fmt/format.h>

#include <algorithm>
#include <array>
#include <boost/json.hpp>
#include <iterator>

#include "configuration/entry_keys.hpp"
#include "configuration/field.hpp"
#include "topology/instance_key.hpp"

namespace orchestrator {
namespace {

constexpr auto own_cluster_keys = std::to_array<EntryKey>({
    {"Match", "cluster filter; required",
     "The clusters, written like an element of `RecoverMasterClusterFilters`, such as `alias=shop`."},
    {"Protect", "`true`, `false` (default)",
     "Recover the cluster automatically, until `unprotect`. This key counts in every entry that matches."},
    {"Durability", "`wait`, `lose`; default: not set",
     "With `wait`, a failover needs proof that no acknowledged commit is lost. With `lose`, the cluster prefers to "
     "take writes. See [Durability](../explanation/durability.md#choose-a-mode)."},
    {"WriteAloneAfterSeconds", "0 (default) to 86400",
     "How long a master without replicas waits before it [commits alone](../explanation/durability.md#writing-alone); "
     "0 is forever. The same entry must have `wait`."},
    {"AutoRebuild", "`true`, `\"rewind\"`, `false` (default)",
     "[Rebuild an old master](rewind.md#automatic-rebuilds) if its extra transactions were never acknowledged. "
     "`\"rewind\"` never copies data."},
    {"ClientAddresses", "list of `host:port`",
     "The addresses at which applications write. The leader [checks](../how-to/route.md#check-the-clients-path) that "
     "each leads to the master."},
});

constexpr auto general_cluster_keys = std::to_array<std::string_view>({
    "ClientCheckUser",
    "ClientCheckPassword",
    "ClientCheckCAFile",
    "AutoRejoinDeposedMaster",
    "RecoverNonWriteableMaster",
    "RestoreSettingsAfterRecovery",
    "StreamKeepHours",
    "RecoveryPeriodBlockSeconds",
    "MasterFailoverPatienceMilliseconds",
    "MaxLostTransactions",
    "FailMasterPromotionOnLagMinutes",
    "PreventCrossDataCenterMasterFailover",
    "PreventCrossRegionMasterFailover",
    "ReasonableReplicationLagSeconds",
    "ReasonableMaintenanceReplicationLagSeconds",
});

constexpr auto own_server_keys = std::to_array<EntryKey>({
    {"Match", "regular expression; required", "The servers, by `host:port`."},
    {"Protect", "object",
     "Makes the servers one protected cluster. The object has an `Alias`, a list of `Seeds` to discover, and any keys "
     "of an entry of `Clusters` except `Match`. An entry of `Clusters` that matches the cluster replaces those keys."},
});

constexpr auto general_server_keys = std::to_array<std::string_view>({
    "MySQLTopologyUser",
    "MySQLTopologyPassword",
    "ReplicationUser",
    "ReplicationPassword",
    "ReplicationCredentialsQuery",
    "MySQLTopologyUseMutualTLS",
    "MySQLTopologyUseMixedTLS",
    "MySQLTopologySSLSkipVerify",
    "MySQLTopologySSLCAFile",
    "MySQLTopologySSLCertFile",
    "MySQLTopologySSLPrivateKeyFile",
    "ReplicationLagQuery",
    "DetectClusterAliasQuery",
    "DetectClusterDomainQuery",
    "DetectInstanceAliasQuery",
    "DetectPromotionRuleQuery",
    "DetectDataCenterQuery",
    "DetectRegionQuery",
    "DetectPhysicalEnvironmentQuery",
    "DetectSemiSyncEnforcedQuery",
});

std::string read_general_key(std::string_view name, const boost::json::value& value, EntryKeys keys,
                             Overrides& overrides) {
  std::vector<std::string_view> allowed;
  std::ranges::transform(keys.own, std::back_inserter(allowed), &EntryKey::name);
  std::ranges::copy(keys.general, std::back_inserter(allowed));
  return overrides.read(name, value, allowed);
}

std::string read_addresses(std::string_view name, const boost::json::value& value, Strings& addresses) {
  const auto problem = Codec<Strings>::read(value, {}, addresses);
  const bool are_valid =
      std::ranges::all_of(addresses, [](const auto& each) { return topology::parse_instance_key(each).has_value(); });
  return problem.empty() && are_valid ? "" : fmt::format(R"({} must be a list such as ["host:3306"])", name);
}

std::string read_member(std::string_view name, const boost::json::value& value, ClusterEntry& entry) {
  if (name == "Protect") {
    entry.protects = value == true;
    return value.is_bool() ? "" : "Protect must be true or false";
  }
  if (name == "AutoRebuild") {
    entry.auto_rebuild = value == true;
    entry.auto_rewind = value == "rewind";
    return value.is_bool() || entry.auto_rewind ? "" : R"(AutoRebuild must be true or false, or "rewind")";
  }
  if (name == "WriteAloneAfterSeconds") {
    entry.write_alone_after = std::chrono::seconds(value.is_int64() ? value.get_int64() : -1);
    return topology::is_write_alone_delay(entry.write_alone_after)
               ? ""
               : "WriteAloneAfterSeconds must be a number from 0 (never) to 86400";
  }
  if (name == "Durability") {
    entry.durability = value == "wait" ? topology::Durability::wait : topology::Durability::lose;
    return value == "wait" || value == "lose" ? "" : R"(Durability must be "wait" or "lose")";
  }
  return name == "ClientAddresses" ? read_addresses(name, value, entry.client_addresses)
                                   : read_general_key(name, value, keys_of_cluster_entry(), entry.overrides);
}

std::string check_entry(const ClusterEntry& entry) {
  if (entry.write_alone_after.count() > 0 && entry.durability != topology::Durability::wait) {
    return R"(WriteAloneAfterSeconds needs "Durability": "wait" in the same entry)";
  }
  return entry.match.empty() ? R"(Match must be a cluster filter, such as "alias=shop")" : "";
}

void print_members(const ClusterEntry& entry, boost::json::object& object) {
  if (entry.durability != topology::Durability::undeclared) {
    object["Durability"] = entry.durability == topology::Durability::wait ? "wait" : "lose";
  }
  if (entry.write_alone_after.count() > 0) object["WriteAloneAfterSeconds"] = entry.write_alone_after.count();
  if (entry.protects) object["Protect"] = true;
  if (entry.auto_rebuild) object["AutoRebuild"] = true;
  if (entry.auto_rewind) object["AutoRebuild"] = "rewind";
  if (!entry.client_addresses.empty()) object["ClientAddresses"] = boost::json::value_from(entry.client_addresses);
}

std::string read_protection(const boost::json::value& value, ServerEntry& entry) {
  auto& cluster = entry.cluster.emplace();
  for (const auto& [name, member] : value.is_object() ? value.get_object() : boost::json::object()) {
    const auto problem = name == "Alias"   ? Codec<std::string>::read(member, {}, cluster.match)
                         : name == "Seeds" ? read_addresses(name, member, entry.seeds)
                                           : read_member(name, member, cluster);
    if (!problem.empty()) return "Protect: " + problem;
  }
  return cluster.match.empty() ? R"(Protect must be an object such as {"Alias": "pay", "Seeds": ["pay-1:3306"]})"
                               : check_entry(cluster);
}

std::string read_member(std::string_view name, const boost::json::value& value, ServerEntry& entry) {
  return name == "Protect" ? read_protection(value, entry)
                           : read_general_key(name, value, keys_of_server_entry(), entry.overrides);
}

std::string check_entry(const ServerEntry& entry) {
  for (const std::string account : {"MySQLTopology", "Replication"}) {
    if (entry.overrides.has(account + "User") && !entry.overrides.has(account + "Password")) {
      return fmt::format("{0}User needs a {0}Password in the same entry", account);
    }
  }
  const auto compiled = Pattern::compile(entry.match);
  return !entry.match.empty() && compiled.pattern ? "" : R"(Match must be a regular expression, such as "^pay-")";
}

void print_members(const ServerEntry& entry, boost::json::object& object) {
  if (!entry.cluster) return;
  auto& protection = object["Protect"].emplace_object();
  protection["Alias"] = entry.cluster->match;
  protection["Seeds"] = boost::json::value_from(entry.seeds);
  print_members(*entry.cluster, protection);
  entry.cluster->overrides.print(protection);
}

template <class Entry>
std::string read_entry(const boost::json::value& value, Entry& entry) {
  if (!value.is_object()) return R"(expected an object with the key "Match")";
  if (const auto* match = value.get_object().if_contains("Match"); match != nullptr && match->is_string()) {
    entry.match = std::string(match->get_string());
  }
  for (const auto& [name, member] : value.get_object()) {
    if (auto problem = name == "Match" ? "" : read_member(name, member, entry); !problem.empty()) return problem;
  }
  return check_entry(entry);
}

}  // namespace

EntryKeys keys_of_cluster_entry() {
  return {own_cluster_keys, general_cluster_keys};
}

EntryKeys keys_of_server_entry() {
  return {own_server_keys, general_server_keys};
}

template <class Entry>
  requires requires(Entry entry) { entry.overrides; }
struct Codec<std::vector<Entry>> {
  static constexpr std::string_view type = "list of entries";
  static constexpr Limits limits{};

  static std::string read(const boost::json::value& value, const Limits& /*allowed*/, std::vector<Entry>& target) {
    if (!value.is_array()) return R"(expected a list of objects with the key "Match")";
    std::vector<Entry> entries;
    for (const auto& each : value.get_array()) {
      auto& entry = entries.emplace_back();
      if (const auto problem = read_entry(each, entry); !problem.empty()) {
        return fmt::format("entry {}: {}{}", entries.size(), problem,
                           entry.match.empty()
                               ? ""
                               : " (Match " + boost::json::serialize(boost::json::string_view(entry.match)) + ")");
      }
    }
    target = std::move(entries);
    return {};
  }

  static void print(const std::vector<Entry>& entries, std::string& json) {
    boost::json::array list;
    for (const auto& entry : entries) {
      auto& object = list.emplace_back(boost::json::object()).get_object();
      object["Match"] = entry.match;
      print_members(entry, object);
      entry.overrides.print(object);
    }
    json += boost::json::serialize(list);
  }
};

Section key_table::entries_section() {
  static constexpr std::array keys{
      Key{"Clusters", field<&Configuration::recovery, &RecoverySettings::clusters>,
          "Settings by cluster, such as Protect, Durability and AutoRebuild. The first entry whose Match fits the "
          "cluster counts."},
      Key{"Servers", field<&Configuration::topology, &TopologyConnectionSettings::servers>,
          "Accounts, TLS and queries by server. The first entry whose Match fits the server counts."},
      Key{"ClientCheckUser", field<&Configuration::client_check, &ClientCheckSettings::user>,
          "Account for the check of ClientAddresses; it needs no privileges."},
      Key{"ClientCheckPassword", field<&Configuration::client_check, &ClientCheckSettings::password>,
          "Password of that account."},
      Key{"ClientCheckCAFile", field<&Configuration::client_check, &ClientCheckSettings::ca_file>,
          "CA file (PEM) for that check, which then uses TLS."}};
  return {"Settings by cluster and by server", keys};
}

}  // namespace orchestrator
