// The commands that pair two sites, and the one by which their groups ask each other.
#include <re2/re2.h>

#include <boost/json/serialize.hpp>
#include <boost/json/value_from.hpp>

#include "api/access_token.hpp"
#include "api/addressing.hpp"
#include "api/api_token.hpp"
#include "api/audit_line.hpp"
#include "api/control/commands.hpp"
#include "api/owning_cluster.hpp"
#include "api/request_values.hpp"
#include "configuration/text_file.hpp"
#include "net/try.hpp"
#include "shared/site_link.hpp"
#include "topology/supervisor.hpp"
#include "topology/text.hpp"

namespace orchestrator::api::control {

namespace asio = boost::asio;

namespace {

struct NamedSite {
  std::shared_ptr<topology::Supervisor> supervisor;
  topology::ClusterId id;
  std::string alias;
  topology::InstanceKey master;
};

boost::system::result<NamedSite, Reply> named_site(const Call& call, const RequestContext& context) {
  auto supervisor = call.services.operations.supervisor();
  if (!supervisor) return Reply::failure(ControlErrc::unavailable, "This node does not lead");
  const auto index = exact_cluster_index(context.parameters, call.services.fleet, *call.topology);
  if (!index) return Reply::rejected(index.error());
  const auto& cluster = call.topology->cluster(owning_cluster(call, *index));
  return NamedSite{std::move(supervisor), cluster.id, cluster.alias, call.topology->node(cluster.root).key()};
}

// A single node may not know the address by which other hosts reach it, and then gives the caller's.
std::string own_urls(const Call& call, const RequestContext& context) {
  const auto& settings = *call.settings;
  std::string urls;
  for (const auto& member : call.services.group().members) {
    urls += member.uri.empty() ? "" : member.uri + settings.url_prefix + " ";
  }
  return !urls.empty()                  ? urls
         : !settings.advertised.empty() ? settings.advertised + settings.url_prefix
                                        : std::format("{}://{}{}", settings.uses_tls ? "https" : "http",
                                                      context.request.host, settings.url_prefix);
}

// The file may also contain a private key.
std::string certificates_in(const std::string& pem) {
  static const re2::RE2 block("(?s)(-----BEGIN CERTIFICATE-----.*?-----END CERTIFICATE-----)");
  std::string certificates;
  re2::StringPiece rest(pem);
  for (std::string found; re2::RE2::FindAndConsume(&rest, block, &found);) certificates += found + "\n";
  return certificates;
}

// Each invitation replaces the cluster's previous token.
std::string site_token_name(const NamedSite& site) {
  return "site-" + (is_api_token_name("site-" + site.alias) ? site.alias : digest_of(site.alias).substr(0, 16));
}

}  // namespace

asio::awaitable<Reply> describe_site(const ApiServices& services, RequestContext context) {
  CO_TRY_ASSIGN(const auto site, named_site(Call(services), context));
  using enum topology::supervisor::SiteReading;
  auto state =
      co_await site.supervisor->describe_site(site.id, query_value(context, "fresh") == "true" ? fresh : recent);
  co_return state ? Reply::data(std::move(*state)) : Reply::unavailable(state.error());
}

asio::awaitable<Reply> invite_site(const ApiServices& services, RequestContext context) {
  const Call call(services, context.user);
  CO_TRY_ASSIGN(const auto site, named_site(call, context));
  const auto name = site_token_name(site);
  SiteLink link{.urls = own_urls(call, context),
                .token = std::string(http::api_token_prefix) + name + "_" + new_random_text(),
                .cluster = site.alias};
  if (const auto& file = call.settings->ca_file; call.settings->uses_tls && !file.empty()) {
    link.authority = certificates_in(read_text_file(file, {.bytes = 1 << 20}).text);
  }
  const auto now = std::chrono::floor<std::chrono::seconds>(call.view.now);
  const ApiToken token{.name = name,
                       .digest = digest_of(link.token),
                       .role = http::UserRole::operator_,
                       .clusters = re2::RE2::QuoteMeta(site.alias),
                       .created_by = context.is_anonymous ? "" : "pair-sites",
                       .created_at = now,
                       .expires_at = now + std::chrono::days(36'500),
                       .restoration = services.restoration()};
  const auto stored = co_await services.operators.apply(
      {state::PutKeyValue{api_token_row(token)}, audit_line(call, "invite-site", site.master, "token " + name)});
  if (!stored) co_return Reply::unconfirmed(stored.error());
  auto reply = Reply::done("The invitation contains a token");
  reply.report = R"({"Invitation":)" + json_text(boost::json::serialize(boost::json::value_from(link))) + "}";
  reply.is_secret = true;
  co_return reply;
}

asio::awaitable<Reply> pair_site(const ApiServices& services, RequestContext context) {
  const Call call(services, context.user);
  CO_TRY_ASSIGN(const auto site, named_site(call, context));
  std::optional<topology::InstanceKey> address;
  if (const auto& text = query_value(context, "source"); !text.empty()) {
    const auto parsed = topology::parse_instance_key(text, call.settings->default_port);
    if (!parsed) co_return Reply::invalid("source: " + parsed.error().context);
    address = *parsed;
  }
  if (const auto paired = co_await site.supervisor->pair_site(site.id, query_value(context, "invitation"), address);
      !paired) {
    co_return Reply::failure(ControlErrc::refused,
                             std::format("Cannot pair {}: {}", site.alias, paired.error().context));
  }
  co_await record_audit(services, audit_line(call, "pair-site", site.master, ""));
  co_return Reply::done(site.alias + " is paired");
}

asio::awaitable<Reply> unpair_site(const ApiServices& services, RequestContext context) {
  const Call call(services, context.user);
  CO_TRY_ASSIGN(const auto site, named_site(call, context));
  if (const auto done = co_await site.supervisor->unpair_site(site.id); !done) {
    co_return Reply::failure(ControlErrc::refused,
                             std::format("Cannot unpair {}: {}", site.alias, done.error().context));
  }
  std::vector<state::Command> commands{state::DeleteKeyValue{std::string(api_token_rows) + site_token_name(site)},
                                       audit_line(call, "unpair-site", site.master, "")};
  const auto revoked = co_await services.operators.apply(std::move(commands));
  co_return revoked ? Reply::done(site.alias + " is no longer paired") : Reply::unconfirmed(revoked.error());
}

}  // namespace orchestrator::api::control
