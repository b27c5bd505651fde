// Names and classes of libtopology's errors.
#include "topology/error.hpp"

#include <array>
#include <boost/throw_exception.hpp>

#include "core/error_numbers.hpp"

namespace topology {

const std::error_category& error_category() noexcept {
  static constexpr auto messages = std::to_array<std::string_view>({
      "invalid argument",
      "malformed text",
      "host name cannot be resolved",
      "cannot connect",
      "connection lost",
      "timed out",
      "access denied",
      "TLS failed",
      "statement failed",
      "not supported by the server",
      "canceled",
      "another server answers there",
      "busy",
      "unsafe or impossible",
  });
  static_assert(messages.size() == static_cast<std::size_t>(Errc::unsafe));
  static const orchestrator::NamedErrorCategory category("topology", messages);
  return category;
}

std::error_code make_error_code(Errc code) noexcept {
  return {static_cast<int>(code), error_category()};
}

std::string Error::message() const {
  if (context.empty()) {
    return code.message();
  }
  // These contexts are complete sentences.
  const bool is_refusal =
      code == Errc::invalid_argument || code == Errc::canceled || code == Errc::busy || code == Errc::unsafe;
  return is_refusal || context.ends_with(": " + code.message()) ? context : context + ": " + code.message();
}

std::ostream& operator<<(std::ostream& out, const Error& error) {
  return out << error.message();
}

bool is_transient(const Error& error) noexcept {
  return error.code == Errc::name_resolution || error.code == Errc::connection_failed ||
         error.code == Errc::connection_lost || error.code == Errc::timeout;
}

bool is_retryable(const Error& error) noexcept {
  return is_transient(error) && !is_outcome_unknown(error);
}

bool is_outcome_unknown(const Error& error) noexcept {
  return error.code == Errc::connection_lost || error.code == Errc::timeout;
}

bool is_from_server(const Error& error) noexcept {
  return proves_alive(error.number);
}

void throw_exception_from_error(const Error& error, const boost::source_location& where) {
  boost::throw_exception(std::system_error(error.code, error.context), where);
}

}  // namespace topology
