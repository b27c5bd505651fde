// Keeps the journal of a recovery in the store, so that the next leader knows what was done and what comes next.
#pragma once

#include <chrono>
#include <functional>
#include <string>
#include <vector>

#include "policy/deposed_master.hpp"
#include "policy/recovery_history.hpp"
#include "policy/recovery_order.hpp"
#include "supervisor/state/lease.hpp"
#include "supervisor/state/log.hpp"
#include "topology/recovery/ports.hpp"
#include "topology/supervisor/ports.hpp"
#include "topology/supervisor/records.hpp"
#include "topology/supervisor/store.hpp"

namespace topology::supervisor {

struct JournalOptions {
  Detection detection{};  // without id
  Recovery recovery{};    // likewise; its uid, start and failed instance are set
  // A successful recovery of the cluster that ended after this blocks a new one (RecoveryPeriodBlockSeconds) unless it
  // is acknowledged, or the new one is forced.
  Time blocks_since{};
  RecoveredKind kind = RecoveredKind::master;
  bool forced = false;
  RecoveryOrder order{};                          // of a new recovery; recorded with the claim unless it is automatic
  std::vector<recovery::JournalEntry> entries{};  // recorded so far
  bool has_post_hooks = false;                    // they are still to come when the claim ends
  // Unless it is empty, the recovery is acknowledged with this comment and does not block the next one.
  std::string acknowledgement{};
  std::vector<RecoveryStep> last_steps{};  // recorded together with the end
  Log log{};
  std::function<std::string(const InstanceKey&)> alias_of = [](const auto&) { return std::string(); };
  // What is stored together with the end, given the servers that must be fenced. May be empty.
  std::function<std::vector<Command>(const recovery::RecoveryReport&, const std::vector<DeposedMaster>&)> on_end{};
};

// Belongs to one recovery; the state outlives it. Every entry is committed by a majority before record() returns, and
// refused once another node has taken the recovery over. What it writes is read by recovery_history.hpp.
class StoredJournal final : public recovery::Journal {
 public:
  StoredJournal(OperationStore& store, JournalOptions options)
      : store_(store), options_(std::move(options)), lease_(store) {}

  boost::asio::awaitable<Result<std::uint64_t>> claim() override;
  boost::asio::awaitable<Result<void>> record(recovery::JournalEntry entry) override;
  boost::asio::awaitable<bool> may_act() override { return lease_.may_act(); }
  boost::asio::awaitable<Result<void>> finish(const recovery::RecoveryReport& report) override;

  // Records that the hooks after the recovery have run.
  boost::asio::awaitable<void> post_hooks_ended();
  // Records that the list need not run again, with the result of each command.
  boost::asio::awaitable<void> hooks_ended(HookMoment moment, std::vector<RecoveryStep> remarks);

  void add_last_step(RecoveryStep remark) { options_.last_steps.push_back(std::move(remark)); }

  // When this node began the recovery, or took it over: the steps of its report count from here.
  [[nodiscard]] Time origin() const noexcept { return options_.detection.detected_at; }
  [[nodiscard]] bool has_post_hooks() const noexcept { return options_.has_post_hooks; }
  // After claim(): whether the failure was not known before.
  [[nodiscard]] bool is_news() const noexcept { return is_news_; }
  // After claim(): the recovery as the state has it.
  [[nodiscard]] const Recovery& recovery() const noexcept { return options_.recovery; }
  // Includes the entries of earlier leaders.
  [[nodiscard]] const std::vector<recovery::JournalEntry>& entries() const noexcept { return options_.entries; }

  // The servers that the recovery leaves to be fenced, from finish() on.
  [[nodiscard]] std::vector<DeposedMaster> deposed(const recovery::RecoveryReport& report) const;

 private:
  [[nodiscard]] Command remark_of(std::string name, std::string phase, std::string message) const;
  boost::asio::awaitable<void> record_steps(std::vector<Command> commands);

  OperationStore& store_;
  JournalOptions options_;
  bool is_news_ = false;
  Lease lease_;
};

// Names and values as a JSON object, in their order.
[[nodiscard]] std::string facts_json(const std::vector<std::pair<std::string, std::string>>& facts);

}  // namespace topology::supervisor
