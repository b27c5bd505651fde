// Follows docs/how-to/protect.md: replicating servers, setup, the option files, then the nodes.
#include "deployment.hpp"

#include <sys/mount.h>

#include <algorithm>
#include <boost/json.hpp>
#include <csignal>
#include <cstdio>
#include <fstream>
#include <future>
#include <iterator>
#include <stdexcept>

#include "failover/published_masters.hpp"
#include "sandbox/accounts.hpp"
#include "sandbox/replication.hpp"
#include "skip.hpp"
#include "wait_until.hpp"

namespace e2e::sites {

using namespace std::chrono_literals;
namespace fs = std::filesystem;

namespace {

std::string names_of(const Hosts& hosts) {
  std::string names;
  for (const auto host : hosts) {
    names += host == store_host ? " consul"
                                : (host < all_sites.size() ? " node" : " db") + std::to_string(host % all_sites.size());
  }
  return names;
}

}  // namespace

Hosts all_but(const Hosts& these) {
  Hosts others;
  for (std::size_t host = 0; host <= store_host; ++host) {
    if (std::ranges::count(these, host) == 0) others.push_back(host);
  }
  return others;
}

void say(const std::string& text) {
  const auto now = std::chrono::system_clock::now();
  const std::chrono::hh_mm_ss time(
      std::chrono::floor<std::chrono::milliseconds>(now - std::chrono::floor<std::chrono::days>(now)));
  std::printf("%02ld:%02ld:%02ld.%03ld %s\n", time.hours().count(), time.minutes().count(), time.seconds().count(),
              time.subseconds().count(), text.c_str());
  std::fflush(stdout);
}

bool within(std::chrono::milliseconds limit, const std::function<bool()>& condition) {
  const auto holds = [&] {
    try {
      return condition();
    } catch (const sandbox::SqlError&) {
      return false;
    }
  };
  return support::wait_until(holds, limit, 250ms);
}

Deployment::Deployment(sandbox::Flavour flavour, const std::string& server_program, Load load, std::string consul_token)
    : node_programs_(all_sites.size(), server_program),
      network_(sandbox::hosts_or_skip(store_host + 2)),
      outside_(network_, store_host + 1) {
  const auto programs = sandbox::found_or_skip(sandbox::find_database(flavour));
  {
    const sandbox::Hosts::Visit visit(network_, store_host);
    consul_.emplace(
        sandbox::found_or_skip(sandbox::find_consul()),
        sandbox::ConsulOptions{.acl_token = std::move(consul_token), .host = sandbox::Hosts::address(store_host)});
  }
  auto settings = load == Load::busy ? Workload::server_settings() : std::vector<std::string>();
  settings.insert(settings.end(), {"innodb-use-native-aio=OFF", "loose-innodb-log-writer-threads=OFF",
                                   // The servers' defaults, which other sandboxes change.
                                   "innodb-doublewrite=ON", "relay-log-recovery=OFF"});
  for (const auto site : all_sites) {
    servers_.emplace_back(programs, directory_.path(),
                          sandbox::ServerOptions{.name = "db" + std::to_string(site),
                                                 .address = sandbox::Hosts::address(database_host(site)),
                                                 .settings = settings});
  }
  if (flavour == sandbox::Flavour::mariadb) {
    ssh_.emplace(directory_.path() / "ssh");
    for (const auto site : all_sites) {
      const sandbox::Hosts::Visit visit(network_, database_host(site));
      ssh_->add(server(site));
    }
  }
  start_replication();
  if (load == Load::busy) Workload::prepare(server(0));
  set_up();
  heal();
  start_clients(load);
}

void Deployment::start_clients(Load load) {
  constexpr std::uint64_t rows_of_a_client = 1'000'000'000;
  clients_.emplace_back(*consul_, "shop", ClientOptions{.pause_between_rows = 100ms});
  for (const auto site : all_sites) {
    clients_.emplace_back(*consul_, "shop",
                          ClientOptions{.lookup = ClientOptions::Lookup::never,
                                        .first_row = (site + 1) * rows_of_a_client,
                                        .pause_between_rows = 70ms,
                                        .server = server(site).endpoint(),
                                        .site = {&network_, database_host(site)}});
  }
  if (load == Load::light) return;
  // Each commit that these give up keeps its connection, so they fill a master that waits for ten seconds.
  for (int number = 0; number < 20; ++number) {
    clients_.emplace_back(*consul_, "shop",
                          ClientOptions{.lookup = ClientOptions::Lookup::after_errors,
                                        .first_row = clients_.size() * rows_of_a_client,
                                        .pause_between_rows = 500ms});
  }
  workload_.emplace(
      std::vector<const sandbox::Server*>{&server(0), &server(1), &server(2)},
      [this] { return published_master(*consul_, "shop"); }, Workload::Jobs::on);
}

Deployment::~Deployment() {
  kill(all_but({store_host}));
  for (const auto site : all_sites) ::umount2((node_directory(site) / "data").c_str(), MNT_DETACH);
}

void Deployment::start_replication() {
  start({database_host(0), database_host(1), database_host(2)});
  sql(0, "CREATE DATABASE app");
  sql(0, "CREATE TABLE app.written (number BIGINT PRIMARY KEY)");
  for (const Site site : {1U, 2U}) {
    // The default retry of a minute would leave few rounds.
    sandbox::start_replication(server(site), server(0),
                               {.channel = "", .timers = {.heartbeat = 30s, .connect_retry = 5s}});
    if (!within(30s, [&] { return sandbox::caught_up(server(site), server(0)); }))
      throw std::runtime_error("replication does not start");
  }
}

void Deployment::set_up() {
  const auto login = directory_.path() / "login.cnf";
  std::ofstream(login) << "[client]\nuser = root\npassword = \"" << sandbox::root_account().password << "\"\n";
  std::string nodes;
  for (const auto site : all_sites) nodes += sandbox::Hosts::address(node_host(site)) + ",";
  const auto setup = run({{node_programs_.front(),
                           "setup",
                           server(0).endpoint(),
                           "--alias",
                           "shop",
                           "--account",
                           "guard",
                           "--login-file",
                           login,
                           "--output",
                           directory_.path(),
                           "--nodes",
                           nodes,
                           "--install-dir",
                           ".",
                           "--data-dir",
                           "data",
                           "--rebuild",
                           "auto",
                           "--apply"},
                          {{"ORCHESTRATOR_CONFIG_FILE", directory_.path() / "not-installed"}, {"ORCHESTRATOR_API", ""}},
                          120s});
  if (setup.exit_status != 0) throw std::runtime_error("setup has failed: " + setup.output + setup.errors);
  for (const auto site : all_sites) {
    const auto lines =
        setup.output.find('\n', setup.output.find("Add to the option file of " + server(site).endpoint()));
    std::ofstream(server(site).directory() / "my.cnf", std::ios::app)
        << setup.output.substr(lines, setup.output.find("\n\n", lines) - lines) << '\n';

    const auto here = node_directory(site);
    std::ifstream file(here / "orchestrator.conf.json");
    std::string keys(std::istreambuf_iterator<char>(file), {});
    std::ofstream(here / "orchestrator.conf.json")
        << keys.insert(1, R"("ConsulAddress": ")" + consul_->address() + "\",");
    std::ofstream(here / "clock") << std::string(sizeof(std::int64_t), '\0');
    fs::create_directory(here / "data");
    if (::mount("tmpfs", (here / "data").c_str(), "tmpfs", 0, "size=128m") != 0)
      support::skip_test("A small file system cannot be mounted here");
  }
}

