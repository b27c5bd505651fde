// Follows protect.md, group.md, migrate.md, route.md, monitor.md and sources.md.
#include "installation.hpp"

#include <algorithm>
#include <boost/json.hpp>
#include <format>
#include <ranges>
#include <regex>
#include <sstream>
#include <stdexcept>

#include "packages.hpp"
#include "remedies.hpp"

namespace deployments {

using namespace std::chrono_literals;
namespace json = boost::json;

namespace {

const sandbox::Account go_account{"orchestrator", "Topology-password-1"};

// The indented lines that follow the first line with this text.
std::vector<std::string> lines_after(const std::string& output, const std::string& heading) {
  std::vector<std::string> lines;
  if (!output.contains(heading)) return lines;
  std::istringstream rest(output.substr(output.find('\n', output.find(heading)) + 1));
  for (std::string line; std::getline(rest, line) && line.starts_with("  ");) lines.push_back(line.substr(2));
  return lines;
}

std::string node_names(const Site& site, const std::string& before, const std::string& after) {
  return site.nodes | std::views::transform([&](const Host* each) { return before + each->name() + after; }) |
         std::views::join_with(',') | std::ranges::to<std::string>();
}

class Installer {
 public:
  explicit Installer(Scene& scene) : scene_(scene), deployment_(scene.deployment), choices_(deployment_.choices) {}

  void run() {
    if (choices_.has("two-sites")) {
      auto& east = add_site("east", {"db1", "db2"}, 1);
      start_first_site(east);
      start_standby(add_site("west", {"db3", "db4"}, 4), east);
    } else {
      std::vector<std::string> names{"db1", "db2", "db3", "db4"};
      names.resize(choices_.has("pair") ? 2 : choices_.has("three") ? 3 : 4);
      start_first_site(add_site("shop", names, 1));
    }
    deployment_.application.read_sessions();
    for (const auto& site : deployment_.sites) {
      start_prometheus(deployment_.sites, site);
      if (choices_.has("setup")) {
        const auto token =
            demand(site, from_guide("group.md", "orchestrator-client create-api-token --name deploy --role operator"));
        if (scene_.token.empty()) scene_.token = token.substr(0, token.find('\n'));
      }
      take_backup(site);
    }
  }

 private:
  Site& add_site(const std::string& alias, const std::vector<std::string>& servers, int first_node) {
    auto& site = deployment_.sites.emplace_back();
    site.alias = alias;
    for (const auto& name : servers) site.servers.push_back(&deployment_.add_server(name));
    for (int number = 0; number < (choices_.has("one-node") ? 1 : 3); ++number) {
      site.nodes.push_back(&deployment_.host(std::format("orc{}", first_node + number)));
      install_programs(*site.nodes.back());
      install_node(*site.nodes.back());
    }
    site.proxy = &deployment_.host(alias + "-db");
    // The single node of `setup` listens only on its own host.
    site.console = choices_.has("one-node") && choices_.has("setup") ? site.nodes.front() : &deployment_.host("desk");
    install_programs(*site.console);
    site.console->run("mkdir " + site.folder());
    start_haproxy(site);
    return site;
  }

  void start_first_site(const Site& site) {
    const auto& master = *site.servers.front();
    for (const auto* server : site.servers) {
      if (server != &master) server->add_options("read_only=ON");
      server->systemctl("start");
      Application::load_archive(*server);
      create_accounts(*server);
      if (server != &master) server->replicate_from(master, replication_account, choices_.has("gtids"));
    }
    if (choices_.has("three-and-one") && choices_.has("delayed")) {
      site.servers.back()->sql({"STOP REPLICA",
                                choices_.is_mariadb() ? "CHANGE MASTER TO MASTER_DELAY = 5"
                                                      : "CHANGE REPLICATION SOURCE TO SOURCE_DELAY = 5",
                                "START REPLICA"});
    }
    deployment_.application.create_schema(master);
    start_clients(site);
    choices_.has("setup") ? set_up(site, "") : start_with_go_configuration(site);
    if (choices_.has("three-and-one") && choices_.has("excluded")) {
      await_members(site);
      demand(site, from_guide("routine.md", "orchestrator-client register-candidate db3:3306 prefer",
                              {{"db3", "db4"}, {"prefer", "must_not"}}));
    }
    if (choices_.has("go-then-setup")) set_up_later(site, "");
    if (needs_restart_) {
      await_members(site);
      static_cast<void>(follow_status(scene_));
      restart_drained(site, master);
      needs_restart_ = false;
    }
    if (!within(60s, [this] { return deployment_.application.pool_writes(); }))
      throw Refusal("no client writes through the proxy: " + read_status(site).summary());
    if (choices_.has("log-reader")) start_log_reader(site, choices_);
  }

