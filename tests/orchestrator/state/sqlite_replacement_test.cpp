// Database files that are made beside the present one: what SQLite thinks of them, and what a crash leaves.
#include "state/sqlite/sqlite_replacement.hpp"

#include <SQLiteCpp/Database.h>
#include <fcntl.h>
#include <sched.h>
#include <sys/mount.h>
#include <sys/syscall.h>
#include <sys/wait.h>
#include <unistd.h>

#include <atomic>
#include <cerrno>
#include <cstring>
#include <fstream>
#include <future>
#include <map>
#include <random>

#include "catch.hpp"
#include "skip.hpp"
#include "sqlite_fixture.hpp"
#include "temporary_directory.hpp"

namespace {

// What this program does to files can be cut off as kill -9 does it, or fail: SQLite calls these functions, too.
std::atomic<int> calls_until_death{-1};
std::atomic<bool> syncs_fail{false};
constexpr int killed = 9;

void count_call() {
  if (calls_until_death == 0) ::_exit(killed);
  if (calls_until_death > 0) --calls_until_death;
}

int sync_or_fail(long call, int file) {
  count_call();
  if (!syncs_fail) return static_cast<int>(::syscall(call, file));
  errno = EIO;
  return -1;
}

}  // namespace

extern "C" {
int unlink(const char* file) noexcept {
  count_call();
  return static_cast<int>(::syscall(SYS_unlink, file));
}
int rename(const char* from, const char* to) noexcept {
  count_call();
  return static_cast<int>(::syscall(SYS_rename, from, to));
}
int fsync(int file) {
  return sync_or_fail(SYS_fsync, file);
}
int fdatasync(int file) {
  return sync_or_fail(SYS_fdatasync, file);
}
}

