// What apply() carries out.
#pragma once

#include "setup/cluster.hpp"

namespace orchestrator::setup {

// The messages are written for the command line. Unless Options::names_flags is set, each flag becomes its member.
[[nodiscard]] topology::Error for_caller(topology::Error error, const Options& options);

// Its steps refer to it, so it is never copied.
struct Plan::Work {
  Work(Options given, std::string name)
      : options(std::move(given)), command(std::move(name)), cluster(options, options.administrator) {}
  // Reaches the servers as a node with this configuration does.
  Work(const Configuration& access, std::string name) : command(std::move(name)), cluster(access, {}) {}
  Work(const Work&) = delete;
  Work& operator=(const Work&) = delete;
  virtual ~Work() = default;

  void add(const Steps& more) { steps.insert(steps.end(), more.begin(), more.end()); }
  [[nodiscard]] std::vector<std::string> shown_steps() const;
  [[nodiscard]] Result<void> carry_out(const Steps& some) const;
  // After the steps: checks their result, and says what is left to do.
  [[nodiscard]] virtual Result<void> finish() = 0;

  Options options;
  std::string command;  // that continues after an error
  Cluster cluster;
  Steps steps;
  Print print;  // set by apply()
};

}  // namespace orchestrator::setup
