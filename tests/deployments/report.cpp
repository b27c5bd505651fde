// The format of the log, of a finding, and of the file of known findings.
#include "report.hpp"

#include <algorithm>
#include <array>
#include <cstdio>
#include <format>
#include <fstream>
#include <print>
#include <regex>
#include <utility>

#include "sandbox/sql.hpp"
#include "wait_until.hpp"

namespace deployments {
namespace {

const char* name_of(Finding kind) {
  constexpr std::array names{"lost row", "wrong rows",  "second writer",  "false claim", "needless stop",
                             "silence",  "false alarm", "useless advice", "harm"};
  return names.at(std::to_underlying(kind));
}

}  // namespace

void say(const std::string& text) {
  std::println("{:%T} {}", std::chrono::floor<std::chrono::milliseconds>(Clock::now()), text);
  std::fflush(stdout);
}

bool within(std::chrono::milliseconds limit, const std::function<bool()>& condition) {
  const auto holds = [&] {
    try {
      return condition();
    } catch (const sandbox::SqlError&) {
      return false;
    }
  };
  return support::wait_until(holds, limit, std::chrono::milliseconds(500));
}

// A comment gives the reason for the expressions that follow it.
Report::Report(std::string deployment, const std::filesystem::path& known_findings)
    : deployment_(std::move(deployment)) {
  std::ifstream file(known_findings);
  std::string reason;
  for (std::string line; std::getline(file, line);) {
    if (line.starts_with("# ")) {
      reason = line.substr(2);
    } else if (!line.empty()) {
      known_.push_back({reason, std::regex(line)});
    }
  }
}

void Report::begin_round(const std::string& round) {
  const std::scoped_lock lock(mutex_);
  if (round.empty()) return;
  rounds_ += " " + round;
  kinds_of_round_.clear();
  say("ROUND " + round);
}

void Report::add(Finding kind, const std::string& seen) {
  constexpr std::size_t longest = 900;
  const std::scoped_lock lock(mutex_);
  if (std::ranges::contains(kinds_of_round_, kind)) return;
  kinds_of_round_.push_back(kind);
  const auto text = std::regex_replace(seen.substr(0, longest), std::regex(R"(\s+)"), " ");
  findings_.push_back(std::format("{} | {} | {} | {}", name_of(kind), deployment_, rounds_, text));
  say(std::format("FOUND {}: {}", name_of(kind), text));
}

bool Report::summarize() const {
  const std::scoped_lock lock(mutex_);
  std::size_t unknown = 0;
  for (const auto& finding : findings_) {
    const auto known =
        std::ranges::find_if(known_, [&](const Known& each) { return std::regex_search(finding, each.pattern); });
    if (known == known_.end()) {
      std::println("NEW {}", finding);
      ++unknown;
    } else {
      std::println("KNOWN {}\n  because: {}", finding, known->reason);
    }
  }
  std::println("ran {} | {} | {} new and {} known findings", deployment_, rounds_, unknown, findings_.size() - unknown);
  return unknown == 0;
}

}  // namespace deployments
