// API tokens, which are rows of the state's key_value table.
#pragma once

#include <boost/asio/awaitable.hpp>
#include <chrono>
#include <optional>
#include <string>
#include <string_view>

#include "api/services.hpp"

namespace orchestrator::api {

// A row's key is this and the token's name.
inline constexpr std::string_view api_token_rows = "api-token/";

struct ApiToken {
  std::string name{};
  std::string digest{};  // of the whole token, "orc_NAME_SECRET"
  http::UserRole role = http::UserRole::viewer;
  std::string clusters{};
  std::string created_by{};  // "" if AuthenticationMethod none has admitted its creator
  std::chrono::sys_seconds created_at{};
  std::chrono::sys_seconds expires_at{};
  std::optional<std::string> restoration{};  // see ApiServices; a token of 0.7 has none
};

[[nodiscard]] bool is_api_token_name(std::string_view name);
[[nodiscard]] state::KeyValue api_token_row(const ApiToken& token);
// Nothing for a damaged row, or one with a role that this release does not know.
[[nodiscard]] std::optional<ApiToken> parse_api_token_row(const state::KeyValue& row);

// Why the token is no longer accepted; "" while it is.
[[nodiscard]] std::string_view why_invalid(const ApiToken& token, const ApiServices& services);

// Whether the regular expression matches the whole alias or the whole name.
[[nodiscard]] bool is_among_clusters(const topology::Cluster& cluster, const std::string& pattern);

// Looks the token up in this node's copy of the state. Nothing when it is not valid or cannot be looked up.
[[nodiscard]] boost::asio::awaitable<std::optional<http::Identity>> api_token_holder(const ApiServices& services,
                                                                                     std::string token);

}  // namespace orchestrator::api
