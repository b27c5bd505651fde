// A consensus node with its stores and its transport, and the coroutines that keep it in a group.
#pragma once

#include <map>

#include "consensus/asio_runtime.hpp"
#include "consensus/memory_transport.hpp"
#include "group/group.hpp"
#include "group/peer_watch.hpp"
#include "net/tasks.hpp"

namespace orchestrator::group {

// The part of a Group that runs on the group's thread; see Group for the calls. Confined to its executor, on which it
// also calls the events. It knows nothing of GroupOptions::may_lead.
class Participant : public std::enable_shared_from_this<Participant> {
 public:
  using Term = consensus::Term;
  template <class T>
  using Answer = boost::asio::awaitable<Result<T>>;

  Participant(boost::asio::any_io_executor executor, GroupOptions options, consensus::StateMachine& state,
              GroupEvents events);

  Answer<void> start();
  boost::asio::awaitable<void> stop();
  // With `as_leader`, the command is refused unless this node leads in that term.
  Answer<std::string> propose(std::string command, Repetition repetition, milliseconds patience,
                              std::optional<Term> as_leader);
  Answer<void> catch_up(milliseconds patience);
  Answer<void> yield(std::string to, milliseconds patience);
  Answer<void> remove(std::string member, milliseconds patience);
  Answer<void> take_snapshot();
  Answer<std::string> backup(milliseconds patience);
  boost::asio::awaitable<void> invite(std::vector<std::string> addresses);
  // Zero while this node does not lead.
  [[nodiscard]] Term leading_term() const { return leads_ && watch_.blocker().empty() ? term_ : Term(); }
  [[nodiscard]] GroupStatus status() const;

 private:
  [[nodiscard]] bool leads_in(Term term) const { return term != Term() && term == leading_term(); }
  [[nodiscard]] std::vector<GroupMember> members(const consensus::CoreStatus& core) const;
  [[nodiscard]] bool has_others() const { return !options_.listen.empty(); }
  [[nodiscard]] consensus::NodeOptions node_options() const;
  [[nodiscard]] std::unique_ptr<consensus::Transport> make_transport();
  [[nodiscard]] consensus::TimePoint in(milliseconds patience) const { return runtime_.now() + patience; }
  boost::asio::awaitable<bool> is_expected(consensus::NodeId caller);
  void seek_group();
  static boost::asio::awaitable<void> find_group(std::shared_ptr<Participant> self);
  static boost::asio::awaitable<void> take_office(std::shared_ptr<Participant> self, Term term);
  static boost::asio::awaitable<void> follow(std::shared_ptr<Participant> self, std::uint64_t sight);
  void on_event(const consensus::NodeEvent& event);
  void on_role(const consensus::event::RoleChanged& changed);
  void set_leads(bool leads);
  void tell_trouble(const std::string& with, const Error& trouble);
  [[nodiscard]] std::string new_key();
  [[nodiscard]] Error explained(Error error) const;

  GroupOptions options_;
  GroupEvents events_;
  consensus::AsioRuntime runtime_;
  net::Tasks tasks_;
  consensus::LossyNetwork policy_;  // of the network that connects a node without others to nobody
  consensus::MemoryNetwork nobody_;
  std::unique_ptr<consensus::LogStore> log_;
  std::unique_ptr<consensus::SnapshotStore> snapshots_;
  consensus::TcpTransport* tcp_ = nullptr;  // within transport_, if there are others
  GuardedTransport transport_;
  consensus::Node node_;
  PeerWatch watch_;
  Term term_;
  consensus::TimePoint leader_since_;
  std::optional<consensus::TimePoint> leaderless_since_ =
      consensus::TimePoint::min();  // nothing while a leader is known
  std::vector<std::string> invited_;
  bool leads_ = false;
  bool stopping_ = false;
  bool joining_ = false;                     // is no voter yet
  std::uint64_t sight_ = 0;                  // how often who leads has changed, as this node sees it
  bool is_current_ = false;                  // has had all that was committed since this leader is known
  std::string searching_;                    // what finding the group waits for
  std::map<std::string, std::string> told_;  // the latest trouble with each node or caller
};

}  // namespace orchestrator::group
