// Adapts a takeover to what its hooks have done to the servers.
#include <set>

#include "control/control_statements.hpp"
#include "core/pause.hpp"
#include "engine/run_all.hpp"
#include "engine/waits.hpp"
#include "net/try.hpp"
#include "operations/checks.hpp"
#include "operations/takeover.hpp"

namespace topology::operations {

using namespace std::chrono_literals;

namespace {

using recovery::Step;
using Task = boost::asio::awaitable<void>;

constexpr std::array failover_moments{HookMoment::on_failure_detection, HookMoment::pre_failover};

Task read_again(Server& server) {
  [[maybe_unused]] const auto read = co_await server.read_or_retry();  // a hook may have ended the session
}

// Also after a veto: the undo must know whether a hook has made another server writable.
Task read_cluster(Operation& operation, Server& master, const TakeoverSetup& setup) {
  auto servers = operation.replicas_of(master.key());
  std::erase_if(servers, [&](const Server* each) { return !each->is_read() || each == setup.candidate; });
  servers.insert(servers.end(), {&master, setup.candidate});
  std::vector<Task> readings;
  for (auto* server : servers) {
    readings.push_back(read_again(*server));
  }
  return recovery::run_all(std::move(readings));
}

// A sibling that a hook has moved elsewhere stays there, and one that it has stopped stays stopped, also in an undo.
void update_siblings(Operation& operation, const Server& master, TakeoverSetup& setup) {
  for (const auto& sibling : setup.siblings) {
    auto& server = *sibling.server;
    const auto* const moved = channel_from(operation, server, *setup.candidate);
    if (server.is_read() && moved == nullptr && channel_from(operation, server, master) == nullptr) {
      std::erase(setup.plan.siblings, server.key());
    }
    if (moved != nullptr && !is_started(moved->io_thread) && !is_started(moved->sql_thread) &&
        !server.has_restarted()) {
      std::erase_if(server.journaled.pending,
                    [](const mysql::Change& each) { return std::holds_alternative<mysql::StartThreads>(each); });
    }
  }
}

// Replaces those that can no longer acknowledge by other siblings, and returns how many there are.
std::size_t choose_semi_sync_replicas_again(Operation& operation, const Server& master, TakeoverSetup& setup) {
  auto siblings = std::exchange(setup.early_semi_sync_replicas, {});
  std::ranges::copy(std::exchange(setup.late_semi_sync_replicas, {}), std::back_inserter(siblings));
  std::ranges::copy_if(setup.siblings, std::back_inserter(siblings), [&](const Sibling& each) {
    return is_quick_to_move(each) || !setup.old_master_acknowledges || setup.is_master_lost;
  });
  std::set<const Server*> chosen;
  for (const auto& sibling : siblings) {
    auto& server = *sibling.server;
    const auto* const moved = channel_from(operation, server, *setup.candidate);
    const auto* const channel = moved != nullptr ? moved : channel_from(operation, server, master);
    if (chosen.size() < setup.plan.wait_count && server.is_read() && channel != nullptr &&
        is_started(channel->io_thread) && is_started(channel->sql_thread) && server.state.semi_sync.replica_enabled &&
        (moved == nullptr || server.state.semi_sync.replica_status) &&
        !is_blocked(server, *channel, Stop::change_of_source) && chosen.insert(&server).second) {
      (moved != nullptr ? setup.early_semi_sync_replicas : setup.late_semi_sync_replicas)
          .push_back({&server, *channel});
    }
  }
  return chosen.size();
}

// Without the old master there is no way back, so the wait count is lowered, as in a failover.
Done plan_semi_sync_again(Operation& operation, Server& master, TakeoverSetup& setup) {
  auto& plan = setup.plan;
  const auto planned = setup.early_semi_sync_replicas.size() + setup.late_semi_sync_replicas.size() +
                       (setup.old_master_acknowledges ? 1 : 0);
  auto count = choose_semi_sync_replicas_again(operation, master, setup);
  setup.old_master_acknowledges =
      count < planned && !setup.is_master_lost && setup.has_account && !master.state.lacks_semi_sync_replica;
  auto done = Result<void>();
  if (setup.old_master_acknowledges) {
    ++count;
    setup.old_master_connects = plan.starts_old_master = true;
    Changes role{mysql::SemiSyncReplica{true}};
    done = co_await operation.apply(master, std::move(role));
  }
  if (!done || count >= planned) {
    co_return done;
  }
  const auto problem =
      format("{} has only {} of {} semi-sync replicas after the hooks", plan.candidate, count, planned);
  if (!setup.is_master_lost) {
    co_return operation.refuse(Refusal::semi_sync, "{}", problem);
  }
  plan.wait_count = static_cast<std::uint32_t>(count);
  operation.failed(Step::promote, Clock::now(), plan.candidate,
                   refusal("{}, so {}", problem, count == 0 ? "its commits are asynchronous" : "it waits for fewer"));
  co_return done;
}

Done decide_again(Operation& operation, Server& master, TakeoverSetup& setup, Result<void> consent) {
  const auto& plan = setup.plan;
  if (const auto is_ours = operation.yield_to_other_writer(); !is_ours) {
    operation.report.error = is_ours.error();
    co_return is_ours;
  }
  update_siblings(operation, master, setup);
  if (!consent) {
    co_return consent;
  }
  if (!setup.candidate->is_read() || (!master.is_read() && !setup.is_master_lost)) {
    co_return refusal("{} does not answer after the hooks", setup.candidate->is_read() ? master.key() : plan.candidate);
  }
  const auto* const channel = channel_from(operation, *setup.candidate, master);
  if (channel == nullptr || channel->name != plan.channel || channel->uses_gtid() != plan.by_gtid) {
    co_return refusal("the replication source of {} was changed during the hooks", plan.candidate);
  }
  if (const auto* own = master.state.channel(plan.channel); own != nullptr && is_started(own->sql_thread)) {
    co_return refusal("the replication of {} was started during the hooks", master.key());
  }
  setup.old_master_connects = setup.old_master_connects && !setup.is_master_lost;
  co_return co_await plan_semi_sync_again(operation, master, setup);
}

// These siblings can get the last transactions only from the old master. One that is late is reported when it is moved.
Task let_siblings_receive(Operation& operation, const TakeoverSetup& setup) {
  const auto begun = Clock::now();
  for (const auto& sibling : setup.siblings) {
    const auto deadline = begun + 1s + sibling.server->network_time(Exchange::answer);
    const std::function<bool(const ServerState&)> has_all = [&](const ServerState& state) {
      const auto* const now = state.channel(sibling.channel.name);
      return now == nullptr || !is_started(now->io_thread) || now->read_coordinates >= setup.plan.final_position;
    };
    if (!sibling.channel.uses_gtid() || !setup.candidate->state.log_replica_updates) {
      [[maybe_unused]] const auto has = co_await await_state(operation, *sibling.server, has_all, deadline);
    }
  }
}

TransactionSet retrieved_by(const Server& replica, const ReplicationChannel* channel) {
  auto set =
      TransactionSet::parse(replica.state.version.flavour, channel == nullptr ? "" : channel->retrieved_gtid_set);
  return set ? std::move(*set) : TransactionSet();
}

// Rule 3: a hook may have written on the old master before it was lost. A failover then compares the replicas.
Result<void> check_no_later_write(Operation& operation, const Server& master, const TakeoverPlan& plan,
                                  const TransactionSet& known) {
  for (const auto* replica : operation.replicas_of(master.key())) {
    const auto* const channel = channel_from(operation, *replica, master);
    if (channel != nullptr && channel->read_coordinates > plan.final_position &&
        (!channel->uses_gtid() || !known.contains(retrieved_by(*replica, channel)))) {
      return refusal("{} has taken writes during the hooks, and no longer answers", master.key());
    }
  }
  return {};
}

struct RunningHooks {
  boost::asio::steady_timer ended;
  std::optional<Result<void>> consent{};
};

Task run_failover_hooks(Operation& operation, RunningHooks& hooks) {
  auto consent = operation.check_canceled();
  for (std::size_t at = 0; consent && at < failover_moments.size(); ++at) {
    const auto ran = co_await operation.run_hooks(failover_moments[at]);
    consent = ran ? operation.check_canceled() : ran.error();
  }
  hooks.consent = consent;
  hooks.ended.cancel();
}

// A privileged write waits for the takeover's lock. If it is a hook's, the two would wait for each other forever.
Task end_blocked_writes(const Operation& operation, Server& master, RunningHooks& hooks) {
  const auto question = mysql::blocked_writers_statement().text;
  while (!hooks.consent) {
    hooks.ended.expires_after(1s);
    co_await wait_on(hooks.ended);
    if (hooks.consent) {
      break;
    }
    auto* const spare = co_await master.spare_session();
    if (spare == nullptr) {
      continue;
    }
    const auto deadline = Clock::now() + operation.options.connect_timeout;
    const auto sessions = co_await spare->select(question, question, deadline);
    for (std::size_t at = 0; sessions && at < sessions->size(); ++at) {
      const mysql::KillQuery kill{sessions->row(at).number<std::uint64_t>("ID").value_or(0)};
      [[maybe_unused]] const auto killed = co_await spare->apply(kill, deadline);
    }
  }
}

}  // namespace

boost::asio::awaitable<Result<TakeoverSetup>> check_and_ask_hooks(Operation& operation, Server& master) {
  const auto begun = Clock::now();
  auto setup = co_await check_takeover(operation, master);
  if (!setup) {
    co_return setup;
  }
  operation.report.successor = setup->plan.candidate;
  operation.step(Step::choose, begun, setup->plan.candidate, "takes the master's place");
  CO_TRY_ASSIGN(const auto ran, co_await operation.run_hooks(HookMoment::pre_graceful_takeover));
  if (ran) {
    co_await read_cluster(operation, master, *setup);
    setup = co_await check_takeover(operation, master);
  }
  if (setup && setup->plan.candidate != operation.report.successor) {
    co_return refusal("the best candidate is no longer {}, which the hooks were told; try again",
                      *operation.report.successor);
  }
  co_return setup;
}

Done ask_window_hooks(Operation& operation, Server& master, TakeoverSetup& setup) {
  const auto ran = co_await operation.run_hooks(HookMoment::pre_takeover_window);
  if (ran && !*ran) {
    co_return Result<void>();
  }
  co_await read_cluster(operation, master, setup);
  auto done = ran ? operation.check_canceled() : Result<void>(ran.error());
  done = co_await decide_again(operation, master, setup, done);
  co_return done;
}

bool has_failover_hooks(const Operation& operation) {
  const auto& ports = operation.ports;
  return ports.run_hooks && (!ports.has_hooks || std::ranges::any_of(failover_moments, ports.has_hooks));
}

Done ask_failover_hooks(Operation& operation, Server& master, TakeoverSetup& setup) {
  co_await let_siblings_receive(operation, setup);
  auto known = setup.plan.final_transactions;
  for (const auto* replica : operation.replicas_of(master.key())) {
    known = known.united(retrieved_by(*replica, channel_from(operation, *replica, master)));
  }
  const auto executor = co_await boost::asio::this_coro::executor;
  RunningHooks hooks{boost::asio::steady_timer(executor)};
  std::vector<Task> tasks;
  tasks.push_back(run_failover_hooks(operation, hooks));
  if (setup.needs_lock) {
    tasks.push_back(end_blocked_writes(operation, master, hooks));
  }
  co_await recovery::run_all(std::move(tasks));
  const auto begun = Clock::now();
  co_await read_cluster(operation, master, setup);
  auto done = hooks.consent.value_or(Result<void>());
  setup.is_master_lost = !master.is_read();
  if (done && setup.is_master_lost) {
    operation.step(Step::look_again, begun, master.key(), "does not answer after the hooks");
    done = check_no_later_write(operation, master, setup.plan, known);
  } else if (done && !master.state.read_only) {
    done = refusal("{} has become writable again during the hooks", master.key());
  }
  done = co_await decide_again(operation, master, setup, done);
  co_return done;
}

}  // namespace topology::operations
