// Probes the server that the store names, and then the master.
#include "leader/repair_prober.hpp"

#include <boost/asio/this_coro.hpp>

#include "leader/published_masters.hpp"
#include "logging/logged_tasks.hpp"
#include "net/gather.hpp"

namespace orchestrator {

namespace asio = boost::asio;
using std::chrono::steady_clock;
using ObservationPtr = std::shared_ptr<const topology::Observation>;

namespace {

constexpr std::chrono::seconds repair_probe_timeout{3};

}  // namespace

// Null when there is no result in time.
asio::awaitable<ObservationPtr> RepairProber::probe(topology::InstanceKey key) {
  std::vector<asio::awaitable<ObservationPtr>> calls;
  if (!stopped_) {
    calls.push_back(settings_.inspect(std::move(key)));
  }
  const net::GatherLimits<ObservationPtr> limits{.deadline = steady_clock::now() + repair_probe_timeout};
  const auto executor = co_await asio::this_coro::executor;
  const auto tasks = logged_tasks(executor);
  const auto seen = co_await net::gather(tasks, "a probe before a repair", std::move(calls), limits);
  co_return seen.empty() ? nullptr : seen.front().value_or(nullptr);
}

// The master is probed last, so that the write follows at once.
asio::awaitable<kvstore::RepairDecision> RepairProber::check(std::shared_ptr<RepairProber> self, StoreRepair repair,
                                                             std::string prefix) {
  using Decision = kvstore::RepairDecision;
  if (!self->settings_.inspect) {
    co_return Decision();
  }
  ObservationPtr rival;
  if (auto key = possible_rival(repair);
      key && !self->stopped_ && !self->settings_.is_replaced(key_of_published(*self->picture_(), *key))) {
    auto named = std::move(*key);
    rival = co_await self->probe(std::move(named));
  }
  topology::InstanceKey key{repair.master.hostname, repair.master.port};
  const auto master = co_await self->probe(std::move(key));
  if (self->stopped_) {
    co_return Decision{Decision::Action::retry};
  }
  const auto picture = self->picture_();
  const auto verdict = judge_repair(repair, {master.get(), rival.get()}, *picture);
  if (verdict != RepairVerdict::rival) {
    co_return Decision{verdict == RepairVerdict::write ? Decision::Action::write : Decision::Action::retry};
  }
  if (const auto* cluster = rightful_cluster(repair, rival->key, *picture)) {
    self->settings_.grant_claimed_alias(*cluster);
  }
  Decision keep{Decision::Action::keep, rival_text(repair, prefix)};
  co_return keep;
}

}  // namespace orchestrator
