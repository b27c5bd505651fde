// Reads the binary logs of a member after its restart or an error of its applier, and when it has errant transactions.
#include "supervisor/inspection/data_examinations.hpp"

#include "core/error_numbers.hpp"
#include "core/server_start.hpp"
#include "engine/log_scan.hpp"
#include "engine/restart_checks.hpp"
#include "net/try.hpp"
#include "policy/absent_members.hpp"
#include "policy/data_doubts.hpp"
#include "policy/log_continuity.hpp"
#include "policy/members.hpp"
#include "policy/outside_sources.hpp"
#include "recovery/assessment.hpp"
#include "recovery/durability_proof.hpp"
#include "recovery/errant_events.hpp"
#include "recovery/transactions.hpp"
#include "supervisor/state/job_list.hpp"
#include "supervisor/state/record_keeper.hpp"

namespace topology::supervisor {

namespace asio = boost::asio;
using namespace std::chrono_literals;
using operations::Clock;
using recovery::DataDoubt;
using recovery::ErrantEvents;

namespace {

// Returns false if the logs no longer have the first of the transactions. Otherwise `from` becomes the place from which
// to continue.
asio::awaitable<Result<bool>> scan(mysql::ServerControl& server, ErrantEvents& events, BinlogCoordinates& from,
                                   const recovery::PseudoGtid& limits) {
  auto deadline = Clock::now() + limits.read_timeout;
  CO_TRY_ASSIGN(const auto files, co_await server.read_binary_logs(deadline));
  auto file = std::ranges::find(files, from.file);
  for (auto earlier = files.end(); file == files.end() && earlier != files.begin();) {
    const mysql::LogRange first{{*--earlier, 4}, "", 3};
    deadline = Clock::now() + limits.read_timeout;
    CO_TRY_ASSIGN(const auto read, co_await server.read_log_events(first, deadline));
    file = events.begin_after(read) ? earlier : file;
  }
  bool goes_on = true;
  const std::function<bool(const mysql::LogEvent&)> visit = [&](const mysql::LogEvent& event) {
    goes_on = events.take(event);
    from = events.position() == event.position ? BinlogCoordinates{*file, event.position} : from;
    return goes_on;
  };
  for (; goes_on && file != files.end(); ++file) {
    const mysql::LogRange range{{*file, *file == from.file ? from.position : 0}, ""};
    CO_TRY(co_await scan_log(server, range, limits, visit));
  }
  co_return events.has_seen_all() || events.has_changed_data();
}

// LogContinuity::gap() of the log from that place on. Nothing if the server no longer has it, or does not show it.
asio::awaitable<Result<std::optional<TransactionSet>>> find_gap(mysql::ServerControl& server, LogContinuity log,
                                                                BinlogCoordinates from,
                                                                const recovery::PseudoGtid& limits) {
  const auto files = co_await server.read_binary_logs(Clock::now() + limits.read_timeout);
  const auto outcome_of = [&](const Error& error) {
    return server.is_alive() && error.code != Errc::timeout ? Result<std::optional<TransactionSet>>() : error;
  };
  if (!files || !std::ranges::contains(*files, from.file)) {
    co_return outcome_of(files ? Error() : files.error());
  }
  bool goes_on = true;
  const std::function<bool(const mysql::LogEvent&)> visit = [&](const auto& event) {
    return goes_on = log.take(event);
  };
  for (auto file = std::ranges::find(*files, from.file); goes_on && file != files->end(); ++file) {
    const mysql::LogRange range{{*file, *file == from.file ? from.position : 0}, ""};
    if (const auto scanned = co_await scan_log(server, range, limits, visit); !scanned) {
      co_return outcome_of(scanned.error());
    }
  }
  co_return std::optional(log.gap());
}

// Whether SQL has set the skip counter in the present process (MariaDB Knowledge Base, "Information Schema
// SYSTEM_VARIABLES Table"; MySQL Reference Manual, "Performance Schema variables_info Table").
asio::awaitable<bool> has_used_skip_counter(mysql::ServerControl& server, mysql::Deadline deadline) {
  const std::string question =
      server.version().is_mariadb()
          ? "SELECT 1 FROM information_schema.SYSTEM_VARIABLES WHERE VARIABLE_NAME = 'SQL_SLAVE_SKIP_COUNTER' AND "
            "GLOBAL_VALUE_ORIGIN = 'SQL'"
          : "SELECT 1 FROM performance_schema.variables_info WHERE VARIABLE_NAME LIKE 'sql_%_skip_counter' AND "
            "VARIABLE_SOURCE = 'DYNAMIC'";
  const auto rows = co_await server.select(question, question, deadline);
  co_return rows && !rows->empty();
}

// A note that exists stays with its cluster.
MemberNote& find_or_file_note(MemberNotes& notes, const InstanceKey& server, const ClusterId& cluster) {
  return notes.contains(server) ? notes.at(server) : file_note(notes, server, cluster);
}

// The source has refused its position.
bool is_refused_by_source(const Node& replica) {
  const auto* const channel = replica.instance()->primary_channel();
  return channel != nullptr && is_position_refusal(channel->last_io_errno);
}

// No power failure or restore fits between two pings that are so close, so the master still has the rows.
bool has_reset_logs(std::span<const MasterLastSeen> pings, const TransactionSet& lost) {
  const auto is_reset = [&](const MasterLastSeen& before, const MasterLastSeen& after) {
    return after.at - before.at < 1s && recovery::pinged_set(before).contains(lost) &&
           !recovery::pinged_set(after).contains(lost);
  };
  return std::ranges::adjacent_find(pings, is_reset) != pings.end();
}

}  // namespace

// Returns whether the member has restarted since it was last examined.
bool DataExaminations::follow_process(const Node& member, const Home& home, const FleetView& view) {
  const auto& server = *member.instance();
  const auto& note = view.note_on(server.key);
  auto& notes = context_.keeper->notes();
  if (note.unflushed_process && !is_same_start(*note.unflushed_process, server.started)) {
    return true;
  }
  const auto unflushed = find_unflushed(member, note.deposed || home.second.last_writer() == server.key);
  auto& progress = progress_[server.key];
  const auto former =
      std::exchange(progress.flushing_process, unflushed ? std::nullopt : std::optional(server.started));
  // The former process may have got this setting too, after its last probe.
  const bool may_have_crashed = unflushed && former && !is_same_start(*former, server.started);
  if (unflushed.has_value() != note.unflushed_process.has_value() ||
      (unflushed && (unflushed->risk != note.crash_risk || unflushed->setting != note.unflushed_setting ||
                     (note.unflushed_log.empty() && !server.self_coordinates.empty())))) {
    auto& own = find_or_file_note(notes, server.key, home.first);
    own.unflushed_process = unflushed ? std::optional(may_have_crashed ? *former : server.started) : std::nullopt;
    own.unflushed_log = unflushed ? (may_have_crashed ? progress.log_ends.back() : server.self_coordinates).file : "";
    own.unflushed_setting = unflushed.value_or(Unflushed()).setting;
    own.crash_risk = unflushed.value_or(Unflushed()).risk;
    if (unflushed) {
      context_.log.info({.instance = server.key.to_string()}, "a crash of {} could damage its {} (from {} on)",
                        server.key, unflushed->risk == CrashRisk::rows ? "data" : "binary log", own.unflushed_log);
    }
    if (may_have_crashed) {
      return true;
    }
  }
  // The data of a backup is sound once the old binary logs are gone.
  if (note.doubt && note.doubt->cause == DataDoubt::Cause::restore &&
      (server.gtid_binlog_state.empty() ||
       !recovery::has_each(recovery::logged_by(recovery::observed_state(server)), note.doubt->transactions))) {
    notes.at(server.key).doubt.reset();
  }
  if (!note.data_mark) {
    return false;
  }
  const bool is_examined = note.doubt || is_same_start(note.data_mark->process, server.started) ||
                           is_same_start(progress.examined_process, server.started);
  const bool is_writer = home.second.last_writer() == server.key;  // its switchover may be undone
  if (is_examined && !is_writer && server.read_only && server.is_replica() &&
      server.primary_channel()->is_replicating()) {
    notes.at(server.key).data_mark.reset();
  }
  return !is_examined;
}

void DataExaminations::mark(const InstanceKey& server, const Home& home, DataDoubt doubt) {
  auto& note = find_or_file_note(context_.keeper->notes(), server, home.first);
  if (!note.doubt) {
    context_.log.warning({.instance = server.to_string()}, "the data of {} is in doubt: it {}", server, doubt.reason);
  }
  if (!note.doubt || note.doubt->cause != doubt.cause) {
    note.add_doubt(std::move(doubt));
  }
}

void DataExaminations::follow_replica(const Node& replica, const Node& master, const Home& home,
                                      const FleetView& view) {
  const auto& server = *replica.instance();
  auto& notes = context_.keeper->notes();
  const auto own = [&]() -> MemberNote& { return find_or_file_note(notes, server.key, home.first); };
  if (may_omit(replica, view)) {
    const bool was_filtered = !own().filters.empty();
    if (auto doubt = follow_omissions(own(), replica, master, *view.topology)) {
      mark(server.key, home, std::move(*doubt));
    }
    if (!was_filtered && !own().filters.empty()) {
      context_.log.info({.instance = server.key.to_string()},
                        "{} has the replication filters {}; their removal would put its data in doubt", server.key,
                        own().filters);
    }
  }
  const auto& channel = *server.primary_channel();
  if (channel.last_sql_errno != 0 && !is_started(channel.sql_thread) && !own().applier_stop) {
    const auto& earlier = progress_[server.key].log_ends.front();
    own().applier_stop = {applied_by(server),
                          earlier.empty() ? BinlogCoordinates{server.self_coordinates.file} : earlier};
    context_.log.info({.instance = server.key.to_string()},
                      "the applier of {} has stopped with error {}; a skip would put its data in doubt", server.key,
                      channel.last_sql_errno);
  }
}

// After RESET MASTER, or a crash that has cut its log, a master gives its next transactions the GTIDs of earlier ones.
// While it is read-only, a member that has those can still take its place.
void DataExaminations::follow_master(const Node& master, const Home& home, const FleetView& view) {
  const auto& detector = context_.monitor.detector();
  const auto lost = detector.lost_commits(master.key());
  const bool is_new = lost != progress_[master.key()].lost_commits && !lost.empty();
  const auto is_refused = [&](NodeIndex index) {
    const auto& replica = view.topology->node(index);
    return is_refused_by_source(replica) &&
           replica.observation->not_receiving_since < master.observation->check.last_attempted;
  };
  if (!is_new && std::ranges::none_of(master.replicas, is_refused)) {
    return;
  }
  const auto state = recovery::observed_state(*master.instance());
  const auto ping = detector.last_seen(master.key());
  const auto present = is_new && ping ? recovery::pinged_set(*ping) : recovery::logged_by(state).united(state.executed);
  const bool is_read_only = ping ? ping->read_only : state.read_only;
  const bool was_reset = is_new && has_reset_logs(detector.pings(master.key()).answered, lost);
  bool is_compared = true;
  for (const auto& key : home.second.members) {
    const auto* const member = key == master.key() ? nullptr : view.find(key);
    if (member == nullptr || member->instance() == nullptr ||
        (!is_new && !(member->master == view.topology->find(master.key()) && is_refused(*view.topology->find(key))))) {
      continue;
    }
    const auto own = recovery::originating_on(state, recovery::observed_state(*member->instance()).received);
    const auto own_lost = recovery::originating_on(state, lost);
    const bool has_lost_one = is_new && own_lost.subtracted(own) != own_lost;
    if (present.contains(own) && !has_lost_one) {
      continue;
    }
    is_compared = !is_read_only;
    if (!is_read_only) {
      mark(key, home,
           {DataDoubt::Cause::not_applied,
            format("has transactions that {} has lost, as after RESET MASTER, and would skip new ones with the same "
                   "GTIDs: {}",
                   master.key(), recovery::brief(present.contains(own) ? own_lost : own.subtracted(present))),
            was_reset ? recovery::with_each(own, own_lost) : TransactionSet()});
    }
  }
  progress_[master.key()].lost_commits = is_compared ? lost : TransactionSet();
}

// The examination of errant transactions can begin where the log ended before a probe that showed none.
void DataExaminations::follow_log(const Node& member, const Subject& subject) {
  auto& progress = progress_[member.key()];
  const auto probed_at = member.observation->check.last_attempted;
  if (std::exchange(progress.master, subject.master) != subject.master || subject.has_restarted) {
    progress.next_event = {};
    progress.log_ends = {};
  } else if (std::exchange(progress.probed_at, probed_at) != probed_at) {
    progress.log_ends = {std::move(progress.log_ends.back()), subject.server->self_coordinates};
    if (subject.errant.empty() && subject.master.is_valid()) {
      progress.next_event = progress.log_ends.front();
    }
  }
}

void DataExaminations::consider(const Cluster& cluster, const FleetView& view) {
  constexpr std::size_t most_at_once = 8;
  const auto& topology = *view.topology;
  const auto& master = topology.node(topology.writable_master(cluster).value_or(cluster.root));
  const auto& record = view.record_of(cluster.id);
  const bool has_master = record.last_writer() == master.key() && master.instance() != nullptr;
  auto errant = has_master ? errant_transactions(cluster, topology, &master) : std::map<InstanceKey, TransactionSet>();
  for (const auto index : cluster.members) {
    const auto& member = topology.node(index);
    const auto& key = member.key();
    const auto* const home = context_.keeper->record_of(key);
    if (view.note_on(key).copies > 0) {
      progress_[key].flushing_process.reset();  // a rebuild restarts it with other data
    }
    if (home == nullptr || (home->second.members.size() < 2 && !home->second.has_settings()) ||
        view.current_probe(key) == nullptr || member.observation->check.last_checked == SystemTime() ||
        view.note_on(key).copies > 0) {
      continue;
    }
    Subject subject{member.observation->instance,
                    follow_process(member, *home, view),
                    {},
                    has_master ? master.key() : InstanceKey()};
    const auto& note = view.note_on(key);
    if (const auto found = errant.find(key);
        found != errant.end() && &member != &master && !recovery::has_each(note.harmless, found->second)) {
      subject.errant = std::move(found->second);
    } else if (has_master && &member == &master) {
      subject.errant = new_writes_on_standby(record, *subject.server);
    }
    follow_log(member, subject);
    if (has_master && &member == &master) {
      follow_master(master, *home, view);
      if (auto& notes = context_.keeper->notes(); !master.instance()->read_only && notes.contains(key)) {
        notes.at(key).filters.clear();
        notes.at(key).applier_stop.reset();
      }
    } else if (has_master && member.instance()->is_replica()) {
      follow_replica(member, master, *home, view);
    }
    subject.has_passed_stop = has_passed_stop(note, *subject.server);
    if ((subject.has_restarted || subject.has_passed_stop || (!subject.errant.empty() && !note.doubt)) &&
        running_ < most_at_once && Clock::now() >= progress_[key].not_before) {
      ++running_;
      progress_[key].not_before = Clock::time_point::max();
      context_.tasks.spawn("examination of a member's data", examine(shared_from_this(), std::move(subject)));
    }
  }
}

DataExaminations::Task DataExaminations::examine(std::shared_ptr<DataExaminations> self, Subject subject) {
  const auto& server = *subject.server;
  const auto end = net::on_release([&] {
    --self->running_;
    self->progress_[server.key].not_before = Clock::now() + 2s;
  });
  const auto& options = self->context_.policy.operations;
  auto login = options.connect_options(server.key);
  login.expected_identity = identity_of(server);
  const auto deadline = Clock::now() + options.connect_timeout + options.statement_timeout;
  const auto control = co_await mysql::ServerControl::connect(self->context_.executor, std::move(login), deadline);
  auto done = control ? Result<void>() : control.error();
  if (done) {
    done = co_await (subject.has_restarted     ? self->examine_restart(**control, server)
                     : subject.has_passed_stop ? self->examine_stop(**control, server)
                                               : self->examine_errant(**control, subject));
  }
  const auto error = done ? "" : done.error().message();
  if (std::exchange(self->progress_[server.key].error, error) != error && !done) {
    self->context_.log.warning({.instance = server.key.to_string()},
                               "cannot examine the binary logs of {}: {}; it is not promoted meanwhile; retrying",
                               server.key, error);
  }
}

DataExaminations::Done DataExaminations::examine_restart(mysql::ServerControl& control, const Instance& server) {
  const auto timeout = context_.policy.operations.statement_timeout;
  const auto ping = context_.monitor.detector().last_seen(server.key);
  const auto state = co_await control.read_state(Clock::now() + timeout);
  if (!state || !is_same_start(state->started, server.started)) {
    co_return state ? Result<void>() : state.error();
  }
  const bool is_replica = note_on(*context_.notes, server.key).crash_risk == CrashRisk::log;
  auto unflushed = context_.keeper->unflushed_process(server.key);
  // A master that has lost the end of its log may have kept the rows.
  if (unflushed && !is_replica &&
      (!context_.monitor.detector().lost_commits(server.key).empty() ||
       (ping && !recovery::logged_by(*state).contains(recovery::pinged_set(*ping))))) {
    unflushed->keeps_rows = false;
  }
  const auto last_mark = context_.keeper->data_mark(server.key);
  CO_TRY_ASSIGN(auto found, co_await operations::examine_restart(control, *state, unflushed, last_mark, timeout));
  // A master's log does not show what it has lost, and neither does that of a replica after several crashes.
  const auto& crashes = found.logs_after_crashes;
  auto gap = crashes.empty() || found.doubt ? TransactionSet()
             : is_replica                   ? applied_by(server)
                                            : recovery::logged_by(*state);
  if (crashes.size() == 1 && is_replica) {
    LogContinuity log(*state, applied_by(server), std::nullopt);
    CO_TRY_ASSIGN(const auto read,
                  co_await find_gap(control, std::move(log), {crashes.front()}, context_.policy.recovery.pseudo_gtid));
    gap = read.value_or(gap);
  }
  const auto& note = note_on(*context_.notes, server.key);
  // An operator or a rebuild may have settled the question meanwhile.
  if (note.data_mark != last_mark || note.unflushed_process.has_value() != unflushed.has_value()) {
    co_return Result<void>();
  }
  progress_[server.key].examined_process = server.started;
  const bool is_unsafe = unflushed && is_same_start(unflushed->started, server.started);
  const std::function<void(MemberNote&)> end_process = [&](MemberNote& own) {
    own.unflushed_process = is_unsafe ? own.unflushed_process : std::nullopt;
    own.log_gap = own.log_gap.united(gap);
    if (!gap.empty() && is_replica) {
      context_.keeper->add_doubt_below(server.key, "has a gap in its binary log since a crash");
    }
  };
  co_await store(server.key, std::move(found.doubt), end_process);
  co_return Result<void>();
}

// Finds out whether SQL has made the applier skip the transaction at which it had stopped.
DataExaminations::Done DataExaminations::examine_stop(mysql::ServerControl& control, const Instance& server) {
  const auto stop = note_on(*context_.notes, server.key).applier_stop;
  const auto& limits = context_.policy.recovery.pseudo_gtid;
  auto gap = Result<std::optional<TransactionSet>>();
  if (stop && server.log_bin && server.log_replica_updates && !applied_by(server).empty()) {
    LogContinuity log(recovery::observed_state(server), applied_by(server), stop->applied);
    gap = co_await find_gap(control, std::move(log), stop->log, limits);
  }
  if (!gap) {
    co_return gap.error();
  }
  bool has_skipped = *gap && !(*gap)->empty();
  if (!*gap) {
    has_skipped = co_await has_used_skip_counter(control, Clock::now() + limits.read_timeout);
  }
  if (!stop || note_on(*context_.notes, server.key).applier_stop != stop) {
    co_return Result<void>();
  }
  const DataDoubt doubt{DataDoubt::Cause::not_applied,
                        "has skipped a transaction at which its applier had stopped, so it may lack rows"};
  const std::function<void(MemberNote&)> end_stop = [&](MemberNote& own) {
    own.applier_stop.reset();
    if (has_skipped) {
      context_.keeper->add_doubt_below(server.key, doubt.reason);
    }
  };
  co_await store(server.key, has_skipped ? std::optional(doubt) : std::nullopt, end_stop);
  co_return Result<void>();
}

// The probes may be older than a change of the master.
asio::awaitable<bool> DataExaminations::is_lacked_by_master(const Subject& subject) {
  const auto seen = co_await context_.discovery.inspect(subject.master);
  const auto* const home = context_.keeper->record_of(subject.server->key);
  co_return seen && seen->check.last_check_valid && !seen->instance->read_only && home != nullptr &&
      home->second.last_writer() == subject.master && context_.activities.is_idle(home->first) &&
      !recovery::has_each(recovery::history_of(*seen->instance, subject.server->server_id), subject.errant);
}

DataExaminations::Done DataExaminations::examine_errant(mysql::ServerControl& control, const Subject& subject) {
  const auto& server = *subject.server;
  const auto harmless = note_on(*context_.notes, server.key).harmless;
  const auto master = context_.keeper->last_probe(subject.master);
  const bool heads_standby = subject.master == server.key;
  const auto known = heads_standby ? context_.keeper->outside_source(server.key).value_or(OutsideSource()).own_writes
                     : master && server.version.is_mariadb()
                         ? recovery::with_each(harmless, recovery::history_of(*master, server.server_id))
                         : harmless;
  ErrantEvents events(server.version.flavour, subject.errant, known,
                      local_tables_of(*context_.store.annotations(), server.key));
  auto from = std::exchange(progress_[server.key].next_event, {});
  const bool is_continued = !from.empty();
  auto is_complete = Result<bool>(false);
  if (server.log_bin) {
    is_complete = co_await scan(control, events, from, context_.policy.recovery.pseudo_gtid);
  }
  if (!is_complete || (!*is_complete && is_continued)) {
    co_return is_complete ? Result<void>() : is_complete.error();
  }
  std::optional<DataDoubt> doubt;
  if (*is_complete && !events.has_changed_data()) {
    progress_[server.key].next_event = from;
  } else {
    const bool is_confirmed = heads_standby || co_await is_lacked_by_master(subject);
    if (!is_confirmed) {
      co_return Result<void>();
    }
    doubt = {DataDoubt::Cause::errant_transactions,
             "has errant transactions that " +
                 (*is_complete ? events.describe_changes()
                               : "are no longer in its binary logs: " + recovery::brief(subject.errant)),
             subject.errant};
  }
  const std::function<void(MemberNote&)> accept = [errant =
                                                       doubt ? TransactionSet() : subject.errant](MemberNote& note) {
    note.harmless = recovery::with_each(note.harmless, errant);
  };
  const auto seen = context_.keeper->last_probe(server.key);
  if (seen && recovery::has_each(recovery::logged_by(recovery::observed_state(*seen)), subject.errant) &&
      note_on(*context_.notes, server.key).harmless == harmless) {
    if (heads_standby) {
      const auto* const home = context_.keeper->record_of(server.key);
      if (home == nullptr || new_writes_on_standby(home->second, server) != subject.errant) {
        co_return Result<void>();
      }
      auto& examined = context_.keeper->records()[home->first].source->own_writes;
      examined = recovery::with_each(examined, subject.errant);
    }
    co_await store(server.key, std::move(doubt), accept);
  }
  co_return Result<void>();
}

DataExaminations::Task DataExaminations::store(InstanceKey server, std::optional<DataDoubt> doubt,
                                               std::function<void(MemberNote&)> change) {
  if (context_.is_stopped || context_.jobs->changes(server) || note_on(*context_.notes, server).copies > 0) {
    progress_[server].examined_process = {};
    co_return;
  }
  if (doubt) {
    context_.log.warning({.instance = server.to_string()}, "the data of {} is in doubt: it {}", server, doubt->reason);
  }
  if (const auto* const home = context_.keeper->record_of(server)) {
    find_or_file_note(context_.keeper->notes(), server, home->first);
  }
  const std::function<void(MemberNote&)> amendment = [&](MemberNote& note) {
    change(note);
    if (doubt) {
      note.add_doubt(*doubt);
    }
  };
  [[maybe_unused]] const auto stored = co_await context_.keeper->amend(server, amendment);  // or else by the next round
  context_.wake();
}

}  // namespace topology::supervisor
