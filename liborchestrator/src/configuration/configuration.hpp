// The server's configuration as one plain value.
#pragma once

#include <memory>
#include <string>
#include <string_view>

#include "configuration/recovery_settings.hpp"
#include "configuration/service_settings.hpp"
#include "configuration/topology_settings.hpp"

namespace orchestrator {

struct NodePorts;

// A value-initialised Configuration holds the defaults and is usable: the server runs without any file. Parts are
// handed to the components that need them; nothing reads a configuration from a global.
struct Configuration {
  GeneralSettings general;
  HttpSettings http;
  ApiTlsSettings api_tls;
  AuthenticationSettings authentication;
  BackendSettings backend;
  TopologyConnectionSettings topology;
  DiscoverySettings discovery;
  HostnameSettings hostnames;
  AttributeSettings attributes;
  MaintenanceSettings maintenance;
  RecoverySettings recovery;
  HookSettings hooks;
  RaftSettings raft;
  KvSettings kv;
  ProxySqlSettings proxysql;
  PseudoGtidSettings pseudo_gtid;
  GraphiteSettings graphite;
  AgentSettings agents;
  ClientCheckSettings client_check;
  std::shared_ptr<const NodePorts> ports;  // of an embedded node; may be null
  std::string file;                        // the absolute path, if exactly one regular file was read
};

// Every key with its value as a JSON object, in the order of the reference page; secrets are redacted.
[[nodiscard]] std::string dump_configuration(const Configuration& configuration);

}  // namespace orchestrator
