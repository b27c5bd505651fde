// Undrains one server at a time: waits for it, restores what a restart has reset, waits for replication, and ends the
// drain.
#include <algorithm>

#include "net/try.hpp"
#include "policy/absent_members.hpp"
#include "policy/lost_downtime.hpp"
#include "policy/members.hpp"
#include "recovery/assessment.hpp"
#include "supervisor/operations/drains.hpp"
#include "supervisor/state/record_keeper.hpp"

namespace topology::supervisor {

namespace asio = boost::asio;
using namespace std::chrono_literals;
using operations::refusal;

namespace {

class ServerUndrain {
 public:
  using Done = DrainRun::Done;

  ServerUndrain(DrainRun& run, InstanceKey key, operations::Clock::time_point deadline)
      : run_(run), key_(std::move(key)), deadline_(deadline), before_(drain_of(key_, run.view)) {}

  Done carry_out() {
    // A leader of an earlier release may have replaced the downtime of a drain.
    const auto* const downtime =
        before_ ? operators_downtime(run_.view, key_) : downtime_of(*run_.view.annotations, key_, run_.view.now);
    if (downtime != nullptr && !parse_drain_reason(downtime->reason)) {
      co_return refusal(
          "the downtime of {} has another reason, '{}'; use end-downtime, or rejoin if it is an old master", key_,
          downtime->reason);
    }
    CO_TRY(co_await await(&ServerUndrain::why_silent));
    if (run_.view.note_on(key_).lost && !(before_ && before_->was_stopped)) {
      CO_TRY(co_await await_place());
    }
    if (is_replica()) {
      CO_TRY(co_await restore_replica());
    }
    if (before_ && before_->master_wait_count > 0) {
      CO_TRY(co_await restore_semi_sync());
    }
    if (!before_ || !run_.begin(format("end the downtime of {}", key_))) {
      co_return Result<void>();
    }
    Command end = EndDowntime{key_};
    CO_TRY(co_await run_.store(std::move(end)));
    const std::function<void(MemberNote&)> clear = [](MemberNote& note) { note.drain.reset(); };
    co_return co_await run_.drains.context.keeper->amend(key_, clear);
  }

 private:
  using Check = Result<std::string> (ServerUndrain::*)() const;

  // Valid after a successful await().
  [[nodiscard]] const Node& node() const { return *run_.find(key_); }

  [[nodiscard]] bool is_replica() const {
    return node().master && run_.view.topology->node(*node().master).instance() != nullptr;
  }

  asio::awaitable<Result<std::string>> probe_and_check(Check check) {
    std::vector<InstanceKey> servers(1, key_);
    if (!mark_ && run_.find(key_) != nullptr && is_replica()) {
      servers.push_back(run_.view.topology->node(*node().master).key());
    }
    co_await run_.probe(std::move(servers));
    if (run_.find(key_) == nullptr) {
      co_return refusal("{} has been forgotten", key_);
    }
    co_return run_.options.dry_run ? std::string() : (this->*check)();
  }

  Done await(Check check) {
    const DrainRun::Obstacle obstacle = [this, check] { return probe_and_check(check); };
    const auto left = co_await run_.await(obstacle, deadline_);
    co_return !left ? left.error()
    : left->empty() ? Result<void>()
                    : refusal("{}; repeat the command, or raise --timeout", *left);
  }

  [[nodiscard]] Result<std::string> why_silent() const {
    const auto& check = node().observation->check;
    return check.last_check_valid ? "" : format("{} does not answer: {}", key_, check.error);
  }

  [[nodiscard]] Result<std::string> why_lost() const {
    return is_stranded(key_, run_.view) || run_.view.note_on(key_).deposed
               ? format("{} has missed a failover and does not follow the new master yet; see relocate", key_)
               : "";
  }

