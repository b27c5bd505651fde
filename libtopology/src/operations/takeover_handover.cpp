// A takeover after the candidate has become writable. Each step may be repeated after a crash.
#include "core/pause.hpp"
#include "engine/run_all.hpp"
#include "engine/waits.hpp"
#include "engine/write_terms.hpp"
#include "net/try.hpp"
#include "operations/accounts.hpp"
#include "operations/checks.hpp"
#include "operations/events.hpp"
#include "operations/moves.hpp"
#include "operations/takeover.hpp"
#include "recovery/assessment.hpp"

namespace topology::operations {

using namespace std::chrono_literals;

namespace {

using recovery::Step;

class RoleHandover {
 public:
  RoleHandover(Operation& operation, Server& master, std::optional<mysql::SourceChange> attachment)
      : operation_(operation),
        plan_(*operation.takeover),
        old_(master),
        new_(operation.server(plan_.candidate)),
        attachment_(std::move(attachment)) {}
  Done run();

 private:
  using Task = boost::asio::awaitable<void>;

  Result<void> check_successor();
  Task publish();
  Task release_old_master();
  Task settle_successor(bool replicates);
  Done check_movable(Server& sibling, ReplicationChannel channel) const;
  Task move_sibling(Server& sibling);
  Done attach_old_master();
  Done connect_old_master();
  Task move_events();
  void note(Step step, Clock::time_point begun, const Server& server, const Result<void>& done, std::string message);

