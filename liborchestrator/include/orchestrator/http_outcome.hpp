// What has become of one HTTP request of a Client.
#pragma once

#include <string>
#include <variant>

namespace orchestrator::client {

struct HttpAnswer {
  int status = 0;
  std::string reason;  // the reason phrase, "Not Found"
  std::string body;
};

// Whether the server may have acted on a request that got no answer.
enum class Delivery { not_sent, maybe_sent };

// The server is there, but the client's settings do not match its TLS.
enum class TlsMismatch { none, https_required, untrusted_certificate };

struct HttpFailure {
  std::string reason;
  Delivery delivery = Delivery::not_sent;
  // Another attempt may succeed: the connection was refused, reset or not possible just now.
  bool may_pass = false;
  TlsMismatch mismatch = TlsMismatch::none;
  bool is_slow = false;  // the deadline passed after the server had accepted the connection
};

using HttpOutcome = std::variant<HttpFailure, HttpAnswer>;

struct RequestTrace {
  std::string node;  // its URL, without a password; "" if no leader was found
  bool is_post = false;
  bool may_change = false;
  const HttpOutcome& outcome;
};

}  // namespace orchestrator::client
