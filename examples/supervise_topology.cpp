// Fails a cluster over automatically, publishes its master to Consul, and keeps old masters read-only:
//   ORCHESTRATOR_USER=… ORCHESTRATOR_PASSWORD=… example_supervise_topology STATE-FILE CONSUL ALIAS SERVER…
// The file keeps what a restart must not lose: unfinished recoveries, the fence list, and when the last failover was.
// STATE-FILE.topology keeps the last topology, without which a master that is dead at the start cannot be replaced.
#include <boost/asio/io_context.hpp>
#include <cstdlib>
#include <iostream>
#include <kvstore/consul.hpp>
#include <kvstore/reconciler.hpp>
#include <optional>
#include <topology/stored_observation.hpp>
#include <topology/supervisor.hpp>
#include <utility>

namespace {

std::string environment(const char* name) {
  const char* value = std::getenv(name);
  return value == nullptr ? std::string() : std::string(value);
}

using Masters = kvstore::Reconciler::Masters;

// If this fails, the reconciler keeps trying.
boost::asio::awaitable<topology::Result<void>> publish(kvstore::Reconciler& reconciler, std::string alias,
                                                       topology::InstanceKey master) {
  Masters masters{{.alias = alias, .hostname = master.hostname, .port = master.port}};
  const auto report = co_await reconciler.force(std::move(masters));
  const auto& error = report.clusters.at(0).error;
  co_return error ? topology::make_error(topology::Errc::connection_failed, error->message())
                  : topology::Result<void>();
}

// None while the master is down or being replaced, so that the key stays as it is.
boost::asio::awaitable<Masters> current_master(topology::Discovery& discovery, const topology::Supervisor& supervisor,
                                               std::string alias) {
  Masters masters;
  const auto snapshot = discovery.topology();
  for (const auto& cluster : snapshot->clusters()) {
    const auto index = snapshot->writable_master(cluster);
    if (cluster.alias != alias || !index) continue;
    const auto& master = snapshot->node(*index);
    if (master.observation->check.last_check_valid && !supervisor.is_replaced(master.key())) {
      masters.push_back({.alias = alias, .hostname = master.key().hostname, .port = master.key().port});
    }
  }
  co_return masters;
}

void print(const std::string& text) {
  std::cout << text << '\n' << std::flush;
}

int fail(const std::string& message) {
  std::cerr << message << '\n';
  return 1;
}

}  // namespace

int main(int argc, char* argv[]) {
  if (argc < 5) return fail("usage: example_supervise_topology STATE-FILE CONSUL ALIAS SERVER...");
  const std::string alias = argv[3];
  const auto store = topology::supervisor::open_file_store(argv[1]);
  if (!store) return fail(store.error().message());
  const auto consul = kvstore::make_consul_store({.address = argv[2]});
  if (!consul) return fail(consul.error().message());
  const auto topology_file = std::string(argv[1]) + ".topology";
  auto memory = topology::load_memory(topology_file);
  if (!memory) return fail(memory.error().message());

  // Recoveries are recorded by cluster id, so the id must be the same after a restart.
  std::vector<topology::InstanceKey> seeds;
  for (int at = 4; at < argc; ++at) {
    const auto server = topology::parse_instance_key(argv[at]);
    if (!server) return fail(server.error().message());
    memory->cluster_ids.try_emplace(seeds.emplace_back(*server), alias);
  }
  memory->alias_overrides[alias] = alias;

  boost::asio::io_context loop(1);
  auto account = std::make_shared<topology::mysql::ProbeSettings>();
  account->credentials = {environment("ORCHESTRATOR_USER"), environment("ORCHESTRATOR_PASSWORD")};
  topology::Discovery discovery(loop.get_executor(), {}, account, {.on_error = print});
  discovery.restore(std::move(*memory));
  for (const auto& seed : seeds) discovery.add_seed(seed);

  std::optional<topology::Supervisor> supervisor;
  kvstore::Reconciler reconciler(loop.get_executor(), *consul, {},
                                 {.wanted = [&] { return current_master(discovery, *supervisor, alias); },
                                  .log = [](auto /*severity*/, const std::string& text) { print(text); }});
  topology::SupervisorPorts ports(**store);
  ports.publish = [&](const std::string& /*alias*/, topology::InstanceKey master) {
    return publish(reconciler, alias, std::move(master));
  };
  ports.events.on_log = [](auto /*level*/, const auto& /*fields*/, const std::string& text) { print(text); };
  bool is_watching = false;
  std::chrono::steady_clock::time_point next_save;
  ports.events.on_analyzed = [&](const auto& /*findings*/, auto /*lasted*/) {
    reconciler.start();  // not before the supervisor knows which masters were replaced
    const auto now = std::chrono::steady_clock::now();
    if (now < next_save) return;
    next_save = now + std::chrono::seconds(1);
    const auto saved = topology::save_memory(topology_file, discovery.memory());
    if (!saved) print("cannot save the topology: " + saved.error().message());
    const auto snapshot = discovery.topology();
    const bool has_replicas = snapshot->nodes().size() > snapshot->clusters().size();
    if (has_replicas && !std::exchange(is_watching, true)) print("watching " + alias);
  };
  supervisor.emplace(loop.get_executor(), discovery, topology::SupervisorPolicy(account), ports).lead();
  loop.run();
}
