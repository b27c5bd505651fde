// The stores on a real file system that is full.
#include <sched.h>
#include <sys/mount.h>
#include <unistd.h>

#include <cerrno>
#include <cstdio>
#include <cstdlib>
#include <cstring>
#include <fstream>

#include "catch.hpp"
#include "consensus/file_snapshot_store.hpp"
#include "consensus/sqlite_log_store.hpp"
#include "skip.hpp"
#include "storage/log_samples.hpp"
#include "storage/log_workload.hpp"
#include "storage/snapshot_samples.hpp"
#include "temporary_directory.hpp"

namespace consensus {
namespace {

// Seen by this process only, and gone with it.
void mount_or_skip(const std::filesystem::path& folder) {
  const bool is_mounted = ::unshare(CLONE_NEWNS) == 0 &&
                          ::mount("none", "/", nullptr, MS_REC | MS_PRIVATE, nullptr) == 0 &&
                          ::mount("tmpfs", folder.c_str(), "tmpfs", 0, "size=4m,mode=0700") == 0;
  if (is_mounted) return;
  support::skip_test(std::string("A small file system cannot be mounted here: ") + std::strerror(errno));
}

void fill(const std::filesystem::path& file) {
  std::ofstream stream(file, std::ios::binary);
  const std::string block(4096, 'f');
  while (stream.write(block.data(), static_cast<std::streamsize>(block.size())).flush()) {
  }
}

TEST_CASE("on a full file system nothing is changed, and everything works again once there is space") {
  const test::TemporaryDirectory folder;
  mount_or_skip(folder.path());
  const std::filesystem::path filler = folder.path() / "filler";
  LogWorkload workload(5);
  SqliteLogOptions options{.file = folder.path() / "raft.db", .kept_free_bytes = 0};
  FileSnapshotStore snapshots({.folder = folder.path() / "snapshots", .format = {.compression_level = 0}});
  {
    SqliteLogStore store(options);
    REQUIRE(store.open());
    REQUIRE(snapshots.open());
    for (int round = 0; round < 3; ++round) {
      fill(filler);
      CHECK(*store.free_bytes() < 8192);
      int refused = 0;
      for (int i = 0; refused == 0 && i < 1000; ++i) {
        const Write write = workload.next();
        const Result<void> done = store.write(write);
        if (done) workload.accepted(write);
        if (done) continue;
        CHECK(done.error().code == Errc::no_space);
        ++refused;
      }
      CHECK(refused == 1);
      auto writer = snapshots.create(sample_meta(1));
      Result<void> piece;
      if (writer) piece = (*writer)->write(sample_state(3'000'000));
      CHECK((writer ? piece.error() : writer.error()).code == Errc::no_space);
      if (writer) writer->reset();
      std::filesystem::remove(filler);
      for (int i = 0; i < 20; ++i) {
        const Write write = workload.next();
        REQUIRE(store.write(write));
        workload.accepted(write);
      }
      REQUIRE(store.maintain());
      publish(snapshots, sample_meta(static_cast<std::uint64_t>(round) + 1), "state");
    }
  }
  SqliteLogStore store(options);
  const Result<StoredLog> stored = store.open();
  REQUIRE(stored);
  CHECK_FALSE(stored->damaged);
  CHECK(difference(store, *stored, workload.log()) == "");
  CHECK(snapshots.list()->size() == 3);
}

TEST_CASE("a log that has filled its disk leaves room for the snapshot by which it is cut off, and then goes on") {
  const test::TemporaryDirectory folder;
  mount_or_skip(folder.path());
  SqliteLogStore store({.file = folder.path() / "raft.db", .kept_free_bytes = 1U << 20U});
  FileSnapshotStore snapshots({.folder = folder.path() / "snapshots", .format = {.compression_level = 0}});
  REQUIRE(store.open());
  REQUIRE(snapshots.open());
  SampleLog log;
  for (std::uint64_t round = 1; round <= 5; ++round) {
    Result<void> written;
    LogPosition last;
    for (int i = 0; written && i < 1000; ++i) {
      last = log.at();
      written = store.write(append(log.commands(1, 1, 30'000)));
      // As often as the node does it.
      if (i % 20 == 0) REQUIRE(store.maintain());
    }
    INFO("round " << round << ", " << *store.free_bytes() << " bytes free, at " << last.index.value());
    REQUIRE_FALSE(written);
    CHECK(written.error().code == Errc::no_space);
    CHECK(written.error().message().find("kept for snapshots") != std::string::npos);
    log = SampleLog(last);

    publish(snapshots, sample_meta(round), sample_state(300'000));
    REQUIRE(snapshots.retain(1));
    Write write;
    write.compact_to = last.index;
    write.commit = last.index;
    REQUIRE(store.write(write));
    REQUIRE(store.maintain());
  }
}

}  // namespace
}  // namespace consensus
