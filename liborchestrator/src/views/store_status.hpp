// What the key-value stores say of each cluster, beside what they should.
#pragma once

#include <chrono>
#include <cstdint>
#include <string>
#include <vector>

#include "topology/supervisor/readiness.hpp"

namespace orchestrator::api {

using topology::supervisor::StoreHealth;

struct StoredMaster {
  std::string alias{};   // the cluster's present one; that of the key if the cluster has been forgotten
  std::string value{};   // host:port; "" when the store has none
  std::string master{};  // what it should be; "" while no writable master answers
  std::uint64_t epoch = 0;
  bool is_in_step = false;  // all five keys
  std::string key{};        // the first of them
  bool is_former = false;   // from an earlier alias, name or prefix
  std::string problem{};    // with its remedy, if the key is not updated any more or clients are routed elsewhere
};

struct StoredReplicas {
  std::string alias{};
  std::string key{};
  std::string value{};    // host:port, separated by commas
  std::string healthy{};  // what it should be
  std::uint64_t epoch = 0;
  bool is_in_step = false;
};

struct StoreStatus {
  std::string store{};
  std::string error{};       // why it cannot be read or written now
  std::string last_error{};  // of a publication by this leader, also when later ones succeeded
  std::chrono::system_clock::time_point last_error_at{};
  std::vector<StoredMaster> clusters{};
  std::vector<StoredReplicas> replicas{};
};

// A key or Service through which clients find the master of a cluster.
struct PublishedEndpoint {
  topology::ClusterId cluster{};
  std::string store{};
  bool is_known = true;  // the store can be read
  std::string error{};   // why it may lead elsewhere; "" if it leads to the master alone
  std::string remedy{};  // "" if kv-status says more
};

// A row of ProxySQL's mysql_servers or runtime_mysql_servers.
struct ProxyServer {
  int hostgroup = 0;
  topology::InstanceKey key{};
  std::string status{};
  int weight = 1;
  std::string comment{};

  friend bool operator==(const ProxyServer&, const ProxyServer&) = default;
};

struct ProxyServers {
  std::string address{};
  std::string error{};
  std::vector<ProxyServer> servers{};  // at runtime
};

// What a load balancer asks of an instance.
enum class ServingRole { master, replica };

// What an operator no longer wants to be updated.
struct Retirement {
  enum class Kind { key, store };
  Kind kind = Kind::key;
  std::string name{};  // a key or a prefix; a Consul data center, or a kind of store such as "etcd"
};

}  // namespace orchestrator::api
