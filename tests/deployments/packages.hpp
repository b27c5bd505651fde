// Installs and starts the programs other than the database servers, as their packages would.
#pragma once

#include "deployment.hpp"

namespace deployments {

// Installs the programs under test and their hooks, and gives the operator a login for the servers.
void install_programs(const Host& host);
// Starts a node with the package's configuration, which has no account yet.
void install_node(const Host& host);

void start_haproxy(const Site& site);
// Starts the Prometheus of a site's console, which scrapes each site that has this console.
void start_prometheus(const std::deque<Site>& sites, const Site& site);
void start_sshd(const Host& host);
// Starts a program that follows the binary log through the site's proxy.
void start_log_reader(const Site& site, const Choices& choices);

}  // namespace deployments
