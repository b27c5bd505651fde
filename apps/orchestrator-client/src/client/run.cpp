// The way of one command: options, leader, request, answer.
#include "client/run.hpp"

#include <algorithm>
#include <thread>

#include "client/answer.hpp"
#include "client/commands.hpp"
#include "client/endpoint.hpp"
#include "client/help.hpp"
#include "client/http.hpp"
#include "client/leader.hpp"
#include "client/shell_values.hpp"

namespace orchestrator::client {
namespace {

constexpr std::chrono::milliseconds connect_limit{5000};
constexpr std::chrono::milliseconds connect_limit_of_many{300};

Failure cannot_access(const Endpoint& endpoint, const std::string& reason) {
  return Failure{"Cannot access orchestrator at " + display(endpoint) + ": " + reason};
}

// It can be accessed, but answers as if there were no such path.
Failure no_such_path(const Endpoint& endpoint, std::string_view path) {
  return Failure{"orchestrator at " + display(endpoint) + " has no '" + std::string(path.substr(0, path.find('?'))) +
                 "' (404 Not Found): its release lacks that, or the URL is not that of its API"};
}

Failure explain(const Command& command, const Endpoint& endpoint, const HttpFailure& failure) {
  const bool unknown = command.effect != Effect::reads && failure.delivery == Delivery::maybe_sent;
  return cannot_access(endpoint, failure.reason + (unknown ? "; whether the server did it is unknown" : ""));
}

// The server changed nothing, because its group has no leader at the moment.
bool says_ask_again(const HttpOutcome& outcome) {
  const auto* answer = std::get_if<HttpAnswer>(&outcome);
  return answer != nullptr && answer->status == 503;
}

// It went away after it was found to lead, or to know who does.
bool is_not_reached(const HttpOutcome& outcome) {
  const auto* failure = std::get_if<HttpFailure>(&outcome);
  return failure != nullptr && failure->delivery == Delivery::not_sent && failure->may_pass;
}

}  // namespace

Result<std::string> run(const Options& options, const std::function<void(const std::string&)>& warn) {
  if (!options.completion.empty()) return completion_script(options.completion);
  if (options.manual) return manual_page(ORCHESTRATOR_VERSION);
  if (options.version) return std::string(ORCHESTRATOR_VERSION) + "\n";
  if (options.help) return help_text();
  const auto command = find_command(options.command);
  if (!command) return command.error();
  if (command->output == Output::help) return help_text();
  Options complete = options;
  if (complete.owner.empty()) complete.owner = user_name();
  const auto path = request_path(*command, complete);
  if (!path) return path.error();
  const auto endpoints = parse_endpoints(options.api);
  if (!endpoints) return endpoints.error();

  const auto start = HttpClient::Clock::now();
  const bool takes_long = command->effect == Effect::recovers || command->output == Output::backup;
  const auto deadline = start + (takes_long ? options.recovery_timeout : options.timeout);
  auto http =
      HttpClient::create({options.user, options.password, options.header}, options.certificate_check, options.ca_file);
  if (!http) return http.error();
  const auto give_up = std::min(deadline, start + election_limit);
  for (;;) {
    const auto leader = find_leader(*http, *endpoints, deadline);
    if (!leader) return leader.error();
    if (command->output == Output::api_url) return display(*leader) + "\n";

    // Where there are others, one that goes away is not waited for.
    const std::chrono::milliseconds patience = endpoints->size() > 1 ? connect_limit_of_many : connect_limit;
    const HttpOutcome outcome = http->get(HttpRequest{*leader, *path}, HttpClient::Clock::now() + patience, deadline);
    const auto next = HttpClient::Clock::now() + election_pause;
    const bool again = says_ask_again(outcome) || (endpoints->size() > 1 && is_not_reached(outcome));
    if (again && next < give_up) {
      std::this_thread::sleep_until(next);
      continue;
    }
    if (const auto* failure = std::get_if<HttpFailure>(&outcome)) return explain(*command, *leader, *failure);
    const auto& answer = std::get<HttpAnswer>(outcome);
    auto result = render(*command, options, answer);
    if (const auto warning = warning_in(*command, answer); result && warn && !warning.empty()) warn(warning);
    if (command->output == Output::backup && answer.status == 200) return result;  // the file failed, not the server
    if (result || result.error().speaker == Speaker::server) return result;
    return answer.status == 404 ? no_such_path(*leader, *path) : cannot_access(*leader, result.error().message);
  }
}

}  // namespace orchestrator::client
