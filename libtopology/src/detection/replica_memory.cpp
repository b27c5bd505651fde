// Tells new losses from old ones.
#include "detection/replica_memory.hpp"

#include <algorithm>

#include "mysql/server_error.hpp"

namespace topology {

using Word = ReplicaTestimony::Word;

namespace {

// What a dead master had sent is still read from the socket for a moment.
constexpr std::chrono::milliseconds drain_limit{1000};
constexpr std::chrono::milliseconds proof_lifetime{1000};

std::string position_of(const ReplicationChannel& channel) {
  return channel.read_coordinates.file + ":" + std::to_string(channel.read_coordinates.position) + " " +
         channel.retrieved_gtid_set;
}

// The replica has no connection. Its side of the connection has numbers of the server's, too:
// ER_NET_PACKETS_OUT_OF_ORDER to ER_NET_WRITE_INTERRUPTED. All others come from the source, which refused it and
// therefore runs.
bool is_loss(std::uint32_t number) noexcept {
  constexpr std::uint32_t first_network_error = 1156;
  constexpr std::uint32_t last_network_error = 1161;
  return mysql::ends_connection(number) || (number >= first_network_error && number <= last_network_error);
}

// A connection was closed or refused. Both vendors show ECONNREFUSED as "(111" (seen on MariaDB 10.11 and MySQL 8.4).
bool shows_end(const ReplicationChannel& channel) {
  constexpr std::uint32_t cannot_connect = 2003;
  return channel.last_io_errno != cannot_connect || channel.last_io_error.contains("(111");
}

}  // namespace

const ReplicationChannel* channel_from(const std::vector<ReplicationChannel>& channels, const InstanceKey& master,
                                       std::uint32_t server_id, const InstanceKey& last_name) noexcept {
  const auto found = std::ranges::find_if(channels, [&](const ReplicationChannel& channel) {
    // Until a receiver has connected, the id that it shows may be that of its former source.
    const bool has_moved = last_name.is_valid() && channel.source != last_name;
    const bool is_id_current = channel.io_thread == ThreadState::running || !has_moved;
    return channel.source == master || (server_id != 0 && channel.source_server_id == server_id && is_id_current);
  });
  return found == channels.end() ? nullptr : &*found;
}

void ReplicaMemory::begin_suspicion(Age connect_limit) {
  connect_limit_ = connect_limit;
  was_connected_ = is_running_;
  baseline_known_ = is_known_;
  had_connection_ = is_running_;
  old_error_ = error_;
  lost_ = false;
  has_seen_end_ = false;
  was_without_ = false;
  tried_again_ = false;
  reconnecting_ = false;
  connecting_since_ = Age(-1);
  position_.clear();
  moved_at_ = Age(-1);
  word_ = reachable_ ? Word::not_asked : Word::silent;
}

void ReplicaMemory::ask_anew() {
  word_ = reachable_ ? Word::not_asked : Word::silent;
}

void ReplicaMemory::unreachable() noexcept {
  reachable_ = false;
  word_ = Word::silent;
}

bool ReplicaMemory::has_just_received(Age age) const noexcept {
  return moved_at_ >= Age(0) && age - moved_at_ < proof_lifetime;
}

void ReplicaMemory::reconnecting(Age age, Age connect_limit) {
  connect_limit_ = connect_limit;
  reconnecting_ = true;
  connecting_since_ = age;
  old_error_.clear();
}

void ReplicaMemory::answered(const ReplicationChannel* channel, Age age) {
  reachable_ = true;
  is_known_ = true;
  is_running_ = channel != nullptr && channel->io_thread == ThreadState::running;
  error_ = channel == nullptr ? "" : channel->last_io_error;
  if (!baseline_known_) {
    baseline_known_ = true;
    had_connection_ = is_running_;
    old_error_ = error_;
  }
  if (channel == nullptr) {
    word_ = lost_ ? Word::lost_newly : Word::lost_before;
  } else if (is_running_) {
    running(*channel, age);
  } else {
    not_running(*channel, age);
  }
}

void ReplicaMemory::running(const ReplicationChannel& channel, Age age) {
  auto position = position_of(channel);
  moved_at_ = !position_.empty() && position != position_ ? age : moved_at_;
  position_ = std::move(position);
  // An old connection may be one whose end nobody has noticed; a new one needs a living source. It is new when the
  // replica was seen without one in this suspicion: what was seen earlier may have changed before the source died.
  const bool anew = was_without_ || reconnecting_;
  had_connection_ = true;
  old_error_.clear();
  const bool has_received = moved_at_ > drain_limit && has_just_received(age);
  word_ = anew || has_received ? Word::receives : Word::connected;
  connecting_since_ = Age(-1);
}

void ReplicaMemory::not_running(const ReplicationChannel& channel, Age age) {
  was_without_ = true;
  const bool connecting = channel.io_thread == ThreadState::other;
  const bool new_error = channel.last_io_errno != 0 && channel.last_io_error != old_error_;
  if (new_error && is_loss(channel.last_io_errno)) {
    has_seen_end_ = has_seen_end_ || shows_end(channel);
    lose();
  } else if (new_error && connecting) {
    word_ = Word::receives;
  } else if (connecting && channel.last_io_errno == 0 && (had_connection_ || reconnecting_)) {
    connecting_since_ = connecting_since_ < Age(0) ? age : connecting_since_;
    word_ = Word::connected;
    // A frozen server's host accepts connections, and the replica itself would wait for replica_net_timeout.
    if (age - connecting_since_ >= connect_limit_) {
      lose();
    }
  } else {
    word_ = lost_ ? Word::lost_newly : Word::lost_before;
  }
}

// Every way to see a loss is an attempt to connect that failed.
void ReplicaMemory::lose() noexcept {
  lost_ = true;
  tried_again_ = true;
  word_ = Word::lost_newly;
}

}  // namespace topology
