// Generates the tables of routes in docs/reference/http-api.md from the router.
#include <fmt/format.h>
#include <fmt/ranges.h>

#include <algorithm>
#include <map>
#include <set>
#include <sstream>
#include <string>
#include <vector>

#include "api/legacy/reload_route.hpp"
#include "api/legacy/route_descriptions.hpp"
#include "api/operation_names.hpp"
#include "api_fixture.hpp"
#include "catch.hpp"
#include "generated_page.hpp"

namespace {

namespace api = orchestrator::api;
namespace http = orchestrator::http;

using Routes = std::vector<const http::Route*>;
// By the first segment of the path below /api/.
using NamedRoutes = std::map<std::string, Routes>;

constexpr std::string_view api_base = "/api/";

NamedRoutes routes_by_name(const http::Router& router) {
  NamedRoutes named;
  for (const auto& route : router.routes()) {
    if (!route.pattern.starts_with(api_base)) continue;
    const auto path = route.pattern.substr(api_base.size());
    named[path.substr(0, path.find('/'))].push_back(&route);
  }
  return named;
}

// The star marks a change that a caller who has no role and no write access may also make.
std::string role_of(const http::Route& route) {
  const bool is_open = route.acts() && route.access != http::Access::authorized;
  return fmt::format("{}{}", http::role_name(route.least_role()), is_open ? "\\*" : "");
}

std::string scope_of(const http::Route& route) {
  switch (route.scope) {
    case http::Scope::fleet:
      return "fleet";
    case http::Scope::cluster:
      return "cluster";
    case http::Scope::node:
      return "node";
  }
  return "";
}

// The cells Role and Scope. Routes that need different roles belong in different rows.
std::string rights_of(const Routes& routes) {
  std::set<std::string> roles;
  std::set<std::string> scopes;
  for (const auto* route : routes) {
    roles.insert(role_of(*route));
    scopes.insert(scope_of(*route));
  }
  CAPTURE(routes.front()->pattern);
  CHECK(roles.size() == 1);
  return fmt::format("{} | {}", *roles.begin(), fmt::join(scopes, ", "));
}

// Removes the routes with these names from `undescribed`.
Routes take_routes(std::string_view names, NamedRoutes& undescribed) {
  Routes routes;
  std::istringstream words{std::string(names)};
  for (std::string name; words >> name;) {
    CAPTURE(name);
    const auto found = undescribed.extract(name);
    REQUIRE(!found.empty());
    routes.insert(routes.end(), found.mapped().begin(), found.mapped().end());
  }
  return routes;
}

std::string route_tables(NamedRoutes& undescribed) {
  std::string text;
  std::string_view section;
  for (const auto& row : api::route_descriptions) {
    if (row.section != section) {
      text += fmt::format("{}### {}\n\n| Path | Role | Scope | Effect or response |\n|---|---|---|---|\n",
                          section.empty() ? "" : "\n", row.section);
      section = row.section;
    }
    const auto routes = take_routes(row.names, undescribed);
    std::vector<std::string> paths;
    for (const auto* route : routes) paths.push_back(route->pattern.substr(api_base.size()));
    text += fmt::format("| `{}` | {} | {} |\n", fmt::join(paths, "`, `"), rights_of(routes), row.answer);
  }
  return text;
}

std::string operation_table(const NamedRoutes& undescribed) {
  std::map<std::string, std::vector<std::string>> names_by_rights;
  for (const auto& [name, routes] : undescribed) {
    INFO("describe the route " << name << " in route_descriptions.hpp");
    const auto* const operation = api::operation_of_route(name);
    REQUIRE(operation != nullptr);
    if (name == operation->name || name == operation->synonym) names_by_rights[rights_of(routes)].push_back(name);
  }
  std::string table = "| Operations | Role | Scope |\n|---|---|---|\n";
  for (const auto& [rights, names] : names_by_rights) {
    table += fmt::format("| `{}` | {} |\n", fmt::join(names, "`, `"), rights);
  }
  return table;
}

std::string local_routes(const NamedRoutes& named) {
  std::vector<std::string> names;
  for (const auto& [name, routes] : named) {
    if (routes.front()->answers == http::Answers::here) names.push_back(name);
  }
  return fmt::format("Each node answers these routes itself: `{}`.\n", fmt::join(names, "`, `"));
}

}  // namespace

TEST_CASE("The reference page of the HTTP API lists every route with its role and scope") {
  ApiFixture fixture;
  auto router = fixture.router();
  api::add_reload_route(router, fixture.services(), "", {});
  auto named = routes_by_name(router);
  const auto local = local_routes(named);
  const auto tables = route_tables(named);
  check_generated_parts("http-api.md",
                        {{"local routes", local}, {"routes", tables}, {"operations", operation_table(named)}});
}
