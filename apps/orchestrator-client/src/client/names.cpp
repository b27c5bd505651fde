// Each lookup has the name in its path, so that it also works with a token for some clusters.
#include "client/names.hpp"

#include <algorithm>
#include <array>
#include <boost/algorithm/string/join.hpp>
#include <iterator>
#include <utility>

#include "client/api_session.hpp"
#include "client/call.hpp"
#include "client/instance_argument.hpp"
#include "client/known_names.hpp"
#include "client/nearest.hpp"
#include "orchestrator/detail/text.hpp"
#include "topology/detail/instance_name.hpp"

namespace orchestrator::client {
namespace {

using topology::HostMatch;
using topology::supervisor::MemberStatus;

// What an alias stands for in place of a server.
enum class Meaning { none, master, failed_server, old_master, drained_server };

struct AliasRule {
  std::string_view command;
  std::string Options::* argument;
  Meaning meaning;
};

// A command that stops, removes or overwrites a server has no rule: the operator must name that server.
constexpr auto alias_rules = std::to_array<AliasRule>({
    {"recover", &Options::instance, Meaning::failed_server},
    {"recover-lite", &Options::instance, Meaning::failed_server},
    {"rejoin", &Options::instance, Meaning::old_master},
    {"undrain", &Options::instance, Meaning::drained_server},
    {"which-replicas", &Options::instance, Meaning::master},
    {"get-candidate-replica", &Options::instance, Meaning::master},
    {"attach-replica", &Options::destination, Meaning::master},
    {"relocate", &Options::destination, Meaning::master},
    {"relocate-replicas", &Options::destination, Meaning::master},
});

Meaning meaning_of(const Command& command, std::string Options::* argument) {
  const auto* const rule = std::ranges::find_if(
      alias_rules, [&](const AliasRule& each) { return each.command == command.name && each.argument == argument; });
  return rule == alias_rules.end() ? Meaning::none : rule->meaning;
}

bool has_form_for_cluster(const Command& command) {
  return command.has("{audit}") || command.output == Output::master_key;
}

bool fits_meaning(const MemberStatus& server, Meaning meaning, const ClusterHealth& cluster) {
  switch (meaning) {
    case Meaning::none:
      break;
    case Meaning::master:
      return server.key == cluster.master;
    case Meaning::failed_server:
      return server.state == MemberStatus::State::unreachable && server.role != MemberStatus::Role::old_master &&
             (server.key == cluster.master ||
              std::ranges::count(cluster.members, std::optional(server.key), &MemberStatus::source) > 0);
    case Meaning::old_master:
      return server.role == MemberStatus::Role::old_master;
    case Meaning::drained_server:
      return server.state == MemberStatus::State::drained;
  }
  return true;
}

// The arguments that name servers which the leader must already know.
std::vector<std::string Options::*> server_arguments(const Command& command, const Options& options) {
  constexpr auto for_new_servers =
      std::to_array<std::string_view>({"discover", "async-discover", "resolve", "submit-pool-instances"});
  if (std::ranges::count(for_new_servers, command.name) > 0) return {};
  std::vector<std::string Options::*> found;
  const bool takes_server = command.has("{instance") || command.has("{servers}") || command.has("{audit}");
  if (takes_server && !options.is_instance_default) found.push_back(&Options::instance);
  if (command.has("destination}")) found.push_back(&Options::destination);
  if (command.has("{?kill}")) found.push_back(&Options::kill);
  return found;
}

// Empty if the leader knows no such cluster or server, denies access, or lacks the route.
std::vector<InstanceSummary> servers_around(ApiSession& api, std::string_view name) {
  auto servers = blocking(api->topology(name));
  if (servers) return *std::move(servers);
  // Otherwise the leader could take an alias for a part of a host name.
  if (servers.error().code == ControlErrc::unavailable) throw Stop{api.failure_of(servers.error())};
  return {};
}

bool is_alias(ApiSession& api, const std::string& name, const Options& options) {
  if (name.empty() || name.find_first_of(":,") != std::string::npos) return false;
  const auto servers = servers_around(api, name);
  const auto has_name = [&](const InstanceSummary& each) {
    return topology::match_host(each.key.hostname, name) > HostMatch::part;
  };
  if (servers.empty() || servers.front().cluster_alias != name || std::ranges::any_of(servers, has_name)) return false;
  // The leader also knows other clusters, and other names of a server.
  const auto server = ask_about("instance", name, options);
  if (!server && server.error().speaker == Speaker::client) throw Stop{server.error()};
  return !server || topology::match_host(value_or_stop(parse_instance(*server, options.default_port)).host, name) ==
                        HostMatch::part;
}

// An unknown name stays, because it may be that of a former cluster.
std::string alias_of_cluster(ApiSession& api, const std::string& name) {
  if (name.empty()) return name;
  const auto servers = servers_around(api, name);
  return servers.empty() || servers.front().cluster_alias.empty() ? name : servers.front().cluster_alias;
}

// The legacy lookups have one status for all errors, so the typed API rules out the causes other than the name.
bool is_unknown(std::string_view lookup, std::string_view name, const Options& options) {
  const auto answer = ask_about(lookup, name, options);
  if (answer || !answer.error().may_be_unknown_name) return false;
  ApiSession api(options, options.timeout, WithoutLeader::denying_node);
  const auto servers = blocking(api->topology(name));
  return servers ||
         (servers.error().code != ControlErrc::access_denied && servers.error().code != ControlErrc::unavailable);
}

struct UnknownName {
  std::string name;
  bool may_be_cluster = false;
};

std::optional<UnknownName> find_unknown_name(const Command& command, const Options& options) {
  const bool takes_cluster = command.has("cluster}") || command.has("{/alias") || command.has("{audit}");
  if (takes_cluster && !options.alias.empty() && is_unknown("which-cluster", options.alias, options))
    return UnknownName{options.alias, true};
  for (const auto argument : server_arguments(command, options)) {
    for (const auto name : words_of(options.*argument, ", ")) {
      if (!is_unknown("instance", name, options)) continue;
      return UnknownName{std::string(name), accepts_alias(command, argument)};
    }
  }
  return std::nullopt;
}

std::string advice_for(const UnknownName& unknown, const Options& options) {
  auto names = unknown.may_be_cluster ? known_clusters(options) : std::vector<std::string>();
  std::ranges::move(known_servers(options), std::back_inserter(names));
  const auto nearby = nearest_names(unknown.name, names);
  if (!nearby.empty()) return "Did you mean '" + boost::algorithm::join(nearby, "' or '") + "'?";
  return unknown.may_be_cluster ? "orchestrator-client status lists the clusters"
                                : "orchestrator-client all-instances lists the servers";
}

}  // namespace

bool accepts_alias(const Command& command, std::string Options::* argument) {
  return has_form_for_cluster(command) || meaning_of(command, argument) != Meaning::none;
}

Result<std::string> server_meant_by(const ClusterHealth& cluster, const Command& command,
                                    std::string Options::* argument) {
  constexpr std::array nouns{"server", "master", "failed server", "old master", "drained server"};  // by Meaning
  const Meaning meaning = meaning_of(command, argument);
  std::vector<std::string> servers;
  for (const auto& server : cluster.members) {
    if (fits_meaning(server, meaning, cluster)) servers.push_back(key_text(server.key));
  }
  // The leader refuses the recovery unless it has failed.
  if (servers.empty() && meaning == Meaning::failed_server && cluster.master) return key_text(*cluster.master);
  if (servers.size() == 1 && meaning != Meaning::none) return servers.front();
  const std::string noun = nouns.at(static_cast<std::size_t>(meaning));
  const std::string alias = escaped(cluster.cluster.alias);
  if (servers.empty()) return Failure{"Cluster " + alias + " has no " + noun + "; nothing was done"};
  return Failure{alias + " is a cluster; " + std::string(command.name) + " needs one of its " + noun +
                 "s: " + boost::algorithm::join(servers, ", ")};
}

Options with_names_resolved(const Command& command, Options options, const Warn& warn) {
  const auto arguments = server_arguments(command, options);
  if (arguments.empty() && !command.has("{/alias/}")) return options;
  ApiSession api(options, options.timeout, WithoutLeader::denying_node);
  if (command.has("{/alias/}")) options.alias = alias_of_cluster(api, options.alias);
  for (const auto argument : arguments) {
    const std::string name = options.*argument;
    if (!is_alias(api, name, options)) continue;
    if (has_form_for_cluster(command)) {
      options.alias = std::exchange(options.instance, {});
      if (command.output == Output::master_key) options.command = "which-cluster-master";
      continue;
    }
    const auto clusters = api.wait(api->health(name));
    if (clusters.size() != 1) stop_at_shape("one cluster was expected");
    options.*argument = value_or_stop(server_meant_by(clusters.front(), command, argument));
    if (warn && command.effect != Effect::reads) warn("using " + options.*argument + " of cluster " + escaped(name));
  }
  return options;
}

Result<std::string> with_unknown_name_reported(const Command& command, const Options& options,
                                               const Result<std::string>& result) {
  const bool is_empty = result && command.effect == Effect::reads && (result->empty() || *result == "[]\n");
  if (result ? !is_empty : !result.error().may_be_unknown_name) return result;
  const auto unknown = find_unknown_name(command, options);
  if (!unknown) return result;
  const std::string kind = unknown->may_be_cluster ? "cluster or server" : "server";
  auto failure = result ? Failure{"No " + kind + " is named " + escaped(unknown->name)} : result.error();
  failure.message += ". " + advice_for(*unknown, options);
  return failure;
}

std::optional<Failure> check_membership(const Command& command, const Options& options) {
  std::string instance = options.instance;
  if (const auto parsed = parse_instance(instance, options.default_port); parsed && command.has("{instance}")) {
    instance = display_key(parsed->host, std::to_string(parsed->port));
  }
  const auto named = ask_about("which-cluster", options.alias, options);
  const auto own = named ? ask_about("which-cluster", instance, options) : named;
  if (!own) {
    return Failure{"Cannot check that " + instance + " is in cluster " + options.alias + ": " + own.error().message +
                   "; nothing was done"};
  }
  if (*own == *named) return std::nullopt;
  if (command.has("{instance}")) {  // it may be an old master of the cluster
    const auto owner = ask_about("which-cluster", instance, options, "?owning=true");
    if (owner && *owner == *named) return std::nullopt;
  }
  return Failure{instance + " is in cluster " + std::string(trimmed(*own)) + ", not in " + options.alias +
                 "; nothing was done"};
}

}  // namespace orchestrator::client
