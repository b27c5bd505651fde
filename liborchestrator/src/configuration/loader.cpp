// Joins files, credentials, environment and rules into a configuration.
#include "configuration/loader.hpp"

#include <fmt/format.h>

#include <algorithm>
#include <array>
#include <cstdlib>
#include <set>

#include "configuration/advice.hpp"
#include "configuration/credentials.hpp"
#include "configuration/key.hpp"
#include "configuration/parser.hpp"
#include "configuration/rules.hpp"
#include "configuration/secret_files.hpp"
#include "configuration/text_file.hpp"

namespace orchestrator {
namespace {

// ObserveOnly overrides every key that runs a command or names a target. Its findings are audit entries.
void remove_outputs_if_observing(Configuration& values) {
  if (values.recovery.observe_only) {
    values.hooks = {};
    values.kv = {};
    values.proxysql = {};
    values.client_check = {};
    values.general.audit_to_backend_db = true;
  }
}

// Protect stands for entries of other keys.
void add_protected_clusters(Configuration& values) {
  for (const auto& entry : values.recovery.clusters) {
    for (auto* filters :
         {&values.recovery.master_cluster_filters, &values.recovery.intermediate_master_cluster_filters}) {
      if (entry.protects && std::ranges::count(*filters, entry.match) == 0) filters->push_back(entry.match);
    }
  }
  for (const auto& entry : values.topology.servers) {
    if (!entry.cluster) continue;
    auto& cluster = values.recovery.clusters.emplace_back(*entry.cluster);
    auto& aliases = values.attributes.cluster_name_to_alias;
    aliases.emplace(aliases.begin(), Pattern::compile(entry.match).pattern.value_or(Pattern()), cluster.match);
    cluster.match.insert(0, "alias=");
    cluster.protects = true;
    values.recovery.master_cluster_filters.push_back(cluster.match);
    values.recovery.intermediate_master_cluster_filters.push_back(cluster.match);
    std::ranges::copy(entry.seeds, std::back_inserter(values.discovery.seeds));
  }
}

class Loader {
 public:
  Loader(const ConfigurationFiles& files, const Environment& environment) : files_(files), environment_(environment) {}

  LoadOutcome load() {
    if (files_.text) parse(*files_.text, "(text)");
    for (const auto& path : files_.paths) read_file(path);
    auto& values = draft_.values;
    auto& backend = values.backend;
    const bool uses_mysql =
        draft_.origins.contains("BackendDB") ? backend.kind == BackendKind::mysql : !backend.host.empty();
    if (uses_mysql) {
      read_credentials("MySQLOrchestratorCredentialsConfigFile", "MySQLOrchestratorUser", backend.credentials_file,
                       backend.user, backend.password);
    }
    read_credentials("MySQLTopologyCredentialsConfigFile", "MySQLTopologyUser", values.topology.credentials_file,
                     values.topology.user, values.topology.password);
    for (const auto& [key, secret] : expandable_secrets(values)) {
      if (uses_mysql || secret != &backend.password) expand(key, *secret);
    }
    for (const auto& entry : values.recovery.clusters) expand_entry("Clusters", entry.match, entry.overrides);
    for (const auto& entry : values.topology.servers) {
      expand_entry("Servers", entry.match, entry.overrides);
      if (entry.cluster) expand_entry("Servers", entry.match, entry.cluster->overrides);
    }
    check_user_names(values);
    add_protected_clusters(values);
    remove_outputs_if_observing(values);
    expand_inside("RaftNodeId", values.raft.node_id);
    expand_inside("RaftBind", values.raft.bind);
    expand_inside("RaftAdvertise", values.raft.advertise);
    expand_inside("HTTPAdvertise", values.http.advertise);
    read_profile();
    read_consul_token();
    find_kubernetes();
    place_data_file();
    append_consequences(apply_rules(draft_));
    for (const auto& entry : values.topology.servers) check_entry("Servers", entry.match, entry.overrides);
    collect_secrets(values);
    LoadOutcome outcome;
    outcome.log_format = values.general.log_format;
    if (!has_error(diagnostics_)) outcome.configuration = std::move(values);
    outcome.diagnostics = std::move(diagnostics_);
    return outcome;
  }

 private:
  void read_file(const std::filesystem::path& path) {
    const auto file = read_text_file(path, {.bytes = largest_configuration_file});
    if (file.status == ReadStatus::missing && files_.missing == MissingFile::skip) return;
    if (file.status != ReadStatus::ok) {
      is_complete_ = false;
      diagnostics_.push_back({Severity::error, path.string(), {}, 0, 0, file.error});
      return;
    }
    parse(file.text, path.string());
    if (file.world_readable) warn_of_readable_secrets(path.string());
    if (file.world_readable) readable_files_.insert(path.string());
  }

