// Which keys tell clients who the master of a cluster is.
#pragma once

#include <cstdint>
#include <optional>
#include <span>
#include <string>
#include <string_view>
#include <vector>

#include "kvstore/transaction.hpp"

namespace kvstore {

// A cluster and its master, as clients shall see them. The addresses may be empty when they are not known.
struct ClusterMaster {
  std::string alias{};
  std::string hostname{};  // a name or an address; an IPv6 address without brackets
  std::uint16_t port = 0;
  std::string ipv4{};
  std::string ipv6{};
  // When it was decided that this is the master: later decisions have higher numbers. 0: not told.
  std::uint64_t epoch = 0;
  // If set, the cluster's keys are changed only while its first key has one of these values ("" for a missing key).
  // Otherwise the cluster fails with Errc::conflict and ClusterReport::kept_value.
  std::optional<std::vector<std::string>> replaces{};
  friend bool operator==(const ClusterMaster&, const ClusterMaster&) = default;
};

// The prefix as it stands in front of an alias: exactly one '/' at the end ("mysql/master" and "mysql/master///" both
// give "mysql/master/"; an empty one gives "/").
[[nodiscard]] std::string master_key_prefix(std::string_view configured);

// The first key of a cluster. With an empty prefix or "/" it is the alias alone, because no key begins with a slash.
[[nodiscard]] std::string master_key(std::string_view prefix, std::string_view alias);

// The pairs of one cluster, in this order, with P the prefix and A the alias:
//   PA = host:port, PA/hostname, PA/port, PA/ipv4, PA/ipv6
// None for an empty alias. An IPv6 address stands in brackets before the port.
[[nodiscard]] std::vector<KeyValue> master_pairs(std::string_view prefix, const ClusterMaster& master);

// Where the epoch of a cluster is kept in a store without flags: outside of the prefix, so that whoever lists that
// finds only the pairs above. In a store with flags it is the flags of PA.
[[nodiscard]] std::string epoch_key(std::string_view prefix, std::string_view alias);

// Why these pairs cannot be published (no host, no port, a key no store takes), or nothing.
[[nodiscard]] Result<void> check_master(std::string_view prefix, const ClusterMaster& master);

// The transaction that turns what was observed into `wanted`: writes for the pairs that differ, checks for the others,
// all of them guarded by the versions observed. Empty when nothing differs. `observed` is ordered by key; entries of
// other keys are ignored.
[[nodiscard]] Transaction changes(std::span<const KeyValue> wanted, std::span<const Entry> observed);

}  // namespace kvstore