fs::path Deployment::node_directory(Site site) const {
  return directory_.path() / sandbox::Hosts::address(node_host(site));
}

// ---- Asking --------------------------------------------------------------------------------------------------------

sandbox::ResultSet Deployment::sql(Site site, const std::string& statement) {
  return sandbox::SqlConnection({server(site).host(), server(site).port(), sandbox::root_account(), 5s})
      .query(statement);
}

ProgramRun Deployment::ask(const std::string& arguments) const {
  return run({{"/bin/sh", "-c", R"(. "$0" && exec "$1" )" + arguments, directory_.path() / "client.env",
               program("orchestrator-client")},
              {},
              90s});
}

ProgramRun Deployment::order(const std::string& arguments) const {
  auto answer = ask(arguments);
  say("$ " + arguments + " -> " + std::to_string(answer.exit_status) + "\n" + answer.output + answer.errors);
  return answer;
}

void Deployment::acknowledge_blocking() const {
  boost::json::array recoveries;
  for (int page = 0;; ++page) {
    const auto answer = ask("api audit-recovery/" + std::to_string(page));
    if (answer.exit_status != 0) return;
    const auto listed = boost::json::parse(answer.output).as_array();
    if (listed.empty()) break;
    recoveries.insert(recoveries.end(), listed.begin(), listed.end());
  }
  const auto automatic = std::ranges::count_if(recoveries, [](const auto& each) {
    return each.at("AcknowledgedComment").as_string().starts_with("nothing was lost");
  });
  const bool is_upgraded = std::ranges::count(node_programs_, program("orchestrator")) == std::ssize(node_programs_);
  for (const auto& each : recoveries) {
    const auto* const certificate = each.as_object().if_contains("Certificate");
    const bool ends_by_itself =
        is_upgraded && automatic < 3 && certificate != nullptr && certificate->at("Verdict") == "LOSSLESS";
    if (each.at("IsSuccessful") == true && each.at("Acknowledged") == false && !ends_by_itself)
      order("api 'ack-recovery/" + boost::json::serialize(each.at("Id")) + "?comment=seen'");
  }
}

