// The stored form of a write term; see core/stored_json.hpp.
#pragma once

#include "core/stored_json.hpp"
#include "recovery/write_term.hpp"

namespace topology {
BOOST_DESCRIBE_STRUCT(ReplicaProcess, (), (key, started))
BOOST_DESCRIBE_STRUCT(CommitHolders, (),
                      (wait_count, baseline, replicas, in_baseline, bypass_count, released_at_shutdown, sealed,
                       is_restored, may_reconnect))
}  // namespace topology

namespace topology::recovery {
BOOST_DESCRIBE_STRUCT(WriteTerm, (), (number, writer, holders, needs_proof))
}  // namespace topology::recovery
