// Tests the gate against a real node on simulated servers. It needs no database, and waits for nothing.
#include "schema_change_gate.hpp"

#include <iostream>
#include <orchestrator/testing/cluster.hpp>
#include <stdexcept>

int main() try {
  using namespace std::chrono_literals;
  using enum SchemaChangeGate::Decision;
  const auto expect = [](bool holds, const char* claim) {
    if (!holds) throw std::runtime_error(std::string("FAILED: ") + claim);
    std::cout << "ok: " << claim << '\n';
  };
  orchestrator::testing::Cluster cluster;
  SchemaChangeGate gate(cluster.control(), "shop", 5s);
  expect(gate.check() == proceed, "a healthy cluster lets the change proceed");

  cluster.set_lag(cluster.server(3), 20s);
  cluster.advance(15s);
  expect(gate.check() == throttle, "a lagging replica throttles it");

  cluster.set_lag(cluster.server(3), 0s);
  cluster.advance(10s);
  expect(gate.check() == proceed, "it proceeds when the replica has caught up");

  cluster.kill(cluster.server(1));
  cluster.advance(5s);
  expect(cluster.writable_server().value_or(cluster.server(1)) != cluster.server(1), "a replica becomes the master");
  expect(gate.check() == restart, "the failover restarts the change");
} catch (const std::exception& error) {
  std::cerr << error.what() << '\n';
  return 1;
}
