// Times as the legacy interface writes them.
#pragma once

#include <string>

#include "topology/observation.hpp"
#include "topology/text.hpp"

namespace orchestrator::api {

using topology::rfc3339;
using topology::timestamp;

}  // namespace orchestrator::api