std::optional<Site> Deployment::leader() const {
  const auto address = ask("raft-leader").output;
  for (const auto site : all_sites) {
    if (address.starts_with(sandbox::Hosts::address(node_host(site)) + ":")) return site;
  }
  return std::nullopt;
}

void Deployment::transfer_leadership(Site site) const {
  const auto leads = [&] {
    if (leader() == site) return true;
    static_cast<void>(ask("-c api -path raft-yield/" + sandbox::Hosts::address(node_host(site))));
    return false;
  };
  if (!within(30s, leads)) throw std::runtime_error("the chosen node does not lead");
}

void Deployment::make_leader(Site site) const {
  const auto is_healthy = [&] {
    transfer_leadership(site);
    return ask("status").exit_status == 0;
  };
  if (!within(30s, is_healthy)) throw std::runtime_error("the cluster is not healthy: " + ask("status").output);
}

std::optional<Site> Deployment::published() const {
  const auto found = std::ranges::find(servers_, published_master(*consul_, "shop"), &sandbox::Server::endpoint);
  return found == servers_.end() ? std::nullopt : std::optional(static_cast<Site>(found - servers_.begin()));
}

bool Deployment::takes_writes(std::chrono::milliseconds limit) const {
  return clients_.front().makes_progress(3, limit);
}

// ---- Faults --------------------------------------------------------------------------------------------------------

void Deployment::start_node(Site site) {
  const auto here = node_directory(site);
  std::vector<std::string> command{node_programs_.at(site), "-config", "orchestrator.conf.json", "http"};
  if (fs::exists(here / "hosts")) {
    command.insert(command.begin(), {"/usr/bin/env", "unshare", "-m", "sh", "-c",
                                     R"(mount --bind hosts /etc/hosts && exec "$@")", "sh"});
  }
  nodes_.at(site).emplace(sandbox::ProcessOptions{command,
                                                  here / "log",
                                                  here,
                                                  {{"LD_PRELOAD", SITES_PRELOAD},
                                                   {"ASAN_OPTIONS", "verify_asan_link_order=0"},
                                                   {"CLOCK_SHIFT", here / "clock"},
                                                   {"STATEMENT_GATE", here / "gate"}}});
}

