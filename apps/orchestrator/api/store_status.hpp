// What the key-value stores say of each cluster, beside what they should.
#pragma once

#include <chrono>
#include <cstdint>
#include <string>
#include <vector>

namespace orchestrator::api {

struct StoredMaster {
  std::string alias{};
  std::string value{};   // host:port; "" when the store has none
  std::string master{};  // what it should be; "" while no writable master answers
  std::uint64_t epoch = 0;
  bool is_in_step = false;  // all five keys
};

struct StoreStatus {
  std::string store{};
  std::string error{};       // why it cannot be read now; there are no clusters then
  std::string last_error{};  // of a publication by this leader, also when later ones succeeded
  std::chrono::system_clock::time_point last_error_at{};
  std::vector<StoredMaster> clusters{};
};

// The result of the leader's latest calls to a store.
struct StoreHealth {
  std::string store{};
  bool is_reachable = true;  // it can be read, and has not said that it refuses writes
  bool is_in_sync = true;    // reachable, and every key names its cluster's live master
  std::string error{};       // why it is not in sync
  std::string last_error{};  // also when later calls succeeded
  std::chrono::system_clock::time_point last_error_at{};
};

}  // namespace orchestrator::api
