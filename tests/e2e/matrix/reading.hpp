// What the judge reads from one server.
#pragma once

#include <set>
#include <string>

#include "matrix/cluster.hpp"

namespace e2e::matrix {

struct Reading {
  bool is_writable = false;
  bool waits_for_replicas = false;
  std::set<std::string> running_events;  // name and character set

  // Of the default channel; empty without one.
  std::string source;
  std::string delay;
  std::string connect_retry;
  std::string errors;
  bool uses_gtid = false;
  bool is_started = false;  // both threads

  std::string settings;  // everything that a refused command must leave as it is
};

// Tries again if the session is ended; throws if the server does not answer.
[[nodiscard]] Reading read(Node& node);

}  // namespace e2e::matrix
