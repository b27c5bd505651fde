// Asks the ports and writes down what they say.
#include "operations/failover/recovery_context.hpp"

#include <algorithm>
#include <utility>
#include <vector>

#include "core/pause.hpp"
#include "engine/run_all.hpp"

namespace topology::recovery {

namespace asio = boost::asio;
using std::chrono::duration_cast;
using std::chrono::microseconds;

namespace {

operations::Options engine_options(const RecoveryOptions& recovery) {
  operations::Options options;
  options.connect_options = recovery.connect_options;
  options.connect_timeout = recovery.connect_timeout;
  options.statement_timeout = options.start_timeout = recovery.statement_timeout;
  options.pseudo_gtid = recovery.pseudo_gtid;
  options.credentials_query = recovery.credentials_query;
  options.replication_account = recovery.replication_account;
  options.write_terms = recovery.write_terms;
  return options;
}

}  // namespace

RecoveryContext::RecoveryContext(const asio::any_io_executor& executor, Ports ports, const RecoveryOptions& options)
    : engine(executor, engine_options(options), ports.journal, [this] { return may_act(); }),
      ports_(ports),
      look_timeout_(options.look_timeout) {}

asio::awaitable<bool> RecoveryContext::claim(Start start, Open open) {
  std::vector<asio::awaitable<void>> tasks;
  tasks.push_back(claim_cluster());
  if (start == Start::anew) {
    tasks.push_back(open());
  }
  co_await run_all(std::move(tasks));
  if (report.epoch != 0 && start == Start::resumed) {
    co_await open();
  }
  co_return report.epoch != 0;
}

asio::awaitable<void> RecoveryContext::claim_cluster() {
  const auto begun = Clock::now();
  const auto epoch = co_await ports_.journal.claim();
  if (epoch) {
    report.epoch = *epoch;
    done(Step::claim, begun, {}, "epoch " + std::to_string(*epoch));
    co_return;
  }
  failed(Step::claim, begun, {}, epoch.error().message());
  // Anything but a refusal may have claimed the cluster all the same.
  report.end = epoch.error().code == Errc::canceled ? RecoveryEnd::refused : RecoveryEnd::unfinished;
}

asio::awaitable<bool> RecoveryContext::begin(JournalEntry entry, std::vector<operations::Server*> replicas) {
  const auto step = entry.step;
  const auto instance = entry.instance;
  const auto begun = Clock::now();
  const auto recorded = co_await engine.record(std::move(entry), std::move(replicas));
  if (!recorded) {
    failed(step, begun, instance, "cannot be recorded: " + recorded.error().message());
    co_return false;
  }
  co_return co_await may_act();
}

asio::awaitable<bool> RecoveryContext::may_act() {
  if (is_left_) {
    co_return false;
  }
  const bool allowed = co_await ports_.journal.may_act();
  if (!allowed) {
    leave_unfinished("this program may not act for the cluster any more");
  }
  co_return allowed;
}

void RecoveryContext::leave_unfinished(std::string reason) {
  if (!std::exchange(is_left_, true)) {
    report.end = RecoveryEnd::unfinished;
    failed(Step::finish, Clock::now(), {}, std::move(reason));
  }
}

asio::awaitable<RecoveryContext::Consent> RecoveryContext::ask_hooks(Step step) {
  const auto begun = Clock::now();
  const auto ran = co_await ports_.hooks.run(step, report);
  if (!ran) {
    failed(step, begun, {}, ran.error().message());
    report.end = RecoveryEnd::refused;
    co_return Consent::refused;
  }
  if (!*ran) {
    co_return Consent::given;
  }
  done(step, begun, {}, "done");
  co_return Consent::given_after_a_while;
}

asio::awaitable<bool> RecoveryContext::is_still_dead(WhyUnfit why_unfit) {
  const auto begun = Clock::now();
  const auto deadline = begun + look_timeout_;
  const auto running = show_running(Step::look_again, report.failed, "checking that it is still dead");
  const auto judgement = co_await ports_.witness.look(deadline);
  answering_ = judgement.answering_replicas;
  is_refused_ = judgement.is_refused;
  if (judgement.verdict == FailureVerdict::dead) {
    done(Step::look_again, begun, report.failed, judgement.reason);
    co_return true;
  }
  if (why_unfit && judgement.verdict == FailureVerdict::alive) {
    const auto reason = co_await why_unfit();
    if (!reason.empty()) {
      done(Step::look_again, begun, report.failed, "is back, but " + reason);
      co_return true;
    }
  }
  failed(Step::look_again, begun, report.failed, judgement.reason);
  report.end = RecoveryEnd::master_is_alive;
  co_return false;
}

bool RecoveryContext::is_answering(const InstanceKey& replica) const noexcept {
  return std::ranges::contains(answering_, replica);
}

asio::awaitable<void> RecoveryContext::publish(InstanceKey master) {
  const auto begun = Clock::now();
  const auto running = show_running(Step::publish, master, "writing it to the key-value stores");
  const auto published = co_await ports_.publication.publish(master, report.epoch);
  if (published) {
    done(Step::publish, begun, master, "is published");
  } else {
    failed(Step::publish, begun, master, published.error().message());
  }
}

// A claim that nobody ends would keep every other recovery of the cluster from starting.
asio::awaitable<bool> RecoveryContext::end_claim() {
  constexpr int attempts = 8;
  std::chrono::milliseconds pause{50};
  for (int attempt = 1;; ++attempt) {
    const auto begun = Clock::now();
    const auto finished = co_await ports_.journal.finish(report);
    if (finished) {
      co_return true;
    }
    const bool allowed = co_await may_act();
    if (!allowed || attempt == attempts) {
      failed(Step::finish, begun, {}, finished.error().message());
      leave_unfinished("the end of the recovery could not be recorded");
      co_return false;
    }
    co_await pause_for(pause);
    pause *= 2;
  }
}

asio::awaitable<void> RecoveryContext::finish() {
  if (is_left_) {
    co_return;
  }
  if (!co_await end_claim()) {
    co_return;
  }
  const auto begun = Clock::now();
  const auto told = co_await ports_.hooks.run(Step::post_hooks, report);
  if (!told) {
    failed(Step::post_hooks, begun, {}, told.error().message());
  } else if (*told) {
    done(Step::post_hooks, begun, {}, "done");
  }
}

Progress::Running RecoveryContext::show_running(Step step, const InstanceKey& instance, std::string message) const {
  if (ports_.progress == nullptr) {
    return nullptr;
  }
  return ports_.progress->begin({.step = step,
                                 .instance = instance,
                                 .begun_after = duration_cast<microseconds>(Clock::now() - start_),
                                 .message = std::move(message)});
}

void RecoveryContext::add(Step step, Clock::time_point begun, const InstanceKey& instance, std::string message,
                          bool failed) {
  report.steps.push_back({.step = step,
                          .instance = instance,
                          .begun_after = duration_cast<microseconds>(begun - start_),
                          .lasted = duration_cast<microseconds>(Clock::now() - begun),
                          .message = std::move(message),
                          .failed = failed});
  if (ports_.progress != nullptr) {
    ports_.progress->add_outcome(report.steps.back());
  }
}

void RecoveryContext::done(Step step, Clock::time_point begun, const InstanceKey& instance, std::string message) {
  add(step, begun, instance, std::move(message), false);
}

void RecoveryContext::failed(Step step, Clock::time_point begun, const InstanceKey& instance, std::string message) {
  const auto where = instance.hostname.empty() ? std::string() : instance.to_string() + ": ";
  report.errors.push_back(std::string(to_string(step)) + ": " + (message.starts_with(where) ? "" : where) + message);
  add(step, begun, instance, std::move(message), true);
}

}  // namespace topology::recovery
