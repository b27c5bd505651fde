// Remembers whose place another server has taken, for as long as the old master could be mistaken for the master.
#pragma once

#include <map>
#include <optional>

#include "topology/check_status.hpp"
#include "topology/instance_key.hpp"
#include "topology/topology.hpp"

namespace topology::supervisor {

struct Replacement {
  SystemTime at{};  // SystemTime::max() while the recovery runs
  InstanceKey successor{};
};

// Pure. An old master that comes back takes writes until it is fenced, and a replica that the recovery could not reach
// comes back with it: the two look like a cluster that is well.
class ReplacedMasters {
 public:
  // In the place of what is known of the old master.
  void add(const InstanceKey& master, Replacement replacement);
  void remove(const InstanceKey& master) { entries_.erase(master); }
  [[nodiscard]] bool contains(const InstanceKey& master) const { return entries_.contains(master); }
  // Drops those that are seen read-only or as replicas, and those that somebody has made the master again: others
  // replicate from them, and their successor does so too, or has not served for ten seconds meanwhile.
  void look_at(const Topology& topology);

 private:
  struct Entry {
    Replacement replacement;
    std::optional<SystemTime> serves_alone_since{};

    [[nodiscard]] bool is_over(const Topology& topology, const InstanceKey& master);
  };

  std::map<InstanceKey, Entry> entries_;
};

}  // namespace topology::supervisor
