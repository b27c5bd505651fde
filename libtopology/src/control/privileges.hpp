// The privileges that changes need, for each kind of server.
#pragma once

#include <span>
#include <string>
#include <string_view>
#include <vector>

#include "topology/mysql/result_set.hpp"
#include "topology/server_version.hpp"

namespace topology::mysql {

// What a statement of ServerControl does, as far as servers ask for different privileges.
enum class Need {
  nothing,
  replication_status,   // SHOW REPLICA STATUS
  replication_threads,  // START, STOP and CHANGE
  replication_reset,    // RESET REPLICA ALL
  read_only,
  clone,
  semi_sync_source,
  semi_sync_replica,
  see_sessions,
  end_sessions,  // of other accounts
  // Only planned operations need these.
  variables,  // global ones without a privilege of their own, and gtid_next
  purge_logs,
  read_logs,
  events,
  skip_binary_log,
};

// The name of the least privilege, as GRANT takes it; "" for nothing.
[[nodiscard]] std::string_view privilege_for(Need need, const ServerVersion& version) noexcept;

// "GRANT … ON *.* TO …" for the privilege; the account is CURRENT_USER()'s, "name@host".
[[nodiscard]] std::string grant_text(std::string_view privilege, std::string_view account,
                                     std::string_view object = "*.*");

// Whether the rows of SHOW GRANTS name the global privilege itself.
[[nodiscard]] bool has_privilege(const ResultSet& grants, std::string_view privilege);
// The same, unless partial_revokes withholds it for some schema.
[[nodiscard]] bool has_unrestricted_privilege(const ResultSet& grants, std::string_view privilege);

// False for a need that several privileges may meet, depending on the statement.
[[nodiscard]] bool lacks_privilege(const ResultSet& grants, Need need, const ServerVersion& version);

// The needed privileges that the rows of SHOW GRANTS lack, each once.
[[nodiscard]] std::vector<std::string_view> missing_privileges(const ResultSet& grants, const ServerVersion& version);

// Tells whether two results of SHOW GRANTS differ, without keeping their password hashes.
[[nodiscard]] std::size_t hash_of_grants(const ResultSet& grants);

}  // namespace topology::mysql
