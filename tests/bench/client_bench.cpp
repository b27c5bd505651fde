// Prints the calls a second of a Client over HTTPS, and how soon it learns of a promotion.
// Usage: client_bench [PEER]. The peer is a program that is run with the group's URLs and CA file, and prints its own
// calls a second.
#include <cstdio>
#include <future>

#include "certificates.hpp"
#include "group_of_servers.hpp"
#include "mariadb_servers.hpp"
#include "orchestrator/client.hpp"
#include "process_figures.hpp"
#include "sandbox/accounts.hpp"
#include "text.hpp"
#include "wait_until.hpp"

namespace {

using namespace bench;
using namespace std::chrono_literals;
using orchestrator::blocking;
using orchestrator::Client;
using SystemClock = std::chrono::system_clock;

double calls_a_second(const std::function<void()>& call) {
  const auto start = Clock::now();
  int calls = 0;
  for (; Clock::now() < start + 3s; ++calls) call();
  return 1000 * calls / milliseconds_since(start);
}

// The time of the promotion, and that at which its event has arrived.
std::pair<SystemClock::time_point, SystemClock::time_point> await_event(Client& client, std::string revision) {
  while (true) {
    const auto found = blocking(client.events(revision, 30s)).value();
    if (found.events.empty()) throw std::runtime_error("no event has come");
    for (const auto& event : found.events) {
      if (std::holds_alternative<orchestrator::MasterChanged>(event.what)) return {event.at, SystemClock::now()};
    }
    revision = found.revision;
  }
}

// The baseline: watch(), and a look at the topology after each change.
SystemClock::time_point await_change(Client& client, std::string cursor, const topology::InstanceKey& successor) {
  for (const auto end = Clock::now() + 30s; Clock::now() < end;) {
    cursor = blocking(client.watch(cursor, 30s)).value().cursor;
    const auto servers = blocking(client.topology()).value();
    const auto found = std::ranges::find(servers, successor, &orchestrator::InstanceSummary::key);
    if (found != servers.end() && !found->is_read_only) return SystemClock::now();
  }
  throw std::runtime_error("watch() has reported no change");
}

void measure_promotions(Client& client, sandbox::Topology& servers) {
  const auto between = [](auto from, auto to) { return std::chrono::duration<double, std::milli>(to - from).count(); };
  std::vector<double> by_event;
  std::vector<double> by_watch;
  for (std::size_t round = 1; round <= 15; ++round) {
    orchestrator::SwitchoverOptions options;
    options.candidate = {servers[round % 2].host(), servers[round % 2].port()};
    auto event =
        std::async(std::launch::async, await_event, std::ref(client), blocking(client.events("", 0s)).value().revision);
    auto change = std::async(std::launch::async, await_change, std::ref(client),
                             blocking(client.watch("", 0s)).value().cursor, *options.candidate);
    blocking(client.switchover(options.candidate->to_string(), options)).value();
    const auto [promoted, told] = event.get();
    by_event.push_back(between(promoted, told));
    by_watch.push_back(between(promoted, change.get()));
  }
  print_figure("from a promotion to its event", by_event);
  print_figure("the same with watch() and topology()", by_watch);
}

}  // namespace

int main(int argc, char* argv[]) try {
  sandbox::Topology servers(e2e::mariadb_star(3));
  const sandbox::TemporaryDirectory directory;
  const test::CertificateAuthority authority(directory.path());
  const auto files = authority.issue("node", "IP:127.0.0.1");
  e2e::GroupOfServers group(3, {{"UseSSL", "true"},
                                {"SSLCAFile", e2e::quoted(authority.certificate().string())},
                                {"SSLCertFile", e2e::quoted(files.certificate.string())},
                                {"SSLPrivateKeyFile", e2e::quoted(files.key.string())},
                                {"MySQLTopologyUser", e2e::quoted(sandbox::recovery_account().name)},
                                {"MySQLTopologyPassword", e2e::quoted(sandbox::recovery_account().password)},
                                {"ReplicationUser", e2e::quoted(sandbox::replication_account().name)},
                                {"ReplicationPassword", e2e::quoted(sandbox::replication_account().password)}});
  orchestrator::ClientOptions access{.ca_file = authority.certificate().string()};
  std::vector<sandbox::Process> nodes;
  for (std::size_t number = 0; number < group.size(); ++number) {
    const auto url = "https://127.0.0.1:" + std::to_string(group.port(number));
    access.urls += url + " ";
    group[number].configure({{"HTTPAdvertise", e2e::quoted(url)}});
    nodes.emplace_back(sandbox::ProcessOptions{
        {e2e::program("orchestrator"), "-config", group[number].configuration_file().string(), "http"},
        group[number].directory() / "log",
        {},
        {}});
  }
  const auto client = Client::create(access).value();
  const auto is_ready = [&] {
    const auto first = blocking(client->events("0", 0s));
    const auto names_master = [](const auto& each) {
      return std::holds_alternative<orchestrator::MasterChanged>(each.what);
    };
    return blocking(client->discover({servers[0].host(), servers[0].port()})) && first &&
           std::ranges::any_of(first->events, names_master) && blocking(client->topology()).value().size() == 3;
  };
  if (!support::wait_until(is_ready, 30s)) throw std::runtime_error("the group does not serve:\n" + group[0].log());

  print_figure("topology(), one client", {calls_a_second([&] { blocking(client->topology()).value(); })}, "a second");
  print_figure("the same with a new client for each call",
               {calls_a_second([&] { blocking(Client::create(access).value()->topology()).value(); })}, "a second");
  if (argc > 1)
    print_figure("the peer", {std::stod(e2e::run({{argv[1], access.urls, access.ca_file}, {}}).output)}, "a second");
  measure_promotions(*client, servers);
} catch (const std::exception& error) {
  std::fprintf(stderr, "client_bench: %s\n", error.what());
  return 1;
}
