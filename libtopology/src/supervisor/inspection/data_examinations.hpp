// Finds out whether the data of a member is in doubt, and stores that in its note.
#pragma once

#include "engine/server.hpp"
#include "supervisor/state/context.hpp"

namespace topology::supervisor {

// Until a restart or an errant transaction has been examined, recovery::doubt_about_successor() assumes the worst.
// Confined to one executor.
class DataExaminations : public std::enable_shared_from_this<DataExaminations> {
 public:
  explicit DataExaminations(Context& context) : context_(context) {}

  // Notes which members a crash could damage, and begins in the background the examinations that are due.
  void consider(const Cluster& cluster, const FleetView& view);

 private:
  using Task = boost::asio::awaitable<void>;

  struct Progress {
    operations::Clock::time_point not_before{};  // the maximum during an examination
    std::chrono::sys_seconds examined_process{};
    BinlogCoordinates next_event{};  // the errant transactions before it are harmless
  };
  struct Subject {
    std::shared_ptr<const Instance> server{};
    bool has_restarted = false;
    TransactionSet errant{};
    InstanceKey master{};
  };

  [[nodiscard]] bool follow_process(const Node& member, const ClusterRecords::value_type& home, const FleetView& view);
  static Task examine(std::shared_ptr<DataExaminations> self, Subject subject);
  Task examine_restart(mysql::ServerControl& control, const Instance& server);
  Task examine_errant(mysql::ServerControl& control, const Subject& subject);
  boost::asio::awaitable<bool> is_lacked_by_master(const Subject& subject);
  Task store(InstanceKey server, std::optional<recovery::DataDoubt> doubt, std::function<void(MemberNote&)> change);

  Context& context_;
  std::map<InstanceKey, Progress> progress_;
  std::size_t running_ = 0;
};

}  // namespace topology::supervisor
