// What publishing 1,000 clusters to three real stores costs at rest, and how soon an edit by hand is repaired.

#include <algorithm>
#include <cstdio>
#include <ctime>
#include <stdexcept>

#include "fleet.hpp"
#include "leader/publishing.hpp"
#include "logging/log.hpp"
#include "store_client.hpp"
#include "three_stores.hpp"

namespace {

using namespace std::chrono_literals;
using Clock = std::chrono::steady_clock;

constexpr std::size_t clusters = 1000;
constexpr std::chrono::seconds rest{30};
constexpr double seconds_between_full_comparisons = 300;

double processor_seconds() {
  return static_cast<double>(std::clock()) / CLOCKS_PER_SEC;
}

template <class Condition>
double milliseconds_until(kvstore_test::Loop& loop, Condition condition) {
  const auto begun = Clock::now();
  while (!condition()) {
    if (Clock::now() - begun > 60s) throw std::runtime_error("the stores are not in step after a minute");
    loop.context().run_for(5ms);
  }
  return std::chrono::duration<double, std::milli>(Clock::now() - begun).count();
}

void measure_repairs(kvstore_test::Loop& loop, kvstore::KvStore& store) {
  const std::string key = "mysql/master/127.0.0.1:1";
  kvstore_test::Client by_hand(loop, store);
  std::vector<double> times;
  for (int edit = 0; edit < 5; ++edit) {
    by_hand.put({key, "nowhere"}).value();
    times.push_back(milliseconds_until(loop, [&] { return by_hand.get(key).value().value != "nowhere"; }));
    loop.context().run_for(3s);  // the repair is a change, too, after which the store is read again
  }
  std::ranges::sort(times);
  std::printf("%s: an edit is repaired after %.0f ms, at worst %.0f ms\n", std::string(store.name()).c_str(),
              times[times.size() / 2], times.back());
}

}  // namespace

int main() {
  const orchestrator::LogScope warnings_only([](const orchestrator::LogEntry& entry) {
    if (entry.level != orchestrator::LogLevel::info) std::fprintf(stderr, "%s\n", std::string(entry.text).c_str());
  });
  const kvstore_test::ThreeStores stores;
  topology_test::Fleet fleet;
  for (std::size_t port = 1; port <= clusters; ++port) fleet.add("127.0.0.1:" + std::to_string(port));
  auto picture = std::make_shared<const topology::Topology>(fleet.build());

  std::size_t writes = 0;
  orchestrator::PublishingSettings settings;
  settings.kv.consul_address = stores.consul.address();
  settings.kv.etcd_addresses = stores.etcd.endpoints();
  settings.kv.zk_address = stores.zookeeper_address();
  settings.on_report = [&](const auto& report) { writes += report.count(kvstore::PublishOutcome::published); };
  kvstore_test::Loop loop;
  const auto publishing =
      orchestrator::Publishing::make(loop.context().get_executor(), settings, [&] { return picture; }).value();
  publishing->start();
  milliseconds_until(loop, [&] { return orchestrator::trouble_of(loop.run(publishing->submit(picture, {}))).empty(); });
  milliseconds_until(loop, [&] {  // the first writes set off comparisons of their own
    const auto revision = publishing->revision();
    loop.context().run_for(8s);
    return publishing->revision() == revision;
  });

  writes = 0;
  auto before = processor_seconds();
  loop.context().run_for(rest);
  const auto watching = (processor_seconds() - before) / static_cast<double>(rest.count());
  before = processor_seconds();
  loop.run(publishing->submit(picture, {}));
  const auto polling = processor_seconds() - before;
  const auto at_rest = watching + polling / seconds_between_full_comparisons;
  std::printf("%zu clusters at rest: %zu writes, %.2f %% of a core, %.3f times what comparing every second costs\n",
              clusters, writes, 100 * at_rest, at_rest / polling);
  for (const auto& store : stores.clients) measure_repairs(loop, *store);
}
