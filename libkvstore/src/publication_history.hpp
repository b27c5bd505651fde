// Remembers what a reconciler has published to one store.
#pragma once

#include <chrono>
#include <optional>
#include <set>
#include <string>
#include <unordered_map>

#include "kvstore/master_layout.hpp"

namespace kvstore {

// Whether both give the same pairs.
[[nodiscard]] bool has_same_pairs(const ClusterMaster& one, const ClusterMaster& other);

// Tells a reconciler's own changes, which are written at once, from repairs of what another writer set, which are
// checked first and back off when they repeat. Pure; clusters are known by alias.
class PublicationHistory {
 public:
  using Instant = std::chrono::steady_clock::time_point;

  // A recovery or an operator has chosen this master: it replaces any value until the store has it.
  void force(const ClusterMaster& master);
  // Sets ClusterMaster::replaces to the values that may be replaced without a check.
  void guard(ClusterMaster& master) const;
  // The store has this master.
  void confirm(const ClusterMaster& master);

  [[nodiscard]] bool has_published(const std::string& alias) const;
  [[nodiscard]] bool has_published(const std::string& alias, const std::string& value) const;

  // The earliest time to check a repair of this value.
  [[nodiscard]] Instant next_repair(const std::string& alias, const std::string& value) const;
  // The value stays, because the server that it names is writable.
  void keep(const std::string& alias, const std::string& value, Instant now);
  // Counts a repair. True if repairs repeat, so that the next one is delayed.
  bool count_repair(const std::string& alias, Instant now);

 private:
  struct Entry {
    std::optional<ClusterMaster> latest;
    std::set<std::string> values;  // of all confirmed masters
    std::string forced_value;
    std::string kept_value;
    Instant kept_until{};
    unsigned repairs = 0;
    Instant backoff_until{};
  };
  [[nodiscard]] const Entry& find(const std::string& alias) const;

  std::unordered_map<std::string, Entry> entries_;
};

}  // namespace kvstore
