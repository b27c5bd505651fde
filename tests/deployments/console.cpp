// Parses the text that an operator sees, not the JSON.
#include "console.hpp"

#include <algorithm>
#include <format>
#include <fstream>
#include <ranges>
#include <regex>
#include <sstream>
#include <stdexcept>

namespace deployments {
namespace {

std::string at_console(const Site& site, const std::string& command) {
  return std::format("cd {} || exit; [[ ! -e client.env ]] || . ./client.env; {}", site.folder(), command);
}

e2e::ProgramRun shown(const std::string& place, const std::string& command, e2e::ProgramRun ran) {
  say(std::format("{}# {} -> {} after {}\n{}{}", place, command, ran.exit_status, ran.duration, ran.output,
                  ran.errors));
  return ran;
}

std::string output_of(const std::string& command, const e2e::ProgramRun& ran) {
  if (ran.exit_status != 0) throw Refusal(std::format("{} has failed: {}{}", command, ran.errors, ran.output));
  return ran.output;
}

}  // namespace

std::string from_guide(const std::string& page, const std::string& text,
                       const std::map<std::string, std::string>& names) {
  if (!(std::ostringstream() << std::ifstream(HOW_TO_PAGES "/" + page).rdbuf()).view().contains(text))
    throw std::logic_error(page + " does not have " + text);
  std::string result;
  for (std::string_view rest = text; !rest.empty();) {
    const auto name = std::ranges::find_if(names, [&](const auto& each) { return rest.starts_with(each.first); });
    result += name == names.end() ? rest.substr(0, 1) : name->second;
    rest.remove_prefix(name == names.end() ? 1 : name->first.size());
  }
  return result;
}

e2e::ProgramRun type(const Host& host, const std::string& command) {
  return shown(host.name(), command, host.try_run(command));
}

e2e::ProgramRun type(const Site& site, const std::string& command) {
  return shown(site.alias, command, site.console->try_run(at_console(site, command)));
}

std::string demand(const Host& host, const std::string& command) {
  return output_of(command, type(host, command));
}

std::string demand(const Site& site, const std::string& command) {
  static const std::regex override_option("--allow (?!second-writer)[a-z-]+");
  const auto ran = type(site, command);
  std::smatch option;
  if (ran.exit_status != 0 && std::regex_search(ran.errors, option, override_option) && !command.contains(option.str()))
    return demand(site, command + " " + option.str());
  return output_of(command, ran);
}

e2e::ProgramRun ask(const Site& site, const std::string& arguments) {
  return site.console->try_run(at_console(site, "exec orchestrator-client " + arguments), std::chrono::seconds(40));
}

Status read_status(const Site& site) {
  static const std::regex cluster_row(R"(^\w+ +(ok|notice|warning|critical) .* (yes|no \(lost host\))( |$))");
  static const std::regex server_row(R"(^(db\d):3306 .* (\S+) *$)");
  static const std::regex consequence(R"(^  also: (?:(\w+):3306: )?.*)");
  static const std::regex problem_line(R"(^(notice|warning|critical): (?:\S+: (\w+):3306: )?.*)");
  const auto ran = ask(site, "status " + site.alias);
  Status status;
  status.exit_status = ran.exit_status;
  status.text = ran.output + ran.errors;
  std::istringstream lines(ran.output);
  std::smatch match;
  for (std::string line; std::getline(lines, line);) {
    if (std::regex_search(line, match, cluster_row)) {
      status.promises_failover = true;
      status.excepts_lost_host = match[2] != "yes";
    } else if (std::regex_search(line, match, server_row)) {
      status.states[match[1]] = match[2];
    } else if (std::regex_search(line, match, problem_line)) {
      status.problems.push_back({match[1], match[2], line, ""});
    } else if (std::regex_search(line, match, consequence) && !status.problems.empty()) {
      status.problems.push_back({status.problems.back().level, match[1], line, ""});
    } else if (line.starts_with("  -> ") && !status.problems.empty()) {
      status.problems.back().remedy = line.substr(5);
    }
  }
  // The operator of a Go configuration keeps the default for a silent master, and knows its warning.
  const auto is_news = [](const Problem& each) {
    return each.level != "notice" && !each.text.contains("a silent master may still commit");
  };
  if (status.exit_status == 1 && !status.problems.empty() && std::ranges::none_of(status.problems, is_news))
    status.exit_status = 0;
  return status;
}

std::string Status::summary() const {
  std::string lines;
  for (const auto& problem : problems) {
    if (problem.level != "notice" && !problem.text.starts_with("  also: "))
      lines += problem.text + " -> " + problem.remedy + "\n";
  }
  return lines.empty() ? text : lines;
}

}  // namespace deployments
