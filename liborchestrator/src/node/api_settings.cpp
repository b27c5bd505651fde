// The conversion of HTTP settings.
#include "node/api_settings.hpp"

#include <sys/resource.h>

#include <algorithm>
#include <boost/asio/ip/host_name.hpp>
#include <utility>

#include "hooks/hook_list.hpp"
#include "http/node_address.hpp"
#include "net/try.hpp"
#include "settings/recovery_policies.hpp"
#include "shared/http_encoding.hpp"

namespace orchestrator {
namespace {

std::vector<std::string> texts_of(const Patterns& patterns) {
  std::vector<std::string> texts;
  for (const auto& pattern : patterns) {
    texts.push_back(pattern.text());
  }
  return texts;
}

// "Orchestrator <id> says: ", or nothing (PrependMessagesWithOrcIdentity). The full name falls back to the custom one.
std::string message_prefix(const GeneralSettings& general, const std::string& hostname) {
  const auto& kind = general.prepend_messages_with_identity;
  if (kind.empty() || kind == "none") {
    return {};
  }
  const auto identity = kind == "custom" || hostname.empty() ? general.custom_identity : hostname;
  return "Orchestrator " + identity + " says: ";
}

http::AuthenticationMethod method_of(AuthenticationMethod method) {
  switch (method) {
    case AuthenticationMethod::local:
      return http::AuthenticationMethod::local;
    case AuthenticationMethod::none:
      return http::AuthenticationMethod::none;
    case AuthenticationMethod::basic:
      return http::AuthenticationMethod::basic;
    case AuthenticationMethod::multi:
      return http::AuthenticationMethod::multi;
    case AuthenticationMethod::proxy:
      return http::AuthenticationMethod::proxy;
    case AuthenticationMethod::token:
      return http::AuthenticationMethod::token;
    case AuthenticationMethod::oauth:
      return http::AuthenticationMethod::oauth;
  }
  return http::AuthenticationMethod::oauth;
}

// With the node's own names.
std::vector<std::string> allowed_hosts(const Configuration& configuration) {
  auto names = configuration.http.allowed_hosts;
  boost::system::error_code ignored;
  names.insert(names.end(),
               {boost::asio::ip::host_name(ignored), configuration.raft.advertise, configuration.http.listen_address});
  if (const auto advertised = http::parse_node_address(configuration.http.advertise)) names.push_back(advertised->host);
  return names;
}

// DNS rebinding gives a page neither a password nor a certificate for the node's name.
http::AuthenticationPolicy::HostCheck host_check(const Configuration& configuration) {
  using HostCheck = http::AuthenticationPolicy::HostCheck;
  if (!configuration.http.allowed_hosts.empty()) return HostCheck::all;
  const auto method = configuration.authentication.method;
  const bool is_needless = configuration.api_tls.use_ssl || method == AuthenticationMethod::basic;
  return is_needless || method == AuthenticationMethod::none ? HostCheck::off : HostCheck::browsers;
}

std::vector<api::ShownHooks> shown_hooks(const HookSettings& settings) {
  std::vector<api::ShownHooks> shown;
  for (const auto moment : {HookMoment::on_failure_detection, HookMoment::pre_failover,
                            HookMoment::post_master_failover, HookMoment::post_intermediate_master_failover,
                            HookMoment::post_failover, HookMoment::post_unsuccessful_failover}) {
    const auto list = hook_list(settings, moment);
    if (!list.commands.empty()) {
      shown.push_back({list.name, programs_of(list)});
    }
  }
  return shown;
}

}  // namespace

std::shared_ptr<const api::ApiSettings> api_settings(const Configuration& configuration, const std::string& hostname) {
  auto settings = std::make_shared<api::ApiSettings>();
  settings->view.poll_interval = configuration.discovery.poll_interval;
  settings->view.reasonable_lag = configuration.maintenance.reasonable_replication_lag;
  settings->view.reasonable_maintenance_lag = configuration.maintenance.reasonable_maintenance_replication_lag;
  settings->message_prefix = message_prefix(configuration.general, hostname);
  settings->ignores_problems_of = [patterns = configuration.http.problem_ignore_hostname_filters](
                                      const std::string& name) { return any_matches(patterns, name); };
  settings->ignores_for_osc = [patterns = configuration.maintenance.osc_ignore_hostname_filters](
                                  const std::string& name) { return any_matches(patterns, name); };
  settings->recovery_filters = {configuration.recovery.master_cluster_filters,
                                configuration.recovery.intermediate_master_cluster_filters,
                                texts_of(configuration.recovery.ignore_hostname_filters)};
  settings->recovery_hooks = shown_hooks(configuration.hooks);
  settings->recovery_block = configuration.recovery.recovery_block;
  settings->saves_transactions = !configuration.recovery.rebuild_save_directory.empty();
  settings->recovers_master = cluster_filter(configuration.recovery.master_cluster_filters);
  settings->recovers_intermediate_master = cluster_filter(configuration.recovery.intermediate_master_cluster_filters);
  settings->is_protected_by_entry = protected_by_entry(configuration);
  settings->has_durability = has_durability(configuration);
  settings->default_port = configuration.topology.default_instance_port;
  settings->candidate_lifetime = configuration.maintenance.candidate_instance_expiry;
  settings->pool_lifetime = configuration.maintenance.instance_pool_expiry;
  settings->token_use_time = configuration.authentication.token_use_expiry;
  settings->token_lifetime = configuration.authentication.token_expiry;
  settings->pool_hosts = configuration.maintenance.support_fuzzy_pool_hostnames ? api::ApiSettings::PoolHosts::fuzzy
                                                                                : api::ApiSettings::PoolHosts::complete;
  settings->serves_kubernetes_operator = configuration.general.profile == Profile::kubernetes_operator;
  const auto policy = authentication_policy(configuration, "");
  settings->authentication = policy.method;
  settings->mutations = policy.mutations;
  settings->web_message = configuration.http.web_message;
  settings->hidden_host_text = configuration.http.remove_text_from_hostname_display;
  settings->uses_tls = configuration.api_tls.use_ssl;
  settings->ca_file = configuration.api_tls.ca_file;
  settings->advertised = configuration.http.advertise;
  settings->url_prefix = configuration.http.url_prefix;
  return settings;
}

api::ApiPaths api_paths(const Configuration& configuration) {
  api::ApiPaths paths;
  paths.url_prefix = configuration.http.url_prefix;
  paths.status_endpoint = configuration.http.status_endpoint;
  paths.transport = configuration.api_tls.use_ssl ? http::Peer::Transport::tls : http::Peer::Transport::plain;
  return paths;
}

http::AuthenticationPolicy authentication_policy(const Configuration& configuration, std::string node_key) {
  const auto& from = configuration.authentication;
  http::AuthenticationPolicy policy;
  policy.method = method_of(from.method);
  policy.mutations = from.read_only ? http::Mutations::refused : http::Mutations::allowed;
  policy.user = from.user;
  policy.password = from.password.reveal();
  policy.user_header = from.user_header;
  policy.power_users = from.power_users;
  policy.power_groups = from.power_groups;
  policy.groups_header = from.groups_header;
  policy.admin_groups = from.admin_groups;
  policy.operator_groups = from.operator_groups;
  policy.is_strict = from.strict;
  policy.allowed_hosts = allowed_hosts(configuration);
  policy.host_check = host_check(configuration);
  policy.node_key = std::move(node_key);
  if (configuration.api_tls.use_mutual_tls) {
    policy.unit_check = http::OrganizationalUnitCheck::on;
    policy.valid_units = configuration.api_tls.valid_ous;
    policy.exempt_path = configuration.http.status_ou_verify ? "" : configuration.http.status_endpoint;
  }
  return policy;
}

http::ServerOptions http_options(const Configuration& configuration) {
  http::ServerOptions options;
  options.address = configuration.http.listen_address;
  options.unix_socket = configuration.http.listen_socket;
  // Clients must leave file descriptors for probes and recoveries.
  if (rlimit files{}; ::getrlimit(RLIMIT_NOFILE, &files) == 0) {
    options.limits.connections = std::min<std::size_t>(options.limits.connections, files.rlim_cur / 2);
  }
  if (configuration.api_tls.use_ssl) {
    http::TlsOptions tls;
    tls.certificate_file = configuration.api_tls.cert_file;
    tls.private_key_file = configuration.api_tls.private_key_file;
    tls.ca_file = configuration.api_tls.ca_file;
    tls.client_certificates = configuration.api_tls.use_mutual_tls ? http::ClientCertificates::verified_if_given
                                                                   : http::ClientCertificates::ignored;
    options.tls = std::move(tls);
  }
  return options;
}

http::LeaderClientOptions leader_client_options(const Configuration& configuration) {
  const auto& tls = configuration.api_tls;
  http::LeaderClientOptions options;
  options.tls.ca_file = tls.ca_file;
  options.tls.certificate_file = tls.use_mutual_tls ? tls.cert_file : "";
  options.tls.private_key_file = tls.use_mutual_tls ? tls.private_key_file : "";
  options.tls.verification = tls.skip_verify ? http::ServerVerification::skipped : http::ServerVerification::full;
  return options;
}

http::Question member_question(const Configuration& configuration, const std::string& path,
                               std::chrono::steady_clock::time_point deadline) {
  http::Question question;
  question.target = configuration.http.url_prefix + path;
  question.effect = http::Effect::reads;
  const auto& account = configuration.authentication;
  if (!account.user.empty()) {
    question.headers.add("Authorization", basic_authorization(account.user, account.password.reveal()));
  }
  question.still_wanted = [deadline] { return std::chrono::steady_clock::now() < deadline; };
  return question;
}

http::Result<http::Forwarding> forwarding(boost::asio::any_io_executor executor, const Configuration& configuration,
                                          std::string node_name) {
  TRY_ASSIGN(auto client, http::LeaderClient::make(std::move(executor), leader_client_options(configuration)));
  http::Forwarding made;
  made.client = std::move(client);
  made.node_name = std::move(node_name);
  made.url_prefix = configuration.http.url_prefix;
  return made;
}

}  // namespace orchestrator
