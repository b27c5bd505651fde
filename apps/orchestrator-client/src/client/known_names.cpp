// Asks the leader for its clusters and servers.
#include "client/known_names.hpp"

#include "client/api_session.hpp"

namespace orchestrator::client {

std::vector<std::string> known_clusters(const Options& options) try {
  ApiSession api(options, options.timeout, WithoutLeader::any_node);
  std::vector<std::string> names;
  for (const auto& cluster : api.wait(api->clusters()))
    names.push_back(escaped(cluster.alias.empty() ? cluster.name : cluster.alias));
  return names;
} catch (const Stop&) {
  return {};
}

std::vector<std::string> known_servers(const Options& options, std::string_view cluster) try {
  ApiSession api(options, options.timeout, WithoutLeader::any_node);
  std::vector<std::string> names;
  for (const auto& server : api.wait(api->topology(cluster))) names.push_back(key_text(server.key));
  return names;
} catch (const Stop&) {
  return {};
}

}  // namespace orchestrator::client
