// Semi-sync has counters of its own; a wait for the disk shows only in the process list.
#include "policy/commit_watch.hpp"

#include "core/message_text.hpp"

namespace topology::supervisor {

namespace {

constexpr std::chrono::milliseconds stall_threshold{1900};
constexpr std::chrono::seconds sample_lifetime{3};
constexpr std::chrono::seconds lock_threshold{10};

}  // namespace

std::optional<CommitStall> unacknowledged_commits(const MasterLastSeen& ping, SystemTime now,
                                                  std::chrono::milliseconds ping_interval) {
  if (ping.unacknowledged_for < stall_threshold || now - ping.at > ping_interval + sample_lifetime) {
    return std::nullopt;
  }
  return CommitStall{
      ping.at - ping.unacknowledged_for, true,
      format("commits wait for semi-sync acknowledgements, and none arrives from its {} connected replicas",
             ping.semi_sync.master_clients)};
}

bool CommitWatch::take_ping(const MasterLastSeen& ping) {
  const auto before = std::exchange(ping_, ping);
  const bool stands_still = before && !ping.read_only && ping.unacknowledged_for.count() == 0 &&
                            ping.gtid == before->gtid && ping.gtid_binlog_state == before->gtid_binlog_state;
  if (!stands_still) {
    first_seen_.clear();
    locked_since_.reset();
  }
  return stands_still;
}

void CommitWatch::take_sessions(const mysql::WaitingWriters& writers, SystemTime at) {
  const auto& sessions = writers.commits;
  locked_since_ = writers.are_locked_out || writers.lock ? std::optional(locked_since_.value_or(at)) : std::nullopt;
  std::map<std::uint64_t, SystemTime> seen;
  for (const auto& each : sessions) {
    const auto known = first_seen_.find(each.session);
    seen.emplace(each.session, known == first_seen_.end() ? at : known->second);
  }
  first_seen_ = std::move(seen);
  sampled_at_ = at;
  lacks_space_ = std::ranges::any_of(sessions, &mysql::WaitingCommit::lacks_space);
}

bool CommitWatch::is_locked(SystemTime now) const {
  return locked_since_ && sampled_at_ - *locked_since_ >= lock_threshold && now - sampled_at_ <= lock_threshold;
}

std::optional<CommitStall> CommitWatch::stall(SystemTime now, std::chrono::milliseconds ping_interval) const {
  if (!ping_ || now - ping_->at > ping_interval + sample_lifetime) {
    return std::nullopt;
  }
  if (auto waiting = unacknowledged_commits(*ping_, now, ping_interval)) {
    return waiting;
  }
  const auto oldest = std::ranges::min_element(first_seen_, std::less(), [](const auto& each) { return each.second; });
  // Only a ping after the first sample shows that the session has not committed in between.
  if (oldest == first_seen_.end() || sampled_at_ - oldest->second < stall_threshold || ping_->at <= oldest->second ||
      now - sampled_at_ > sample_lifetime) {
    return std::nullopt;
  }
  return CommitStall{oldest->second, false,
                     format("{} sessions wait in a commit; {}", first_seen_.size(),
                            lacks_space_ ? "its disk is full"
                                         : "its disk is full or stalled, or it is writing a very large transaction")};
}

}  // namespace topology::supervisor
