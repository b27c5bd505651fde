// A recovery during which something happens to the servers.
#pragma once

#include <functional>
#include <utility>

#include "backlog.hpp"
#include "recovery_fixture.hpp"

namespace test {

// Called on the recovery's thread, which goes on when they return.
struct Events {
  std::function<void()> before_freeze = [] {};
  std::function<void()> after_freeze = [] {};   // while what was received is being applied
  std::function<void()> once_writable = [] {};  // before the other replicas are moved
  bool hooks_take_time = false;                 // so that everything is looked at again after them
};

class EventfulHooks final : public topology::recovery::Hooks {
 public:
  explicit EventfulHooks(const Events& events) : events_(events) {}
  boost::asio::awaitable<Result<bool>> run(Step step, const RecoveryReport&) override {
    if (step == Step::pre_hooks) {
      events_.before_freeze();
    }
    co_return events_.hooks_take_time;
  }

 private:
  const Events& events_;
};

class EventfulWitness final : public topology::recovery::Witness {
 public:
  EventfulWitness(const Events& events, topology::Judgement judgement)
      : events_(events), judgement_(std::move(judgement)) {}
  boost::asio::awaitable<topology::Judgement> look(Clock::time_point) override {
    events_.after_freeze();
    co_return judgement_;
  }

 private:
  const Events& events_;
  topology::Judgement judgement_;
};

class EventfulPublication final : public topology::recovery::Publication {
 public:
  explicit EventfulPublication(const Events& events) : events_(events) {}
  boost::asio::awaitable<Result<void>> publish(topology::InstanceKey, std::uint64_t) override {
    events_.once_writable();
    co_return Result<void>();
  }

 private:
  const Events& events_;
};

// The witness says what that of the recovery says.
inline RecoveryReport recover_with(Recovery& recovery, topology::recovery::MasterFailure failure,
                                   topology::recovery::RecoveryOptions options, const Events& events = {}) {
  EventfulHooks hooks(events);
  EventfulWitness witness(events, recovery.witness.judgement);
  EventfulPublication publication(events);
  return recovery.loop.run(topology::recovery::recover_master(std::move(failure), std::move(options),
                                                              {recovery.journal, publication, hooks, witness}));
}

// Kills the master when only the second of its two replicas has received the last row; the first one is preferred, and
// has to catch up.
inline topology::recovery::MasterFailure lose_master_with_late_favourite(Recovery& recovery,
                                                                         sandbox::Topology& servers) {
  prepare_for_load(servers.master());
  REQUIRE(servers.wait_caught_up(servers.master(), std::chrono::seconds(20)));
  auto failure = recovery.failure(servers);
  failure.replicas.front().rule = topology::PromotionRule::prefer;
  change_thread(servers[1], "STOP", "IO_THREAD");
  insert_rows(servers.master(), 1);
  await_received(servers[2], servers.master());
  servers.master().kill();
  change_thread(servers[1], "START", "IO_THREAD");
  return failure;
}

}  // namespace test