  Operation& operation_;
  const TakeoverPlan plan_;
  Server& old_;
  Server& new_;
  const bool is_old_master_lost_ = old_.is_lost();  // as after a hook that fences it; it is not waited for again
  std::optional<mysql::SourceChange> attachment_;   // nothing while the account is not known
};

void RoleHandover::note(Step step, Clock::time_point begun, const Server& server, const Result<void>& done,
                        std::string message) {
  if (done) {
    operation_.step(step, begun, server.key(), std::move(message));
  } else {
    operation_.failed(step, begun, server.key(), done.error());
  }
}

RoleHandover::Task RoleHandover::publish() {
  auto begun = Clock::now();
  if (operation_.ports.on_fenced && old_.is_read() && old_.state.read_only) {
    operation_.ports.on_fenced(old_.key());
  }
  if (operation_.ports.publish) {
    const auto published = co_await operation_.ports.publish(new_.key());
    note(Step::publish, begun, new_, published,
         is_standby(operation_, new_) ? "is not published, as the master of a standby" : "is published");
  }
  begun = Clock::now();
  const auto ran = co_await operation_.run_hooks(HookMoment::post_takeover_window);
  if (!ran) {
    operation_.failed(Step::post_hooks, begun, {}, ran.error());
  }
}

// The row locks of an idle transaction would stall its applier. Privileged clients of MariaDB are held off by the lock
// alone, so it stays until they have stopped coming back.
RoleHandover::Task RoleHandover::release_old_master() {
  const auto begun = Clock::now();
  const bool has_privileged_writers =
      old_.lock_session() != nullptr && old_.state.version.is_mariadb() && !old_.connect_options().model;
  auto done = co_await operation_.attempt(old_, mysql::EndClientSessions());
  const auto deadline = begun + 2s + old_.network_time(Exchange::login);
  for (auto quiet_since = Clock::now();
       has_privileged_writers && Clock::now() < std::min(quiet_since + 200ms, deadline);) {
    co_await pause_for(50ms);
    const auto busy = co_await old_.ask(&mysql::ServerControl::busy_client_sessions);
    if (!busy) {
      break;
    }
    if (!busy->empty()) {
      done = co_await operation_.attempt(old_, mysql::EndClientSessions());
      quiet_since = Clock::now();
    }
  }
  old_.unlock();
  constexpr unsigned kill_denied = 1095;  // MySQL: a session with SYSTEM_USER
  if (!done && (done.error().code == Errc::access_denied || done.error().number == kill_denied)) {
    operation_.report.warnings.push_back("not all client sessions could be ended: " + text_of(done.error()));
  } else {
    note(Step::fence, begun, old_, done, "its client sessions are ended");
  }
}

RoleHandover::Task RoleHandover::settle_successor(bool replicates) {
  const auto begun = Clock::now();
  auto done = co_await new_.read();
  replicates = replicates && new_.state.channel(plan_.channel) != nullptr;
  Changes changes{mysql::ForgetSource{plan_.channel}, mysql::PersistRole()};
  if (replicates) {
    changes.front() = mysql::StartThreads{plan_.channel};
  }
  if (done) {
    done = co_await operation_.commit(new_, std::move(changes));
  }
  if (done && replicates) {
    done = co_await verify_receiving(operation_, new_, plan_.channel);
  }
  note(Step::forget_source, begun, new_, done, replicates ? "is a co-master again" : "no longer replicates");
}

Done RoleHandover::check_movable(Server& sibling, ReplicationChannel channel) const {
  if (may_block(sibling, channel, Stop::change_of_source)) {
    co_await read_blocker(sibling, ApplierBlocker::long_transaction);
  }
  // By file and position it first applies all that the old master has logged.
  const bool is_lock = sibling.blocker >= ApplierBlocker::backup_lock;
  if (!is_blocked(sibling, channel, Stop::change_of_source) || (!is_lock && !channel.uses_gtid())) {
    co_return Result<void>();
  }
  if (sibling.blocker == ApplierBlocker::unknown) {
    co_return refusal("{} stays below {}, because {}; relocate it afterwards", sibling.key(), old_.key(),
                      describe_blocker(sibling));
  }
  co_return refusal("{} stays below {}, because {} holds it up; relocate it afterwards", sibling.key(), old_.key(),
                    is_lock ? "a lock, such as that of a backup," : "a long statement");
}

// One that fails stays below the old master, through which it can still replicate. If the new master is lost, the
// replica may have its writes, and stays where a failover finds it.
RoleHandover::Task RoleHandover::move_sibling(Server& sibling) {
  const auto begun = Clock::now();
  auto done = co_await operation_.settle(sibling);
  if (done) {
    done = co_await sibling.read();
  }
  if (const auto* channel = channel_from(operation_, sibling, old_); done && channel != nullptr) {
    done = co_await check_movable(sibling, *channel);
  }
  bool is_settled = sibling.journaled.pending.empty();
  if (const auto* channel = channel_from(operation_, sibling, old_); done && channel != nullptr) {
    Sibling moved{&sibling, *channel};
    done = co_await follow_candidate(operation_, plan_, std::move(moved), begun + operation_.options.catch_up_timeout);
    const auto* const now = channel_from(operation_, sibling, new_);
    if (!done && !(now != nullptr && now->uses_gtid() && is_started(now->io_thread) && new_.is_lost())) {
      const auto undone = co_await operation_.settle(sibling);
      is_settled = undone.has_value();
    }
  } else if (const auto* early = channel_from(operation_, sibling, new_);
             done && early != nullptr && !early->uses_gtid()) {
    Changes start{mysql::StartThreads{early->name}};  // it was moved in the window, without its applier
    done = co_await operation_.commit(sibling, std::move(start));
  }
  if (is_settled) {  // else a STOP may still take effect, and the journal restarts the replica then
    operation_.keep(sibling);
  }
  const bool is_moved = done || channel_from(operation_, sibling, new_) != nullptr;
  operation_.report.replicas.push_back(
      {sibling.key(), is_moved ? new_.key() : old_.key(), "", done ? "" : text_of(done.error())});
  note(Step::repoint, begun, sibling, done, "follows " + new_.key().to_string());
}

// Its role as a semi-sync source would stall its applier. MySQL takes up to a second to disable that role, and blocks
// logins meanwhile. So the role is disabled after the siblings have left, and while the receiver connects.
Done RoleHandover::attach_old_master() {
  if (is_old_master_lost_) {
    old_.unlock();
    co_return refusal("{} does not answer and is not made a replica; use rejoin when it is back", old_.key());
  }
  old_.read_ahead({.log_position = true});
  CO_TRY(co_await old_.read());
  const auto logged = co_await old_.ask(&mysql::ServerControl::read_log_position);
  const auto* channel = channel_from(operation_, old_, new_);
  const bool is_attached = channel != nullptr && is_started(channel->io_thread);
  const bool is_applying = channel != nullptr && is_started(channel->sql_thread);
  const bool has_written = plan_.by_gtid ? !plan_.final_transactions.contains(transactions_of(old_))
                                         : logged && *logged != plan_.final_position;
  if (has_written && !is_applying) {
    co_return refusal("{} has logged transactions of its own after {}, which {} lacks; it is not made a replica",
                      old_.key(), plan_.final_position, new_.key());
  }
  const bool swaps_roles = old_.state.semi_sync.master_enabled || plan_.restores_semi_sync;
  Changes changes{mysql::SetWriteAccess{mysql::WriteAccess::super_read_only}};
  if (swaps_roles) {
    changes.emplace_back(mysql::SemiSyncReplica{!old_.state.lacks_semi_sync_replica});
  }
  CO_TRY(co_await operation_.commit(old_, std::move(changes)));
  auto connected = Result<void>();
  if (!is_attached) {
    connected = co_await connect_old_master();
  }
  if (!connected && !old_.journaled.pending.empty()) {  // it is lost, and the journal has the rest
    co_return connected;
  }
  changes.assign(swaps_roles ? 1 : 0, mysql::SemiSyncSource());
  changes.emplace_back(mysql::PersistRole());
  if (connected && plan_.starts_old_master) {
    changes.emplace_back(mysql::StartThreads{plan_.channel});
  }
  const auto committed = co_await operation_.commit(old_, std::move(changes));
  CO_TRY(connected);
  CO_TRY(committed);
  if (plan_.starts_old_master) {
    co_return co_await verify_receiving(operation_, old_, plan_.channel);
  }
  co_return Result<void>();
}

// Starts only the receiver, which needs many round trips to connect.
Done RoleHandover::connect_old_master() {
  if (!attachment_) {
    auto change = attachment_for(operation_, plan_, new_);
    auto* const example = plan_.siblings.empty() ? nullptr : &operation_.server(plan_.siblings.front());
    const auto found = co_await find_account(operation_, old_, new_, example, change);
    if (!found && plan_.starts_old_master) {
      co_return found;
    }
    if (const auto* stored = old_.state.channel(plan_.channel); !found && (stored == nullptr || stored->user.empty())) {
      change.credentials.emplace();  // it gets its position now, and an account from the operator
    }
    attachment_ = std::move(change);
  }
  attachment_->coordinates = plan_.start_position;
  Changes changes{*attachment_};
  if (plan_.starts_old_master) {
    changes.emplace_back(mysql::StartThreads{plan_.channel, mysql::ReplicationThreads::receiver});
  }
  co_return co_await operation_.commit(old_, std::move(changes));
}

RoleHandover::Task RoleHandover::move_events() {
  const auto begun = Clock::now();
  if (!plan_.events.empty()) {
    const auto scheduler = plan_.moves_scheduler ? Scheduler::running : Scheduler::stopped;
    const auto done = co_await start_events(operation_, new_, plan_.events, scheduler);
    note(Step::promote, begun, new_, done, format("runs {} scheduled events", plan_.events.size()));
  }
}

// Meanwhile a failover may have replaced the successor, which must then be neither published nor recorded.
Result<void> RoleHandover::check_successor() {
  if (const auto term = term_of(operation_, new_); term && term->writer != new_.key() && term->writer != old_.key()) {
    operation_.keep_all();
    return refusal("{} has been replaced by {} meanwhile", new_.key(), term->writer);
  }
  return {};
}

Done RoleHandover::run() {
  CO_TRY(check_successor());
  auto& report = operation_.report;
  report.is_promoted = true;
  operation_.ports.handle->steps.push_back({.step = Step::publish, .instance = new_.key(), .message = "is the master"});
  report.coordinates = plan_.start_position;
  report.tls = plan_.tls;
  report.is_co_master = plan_.keeps_ring && !is_old_master_lost_;
  report.semi_sync_wait_count = plan_.wait_count;
  // After a crash its channel would start again, so it is removed without waiting for stores and hooks.
  std::vector<Task> first;
  first.push_back(publish());
  if (!plan_.keeps_ring) {
    first.push_back(settle_successor(false));
  }
  co_await recovery::run_all(std::move(first));
  std::vector<Task> tasks;
  if (!is_old_master_lost_) {
    tasks.push_back(release_old_master());
  }
  for (const auto& key : plan_.siblings) {
    tasks.push_back(move_sibling(operation_.server(key)));
  }
  co_await recovery::run_all(std::move(tasks));
  const auto begun = Clock::now();
  auto done = co_await attach_old_master();
  note(Step::repoint, begun, old_, done,
       format("{} {}", plan_.starts_old_master ? "follows" : "is stopped, with the source", new_.key()));
  if (done && plan_.starts_old_master) {
    report.replicas.push_back({old_.key(), new_.key(), ""});
  }
  if (plan_.keeps_ring) {  // an old master that could not be attached may have writes that must not arrive
    co_await settle_successor(done.has_value());
  }
  co_await move_events();
  std::ranges::sort(report.replicas, std::less(), &ReplicaResult::key);
  for (auto& replica : report.replicas) {
    replica.is_connected = recovery::receives_from(operation_.server(replica.key).state, new_.state);
  }
  done = check_successor();
  if (!done) {
    co_return done;
  }
  const auto leads = co_await operation_.check_lease();
  if (operation_.ports.record && leads) {
    done = co_await operation_.ports.record(report);
  }
  // Until it is recorded, the journal is all that keeps the old master from being made writable.
  operation_.is_left = operation_.is_left || !done;
  operation_.keep(old_);
  operation_.keep(new_);
  report.message = operation_.row->done;
  co_return done;
}

}  // namespace

Done follow_candidate(Operation& operation, const TakeoverPlan& plan, Sibling sibling, Clock::time_point deadline) {
  auto& replica = *sibling.server;
  auto& candidate = operation.server(plan.candidate);
  const bool by_gtid = sibling.channel.uses_gtid();
  if (!by_gtid || !candidate.state.log_replica_updates) {
    auto end = by_gtid ? Target(plan.logged_transactions.value_or(plan.final_transactions))
                       : Target(sibling.channel.name, plan.final_position);
    CO_TRY(co_await wait_until_applied(operation, replica, std::move(end), deadline));
  }
  if (!by_gtid) {
    Changes stop{mysql::StopThreads{sibling.channel.name}};
    CO_TRY(co_await operation.apply(replica, std::move(stop)));
  } else if (!operation.takeover && replica.state.semi_sync.replica_status && needs_proof(operation, replica)) {
    // The old master is still the writer, so its term must learn what the replica has acknowledged.
    Changes stop{mysql::StopThreads{sibling.channel.name, mysql::ReplicationThreads::receiver}};
    CO_TRY(co_await operation.apply(replica, std::move(stop)));
  }
  auto change =
      source_change(operation, sibling.channel.name, candidate, by_gtid ? BinlogCoordinates() : plan.start_position);
  co_return co_await switch_source(operation, replica, std::move(change), sibling.channel);
}

Done hand_over(Operation& operation, Server& master, std::optional<mysql::SourceChange> attachment) {
  RoleHandover handover(operation, master, std::move(attachment));
  co_return co_await handover.run();
}

}  // namespace topology::operations
