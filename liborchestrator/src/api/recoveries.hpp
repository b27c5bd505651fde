// What the routes need of failure analysis and recovery.
#pragma once

#include <boost/asio/awaitable.hpp>
#include <chrono>
#include <memory>
#include <optional>
#include <string>
#include <string_view>
#include <vector>

#include "state/records.hpp"
#include "topology/analysis.hpp"
#include "topology/enum_names.hpp"
#include "topology/error.hpp"
#include "topology/instance_key.hpp"
#include "topology/operations/request.hpp"
#include "topology/recovery/choice.hpp"
#include "topology/supervisor/readiness.hpp"
#include "topology/supervisor/records.hpp"

namespace orchestrator::api {

using topology::supervisor::Blocker;
using topology::supervisor::running_phase;

// What an operator may order. All of them ignore filters, downtimes, earlier recoveries and the global switch.
enum class RecoveryCommand {
  recover,                // what the analysis says of the instance
  recover_lite,           // the same without hooks
  force_master_failover,  // as if the master were dead
  force_master_takeover,  // the same, and the candidate takes its place
};
BOOST_DESCRIBE_ENUM(RecoveryCommand, recover, recover_lite, force_master_failover, force_master_takeover)

// "recover", "force-master-failover" …, as routes, client commands and hooks ({command}) say it.
[[nodiscard]] std::string_view to_string(RecoveryCommand command) noexcept;

// These name a cluster, whose master may be alive.
[[nodiscard]] constexpr bool is_forced(RecoveryCommand command) {
  return command == RecoveryCommand::force_master_failover || command == RecoveryCommand::force_master_takeover;
}

struct RecoveryRequest {
  RecoveryCommand command = RecoveryCommand::recover;
  topology::InstanceKey failed{};
  std::optional<topology::InstanceKey> candidate{};  // this one or none
  bool dry_run = false;                              // change nothing, say what would be done
  bool accept_data_loss = false;                     // see topology::recovery::ChoicePolicy::accept_any_loss
  std::string requested_by{};                        // for the audit
  bool force = false;                                // see topology::recovery::ChoicePolicy::force
  std::vector<std::string> allow{};                  // names of refusals
};

// What became of a recovery or, of a dry run, what would.
struct RecoveryOutcome {
  enum class End {
    not_attempted,  // nothing was changed; the message says why
    no_successor,   // attempted, and nobody took the failed instance's place
    recovered,      // of a dry run: there would be a successor
  };
  BOOST_DESCRIBE_NESTED_ENUM(End, not_attempted, no_successor, recovered)
  End end = End::not_attempted;
  std::optional<topology::InstanceKey> successor{};     // set when recovered
  std::string uid{};                                    // in the state; "" of a dry run, or when nothing was recorded
  std::string message{};                                // for people, one sentence
  std::vector<topology::recovery::StepReport> steps{};  // in the order of their beginnings; a dry run has no times
  std::vector<topology::recovery::InstanceVerdict> verdicts{};  // of everybody who could have become the successor
  std::vector<Blocker> blockers{};                              // what would have kept it from happening automatically
  std::vector<std::string> errors{};                            // of one that succeeded: the parts that failed
  std::vector<topology::operations::Statement> statements{};    // of a dry run
  std::string tree{};                                           // of a dry run: the cluster afterwards
  bool is_unfinished = false;                                   // this leader or the next continues it from the journal
};

// The state of a cluster for an operator who is called at night.
struct Explanation {
  topology::ClusterInfo cluster{};            // the route fills it in when it is left default-made
  std::vector<topology::Finding> findings{};  // of this cluster, as in analysis(); empty: nothing is wrong
  // Whose recovery the rest is about: the worst finding that can be recovered or, when there is none, the master.
  // Default-made when there is no master with replicas either; the plan's message says so then.
  topology::InstanceKey subject{};
  enum class Occasion {
    failure,       // the subject has failed
    hypothetical,  // nothing has to be recovered: this is what would happen if the subject failed now
  } occasion = Occasion::hypothetical;
  RecoveryOutcome plan{};  // as of a dry run; its blockers say why it does not, or would not, happen automatically
  std::vector<std::string> problems{};  // see member_problems(); the route fills it in
};

// Called on the server's executor.
class Recoveries {
 public:
  template <class T>
  using Outcome = boost::asio::awaitable<topology::Result<T>>;
  using Findings = std::vector<topology::Finding>;

  virtual ~Recoveries() = default;
  // What is wrong now, worst places first as analyze() orders them; with downtimed instances, without those that there
  // is nothing to say about. Never null; does not block.
  [[nodiscard]] virtual std::shared_ptr<const Findings> analysis() const = 0;
  // False while this node does not lead: analysis() is empty then, whatever is wrong.
  [[nodiscard]] virtual bool is_analyzing() const { return true; }
  // See topology::Supervisor::is_lost().
  [[nodiscard]] virtual bool is_lost(const topology::InstanceKey& /*instance*/) const { return false; }
  // See topology::Supervisor::successor_of().
  [[nodiscard]] virtual std::optional<topology::InstanceKey> successor_of(const topology::InstanceKey&) const {
    return std::nullopt;
  }
  // Of the recoveries that this node carries out now, their hooks included: the steps that run, and the outcomes so far
  // in the words in which they are recorded later. Without ids; does not block.
  [[nodiscard]] virtual std::vector<state::RecoveryStep> live_steps() const = 0;
  // Suspends until the recovery has ended, its hooks included. Cancelling the caller (its client has gone, the server
  // stops) must not stop a recovery that has begun. An error: nothing was done (this node
  // does not lead, the state cannot be read).
  virtual Outcome<RecoveryOutcome> recover(RecoveryRequest request) = 0;
  // Changes nothing. The cluster is known.
  virtual Outcome<Explanation> explain(topology::ClusterId cluster) = 0;
};

}  // namespace orchestrator::api
