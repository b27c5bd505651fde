// What a running node knows counts more than what any file says.
#include "setup/enrollment.hpp"

#include <fmt/ranges.h>

#include <algorithm>

#include "configuration/loader.hpp"
#include "net/try.hpp"
#include "orchestrator/detail/text.hpp"
#include "topology/detail/shell_command.hpp"
#include "topology/text.hpp"

namespace orchestrator::setup {
namespace {

// "" if the node does not know the cluster, or has no alias for it. Until an outside source is declared, the node takes
// it for the top of the cluster, and the alias is that of the source.
std::string known_alias(const Installation& installation, const Cluster& cluster) {
  const auto* const master = installation.find(cluster, cluster.master().key);
  const bool is_below_source = master != nullptr && !cluster.master().outside_channels.empty() &&
                               master->cluster_name != master->key.to_string();
  return master == nullptr || is_below_source || master->cluster_alias == master->cluster_name ? ""
                                                                                               : master->cluster_alias;
}

// Clients are routed by the alias, so none may be moved.
Result<std::string> choose_alias(const Installation& installation, const Cluster& cluster, const std::string& wanted) {
  if (auto known = known_alias(installation, cluster); !known.empty()) {
    if (wanted == known || wanted == Options().alias) {
      return known;
    }
    return failure("orchestrator knows this cluster as {}; run setup with {}", known,
                   topology::shell_command("--alias {}", known));
  }
  if (const auto& configured = installation.configuration;
      configured && !declares(*configured, cluster, wanted) &&
      std::ranges::any_of(configured->attributes.cluster_name_to_alias,
                          [&](const auto& rule) { return rule.second == wanted; })) {
    return failure("{} gives the alias {} to other servers; choose another one with --alias",
                   installation.file.string(), wanted);
  }
  if (std::ranges::count(installation.fleet, wanted, &InstanceSummary::cluster_alias) > 0) {
    return failure("orchestrator has another cluster with the alias {}; choose one with --alias", wanted);
  }
  return wanted;
}

bool has_same_authority(const Options& options, const Installation& installation, const Configuration& own) {
  const auto& configured = own.topology.ssl_ca_file;
  if (options.ca_file.empty() || configured.empty()) {
    return options.ca_file == configured;
  }
  const auto copy = installation.file.parent_path() / servers_authority_name;
  return content_of(options.ca_file) == content_of(is_there(configured) ? std::filesystem::path(configured) : copy);
}

// Accounts replicate, so a copy has those of its source.
Result<void> choose_accounts_of_source(Enrollment& chosen, const Options& options) {
  const auto loaded = load_configuration(only_configuration_file(options.accounts_from), process_environment());
  if (!loaded.configuration) {
    return failure("{}", without_blanks_around(to_lines(loaded.diagnostics)));
  }
  chosen.accounts = accounts_in(settings_for(*options.source, *loaded.configuration));
  chosen.accounts.api_password = new_password();
  chosen.has_own_login = true;
  return chosen.accounts.topology.user.empty()
             ? failure("{} does not have MySQLTopologyUser", options.accounts_from.string())
             : Result<void>();
}

Result<void> choose_accounts(Enrollment& chosen, const Cluster& cluster, const Options& options) {
  const auto& installation = chosen.installation;
  if (!options.accounts_from.empty() && !installation.configuration) {
    return choose_accounts_of_source(chosen, options);
  }
  const auto& master = cluster.master().key;
  const bool is_member = installation.configuration && (declares(*installation.configuration, cluster, chosen.alias) ||
                                                        !known_alias(installation, cluster).empty());
  auto own = settings_for(master, installation.configuration.value_or(Configuration()));
  auto file = installation.file;
  // An earlier run's entry may not have reached that file.
  const auto entry =
      load_configuration(only_configuration_file(entry_file(options)), process_environment()).configuration;
  if (auto written = settings_for(master, entry.value_or(Configuration()));
      !written.topology.user.empty() && written.topology.user != own.topology.user) {
    own = std::move(written);
    file = entry_file(options);
  }
  if (!own.topology.user.empty() && (options.account.empty() || options.account == own.topology.user)) {
    chosen.accounts = accounts_in(own);
    chosen.has_own_login = !is_member && (file != installation.file || !has_same_authority(options, installation, own));
    return {};
  }
  if (is_member || is_there(entry_file(options))) {
    return failure("{} has the account {} for this cluster; leave out --account", file.string(), own.topology.user);
  }
  const auto name = options.account.empty() ? "orchestrator" : options.account;
  chosen.accounts = {{name, new_password()}, {name + "_repl", new_password()}, new_password()};
  chosen.has_own_login = true;
  return {};
}

Result<Enrollment::Way> way_without_configuration(const Enrollment& chosen, const Cluster& cluster,
                                                  const Options& options) {
  const auto& installation = chosen.installation;
  const auto* const master = installation.find(cluster, cluster.master().key);
  const auto other = std::ranges::find_if(installation.fleet, [&](const InstanceSummary& each) {
    return master == nullptr || each.cluster_name != master->cluster_name;
  });
  const bool is_denied = installation.why_no_node.code == ControlErrc::access_denied;
  if (!options.nodes.empty() || (other == installation.fleet.end() && !is_denied)) {
    return Enrollment::Way::new_files;
  }
  if (!options.account.empty() || !chosen.accounts.are_new) {
    return Enrollment::Way::entry;
  }
  return failure(
      "an orchestrator is running{}, and no file with its MySQLTopologyUser can be read. Name its "
      "configuration with --config, "
      "or give this cluster its own accounts with --account",
      is_denied ? "" : " for " + (other->cluster_alias.empty() ? other->cluster_name : other->cluster_alias));
}

bool is_in_output(const Installation& installation, const Options& options) {
  std::error_code ignored;
  return equivalent(installation.file, options.output / configuration_name, ignored);
}

Result<Enrollment::Way> choose_way(const Enrollment& chosen, const Cluster& cluster, const Options& options) {
  using enum Enrollment::Way;
  const auto& installation = chosen.installation;
  if (!installation.configuration) {
    return way_without_configuration(chosen, cluster, options);
  }
  const bool is_declared = declares(*installation.configuration, cluster, chosen.alias);
  const bool is_known = !known_alias(installation, cluster).empty();
  const bool is_group = installation.configuration->raft.enabled;
  if (!options.nodes.empty() && (is_declared || !is_group)) {
    return is_declared ? Result<Enrollment::Way>(new_files)
                       : failure("--nodes needs a server of the cluster in {}; the group keeps the other clusters too",
                                 installation.file.string());
  }
  // The node that answers may still run with the package's configuration.
  if (is_declared && !is_known && !is_group && is_in_output(installation, options)) {
    return new_files;
  }
  if (!installation.node) {
    return is_declared ? next_start : entry;
  }
  const bool has_other_file =
      !is_declared && installation.fleet.empty() && !installation.configuration->discovery.seeds.empty();
  return chosen.has_own_login || has_other_file ? entry : commands;
}

// The operator adds an entry by hand, so a refusal matters there only if it is of a token that was given, or if the
// entry is merely the way around that refusal.
Result<void> check_node_agrees(const Enrollment& chosen, const Cluster& cluster, const Options& options) {
  using enum Enrollment::Way;
  const auto& installation = chosen.installation;
  const bool is_refused =
      !installation.node && chosen.way != new_files &&
      (!options.group.token.empty() || (chosen.way == entry && installation.configuration && !chosen.has_own_login));
  if (chosen.way == commands || is_refused) {
    return check_may_change(installation);
  }
  const bool replaces_node = !options.nodes.empty() && options.configuration.empty() && installation.configuration &&
                             !installation.configuration->raft.enabled &&
                             installation.file != options.installed_configuration &&
                             !known_alias(installation, cluster).empty();
  const auto keys = replaces_node ? find_other_settings(installation) : std::vector<std::string>();
  return keys.empty() ? Result<void>()
                      : failure(
                            "the running orchestrator has other settings than {}, which the group would lose: {}. "
                            "Name the node's configuration with --config",
                            installation.file.string(), fmt::join(keys, ", "));
}

ProtectOptions protection_of(const Options& options, const std::string& durability, bool is_protected) {
  using enum topology::Durability;
  ProtectOptions protection{.durability = durability.empty()     ? undeclared
                                          : durability == "wait" ? wait
                                                                 : lose,
                            .owner = "setup",
                            .rewinds_only = options.rebuild == Rebuild::rewind,
                            .leaves_semi_sync = durability.empty() && !is_protected};
  if (!options.keeps_automatic_rebuild || (protection.rewinds_only && !is_protected)) {
    protection.auto_rebuild = options.rebuild == Rebuild::automatic || options.rebuild == Rebuild::rewind;
  }
  if (options.write_alone_after.count() > 0) {
    protection.write_alone_after = options.write_alone_after;
  }
  return protection;
}

}  // namespace

std::filesystem::path entry_file(const Options& options) {
  return (options.output / (options.alias + ".entry.json")).lexically_normal();
}

Result<Enrollment> plan_enrollment(const Cluster& cluster, const Options& options) {
  auto found = find_installation(options);
  // A new group for this cluster is independent of a node on this host.
  if (found && !options.nodes.empty() && found->configuration && found->file == options.installed_configuration &&
      !declares(*found->configuration, cluster, options.alias) && known_alias(*found, cluster).empty()) {
    found = Installation();
  }
  TRY_ASSIGN(const auto alias, found ? choose_alias(*found, cluster, options.alias) : found.error());
  Enrollment chosen{.installation = std::move(*found), .alias = alias};
  const auto done = choose_accounts(chosen, cluster, options);
  TRY_ASSIGN(const auto way, done ? choose_way(chosen, cluster, options) : done.error());
  chosen.way = way;
  const auto agreed = check_node_agrees(chosen, cluster, options);
  return agreed ? Result<Enrollment>(std::move(chosen)) : agreed.error();
}

ControlResult<void> enroll(const Cluster& cluster, const Options& options, const Installation& installation,
                           const std::string& durability) {
  auto& node = *installation.node;
  ControlResult<void> done;
  for (const auto& server : cluster.servers()) {
    done = done ? blocking(node.discover(server.key)) : done;
  }
  if (done && options.source) {  // until then, the source of an existing channel is the top of the cluster
    SourceOptions declared;
    declared.standby = options.standby;
    const auto report =
        blocking(node.set_source(cluster.master().key.to_string(), options.source->to_string(), declared));
    done = report ? done : report.error();
  }
  if (done && known_alias(installation, cluster).empty()) {
    done = blocking(node.set_alias(cluster.master().key.to_string(), options.alias));
  }
  TRY_ASSIGN(const auto clusters, done ? blocking(node.clusters()) : done.error());
  // `protect` overrides the configuration, so a repetition that chooses nothing must not send it.
  const auto own = std::ranges::find(clusters, known_alias(installation, cluster), &topology::ClusterInfo::alias);
  const bool chooses = options.semi_sync || options.write_alone_after.count() > 0 || !options.keeps_automatic_rebuild;
  const bool is_protected = own != clusters.end() && own->has_automated_master_recovery;
  return is_protected && !chooses && cluster.master().semi_sync.master_enabled
             ? done
             : blocking(node.protect(options.alias, protection_of(options, durability, is_protected)));
}

}  // namespace orchestrator::setup
