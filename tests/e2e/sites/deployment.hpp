// Three sites, each with a database server, a node and a client, as `orchestrator setup --nodes` configures them.
#pragma once

#include <array>
#include <chrono>
#include <deque>
#include <functional>
#include <optional>
#include <set>
#include <string>

#include "failover/client.hpp"
#include "failover/workload.hpp"
#include "program_run.hpp"
#include "sandbox/consul.hpp"
#include "sandbox/hosts.hpp"
#include "sandbox/server.hpp"
#include "ssh_hosts.hpp"

namespace e2e::sites {

// Every program has a host of its own. The test is on a further one, from which no packet is ever lost.
using Site = std::size_t;
using Hosts = sandbox::Hosts::Side;
inline constexpr std::array<Site, 3> all_sites{0, 1, 2};
inline constexpr std::size_t store_host = 6;

[[nodiscard]] constexpr std::size_t node_host(Site site) {
  return site;
}
[[nodiscard]] constexpr std::size_t database_host(Site site) {
  return all_sites.size() + site;
}
[[nodiscard]] inline Hosts hosts_of(Site site) {
  return {node_host(site), database_host(site)};
}
[[nodiscard]] Hosts all_but(const Hosts& these);

// Prints a line with the time, in the form of the nodes' logs.
void say(const std::string& text);

// Whether the condition comes true in time. An SQL error counts as "not yet".
[[nodiscard]] bool within(std::chrono::milliseconds limit, const std::function<bool()>& condition);

enum class Load { light, busy };

// The accounts, certificates, configurations and option lines are those of setup; only ConsulAddress is added. One for
// each test program. Failures are exceptions.
class Deployment {
 public:
  // `server_program` runs setup and the nodes. With a management token, Consul denies whatever no ACL allows.
  Deployment(sandbox::Flavour flavour, const std::string& server_program, Load load, std::string consul_token = "");
  Deployment(const Deployment&) = delete;
  Deployment& operator=(const Deployment&) = delete;
  ~Deployment();

  [[nodiscard]] sandbox::Server& server(Site site) { return servers_.at(site); }
  [[nodiscard]] std::string pick(const char* mariadb, const char* mysql) const {
    return servers_.front().flavour() == sandbox::Flavour::mysql ? mysql : mariadb;
  }
  // On a new connection of the administrator, with a short timeout.
  sandbox::ResultSet sql(Site site, const std::string& statement);
  // Runs orchestrator-client with these arguments. May be called from any thread.
  [[nodiscard]] ProgramRun ask(const std::string& arguments) const;
  // The same, and prints the answer.
  ProgramRun order(const std::string& arguments) const;
  // Acknowledges the recoveries that are meant to block a whole cluster: all but the first three lossless ones.
  void acknowledge_blocking() const;
  [[nodiscard]] std::optional<Site> leader() const;
  void transfer_leadership(Site site) const;
  // The same, and waits until the cluster is healthy.
  void make_leader(Site site) const;
  [[nodiscard]] std::optional<Site> published() const;
  // Whether a client that follows Consul gets rows acknowledged.
  [[nodiscard]] bool takes_writes(std::chrono::milliseconds limit) const;
  [[nodiscard]] const std::deque<Client>& clients() const { return clients_; }
  // Null under Load::light.
  [[nodiscard]] Workload* workload() { return workload_ ? &*workload_ : nullptr; }
  [[nodiscard]] std::filesystem::path node_directory(Site site) const;

  [[nodiscard]] sandbox::ConsulAgent& consul() { return *consul_; }
  [[nodiscard]] pid_t node_process(Site site) const { return nodes_.at(site).value().pid(); }

  // A node takes the file "hosts" in its directory, if there is one, for /etc/hosts.
  void start(const Hosts& hosts);
  void kill(const Hosts& hosts);
  void freeze(const Hosts& hosts);
  void signal_node(Site site, int number);
  void stop_node(Site site);
  // Restarts it with the program of this build.
  void upgrade_node(Site site);
  void cut(const Hosts& these, const Hosts& those);
  void lose(const Hosts& from, const Hosts& to);
  void reconnect();
  void fill_disk(Site site) const;
  void shift_clock(Site site, std::chrono::seconds shift) const;
  // Ends all of these faults.
  void heal();
  // Lets a fault last. Throws if a node ends by itself.
  void hold(std::chrono::milliseconds time);

  // Starts the servers that a rebuild has shut down, as their service manager would.
  void restart_rebuilt();
  // order() for a command that needs that.
  ProgramRun order_with_restarts(const std::string& arguments);

 private:
  void start_replication();
  void set_up();
  void start_clients(Load load);
  void start_node(Site site);

  std::vector<std::string> node_programs_;
  sandbox::Hosts network_;
  sandbox::Hosts::Visit outside_;
  sandbox::TemporaryDirectory directory_;
  std::optional<sandbox::ConsulAgent> consul_;
  std::deque<sandbox::Server> servers_;
  std::optional<SshHosts> ssh_;
  std::array<std::optional<sandbox::Process>, all_sites.size()> nodes_;
  std::deque<Client> clients_;  // the first one follows Consul; the next three write to the server of their site
  std::optional<Workload> workload_;
};

}  // namespace e2e::sites
