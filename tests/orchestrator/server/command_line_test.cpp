// Tests of the server's command line.
#include "server/command_line.hpp"

#include <string>
#include <vector>

#include "catch.hpp"

using namespace orchestrator;

namespace {

CommandLine parse(const std::vector<std::string_view>& arguments) {
  return parse_command_line(arguments);
}

std::string usage_error(const std::vector<std::string_view>& arguments) {
  const auto command = parse(arguments);
  const auto* error = std::get_if<UsageError>(&command);
  return error == nullptr ? "no error" : error->message;
}

}  // namespace

TEST_CASE("http serves with the search path and normal verbosity") {
  const auto command = parse({"http"});
  const auto& serve = std::get<ServeCommand>(command);
  CHECK(serve.config_file.empty());
  CHECK(serve.verbosity == Verbosity::normal);
  CHECK(serve.discovery);
}

TEST_CASE("the format of the log is text or json, or what the configuration says") {
  CHECK_FALSE(std::get<ServeCommand>(parse({"http"})).log_format);
  CHECK(std::get<ServeCommand>(parse({"-log-format", "json", "http"})).log_format == LogFormat::json);
  CHECK(std::get<ServeCommand>(parse({"--log-format=text", "http"})).log_format == LogFormat::text);
  CHECK(usage_error({"-log-format", "xml", "http"}) == "-log-format takes text or json, not 'xml'");
  CHECK(usage_error({"-log-format"}) == "-log-format needs a value");
}

TEST_CASE("flags take one or two dashes and an equals sign or the next word") {
  for (const auto& arguments : std::vector<std::vector<std::string_view>>{{"-config", "a.json", "-debug", "http"},
                                                                          {"--config", "a.json", "--debug", "http"},
                                                                          {"-config=a.json", "-debug=true", "http"}}) {
    const auto command = parse(arguments);
    const auto& serve = std::get<ServeCommand>(command);
    CHECK(serve.config_file == "a.json");
    CHECK(serve.verbosity == Verbosity::debug);
  }
}

TEST_CASE("a switch can be turned off") {
  const auto command = parse({"-discovery=false", "-verbose=0", "http"});
  const auto& serve = std::get<ServeCommand>(command);
  CHECK_FALSE(serve.discovery);
  CHECK(serve.verbosity == Verbosity::normal);
}

TEST_CASE("no arguments, -help and help ask for help") {
  CHECK(std::holds_alternative<HelpCommand>(parse({})));
  CHECK(std::holds_alternative<HelpCommand>(parse({"--help"})));
  CHECK(std::holds_alternative<HelpCommand>(parse({"-h"})));
  CHECK(std::holds_alternative<HelpCommand>(parse({"help"})));
  CHECK(std::holds_alternative<HelpCommand>(parse({"help", "http"})));
}

TEST_CASE("check-config keeps the file") {
  const auto command = parse({"-config", "a.json", "check-config"});
  CHECK(std::get<CheckConfigurationCommand>(command).config_file == "a.json");
}

TEST_CASE("doctor keeps the file") {
  const auto command = parse({"-config", "a.json", "doctor"});
  CHECK(std::get<DoctorCommand>(command).config_file == "a.json");
}

TEST_CASE("restore takes one file, refound none, and neither has a dry run") {
  const auto command = parse({"-config", "a.json", "restore", "b"});
  CHECK(std::get<RestoreCommand>(command).config_file == "a.json");
  CHECK(std::get<RestoreCommand>(command).backup_file == "b");
  CHECK(std::holds_alternative<RefoundCommand>(parse({"refound"})));
  CHECK(std::holds_alternative<UsageError>(parse({"restore"})));
  CHECK(std::holds_alternative<UsageError>(parse({"restore", "b", "c"})));
  CHECK(std::holds_alternative<UsageError>(parse({"refound", "b"})));
  CHECK(std::holds_alternative<UsageError>(parse({"-noop", "refound"})));
}

TEST_CASE("flags that start scripts carry are accepted") {
  const auto command =
      parse({"-config", "a.json", "--grab-election", "-enable-database-update", "-ignore-raft-setup=true",
             "-skip-continuous-registration", "-stack", "-strict", "-noop=false", "http"});
  CHECK(std::get<ServeCommand>(command).config_file == "a.json");
  CHECK_THAT(usage_error({"-noop", "http"}),
             Catch::StartsWith("-noop does not exist here, and without it dead masters"));
  CHECK(usage_error({"-tag", "a", "http"}) == "-tag needs a command: orchestrator -c <command>");
}

