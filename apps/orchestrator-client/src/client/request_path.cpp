// Fills the placeholders of a command's endpoint with the options.
#include <re2/re2.h>

#include <algorithm>
#include <array>
#include <stdexcept>

#include "client/commands.hpp"
#include "client/instance_argument.hpp"
#include "orchestrator/detail/text.hpp"

namespace orchestrator::client {
namespace {

Result<std::string> host_and_port(std::string_view text, const Options& options) {
  const auto instance = parse_instance(text, options.default_port);
  if (!instance) return instance.error();
  return percent_encode(instance->host) + "/" + std::to_string(instance->port);
}

Result<std::string> path_as_given(const Options& options) {
  std::string_view path = options.path;
  while (path.starts_with('/')) path.remove_prefix(1);
  if (path.empty()) return Failure{"path must be provided (-P PATH)"};
  return percent_encode_target(path);
}

// Each parameter begins with '&'.
std::string recovery_parameters(const Options& options) {
  std::string query;
  if (options.dry_run) query += "&dry-run=true";
  if (options.accept_data_loss) query += "&accept-data-loss=true";
  if (options.force) query += "&force=true";
  if (!options.allow.empty()) query += "&allow=" + percent_encode(options.allow);
  return query;
}

std::string parameter_if_given(std::string_view name, std::string_view value) {
  return value.empty() ? std::string() : "&" + std::string(name) + "=" + percent_encode(value);
}

Result<std::string> coordinate_segments(std::string_view coordinates) {
  const auto colon = coordinates.rfind(':');
  const auto position = colon == std::string_view::npos ? std::string_view() : coordinates.substr(colon + 1);
  if (colon == 0 || position.empty() || position.find_first_not_of("0123456789") != std::string_view::npos) {
    return Failure{"coordinates must be provided (-n FILE:POSITION)"};
  }
  return percent_encode(coordinates.substr(0, colon)) + "/" + std::string(position);
}

// The placeholders that continue a query.
Result<std::string> expand_parameter(std::string_view placeholder, const Options& options) {
  if (placeholder == "{&recovery}") return recovery_parameters(options);
  if (placeholder == "{&expected-master}") return parameter_if_given("expected-master", options.expected_master);
  if (placeholder == "{&channel}") return parameter_if_given("channel", options.channel);
  if (placeholder == "{&pattern}") return parameter_if_given("pattern", options.pattern);
  if (placeholder == "{&clusters}") return parameter_if_given("clusters", options.clusters);
  if (placeholder == "{&binlog}") return parameter_if_given("value", options.binlog);
  if (placeholder == "{&standby}") return std::string();  // it selects another operation
  if (placeholder == "{&method}") return parameter_if_given("value", options.method);
  if (placeholder == "{&query}") return parameter_if_given("value", options.query);
  if (placeholder == "{&protection}") {
    return parameter_if_given("durability", options.durability) + parameter_if_given("rebuild", options.rebuild) +
           parameter_if_given("writeAloneAfter", options.write_alone_after);
  }
  if (placeholder == "{&duration}") {
    return options.is_duration_given ? parameter_if_given("duration", options.duration) : std::string();
  }
  if (placeholder == "{&text}") {
    const std::string& text = options.query.empty() ? options.pattern : options.query;
    if (text.empty()) return Failure{"text to find must be provided (-q TEXT)"};
    return parameter_if_given("value", text);
  }
  throw std::logic_error("no placeholder " + std::string(placeholder));
}

// All instances of -i, separated by commas.
Result<std::string> instance_list(const Options& options) {
  std::string list;
  for (const auto one : words_of(options.instance, ", \t\r\n")) {
    const auto instance = parse_instance(one, options.default_port);
    if (!instance) return instance.error();
    list += (list.empty() ? "" : ",") + display_key(instance->host, std::to_string(instance->port));
  }
  if (list.empty()) return Failure{"instances must be provided (-i HOST[:PORT],HOST[:PORT] ...)"};
  return percent_encode(list);
}

// What the options that are given restrict a list of pools to.
std::string pool_query(const Options& options) {
  const std::string& hint = options.alias.empty() ? options.instance : options.alias;
  std::string query;
  if (!hint.empty()) query += "?cluster=" + percent_encode(hint);
  if (!options.pool.empty()) query += (query.empty() ? "?pool=" : "&pool=") + percent_encode(options.pool);
  return query;
}

// The legacy API cannot select the entries of a cluster.
Result<std::string> audit_route(const Options& options) {
  if (options.instance.empty())
    return options.alias.empty() ? "audit" : "v3/audit?cluster=" + percent_encode(options.alias);
  const auto segments = host_and_port(options.instance, options);
  return segments ? Result<std::string>("audit/instance/" + *segments) : segments.error();
}

// Placeholders that stand for the value of one option.
struct Plain {
  std::string_view placeholder;
  std::string Options::* value;
  std::string_view missing;
};
constexpr std::array plain_placeholders{
    Plain{"{owner}", &Options::owner, "owner must be provided (-o OWNER)"},
    Plain{"{reason}", &Options::reason, "reason must be provided (-r REASON)"},
    Plain{"{duration}", &Options::duration, "duration must be provided (-u DURATION)"},
    Plain{"{rule}", &Options::promotion_rule, "promotion rule must be provided (-R RULE)"},
    Plain{"{tag}", &Options::tag, "tag must be provided (-t TAG)"},
    Plain{"{pool}", &Options::pool, "pool must be provided (-l POOL)"},
    Plain{"{hostname}", &Options::hostname, "hostname must be provided (-H HOST)"},
    Plain{"{source}", &Options::source, "source must be provided (HOST[:PORT])"},
    Plain{"{to}", &Options::to, "standby must be provided (--to CLUSTER)"},
    Plain{"{key}", &Options::key, "key must be provided (--key KEY)"},
    Plain{"{store}", &Options::store, "store must be provided (--store STORE)"},
    Plain{"{seconds}", &Options::seconds, "seconds must be provided (-S SECONDS)"},
    Plain{"{binlog}", &Options::binlog, "binary log must be provided (-n FILE)"},
    Plain{"{process}", &Options::process, "process must be provided (--process ID)"},
    Plain{"{name}", &Options::name, "name must be provided (--name NAME)"},
    Plain{"{uid}", &Options::uid, "id must be provided (--uid UID); audit-recovery and operations list them"},
    Plain{"{role}", &Options::role, "role must be provided (--role viewer, operator or admin)"},
};

Result<std::string> expand(std::string_view placeholder, const Options& options) {
  for (const Plain& plain : plain_placeholders) {
    if (placeholder != plain.placeholder) continue;
    const std::string& value = options.*plain.value;
    if (value.empty()) return Failure{std::string(plain.missing)};
    return percent_encode(value);
  }
  if (placeholder == "{?cluster,pool}") return pool_query(options);
  if (placeholder.starts_with("{&")) return expand_parameter(placeholder, options);
  if (placeholder == "{coordinates}") return coordinate_segments(options.binlog);
  if (placeholder == "{?kill}") {
    const std::string query = parameter_if_given("kill", options.kill) + parameter_if_given("kill-dc", options.kill_dc);
    if (query.empty()) return Failure{"what fails must be provided (--kill HOST[:PORT],... or --kill-dc NAME)"};
    return "?" + query.substr(1);
  }
  if (placeholder == "{?recovery}") {
    const std::string parameters = recovery_parameters(options);
    return parameters.empty() ? parameters : "?" + parameters.substr(1);
  }
  if (placeholder == "{destination}") {
    if (options.destination.empty()) return Failure{"destination must be provided (-d HOST[:PORT])"};
    return host_and_port(options.destination, options);
  }
  if (placeholder == "{/destination}") {
    if (options.destination.empty()) return std::string();
    const auto segments = host_and_port(options.destination, options);
    return segments ? Result<std::string>("/" + *segments) : segments.error();
  }
  if (placeholder == "{instances}") return instance_list(options);
  if (placeholder == "{servers}") {
    if (!options.data_center.empty()) return "dc=" + percent_encode(options.data_center);
    if (options.instance.empty()) return Failure{"servers must be provided (-i HOST[:PORT],... or --dc NAME)"};
    const auto list = instance_list(options);
    return list ? Result<std::string>("instances=" + *list) : list;
  }
  if (placeholder == "{audit}") return audit_route(options);
  if (placeholder == "{/pool}") return options.pool.empty() ? std::string() : "/" + percent_encode(options.pool);
  if (placeholder == "{/cluster}") {
    const std::string& hint = options.alias.empty() ? options.instance : options.alias;
    return hint.empty() ? std::string() : "/" + percent_encode(hint);
  }
  if (placeholder == "{instance}") {
    if (options.instance.empty()) return Failure{"instance must be provided (-i HOST[:PORT] or ORCHESTRATOR_INSTANCE)"};
    return host_and_port(options.instance, options);
  }
  if (placeholder == "{path}") return path_as_given(options);
  if (placeholder == "{/alias/}")
    return options.alias.empty() ? std::string() : "/alias/" + percent_encode(options.alias);
  if (placeholder == "{/alias}") return options.alias.empty() ? std::string() : "/" + percent_encode(options.alias);
  if (placeholder == "{cluster}") {
    const std::string& hint = options.alias.empty() ? options.instance : options.alias;
    if (hint.empty()) return Failure{"instance or alias must be provided (-i HOST[:PORT] or -alias ALIAS)"};
    return percent_encode(hint);
  }
  if (placeholder == "{search}") {
    if (search_text(options).empty()) return Failure{"text to search for must be provided (-i TEXT)"};
    return percent_encode(search_text(options));
  }
  throw std::logic_error("no placeholder " + std::string(placeholder));
}

// A command that would ignore --dry-run would do in earnest what was to be tried.
std::optional<Failure> check_recovery_options(const Command& command, const Options& options) {
  const bool is_given = options.dry_run || options.accept_data_loss || options.force;
  if (command.effect == Effect::reads || command.has("recovery}") || !is_given) return std::nullopt;
  const std::string option = options.dry_run ? "--dry-run" : options.force ? "--force" : "--accept-data-loss";
  return Failure{"Command '" + std::string(command.name) + "' has no " + option + "; nothing was done"};
}

std::optional<Failure> check_pattern(const Options& options) {
  if (search_text(options).empty()) return Failure{"pattern must be provided (-pattern REGEX or -i REGEX)"};
  const re2::RE2 pattern(std::string(search_text(options)), re2::RE2::Quiet);
  if (!pattern.ok()) return Failure{"Invalid regular expression: " + pattern.error()};
  return std::nullopt;
}

}  // namespace

Result<std::string> request_path(const Command& command, const Options& options) {
  if (command.output == Output::backup && options.file.empty()) return Failure{"file must be provided (--file FILE)"};
  if (command.output == Output::keys_matching) {
    if (auto failure = check_pattern(options)) return *std::move(failure);
  }
  if (auto failure = check_recovery_options(command, options)) return *std::move(failure);
  std::string path;
  std::string_view rest = command.endpoint;
  while (!rest.empty()) {
    const auto open = std::min(rest.find('{'), rest.size());
    path += rest.substr(0, open);
    rest.remove_prefix(open);
    if (rest.empty()) break;
    const std::string_view placeholder = rest.substr(0, rest.find('}') + 1);
    const auto expanded = expand(placeholder, options);
    if (!expanded) return expanded.error();
    path += *expanded;
    rest.remove_prefix(placeholder.size());
  }
  return path;
}

}  // namespace orchestrator::client
