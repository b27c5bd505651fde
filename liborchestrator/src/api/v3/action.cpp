// What all actions of /api/v3/ demand of a request, and what they answer.
#include "api/v3/action.hpp"

#include <boost/json/value.hpp>

#include "api/envelope.hpp"
#include "http/problem.hpp"
#include "net/json.hpp"
#include "shared/json_writer.hpp"
#include "topology/detail/ascii.hpp"

namespace orchestrator::web {

std::optional<http::Response> refusal_of_action(const http::Request& request) {
  if (request.method != http::Method::post) {
    auto response = http::problem(405, "This changes something: use POST");
    response.headers.add("Allow", "POST");
    return response;
  }
  const auto site = request.headers.find("Sec-Fetch-Site");
  if (site && *site != "same-origin" && *site != "none") {
    return http::problem(403, "Pages of other sites may change nothing here");
  }
  const auto type = request.headers.find("Content-Type").value_or("");
  if (!topology::equal_without_case(type.substr(0, type.find(';')), "application/json")) {
    return http::problem(415, "Send a JSON object with Content-Type: application/json");
  }
  return std::nullopt;
}

std::optional<std::vector<std::string>> texts_of(const std::string& body, const std::vector<std::string>& names) {
  const auto value = net::parse_json_or_null(body);
  const auto* const object = value.if_object();
  if (object == nullptr) {
    return std::nullopt;
  }
  std::vector<std::string> texts;
  for (const auto& name : names) {
    const auto* const found = object->if_contains(name);
    const auto* const text = found == nullptr ? nullptr : found->if_string();
    if (text == nullptr || text->empty()) {
      return std::nullopt;
    }
    texts.emplace_back(text->data(), text->size());
  }
  return texts;
}

http::Response action_done(std::string_view message) {
  return api::json_response(api::JsonWriter().begin_object().key("message").text(message).end_object().take());
}

}  // namespace orchestrator::web
