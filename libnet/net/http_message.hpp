// What an HTTP client sends and receives, as plain values.
#pragma once

#include <functional>
#include <string>
#include <string_view>
#include <vector>

#include "net/namespace.hpp"

namespace orchestrator::net {

struct HttpField {
  std::string name;
  std::string value;
};

struct HttpRequest {
  std::string method = "GET";
  std::string target{};             // path and query, encoded
  std::vector<HttpField> fields{};  // with Host, without Content-Length; no control characters
  std::string body{};
  // For an answer that goes on for ever: told the body so far, says whether that is enough. The connection is of no
  // more use then.
  std::function<bool(std::string_view body)> is_enough{};

  // Takes the place of all fields of that name, compared without case.
  void set(std::string name, std::string value);
};

struct HttpResponse {
  unsigned status = 0;
  std::string reason{};             // what follows the status in the first line
  std::vector<HttpField> fields{};  // of the header; those of a trailer are dropped
  std::string body{};

  // The first value of that name, compared without case; null if there is none.
  [[nodiscard]] const std::string* find(std::string_view name) const noexcept;
};

}  // namespace orchestrator::net
