// Tries each file that may be a node's, and takes the first that a running node confirms.
#include "setup/installation.hpp"

#include <algorithm>
#include <fstream>
#include <sstream>

#include "configuration/address.hpp"
#include "configuration/loader.hpp"
#include "configuration/shared_settings.hpp"
#include "orchestrator/detail/text.hpp"
#include "settings/recovery_policies.hpp"

namespace orchestrator::setup {
namespace {

// A group's files count more than those of the single node that it has replaced.
std::filesystem::path earlier_configuration(const Options& options) {
  std::set<std::filesystem::path> directories;
  if (!options.nodes.empty()) {
    directories.insert(options.output / options.nodes.front().host);
  } else if (std::error_code ignored; is_there(options.output / "client.env")) {
    directories.insert(std::filesystem::directory_iterator(options.output, ignored), {});
  }
  const auto found =
      std::ranges::find_if(directories, [](const auto& each) { return is_there(each / configuration_name); });
  return ((found == directories.end() ? options.output : *found) / configuration_name).lexically_normal();
}

HostPort api_address(const Configuration& configuration) {
  auto own = parse_listen_address(configuration.http.listen_address).value_or(HostPort());
  own.host = own.host.empty() || own.host == "0.0.0.0" ? "localhost" : own.host;
  return own;
}

ClientOptions access_to(const Configuration& configuration, const Options& options) {
  if (!options.group.urls.empty()) {
    return options.group;
  }
  const auto own = api_address(configuration);
  ClientOptions access{.token = options.group.token,
                       .user = configuration.authentication.user,
                       .password = configuration.authentication.password.reveal()};
  access.ca_file =
      is_there(options.output / "ca.pem") ? (options.output / "ca.pem").string() : configuration.api_tls.ca_file;
  for (const auto& node :
       configuration.raft.nodes.empty() ? std::vector{orchestrator::to_text(own)} : configuration.raft.nodes) {
    const HostPort address{parse_host_port(node, own.port).value_or(own).host, own.port};
    access.urls += fmt::format("{}://{}{}/api ", configuration.api_tls.use_ssl ? "https" : "http",
                               orchestrator::to_text(address), configuration.http.url_prefix);
  }
  return access;
}

// A token for some clusters may list only those.
Installation ask_node(const ClientOptions& access, std::string_view cluster) {
  auto client = Client::create(access);
  auto fleet = client ? blocking((*client)->topology()) : client.error();
  if (client && !fleet && fleet.error().code == ControlErrc::access_denied && !cluster.empty()) {
    fleet = blocking((*client)->topology(cluster));
  }
  if (!fleet) {
    return {.why_no_node = fleet.error()};
  }
  return {.node = std::move(*client), .fleet = std::move(*fleet)};
}

Result<Installation> from_file(const std::filesystem::path& file, const Options& options, std::string_view cluster) {
  auto loaded = load_configuration(only_configuration_file(file), process_environment());
  if (!loaded.configuration) {
    return failure("{}", without_blanks_around(to_lines(loaded.diagnostics)));
  }
  if (loaded.configuration->topology.user.empty()) {
    return failure("{} does not have MySQLTopologyUser", file.string());
  }
  auto found = ask_node(access_to(*loaded.configuration, options), cluster);
  found.file = file;
  found.configuration = std::move(loaded.configuration);
  return found;
}

// The package's file has no accounts, and only root may read it. Its node is asked all the same.
Installation on_this_host(const Options& options, std::string_view cluster) {
  const auto& file = options.installed_configuration;
  if (is_there(file)) {
    const auto loaded = load_configuration(only_configuration_file(file), process_environment());
    const auto configuration = loaded.configuration.value_or(Configuration());
    if (!options.listen || options.listen->port == api_address(configuration).port) {
      auto found = from_file(file, options, cluster);
      return found ? std::move(*found) : ask_node(access_to(configuration, options), cluster);
    }
  }
  return options.group.urls.empty() ? Installation() : ask_node(options.group, cluster);
}

// One login is proof, since the file may lack the entries of clusters that have other accounts.
Result<void> check_is_current(const Installation& found, const Options& options) {
  const auto& user = found.configuration->topology.user;
  int trials_left = options.account.empty() || options.account == user ? 8 : 0;
  Cluster servers(*found.configuration, Options());
  Result<void> verdict;
  for (const auto& server : found.fleet) {
    if (trials_left == 0 || server.source || !server.is_reachable ||
        settings_for(server.key, *found.configuration).topology.user != user) {
      continue;
    }
    --trials_left;
    const auto answer = servers.query(server.key, "SELECT 1");
    if (answer) {
      return {};
    }
    if (answer.error().code == topology::Errc::access_denied) {
      verdict = failure(
          "{} is out of date: the running orchestrator reaches {}, which refuses the login of {} in that file. Name "
          "the node's configuration with --config",
          found.file.string(), server.key.to_string(), user);
    }
  }
  return verdict;
}

}  // namespace

const InstanceSummary* Installation::find(const Cluster& cluster, const InstanceKey& server) const {
  const auto names = cluster.names_of(server);
  const auto found = std::ranges::find_if(fleet, [&](const auto& each) { return names.contains(each.key); });
  return found == fleet.end() ? nullptr : &*found;
}

Result<Installation> find_installation(const Options& options, std::string_view cluster) {
  if (!options.configuration.empty()) {
    return from_file(options.configuration, options, cluster);
  }
  const auto earlier = earlier_configuration(options);
  const bool continues_group =
      !options.nodes.empty() && is_there(options.output / options.nodes.front().host / configuration_name);
  const bool is_second_group = !options.accounts_from.empty();
  auto installed = continues_group || is_second_group ? Installation() : on_this_host(options, cluster);
  auto checked = installed.configuration ? check_is_current(installed, options) : Result<void>();
  if (!is_there(earlier) || (checked && installed.configuration && installed.node)) {
    return checked ? Result<Installation>(std::move(installed)) : checked.error();
  }
  auto found = from_file(earlier, options, cluster);
  if (!found) {
    return failure("{}; correct that, or choose another directory with --output", found.error().context);
  }
  checked = check_is_current(*found, options);
  return checked ? found : checked.error();
}

Result<void> check_may_change(const Installation& installation) {
  const auto caller = installation.node ? blocking(installation.node->caller()) : installation.why_no_node;
  const bool is_denied = caller ? !caller->may_change : caller.error().code == ControlErrc::access_denied;
  if (!is_denied) {
    return {};
  }
  return failure_from(
      topology::make_error(topology::Errc::access_denied, ""),
      "the running orchestrator would refuse the commands: {}. Set ORCHESTRATOR_TOKEN to a valid token with the role "
      "operator. Nothing was changed",
      caller ? "this login may only read, or the node has ReadOnly set" : caller.error().message);
}

std::vector<std::string> find_other_settings(const Installation& installation) {
  const auto running = installation.node ? blocking(installation.node->setting_checksums()) : installation.why_no_node;
  std::vector<std::string> keys;
  for (const auto& [key, checksum] :
       running&& installation.configuration ? shared_settings(*installation.configuration) : SettingDigests()) {
    if (const auto found = running->by_key.find(key); found != running->by_key.end() && found->second != checksum) {
      keys.push_back(key);
    }
  }
  return keys;
}

Configuration settings_for(const InstanceKey& server, const Configuration& configuration) {
  for (const auto& entry : configuration.topology.servers) {
    if (Pattern::compile(entry.match).pattern.value_or(Pattern()).matches(server.to_string())) {
      return entry.overrides.applied_to(configuration);
    }
  }
  return configuration;
}

Accounts accounts_in(const Configuration& configuration) {
  const auto& api_password = configuration.authentication.password;
  return {{configuration.topology.user, configuration.topology.password.reveal()},
          {configuration.attributes.replication_user, configuration.attributes.replication_password.reveal()},
          api_password.empty() ? new_password() : api_password.reveal(),
          false};
}

bool declares(const Configuration& configuration, const Cluster& cluster, const std::string& alias) {
  const auto is_named = [&](const InstanceKey& name) {
    return std::ranges::count(configuration.discovery.seeds, name.to_string()) > 0 ||
           std::ranges::any_of(configuration.attributes.cluster_name_to_alias,
                               [&](const auto& rule) { return rule.second == alias && rule.first(name.to_string()); });
  };
  return std::ranges::any_of(cluster.servers(), [&](const auto& server) {
    return std::ranges::any_of(cluster.names_of(server.key), is_named);
  });
}

topology::Durability declared_durability(const Installation& installation, const Cluster& cluster,
                                         const std::string& alias) {
  const auto* const master = installation.find(cluster, cluster.master().key);
  const auto health =
      master == nullptr ? installation.why_no_node : blocking(installation.node->health(master->cluster_name));
  for (const auto each : {topology::Durability::wait, topology::Durability::lose}) {
    if (health && !health->empty() && health->front().durability_mode == to_string(each)) {
      return each;
    }
  }
  topology::Cluster named;
  named.name = cluster.master().key.to_string();
  named.alias = alias;
  return supervisor_policy(installation.configuration.value_or(Configuration())).durability(named);
}

bool is_there(const std::filesystem::path& path) {
  std::error_code ignored;
  return exists(symlink_status(path, ignored));
}

std::string content_of(const std::filesystem::path& path) {
  std::ostringstream text;
  text << std::ifstream(path, std::ios::binary).rdbuf();
  return text.str();
}

}  // namespace orchestrator::setup
