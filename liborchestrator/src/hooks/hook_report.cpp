// Puts results into words.
#include "hooks/hook_report.hpp"

#include <fmt/format.h>

#include <algorithm>
#include <string_view>

#include "topology/text.hpp"

namespace orchestrator {
namespace {

constexpr std::size_t longest_output = 500;  // bytes of it in a line of text

// ssh ends its messages with CR LF, and a progress meter with CR alone.
constexpr std::string_view line_ends = "\r\n";

std::string joined_lines(std::string_view output) {
  std::string text;
  while (!output.empty()) {
    const auto line = output.substr(0, output.find_first_of(line_ends));
    if (!line.empty()) text.append(text.empty() ? "" : " | ").append(topology::log_text(line));
    output.remove_prefix(std::min(line.size() + 1, output.size()));
  }
  return text;
}

std::string end_of_output(const HookResult& result) {
  std::string_view output = result.output;
  output = output.substr(0, output.find_last_not_of(line_ends) + 1);
  if (output.empty()) return {};
  auto left_out = result.output_left_out;
  if (output.size() > longest_output) {
    left_out += output.size() - longest_output;
    output.remove_prefix(output.size() - longest_output);
  }
  const auto text = joined_lines(output);
  return left_out == 0 ? ": " + text : fmt::format(": ({} bytes left out) {}", left_out, text);
}

}  // namespace

bool HookResult::succeeded() const {
  return ending == HookEnding::in_background || (ending == HookEnding::exited && exit_status == 0);
}

std::string HookResult::to_string() const {
  const auto seconds = std::chrono::duration<double>(duration).count();
  switch (ending) {
    case HookEnding::exited:
      return fmt::format("exit status {} after {:.3f} s{}", exit_status, seconds, end_of_output(*this));
    case HookEnding::signalled:
      return fmt::format("ended by signal {} after {:.3f} s{}", signal, seconds, end_of_output(*this));
    case HookEnding::timed_out:
      return fmt::format("stopped at its time limit, after {:.3f} s{}", seconds, end_of_output(*this));
    case HookEnding::cancelled:
      return fmt::format("stopped with the server, after {:.3f} s{}", seconds, end_of_output(*this));
    case HookEnding::not_started:
      return topology::log_text(problem);
    case HookEnding::in_background:
      return problem.empty() ? "started in the background" : topology::log_text(problem);
  }
  return {};
}

bool HookReport::succeeded() const {
  return first_failure().empty();
}

std::string HookReport::first_failure() const {
  for (std::size_t at = 0; at < results.size(); ++at) {
    if (!results[at].succeeded()) return fmt::format("{} {}: {}", list, at + 1, results[at].to_string());
  }
  return {};
}

}  // namespace orchestrator
