// The steps are shown while the leader takes them; those that ended too quickly for that come with its answer.
#include "client/drain.hpp"

#include <array>
#include <boost/json/serialize.hpp>
#include <set>

#include "client/progress.hpp"
#include "orchestrator/detail/text.hpp"

namespace orchestrator::client {
namespace {

enum class Direction { drain, undrain, retire };

// In the order of the enumerators.
constexpr std::array drain_results{" can be stopped\n", " is in service\n", " is retired\n"};

ControlResult<DrainReport> await_drain(const Invocation& in, Direction direction, const Warn& show,
                                       const std::string& id) {
  using std::chrono::seconds;
  const Options& options = in.options;
  DrainOptions wanted;
  wanted.dry_run = options.dry_run;
  wanted.force = options.force;
  wanted.accept_data_loss = options.accept_data_loss;
  for (const auto name : words_of(options.allow, ", ")) wanted.allow.emplace_back(name);
  wanted.owner = options.owner;
  wanted.duration = in.duration_or(wanted.duration);
  wanted.timeout = std::max(seconds(1), std::chrono::floor<seconds>(options.recovery_timeout));
  const Progress progress(options, show);
  wanted.tag = progress.tag();
  if (!options.dry_run) wanted.id = id;
  const bool drains = direction == Direction::drain;
  if (const auto& site = options.data_center; !site.empty()) {
    return blocking(drains ? in.api->drain_data_center(site, wanted) : in.api->undrain_data_center(site, wanted));
  }
  std::vector<topology::InstanceKey> servers;
  for (const auto name : words_of(options.instance, ", \t\r\n")) servers.push_back(in.server(name));
  if (direction == Direction::retire) return blocking(in.api->retire_servers(servers, wanted));
  return blocking(drains ? in.api->drain(servers, wanted) : in.api->undrain(servers, wanted));
}

Failure drain_failure(const ApiSession& api, const ControlError& error) {
  const char* const advice =
      error.is_outcome_unknown() ? "; the finished steps remain, and the command can be repeated" : "";
  return Failure{.message = api.failure_of(error).message + advice,
                 .may_be_unknown_name = error.code == ControlErrc::not_found};
}

std::string drain_lines(const Invocation& in, Direction direction) {
  const Options& options = in.options;
  const bool shows_steps = in.warn && !options.dry_run;
  std::set<std::string> shown;
  const Warn show = [&](const std::string& line) {
    const auto text = line.substr(line.find(": ") + 2);  // without the name of the step
    if (shows_steps) in.warn(*shown.insert(text).first);
  };
  const auto report = call_with_id([&](const std::string& id) { return await_drain(in, direction, show, id); });
  const auto steps = report ? report->steps : report.error().steps;
  const auto warnings = report ? report->warnings : report.error().warnings;
  std::string planned;
  for (const auto& step : steps) {
    planned += "would " + escaped(step) + "\n";
    if (shows_steps && !shown.contains(escaped(step))) in.warn(escaped(step));
  }
  for (const auto& warning : warnings) {
    if (in.warn) in.warn(escaped(warning));
  }
  if (!report) throw Stop{drain_failure(in.api, report.error())};
  boost::json::array names;
  std::string lines;
  for (const auto& server : report->servers) {
    names.emplace_back(key_text(server));
    lines += key_text(server) + drain_results.at(static_cast<std::size_t>(direction));
  }
  if (options.json) {
    const boost::json::array taken(steps.begin(), steps.end());
    return serialize(boost::json::object{{"Servers", names}, {"Steps", taken}, {"IsDryRun", options.dry_run}}) + "\n";
  }
  return !options.dry_run ? lines : planned.empty() ? "There is nothing to do\n" : planned;
}

}  // namespace

std::string drain_servers(const Invocation& in) {
  return drain_lines(in, Direction::drain);
}

std::string undrain_servers(const Invocation& in) {
  return drain_lines(in, Direction::undrain);
}

std::string retire_servers(const Invocation& in) {
  return drain_lines(in, Direction::retire);
}

}  // namespace orchestrator::client
