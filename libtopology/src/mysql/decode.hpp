// Turns the rows of a probe into an instance. No I/O: tested with rows captured from many servers.
#pragma once

#include <optional>
#include <set>
#include <string>
#include <vector>

#include "mysql/probe_part.hpp"
#include "topology/instance.hpp"
#include "topology/mysql/instance_prober.hpp"
#include "topology/mysql/result_set.hpp"
#include "topology/observation.hpp"
#include "topology/server_identity.hpp"

namespace topology::mysql {

// What decoding needs beside the rows.
struct DecodeContext {
  InstanceKey key;  // the key the server was connected by
  ServerVersion version;
  const ProbeSettings* settings = nullptr;
};

struct Decoded {
  Instance instance;
  std::vector<ProbeWarning> warnings;  // values that could not be understood
};

// The whole instance. Parts without rows leave their fields at the defaults.
[[nodiscard]] Decoded decode(const PartResults& results, const DecodeContext& context);

// In rows of name and value; "" when there is no such row.
[[nodiscard]] std::string_view value_of(const ResultSet& variables, std::string_view name) noexcept;
// From the same rows.
[[nodiscard]] ServerIdentity decode_identity(const ResultSet& variables);
// Fields of the server itself: identity, role, binary log, GTID.
[[nodiscard]] Instance decode_server(const Row& variables);
// MariaDB 12 has more values than ON and OFF, such as NO_LOCK_NO_ADMIN. All but OFF keep writers out.
[[nodiscard]] bool is_read_only(std::string_view value) noexcept;
// Instance::started.
[[nodiscard]] std::chrono::sys_seconds decode_start(const ResultSet& variables, std::chrono::seconds uptime);
// One channel per row of SHOW REPLICA STATUS or its ancestors; group replication's own channels are left out.
[[nodiscard]] std::vector<ReplicationChannel> decode_channels(const ResultSet& rows);
// Adds MariaDB's replicate_events_marked_for_skip, which the replica status does not show, to the channels' filters.
void add_skip_filter(const Row& variables, std::vector<ReplicationChannel>& channels);
// Whether a source's host name in these rows has a NUL byte. Seen on MariaDB 10.11 during a promotion, as if the name
// had been read while it was being cleared.
[[nodiscard]] bool has_torn_source(const ResultSet& rows) noexcept;
// The filters in a row of replica status, of binary log status or of system variables: see ReplicationChannel::filters.
[[nodiscard]] std::string decode_filters(const Row& row);
// The same from rows of option and value.
[[nodiscard]] std::string decode_filters(const ResultSet& options);
// variables: the row of system variables; status: rows of Variable_name and Value.
[[nodiscard]] SemiSync decode_semi_sync(const ResultSet& variables, const ResultSet& status);
[[nodiscard]] GroupReplication decode_group(const Row& variables, const ResultSet& members, std::string_view own_uuid);
// The version of a MaxScale binlog server from rows of name and value; nothing when there is none.
[[nodiscard]] std::optional<ServerVersion> decode_maxscale_version(const ResultSet& rows);
// The SQL nodes of an NDB cluster other than the asked one, which the status row Ndb_cluster_node_id tells.
[[nodiscard]] std::vector<InstanceKey> decode_ndb_sql_nodes(const ResultSet& nodes, const ResultSet& status);
// The one row of SHOW BINARY LOG STATUS or its ancestor.
[[nodiscard]] BinlogCoordinates decode_log_position(const Row& status);
// The variable names of rows of Variable_name and Value, in lower case.
[[nodiscard]] std::set<std::string, std::less<>> decode_names(const ResultSet& rows);

}  // namespace topology::mysql
