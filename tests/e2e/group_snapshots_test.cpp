// Snapshots rot on disks and on the way: nothing is made from them, the log says so, and the others' state takes their
// place.
#include <filesystem>
#include <functional>
#include <random>
#include <string>
#include <vector>

#include "catch.hpp"
#include "compacted_log.hpp"
#include "damaged_file.hpp"
#include "flipping_proxy.hpp"
#include "group_of_servers.hpp"
#include "kept_state.hpp"
#include "seeded_node.hpp"
#include "state/sqlite/sqlite_database.hpp"
#include "text.hpp"
#include "wait_until.hpp"

namespace {

using namespace std::chrono_literals;
using e2e::contains;
using e2e::GroupOfServers;
using e2e::quoted;
using std::filesystem::path;

// So much that a snapshot has several chunks, however it is compressed.
std::vector<orchestrator::state::Command> much() {
  constexpr std::string_view letters = "0123456789abcdefghijklmnopqrstuvwxyzABCDEFGHIJKLMNOPQRSTUVWXYZ-_";
  std::mt19937 random(1);
  std::vector<orchestrator::state::Command> commands;
  for (int i = 0; i < 4; ++i) {
    std::string value;
    for (int letter = 0; letter < 300'000; ++letter) value += letters[random() % letters.size()];
    commands.emplace_back(orchestrator::state::PutKeyValue{{"much/" + std::to_string(i), value}});
  }
  return commands;
}

// Servers of a group whose log begins behind a snapshot: nobody comes back without one.
struct World {
  explicit World(std::size_t count) : group(count) {
    e2e::found_group({"node0", group.raft_address(0), group.raft_directory(0)},
                     orchestrator::state::open_sqlite({.file = group[0].state_file().string()}).value(), much());
  }

  void write() {
    const auto tag = "t" + std::to_string(++tags);
    REQUIRE(group.client({"-c", "tag", "-i", "127.0.0.1:1", "-t", tag + "=" + tag}).exit_status == 0);
  }
  bool is_well(std::size_t number) {
    return support::wait_until([&] { return group[number].get("raft-health").status == 200; }, 20s) &&
           support::wait_until([&] { return contains(tags_at(number), "t" + std::to_string(tags) + "="); }, 20s);
  }
  std::string tags_at(std::size_t number) { return group[number].get("tags/127.0.0.1/1").body; }
  bool same_files(std::size_t one, std::size_t other) {
    return support::wait_until(
        [&] { return e2e::kept_state(group[one].state_file()) == e2e::kept_state(group[other].state_file()); }, 20s);
  }
  [[nodiscard]] path snapshots(std::size_t number) const { return group.raft_directory(number) / "snapshots"; }

  GroupOfServers group;
  int tags = 0;
};

// Does something to all files of a kind, of which there are some.
void to_each(const path& folder, const std::string& extension, const std::function<void(const path&)>& act) {
  std::vector<path> files;
  for (const auto& entry : std::filesystem::directory_iterator(folder)) {
    if (entry.path().extension() == extension) files.push_back(entry.path());
  }
  REQUIRE_FALSE(files.empty());
  for (const auto& file : files) act(file);
}

void remove_file(const path& file) {
  std::filesystem::remove(file);
}

struct Damage {
  std::string name;
  std::function<void(const path& snapshots)> act;
};

const std::vector<Damage> damages{
    {"bits of the data", [](const path& folder) { to_each(folder, ".data", [](auto& f) { e2e::rot(f, 0, 1); }); }},
    {"half of the data", [](const path& folder) { to_each(folder, ".data", [](auto& f) { e2e::cut(f, 0.5); }); }},
    {"the data", [](const path& folder) { to_each(folder, ".data", remove_file); }},
    {"bits of the manifest",
     [](const path& folder) { to_each(folder, ".manifest", [](auto& f) { e2e::rot(f, 0.5, 1); }); }},
    {"the manifest's bytes", [](const path& folder) { to_each(folder, ".manifest", [](auto& f) { e2e::cut(f, 0); }); }},
    {"the manifest", [](const path& folder) { to_each(folder, ".manifest", remove_file); }},
    {"all", [](const path& folder) { std::filesystem::remove_all(folder); }},
};

const Damage late_bits{"the last bits of the data",
                       [](const path& folder) { to_each(folder, ".data", [](auto& f) { e2e::rot(f, 0.95, 1); }); }};

}  // namespace

TEST_CASE("a node whose snapshot is damaged says so, and is provisioned by the others") {
  World world(3);
  auto& group = world.group;
  constexpr std::size_t in_memory = 2;
  group[in_memory].configure({{"SQLite3DataFile", quoted(":memory:")}});
  group.start();
  const auto check = [&](const Damage& damage, std::size_t victim, std::size_t leader) {
    INFO(damage.name << " of node" << victim << " when node" << leader << " leads");
    REQUIRE(world.group.let_lead(leader));
    REQUIRE(group[victim].stop() == 0);
    const auto said_before = group[victim].log().size();
    damage.act(world.snapshots(victim));
    world.write();
    group[victim].start();
    CHECK(world.is_well(victim));
    const auto said = group[victim].log().substr(said_before);
    CAPTURE(said);
    CHECK(contains(said, "snapshot"));
    CHECK(contains(said, "this node rejoins its group"));
  };
  for (const auto& damage : damages) {
    check(damage, 1, 0);
    check(damage, 0, 0);
    check(damage, in_memory, 0);
  }
  // It has to be read as a whole only where there is no state.
  check(late_bits, in_memory, in_memory);
  CHECK(world.same_files(0, 1));
}

TEST_CASE("a leader provisions nobody with a damaged snapshot, and takes another") {
  World world(3);
  auto& group = world.group;
  group.start();
  world.write();
  const auto provision = [&] {
    REQUIRE(group[1].stop() == 0);
    group.wipe(1);
    const auto said_before = group[0].log().size();
    world.write();
    group[1].start();
    CHECK(world.is_well(1));
    CHECK(world.same_files(0, 1));
    return group[0].log().substr(said_before);
  };
  {
    INFO("damaged while it was stopped");
    REQUIRE(world.group.let_lead(0));
    REQUIRE(group[0].stop() == 0);
    late_bits.act(world.snapshots(0));
    group[0].start();
    REQUIRE(world.is_well(0));
    REQUIRE(world.group.let_lead(0));
    const auto said = provision();
    CAPTURE(said);
    CHECK(contains(said, "node1 could not be given a snapshot: "));
    CHECK(contains(said, "the newest snapshot cannot be used, so another is taken: "));
    CHECK(contains(said, "node1 was given a snapshot"));
  }
  {
    INFO("gone while it runs");
    REQUIRE(world.group.let_lead(0));
    to_each(world.snapshots(0), ".data", remove_file);
    CHECK(contains(provision(), "the newest snapshot cannot be used, so another is taken: "));
  }
}

TEST_CASE("a snapshot that is damaged on the way is refused, and sent again") {
  World world(1);
  auto& group = world.group;
  group.start();
  const auto newcomer = group.add();
  const auto address = group.raft_address(newcomer);
  e2e::FlippingProxy proxy(static_cast<std::uint16_t>(std::stoi(address.substr(address.rfind(':') + 1))));
  group[newcomer].configure({{"RaftAdvertise", quoted("127.0.0.1:" + std::to_string(proxy.port()))}});
  proxy.flip_after(400'000, 2);
  group[newcomer].start();
  world.write();
  CHECK(world.is_well(newcomer));
  CHECK(world.same_files(0, newcomer));
  CHECK(proxy.flipped() == 2);
  CAPTURE(group[0].log());
  CAPTURE(group[newcomer].log());
  CHECK(group[0].logs("node1 could not be given a snapshot: "));
  CHECK(group[0].logs("node1 was given a snapshot"));
}

TEST_CASE("a lone server whose snapshot is rotten goes on with its state, and has a good snapshot again") {
  e2e::RunningServer server;
  const path raft = server.state_file().string() + ".raft";
  server.start();
  const auto tag = [&](const std::string& text) {
    return server.answer({"-c", "tag", "-i", "127.0.0.1:1", "-t", text});
  };
  const auto tags = [&] { return server.get("tags/127.0.0.1/1").body; };
  static_cast<void>(tag("before=it"));
  REQUIRE(server.get("raft-snapshot").status == 200);
  static_cast<void>(tag("after=it"));
  REQUIRE(server.stop() == 0);
  e2e::forget_entries_before_snapshot(raft);
  to_each(raft / "snapshots", ".data", [](const path& file) { e2e::rot(file, 0, 1); });
  server.start();
  CHECK(server.get("health").status == 200);
  CHECK(contains(tags(), "before=it"));
  CHECK(contains(tags(), "after=it"));
  CHECK(server.logs("the newest snapshot cannot be used, so another is taken: "));
  static_cast<void>(tag("then=too"));
  // The new one is as good as its state.
  REQUIRE(server.stop() == 0);
  for (const char* end : {"", "-wal", "-shm"}) std::filesystem::remove(server.state_file().string() + end);
  const auto said_before = server.log().size();
  server.start();
  CHECK(server.get("health").status == 200);
  for (const char* text : {"before=it", "after=it", "then=too"}) CHECK(contains(tags(), text));
  CHECK_FALSE(contains(server.log().substr(said_before), "cannot be used"));
}
