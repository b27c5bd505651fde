// Compares what the nodes say about a failover with what happens when the master dies.
#pragma once

#include <filesystem>
#include <string_view>

#include "faults.hpp"

namespace e2e::sites {

inline constexpr std::string_view consul_management_token = "2f1e9a52-0000-4d6b-9a53-000000000001";

// Gives the nodes what a site adds to the files of setup: a name and a token for Consul, failover hooks, and a command
// that publishes the master in a file. The deployment must have been made with the management token.
void add_site_services(Deployment& sites);
// Sets what the nodes' token may do with the keys: "write", "read" or "deny".
void set_consul_access(Deployment& sites, const std::string& access);
void write_hosts_file(Deployment& sites, Site site, bool has_consul);
// The executable "pre-failover", "post-failover" or "publish".
[[nodiscard]] std::filesystem::path hook_file(const Deployment& sites, const std::string& name);

// Waits until `status` shows the symptom, a regular expression, and kills the master. Throws unless all views
// gave the same answer, and clients write through every target exactly if that answer was yes.
void check_claim(Scene& scene, const std::string& symptom, std::chrono::seconds steady = std::chrono::seconds(3));

// links.cpp: each breaks one link of a failover, and calls check_claim().
[[nodiscard]] const std::vector<Fault>& broken_links();

}  // namespace e2e::sites
