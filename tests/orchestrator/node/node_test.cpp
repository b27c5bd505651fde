// Nodes inside this process.
#include "orchestrator/node.hpp"

#include <atomic>
#include <boost/asio/steady_timer.hpp>
#include <boost/asio/use_awaitable.hpp>
#include <csignal>
#include <deque>
#include <future>
#include <mutex>

#include "catch.hpp"
#include "control_contract.hpp"
#include "group_of_servers.hpp"
#include "kvstore/memory_store.hpp"
#include "mariadb_servers.hpp"
#include "sandbox/accounts.hpp"
#include "text.hpp"

using namespace control_contract;
using orchestrator::Node;
using orchestrator::NodeErrc;
using orchestrator::NodeState;
using orchestrator::Settings;

namespace {

class Log {
 public:
  orchestrator::LogSink sink() {
    return [this](const orchestrator::LogEntry& entry) {
      const std::scoped_lock lock(mutex_);
      text_ += std::string(entry.text) + "\n";
    };
  }
  std::string text() {
    const std::scoped_lock lock(mutex_);
    return text_;
  }
  bool has(const std::string& part) { return e2e::contains(text(), part); }

 private:
  std::mutex mutex_;
  std::string text_;
};

// Throws from the first watch of the replica lists.
struct ThrowingStore final : kvstore::MemoryStoreOperations {
  ThrowingStore() : MemoryStoreOperations("own") {}
  boost::asio::awaitable<kvstore::Result<kvstore::Revision>> watch(std::string folder, kvstore::Revision seen,
                                                                   kvstore::Deadline deadline) override {
    if (folder.starts_with("replicas") && ++replica_watches == 1) throw std::runtime_error("a bug in the store");
    return MemoryStoreOperations::watch(std::move(folder), seen, deadline);
  }
  std::atomic<int> replica_watches = 0;
};

Settings settings_of(const e2e::RunningServer& server) {
  return Settings::load(server.configuration_file()).value();
}

auto handler_of(int signal) {
  struct sigaction action{};
  ::sigaction(signal, nullptr, &action);
  return action.sa_handler;
}

enum class HookBehavior { refuses, throws, hangs, agrees };

boost::asio::awaitable<std::string> behave(HookBehavior behavior) {
  const auto executor = co_await boost::asio::this_coro::executor;
  boost::asio::steady_timer timer(executor, behavior == HookBehavior::hangs ? 1h : 0h);
  co_await timer.async_wait(boost::asio::use_awaitable);
  if (behavior == HookBehavior::throws) throw std::runtime_error("a bug in the hook");
  co_return behavior == HookBehavior::refuses ? "change freeze" : "";
}

}  // namespace

TEST_CASE("Three nodes in one process form a group, and Control works on its leader and a follower") {
  sandbox::Topology servers(e2e::mariadb_star(3));
  const auto key = [&](std::size_t at) { return InstanceKey{servers[at].host(), servers[at].port()}; };
  e2e::GroupOfServers files(3, {{"MySQLTopologyUser", e2e::quoted(sandbox::recovery_account().name)},
                                {"MySQLTopologyPassword", e2e::quoted(sandbox::recovery_account().password)},
                                {"AuthenticationMethod", R"("basic")"},
                                {"HTTPAuthUser", R"("ann")"},
                                {"HTTPAuthPassword", R"("secret")"},
                                {"URLPrefix", R"("/orc")"}});
  std::deque<Log> logs(3);
  std::vector<std::unique_ptr<Node>> nodes;
  for (std::size_t at = 0; at < 3; ++at) {
    nodes.push_back(Node::start(settings_of(files[at]), {.log = logs[at].sink()}).value());
  }
  const auto find_leader = [&] {
    return static_cast<std::size_t>(
        std::ranges::find_if(nodes, [](const auto& node) { return node->status().value().is_leader; }) - nodes.begin());
  };
  std::size_t leader = 0;
  REQUIRE(support::wait_until([&] { return (leader = find_leader()) < 3; }, 30s));
  auto& follower = nodes[(leader + 1) % 3]->control();
  REQUIRE(support::wait_until([&] { return kind_of(follower.discover(key(0))) == "ok"; }, 30s));
  REQUIRE(has_two_replicas(follower, key(0)));
  check_contract(nodes[leader]->control(), key(0), key(1), key(2));
  check_contract(follower, key(0), key(1), key(2));
  check_administration(follower);
  for (std::size_t at = 0; at < 3; ++at) {
    CHECK(logs[at].has("serves on " + files[at].url()));
    CHECK_FALSE(logs[at].has("serves on " + files[(at + 1) % 3].url()));
  }

  leader = find_leader();
  REQUIRE(nodes.at(leader)->stop().has_value());
  CHECK_FALSE(logs[leader].has("nobody takes over"));
  CHECK(kind_of(nodes[leader]->control().disable_recoveries()) == "unavailable");
  CHECK(kind_of(nodes[(leader + 1) % 3]->control().disable_recoveries()) == "ok");

  auto& rest = nodes[(leader + 1) % 3]->control();
  CHECK(kind_of(rest.remove_member(files.raft_address(leader))) == "ok");
  const auto next = files.raft_address((find_leader() == (leader + 1) % 3 ? leader + 2 : leader + 1) % 3);
  CHECK(kind_of(rest.transfer_leadership(next)) == "ok");
  CHECK(support::wait_until([&] { return blocking(rest.group()).value().leader == next; }, 30s));
  CHECK(blocking(rest.group()).value().members.size() == 2);
}

