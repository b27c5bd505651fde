// The lists of entries that change settings for some clusters or servers.
#include <fmt/format.h>

#include <array>
#include <boost/json.hpp>

#include "configuration/field.hpp"
#include "topology/instance_key.hpp"

namespace orchestrator {
namespace {

constexpr auto cluster_entry_keys = std::to_array<std::string_view>({"Match",
                                                                     "Protect",
                                                                     "Durability",
                                                                     "WriteAloneAfterSeconds",
                                                                     "AutoRebuild",
                                                                     "ClientAddresses",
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
                                                                     "ReasonableMaintenanceReplicationLagSeconds"});

constexpr auto server_entry_keys = std::to_array<std::string_view>({"Match",
                                                                    "Protect",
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
                                                                    "DetectSemiSyncEnforcedQuery"});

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
                                   : entry.overrides.read(name, value, cluster_entry_keys);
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
  return name == "Protect" ? read_protection(value, entry) : entry.overrides.read(name, value, server_entry_keys);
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
          "Settings by cluster; the first entry that matches counts. Match is written like an element "
          "of RecoverMasterClusterFilters. With Protect true, the cluster is recovered automatically until unprotect. "
          "Durability is wait (a failover needs proof that no "
          "acknowledged commit is lost) or lose (it prefers a writer). "
          "Under wait, a master without replicas commits alone after WriteAloneAfterSeconds, if that is set. "
          "With AutoRebuild true, an old "
          "master is rebuilt if no client was told of its extra transactions; with rewind, only if that needs no "
          "copy. ClientAddresses lists where "
          "applications write; the leader checks that each leads to the master. An entry may also set some general "
          "keys; see the guide to several clusters."},
      Key{"Servers", field<&Configuration::topology, &TopologyConnectionSettings::servers>,
          "Accounts, TLS and queries by server; the first entry whose Match, a regular expression, is found in "
          "host:port counts."},
      Key{"ClientCheckUser", field<&Configuration::client_check, &ClientCheckSettings::user>,
          "Account for the check of ClientAddresses; it needs no privileges."},
      Key{"ClientCheckPassword", field<&Configuration::client_check, &ClientCheckSettings::password>,
          "Its password; may be ${NAME} or ${file:PATH}."},
      Key{"ClientCheckCAFile", field<&Configuration::client_check, &ClientCheckSettings::ca_file>,
          "Makes that check use TLS, and accept only certificates from these authorities (PEM)."}};
  return {"Settings by cluster and by server", keys};
}

}  // namespace orchestrator
