// Lets tests speak to MySQL 5.7 and 8.0 in the terms of MySQL 8.4.
#include "sandbox/old_terms.hpp"

#include <array>
#include <span>

namespace sandbox {
namespace {

struct Renaming {
  std::string_view from;
  std::string_view to;
};

// "Changes in MySQL 8.2.0" in the release notes.
constexpr std::array terms_before_8_2{Renaming{"SHOW BINARY LOG STATUS", "SHOW MASTER STATUS"},
                                      Renaming{"RESET BINARY LOGS AND GTIDS", "RESET MASTER"}};

// Renamed in 8.0.22 to 8.0.26. Replaced in this order.
constexpr std::array terms_of_5_7{
    Renaming{", GET_SOURCE_PUBLIC_KEY=1", ""},
    Renaming{"CHANGE REPLICATION SOURCE", "CHANGE MASTER"},
    Renaming{"SOURCE_", "MASTER_"},
    Renaming{"SHOW REPLICAS", "SHOW SLAVE HOSTS"},
    Renaming{"SHOW REPLICA ", "SHOW SLAVE "},
    Renaming{"START REPLICA", "START SLAVE"},
    Renaming{"STOP REPLICA", "STOP SLAVE"},
    Renaming{"RESET REPLICA", "RESET SLAVE"},
    Renaming{"sync_source", "sync_master"},
    Renaming{"sync_replica", "sync_slave"},
    Renaming{"sync-source", "sync-master"},
    Renaming{"sync-replica", "sync-slave"},
    Renaming{"wait_for_replica_count", "wait_for_slave_count"},
    Renaming{"wait_no_replica", "wait_no_slave"},
    Renaming{"wait-for-replica-count", "wait-for-slave-count"},
    Renaming{"replica_parallel", "slave_parallel"},
    Renaming{"replica-parallel", "slave-parallel"},
    Renaming{"replica_net_timeout", "slave_net_timeout"},
    Renaming{"replica-net-timeout", "slave-net-timeout"},
    Renaming{"skip-replica-start", "skip-slave-start"},
    Renaming{"log-replica-updates", "log-slave-updates"},
};

constexpr std::array columns_of_5_7{Renaming{"Master", "Source"}, Renaming{"Slave", "Replica"}};

bool is_5_7(std::string_view version) {
  return version.starts_with("5.7.");
}

void rename_all(std::string& text, std::span<const Renaming> renamings) {
  for (const auto& [from, to] : renamings) {
    for (auto at = text.find(from); at != std::string::npos; at = text.find(from, at + to.size())) {
      text.replace(at, from.size(), to);
    }
  }
}

}  // namespace

std::string in_terms_of(std::string_view version, std::string text) {
  if (is_5_7(version) || version.starts_with("8.0.")) rename_all(text, terms_before_8_2);
  if (is_5_7(version)) rename_all(text, terms_of_5_7);
  return text;
}

ResultSet in_current_terms(std::string_view version, ResultSet result) {
  if (!is_5_7(version)) return result;
  for (auto& column : result.columns) rename_all(column, columns_of_5_7);
  return result;
}

}  // namespace sandbox
