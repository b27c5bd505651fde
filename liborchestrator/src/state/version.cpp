// The version of the state that this program knows.
#include "state/layout.hpp"

#ifndef ORCHESTRATOR_STATE_VERSION  // another one: tests only
#define ORCHESTRATOR_STATE_VERSION 5
#endif

namespace orchestrator::state {

const int state_version = ORCHESTRATOR_STATE_VERSION;

}  // namespace orchestrator::state
