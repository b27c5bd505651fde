// What of a request goes on to the leader, and what of its answer comes back.
#pragma once

#include <string_view>

#include "http/message.hpp"

namespace orchestrator::http {

// The field that names the nodes that have forwarded a request, so that it is forwarded once and never in circles.
inline constexpr std::string_view forwarded_by_field = "X-Orchestrator-Forwarded-By";
// The receiver's key, which only the nodes of its group know, and what the sender knows of the caller.
inline constexpr std::string_view node_key_field = "X-Orchestrator-Node-Key";
inline constexpr std::string_view standing_field = "X-Orchestrator-Standing";

// What a node knows of a caller without credentials.
enum class Standing {
  stranger,
  local_user,
  owner,      // root or the node's user on its host, or a node itself
  anonymous,  // anybody, on a node whose AuthenticationMethod is none
};

// Tells another node of the group who the caller is.
void vouch(Headers& headers, std::string_view key_of_receiver, Standing standing);
// What vouch() has added. The caller must check the key.
[[nodiscard]] Standing vouched_standing(const Headers& headers);

[[nodiscard]] bool was_forwarded(const Request& request);

// The client's fields, credentials included, without those of his connection (RFC 9110, 7.6.1), Host, and
// Accept-Encoding: the answer is compressed by the node that talks to the client. Adds the client to X-Forwarded-For
// and this node's name to the forwarding nodes.
[[nodiscard]] Headers headers_for_leader(const Request& request, std::string_view node_name);

// The leader's fields without those of its connection and those that the server writes itself.
[[nodiscard]] Headers headers_for_client(const Headers& headers);

}  // namespace orchestrator::http
