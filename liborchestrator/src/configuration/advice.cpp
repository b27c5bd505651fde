// Examines hooks, recovery filters and authentication.
#include "configuration/advice.hpp"

#include <fmt/format.h>

#include <algorithm>
#include <utility>

#include "configuration/hook_check.hpp"
#include "configuration/hook_keys.hpp"

namespace orchestrator {
namespace {

void advise(Diagnostics& advice, std::string_view key, std::string message) {
  if (!message.empty()) advice.push_back({Severity::warning, {}, std::string(key), 0, 0, std::move(message)});
}

void advise_on_hooks(Diagnostics& advice, const HookSettings& hooks) {
  for (const auto& list : hook_keys) {
    const auto key = to_string(list.moment);
    advise(advice, key, why_hooks_cannot_run(hooks.shell, hooks.*list.commands));
    for (const auto& command : hooks.*list.commands) advise(advice, key, misspelled_placeholder(command));
  }
  advise(advice, "PublishMasterProcesses", why_hooks_cannot_run(hooks.shell, hooks.publish_master));
  advise(advice, "PublishStreamProcesses", why_hooks_cannot_run(hooks.shell, hooks.publish_stream));
  advise(advice, "OnProblemProcesses", why_hooks_cannot_run(hooks.shell, hooks.on_problem));
}

std::string filter_problem(const std::string& filter) {
  if (filter == "*") return {};
  const bool is_alias = filter.starts_with("alias=");
  const auto value = is_alias || filter.starts_with("alias~=") ? filter.substr(filter.find('=') + 1) : filter;
  if (value.starts_with(' ') || value.ends_with(' ')) {
    return fmt::format("\"{}\" has a leading or trailing space, so it probably matches no cluster", filter);
  }
  const auto compiled = Pattern::compile(value);
  if (is_alias || compiled.pattern) return {};
  return fmt::format("\"{}\" is not a regular expression ({}), so it selects no cluster by pattern", filter,
                     compiled.error);
}

void advise_on_access(Diagnostics& advice, const Configuration& configuration) {
  const auto& access = configuration.authentication;
  const auto& served = configuration.http;
  const bool is_open = access.method == AuthenticationMethod::none;
  const bool is_proxy = access.method == AuthenticationMethod::proxy;
  if (is_open && (!access.user.empty() || !access.password.empty())) {
    advise(advice, "HTTPAuthUser", "is ignored with AuthenticationMethod none: anybody may make changes");
  }
  if (is_open && served.listen_socket.empty() && !configuration.api_tls.use_mutual_tls &&
      served.allowed_hosts.empty()) {
    advise(advice, "HTTPAllowedHosts",
           "is not set, and no password is required: a web page can control this server through DNS rebinding, even "
           "on a loopback address; list the host names that clients use, or [\"localhost\"]");
  }
  if (needs_note_on_other_hosts(configuration)) {
    advise(advice, "AuthenticationMethod", std::string(note_on_other_hosts));
  }
  const bool is_everybody = std::ranges::contains(access.power_users, "*");
  if (!access.power_groups.empty() && is_everybody && access.groups_header.empty()) {
    advise(advice, "PowerAuthGroups", "restricts nobody while PowerAuthUsers has its default, [\"*\"]; set that to []");
  }
  if (!is_proxy && !access.groups_header.empty()) {
    advise(advice, "AuthGroupsHeader", "is ignored unless AuthenticationMethod is proxy");
  }
  if (access.groups_header.empty() && !(access.admin_groups.empty() && access.operator_groups.empty())) {
    advise(advice, "AuthGroupsHeader", "is not set, so AuthAdminGroups and AuthOperatorGroups are ignored");
  }
  const auto& raft = configuration.raft;
  if (is_open && raft.enabled && !raft.ssl_ca_file.empty() && raft.ssl_valid_names.empty()) {
    advise(advice, "RaftSSLValidNames",
           "is not set: anyone with a certificate that RaftSSLCAFile accepts can join the group, and read and change "
           "its state; list the names in the nodes' certificates");
  }
  if (raft.enabled && !served.listen_socket.empty() && served.advertise.empty()) {
    advise(advice, "ListenSocket", "needs HTTPAdvertise in a group: other nodes cannot reach this one's socket");
  }
}

}  // namespace

bool needs_note_on_other_hosts(const Configuration& configuration) {
  const auto& address = configuration.http.listen_address;
  const bool is_loopback =
      address.starts_with("127.") || address.starts_with("localhost:") || address.starts_with("[::1]");
  return configuration.authentication.method == AuthenticationMethod::local && !configuration.api_tls.use_mutual_tls &&
         (!is_loopback || !configuration.http.listen_socket.empty());
}

Diagnostics advice_on(const Configuration& configuration) {
  Diagnostics advice;
  advise_on_hooks(advice, configuration.hooks);
  for (const auto& entry : configuration.recovery.clusters) {
    advise(advice, "Clusters", filter_problem(entry.match));
  }
  for (const auto& filter : configuration.recovery.master_cluster_filters) {
    advise(advice, "RecoverMasterClusterFilters", filter_problem(filter));
  }
  for (const auto& filter : configuration.recovery.intermediate_master_cluster_filters) {
    advise(advice, "RecoverIntermediateMasterClusterFilters", filter_problem(filter));
  }
  advise_on_access(advice, configuration);
  return advice;
}

}  // namespace orchestrator
