// A user with replicating servers, who runs `orchestrator setup` and starts nodes with its files.
#pragma once

#include <list>

#include "failover/watched_cluster.hpp"

namespace e2e {

struct Newcomer {
  // The servers replicate by file and position, and all are writable.
  explicit Newcomer(sandbox::Flavour flavour, std::vector<std::string> settings = {})
      : cluster({.flavour = flavour, .settings = std::move(settings)}) {
    const bool is_mysql = flavour == sandbox::Flavour::mysql;
    for (const std::size_t replica : {1U, 2U}) {
      for (const auto* statement : {"STOP REPLICA",
                                    is_mysql ? "CHANGE REPLICATION SOURCE TO SOURCE_AUTO_POSITION = 0"
                                             : "CHANGE MASTER TO MASTER_USE_GTID = no",
                                    "START REPLICA", "SET GLOBAL read_only = OFF"}) {
        cluster.servers[replica].execute(statement);
      }
    }
    for (const std::string mode : {"ON_PERMISSIVE", "OFF_PERMISSIVE", "OFF"}) {
      for (std::size_t number = 0; is_mysql && number < cluster.servers.size(); ++number) {
        cluster.servers[number].execute("SET GLOBAL gtid_mode = " + mode);
      }
    }

    std::ofstream(here + "/login.cnf") << "[client]\nuser = root\npassword = \"" << sandbox::root_account().password
                                       << "\"\n";
  }

  // It finds no orchestrator but that of this test.
  [[nodiscard]] ProgramRun administer(std::vector<std::string> command) const {
    command.insert(command.begin(), program("orchestrator"));
    command.insert(command.end(), {"--login-file", here + "/login.cnf"});
    return run({command,
                {{"ORCHESTRATOR_CONFIG_FILE", installed}, {"ORCHESTRATOR_API", api}, {"ORCHESTRATOR_TOKEN", token}},
                std::chrono::seconds(180)});
  }

  [[nodiscard]] ProgramRun run_setup(const std::vector<std::string>& more) {
    std::vector<std::string> command{"setup", cluster.servers[2].endpoint(), "--output", here + "/out", "--alias",
                                     "shop"};
    command.insert(command.end(), {"--listen", "127.0.0.1:" + std::to_string(port.port())});
    command.insert(command.end(), more.begin(), more.end());
    return administer(command);
  }

  [[nodiscard]] ProgramRun setup(const std::vector<std::string>& more) {
    auto ran = run_setup(more);
    UNSCOPED_INFO(ran.output << ran.errors);
    return ran;
  }

  // Adds the lines that the plan names for a server, and restarts it if it says so.
  static void edit_option_file(const std::string& plan, sandbox::Server& server) {
    const auto heading = plan.find("Add to the option file of " + server.endpoint());
    REQUIRE(heading != std::string::npos);
    const auto section = plan.substr(heading, plan.find("\n\n", heading) - heading);
    std::ofstream(server.directory() / "my.cnf", std::ios::app) << section.substr(section.find('\n')) << "\n";
    if (contains(section, "(then restart it)")) server.restart();
  }

  void start_node(const std::string& directory) {
    nodes.emplace_back(
        sandbox::ProcessOptions{{program("orchestrator"), "-config", "orchestrator.conf.json", "http"},
                                directory + "/log",
                                directory,
                                {{"REBUILD_SSH", ssh}, {"REBUILD_REMOTE", program("orchestrator-rebuild-mariadb")}}});
  }

  // All that the guide says, up to a node that runs with a copy of the file.
  void protect() {
    const auto applied = setup({"--account", "guard", "--semi-sync", "wait", "--observe", "0", "--apply"});
    REQUIRE(applied.exit_status == 0);
    for (std::size_t number = 0; number < cluster.servers.size(); ++number) {
      if (contains(applied.output, cluster.servers[number].endpoint()))
        edit_option_file(applied.output, cluster.servers[number]);
    }
    std::filesystem::create_directory(here + "/etc");
    std::filesystem::copy(here + "/out/orchestrator.conf.json", installed);
    start_node(here + "/etc");
    REQUIRE(shows("status", "semi-sync  yes"));
  }

  [[nodiscard]] bool shows(const std::string& arguments, const std::string& text) const {
    ProgramRun last;
    const auto matches = [&] {
      last = run({{"/bin/sh", "-c", preamble + program("orchestrator-client") + " " + arguments}, {}});
      return last.exit_status == 0 && contains(last.output, text);
    };
    const bool has_matched = support::wait_until(matches, patience, std::chrono::milliseconds(200));
    UNSCOPED_INFO(last.output << last.errors << file_text(here + "/out/log") << file_text(here + "/etc/log"));
    return has_matched;
  }

  WatchedCluster cluster;
  std::string here = cluster.directory.path().string();
  std::string installed = here + "/etc/orchestrator.conf.json";
  std::string api;            // for administer()
  std::string token;          // likewise
  std::string ssh = "false";  // the servers' addresses have no SSH server
  sandbox::PortLease port;
  std::string preamble = "ORCHESTRATOR_API=http://127.0.0.1:" + std::to_string(port.port()) + " ";
  std::list<sandbox::Process> nodes;
};

}  // namespace e2e
