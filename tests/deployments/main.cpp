// Runs the life of one drawn deployment; see README.md.
#include <unistd.h>

#include <boost/program_options.hpp>
#include <format>
#include <iostream>
#include <print>
#include <ranges>
#include <stdexcept>

#include "life.hpp"
#include "sandbox/temporary_directory.hpp"
#include "skip.hpp"

namespace {

using namespace deployments;
namespace options = boost::program_options;
namespace fs = std::filesystem;

struct Arguments {
  Seed seed = 1;
  std::size_t rounds = 5;
  std::vector<std::string> with;
  std::vector<std::string> play;
  std::string logs;
  bool describes = false;
  bool covers = false;
};

void keep_logs(const fs::path& hosts, const fs::path& target) {
  for (const auto& host : fs::directory_iterator(hosts)) {
    if (!fs::exists(host.path() / "log")) continue;
    fs::create_directories(target / host.path().filename());
    fs::copy(host.path() / "log", target / host.path().filename(),
             fs::copy_options::recursive | fs::copy_options::overwrite_existing);
  }
}

bool run(const Arguments& arguments) {
  Choices choices(arguments.seed);
  for (const auto& value : arguments.with) choices.set(value);
  Random random(~arguments.seed);
  auto rounds = draw_rounds(choices, random, arguments.rounds);
  if (!arguments.play.empty())
    rounds = arguments.play | std::views::transform(parse_round) | std::ranges::to<std::vector>();

  const auto description = std::format("seed {}: {}", arguments.seed, choices.to_string());
  std::println(
      "{} | {}", description,
      rounds | std::views::transform(&Round::to_string) | std::views::join_with(' ') | std::ranges::to<std::string>());
  if (arguments.describes) return true;
  if (geteuid() != 0) support::skip_test("A private root cannot be made here: the hosts need several user ids");

  const sandbox::TemporaryDirectory directory;
  Report report(description, DEPLOYMENTS_FOLDER "/known_findings.txt");
  bool has_ended = false;
  try {
    Deployment deployment(choices, directory.path());
    Judge judge(deployment, report);
    Scene scene{deployment, judge, report, random};
    live(scene, rounds);
    has_ended = true;
  } catch (const std::exception& error) {
    std::println("ERROR {}: {}", description, error.what());
  }
  if (!arguments.logs.empty()) keep_logs(directory.path(), arguments.logs);
  return report.summarize() && has_ended;
}

}  // namespace

int main(int argc, char** argv) {
  Arguments arguments;
  options::options_description known("usage: deployment [options]");
  auto add = known.add_options();
  add("seed", options::value(&arguments.seed), "draws the deployment and its rounds; the default is 1");
  add("rounds", options::value(&arguments.rounds), "the number of rounds; the default is 5");
  add("with", options::value(&arguments.with)->multitoken(), "values that replace the drawn choices");
  add("play", options::value(&arguments.play)->multitoken(), "rounds that replace the drawn ones");
  add("logs", options::value(&arguments.logs), "a folder that gets the logs of the hosts");
  add("describe", options::bool_switch(&arguments.describes), "prints the deployment and its rounds, and runs nothing");
  add("cover", options::bool_switch(&arguments.covers), "prints seeds from --seed on that cover every pair of choices");
  try {
    options::variables_map values;
    options::store(options::command_line_parser(argc, argv).options(known).positional({}).run(), values);
    options::notify(values);
    if (!arguments.covers) return run(arguments) ? 0 : 1;
    for (const auto seed : covering_seeds(arguments.seed)) std::println("{}", seed);
    return 0;
  } catch (const std::logic_error& error) {
    std::cerr << error.what() << "\n" << known;
    return 2;
  }
}
