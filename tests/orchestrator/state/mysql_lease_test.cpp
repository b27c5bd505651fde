// Several orchestrators, one database: who has it, and what the others can do there.
#include <sys/wait.h>
#include <unistd.h>

#include <array>
#include <atomic>
#include <csignal>

#include "catch.hpp"
#include "mysql_fixture.hpp"
#include "state/mysql/mysql_owner_watch.hpp"
#include "state/process_mark.hpp"
#include "wait_until.hpp"

namespace orchestrator::state {
namespace {

using support::wait_until;
using namespace std::chrono_literals;

std::vector<Command> put(const std::string& key, const std::string& value = "v") {
  std::vector<Command> commands;
  commands.emplace_back(PutKeyValue{{key, value}});
  return commands;
}

class SharedDatabase {
 public:
  const std::string name = new_database();
  SharedDatabase() { static_cast<void>(server()); }
  ~SharedDatabase() { server().execute("DROP DATABASE IF EXISTS " + name); }

  [[nodiscard]] MysqlOptions options(std::chrono::milliseconds lease) const {
    auto options = options_for(name);
    options.lease = lease;
    options.node = "orc1";
    options.uri = "http://orc1:3000";
    return options;
  }
  [[nodiscard]] std::string owner(const std::string& column) const {
    return server().query("SELECT `" + column + "` FROM " + name + ".owner").scalar();
  }
};

// A process that does something with the database, and is gone without a word.
class OtherProcess {
 public:
  explicit OtherProcess(const std::function<int()>& action) : id_(::fork()) {
    if (id_ == 0) ::_exit(action());
    REQUIRE(id_ > 0);
  }
  ~OtherProcess() {
    if (!has_ended_) ::kill(id_, SIGKILL);
    if (!has_ended_) ::waitpid(id_, nullptr, 0);
  }
  OtherProcess(const OtherProcess&) = delete;
  OtherProcess& operator=(const OtherProcess&) = delete;

  void wait_until_stopped() const {
    int status = 0;
    REQUIRE(::waitpid(id_, &status, WUNTRACED) == id_);
    REQUIRE(WIFSTOPPED(status));
  }
  void go_on() const { REQUIRE(::kill(id_, SIGCONT) == 0); }
  int exit_status() {
    int status = -1;
    REQUIRE(::waitpid(id_, &status, 0) == id_);
    has_ended_ = true;
    return WIFEXITED(status) ? WEXITSTATUS(status) : -1;
  }

