// The files come before the accounts, so that no account is left whose password is lost.
#include "orchestrator/setup.hpp"

#include <fmt/ranges.h>

#include <algorithm>

#include "net/try.hpp"
#include "setup/copies.hpp"
#include "setup/files.hpp"
#include "setup/work.hpp"
#include "topology/detail/outside_source.hpp"
#include "topology/detail/shell_command.hpp"
#include "topology/remedy.hpp"
#include "topology/rewind.hpp"
#include "topology/text.hpp"

namespace orchestrator::setup {
namespace {

using topology::log_text;

bool has_only(std::string_view text, std::string_view punctuation) {
  return std::ranges::all_of(text, [&](unsigned char letter) {
    return std::isalnum(letter) != 0 || punctuation.find(static_cast<char>(letter)) != std::string_view::npos;
  });
}

Result<void> check_options(const Options& options) {
  constexpr std::size_t longest_account = 27;  // with "_repl", the 32 characters of a MySQL user name
  if (!has_only(options.account, "_-") || options.account.size() > longest_account) {
    return failure("--account takes up to {} letters, digits, hyphens and underscores", longest_account);
  }
  if (options.alias.empty() || options.account_host.empty() || !has_only(options.alias, "_-.") ||
      !has_only(options.account_host + options.replication_host, "_-.%:/")) {
    return failure("--alias, --account-host and --replication-host take names without blanks or quotes");
  }
  if (options.observation.count() < 0) {
    return failure("--observe takes a number of seconds");
  }
  if (options.standby && !options.source) {
    return failure("--standby needs --source");
  }
  if (!options.accounts_from.empty() &&
      (!options.source || !options.configuration.empty() || !options.account.empty())) {
    return failure("--accounts-from needs --source, and excludes --config and --account");
  }
  for (const auto& [host, port] : options.nodes) {
    if (port == 0 || host.empty() || !has_only(host, ".-:") || host.starts_with('.') ||
        std::ranges::count(options.nodes, host, &Address::host) > 1) {
      return failure("--nodes takes different hosts, each with an optional Raft port, not '{}'", host);
    }
  }
  return options.nodes.empty() || options.nodes.size() >= 3
             ? Result<void>()
             : failure("--nodes needs at least three hosts: a smaller group survives no failure");
}

std::string describe_servers(const Cluster& cluster, const Options& options) {
  std::string text = "Cluster " + log_text(options.alias) + ":\n";
  for (const auto& server : cluster.servers()) {
    const auto role = &server == &cluster.master() ? "master" : "replica of " + server.master_key().to_string();
    text += "  " + log_text(fmt::format("{}, {}, {}", server.key.to_string(), server.version.text, role)) + "\n";
  }
  for (const auto& reader : cluster.readers()) {
    text += "  " + log_text(reader.to_string()) + " reads a binary log, and is left out: no server answers there\n";
  }
  return text;
}

std::string describe_life_without_leader(const SettingsPlan& plan) {
  if (plan.durability != "wait") {
    return {};
  }
  return "While orchestrator is down, a restarted master stays read-only, and a restarted replica does not "
         "acknowledge, "
         "so writes stop once all replicas have restarted. The outage runbook has the SQL for both cases. The "
         "alternative is to enable the semi-sync replica role in the option files; a failover may then lose commits "
         "that a restarted replica acknowledged before a leader recorded it.\n";
}

std::string describe_clone_limits(Cluster& cluster) {
  const auto obstacle = find_clone_obstacle(cluster);
  return obstacle.empty() ? "" : ".\nA rebuild will be refused: " + obstacle;
}

std::string describe_rewind(const Cluster& cluster) {
  if (topology::rewind_privileges(cluster.master().version).empty()) {
    return {};
  }
  return "A rewind undoes extra transactions with BINLOG statements, so the topology account may read the binary logs "
         "and change the rows of any table, including the grant tables (--rebuild off declines that). It needs "
         "binlog_format=ROW.\n";
}

std::string describe_rebuild(Cluster& cluster, const Options& options) {
  if (options.rebuild == Rebuild::off) {
    return "not prepared";
  }
  const auto* const method =
      uses_clone(cluster, options)
          ? "A copy uses CLONE, so the topology account may copy all data and restart a server "
            "(--rebuild off declines that)"
      : cluster.master().version.is_mariadb()
          ? "A copy uses mariadb-backup over SSH; --apply prints the commands that prepare the hosts"
          : "These servers have no CLONE, so set RebuildProcesses";
  const auto* const when = options.rebuild == Rebuild::manual
                               ? "on request; the alternative is --rebuild auto"
                               : "automatic for an old master, if no client was told of its extra transactions; they "
                                 "are saved to a file first";
  return fmt::format("{}.\n{}{}{}{}", when, describe_rewind(cluster),
                     options.rebuild == Rebuild::rewind ? "Copies are made only on request. " : "", method,
                     uses_clone(cluster, options) ? describe_clone_limits(cluster) : "");
}

std::string describe_option_files(const Cluster& cluster, const SettingsPlan& plan) {
  std::string text;
  for (const auto& server : cluster.servers()) {
    const auto& lines = plan.option_lines.at(server.key);
    const auto* const restart = !needs_restart(lines)          ? "no restart is needed"
                                : &server == &cluster.master() ? "restart it once it is a replica"
                                                               : "then restart it";
    text += describe_option_lines(plan, server.key, restart);
  }
  return text;
}

std::string describe_next(const Options& options) {
  using topology::shell_command;
  const auto file = [&](const std::filesystem::path& name) {
    return (options.output / name).lexically_normal().string();
  };
  constexpr std::string_view read_only_login =
      "For a read-only login, use this token as the password:\n  orchestrator-client create-api-token --name NAME "
      "--role viewer\n";
  if (options.nodes.empty()) {
    const auto configuration = file("orchestrator.conf.json");
    return fmt::format(
        "\nNext, start orchestrator:\n  {}\nor, from the package:\n  {}\n"
        "and see the result:\n  orchestrator-client status\n"
        "On this host, root and the node's user can make changes, and other users can read. For a login in a browser:\n"
        "  orchestrator-client access-token -owner NAME\n{}",
        shell_command("orchestrator -config {} http", configuration),
        shell_command("install -m 0640 -g orchestrator {} /etc/ && systemctl restart orchestrator", configuration),
        read_only_login);
  }
  return fmt::format(
      "\nKeep {} in a safe place. Copy each node's directory to its host, and run there:\n  {}{}\n"
      "  install -m 0640 -g orchestrator orchestrator.conf.json /etc/ && systemctl restart orchestrator\n"
      "Then see the result:\n  {}\n{}",
      topology::shell_word(file("ca.key")),
      shell_command("install -m 0640 -g orchestrator -D -t {} ca.pem node.pem node.key",
                    options.install_directory.string()),
      options.ca_file.empty() ? "" : fmt::format(" {}", servers_authority_name),
      shell_command(". {} && orchestrator-client status",
                    std::filesystem::absolute(file("client.env")).lexically_normal().string()),
      read_only_login);
}

constexpr auto keeping_state =
    "\nThe group must begin with the state of the single node, which has the history and the clusters that were added "
    "by "
    "command. Before you start the nodes:\n"
    "  orchestrator-client backup --file single.backup\n"
    "Stop the single node. On one new node, with its files installed, run:\n"
    "  install -m 0600 -o orchestrator single.backup /var/lib/orchestrator/\n"
    "  cd /var/lib/orchestrator && runuser -u orchestrator -- orchestrator restore single.backup\n";

// A node would make a read-only master writable before the declaration, unless that master has such a channel.
// set-source gives it the password.
Result<Steps> plan_standby_channel(Cluster& cluster, const Options& options, const Accounts& accounts) {
  const auto& master = cluster.master();
  if (!options.standby || !master.outside_channels.empty()) {
    return Steps();
  }
  if (!master.read_only) {
    return failure("{} is writable; make the master of a standby read-only first", master.key.to_string());
  }
  topology::mysql::SourceChange channel;
  channel.channel = topology::outside_channel_name;
  channel.source = *options.source;
  channel.credentials = {accounts.replication.user, ""};
  channel.threads = topology::mysql::ThreadsAfterChange::none;
  return Steps{{fmt::format("{}: create a stopped channel from {}", master.key.to_string(), channel.source.to_string()),
                [&cluster, &master, channel] {
                  return cluster.change(master.key, topology::mysql::ChangeOutsideChannel{channel});
                }}};
}

class ProtectCluster final : public Plan::Work {
 public:
  explicit ProtectCluster(Options given) : Work(std::move(given), "setup") {}

