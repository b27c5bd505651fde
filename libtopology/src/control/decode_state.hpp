// Turns the rows that ServerControl reads into a ServerState.
#pragma once

#include <functional>

#include "topology/mysql/result_set.hpp"
#include "topology/server_state.hpp"

namespace topology::mysql {

struct StateRows {
  const ResultSet& variables;  // one row with a column for each variable
  const ResultSet& channels;   // SHOW REPLICA STATUS or its ancestors
  const ResultSet& status;     // rows of name and value
};

// Errors: Errc::parse_error for GTIDs that cannot be read.
[[nodiscard]] Result<ServerState> decode_state(const InstanceKey& key, const ServerVersion& version,
                                               const StateRows& rows,
                                               const std::function<bool(const InstanceKey&)>& is_outside = {});

// The receiver has been started, and has neither connected nor failed yet.
[[nodiscard]] inline bool is_starting(const ReplicationChannel& channel) noexcept {
  return channel.io_thread == ThreadState::other && channel.last_io_errno == 0;
}

}  // namespace topology::mysql
