// Runs planned operations beside each other and beside failovers, and resumes interrupted ones.
#pragma once

#include <list>
#include <map>

#include "policy/operation_locks.hpp"
#include "supervisor/recovery/active_recoveries.hpp"
#include "supervisor/state/job_list.hpp"
#include "supervisor/state/planned_job.hpp"
#include "topology/supervisor.hpp"

namespace topology::supervisor {

// Belongs to one term of leadership, and is confined to one executor.
class PlannedOperations : public std::enable_shared_from_this<PlannedOperations> {
 public:
  PlannedOperations(Context& context, std::shared_ptr<ActiveRecoveries> active)
      : active_(std::move(active)), context_(context) {}

  // See Supervisor.
  [[nodiscard]] boost::asio::awaitable<OperationResult> run(operations::Request request) {
    return run(std::move(request), std::nullopt);
  }
  [[nodiscard]] boost::asio::awaitable<OperationResult> run(operations::Request request,
                                                            std::optional<AutomaticRun> automatic);
  [[nodiscard]] boost::asio::awaitable<OperationResult> dry_run(operations::Request request);
  // A dry run that may be repeated unattended: it tries no replication account, and of a takeover only runs the checks.
  [[nodiscard]] boost::asio::awaitable<operations::Report> predict(operations::Request request);
  [[nodiscard]] std::vector<RunningOperation> running() const;
  [[nodiscard]] Result<void> abort(std::string_view id, const std::string& reason);
  [[nodiscard]] boost::asio::awaitable<Result<std::set<std::string>>> journaled_ids();

  // Starts, in the background, what the store has as interrupted. Call it regularly: a server may have been away.
  [[nodiscard]] boost::asio::awaitable<void> resume_interrupted();
  [[nodiscard]] bool is_loaded() const noexcept { return is_loaded_; }

 private:
  using Job = PlannedJob;
  using JobPtr = std::shared_ptr<Job>;
  using Task = boost::asio::awaitable<void>;

  void spawn(const JobPtr& job);
  static Task work(std::shared_ptr<PlannedOperations> self, JobPtr job);
  [[nodiscard]] operations::Options options() const;
  // Checks the request against the fence list and the maintenance locks.
  [[nodiscard]] boost::asio::awaitable<Result<void>> check(operations::Request& request, operations::Options& options);
  [[nodiscard]] boost::asio::awaitable<bool> may_act(Job& job);
  [[nodiscard]] boost::asio::awaitable<Result<void>> save(Job& job, std::string journal);
  Task execute(Job& job, operations::Options options);
  Task abandon(JobPtr job, std::string reason);
  Task refresh(const Job& job);
  [[nodiscard]] boost::asio::awaitable<operations::Report> perform(Job& job, operations::Options options,
                                                                   operations::Ports ports);

  // operation_ports.cpp
  void add_hook_options(operations::Options& options) const;
  void admit_during_hooks(Job& job, operations::Ports& ports);
  // Connects the ports of any operation except a takeover.
  void connect(Job& job, operations::Ports& ports);
  [[nodiscard]] boost::asio::awaitable<Result<void>> record_rebuild(const operations::Request& request,
                                                                    std::string saved_to, TransactionSet gtids,
                                                                    std::optional<RewindProgress> rewind);

  // operation_admission.cpp
  [[nodiscard]] Result<const Job*> find_blocker(const Job& job) const;
  [[nodiscard]] boost::asio::awaitable<Result<void>> lock(JobPtr job);
  [[nodiscard]] boost::asio::awaitable<Result<bool>> admit_during(Job& job, RunningHook hook,
                                                                  boost::asio::awaitable<Result<bool>> hooks);
  Task record_outcome(const Job& job);

  std::shared_ptr<ActiveRecoveries> active_;
  Context& context_;
  std::list<JobPtr>& jobs_ = context_.jobs->all();
  bool is_loaded_ = false;
};

// What a later leader tells the caller of an operation with this id.
[[nodiscard]] SaveOutcome outcome_of(const std::string& id, const operations::Report& report);

}  // namespace topology::supervisor
