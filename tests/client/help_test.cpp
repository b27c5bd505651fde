// Help fits a terminal, and leads to every command.
#include "client/help.hpp"

#include <algorithm>

#include "catch.hpp"
#include "client/arguments.hpp"
#include "client/option_check.hpp"
#include "orchestrator/detail/text.hpp"

using namespace orchestrator::client;

namespace {

void check_width(const std::string& text) {
  for (const auto line : orchestrator::split(text, '\n')) {
    CAPTURE(line);
    CHECK((line.size() <= 80 || line.starts_with("  orchestrator-client ")));  // an example is pasted as one line
  }
}

void check_screen(const std::string& text) {
  CAPTURE(text);
  CHECK(std::ranges::count(text, '\n') <= 24);
  check_width(text);
}

}  // namespace

TEST_CASE("the overview and the help of each command fit one screen", "[client]") {
  check_screen(help_text());
  for (const Command& command : commands()) check_screen(help_text(command));
}

TEST_CASE("the topics list every command, and hide none", "[client]") {
  for (const auto topic : help_topics()) {
    CHECK_FALSE(find_command(topic).has_value());
    check_width(help_about(topic).value());
  }
  for (const Command& command : commands()) {
    CHECK_THAT(help_about(command.section).value(), Catch::Contains("\n  " + synopsis_of(command)));
  }
  CHECK(help_about("scrpits").error().message == "Unknown topic 'scrpits'. Did you mean 'scripts'?");
}

TEST_CASE("a command uses each option that its help lists", "[client]") {
  for (const Command& command : commands()) {
    for (const Argument& argument : arguments_of(command)) {
      std::vector<std::string> words{"--" + std::string(argument.option)};
      if (!find_option(argument.option)->value.empty()) words.emplace_back("1");
      CAPTURE(command.name, words);
      CHECK(check_options(command, parse_options(words, {}).value()).value().warnings.empty());
    }
  }
}
