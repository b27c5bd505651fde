// Asks the failure detector again, once or beside other work.
#include "operations/failover/liveness_check.hpp"

#include <boost/asio/this_coro.hpp>
#include <chrono>
#include <utility>

#include "core/pause.hpp"
#include "engine/run_all.hpp"
#include "recovery/assessment.hpp"

namespace topology::recovery {

namespace {

constexpr std::chrono::seconds liveness_interval{1};

}  // namespace

bool LivenessCheck::is_outdated() const {
  return RecoveryContext::Clock::now() - checked_at_ > liveness_interval;
}

// A master that returns read-only, without transactions that its replicas have, can never take writes again.
boost::asio::awaitable<std::string> LivenessCheck::why_master_is_unfit() {
  auto& master = context_.engine.server(context_.report.failed);
  const auto read = co_await master.read();
  if (!read || !master.state.read_only) {
    co_return std::string();
  }
  std::vector<const ServerState*> states;
  for (const auto& replica : replicas_.all()) {
    if (replica->is_usable()) {
      [[maybe_unused]] const auto fresh = co_await replica->server().read();
      states.push_back(&replica->server().state);
    }
  }
  co_return describe_lost_history(master.state, states, {});
}

LivenessCheck::Task LivenessCheck::check() {
  auto checking = context_.is_still_dead([this] { return why_master_is_unfit(); });
  is_dead_ = co_await std::move(checking);
  checked_at_ = RecoveryContext::Clock::now();
}

LivenessCheck::Task LivenessCheck::repeat(Work& work, FirstCheck first) {
  if (first == FirstCheck::now) {
    co_await check();
  }
  while (is_dead_ && work.unfinished > 0) {
    work.finished.expires_after(liveness_interval);
    co_await wait_on(work.finished);
    if (work.unfinished > 0) {
      co_await check();
    }
  }
  if (is_dead_) {
    co_return;
  }
  for (const auto& replica : replicas_.all()) {
    replica->waits.cancel();
  }
  if (options_.cancel_donor) {
    options_.cancel_donor();
  }
}

LivenessCheck::Task LivenessCheck::finish(Task task, Work& work) {
  co_await std::move(task);
  if (--work.unfinished == 0) {
    work.finished.cancel();
  }
}

LivenessCheck::Task LivenessCheck::check_during(std::vector<Task> work, FirstCheck first) {
  const auto executor = co_await boost::asio::this_coro::executor;
  Work state{work.size(), boost::asio::steady_timer(executor)};
  std::vector<Task> tasks;
  tasks.push_back(repeat(state, first));
  for (auto& task : work) {
    tasks.push_back(finish(std::move(task), state));
  }
  co_await run_all(std::move(tasks));
}

}  // namespace topology::recovery
