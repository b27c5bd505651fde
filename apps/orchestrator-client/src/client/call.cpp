// Chooses between a call of Control and the legacy route.
#include "client/call.hpp"

#include <algorithm>
#include <array>
#include <boost/json/serialize.hpp>
#include <optional>

#include "client/answer.hpp"
#include "client/api_session.hpp"
#include "client/instance_argument.hpp"
#include "client/json_output.hpp"
#include "client/overview.hpp"
#include "client/progress.hpp"
#include "client/typed_commands.hpp"
#include "orchestrator/client.hpp"

namespace orchestrator::client {
namespace {

// It can be accessed, but answers as if there were no such path.
Failure no_such_path(const std::string& node, std::string_view path) {
  return Failure{"orchestrator at " + node + " has no '" + std::string(path.substr(0, path.find('?'))) +
                 "' (404 Not Found): its release lacks that, or the URL is not that of its API"};
}

bool has_ended_with_errors(const HttpAnswer& answer) {
  const auto envelope = json_of(answer);
  return envelope.is_object() && member_or_null(envelope, "HasErrors") == true;
}

// Prints the same as without --strict.
Failure with_strict_status(const Result<std::string>& result) {
  auto failure = result ? Failure{"", *result, Speaker::server} : result.error();
  failure.exit_status = status_with_errors;
  return failure;
}

// The others make their result of a part of the server's answer, or without one.
bool prints_whole_answer(Output output) {
  constexpr std::array others{Output::api_url,          Output::backup,
                              Output::status,           Output::keys_matching,
                              Output::keys_lost,        Output::keys_broken,
                              Output::keys_replicating, Output::key_if_replicating,
                              Output::key_if_stopped,   Output::most_frequent_field,
                              Output::overview,         Output::drained,
                              Output::undrained,        Output::steps,
                              Output::operations};
  return std::ranges::count(others, output) == 0;
}

// The server's JSON in place of the text, with the same exit status.
Result<std::string> as_json(const Result<std::string>& result, const HttpAnswer& answer) {
  std::string text = boost::json::serialize(json_of(answer)) + "\n";
  if (result) return text;
  Failure failure = result.error();
  if (failure.speaker == Speaker::server) failure.output = std::move(text);
  failure.is_output_json = false;
  return failure;
}

std::chrono::milliseconds time_limit(const Command& command, const Options& options) {
  if ((command.name == "rebuild" || command.name == "follow-operation") && !options.is_timeout_given)
    return default_rebuild_timeout;
  // The leader gives up first, so that it can say what it has waited for.
  if (command.output == Output::drained || command.output == Output::undrained) {
    return options.recovery_timeout + std::chrono::seconds(3);
  }
  const bool takes_long =
      command.effect == Effect::recovers || command.output == Output::backup || command.output == Output::report;
  return takes_long ? options.recovery_timeout : options.timeout;
}

WithoutLeader fallback_of(const Command& command) {
  if (command.output == Output::api_url) return WithoutLeader::fail;
  return command.output == Output::group || command.output == Output::overview ? WithoutLeader::any_node
                                                                               : WithoutLeader::denying_node;
}

// Nothing if the legacy route is needed. Its answer is also what --json has always printed.
std::optional<Result<std::string>> call_control(const Command& command, const Options& options, const Warn& warn) {
  const auto typed = find_typed_command(command.name);
  const bool has_legacy_form = prints_whole_answer(command.output);
  if (typed == nullptr || (options.json && has_legacy_form)) return std::nullopt;
  std::optional<ApiSession> api;
  try {
    const auto lines =
        typed({api.emplace(options, time_limit(command, options), fallback_of(command)), command, options, warn});
    return options.json && (command.output == Output::backup || command.output == Output::steps) ? lines_as_json(lines)
                                                                                                 : lines;
  } catch (const Stop& stop) {
    if (has_legacy_form && api && api->needs_legacy_route()) return std::nullopt;
    Failure failure = stop.failure;
    if (command.output == Output::overview && failure.output.empty()) failure.exit_status = status_is_unknown;
    return failure;
  }
}

Result<std::string> send(const Command& command, const Options& options, const std::string& path,
                         const Warn& warn) try {
  ApiSession api(options, time_limit(command, options), fallback_of(command));
  if (command.output == Output::api_url) return api.wait(api->leader()) + "\n";
  std::optional<Progress> progress;
  if (options.progress && warn && !options.dry_run && command.output == Output::report &&
      command.effect != Effect::reads) {
    progress.emplace(options, warn);
  }
  const auto tagged = progress ? path + "&tag=" + progress->tag() : path;
  const bool has_id = command.operation != nullptr && command.effect != Effect::reads && !options.dry_run;
  const auto answer = api.get(has_id ? tagged + "&id=" + new_request_id() : tagged, command.effect);
  progress.reset();
  auto result = render(command, options, answer);
  if (options.json && prints_whole_answer(command.output)) result = as_json(result, answer);
  if (warn) std::ranges::for_each(notes_in(command, options, answer), warn);
  if (options.strict && has_ended_with_errors(answer)) return with_strict_status(result);
  if (result || result.error().speaker == Speaker::server) return result;
  return answer.status == 404 ? no_such_path(api.node(), path) : api.cannot_access(result.error().message);
} catch (const Stop& stop) {
  return stop.failure;
}

// The bracket at the end of the instance's line in the tree.
Result<std::string> status_of(std::string_view key, const Options& options) {
  const auto tree = ask_about("topology", key, options);
  if (!tree) return tree.error();
  for (std::size_t start = 0, end = 0; (end = tree->find('\n', start)) != std::string::npos; start = end + 1) {
    const std::string line = " " + tree->substr(start, end - start);
    const auto bracket = line.rfind(" [");
    if (line.find(" " + std::string(key) + " ") < bracket && bracket != std::string::npos) {
      return line.substr(bracket + 1) + "\n";
    }
  }
  return Failure{std::string(key) + " is not in the tree of its cluster"};
}

// Scripts read the drawing in the legacy answer, so the servers are added to that.
std::string tree_as_json(const std::string& answer, const Options& options) {
  ApiSession api(options, options.timeout, WithoutLeader::denying_node);
  const auto servers = blocking(api->topology(options.alias.empty() ? options.instance : options.alias));
  if (!servers && !api.needs_legacy_route()) throw Stop{api.failure_of(servers.error())};
  return servers ? with_servers(answer, *servers) : answer;
}

}  // namespace

Result<std::string> call(const Command& command, const Options& options, const Warn& warn) {
  const auto path = request_path(command, options);
  if (!path) return path.error();
  if (auto called = call_control(command, options, warn)) return *std::move(called);
  auto result = send(command, options, *path, warn);
  if (result && command.output == Output::status) result = status_of(trimmed(*result), options);
  if (!result || !options.json) return result;
  if (command.output == Output::details_text) return tree_as_json(*result, options);
  return prints_whole_answer(command.output) ? *result : lines_as_json(*result);
}

Result<std::string> ask_about(std::string_view command_name, std::string_view name, Options options,
                              const char* query) {
  options.alias = options.instance = name;
  options.json = false;
  const Command command = find_command(command_name).value();
  const auto path = request_path(command, options);
  return path ? send(command, options, *path + query, {}) : path.error();
}

}  // namespace orchestrator::client
