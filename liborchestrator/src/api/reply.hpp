// The result of a command, before an API gives it a format.
#pragma once

#include <optional>
#include <string>

#include "orchestrator/control_error.hpp"
#include "topology/error.hpp"

namespace orchestrator::api {

struct Reply {
  std::optional<ControlErrc> error{};
  std::optional<std::string> message{};  // nothing when the details are the whole answer
  std::string details = "null";          // JSON
  bool has_errors = false;               // servers were changed, and a part has failed
  std::string refusal{};                 // its stable name
  std::string report{};                  // JSON; of an operation or a recovery
  bool is_secret = false;                // must not be cached
  std::string topology_version{};        // of a dry run; see control/confirmation.hpp

  [[nodiscard]] static Reply done(std::string message, std::string details = "null");
  [[nodiscard]] static Reply data(std::string json);
  [[nodiscard]] static Reply failure(ControlErrc kind, std::string message, std::string details = "null");
  [[nodiscard]] static Reply invalid(std::string message);
  // For an error in the arguments. Errc::invalid_argument means that a name is unknown (see addressing.hpp),
  // Errc::wrong_server that the caller's expectation is outdated, and any other code that a value is malformed.
  [[nodiscard]] static Reply rejected(const topology::Error& error);
  // For the error of a port that has changed nothing.
  [[nodiscard]] static Reply unavailable(const topology::Error& error, std::string details = "null");
  // For the error of a change to the state or the group.
  [[nodiscard]] static Reply unconfirmed(const topology::Error& error, std::string details = "null");
};

}  // namespace orchestrator::api
