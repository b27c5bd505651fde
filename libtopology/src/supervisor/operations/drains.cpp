// The steps that drain, undrain and retire share. Each is an operation with its own locks, journal and lease.
#include "supervisor/operations/drains.hpp"

#include <algorithm>

#include "core/pause.hpp"
#include "engine/run_all.hpp"
#include "net/try.hpp"

namespace topology::supervisor {

namespace asio = boost::asio;
using namespace std::chrono_literals;

namespace {

asio::awaitable<void> probe_member(Discovery& discovery, InstanceKey server) {
  [[maybe_unused]] const auto seen = co_await discovery.refresh(std::move(server));
}

}  // namespace

DrainRun::DrainRun(Drains& shared, DrainRequest asked)
    : drains(shared),
      request(std::move(asked)),
      view(shared.context.view()),
      progress_(shared.running.emplace(shared.running.end())) {
  for (const auto& server : request.servers) {
    if (std::ranges::count(report.servers, server) == 0) {
      report.servers.push_back(server);
    }
  }
  std::ranges::stable_sort(report.servers, {},
                           [this](const InstanceKey& key) { return find(key) == nullptr ? 0 : find(key)->depth; });
  progress_->request = {command_name(request.kind), request.servers.empty() ? InstanceKey() : request.servers.front()};
  progress_->request.tag = options.tag;
  progress_->request.id = options.id;
}

DrainRun::~DrainRun() {
  drains.running.erase(progress_);
  drains.abort_reasons.erase(options.id);
  for (const auto& server : reserved_) {
    drains.reserved.erase(server);
  }
}

void DrainRun::reserve(std::vector<InstanceKey> servers) {
  reserved_ = std::move(servers);
  drains.reserved.insert(reserved_.begin(), reserved_.end());
}

asio::awaitable<void> DrainRun::probe(std::vector<InstanceKey> servers) {
  std::vector<asio::awaitable<void>> probes;
  probes.reserve(servers.size());
  for (auto& server : servers) {
    probes.push_back(probe_member(drains.context.discovery, std::move(server)));
  }
  co_await recovery::run_all(std::move(probes));
  view = drains.context.view();
}

const Node* DrainRun::find(const InstanceKey& server) const {
  const auto index = view.topology->find(server);
  return index && view.topology->node(*index).instance() != nullptr ? &view.topology->node(*index) : nullptr;
}

void DrainRun::show(std::string message) {
  progress_->steps.push_back({.step = recovery::Step::apply, .message = std::move(message)});
}

Result<void> DrainRun::check_not_aborted() const {
  const auto found = drains.abort_reasons.find(options.id);
  return found == drains.abort_reasons.end() ? Result<void>()
                                             : make_error(Errc::canceled, found->second + "; the earlier steps remain");
}

bool DrainRun::begin(std::string step) {
  show(report.steps.emplace_back(std::move(step)));
  return !options.dry_run;
}

operations::Request DrainRun::with_overrides(operations::Request operation) const {
  operation.force = options.force;
  operation.accept_data_loss = options.accept_data_loss;
  operation.allow = options.allow;
  operation.requested_by = request.requested_by;
  return operation;
}

asio::awaitable<operations::Report> DrainRun::rehearse(operations::Request operation) {
  operation = with_overrides(std::move(operation));
  auto result = co_await drains.operations->dry_run(std::move(operation));
  co_return std::move(result.report);
}

DrainRun::Done DrainRun::operate(std::string step, operations::Request operation) {
  if (const auto wanted = check_not_aborted(); !wanted || !begin(step)) {
    co_return wanted;
  }
  operation = with_overrides(std::move(operation));
  const auto result = co_await drains.operations->run(std::move(operation));
  const auto& outcome = result.report;
  std::ranges::copy(outcome.warnings, std::back_inserter(report.warnings));
  if (outcome.end == operations::End::done && outcome.errors.empty()) {
    co_return Result<void>();
  }
  auto error = operations::refusal(
      "cannot {}: {}. The earlier steps remain; see orchestrator-client status, then repeat the command", step,
      outcome.end == operations::End::done ? join(outcome.errors, "; ") : outcome.message);
  error.refusal = outcome.error.refusal;
  co_return error;
}

DrainRun::Done DrainRun::store(Command command) {
  std::vector<Command> commands;
  commands.push_back(std::move(command));
  const auto applied = co_await drains.context.store.apply(std::move(commands));
  co_return applied ? Result<void>() : applied.error();
}

DrainRun::Done DrainRun::set_wait_count(const InstanceKey& master, std::uint32_t count) {
  operations::Request change("repair", master);
  change.repair = [count](const ServerState& state) {
    return state.read_only ? mysql::Changes() : mysql::Changes{mysql::SemiSyncSource{count > 0, count}};
  };
  return operate(count == 0 ? format("turn semi-sync off on {}", master)
                            : format("make {} wait for {} semi-sync replica(s)", master, count),
                 std::move(change));
}

asio::awaitable<Result<std::string>> DrainRun::await(Obstacle obstacle, operations::Clock::time_point deadline) {
  using operations::Clock;
  for (auto next_note = Clock::now() + 1s;;) {
    auto reason = co_await obstacle();
    if (!reason || reason->empty() || Clock::now() >= deadline) {
      co_return reason;
    }
    if (drains.context.is_stopped || (request.is_wanted && !request.is_wanted())) {
      co_return make_error(Errc::canceled, drains.context.is_stopped ? "this node no longer leads; repeat the command"
                                                                     : "the client has disconnected");
    }
    CO_TRY(check_not_aborted());
    if (Clock::now() >= next_note) {
      show("waiting: " + *reason);
      next_note = Clock::now() + 5s;
    }
    co_await pause_for(200ms);
  }
}

}  // namespace topology::supervisor
