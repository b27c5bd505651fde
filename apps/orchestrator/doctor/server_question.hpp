// Asks a running server over HTTP.
#pragma once

#include <boost/json/value.hpp>
#include <chrono>
#include <string>
#include <string_view>

#include "configuration/configuration.hpp"
#include "http/leader_client.hpp"

namespace orchestrator::doctor {

inline constexpr std::chrono::seconds usual_timeout{3};

struct ServerAnswer {
  unsigned status = 0;      // 0: no answer
  boost::json::value body;  // null for what is no JSON
  std::string error;        // why this is not the answer that was asked for; "" when it is
};

// Paths are below URLPrefix. Both block, for the timeout at most.
// Asks the server of this configuration on this machine, with the configured account.
[[nodiscard]] ServerAnswer ask_server(const Configuration& configuration, const std::string& path,
                                      std::chrono::seconds timeout = usual_timeout);
// Sends no password.
[[nodiscard]] http::LeaderAnswer ask_other_node(const Configuration& configuration, const http::NodeAddress& address,
                                                const std::string& path);

// null, an empty list and "" for what is missing or of another type.
[[nodiscard]] const boost::json::value& member(const boost::json::value& object, std::string_view key);
[[nodiscard]] const boost::json::array& list_of(const boost::json::value& value);
[[nodiscard]] std::string text_of(const boost::json::value& object, std::string_view key);

}  // namespace orchestrator::doctor
