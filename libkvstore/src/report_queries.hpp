// What a publisher's report means for a reconciler.
#pragma once

#include <string>

#include "kvstore/master_publisher.hpp"

namespace kvstore {

// "" when there is none.
[[nodiscard]] inline std::string first_error(const StoreReport& report) {
  if (report.error) {
    return report.error->message();
  }
  for (const auto& cluster : report.clusters) {
    if (cluster.error) {
      return "cluster " + cluster.alias + ": " + cluster.error->message();
    }
  }
  return {};
}

[[nodiscard]] inline bool is_in_store(const ClusterReport& cluster) {
  return cluster.outcome == PublishOutcome::published || cluster.outcome == PublishOutcome::unchanged;
}

// An alias that cannot be a key does not become one by trying again.
[[nodiscard]] inline bool needs_retry(const ClusterReport& cluster) {
  if (cluster.error) {
    return cluster.error->code != make_error_code(Errc::invalid_argument);
  }
  return !cluster.kept_value && !is_in_store(cluster);
}

// A later write decides about it.
[[nodiscard]] inline bool is_overtaken(const ClusterReport& cluster) {
  return cluster.outcome == PublishOutcome::superseded && !cluster.kept_value;
}

}  // namespace kvstore
