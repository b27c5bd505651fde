// Prints what happens to a deployment, and collects the findings.
#pragma once

#include <chrono>
#include <filesystem>
#include <functional>
#include <mutex>
#include <regex>
#include <string>
#include <vector>

namespace deployments {

// The clock of the nodes' logs and verdicts.
using Clock = std::chrono::system_clock;

// Prints a line with the time. Thread-safe.
void say(const std::string& text);

// Returns whether the condition comes true in time. An SQL error counts as false.
[[nodiscard]] bool within(std::chrono::milliseconds limit, const std::function<bool()>& condition);

// README.md defines each kind.
enum class Finding {
  lost_row,
  wrong_rows,
  second_writer,
  false_claim,
  needless_stop,
  silence,
  false_alarm,
  useless_advice,
  harm
};

// A finding is one line: "KIND | DEPLOYMENT | ROUNDS | WHAT WAS SEEN". It is known if an expression in the file of
// known findings matches that line. Thread-safe.
class Report {
 public:
  Report(std::string deployment, const std::filesystem::path& known_findings);

  void begin_round(const std::string& round);
  // Records the first finding of each kind in a round.
  void add(Finding kind, const std::string& seen);
  // Prints all findings, and returns whether each of them is known.
  [[nodiscard]] bool summarize() const;

 private:
  struct Known {
    std::string reason;
    std::regex pattern;
  };

  std::string deployment_;
  std::vector<Known> known_;
  mutable std::mutex mutex_;
  std::string rounds_ = "start";
  std::vector<Finding> kinds_of_round_;
  std::vector<std::string> findings_;
};

}  // namespace deployments