 private:
  pid_t id_;
  bool has_ended_ = false;
};

}  // namespace

TEST_CASE("A process is known to have ended only where it ran") {
  const auto own = own_process_mark();
  CHECK_FALSE(has_ended(own));
  CHECK(has_ended(own + "0"));  // the number has gone to another one since
  CHECK_FALSE(has_ended("another-boot" + own + "0"));
  CHECK_FALSE(has_ended(""));
  std::array<int, 2> pipe{};
  REQUIRE(::pipe(pipe.data()) == 0);
  OtherProcess child([&] {
    const auto mark = own_process_mark();
    return ::write(pipe[1], mark.data(), mark.size()) > 0 ? 0 : 1;
  });
  std::string mark(500, '\0');
  mark.resize(static_cast<std::size_t>(::read(pipe[0], mark.data(), mark.size())));
  CHECK(wait_until([&] { return has_ended(mark); }, 10s));  // before anybody has asked for its exit status
  CHECK(child.exit_status() == 0);
  ::close(pipe[0]);
  ::close(pipe[1]);
}

TEST_CASE("The error names who has the database") {
  const SharedDatabase database;
  const auto first = must_open(open_mysql(database.options(2s)));
  const auto refused = open_mysql(database.options(2s));
  REQUIRE_FALSE(refused.has_value());
  CHECK(refused.error().code == Errc::in_use);
  CHECK(refused.error().context.find("database " + database.name + ": orc1 (http://orc1:3000) since 20") !=
        std::string::npos);
  CHECK(propose(*first, put("a")).has_value());
}

TEST_CASE("The end of its owner frees the database at once") {
  const SharedDatabase database;
  CHECK(propose(*must_open(open_mysql(database.options(600s))), put("a")).has_value());
  const auto options = database.options(600s);
  CHECK(must_open(open_mysql(options))->value_of("a").value() == "v");
  CHECK(options.lease_status->term() == 2);
}

TEST_CASE("The database of a process that was killed on this machine is free at once") {
  const SharedDatabase database;
  OtherProcess killed([&] {
    const auto state = open_mysql(database.options(600s));
    ::kill(::getpid(), state ? SIGKILL : SIGABRT);
    return 1;
  });
  CHECK(killed.exit_status() == -1);
  const auto options = database.options(600s);
  CHECK(propose(*must_open(open_mysql(options)), put("a")).has_value());
  CHECK(options.lease_status->term() == 2);
}

TEST_CASE("The lease of an owner elsewhere has to run out first") {
  const SharedDatabase database;
  must_open(open_mysql(database.options(1s)));
  server().execute("UPDATE " + database.name +
                   ".owner SET token = 'elsewhere', process = 'elsewhere', "
                   "expires_at = 1000000 + TIMESTAMPDIFF(MICROSECOND, '1970-01-01', UTC_TIMESTAMP(6))");
  const auto begun = std::chrono::steady_clock::now();
  const auto state = must_open(open_mysql(database.options(1s)));
  CHECK(std::chrono::steady_clock::now() - begun > 500ms);
  CHECK(propose(*state, put("a")).has_value());
  // Also when the server's clock was set back by an hour after it was renewed.
  server().execute("UPDATE " + database.name +
                   ".owner SET token = 'elsewhere', process = 'elsewhere', expires_at = " + "expires_at + 3600000000");
  CHECK(propose(*must_open(open_mysql(database.options(500ms))), put("b")).has_value());
}

TEST_CASE("Who was replaced can write nothing any more, and knows it") {
  const SharedDatabase database;
  const auto options = database.options(60s);
  const auto state = must_open(open_mysql(options));
  REQUIRE(propose(*state, put("a")).has_value());
  CHECK(options.lease_status->holds());
  server().execute("UPDATE " + database.name + ".owner SET token = 'another', term = 2");
  const auto refused = propose(*state, put("b"));
  REQUIRE_FALSE(refused.has_value());
  CHECK(refused.error().code == Errc::taken_over);
  CHECK_FALSE(is_retryable(refused.error().code));
  CHECK(options.lease_status->is_lost());
  CHECK_FALSE(options.lease_status->holds());
  CHECK_FALSE(state->value_of("b").value().has_value());
  CHECK(database.owner("token") == "another");
}

TEST_CASE("An owner that was stopped in the middle of a transaction is replaced, and keeps nothing of it") {
  const SharedDatabase database;
  must_open(open_mysql(database.options(700ms)));
  OtherProcess stopped([&] {
    auto opened = open_mysql(database.options(700ms));
    if (!opened) return 1;
    auto& mine = **opened;
    try {
      mine.begin();
      RecordStore(mine).put(KeyValue{"of the first", "v"});
      static_cast<void>(RecordStore(mine).all<KeyValue>());  // the row is on the server
      ::raise(SIGSTOP);
      mine.commit();
    } catch (const DatabaseFailure&) {
      return 0;
    }
    return 2;
  });
  stopped.wait_until_stopped();
  const auto state = must_open(open_mysql(database.options(700ms)));
  REQUIRE(propose(*state, put("of the second")).has_value());
  stopped.go_on();
  CHECK(stopped.exit_status() == 0);
  CHECK(propose(*state, put("later")).has_value());
  CHECK_FALSE(state->value_of("of the first").value().has_value());
}

TEST_CASE("The lease is not held while its server is away for long, and is again when it is back") {
  const SharedDatabase database;
  std::atomic<int> changes = 0;
  auto options = database.options(800ms);
  options.lease_status = std::make_shared<LeaseStatus>([&] { ++changes; });
  const auto state = must_open(open_mysql(options));
  server().kill();
  CHECK(wait_until([&] { return !options.lease_status->holds() && changes == 1; }, 20s));
  CHECK_FALSE(options.lease_status->is_lost());
  server().start();
  CHECK(wait_until([&] { return options.lease_status->holds() && changes == 2; }, 20s));
  CHECK(propose(*state, put("a")).has_value());
}

TEST_CASE("Renewing the lease and writing do not disturb each other") {
  const SharedDatabase database;
  const auto state = must_open(open_mysql(database.options(100ms)));
  for (int i = 0; i < 300; ++i) {
    const auto applied = propose(*state, put("k", std::to_string(i)));
    if (!applied) FAIL(applied.error().message());
    if (i % 10 != 0) continue;
    const auto before = database.owner("renewals");
    CHECK(wait_until([&] { return database.owner("renewals") != before; }, 20s, 1ms));
  }
}

TEST_CASE("Who waits for the database sees whose it is, and is told when it is free") {
  const SharedDatabase database;
  auto first = must_open(open_mysql(database.options(60s)));
  std::atomic<int> told = 0;
  const MysqlOwnerWatch watch(database.options(60s), [&] { ++told; });
  CHECK(watch.seen().owner.node == "orc1");
  CHECK(watch.seen().owner.uri == "http://orc1:3000");
  CHECK(watch.seen().trouble.empty());
  server().kill();
  CHECK(wait_until([&] { return !watch.seen().trouble.empty(); }, 20s));
  server().start();
  CHECK(wait_until([&] { return watch.seen().trouble.empty(); }, 20s));
  CHECK(told == 0);
  first.reset();
  CHECK(wait_until([&] { return told == 1; }, 20s));
}

TEST_CASE("A server that takes only short statements is told of, and rows wait until it takes them") {
  const SharedDatabase database;
  const auto usual = server().query("SELECT @@GLOBAL.max_allowed_packet").scalar();
  server().execute("SET GLOBAL max_allowed_packet = 1048576");
  auto options = database.options(60s);
  std::string warning;
  options.on_warning = [&](const std::string& line) { warning = line; };
  const auto state = must_open(open_mysql(options));
  CHECK(warning.find("1024 KiB") != std::string::npos);
  CHECK(warning.find("SET GLOBAL max_allowed_packet") != std::string::npos);
  const auto refused = propose(*state, put("long", std::string(1'500'000, 'x')));
  REQUIRE_FALSE(refused.has_value());
  CHECK(refused.error().code == Errc::statement_too_long);
  CHECK(is_retryable(refused.error().code));
  std::vector<Command> many;
  for (int i = 0; i < 30; ++i) many.emplace_back(PutKeyValue{{std::to_string(i), std::string(100'000, 'x')}});
  CHECK(propose(*state, many).has_value());
  server().execute("SET GLOBAL max_allowed_packet = " + usual);
  // A connection keeps the limit that it began with, so the next one is needed.
  CHECK(wait_until([&] { return propose(*state, put("long", std::string(1'500'000, 'x'))).has_value(); }, 20s));
}

}  // namespace orchestrator::state
