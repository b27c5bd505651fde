// Tests of the command line and the environment.
#include "client/options.hpp"

#include <sstream>

#include "catch.hpp"
#include "client/commands.hpp"

using namespace orchestrator::client;
using namespace std::chrono_literals;

namespace {

Options parsed(const std::vector<std::string>& arguments, const Variables& environment = {}) {
  auto options = parse_options(arguments, environment);
  if (!options) FAIL(options.error().message);
  return *std::move(options);
}

std::string problem(const std::vector<std::string>& arguments, const Variables& environment = {}) {
  const auto options = parse_options(arguments, environment);
  return options ? "none" : options.error().message;
}

}  // namespace

TEST_CASE("an option may be written in every way of its predecessors", "[client]") {
  for (const std::vector<std::string>& arguments :
       std::vector<std::vector<std::string>>{{"-c", "topology", "-a", "main"},
                                             {"-ctopology", "-amain"},
                                             {"-c=topology", "-a=main"},
                                             {"--command", "topology", "--alias", "main"},
                                             {"--command=topology", "--alias=main"},
                                             {"-command", "topology", "-alias", "main"},
                                             {"-command=topology", "-alias=main"},
                                             {"-comm", "topology", "--al=main", "--"}}) {
    CAPTURE(arguments);
    const Options options = parsed(arguments);
    CHECK(options.command == "topology");
    CHECK(options.alias == "main");
  }
}

TEST_CASE("defaults hold where nothing is given", "[client]") {
  const Options options = parsed({});
  CHECK(options.api == "http://localhost:3000");
  CHECK(options.default_port == 3306);
  CHECK(options.timeout == 30s);
  CHECK(options.verifies_certificate);
  CHECK_FALSE(options.help);
}

TEST_CASE("every option of the legacy client is accepted", "[client]") {
  for (const char* letter : {"c", "i", "d", "s", "a", "o", "r", "u", "R", "t", "l", "H", "U", "P", "q", "n", "S"}) {
    CHECK(problem({std::string("-") + letter, "7"}) == "none");
  }
  for (const char* name : {"command", "alias", "owner", "reason", "duration", "promotion-rule", "tag", "pool",
                           "hostname", "api", "path", "query", "binlog", "seconds"}) {
    CHECK(problem({std::string("-") + name, "7"}) == "none");
    CHECK(problem({std::string("--") + name + "=7"}) == "none");
  }
  CHECK(parsed({"-D", "3307"}).default_port == 3307);
  CHECK(parsed({"-h"}).help);
  CHECK(parsed({"--help"}).help);
  CHECK(parsed({"-help"}).help);
}

TEST_CASE("the environment gives defaults and the command line wins", "[client]") {
  const Variables environment{{"ORCHESTRATOR_API", "http://a:1 http://b:2"},
                              {"ORCHESTRATOR_INSTANCE", "db1:3306"},
                              {"ORCHESTRATOR_AUTH_USER", "dba"},
                              {"ORCHESTRATOR_AUTH_PASSWORD", "s3cret"},
                              {"ORCHESTRATOR_AUTH_USER_HEADER", "X-User: dba"},
                              {"ORCHESTRATOR_CA_FILE", "/ca.pem"},
                              {"ORCHESTRATOR_TIMEOUT", "2.5"},
                              {"ORCHESTRATOR_INSECURE", "1"}};
  const Options options = parsed({"-c", "instance"}, environment);
  CHECK(options.api == "http://a:1 http://b:2");
  CHECK(options.instance == "db1:3306");
  CHECK(options.user == "dba");
  CHECK(options.password == "s3cret");
  CHECK(options.header == "X-User: dba");
  CHECK(options.ca_file == "/ca.pem");
  CHECK(options.timeout == 2500ms);
  CHECK_FALSE(options.verifies_certificate);
  const Options overridden =
      parsed({"-U", "http://c:3", "-i", "db2", "-b", "me:pass:word", "-e", "Y:z", "--timeout=1"}, environment);
  CHECK(overridden.api == "http://c:3");
  CHECK(overridden.instance == "db2");
  CHECK(overridden.user == "me");
  CHECK(overridden.password == "pass:word");
  CHECK(overridden.header == "Y:z");
  CHECK(overridden.timeout == 1s);
}

