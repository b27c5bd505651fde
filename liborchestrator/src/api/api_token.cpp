// Stores and verifies API tokens.
#include "api/api_token.hpp"

#include <openssl/crypto.h>

#include <algorithm>
#include <boost/json/value.hpp>
#include <cctype>
#include <exception>

#include "api/access_token.hpp"
#include "configuration/pattern.hpp"
#include "net/json.hpp"
#include "shared/json_writer.hpp"

namespace orchestrator::api {

bool is_api_token_name(std::string_view name) {
  const auto is_allowed = [](unsigned char letter) {
    return std::isalnum(letter) != 0 || letter == '-' || letter == '_' || letter == '.';
  };
  return !name.empty() && name.size() <= 64 && std::ranges::all_of(name, is_allowed);
}

state::KeyValue api_token_row(const ApiToken& token) {
  JsonWriter out;
  out.begin_object().key("digest").text(token.digest).key("role").text(http::role_name(token.role));
  out.key("clusters").text(token.clusters).key("created_by").text(token.created_by);
  out.key("created_at").number(token.created_at.time_since_epoch().count());
  out.key("expires_at").number(token.expires_at.time_since_epoch().count());
  if (token.restoration) out.key("restoration").text(*token.restoration);
  return {std::string(api_token_rows) + token.name, out.end_object().take()};
}

std::optional<ApiToken> parse_api_token_row(const state::KeyValue& row) {
  try {
    const auto value = net::parse_json(row.value).value();
    const auto text = [&](const char* name) { return std::string(value.at(name).as_string()); };
    const auto time = [&](const char* name) {
      return std::chrono::sys_seconds(std::chrono::seconds(value.at(name).as_int64()));
    };
    const auto role = http::parse_user_role(text("role"));
    if (!role) {
      return std::nullopt;
    }
    return ApiToken{row.key.substr(api_token_rows.size()),
                    text("digest"),
                    *role,
                    text("clusters"),
                    text("created_by"),
                    time("created_at"),
                    time("expires_at"),
                    value.as_object().contains("restoration") ? std::optional(text("restoration")) : std::nullopt};
  } catch (const std::exception&) {
    return std::nullopt;
  }
}

std::string_view why_invalid(const ApiToken& token, const ApiServices& services) {
  if (services.now() >= token.expires_at) {
    return "it has expired";
  }
  if (token.created_by.empty() && services.settings()->authentication != http::AuthenticationMethod::none) {
    return "it was created without authentication";
  }
  const bool is_restored = token.restoration && *token.restoration != services.restoration();
  return is_restored ? "it may have been revoked before the state was restored" : "";
}

bool is_among_clusters(const topology::Cluster& cluster, const std::string& pattern) {
  const auto whole = Pattern::compile("^(?:" + pattern + ")$").pattern;
  return whole && (whole->matches(cluster.alias) || whole->matches(cluster.name));
}

boost::asio::awaitable<std::optional<http::Identity>> api_token_holder(const ApiServices& services, std::string token) {
  const auto rest = token.substr(std::min(token.size(), http::api_token_prefix.size()));
  const auto name = rest.substr(0, rest.rfind('_'));
  if (!is_api_token_name(name)) {
    co_return std::nullopt;
  }
  state::KeyValue row{std::string(api_token_rows) + name, ""};
  const auto stored = co_await services.operators.stored_value(row.key);
  row.value = stored ? stored->value_or("") : "";
  const auto known = parse_api_token_row(row);
  const auto digest = digest_of(token);
  if (!known || known->digest.size() != digest.size() ||
      CRYPTO_memcmp(known->digest.data(), digest.data(), digest.size()) != 0 ||
      !why_invalid(*known, services).empty()) {
    co_return std::nullopt;
  }
  http::Identity holder;
  holder.user = "token:" + name;
  holder.role = known->role;
  holder.clusters = known->clusters;
  holder.is_anonymous = known->created_by.empty();
  co_return holder;
}

}  // namespace orchestrator::api
