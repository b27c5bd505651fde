// MariaDB: transactions of its source that a replica has from a client, as from mariadb-binlog in a hook.
#pragma once

#include <span>
#include <string_view>

#include "control/control_statements.hpp"
#include "topology/server_state.hpp"

namespace topology::mysql {

// Whether a GTID of the binary log is such a transaction. The server leaves it out of gtid_slave_pos, and also out of
// gtid_current_pos (MariaDB Knowledge Base, "Global Transaction ID"). The channels must have been read after the GTID.
[[nodiscard]] bool is_applied_by_client(const MariadbGtid& logged, const MariadbGtidPosition& slave_position,
                                        std::span<const ReplicationChannel> channels);

// Lets a change of the source continue after them. `slave_position` must have been read after the state.
[[nodiscard]] ControlStatements with_slave_position(ControlStatements change, const ServerState& state,
                                                    std::string_view slave_position);

// Lets a former master continue after all that it has logged, also under the ids of other servers.
[[nodiscard]] ControlStatements with_logged_position(ControlStatements change, const ServerState& state,
                                                     std::string_view channel);

// See SourceChange::keeps_relay_log.
[[nodiscard]] ControlStatement keep_relay_log_statement(const ReplicationChannel& channel);

}  // namespace topology::mysql
