// Asks before a recovery begins whether it could make a second writer.
#include "policy/read_only_masters.hpp"
#include "policy/recovered_kind.hpp"
#include "recovery/assessment.hpp"
#include "safety/rules.hpp"
#include "supervisor/last_master.hpp"
#include "supervisor/supervisor_impl.hpp"

namespace topology::supervisor {

// Nobody may write to two servers, not even on an operator's word.
std::string Supervisor::Impl::reason_to_stay_read_only(const Finding& finding) const {
  if (kind_of(finding) != RecoveredKind::read_only_master) {
    return {};
  }
  if (operations_->holds(finding.cluster.id)) {
    return "a planned operation has not ended in its cluster";
  }
  if (active_->may_be_deposed(finding.key)) {
    return "another server has taken the place of " + finding.key.to_string();
  }
  auto rival = rival_of(*parts_.discovery.topology(), finding.key);
  rival = rival.empty() ? describe_departure(finding.key, *active_).problem : rival;
  return rival.empty() ? "" : finding.key.to_string() + " may not be the master: " + rival;
}

// An operator may return to a former master's replicas once its successor is gone too.
Result<void> Supervisor::Impl::check_no_other_writer(const Finding& finding, const RecoveryOrder& order) const {
  const auto seen = parts_.discovery.observation(finding.key);
  if (kind_of(finding) != RecoveredKind::master || !seen) {
    return {};
  }
  const recovery::LostMaster master{finding.key, seen->instance, {}};
  const auto view = parts_.view();
  safety::WriteFacts facts;
  if (!active_->deposed().successor_of(finding.key)) {
    facts.other_writers = recovery::promoted_elsewhere(*view.topology, finding.key);
    facts.abandoned_commits = describe_departure(finding.key, *active_).problem;
  } else if (!active_->reason_not_to_replace(finding.key).empty()) {
    facts = facts_of_return(view, finding.key,
                            rejoin_request(*view.topology, *active_->deposed().find(finding.key)).new_master);
  }
  facts.master = &master;
  return enforce(may_any_take_writes(facts), order.overrides());
}

}  // namespace topology::supervisor