TEST_CASE("what is around a name is no part of it, but a reason is taken as it is", "[client]") {
  const Options options =
      parsed({"-c", "topology ", "-i", " db1:3306\n", "-a", "main,", "-l", "web\r\n", "-r", " why ", "-u", "1h "});
  CHECK(options.command == "topology");
  CHECK(options.instance == "db1:3306");
  CHECK(options.alias == "main");
  CHECK(options.pool == "web");
  CHECK(options.reason == " why ");
  CHECK(options.duration == "1h");
  CHECK(parsed({}, {{"ORCHESTRATOR_INSTANCE", "db1\n"}}).instance == "db1");
}

TEST_CASE("a recovery is waited for longer, unless a timeout is given", "[client]") {
  CHECK(parsed({}).recovery_timeout == 600s);
  CHECK(parsed({"--timeout", "5"}).recovery_timeout == 5s);
  CHECK(parsed({}, {{"ORCHESTRATOR_TIMEOUT", "7"}}).recovery_timeout == 7s);
}

TEST_CASE("a recovery can be tried, and may lose data only when that is said", "[client]") {
  CHECK_FALSE(parsed({"-c", "recover"}).dry_run);
  CHECK_FALSE(parsed({"-c", "recover"}).accept_data_loss);
  for (const char* option : {"--dry-run", "-dry-run", "--dry"}) CHECK(parsed({option}).dry_run);
  CHECK(parsed({"--accept-data-loss"}).accept_data_loss);
  CHECK(problem({"--dry-run=false"}) == "Option --dry-run takes no value");
  CHECK(parsed({"-d", "db2"}).destination == "db2");
  CHECK_THAT(problem({"--expected-master", ""}), Catch::Contains("expected host[:port]"));
}

TEST_CASE("-s is -d, and a shortened name keeps its meaning beside newer options", "[client]") {
  CHECK(parsed({"-s", "db2"}).destination == "db2");
  CHECK(problem({"-s", "db2", "-d", "db3"}) == "Options -d and -s name different servers; give only one");
  CHECK(problem({"-S", "-1"}) == "Invalid value of -S: expected a whole number");
  CHECK(parsed({"--pro", "prefer"}).promotion_rule == "prefer");
  CHECK(parsed({"--prog"}).progress);
}

// If a new option makes this fail, list the ambiguous abbreviations in the row of the older option.
TEST_CASE("every released abbreviation is still accepted", "[client]") {
  std::istringstream shortest(
      "comm inst des si al patt ow re du pr ta po ho fi ke st qu bi se proc ch ex na ro cl ui kill- dr ac fo all"
      " str prog def ap au hea to ti ca ce key- inse hel ve comp ma");
  for (std::string abbreviation; shortest >> abbreviation;) {
    CHECK_THAT(problem({"--" + abbreviation}), !Catch::StartsWith("Unknown option"));
  }
  CHECK(parsed({"--pr", "prefer"}).promotion_rule == "prefer");
  CHECK(parsed({"--al", "a"}).alias == "a");
  CHECK(parsed({"--ke", "k"}).key == "k");
  CHECK(parsed({"--st", "s"}).store == "s");
  CHECK(problem({"--b", "u:p"}) == "Unknown option '--b'. See orchestrator-client help options.");
}

TEST_CASE("a value may be empty or look like an option, and the last one wins", "[client]") {
  for (const std::string value : {"", "-i", "--help", "--", "-=x", "--tag="}) {
    CHECK(parsed({"-r", "first", "-r", value}).reason == value);
    CHECK(parsed({"-r", "first", "--reason=" + value}).reason == value);
  }
  CHECK(parsed({"-in"}).instance == "n");  // ambiguous as a long name
}

TEST_CASE("an empty variable is no value", "[client]") {
  CHECK(parsed({}, {{"ORCHESTRATOR_API", ""}}).api == "http://localhost:3000");
  CHECK(parsed({}, {{"ORCHESTRATOR_INSECURE", "0"}}).verifies_certificate);
}

TEST_CASE("arguments that may hold a password are pointed out", "[client]") {
  CHECK(parsed({"-b", "u:p"}).secret_arguments == std::vector<std::size_t>{1});
  CHECK(parsed({"-c", "clusters", "--auth=u:p"}).secret_arguments == std::vector<std::size_t>{2});
  CHECK(parsed({"-bu:p", "-e", "X:y"}).secret_arguments == std::vector<std::size_t>{0, 2});
  CHECK(parsed({"-U", "http://u:p@orc"}).secret_arguments == std::vector<std::size_t>{1});
  CHECK(parsed({"-U", "http://orc", "-c", "clusters"}).secret_arguments.empty());
}

