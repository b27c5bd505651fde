// What a replica's answers, one after the other, say of its master.
#pragma once

#include <chrono>
#include <cstdint>
#include <string>
#include <vector>

#include "topology/failure_judgement.hpp"
#include "topology/master_watch.hpp"
#include "topology/replication_channel.hpp"

namespace topology {

// The channel that receives from the master; null when there is none. `last_name` is the name under which the replica
// was last seen to know the master, if any.
[[nodiscard]] const ReplicationChannel* channel_from(const std::vector<ReplicationChannel>& channels,
                                                     const InstanceKey& master, std::uint32_t server_id,
                                                     const InstanceKey& last_name = {}) noexcept;

// Compares each answer with the one before, because SHOW REPLICA STATUS does not tell when something happened. Pure.
// Between suspicions it learns what is normal; a loss counts only when the connection was there before.
class ReplicaMemory {
 public:
  using Age = std::chrono::steady_clock::duration;  // of the suspicion

  // A connection attempt of the replica without an answer for so long has failed.
  void begin_suspicion(Age connect_limit = std::chrono::milliseconds(300));
  // The next answer is to be waited for, as at the begin; what was lost stays lost.
  void ask_anew();

  // The channel from the master, null when there is none. The answer was asked for after the suspicion began, or
  // there is no suspicion.
  void answered(const ReplicationChannel* channel, Age age);
  void unreachable() noexcept;
  // Its IO thread has been restarted: it has no old connection any more. The limit replaces that of the suspicion.
  void reconnecting(Age age, Age connect_limit = std::chrono::milliseconds(300));

  [[nodiscard]] ReplicaTestimony::Word word() const noexcept { return word_; }
  [[nodiscard]] bool is_reachable() const noexcept { return reachable_; }
  [[nodiscard]] bool tried_again() const noexcept { return tried_again_; }
  // It has lost the source without a sign that the source's host still reaches it.
  [[nodiscard]] bool is_cut_off() const noexcept { return lost_ && !has_seen_end_; }
  // Its position has moved in the last second, if only by what was left in the socket.
  [[nodiscard]] bool has_just_received(Age age) const noexcept;
  // At the latest answer, and at the last one before the suspicion.
  [[nodiscard]] bool is_connected() const noexcept { return is_running_; }
  [[nodiscard]] bool was_connected() const noexcept { return was_connected_; }

 private:
  void running(const ReplicationChannel& channel, Age age);
  void not_running(const ReplicationChannel& channel, Age age);
  void lose() noexcept;

  ReplicaTestimony::Word word_ = ReplicaTestimony::Word::not_asked;
  bool tried_again_ = false;
  bool reachable_ = true;
  Age connect_limit_{0};

  // The latest answer.
  bool is_known_ = false;
  bool is_running_ = false;
  std::string error_;

  // How it was when the suspicion began.
  bool was_connected_ = false;
  bool baseline_known_ = false;
  bool had_connection_ = false;  // then, or later
  std::string old_error_;

  // Since it began.
  bool lost_ = false;
  bool has_seen_end_ = false;
  bool was_without_ = false;  // a connection
  bool reconnecting_ = false;
  Age connecting_since_{-1};  // without an error; negative: it does not
  std::string position_;      // at the latest answer
  Age moved_at_{-1};          // when it last moved on; negative: never
};

}  // namespace topology
