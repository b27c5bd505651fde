// The SQL of the simulated servers.
#pragma once

#include <span>

#include "world/world.hpp"

namespace orchestrator::simulation {

struct Reply {
  Table table{};
  unsigned error = 0;
  bool waits = false;  // it is executed again later
  bool is_change = false;
};

// Throws NotSimulated for a statement that no rule knows.
[[nodiscard]] Reply execute(World& world, Session& session, std::string_view statement);

struct Call {
  World& world;
  Session& session;
  Host host;
  Server& server;
  Process& process;
  std::string_view text;

  [[nodiscard]] Time waited() const { return world.now - session.since; }
};

// The first rule that matches applies.
struct Rule {
  std::string_view start;
  std::string_view part;  // anywhere in the statement
  Reply (*run)(const Call&);
};

[[nodiscard]] std::span<const Rule> query_rules();
[[nodiscard]] std::span<const Rule> rewind_rules();

// The events of the binary logs from that file on, without checksums.
[[nodiscard]] std::vector<std::string> log_events(const World& world, Host host, std::string_view first_file);

// Nothing if this vendor has no such variable.
[[nodiscard]] std::optional<std::string> variable(const Call& call, std::string_view name);
[[nodiscard]] std::optional<std::string> status_variable(const Call& call, std::string_view name);
// Null for a variable whose changes are not simulated.
[[nodiscard]] std::int64_t* setting(const Call& call, std::string_view name);

}  // namespace orchestrator::simulation