  void start_standby(const Site& site, const Site& primary) {
    const auto& master = *site.servers.front();
    for (const auto* server : site.servers) {
      server->add_options(choices_.is_mariadb() ? "read_only=ON\nlog_slave_updates"
                                                : "read_only=ON\ngtid_mode=ON\nenforce_gtid_consistency=ON");
      if (choices_.has("copied-standby")) {
        server->restore_snapshot_of(server == &master ? deployment_.master() : master);
      } else {
        server->systemctl("start");
        create_accounts(*server);
      }
      if (server != &master) server->replicate_from(master, replication_account, true);
    }
    start_clients(site);
    const auto* const source = " --source east-db:3306 --standby";
    if (choices_.has("setup")) {
      site.console->write(site.folder() + "/east.conf.json", primary.nodes.front()->read(configuration_file));
      set_up(site, from_guide("sources.md", std::string(source) + " --accounts-from east.conf.json"));
    } else {
      start_with_go_configuration(site);
    }
    await_members(site);
    demand(site, from_guide("sources.md", "orchestrator-client set-source west east-db:3306 --standby"));
    if (choices_.has("go-then-setup")) set_up_later(site, source);
    pair_sites(primary, site);
    const auto advice = std::regex_replace(copy_advice_, std::regex("-- db3 db4"), "-- db1 db2 db3 db4");
    deployment_.join_sites_during([&] {
      for (const auto* each : {&primary, &site}) prepare_copies(advice, *each, deployment_.members());
    });
    if (choices_.has("empty-standby")) rebuild_site(deployment_, site, site.servers);
  }

  // These accounts are older than the binary logs.
  void create_accounts(const Database& server) const {
    const auto create = [](const sandbox::Account& account) {
      return std::format("CREATE USER {} IDENTIFIED BY '{}'", account.name, account.password);
    };
    std::vector<std::string> statements{create(replication_account), "GRANT REPLICATION SLAVE ON *.* TO repl"};
    if (!choices_.has("setup")) {
      statements.insert(statements.end(),
                        {create(go_account),
                         "GRANT SUPER, PROCESS, REPLICATION SLAVE, REPLICATION CLIENT, RELOAD ON *.* TO orchestrator",
                         "GRANT DROP ON `_pseudo_gtid_`.* TO orchestrator"});
      if (choices_.is_mariadb()) {
        // SUPER does not stand for these privileges there, and migrate.md refers to this list.
        for (const auto* list : {"GRANT SLAVE MONITOR, BINLOG MONITOR, REPLICATION MASTER ADMIN, PROCESS",
                                 "GRANT REPLICATION SLAVE ADMIN, READ_ONLY ADMIN, CONNECTION ADMIN, RELOAD"})
          statements.push_back(from_guide("prepare.md", list + std::string(" ON *.* TO 'orchestrator'@'%'")));
      } else {
        statements.emplace_back("GRANT SELECT ON mysql.slave_master_info TO orchestrator");
      }
    }
    server.sql_unlogged(statements);
  }

  // Returns when the replicas are connected.
  void start_clients(const Site& site) {
    deployment_.application.add_pool(*site.proxy);
    for (const auto* server : site.servers) deployment_.application.add_local_client(server->host());
    if (!within(60s, [&] { return std::ranges::all_of(site.servers | std::views::drop(1), &Database::replicates); }))
      throw std::runtime_error("the stock servers do not replicate");
  }

  // Runs `setup` without and with --apply, and edits the option files. Returns the output of the second run.
  template <class Place>
  std::string plan_and_apply(const Site& site, const Place& place, const std::string& command) {
    static const std::regex gtid_line(" *(gtid_mode|enforce_gtid_consistency)=.*\n");
    const auto plan = demand(place, command);
    for (const auto* server : site.servers) {
      if (!add_option_lines(std::regex_replace(plan, gtid_line, ""), *server)) continue;
      if (server == site.servers.front()) {
        needs_restart_ = true;
      } else {
        server->systemctl("restart");
        if (!within(60s, [&] { return server->replicates(); }))
          throw std::runtime_error("a restarted replica does not replicate");
      }
    }
    auto output = demand(place, command + " --apply");
    // protect.md adds the lines for GTIDs only after this step.
    for (const auto* server : site.servers) add_option_lines(plan, *server);
    return output;
  }

