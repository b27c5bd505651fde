// Uses the session of the master inspection.
#include "supervisor/observe/master_notes.hpp"

#include "core/server_start.hpp"
#include "engine/restart_checks.hpp"
#include "engine/write_terms.hpp"
#include "recovery/durability_proof.hpp"

namespace topology::supervisor {

using namespace std::chrono_literals;
using std::chrono::steady_clock;

// The gtid_slave_pos of a master with a source moves on.
MasterNotes::Task MasterNotes::read_data_mark(mysql::ServerControl& control, steady_clock::duration interval) {
  if (!control.version().is_mariadb() || steady_clock::now() < next_data_mark_) {
    co_return;
  }
  const auto deadline = steady_clock::now() + 2s;
  const auto state = co_await control.read_state(deadline);
  auto mark = co_await operations::read_data_mark(control, deadline);
  if (mark && state && !state->read_only && state->channels.empty()) {
    mark->process = state->started;
    data_mark_ = std::move(*mark);
  }
  next_data_mark_ = steady_clock::now() + interval;
}

// Only when the master has failed or has been replaced, so that a healthy one causes no writes to the store.
MasterNotes::Task MasterNotes::store_data_mark() {
  const auto mark = std::exchange(data_mark_, std::nullopt);
  next_data_mark_ = {};
  if (mark) {
    const std::function<void(MemberNote&)> change = [&](MemberNote& note) { note.data_mark = mark; };
    [[maybe_unused]] const auto stored = co_await tools_.parts.amend(master_, change);
  }
}

// A restart may reset the settings, so they must be on record before a crash.
MasterNotes::Task MasterNotes::check_flushing(mysql::ServerControl& control) {
  const auto& terms = *tools_.policy.operations.write_terms;
  const auto deadline = steady_clock::now() + 2s;
  const std::string question =
      "SELECT @@GLOBAL.innodb_flush_log_at_trx_commit AS flush_log, @@GLOBAL.sync_binlog AS sync_log";
  const auto values = co_await control.select(question, question, deadline);
  if (!values || values->empty()) {
    co_return;
  }
  const auto value = [&](std::string_view name) { return values->row(0).number<std::uint64_t>(name).value_or(0); };
  const bool flushes = recovery::flushes_each_commit(value("flush_log"), value("sync_log"));
  const auto recorded = terms.unflushed_process(master_);
  if (flushes && !recorded) {
    co_return;
  }
  const auto state = co_await control.read_state(deadline);
  if (state && !state->read_only && (flushes || !recorded || !is_same_start(*recorded, state->started))) {
    const std::function<void(MemberNote&)> change = [&](MemberNote& note) {
      note.unflushed_process = flushes ? std::nullopt : std::optional(state->started);
    };
    [[maybe_unused]] const auto stored = co_await tools_.parts.amend(master_, change);
  }
}

}  // namespace topology::supervisor
