// A server outside a cluster from which the cluster's master replicates.
#pragma once

#include <optional>
#include <string>
#include <string_view>

#include "topology/instance_key.hpp"
#include "topology/mysql/change.hpp"
#include "topology/replication_channel.hpp"
#include "topology/transaction_set.hpp"

namespace topology {

// set-source gives this name to its channel, so that every group can see that the server heads another cluster.
inline constexpr std::string_view outside_channel_name = "outside";

// What set-source has declared. The account is not stored: it comes from the configuration of the source.
struct OutsideSource {
  InstanceKey server{};  // may be a proxy
  std::string channel{};
  ReplicationTls tls{};
  bool is_standby = false;  // the cluster takes no writes until it is promoted
  // The source has the transactions that this member wrote, so the member continues after them.
  InstanceKey former_master{};
  bool is_closing = false;  // the standby's master has not been seen read-only yet
  mysql::ChannelOptions options{};
  // The master's process on which the filters were last seen. A restart removes those that SQL has set.
  std::chrono::sys_seconds filters_process{};
  // The name that was asked for, if it leads nowhere until the other site is promoted. It then replaces `server`.
  InstanceKey next_server{};
  std::vector<InstanceKey> site{};           // the other servers that were seen at the source's site
  std::vector<std::uint32_t> domains{};      // MariaDB: those in which the source has logged transactions
  bool was_standby = false;                  // the other site has been seen as a standby of this cluster
  bool is_promoting = false;                 // promote has stopped the channel
  std::string defect{};                      // why the master needs a rebuild. It has no channel until then
  std::chrono::sys_seconds stalled_since{};  // when it was last current; zero while the channel replicates
  // The paired site was promoted while this one was the primary. The data has not been compared, so there is no
  // channel.
  bool is_replaced = false;
  bool is_drill = false;  // with is_promoting; see SitePair
  // SitePair::other_promotions when this site stopped taking writes. While that lasts, the other site has none of its
  // own.
  std::optional<std::uint64_t> closed_at_promotion{};
  // What the master of a standby had written itself when it began to replicate, or was last examined.
  InstanceKey own_writer{};
  TransactionSet own_writes{};

  friend bool operator==(const OutsideSource&, const OutsideSource&) = default;
};

}  // namespace topology