TEST_CASE("mistakes are named") {
  CHECK(usage_error({"-confg", "x", "http"}) == "unknown flag -confg; orchestrator -help lists the flags");
  CHECK(usage_error({"-config"}) == "-config needs a value");
  CHECK(usage_error({"-debug=maybe", "http"}) == "-debug takes true or false, not 'maybe'");
  CHECK(usage_error({"htp"}) == "unknown word 'htp'; the server is started with: orchestrator http");
  CHECK(usage_error({"http", "now"}) == "unexpected 'now' after 'http'; flags come before the word");
  CHECK(usage_error({"-c", "recover", "-force=false"}) == "-force takes no value");
}

TEST_CASE("an access token is asked for with -c, as ever") {
  const auto command = parse({"-config", "a.json", "-c", "access-token", "-owner", "me"});
  CHECK(std::get<AccessTokenCommand>(command).config_file == "a.json");
  CHECK(std::get<AccessTokenCommand>(command).owner == "me");
  CHECK(std::holds_alternative<AccessTokenCommand>(parse({"cli", "-c", "access-token"})));
  CHECK(usage_error({"-c", "access-token", "http"}) == "unexpected 'http' with -c");
  CHECK(usage_error({"-owner", "me", "http"}) == "-owner needs a command: orchestrator -c <command>");
  CHECK(usage_error({"-c"}) == "-c needs a value");
}

TEST_CASE("the flags of a command become the client's options") {
  const auto command = parse({"-config=a.json", "-c", "relocate", "-i", "db2", "--s=db3", "-statement", "-x", "-noop",
                              "-force", "-debug", "cli"});
  const auto& client = std::get<ClientCommand>(command);
  CHECK(client.config_file == "a.json");
  CHECK(client.name == "relocate");
  CHECK(client.arguments == std::vector<std::string>{"-i", "db2", "-s", "db3", "-query", "-x", "-force", "-dry-run"});
  CHECK(std::get<ClientCommand>(parse({"help", "relocate"})).arguments == std::vector<std::string>{"-help"});
  CHECK(std::holds_alternative<DumpConfigurationCommand>(parse({"-c", "dump-config"})));
}

TEST_CASE("help, manual page and completion are asked for by flags, and help names every command and flag") {
  CHECK(std::get<CompletionCommand>(parse({"-completion", "bash"})).shell == "bash");
  CHECK(std::get<ManualCommand>(parse({"-manual=orchestrator"})).page == "orchestrator");
  const auto help = usage_text();
  for (const auto& command : describe_commands()) {
    CHECK_THAT(help, Catch::Contains("orchestrator " + std::string(command.usage) + "\n"));
    CHECK_THAT(help, Catch::Contains("\n  " + std::string(command.name) + " "));
  }
  CHECK(describe_flags().size() > 15);
  for (const auto& flag : describe_flags()) CHECK_THAT(help, Catch::Contains("-" + std::string(flag.name)));
  for (std::size_t start = 0, end = 0; end != std::string::npos; start = end + 1) {
    end = help.find('\n', start);
    CHECK(help.substr(start, end - start).size() <= 120);
  }
}

TEST_CASE("flags keep Go's spellings where Boost.Program_options has others") {
  const auto serve = [](const std::vector<std::string_view>& arguments) {
    return std::get<ServeCommand>(parse(arguments));
  };
  CHECK(serve({"-config", "-debug", "http"}).config_file == "-debug");
  CHECK(serve({"-config", "--", "http"}).config_file == "--");
  CHECK(serve({"-config=a", "http", "--config=b=c"}).config_file == "b=c");
  CHECK(serve({"-config=a", "--config=", "http"}).config_file.empty());
  CHECK(serve({"-config=a", "--", "http"}).config_file == "a");
  CHECK_FALSE(serve({"-discovery=f", "http"}).discovery);
  CHECK(usage_error({"-noop=", "http"}) == "-noop takes true or false, not ''");
  CHECK(serve({"-debug", "-quiet", "http"}).verbosity == Verbosity::quiet);
  CHECK(usage_error({"--conf=a", "http"}) == "unknown flag -conf; orchestrator -help lists the flags");
}
