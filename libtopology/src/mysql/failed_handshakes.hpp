// Remembers the servers with which TLS has failed, so that this process does not get its host blocked.
//
// A server blocks a host after max_connect_errors handshakes in a row that were aborted. A refused password does not
// count, and a successful login resets the count (Host_errors::sum_connect_errors() in the source of both vendors).
// All functions may be called from any thread.
#pragma once

#include <optional>

#include "topology/error.hpp"
#include "topology/mysql/connect_options.hpp"

namespace topology::mysql {

struct FailedHandshake {
  Error error;
  bool is_in_backoff = false;  // no TLS handshake may be begun yet
};

// The last failure with the same server, TLS options and contents of the TLS files.
[[nodiscard]] std::optional<FailedHandshake> find_failed_handshake(const ConnectOptions& options);
// From the second failure on, the backoff is as long as the failures have lasted, which allows about 20 in a day.
void note_failed_handshake(const ConnectOptions& options, const Error& error);
// The server does not fit the options, but has counted no error. That ends the backoff.
void note_completed_handshake(const ConnectOptions& options, const Error& error);
void forget_failed_handshakes(const InstanceKey& server);

}  // namespace topology::mysql
