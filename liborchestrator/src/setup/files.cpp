// Each file is made when it is written, from the files before it, so that an interrupted run can be repeated.
#include "setup/files.hpp"

#include <fmt/ranges.h>
#include <re2/re2.h>

#include <boost/algorithm/string/predicate.hpp>
#include <boost/json.hpp>

#include "configuration/address.hpp"
#include "configuration/certificate_files.hpp"
#include "configuration/key.hpp"
#include "net/json.hpp"
#include "setup/certificates.hpp"
#include "shared/durable_file.hpp"
#include "topology/detail/instance_name.hpp"
#include "topology/text.hpp"

namespace orchestrator::setup {
namespace {

namespace fs = std::filesystem;
namespace json = boost::json;

std::string to_text(const Address& address) {
  return orchestrator::to_text(HostPort{address.host, address.port});
}

std::string url_of(const Options& options, const Address& node) {
  return "https://" + to_text({node.host, options.listen.value_or(Address{"", 3000}).port});
}

// It is installed beside this program.
std::string rebuild_script() {
  constexpr auto name = "orchestrator-rebuild-mariadb";
  std::error_code ignored;
  const auto path = fs::read_symlink("/proc/self/exe", ignored).replace_filename(name);
  return is_there(path) ? topology::shell_word(path.string()) : name;
}

json::object login_keys(const Options& options, const Accounts& accounts) {
  json::object keys{{"MySQLTopologyUser", accounts.topology.user},
                    {"MySQLTopologyPassword", accounts.topology.password},
                    {"ReplicationUser", accounts.replication.user},
                    {"ReplicationPassword", accounts.replication.password}};
  if (!options.ca_file.empty()) {
    keys["MySQLTopologyUseMutualTLS"] = true;
    keys["MySQLTopologySSLCAFile"] = fs::absolute(options.ca_file).string();
  }
  return keys;
}

// These are not general keys, so that clusters which are only watched are left alone.
json::object with_policy(json::object entry, const Options& options, const std::string& durability) {
  if (!durability.empty()) {
    entry["Durability"] = durability;
  }
  if (options.write_alone_after.count() > 0) {
    entry["WriteAloneAfterSeconds"] = options.write_alone_after.count();
  }
  if (options.rebuild == Rebuild::automatic) {
    entry["AutoRebuild"] = true;
  } else if (options.rebuild == Rebuild::rewind) {
    entry["AutoRebuild"] = "rewind";
  }
  entry.insert(
      {{"RecoverNonWriteableMaster", true}, {"AutoRejoinDeposedMaster", true}, {"RestoreSettingsAfterRecovery", true}});
  return entry;
}

json::object rebuild_keys(const Cluster& cluster, const Options& options) {
  json::object keys;
  if (options.rebuild == Rebuild::off) {
    return keys;
  }
  // A single node keeps its state in its working directory.
  keys["RebuildSaveDirectory"] =
      ((options.nodes.empty() ? fs::path() : options.data_directory) / "saved-transactions").string();
  if (cluster.master().version.is_mariadb()) {
    keys["RebuildCheckProcesses"].emplace_array().emplace_back(rebuild_script() + " check");
    keys["RebuildProcesses"].emplace_array().emplace_back(rebuild_script() + " copy");
  }
  return keys;
}

json::object cluster_keys(const Cluster& cluster, const Options& options, const Accounts& accounts) {
  json::array seeds;
  std::vector<std::string> names;
  for (const auto& server : cluster.servers()) {
    seeds.emplace_back(server.key.to_string());
    names.push_back(re2::RE2::QuoteMeta(server.key.to_string()));
  }
  std::ranges::sort(names);
  std::ranges::sort(seeds, {}, [](const json::value& seed) { return std::string(seed.as_string()); });
  json::object aliases;
  aliases[fmt::format("^({})$", fmt::join(names, "|"))] = options.alias;
  auto keys = login_keys(options, accounts);
  keys.insert({{"DiscoverySeeds", seeds},
               {"ClusterNameToAlias", aliases},
               {"RestoreSettingsAfterRecovery", false},
               {"AuditToBackendDB", true},
               {"ListenAddress", to_text(options.listen.value_or(Address{"127.0.0.1", 3000}))},
               {"HTTPAllowedHosts", json::array(1, json::value("localhost"))}});
  json::array ignored_sources;
  for (const auto& channel : cluster.master().channels) {
    if (std::ranges::count(options.ignored, channel.source) > 0) {
      ignored_sources.emplace_back(fmt::format("^{}$", re2::RE2::QuoteMeta(channel.source.to_string())));
    }
  }
  if (!ignored_sources.empty()) {
    keys["DiscoveryIgnoreMasterHostnameFilters"] = std::move(ignored_sources);
  }
  const auto rebuild = rebuild_keys(cluster, options);
  keys.insert(rebuild.begin(), rebuild.end());
  return keys;
}

// A host's own name may be a loopback address on that host, so a node that has a name listens everywhere. The state
// has other paths than that of the packaged service, which has run alone.
json::object node_keys(json::object keys, const Options& options, const Address& node, const Accounts& accounts) {
  json::array members;
  json::array hosts;
  for (const auto& each : options.nodes) {
    members.emplace_back(to_text(each));
    hosts.emplace_back(each.host);
  }
  const auto bound = topology::is_ip_address(node.host) ? node.host : "0.0.0.0";
  const auto installed = [&](std::string_view name) { return (options.install_directory / name).string(); };
  keys["ListenAddress"] = to_text({bound, options.listen.value_or(Address{"", 3000}).port});
  keys["HTTPAllowedHosts"] = hosts;
  keys["HTTPAdvertise"] = url_of(options, node);
  keys["AuthenticationMethod"] = "basic";
  keys["HTTPAuthUser"] = "admin";
  keys["HTTPAuthPassword"] = accounts.api_password;
  keys["StrictAuthorization"] = true;
  keys["UseSSL"] = true;
  keys["RaftEnabled"] = true;
  for (const std::string prefix : {"SSL", "RaftSSL"}) {
    keys[prefix + "CertFile"] = installed("node.pem");
    keys[prefix + "PrivateKeyFile"] = installed("node.key");
    keys[prefix + "CAFile"] = installed("ca.pem");
  }
  if (!options.ca_file.empty()) {
    keys["MySQLTopologySSLCAFile"] = installed(servers_authority_name);
  }
  keys["RaftSSLValidNames"] = hosts;
  keys["RaftNodes"] = members;
  keys["RaftAdvertise"] = to_text(node);
  keys["RaftBind"] = to_text({bound, node.port});
  keys["RaftDataDir"] = (options.data_directory / "raft").string();
  keys["SQLite3DataFile"] = (options.data_directory / "group.sqlite3").string();
  return keys;
}

std::string text_of(const json::object& keys) {
  std::vector<std::string> lines;
  for (const auto& [name, value] : keys) {
    lines.push_back(fmt::format("  {}: {}", json::serialize(name), json::serialize(value)));
  }
  return fmt::format("{{\n{}\n}}\n", fmt::join(lines, ",\n"));
}

std::string client_settings(const Options& options, const Accounts& accounts) {
  std::vector<std::string> urls;
  for (const auto& node : options.nodes) {
    urls.push_back(url_of(options, node));
  }
  return fmt::format(
      "export ORCHESTRATOR_API={}\nexport ORCHESTRATOR_CA_FILE={}\nexport ORCHESTRATOR_AUTH_USER=admin\n"
      "export ORCHESTRATOR_AUTH_PASSWORD={}\n",
      topology::shell_word(fmt::format("{}", fmt::join(urls, ","))),
      topology::shell_word(fs::absolute(options.output / "ca.pem").lexically_normal().string()),
      topology::shell_word(accounts.api_password));
}

void add_file(FilesPlan& plan, const fs::path& path, std::function<std::string()> make) {
  const auto write = [path, make = std::move(make)]() -> Result<void> {
    std::error_code code;
    fs::create_directories(path.parent_path(), code);
    code = is_there(path) ? std::make_error_code(std::errc::file_exists) : group::write_durably(path, make());
    return code ? failure("cannot write {}: {}", path.string(), code.message()) : Result<void>();
  };
  if (!is_there(path)) {
    plan.steps.push_back({"write " + path.lexically_normal().string(), write});
  }
}

void add_renewal(FilesPlan& plan, const fs::path& path, std::function<std::string()> issue) {
  const auto dates = read_validities(path.string());
  if (dates.empty() || !dates.front() || !dates.front()->ends_soon(std::chrono::system_clock::now())) return;
  const auto write = [path, issue = std::move(issue)]() -> Result<void> {
    const auto code = group::write_durably(path, issue());
    return code ? failure("cannot write {}: {}", path.string(), code.message()) : Result<void>();
  };
  plan.steps.push_back({"renew " + path.lexically_normal().string(), write});
}

std::string without_passwords(json::object keys) {
  for (auto& [name, value] : keys) {
    value = name.ends_with("Password") ? "..." : value;
  }
  return text_of(keys);
}

// Null if the file is missing or is not JSON.
json::value json_in(const fs::path& path) {
  const auto text = content_of(path);
  return net::parse_json_or_null(text.substr(std::min(text.find('{'), text.size())));
}

// A node accepts a key in either case, and under its older names.
json::object with_table_names(const json::object& keys) {
  json::object named;
  for (const auto& [name, value] : keys) {
    const auto* const key = find_key(name);
    named[key == nullptr ? std::string_view(name) : key->synonym_of.empty() ? key->name : key->synonym_of] = value;
  }
  return named;
}

bool is_of_one_node(std::string_view name) {
  const auto* const key = find_key(name);
  return key != nullptr && key->is_of_one_node;
}

// A database of that name on the node's own host is another one.
bool has_shared_state_server(const json::object& member) {
  const auto* const host = member.if_contains("MySQLOrchestratorHost");
  return host != nullptr && *host != "localhost" && *host != "127.0.0.1" && *host != "::1";
}

// A further node must act as the members do, whose passwords, hooks and routing may have changed since the first run.
json::object like_member(const json::object& member, const json::object& own) {
  json::object keys;
  for (const auto& each : member) {
    const bool is_local = each.key() == "MySQLOrchestratorDatabase" && !has_shared_state_server(member);
    if (is_local || !is_of_one_node(each.key())) keys.insert(each);
  }
  for (const auto& [name, value] : own) {
    if (is_of_one_node(name) || name == "RaftNodes" || name == "RaftSSLValidNames") keys[name] = value;
  }
  return keys;
}

bool is_entry_of(const json::value& entry, const std::string& alias) {
  return entry.is_object() && std::ranges::any_of(entry.get_object(), [&](const auto& each) {
           return boost::iequals(std::string_view(each.key()), "Match") &&
                  each.value() == json::value("alias=" + alias);
         });
}

// Each node of a group has a state of its own.
json::object after_single_node(json::object keys, const fs::path& path, const Options& options,
                               const std::string& durability, std::string& carried) {
  const auto single = json_in(path);
  if (!single.is_object()) {
    return keys;
  }
  keys.erase("RestoreSettingsAfterRecovery");
  std::string dropped;
  for (const auto& [name, value] : with_table_names(single.get_object())) {
    if (name == "BackendDB" || name.starts_with("MySQLOrchestrator") ||
        (is_of_one_node(name) && !keys.contains(name))) {
      dropped += (dropped.empty() ? ", except " : ", ") + std::string(name);
    } else if (value != "saved-transactions") {
      keys[name] = value;
    }
  }
  if (auto* const entries = keys["Clusters"].if_array()) {
    for (auto& entry : *entries) {
      entry = is_entry_of(entry, options.alias) ? with_policy(entry.as_object(), options, durability) : entry;
    }
  }
  carried = fmt::format("The nodes also get the clusters, routing and other keys of {}{}.\n", path.string(), dropped);
  return keys;
}

void add_configuration(FilesPlan& plan, const fs::path& directory, const json::object& keys) {
  const auto path = directory / configuration_name;
  add_file(plan, path, [text = text_of(keys)] { return text; });
  if (is_there(path) && json_in(path) != keys) {
    plan.kept.push_back(path.lexically_normal().string());
  }
}

}  // namespace

std::string describe_missing_keys(const Cluster& cluster, const Options& options, const Configuration& configuration) {
  auto keys = rebuild_keys(cluster, options);
  if (!configuration.recovery.rebuild_save_directory.empty()) {
    keys.erase("RebuildSaveDirectory");
  }
  if (!configuration.hooks.rebuild.empty()) {
    keys.erase("RebuildCheckProcesses");
    keys.erase("RebuildProcesses");
  }
  return keys.empty() ? ""
                      : "For that, add these keys to the configuration of each node, and reload:\n" + text_of(keys);
}

FilesPlan plan_entry(const Cluster& cluster, const Options& options, const Enrollment& enrollment,
                     const std::string& durability) {
  std::vector<std::string> names;
  json::array seeds;
  for (const auto& server : cluster.servers()) {
    seeds.emplace_back(server.key.to_string());
    std::ranges::transform(cluster.names_of(server.key), std::back_inserter(names),
                           [](const InstanceKey& name) { return re2::RE2::QuoteMeta(name.to_string()); });
  }
  json::object entry{{"Match", fmt::format("^({})$", fmt::join(names, "|"))}};
  if (enrollment.has_own_login) {
    const auto login = login_keys(options, enrollment.accounts);
    entry.insert(login.begin(), login.end());
    entry.insert({{"MySQLTopologyUseMutualTLS", false}, {"MySQLTopologySSLCAFile", ""}});
  }
  entry["Protect"] = with_policy({{"Alias", options.alias}, {"Seeds", seeds}}, options, durability);
  FilesPlan plan;
  plan.configuration = without_passwords(entry);
  add_file(plan, entry_file(options), [text = "{\"Servers\": [\n" + text_of(entry) + "]}\n"] { return text; });
  return plan;
}

FilesPlan plan_files(const Cluster& cluster, const Options& options, const Enrollment& enrollment,
                     const std::string& durability) {
  FilesPlan plan;
  const auto& accounts = enrollment.accounts;
  auto keys = cluster_keys(cluster, options, accounts);
  keys["Clusters"].emplace_array().emplace_back(
      with_policy({{"Match", "alias=" + options.alias}, {"Protect", true}}, options, durability));
  plan.configuration =
      without_passwords(options.nodes.empty() ? keys : node_keys(keys, options, options.nodes.front(), accounts));
  const auto& output = options.output;
  if (options.nodes.empty()) {
    add_configuration(plan, output, keys);
    return plan;
  }
  const auto& found = enrollment.installation;
  const auto single =
      found.configuration && !found.configuration->raft.enabled ? found.file : output / configuration_name;
  keys = after_single_node(keys, single.lexically_normal(), options, durability, plan.carried);
  const bool extends_group = found.configuration && found.configuration->raft.enabled && is_there(output / "ca.key");
  auto member = extends_group ? json_in(found.file) : json::value();
  member = member.is_object() ? with_table_names(member.get_object()) : member;
  if (extends_group && found.node) plan.carried.clear();  // the group has already replaced the single node
  add_file(plan, output / "ca.key", new_private_key);
  add_file(plan, output / "ca.pem", [output] { return authority_certificate(content_of(output / "ca.key")); });
  for (const auto& node : options.nodes) {
    const auto directory = output / node.host;
    const auto own = node_keys(keys, options, node, accounts);
    const bool is_added = member.is_object() && !is_there(directory / configuration_name);
    add_configuration(plan, directory, is_added ? like_member(member.get_object(), own) : own);
    if (is_added && has_shared_state_server(member.get_object())) {
      plan.keys_to_set +=
          fmt::format("\nEach node needs its own database. Create one, and set MySQLOrchestratorDatabase in {}.\n",
                      (directory / configuration_name).lexically_normal().string());
    }
    add_file(plan, directory / "ca.pem", [output] { return content_of(output / "ca.pem"); });
    if (!options.ca_file.empty()) {
      add_file(plan, directory / servers_authority_name, [file = options.ca_file] { return content_of(file); });
    }
    add_file(plan, directory / "node.key", new_private_key);
    const auto issue = [output, directory, node] {
      return node_certificate(node.host, content_of(directory / "node.key"),
                              {content_of(output / "ca.key"), content_of(output / "ca.pem")});
    };
    add_file(plan, directory / "node.pem", issue);
    add_renewal(plan, directory / "node.pem", issue);
  }
  add_file(plan, output / "client.env", [text = client_settings(options, accounts)] { return text; });
  return plan;
}

}  // namespace orchestrator::setup
