// The command line of the simulator.
#include <fmt/format.h>
#include <fmt/ranges.h>

#include <algorithm>
#include <boost/program_options.hpp>
#include <deque>
#include <fstream>
#include <iostream>
#include <span>
#include <thread>

#include "run.hpp"
#include "world/text.hpp"

namespace orchestrator::simulation {
namespace {

constexpr auto finding_names =
    std::to_array<std::string_view>({"lost-commit",       "unrecorded-writer", "unrecorded-holder",
                                     "unproved-failover", "unrevoked-writer",  "no-lease",
                                     "no-semi-sync",      "false-lossless",    "needless-wait",
                                     "not-healed",        "no-next-failover",  "ignored-hold",
                                     "needless-failover", "extra-writer",      "diverged-replica",
                                     "not-published",     "false-status",      "false-yes",
                                     "false-no",          "not-simulated",     "crash",
                                     "reader-ahead",      "writable-standby",  "not-promoted",
                                     "two-writing-sites"});

// A documented limit, a justified wait, or a true claim.
bool is_only_counted(std::string_view finding) {
  return has(finding, ":");
}

struct Options {
  std::string replayed;
  std::string file;
  std::string only;
  std::string feature;
  std::int64_t first = 1;
  std::int64_t count = 1000;
  std::int64_t every = 1;
  std::int64_t jobs = 2 * std::int64_t{std::max(1U, std::thread::hardware_concurrency())};
  bool shrinks = false;
  bool draws_bursts = false;
  bool prints_hashes = false;

  [[nodiscard]] Schedule schedule_of(std::uint32_t seed) const {
    return with_feature(draws_bursts ? random_burst(seed) : random_schedule(seed), feature);
  }

