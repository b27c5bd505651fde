// Who asks, and whether he may change anything (legacy AuthenticationMethod, ReadOnly, SSLValidOUs).
#pragma once

#include <functional>
#include <optional>
#include <string>
#include <string_view>
#include <vector>

#include "http/forwarding.hpp"
#include "http/message.hpp"
#include "http/user_role.hpp"

namespace orchestrator::http {

inline constexpr std::string_view access_token_cookie = "access-token";
// Other bearer tokens, which a proxy may pass on, are ignored.
inline constexpr std::string_view api_token_prefix = "orc_";

// `local` goes by the user who owns the client's socket; other hosts need a token.
enum class AuthenticationMethod { local, none, basic, multi, proxy, token, oauth };
enum class Mutations { allowed, refused };
enum class OrganizationalUnitCheck { off, on };

// True when a user of the operating system belongs to one of the groups. May block in the system's name service.
[[nodiscard]] bool user_in_groups(const std::string& user, const std::vector<std::string>& groups);

// The 401 answer that makes a browser ask for user and password.
[[nodiscard]] Response basic_challenge();

struct AuthenticationPolicy {
  AuthenticationMethod method = AuthenticationMethod::none;
  Mutations mutations = Mutations::allowed;
  std::string user;                              // basic, multi
  std::string password;                          // basic, multi
  std::string user_header = "X-Forwarded-User";  // proxy
  std::vector<std::string> power_users{"*"};     // proxy
  std::vector<std::string> power_groups;         // proxy
  std::function<bool(const std::string&, const std::vector<std::string>&)> in_groups = user_in_groups;
  // proxy: when set, this header's groups decide the role, instead of power_users and power_groups.
  std::string groups_header;
  std::vector<std::string> admin_groups;
  std::vector<std::string> operator_groups;

  bool is_strict = true;  // every route that acts needs the right to change
  // See is_allowed_host().
  enum class HostCheck { off, browsers, all } host_check = HostCheck::off;
  std::vector<std::string> allowed_hosts;
  std::string node_key;  // see vouch(); "" for a node without others

  // Mutual TLS: the client certificate must name one of these units, on every path but the exempt one.
  OrganizationalUnitCheck unit_check = OrganizationalUnitCheck::off;
  std::vector<std::string> valid_units;
  std::string exempt_path;  // StatusEndpoint unless StatusOUVerify; "" for none
};

// The cookie access-token: "public:secret", or an API token, which has no public part. Whether it is true is for who
// keeps the tokens to say.
struct AccessClaim {
  std::string public_token;
  std::string secret;
};

struct Identity {
  std::string user{};  // "" when the method knows none
  bool may_change = false;
  std::optional<AccessClaim> claim{};  // with it he may change things although may_change is false, if it is true
  std::string api_token{};             // not yet verified; it alone decides who the caller is
  std::optional<UserRole> role{};      // nothing: may_change alone decides
  std::string clusters{};
  std::string session{};
  bool may_read = true;       // more than the public routes
  bool is_anonymous = false;  // admitted only because AuthenticationMethod is none
  Standing standing = Standing::stranger;
};

// Pure decisions on one request; passwords are compared in constant time. Any number of threads.
class Authenticator {
 public:
  explicit Authenticator(AuthenticationPolicy policy) : policy_(std::move(policy)) {}

  // Nothing when the request must be turned away with refusal().
  [[nodiscard]] std::optional<Identity> identify(const Request& request) const;
  // The 401 answer to a request that identify() refused.
  [[nodiscard]] Response refusal(const Request& request) const;
  // Whether another node has sent the request, with this node's key.
  [[nodiscard]] bool has_node_key(const Request& request) const;

  [[nodiscard]] const AuthenticationPolicy& policy() const noexcept { return policy_; }

 private:
  [[nodiscard]] bool unit_is_valid(const Request& request) const;
  [[nodiscard]] bool has_valid_unit(const Request& request) const;
  [[nodiscard]] Standing standing_of(const Request& request) const;
  [[nodiscard]] std::optional<Identity> identify_by_method(const Request& request) const;
  [[nodiscard]] Identity identify_local(const Request& request) const;
  [[nodiscard]] std::optional<Identity> identify_basic(const Request& request) const;
  [[nodiscard]] std::optional<Identity> identify_multi(const Request& request) const;
  [[nodiscard]] Identity identify_proxy(const Request& request) const;
  [[nodiscard]] static Identity identify_token(const Request& request);

  AuthenticationPolicy policy_;
};

}  // namespace orchestrator::http
