// Names and classes of libconsensus's errors.
#include "consensus/error.hpp"

#include <array>
#include <boost/throw_exception.hpp>

namespace consensus {

const std::error_category& error_category() noexcept {
  static constexpr auto messages = std::to_array<std::string_view>({
      "invalid argument",
      "malformed",
      "not the leader",
      "outcome unknown",
      "timed out",
      "too much under way",
      "another change is in progress",
      "not a member of the group",
      "no space left",
      "storage failed",
      "checksum mismatch",
      "no longer in the log",
      "cannot connect",
      "TLS failed",
      "incompatible peer",
      "state machine failed",
      "stopped",
      "applied, but the answer is no longer known",
  });
  static_assert(messages.size() == static_cast<std::size_t>(Errc::answer_forgotten));
  static const orchestrator::NamedErrorCategory category("consensus", messages);
  return category;
}

std::error_code make_error_code(Errc code) noexcept {
  return {static_cast<int>(code), error_category()};
}

std::string Error::message() const {
  return context.empty() ? code.message() : context + ": " + code.message();
}

std::ostream& operator<<(std::ostream& out, const Error& error) {
  return out << error.message();
}

bool is_retryable(const Error& error) noexcept {
  return error.code == Errc::not_leader || error.code == Errc::timeout || error.code == Errc::overloaded ||
         error.code == Errc::change_in_progress || error.code == Errc::no_space ||
         error.code == Errc::connection_failed;
}

bool is_outcome_unknown(const Error& error) noexcept {
  return error.code == Errc::outcome_unknown;
}

bool is_not_leader(const Error& error) noexcept {
  return error.code == Errc::not_leader;
}

void throw_exception_from_error(const Error& error, const boost::source_location& where) {
  boost::throw_exception(std::system_error(error.code, error.context), where);
}

}  // namespace consensus
