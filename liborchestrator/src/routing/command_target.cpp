// Turns the keys of a cluster into the values of its commands.
#include "routing/command_target.hpp"

#include <algorithm>

#include "logging/log.hpp"
#include "logging/logged_tasks.hpp"
#include "net/wake_up.hpp"
#include "orchestrator/detail/text.hpp"

namespace orchestrator {

namespace asio = boost::asio;
using namespace std::chrono_literals;

namespace {

constexpr std::size_t most_routine_runs = 32;  // a change of master does not wait for them
constexpr auto repeat_interval = 60s;
constexpr auto longest_backoff = 15s;

bool is_same_address(const kvstore::ClusterMaster& one, const kvstore::ClusterMaster& other) {
  return one.hostname == other.hostname && one.port == other.port;
}

// A command asks for an earlier repeat with the line "repeat-after: SECONDS".
std::chrono::seconds repeat_interval_of(std::string_view output) {
  constexpr std::string_view label = "repeat-after: ";
  for (const auto line : split(output, '\n')) {
    if (const auto seconds = line.starts_with(label) ? parse_number<int>(line.substr(label.size())) : std::nullopt) {
      return std::clamp(std::chrono::seconds(*seconds), 1s, repeat_interval);
    }
  }
  return repeat_interval;
}

std::vector<HookText> texts_of(const kvstore::ClusterMaster& master, const kvstore::ClusterMaster& previous) {
  return {
      {"ORC_CLUSTER_ALIAS", {"clusterAlias"}, master.alias},
      {"ORC_MASTER_HOST", {"masterHost"}, master.hostname},
      {"ORC_MASTER_PORT", {"masterPort"}, std::to_string(master.port)},
      {"ORC_MASTER_IPV4", {"masterIPv4"}, master.ipv4},
      {"ORC_MASTER_IPV6", {"masterIPv6"}, master.ipv6},
      {"ORC_PREVIOUS_MASTER_HOST", {"previousMasterHost"}, previous.hostname},
      {"ORC_PREVIOUS_MASTER_PORT", {"previousMasterPort"}, previous.port == 0 ? "" : std::to_string(previous.port)},
      {"ORC_EPOCH", {"epoch"}, std::to_string(master.epoch)},
  };
}

}  // namespace

CommandTarget::CommandTarget(const asio::any_io_executor& executor, Options options)
    : MemoryStoreOperations(options.list.name), options_(std::move(options)), tasks_(logged_tasks(executor)) {}

// The publisher writes one cluster at a time, and its first key comes first.
asio::awaitable<kvstore::Result<void>> CommandTarget::transact(kvstore::Transaction transaction,
                                                               kvstore::Deadline deadline) {
  const auto key = transaction.empty() ? "" : kvstore::key_of(transaction.front());
  auto written = co_await MemoryStoreOperations::transact(std::move(transaction), deadline);
  if (!written) {
    co_return written;
  }
  const auto entries = co_await list(key, kvstore::Deadline::max());
  const auto entry = [&](const char* suffix) {
    return *std::ranges::find(entries.value(), key + suffix, &kvstore::Entry::key);
  };
  const auto index = entry("").flags;
  take({.alias = key.substr(options_.prefix.size()),
        .hostname = entry("/hostname").value,
        .port = parse_number<std::uint16_t>(entry("/port").value).value_or(0),
        .ipv4 = entry("/ipv4").value,
        .ipv6 = entry("/ipv6").value,
        .epoch = epoch_of(index)},
       index);
  co_return written;
}

std::uint64_t CommandTarget::epoch_of(std::uint64_t index) const {
  // The log of a refounded group begins at the time in microseconds.
  constexpr std::uint64_t least_clock_index = std::uint64_t{1} << 50U;
  return index < least_clock_index ? epoch_origin_ + index : index;
}

void CommandTarget::set_epoch_origin(std::uint64_t origin) {
  epoch_origin_ = origin;
  for (auto& [alias, jobs] : jobs_) {
    for (auto& job : jobs) {
      job.master.epoch = epoch_of(job.index);
      job.due = {};
    }
  }
}

std::span<CommandTarget::Job> CommandTarget::jobs_of(const std::string& alias) {
  const auto found = jobs_.find(alias);
  return found == jobs_.end() ? std::span<Job>() : found->second;
}

void CommandTarget::take(const kvstore::ClusterMaster& master, std::uint64_t index) {
  std::size_t command = 0;
  for (auto& job : jobs_.try_emplace(master.alias, options_.list.commands.size()).first->second) {
    if (!is_same_address(job.master, master)) {
      job.previous = job.master;
    }
    job.command = command++;
    job.index = index;
    job.master = master;
    job.is_applied = false;
    job.backoff = {};
    job.due = {};
    if (job.runner) {
      job.runner->stop();  // run() starts the next one
    } else if (!job.previous.hostname.empty() || running_ < most_routine_runs) {
      start(job);
    }
  }
}

void CommandTarget::repeat_soon(const std::string& alias) {
  for (auto& job : jobs_of(alias)) {
    job.due = job.failure.empty() ? Clock::time_point() : job.due;
  }
}

void CommandTarget::repeat(const std::vector<kvstore::ClusterMaster>& masters) {
  waiting_.clear();
  for (const auto& master : masters) {
    for (auto& job : jobs_of(master.alias)) {
      if (is_same_address(job.master, master) && job.due <= Clock::now()) {
        waiting_.push_back(&job);
      }
    }
  }
  std::ranges::stable_sort(waiting_, {}, &Job::due);
  start_waiting();
}

void CommandTarget::start_waiting() {
  for (; !waiting_.empty() && running_ < most_routine_runs; waiting_.pop_front()) {
    if (!waiting_.front()->runner && waiting_.front()->due <= Clock::now()) {
      start(*waiting_.front());
    }
  }
}

void CommandTarget::start(Job& job) {
  if (!is_stopped_) {
    ++running_;
    job.begun = Clock::now();
    job.runner = std::make_shared<HookRunner>(tasks_.executor(), options_.runner);
    tasks_.spawn("PublishMasterProcesses", run(shared_from_this(), job));
  }
}

// Quick commands keep the order of the list, on which one of them may depend.
asio::awaitable<void> CommandTarget::await_earlier_commands(const Job& job) {
  const auto earlier = jobs_of(job.master.alias).first(job.command);
  net::WakeUp pause(tasks_.executor());
  while (std::ranges::any_of(earlier, [](const Job& each) { return each.runner != nullptr; }) &&
         Clock::now() < job.begun + 1s) {
    co_await pause.wait_for(5ms);
  }
}

asio::awaitable<void> CommandTarget::run(std::shared_ptr<CommandTarget> self, Job& job) {
  const auto master = job.master;
  auto ended = net::on_release([&] {
    --self->running_;
    job.runner.reset();
  });
  co_await self->await_earlier_commands(job);
  bool may_run = !self->is_stopped_;
  if (may_run && self->options_.may_run) {
    may_run = co_await self->options_.may_run();
  }
  if (may_run) {
    auto texts = texts_of(master, job.previous);
    auto list = self->options_.list;
    list.commands = {self->options_.list.commands[job.command]};
    const auto report = co_await job.runner->run_with(std::move(list), std::move(texts));
    if (job.master == master && !self->is_stopped_) {
      self->finish(job, report.results.front());
    }
  }
  ended.reset();
  if (job.master != master) {
    self->start(job);
  }
  if (may_run) {
    self->start_waiting();
  }
}

void CommandTarget::finish(Job& job, const HookResult& result) {
  const auto& master = job.master;
  const auto jobs = jobs_of(master.alias);
  const auto is_done = [](const Job& each) { return each.is_applied && each.failure.empty(); };
  const bool was_done = is_done(job);
  job.failure =
      result.succeeded() ? "" : fmt::format("{} {}: {}", options_.list.name, job.command + 1, result.to_string());
  job.is_applied = job.is_applied || result.succeeded();
  if (!result.succeeded() && job.backoff == 0s) {
    log_warning({.cluster = master.alias}, "cluster {}: cannot publish {}:{}: {}; retrying", master.alias,
                master.hostname, master.port, job.failure);
  } else if (!was_done && std::ranges::all_of(jobs, is_done)) {
    log_info({.cluster = master.alias}, "cluster {}: {} have succeeded for {}:{}", master.alias, options_.list.name,
             master.hostname, master.port);
  }
  job.backoff = result.succeeded() ? 0s : std::clamp(2 * job.backoff, 1s, longest_backoff);
  // A command that fails for one proxy must still keep the others up to date.
  const auto interval = repeat_interval_of(result.output);
  job.due = Clock::now() + (result.succeeded() ? interval : std::min(interval, job.backoff));
  // Those that have overtaken this one run again after it.
  for (auto& later : jobs.subspan(job.command + 1)) {
    if (!was_done && result.succeeded() && !later.runner) {
      later.due = {};
    }
  }
}

void CommandTarget::stop() {
  is_stopped_ = true;
  for (const auto& [alias, jobs] : jobs_) {
    for (const auto& job : jobs) {
      if (job.runner) {
        job.runner->stop();
      }
    }
  }
}

// The publisher checks the routing between two watches.
asio::awaitable<kvstore::Result<kvstore::Revision>> CommandTarget::watch(std::string folder, kvstore::Revision seen,
                                                                         kvstore::Deadline deadline) {
  return MemoryStoreOperations::watch(std::move(folder), seen, std::min(deadline, Clock::now() + 1s));
}

// A run that has just begun gets a moment to end. After an election the endpoints are most likely right already.
asio::awaitable<kvstore::Result<kvstore::RoutingErrors>> CommandTarget::check_routing(kvstore::Deadline deadline) {
  const auto has_just_begun = [](const auto& each) {
    return std::ranges::any_of(
        each.second, [](const Job& job) { return job.runner && !job.is_applied && Clock::now() < job.begun + 1s; });
  };
  net::WakeUp pause(tasks_.executor());
  while (std::ranges::any_of(jobs_, has_just_begun) && Clock::now() + 500ms < deadline) {
    co_await pause.wait_for(20ms);
  }
  kvstore::RoutingErrors errors;
  for (const auto& [alias, jobs] : jobs_) {
    for (const auto& job : jobs) {
      const bool is_late = !job.previous.hostname.empty() || Clock::now() > job.begun + 5s;
      if (!job.failure.empty()) {
        errors.emplace(options_.prefix + alias, job.failure);
      } else if (job.runner && !job.is_applied && is_late) {
        errors.emplace(options_.prefix + alias, "the commands for " + alias + std::string(still_running));
      }
    }
  }
  co_return errors;
}

}  // namespace orchestrator