namespace orchestrator::state {
namespace {

using Texts = std::map<std::string, std::string>;

// Keys and values of all lengths: cells that fill a page to its last byte, that spill into one page or many.
Texts random_texts(unsigned seed, int count, std::size_t longest) {
  std::mt19937 random(seed);
  Texts texts;
  for (int i = 0; i < count; ++i) {
    std::string key = std::to_string(random()) + std::string(random() % 240, 'k');
    // Most are short, as they are in life.
    const std::size_t limit = random() % 4 == 0 ? longest : 200;
    texts.emplace(std::move(key), std::string(random() % (limit + 1), static_cast<char>('a' + i % 26)));
  }
  return texts;
}

void put(Replacement& replacement, const Texts& texts) {
  const auto& layout = layout_of<KeyValue>().text();
  for (const auto& [key, value] : texts) {
    const std::vector<Cell> cells{std::string_view(key), std::string_view(value)};
    const StagedRow row{&layout, cells};
    replacement.put(std::span(&row, 1));
  }
}

std::unique_ptr<Database> open_database(const std::filesystem::path& file) {
  auto database = open_sqlite({.file = file.string()});
  if (!database) FAIL(database.error().message());
  return std::move(*database);
}

std::string integrity_of(const std::filesystem::path& file) {
  SQLite::Database database(file.string(), SQLite::OPEN_READONLY);
  return database.execAndGet("PRAGMA integrity_check").getString();
}

Texts texts_in(Database& database) {
  Texts texts;
  for (const auto& pair : RecordStore(database).all<KeyValue>()) texts.emplace(pair.key, pair.value);
  return texts;
}

// Whether another process finds that somebody reads the file: where SQLite locks it for that.
bool is_locked_for_others(const std::filesystem::path& file) {
  const pid_t child = ::fork();
  if (child == 0) {
    const int opened = ::open(file.c_str(), O_RDWR | O_CLOEXEC);
    struct ::flock lock{};
    lock.l_type = F_WRLCK;
    lock.l_whence = SEEK_SET;
    lock.l_start = 0x40000002;
    lock.l_len = 510;
    const bool asked = opened >= 0 && ::fcntl(opened, F_GETLK, &lock) == 0;
    ::_exit(asked && lock.l_type != F_UNLCK ? 0 : 1);
  }
  int status = 1;
  return child > 0 && ::waitpid(child, &status, 0) == child && status == 0;
}

std::optional<Errc> failure_of(const std::function<void()>& action) {
  try {
    action();
  } catch (const DatabaseFailure& failure) {
    return static_cast<Errc>(failure.error.code.value());
  }
  return std::nullopt;
}

}  // namespace

TEST_CASE("SQLite finds nothing wrong in a restored file, and it goes on as any other") {
  const test::TemporaryDirectory directory;
  const auto file = directory.path() / "state";
  const auto texts = random_texts(7, 3000, 20000);
  {
    const auto database = open_database(file);
    const auto replacement = database->replacement();
    put(*replacement, texts);
    replacement->take_place(5);
    CHECK((texts_in(*database) == texts));
  }
  CHECK(integrity_of(file) == "ok");
  const auto state = open_state(file.string());
  CHECK(state->applied().value() == 5);
  CHECK(propose(*state, {PutKeyValue{{"one", "more"}}, DeleteKeyValue{texts.begin()->first}}).has_value());
  CHECK(integrity_of(file) == "ok");
}

namespace {

// In a process that dies at its nth call about files; whether it came to the end before.
bool restore_until(int calls, const std::filesystem::path& file) {
  const pid_t child = ::fork();
  if (child == 0) {
    const auto database = open_sqlite({.file = file.string()}).value();
    calls_until_death = calls;
    const auto replacement = database->replacement();
    put(*replacement, {{"new", "2"}});
    replacement->take_place(9);
    ::_exit(0);
  }
  int status = -1;
  REQUIRE(::waitpid(child, &status, 0) == child);
  REQUIRE(WIFEXITED(status));
  REQUIRE((WEXITSTATUS(status) == 0 || WEXITSTATUS(status) == killed));
  return WEXITSTATUS(status) == 0;
}

}  // namespace

TEST_CASE("A restore that is cut off anywhere leaves the old state or the new one") {
  int old_states = 0;
  int new_states = 0;
  bool is_complete = false;
  for (int calls = 0; !is_complete; ++calls) {
    CAPTURE(calls);
    const test::TemporaryDirectory directory;
    const auto file = directory.path() / "state";
    must_apply(*open_state(file.string()), PutKeyValue{{"old", "1"}});
    is_complete = restore_until(calls, file);
    const auto state = open_state(file.string());
    const bool is_new = state->applied().value() == 9;
    CHECK(state->value_of("new").value().has_value() == is_new);
    CHECK(state->value_of("old").value().has_value() == !is_new);
    CHECK(integrity_of(file) == "ok");
    ++(is_new ? new_states : old_states);
  }
  CHECK(old_states > 1);
  CHECK(new_states > 1);
}

TEST_CASE("A sync that failed once is never forgotten, since the next one says nothing of it") {
  const test::TemporaryDirectory directory;
  const auto database = open_database(directory.path() / "state");
  const auto replacement = database->replacement();
  put(*replacement, {{"new", "2"}});
  syncs_fail = true;
  CHECK(failure_of([&] { replacement->take_place(2); }) == Errc::data_lost);
  syncs_fail = false;
  CHECK(failure_of([&] { replacement->take_place(2); }) == Errc::data_lost);
  CHECK(texts_in(*database).empty());
}

TEST_CASE("A program that dies while it writes the new file leaves the old state") {
  const test::TemporaryDirectory directory;
  const auto file = directory.path() / "state";
  {
    const auto state = open_state(file.string());
    must_apply(*state, PutKeyValue{{"old", "1"}});
  }
  directory.write("state-restoring", std::string(100'000, 'x'));
  const auto state = open_state(file.string());
  CHECK(state->value_of("old").value() == "1");
  CHECK_FALSE(std::filesystem::exists(file.string() + "-restoring"));
}

TEST_CASE("A program that dies once the new file is complete finds it, and not the log of the old one") {
  const test::TemporaryDirectory directory;
  const auto other = directory.path() / "other";
  {
    const auto database = open_database(other);
    const auto replacement = database->replacement();
    put(*replacement, {{"new", "2"}});
    replacement->take_place(9);
  }
  const auto file = directory.path() / "state";
  {
    const auto state = open_state(file.string());
    must_apply(*state, PutKeyValue{{"old", "1"}});
    // As kill -9 leaves it: with a log that nobody has taken over.
    for (const char* end : {"", "-wal"}) std::filesystem::copy_file(file.string() + end, file.string() + end + ".kept");
  }
  for (const char* end : {"", "-wal"}) std::filesystem::rename(file.string() + end + ".kept", file.string() + end);
  std::filesystem::rename(other, file.string() + "-restored");
  const auto state = open_state(file.string());
  CHECK(state->applied().value() == 9);
  CHECK(state->value_of("new").value() == "2");
  CHECK(state->value_of("old").value() == std::nullopt);
  CHECK_FALSE(std::filesystem::exists(file.string() + "-restored"));
}

TEST_CASE("Who reads the old state meanwhile goes on reading it, and does the new one no harm") {
  const test::TemporaryDirectory directory;
  const auto file = directory.path() / "state";
  const auto database = open_database(file);
  database->begin();
  RecordStore(*database).put(KeyValue{"old", "1"});
  database->commit();
  auto view = database->view();
  const auto replacement = database->replacement();
  put(*replacement, {{"new", "2"}});
  CHECK((texts_in(*database) == Texts{{"old", "1"}}));
  replacement->take_place(3);
  database->begin();
  RecordStore(*database).put(KeyValue{"newer", "3"});
  database->commit();
  CHECK((texts_in(*view) == Texts{{"old", "1"}}));
  view.reset();
  CHECK(std::filesystem::exists(file.string() + "-wal"));
  const Texts wanted{{"new", "2"}, {"newer", "3"}};
  CHECK((texts_in(*database) == wanted));
  CHECK(integrity_of(file) == "ok");
}

TEST_CASE("Other processes see that the new file is in use, and leave its log alone") {
  const test::TemporaryDirectory directory;
  const auto file = directory.path() / "state";
  const auto database = open_database(file);
  auto replacement = database->replacement();
  put(*replacement, {{"k", "v"}});
  replacement->take_place(7);
  replacement.reset();
  CHECK(texts_in(*database) == Texts{{"k", "v"}});
  CHECK(is_locked_for_others(file));
}

namespace {

// What happened on a file system of 8 MiB; Catch's macros must not run on another thread.
struct SmallDisk {
  std::string skipped;
  std::optional<Errc> when_put;
  std::size_t kept = 0;
  std::size_t restored = 0;
};

// The mount is seen by this thread only and goes with it.
SmallDisk restore_on_small_disk(const std::filesystem::path& mount_point, const Texts& texts) {
  SmallDisk result;
  if (::unshare(CLONE_NEWNS) != 0 || ::mount("none", "/", nullptr, MS_REC | MS_PRIVATE, nullptr) != 0 ||
      ::mount("tmpfs", mount_point.c_str(), "tmpfs", 0, "size=8m") != 0) {
    result.skipped = std::string("A small file system cannot be mounted here: ") + std::strerror(errno);
    return result;
  }
  const auto database = open_sqlite({.file = (mount_point / "state").string()}).value();
  database->begin();
  RecordStore(*database).put(KeyValue{"old", "1"});
  database->commit();
  std::ofstream(mount_point / "ballast") << std::string(7544 * 1024, 'b') << std::flush;
  const auto replacement = database->replacement();
  for (const auto& text : texts) {
    const auto failed = failure_of([&] { put(*replacement, {text}); });
    if (!failed) continue;
    result.when_put = failed;
    result.kept = texts_in(*database).size();
    std::filesystem::remove(mount_point / "ballast");
    put(*replacement, {text});
  }
  replacement->take_place(2);
  result.restored = texts_in(*database).size();
  return result;
}

}  // namespace

TEST_CASE("A restore that the disk has no room for leaves the state, and goes on when there is room") {
  const test::TemporaryDirectory directory;
  const auto texts = random_texts(3, 3200, 3000);
  const auto result =
      std::async(std::launch::async, [&] { return restore_on_small_disk(directory.path(), texts); }).get();
  if (!result.skipped.empty()) support::skip_test(result.skipped);
  CHECK(result.when_put == Errc::disk_full);
  CHECK(result.kept == 1);
  CHECK(result.restored == texts.size());
}

TEST_CASE("The new file has the rights of the old one") {
  const test::TemporaryDirectory directory;
  const auto file = directory.path() / "state";
  const auto database = open_database(file);
  using std::filesystem::perms;
  const auto rights = perms::owner_read | perms::owner_write | perms::group_read;
  std::filesystem::permissions(file, rights);
  database->replacement()->take_place(1);
  CHECK(std::filesystem::status(file).permissions() == rights);
}

}  // namespace orchestrator::state