  void parse(const std::string& text, const std::string& file) {
    auto parsed = parse_configuration(text, file, std::move(draft_));
    is_complete_ = is_complete_ && parsed.is_readable;
    draft_ = std::move(parsed.draft);
    append(std::move(parsed.diagnostics));
  }

  void warn_of_readable_secrets(const std::string& file) {
    for (const Section& section : configuration_sections()) {
      for (const Key& key : section.keys) {
        const auto origin = draft_.origins.find(key.name);
        if (!key.field.secret || origin == draft_.origins.end() || origin->second.file != file) continue;
        std::string shown;
        key.field.print(draft_.values, shown);
        if (shown == "\"\"" || is_variable(key) || is_query_without_literals(key)) continue;
        diagnostics_.push_back({Severity::warning, file, std::string(key.name), origin->second.line, 0,
                                "is a secret in a file that everybody can read"});
      }
    }
  }

  [[nodiscard]] bool is_query_without_literals(const Key& key) const {
    return key.name == "ReplicationCredentialsQuery" &&
           draft_.values.attributes.replication_credentials_query.reveal().find_first_of("'\"") == std::string::npos;
  }

  [[nodiscard]] bool is_variable(const Key& key) {
    return std::ranges::any_of(expandable_secrets(draft_.values), [&key](const auto& each) {
      return each.first == key.name && variable_name(*each.second);
    });
  }

  // The variable of Consul's own tools (Consul documentation, "Commands", Environment Variables).
  void read_consul_token() {
    auto& kv = draft_.values.kv;
    if (kv.consul_address.empty() || !kv.consul_acl_token.reveal().empty()) return;
    if (auto token = environment_("CONSUL_HTTP_TOKEN")) kv.consul_acl_token = Secret(std::move(*token));
  }

  void read_profile() {
    const auto name = environment_("ORCHESTRATOR_PROFILE").value_or("");
    if (name == "operator") {
      draft_.values.general.profile = Profile::kubernetes_operator;
    } else if (!name.empty()) {
      report(Severity::error, "ORCHESTRATOR_PROFILE", fmt::format("expected operator or nothing, got \"{}\"", name));
    }
  }

  // The variables of every pod (Kubernetes documentation, "Accessing the Kubernetes API from a Pod").
  void find_kubernetes() {
    auto& kv = draft_.values.kv;
    if (kv.kubernetes_master_services.empty() || !kv.kubernetes_address.empty()) return;
    const auto host = environment_("KUBERNETES_SERVICE_HOST");
    if (!host) return;
    kv.kubernetes_address = (!host->contains(':') ? *host : "[" + *host + "]") + ":" +
                            environment_("KUBERNETES_SERVICE_PORT").value_or("443");
  }

  // Replaces each "${NAME}", so that all nodes of a group can share one file.
  void expand_inside(std::string_view key, std::string& text) {
    for (auto begin = text.find("${"); begin != std::string::npos; begin = text.find("${", begin)) {
      const auto end = text.find('}', begin);
      if (end == std::string::npos) return;
      const auto name = text.substr(begin + 2, end - begin - 2);
      const auto value = environment_(name).value_or("");
      if (value.empty())
        return report(Severity::error, key, fmt::format("the environment variable {} is not set", name));
      text.replace(begin, end - begin + 1, value);
      begin += value.size();
    }
  }

  void read_credentials(std::string_view key, std::string_view user_key, const std::string& path, std::string& user,
                        Secret& password) {
    if (path.empty()) return;
    const auto file = read_text_file(path, {.bytes = largest_credentials_file});
    if (file.status != ReadStatus::ok) {
      unsettled_.insert(std::string(user_key));
      return report(Severity::error, key, fmt::format("{}: {}", path, file.error));
    }
    if (file.world_readable) report(Severity::warning, key, fmt::format("everybody can read {}", path));
    auto credentials = parse_credentials(file.text, path);
    if (credentials.user) user = std::move(*credentials.user);
    if (credentials.password) password = std::move(*credentials.password);
    append(std::move(credentials.diagnostics));
  }

  // The name between "${" and "}" when that is the whole text.
  static std::optional<std::string> variable_name(const Secret& secret) {
    const std::string_view text = secret.reveal();
    if (!text.starts_with("${") || !text.ends_with("}")) return std::nullopt;
    return std::string(text.substr(2, text.size() - 3));
  }

