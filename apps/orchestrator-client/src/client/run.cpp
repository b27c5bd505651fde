// The steps of one command: check its options, resolve its names, call the leader.
#include "client/run.hpp"

#include <algorithm>

#include "client/arguments.hpp"
#include "client/call.hpp"
#include "client/completion.hpp"
#include "client/help.hpp"
#include "client/json_access.hpp"
#include "client/json_output.hpp"
#include "client/names.hpp"
#include "client/option_check.hpp"
#include "client/reference.hpp"
#include "orchestrator/detail/user_name.hpp"

namespace orchestrator::client {
namespace {

std::string example_if_incomplete(const Command& command, const Options& options) {
  const bool needs_instance = command.has("{instance}") || (command.has("{cluster}") && options.alias.empty());
  const bool is_incomplete =
      (needs_instance && options.instance.empty()) || (command.has("{destination}") && options.destination.empty());
  return is_incomplete && options.dialect == Dialect::client ? "; example: " + example_line(command) : "";
}

Result<std::string> run_command(const Command& command, Options options, const Warn& warn) {
  const auto checked = check_options(command, options);
  if (options.owner.empty()) options.owner = user_name();
  if (command.output == Output::overview && options.is_instance_default) options.instance.clear();
  if (const auto path = request_path(command, options); !path) {
    return Failure{path.error().message + example_if_incomplete(command, options)};
  }
  if (!checked) return checked.error();
  if (warn) std::ranges::for_each(checked->warnings, warn);
  if (options.is_short_form) options = with_names_resolved(command, options, warn);
  if (checked->needs_membership_check) {
    if (auto failure = check_membership(command, options)) return *std::move(failure);
  }
  const Command resolved = find_command(options.command).value();
  const auto result = call(resolved, options, warn);
  return options.is_short_form ? with_unknown_name_reported(resolved, options, result) : result;
}

Result<std::string> dispatch(const Options& options, const Warn& warn) try {
  if (!options.completion.empty()) return completion_script(options.completion);
  if (options.manual) return manual_page(ORCHESTRATOR_VERSION);
  if (options.version) return std::string(ORCHESTRATOR_VERSION) + "\n";
  const auto command = find_command(options.command);
  if (command && command->output == Output::help) {
    // Scripts look for commands in the output of -c help.
    const auto text = help_about(options.is_short_form ? options.help_topic : "all");
    return text && options.json ? lines_as_json(*text) : text;
  }
  if (options.help) return command ? help_text(*command) : help_text();
  if (!command) return command.error();
  return run_command(*command, options, warn);
} catch (const Stop& stop) {
  return stop.failure;
}

}  // namespace

Result<std::string> run(const Options& options, const Warn& warn) {
  auto result = dispatch(options, warn);
  if (!result && options.json) return with_json_output(result.error());
  return result;
}

}  // namespace orchestrator::client
