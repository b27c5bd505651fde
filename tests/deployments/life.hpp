// The rounds of work and faults that a deployment goes through.
#pragma once

#include <stdexcept>
#include <string>
#include <vector>

#include "faults.hpp"
#include "work.hpp"

namespace deployments {

// As a text: the work, if any, and up to two faults, as in "switchover+kill:replica,power-cut:master".
struct Round {
  // The value is the character that follows the work.
  enum class Timing : char {
    after_remedies = '+',  // the operator attends to `status` before the faults
    unattended = '/',      // the faults strike before the operator has looked
    during = '~',          // the faults interrupt the work
  };

  const Work* work = nullptr;
  Timing timing = Timing::after_remedies;
  std::vector<Fault> faults;

  [[nodiscard]] std::string to_string() const;
};

// No work is drawn twice, except for commands.
[[nodiscard]] std::vector<Round> draw_rounds(const Choices& choices, Random& random, std::size_t count);
// Throws std::invalid_argument for an unknown name.
[[nodiscard]] Round parse_round(const std::string& text);

// Installs the deployment and plays the rounds, until no remedy makes it healthy again.
void live(Scene& scene, const std::vector<Round>& rounds);

}  // namespace deployments
