// A command overrides an entry for the cluster, which overrides the general setting.
#include "policy/own_settings.hpp"

#include "core/message_text.hpp"
#include "topology/text.hpp"

namespace topology::supervisor {
namespace {

ClusterSettings with_commands(ClusterSettings own, const Cluster& cluster, const Annotations& said) {
  if (const auto found = said.protections.find(cluster.id); found != said.protections.end()) {
    own.write_alone_after = found->second.write_alone_after.value_or(own.write_alone_after);
    for (auto* each : {&own.auto_rejoin_deposed_master, &own.recover_non_writeable_master, &own.restores_settings}) {
      *each = each->value_or(true);
    }
  } else if (said.unprotected_by.contains(cluster.id)) {
    own.auto_rejoin_deposed_master = own.recover_non_writeable_master = own.restores_settings = false;
  }
  if (const auto found = said.pauses.find(cluster.id);
      found != said.pauses.end() && found->second.ends_at > stored_now()) {
    const auto& [owner, reason, ends_at] = found->second;
    own.pause = format("the cluster is paused by {} until {} UTC: {}", owner, timestamp(ends_at), reason);
  }
  return own;
}

std::string describe(const Annotations::Protection& protection) {
  const auto* const durability = protection.durability == Durability::wait   ? ", Durability wait"
                                 : protection.durability == Durability::lose ? ", Durability lose"
                                                                             : "";
  return format(
      "protect by {} (overrides the configuration): automatic recovery{}{}{}", protection.owner, durability,
      protection.auto_rebuild     ? ", AutoRebuild"
      : protection.auto_rewind    ? ", AutoRebuild rewind"
      : protection.manual_rebuild ? ", no AutoRebuild"
                                  : "",
      protection.write_alone_after ? format(", WriteAloneAfterSeconds {}", protection.write_alone_after->count()) : "");
}

// An unprotected cluster gets the default of the setting, whatever is configured.
template <class Value>
void end_with_unprotect(std::function<Value(const Cluster&)>& setting,
                        const std::function<AnnotationsPtr()>& annotations) {
  setting = [annotations, configured = setting](const Cluster& cluster) {
    return annotations()->unprotected_by.contains(cluster.id) ? Value() : configured(cluster);
  };
}

}  // namespace

void follow_operators(SupervisorPolicy& policy, const std::function<AnnotationsPtr()>& annotations) {
  for (auto* setting : {&policy.analysis.recovers_master, &policy.analysis.recovers_intermediate_master,
                        &policy.rebuilds, &policy.rewinds}) {
    end_with_unprotect(*setting, annotations);
  }
  end_with_unprotect(policy.durability, annotations);
  const auto protection_of = [annotations](const Cluster& cluster) {
    const auto said = annotations();
    const auto found = said->protections.find(cluster.id);
    return found == said->protections.end() ? std::nullopt : std::optional(found->second);
  };
  for (auto* filter : {&policy.analysis.recovers_master, &policy.analysis.recovers_intermediate_master}) {
    *filter = [=, configured = *filter](const Cluster& cluster) {
      return !cluster.is_guest && (configured(cluster) || protection_of(cluster));
    };
  }
  policy.durability = [=, configured = policy.durability](const Cluster& cluster) {
    const auto said = protection_of(cluster);
    return said && said->durability != Durability::undeclared ? said->durability : configured(cluster);
  };
  // A rebuild must save what it destroys.
  policy.rebuilds = [=, configured = policy.rebuilds,
                     saves = !policy.operations.save_directory.empty()](const Cluster& cluster) {
    const auto said = protection_of(cluster);
    return said && (said->auto_rebuild || said->manual_rebuild) ? said->auto_rebuild && saves : configured(cluster);
  };
  policy.rewinds = [=, configured = policy.rewinds](const Cluster& cluster) {
    const auto said = protection_of(cluster);
    return said && (said->auto_rebuild || said->manual_rebuild) ? said->auto_rewind : configured(cluster);
  };
  policy.origins = [=, configured = policy.origins](const Cluster& cluster) {
    auto lines = configured(cluster);
    if (const auto said = protection_of(cluster)) {
      lines.insert(lines.begin(), describe(*said));
    } else if (const auto all = annotations(); all->unprotected_by.contains(cluster.id)) {
      lines = {
          format("unprotect by {} (overrides the configuration): only watched", all->unprotected_by.at(cluster.id))};
    }
    return lines;
  };
  policy.analysis.settings_of = [=, configured = policy.analysis.settings_of](const Cluster& cluster) {
    return with_commands(configured(cluster), cluster, *annotations());
  };
}

ClusterSettings settings_of(const ClusterId& cluster, const Topology& topology, const SupervisorPolicy& policy) {
  const auto clusters = topology.clusters();
  const auto found = std::ranges::find(clusters, cluster, &Cluster::id);
  return found == clusters.end() ? ClusterSettings() : policy.analysis.settings_of(*found);
}

ClusterSettings settings_at(const InstanceKey& server, const Topology& topology, const SupervisorPolicy& policy) {
  const auto index = topology.find(server);
  return index ? policy.analysis.settings_of(topology.cluster_of(topology.node(*index))) : ClusterSettings();
}

recovery::ChoicePolicy choice_with(const ClusterSettings& own, const SupervisorPolicy& policy) {
  auto choice = policy.choice;
  choice.acceptable_loss = own.acceptable_loss ? own.acceptable_loss : choice.acceptable_loss;
  choice.prevent_cross_data_center = own.prevent_cross_data_center.value_or(choice.prevent_cross_data_center);
  choice.prevent_cross_region = own.prevent_cross_region.value_or(choice.prevent_cross_region);
  choice.fail_on_lag = own.fail_on_lag ? *own.fail_on_lag : choice.fail_on_lag;
  return choice;
}

std::chrono::seconds recovery_block_of(const ClusterId& cluster, const Topology& topology,
                                       const SupervisorPolicy& policy) {
  return settings_of(cluster, topology, policy).recovery_block.value_or(policy.recovery_block);
}

std::chrono::seconds longest_recovery_block(const Topology& topology, const SupervisorPolicy& policy) {
  auto longest = policy.recovery_block;
  for (const auto& cluster : topology.clusters()) {
    longest = std::max(longest, policy.analysis.settings_of(cluster).recovery_block.value_or(longest));
  }
  return longest;
}

}  // namespace topology::supervisor