  [[nodiscard]] bool counts(const std::string& finding) const {
    return only.empty() ? !is_only_counted(finding) : std::ranges::count(split(only, ','), finding) > 0;
  }
};

Schedule shrunk(const Schedule& schedule, const std::string& finding) {
  return shrink(schedule, [&](const Schedule& each) { return run(each).findings.contains(finding); });
}

bool replay(const Options& options) {
  const auto& text = options.replayed;
  const bool is_seed = text.find_first_not_of("0123456789") == std::string::npos;
  auto schedule = is_seed ? options.schedule_of(parse_schedule("seed=" + text).seed) : parse_schedule(text);
  const auto is_counted = [&](const auto& finding) { return options.counts(finding.first); };
  if (options.shrinks) {
    const auto findings = run(schedule).findings;
    if (const auto first = std::ranges::find_if(findings, is_counted); first != findings.end())
      schedule = shrunk(schedule, first->first);
  }
  const auto outcome = run(schedule, Timeline::printed);
  fmt::print("\n{}\n", to_string(schedule));
  for (const auto& [name, details] : outcome.findings) fmt::print("{}: {}\n", name, details);
  if (outcome.findings.empty()) fmt::print("all invariants hold\n");
  return std::ranges::none_of(outcome.findings, is_counted);
}

bool search(const Options& options) {
  const auto begun = std::chrono::steady_clock::now();
  std::map<std::string, std::size_t> counts;
  std::size_t failed = 0;
  const auto schedule_at = [&](std::int64_t at) {
    return options.schedule_of(static_cast<std::uint32_t>(options.first + at));
  };
  std::deque<ChildRun> running;
  for (std::int64_t done = 0; done < options.count; ++done) {
    if (done > 0 && done % 500 == 0) fmt::print("{} of {} schedules; {} have failed\n", done, options.count, failed);
    while (std::ssize(running) < std::min(options.jobs, options.count - done))
      running.emplace_back(schedule_at(done + std::ssize(running)), Timeline::hidden);
    const auto schedule = schedule_at(done);
    const auto outcome = running.front().outcome();
    running.pop_front();
    if (options.prints_hashes) fmt::print("{} of seed {}\n", outcome.trace_hash, schedule.seed);
    bool has_failed = false;
    for (const auto& [name, details] : outcome.findings) {
      ++counts[name];
      if (!options.counts(name)) continue;
      has_failed = true;
      fmt::print("seed {}: {}: {}\n", schedule.seed, name, details);
      if (options.shrinks) fmt::print("  {}\n", to_string(shrunk(schedule, name)));
    }
    failed += has_failed ? 1 : 0;
  }
  for (const auto& [name, count] : counts) fmt::print("{:7} {}\n", count, name);
  fmt::print("ran {} schedules in {} s; {} failed\n", options.count,
             (std::chrono::steady_clock::now() - begun) / std::chrono::seconds(1), failed);
  return failed == 0;
}

// One line of the file in one mode.
struct ListedRun {
  Schedule schedule;
  std::string_view findings;
};

// The findings follow "=>": "NAME …" holds in every mode, and "| MODE…: NAME …" replaces that in those modes.
std::string_view findings_in(std::string_view line, std::string_view mode) {
  const auto listed = after(line, "=>");
  for (const auto part : split(after(listed, "|"), '|')) {
    if (has(part.substr(0, part.find(':')), mode)) return after(part, ":");
  }
  return listed.substr(0, listed.find('|'));
}

// Only "wait" promises anything to a reader or to a second site.
std::vector<ListedRun> runs_of(std::string_view line) {
  const auto schedule = parse_schedule(line.substr(0, line.find("=>")));
  std::vector<ListedRun> runs{{schedule, findings_in(line, "wait")}};
  const bool needs_wait = schedule.world.has_reader || schedule.world.has_two_sites;
  for (const auto mode : std::span(modes).subspan(needs_wait ? modes.size() : 1))
    runs.push_back({in_mode(schedule, mode), findings_in(line, mode)});
  return runs;
}

// Waits, true claims, and the losses that only "wait" prevents need not be listed.
std::vector<std::string_view> findings_to_list(const Outcome& outcome, const ListedRun& listed,
                                               const Options& options) {
  std::vector<std::string_view> found;
  for (const auto& [name, details] : outcome.findings) {
    if (options.counts(name) || (name.starts_with("exception:") && name != "exception:durability-lose") ||
        has(listed.findings, name))
      found.emplace_back(name);
  }
  return found;
}

// The first run is made twice, to check that runs are repeatable.
bool check_file(const Options& options) {
  std::ifstream file(options.file);
  std::deque<std::string> lines;
  std::vector<ListedRun> runs;
  std::int64_t seen = 0;
  for (std::string line; std::getline(file, line);) {
    std::erase(line, '\r');
    if (line.empty() || line.starts_with('#')) continue;
    for (auto& each : runs_of(lines.emplace_back(line))) {
      if (seen++ % options.every == 0) runs.push_back(std::move(each));
    }
  }
  if (runs.empty()) throw std::invalid_argument("cannot read any schedule from " + options.file);
  std::size_t wrong = 0;
  std::deque<ChildRun> running;
  for (std::size_t done = 0; done < runs.size(); ++done) {
    while (std::ssize(running) < options.jobs && done + running.size() < runs.size())
      running.emplace_back(runs[done + running.size()].schedule, Timeline::hidden);
    const auto& listed = runs[done];
    const auto outcome = running.front().outcome();
    running.pop_front();
    if (options.prints_hashes) fmt::print("{} of {}\n", outcome.trace_hash, to_string(listed.schedule));
    auto found = findings_to_list(outcome, listed, options);
    if (done == 0 && run(listed.schedule).trace_hash != outcome.trace_hash)
      found.emplace_back("another timeline in a second run");
    if (!std::ranges::is_permutation(found, split(listed.findings, ' '))) {
      fmt::print("{}\n  found instead: {}\n", to_string(listed.schedule),
                 found.empty() ? "nothing" : fmt::format("{}", fmt::join(found, " ")));
      ++wrong;
    }
  }
  fmt::print("made {} runs; {} did not end as listed\n", runs.size(), wrong);
  return wrong == 0;
}

int run_program(int count, char** arguments) {
  namespace po = boost::program_options;
  Options options;
  po::options_description known(
      "usage: ./dev simulate [OPTION…] [SEED|'SCHEDULE']\n\n"
      "Runs the real supervisor against simulated servers under random faults, or prints the timeline of one run.\n"
      "The exit status is 1 if an invariant is violated. See docs/develop/simulator.md.\n\nOptions",
      110);
  auto add = known.add_options();
  add("first", po::value(&options.first)->value_name("SEED"), "the first seed of the search (1)");
  add("count", po::value(&options.count)->value_name("N"), "how many schedules to run (1000)");
  add("jobs", po::value(&options.jobs)->value_name("N"), "how many to run at a time (two for each processor)");
  add("only", po::value(&options.only)->value_name("NAME,..."), "only these findings are failures");
  add("bursts", po::bool_switch(&options.draws_bursts), "crowd the faults into one operation or recovery");
  add("with", po::value(&options.feature)->value_name("OPTION"),
      "give each random schedule a reader, a standby, two sites or one mode");
  add("shrink", po::bool_switch(&options.shrinks), "simplify each failing schedule");
  add("check", po::value(&options.file)->value_name("FILE"),
      "compare each schedule of a file with its listed findings");
  add("every", po::value(&options.every)->value_name("N"), "make only each Nth run of the file (1)");
  add("hashes", po::bool_switch(&options.prints_hashes), "print a hash of each timeline, to compare two builds");
  add("replay", po::value(&options.replayed)->value_name("SEED|SCHEDULE"), "print the timeline of one run");
  add("help,h", "print this text");
  po::variables_map given;
  po::store(po::command_line_parser(count, arguments)
                .options(known)
                .positional(po::positional_options_description().add("replay", 1))
                .run(),
            given);
  po::notify(given);
  if (given.contains("help")) {
    std::cout << known;
    return 0;
  }
  if (options.first < 0 || options.count < 1 || options.jobs < 1 || options.every < 1)
    throw std::invalid_argument("--first, --count, --jobs and --every need positive numbers");
  for (const auto name : split(options.only, ',')) {
    if (std::ranges::count(finding_names, name) == 0 && !is_only_counted(name)) {
      throw std::invalid_argument(fmt::format("'{}' is not one of {}", name, fmt::join(finding_names, ", ")));
    }
  }
  const auto mode = !options.file.empty() ? check_file : !options.replayed.empty() ? replay : search;
  return mode(options) ? 0 : 1;
}

}  // namespace
}  // namespace orchestrator::simulation

int main(int count, char** arguments) {
  try {
    return orchestrator::simulation::run_program(count, arguments);
  } catch (const std::exception& error) {
    fmt::print(stderr, "simulate: {}; see ./dev simulate --help\n", error.what());
    return 2;
  }
}
