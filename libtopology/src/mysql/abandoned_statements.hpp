// Limits the sessions that this process leaves behind on a server whose statements hang.
//
// A server does not notice a closed connection while its thread waits for a mutex or for disk space, so each timeout
// would use up one more connection. A query is therefore held back while the server's process list still shows
//  - an abandoned session that was sent the same text, and hangs in a SHOW or SELECT, or
//  - four that were sent the same text apart from its literals. A change, such as a fence, is thus pending on the
//    server whenever it is held back.
// Other queries are never held back, and a session that the server does not list counts for nothing. A login is held
// back while four logins of the same user still wait for an answer.
// All functions may be called from any thread.
#pragma once

#include <memory>
#include <string>
#include <string_view>

#include "mysql/client_library.hpp"

namespace topology::mysql {

// MariaDB would put information_schema.PROCESSLIST into a temporary table, on a disk that may be full. Every account
// may list its own sessions.
inline constexpr std::string_view process_list_statement = "SHOW PROCESSLIST";

void note_abandoned(const ConnectOptions& login, std::uint64_t connection_id, std::string_view text);
// Keeps the connection open, because only its answer can show that the server has recovered.
void note_unanswered_process_list(const InstanceKey& server, std::shared_ptr<ClientConnection> client);
// Forgets the sessions that have ended, of those that were abandoned before the list was requested.
void note_process_list(const InstanceKey& server, const ResultSet& list, Deadline requested_at);

// By the last process list, and assuming that the sessions abandoned since then still hang.
[[nodiscard]] bool must_hold_back(const InstanceKey& server, std::string_view text);
// False during the backoff after two unanswered requests.
[[nodiscard]] bool may_request_process_list(const InstanceKey& server);
// For a login that has timed out after the server's greeting. Keeps the connection open until the server answers.
void note_unanswered_login(const ConnectOptions& login, std::shared_ptr<ClientConnection> client);
[[nodiscard]] bool must_hold_back_login(const ConnectOptions& login);

// What hangs according to a process list of the last seconds, or "".
[[nodiscard]] std::string describe_hang(const InstanceKey& server);

}  // namespace topology::mysql
