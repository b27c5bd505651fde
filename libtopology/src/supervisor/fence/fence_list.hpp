// The fence list: the old masters that must not take writes.
#pragma once

#include <boost/asio/awaitable.hpp>
#include <map>
#include <memory>
#include <optional>
#include <unordered_set>
#include <vector>

#include "policy/deposed_master.hpp"
#include "supervisor/fence/old_master_watch.hpp"
#include "topology/supervisor/policy.hpp"

namespace topology::supervisor {

// Within a second of answering again, an old master loses its client sessions and becomes read-only. The record of its
// cluster names it, so a new leader continues the fence. The fence ends when an operator makes the server writable, or
// when it replicates from its cluster again.
//
// Nothing is changed on servers that discovery has forgotten, or on another server at an old master's address. All
// servers are watched; beyond the sixty that were replaced last, attempts to connect are spaced further apart.
//
// Confined to one executor, which must run one handler at a time.
class FenceList : public std::enable_shared_from_this<FenceList> {
 public:
  // After start() it keeps itself alive until stop().
  explicit FenceList(Context& context) : context_(context), timer_(context.executor) {}

  // Reads the list from the state, once. False if the state cannot be read.
  [[nodiscard]] boost::asio::awaitable<bool> load();
  void start();
  void stop();
  // Adds the servers that replaced_by() names, at the promotion and again at the end of a recovery. Their watches start
  // at once.
  void add(const std::vector<DeposedMaster>& servers);
  // Adds a master whose takeover is not recorded yet. It counts as a rival, but the takeover keeps it read-only until
  // then.
  void add_demoted(const ClusterId& cluster, const InstanceKey& master, const InstanceKey& successor);
  // Ends the fence of a server that a recovery has given a place in its cluster.
  void remove(const InstanceKey& instance);
  // The same for a server that no recovery on record has made the master.
  void release(const InstanceKey& instance, const std::string& reason);
  // Call it when the server has rejoined or is released.
  void record_settlement(DeposedMaster server);
  void update_second_writers(const Topology& topology);
  // Null unless the server is fenced. The pointer is valid until the next suspension.
  [[nodiscard]] const DeposedMaster* find(const InstanceKey& instance) const;
  [[nodiscard]] std::vector<DeposedMaster> all() const;
  // Also the old masters that have rejoined or were released.
  [[nodiscard]] std::vector<DeposedMaster> with_settled() const;
  // all(), with what each of them needs.
  [[nodiscard]] std::vector<OldMaster> readings() const;
  // Has the server read again after a change, if it is on the list.
  void read_again(const InstanceKey& instance);
  // The server that has taken its place; nothing unless it is fenced.
  [[nodiscard]] std::optional<InstanceKey> successor_of(const InstanceKey& instance) const;
  // The successors of all fenced servers.
  [[nodiscard]] std::unordered_set<InstanceKey> successors(const Topology& topology) const;
  // At least `old` until the list has been loaded.
  [[nodiscard]] MasterRole role_of(const InstanceKey& server) const;
  // Why promoting one of its replicas would make a second master; "" unless it is an old master.
  [[nodiscard]] std::string reason_not_to_replace(const InstanceKey& master) const;

 private:
  using Watch = std::shared_ptr<OldMasterWatch>;

  static boost::asio::awaitable<void> run(std::shared_ptr<FenceList> self);
  void start_watches();
  void add_one(const DeposedMaster& server);
  void forget_second_writer(const InstanceKey& instance);
  [[nodiscard]] OldMasterWatch* watch_of(const InstanceKey& key) const;

  Context& context_;
  boost::asio::steady_timer timer_;
  std::vector<Watch> watches_;  // the server that was replaced last comes first
  std::map<InstanceKey, DeposedMaster> settled_;
  bool loaded_ = false;
};

}  // namespace topology::supervisor
