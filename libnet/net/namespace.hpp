// Gives libnet its short name in all libraries. An alias has no symbols, so it cannot collide with a user's own `net`.
#pragma once

namespace orchestrator::net {}
namespace net = orchestrator::net;  // NOLINT(misc-unused-alias-decls): the other libraries use it