  void set_up(const Site& site, const std::string& more) {
    const std::map<std::string, std::string> names{
        {"db1", site.servers.front()->name()}, {"shop", site.alias}, {"orc1,orc2,orc3", node_names(site, "", "")}};
    const bool is_group = site.nodes.size() > 1;
    const auto output = plan_and_apply(
        site, site,
        (is_group ? from_guide("group.md", "orchestrator setup db1:3306 --alias shop --nodes orc1,orc2,orc3", names)
                  : from_guide("protect.md", "orchestrator setup db1:3306 --alias shop", names)) +
            more);
    if (!is_group) demand(site, lines_after(output, "or, from the package:").at(0));
    for (const auto* node : is_group ? site.nodes : std::vector<const Host*>()) {
      std::filesystem::copy(site.console->path(site.folder() + "/" + node->name()), node->path("/home/dba"));
      for (const auto& command : lines_after(output, "Copy each node's directory")) demand(*node, command);
    }
    prepare_copies(copy_advice_ = output, site, site.servers);
    route(site);
  }

  void start_with_go_configuration(const Site& site) {
    for (const auto* node : site.nodes) {
      json::object keys{{"ListenAddress", ":3000"},
                        {"MySQLTopologyUser", go_account.name},
                        {"MySQLTopologyPassword", go_account.password},
                        {"BackendDB", "sqlite"},
                        {"SQLite3DataFile", std::string(state_folder) + "/go.sqlite3"},
                        {"InstancePollSeconds", 5},
                        {"RecoveryPeriodBlockSeconds", 3600},
                        {"RecoverMasterClusterFilters", json::array(1, json::value("*"))},
                        {"RecoverIntermediateMasterClusterFilters", json::array(1, json::value("*"))},
                        {"ApplyMySQLPromotionAfterMasterFailover", true},
                        {"ClusterNameToAlias", json::object{{"^db", site.alias}}},
                        {"AutoPseudoGTID", choices_.has("no-gtids")},
                        // migrate.md adds the rest.
                        {"AuthenticationMethod", "none"},
                        {"ReplicationUser", replication_account.name},
                        {"ReplicationPassword", replication_account.password}};
      if (site.nodes.size() > 1) {
        keys.insert({{"RaftEnabled", true},
                     {"RaftBind", node->address()},
                     {"RaftDataDir", std::string(state_folder) + "/raft"},
                     {"RaftNodes", json::value_from(site.nodes | std::views::transform(&Host::address) |
                                                    std::ranges::to<std::vector>())}});
      }
      node->write(configuration_file, json::serialize(keys));
      demand(*node, "systemctl restart orchestrator");
    }
    site.console->write(site.folder() + "/client.env",
                        "export ORCHESTRATOR_API=" + node_names(site, "http://", ":3000"));
    route(site);
    demand(site, "orchestrator-client -c discover -i " + site.servers.front()->name());
  }

  void set_up_later(const Site& site, const std::string& more) {
    await_members(site);
    const auto output =
        plan_and_apply(site, *site.nodes.front(),
                       from_guide("migrate.md", "orchestrator setup db1:3306 --config /etc/orchestrator.conf.json",
                                  {{"db1", site.servers.front()->name()}}) +
                           more);
    if (const auto keys = output.find("add these keys to the configuration of each node"); keys != std::string::npos) {
      const auto start = output.find("\n{", keys);
      configure(site, json::parse(output.substr(start, output.find("\n}", start) + 2 - start)).as_object());
      demand(site, from_guide("route.md", "orchestrator-client reload"));
    }
    prepare_copies(copy_advice_ = output, site, site.servers);
  }

