// The files of a node's log rot while it is stopped: it says so, takes part in nothing that it is not
// sure of, and is given everything again by the others.
#include <csignal>
#include <filesystem>
#include <functional>
#include <string>
#include <vector>

#include "catch.hpp"
#include "damaged_file.hpp"
#include "group_of_servers.hpp"
#include "kept_state.hpp"
#include "mariadb_servers.hpp"
#include "sandbox/topology.hpp"
#include "text.hpp"
#include "wait_until.hpp"

namespace {

using namespace std::chrono_literals;
using e2e::contains;
using e2e::cut;
using e2e::GroupOfServers;
using e2e::rot;
using std::filesystem::path;

struct Damage {
  std::string name;
  enum class End { stopped, killed } end;
  std::function<void(const path& raft_folder)> act;
};

const std::vector<Damage> damages{
    {"bits of the log", Damage::End::stopped, [](const path& raft) { rot(raft / "log.db", 0.3, 1); }},
    {"the log's first page", Damage::End::stopped, [](const path& raft) { rot(raft / "log.db", 0, 0.1); }},
    {"half of the log", Damage::End::stopped, [](const path& raft) { cut(raft / "log.db", 0.5); }},
    {"the whole log", Damage::End::stopped, [](const path& raft) { cut(raft / "log.db", 0); }},
    {"bits of the write-ahead log", Damage::End::killed, [](const path& raft) { rot(raft / "log.db-wal", 0.5, 0.6); }},
    {"half of the write-ahead log", Damage::End::killed, [](const path& raft) { cut(raft / "log.db-wal", 0.5); }},
};

}  // namespace

TEST_CASE("a node whose log is damaged is provisioned by the others, and nothing wrong is served") {
  sandbox::Topology topology(e2e::mariadb_star(1));
  GroupOfServers group(3);
  group.start();
  REQUIRE(group[group.leader()].discover(topology.master(), 1));
  const auto instance = topology.master().endpoint();
  int tags = 0;
  const auto write = [&](int count) {
    for (int i = 0; i < count; ++i, ++tags) {
      REQUIRE(group.client({"-c", "tag", "-i", instance, "-t", "t" + std::to_string(tags)}).exit_status == 0);
    }
  };
  const auto kept = [&](std::size_t number) { return e2e::kept_state(group[number].state_file()); };
  for (const bool leads : {false, true}) {
    for (const auto& damage : damages) {
      const auto victim = leads ? group.leader() : group.follower();
      INFO(damage.name << (leads ? " of the leader" : " of a follower"));
      write(5);
      if (damage.end == Damage::End::stopped) {
        REQUIRE(group[victim].stop() == 0);
        // What it holds would stand in for what is damaged.
        cut(group.raft_directory(victim) / "log.db-wal", 0);
      } else {
        group[victim].kill();
      }
      const auto said_before = group[victim].log().size();
      damage.act(group.raft_directory(victim));
      write(2);
      group[victim].start();
      const auto well = [&] { return group[victim].get("raft-health").status == 200; };
      CHECK(support::wait_until(well, 20s));
      CHECK(support::wait_until([&] { return kept(0) == kept(1) && kept(0) == kept(2); }, 20s));
      const auto said = group[victim].log().substr(said_before);
      CAPTURE(said);
      if (damage.end == Damage::End::stopped) {
        CHECK(contains(said, "checksum mismatch"));
        CHECK(contains(said, "this node rejoins its group"));
        CHECK_FALSE(contains(said, "remove the log's folder"));
      }
    }
  }
}
