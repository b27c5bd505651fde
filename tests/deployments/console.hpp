// Runs the commands of the guides as they are printed, and reads the output of `status`.
#pragma once

#include <map>
#include <stdexcept>
#include <string>
#include <vector>

#include "deployment.hpp"

namespace deployments {

// A guide's command has failed. The text has the command and its output.
class Refusal : public std::runtime_error {
 public:
  using std::runtime_error::runtime_error;
};

// Returns a text of a page in docs/how-to, with the deployment's own names in place of the examples. Throws
// std::logic_error if the page does not have the text, so that the test cannot drift away from the guides.
[[nodiscard]] std::string from_guide(const std::string& page, const std::string& text,
                                     const std::map<std::string, std::string>& names = {});

// Runs a command on a host, or on the site's console with the client's settings, and prints it with its output.
e2e::ProgramRun type(const Host& host, const std::string& command);
e2e::ProgramRun type(const Site& site, const std::string& command);

// Like type(), but throws Refusal unless the command succeeds. Returns the output. At a console, the command is
// repeated with each --allow that its refusal names, unless that would permit a second writer.
std::string demand(const Host& host, const std::string& command);
std::string demand(const Site& site, const std::string& command);

// Runs orchestrator-client for the test's own purposes, and prints nothing.
[[nodiscard]] e2e::ProgramRun ask(const Site& site, const std::string& arguments);

struct Problem {
  std::string level;
  std::string server;  // without the port; empty for a problem of the group
  std::string text;
  std::string remedy;
};

struct Status {
  static constexpr int critical = 2;

  int exit_status = 0;
  std::string text;
  bool promises_failover = false;
  bool excepts_lost_host = false;             // from that promise
  std::map<std::string, std::string> states;  // of the servers, by name without the port
  std::vector<Problem> problems;

  // The warnings and critical problems, or else the whole text.
  [[nodiscard]] std::string summary() const;
};

[[nodiscard]] Status read_status(const Site& site);

}  // namespace deployments
