// The error category of libkvstore and what its codes mean to people and to callers.
#include "kvstore/error.hpp"

#include <array>

namespace kvstore {

const std::error_category& error_category() noexcept {
  static constexpr auto messages = std::to_array<std::string_view>({
      "invalid argument",
      "no such key",
      "a key is not at the expected version",
      "over a size limit",
      "too many calls at once",
      "connection failed",
      "connection lost",
      "deadline passed",
      "TLS failed",
      "access denied",
      "the store cannot answer",
      "unexpected answer",
      "it is unknown whether the write took effect",
  });
  static_assert(messages.size() == static_cast<std::size_t>(Errc::outcome_unknown));
  static const orchestrator::NamedErrorCategory category("kvstore", messages);
  return category;
}

std::error_code make_error_code(Errc code) noexcept {
  return {static_cast<int>(code), error_category()};
}

std::string Error::message() const {
  if (context.empty()) return code.message();
  return context + ": " + code.message();
}

bool is_transient(const Error& error) noexcept {
  if (error.code.category() != error_category()) return false;
  switch (static_cast<Errc>(error.code.value())) {
    case Errc::conflict:
    case Errc::busy:
    case Errc::connection_failed:
    case Errc::connection_lost:
    case Errc::timeout:
    case Errc::store_failed:
    case Errc::outcome_unknown:
      return true;
    case Errc::invalid_argument:
    case Errc::not_found:
    case Errc::too_large:
    case Errc::tls_failed:
    case Errc::access_denied:
    case Errc::protocol_error:
      return false;
  }
  return false;
}

bool is_retryable(const Error& error) noexcept {
  return is_transient(error) && !is_outcome_unknown(error);
}

bool is_outcome_unknown(const Error& error) noexcept {
  return error.code == Errc::outcome_unknown;
}
bool is_not_found(const Error& error) noexcept {
  return error.code == Errc::not_found;
}
bool is_conflict(const Error& error) noexcept {
  return error.code == Errc::conflict;
}

void throw_exception_from_error(const Error& error, const boost::source_location&) {
  throw std::system_error(error.code, error.context);
}

}  // namespace kvstore
