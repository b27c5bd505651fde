// Groups of real nodes: finding each other, leading, proposing from anywhere.
#include "group/group.hpp"

#include <algorithm>
#include <boost/asio/co_spawn.hpp>
#include <boost/asio/io_context.hpp>
#include <chrono>
#include <condition_variable>
#include <map>
#include <memory>
#include <mutex>
#include <optional>
#include <string>
#include <vector>

#include "catch.hpp"
#include "consensus/asio_runtime.hpp"
#include "consensus/file_snapshot_store.hpp"
#include "consensus/sqlite_log_store.hpp"
#include "sandbox/port_lease.hpp"
#include "sandbox/temporary_directory.hpp"

namespace {

namespace asio = boost::asio;
namespace group = orchestrator::group;
using namespace std::chrono_literals;

// Holds up whoever passes while it is shut.
class Gate {
 public:
  void shut() { set(false); }
  void open() { set(true); }
  void pass() {
    std::unique_lock lock(mutex_);
    changed_.wait(lock, [this] { return is_open_; });
  }

 private:
  void set(bool is_open) {
    const std::lock_guard lock(mutex_);
    is_open_ = is_open;
    changed_.notify_all();
  }

  std::mutex mutex_;
  std::condition_variable changed_;
  bool is_open_ = true;
};

// Keeps the texts it is given, in memory, and answers how many they are.
class Texts final : public consensus::StateMachine {
 public:
  std::vector<std::string> kept;
  Gate gate;  // before anything is applied

  consensus::Result<consensus::Index> applied() override { return applied_; }
  consensus::Result<std::vector<std::string>> apply(std::span<const consensus::Command> commands,
                                                    consensus::Index through) override {
    gate.pass();
    std::vector<std::string> answers;
    for (const auto& command : commands) {
      kept.emplace_back(command.bytes);
      answers.push_back(std::to_string(kept.size()));
    }
    applied_ = through;
    return answers;
  }
  consensus::Result<std::unique_ptr<consensus::SnapshotSource>> take_snapshot() override {
    return std::unique_ptr<consensus::SnapshotSource>(std::make_unique<Source>(kept));
  }
  consensus::Result<std::unique_ptr<consensus::SnapshotSink>> restore_snapshot(consensus::Index index) override {
    return std::unique_ptr<consensus::SnapshotSink>(std::make_unique<Sink>(*this, index));
  }

 private:
  struct Source final : consensus::SnapshotSource {
    explicit Source(const std::vector<std::string>& texts) {
      for (const auto& text : texts) all += text + '\n';
    }
    consensus::Result<std::string> read() override { return std::exchange(all, ""); }
    std::string all;
  };
  struct Sink final : consensus::SnapshotSink {
    Sink(Texts& to, consensus::Index at) : texts(to), index(at) {}
    consensus::Result<void> write(std::string piece) override {
      all += piece;
      return {};
    }
    consensus::Result<void> finish() override {
      texts.kept.clear();
      for (std::size_t at = 0; at < all.size();) {
        const auto end = all.find('\n', at);
        texts.kept.push_back(all.substr(at, end - at));
        at = end + 1;
      }
      texts.applied_ = index;
      return {};
    }
    Texts& texts;
    consensus::Index index;
    std::string all;
  };

  consensus::Index applied_;
};

// Whether a server that is started applies what is committed.
enum class Applying { at_once, held_up };

class Servers {
 public:
  struct Server {
    Texts texts;
    std::vector<bool> leading;
    std::optional<group::Error> failed;
    std::unique_ptr<group::Group> group;
  };

  group::GroupOptions options(const std::string& name) {
    group::GroupOptions options;
    options.name = name;
    options.listen = address(name);
    options.address = options.listen;
    options.folder = directory_.path() / name;
    options.core.election_timeout = 300ms;
    options.core.heartbeat_interval = 50ms;
    return options;
  }
  std::string address(const std::string& name) { return "127.0.0.1:" + std::to_string(ports_[name].port()); }

