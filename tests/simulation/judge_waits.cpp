// Decides whether a cluster may be without commits, and whether its master may be replaced.
#include <fmt/format.h>

#include "judge.hpp"
#include "world/text.hpp"

namespace orchestrator::simulation {

using namespace std::chrono_literals;

void Judge::note_recovery(const topology::supervisor::Command& command) {
  using namespace topology::supervisor;
  if (const auto* const update = std::get_if<UpdateRecovery>(&command)) {
    recoveries_[update->recovery.uid] = update->recovery;
    if (!update->recovery.is_running()) running_recovery_.reset();
  } else if (const auto* const claim = std::get_if<ClaimRecovery>(&command);
             claim != nullptr && claim->recovery.epoch == 0) {
    running_recovery_ = RunningRecovery{!claim->forced && world_.now - disturbed_at_ > 3s};
  } else if (const auto* const given = std::get_if<AcknowledgeRecoveries>(&command)) {
    for (const auto& [uid, recovery] : recoveries_) {
      if (given->scope != AckScope::uid || given->uid == uid) acknowledgements_.emplace(uid, given->comment);
    }
  }
}

bool Judge::is_changing() const {
  return running_recovery_ || world_.now - changed_at_ < 3s;
}

// It commits, and the leader can see that on it or on one of its replicas.
bool Judge::is_writer_working() const {
  const auto& master = world_.servers[writer_];
  if (world_.state(writer_) != HostState::running || !master.is_writable() || master.process->ends_at ||
      (!master.process->waiting.empty() && world_.now - master.process->waiting.front().since > 200ms))
    return false;
  return is_readable(writer_) || std::ranges::any_of(master.process->dumps, [this](const Dump& dump) {
           return is_readable(dump.replica) && world_.reaches(dump.replica, writer_) &&
                  world_.servers[dump.replica].is_connected();
         });
}

void Judge::check_reason_for_failover() {
  if (running_recovery_ && running_recovery_->is_needless)
    report_("needless-failover", fmt::format("{} is replaced, although it was committing", name_of(writer_)));
}

// With a durability, a LOSSLESS recovery must not block beside a semi-sync replica, unless three such blocks have ended
// already.
bool Judge::may_be_blocked() const {
  const auto ended =
      std::ranges::count_if(acknowledgements_, [](const auto& each) { return has(each.second, "was lost"); });
  const bool has_acker =
      may_lose() ? watched_time_ - without_acker_at_ > time_to_notice : record_ && record_->holders.wait_count > 0;
  return std::ranges::any_of(recoveries_, [&](const auto& each) {
    const auto& [uid, recovery] = each;
    return recovery.blocks_next({}) && !acknowledgements_.contains(uid) &&
           (is_undeclared() || !is_lossless(recovery) || !has_acker || ended >= 3);
  });
}

std::string Judge::why_not_replaced() const {
  if (world_.options.waits_for_silent_master && !world_.options.is_declared &&
      world_.contact(group_.last_leader(), writer_) == Contact::silent)
    return "silent-master";
  if (!may_lose() && unprotected_at_ && committing_time_ - *unprotected_at_ <= time_to_notice)
    return "only-copy-on-master";
  for (const auto& [id, at] : could_acknowledge_at_) {
    const auto& [host, started] = id;
    const bool is_intact = is_readable(host) && world_.servers[host].process->started == started;
    if (!may_lose() && host != writer_ && !is_intact && committing_time_ - at <= time_to_notice)
      return "only-copy-on-lost-replica";
  }
  for (Host host = 0; host < world_.servers.size(); ++host) {
    const auto is_silent = [this](Host each) { return world_.contact(group_.last_leader(), each) == Contact::silent; };
    if (record_ && std::ranges::count(record_->holders.may_reconnect, key_of(host)) > 0 && is_silent(host) &&
        is_silent(writer_))
      return "retired-replica-may-reconnect";
  }
  for (const auto host : possible_replicas()) {
    const auto& replica = world_.servers[host];
    if (!is_readable(writer_) && is_readable(host) && replica.is_connected() && replica.channel->source == writer_ &&
        world_.reaches(host, writer_))
      return "replica-still-receives";
  }
  for (const auto host : possible_replicas()) {
    const auto& channel = world_.servers[host].channel;
    const bool has_all = has_all_commits(host) && (inherited_ & ~received_rows(world_.servers[host])).none();
    if (is_readable(host) && !is_drained(host) && has_all && channel && channel->source == writer_ &&
        channel->receiver && channel->is_applying)
      return "";
  }
  return "no-candidate";
}

// Without a leader, only a fault or an interrupted change may have made the master read-only.
std::string Judge::why_waiting_without_leader() const {
  const auto& master = world_.servers[writer_];
  if (led_at_ - changed_at_ < time_to_notice) return "no-leader-after-interrupted-change";
  if (world_.state(writer_) != HostState::running) return "no-leader-for-failed-master";
  if (master.is_writable()) return "no-leader-for-lost-replicas";
  const bool was_writable = std::ranges::any_of(
      openings_, [&](const auto& each) { return each.first == writer_ && each.second >= master.process->started; });
  return was_writable || !has_restarted(writer_) ? "" : "no-leader-for-restarted-master";
}

std::string Judge::why_waiting() const {
  if (group_.leading_voter() == nullptr) return why_waiting_without_leader();
  const auto& master = world_.servers[writer_];
  if (is_record_outdated_ && !(is_readable(writer_) && master.is_writable())) return "outdated-record";
  if (downtimed_at_.contains(writer_) && !is_readable(writer_)) return "downtimed-master";
  if (master.has_crashed_unflushed && is_readable(writer_)) return "unflushed-master";
  if (!is_readable(writer_) || !has_all_commits(writer_)) return why_not_replaced();
  const auto can_acknowledge = [&](Host host) {
    const auto& channel = world_.servers[host].channel;
    return is_readable(host) && !is_drained(host) && world_.reaches(writer_, host) &&
           (!channel || channel->is_applying);
  };
  const bool may_write_alone = group_.configuration.recovery.clusters.front().write_alone_after > 0s;
  return may_write_alone || is_sole_survivor_ || (may_lose() && master.is_writable()) ||
                 std::ranges::any_of(possible_replicas(), can_acknowledge)
             ? ""
             : "no-replica-to-acknowledge";
}

bool Judge::has_complete_replica() const {
  for (Host host = 0; host < world_.servers.size(); ++host) {
    if (host != writer_ && is_readable(host) && has_all_commits(host)) return true;
  }
  return false;
}

}  // namespace orchestrator::simulation
