// The conversion of settings, key by key.
#include "settings/recovery_policies.hpp"

#include <fmt/format.h>
#include <fmt/ranges.h>

#include <algorithm>
#include <chrono>
#include <memory>
#include <utility>

#include "configuration/key.hpp"
#include "settings/fleet_settings.hpp"
#include "settings/log_compression.hpp"

namespace orchestrator {
namespace {

// With DelayMasterPromotionIfSQLThreadNotUpToDate a promotion waits for the relay logs however long they are, within
// reason: nobody can write meanwhile.
constexpr std::chrono::hours patient_apply_timeout{1};

ClusterFilter one_filter(const std::string& filter) {
  constexpr std::string_view alias_is = "alias=";
  constexpr std::string_view alias_like = "alias~=";
  if (filter == "*") {
    return [](const topology::Cluster&) { return true; };
  }
  if (filter.starts_with(alias_like)) {
    const auto pattern = Pattern::compile(filter.substr(alias_like.size())).pattern.value_or(Pattern());
    return [pattern](const topology::Cluster& cluster) { return pattern.matches(cluster.alias); };
  }
  if (filter.starts_with(alias_is)) {
    return
        [alias = filter.substr(alias_is.size())](const topology::Cluster& cluster) { return cluster.alias == alias; };
  }
  const auto pattern = Pattern::compile(filter).pattern.value_or(Pattern());
  return [filter, pattern](const topology::Cluster& cluster) {
    return cluster.name == filter || cluster.alias == filter ||
           (!filter.empty() &&
            (pattern.matches(cluster.name) || (!cluster.full_name.empty() && pattern.matches(cluster.full_name))));
  };
}

// A setting from the first entry that matches the cluster.
template <class Setting>
auto by_cluster(const std::vector<ClusterEntry>& entries, const Setting& setting) {
  using Value = std::remove_cvref_t<std::invoke_result_t<const Setting&, const ClusterEntry&>>;
  std::vector<std::pair<ClusterFilter, Value>> rules;
  for (const auto& entry : entries) rules.emplace_back(one_filter(entry.match), std::invoke(setting, entry));
  return [rules = std::move(rules)](const topology::Cluster& cluster) {
    const auto found = std::ranges::find_if(rules, [&](const auto& rule) { return rule.first(cluster); });
    return found == rules.end() ? Value() : found->second;
  };
}

std::optional<std::uint64_t> acceptable_loss(const RecoverySettings& from) {
  const auto& limit = from.max_lost_transactions;
  return limit ? std::optional(static_cast<std::uint64_t>(std::max<std::int64_t>(0, *limit))) : std::nullopt;
}

topology::ClusterSettings own_settings(const ClusterEntry& entry) {
  if (!entry.overrides.values) return {.write_alone_after = entry.write_alone_after};
  const auto given = [&entry](std::string_view key, auto value) {
    return entry.overrides.has(key) ? std::optional(value) : std::nullopt;
  };
  const auto& from = entry.overrides.values->recovery;
  const auto& limits = entry.overrides.values->maintenance;
  return {.acceptable_loss = entry.overrides.has("MaxLostTransactions") ? acceptable_loss(from) : std::nullopt,
          .prevent_cross_data_center = given("PreventCrossDataCenterMasterFailover", from.prevent_cross_data_center),
          .prevent_cross_region = given("PreventCrossRegionMasterFailover", from.prevent_cross_region),
          .fail_on_lag = given("FailMasterPromotionOnLagMinutes", from.fail_promotion_on_lag),
          .reasonable_lag = given("ReasonableReplicationLagSeconds", limits.reasonable_replication_lag),
          .catch_up_timeout = given("ReasonableMaintenanceReplicationLagSeconds",
                                    std::max(limits.reasonable_maintenance_replication_lag, std::chrono::seconds(1))),
          .recovery_block = given("RecoveryPeriodBlockSeconds", from.recovery_block),
          .auto_rejoin_deposed_master = given("AutoRejoinDeposedMaster", from.auto_rejoin_deposed_master),
          .recover_non_writeable_master = given("RecoverNonWriteableMaster", from.recover_non_writeable_master),
          .restores_settings = given("RestoreSettingsAfterRecovery", from.restore_settings),
          .write_alone_after = entry.write_alone_after,
          .keeps_logs_for = given("StreamKeepHours", from.stream_keep)};
}

std::optional<std::chrono::milliseconds> own_patience(const ClusterEntry& entry) {
  return entry.overrides.has("MasterFailoverPatienceMilliseconds")
             ? std::optional(entry.overrides.values->recovery.master_failover_patience)
             : std::nullopt;
}

std::vector<std::string> origins_in(const ClusterEntry& entry) {
  std::vector<std::string> parts;
  if (entry.durability != topology::Durability::undeclared) {
    parts.emplace_back(entry.durability == topology::Durability::wait ? "Durability wait" : "Durability lose");
  }
  if (entry.write_alone_after.count() > 0) {
    parts.push_back(fmt::format("WriteAloneAfterSeconds {}", entry.write_alone_after.count()));
  }
  if (entry.auto_rebuild) parts.emplace_back("AutoRebuild");
  if (entry.auto_rewind) parts.emplace_back("AutoRebuild rewind");
  for (const auto* key : entry.overrides.keys) {
    if (!key->name.starts_with("ClientCheck"))
      key->field.print(*entry.overrides.values, parts.emplace_back(fmt::format("{} ", key->name)));
  }
  if (parts.empty()) return {};
  return {fmt::format("the entry {}: {}", entry.match, fmt::join(parts, ", "))};
}

void set_replication_account(const AttributeSettings& from, topology::recovery::RejoinOptions& options) {
  options.credentials_query = from.replication_credentials_query.reveal();
  options.replication_account.reset();
  if (!from.replication_user.empty()) {
    options.replication_account =
        topology::mysql::Credentials{from.replication_user, from.replication_password.reveal()};
  }
}

auto account_chooser(const Configuration& configuration) {
  const auto rules = std::make_shared<std::vector<std::pair<Pattern, AttributeSettings>>>();
  for (const auto& entry : configuration.topology.servers) {
    rules->emplace_back(Pattern::compile(entry.match).pattern.value_or(Pattern()),
                        entry.overrides.applied_to(configuration).attributes);
  }
  return [rules](const topology::InstanceKey& server, topology::recovery::RejoinOptions& options) {
    const auto found = std::ranges::find_if(*rules, [&](const auto& rule) { return rule.first(server.to_string()); });
    if (found != rules->end()) set_replication_account(found->second, options);
  };
}

topology::AnalysisPolicy analysis_policy(const Configuration& configuration) {
  const auto& from = configuration.recovery;
  topology::AnalysisPolicy policy;
  policy.view.poll_interval = std::chrono::duration_cast<std::chrono::seconds>(configuration.discovery.poll_interval);
  policy.view.reasonable_lag = configuration.maintenance.reasonable_replication_lag;
  policy.view.reasonable_maintenance_lag = configuration.maintenance.reasonable_maintenance_replication_lag;
  policy.include_downtimed = true;
  policy.settings_of = by_cluster(from.clusters, own_settings);
  policy.recover_non_writeable_master = from.recover_non_writeable_master;
  policy.ignore = [patterns = from.ignore_hostname_filters](const topology::InstanceKey& key) {
    return any_matches(patterns, key.hostname);
  };
  policy.recovers_master = cluster_filter(from.master_cluster_filters);
  policy.recovers_intermediate_master = cluster_filter(from.intermediate_master_cluster_filters);
  policy.recovers_stuck_master = cluster_filter(from.stuck_master_cluster_filters);
  policy.stuck_master_timeout = from.stuck_master_timeout;
  policy.enforce_exact_semi_sync_replicas = from.enforce_exact_semi_sync_replicas;
  policy.reasonable_locked_semi_sync = from.reasonable_locked_semi_sync_master;
  return policy;
}

topology::DetectionPolicy detection_policy(const Configuration& configuration) {
  topology::DetectionPolicy policy;
  policy.ping_interval = configuration.recovery.master_ping_interval;
  policy.ping_timeout = configuration.recovery.master_ping_timeout;
  return policy;
}

topology::recovery::ChoicePolicy choice_policy(const Configuration& configuration) {
  const auto& from = configuration.recovery;
  topology::recovery::ChoicePolicy policy;
  policy.prevent_cross_data_center = from.prevent_cross_data_center;
  policy.prevent_cross_region = from.prevent_cross_region;
  policy.fail_on_lag = from.fail_promotion_on_lag;
  policy.acceptable_loss = acceptable_loss(from);
  return policy;
}

topology::recovery::RecoveryOptions recovery_options(const Configuration& configuration) {
  topology::recovery::RecoveryOptions options;
  options.promotion = configuration.recovery.apply_mysql_promotion ? topology::recovery::Promotion::writable
                                                                   : topology::recovery::Promotion::chosen;
  using topology::recovery::LostReplicas;
  options.lost_replicas =
      configuration.recovery.detach_lost_replicas ? LostReplicas::detach : LostReplicas::keep_source;
  options.detach_successor = configuration.recovery.detach_replica_master_host;
  options.connect_timeout = configuration.topology.connect_timeout;
  options.rescue_timeout = configuration.hooks.rescue_timeout;
  if (configuration.recovery.delay_promotion_if_sql_thread_behind) {
    options.apply_timeout = patient_apply_timeout;
  } else if (configuration.recovery.fail_promotion_if_sql_thread_behind) {
    options.apply_timeout = options.statement_timeout;
    options.is_apply_timeout_total = true;
  }
  return options;
}

topology::recovery::PseudoGtid pseudo_gtid(const PseudoGtidSettings& from) {
  topology::recovery::PseudoGtid markers;
  if (from.automatic) {
    markers.is_marker = topology::recovery::is_own_marker;
  } else if (!from.pattern.empty() && from.pattern_is_fixed_substring) {
    markers.is_marker = [part = from.pattern](std::string_view text) { return text.contains(part); };
  } else if (!from.pattern.empty()) {
    markers.is_marker = Pattern::compile(from.pattern).pattern.value_or(Pattern());
  }
  markers.chunk_events = static_cast<std::size_t>(from.binlog_events_chunk_size);
  markers.skipped_texts = from.skip_binlog_events_containing;
  return markers;
}

topology::operations::Options operation_options(const Configuration& configuration) {
  topology::operations::Options options;
  options.connect_timeout = configuration.topology.connect_timeout;
  set_replication_account(configuration.attributes, options);
  options.choose_account = account_chooser(configuration);
  if (configuration.discovery.lower_replica_version_allowed) {
    options.older_replicas = topology::recovery::OlderReplicas::allowed;
  }
  options.catch_up_timeout =
      std::max(configuration.maintenance.reasonable_maintenance_replication_lag, std::chrono::seconds(1));
  options.use_super_read_only = configuration.discovery.use_super_read_only;
  options.max_parallel_moves =
      static_cast<std::size_t>(std::max(1, configuration.discovery.max_concurrent_replica_operations));
  options.pseudo_gtid = pseudo_gtid(configuration.pseudo_gtid);
  return options;
}

}  // namespace

ClusterFilter cluster_filter(const std::vector<std::string>& filters) {
  std::vector<ClusterFilter> all;
  std::transform(filters.begin(), filters.end(), std::back_inserter(all), one_filter);
  return [all = std::move(all)](const topology::Cluster& cluster) {
    return std::any_of(all.begin(), all.end(), [&](const auto& filter) { return filter(cluster); });
  };
}

ClusterFilter protected_by_entry(const Configuration& configuration) {
  std::vector<std::string> filters;
  for (const auto& entry : configuration.recovery.clusters) {
    if (entry.protects) filters.push_back(entry.match);
  }
  return cluster_filter(filters);
}

ClusterFilter has_durability(const Configuration& configuration) {
  return [durability = by_cluster(configuration.recovery.clusters, &ClusterEntry::durability)](const auto& cluster) {
    return durability(cluster) != topology::Durability::undeclared;
  };
}

ClientLogins client_logins(const Configuration& configuration) {
  const auto& entries = configuration.recovery.clusters;
  if (std::ranges::all_of(entries, [](const ClusterEntry& each) { return each.client_addresses.empty(); })) return {};
  return by_cluster(entries, [&](const ClusterEntry& entry) {
    const auto account = entry.overrides.applied_to(configuration).client_check;
    std::vector<topology::mysql::ConnectOptions> logins;
    for (const auto& address : entry.client_addresses) {
      auto& login = logins.emplace_back();
      login.server = topology::parse_instance_key(address, configuration.topology.default_instance_port).value();
      login.credentials = {account.user, account.password.reveal()};
      login.tls.ca_file = account.ca_file;
      login.tls.mode = account.ca_file.empty() ? login.tls.mode : topology::mysql::TlsMode::verify_ca;
    }
    return logins;
  });
}

topology::supervisor::SupervisorPolicy supervisor_policy(const Configuration& configuration) {
  const auto& from = configuration.recovery;
  topology::supervisor::SupervisorPolicy policy(probe_settings(configuration));
  const auto connect_options = policy.recovery.connect_options;
  policy.analysis = analysis_policy(configuration);
  policy.detection = detection_policy(configuration);
  policy.choice = choice_policy(configuration);
  policy.recovery = recovery_options(configuration);
  policy.operations = operation_options(configuration);
  policy.recovery.connect_options = policy.operations.connect_options = connect_options;
  policy.recovery.pseudo_gtid = policy.operations.pseudo_gtid;
  policy.never_promotes = [patterns = from.promotion_ignore_hostname_filters](const topology::InstanceKey& key) {
    return any_matches(patterns, key.hostname);
  };
  if (from.is_prefer_consistency_given || !from.prefer_consistency_cluster_filters.empty()) {
    policy.prefers_consistency = cluster_filter(from.prefer_consistency_cluster_filters);
  }
  policy.patience = [from, own = by_cluster(from.clusters, own_patience)](const topology::Cluster& cluster) {
    return own(cluster).value_or(from.patience_with(cluster.name, cluster.alias, cluster.full_name));
  };
  policy.origins = [own = by_cluster(from.clusters, origins_in), protects = protected_by_entry(configuration),
                    recovers = policy.analysis.recovers_master](const topology::Cluster& cluster) {
    auto lines = own(cluster);
    if (recovers(cluster)) {
      lines.push_back(
          fmt::format("{}: automatic recovery", protects(cluster) ? "Protect" : "RecoverMasterClusterFilters"));
    }
    return lines;
  };
  policy.clones_mysql = configuration.hooks.copies_only_mariadb();
  policy.repairs_drift = cluster_filter(from.repair_drift_cluster_filters);
  policy.restores_settings = from.restore_settings;
  policy.keeps_logs_for = from.stream_keep;
  policy.chooses_stream_replica =
      !configuration.hooks.publish_stream.empty() || !configuration.kv.cluster_stream_prefix.empty();
  policy.observes_only = from.observe_only;
  policy.recovers_locked_semi_sync_master = from.recover_locked_semi_sync_master;
  policy.recovery_block = from.recovery_block;
  policy.max_automatic_acknowledgements = from.is_recovery_block_given ? 0 : 3;
  policy.lost_instances_downtime = from.lost_instances_downtime;
  policy.max_automatic_recoveries = from.max_automatic_recoveries;
  policy.max_automatic_recoveries_period = from.max_automatic_recoveries_period;
  policy.auto_rejoin_deposed_master = from.auto_rejoin_deposed_master;
  policy.detection_hooks_can_veto = from.detection_hooks_can_veto;
  policy.co_master_must_promote_other_co_master = from.co_master_must_promote_other_co_master;
  policy.injects_pseudo_gtid = configuration.pseudo_gtid.automatic;
  policy.configuration_file = configuration.file;
  policy.durability = by_cluster(from.clusters, &ClusterEntry::durability);
  policy.rebuilds = by_cluster(from.clusters, &ClusterEntry::auto_rebuild);
  policy.rewinds = by_cluster(from.clusters, &ClusterEntry::auto_rewind);
  policy.operations.decompress = decompress_log_event;
  policy.operations.save_directory = from.rebuild_save_directory;
  policy.yields_leadership = false;  // FitnessWatch chooses the next leader
  return policy;
}

}  // namespace orchestrator