  group::Result<void> start(const group::GroupOptions& options, Applying applying = Applying::at_once) {
    auto& server = servers_[options.name];
    server = std::make_unique<Server>();
    Server* const self = server.get();
    if (applying == Applying::held_up) self->texts.gate.shut();
    group::GroupEvents events;
    events.on_leading = [self](bool leads) { self->leading.push_back(leads); };
    events.on_failed = [self](const group::Error& error) { self->failed = error; };
    server->group = std::make_unique<group::Group>(own_contexts_[options.name].get_executor(), options, server->texts,
                                                   std::move(events));
    return run(server->group->start());
  }
  // What a server leaves behind that is stopped between being let in and becoming a voter.
  void let_in_as_learner(const group::GroupOptions& options) {
    consensus::AsioRuntime runtime(context_.get_executor(), "raft");
    consensus::SqliteLogOptions log_options;
    log_options.file = options.folder / "log.db";
    consensus::SqliteLogStore log(std::move(log_options));
    consensus::FileSnapshotOptions snapshot_options;
    snapshot_options.folder = options.folder / "snapshots";
    consensus::FileSnapshotStore snapshots(std::move(snapshot_options));
    consensus::TcpTransportOptions transport_options;
    transport_options.group = "orchestrator";
    transport_options.listen = options.listen;
    transport_options.address = options.address;
    consensus::TcpTransport transport(runtime, std::move(transport_options));
    Texts texts;
    consensus::NodeOptions node_options;
    node_options.name = options.name;
    node_options.address = options.address;
    consensus::Node node(std::move(node_options), {runtime, log, snapshots, transport, texts});
    REQUIRE(run(node.start()));
    consensus::JoinOptions joining;
    joining.as = consensus::JoinAs::learner;
    joining.deadline = runtime.now() + 20s;
    REQUIRE(run(node.join(options.seeds, joining)));
    run(node.stop());
  }
  void stop(const std::string& name) {
    busy.clear();
    servers_.at(name)->texts.gate.open();
    run(servers_.at(name)->group->stop());
    servers_.erase(name);
  }
  ~Servers() {
    while (!servers_.empty()) stop(servers_.begin()->first);
  }

  Server& at(const std::string& name) { return *servers_.at(name); }
  group::Group& operator[](const std::string& name) { return *servers_.at(name)->group; }
  std::string leader() {
    std::string found;
    REQUIRE(wait([&] {
      for (const auto& [name, server] : servers_) {
        if (server->group->leads()) found = name;
      }
      return !found.empty();
    }));
    return found;
  }
  bool waits_for_members(std::size_t count) {
    return wait([&] {
      return std::all_of(servers_.begin(), servers_.end(), [&](const auto& server) {
        const auto status = server.second->group->status();
        const auto voters = std::count_if(status.members.begin(), status.members.end(), [](const auto& member) {
          return member.kind == group::GroupMember::Kind::voter;
        });
        return status.is_part_of_quorum && static_cast<std::size_t>(voters) == count;
      });
    });
  }

  template <class Condition>
  bool wait(Condition condition) {
    const auto end = std::chrono::steady_clock::now() + 30s;
    while (!condition()) {
      if (std::chrono::steady_clock::now() > end) return false;
      for (auto& [name, context] : own_contexts_) {
        context.restart();
        if (name != busy) context.poll();
      }
      const auto work = asio::make_work_guard(context_);
      context_.restart();
      context_.run_one_for(2ms);
    }
    return true;
  }
  template <class T>
  T run(asio::awaitable<T> work) {
    std::optional<T> result;
    asio::co_spawn(context_, std::move(work), [&](const std::exception_ptr& thrown, T value) {
      if (thrown) std::rethrow_exception(thrown);
      result = std::move(value);
    });
    REQUIRE(wait([&] { return result.has_value(); }));
    return std::move(*result);
  }
  void run(asio::awaitable<void> work) {
    bool ended = false;
    asio::co_spawn(context_, std::move(work), [&](const std::exception_ptr& thrown) {
      if (thrown) std::rethrow_exception(thrown);
      ended = true;
    });
    REQUIRE(wait([&] { return ended; }));
  }

  template <class T>
  void spawn(asio::awaitable<T> work) {
    asio::co_spawn(context_, std::move(work), [](const std::exception_ptr&, const T&) {});
  }

  std::string busy;  // the server whose executor runs nothing

 private:
  asio::io_context context_;
  std::map<std::string, asio::io_context> own_contexts_;
  sandbox::TemporaryDirectory directory_;
  std::map<std::string, sandbox::PortLease> ports_;
  std::map<std::string, std::unique_ptr<Server>> servers_;
};

constexpr auto once = group::Repetition::forbidden;

}  // namespace

TEST_CASE("a server without others leads at once, and keeps its state over a restart only on disk") {
  Servers servers;
  auto options = servers.options("a");
  options.listen.clear();
  SECTION("on disk") {}
  SECTION("in memory") {
    options.folder.clear();
  }
  REQUIRE(servers.start(options));
  CHECK(servers.leader() == "a");
  CHECK(*servers.run(servers["a"].propose("x", once, 5000ms)) == "1");
  CHECK(servers["a"].status().is_part_of_quorum);
  servers.stop("a");
  REQUIRE(servers.start(options));
  CHECK(servers.leader() == "a");
  const auto second = *servers.run(servers["a"].propose("y", once, 5000ms));
  CHECK(second == (options.folder.empty() ? "1" : "2"));
}

