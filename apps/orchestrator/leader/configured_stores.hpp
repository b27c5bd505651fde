// The key-value stores that a configuration names.
#pragma once

#include <cstddef>
#include <memory>
#include <string>
#include <vector>

#include "configuration/service_settings.hpp"
#include "kvstore/consul.hpp"

namespace orchestrator {

struct ConfiguredStore {
  std::shared_ptr<kvstore::KvStore> store;
  std::size_t max_keys_per_write = 0;
  std::shared_ptr<kvstore::ConsulDatacenters> datacenters{};  // set for Consul
  std::string kind{};                                         // KeyPlace::store
};

// Reads TLS files and connects to nothing. Errors: an address, account or TLS file that cannot be used.
[[nodiscard]] kvstore::Result<std::vector<ConfiguredStore>> configured_stores(const KvSettings& settings);

}  // namespace orchestrator
