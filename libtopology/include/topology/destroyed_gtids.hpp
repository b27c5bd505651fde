// The GTIDs that a rebuild has removed from the server that issued them.
#pragma once

#include "topology/instance_key.hpp"
#include "topology/transaction_set.hpp"

namespace topology {

// A rebuilt server keeps its server_uuid and server_id, so it gives the same GTIDs to other transactions when it is the
// master again. Another server that has one of them may therefore have other data than its GTIDs suggest.
struct DestroyedGtids {
  InstanceKey origin{};
  TransactionSet gtids{};  // MariaDB: the first one of each domain
  // A probe has found them on the member. Without log_slave_updates, a MariaDB replica shows them only until its next
  // transaction from another server.
  bool was_seen = false;

  friend bool operator==(const DestroyedGtids&, const DestroyedGtids&) = default;
};

}  // namespace topology
