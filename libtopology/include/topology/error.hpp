// Errors of libtopology: one code enumeration, one error value that names its context, one result type.
#pragma once

#include <ostream>
#include <string>
#include <string_view>
#include <system_error>
#include <utility>

#include "orchestrator/formatter.hpp"
#include "orchestrator/result.hpp"

namespace topology {

enum class Errc {
  invalid_argument = 1,  // a value handed in cannot be used; trying again cannot help
  parse_error,           // text that is not in the form it should have
  name_resolution,       // a host name has no address
  connection_failed,     // refused, unreachable, reset while connecting
  connection_lost,       // an established connection ended
  timeout,               // the deadline passed
  access_denied,         // the server refused the account, or the account lacks a privilege
  tls_failed,            // the TLS handshake or the verification of the certificate failed
  query_failed,          // the server answered with an error to a statement
  unsupported,           // the server cannot do it
  canceled,              // given up by the caller
  wrong_server,          // the name or address leads to another server than the expected one
  busy,                  // an operation was refused because of a recovery, another operation or maintenance
  unsafe,                // an operation was refused because it is unsafe or impossible for the servers as they are
};

const std::error_category& error_category() noexcept;
std::error_code make_error_code(Errc code) noexcept;

// What went wrong, and with what: the context names the instance, the statement or the value, never a secret.
struct Error {
  std::error_code code;
  std::string context;
  // The number that the server or the client library gave the error (1045, 2002 …); 0: it came from neither.
  unsigned number = 0;
  // Of a refusal: its name in topology/refusal.hpp, which has static storage. "" otherwise.
  std::string_view refusal{};
  // Of Errc::connection_failed: the host has answered that nothing listens. False also when the cause is not known.
  bool is_port_closed = false;

  // "context: meaning of the code", for people.
  [[nodiscard]] std::string message() const;
  [[nodiscard]] std::error_code error_code() const noexcept { return code; }
  friend bool operator==(const Error&, const Error&) = default;
};

// Prints message().
std::ostream& operator<<(std::ostream& out, const Error& error);

inline Error make_error(Errc code, std::string context) {
  return {make_error_code(code), std::move(context)};
}

// True when nothing has happened, and the same call may succeed later.
[[nodiscard]] bool is_retryable(const Error& error) noexcept;
// The same, or its outcome is unknown. Repeat only a call that may take effect twice, such as a read.
[[nodiscard]] bool is_transient(const Error& error) noexcept;
// True when the effect of the statement may or may not have happened.
[[nodiscard]] bool is_outcome_unknown(const Error& error) noexcept;

// True when a server sent the error itself (too many connections, access denied …): it lives, whatever it refused.
[[nodiscard]] bool is_from_server(const Error& error) noexcept;

// Lets Result<T>::value() throw; found by argument-dependent look-up.
[[noreturn]] void throw_exception_from_error(const Error& error, const boost::source_location& where);

template <class T>
using Result = orchestrator::BasicResult<T, Error>;

using orchestrator::enable_formatter;
namespace operations {
using orchestrator::enable_formatter;
}
namespace recovery {
using orchestrator::enable_formatter;
}
namespace supervisor {
using orchestrator::enable_formatter;
}

}  // namespace topology

template <>
struct std::is_error_code_enum<topology::Errc> : std::true_type {};
