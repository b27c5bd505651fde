// Decided from the states of the threads and the number of the IO thread's last error.
#include "analysis/replica_word.hpp"

#include "core/error_numbers.hpp"

namespace topology {

ReplicaWord word_of(const ReplicationChannel& channel) noexcept {
  if (channel.io_thread == ThreadState::running) {
    return channel.sql_thread == ThreadState::running ? ReplicaWord::replicating : ReplicaWord::receiving;
  }
  // STOP REPLICA leaves the last error in place, so that of a stopped IO thread counts only while the SQL thread runs:
  // the thread has then given up by itself.
  const bool is_trying = channel.io_thread == ThreadState::other;
  if (!is_trying && channel.sql_thread != ThreadState::running) {
    return ReplicaWord::stopped;
  }
  if (is_connection_failure(channel.last_io_errno)) {
    return ReplicaWord::cannot_connect;
  }
  if (is_connection_refusal(channel.last_io_errno)) {
    return ReplicaWord::refused;
  }
  return is_trying ? ReplicaWord::connecting : ReplicaWord::stopped;
}

ReplicaWord word_of(const Node& replica, const ReplicationChannel* channel) noexcept {
  if (!replica.observation->check.last_check_valid || replica.instance() == nullptr) {
    return ReplicaWord::unreachable;
  }
  return channel == nullptr ? ReplicaWord::stopped : word_of(*channel);
}

}  // namespace topology