void Deployment::start(const Hosts& hosts) {
  Hosts started;
  for (const auto host : hosts) {
    const sandbox::Hosts::Visit visit(network_, host);
    const auto site = host % all_sites.size();
    if (host == node_host(site) ? nodes_.at(site).has_value()
                                : server(site).running() || fs::exists(server(site).directory() / "held"))
      continue;
    host == node_host(site) ? start_node(site) : server(site).launch();
    started.push_back(host);
  }
  for (const auto host : started) {
    const auto is_ready = [&] { return host < all_sites.size() || server(host % all_sites.size()).ready(); };
    if (!support::wait_until(is_ready, 120s, 50ms)) throw std::runtime_error("a server does not start");
  }
  if (!started.empty()) say("started" + names_of(started));
}

void Deployment::kill(const Hosts& hosts) {
  say("kill" + names_of(hosts));
  for (const auto host : hosts)
    host < all_sites.size() ? nodes_.at(host).reset() : server(host % all_sites.size()).kill();
}

void Deployment::freeze(const Hosts& hosts) {
  say("freeze" + names_of(hosts));
  for (const auto host : hosts) {
    const auto site = host % all_sites.size();
    if (host == node_host(site) && nodes_.at(site)) nodes_.at(site)->freeze();
    if (host == database_host(site) && server(site).running()) server(site).freeze();
  }
}

void Deployment::signal_node(Site site, int number) {
  if (nodes_.at(site)) nodes_.at(site)->signal(number);
}

void Deployment::stop_node(Site site) {
  say("stop" + names_of({node_host(site)}));
  if (nodes_.at(site) && nodes_.at(site)->stop(90s) != 0) throw std::runtime_error("a node does not stop cleanly");
  nodes_.at(site).reset();
}

void Deployment::upgrade_node(Site site) {
  stop_node(site);
  node_programs_.at(site) = program("orchestrator");
  start({node_host(site)});
}

void Deployment::cut(const Hosts& these, const Hosts& those) {
  say("cut" + names_of(these) + " from" + names_of(those));
  network_.cut(these, those);
}

void Deployment::lose(const Hosts& from, const Hosts& to) {
  say("lose packets of" + names_of(from) + " to" + names_of(to));
  network_.lose_all(from, to);
}

void Deployment::reconnect() {
  say("the network is whole");
  network_.heal();
}

void Deployment::fill_disk(Site site) const {
  say("fill the disk of" + names_of({node_host(site)}));
  std::ofstream filler(node_directory(site) / "data/filler", std::ios::app);
  for (const std::string block(65'536, 'x'); filler;) filler << block << std::flush;
}

void Deployment::shift_clock(Site site, std::chrono::seconds shift) const {
  if (shift != 0s)
    say("shift the clock of" + names_of({node_host(site)}) + " by " + std::to_string(shift.count()) + " s");
  const std::int64_t seconds = shift.count();
  std::fstream(node_directory(site) / "clock").write(reinterpret_cast<const char*>(&seconds), sizeof seconds);
}

void Deployment::heal() {
  hold(0ms);
  reconnect();
  for (const auto site : all_sites) {
    fs::remove(node_directory(site) / "data/filler");
    shift_clock(site, 0s);
    signal_node(site, SIGCONT);
    if (server(site).running()) server(site).thaw();
  }
  start(all_but({store_host}));
}

void Deployment::hold(std::chrono::milliseconds time) {
  const auto has_ended = [](auto& node) { return node && node->ended(); };
  if (support::wait_until([&] { return std::ranges::any_of(nodes_, has_ended); }, time))
    throw std::runtime_error("a node has ended by itself");
}

void Deployment::restart_rebuilt() {
  for (const auto site : all_sites) {
    if (server(site).pid() > 0 && !server(site).running()) start({database_host(site)});
  }
}

ProgramRun Deployment::order_with_restarts(const std::string& arguments) {
  auto answer = std::async(std::launch::async, [&] { return order(arguments); });
  while (answer.wait_for(100ms) != std::future_status::ready) restart_rebuilt();
  return answer.get();
}

}  // namespace e2e::sites
