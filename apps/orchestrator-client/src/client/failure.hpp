// Failure: why a command of the client ended without a result.
#pragma once

#include <stdexcept>
#include <string>
#include <utility>

#include "orchestrator/result.hpp"

namespace orchestrator::client {

// Who speaks in a failure's message. What the server says is printed as it is; what the client says is prefixed with
// the program's name and process id.
enum class Speaker { client, server };

// Never holds a password: messages name an endpoint without its user information, and an option without its value.
struct Failure {
  std::string message;
  std::string output = {};  // goes to standard output: the Details of the server's error, as JSON
  Speaker speaker = Speaker::client;
  bool is_output_json = false;  // for scripts; on a terminal it would bury the message
  int exit_status = 1;
  bool may_be_unknown_name = false;  // ControlErrc::not_found, or a legacy error, which has no kind
};

[[noreturn]] inline void throw_exception_from_error(const Failure& failure, const boost::source_location&) {
  throw std::runtime_error(failure.message);
}

template <class T>
using Result = BasicResult<T, Failure>;

}  // namespace orchestrator::client
