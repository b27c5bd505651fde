// ZooKeeper as a key-value store, over its C client.
#pragma once

#include <chrono>
#include <cstddef>
#include <memory>
#include <string>

#include "kvstore/error.hpp"
#include "kvstore/kv_store.hpp"

namespace kvstore {

// Who may do what with the nodes that are made; those that are there keep their lists.
enum class ZooKeeperAccess {
  open,          // everybody everything
  owner_writes,  // everybody reads, this user does the rest
  owner_only,    // nobody but this user
};

struct ZooKeeperOptions {
  // The ensemble: "host[:port]", separated by commas, port 2181; with "/path" at the end all keys are below it.
  std::string servers = "127.0.0.1:2181";
  std::string user{};  // of digest authentication; empty: none
  std::string password{};
  ZooKeeperAccess access = ZooKeeperAccess::open;  // anything else takes a user
  // When the servers forget a client that is silent. A frozen server is given up after two thirds of it.
  std::chrono::milliseconds session_timeout{4000};
  std::size_t max_transaction_bytes = 1'000'000;  // of keys and values; servers hang up on more than jute.maxbuffer
};

// A store whose keys are the nodes below "/" or the path given. A folder that has no value is a node with null data.
// Keeps one session, opened by the first call; one that expires or has no connection for a second is replaced. The
// client's threads are all named "zookeeper". Destroying the store does not wait for them.
// A folder that has been watched (up to 64 of them) is kept in memory, and listing it takes one round trip.
// A list leaves out the nodes below the folder that their ACLs make unreadable.
// Versions: a node that is removed and made anew by somebody else in the moment between looking and writing is not told
// from the old one.
// Errors here: addresses that cannot be ones; TLS, which this client does not have.
// Source: https://zookeeper.apache.org/doc/r3.8.0/zookeeperProgrammers.html and the client's zookeeper.h.
[[nodiscard]] Result<std::shared_ptr<KvStore>> make_zookeeper_store(ZooKeeperOptions options);

}  // namespace kvstore
