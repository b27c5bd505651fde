// Builds a deployment: replicating stock servers first, and then what the guides say.
#pragma once

#include <boost/json/object.hpp>
#include <vector>

#include "scene.hpp"

namespace deployments {

inline constexpr auto configuration_file = "/etc/orchestrator.conf.json";
inline constexpr auto state_folder = "/var/lib/orchestrator";

// Ends with running nodes, proxies and clients. Throws Refusal if a command of a guide fails.
void install(Scene& scene);

[[nodiscard]] boost::json::object configuration_of(const Host& node);
// Sets these keys in the configuration file of each node.
void configure(const Site& site, const boost::json::object& keys);

// Adds the lines that `setup` or `add-replica` has printed for a server. Returns whether it needs a restart.
bool add_option_lines(const std::string& plan, const Database& server);
// Runs the commands for copies over SSH, if the output has them.
void prepare_copies(const std::string& output, const Site& site, const std::vector<const Database*>& servers);
// Drains a server, restarts it and returns it to service, as routine.md says.
void restart_drained(const Site& site, const Database& server);
// These two follow sources.md.
void pair_sites(const Site& primary, const Site& standby);
void rebuild_site(Deployment& deployment, const Site& site, const std::vector<const Database*>& servers);
void take_backup(const Site& site);

}  // namespace deployments