  void route(const Site& site) {
    const auto hook = from_guide("route.md", "/usr/share/orchestrator/hooks/haproxy.sh shop shop/master 192.0.2.5:9999",
                                 {{"shop ", site.alias + " "}, {"192.0.2.5", site.proxy->address()}});
    configure(site, {{"PublishMasterProcesses", json::array(1, json::value(hook))}});
    if (!within(60s, [&] { return ask(site, "reload").exit_status == 0; }))
      demand(site, from_guide("route.md", "orchestrator-client reload"));
    const auto keys = configuration_of(*site.nodes.front());
    for (const auto* key : {"MySQLTopologyPassword", "ReplicationPassword"})
      deployment_.passwords.emplace(keys.at(key).as_string());
  }

  static void await_members(const Site& site) {
    if (!within(60s, [&] { return read_status(site).states.size() >= site.servers.size(); }))
      throw Refusal("the nodes do not find all servers: " + read_status(site).text);
  }

  Scene& scene_;
  Deployment& deployment_;
  const Choices& choices_;
  bool needs_restart_ = false;  // the master, once it is a replica
  std::string copy_advice_;     // of the last setup
};

}  // namespace

void install(Scene& scene) {
  Installer(scene).run();
}

json::object configuration_of(const Host& node) {
  return json::parse(node.read(configuration_file)).as_object();
}

void configure(const Site& site, const json::object& keys) {
  for (const auto* node : site.nodes) {
    auto all = configuration_of(*node);
    for (const auto& [name, value] : keys) all[name] = value;
    node->write(configuration_file, json::serialize(all));
  }
}

bool add_option_lines(const std::string& plan, const Database& server) {
  const auto heading = "Add to the option file of " + server.name() + ":3306";
  server.add_options(lines_after(plan, heading) | std::views::join_with('\n') | std::ranges::to<std::string>());
  return plan.contains(heading) && !plan.contains(heading + " (no restart");
}

void prepare_copies(const std::string& output, const Site& site, const std::vector<const Database*>& servers) {
  if (!output.contains("Copies need SSH")) return;
  const auto script = [&](const char* heading) {
    auto lines = lines_after(output, heading);
    std::erase_if(lines, [](const std::string& line) { return line.starts_with("apt-get "); });  // installed already
    return lines | std::views::join_with('\n') | std::ranges::to<std::string>();
  };
  for (const auto* server : servers) start_sshd(server->host());
  std::string keys;
  for (const auto* node : site.nodes) keys += node->run(script("On each node, as root"));
  for (const auto* server : servers) {
    server->host().write("/home/dba/nodes.pub", keys);
    server->host().run("cp " + e2e::program("orchestrator-rebuild-mariadb") + " .\n" + script("On each database host"));
  }
}

void restart_drained(const Site& site, const Database& server) {
  demand(site, from_guide("routine.md", "orchestrator-client drain db3:3306", {{"db3", server.name()}}));
  server.systemctl("restart");
  demand(site, from_guide("routine.md", "orchestrator-client undrain db3:3306", {{"db3", server.name()}}));
}

void pair_sites(const Site& primary, const Site& standby) {
  const std::map<std::string, std::string> names{
      {"east", primary.alias}, {"west", standby.alias}, {"orc4", standby.nodes.front()->name()}};
  auto command = from_guide("sources.md",
                            "orchestrator-client pair-sites east west --source west-db:3306 --to-api https://orc4:3000 "
                            "--to-token-file west.token --to-ca-file west/ca.pem",
                            names);
  if (configuration_of(*standby.nodes.front()).contains("UseSSL")) {
    std::ignore = ask(standby, "revoke-api-token pairing");
    demand(standby,
           from_guide("sources.md",
                      "orchestrator-client create-api-token --name pairing --role admin --duration 1h >west.token",
                      names));
    demand(primary,
           std::format("mkdir -p {0} && cp {1}/ca.pem {0} && cp {1}/{0}.token .", standby.alias, standby.folder()));
  } else {
    command = command.substr(0, command.find("https")) + node_names(standby, "http://", ":3000");
  }
  demand(primary, command);
}

void rebuild_site(Deployment& deployment, const Site& site, const std::vector<const Database*>& servers) {
  deployment.join_sites_during([&] {
    for (const auto* server : servers) {
      demand(site, from_guide("sources.md", "orchestrator-client rebuild db1:3306 --accept-data-loss",
                              {{"db1", server->name()}}));
    }
  });
}

void take_backup(const Site& site) {
  demand(site, from_guide("maintain.md", "orchestrator-client backup --file orchestrator.backup"));
}

}  // namespace deployments
