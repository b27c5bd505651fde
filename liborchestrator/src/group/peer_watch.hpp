// Asks the members and the configured addresses who they are, once a second, and acts on the answers.
#pragma once

#include <boost/asio/awaitable.hpp>
#include <boost/asio/steady_timer.hpp>
#include <functional>
#include <map>
#include <optional>
#include <set>
#include <string>
#include <vector>

#include "group/group.hpp"
#include "group/guarded_transport.hpp"

namespace orchestrator::group {

// Spreads the group's record, finds other groups, finds out that the group has gone on without this node, and on the
// leader removes replaced voters. Confined to the runtime's executor; the parts outlive it. Once started, it must be
// stopped, after the node.
class PeerWatch {
 public:
  struct Parts {
    consensus::Runtime& runtime;
    consensus::Node& node;
    GuardedTransport& transport;
    const GroupOptions& options;
    const GroupEvents& events;
    std::function<std::vector<GroupMember>()> members;
    std::function<void()> on_blocker_changed;
  };

  explicit PeerWatch(Parts parts);

  // Both are called after the node has started. A node without others only loads the record.
  void load_record();
  void start();
  [[nodiscard]] boost::asio::awaitable<void> stop();
  // The leader or the members have changed: the next round begins now.
  void wake();
  // Asks every address; returns when all have answered or failed, or after the timeout.
  [[nodiscard]] boost::asio::awaitable<void> ask_all(milliseconds timeout);
  void on_caller(const NodeIdentity& caller);

  [[nodiscard]] NodeIdentity identity() const;
  // Of the configuration, the members and the former members, without this node's.
  [[nodiscard]] std::set<std::string> addresses() const;
  [[nodiscard]] std::string api_key_of(const consensus::NodeId& member) const;
  [[nodiscard]] const GroupRecord& record() const { return record_; }
  [[nodiscard]] std::vector<ForeignNode> foreign_nodes() const;
  // Why this node must not act even if it leads, with the remedy; "" if it may.
  [[nodiscard]] const std::string& blocker() const { return blocker_; }

 private:
  void spawn(boost::asio::awaitable<void> task);
  boost::asio::awaitable<void> run();
  boost::asio::awaitable<void> ask(std::string address);
  boost::asio::awaitable<void> maintain_record();
  boost::asio::awaitable<void> remove_replaced_voter();
  [[nodiscard]] std::string key_of(const std::string& address) const;
  void on_answer(const std::string& address, const NodeIdentity& other);
  void on_member(const NodeIdentity& other, const NodeIdentity& self);
  void stand_down(const std::string& reason, const std::string& address);
  void update_blocker();
  void warn_once(const std::string& topic, const std::string& line);

  Parts parts_;
  GroupRecord record_;
  GroupRecord saved_;
  std::map<std::string, ForeignNode> foreign_;  // by address
  std::set<std::string> gives_way_to_;          // addresses; kept while they do not answer
  std::set<std::string> asking_;                // addresses
  std::map<std::string, std::string> warned_;   // the last line on each topic
  std::map<consensus::NodeId, std::string> api_keys_;
  std::string blocker_;
  bool is_superseded_ = false;
  bool is_running_ = false;
  bool is_woken_ = false;
  std::size_t tasks_ = 0;
  boost::asio::steady_timer pause_;               // between rounds
  std::set<boost::asio::steady_timer*> waiting_;  // cancelled whenever a task ends
};

}  // namespace orchestrator::group
