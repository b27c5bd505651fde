// Finds out whether the data of a member is in doubt, and stores that in its note.
#pragma once

#include <array>

#include "engine/server.hpp"
#include "supervisor/state/context.hpp"

namespace topology::supervisor {

// Until a restart, an errant transaction or the end of an applier error has been examined,
// recovery::doubt_about_successor() assumes the worst. Confined to one executor.
class DataExaminations : public std::enable_shared_from_this<DataExaminations> {
 public:
  explicit DataExaminations(Context& context) : context_(context) {}

  // Notes which members a crash could damage, and begins in the background the examinations that are due.
  void consider(const Cluster& cluster, const FleetView& view);

 private:
  using Task = boost::asio::awaitable<void>;

  struct Progress {
    operations::Clock::time_point not_before{};                  // the maximum during an examination
    std::optional<std::chrono::sys_seconds> flushing_process{};  // if its last probe has shown one
    std::chrono::sys_seconds examined_process{};
    BinlogCoordinates next_event{};  // the errant transactions before it are harmless
    // The end of its binary log at its last two probes, the older first. A probe reads that and the GTIDs separately.
    std::array<BinlogCoordinates, 2> log_ends{};
    SystemTime probed_at{};
    InstanceKey master{};           // with which it was compared
    TransactionSet lost_commits{};  // as a master: those that the members have been compared with
    std::string error{};            // of the last examination
  };
  struct Subject {
    std::shared_ptr<const Instance> server{};
    bool has_restarted = false;
    TransactionSet errant{};
    InstanceKey master{};
    bool has_passed_stop = false;
  };

  using Done = operations::Done;
  using Home = ClusterRecords::value_type;

  [[nodiscard]] bool follow_process(const Node& member, const Home& home, const FleetView& view);
  void follow_replica(const Node& replica, const Node& master, const Home& home, const FleetView& view);
  void follow_master(const Node& master, const Home& home, const FleetView& view);
  void follow_log(const Node& member, const Subject& subject);
  void mark(const InstanceKey& server, const Home& home, recovery::DataDoubt doubt);
  static Task examine(std::shared_ptr<DataExaminations> self, Subject subject);
  Done examine_restart(mysql::ServerControl& control, const Instance& server);
  Done examine_stop(mysql::ServerControl& control, const Instance& server);
  Done examine_errant(mysql::ServerControl& control, const Subject& subject);
  boost::asio::awaitable<bool> is_lacked_by_master(const Subject& subject);
  Task store(InstanceKey server, std::optional<recovery::DataDoubt> doubt, std::function<void(MemberNote&)> change);

  Context& context_;
  std::map<InstanceKey, Progress> progress_;
  std::size_t running_ = 0;
};

}  // namespace topology::supervisor
