// Gives each error its kind.
#include "api/reply.hpp"

#include <utility>

#include "state/error.hpp"

namespace orchestrator::api {

Reply Reply::done(std::string message, std::string details) {
  return {.message = std::move(message), .details = std::move(details)};
}

Reply Reply::data(std::string json) {
  return {.details = std::move(json)};
}

Reply Reply::failure(ControlErrc kind, std::string message, std::string details) {
  return {.error = kind, .message = std::move(message), .details = std::move(details)};
}

Reply Reply::invalid(std::string message) {
  return failure(ControlErrc::invalid_argument, std::move(message));
}

Reply Reply::rejected(const topology::Error& error) {
  return failure(error.code == topology::Errc::invalid_argument ? ControlErrc::not_found
                 : error.code == topology::Errc::wrong_server   ? ControlErrc::refused
                                                                : ControlErrc::invalid_argument,
                 error.context);
}

Reply Reply::unavailable(const topology::Error& error, std::string details) {
  return failure(ControlErrc::unavailable, error.message(), std::move(details));
}

// Even "not the leader" proves nothing: it may answer the repetition of a proposal that was committed.
Reply Reply::unconfirmed(const topology::Error& error, std::string details) {
  if (error.code == state::Errc::group_too_old) {
    return {.error = ControlErrc::refused,
            .message = error.message(),
            .details = std::move(details),
            .refusal = std::string(incomplete_upgrade)};
  }
  return failure(
      error.code == state::Errc::invalid_argument ? ControlErrc::invalid_argument : ControlErrc::outcome_unknown,
      error.message(), std::move(details));
}

}  // namespace orchestrator::api
