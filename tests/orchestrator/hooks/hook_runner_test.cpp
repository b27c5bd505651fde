// Hook lists with real shells: order, refusals, time limits, and commands that misbehave.
#include "hooks/hook_runner.hpp"

#include <fcntl.h>
#include <signal.h>
#include <sys/stat.h>
#include <sys/wait.h>
#include <unistd.h>

#include <boost/asio/co_spawn.hpp>
#include <boost/asio/io_context.hpp>
#include <fstream>
#include <future>
#include <optional>

#include "catch.hpp"
#include "configuration/hook_check.hpp"
#include "temporary_directory.hpp"
#include "wait_until.hpp"

namespace orchestrator {
namespace {

namespace asio = boost::asio;
using std::chrono::milliseconds;
using std::chrono::seconds;

constexpr seconds long_enough{30};

class Hooks {
 public:
  explicit Hooks(HookRunnerOptions options = {}) {
    options.progress = [this](const std::string& uid, const std::string& line) { lines.push_back(uid + ": " + line); };
    runner.emplace(context.get_executor(), std::move(options));
  }

  void start(HookList list, HookValues values = {}) {
    report.reset();
    asio::co_spawn(context, runner->run(std::move(list), std::move(values)),
                   [this](const std::exception_ptr& error, HookReport done) {
                     if (error) std::rethrow_exception(error);
                     report = std::move(done);
                   });
  }
  // Runs the event loop until the condition is true.
  template <class Condition>
  bool run_until(Condition condition) {
    const auto turn = [&] {
      context.restart();
      context.run_for(milliseconds(5));
      return condition();
    };
    return support::wait_until(turn, long_enough, milliseconds(0));
  }
  HookReport run(HookList list, HookValues values = {}) {
    start(std::move(list), std::move(values));
    REQUIRE(run_until([&] { return report.has_value(); }));
    return *report;
  }
  HookResult run_one(std::string command, milliseconds time_limit = {}) {
    const auto done = run({.name = "L", .commands = {std::move(command)}, .time_limit = time_limit});
    REQUIRE(done.results.size() == 1);
    return done.results.front();
  }

  asio::io_context context;
  std::vector<std::string> lines;
  std::optional<HookRunner> runner;
  std::optional<HookReport> report;
};

// Where a command waits until the test lets it go on.
class Gate {
 public:
  explicit Gate(const std::filesystem::path& path) : path_(path.string()) {
    REQUIRE(::mkfifo(path_.c_str(), 0600) == 0);
  }
  [[nodiscard]] std::string wait() const { return "read x < " + path_; }
  void open() const { std::ofstream(path_) << "go\n"; }

