// Refuses to rewind tables whose changes the binary log does not fully describe.
#pragma once

#include "binlog/tail.hpp"
#include "engine/operation.hpp"

namespace topology::operations {

// The account must see all tables. For foreign key actions this is the only protection: they are not logged, so the
// row images would cancel although child rows are wrong.
[[nodiscard]] Done check_tables(Server& server, const binlog::Tail& tail);

// The server computes a virtual column again for the undo, perhaps in another time zone. Its value is stored nowhere
// unless it is in an index.
[[nodiscard]] Done leave_out_virtual_columns(Server& server, binlog::Tail& tail);

}  // namespace topology::operations
