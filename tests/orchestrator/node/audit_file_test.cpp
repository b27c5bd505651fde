// The thread that writes audit files, on real files and FIFOs.
#include "node/audit_file.hpp"

#include <fcntl.h>
#include <sys/stat.h>
#include <unistd.h>

#include <fstream>
#include <iterator>
#include <mutex>

#include "catch.hpp"
#include "sandbox/temporary_directory.hpp"
#include "wait_until.hpp"

namespace {

using namespace orchestrator;
using namespace std::chrono_literals;

// What was told, from whatever thread; outlives every AuditFile.
class Troubles {
 public:
  [[nodiscard]] AuditFile::OnTrouble sink() {
    return [this](const std::string& trouble) {
      const std::lock_guard lock(mutex_);
      text_ += trouble + "\n";
    };
  }
  [[nodiscard]] std::string text() {
    const std::lock_guard lock(mutex_);
    return text_;
  }

 private:
  std::mutex mutex_;
  std::string text_;
};

std::string text_of(const std::filesystem::path& file) {
  std::ifstream stream(file);
  return {std::istreambuf_iterator<char>(stream), {}};
}

std::string numbered(int count) {
  std::string lines;
  for (int number = 0; number < count; ++number) {
    lines += std::to_string(number) + "\n";
  }
  return lines;
}

// A FIFO that nobody reads: opening it for writing blocks.
std::filesystem::path fifo_in(const std::filesystem::path& directory) {
  const auto fifo = directory / "fifo";
  REQUIRE(::mkfifo(fifo.c_str(), 0600) == 0);
  return fifo;
}

}  // namespace

TEST_CASE("lines are appended in the order they came, and the end waits for them") {
  const sandbox::TemporaryDirectory directory;
  const auto file = directory.path() / "audit";
  std::ofstream(file) << "before\n";
  Troubles troubles;
  {
    AuditFile audit(troubles.sink());
    for (int number = 0; number < 1000; ++number) {
      REQUIRE(audit.append(file, std::to_string(number) + "\n"));
    }
  }
  CHECK(text_of(file) == "before\n" + numbered(1000));
  CHECK(troubles.text().empty());
}

TEST_CASE("a file that was moved away is begun anew") {
  const sandbox::TemporaryDirectory directory;
  const auto file = directory.path() / "audit";
  Troubles troubles;
  AuditFile audit(troubles.sink());
  REQUIRE(audit.append(file, "one\n"));
  REQUIRE(support::wait_until([&] { return text_of(file) == "one\n"; }, 10s));
  std::filesystem::rename(file, directory.path() / "audit.1");
  REQUIRE(audit.append(file, "two\n"));
  CHECK(support::wait_until([&] { return text_of(file) == "two\n"; }, 10s));
  CHECK(text_of(directory.path() / "audit.1") == "one\n");
}

TEST_CASE("a line that cannot be written is told with the cause, and the next ones are written") {
  const sandbox::TemporaryDirectory directory;
  const auto file = directory.path() / "audit";
  Troubles troubles;
  AuditFile audit(troubles.sink());
  REQUIRE(audit.append(directory.path(), "lost\tx\t\n"));
  REQUIRE(audit.append("/dev/full", "no room\n"));
  REQUIRE(audit.append(file, "kept\n"));
  REQUIRE(support::wait_until([&] { return text_of(file) == "kept\n"; }, 10s));
  CHECK(troubles.text() == "the audit line cannot be appended to " + directory.path().string() +
                               ": Is a directory: lost\tx\n"
                               "the audit line cannot be appended to /dev/full: No space left on device: no room\n");
}

TEST_CASE("while a file blocks, lines are taken up to the limit, and written once it does not") {
  const sandbox::TemporaryDirectory directory;
  const auto fifo = fifo_in(directory.path());
  Troubles troubles;
  AuditFile audit(troubles.sink(), {.queued_lines = 100});
  for (int number = 0; number < 100; ++number) {
    REQUIRE(audit.append(fifo, std::to_string(number) + "\n"));
  }
  CHECK_FALSE(audit.append(fifo, "one too many\n"));
  const int reader = ::open(fifo.c_str(), O_RDWR | O_NONBLOCK | O_CLOEXEC);
  REQUIRE(reader >= 0);
  std::string received;
  const auto all_came = [&] {
    char piece[4096];
    const auto size = ::read(reader, piece, sizeof piece);
    received.append(piece, size > 0 ? static_cast<std::size_t>(size) : 0);
    return received == numbered(100);
  };
  CHECK(support::wait_until(all_came, 10s));
  CHECK(support::wait_until([&] { return audit.append(fifo, "again\n"); }, 10s));
  CHECK(troubles.text().empty());
  ::close(reader);
}

TEST_CASE("the end does not wait for a file that blocks for good") {
  const sandbox::TemporaryDirectory directory;
  const auto fifo = fifo_in(directory.path());
  Troubles troubles;
  const auto start = std::chrono::steady_clock::now();
  {
    AuditFile audit(troubles.sink(), {.farewell = 100ms});
    for (int number = 0; number < 3; ++number) {
      REQUIRE(audit.append(fifo, "x\n"));
    }
  }
  CHECK(std::chrono::steady_clock::now() - start < 5s);
  CHECK(troubles.text() == "3 audit lines were not written, because their file blocks\n");
  // Let the thread that was left behind end.
  const int reader = ::open(fifo.c_str(), O_RDWR | O_NONBLOCK | O_CLOEXEC);
  char byte = 0;
  CHECK(support::wait_until([&] { return ::read(reader, &byte, 1) == 1; }, 10s));
  ::close(reader);
}
