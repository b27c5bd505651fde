// Keeps the journal of a recovery in the group's log, so that every node knows what was done and what comes next.
#pragma once

#include <chrono>
#include <functional>
#include <string>
#include <vector>

#include "group/state_client.hpp"
#include "hooks/hook_report.hpp"
#include "recovery/recovery_order.hpp"
#include "state/records.hpp"
#include "topology/recovery/ports.hpp"

namespace orchestrator {

struct JournalTerms {
  state::Detection detection{};  // without id
  state::Recovery recovery{};    // likewise; its uid, start and failed instance are set
  // A successful recovery of the cluster that ended after this blocks a new one (RecoveryPeriodBlockSeconds) unless it
  // is acknowledged, or the new one is forced.
  state::Time blocks_since{};
  bool forced = false;
  RecoveryOrder order{};  // of a new recovery; recorded with the claim unless it is automatic
  std::vector<topology::recovery::JournalEntry> entries{};  // recorded so far
  bool has_post_hooks = false;                              // they are still to come when the claim ends
  // It does not block the next recovery of the cluster: the master was not replaced.
  bool blocks_nothing = false;
  std::function<std::string(const topology::InstanceKey&)> alias_of = [](const auto&) { return std::string(); };
};

// Belongs to one recovery; the state outlives it. Every entry is committed by a majority before record() returns, and
// refused once another node has taken the recovery over. What it writes is read by recovery_history.hpp.
class ReplicatedJournal final : public topology::recovery::Journal {
 public:
  ReplicatedJournal(StateClient& state, JournalTerms terms) : state_(state), terms_(std::move(terms)) {}

  boost::asio::awaitable<topology::Result<std::uint64_t>> claim() override;
  boost::asio::awaitable<topology::Result<void>> record(topology::recovery::JournalEntry entry) override;
  boost::asio::awaitable<bool> may_act() override;
  boost::asio::awaitable<topology::Result<void>> finish(const topology::recovery::RecoveryReport& report) override;

  // A remark that outlives this node: what has been done about the recovery, and with what.
  boost::asio::awaitable<void> remark(std::string name, std::string phase, std::string message);
  // That the list need not run again, with the result of each command.
  boost::asio::awaitable<void> hooks_ended(const HookReport& hooks);

  // When this node began the recovery, or took it over: the steps of its report count from here.
  [[nodiscard]] state::Time origin() const noexcept { return terms_.detection.detected_at; }
  // After claim(): whether the failure was not known before.
  [[nodiscard]] bool is_news() const noexcept { return is_news_; }
  // After claim(): as the state has it.
  [[nodiscard]] const state::Recovery& recovery() const noexcept { return terms_.recovery; }
  // Those of earlier leaders included.
  [[nodiscard]] const std::vector<topology::recovery::JournalEntry>& entries() const noexcept { return terms_.entries; }

 private:
  [[nodiscard]] state::Command remark_of(std::string name, std::string phase, std::string message) const;
  boost::asio::awaitable<void> record_remarks(std::vector<state::Command> commands);

  StateClient& state_;
  JournalTerms terms_;
  bool is_news_ = false;
  std::uint64_t term_ = 0;  // in which this node has claimed the cluster
  bool is_superseded_ = false;
  std::chrono::steady_clock::time_point confirmed_{};  // when a majority last agreed that this node leads
};

// Names and values as a JSON object, in their order.
[[nodiscard]] std::string facts_json(const std::vector<std::pair<std::string, std::string>>& facts);

}  // namespace orchestrator
