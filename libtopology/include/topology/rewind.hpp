// What a caller provides for a rewind, the method of a rebuild that undoes a server's extra transactions.
#pragma once

#include <cstdint>
#include <functional>
#include <optional>
#include <string>
#include <string_view>
#include <vector>

#include "topology/server_version.hpp"
#include "topology/transaction_set.hpp"

namespace topology {

// Stored before each step, so that a later rebuild can continue an interrupted rewind.
struct RewindProgress {
  // The numbers are a stored format.
  enum class Stage {
    begun,     // the undo may have been committed
    verified,  // the binary logs may have been reset
    failed,    // the undo did not restore the rows
    replaced,  // a copy has begun since
  };
  Stage stage = Stage::begun;
  std::string data_id{};            // changes when the data directory is replaced
  TransactionSet logged{};          // by the server at this stage; all of it is shared, saved, or the undo
  std::uint64_t transactions = 0;   // how many are to be undone
  TransactionSet target{};          // gtid_executed or gtid_binlog_state before the first of them
  TransactionSet slave_position{};  // MariaDB: gtid_slave_pos after the rewind
  std::string saved_to{};
  TransactionSet destroyed{};  // see DestroyedGtids::gtids

  friend bool operator==(const RewindProgress&, const RewindProgress&) = default;
};

// MariaDB compresses binary log events with zlib, and MySQL with zstd. This library links neither.
enum class LogCompression { zlib, zstd };
// Returns nothing unless the data expands to exactly `size` bytes. Called on any thread.
using Decompress = std::function<std::optional<std::string>(LogCompression, std::string_view data, std::size_t size)>;

// The global privileges that a rewind needs beside those of a failover. Empty if this version cannot be rewound.
// Defined in topology::mysql.
[[nodiscard]] std::vector<std::string> rewind_privileges(const ServerVersion& version);

}  // namespace topology
