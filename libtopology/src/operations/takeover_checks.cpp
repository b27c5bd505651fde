// What a takeover finds out while the master still takes writes.
#include "control/login_rules.hpp"
#include "core/outside_channels.hpp"
#include "core/pause.hpp"
#include "engine/acknowledgements.hpp"
#include "engine/reopening.hpp"
#include "engine/run_all.hpp"
#include "engine/waits.hpp"
#include "engine/write_terms.hpp"
#include "net/try.hpp"
#include "operations/accounts.hpp"
#include "operations/checks.hpp"
#include "operations/events.hpp"
#include "operations/moves.hpp"
#include "operations/outside_channel.hpp"
#include "operations/takeover.hpp"
#include "recovery/doubt.hpp"
#include "recovery/following.hpp"
#include "recovery/transactions.hpp"
#include "safety/admission.hpp"

namespace topology::operations {

namespace {

using mysql::ServerControl;

// Scripts written for the Go program look for the first words of some refusals.
Result<std::vector<Server*>> find_candidates(Operation& operation, const Server& master,
                                             const std::vector<Server*>& replicas) {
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
    auto candidates = partner == replicas.end() ? replicas : std::vector{*partner};
    if (const auto& selects = operation.request.selects) {
      std::erase_if(candidates, [&](const Server* each) { return !selects(each->key()); });
    }
    return eligible_candidates(operation, candidates, master, SourceRole::future_master);
  }
  auto& candidate = operation.server(*named);
  if (&candidate == &master || (candidate.is_read() && candidate.state.server_id == master.state.server_id)) {
    return refusal("{} is the master already", *named);
  }
  if (candidate.is_read() && channel_from(operation, candidate, master) == nullptr) {
    return refusal("{} must be directly replicating from the master {}; relocate it first", *named, master.key());
  }
  if (const auto allowed = check_candidate(operation, candidate, master, SourceRole::future_master); !allowed) {
    return explained(allowed.error(), "{} cannot take over", *named);
  }
  return std::vector{&candidate};
}

Done check_sibling(Operation& operation, Server& replica, const Server& master, Server& candidate) {
  const auto* const found = channel_from(operation, replica, master);
  if (!replica.is_read() || found == nullptr) {
    co_return refusal("it does not answer");
  }
  const auto channel = *found;
  const SourceUse use{channel.name, SourceRole::future_master,
                      channel.uses_gtid() && candidate.state.log_replica_updates};
  CO_TRY(co_await check_source(operation, replica, candidate, use));
  if (channel.has_until_condition) {
    co_return refusal("its applier runs with an UNTIL condition");
  }
  if (!use.by_gtid && (!channel.is_replicating() || channel.sql_delay.count() > 0)) {
    co_return refusal("it is stopped or delayed, and would have to apply all of the master's transactions first");
  }
  co_return Result<void>();
}

Done find_siblings(Operation& operation, const Server& master, const std::vector<Server*>& replicas,
                   TakeoverSetup& setup) {
  for (auto* replica : replicas) {
    if (replica == setup.candidate) {
      continue;
    }
    const bool is_reserved =
        !operation.options.maintenance(replica->key()).empty() && !operation.request.allows(Refusal::maintenance);
    Result<void> follows = refusal("it is in maintenance");
    if (!is_reserved) {
      follows = co_await check_sibling(operation, *replica, master, *setup.candidate);
    }
    const auto reason = follows ? "" : text_of(follows.error());
    if (follows) {
      setup.siblings.push_back({replica, *channel_from(operation, *replica, master)});
      setup.plan.siblings.push_back(replica->key());
    } else if (is_reserved || operation.request.allows(Refusal::replica_left_behind) ||
               !described(operation, *replica).second_choice.empty()) {
      operation.report.warnings.push_back(format("{} stays below {}: {}", replica->key(), master.key(), reason));
      operation.report.replicas.push_back({replica->key(), master.key(), "", reason});
    } else {
      co_return refusal(Refusal::replica_left_behind, "{} could not follow {} ({}); downtime it to leave it below {}",
                        replica->key(), setup.candidate->key(), reason, master.key());
    }
  }
  co_return Result<void>();
}

// Coarse, so that the noise of the measurement does not decide between neighbors.
auto distance_class(const Sibling& sibling) {
  return sibling.server->round_trip() / std::chrono::milliseconds(25);
}

bool can_acknowledge(const Sibling& sibling) {
  return sibling.channel.is_replicating() && !is_blocked(*sibling.server, sibling.channel, Stop::change_of_source) &&
         sibling.server->state.semi_sync.replica_status;
}

// That of the master. If it commits alone for want of replicas, the cluster's record decides, as in a failover.
SemiSync successor_role(const Operation& operation, const Server& master, const TakeoverSetup& setup) {
  auto role = master.state.semi_sync;
  const auto recorded = !role.master_enabled && needs_proof(operation, master)
                            ? operation.options.last_master(master.key())
                            : std::nullopt;
  if (recorded) {
    const auto ackers = static_cast<std::uint32_t>(std::ranges::count_if(setup.siblings, can_acknowledge)) +
                        (setup.has_account && !master.state.lacks_semi_sync_replica ? 1U : 0U);
    role.master_wait_for_replica_count = std::min(recorded->master.recorded_wait_count, ackers);
    role.master_enabled = role.master_wait_for_replica_count > 0;
    role.master_timeout = endless_semi_sync_timeout;
    role.wait_point = "AFTER_SYNC";
  }
  return role;
}

// The master keeps as many acknowledging replicas as it waits for, the candidate included.
Result<void> plan_semi_sync(const Operation& operation, const Server& master, TakeoverSetup& setup) {
  setup.role = successor_role(operation, master, setup);
  const auto& role = setup.role;
  const auto& candidate = setup.candidate->state;
  if (!role.master_enabled) {
    return {};
  }
  if (!candidate.semi_sync.available || candidate.lacks_semi_sync_source) {
    return operation.refuse(Refusal::semi_sync, "{} has no semi-sync plugin for a source, which the master uses",
                            candidate.key);
  }
  setup.plan.wait_count = std::max(1U, role.master_wait_for_replica_count);
  setup.plan.restores_semi_sync = !master.state.semi_sync.master_enabled;
  std::vector<Sibling> ackers;
  std::ranges::copy_if(setup.siblings, std::back_inserter(ackers), can_acknowledge);
  std::ranges::stable_sort(ackers, std::less(), [](const Sibling& each) {
    return std::tuple(each.channel.sql_delay, !is_quick_to_move(each), distance_class(each));
  });
  auto present = ackers.size() + (candidate.semi_sync.replica_status ? 1 : 0);
  ackers.resize(std::min<std::size_t>(ackers.size(), setup.plan.wait_count));
  const bool can_master_acknowledge = setup.has_account && !master.state.lacks_semi_sync_replica;
  // Only MySQL with auto-positioning keeps its relay log. Commits would wait while another fetches its backlog again.
  if (can_master_acknowledge && recovery::can_read_version(master.state.version, candidate.version) &&
      ackers.size() == setup.plan.wait_count && !is_quick_to_move(ackers.back()) &&
      !(ackers.back().channel.auto_position && candidate.log_replica_updates)) {
    ackers.pop_back();
  }
  for (const auto& semi_sync_replica : ackers) {
    const bool is_early =
        present > setup.plan.wait_count && semi_sync_replica.channel.uses_gtid() && candidate.log_replica_updates;
    (is_early ? setup.early_semi_sync_replicas : setup.late_semi_sync_replicas).push_back(semi_sync_replica);
    present -= is_early ? 1 : 0;
  }
  setup.old_master_acknowledges = ackers.size() < setup.plan.wait_count && can_master_acknowledge;
  auto promoted = candidate;
  promoted.read_only = false;
  promoted.semi_sync = role;
  promoted.semi_sync.master_status = true;
  return enforce(safety::still_commits(promoted, ackers.size() + (setup.old_master_acknowledges ? 1 : 0)),
                 operation.request.overrides());
}

// A login from here does not show firewalls and certificates between the servers, so one of them connects before the
// candidate takes writes. The old master does if no sibling can, or if its account could not be tried.
Done plan_connections(Operation& operation, Server& master, TakeoverSetup& setup) {
  auto& plan = setup.plan;
  auto& candidate = *setup.candidate;
  setup.attachment = attachment_for(operation, plan, candidate);
  auto done = co_await find_account(operation, master, candidate, &candidate, setup.attachment);
  setup.has_account = done.has_value();
  if (!done && operation.row->variant != Variant::on) {  // its replication is left stopped anyway
    operation.report.warnings.push_back(
        format("{} has no replication account; before start-replica, set ReplicationUser and ReplicationPassword and "
               "run change-master-credentials",
               master.key()));
    done = Result<void>();
  }
  if (!done) {
    CO_TRY(operation.refuse(Refusal::replication_account, "{}", text_of(done.error())));
  }
  bool is_tried = false;
  if (setup.attachment.credentials) {
    const auto login = login_of(setup.attachment);
    CO_TRY_ASSIGN(is_tried, co_await check_account(operation, master, candidate, login));
  }
  CO_TRY(plan_semi_sync(operation, master, setup));
  SourceUse use{.channel = plan.channel, .role = SourceRole::future_master, .by_gtid = false, .is_compared = true};
  const auto follows = co_await check_source(operation, master, candidate, std::move(use));
  master.approved_source = &candidate;  // an upgrade leaves the old master behind on purpose
  if (!follows) {
    operation.report.warnings.push_back(
        format("{} may be unable to replicate from {}: {}", master.key(), candidate.key(), text_of(follows.error())));
  }
  plan.starts_old_master = operation.row->variant == Variant::on || setup.old_master_acknowledges || plan.keeps_ring;
  const bool needs_trial = !plan.keeps_ring && !operation.request.allows(Refusal::replication_account);
  for (const auto& sibling : setup.siblings) {
    const bool is_nearest = !setup.trial || distance_class(sibling) < distance_class(*setup.trial);
    if (needs_trial && is_nearest && !setup.role.master_enabled && is_quick_to_move(sibling) &&
        sibling.channel.uses_gtid() && candidate.state.log_replica_updates) {
      setup.trial = sibling;
    }
  }
  const bool is_proved = is_tried && (setup.trial || plan.wait_count > 0);
  setup.old_master_connects =
      setup.old_master_acknowledges || (needs_trial && !is_proved && follows && plan.starts_old_master);
  co_return Result<void>();
}

Done check_grants(const Operation& operation, Server& server) {
  CO_TRY_ASSIGN(const auto missing, co_await server.ask(&ServerControl::missing_grants));
  co_await server.read_log_start();  // so that the window need not
  co_return missing.empty()
      ? Result<void>()
      : operation.refuse(Refusal::privileges, "privileges are missing on {}: {}", server.key(), join(missing, "; "));
}

Result<void> check_master(Operation& operation, const Server& master, const Server& candidate, TakeoverPlan& plan) {
  const auto* const own = master.state.channel(plan.channel);
  plan.keeps_ring = own != nullptr && (is_started(own->io_thread) || is_started(own->sql_thread));
  if (plan.keeps_ring && channel_from(operation, master, candidate) != own) {
    return refusal("{} replicates from {}, so it is not the only master; stop that replication first", master.key(),
                   own->source);
  }
  if (plan.keeps_ring && !own->is_replicating()) {
    return refusal("{} does not replicate from its co-master {}; repair or stop that replication first", master.key(),
                   own->source);
  }
  if (plan.keeps_ring && !candidate.state.read_only) {
    return refusal("the co-master {} is writable already; to have one writer, use set-read-only on the other",
                   candidate.key());
  }
  const auto* const declared = declared_channel(operation, master);
  for (const auto& other : all_channels(master.state)) {
    const bool is_known =
        (own != nullptr && other.name == own->name) || (declared != nullptr && other.name == declared->name);
    if (!is_known && (is_started(other.io_thread) || is_started(other.sql_thread))) {
      const auto& warning = operation.report.warnings.emplace_back(
          format("{} replicates from {} on channel '{}', whose writes would not reach {}", master.key(), other.source,
                 other.name, candidate.key()));
      return operation.refuse(Refusal::outside_channel,
                              "{}; stop that channel, and set it up on the new master afterwards", warning);
    }
  }
  return {};
}

// MySQL sends a transaction to its replicas before it commits it; until then the GTID is in gtid_owned and not in
// gtid_executed (tried on 8.4.2). What is still missing after a read that found no owner is errant.
Done check_errant(Operation& operation, Server& master, const Server& candidate) {
  using namespace std::chrono_literals;
  const auto begun = Clock::now();
  const auto deadline = begun + std::min<std::chrono::milliseconds>(operation.options.catch_up_timeout, 3s);
  for (bool may_be_committing = true, is_shown = false; !operation.request.allows(Refusal::errant_transactions);) {
    auto known = master.state;
    const auto errant = errant_in(operation, candidate, master);
    const bool are_harmless = recovery::are_harmless(errant, described(operation, candidate));
    if (are_harmless) {
      known = recovery::with_transactions(std::move(known), errant);
    }
    auto extra = recovery::find_extra_transactions(candidate.state, known);
    if (extra.empty() && are_harmless) {
      break;
    }
    if (extra.empty()) {  // MariaDB: later transactions have overtaken them
      extra.ranges.push_back(errant.to_string());
    }
    if (!may_be_committing || Clock::now() >= deadline) {
      const auto allowed =
          check_candidate(operation, candidate, master, SourceRole::future_master,
                          format("has transactions that {} lacks{} ({}); {}repair them", master.key(),
                                 may_be_committing ? " or has not finished committing" : "", join(extra.ranges, ", "),
                                 may_be_committing ? "check its semi-sync replicas, or " : ""));
      co_return allowed ? allowed : explained(allowed.error(), "{} cannot take over", candidate.key());
    }
    may_be_committing = !master.state.gtid_owners.empty();
    if (may_be_committing && !std::exchange(is_shown, true)) {
      operation.step(recovery::Step::apply, begun, master.key(),
                     "waiting for it to commit " + join(extra.ranges, ", "));
    }
    co_await pause_for(10ms);
    CO_TRY(co_await master.read());
  }
  co_return Result<void>();
}

boost::asio::awaitable<void> read_logins(Server& server, std::optional<mysql::LoginRules>& rules) {
  if (const auto turn = co_await server.take_turn()) {
    auto read = co_await mysql::read_login_rules(**turn, Clock::now() + server.login_timeout);
    rules = read ? std::optional(std::move(*read)) : std::nullopt;
  }
}

Done check_admission(Operation& operation, Server& master, Server& candidate) {
  std::optional<mysql::LoginRules> own;
  std::optional<mysql::LoginRules> of_master;
  std::vector<boost::asio::awaitable<void>> readings;
  readings.push_back(read_logins(candidate, own));
  readings.push_back(read_logins(master, of_master));
  co_await recovery::run_all(std::move(readings));
  if (!own || !of_master || candidate.instance == nullptr || master.instance == nullptr) {
    co_return Result<void>();
  }
  of_master->clients.merge(operation.options.known_clients(master.key()));
  if (!of_master->accounts.empty()) {
    of_master->clients.insert(safety::unseen_client);
  }
  auto server = *candidate.instance;
  server.offline_mode = false;  // may_succeed() has judged its present value
  const auto lockout = safety::find_lockout({server, &*own}, {*master.instance, &*of_master});
  if (!lockout) {
    co_return Result<void>();
  }
  const auto& warning = operation.report.warnings.emplace_back(format("{}: {}", candidate.key(), lockout->problem));
  co_return lockout->is_certain ? operation.refuse(Refusal::admission, "{}; {}", warning, lockout->remedy)
                                : Result<void>();
}

Done plan_replicas(Operation& operation, Server& master, const std::vector<Server*>& replicas, TakeoverSetup& setup) {
  CO_TRY(co_await find_siblings(operation, master, replicas, setup));
  co_return co_await plan_connections(operation, master, setup);
}

Done plan_roles(Operation& operation, Server& master, TakeoverSetup& setup) {
  std::vector<Done> checks;
  checks.push_back(check_grants(operation, master));
  checks.push_back(check_grants(operation, *setup.candidate));
  CO_TRY(co_await all_of(std::move(checks)));
  auto events = co_await find_events_to_move(operation, master, *setup.candidate);
  const auto uses_xa = co_await master.ask(&ServerControl::uses_xa);
  if (!events || !uses_xa) {
    co_return !events ? events.error() : uses_xa.error();
  }
  setup.plan.events = std::move(*events);
  setup.plan.moves_scheduler = master.state.event_scheduler && !setup.plan.events.empty();
  // Privileged sessions pass MariaDB's read_only, and XA statements pass MySQL's super_read_only.
  setup.needs_lock = master.state.version.is_mariadb() || *uses_xa;
  co_return Result<void>();
}

// Saves time only: the takeover opens it before its first change if this fails.
Done try_lock_session(Server& master) {
  [[maybe_unused]] const auto opened = co_await master.open_lock_session();
  co_return Result<void>();
}

boost::asio::awaitable<Result<TakeoverSetup>> plan_takeover(Operation& operation, Server& master, Server& candidate,
                                                            const std::vector<Server*>& replicas) {
  operation.report.warnings.clear();
  operation.report.replicas.clear();
  TakeoverSetup setup;
  setup.candidate = &candidate;
  auto& plan = setup.plan;
  const auto* const channel = channel_from(operation, candidate, master);
  if (channel == nullptr) {
    co_return refusal("{} no longer replicates from {}", candidate.key(), master.key());
  }
  if (described(operation, candidate).has_new_logs) {
    operation.report.warnings.push_back(
        format("the binary logs of {} begin with its recent rebuild, so a reader that has paused since before it "
               "cannot continue",
               candidate.key()));
  }
  plan.candidate = candidate.key();
  plan.channel = channel->name;
  plan.tls = channel->tls;
  plan.by_gtid = channel->uses_gtid();
  CO_TRY(check_master(operation, master, candidate, plan));
  CO_TRY(co_await check_errant(operation, master, candidate));
  std::vector<Done> parts;
  parts.push_back(plan_replicas(operation, master, replicas, setup));
  parts.push_back(plan_roles(operation, master, setup));
  parts.push_back(check_admission(operation, master, candidate));
  if (master.state.version.is_mariadb()) {
    parts.push_back(try_lock_session(master));
  }
  auto done = co_await all_of(std::move(parts));
  co_return done ? Result<TakeoverSetup>(std::move(setup)) : Result<TakeoverSetup>(done.error());
}

// The candidate gets the master's transactions and its semi-sync role, and a restart may have taken from both.
Done check_restart(Operation& operation, Server& master, const std::vector<Server*>& replicas) {
  if (!master.state.read_only ||
      std::ranges::any_of(master.state.channels, is_started, &ReplicationChannel::io_thread)) {
    co_return Result<void>();
  }
  const auto known = operation.options.recall(master.key());
  CO_TRY_ASSIGN(const auto reopening, co_await assess_reopening(operation, master, replicas, known));
  auto done = enforce(safety::may_take_writes(reopening, safety::Occasion::handover), operation.request.overrides());
  if (done) {
    done = co_await restore_roles(operation, master, replicas, known);
  }
  co_return explained(done, "{} cannot hand over its role", master.key());
}

// The only possible candidate may wait for a table or a row: it catches up before the master stops taking writes.
boost::asio::awaitable<void> read_with_lock(Server& server, const Server* only_candidate) {
  if (co_await server.read()) {
    co_await read_blocker(server);
  }
  if (&server == only_candidate && server.blocker == ApplierBlocker::lock_wait) {
    server.blocker = ApplierBlocker::none;
  }
}

}  // namespace

