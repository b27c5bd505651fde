// The log comes first, because nothing works without it; then the servers, then the stores.
#include "node/fitness.hpp"

#include <boost/json.hpp>

namespace orchestrator {

std::string fitness_json(const Fitness& fitness) {
  boost::json::object object;
  object["CanWrite"] = fitness.can_write;
  object["LostStores"] = fitness.lost_stores ? boost::json::value(*fitness.lost_stores) : boost::json::value();
  auto& servers = object["LostServers"].emplace_array();
  for (const auto& server : fitness.lost_servers) servers.emplace_back(server.to_string());
  return boost::json::serialize(object);
}

std::optional<Fitness> parse_fitness(std::string_view text) {
  try {
    const auto value = boost::json::parse(text);
    Fitness fitness{.can_write = value.at("CanWrite").as_bool()};
    if (const auto& stores = value.at("LostStores"); !stores.is_null())
      fitness.lost_stores = stores.to_number<std::size_t>();
    for (const auto& server : value.at("LostServers").as_array()) {
      if (const auto key = topology::parse_instance_key(std::string_view(server.as_string())))
        fitness.lost_servers.insert(*key);
    }
    return fitness;
  } catch (const std::exception&) {
    return std::nullopt;
  }
}

std::string why_fitter(const Fitness& voter, const Fitness& leader) {
  if (!voter.can_write) return "";
  if (!leader.can_write) return "this node cannot write its log or its state";
  if (voter.lost_servers.size() > leader.lost_servers.size()) return "";
  if (voter.lost_servers.size() < leader.lost_servers.size()) {
    return "this node cannot reach " + leader.lost_servers.begin()->to_string();
  }
  return voter.lost_stores && voter.lost_stores < leader.lost_stores
             ? "this node cannot reach a store that masters are published to"
             : "";
}

}  // namespace orchestrator
