// Compares a log with its state before it is used.
#include "group/log_behind_state.hpp"

#include <algorithm>
#include <fstream>
#include <system_error>
#include <utility>

#include "consensus/node.hpp"
#include "group/node_ports.hpp"
#include "net/try.hpp"

namespace orchestrator::group {

using namespace consensus;

namespace {

constexpr const char* term_file = "state-term";

}  // namespace

LogBehindState::LogBehindState(std::unique_ptr<LogStore> log, StateMachine& state, StateOwnership ownership)
    : log_(std::move(log)), state_(state), ownership_(std::move(ownership)) {}

// The term is kept after the state was taken. A log without one is of a release before there were owners.
bool LogBehindState::was_left_behind() const {
  std::uint64_t known = 0;
  std::ifstream(ownership_.folder / term_file) >> known;
  return known + 1 < ownership_.term;
}

// Not synced: when it is lost, the log begins anew.
Result<void> LogBehindState::keep_term() const {
  if (ownership_.folder.empty()) return {};
  std::ofstream file(ownership_.folder / term_file, std::ios::trunc);
  file << ownership_.term << std::endl;
  if (!file) return make_error(Errc::storage_failed, (ownership_.folder / term_file).string());
  return {};
}

Result<StoredLog> LogBehindState::open() {
  Result<StoredLog> stored = log_->open();
  if (!stored) return stored;
  TRY_ASSIGN(const auto applied, state_.applied());
  const bool is_usable = !stored->damaged && !was_left_behind() && stored->last.index >= applied;
  if (!is_usable && !applied.is_zero()) stored = begin_anew(*stored, applied);
  if (!stored) return stored;
  TRY(keep_term());
  return stored;
}

Result<StoredLog> LogBehindState::begin_anew(const StoredLog& old, Index applied) {
  if (!ownership_.folder.empty()) {
    // They would be taken for what leads to the log.
    std::error_code code;
    std::filesystem::remove_all(ownership_.folder / "snapshots", code);
    if (code) return storage_error(ownership_.folder / "snapshots", code);
  }
  StoredLog fresh;
  fresh.hard_state = {std::max(old.hard_state.term, Term(1)), std::nullopt};
  fresh.commit = applied;
  fresh.base = {applied, fresh.hard_state.term, log_->incarnation().value};
  fresh.last = fresh.base;
  fresh.base_configuration.index = applied;
  fresh.base_configuration.configuration.voters.push_back(
      {make_node_id(ownership_.node_name, log_->incarnation()), ownership_.node_address});
  Write write;
  write.hard_state = fresh.hard_state;
  write.install = SnapshotMeta{fresh.base, fresh.base_configuration.configuration, applied};
  write.recovered = old.damaged;
  write.must_sync = true;
  TRY(log_->write(write));
  return fresh;
}

}  // namespace orchestrator::group
