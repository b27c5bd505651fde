// One node whose peer is the test: what another leader's entries mean for what the node had before, and what it says of
// where it is.
#include <algorithm>

#include "catch.hpp"
#include "consensus/asio_runtime.hpp"
#include "consensus/memory_log_store.hpp"
#include "consensus/memory_snapshot_store.hpp"
#include "consensus/memory_transport.hpp"
#include "consensus/node.hpp"
#include "event_loop.hpp"
#include "list_machine.hpp"
#include "node/envelope.hpp"
#include "node/requests.hpp"
#include "transport/recorder.hpp"

namespace consensus_test {
namespace {

using namespace consensus;
using namespace std::chrono_literals;

const NodeId self = make_node_id("a", Incarnation{1});
const NodeId leader("b");

Configuration group_with(const std::string& address) {
  Configuration group;
  group.voters = {{self, address}, {leader, "b"}};
  return group;
}

// The node "a", started at the address "here" with this log.
class Follower {
 public:
  Follower() : runtime_(loop_.context().get_executor(), "a"), policy_(runtime_), network_(runtime_, policy_) {}
  ~Follower() { loop_.run(node_->stop()); }

  Entry append(Term term, EntryKind kind, Payload payload) {
    Write write;
    write.append.push_back(make_entry(log_->stored().last, term, kind, std::move(payload)));
    write.hard_state = HardState{term, std::nullopt};
    REQUIRE(log_->apply(write));
    return write.append.front();
  }
  void commit(Index index) {
    Write write;
    write.commit = index;
    REQUIRE(log_->apply(write));
  }
  void start() {
    log_store_.emplace(log_, Incarnation{1});
    node_transport_.emplace(runtime_, network_, MemoryTransportOptions{.group = "test", .address = "here"});
    leader_transport_.emplace(runtime_, network_, MemoryTransportOptions{.group = "test", .address = "b"});
    NodeOptions options;
    options.name = "a";
    options.address = "here";
    options.housekeeping_interval = std::chrono::milliseconds(10);
    node_.emplace(options, NodePorts{runtime_, *log_store_, snapshots_, *node_transport_, machine},
                  [](const NodeEvent&) {});
    REQUIRE(loop_.run(leader_transport_->start(recorder, leader)));
    leader_transport_->set_peers(std::vector<Member>{{self, "here"}});
    REQUIRE(loop_.run(node_->start()));
  }
  // The leader puts an entry of its own behind this place.
  void replace_behind(const LogPosition& place) {
    AppendRequest request;
    request.previous_index = place.index;
    request.previous_term = place.term;
    request.commit = place.index;
    request.entries.push_back(make_entry(place, Term(5), EntryKind::command, seal("", "of the leader")));
    leader_transport_->send({leader, self, Term(5), std::move(request)});
  }
  // Where the node says that it is, once it does.
  Member announced() {
    REQUIRE(wait([&] { return !recorder.requests.empty(); }));
    const std::string& request = recorder.requests.front();
    const Result<NodeRequest> decoded = decode_request(request.substr(request.find(": ") + 2));
    REQUIRE(decoded);
    return std::get<MoveRequest>(decoded->body).member;
  }
  // What the other member asks of the node.
  Result<std::string> ask(NodeRequest request) {
    request.patience = std::chrono::seconds(10);
    return loop_.run(leader_transport_->request("here", encode(request), request.patience));
  }
  void join(const std::vector<std::string>& seeds) { REQUIRE(loop_.run(node_->join(seeds, {}))); }
  template <class Condition>
  [[nodiscard]] bool wait(Condition condition) {
    return loop_.wait_until(condition);
  }

  MemoryLog& log() { return *log_; }
  Node& node() { return *node_; }

  ListMachine machine;
  Recorder recorder;

 private:
  test::Loop loop_;
  AsioRuntime runtime_;
  LossyNetwork policy_;
  MemoryNetwork network_;
  std::shared_ptr<MemoryLog> log_ = std::make_shared<MemoryLog>();
  MemorySnapshotStore snapshots_;
  std::optional<MemoryLogStore> log_store_;
  std::optional<MemoryTransport> node_transport_;
  std::optional<MemoryTransport> leader_transport_;
  std::optional<Node> node_;
};

TEST_CASE("a node whose damaged log had another history than its state says so, and has to join anew") {
  Follower follower;
  const Entry first = follower.append(Term(1), EntryKind::configuration, encode(group_with("here")));
  follower.commit(first.index);
  // What was committed there had taken this entry's place, and the damage took it away again.
  const Entry stale = follower.append(Term(1), EntryKind::command, seal("a key", "never committed"));
  follower.log().damage_from(stale.index.next());
  REQUIRE(follower.machine.apply(std::vector<Command>{{stale.index, "committed"}}, stale.index));
  follower.start();
  CHECK(follower.node().status().damage);

  follower.replace_behind(first.position());
  REQUIRE(follower.wait([&] { return follower.node().status().failed.has_value(); }));
  CHECK(follower.node().status().failed->code == Errc::corrupt);
  CHECK(follower.log().stored().last == stale.position());
}

TEST_CASE("a node tells its address again when another leader replaces the entry that had it right") {
  Follower follower;
  const Entry first = follower.append(Term(1), EntryKind::configuration, encode(group_with("elsewhere")));
  follower.commit(first.index);
  follower.append(Term(2), EntryKind::configuration, encode(group_with("here")));
  follower.start();
  CHECK(follower.recorder.requests.empty());

  follower.replace_behind(first.position());
  CHECK(follower.announced() == Member{self, "here"});
}

TEST_CASE("a node that hears of no leader tells where it is, also when its damaged log knows of nobody") {
  Follower follower;
  Configuration alone;
  alone.voters = {{self, "here"}};
  const Entry first = follower.append(Term(1), EntryKind::configuration, encode(alone));
  follower.commit(first.index);
  const Entry lost = follower.append(Term(1), EntryKind::configuration, encode(group_with("here")));
  follower.log().damage_from(lost.index);
  follower.start();
  follower.join({"b"});

  CHECK(follower.announced() == Member{self, "here"});
}

TEST_CASE("a new address is taken from members only: whoever was removed has to ask to be let in") {
  Follower node;
  Configuration alone;
  alone.voters = {{self, "here"}};
  node.commit(node.append(Term(1), EntryKind::configuration, encode(alone)).index);
  node.start();
  // A new leader takes no change before it has committed an entry of its term.
  REQUIRE(node.wait([&] {
    const auto core = node.node().status().core;
    return core.role == Role::leader && core.commit > Index(1);
  }));

  NodeRequest request;
  request.body = MoveRequest{{make_node_id("c", Incarnation{3}), "b"}};
  CHECK(node.ask(request).error().code == Errc::not_member);
  CHECK(node.node().status().core.configuration.members().size() == 1);
  request.body = JoinRequest{{make_node_id("c", Incarnation{3}), "b"}};
  CHECK(node.ask(request));
  CHECK(node.node().status().core.configuration.members().size() == 2);
}

}  // namespace
}  // namespace consensus_test
