// Directories that are missing or cannot be written, as a user without special rights finds them.
#include "node/state_directories.hpp"

#include <sys/stat.h>
#include <sys/wait.h>
#include <unistd.h>

#include <array>
#include <filesystem>
#include <string>

#include "catch.hpp"
#include "temporary_directory.hpp"

using namespace orchestrator;

namespace {

constexpr uid_t nobody = 65534;

Configuration with_file(const std::filesystem::path& file) {
  Configuration configuration;
  configuration.backend.sqlite_file = file.string();
  return configuration;
}

// What nobody's process sees: root may write everywhere.
std::string seen_by_nobody(const Configuration& configuration) {
  std::array<int, 2> ends{};
  REQUIRE(::pipe(ends.data()) == 0);
  const auto child = ::fork();
  if (child == 0) {
    const bool is_nobody = ::geteuid() != 0 || ::setuid(nobody) == 0;
    const auto text = is_nobody ? to_lines(examine_state_directories(configuration)) : "no setuid";
    const bool written = ::write(ends[1], text.data(), text.size()) == static_cast<ssize_t>(text.size());
    ::_exit(written ? 0 : 1);
  }
  ::close(ends[1]);
  std::string text;
  std::array<char, 1024> space{};
  for (ssize_t size = 0; (size = ::read(ends[0], space.data(), space.size())) > 0;) {
    text.append(space.data(), static_cast<std::size_t>(size));
  }
  ::close(ends[0]);
  int status = -1;
  ::waitpid(child, &status, 0);
  CHECK(status == 0);
  return text;
}

}  // namespace

TEST_CASE("A directory that can be written is nothing to speak of") {
  const test::TemporaryDirectory directory;
  CHECK(examine_state_directories(with_file(directory.path() / "state.sqlite3")).empty());
  CHECK(examine_state_directories(with_file(":memory:")).empty());
  auto group = with_file(":memory:");
  group.raft.enabled = true;
  group.raft.data_dir = (directory.path() / "made/by/the/server").string();
  CHECK(examine_state_directories(group).empty());
}

TEST_CASE("A missing directory comes with its key and the command that makes it") {
  const test::TemporaryDirectory directory;
  const auto missing = directory.path() / "it's missing";
  const auto found = examine_state_directories(with_file(missing / "state.sqlite3"));
  REQUIRE(found.size() == 1);
  CHECK(found.front().severity == Severity::warning);
  CHECK(found.front().key == "SQLite3DataFile");
  CHECK_THAT(found.front().message, Catch::StartsWith("the directory " + missing.string() + " does not exist"));
  CHECK_THAT(found.front().message, Catch::Contains("install -d -m 0750 -o "));
  // The command, typed as it stands, mends it.
  const auto command = found.front().message.substr(found.front().message.find("install -d"));
  REQUIRE(std::system(command.c_str()) == 0);
  CHECK(examine_state_directories(with_file(missing / "state.sqlite3")).empty());
}

TEST_CASE("What the server's user cannot write is named with what mends it") {
  const test::TemporaryDirectory directory;
  ::chmod(directory.path().c_str(), 0555);
  const auto file = directory.path() / "state.sqlite3";
  if (::geteuid() == 0) {
    CHECK_THAT(seen_by_nobody(with_file(file)),
               Catch::Contains("SQLite3DataFile: nobody cannot write the directory " + directory.path().string() +
                               "; to fix it: chown nobody " + directory.path().string()));
    auto group = with_file(":memory:");
    group.raft.enabled = true;
    group.raft.data_dir = (directory.path() / "raft").string();
    CHECK_THAT(seen_by_nobody(group), Catch::Contains("RaftDataDir: the directory " + group.raft.data_dir));
    // Somebody has run the server as root.
    ::chmod(directory.path().c_str(), 0777);
    const auto written = directory.write("state.sqlite3", "x");
    CHECK_THAT(seen_by_nobody(with_file(written)),
               Catch::Contains("nobody cannot read and write " + written.string() + "; to fix it: chown nobody"));
    // The system's own directories are not given away.
    CHECK_THAT(seen_by_nobody(with_file("/usr/lib/state.sqlite3")), Catch::Contains("name one of its own"));
  } else {
    CHECK_THAT(seen_by_nobody(with_file(file)), Catch::Contains("cannot write the directory"));
  }
  ::chmod(directory.path().c_str(), 0700);
}
