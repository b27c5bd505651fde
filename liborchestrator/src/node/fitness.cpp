// The log comes first, because nothing works without it; then the servers, then the stores.
#include "node/fitness.hpp"

#include <boost/json.hpp>

#include "net/json.hpp"

namespace orchestrator {

namespace {

using Servers = std::set<topology::InstanceKey>;

boost::json::array to_array(const Servers& servers) {
  boost::json::array names;
  for (const auto& server : servers) names.emplace_back(server.to_string());
  return names;
}

Servers servers_in(const boost::json::value& names) {
  Servers servers;
  for (const auto& name : names.as_array()) {
    if (const auto key = topology::parse_instance_key(std::string_view(name.as_string()))) servers.insert(*key);
  }
  return servers;
}

}  // namespace

std::string fitness_json(const Fitness& fitness) {
  boost::json::object object;
  object["CanWrite"] = fitness.can_write;
  object["LostStores"] = fitness.lost_stores ? boost::json::value(*fitness.lost_stores) : boost::json::value();
  object["LostServers"] = to_array(fitness.lost_servers);
  object["RefusingServers"] = to_array(fitness.refusing_servers);
  return boost::json::serialize(object);
}

std::optional<Fitness> parse_fitness(std::string_view text) {
  try {
    const auto value = net::parse_json(text).value();
    Fitness fitness{.can_write = value.at("CanWrite").as_bool()};
    if (const auto& stores = value.at("LostStores"); !stores.is_null())
      fitness.lost_stores = stores.to_number<std::size_t>();
    fitness.lost_servers = servers_in(value.at("LostServers"));
    if (const auto* names = value.as_object().if_contains("RefusingServers"))
      fitness.refusing_servers = servers_in(*names);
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
  if (voter.refusing_servers.size() > leader.refusing_servers.size()) return "";
  if (voter.refusing_servers.size() < leader.refusing_servers.size()) {
    return "this node cannot log in to " + leader.refusing_servers.begin()->to_string();
  }
  return voter.lost_stores && voter.lost_stores < leader.lost_stores
             ? "this node cannot reach a store that masters are published to"
             : "";
}

}  // namespace orchestrator
