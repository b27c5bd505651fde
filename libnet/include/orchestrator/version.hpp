// The release that these headers belong to.
#pragma once

// NOLINTBEGIN(cppcoreguidelines-macro-usage,cppcoreguidelines-macro-to-enum,modernize-macro-to-enum): for #if
#define ORCHESTRATOR_VERSION_MAJOR 0
#define ORCHESTRATOR_VERSION_MINOR 8
#define ORCHESTRATOR_VERSION_PATCH 0

// 10203 for release 1.2.3.
#define ORCHESTRATOR_VERSION_NUMBER \
  ((ORCHESTRATOR_VERSION_MAJOR * 10000) + (ORCHESTRATOR_VERSION_MINOR * 100) + ORCHESTRATOR_VERSION_PATCH)
// NOLINTEND(cppcoreguidelines-macro-usage,cppcoreguidelines-macro-to-enum,modernize-macro-to-enum)