 private:
  std::string path_;
};

std::string content_of(const std::filesystem::path& path) {
  std::ifstream file(path);
  return {std::istreambuf_iterator<char>(file), std::istreambuf_iterator<char>()};
}

bool is_gone(const std::string& pid) {
  std::ifstream status("/proc/" + pid + "/stat");
  std::string number;
  std::string name;
  std::string state;
  return !(status >> number >> name >> state) || state == "Z";
}

}  // namespace

TEST_CASE("Commands run in order, with values, arguments and the environment") {
  Hooks hooks;
  ::setenv("ORC_FAILED_HOST", "inherited", 1);
  ::setenv("TEST_INHERITED", "yes", 1);
  const auto report = hooks.run({.name = "PostFailoverProcesses",
                                 .commands = {"echo {failedHost}:{failedPort} $ORC_FAILED_HOST $TEST_INHERITED",
                                              "  echo \"$1-$2\" >&2  ", "echo {successorHost}${ORC_SUCCESSOR_HOST}"},
                                 .arguments = {"a b", "c"}},
                                {.recovery_uid = "u7", .failed = {"db1", 3306}});
  CHECK(report.succeeded());
  REQUIRE(report.results.size() == 3);
  CHECK(report.results[0].output == "db1:3306 db1 yes\n");
  CHECK(report.results[1].output == "a b-c\n");
  CHECK(report.results[2].output == "{successorHost}\n");
  REQUIRE(hooks.lines.size() == 6);
  CHECK(hooks.lines[2] == "u7: PostFailoverProcesses 2 of 3: running   echo \"$1-$2\" >&2  ");
  CHECK(hooks.lines[3].starts_with("u7: PostFailoverProcesses 2 of 3: exit status 0 after 0."));
  CHECK(hooks.lines[3].ends_with(" s: a b-c"));
}

TEST_CASE("The first failure ends a list that may refuse, and no other one") {
  Hooks hooks;
  HookList list{.name = "PreFailoverProcesses", .commands = {"true", "echo no; exit 3", "echo on"}};
  const auto tolerant = hooks.run(list);
  CHECK(tolerant.results.size() == 3);
  CHECK_FALSE(tolerant.succeeded());
  list.failure = HookFailure::ends_the_list;
  const auto refused = hooks.run(list);
  CHECK(refused.results.size() == 2);
  CHECK(refused.results.back().exit_status == 3);
  CHECK(refused.first_failure().starts_with("PreFailoverProcesses 2: exit status 3 after "));
}

TEST_CASE("A signal and a missing shell are failures with a reason") {
  Hooks hooks;
  const auto killed = hooks.run_one("kill -9 $$");
  CHECK(killed.ending == HookEnding::signalled);
  CHECK(killed.signal == SIGKILL);
  const auto report = hooks.run({.name = "L", .shell = "/nowhere/bash", .commands = {"true", "true &"}});
  CHECK(report.first_failure() == "L 1: cannot start /nowhere/bash: No such file or directory");
  CHECK(hooks.lines.back().ends_with("L 2 of 2: cannot start /nowhere/bash: No such file or directory"));
}

TEST_CASE("At its time limit a command ends with all that it started") {
  const test::TemporaryDirectory directory;
  const auto pids = directory.path() / "pids";
  const Gate never(directory.path() / "gate");
  Hooks hooks({.termination_grace = milliseconds(200)});
  const auto deaf = GENERATE(false, true);
  const auto result = hooks.run_one((deaf ? "trap '' TERM; " : "") + ("(" + never.wait() + ") & echo $$ $! > " +
                                                                      pids.string() + "; echo begun; wait; wait; wait"),
                                    milliseconds(300));
  CHECK(result.ending == HookEnding::timed_out);
  CHECK(result.signal == (deaf ? SIGKILL : SIGTERM));
  CHECK(result.output == "begun\n");
  CHECK_FALSE(result.succeeded());
  std::ifstream file(pids);
  std::string shell;
  std::string child;
  REQUIRE(file >> shell >> child);
  CHECK(support::wait_until([&] { return is_gone(shell) && is_gone(child); }, long_enough));
}

TEST_CASE("A command that ends with & is not waited for") {
  const test::TemporaryDirectory directory;
  const Gate gate(directory.path() / "gate");
  Hooks hooks;
  const auto report = hooks.run({.name = "L",
                                 .commands = {gate.wait() + "; echo late; exit 4 & ", "echo next"},
                                 .time_limit = milliseconds(1),  // not for those in the background
                                 .failure = HookFailure::ends_the_list});
  REQUIRE(report.results.size() == 2);
  CHECK(report.results.front().ending == HookEnding::in_background);
  gate.open();
  REQUIRE(hooks.run_until([&] { return hooks.lines.size() == 5; }));
  CHECK(hooks.lines.back().find("L 1 of 2: exit status 4 after ") != std::string::npos);
  CHECK(hooks.lines.back().ends_with(": late"));
}

TEST_CASE("What a command does with its output breaks nothing") {
  const test::TemporaryDirectory directory;
  const Gate gate(directory.path() / "gate");
  Hooks hooks({.output_limit = 1000});
  SECTION("it closes its output and goes on") {
    hooks.start({.commands = {"exec >&- 2>&-; " + gate.wait() + "; exit 5"}});
    std::thread opener([&] { gate.open(); });  // opening waits for the reader
    REQUIRE(hooks.run_until([&] { return hooks.report.has_value(); }));
    opener.join();
    CHECK(hooks.report->results.front().exit_status == 5);
  }
  SECTION("it writes megabytes") {
    const auto result = hooks.run_one("head -c 5000000 /dev/zero | tr '\\0' x; echo end");
    CHECK(result.output == std::string(996, 'x') + "end\n");
    CHECK(result.output_left_out == 5'000'004 - 1000);
    CHECK(result.to_string().find("(4999503 bytes left out) xxx") != std::string::npos);
  }
  SECTION("it leaves a daemon behind that keeps the pipe open") {
    const auto result = hooks.run_one("(" + gate.wait() + ") & echo begun");
    CHECK(result.succeeded());
    CHECK(result.output == "begun\n");
    gate.open();
  }
  SECTION("it writes what a terminal obeys") {
    const auto result = hooks.run_one("printf 'é\\033[2J\\nforged line\\377\\302\\233x'");
    CHECK(result.output == "é\x1b[2J\nforged line\xff\xc2\x9bx");
    CHECK(result.to_string().ends_with(R"(: é\x1b[2J | forged line\xff\xc2\x9bx)"));
  }
  SECTION("it ends its lines as ssh does") {
    const auto result = hooks.run_one(R"(printf '\nConnection refused\r\nthe check has failed\r\n')");
    CHECK(result.to_string().ends_with(" s: Connection refused | the check has failed"));
  }
}

TEST_CASE("A command inherits no descriptors, no blocked and no ignored signals") {
  const int leaked = ::open("/dev/null", O_RDONLY);  // without close-on-exec, as Asio opens sockets
  const auto former_pipe = ::signal(SIGPIPE, SIG_IGN);
  sigset_t term;
  ::sigemptyset(&term);
  ::sigaddset(&term, SIGTERM);
  ::pthread_sigmask(SIG_BLOCK, &term, nullptr);
  Hooks hooks;
  const auto result = hooks.run_one(
      "test -e /proc/$$/fd/" + std::to_string(leaked) +
      " && echo leaked; grep -cE 'Sig(Blk|Ign).*0{7}$' /proc/self/status; readlink /proc/self/fd/0; exit 6");
  CHECK(result.output == "2\n/dev/null\n");
  CHECK(result.exit_status == 6);
  ::pthread_sigmask(SIG_UNBLOCK, &term, nullptr);
  ::signal(SIGPIPE, former_pipe);
  ::close(leaked);
}

TEST_CASE("When the server stops, what is waited for ends, and what is in the background goes on") {
  const test::TemporaryDirectory directory;
  const Gate never(directory.path() / "never");
  const Gate gate(directory.path() / "gate");
  const auto proof = directory.path() / "proof";
  Hooks hooks;
  hooks.start(
      {.name = "L",
       .commands = {gate.wait() + "; echo on > " + proof.string() + " &", "echo begun; " + never.wait(), "true"}});
  REQUIRE(hooks.run_until([&] { return hooks.lines.size() == 3; }));
  hooks.runner->stop();
  REQUIRE(hooks.run_until([&] { return hooks.report.has_value(); }));
  REQUIRE(hooks.report->results.size() == 2);
  CHECK(hooks.report->results.back().ending == HookEnding::cancelled);
  gate.open();
  CHECK(support::wait_until([&] { return content_of(proof) == "on\n"; }, long_enough));
  CHECK(hooks.run({.commands = {"true"}}).results.front().ending == HookEnding::cancelled);
  hooks.context.restart();
  CHECK(hooks.context.run_for(long_enough) < 100);  // nothing keeps the event loop from ending
  CHECK(hooks.context.stopped());
}

TEST_CASE("A command whose recovery is given up does not go on") {
  const test::TemporaryDirectory directory;
  const Gate never(directory.path() / "gate");
  const auto pid = directory.path() / "pid";
  {
    Hooks hooks;
    hooks.start({.commands = {"echo $$ > " + pid.string() + "; " + never.wait()}});
    REQUIRE(hooks.run_until([&] { return !content_of(pid).empty(); }));
  }
  auto number = content_of(pid);
  number.pop_back();
  CHECK(support::wait_until([&] { return is_gone(number); }, long_enough));
}

TEST_CASE("Each moment has its commands and its terms") {
  HookSettings settings;
  settings.shell = "dash";
  settings.pre_failover = {"a"};
  settings.pre_failover_timeout = seconds(3600);
  const auto list = hook_list(settings, HookMoment::pre_failover);
  CHECK(list.name == "PreFailoverProcesses");
  CHECK(list.shell == "dash");
  CHECK(list.commands == std::vector<std::string>{"a"});
  CHECK(list.time_limit == seconds(3600));
  CHECK(list.failure == HookFailure::ends_the_list);
  CHECK(hook_list(settings, HookMoment::post_failover).failure == HookFailure::is_reported);
}

TEST_CASE("After a replica took its master's place, commands get both as host:port") {
  HookSettings settings;
  settings.post_take_master = {"echo $1 $2 $ORC_SUCCESSOR_HOST {failedHost}"};
  auto call = take_master_hooks(settings, {"db2", 3307}, {"db1", 3306});
  Hooks hooks;
  const auto report = hooks.run(std::move(call.list), std::move(call.values));
  REQUIRE(report.results.size() == 1);
  CHECK(report.results.front().output == "db2:3307 db1:3306 db2:3307 db1:3306\n");
}

TEST_CASE("The text of a command is not in the list of processes, which every user can read") {
  Hooks hooks;
  const auto seen = hooks.run_one("tr '\\0' ' ' </proc/$$/cmdline # s3cret");
  CHECK(seen.succeeded());
  CHECK(seen.output.find("bash") != std::string::npos);
  CHECK(seen.output.find("s3cret") == std::string::npos);
}

TEST_CASE("A syntax error does not put the command into the output") {
  Hooks hooks;
  const auto seen = hooks.run_one("true\nnotify --password s3cret {failedHost} )");
  CHECK_FALSE(seen.succeeded());
  CHECK(seen.output.find("(command not shown)") != std::string::npos);
  CHECK(seen.output.find("s3cret") == std::string::npos);
}

TEST_CASE("Why a hook cannot run is known beforehand") {
  CHECK(why_hooks_cannot_run("/no/bash", {}).empty());
  CHECK(why_hooks_cannot_run("/no/bash", {"true"}).starts_with("the shell /no/bash"));
  CHECK(why_hooks_cannot_run("bash", {"true", "echo 's3cret"}) == "command 2 has an unclosed quotation mark");
  CHECK(why_hooks_cannot_run("bash", {"no-such-program s3cret"}).starts_with("the program of command 1 is missing"));
  for (const std::string good : {"echo \"it's\" \\' # it's", "A=1 env", "if true; then :; fi", "cat <<E\nit's\nE",
                                 "/no/such || true", "f () { :; }; f", "sleep 1 &"}) {
    CAPTURE(good);
    CHECK(why_hooks_cannot_run("bash", {good}).empty());
  }
}

TEST_CASE("check-config knows every placeholder") {
  for (const auto& text : hook_texts({.successor = HookSuccessor{}})) {
    for (const auto name : text.placeholders) {
      CAPTURE(name);
      CHECK(misspelled_placeholder("{" + std::string(name) + "}").empty());
      CHECK_FALSE(misspelled_placeholder("{" + std::string(name) + "_}").empty());
    }
  }
}

TEST_CASE("A configured secret that a hook prints is masked") {
  Hooks hooks;
  const auto report =
      hooks.run({.name = "L", .commands = {"echo password=Orc-pass-$((0 + 1))"}, .secrets = {Secret("Orc-pass-1")}});
  CHECK(report.results.at(0).output == "password=<redacted>\n");
}

}  // namespace orchestrator
