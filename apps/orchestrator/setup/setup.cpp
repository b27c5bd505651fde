// The files come before the accounts, so that no account is left whose password is lost.
#include "setup/setup.hpp"

#include <fmt/ranges.h>

#include <algorithm>

#include "setup/files.hpp"
#include "topology/text.hpp"

namespace orchestrator::setup {
namespace {

using Print = std::function<void(const std::string&)>;
using topology::log_text;
using topology::supervisor::ServerSetting;

Configuration with_login(const Options& options, const topology::mysql::Credentials& login) {
  Configuration configuration;
  configuration.topology.user = login.user;
  configuration.topology.password = Secret(login.password);
  configuration.topology.use_mutual_tls = !options.ca_file.empty();
  configuration.topology.ssl_ca_file = options.ca_file;
  return configuration;
}

std::string describe_servers(const Cluster& cluster, const Options& options) {
  std::string text = "Cluster " + options.alias + ":\n";
  for (const auto& server : cluster.servers()) {
    const auto role = &server == &cluster.master() ? "master" : "replica of " + server.master_key().to_string();
    text += "  " + log_text(fmt::format("{}, {}, {}", server.key.to_string(), server.version.text, role)) + "\n";
  }
  return text;
}

std::string describe_rebuild(const Cluster& cluster, const Options& options) {
  if (options.rebuild == Rebuild::off) {
    return "not prepared";
  }
  const auto* const method =
      uses_clone(cluster, options) ? "It uses CLONE, so the topology account may copy all data and restart a server "
                                     "(--rebuild off declines that)"
      : cluster.master().version.is_mariadb()
          ? "It uses mariadb-backup over SSH; orchestrator-rebuild-mariadb --help says what each host needs"
          : "These servers have no CLONE, so set RebuildProcesses";
  return fmt::format("{}. {}",
                     options.rebuild == Rebuild::automatic ? "automatic for an old master, if no client was told of "
                                                             "its extra transactions; they are saved to a file first"
                                                           : "on request; the alternative is --rebuild auto",
                     method);
}

bool needs_restart(const std::vector<ServerSetting>& lines) {
  return std::ranges::count(lines, ServerSetting::Effect::at_restart, &ServerSetting::effect) > 0;
}

std::string describe_option_files(const Cluster& cluster, const SettingsPlan& plan) {
  std::string text;
  for (const auto& server : cluster.servers()) {
    const auto& lines = plan.option_lines.at(server.key);
    if (lines.empty()) {
      continue;
    }
    const auto* const restart = !needs_restart(lines)          ? "no restart is needed"
                                : &server == &cluster.master() ? "restart it once it is a replica"
                                                               : "then restart it";
    text +=
        fmt::format("\nAdd to the option file of {} ({}):\n  [mysqld]\n", log_text(server.key.to_string()), restart);
    for (const auto& line : lines) {
      text += fmt::format("  {}={}{}\n", line.name, line.value,
                          line.effect == ServerSetting::Effect::at_restart ? "  # needs a restart" : "");
    }
  }
  return text;
}

// With the new account, as a node will see it. Only now can readiness judge that account's privileges.
std::string describe_readiness(const Options& options, const Accounts& accounts, Cluster& administered) {
  for (const auto& server : administered.servers()) {
    const auto login = administered.await([&] { return administered.try_login(server.key, accounts.topology); },
                                          std::chrono::seconds(10));
    if (!login) {
      return "\nThe new account does not work from here yet: " + log_text(login.error().message()) + "\n";
    }
  }
  auto configuration = with_login(options, accounts.topology);
  configuration.attributes.replication_user = accounts.replication.user;
  configuration.recovery.master_cluster_filters = {"*"};
  Cluster cluster(configuration);
  const auto scanned = cluster.scan(options.seed);
  const auto readiness = scanned ? cluster.readiness() : scanned.error();
  if (!readiness) {
    return "\nReadiness is not known: " + log_text(readiness.error().context) + "\n";
  }
  std::string text = readiness->is_ready() ? "\nReadiness: ready\n" : "\nReadiness: not ready yet\n";
  for (const auto& point : readiness->points) {
    if (!point.setting) {
      const auto instance = point.instance.is_valid() ? point.instance.to_string() + ": " : "";
      text += "  " +
              log_text(fmt::format("{}: {}{}{}{}", to_string(point.severity), instance, point.problem,
                                   point.remedy.empty() ? "" : " -> ", point.remedy)) +
              "\n";
    }
  }
  return text;
}

std::string describe_next(const Options& options) {
  const auto file = [&](const std::filesystem::path& name) {
    return topology::shell_word((options.output / name).lexically_normal().string());
  };
  const std::string install = "install -m 0640 -g orchestrator ";
  if (options.nodes.empty()) {
    return fmt::format(
        "\nNext, edit the option files and restart the replicas that need it. Then start orchestrator:\n"
        "  orchestrator -config {0} http\n"
        "or, from the package:\n  {1}{0} /etc/ && systemctl restart orchestrator\n"
        "and see the result:\n  orchestrator-client status\n",
        file("orchestrator.conf.json"), install);
  }
  return fmt::format(
      "\nNext, edit the option files and restart the replicas that need it. Keep {0} in a safe place. Copy each node's "
      "directory to its host, and run there:\n"
      "  {1}-D -t {2} ca.pem node.pem node.key\n  {1}orchestrator.conf.json /etc/ && systemctl restart orchestrator\n"
      "Then see the result:\n  . {3} && orchestrator-client status\n",
      file("ca.key"), install, topology::shell_word(options.install_directory.string()),
      topology::shell_word(std::filesystem::absolute(options.output / "client.env").lexically_normal().string()));
}

Result<void> carry_out(const Steps& steps, const Options& options, const Print& print) {
  print(steps.empty() ? "\nNothing is left to change.\n" : options.applies ? "\nSteps:\n" : "\nSteps of --apply:\n");
  for (const auto& step : steps) {
    print("  " + log_text(step.shown) + "\n");
    if (const auto done = options.applies ? step.run() : Result<void>(); !done) {
      return failure("{}: {}; correct that and run setup again, which continues here", log_text(step.shown),
                     log_text(done.error().context));
    }
  }
  return {};
}

Result<void> set_up(Cluster& cluster, const Options& options, const Accounts& accounts, const Print& print) {
  const auto account_steps = plan_accounts(cluster, options, accounts);
  const auto settings = account_steps ? plan_settings(cluster, options) : account_steps.error();
  if (!settings) {
    return settings.error();
  }
  const auto files = plan_files(cluster, options, accounts, settings->durability);
  print(describe_servers(cluster, options) + "\nSemi-sync: " + settings->semi_sync + ".\n");
  print("\nRebuild: " + describe_rebuild(cluster, options) + ".\n");
  print("\nConfiguration:\n" + files.configuration);
  for (const auto& path : files.kept) {
    print(path + " exists and is left as it is; add what it lacks of the above.\n");
  }
  Steps steps;
  for (const auto& part : {files.steps, *account_steps, plan_gtids(cluster), settings->steps}) {
    steps.insert(steps.end(), part.begin(), part.end());
  }
  print(describe_option_files(cluster, *settings));
  if (auto done = carry_out(steps, options, print); !done) {
    return done;
  }
  print(options.applies ? describe_readiness(options, accounts, cluster) + describe_next(options)
                        : "\nNothing was changed. Add --apply to carry out the steps.\n");
  return {};
}

}  // namespace

Result<void> run(const std::vector<std::string>& arguments, const Print& print) {
  const auto options = parse_options(arguments);
  if (options && !options->help.empty()) {
    print(options->help);
    return {};
  }
  const auto accounts = options ? find_accounts(*options) : options.error();
  const auto login = accounts ? read_login(*options) : accounts.error();
  if (!login) {
    return login.error();
  }
  Cluster cluster(with_login(*options, *login));
  const auto scanned = cluster.scan(options->seed);
  return scanned ? set_up(cluster, *options, *accounts, print) : scanned;
}

}  // namespace orchestrator::setup