TEST_CASE("servers with the same list become one group, and everyone can propose") {
  Servers servers;
  const std::vector<std::string> names{"a", "b", "c"};
  std::vector<std::string> nodes;
  for (const auto& name : names) nodes.push_back(servers.address(name));
  for (const auto& name : names) {
    auto options = servers.options(name);
    options.nodes = nodes;
    REQUIRE(servers.start(options));
  }
  REQUIRE(servers.waits_for_members(3));
  const auto leader = servers.leader();
  std::size_t count = 0;
  for (const auto& name : names) {
    CHECK(*servers.run(servers[name].propose(name, once, 5000ms)) == std::to_string(++count));
  }
  for (const auto& name : names) {
    REQUIRE(servers.run(servers[name].catch_up(5000ms)));
    CHECK(servers.at(name).texts.kept == names);
    CHECK(servers[name].status().leader_name == leader);
    CHECK(servers.at(name).leading == (name == leader ? std::vector<bool>{true} : std::vector<bool>{}));
  }

  SECTION("leadership goes to whom a part of the name means") {
    const std::string other = leader == "b" ? "c" : "b";
    REQUIRE(servers.run(servers[leader].yield(other, 5000ms)));
    REQUIRE(servers.wait([&] { return servers[other].leads() && servers.at(leader).leading.size() > 1; }));
    CHECK(servers.at(leader).leading == std::vector<bool>{true, false});
    CHECK_FALSE(servers[leader].leads());
    CHECK_FALSE(servers.run(servers[other].yield("nobody", 5000ms)));
  }
  SECTION("without its leader the group goes on, and the one that comes back gets what it missed") {
    servers.stop(leader);
    const auto next = servers.leader();
    CHECK(*servers.run(servers[next].propose("d", once, 5000ms)) == "4");
    auto options = servers.options(leader);
    options.nodes = nodes;
    REQUIRE(servers.start(options));
    REQUIRE(servers.run(servers[leader].catch_up(10000ms)));
    CHECK(servers.at(leader).texts.kept.size() == 4);
  }
  SECTION("one that comes back is no part of the quorum before it has what was committed while it was away") {
    const std::string away = leader == "b" ? "c" : "b";
    servers.stop(away);
    CHECK(*servers.run(servers[leader].propose("d", once, 5000ms)) == "4");
    auto options = servers.options(away);
    options.nodes = nodes;
    REQUIRE(servers.start(options, Applying::held_up));
    REQUIRE(servers.wait([&] {
      const auto status = servers[away].status();
      return status.leader_name == leader && status.committed >= servers[leader].status().committed;
    }));
    CHECK_FALSE(servers[away].status().is_part_of_quorum);
    CHECK(servers[away].status().trouble == "has not all of the group's state yet");
    servers.at(away).texts.gate.open();
    REQUIRE(servers.wait([&] { return servers[away].status().is_part_of_quorum; }));
    CHECK(servers.at(away).texts.kept.size() == 4);
  }
  SECTION("one that loses sight of its leader is no part of the quorum before it has all that the next one has") {
    const std::string behind = leader == "b" ? "c" : "b";
    REQUIRE(servers.wait([&] { return servers[behind].status().is_part_of_quorum; }));
    servers.at(behind).texts.gate.shut();
    CHECK(*servers.run(servers[leader].propose("d", once, 5000ms)) == "4");
    std::string next;
    for (const auto& name : names) {
      if (name != leader && name != behind) next = name;
    }
    REQUIRE(servers.run(servers[leader].yield(next, 5000ms)));
    REQUIRE(servers.wait([&] { return servers[behind].status().leader_name == next && servers[next].leads(); }));
    CHECK_FALSE(servers[behind].status().is_part_of_quorum);
    servers.at(behind).texts.gate.open();
    REQUIRE(servers.wait([&] { return servers[behind].status().is_part_of_quorum; }));
    CHECK(servers.at(behind).texts.kept.size() == 4);
  }
  SECTION("alone it says that it is no part of a quorum") {
    for (const auto& name : names) {
      if (name != leader) servers.stop(name);
    }
    REQUIRE(servers.wait([&] { return !servers[leader].leads(); }));
    REQUIRE(servers.wait([&] { return !servers[leader].status().is_part_of_quorum; }));
    CHECK_FALSE(servers[leader].status().trouble.empty());
    CHECK_FALSE(servers.run(servers[leader].propose("lost", once, 200ms)));
  }
  SECTION("what the leader says for itself goes to no other leader") {
    const auto as_leader = [&](const std::string& name) {
      return servers[name].propose("of " + name, group::Repetition::harmless, 60'000ms, group::Proposer::leader);
    };
    for (const auto& name : names) {
      CHECK(servers.run(servers[name].still_leads(5000ms)) == (name == leader));
      const auto said = servers.run(as_leader(name));
      CHECK(said.has_value() == (name == leader));
      if (!said) CHECK(said.error().code == consensus::Errc::not_leader);
    }
    for (const auto& name : names) {
      if (name != leader) servers.stop(name);
    }
    // Still in office, it can neither be sure that it leads nor commit anything.
    CHECK(servers[leader].leads());
    CHECK_FALSE(servers.run(servers[leader].still_leads(100ms)));
    const auto said = servers.run(as_leader(leader));
    REQUIRE_FALSE(said);
    CHECK(said.error().code == consensus::Errc::not_leader);
    CHECK(servers.at(leader).texts.kept.back() == "of " + leader);
    CHECK(servers.at(leader).texts.kept.size() == 4);
  }
  SECTION("a busy leader stays, and one that hangs is replaced") {
    const std::string other = leader == "b" ? "c" : "b";
    const auto term = servers[leader].status().term;
    const auto busy_until = std::chrono::steady_clock::now() + 5 * servers.options(leader).core.election_timeout;
    servers.busy = leader;
    CHECK(servers.run(servers[other].propose("d", once, 5000ms)));
    REQUIRE(servers.wait([&] { return std::chrono::steady_clock::now() > busy_until; }));
    CHECK(servers[other].status().term == term);

    REQUIRE(servers.wait([&] { return servers[other].status().term > term; }));
    CHECK(servers.run(servers[other].propose("e", once, 5000ms)));
    servers.busy.clear();
    CHECK_FALSE(servers.run(servers[leader].still_leads(5000ms)));
    REQUIRE(servers.run(servers[leader].catch_up(10000ms)));
    CHECK(servers.at(leader).texts.kept.size() == 5);
  }
  SECTION("a busy node that has lost and regained leadership does not act before it has been told both") {
    const std::string other = leader == "b" ? "c" : "b";
    servers.busy = leader;
    servers.spawn(servers[leader].yield(other, 5000ms));
    REQUIRE(servers.wait([&] { return servers[other].leads(); }));
    REQUIRE(servers.run(servers[other].yield(leader, 5000ms)));
    REQUIRE(servers.wait([&] {
      const auto status = servers[leader].status();
      return status.leader_name == leader && status.is_part_of_quorum;
    }));
    CHECK_FALSE(servers[leader].leads());
    auto stale = servers[leader].propose("stale", once, 5000ms, group::Proposer::leader);
    servers.busy.clear();
    const auto said = servers.run(std::move(stale));
    CHECK_FALSE(said);
    REQUIRE(servers.wait([&] { return servers[leader].leads(); }));
    CHECK(servers.at(leader).leading == std::vector<bool>{true, false, true});
  }
  SECTION("a member is removed by its address") {
    const std::string other = leader == "a" ? "b" : "a";
    REQUIRE(servers.run(servers[leader].remove(servers.address(other), 5000ms)));
    CHECK(servers[leader].status().members.size() == 2);
  }
}

TEST_CASE("a server joins the group of any member that it is told") {
  Servers servers;
  REQUIRE(servers.start(servers.options("a")));
  CHECK(servers.leader() == "a");
  for (const std::string name : {"b", "c"}) {
    auto options = servers.options(name);
    options.seeds = {servers.address(name == "b" ? "a" : "b")};
    REQUIRE(servers.start(options));
    REQUIRE(servers.wait([&] { return servers[name].status().is_part_of_quorum; }));
  }
  REQUIRE(servers.waits_for_members(3));
}

TEST_CASE("a server that was stopped on its way in goes on when it is started again") {
  Servers servers;
  REQUIRE(servers.start(servers.options("a")));
  CHECK(servers.leader() == "a");
  auto options = servers.options("b");
  options.seeds = {servers.address("a")};
  servers.let_in_as_learner(options);
  CHECK(servers["a"].status().members.back().kind == group::GroupMember::Kind::learner);
  REQUIRE(servers.start(options));
  REQUIRE(servers.waits_for_members(2));
}

TEST_CASE("servers join one that had been alone under an address that means nothing to them") {
  Servers servers;
  auto options = servers.options("a");
  options.listen.clear();
  options.address = "alone";
  REQUIRE(servers.start(options));
  CHECK(servers.leader() == "a");
  servers.stop("a");
  const std::vector<std::string> names{"a", "b", "c"};
  std::vector<std::string> nodes;
  for (const auto& name : names) nodes.push_back(servers.address(name));
  for (const auto& name : names) {
    options = servers.options(name);
    options.nodes = nodes;
    REQUIRE(servers.start(options));
  }
  REQUIRE(servers.waits_for_members(3));
}

TEST_CASE("a server that finds no group says what it waits for") {
  Servers servers;
  auto options = servers.options("b");
  options.nodes = {servers.address("a"), servers.address("b"), servers.address("c")};
  REQUIRE(servers.start(options));
  CHECK_FALSE(servers["b"].status().is_part_of_quorum);
  REQUIRE(servers.wait([&] { return servers["b"].status().trouble.find("1 of 3") != std::string::npos; }));
}
