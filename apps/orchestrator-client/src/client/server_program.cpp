// Where the Go binary's defaults and output differ from its shell client's.
#include "client/server_program.hpp"

#include <algorithm>
#include <future>
#include <vector>

#include "client/answer.hpp"
#include "client/help.hpp"
#include "client/instance_argument.hpp"
#include "client/json_access.hpp"
#include "client/shell_values.hpp"
#include "orchestrator/detail/text.hpp"

namespace orchestrator::client {
namespace {

std::string reworded(std::string_view name, const Options& options, const std::string& output) {
  if (name == "submit-pool-instances" || name == "snapshot-topologies") return {};
  if (name == "which-master" && output == ":0\n") return {};
  if (name == "disable-global-recoveries") return "OK: Orchestrator recoveries DISABLED globally\n";
  if (name == "enable-global-recoveries") return "OK: Orchestrator recoveries ENABLED globally\n";
  if (name == "check-global-recoveries") {
    return std::string("OK: Global recoveries disabled: ") + (output == "disabled\n" ? "true\n" : "false\n");
  }
  if (name == "reset-hostname-resolve-cache") return "hostname resolve cache cleared\n";
  if (const auto asked = parse_instance(options.instance, options.default_port); asked && name == "forget") {
    return display_key(asked->host, std::to_string(asked->port)) + "\n";
  }
  if (name != "bulk-instances") return output;
  auto keys = words_of(output, "\n");
  std::ranges::sort(keys);
  std::string sorted;
  for (const auto key : keys) sorted += std::string(key) + "\n";
  return sorted;
}

Result<std::size_t> count_unacknowledged(Options options) {
  constexpr std::size_t most_pages = 500;
  options.command = "api";
  options.dry_run = options.force = options.accept_data_loss = false;
  std::size_t count = 0;
  for (std::size_t page = 0; page < most_pages; ++page) {
    options.path = "audit-recovery/" + std::to_string(page) + "?unacknowledged=true";
    const auto body = run(options);
    if (!body)
      return Failure{"Cannot count the recoveries: " + body.error().message + escaped(trimmed(body.error().output))};
    const boost::json::value recoveries = json_of({200, "", *body});
    if (!recoveries.is_array() || recoveries.get_array().empty()) break;
    count += recoveries.get_array().size();
  }
  return count;
}

// The server does not say how many it has acknowledged.
Result<std::string> acknowledge(const Options& options, const Warn& warn) {
  const auto before = count_unacknowledged(options);
  if (!before) return before.error();
  if (const auto done = run(options, warn); !done) return done.error();
  const auto after = count_unacknowledged(options);
  if (!after) return after.error();
  return std::to_string(*before - std::min(*before, *after)) + " recoveries acknowledged\n";
}

Result<std::string> run_once(const Command& command, const Options& options, const Warn& warn) {
  if (command.name.starts_with("ack-")) return acknowledge(options, warn);
  const auto output = run(options, warn);
  if (output) return reworded(command.name, options, *output);
  Failure failure = output.error();
  if (failure.output.starts_with('{') || failure.output.starts_with("[\"")) failure.output.clear();  // never JSON
  return failure;
}

}  // namespace

void probe_instances_for(const Options& options) {
  const auto ask = [&options](const char* command, const std::string& path) {
    Options question = options;
    question.command = command;
    question.path = path;
    question.dry_run = question.force = question.accept_data_loss = false;
    return run(question);
  };
  auto known = ask("which-cluster-instances", "");
  if (!known) known = ask("all-instances", "");
  if (!known) return;
  constexpr std::size_t at_once = 32;
  std::vector<std::future<Result<std::string>>> probes;
  for (const auto key : words_of(*known, "\n")) {
    const auto instance = parse_instance(key, options.default_port);
    if (!instance) continue;
    if (probes.size() == at_once) probes.clear();  // waits for them
    const auto path = "refresh/" + percent_encode(instance->host) + "/" + std::to_string(instance->port);
    probes.push_back(std::async(std::launch::async, ask, "api", path));
  }
}

Result<std::string> run_as_server_program(Options options, const Warn& warn) {
  options.dialect = Dialect::server_program;
  const auto command = find_command(options.command);
  if (!command) return command.error();
  if (command->output == Output::help) return command_list();
  if (options.help) return help_text(*command);
  if (command->has("{rule}") && options.promotion_rule.empty()) options.promotion_rule = "prefer";
  const bool needs_instance = command->has("{instance}") || (command->has("{cluster}") && options.alias.empty());
  if (needs_instance && options.instance.empty()) {
    const auto host = values_of_this_machine().variable("HOSTNAME");
    if (host) options.instance = display_key(*host, std::to_string(options.default_port));
  }
  if (command->has("{/alias}") && options.alias.empty()) std::swap(options.alias, options.instance);
  const std::string list = options.instance;
  const auto listed = words_of(list, ", \t\r\n");
  if (!needs_instance || listed.size() < 2) return run_once(*command, options, warn);
  std::string output;
  for (const auto instance : listed) {
    options.instance = instance;
    const auto result = run_once(*command, options, warn);
    if (!result) return Failure{result.error().message, output + result.error().output, result.error().speaker};
    output += *result;
  }
  return output;
}

}  // namespace orchestrator::client
