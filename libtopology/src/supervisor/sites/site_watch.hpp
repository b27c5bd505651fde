// Pairs sites, keeps each informed of the other, and closes a site that has been replaced.
#pragma once

#include "supervisor/operations/planned_operations.hpp"
#include "supervisor/state/context.hpp"

namespace topology::supervisor {

// Belongs to one term of leadership, and is confined to one executor. The functions are those of Supervisor.
class SiteWatch : public std::enable_shared_from_this<SiteWatch> {
 public:
  template <class Value>
  using Pending = boost::asio::awaitable<Result<Value>>;

  SiteWatch(Context& context, std::shared_ptr<PlannedOperations> operations)
      : context_(context), operations_(std::move(operations)) {}

  // Starts the questions and readings that are due.
  void tick(const FleetView& view);
  void stop() { announcements_.clear(); }

  [[nodiscard]] Pending<void> pair(ClusterId cluster, std::string link, std::optional<InstanceKey> address);
  [[nodiscard]] Pending<void> unpair(ClusterId cluster);
  [[nodiscard]] Pending<std::string> describe(ClusterId cluster, SiteReading reading);

  [[nodiscard]] Result<SiteState> own_state(const ClusterId& cluster) const;
  // Asks the paired site, and keeps the answer. Errors: either cluster is not paired with the other; no answer.
  [[nodiscard]] Pending<SiteState> ask(ClusterId cluster, SiteReading reading);
  // Pairs a standby with its source's cluster, if this supervisor manages that too.
  [[nodiscard]] boost::asio::awaitable<void> pair_locally(ClusterId standby);
  // False if the paired site answers, but has not done so in the last second. It is then asked again.
  [[nodiscard]] bool has_recent_answer(const ClusterId& cluster);

 private:
  using Task = boost::asio::awaitable<void>;
  struct Schedule {
    SystemTime due{};
    bool is_busy = false;
    bool is_awaited = false;  // the analysis must run after the next answer
  };

  [[nodiscard]] Pending<SiteState> read(ClusterId cluster, SiteReading reading);
  [[nodiscard]] Pending<SiteState> call(SitePair pair, SiteReading reading);
  void close_if_replaced(const Cluster& cluster, const FleetView& view);
  static Task visit(std::shared_ptr<SiteWatch> self, ClusterId cluster);
  Task announce(ClusterId standby);
  Task find_announcement(ClusterId cluster);

  Context& context_;
  std::shared_ptr<PlannedOperations> operations_;
  std::map<ClusterId, Schedule> schedules_;
  std::map<ClusterId, std::unique_ptr<mysql::Session>> announcements_;
};

}  // namespace topology::supervisor
