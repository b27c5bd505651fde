// CHANGE MASTER TO and CHANGE REPLICATION SOURCE TO.
#pragma once

#include "control/control_statements.hpp"

namespace topology::mysql {

// Whether the applier may go on while the source is changed: then MySQL keeps the relay logs, which it deletes when
// both threads are stopped. MariaDB always wants both stopped.
[[nodiscard]] bool keeps_applier(const ServerVersion& version, const ReplicationChannel& before,
                                 const SourceChange& change) noexcept;

// before: the channel as it is; nullptr when there is none. heartbeat: its period in seconds; "" when it is not known.
[[nodiscard]] ControlStatement change_source_statement(const ServerVersion& version, const SourceChange& change,
                                                       const ReplicationChannel* before, std::string_view heartbeat);

}  // namespace topology::mysql
