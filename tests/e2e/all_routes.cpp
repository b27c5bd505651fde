// Reads the routes from the manual and from the description of /api/v3.
#include "all_routes.hpp"

#include <boost/json.hpp>
#include <fstream>
#include <regex>

namespace e2e {

// The manual's tables are generated from the route table, and openapi.json is checked against it.
std::vector<Route> all_routes() {
  std::vector<Route> routes;
  const std::regex row(R"(\| (`[^|]*) \| (viewer|operator|admin).*)");
  const std::regex code("`([^`]+)`");
  std::ifstream manual(SOURCE_DIRECTORY "/docs/reference/http-api.md");
  bool are_operations = false;
  for (std::string line; std::getline(manual, line);) {
    are_operations = are_operations || line.starts_with("| Operations |");
    std::smatch cells;
    if (!std::regex_match(line, cells, row)) continue;
    for (std::sregex_iterator each(cells[1].first, cells[1].second, code); each != std::sregex_iterator(); ++each) {
      const auto path = "/api/" + each->str(1);
      routes.push_back({"GET", are_operations ? path + "/:host/:port" : path, cells[2] != "viewer"});
      if (are_operations) routes.push_back({"GET", path + "/:host/:port/:toHost/:toPort", cells[2] != "viewer"});
    }
  }
  std::ifstream file(SOURCE_DIRECTORY "/liborchestrator/src/web/openapi.json");
  const auto description = boost::json::parse(file);
  for (const auto& [path, methods] : description.at("paths").as_object()) {
    if (path == "/events" || path == "/changes") continue;
    const bool is_post = methods.as_object().contains("post");
    const auto pattern = std::regex_replace(std::string(path), std::regex(R"(\{(\w+)\})"), ":$1");
    routes.push_back({is_post ? "POST" : "GET", "/api/v3" + pattern, is_post && !path.starts_with("/log")});
  }
  return routes;
}

}  // namespace e2e
