// The steps are shown while the leader takes them; those that ended too quickly for that come with its answer.
#include "client/drain.hpp"

#include <boost/json/serialize.hpp>
#include <set>

#include "client/answer.hpp"
#include "client/api_session.hpp"
#include "client/connection.hpp"
#include "client/json_access.hpp"
#include "client/progress.hpp"

namespace orchestrator::client {
namespace {

HttpAnswer await_drain(const Options& options, const std::string& path, const Warn& show) {
  using namespace std::chrono_literals;
  auto http = value_or_stop(make_http_client(options));
  // The leader gives up first, so that it can say what it has waited for.
  const auto timeout = std::max(1s, std::chrono::floor<std::chrono::seconds>(options.recovery_timeout));
  const LeaderSearch search{HttpClient::Clock::now() + timeout + 3s, WithoutLeader::fail};
  std::optional<Progress> progress;
  const auto [leader, outcome] =
      value_or_stop(ask_leader(http, value_or_stop(parse_endpoints(options.api)), search, [&](const Endpoint& node) {
        return HttpRequest{node, path + "&timeout=" + std::to_string(timeout.count()) +
                                     "s&tag=" + progress.emplace(options, node, show).tag()};
      }));
  if (const auto* failure = std::get_if<HttpFailure>(&outcome)) {
    throw Stop{cannot_access(leader, failure->reason + "; the finished steps remain, and the command can be repeated")};
  }
  const auto& answer = std::get<HttpAnswer>(outcome);
  if (answer.status == 404) {
    throw Stop{cannot_access(
        leader, "it has no such route; while a node of release 0.4 leads, use the client of that release")};
  }
  return answer;
}

}  // namespace

std::string ask_to_drain(const Options& options, const std::string& path, const std::string& outcome,
                         const Warn& warn) {
  std::set<std::string> shown;
  const Warn show = [&](const std::string& line) {
    const auto text = line.substr(line.find(": ") + 2);  // without the name of the step
    if (warn && !options.dry_run) warn(*shown.insert(text).first);
  };
  const auto answer = await_drain(options, path, show);
  const auto envelope = json_of(answer);
  const auto report = member_or_null(envelope, "Details");
  std::string planned;
  for (const auto& step : list_of(member_or_null(report, "Steps"))) {
    planned += "would " + text_of(step) + "\n";
    if (warn && !options.dry_run && !shown.contains(text_of(step))) warn(text_of(step));
  }
  for (const auto& warning : list_of(member_or_null(report, "Warnings"))) {
    if (warn) warn(text_of(warning));
  }
  if (const auto checked = render({"", "", Effect::reads, "", Output::nothing, "", ""}, {}, answer); !checked) {
    throw Stop{Failure{checked.error().message}};
  }
  boost::json::array names;
  std::string lines;
  for (const auto& server : list_of(member(report, "Servers"))) {
    names.emplace_back(key_text(server));
    lines += key_text(server) + " " + outcome + "\n";
  }
  if (options.json) {
    return serialize(boost::json::object{
               {"Servers", names}, {"Steps", member(report, "Steps")}, {"IsDryRun", options.dry_run}}) +
           "\n";
  }
  return !options.dry_run ? lines : planned.empty() ? "There is nothing to do\n" : planned;
}

}  // namespace orchestrator::client
