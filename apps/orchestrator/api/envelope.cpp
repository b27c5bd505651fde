// The answers of the legacy interface.
#include "api/envelope.hpp"

#include <utility>

#include "shared/json_writer.hpp"

namespace orchestrator::api {
namespace {

http::Response envelope(unsigned status, std::string message, std::string_view details) {
  JsonWriter out;
  out.begin_object()
      .key("Code")
      .text(status == 200 ? "OK" : "ERROR")
      .key("Message")
      .text(message)
      .key("Details")
      .raw(details)
      .end_object();
  auto response = json_response(out.take(), status);
  response.outcome = {std::move(message), std::string(details)};
  return response;
}

}  // namespace

http::Response json_response(std::string json, unsigned status) {
  http::Response response;
  response.status = status;
  response.body = std::move(json);
  response.content_type = "application/json; charset=UTF-8";
  return response;
}

http::Response Envelope::ok(std::string_view message, std::string_view details) const {
  return envelope(200, prefix_ + std::string(message), details);
}

http::Response Envelope::error(std::string_view message, std::string_view details) const {
  return envelope(500, prefix_ + std::string(message), details);
}

}  // namespace orchestrator::api