TEST_CASE("A node takes accounts, promotion rules and hooks from functions, and names a voter without them") {
  sandbox::Topology servers(e2e::mariadb_star(3));
  const auto key = [&](std::size_t at) { return InstanceKey{servers[at].host(), servers[at].port()}; };
  std::atomic behavior = HookBehavior::refuses;
  Log log;
  orchestrator::NodeOptions options{.log = log.sink(), .stores = {std::make_shared<kvstore::MemoryStore>("own")}};
  options.ports.credentials = [account = sandbox::recovery_account()](const InstanceKey&) {
    return topology::mysql::Credentials{account.name, account.password};
  };
  options.ports.promotion_rule = [preferred = key(2)](const InstanceKey& server) {
    return server == preferred ? topology::PromotionRule::prefer : throw std::runtime_error("not in the inventory");
  };
  options.ports.hooks[topology::HookMoment::pre_graceful_takeover] = [&](const auto&) { return behave(behavior); };
  e2e::GroupOfServers files(2, {{"MySQLTopologyUser", R"("nobody")"},
                                {"ReplicationUser", e2e::quoted(sandbox::replication_account().name)},
                                {"ReplicationPassword", e2e::quoted(sandbox::replication_account().password)},
                                {"AuditToBackendDB", "true"},
                                {"PreGracefulTakeoverProcessesTimeoutSeconds", "1"}});
  const auto node = Node::start(settings_of(files[0]), options).value();
  const auto plain = Node::start(settings_of(files[1]), {.log = log.sink()}).value();
  auto& control = node->control();
  REQUIRE(support::wait_until(
      [&] {
        if (!node->status().value().is_leader) kind_of(control.transfer_leadership(files.raft_address(0)));
        return kind_of(control.discover(key(0))) == "ok";
      },
      30s, 100ms));
  REQUIRE(has_two_replicas(control, key(0)));
  REQUIRE(node->reload().has_value());

  const Request takeover("graceful-master-takeover-auto", key(0));
  for (const auto& [kind, text] :
       {std::pair(HookBehavior::refuses, "change freeze"), std::pair(HookBehavior::throws, "a bug in the hook"),
        std::pair(HookBehavior::hangs, "did not end within 1000 ms")}) {
    behavior = kind;
    CHECK_THAT(blocking(control.run(takeover)).error().message, Catch::Contains(text));
  }
  behavior = HookBehavior::agrees;
  CHECK(blocking(control.run(takeover)).value().successor == key(2));
  CHECK(log.has("NodePorts::promotion_rule threw an exception"));
  CHECK(kind_of(control.publish(key(2).to_string())) == "ok");
  CHECK(blocking(control.stores()).value().at(0).masters.at(0).value == key(2).to_string());
  CHECK(blocking(control.audit({.instance = key(0).to_string()})).value().at(0).instance == key(0));
  const auto names_ports = [](const auto& each) { return e2e::contains(each.problem, "NodeOptions::ports"); };
  CHECK(support::wait_until(
      [&] { return std::ranges::any_of(blocking(control.group()).value().problems, names_ports); }, 40s, 200ms));
}

