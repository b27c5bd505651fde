// Completes readiness with dry runs: whether a takeover would work, and which command brings a member back.
#pragma once

#include <map>
#include <memory>
#include <vector>

#include "supervisor/operations/planned_operations.hpp"
#include "supervisor/state/context.hpp"
#include "topology/supervisor.hpp"

namespace topology::supervisor {

struct OldMasters {
  std::map<ClusterId, std::vector<InstanceKey>> by_cluster;  // of the successor
  std::set<InstanceKey> outdated;
};

// The checks log in to the servers. Their answers are therefore kept while the cluster stays as it is, and longer each
// time that they come out the same. Belongs to one term of leadership, and is confined to one executor.
class Advisor : public std::enable_shared_from_this<Advisor> {
 public:
  enum class Asker {
    monitor,  // waits for nothing, and leaves a cluster alone that has just changed
    fleet,    // these wait a few seconds for the checks
    cluster,  // accepts an answer of some seconds ago
    fresh,
  };

  Advisor(Context& context, std::shared_ptr<PlannedOperations> operations)
      : operations_(std::move(operations)), context_(context) {}

  // Fills in ClusterReadiness::members and takeover_blockers, and adds recoveries and takeovers to the plan.
  [[nodiscard]] boost::asio::awaitable<void> complete(std::vector<ClusterReadiness>& clusters, Asker asker);
  void forget() noexcept { entries_.clear(); }
  [[nodiscard]] std::map<ClusterId, std::vector<MemberStatus>> settled_members(
      const std::set<ClusterId>& clusters) const;

 private:
  using Clock = std::chrono::steady_clock;

  struct Advice {
    Remedy remedy{};
    std::string extra{};  // the transactions that keep it outside

    friend bool operator==(const Advice&, const Advice&) = default;
  };
  struct Answers {
    std::string takeover_refusal{};
    std::map<InstanceKey, Advice> members{};

    friend bool operator==(const Answers&, const Answers&) = default;
  };
  // The answers for one cluster, while its members and points stay the same.
  struct Entry {
    std::vector<MemberStatus> members{};
    std::vector<std::pair<InstanceKey, ReadinessPoint::Kind>> points{};
    std::optional<Answers> answers{};
    Clock::time_point since = Clock::now();  // the answers, or else the shape
    Clock::duration lifetime{};
    bool is_pending = false;
    bool has_writer = false;  // else only stopped replicas get advice
  };
  using EntryPtr = std::shared_ptr<Entry>;

  [[nodiscard]] EntryPtr entry_for(const ClusterReadiness& cluster, const Node* writer, Asker asker);
  static boost::asio::awaitable<void> work(std::shared_ptr<Advisor> self);
  [[nodiscard]] boost::asio::awaitable<Advice> advise(MemberStatus member, InstanceKey master);
  void mark_rebuilds(std::vector<MemberStatus>& members) const;
  [[nodiscard]] std::vector<MemberStatus> assess(const Cluster& cluster, const OldMasters& old_masters,
                                                 const FleetView& view) const;
  static void fill_in(ClusterReadiness& cluster, const Answers& answers);

  std::shared_ptr<PlannedOperations> operations_;
  Context& context_;
  std::map<ClusterId, EntryPtr> entries_;
  std::vector<std::weak_ptr<Entry>> queue_;  // the latest request is served first
  std::size_t workers_ = 0;
};

// Adds a point to each cluster that is headed by a replica that has lost its source.
[[nodiscard]] boost::asio::awaitable<Supervisor::Readiness> with_old_masters(
    boost::asio::awaitable<Supervisor::Readiness> question, Context& context, net::Tasks::Guest guest);

// Adds the takeovers that have begun to the plans. They never queue, so the controller does not list them.
void add_takeovers(std::vector<ClusterReadiness>& clusters, const std::vector<RunningOperation>& running);
// Adds a running recovery, or else the last failed attempt to replace a master that is still down. Reads the store only
// if there may be one.
[[nodiscard]] boost::asio::awaitable<void> add_recoveries(std::vector<ClusterReadiness>& clusters, Context& context);

}  // namespace topology::supervisor
