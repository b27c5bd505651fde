// The program orchestrator: reads the command line and the configuration, then serves.
#include <fmt/format.h>

#include <csignal>
#include <cstdio>
#include <exception>
#include <optional>
#include <string>
#include <string_view>
#include <vector>

#include "orchestrator/detail/user_name.hpp"
#include "orchestrator/doctor.hpp"
#include "orchestrator/local_node.hpp"
#include "server/client_command.hpp"
#include "server/command_line.hpp"
#include "server/manual.hpp"
#include "server/server.hpp"
#include "setup/command.hpp"

namespace {

using namespace orchestrator;

void say(std::FILE* stream, std::string_view text) {
  std::fwrite(text.data(), 1, text.size(), stream);
  std::fflush(stream);
}

// Returns the exit status.
int fail(std::string_view reason) {
  say(stderr, fmt::format("orchestrator: {}\n", reason));
  return 1;
}

int print(std::string_view result) {
  say(stdout, result);
  return 0;
}

// Prints the diagnostics; nothing when one is an error.
std::optional<Settings> usable_settings(const std::string& config_file) {
  const auto settings = config_file.empty() ? Settings::load_default_files() : Settings::load(config_file);
  say(stderr, to_lines(settings ? settings->diagnostics() : settings.error().diagnostics));
  return settings ? std::optional(*settings) : std::nullopt;
}

int execute(const ServeCommand& command) {
  const ServeOptions options{.is_quiet = command.verbosity == Verbosity::quiet,
                             .discovers = command.discovery,
                             .is_private = command.is_private,
                             .log_format = command.log_format};
  return serve(command.config_file, options);
}

int execute(const CheckConfigurationCommand& command) {
  const auto check = check_configuration(command.config_file);
  say(stdout, check.report);
  return has_error(check.diagnostics) ? 1 : 0;
}

int print_findings(const doctor::Findings& findings) {
  say(stdout, doctor::report_of(findings));
  return doctor::is_well(findings) ? 0 : 1;
}

int execute(const DoctorCommand& command) {
  const auto settings = usable_settings(command.config_file);
  return settings ? print_findings(doctor::examine(*settings)) : 1;
}

int execute(const CheckStartCommand& command) {
  const auto settings = usable_settings(command.config_file);
  return settings ? print_findings(doctor::examine_start(*settings)) : 1;
}

int execute(const ReloadCommand& command) {
  const auto done = reload_running_node(command.config_file);
  return done ? 0 : fail(done.error().message);
}

int execute(const AccessTokenCommand& command) {
  const auto node = LocalNode::find(command.config_file);
  if (!node) {
    say(stderr, to_lines(node.error().diagnostics));
    return 1;
  }
  const auto token = node->create_access_token(command.owner.empty() ? user_name() : command.owner);
  return token ? print(*token + "\n") : fail(token.error().message);
}

int print_founding(std::string_view verb, const NodeResult<std::string>& report) {
  return report ? print(*report) : fail(fmt::format("cannot {}: {}", verb, report.error().message));
}

int execute(const RestoreCommand& command) {
  const auto settings = usable_settings(command.config_file);
  return settings ? print_founding("restore", restore_backup(*settings, command.backup_file)) : 1;
}

int execute(const RefoundCommand& command) {
  const auto settings = usable_settings(command.config_file);
  return settings ? print_founding("refound", refound_group(*settings)) : 1;
}

int execute(const SetupCommand& command) {
  const auto done = setup::run(command.arguments, [](const std::string& text) { say(stdout, text); });
  return done ? 0 : fail(done.error().context);
}

int execute(const AddReplicaCommand& command) {
  const auto done = setup::add_replica(command.arguments, [](const std::string& text) { say(stdout, text); });
  return done ? 0 : fail(done.error().context);
}

int execute(const ClientCommand& command) {
  return run_client_command(command);
}

int execute(const DumpConfigurationCommand& command) {
  const auto settings = usable_settings(command.config_file);
  return settings ? print(settings->dump()) : 1;
}

int execute(const VersionCommand&) {
  return print(program_version() + "\n");
}

int execute(const HelpCommand&) {
  return print(usage_text());
}

int execute(const CompletionCommand& command) {
  if (command.shell != "bash") {
    return fail(fmt::format("there is no completion for {}; there is one for bash", command.shell));
  }
  return print(completion_script(command_names()));
}

int execute(const ManualCommand& command) {
  const auto page = manual_page(command.page, program_version());
  if (!page) {
    return fail("there is no manual page " + command.page + "; there are orchestrator and orchestrator.conf.json");
  }
  return print(*page);
}

int execute(const UsageError& error) {
  return fail(error.message);
}

}  // namespace

int main(int argc, char* argv[]) {
  std::signal(SIGPIPE, SIG_IGN);  // a reader that goes away must not end a node or a setup halfway
  const std::vector<std::string_view> arguments(argv + 1, argv + argc);
  try {
    return std::visit([](const auto& command) { return execute(command); }, parse_command_line(arguments));
  } catch (const std::exception& error) {
    return fail(error.what());
  }
}