  Result<Plan> plan() {
    auto done = check_options(options);
    done = done ? cluster.scan(options.seed) : done;
    if (done && cluster.servers().size() < 2) {
      return failure("no replica of {} was found; attach one, or set report_host on it", options.seed.to_string());
    }
    if (const auto server = std::ranges::find_if(cluster.servers(), &topology::Instance::has_binlog_in_innodb);
        server != cluster.servers().end()) {
      return failure("{} has binlog_storage_engine=innodb, which is not supported", server->key.to_string());
    }
    if (const auto server = std::ranges::find_if(cluster.servers(), &topology::Instance::has_recovery_role);
        server != cluster.servers().end()) {
      return failure(
          "{} has init-rpl-role=SLAVE, with which a crashed master drops acknowledged commits; remove that "
          "line from the option files, and restart the servers",
          server->key.to_string());
    }
    const auto found = done ? plan_enrollment(cluster, options) : done.error();
    // The default needs a place for the saved transactions.
    if (found && options.keeps_automatic_rebuild && options.rebuild == Rebuild::rewind &&
        (topology::rewind_privileges(cluster.master().version).empty() ||
         (found->way != Way::new_files &&
          (!found->installation.configuration ||
           found->installation.configuration->recovery.rebuild_save_directory.empty())))) {
      options.rebuild = Rebuild::manual;
    }
    const auto accounts = found ? plan_accounts(cluster, options, found->accounts) : found.error();
    const auto gtids = accounts ? plan_gtids(cluster, options) : accounts;
    if (gtids) {
      choose_semi_sync(cluster, declared_durability(found->installation, cluster, found->alias), options);
    }
    TRY_ASSIGN(const auto settings, gtids ? plan_settings(cluster, options) : gtids.error());
    TRY_ASSIGN(const auto marker,
               found->way == Way::commands ? Steps() : plan_standby_channel(cluster, options, found->accounts));
    enrollment_ = *found;
    settings_ = settings;
    options.alias = found->alias;
    if (done = check_automatic_copies(); !done) {
      return done.error();
    }
    if (found->way == Way::new_files || found->way == Way::entry) {
      files_ = (found->way == Way::entry ? plan_entry : plan_files)(cluster, options, *found, settings.durability);
    }
    for (const auto& part :
         {files_.steps, *accounts, *gtids, plan_channels(cluster, options, found->accounts), settings.steps, marker}) {
      add(part);
    }
    return Plan{
        fmt::format("{}\nSemi-sync: {}.\n{}\nRebuild: {}.\n{}{}", describe_servers(cluster, options),
                    settings.semi_sync, describe_life_without_leader(settings), describe_rebuild(cluster, options),
                    describe_enrollment(), describe_option_files(cluster, settings)),
        shown_steps(), settings.option_lines, nullptr};
  }

