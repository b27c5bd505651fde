// The tasks of the guides, and what administrators do by SQL.
#pragma once

#include <string_view>
#include <vector>

#include "scene.hpp"

namespace deployments {

struct Work {
  enum class Kind {
    command,   // a task of a guide, which a fault may interrupt
    task,      // a task of a guide that changes the deployment, or that is a fault in itself
    harmless,  // SQL that leaves the rows of all servers equal
    damaging,  // SQL that may not
  };

  std::string_view name;
  Kind kind;
  std::size_t weight;  // in the draw
  bool (*suits)(const Choices&);
  void (*run)(Scene&);  // throws Refusal
};

[[nodiscard]] const std::vector<Work>& guide_work();
[[nodiscard]] const std::vector<Work>& sql_work();

[[nodiscard]] inline bool suits_all(const Choices& /*choices*/) {
  return true;
}

}  // namespace deployments
