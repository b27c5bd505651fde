// Looks for what keeps a node from doing its work, before it does or while it runs.
#pragma once

#include <chrono>
#include <set>
#include <string>

#include "configuration/configuration.hpp"
#include "doctor/finding.hpp"

namespace orchestrator::doctor {

// Blocks, for some seconds if peers do not answer. Changes nothing but for a file that it makes and removes in each
// folder to see whether it can. The version is that of this program.
[[nodiscard]] Findings examine(const Configuration& configuration, const std::string& version);

// Only what would keep a server of this configuration from starting. Contacts no node, so another server may still run.
[[nodiscard]] Findings examine_start(const Configuration& configuration);

// Raft addresses, as the running server knows them.
struct Membership {
  std::set<std::string> voters;
  std::set<std::string> foreign;  // configured, but in another group
};

// The parts.
void examine_disks(const Configuration& configuration, Findings& findings);
void examine_certificates(const Configuration& configuration, std::chrono::system_clock::time_point now,
                          Findings& findings);
// A MySQL or MariaDB backend: whether it answers, what the account may not do there, whose schema it has.
void examine_backend(const Configuration& configuration, Findings& findings);
void examine_raft_bind(const Configuration& configuration, Findings& findings);
// That, and a connection to each voter and each configured node.
void examine_peers(const Configuration& configuration, Findings& findings, const Membership& membership = {});

// These ask the running server.
[[nodiscard]] Membership examine_group(const Configuration& configuration, Findings& findings);
void examine_stores(const Configuration& configuration, Findings& findings);
void examine_clusters(const Configuration& configuration, Findings& findings);
void examine_copies(const Configuration& configuration, Findings& findings);

}  // namespace orchestrator::doctor
