// The HTTP side of the client: blocking requests with deadlines.
#pragma once

#include <chrono>
#include <functional>
#include <memory>
#include <optional>
#include <stop_token>
#include <string>
#include <vector>

#include "client/endpoint.hpp"
#include "orchestrator/http_outcome.hpp"

namespace orchestrator::client {

struct Credentials {
  std::string user;  // basic authentication; empty means the endpoint's own, if it has one
  std::string password;
  std::string header;  // a complete header line; empty means none
  std::string token;   // sent instead of user and password
};

struct HttpOptions {
  Credentials credentials{};
  std::string socket_path{};  // a Unix socket to connect to instead of the endpoint's host
  bool verifies_certificate = true;
  std::string ca_file{};
  std::string certificate_file{};
  std::string key_file{};
  std::string ca_text{};
};

struct HttpRequest {
  Endpoint endpoint;
  std::string path;            // below the endpoint's base path, encoded, without a leading slash
  std::string body{};          // JSON of a POST; "" for a GET
  std::stop_token stop{};      // abandons it, and the other requests of its race
  bool is_repeatable = false;  // it changes nothing, so it can take a connection that the server may be closing
  bool has_id = false;         // it has the same effect if it is sent again
  // The other nodes of its group. It is given up if its node stops answering while one of them leads.
  std::vector<Endpoint> other_nodes{};
};

// Sends requests, and keeps idle connections for 20 seconds. It follows no redirect, accepts no compression, uses no
// proxy. Thread-safe. Every call blocks until its deadline at most.
class HttpClient {
 public:
  using Clock = std::chrono::steady_clock;

  // Fails when a TLS file cannot be used.
  static ControlResult<HttpClient> create(const HttpOptions& options);
  HttpClient(HttpClient&&) noexcept;
  HttpClient& operator=(HttpClient&&) noexcept;
  ~HttpClient();

  // Sends one request. Connecting is tried again, with growing pauses, until it succeeds or connect_deadline passes, as
  // long as may_pass; once a byte of the request may have been sent on a new connection, nothing is sent again.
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
