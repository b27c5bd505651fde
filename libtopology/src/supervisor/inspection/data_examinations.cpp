// Reads the binary logs of a member after its restart, and when it has errant transactions.
#include "supervisor/inspection/data_examinations.hpp"

#include "core/server_start.hpp"
#include "engine/log_scan.hpp"
#include "engine/restart_checks.hpp"
#include "policy/absent_members.hpp"
#include "policy/data_doubts.hpp"
#include "policy/errant_events.hpp"
#include "policy/members.hpp"
#include "recovery/assessment.hpp"
#include "recovery/transactions.hpp"
#include "supervisor/state/job_list.hpp"
#include "supervisor/state/record_keeper.hpp"

namespace topology::supervisor {

namespace asio = boost::asio;
using namespace std::chrono_literals;
using operations::Clock;
using recovery::DataDoubt;

namespace {

// Returns false if the logs no longer have the first of the transactions. Otherwise `from` becomes the place from which
// to continue.
asio::awaitable<Result<bool>> scan(mysql::ServerControl& server, ErrantEvents& events, BinlogCoordinates& from,
                                   const recovery::PseudoGtid& limits) {
  auto deadline = Clock::now() + limits.read_timeout;
  const auto files = co_await server.read_binary_logs(deadline);
  if (!files) {
    co_return files.error();
  }
  auto file = std::ranges::find(*files, from.file);
  for (auto earlier = files->end(); file == files->end() && earlier != files->begin();) {
    const mysql::LogRange first{{*--earlier, 4}, "", 3};
    deadline = Clock::now() + limits.read_timeout;
    const auto read = co_await server.read_log_events(first, deadline);
    if (!read) {
      co_return read.error();
    }
    file = events.begin_after(*read) ? earlier : file;
  }
  bool goes_on = true;
  const std::function<bool(const mysql::LogEvent&)> visit = [&](const mysql::LogEvent& event) {
    goes_on = events.take(event);
    from = events.position() == event.position ? BinlogCoordinates{*file, event.position} : from;
    return goes_on;
  };
  for (; goes_on && file != files->end(); ++file) {
    const mysql::LogRange range{{*file, *file == from.file ? from.position : 0}, ""};
    const auto scanned = co_await scan_log(server, range, limits, visit);
    if (!scanned) {
      co_return scanned.error();
    }
  }
  co_return events.has_seen_all() || !events.changed().empty();
}

}  // namespace

// Returns whether the member has restarted since it was last examined.
bool DataExaminations::follow_process(const Node& member, const ClusterRecords::value_type& home,
                                      const FleetView& view) {
  const auto& server = *member.instance();
  const auto& note = view.note_on(server.key);
  auto& notes = context_.keeper->notes();
  if (note.unflushed_process && !is_same_start(*note.unflushed_process, server.started)) {
    return true;
  }
  const bool is_unsafe = is_unsafe_in_crash(member, note.deposed || home.second.last_writer() == server.key);
  if (is_unsafe != note.unflushed_process.has_value() ||
      (is_unsafe && note.unflushed_log.empty() && !server.self_coordinates.empty())) {
    auto& own = notes.contains(server.key) ? notes.at(server.key) : file_note(notes, server.key, home.first);
    own.unflushed_process = is_unsafe ? std::optional(server.started) : std::nullopt;
    own.unflushed_log = is_unsafe ? server.self_coordinates.file : "";
    if (is_unsafe) {
      context_.log.info({.instance = server.key.to_string()}, "a crash of {} would put its data in doubt (from {} on)",
                        server.key, own.unflushed_log);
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
  const auto progress = progress_.find(server.key);
  const bool is_examined =
      note.doubt || is_same_start(note.data_mark->process, server.started) ||
      (progress != progress_.end() && is_same_start(progress->second.examined_process, server.started));
  const bool is_writer = home.second.last_writer() == server.key;  // its switchover may be undone
  if (is_examined && !is_writer && server.read_only && server.is_replica() &&
      server.primary_channel()->is_replicating()) {
    notes.at(server.key).data_mark.reset();
  }
  return !is_examined;
}

void DataExaminations::consider(const Cluster& cluster, const FleetView& view) {
  constexpr std::size_t most_at_once = 8;
  const auto& topology = *view.topology;
  const auto& master = topology.node(topology.writable_master(cluster).value_or(cluster.root));
  const auto& record = view.record_of(cluster.id);
  auto errant = record.last_writer() == master.key() && master.instance() != nullptr
                    ? errant_transactions(cluster, topology, &master)
                    : std::map<InstanceKey, TransactionSet>();
  for (const auto index : cluster.members) {
    const auto& member = topology.node(index);
    const auto& key = member.key();
    const auto* const home = context_.keeper->record_of(key);
    if (home == nullptr || (home->second.members.size() < 2 && !home->second.has_settings()) ||
        view.current_probe(key) == nullptr || member.observation->check.last_checked == SystemTime() ||
        view.note_on(key).copies > 0) {
      continue;
    }
    Subject subject{member.observation->instance, follow_process(member, *home, view), {}, master.key()};
    const auto& note = view.note_on(key);
    if (const auto found = errant.find(key); found != errant.end() && &member != &master && !note.doubt &&
                                             !recovery::has_each(note.harmless, found->second)) {
      subject.errant = std::move(found->second);
    }
    if ((subject.has_restarted || !subject.errant.empty()) && running_ < most_at_once &&
        Clock::now() >= progress_[key].not_before) {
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
  if (control && subject.has_restarted) {
    co_await self->examine_restart(**control, server);
  } else if (control) {
    co_await self->examine_errant(**control, subject);
  }
}

DataExaminations::Task DataExaminations::examine_restart(mysql::ServerControl& control, const Instance& server) {
  const auto timeout = context_.policy.operations.statement_timeout;
  const auto deadline = Clock::now() + timeout;
  const auto state = co_await control.read_state(deadline);
  if (!state || !is_same_start(state->started, server.started)) {
    co_return;
  }
  const auto unflushed = context_.keeper->unflushed_process(server.key);
  const auto last_mark = context_.keeper->data_mark(server.key);
  auto doubt = co_await operations::examine_restart(control, *state, unflushed, last_mark, timeout);
  const auto& note = note_on(*context_.notes, server.key);
  // An operator or a rebuild may have settled the question meanwhile.
  if (!doubt || note.data_mark != last_mark || note.unflushed_process.has_value() != unflushed.has_value()) {
    co_return;
  }
  progress_[server.key].examined_process = server.started;
  progress_[server.key].next_event = {};
  const bool is_unsafe = unflushed && is_same_start(unflushed->started, server.started);
  const std::function<void(MemberNote&)> end_process = [is_unsafe](MemberNote& own) {
    own.unflushed_process = is_unsafe ? own.unflushed_process : std::nullopt;
  };
  co_await store(server.key, std::move(*doubt), end_process);
}

// The probes may be older than a change of the master.
asio::awaitable<bool> DataExaminations::is_lacked_by_master(const Subject& subject) {
  const auto seen = co_await context_.discovery.inspect(subject.master);
  const auto* const home = context_.keeper->record_of(subject.server->key);
  co_return seen && seen->check.last_check_valid && !seen->instance->read_only && home != nullptr &&
      home->second.last_writer() == subject.master && context_.activities.is_idle(home->first) &&
      !recovery::has_each(recovery::history_of(*seen->instance, subject.server->server_id), subject.errant);
}

DataExaminations::Task DataExaminations::examine_errant(mysql::ServerControl& control, const Subject& subject) {
  const auto& server = *subject.server;
  const auto harmless = note_on(*context_.notes, server.key).harmless;
  const auto master = context_.keeper->last_probe(subject.master);
  const auto known = master && server.version.is_mariadb()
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
    co_return;
  }
  std::optional<DataDoubt> doubt;
  if (*is_complete && events.changed().empty()) {
    progress_[server.key].next_event = from;
  } else {
    const bool is_confirmed = co_await is_lacked_by_master(subject);
    if (!is_confirmed) {
      co_return;
    }
    doubt = {DataDoubt::Cause::errant_transactions,
             format("has errant transactions that {}: {}",
                    *is_complete ? "have changed " + events.changed() : "are no longer in its binary logs",
                    recovery::brief(subject.errant)),
             subject.errant};
  }
  const std::function<void(MemberNote&)> accept = [errant =
                                                       doubt ? TransactionSet() : subject.errant](MemberNote& note) {
    note.harmless = recovery::with_each(note.harmless, errant);
  };
  const auto seen = context_.keeper->last_probe(server.key);
  if (seen && recovery::has_each(recovery::logged_by(recovery::observed_state(*seen)), subject.errant) &&
      note_on(*context_.notes, server.key).harmless == harmless) {
    co_await store(server.key, std::move(doubt), accept);
  }
}

// A crash outranks errant transactions, which a rewind could undo.
DataExaminations::Task DataExaminations::store(InstanceKey server, std::optional<DataDoubt> doubt,
                                               std::function<void(MemberNote&)> change) {
  if (context_.is_stopped || context_.jobs->changes(server) || note_on(*context_.notes, server).copies > 0) {
    progress_[server].examined_process = {};
    co_return;
  }
  if (doubt) {
    context_.log.warning({.instance = server.to_string()}, "the data of {} is in doubt: it {}", server, doubt->reason);
  }
  const auto* const home = context_.keeper->record_of(server);
  if (auto& notes = context_.keeper->notes(); home != nullptr && !notes.contains(server)) {
    file_note(notes, server, home->first);
  }
  const std::function<void(MemberNote&)> amendment = [&](MemberNote& note) {
    change(note);
    note.doubt = doubt ? doubt : note.doubt;
  };
  [[maybe_unused]] const auto stored = co_await context_.keeper->amend(server, amendment);  // or else by the next round
  context_.wake();
}

}  // namespace topology::supervisor