  Result<void> finish() override {
    if (const auto verified = verify(cluster, options, enrollment_.accounts, print); !verified) {
      const bool restarts =
          std::ranges::any_of(settings_.option_lines, [](const auto& each) { return needs_restart(each.second); });
      return failure("all steps are done, but {}. {}, then run setup again", log_text(verified.error().context),
                     restarts ? "Edit the option files and restart the replicas that need it" : "Correct that");
    }
    if (std::ranges::any_of(settings_.option_lines, [](const auto& each) { return !each.second.empty(); })) {
      print("\nAdd the lines above to the option files, and restart the replicas that need it.\n");
    }
    if (options.rebuild != Rebuild::off && uses_ssh()) {
      print(ssh_preparation());
    }
    switch (enrollment_.way) {
      case Way::new_files:
        print((files_.carried.empty() ? "" : keeping_state) + files_.keys_to_set + describe_next(options));
        break;
      case Way::next_start:
        print("\nNext, start orchestrator.\n");
        break;
      case Way::commands:
        return protect_now();
      case Way::entry:
        print(fmt::format(
            "\n{}Cluster {} is NOT protected until every node has this entry in its list Servers. Copy it from "
            "{}, then run:\n  orchestrator-client reload\n",
            files_.configuration, log_text(options.alias), entry_file(options).string()));
        break;
    }
    if (options.source) {
      print(fmt::format("Once orchestrator runs, declare the source:\n  {} {}{}\n",
                        log_text(topology::client_command("set-source", cluster.master().key)),
                        log_text(topology::shell_word(options.source->to_string())),
                        options.standby ? " --standby" : ""));
    }
    return {};
  }

