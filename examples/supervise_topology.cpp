// Fails a cluster over automatically, publishes its master to Consul, and keeps old masters read-only:
//   ORCHESTRATOR_USER=… ORCHESTRATOR_PASSWORD=… example_supervise_topology STATE-FILE CONSUL ALIAS SERVER…
// The file keeps what a restart must not lose: unfinished recoveries, the fence list, and when the last failover was.
#include <boost/asio/io_context.hpp>
#include <cstdlib>
#include <iostream>
#include <kvstore/consul.hpp>
#include <kvstore/master_publisher.hpp>
#include <topology/supervisor.hpp>
#include <utility>

namespace {

std::string environment(const char* name) {
  const char* value = std::getenv(name);
  return value == nullptr ? std::string() : std::string(value);
}

boost::asio::awaitable<topology::Result<void>> publish(kvstore::MasterPublisher& publisher, std::string alias,
                                                       topology::InstanceKey master) {
  std::vector<kvstore::ClusterMaster> masters{{.alias = alias, .hostname = master.hostname, .port = master.port}};
  const auto report = co_await publisher.publish(std::move(masters));
  if (report.count(kvstore::PublishOutcome::failed) > 0) {
    co_return topology::make_error(topology::Errc::connection_failed, "cannot write to Consul");
  }
  co_return topology::Result<void>();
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
  kvstore::MasterPublisher publisher({*consul}, {});

  // Recoveries are recorded by cluster id, so the id must be the same after a restart.
  topology::DiscoveryMemory memory;
  for (int at = 4; at < argc; ++at) {
    const auto server = topology::parse_instance_key(argv[at]);
    if (!server) return fail(server.error().message());
    memory.cluster_ids[*server] = alias;
  }
  memory.alias_overrides[alias] = alias;

  boost::asio::io_context loop(1);
  auto account = std::make_shared<topology::mysql::ProbeSettings>();
  account->credentials = {environment("ORCHESTRATOR_USER"), environment("ORCHESTRATOR_PASSWORD")};
  topology::Discovery discovery(loop.get_executor(), {}, account, {});
  discovery.restore(memory);
  for (const auto& [server, cluster] : memory.cluster_ids) discovery.add_seed(server);

  topology::SupervisorPorts ports(**store);
  ports.publish = [&](const std::string& /*alias*/, topology::InstanceKey master) {
    return publish(publisher, alias, std::move(master));
  };
  ports.events.on_log = [](auto /*level*/, const auto& /*fields*/, const std::string& text) {
    std::cout << text << '\n' << std::flush;
  };
  bool is_watching = false;
  ports.events.on_analyzed = [&](const auto& /*findings*/, auto /*lasted*/) {
    const auto picture = discovery.topology();
    const bool has_replicas = picture->nodes().size() > picture->clusters().size();
    if (has_replicas && !std::exchange(is_watching, true)) std::cout << "watching " << alias << '\n' << std::flush;
  };
  topology::Supervisor supervisor(loop.get_executor(), discovery, topology::SupervisorPolicy(account), ports);
  supervisor.lead();
  loop.run();
}