  void expand(std::string_view key, Secret& secret) {
    const auto name = variable_name(secret);
    if (!name) return;
    if (name->starts_with("file:")) return read_secret(key, name->substr(name->find(':') + 1), secret);
    auto value = name->empty() ? std::nullopt : environment_(*name);
    if (!value) return report(Severity::error, key, fmt::format("the environment variable {} is not set", *name));
    if (value->empty()) report(Severity::warning, key, fmt::format("the environment variable {} is empty", *name));
    secret = Secret(std::move(*value));
  }

  void check_user_names(const Configuration& values) {
    for (const auto& [key, name] : {std::pair("MySQLTopologyUser", &values.topology.user),
                                    std::pair("ReplicationUser", &values.attributes.replication_user),
                                    std::pair("MySQLOrchestratorUser", &values.backend.user),
                                    std::pair("ClientCheckUser", &values.client_check.user),
                                    std::pair("HTTPAuthUser", &values.authentication.user)}) {
      if (name->starts_with("${") && name->ends_with("}")) {
        report(Severity::warning, key, "is used as it is written; ${...} is replaced only in passwords and tokens");
      }
    }
  }

  void expand_entry(std::string_view list, const std::string& match, const Overrides& overrides) {
    if (!overrides.values) return;
    check_user_names(*overrides.values);
    const bool is_readable = readable_files_.contains(draft_.origins.find(list)->second.file);
    for (const auto& [key, secret] : expandable_secrets(*overrides.values)) {
      const auto known = diagnostics_.size();
      if (is_readable && !secret->empty() && !variable_name(*secret)) {
        report(Severity::warning, list, "is a secret in a file that everybody can read");
      }
      expand(list, *secret);
      for (auto& each : std::span(diagnostics_).subspan(known)) {
        each.message = fmt::format("{} of \"{}\": {}", key, match, each.message);
      }
    }
  }

  // The rules hold for the general keys together with those of each entry.
  void check_entry(std::string_view list, const std::string& match, const Overrides& overrides) {
    auto combined = draft_;
    combined.values = overrides.applied_to(draft_.values);
    for (const auto& found : apply_rules(combined)) {
      if (found.severity == Severity::error && std::ranges::count(diagnostics_, found.key, &Diagnostic::key) == 0 &&
          (found.key.starts_with("MySQLTopology") || found.key.starts_with("Replication"))) {
        report(found.severity, list, fmt::format("{} of \"{}\": {}", found.key, match, found.message));
      }
    }
  }

  void read_secret(std::string_view key, const std::string& path, Secret& secret) {
    const auto file = read_text_file(path, {.bytes = largest_credentials_file});
    if (file.status != ReadStatus::ok) return report(Severity::error, key, fmt::format("{}: {}", path, file.error));
    if (file.world_readable) report(Severity::warning, key, fmt::format("everybody can read {}", path));
    auto read = secret_in(file.text, path);
    if (!read) return report(Severity::error, key, fmt::format("{}: {}", path, read.error().context));
    secret = std::move(*read);
    if (secret.empty()) report(Severity::warning, key, fmt::format("{} is empty", path));
    if (secret.reveal().ends_with(' ') || secret.reveal().ends_with('\t')) {
      report(Severity::warning, key, fmt::format("{} ends with a blank, which counts as part of the secret", path));
    }
  }

  // systemd tells a service where its StateDirectory= is; of several the first is taken.
  void place_data_file() {
    if (draft_.origins.contains("SQLite3DataFile")) return;
    const auto directories = environment_("STATE_DIRECTORY");
    if (!directories || directories->empty()) return;
    const std::filesystem::path directory = directories->substr(0, directories->find(':'));
    draft_.values.backend.sqlite_file = (directory / draft_.values.backend.sqlite_file).string();
  }

  void report(Severity severity, std::string_view key, std::string message) {
    Diagnostic diagnostic{severity, {}, std::string(key), 0, 0, std::move(message)};
    if (const auto origin = draft_.origins.find(key); origin != draft_.origins.end()) {
      diagnostic.file = origin->second.file;
      diagnostic.line = origin->second.line;
      diagnostic.column = origin->second.column;
    }
    diagnostics_.push_back(std::move(diagnostic));
  }

  // What the rules miss may stand in a file that could not be read, or was refused before: once is enough.
  void append_consequences(Diagnostics of_rules) {
    if (!is_complete_) return;
    for (const auto& known : diagnostics_) {
      if (known.severity == Severity::error && !known.key.empty()) unsettled_.insert(known.key);
    }
    std::erase_if(of_rules, [this](const Diagnostic& one) { return unsettled_.contains(one.key); });
    append(std::move(of_rules));
  }

