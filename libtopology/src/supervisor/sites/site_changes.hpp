// Moves the writes from a primary to its paired standby, as one operation of the primary's leader.
#pragma once

#include "supervisor/controller/controller.hpp"
#include "supervisor/sites/site_watch.hpp"

namespace topology::supervisor {

// Closing a site and promoting one are operations that prove their own conditions, so no order of them gives two
// writers. The journal says only that a change has begun; the next step follows from the states of both sites.
//
// Belongs to one term of leadership, and is confined to one executor.
class SiteChanges : public std::enable_shared_from_this<SiteChanges> {
 public:
  SiteChanges(Context& context, std::shared_ptr<SiteWatch> watch, std::shared_ptr<Controller> controller,
              std::shared_ptr<PlannedOperations> operations)
      : context_(context),
        watch_(std::move(watch)),
        controller_(std::move(controller)),
        operations_(std::move(operations)) {}

  [[nodiscard]] boost::asio::awaitable<OperationResult> dry_run(operations::Request request);
  // Returns when one site takes writes, or this program no longer leads.
  [[nodiscard]] boost::asio::awaitable<OperationResult> run(operations::Request request);
  // Continues the changes that an earlier leader has left.
  void resume_interrupted();
  [[nodiscard]] std::vector<RunningOperation> running() const;

 private:
  template <class Value>
  using Pending = boost::asio::awaitable<Value>;
  struct Change;

  [[nodiscard]] Pending<Result<Change>> plan(operations::Request request);
  void add_step(const Change& change, const Result<std::string>& outcome);
  [[nodiscard]] Pending<Result<operations::Report>> promote_other(const Change& change, const SiteState& other);
  [[nodiscard]] Pending<operations::Report> open_one_site(Change& change);
  [[nodiscard]] Pending<operations::Report> end(Change& change, operations::Report report);
  static Pending<void> resume(std::shared_ptr<SiteChanges> self, ClusterId cluster);

  Context& context_;
  std::shared_ptr<SiteWatch> watch_;
  std::shared_ptr<Controller> controller_;
  std::shared_ptr<PlannedOperations> operations_;
  std::map<ClusterId, RunningOperation> running_;
};

}  // namespace topology::supervisor
