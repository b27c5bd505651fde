// Starts a watch for each server, and again whenever it may act anew.
#include "supervisor/deposed_masters.hpp"

#include <algorithm>
#include <chrono>
#include <utility>
#include <vector>

#include "core/pause.hpp"

namespace topology::supervisor {

namespace asio = boost::asio;

namespace {

constexpr std::chrono::seconds supervision_interval{1};

// A thousand dead masters then cost fewer than a thousand attempts a second.
std::chrono::milliseconds attempt_interval(std::size_t rank) {
  constexpr std::chrono::milliseconds shortest{250};
  return std::max(shortest, std::chrono::milliseconds(4 * rank));
}

}  // namespace

void DeposedMasters::start() {
  context_->tasks.spawn_loop("check of the fence list", [self = shared_from_this()] { return run(self); });
}

asio::awaitable<void> DeposedMasters::run(std::shared_ptr<DeposedMasters> self) {
  while (!self->context_->stopped) {
    [[maybe_unused]] const auto recoveries = co_await self->context_->read_global_switch();
    self->start_watches();
    self->timer_.expires_after(supervision_interval);
    co_await wait_on(self->timer_);
  }
}

asio::awaitable<bool> DeposedMasters::load() {
  if (loaded_) {
    co_return true;
  }
  [[maybe_unused]] const auto recoveries = co_await context_->read_global_switch();
  const auto masters = co_await context_->store.ask(read_deposed_masters);
  if (!masters) {
    context_->log.warning({}, "cannot read which old masters must be fenced: {}; retrying", masters.error().message());
    co_return false;
  }
  loaded_ = true;
  const auto recently = std::chrono::system_clock::now() - address_reserved_for;
  for (const auto& master : *masters) {
    if ((!master.is_settled || master.rival_since > recently) && watch_of(master.key) == nullptr) {
      watches_.push_back(std::make_shared<DeposedMasterWatch>(context_, master, CertificateSettlement::Watched::later));
    }
  }
  start_watches();
  co_return true;
}

void DeposedMasters::start_watches() {
  std::erase_if(watches_, [](const Watch& watch) { return watch->is_finished(); });
  std::size_t rank = 0;
  for (const auto& watch : watches_) {
    watch->set_attempt_interval(attempt_interval(rank));
    if (watch->is_due()) {
      watch->start();
    }
    rank += watch->is_running() ? 1 : 0;
  }
}

void DeposedMasters::add_one(const DeposedMaster& server) {
  if (server.is_replaced) {
    remove(server.successor);
  }
  if (server.rival_since) {
    end_rivalry(server.key);
    end_rivalry(server.successor);
  }
  bool is_known = false;
  for (const auto& watch : watches_) {
    auto& known = watch->master();
    if (server.is_replaced && known.cluster_id == server.cluster_id) {
      watch->follow(server);
    }
    if (known.key == server.key && known.recovery_uid == server.recovery_uid) {
      known.rival_since = server.rival_since;
      is_known = true;
    }
  }
  if (!is_known) {
    remove(server.key);
    const auto watched = CertificateSettlement::Watched::since_promotion;
    watches_.insert(watches_.begin(), std::make_shared<DeposedMasterWatch>(context_, server, watched));
    start_watches();
  }
}

void DeposedMasters::add_demoted(const ClusterId& cluster, const InstanceKey& master, const InstanceKey& successor) {
  end_rivalry(successor);
  DeposedMaster demoted{.key = master, .cluster_id = cluster, .successor = successor, .is_settled = true};
  demoted.rival_since = std::chrono::system_clock::now();
  watches_.push_back(std::make_shared<DeposedMasterWatch>(context_, demoted, CertificateSettlement::Watched::later));
}

void DeposedMasters::end_rivalry(const InstanceKey& instance) {
  for (const auto& watch : watches_) {
    if (watch->master().key == instance) {
      watch->master().rival_since.reset();
    }
  }
}

bool DeposedMasters::is_rival(const InstanceKey& instance) const {
  return std::ranges::any_of(
      watches_, [&](const Watch& watch) { return watch->master().rival_since && watch->master().key == instance; });
}

void DeposedMasters::update_rivals(const Topology& topology) {
  for (const auto& watch : watches_) {
    watch->master().update_rivalry(topology);
  }
}

void DeposedMasters::remove(const InstanceKey& instance) {
  if (auto* const watch = watch_of(instance)) {
    watch->retire();
  }
}

DeposedMasterWatch* DeposedMasters::watch_of(const InstanceKey& key) const {
  const auto found = std::ranges::find_if(
      watches_, [&](const Watch& watch) { return !watch->is_over() && watch->master().key == key; });
  return found == watches_.end() ? nullptr : found->get();
}

void DeposedMasters::stop() {
  context_->stopped = true;
  timer_.cancel();
  for (const auto& watch : watches_) {
    watch->retire();
  }
}

void DeposedMasters::add(const std::vector<DeposedMaster>& servers) {
  for (const auto& server : servers) {
    add_one(server);
  }
}

const DeposedMaster* DeposedMasters::find(const InstanceKey& instance) const {
  const auto* const watch = watch_of(instance);
  return watch == nullptr ? nullptr : &watch->master();
}

std::vector<DeposedMaster> DeposedMasters::all() const {
  std::vector<DeposedMaster> masters;
  for (const auto& watch : watches_) {
    if (!watch->is_over()) {
      masters.push_back(watch->master());
    }
  }
  return masters;
}

std::optional<InstanceKey> DeposedMasters::successor_of(const InstanceKey& instance) const {
  const auto* const watch = watch_of(instance);
  const bool is_deposed = watch != nullptr && watch->master().is_replaced && !watch->has_lost_address();
  return is_deposed ? std::optional(watch->master().successor) : std::nullopt;
}

std::unordered_set<InstanceKey> DeposedMasters::successors(const Topology& topology) const {
  std::unordered_set<InstanceKey> keys;
  for (const auto& watch : watches_) {
    if (!watch->is_over() && watch->master().is_replaced && watch->master().has_same_successor(topology)) {
      keys.insert(watch->master().successor);
    }
  }
  return keys;
}

bool DeposedMasters::may_contain(const InstanceKey& instance) const {
  const auto* const watch = watch_of(instance);
  return !loaded_ || is_rival(instance) || (watch != nullptr && !watch->has_lost_address());
}

}  // namespace topology::supervisor
