// Each fault acts on the main service of a host.
#include "faults.hpp"

#include <algorithm>
#include <format>

#include "installation.hpp"

namespace deployments {

using namespace std::chrono_literals;

namespace {

bool is_node(const Host& host) {
  return host.name().starts_with("orc");
}

bool is_server(const Host& host) {
  return host.name().starts_with("db");
}

std::string service_of(const Scene& scene, const Host& host) {
  return is_server(host) ? scene.deployment.server(host.name()).service() : is_node(host) ? "orchestrator" : "haproxy";
}

// A server that cannot write may end, and the operator then starts it.
ActiveFault fill_disk(Scene& scene, const Host& host) {
  const std::string folder = is_server(host) ? data_folder : state_folder;
  host.fill_disk(folder);
  return ActiveFault([&host, folder, service = service_of(scene, host)] {
    host.free_disk(folder);
    host.run("systemctl start " + service);
  });
}

}  // namespace

ActiveFault::~ActiveFault() {
  try {
    if (repair_) repair_();
  } catch (const std::exception& error) {
    say(std::string("the fault has not ended: ") + error.what());
  }
}

const Host& find_target(Scene& scene, std::string_view target) {
  auto& deployment = scene.deployment;
  const auto& site = deployment.primary();
  if (target == "master") return deployment.master().host();
  if (target == "client") return *site.proxy;
  if (target == "replica") {
    auto servers = deployment.members();
    std::erase(servers, &deployment.master());
    return scene.any_of(servers)->host();
  }
  const auto address = ask(site, "raft-leader").output;
  const auto leader = std::ranges::find_if(site.nodes, [&](const Host* each) {
    return address.starts_with(each->name() + ":") || address.starts_with(each->address() + ":");
  });
  return leader == site.nodes.end() ? *site.nodes.front() : **leader;
}

ActiveFault cut_power(Scene& scene, const Host& host) {
  constexpr std::size_t most_unsynced_bytes = 30'000;  // of some seconds
  auto& deployment = scene.deployment;
  const auto service = service_of(scene, host);
  say("the power of " + host.name() + " fails");
  deployment.disconnect(host);
  host.run(std::format("systemctl kill {} KILL", service));
  if (is_server(host)) {
    deployment.server(host.name()).lose_unsynced_data(below(scene.random, most_unsynced_bytes));
    scene.has_cause_for_doubt = true;
    if (!deployment.choices.runs_setup() && !deployment.choices.has("safe-flushing")) {
      scene.may_accept_loss = true;
      scene.judge.admit_loss(host.name(), Clock::now() - 15s);
    }
  }
  return ActiveFault([&deployment, &host, service] {
    deployment.reconnect(host);
    host.run("systemctl start " + service);
  });
}

ActiveFault strike(Scene& scene, std::string_view kind, const Host& host) {
  if (kind == "power-cut") return cut_power(scene, host);
  say(std::format("{} of {}", kind, host.name()));
  if (kind == "full-disk") return fill_disk(scene, host);
  if (kind == "partition") {
    scene.deployment.disconnect(host);
    return ActiveFault([&scene, &host] { scene.deployment.reconnect(host); });
  }
  const auto service = service_of(scene, host);
  if (kind == "freeze") {
    host.run(std::format("systemctl kill {} STOP", service));
    return ActiveFault(
        [&host, service] { host.run(std::format("systemctl kill {0} CONT; systemctl start {0}", service)); });
  }
  // The operator's own command is a client too.
  if (kind == "kill" && service == "haproxy")
    scene.deployment.primary().console->run("pkill -KILL -f ^orchestrator-client || true");
  host.run(std::format(R"(systemctl {})", kind == "kill" ? "kill " + service + " KILL" : "restart " + service));
  return ActiveFault([&host, service] { host.run("systemctl start " + service); });
}

}  // namespace deployments
