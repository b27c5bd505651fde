// The encodings in an HTTP request: of its target (RFC 3986) and of basic credentials (RFC 7617).
#include "shared/http_encoding.hpp"

#include "net/base64.hpp"
#include "net/url.hpp"

namespace orchestrator {

std::string percent_encode(std::string_view text) {
  return net::percent_encode(text, ":");
}

std::string percent_encode_target(std::string_view path) {
  return net::percent_encode(path, ":/?%@!$&'()*+,;=");
}

std::string basic_authorization(std::string_view user, std::string_view password) {
  return "Basic " + net::base64_encode(std::string(user) + ":" + std::string(password));
}

}  // namespace orchestrator
