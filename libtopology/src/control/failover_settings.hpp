// Asks for the settings that only a check before a failure needs, and reads the answers.
#pragma once

#include <string_view>
#include <vector>

#include "control/control_statements.hpp"
#include "topology/mysql/failover_settings.hpp"
#include "topology/mysql/result_set.hpp"

namespace topology::mysql {

// variables: the names of those that the server has.
[[nodiscard]] ControlStatements failover_settings_statements(const ServerVersion& version,
                                                             const VariableNames& variables);

// Where read_only and super_read_only come from; none for a server without SET PERSIST.
[[nodiscard]] ControlStatements role_origin_statements(const ServerVersion& version);
// origins: the answer to that. See ServerControl::persist_role().
[[nodiscard]] bool are_roles_persisted(const ResultSet& origins);
[[nodiscard]] ControlStatements persist_fence_statements(const ResultSet& origins);

// answers: one for each of these statements. account: CURRENT_USER()'s, "name@host".
[[nodiscard]] FailoverSettings decode_failover_settings(const std::vector<ResultSet>& answers,
                                                        const ServerVersion& version, std::string_view account);

}  // namespace topology::mysql