 private:
  using Way = Enrollment::Way;

  [[nodiscard]] bool uses_ssh() const {
    const auto& configured = enrollment_.installation.configuration;
    return cluster.master().version.is_mariadb() &&
           (!configured || configured->hooks.rebuild.empty() || configured->hooks.copies_only_mariadb());
  }

  [[nodiscard]] std::string ssh_preparation() const {
    std::vector<InstanceKey> servers;
    std::ranges::transform(cluster.servers(), std::back_inserter(servers), &topology::Instance::key);
    return describe_ssh_preparation(servers);
  }

  // Only a node that will protect the cluster can tell whether it reaches the hosts.
  Result<void> check_automatic_copies() {
    if (options.rebuild != Rebuild::automatic) {
      return {};
    }
    auto installation = enrollment_.installation;
    installation.node = enrollment_.way == Way::commands ? installation.node : nullptr;
    const auto logins = check_clone_logins(cluster, options);
    auto obstacle = logins ? "" : logins.error().context;
    const bool can_copy =
        cluster.master().version.is_mariadb() || uses_clone(cluster, options);  // or a hook may follow
    for (auto replica = cluster.servers().begin() + 1;
         can_copy && obstacle.empty() && replica != cluster.servers().end(); ++replica) {
      obstacle = find_copy_obstacle(cluster, options, installation, cluster.master().key, replica->key);
    }
    return obstacle.empty()
               ? Result<void>()
               : failure("a rebuild would not work yet, which --rebuild auto needs: {}. Nothing was changed{}",
                         obstacle, uses_ssh() ? ".\n" + ssh_preparation() : "");
  }

  [[nodiscard]] std::string describe_enrollment() const {
    const auto& installation = enrollment_.installation;
    if (enrollment_.way == Way::new_files) {
      auto text = "\nConfiguration:\n" + files_.configuration + files_.carried;
      for (const auto& path : files_.kept) {
        text += path + " exists and is left as it is; add what it lacks of the above.\n";
      }
      return text + files_.keys_to_set;
    }
    const auto keys =
        installation.configuration ? describe_missing_keys(cluster, options, *installation.configuration) : "";
    if (enrollment_.has_own_login) {
      return keys + "\nThis cluster has accounts or TLS of its own, so the nodes will need one more entry.\n";
    }
    const auto state =
        enrollment_.way == Way::commands ? "The running orchestrator is asked to protect the cluster at the end."
        : installation.node              ? "The running orchestrator does not use that file yet."
                            : "Its orchestrator cannot be asked: " + log_text(installation.why_no_node.message);
    return fmt::format("{}\nThe accounts are those of {}. {}\n", keys, installation.file.string(), state);
  }

  Result<void> protect_now() {
    if (const auto done = enroll(cluster, options, enrollment_.installation, settings_.durability); !done) {
      return failure(
          "the servers are prepared, but orchestrator has not protected {}: {}. Correct that, check that it runs with "
          "{}, then run setup again",
          options.alias, log_text(done.error().message), enrollment_.installation.file.string());
    }
    print(fmt::format("\nCluster {} is protected now. See the result:\n  {}\n", log_text(options.alias),
                      log_text(topology::client_command("status", options.alias))));
    return {};
  }

  Enrollment enrollment_;
  SettingsPlan settings_;
  FilesPlan files_;
};

}  // namespace

Result<Plan> plan(Options options) {
  const auto work = std::make_shared<ProtectCluster>(std::move(options));
  auto planned = work->plan();
  if (!planned) {
    return for_caller(planned.error(), work->options);
  }
  planned->work = work;
  return planned;
}

}  // namespace orchestrator::setup
