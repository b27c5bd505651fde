// Refuses a copy that would skip transactions of its source.
#pragma once

#include "engine/operation.hpp"

namespace topology::operations {

// A replica skips the transactions that have its own server_id, without any error (tried on MariaDB 10.11 and MySQL
// 8.4.2). `data` is what the copy contains, or will contain. Both servers have been read.
[[nodiscard]] Done check_skipped_transactions(const Operation& operation, const Server& copy, Server& source,
                                              TransactionSet data);

}  // namespace topology::operations
