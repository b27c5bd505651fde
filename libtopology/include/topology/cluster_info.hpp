// The summary of a cluster that the legacy interface calls ClusterInfo.
#pragma once

#include <chrono>
#include <cstddef>
#include <cstdint>
#include <optional>
#include <string>

#include "topology/topology.hpp"

namespace topology {

struct ClusterInfo {
  ClusterId id;
  std::string name;
  std::string alias;
  std::string domain;
  std::size_t count_instances = 0;
  std::chrono::seconds heuristic_lag{0};
  // Follow from the recovery filters of the configuration, which the picture does not know; the caller sets them.
  bool has_automated_master_recovery = false;
  bool has_automated_intermediate_master_recovery = false;
  std::string pause{};  // see ClusterSettings
};

// What differs for one cluster. Each value replaces the member of the same name in the policies.
struct ClusterSettings {
  std::optional<std::uint64_t> acceptable_loss{};
  std::optional<bool> prevent_cross_data_center{};
  std::optional<bool> prevent_cross_region{};
  std::optional<std::chrono::minutes> fail_on_lag{};
  std::optional<std::chrono::seconds> reasonable_lag{};  // for the states of its members
  std::optional<std::chrono::seconds> catch_up_timeout{};
  std::optional<std::chrono::seconds> recovery_block{};
  std::optional<bool> auto_rejoin_deposed_master{};
  std::optional<bool> recover_non_writeable_master{};
  std::optional<bool> restores_settings{};
  std::string pause{};  // why nothing is recovered or repaired automatically now; "" if that is not so
  // Under Durability::wait: how long a master waits without replicas before it commits alone; zero for ever.
  std::chrono::seconds write_alone_after{0};
  std::optional<std::chrono::hours> keeps_logs_for{};
};

[[nodiscard]] ClusterInfo cluster_info(const Topology& topology, const Cluster& cluster);

// The largest known lag of the cluster's replicas; zero when none is known.
[[nodiscard]] std::chrono::seconds heuristic_lag(const Topology& topology, const Cluster& cluster);

}  // namespace topology
