// Commands that create and revoke tokens.
#include <utility>

#include "api/access_token.hpp"
#include "api/api_token.hpp"
#include "api/audit_line.hpp"
#include "api/control/commands.hpp"
#include "api/request_values.hpp"
#include "configuration/pattern.hpp"
#include "shared/simple_duration.hpp"
#include "topology/text.hpp"

namespace orchestrator::api::control {

namespace asio = boost::asio;

namespace {

constexpr std::chrono::days default_token_lifetime{90};

std::string creator_of(const RequestContext& context) {
  return context.is_anonymous ? "" : context.user.empty() ? "the node's owner" : topology::log_text(context.user);
}

// Without its digest.
topology::Result<ApiToken> requested_token(const Call& call, const RequestContext& context) {
  const auto invalid = [](const std::string& text) {
    return topology::make_error(topology::Errc::invalid_argument, text);
  };
  if (context.request.query.contains("clusters") && query_value(context, "clusters").empty()) {
    return invalid("clusters is empty; leave it out for a token for all clusters");
  }
  ApiToken token{.name = query_value(context, "name"),
                 .clusters = query_value(context, "clusters"),
                 .created_by = creator_of(context),
                 .restoration = call.services.restoration()};
  if (!is_api_token_name(token.name)) {
    return invalid("name must consist of 1 to 64 letters, digits, '-', '_' and '.'");
  }
  const auto role = http::parse_user_role(query_value(context, "role"));
  if (!role) {
    return invalid("role must be viewer, operator or admin");
  }
  token.role = *role;
  if (const auto compiled = Pattern::compile(token.clusters); !compiled.pattern) {
    return invalid("clusters is not a regular expression: " + compiled.error);
  }
  token.created_at = std::chrono::floor<std::chrono::seconds>(call.view.now);
  token.expires_at = token.created_at + default_token_lifetime;
  if (const auto& text = query_value(context, "duration"); !text.empty()) {
    const auto duration = parse_simple_duration(text);
    if (!duration || duration->count() == 0) {
      return invalid("duration must be a number above 0 with s, m, h, d or w, such as 30d");
    }
    token.expires_at = token.created_at + *duration;
  }
  return token;
}

}  // namespace

asio::awaitable<Reply> create_api_token(const ApiServices& services, RequestContext context) {
  const Call call(services, context.user);
  auto token = requested_token(call, context);
  if (!token) {
    co_return Reply::invalid("Cannot create the API token: " + token.error().context);
  }
  const auto secret = std::string(http::api_token_prefix) + token->name + "_" + new_random_text();
  token->digest = digest_of(secret);
  const auto row = api_token_row(*token);
  const auto name_in_use = Reply::failure(
      ControlErrc::refused, "API token " + token->name + " exists already; revoke it or choose another name");
  // The read serves a group that is being upgraded, which ignores the command's condition.
  const auto existing = co_await services.operators.stored_value(row.key);
  if (!existing) {
    co_return Reply::unavailable(existing.error());
  }
  if (existing->has_value()) {
    co_return name_in_use;
  }
  std::vector<state::Command> commands;
  commands.emplace_back(state::PutKeyValue{.pair = row, .is_conditional = true});
  commands.push_back(audit_line(call, "create-api-token", {},
                                token->name + ", role: " + std::string(http::role_name(token->role)) +
                                    ", clusters: " + (token->clusters.empty() ? "all" : token->clusters)));
  const auto applied = co_await services.operators.apply(std::move(commands));
  if (!applied) {
    co_return Reply::unconfirmed(applied.error());
  }
  if (applied->front().outcome == state::Outcome::refused) {
    co_return name_in_use;
  }
  auto reply = Reply::done("API token created; it is shown only once", json_text(secret));
  reply.report = R"({"Token":)" + reply.details + "}";
  reply.is_secret = true;
  co_return reply;
}

asio::awaitable<Reply> revoke_api_token(const ApiServices& services, RequestContext context) {
  const Call call(services, context.user);
  const auto& name = query_value(context, "name");
  const auto key = std::string(api_token_rows) + name;
  const auto existing = co_await services.operators.stored_value(key);
  if (!existing) {
    co_return Reply::unavailable(existing.error());
  }
  if (!existing->has_value()) {
    co_return Reply::failure(ControlErrc::not_found, "There is no API token named " + name);
  }
  std::vector<state::Command> commands;
  commands.emplace_back(state::DeleteKeyValue{key});
  commands.push_back(audit_line(call, "revoke-api-token", {}, name));
  const auto applied = co_await services.operators.apply(std::move(commands));
  if (!applied) {
    co_return Reply::unconfirmed(applied.error());
  }
  co_return Reply::done("API token revoked", json_text(name));
}

// Until it is acquired the public token is as good as a password, so it is told to nobody but the caller.
Wanted generate_access_token(const Call& call, const RequestContext& context) {
  if (context.is_anonymous) {  // its cookie would outlast AuthenticationMethod none
    return Reply::failure(ControlErrc::access_denied,
                          "An access token needs an identity; run this as root on a node's host");
  }
  const auto& asked = query_value(context, "owner");
  const auto owner = asked.empty() ? context.user : asked;
  const auto public_token = new_random_text();
  const state::AccessToken token{.public_token = public_token, .owner = owner, .generated_at = request_time(call)};
  return Change{
      {state::AddAccessToken{token}, audit_line(call, "access-token", {}, "generated for owner: " + owner)},
      [public_token](const state::Answers& answers) {
        return answers.front().outcome == state::Outcome::done
                   ? Reply{.message = "Access token generated", .details = json_text(public_token), .is_secret = true}
                   : Reply::failure(ControlErrc::failed, "Cannot generate an access token; ask again");
      }};
}

}  // namespace orchestrator::api::control
