// Decides who asks and whether he may change anything.
#include "http/authentication.hpp"

#include <grp.h>
#include <openssl/crypto.h>
#include <openssl/evp.h>
#include <pwd.h>
#include <unistd.h>

#include <algorithm>
#include <array>
#include <utility>

#include "http/request_origin.hpp"
#include "http/target.hpp"
#include "net/base64.hpp"
#include "net/url.hpp"
#include "orchestrator/detail/text.hpp"
#include "shared/http_encoding.hpp"
#include "topology/detail/ascii.hpp"

namespace orchestrator::http {
namespace {

constexpr std::string_view read_only_user = "readonly";

struct Credentials {
  std::string user;
  std::string password;
};

std::optional<Credentials> basic_credentials(const Request& request) {
  constexpr std::string_view scheme = "Basic ";
  const auto header = request.headers.find("Authorization");
  if (!header || header->size() <= scheme.size() ||
      !topology::equal_without_case(header->substr(0, scheme.size()), scheme)) {
    return std::nullopt;
  }
  const auto decoded = net::base64_decode(header->substr(scheme.size()));
  const auto colon = decoded ? decoded->find(':') : std::string::npos;
  if (colon == std::string::npos) {
    return std::nullopt;
  }
  return Credentials{decoded->substr(0, colon), decoded->substr(colon + 1)};
}

std::array<unsigned char, 32> digest(std::string_view text) {
  std::array<unsigned char, 32> bytes{};
  EVP_Digest(text.data(), text.size(), bytes.data(), nullptr, EVP_sha256(), nullptr);
  return bytes;
}

// Takes the same time whatever the texts are; digests hide the lengths as well.
bool equal_in_constant_time(std::string_view left, std::string_view right) {
  const auto a = digest(left);
  const auto b = digest(right);
  return CRYPTO_memcmp(a.data(), b.data(), a.size()) == 0;
}

// The first cookie of that name, without the quotes it may have; "" when there is none. Source: RFC 6265, 4.2.
std::string_view cookie(const Headers& headers, std::string_view name) {
  for (auto list : headers.find_all("Cookie")) {
    for (auto pair : split(list, ';')) {
      pair.remove_prefix(std::min(pair.find_first_not_of(" \t"), pair.size()));
      if (!pair.starts_with(name) || !pair.substr(name.size()).starts_with('=')) {
        continue;
      }
      auto value = pair.substr(name.size() + 1);
      value = value.substr(0, value.find_last_not_of(" \t") + 1);
      const bool is_quoted = value.size() >= 2 && value.starts_with('"') && value.ends_with('"');
      return is_quoted ? value.substr(1, value.size() - 2) : value;
    }
  }
  return {};
}

// A browser's dialog takes a token as the password. The length keeps passwords, whose guesses are limited, apart.
std::string api_token_of(const Request& request) {
  constexpr std::size_t secret_length = 64;
  if (auto login = basic_credentials(request)) {
    const auto& text = login->password;
    const bool is_token = text.starts_with(api_token_prefix) && text.size() - text.rfind('_') == secret_length + 1;
    return is_token ? std::move(login->password) : std::string();
  }
  constexpr std::string_view scheme = "Bearer ";
  const auto header = request.headers.find("Authorization").value_or("");
  if (!topology::equal_without_case(header.substr(0, scheme.size()), scheme)) {
    return {};
  }
  const auto token = trimmed(header.substr(scheme.size()));
  return std::string(token.starts_with(api_token_prefix) ? token : "");
}

// A proxy writes the header once; a second one may be the client's.
UserRole role_by_groups(const Request& request, const AuthenticationPolicy& policy) {
  const auto headers = request.headers.find_all(policy.groups_header);
  auto role = UserRole::viewer;
  for (const auto element : split(headers.size() == 1 ? headers.front() : std::string_view(), ',')) {
    const auto name = trimmed(element);
    if (std::ranges::contains(policy.admin_groups, name)) {
      return UserRole::admin;
    }
    if (std::ranges::contains(policy.operator_groups, name)) {
      role = UserRole::operator_;
    }
  }
  return role;
}

std::string group_name(gid_t id) {
  group entry{};
  group* found = nullptr;
  std::vector<char> space(16384);
  getgrgid_r(id, &entry, space.data(), space.size(), &found);
  return found == nullptr ? std::string() : std::string(found->gr_name);
}

}  // namespace

bool user_in_groups(const std::string& user, const std::vector<std::string>& groups) {
  passwd entry{};
  passwd* found = nullptr;
  std::vector<char> space(16384);
  getpwnam_r(user.c_str(), &entry, space.data(), space.size(), &found);
  if (found == nullptr) {
    return false;
  }
  std::vector<gid_t> ids(1024);
  int count = static_cast<int>(ids.size());
  if (getgrouplist(user.c_str(), found->pw_gid, ids.data(), &count) < 0) {
    return false;
  }
  ids.resize(static_cast<std::size_t>(count));
  return std::any_of(ids.begin(), ids.end(),
                     [&](gid_t id) { return std::find(groups.begin(), groups.end(), group_name(id)) != groups.end(); });
}

bool Authenticator::unit_is_valid(const Request& request) const {
  return policy_.unit_check == OrganizationalUnitCheck::off || has_valid_unit(request) ||
         (!policy_.exempt_path.empty() && net::percent_decode(request.path) == policy_.exempt_path);
}

bool Authenticator::has_valid_unit(const Request& request) const {
  const auto& units = request.peer.organizational_units;
  return std::any_of(units.begin(), units.end(), [this](const std::string& unit) {
    return std::find(policy_.valid_units.begin(), policy_.valid_units.end(), unit) != policy_.valid_units.end();
  });
}

std::optional<Identity> Authenticator::identify_basic(const Request& request) const {
  const auto credentials = basic_credentials(request);
  if (!credentials) {
    return std::nullopt;
  }
  const bool user_fits = equal_in_constant_time(credentials->user, policy_.user);
  const bool password_fits = equal_in_constant_time(credentials->password, policy_.password);
  if (!user_fits || !password_fits) {
    return std::nullopt;
  }
  return Identity{credentials->user, true};
}

std::optional<Identity> Authenticator::identify_multi(const Request& request) const {
  const auto credentials = basic_credentials(request);
  if (credentials && credentials->user == read_only_user) {
    return Identity{credentials->user, false};
  }
  return identify_basic(request);
}

// A request that carries two different names was not written by the proxy alone, so it gets no rights.
Identity Authenticator::identify_proxy(const Request& request) const {
  const auto names = request.headers.find_all(policy_.user_header);
  if (std::adjacent_find(names.begin(), names.end(), std::not_equal_to<>()) != names.end()) {
    return policy_.groups_header.empty() ? Identity{} : Identity{.role = UserRole::viewer};
  }
  Identity identity;
  identity.user = names.empty() ? std::string() : std::string(names.front());
  if (!policy_.groups_header.empty()) {
    identity.role = identity.user.empty() ? UserRole::viewer : role_by_groups(request, policy_);
    identity.may_change = identity.role != UserRole::viewer;
    return identity;
  }
  const auto& users = policy_.power_users;
  const auto is_power_user = [&](const std::string& user) {
    return identity.user.empty() ? user == "*" && standing_of(request) == Standing::owner
                                 : user == "*" || user == identity.user;
  };
  identity.may_change = std::any_of(users.begin(), users.end(), is_power_user);
  if (!identity.may_change && !identity.user.empty() && !policy_.power_groups.empty()) {
    identity.may_change = policy_.in_groups(identity.user, policy_.power_groups);
  }
  return identity;
}

Identity Authenticator::identify_token(const Request& request) {
  Identity identity;
  const auto value = cookie(request.headers, access_token_cookie);
  const auto colon = value.find(':');
  if (value.starts_with(api_token_prefix)) {
    identity.claim = AccessClaim{"", std::string(value)};
  } else if (colon != std::string_view::npos && colon != 0 && colon + 1 < value.size()) {
    identity.claim = AccessClaim{std::string(value.substr(0, colon)), std::string(value.substr(colon + 1))};
  }
  return identity;
}

bool Authenticator::has_node_key(const Request& request) const {
  const auto key = request.headers.find(node_key_field);
  return key && !policy_.node_key.empty() && equal_in_constant_time(*key, policy_.node_key);
}

Standing Authenticator::standing_of(const Request& request) const {
  if (has_node_key(request)) {
    return vouched_standing(request.headers);
  }
  const auto& user = request.peer.user;
  if (!user || is_proxied(request)) {
    return Standing::stranger;
  }
  return *user == 0 || *user == ::geteuid() ? Standing::owner : Standing::local_user;
}

// A client certificate that UseMutualTLS has accepted is an identity too.
Identity Authenticator::identify_local(const Request& request) const {
  const auto standing = standing_of(request);
  if (standing == Standing::owner || standing == Standing::anonymous ||
      (policy_.unit_check == OrganizationalUnitCheck::on && has_valid_unit(request))) {
    return Identity{.may_change = true, .is_anonymous = standing == Standing::anonymous};
  }
  auto identity = identify_token(request);
  identity.may_read = standing == Standing::local_user;
  return identity;
}

std::optional<Identity> Authenticator::identify_by_method(const Request& request) const {
  switch (policy_.method) {
    case AuthenticationMethod::local:
      return identify_local(request);
    case AuthenticationMethod::none:
      return Identity{.may_change = true, .is_anonymous = standing_of(request) != Standing::owner};
    case AuthenticationMethod::basic:
      return identify_basic(request);
    case AuthenticationMethod::multi:
      return identify_multi(request);
    case AuthenticationMethod::proxy:
      return identify_proxy(request);
    case AuthenticationMethod::token:
      return identify_token(request);
    case AuthenticationMethod::oauth:
      break;
  }
  return Identity{};
}

std::optional<Identity> Authenticator::identify(const Request& request) const {
  if (!unit_is_valid(request)) {
    return std::nullopt;
  }
  if (auto token = api_token_of(request); !token.empty()) {
    return Identity{.api_token = std::move(token)};
  }
  auto identity = identify_by_method(request);
  if (!identity) {
    return identity;
  }
  identity->standing = identity->is_anonymous ? Standing::anonymous : standing_of(request);
  if (policy_.mutations == Mutations::refused) {
    identity->may_change = false;
  }
  return identity;
}

Response Authenticator::refusal(const Request& request) const {
  if (!unit_is_valid(request)) {
    return text_response(401, request.peer.transport == Peer::Transport::tls ? "Invalid OU" : "No TLS");
  }
  return basic_challenge();
}

Response basic_challenge() {
  auto response = text_response(401, "Not Authorized");
  response.headers.add("WWW-Authenticate", "Basic realm=\"Authorization Required\"");
  return response;
}

}  // namespace orchestrator::http
