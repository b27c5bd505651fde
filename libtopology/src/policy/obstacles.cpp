// One condition after the other, as an operator would go through them.
#include "policy/obstacles.hpp"

#include "core/message_text.hpp"
#include "policy/holds.hpp"
#include "policy/recovered_kind.hpp"
#include "topology/remedy.hpp"
#include "topology/text.hpp"

namespace topology::supervisor {

bool can_replace(const Finding& finding) noexcept {
  using Kind = RecoveryKind;
  const bool is_known_kind = finding.recovery == Kind::master || finding.recovery == Kind::co_master ||
                             finding.recovery == Kind::intermediate_master || finding.recovery == Kind::group_member;
  const bool is_cut_off = finding.code == AnalysisCode::all_intermediate_master_replicas_failing_to_connect_or_dead;
  return is_known_kind &&
         (finding.facts.reachability == Reachability::lost || is_cut_off || finding.facts.is_replaced_as_stuck);
}

bool can_recover(const Finding& finding) noexcept {
  return can_replace(finding) || kind_of(finding) == RecoveredKind::read_only_master;
}

// A cluster without an alias is named after its master, so that name changes at every failover and takeover.
std::string filter_remedy(const ClusterInfo& cluster, std::string_view setting) {
  if (cluster.alias != cluster.name) {
    return format("add \"alias={}\" to {}, or run: {}", cluster.alias, setting,
                  client_command("protect", cluster.alias));
  }
  return format("{} NAME, then add \"alias=NAME\" to {}", client_command("set-cluster-alias", cluster.name), setting);
}

std::vector<Blocker> obstacles_to(const Finding& finding, GlobalRecoveries recoveries) {
  std::vector<Blocker> blockers;
  const auto& holds = hold_rule(Activity::recovery);  // the analysis leaves out a server that is in maintenance
  if (holds.global_switch && recoveries == GlobalRecoveries::disabled) {
    blockers.push_back({Blocker::Kind::global_switch, "recoveries are disabled for all clusters",
                        "orchestrator-client enable-global-recoveries"});
  }
  if (recoveries == GlobalRecoveries::unknown) {
    blockers.push_back({Blocker::Kind::state_unavailable,
                        "the orchestrator's state database cannot be read, so no recovery can be recorded", ""});
  }
  if (!can_recover(finding)) {
    blockers.push_back({Blocker::Kind::not_actionable, format("{} starts no recovery", to_string(finding.code)), ""});
  }
  const bool is_master = kind_of(finding) != RecoveredKind::intermediate_master;
  const bool automated = is_master ? finding.cluster.has_automated_master_recovery
                                   : finding.cluster.has_automated_intermediate_master_recovery;
  // RecoverNonWriteableMaster is the permission for a read-only master, as in the Go program.
  if (!automated && kind_of(finding) != RecoveredKind::read_only_master) {
    const auto* const key = is_master ? "RecoverMasterClusterFilters" : "RecoverIntermediateMasterClusterFilters";
    blockers.push_back({Blocker::Kind::filter, format("{} does not name cluster {}", key, finding.cluster.alias),
                        filter_remedy(finding.cluster, key)});
  }
  if (holds.pause && !finding.cluster.pause.empty()) {
    blockers.push_back(
        {Blocker::Kind::downtime, finding.cluster.pause, client_command("resume", finding.cluster.alias)});
  } else if (holds.downtime != HoldRule::Scope::none && finding.downtime) {
    blockers.push_back({Blocker::Kind::downtime,
                        format("{} is downtimed by {}: {}", finding.key.to_string(), finding.downtime->owner,
                               finding.downtime->reason),
                        client_command("end-downtime", finding.key)});
  } else if (finding.skippable_due_to_downtime) {
    blockers.push_back(
        {Blocker::Kind::downtime, format("all replicas of {} are downtimed", finding.key.to_string()), ""});
  }
  return blockers;
}

std::string to_text(const std::vector<Blocker>& blockers) {
  std::string text;
  for (const auto& blocker : blockers) {
    text += (text.empty() ? "" : "; ") + blocker.reason + (blocker.remedy.empty() ? "" : " (" + blocker.remedy + ")");
  }
  return text;
}

}  // namespace topology::supervisor
