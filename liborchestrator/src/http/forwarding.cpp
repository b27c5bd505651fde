// Chooses the fields that pass from the client to the leader and back.
#include "http/forwarding.hpp"

#include <algorithm>
#include <array>
#include <string>
#include <utility>
#include <vector>

#include "http/request_origin.hpp"
#include "orchestrator/detail/text.hpp"
#include "topology/detail/ascii.hpp"

namespace orchestrator::http {
namespace {

constexpr std::string_view forwarded_for_field = "X-Forwarded-For";
constexpr std::array<std::string_view, 4> standing_names{"stranger", "local-user", "owner", "anonymous"};

using Names = std::vector<std::string_view>;

bool names(const Names& list, std::string_view name) {
  return std::any_of(list.begin(), list.end(), [name](auto each) { return topology::equal_without_case(each, name); });
}

// Fields that are about one connection only, those that Connection names among them.
Names fields_of_connection(const Headers& headers) {
  Names list{"Connection", "Keep-Alive",        "Proxy-Connection", "Proxy-Authenticate", "Proxy-Authorization", "TE",
             "Trailer",    "Transfer-Encoding", "Upgrade",          "Content-Length"};
  for (auto value : headers.find_all("Connection")) {
    for (const auto name : split(value, ',')) {
      list.push_back(trimmed(name));
    }
  }
  return list;
}

Headers without(const Headers& headers, const Names& left_out) {
  Headers kept;
  for (const auto& [name, value] : headers.all()) {
    if (!names(left_out, name)) {
      kept.add(name, value);
    }
  }
  return kept;
}

// All values of a field as one list, with one more at its end.
std::string joined(const Headers& headers, std::string_view field, std::string_view last) {
  std::string list;
  for (const auto value : headers.find_all(field)) {
    list += value;
    list += ", ";
  }
  list += last;
  return list;
}

}  // namespace

void vouch(Headers& headers, std::string_view key_of_receiver, Standing standing) {
  headers.add(std::string(node_key_field), key_of_receiver.empty() ? "unknown" : std::string(key_of_receiver));
  headers.add(std::string(standing_field), std::string(standing_names.at(static_cast<std::size_t>(standing))));
}

Standing vouched_standing(const Headers& headers) {
  const auto* const name = std::ranges::find(standing_names, headers.find(standing_field).value_or(""));
  return name == standing_names.end() ? Standing::stranger : static_cast<Standing>(name - standing_names.begin());
}

bool was_forwarded(const Request& request) {
  return request.headers.find(forwarded_by_field).has_value();
}

Headers headers_for_leader(const Request& request, std::string_view node_name) {
  auto left_out = fields_of_connection(request.headers);
  const bool has_address = !request.peer.address.empty();
  left_out.insert(left_out.end(),
                  {"Host", "Accept-Encoding", "Expect", forwarded_by_field, node_key_field, standing_field});
  if (has_address) {
    left_out.push_back(forwarded_for_field);
  }
  auto headers = without(request.headers, left_out);
  if (has_address) {
    headers.add(std::string(forwarded_for_field),
                joined(request.headers, forwarded_for_field, without_port(request.peer.address)));
  }
  headers.add(std::string(forwarded_by_field), joined(request.headers, forwarded_by_field, node_name));
  return headers;
}

Headers headers_for_client(const Headers& headers) {
  auto left_out = fields_of_connection(headers);
  left_out.insert(left_out.end(), {"Content-Type", "Date", "Server"});
  return without(headers, left_out);
}

}  // namespace orchestrator::http
