// The rows of the matrix: what may be unusual about one server.
#pragma once

#include "matrix/cell.hpp"

namespace e2e::matrix {

struct State {
  using Step = void (*)(Cell&, Node&);

  std::string name;
  std::vector<Role> places;
  unsigned impairs = 0;  // abilities of the server that has the state
  std::optional<sandbox::Flavour> vendor{};
  Step prepare = nullptr;            // before the clients and the orchestrator start
  Step plant = nullptr;              // while they run
  bool combines = true;              // whether it can be planted together with another state
  std::set<std::string> excludes{};  // states with which it breaks replication, or whose error it hides
};

[[nodiscard]] const std::vector<State>& states();
// A part of them.
[[nodiscard]] std::vector<State> drifted_states();

// Each makes the server one of three members.
inline constexpr const char* galera_library = "/usr/lib/galera/libgalera_smm.so";
void form_galera_cluster(Cell& cell, Node& first);
void form_replication_group(Cell& cell, Node& first);

}  // namespace e2e::matrix
