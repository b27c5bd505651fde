// A model of replicating servers, for dry runs and tests.
#pragma once

#include <cstdint>
#include <functional>
#include <map>
#include <optional>
#include <set>
#include <string>

#include "topology/error.hpp"
#include "topology/mysql/change.hpp"
#include "topology/mysql/result_set.hpp"

namespace topology::mysql {

// Put it into ConnectOptions::model, and a ServerControl changes it instead of the server. A server that it does not
// have yet is read when it is first connected to, and keeps answering the questions that changes do not affect.
// Replication takes no time unless it was seen to be stuck, and no client writes. Confined to one executor.
class ServerModel {
 public:
  struct Server {
    ServerState state{};
    BinlogCoordinates log_position{};
    bool is_real = false;
    // Refuses connections. Receivers that were running get all that it has, as those of a healthy cluster would. If it
    // has no state, they stay as they are.
    bool is_dead = false;
    std::map<std::string, ResultSet> answers{};  // unless it is real: the rows of statements; others give none
    std::set<std::uint64_t> sessions{};
    std::uint64_t lock_holder = 0;  // the session of LockCommits
    // The channels of a real server that could not connect when it was read, and in the model cannot either.
    std::map<std::string, ReplicationChannel> disconnected{};
    // The channel whose applier was behind when the real server was read. It stays there until that one has caught up.
    std::optional<ReplicationChannel> backlog{};
    InstanceKey source_name{};  // see ConnectOptions
    Error login_error{};        // unless it is real: the error of every new session, if any
    // What the model last wrote to each channel's retrieved_gtid_set. A long set is compared faster than its text.
    std::map<std::string, TransactionSet> retrieved{};
  };

  enum class Fault {
    none,
    refused,      // the server answers with an error
    not_arrived,  // the session ends before the change
    reply_lost,   // the session ends after it
  };

  std::map<InstanceKey, Server> servers;
  // Whether a real server may apply transactions without a channel, as a member of a group does. Empty: any may.
  std::function<bool(const InstanceKey&)> is_group_member;
  std::set<InstanceKey> assumed_dead;  // real servers that count as dead once they have been read
  bool awaits_backlogs = false;        // see Server::backlog; else every running applier catches up at once
  // Asked before each change. May be empty.
  std::function<Fault(const InstanceKey&, const Change&)> before_change;
  // The errors that have stopped appliers. A change of the source clears them on the real server.
  std::map<InstanceKey, std::uint32_t> applier_errors;
  bool tries_accounts = true;  // see operations::Options

  void apply(Server& server, const Change& change);
  // Lets every running thread catch up.
  void replicate();
  // Adds a server that has been read, possibly later than its sources.
  void add(Server server);
  // The key of the channel's source, whatever the replica calls it; the channel's name for it if it is not modeled.
  [[nodiscard]] InstanceKey source_key(const ReplicationChannel& channel) const;

 private:
  class Sources;

  // Both return whether they have changed something that another channel may depend on.
  bool receive(Server& replica, ReplicationChannel& channel, Sources& sources);
  bool replicate(Server& replica, ReplicationChannel& channel, Sources& sources);
};

}  // namespace topology::mysql
