// This node's part in the group that replicates the state: finding the group, leading it, proposing to it.
#pragma once

#include <boost/asio/any_io_executor.hpp>
#include <boost/asio/awaitable.hpp>
#include <chrono>
#include <filesystem>
#include <functional>
#include <memory>
#include <optional>
#include <string>
#include <string_view>
#include <vector>

#include "consensus/error.hpp"
#include "consensus/node.hpp"
#include "consensus/tcp_transport.hpp"

namespace orchestrator::group {

using consensus::Error;
using consensus::Result;
using std::chrono::milliseconds;

// What the nodes of one group call it when they connect to each other.
inline constexpr std::string_view transport_group = "orchestrator";

// A server that leads without being a member of a group: one that has the state which this one waits for.
struct OtherServer {
  std::string name;
  std::string uri;  // "http://host:port"
  std::chrono::system_clock::time_point since;
  std::string trouble;  // why this is not known for certain; "" when it is
  std::string api_key{};
};

// The addresses that the configuration names, each "host:port".
struct ConfiguredAddresses {
  std::vector<std::string> nodes;  // RaftNodes
  std::vector<std::string> join;   // RaftJoin
};

struct GroupOptions {
  std::string name;                // of this node, kept for life; unique in the group
  std::string listen;              // "host:port" for the other nodes; empty: there are no others, and nothing listens
  std::string address;             // "host:port" under which they reach it
  std::filesystem::path folder;    // of log, vote and snapshots; empty: in memory, for a node without others
  std::vector<std::string> nodes;  // addresses of all that form the group, this one among them
  std::vector<std::string> seeds;  // members of a group to join
  std::optional<consensus::TcpTls> tls;
  consensus::CoreOptions core;
  std::uint64_t low_space_bytes = 16U << 20U;  // with less free where the folder is, nothing more is committed
  ConfiguredAddresses configured;              // where a member looks for moved members and for other groups
  // The leader removes a voter that has been silent for so long once its replacement votes. Zero: never.
  milliseconds remove_silent_after{0};
  // Otherwise only members may call, and the nodes that listen at a configured or invited address.
  bool admits_anybody = true;
  // A secret of this process, which the members learn. They present it to this node's API.
  std::string api_key;

  // For a node without others whose state is in a database that other servers may take over.
  std::uint64_t state_term = 0;  // see StateOwnership; 0: nobody else can have it
  // Whether this node may act as the leader that it is. Asked from the executor, often; must not block.
  std::function<bool()> may_lead = [] { return true; };
  // Set while another server has the state: this one only says so, and does nothing else.
  std::function<OtherServer()> led_by;
};

struct GroupMember {
  std::string name;
  std::string address;
  enum class Kind { voter, learner } kind = Kind::voter;
  // Heard of within the last one or two election timeouts; only the leader knows of others.
  bool heard = false;
  std::optional<std::uint64_t> lag{};  // committed entries that it lacks; only the leader knows
  // Time since its last message, at most since this node became the leader. Only the leader knows.
  std::optional<milliseconds> silent_for{};
  bool is_low_on_space = false;  // for its log; only the leader knows
  std::string api_key{};         // "" until it has told this node

  friend bool operator==(const GroupMember&, const GroupMember&) = default;
};

// A node at a configured address that belongs to another group.
struct ForeignNode {
  std::string address;
  std::string name;
  std::string group_id;  // "" if its group has none yet

