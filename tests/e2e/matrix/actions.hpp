// The columns of the matrix: a failure or a command.
#pragma once

#include "matrix/cell.hpp"

namespace e2e::matrix {

struct Action {
  enum class Kind { change, takeover, forced_failover, crash, freeze };

  std::string name;
  Kind kind = Kind::change;
  std::string command{};
  std::array<unsigned, 4> needs{};  // abilities, by role
  std::optional<Role> subject{};    // the server that fails, is promoted or gets the source below
  std::optional<Role> source{};
  std::string after{};   // an action that must be done first
  bool rescues = false;  // the receivers stall before the crash, and a donor serves the binary logs

  [[nodiscard]] bool is_failure() const { return kind == Kind::crash || kind == Kind::freeze; }
  [[nodiscard]] bool is_planned() const { return kind == Kind::change || kind == Kind::takeover; }
};

// What the orchestrator says of an action.
struct Outcome {
  // An unfinished operation claims nothing, except that it will be finished or undone.
  enum class End { done, with_errors, refused, unfinished };

  End end = End::refused;
  std::optional<bool> predicted{};  // by the dry run or by readiness
  std::string message{};
  std::string report{};  // names the servers that a recovery has left behind; a planned operation may leave none
};

[[nodiscard]] const std::vector<Action>& actions();
// For the commands whose effect is not a new master or a named source; true for all others.
[[nodiscard]] bool has_own_effect(Cell& cell, const Action& action);
[[nodiscard]] bool is_safe(Cell& cell, const Action& action);
// Asks for a prediction, acts, and waits for the end. A frozen server stays frozen.
[[nodiscard]] Outcome perform(Cell& cell, const Action& action);

}  // namespace e2e::matrix
