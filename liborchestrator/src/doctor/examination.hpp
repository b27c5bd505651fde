// The parts of an examination.
#pragma once

#include <chrono>
#include <set>
#include <string>

#include "configuration/configuration.hpp"
#include "orchestrator/doctor.hpp"

namespace orchestrator::doctor {

// The warning for a check that had to be left out.
[[nodiscard]] Finding not_checked(std::string subject, const std::string& reason, std::string remedy = {});

// Raft addresses, as the running server knows them.
struct Membership {
  std::set<std::string> voters;
  std::set<std::string> foreign;  // configured, but in another group
};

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