bool is_quick_to_move(const Sibling& sibling) {
  const auto& channel = sibling.channel;
  const bool is_current = sibling.server->blocker <= ApplierBlocker::none &&
                          channel.behind_source.value_or(std::chrono::seconds(0)).count() <= 1;
  return channel.is_replicating() && channel.sql_delay.count() == 0 && is_current;
}

mysql::SourceChange attachment_for(const Operation& operation, const TakeoverPlan& plan, const Server& candidate) {
  auto change = source_change(operation, plan.channel, candidate, plan.start_position);
  change.positioning = plan.by_gtid ? mysql::Positioning::former_primary : mysql::Positioning::coordinates;
  change.tls = plan.tls;
  return change;
}

// The master is read last, so that whatever its replicas have of it counts as its own.
boost::asio::awaitable<Result<TakeoverSetup>> check_takeover(Operation& operation, Server& master) {
  auto replicas = operation.replicas_of(master.key());
  auto servers = replicas;
  auto* const named = operation.request.destination ? &operation.server(*operation.request.destination) : nullptr;
  if (named != nullptr && std::ranges::count(servers, named) == 0) {
    servers.push_back(named);
  }
  std::vector<boost::asio::awaitable<void>> readings;
  for (auto* server : servers) {
    readings.push_back(read_with_lock(*server, servers.size() == 1 ? server : named));
  }
  std::vector<Server*> unread(master.is_read() || std::ranges::count(servers, &master) > 0 ? 0 : 1, &master);
  readings.push_back(operation.read_all(unread));
  co_await recovery::run_all(std::move(readings));
  CO_TRY(co_await master.read());
  CO_TRY(co_await check_abandoned_commits(operation, master));
  CO_TRY(co_await check_restart(operation, master, replicas));
  std::erase_if(replicas, [&](const Server* each) {
    return each->is_read() && channel_from(operation, *each, master) == nullptr;
  });
  CO_TRY_ASSIGN(const auto candidates, find_candidates(operation, master, replicas));
  auto ackers = replicas;
  std::erase_if(ackers, [](const Server* each) { return !each->is_read() || !each->state.semi_sync.replica_status; });
  if (!ackers.empty()) {  // read-only would wait for these commits
    CO_TRY(co_await release_stalled_commits(operation, master, ackers.size(), *ackers.front()));
  }
  auto done = Result<void>();
  for (auto* candidate : best_first(operation, candidates, replicas, master, SourceRole::future_master)) {
    auto setup = co_await plan_takeover(operation, master, *candidate, replicas);
    if (setup || setup.error().code != Errc::unsupported) {
      co_return setup;
    }
    done = done ? setup.error() : done;
  }
  operation.report.warnings.clear();
  operation.report.replicas.clear();
  co_return done.error();
}

Done check_blockers(Operation& operation, Server& master, const TakeoverSetup& setup) {
  using namespace std::chrono_literals;
  const auto begun = Clock::now();
  const auto deadline = begun + std::min<std::chrono::milliseconds>(operation.options.catch_up_timeout, 3s);
  for (bool is_shown = false; !operation.request.allows(Refusal::blockers);) {
    auto blockers = co_await master.ask(&ServerControl::find_write_blockers);
    if (blockers && blockers->empty() && setup.needs_lock && !master.state.version.is_mariadb()) {
      blockers = co_await master.ask(&ServerControl::find_long_statements);
    }
    if (!blockers || blockers->empty()) {
      co_return blockers ? Result<void>() : Result<void>(blockers.error());
    }
    if (Clock::now() >= deadline || !operation.check_canceled()) {
      co_return refusal(Refusal::blockers, "read-only would hold up all writes on {} because of {}; end that",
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