  [[nodiscard]] Result<std::string> why_behind() const {
    const auto* const channel = node().instance()->primary_channel();
    if (channel == nullptr || !node().observation->check.last_check_valid) {
      return why_silent();
    }
    if (channel->last_sql_errno != 0 && !is_started(channel->sql_thread)) {
      return refusal("the replication of {} has failed: {}", key_, channel->last_sql_error);
    }
    if (!channel->is_replicating()) {
      return format("{} does not replicate: {}", key_,
                    channel->last_io_error.empty() ? "see start-replica" : channel->last_io_error);
    }
    const auto& reached = channel->sql_delay > 0s ? channel->read_coordinates : channel->exec_coordinates;
    const bool has_caught_up = (channel->source != mark_->first || reached >= mark_->second) &&
                               channel->behind_source && *channel->behind_source <= channel->sql_delay + 1s;
    return has_caught_up ? ""
                         : format("{} is catching up, {} s behind", key_, channel->behind_source.value_or(0s).count());
  }

  Done operate(std::format_string<const InstanceKey&> step, std::string_view operation) {
    return run_.operate(format(step, std::as_const(key_)), {operation, key_});
  }

  // The supervisor moves a lost replica only while its applier runs.
  Done await_place() {
    const auto* const channel = node().instance()->primary_channel();
    if (before_ && !before_->was_stopped && channel != nullptr && !is_started(channel->sql_thread)) {
      CO_TRY(co_await operate("start replication on {}", "start-replica"));
    }
    co_return co_await await(&ServerUndrain::why_lost);
  }

  Done restore_replica() {
    const auto server = node().observation->instance;
    const auto& channel = *server->primary_channel();
    mark_.emplace(channel.source, run_.view.topology->node(*node().master).instance()->self_coordinates);
    // A co-master may have taken over meanwhile.
    const bool is_master = node().is_co_master && run_.view.topology->node(*node().master).instance()->read_only;
    if (before_ && !before_->was_writable && !server->read_only && !is_master) {
      CO_TRY(co_await operate("make {} read-only", "set-read-only"));
    }
    if (before_ && !channel.is_replicating()) {
      if (before_->was_stopped) {
        run_.report.warnings.push_back(format("{} did not replicate before the drain, and is left so", key_));
        co_return Result<void>();
      }
      CO_TRY(co_await operate("start replication on {}", "start-replica"));
    }
    CO_TRY(co_await await(&ServerUndrain::why_behind));
    if (before_ && before_->was_semi_sync_replica && !server->semi_sync.replica_enabled) {
      CO_TRY(co_await operate("make {} a semi-sync replica", "enable-semi-sync-replica"));
      CO_TRY(co_await await(&ServerUndrain::why_behind));
    }
    co_return Result<void>();
  }

  // Raises the wait count as far as the replicas in service allow. The repairs do the rest.
  Done restore_semi_sync() {
    const auto& topology = *run_.view.topology;
    const auto* const master = serving_master(topology, topology.cluster_of(node()));
    auto done = Result<void>();
    if (master == nullptr) {
      co_return done;
    }
    const auto ready = std::ranges::count_if(master->replicas, [&](NodeIndex index) {
      const auto& replica = topology.node(index);
      return recovery::is_acknowledging(replica) && (replica.key() == key_ || !drain_of(replica.key(), run_.view));
    });
    const auto& role = master->instance()->semi_sync;
    const auto count = std::min(before_->master_wait_count, static_cast<std::uint32_t>(ready));
    if (count > (role.master_enabled ? std::max(1U, role.master_wait_for_replica_count) : 0)) {
      done = co_await run_.set_wait_count(master->key(), count);
    }
    co_return done;
  }

  DrainRun& run_;
  InstanceKey key_;
  operations::Clock::time_point deadline_;
  std::optional<DrainedState> before_;  // nothing if it is not drained; then it is only waited for
  std::optional<std::pair<InstanceKey, BinlogCoordinates>> mark_;  // its source, and where that was when the wait began
};

}  // namespace

// A server that fails does not delay the others.
DrainRun::Done undrain_servers(DrainRun& run) {
  const auto deadline = operations::Clock::now() + run.options.timeout;
  auto outcome = Result<void>();
  for (const auto& key : run.report.servers) {
    ServerUndrain server(run, key, deadline);
    const auto done = co_await server.carry_out();
    outcome = done ? outcome : outcome ? done : refusal("{}; {}", outcome.error().context, done.error().context);
  }
  co_return outcome;
}

}  // namespace topology::supervisor
