// Repeats a request below the other node's URLPrefix.
#include "http/url_prefix.hpp"

#include <algorithm>
#include <optional>
#include <utility>

#include "topology/detail/ascii.hpp"

namespace orchestrator::http {
namespace {

// The value becomes part of a request line, so it must be a plain path.
std::optional<std::string> prefix_named_in(const LeaderAnswer& answer) {
  const auto* response = std::get_if<Response>(&answer);
  const auto value =
      response != nullptr && response->status == 404 ? response->headers.find(url_prefix_field) : std::nullopt;
  const auto ends_path = [](unsigned char letter) { return letter <= ' ' || letter == '?' || letter == '#'; };
  if (!value || !value->starts_with('/') || !value->ends_with('/') || std::ranges::any_of(*value, ends_path)) {
    return std::nullopt;
  }
  return std::string(value->substr(0, value->size() - 1));
}

void move_location(Response& response, const std::string& from, const std::string& to) {
  Headers moved;
  for (const auto& [name, value] : response.headers.all()) {
    const bool is_below = topology::equal_without_case(name, "Location") && value.starts_with(from + "/");
    moved.add(name, is_below ? to + value.substr(from.size()) : value);
  }
  response.headers = std::move(moved);
}

}  // namespace

boost::asio::awaitable<PrefixedAnswer> ask_below_prefix(LeaderClient& client, NodeAddress node, Question question,
                                                        std::string own_prefix) {
  auto first = question;
  auto address = node;
  PrefixedAnswer result;
  result.answer = co_await client.ask(std::move(address), std::move(first));
  result.prefix = own_prefix;
  const auto other = prefix_named_in(result.answer);
  if (!other || *other == own_prefix || !question.target.starts_with(own_prefix + "/")) {
    co_return result;
  }
  // No route matched, so nothing was done and even a change may be sent again.
  question.target.replace(0, own_prefix.size(), *other);
  result.answer = co_await client.ask(std::move(node), std::move(question));
  result.prefix = *other;
  if (auto* response = std::get_if<Response>(&result.answer)) {
    move_location(*response, *other, own_prefix);
  }
  co_return result;
}

}  // namespace orchestrator::http
