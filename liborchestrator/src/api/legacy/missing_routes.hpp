// Answers for paths that the interface has had and that are not supported.
#pragma once

#include <memory>
#include <string>

#include "api/services.hpp"

namespace orchestrator::api {

// Each says so in an error envelope; /debug too. To be added after all other routes, which come first where both fit.
void add_missing_routes(http::Router& router, const std::shared_ptr<const ApiServices>& services,
                        const std::string& url_prefix);

}  // namespace orchestrator::api
