// The HTTP side of the client: blocking requests with deadlines.
#pragma once

#include <chrono>
#include <functional>
#include <memory>
#include <optional>
#include <stop_token>
#include <string>
#include <variant>
#include <vector>

#include "client/endpoint.hpp"

namespace orchestrator::client {

struct Credentials {
  std::string user;  // basic authentication; empty means the endpoint's own, if it has one
  std::string password;
  std::string header;  // a complete header line; empty means none
  std::string token;   // sent instead of user and password
};

// A token must be, or it could forge a header.
[[nodiscard]] bool is_one_word(std::string_view text);

enum class CertificateCheck { required, skipped };

struct HttpOptions {
  Credentials credentials{};
  std::string socket_path{};  // a Unix socket to connect to instead of the endpoint's host
  CertificateCheck certificate_check = CertificateCheck::required;
  std::string ca_file{};
  std::string certificate_file{};
  std::string key_file{};
};

struct HttpAnswer {
  int status = 0;
  std::string reason;  // the reason phrase, "Not Found"
  std::string body;
};

struct HttpRequest {
  Endpoint endpoint;
  std::string path;        // below the endpoint's base path, encoded, without a leading slash
  std::string body{};      // JSON of a POST; "" for a GET
  std::stop_token stop{};  // abandons it, and the other requests of its race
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

// Sends requests, one connection each; follows no redirect, accepts no compression, uses no proxy. Thread-safe.
// Every call blocks until its deadline at most.
class HttpClient {
 public:
  using Clock = std::chrono::steady_clock;

  // Fails when a TLS file cannot be used.
  static Result<HttpClient> create(const HttpOptions& options);
  HttpClient(HttpClient&&) noexcept;
  HttpClient& operator=(HttpClient&&) noexcept;
  ~HttpClient();

  // Sends one request. Connecting is tried again, with growing pauses, until it succeeds or connect_deadline passes, as
  // long as may_pass; once a byte of the request may have been sent nothing is sent again.
  HttpOutcome send(const HttpRequest& request, Clock::time_point connect_deadline, Clock::time_point deadline);

  // Sends all requests at once and returns their outcomes in the same order; returns early, leaving the slower ones as
  // failures, when one answer is what the caller waits for.
  std::vector<HttpOutcome> race(const std::vector<HttpRequest>& requests, Clock::time_point deadline,
                                const std::function<bool(const HttpAnswer&)>& is_enough);

 private:
  struct State;
  explicit HttpClient(std::unique_ptr<State> state);
  std::unique_ptr<State> state_;
};

}  // namespace orchestrator::client
