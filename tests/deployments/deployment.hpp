// The hosts of a deployment, and the network between them.
#pragma once

#include <deque>
#include <functional>
#include <map>
#include <set>
#include <vector>

#include "application.hpp"
#include "login_capture.hpp"

namespace deployments {

// A cluster with its own group of nodes and its own proxy.
struct Site {
  std::string alias;
  std::vector<const Database*> servers;  // the first is the original master
  std::vector<const Host*> nodes;
  const Host* proxy = nullptr;
  const Host* console = nullptr;  // where the operator runs the client, and where Prometheus runs

  // The operator's folder on the console. Its file client.env has the settings of the client.
  [[nodiscard]] std::string folder() const { return "/home/dba/" + alias; }
};

// The test itself and the host `desk` reach all hosts. Two sites reach only each other's proxy and nodes. One for each
// process; only the main thread may change it.
class Deployment {
 public:
  // Starts no host yet. The hosts keep their files and logs in `directory`.
  Deployment(const Choices& drawn, std::filesystem::path directory);

  // The host of that name, which starts on the first call.
  const Host& host(const std::string& name);
  // Installs a server that is not started, and belongs to no site.
  const Database& add_server(const std::string& name);

  [[nodiscard]] const Database& server(const std::string& name) const { return servers_.at(name); }
  [[nodiscard]] std::vector<const Database*> members() const;
  // The server that has acknowledged the latest row, and its site.
  [[nodiscard]] const Database& master() const { return server(application.latest_server()); }
  [[nodiscard]] Site& primary();
  [[nodiscard]] Site& standby() { return &primary() == &sites.front() ? sites.back() : sites.front(); }
  // The replicas of the primary that are neither delayed nor excluded.
  [[nodiscard]] std::vector<const Database*> candidates();

  // Whether the pool writes, and every server other than the master is read-only and replicates.
  [[nodiscard]] bool is_whole() const;
  [[nodiscard]] bool has_sent_in_clear(const std::string& password) const;

  void disconnect(const Host& host);
  void reconnect(const Host& host);
  void join_sites_during(const std::function<void()>& copy);

  const Choices& choices;

 private:
  void connect();

  std::filesystem::path directory_;
  sandbox::Hosts network_;
  sandbox::Hosts::Visit own_host_;
  std::map<std::string, Host> hosts_;
  std::map<std::string, Database> servers_;
  std::list<LoginCapture> captures_;
  std::set<std::size_t> disconnected_;
  bool are_sites_joined_ = false;

 public:
  // These follow the hosts, because the clients must end first.
  std::deque<Site> sites;
  Application application;
  std::set<std::string> passwords;  // that the programs have been given
};

}  // namespace deployments
