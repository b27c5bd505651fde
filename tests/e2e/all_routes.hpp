// Lists the routes of both APIs.
#pragma once

#include <string>
#include <vector>

namespace e2e {

struct Route {
  std::string method;
  std::string pattern;
  bool acts;
};

// Without the routes that wait for a change.
[[nodiscard]] std::vector<Route> all_routes();

}  // namespace e2e