  friend bool operator==(const ForeignNode&, const ForeignNode&) = default;
};

struct GroupStatus {
  std::string name;
  std::string address;
  consensus::Role role = consensus::Role::follower;
  std::uint64_t term = 0;
  std::uint64_t committed = 0;
  std::uint64_t applied = 0;
  std::uint64_t configuration_index = 0;  // of the last change of the members, or of the founding
  std::string leader_name;                // "" while none is known
  std::string leader_address;             // likewise
  std::optional<OtherServer> led_by;      // who has the state, when this node is no member of anything
  std::vector<GroupMember> members;
  // Member of a group whose leader is known, and has had all that was committed when that leader came into its sight:
  // what it answers is the group's word, not what it knew before it was away.
  bool is_part_of_quorum = false;
  std::string trouble;  // why it is not, for people
  // The same on all members, for the life of the group. "" until a node of a release that has group ids has led it.
  std::string group_id;
  bool is_restored = false;  // the group was founded by `restore` or `refound`
  ConfiguredAddresses configured;
  std::vector<ForeignNode> foreign_nodes;  // as of the last check, about once a second
};

struct GroupEvents {
  // This node leads and has applied all that was committed before, or does so no longer. Must not block.
  std::function<void(bool leads)> on_leading = [](bool) {};
  // Another node leads now, or ("") no leader is known any more. Must not block.
  std::function<void(const std::string& name)> on_other_leader = [](const std::string&) {};
  // A line for the log.
  std::function<void(const std::string&)> on_news = [](const std::string&) {};
  // A line for the log about something that an operator must fix.
  std::function<void(const std::string&)> on_warning = [](const std::string&) {};
  // The group has gone on without this node, which no longer acts. It must be stopped, and join through the address
  // without its log. Must not block.
  std::function<void(const std::string& reason, const std::string& address)> on_superseded = [](const std::string&,
                                                                                                const std::string&) {};
  // The node has stopped by itself because a store or the state failed; nothing can be committed any more.
  std::function<void(const Error&)> on_failed = [](const Error&) {};
};

// Whether a command may take effect twice when it is not known what became of it.
enum class Repetition {
  harmless,
  forbidden,  // costs the group the memory of a key
};

// On whose behalf a command is given.
enum class Proposer {
  anybody,  // it goes to whoever leads
  leader,   // this node as the leader it is now: never to a later leader, whose own commands it would come after
};

// Confined to the executor it is made with, which must outlive it. The state machine outlives it, too.
//
// Raft runs on a thread of its own, so a busy executor causes no election. Events are called on the executor, in order.
// If the executor runs nothing for ten election timeouts, the node stops taking part until it does.
class Group {
 public:
  Group(boost::asio::any_io_executor executor, GroupOptions options, consensus::StateMachine& state,
        GroupEvents events);
  // After stop() only.
  ~Group();
  Group(const Group&) = delete;
  Group& operator=(const Group&) = delete;

  // Comes back when the state is as this node's log has it. A node without others then leads. One with others that
  // belongs to no group yet goes on looking for it, and says so in its status. Errors: those of the stores, an address
  // that cannot be listened on; a log that does not belong to the state.
  [[nodiscard]] boost::asio::awaitable<Result<void>> start();
  [[nodiscard]] boost::asio::awaitable<void> stop();

  // Gives the command to the leader, wherever it is, and comes back with the state machine's answer when it is applied
  // there. Waits for a leader if there is none. Errors: timeout (nothing happened), outcome_unknown, no_space, stopped;
  // not_leader, when the leader proposes and is none (any more).
  [[nodiscard]] boost::asio::awaitable<Result<std::string>> propose(std::string command, Repetition repetition,
                                                                    milliseconds patience,
                                                                    Proposer proposer = Proposer::anybody);
  // Comes back when the state here has everything that was committed before the call.
  [[nodiscard]] boost::asio::awaitable<Result<void>> catch_up(milliseconds patience);

  // See GroupEvents::on_leading. After leadership has been lost, it is false until the event for a new term is called.
  [[nodiscard]] bool leads() const;
  // Whether this node leads in the eyes of a majority, too, at a moment after the call. One that was frozen or cut off
  // may go on believing that it leads; false also when no majority says so within the patience.
  [[nodiscard]] boost::asio::awaitable<bool> still_leads(milliseconds patience);
  [[nodiscard]] GroupStatus status() const;
  // See GroupOptions::api_key. That of another member is "" until it is known.
  [[nodiscard]] const std::string& api_key() const;
  [[nodiscard]] std::string api_key_of(std::string_view member) const;
  [[nodiscard]] bool admits_anybody() const;
  // Replaces the addresses whose nodes may join although the configuration does not name them.
  [[nodiscard]] boost::asio::awaitable<void> invite(std::vector<std::string> addresses);

  // Leader only: hands leadership to the member whose name or address contains the text, or to the best one.
  [[nodiscard]] boost::asio::awaitable<Result<void>> yield(std::string to, milliseconds patience);
  // Removes the member with that name or address, from any node.
  [[nodiscard]] boost::asio::awaitable<Result<void>> remove(std::string member, milliseconds patience);
  [[nodiscard]] boost::asio::awaitable<Result<void>> take_snapshot();
  // The bytes of a backup file (group/backup_file.hpp) with all that was committed before the call. From any node.
  [[nodiscard]] boost::asio::awaitable<Result<std::string>> backup(milliseconds patience);

 private:
  class Impl;
  std::shared_ptr<Impl> impl_;
};

}  // namespace orchestrator::group