TEST_CASE("a wrong option names the nearest one", "[client]") {
  CHECK(problem({"--alais", "x"}) == "Unknown option '--alais'. Did you mean '--alias'?");
  CHECK(problem({"-patern=x"}) == "Unknown option '-patern'. Did you mean '--pattern'?");
  CHECK(problem({"-z"}) == "Unknown option '-z'. See orchestrator-client help options.");
  CHECK(problem({"--pa", "x"}) == "Unknown option '--pa'. Did you mean '--path'?");
}

TEST_CASE("a wrong value is refused without being repeated", "[client]") {
  CHECK(problem({"-i"}) == "Option -i needs a value: HOST[:PORT]");
  CHECK(problem({"--help=x"}) == "Option --help takes no value");
  CHECK(problem({"-D", "0"}) == "Invalid value of -D: expected a port from 1 to 65535");
  CHECK(problem({"-b", "secret"}) == "Invalid value of -b: expected user:password");
  CHECK(problem({"--aut", ":secret"}) == "Invalid value of --aut: expected user:password");
  CHECK(problem({"--autj=u:secret"}) == "Unknown option '--autj'. Did you mean '--auth'?");
  for (const char* header : {"secret", ":secret", "a b:secret", "X:secret\r\nY: z"}) {
    CHECK(problem({"-e", header}) == "Invalid value of -e: expected one header line, Name:value");
  }
  for (const char* timeout : {"", "0", "-1", "x", "1m", "nan", "inf", "1e9"}) {
    CHECK(problem({"--timeout", timeout}) == "Invalid value of --timeout: expected seconds, for example 5 or 0.5");
  }
  CHECK(problem({}, {{"ORCHESTRATOR_TIMEOUT", "soon"}}) ==
        "Invalid value of ORCHESTRATOR_TIMEOUT: expected seconds, for example 5 or 0.5");
}

TEST_CASE("a command and its arguments may be given as words", "[client]") {
  const auto short_form = [](const std::vector<std::string>& words, const Variables& environment = {}) {
    const auto options = parse_options(words, environment).value();
    return request_path(find_command(options.command).value(), options).value();
  };
  CHECK(short_form({"topology", "shop"}) == "topology/shop");
  CHECK(short_form({"-b", "user:secret", "status"}) == "failover-readiness");
  CHECK(short_form({"relocate", "db3", "db2:3307"}, {{"ORCHESTRATOR_INSTANCE", "db9"}}) ==
        "relocate/db3/3306/db2/3307?report=true");
  CHECK(short_form({"relocate", "-i", "db3", "db2"}) == "relocate/db3/3306/db2/3306?report=true");
  CHECK(short_form({"switchover", "shop", "db2", "--dry-run"}) ==
        "graceful-master-takeover-auto/shop/db2/3306?report=true&dry-run=true");
  CHECK(short_form({"set-cluster-alias", "db1:3306", "a b"}) == "set-cluster-alias/db1:3306?alias=a%20b");
  CHECK(short_form({"audit", "db1"}) == "audit/instance/db1/3306");
  CHECK(parse_options(std::vector<std::string>{"drain", "db1", "db2:3307"}, {}).value().instance == "db1,db2:3307");
  CHECK_THAT(problem({"failover", "shop"}), Catch::Contains("Use switchover if the master works"));
}

TEST_CASE("a word that has no place is refused without being repeated", "[client]") {
  const std::string message =
      " is not expected. Give a command and its arguments, as in: orchestrator-client topology shop; after -c "
      "COMMAND, give only options";
  CHECK(problem({"-b", "user:", "secret"}) == "Argument 3" + message);
  CHECK(problem({"topology", "-b", "user:", "secret"}) == "Argument 4" + message);
  CHECK(problem({"topology", "shop", "x"}) == "Argument 3" + message);
  CHECK(problem({"status", ""}) == "Argument 2" + message);
  CHECK(problem({"-"}) == "Argument 1" + message);
  CHECK(problem({""}) == "Argument 1" + message);
  CHECK(problem({"-c", "clusters", "--", "x"}) == "Argument 3" + message);
}
