// Runs PublishMasterProcesses for the masters that the publisher writes to it.
#pragma once

#include <boost/asio/any_io_executor.hpp>
#include <deque>
#include <map>
#include <memory>
#include <span>

#include "hooks/hook_runner.hpp"
#include "kvstore/master_layout.hpp"
#include "kvstore/memory_store.hpp"
#include "net/tasks.hpp"

namespace orchestrator {

// A store in memory, so that a write never waits for a command. Commands that fail or have not ended are its routing
// errors. Each command runs and is retried on its own, once at a time for a cluster. A new master ends the runs for the
// previous one.
//
// Confined to the thread of its executor. Its coroutines keep it alive.
class CommandTarget final : public kvstore::MemoryStoreOperations, public std::enable_shared_from_this<CommandTarget> {
 public:
  static constexpr std::string_view store_name = "PublishMasterProcesses";
  static constexpr std::string_view stream_name = "PublishStreamProcesses";
  // The end of the routing error of a command that has not failed.
  static constexpr std::string_view still_running = " have not ended yet";

  struct Options {
    HookList list;
    std::string prefix;  // of the keys
    HookRunnerOptions runner{};
    std::function<boost::asio::awaitable<bool>()> may_run{};  // whether this node still leads; may be empty
  };
  CommandTarget(const boost::asio::any_io_executor& executor, Options options);

  // Starts the retries and the runs of every minute that are due. Call it every second, with the live masters.
  void repeat(const std::vector<kvstore::ClusterMaster>& masters);
  // Makes the commands that have succeeded for this cluster due.
  void repeat_soon(const std::string& alias);
  // The origin is added to epochs that are plain log indexes. The commands run again soon, with their new epochs.
  void set_epoch_origin(std::uint64_t origin);
  // Ends the commands, and starts no more.
  void stop();

  boost::asio::awaitable<kvstore::Result<void>> transact(kvstore::Transaction transaction,
                                                         kvstore::Deadline deadline) override;
  boost::asio::awaitable<kvstore::Result<kvstore::Revision>> watch(std::string folder, kvstore::Revision seen,
                                                                   kvstore::Deadline deadline) override;
  boost::asio::awaitable<kvstore::Result<kvstore::RoutingErrors>> check_routing(kvstore::Deadline deadline) override;

 private:
  using Clock = std::chrono::steady_clock;
  // One command for one cluster.
  struct Job {
    std::size_t command = 0;
    std::uint64_t index = 0;  // the epoch of the publisher
    kvstore::ClusterMaster master{};
    kvstore::ClusterMaster previous{};  // without a host name until the master has changed under this leader
    bool is_applied = false;            // the command has succeeded for this master
    std::string failure{};              // of the latest run
    std::chrono::seconds backoff{0};
    Clock::time_point due{};
    Clock::time_point begun{};
    std::shared_ptr<HookRunner> runner{};  // while the command runs
  };

  [[nodiscard]] std::span<Job> jobs_of(const std::string& alias);
  [[nodiscard]] std::uint64_t epoch_of(std::uint64_t index) const;
  void take(const kvstore::ClusterMaster& master, std::uint64_t index);
  void start(Job& job);
  void start_waiting();
  boost::asio::awaitable<void> await_earlier_commands(const Job& job);
  static boost::asio::awaitable<void> run(std::shared_ptr<CommandTarget> self, Job& job);
  void finish(Job& job, const HookResult& result);

  const Options options_;
  net::Tasks tasks_;
  std::map<std::string, std::vector<Job>> jobs_;  // by alias; none is ever removed
  std::deque<Job*> waiting_;
  std::uint64_t epoch_origin_ = 0;
  std::size_t running_ = 0;
  bool is_stopped_ = false;
};

}  // namespace orchestrator
