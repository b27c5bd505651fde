// Turns a printed remedy into a command, and judges its result.
#include "remedies.hpp"

#include <algorithm>
#include <format>
#include <ranges>
#include <regex>
#include <stdexcept>

#include "installation.hpp"

namespace deployments {

using namespace std::chrono_literals;

namespace {

// The nodes get this long to solve a problem by themselves, and to show the effect of a command.
constexpr auto reaction_time = 10s;
constexpr auto longest_without_remedy = 50s;

struct Step {
  enum class Kind { command, statements, option };

  Kind kind;
  std::string text;
  std::string server{};  // of the statements or the option; empty for the master

  [[nodiscard]] std::string id() const { return server + text; }
};

std::vector<std::smatch> matches_of(const std::string& text, const std::regex& pattern) {
  return {std::sregex_iterator(text.begin(), text.end(), pattern), std::sregex_iterator()};
}

// What the operator could do about a problem, in the order of preference.
std::vector<Step> steps_of(const Problem& problem, bool may_accept_loss) {
  static const std::regex printed("orchestrator-client [a-z][^;,]*");
  // These only show something, or give up a server or a guarantee.
  static const std::regex no_remedy(
      "explain|status|readiness|topology|audit|forget|disable-semi-sync-master|ack-lost-protection|unpair-sites|--"
      "force|--allow "
      "second");
  static const std::regex mentioned("use (undrain|start-replica|set-read-only|accept-data|rejoin)(?! on one)");
  static const std::regex quoted_statements(R"re((?:on (db\d):3306)?; run "([^"]+)" there)re");
  static const std::regex grant(R"(^[^"]*?(GRANT [^;]* TO [^ ;]+))");
  static const std::regex variables("^(SET GLOBAL .*), and the same in its option file$");
  static const std::regex option_line(R"(^add (\S+) to its option file$)");

  using enum Step::Kind;
  const auto& remedy = problem.remedy;
  std::vector<Step> steps;
  if (problem.level == "notice" && !remedy.contains("use undrain")) return steps;
  for (const auto& match : matches_of(remedy, printed)) {
    const auto text = match.str();
    // A rebuild destroys only rows that the master lacks, which the judge counts as lost anyway.
    const bool accepts_loss = text.contains("--accept-data-loss") && !text.contains(" rebuild ");
    if (!std::regex_search(text, no_remedy) && (may_accept_loss || !accepts_loss)) steps.push_back({command, text});
  }
  for (const auto& match : matches_of(remedy, mentioned)) {
    steps.push_back({command, std::format("orchestrator-client {} {}:3306{}", match.str(1), problem.server,
                                          match.str(1) == "accept-data" ? " -r compared" : "")});
  }
  for (const auto& match : matches_of(remedy, quoted_statements))
    steps.push_back({statements, match[2], match[1].matched ? match.str(1) : problem.server});
  for (const auto& match : matches_of(remedy, grant)) steps.push_back({statements, match[1]});
  for (const auto& match : matches_of(remedy, option_line)) steps.push_back({option, match[1], problem.server});
  for (const auto& match : matches_of(remedy, variables)) steps.push_back({statements, match[1], problem.server});
  if (remedy == "run ALTER EVENT … DISABLE ON SLAVE there, with sql_log_bin = 0")
    steps.push_back(
        {statements, "SET sql_log_bin = 0; ALTER DEFINER = app EVENT shop.tick DISABLE ON SLAVE", problem.server});
  return steps;
}

class Attendance {
 public:
  explicit Attendance(Scene& scene) : scene_(scene), deployment_(scene.deployment) {}

  bool run() {
    std::vector<Status> statuses;
    bool is_healthy = false;
    const auto has_ended = [&] {
      statuses = scene_.judge.observe();
      const bool is_quiet = std::ranges::all_of(statuses, [](const Status& each) {
        return each.exit_status == 0 && !each.text.contains("use undrain") && !each.text.contains(" unknown ");
      });
      is_healthy = is_quiet && is_whole();
      for (std::size_t number = 0; number < statuses.size() && !is_healthy; ++number) {
        if (attend_to(deployment_.sites.at(number), statuses.at(number))) break;
      }
      return is_healthy || Clock::now() > latest_action_ + longest_without_remedy;
    };
    if (within(6min, has_ended) && is_healthy) return true;
    give_up(statuses);
    return false;
  }

 private:
  bool is_whole() const {
    return within(0s, [this] { return deployment_.is_whole(); });
  }

  // Runs at most one step, because each changes what is left to do.
  bool attend_to(const Site& site, const Status& status) {
    if (status.text.contains(" rebuilding\n")) latest_action_ = Clock::now();
    for (const auto& problem : status.problems) {
      const auto steps = steps_of(problem, scene_.may_accept_loss);
      const auto step = std::ranges::find_if(steps, [this](const Step& each) { return !failed_.contains(each.id()); });
      if (step == steps.end()) continue;
      const bool is_routine = step->kind != Step::Kind::command || step->text.contains("ack-cluster-recoveries");
      const auto since = printed_since_.try_emplace(step->id(), Clock::now()).first->second;
      if (Clock::now() < since + (is_routine && !runs_.contains(step->id()) ? 0s : reaction_time)) continue;
      if (!is_routine && problem.level != "notice" && !scene_.has_cause_for_doubt && is_whole())
        scene_.report.add(Finding::false_alarm, "all servers replicate, and status says: " + status.summary());
      say(problem.text + "\n  -> " + problem.remedy);
      take(site, *step, problem);
      printed_since_.clear();
      latest_action_ = Clock::now();
      return true;
    }
    return false;
  }

  void take(const Site& site, const Step& step, const Problem& problem) {
    const auto id = step.id();
    if (step.text.contains(" accept-data ")) {
      if (!scene_.judge.has_equal_tables(deployment_.server(problem.server))) {
        failed_.insert(id);
        return;
      }
      if (!scene_.has_cause_for_doubt && is_whole())
        scene_.report.add(Finding::false_alarm, "doubt about equal rows: " + problem.text);
    }
    try {
      if (runs_.contains(id) && runs_.at(id) == 2) throw Refusal(step.text + " is printed again after two runs");
      carry_out(site, step);
      ++runs_[id];
      // What was refused may be possible now.
      std::erase_if(failed_, [this](const std::string& each) { return !runs_.contains(each); });
    } catch (const std::runtime_error& error) {
      failed_.insert(id);
      // The operator has not corrected the cause, and only tried.
      if (!problem.remedy.starts_with("correct ")) scene_.report.add(Finding::useless_advice, error.what());
    }
  }

  void carry_out(const Site& site, const Step& step) const {
    if (step.kind == Step::Kind::command) {
      demand(site, step.text);
      return;
    }
    const auto& server = step.server.empty() ? deployment_.master() : deployment_.server(step.server);
    if (step.kind == Step::Kind::option) {
      // The warning lasts until the server has started with the line.
      server.add_options(step.text);
      restart_drained(site, server);
    } else {
      server.sql_anyway(step.text | std::views::split(';') | std::ranges::to<std::vector<std::string>>());
    }
  }

  void give_up(const std::vector<Status>& statuses) const {
    std::string summary;
    for (const auto& status : statuses) {
      say(status.text);
      if (status.exit_status != 0) summary += status.summary();
    }
    // The guides of the Go configuration prepare no rebuild, so the operator would now restore a backup by hand.
    if (!deployment_.choices.runs_setup() && summary.contains("rebuild would be refused")) return;
    if (is_whole() && !scene_.has_cause_for_doubt) {
      scene_.report.add(Finding::false_alarm, "all servers replicate, and status says: " + summary);
    } else {
      scene_.report.add(Finding::useless_advice,
                        "no remedy helps: " + (summary.empty() ? "status exits with 0" : summary));
    }
  }

  Scene& scene_;
  Deployment& deployment_;
  Clock::time_point latest_action_ = Clock::now();
  std::map<std::string, Clock::time_point> printed_since_;
  std::map<std::string, int> runs_;  // that have succeeded
  std::set<std::string> failed_;
};

}  // namespace

bool follow_status(Scene& scene) {
  const bool is_healthy = Attendance(scene).run();
  if (is_healthy) scene.has_cause_for_doubt = scene.may_accept_loss = false;
  return is_healthy;
}

}  // namespace deployments
