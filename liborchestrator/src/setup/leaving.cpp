// The plan for leaving orchestrator. It undoes only what would harm an unsupervised cluster.
#include <algorithm>

#include "net/try.hpp"
#include "setup/installation.hpp"
#include "setup/work.hpp"
#include "topology/remedy.hpp"
#include "topology/text.hpp"

namespace orchestrator::setup {
namespace {

using Task = LeavingPlan::Task;

// MySQL Reference Manual, "Persisted System Variables": they override the option file.
void reset_persisted(const topology::Instance& server, const std::string& variable, Task& task) {
  if (!server.version.is_mariadb() && server.version.number.major >= 8) {
    task.statements.push_back("RESET PERSIST IF EXISTS " + variable);
  }
}

Task end_protection(const Cluster& cluster, const Installation& installation) {
  const auto* const known = installation.find(cluster, cluster.master().key);
  if (known == nullptr) {
    return {.purpose =
                "Make sure that no orchestrator protects the cluster: stop and disable its nodes, or use unprotect."};
  }
  return {.purpose =
              "End the protection. If the answer is not \"only watched\", also remove the cluster from the recovery "
              "filters and from Clusters, and reload.",
          .command = topology::client_command(
              "unprotect", known->cluster_alias.empty() ? known->cluster_name : known->cluster_alias)};
}

Task keep_master_writable(Cluster& cluster) {
  const auto& master = cluster.master();
  Task task{.purpose =
                "Let the master take writes after a restart. Keep the other lines of all option files: replication "
                "needs those for binary logs and GTIDs.",
            .server = master.key,
            .option_lines = {"read_only=OFF"}};
  if (!master.version.is_mariadb()) {
    task.option_lines.emplace_back("super_read_only=OFF");
  }
  if (const auto scheduler = cluster.text(master.key, "SELECT @@event_scheduler"); scheduler && *scheduler == "ON") {
    task.option_lines.emplace_back("event_scheduler=ON");  // a promotion may have started it
  }
  reset_persisted(master, "read_only", task);
  reset_persisted(master, "super_read_only", task);
  return task;
}

Task end_semi_sync(const topology::Instance& master) {
  const auto variable =
      fmt::format("rpl_semi_sync_{}_enabled", master.semi_sync.master_plugin_new_words ? "source" : "master");
  Task task{
      .purpose =
          "Turn semi-sync off. Otherwise commits may wait for replicas that no longer acknowledge after their restart.",
      .server = master.key,
      .statements = {"SET GLOBAL " + variable + " = OFF"},
      .option_lines = {"loose_" + variable + "=OFF"}};
  reset_persisted(master, variable, task);
  return task;
}

// Without statements if the account does not exist, or a replica uses it.
Result<Task> drop_account(Cluster& cluster, const std::string& user) {
  Task task{.purpose = "Drop the topology account. Keep the replication account.", .server = cluster.master().key};
  TRY_ASSIGN(const auto hosts, hosts_of_account(cluster, *task.server, user));
  const bool is_used = std::ranges::any_of(cluster.servers(), [&](const auto& each) {
    return std::ranges::count(each.channels, user, &topology::ReplicationChannel::user) > 0;
  });
  for (const auto& host : is_used ? std::vector<std::string>() : hosts) {
    task.statements.push_back(fmt::format("DROP USER IF EXISTS {}@{}", sql_text(user), sql_text(host)));
  }
  return task;
}

std::string describe_task(const Task& task) {
  const auto server = topology::log_text(task.server.value_or(InstanceKey()).to_string());
  const auto line = [](const std::string& text) { return "     " + topology::log_text(text) + "\n"; };
  auto text = topology::log_text(task.purpose) + "\n" + (task.command.empty() ? "" : line(task.command));
  text += task.statements.empty() ? "" : "   Run on " + server + ":\n";
  for (const auto& statement : task.statements) {
    text += line(statement + ";");
  }
  text += task.option_lines.empty() ? "" : "   Set in the option file of " + server + ":\n";
  for (const auto& each : task.option_lines) {
    text += line(each);
  }
  return text;
}

}  // namespace

Result<LeavingPlan> plan_leaving(const Options& options) {
  Cluster cluster(options, options.administrator);
  const auto scanned = cluster.scan(options.seed);
  const auto found = scanned ? find_installation(options) : scanned.error();
  if (!found) {
    return for_caller(found.error(), options);
  }
  const auto& master = cluster.master();
  if (master.read_only) {
    return failure("{} is read-only, so it may have been replaced; name the cluster's writable master",
                   master.key.to_string());
  }
  const auto configured =
      found->configuration ? settings_for(master.key, *found->configuration).topology.user : "orchestrator";
  TRY_ASSIGN(const auto account, drop_account(cluster, options.account.empty() ? configured : options.account));
  LeavingPlan plan{"To run this cluster without orchestrator, and without a restart:\n",
                   {end_protection(cluster, *found)}};
  plan.tasks.push_back(
      {.purpose = fmt::format(
           "Check that {} is still the master. Route clients to it by means that do not depend on orchestrator.",
           master.key.to_string())});
  plan.tasks.push_back(keep_master_writable(cluster));
  if (master.semi_sync.available) {
    plan.tasks.push_back(end_semi_sync(master));
  }
  if (!account.statements.empty()) {
    plan.tasks.push_back(account);
  }
  plan.tasks.push_back({.purpose = "Stop and disable orchestrator. If it has other clusters, instead remove this one "
                                   "from its configuration, reload, and use forget-cluster."});
  for (std::size_t at = 0; at < plan.tasks.size(); ++at) {
    plan.description += fmt::format("\n{}. {}", at + 1, describe_task(plan.tasks[at]));
  }
  return plan;
}

}  // namespace orchestrator::setup
