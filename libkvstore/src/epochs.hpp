// Keeps with each cluster's keys when its master was decided.
#pragma once

#include <algorithm>
#include <cstdint>
#include <map>
#include <mutex>
#include <span>
#include <string>
#include <string_view>
#include <utility>

#include "kvstore/master_layout.hpp"

namespace kvstore {

// The entry of this key, or null. `ordered` is ordered by key.
[[nodiscard]] const Entry* find_entry(std::span<const Entry> ordered, std::string_view key);

// 0 if there is none, or a number that no epoch can be.
[[nodiscard]] std::uint64_t stored_epoch(std::string_view main_key, std::string_view epoch_key, bool keeps_flags,
                                         std::span<const Entry> observed);

// Fails if one of these pairs is no longer as it was observed; all of them were.
[[nodiscard]] Transaction checks(std::span<const KeyValue> pairs, std::span<const Entry> observed);

struct NewEpoch {
  std::string_view main_key;
  std::string_view epoch_key;
  bool keeps_flags;
  std::uint64_t epoch;
};
// Adds the epoch to a transaction that writes or checks the cluster's keys.
void set_epoch(Transaction& transaction, const NewEpoch& wanted, std::span<const Entry> observed);

// The epochs of one publisher's own writes, by store and cluster. Thread-safe.
class EpochRecord {
 public:
  struct Latest {
    std::uint64_t decided = 0;  // ClusterMaster::epoch
    std::uint64_t written = 0;  // higher than that if the store was ahead
  };
  // Zeros for a cluster that it has not written: what others are about to write there could still go through.
  [[nodiscard]] Latest latest(std::string_view store, const std::string& alias) const {
    const std::scoped_lock lock(mutex_);
    const auto found = latest_.find({std::string(store), alias});
    return found == latest_.end() ? Latest{} : found->second;
  }
  void record(std::string_view store, const std::string& alias, Latest epochs) {
    const std::scoped_lock lock(mutex_);
    auto& latest = latest_[{std::string(store), alias}];
    latest = {std::max(latest.decided, epochs.decided), std::max(latest.written, epochs.written)};
  }

 private:
  mutable std::mutex mutex_;
  std::map<std::pair<std::string, std::string>, Latest> latest_;
};

}  // namespace kvstore
