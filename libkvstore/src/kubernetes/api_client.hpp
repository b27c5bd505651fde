// Authenticated requests to a Kubernetes API server.
#pragma once

#include <boost/asio/awaitable.hpp>
#include <boost/json/value.hpp>
#include <mutex>
#include <string>
#include <string_view>

#include "http/client.hpp"
#include "kvstore/kubernetes.hpp"

namespace kvstore::kubernetes {

// The string at a JSON pointer; "" if there is none.
[[nodiscard]] std::string text_at(const boost::json::value& object, std::string_view pointer);

// Thread-safe; outlives its calls.
class ApiClient {
 public:
  [[nodiscard]] static Result<std::unique_ptr<ApiClient>> make(const KubernetesOptions& options);
  ApiClient(net::HttpServer server, std::string token_file);

  [[nodiscard]] const std::string& address() const { return address_; }

  // The JSON object of the answer; for a watch its first event, or null if it ended without one. The request is sent
  // again after a 429, and after a 401 if the token has changed: the server has carried out neither.
  // Errors: those of Client::exchange(); not_found for 404, conflict for 409 and 410.
  [[nodiscard]] boost::asio::awaitable<Result<boost::json::value>> call(net::HttpRequest request,
                                                                        http_client::Effect effect, Deadline deadline);

 private:
  enum class Token { cached, fresh };
  Result<std::string> token(Token wanted);

  const std::string address_;
  const std::string token_file_;
  http_client::Client client_;
  std::mutex mutex_;
  std::string token_;
  Deadline token_expiry_{};
};

}  // namespace kvstore::kubernetes