  void append(Diagnostics more) {
    diagnostics_.insert(diagnostics_.end(), std::make_move_iterator(more.begin()), std::make_move_iterator(more.end()));
  }

  const ConfigurationFiles& files_;
  const Environment& environment_;
  Draft draft_;
  Diagnostics diagnostics_;
  std::set<std::string> readable_files_;  // by everybody
  bool is_complete_ = true;               // every configuration file could be read
  std::set<std::string> unsettled_;       // keys whose value is not known, as the diagnostics say already
};

// At the start this node was found among RaftNodes, where it may be written otherwise than in RaftAdvertise. That is no
// change, and nothing is looked up while the server runs.
void keep_own_name(const RaftSettings& current, RaftSettings& read) {
  const auto names = [&read](const std::string& node) {
    return std::find(read.nodes.begin(), read.nodes.end(), node) != read.nodes.end();
  };
  if (read.nodes == current.nodes && names(current.advertise) && !names(read.advertise)) {
    read.advertise = current.advertise;
  }
}

void add_name(std::string& list, std::string_view name) {
  if (!list.empty()) list += ", ";
  list += name;
}

}  // namespace

Environment process_environment() {
  return [](std::string_view name) -> std::optional<std::string> {
    const char* value = std::getenv(std::string(name).c_str());
    return value == nullptr ? std::nullopt : std::optional<std::string>(value);
  };
}

ConfigurationFiles default_configuration_files() {
  if (const auto named = process_environment()("ORCHESTRATOR_CONFIG_FILE").value_or(""); !named.empty()) {
    return only_configuration_file(named);
  }
  return {{"/etc/orchestrator.conf.json", "conf/orchestrator.conf.json", "orchestrator.conf.json"}, MissingFile::skip};
}

ConfigurationFiles only_configuration_file(std::filesystem::path path) {
  return {{std::move(path)}, MissingFile::refuse};
}

LoadOutcome load_configuration(const ConfigurationFiles& files, const Environment& environment) {
  auto outcome = Loader(files, environment).load();
  std::error_code ignored;
  auto read = files.paths;
  std::erase_if(read, [&](const auto& path) { return !is_regular_file(path, ignored); });
  if (outcome.configuration && read.size() == 1) {
    outcome.configuration->file = absolute(read.front(), ignored).lexically_normal().string();
  }
  return outcome;
}

LoadOutcome reload_configuration(const Configuration& current, const ConfigurationFiles& files,
                                 const Environment& environment, std::span<const std::string_view> overridden) {
  return as_reload_of(current, load_configuration(files, environment), overridden);
}

LoadOutcome as_reload_of(const Configuration& current, LoadOutcome outcome,
                         std::span<const std::string_view> overridden) {
  if (!outcome.configuration) return outcome;
  keep_own_name(current.raft, outcome.configuration->raft);
  std::string changed;
  std::string waiting;
  for (const Section& section : configuration_sections()) {
    for (const Key& key : section.keys) {
      if (!key.synonym_of.empty() || key.field.equal(current, *outcome.configuration)) continue;
      if (std::ranges::contains(overridden, key.name)) {
        key.field.copy(*outcome.configuration, current);
      } else if (key.reload == Reload::live) {
        add_name(changed, key.name);
      } else {
        add_name(waiting, key.name);
        key.field.copy(*outcome.configuration, current);
      }
    }
  }
  outcome.restart_keys = waiting;
  if (!waiting.empty()) {
    outcome.diagnostics.push_back({Severity::warning, {}, {}, 0, 0, "changed, but read only at start: " + waiting});
  }
  outcome.diagnostics.push_back(
      {Severity::info, {}, {}, 0, 0, changed.empty() ? "nothing has changed" : "changed: " + changed});
  return outcome;
}

std::string report_of(const LoadOutcome& outcome) {
  const auto errors = std::count_if(outcome.diagnostics.begin(), outcome.diagnostics.end(),
                                    [](const Diagnostic& d) { return d.severity == Severity::error; });
  auto diagnostics = outcome.diagnostics;
  if (outcome.configuration) {
    const auto advice = advice_on(*outcome.configuration);
    diagnostics.insert(diagnostics.end(), advice.begin(), advice.end());
  }
  return to_lines(diagnostics) +
         (errors == 0 ? std::string("the configuration can be used\n")
                      : fmt::format("the configuration cannot be used: {} error{}\n", errors, errors == 1 ? "" : "s"));
}

}  // namespace orchestrator
