// The entry point of orchestrator-client: process arguments, environment and streams around run().
#include <unistd.h>

#include <algorithm>
#include <array>
#include <cerrno>
#include <csignal>
#include <cstdio>
#include <cstdlib>
#include <cstring>
#include <exception>
#include <fstream>
#include <iostream>
#include <iterator>
#include <span>
#include <string>
#include <thread>

#include "client/commands.hpp"
#include "client/completion.hpp"
#include "client/json_output.hpp"
#include "client/profile.hpp"
#include "client/run.hpp"
#include "client/shell_values.hpp"

namespace {

using namespace orchestrator::client;

constexpr const char* default_profile = "/etc/profile.d/orchestrator-client.sh";
constexpr std::size_t largest_profile = std::size_t{1} << 20U;
constexpr std::array variable_names{
    "ORCHESTRATOR_API",     "ORCHESTRATOR_INSTANCE",         "ORCHESTRATOR_AUTH_USER", "ORCHESTRATOR_AUTH_PASSWORD",
    "ORCHESTRATOR_CA_FILE", "ORCHESTRATOR_AUTH_USER_HEADER", "ORCHESTRATOR_TIMEOUT",   "ORCHESTRATOR_INSECURE",
    "ORCHESTRATOR_TOKEN",   "ORCHESTRATOR_CERT_FILE",        "ORCHESTRATOR_KEY_FILE"};

void complain(const std::string& message) {
  std::fprintf(stderr, "orchestrator-client[%ld]: %s\n", static_cast<long>(getpid()), message.c_str());
}

// The environment, completed by the settings file.
Variables read_variables() {
  Variables variables;
  for (const char* name : variable_names) {
    if (const char* value = std::getenv(name)) variables.emplace(name, value);
  }
  const char* chosen = std::getenv("ORCHESTRATOR_CLIENT_PROFILE");
  const std::string path = chosen != nullptr ? chosen : default_profile;
  std::ifstream file(path, std::ios::binary);
  if (!file) return variables;
  std::string text(largest_profile + 1, '\0');
  text.resize(static_cast<std::size_t>(file.read(text.data(), std::ssize(text)).gcount()));
  if (text.size() > largest_profile) {
    complain(path + " is larger than " + std::to_string(largest_profile) + " bytes; ignored");
    return variables;
  }
  Profile profile = parse_profile(text, values_of_this_machine());
  if (!profile.error.empty()) complain(path + " is ignored: " + profile.error);
  for (const auto& [name, place] : profile.not_taken) {
    if (!variables.contains(name)) complain(path + ", " + place + ": " + name + " needs a shell to be read; ignored");
  }
  variables.merge(profile.variables);  // keeps what is there
  return variables;
}

// Takes a secret out of the process list.
void overwrite(char* argument) {
  std::memset(argument, '\0', std::strlen(argument));
}

// False when the result could not be written completely, a full disk or a closed pipe.
bool print(const std::string& text) {
  if (std::fwrite(text.data(), 1, text.size(), stdout) == text.size() && std::fflush(stdout) == 0) return true;
  // Who closed the pipe has seen enough; a message would be noise.
  if (errno != EPIPE) complain(std::string("Cannot write the result: ") + std::strerror(errno));
  return false;
}

int report(const Failure& failure) {
  if (failure.speaker == Speaker::client) {
    complain(failure.message);
  } else if (!failure.message.empty()) {
    std::fprintf(stderr, "%s\n", failure.message.c_str());
  }
  if (!failure.is_output_json || isatty(STDOUT_FILENO) == 0) print(failure.output);
  return failure.exit_status;
}

// Ends only when its output is gone. A terminal shows the latest result alone.
int watch(const Options& options) {
  for (std::chrono::steady_clock::time_point next;; std::this_thread::sleep_until(next)) {
    next = std::chrono::steady_clock::now() + std::chrono::seconds(2);
    const auto output = run(options);
    const std::string problem =
        output || options.json || output.error().message.empty() ? "" : output.error().message + "\n";
    if (!print((options.is_terminal ? "\x1b[H\x1b[2J" : "") + (output ? *output : output.error().output) + problem +
               "\n")) {
      return EXIT_FAILURE;
    }
  }
}

// For a command line that cannot be parsed.
bool asks_for_json(std::span<const std::string> words) {
  return std::ranges::any_of(words, [](const std::string& word) { return word == "--json" || word == "-json"; });
}

bool can_be_watched(const Options& options) {
  const auto command = find_command(options.command);
  return command && !options.help && command->effect == Effect::reads && request_path(*command, options);
}

}  // namespace

int main(int count, char* arguments[]) try {
  std::signal(SIGPIPE, SIG_IGN);
  const std::vector<std::string> words(arguments + (count > 0 ? 1 : 0), arguments + count);
  const auto variables = read_variables();
  auto options = parse_options(words, variables);
  if (!options) return report(asks_for_json(words) ? with_json_output(options.error()) : options.error());
  if (options->completion == "words") {
    const std::string typed(std::istreambuf_iterator<char>(std::cin), {});
    return print(complete_words(typed, variables)) ? EXIT_SUCCESS : EXIT_FAILURE;
  }
  for (const std::size_t secret : options->secret_arguments) overwrite(arguments[secret + 1]);
  if (isatty(STDERR_FILENO) != 0) options->progress = true;
  options->is_terminal = isatty(STDOUT_FILENO) != 0;
  if (options->watch && can_be_watched(*options)) return watch(*options);
  const auto output = run(*options, complain);
  if (!output) return report(output.error());
  return print(*output) ? EXIT_SUCCESS : EXIT_FAILURE;
} catch (const std::exception& problem) {
  complain(problem.what());
  return EXIT_FAILURE;
}
