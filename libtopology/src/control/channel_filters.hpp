// The statements that give a channel its replication filters.
#pragma once

#include "control/control_statements.hpp"

namespace topology::mysql {

// `filters` is in the form of ReplicationChannel::filters.

// The first of them that no statement can set for one channel of such a server; "" if there is none.
[[nodiscard]] std::string immovable_filter(const ServerVersion& version, std::string_view filters);
// The applier must be stopped. The filters end with the server's process.
[[nodiscard]] ControlStatements filter_statements(const ServerVersion& version, const std::string& channel,
                                                  std::string_view filters);

}  // namespace topology::mysql
