// Connects as recoveries do.
#include "recovery/rejoin_options.hpp"

#include <utility>

#include "settings/recovery_policies.hpp"

namespace orchestrator {

topology::recovery::RejoinOptions rejoin_options(const Configuration& configuration) {
  auto recovery = recovery_options(configuration);
  topology::recovery::RejoinOptions options;
  options.connect_options = std::move(recovery.connect_options);
  options.connect_timeout = recovery.connect_timeout;
  options.credentials_query = configuration.attributes.replication_credentials_query;
  if (configuration.discovery.lower_replica_version_allowed) {
    options.older_replicas = topology::recovery::OlderReplicas::allowed;
  }
  return options;
}

topology::recovery::RejoinOptions expecting(topology::recovery::RejoinOptions options, KnownIdentities identities) {
  options.connect_options = [plain = std::move(options.connect_options),
                             known = std::move(identities)](const topology::InstanceKey& key) {
    auto connect = plain(key);
    if (const auto found = known.find(key); found != known.end()) {
      connect.expected_identity = found->second;
    }
    return connect;
  };
  return options;
}

}  // namespace orchestrator
