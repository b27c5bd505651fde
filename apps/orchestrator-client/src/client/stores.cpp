// A line for each store, and its clusters below.
#include "client/stores.hpp"

#include <algorithm>

#include "client/json_access.hpp"
#include "topology/text.hpp"

namespace orchestrator::client {
namespace {

using StoreEntry = StoreSummary::Entry;

std::string key_label(const StoreEntry& entry) {
  if (!entry.is_former) return entry.cluster_alias;
  return entry.key + (entry.problem.empty() ? " (former key of " + entry.cluster_alias + ")" : "");
}

// "  shop: db1:3306, epoch 12, not in step: the master is db2:3306"
std::string stored_master_line(const StoreEntry& entry) {
  const std::string line = "  " + key_label(entry) + ": " + (entry.value.empty() ? "nothing" : entry.value) +
                           ", epoch " + std::to_string(entry.epoch);
  if (!entry.problem.empty()) return line + ", not in step: " + entry.problem;
  if (entry.is_in_sync) return line + ", in step";
  if (entry.expected.empty()) return line + ", not in step: no writable master answers";
  return line + ", not in step: " +
         (entry.expected == entry.value ? "a key below it differs" : "the master is " + entry.expected);
}

// "  replicas of shop: db2:3306,db3:3306, epoch 12, in step"
std::string stored_replicas_line(const StoreEntry& list) {
  const auto or_none = [](const std::string& text) { return text.empty() ? "none" : text; };
  return "  replicas of " + list.cluster_alias + ": " + or_none(list.value) + ", epoch " + std::to_string(list.epoch) +
         (list.is_in_sync ? ", in step" : ", not in step; healthy: " + or_none(list.expected));
}

}  // namespace

std::string store_lines(const std::vector<StoreSummary>& stores) {
  if (stores.empty()) {
    throw Stop{Failure{.message = "no key-value store is configured: set ConsulAddress, EtcdAddresses, ZkAddress, "
                                  "ProxySQLAdminAddress or PublishMasterProcesses",
                       .output = {},
                       .speaker = Speaker::server}};
  }
  std::string lines;
  bool all_in_sync = true;
  for (const auto& store : stores) {
    lines += escaped(store.name) + "\n";
    if (!store.error.empty())
      lines += (store.masters.empty() ? "  cannot be read: " : "  error: ") + escaped(store.error) + "\n";
    for (const auto& entry : store.masters) lines += escaped(stored_master_line(entry)) + "\n";
    for (const auto& list : store.replica_lists) lines += escaped(stored_replicas_line(list)) + "\n";
    if (!store.last_error.empty()) {
      lines += "  last error, " + topology::timestamp(store.last_error_at) + ": " + escaped(store.last_error) + "\n";
    }
    all_in_sync = all_in_sync && store.error.empty() && std::ranges::all_of(store.masters, &StoreEntry::is_in_sync) &&
                  std::ranges::all_of(store.replica_lists, &StoreEntry::is_in_sync);
  }
  return lines_or_stop(lines, all_in_sync);
}

std::string proxy_lines(const std::vector<ProxySummary>& proxies, bool lists_servers) {
  if (proxies.empty()) {
    throw Stop{Failure{.message = "no ProxySQL is configured: set ProxySQLAdminAddress", .speaker = Speaker::server}};
  }
  std::string lines;
  bool all_answer = true;
  for (const auto& proxy : proxies) {
    lines += escaped(proxy.address + ": " + (proxy.error.empty() ? "OK" : proxy.error)) + "\n";
    all_answer = all_answer && proxy.error.empty();
    for (const auto& server : proxy.servers) {
      if (!lists_servers) break;
      lines += "  hostgroup " + std::to_string(server.hostgroup) + ": " + key_text(server.key) + ", " +
               escaped(server.status) + ", weight " + std::to_string(server.weight) + "\n";
    }
  }
  return lines_or_stop(lines, all_answer);
}

}  // namespace orchestrator::client