TEST_CASE("A node reports its states, reloads, and leaves the signals of the process alone") {
  const auto handlers = [] { return std::array{handler_of(SIGPIPE), handler_of(SIGHUP), handler_of(SIGTERM)}; };
  const auto before = handlers();
  e2e::RunningServer file;
  std::vector<NodeState> states;
  const auto node =
      Node::start(settings_of(file), {.log = [](const auto&) { throw std::runtime_error("a broken log"); },
                                      .on_state = [&](NodeState state) { states.push_back(state); }})
          .value();
  CHECK((handlers() == before));
  CHECK(node->status().value().url == file.url());
  CHECK(kind_of(node->control().disable_recoveries()) == "ok");

  const auto read_only = Settings::parse(R"({"ReadOnly": true, "ListenAddress": "127.0.0.1:1"})").value();
  CHECK_THAT(node->reload(read_only).value(), Catch::Contains("ListenAddress"));
  CHECK(kind_of(node->control().enable_recoveries()) == "access-denied");
  CHECK(node->reload(settings_of(file)).value().empty());
  file.write_configuration("{ no JSON");
  CHECK(node->reload().error().code == NodeErrc::invalid_argument);
  CHECK(kind_of(node->control().enable_recoveries()) == "ok");

  CHECK(node->stop().has_value());
  CHECK(node->stop().has_value());
  CHECK(node->status().value().state == NodeState::stopped);
  CHECK(node->reload().error().code == NodeErrc::unavailable);
  using enum NodeState;
  CHECK(states ==
        std::vector{starting, ready, reloading, ready, reloading, ready, reloading, ready, stopping, stopped});
}

TEST_CASE("Bad arguments and a failed start give typed errors") {
  CHECK_THAT(Settings::parse(R"({"InstancePollSeconds": "x"})").error().message(),
             Catch::Contains("InstancePollSeconds"));
  CHECK(Settings::parse("").has_error());
  CHECK_THAT(Settings::load("/nonexistent.json").error().message(), Catch::Contains("/nonexistent.json"));

  e2e::RunningServer file;
  const auto settings = settings_of(file);
  const auto named = [](const char* name) { return std::make_shared<kvstore::MemoryStore>(name); };
  using Stores = std::vector<std::shared_ptr<kvstore::KvStore>>;
  for (const auto& stores : {Stores{nullptr}, Stores{named("consul")}, Stores{named("a"), named("a")}}) {
    CHECK(Node::start(settings, {.stores = stores}).error().code == NodeErrc::invalid_argument);
  }
  CHECK(Node::start(settings, {.token = "a\r\nb"}).error().code == NodeErrc::invalid_argument);
  const auto former = std::signal(SIGCHLD, SIG_IGN);
  CHECK(Node::start(settings).error().code == NodeErrc::invalid_argument);
  std::signal(SIGCHLD, former);

  Log log;
  std::promise<Node*> made;
  std::optional<NodeErrc> from_callback;
  const auto stop_from_callback = [&](NodeState state) {
    if (state == NodeState::ready) from_callback = made.get_future().get()->stop().error().code;
  };
  const auto first = Node::launch(settings, {.log = log.sink(), .on_state = stop_from_callback}).value();
  made.set_value(first.get());
  REQUIRE(support::wait_until([&] { return first->status().value().state == NodeState::ready; }, 20s));
  CHECK(from_callback == NodeErrc::invalid_argument);

  NodeState last = NodeState::starting;
  const auto second = Node::start(settings, {.log = log.sink(), .on_state = [&](NodeState state) { last = state; }});
  CHECK(second.error().code == NodeErrc::cannot_start);  // the state is in use
  CHECK(log.has("orchestrator cannot start: " + second.error().message));
  CHECK(last == NodeState::failed);
}

TEST_CASE("A loop that throws is logged and goes on") {
  const e2e::RunningServer file(e2e::Settings{{"KVClusterReplicasPrefix", R"("replicas")"}});
  const auto store = std::make_shared<ThrowingStore>();
  Log log;
  const auto node = Node::start(settings_of(file), {.log = log.sink(), .stores = {store}}).value();
  CHECK(support::wait_until([&] { return store->replica_watches > 1; }, 10s));
  CHECK_THAT(log.text(), Catch::Contains("watching the published replicas failed: a bug in the store"));
}
