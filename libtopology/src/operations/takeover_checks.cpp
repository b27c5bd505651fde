// What a takeover finds out while the master still takes writes.
#include "core/pause.hpp"
#include "engine/acknowledgements.hpp"
#include "engine/waits.hpp"
#include "operations/accounts.hpp"
#include "operations/checks.hpp"
#include "operations/moves.hpp"
#include "operations/takeover.hpp"

namespace topology::operations {

namespace {

using mysql::ServerControl;

// Scripts written for the Go program look for the first words of some refusals.
Result<Server*> find_candidate(Operation& operation, const Server& master, const std::vector<Server*>& replicas) {
  const auto& named = operation.request.destination;
  if (!named && replicas.size() > 1 && operation.row->variant != Variant::on) {
    return refusal(
        "GracefulMasterTakeover: target instance not indicated, and {} has {} replicas; name one with -d, or use "
        "graceful-master-takeover-auto",
        master.key(), replicas.size());
  }
  if (!named) {
    const auto partner = std::ranges::find_if(replicas, [&](const Server* each) {
      const auto* const back = channel_from(operation, master, *each);
      return back != nullptr && back->is_replicating();
    });
    return choose_candidate(operation, partner == replicas.end() ? replicas : std::vector{*partner}, master,
                            SourceRole::future_master);
  }
  auto& candidate = operation.server(*named);
  if (&candidate == &master || (candidate.is_read() && candidate.state.server_id == master.state.server_id)) {
    return refusal("{} is the master already", *named);
  }
  if (candidate.is_read() && channel_from(operation, candidate, master) == nullptr) {
    return refusal("{} must be directly replicating from the master {}; relocate it first", *named, master.key());
  }
  const auto reason = why_not_candidate(operation, candidate, master, SourceRole::future_master);
  return reason.empty() ? Result<Server*>(&candidate)
                        : Result<Server*>(refusal("{} cannot take over: {}", *named, reason));
}

// "" when the replica can be moved below the candidate.
std::string why_left_behind(Operation& operation, const Server& replica, const Server& master,
                            const Server& candidate) {
  if (!replica.is_read()) {
    return "it does not answer";
  }
  const auto& channel = *channel_from(operation, replica, master);
  if (auto reason = why_cannot_replicate(operation, replica, candidate, SourceRole::future_master); !reason.empty()) {
    return reason;
  }
  if (channel.uses_gtid() && candidate.state.log_replica_updates) {
    return why_cannot_continue(replica, candidate);
  }
  return channel.is_replicating() && channel.sql_delay.count() == 0
             ? ""
             : "it is stopped or delayed, and would have to apply all of the master's transactions first";
}

Result<void> find_siblings(Operation& operation, const Server& master, const std::vector<Server*>& replicas,
                           TakeoverSetup& setup) {
  for (auto* replica : replicas) {
    if (replica == setup.candidate) {
      continue;
    }
    const auto reason = why_left_behind(operation, *replica, master, *setup.candidate);
    if (reason.empty()) {
      setup.siblings.push_back({replica, *channel_from(operation, *replica, master)});
      setup.plan.siblings.push_back(replica->key());
    } else if (operation.request.force || !described(operation, *replica).second_choice.empty()) {
      operation.report.warnings.push_back(format("{} stays below {}: {}", replica->key(), master.key(), reason));
      operation.report.replicas.push_back({replica->key(), master.key(), "", reason});
    } else {
      return refusal("{} could not follow {}: {}; downtime it or use --force to leave it below {}", replica->key(),
                     setup.candidate->key(), reason, master.key());
    }
  }
  return {};
}

// The master keeps as many acknowledging replicas as it waits for, the candidate included.
Result<void> plan_semi_sync(const Operation& operation, const Server& master, TakeoverSetup& setup) {
  const auto& role = master.state.semi_sync;
  const auto& candidate = setup.candidate->state;
  if (role.master_enabled && !candidate.semi_sync.available && !operation.request.force) {
    return refusal("{} has no semi-sync plugin, which the master uses; --force overrides this", candidate.key);
  }
  if (!role.master_enabled || !candidate.semi_sync.available) {
    return {};
  }
  setup.plan.wait_count = std::max(1U, role.master_wait_for_replica_count);
  std::vector<Sibling> ackers;
  std::ranges::copy_if(setup.siblings, std::back_inserter(ackers), [](const Sibling& each) {
    return each.channel.is_replicating() && each.server->state.semi_sync.replica_status;
  });
  std::ranges::stable_sort(ackers, std::less(), [](const Sibling& each) { return each.channel.sql_delay; });
  auto present = ackers.size() + (candidate.semi_sync.replica_status ? 1 : 0);
  ackers.resize(std::min<std::size_t>(ackers.size(), setup.plan.wait_count));
  for (const auto& acker : ackers) {
    const bool is_early = present > setup.plan.wait_count && acker.channel.uses_gtid() && candidate.log_replica_updates;
    (is_early ? setup.early_ackers : setup.late_ackers).push_back(acker);
    present -= is_early ? 1 : 0;
  }
  setup.old_master_acknowledges = ackers.size() < setup.plan.wait_count && setup.has_account;
  const auto available = ackers.size() + (setup.old_master_acknowledges ? 1 : 0);
  if (available < setup.plan.wait_count && !operation.request.force) {
    return refusal("{} would wait for {} semi-sync replicas and have {}; --force overrides this", candidate.key,
                   setup.plan.wait_count, available);
  }
  return {};
}

Done check_grants(const Operation& operation, Server& server) {
  const auto missing = co_await server.ask(&ServerControl::missing_grants);
  if (!missing || missing->empty() || operation.request.force) {
    co_return missing ? Result<void>() : Result<void>(missing.error());
  }
  co_return refusal("privileges are missing on {}: {}", server.key(), join(*missing, "; "));
}

Done find_events(Operation& operation, Server& master, TakeoverSetup& setup) {
  auto events = co_await master.ask(&ServerControl::read_enabled_events);
  if (!events && events.error().code != Errc::access_denied) {
    co_return events.error();
  }
  if (!events && master.state.event_scheduler) {
    operation.report.warnings.push_back(format("scheduled events of {}, if it has any, are not moved; that needs {}",
                                               master.key(), events.error().context));
  }
  setup.plan.events = events ? std::move(*events) : std::vector<mysql::ScheduledEvent>();
  setup.plan.moves_scheduler = master.state.event_scheduler && !setup.plan.events.empty();
  co_return Result<void>();
}

Result<void> check_master(Operation& operation, const Server& master, const Server& candidate, TakeoverPlan& plan) {
  const auto* const own = master.state.channel(plan.channel);
  plan.keeps_ring = own != nullptr && (is_started(own->io_thread) || is_started(own->sql_thread));
  if (plan.keeps_ring && (channel_from(operation, master, candidate) != own || !own->is_replicating())) {
    return refusal("{} replicates from {}, so it is not the only master; stop that replication first", master.key(),
                   own->source);
  }
  if (plan.keeps_ring && !candidate.state.read_only) {
    return refusal("the co-master {} is writable already; to have one writer, use set-read-only on the other",
                   candidate.key());
  }
  if (const auto reason = why_cannot_replicate(operation, master, candidate, SourceRole::future_master);
      !reason.empty()) {
    operation.report.warnings.push_back(
        format("{} may be unable to replicate from {}: {}", master.key(), candidate.key(), reason));
  }
  return {};
}

// MySQL sends a transaction to its replicas before it commits it; until then the GTID is in gtid_owned and not in
// gtid_executed (tried on 8.4.2). What is still missing after a read that found no owner is errant.
Done check_errant(Operation& operation, Server& master, const Server& candidate) {
  using namespace std::chrono_literals;
  const auto begun = Clock::now();
  const auto deadline = begun + std::min<std::chrono::milliseconds>(operation.options.catch_up_timeout, 3s);
  for (bool may_be_committing = true, is_shown = false; !operation.request.force;) {
    const auto extra = recovery::find_extra_transactions(candidate.state, master.state);
    if (extra.empty()) {
      break;
    }
    if (!may_be_committing || Clock::now() >= deadline) {
      co_return refusal("{} has transactions that {} lacks{} ({}); {}repair them, or use --force", candidate.key(),
                        master.key(), may_be_committing ? " or has not finished committing" : "",
                        join(extra.ranges, ", "), may_be_committing ? "check its semi-sync replicas, " : "");
    }
    may_be_committing = !master.state.gtid_owners.empty();
    if (may_be_committing && !std::exchange(is_shown, true)) {
      operation.step(recovery::Step::apply, begun, master.key(),
                     "waiting for it to commit " + join(extra.ranges, ", "));
    }
    co_await pause_for(10ms);
    const auto read = co_await master.read();
    if (!read) {
      co_return read;
    }
  }
  co_return Result<void>();
}

}  // namespace

mysql::SourceChange attachment_for(const Operation& operation, const TakeoverPlan& plan, const Server& candidate) {
  auto change = source_change(operation, plan.channel, candidate, plan.start_position);
  change.positioning = plan.by_gtid ? mysql::Positioning::former_primary : mysql::Positioning::coordinates;
  change.tls = plan.tls;
  return change;
}

// The master is read last, so that whatever its replicas have of it counts as its own.
boost::asio::awaitable<Result<TakeoverSetup>> check_takeover(Operation& operation, Server& master) {
  operation.report.warnings.clear();
  operation.report.replicas.clear();
  auto replicas = operation.replicas_of(master.key());
  auto servers = replicas;
  if (const auto& named = operation.request.destination;
      named && std::ranges::count(servers, &operation.server(*named)) == 0) {
    servers.push_back(&operation.server(*named));
  }
  co_await operation.read_all(servers);
  auto done = co_await master.read();
  if (!done) {
    co_return done.error();
  }
  std::erase_if(replicas, [&](const Server* each) {
    return each->is_read() && channel_from(operation, *each, master) == nullptr;
  });
  const auto candidate = find_candidate(operation, master, replicas);
  if (!candidate) {
    co_return candidate.error();
  }
  TakeoverSetup setup;
  setup.candidate = *candidate;
  auto& plan = setup.plan;
  const auto channel = *channel_from(operation, **candidate, master);
  plan.candidate = (*candidate)->key();
  plan.channel = channel.name;
  plan.tls = channel.tls;
  plan.by_gtid = channel.uses_gtid();
  co_await read_purged(**candidate);
  done = check_master(operation, master, **candidate, plan);
  if (done) {
    // Read-only would wait for these commits.
    const auto acknowledges = [](const Server* each) {
      return each->is_read() && each->state.semi_sync.replica_status;
    };
    const auto ackers = static_cast<std::size_t>(std::ranges::count_if(replicas, acknowledges));
    done = co_await release_stalled_commits(operation, master, ackers);
  }
  if (done) {
    done = co_await check_errant(operation, master, **candidate);
  }
  done = done ? find_siblings(operation, master, replicas, setup) : done;
  if (done) {
    setup.attachment = attachment_for(operation, plan, **candidate);
    done = co_await find_account(operation, master, **candidate, *candidate, setup.attachment);
    if (!done && operation.request.force) {
      setup.has_account = false;
      done = Result<void>();
    }
  }
  done = done ? plan_semi_sync(operation, master, setup) : done;
  for (auto* server : {&master, *candidate}) {
    if (done) {
      done = co_await check_grants(operation, *server);
    }
  }
  if (done) {
    done = co_await find_events(operation, master, setup);
  }
  const auto uses_xa = co_await master.ask(&ServerControl::uses_xa);
  if (!done || !uses_xa) {
    co_return !done ? done.error() : uses_xa.error();
  }
  // Privileged sessions pass MariaDB's read_only, and XA statements pass MySQL's super_read_only.
  setup.needs_lock = master.state.version.is_mariadb() || *uses_xa;
  plan.starts_old_master = operation.row->variant == Variant::on || setup.old_master_acknowledges || plan.keeps_ring;
  co_return setup;
}

Done check_blockers(Operation& operation, Server& master) {
  using namespace std::chrono_literals;
  const auto begun = Clock::now();
  const auto deadline = begun + std::min<std::chrono::milliseconds>(operation.options.catch_up_timeout, 3s);
  for (bool is_shown = false; !operation.request.force;) {
    const auto blockers = co_await master.ask(&ServerControl::find_write_blockers);
    if (!blockers || blockers->empty()) {
      co_return blockers ? Result<void>() : Result<void>(blockers.error());
    }
    if (Clock::now() >= deadline || !operation.check_canceled()) {
      co_return refusal(
          "read-only would hold up all writes on {} because of {}; end that, or use --force to try all the same",
          master.key(), join(*blockers, ", "));
    }
    if (!std::exchange(is_shown, true)) {
      operation.step(recovery::Step::fence, begun, master.key(), "waiting for " + join(*blockers, ", "));
    }
    co_await pause_for(100ms);
  }
  co_return Result<void>();
}

}  // namespace topology::operations
