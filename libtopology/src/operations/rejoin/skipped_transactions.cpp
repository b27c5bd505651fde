// A MariaDB GTID names the server_id. For a MySQL GTID only the binary log does, since a copy gets a new server_uuid.
#include "operations/rejoin/skipped_transactions.hpp"

#include "engine/log_scan.hpp"
#include "net/try.hpp"
#include "recovery/transactions.hpp"

namespace topology::operations {
namespace {

Error skip_refusal(const Server& copy, const std::string& transactions) {
  return refusal(
      Refusal::purged_logs,
      "{} would skip the transactions {}, because they have its own server_id; rebuild it, restore a newer backup, or "
      "give it another server_id",
      copy.key(), transactions);
}

Result<void> check_mariadb_gtids(const Server& copy, const Server& source, const MariadbGtidPosition& position) {
  for (const auto& gtid : gtids_of(source.state.binlog_state)) {
    if (gtid.server_id == copy.state.server_id &&
        gtid.sequence > position.domain(gtid.domain).value_or(MariadbGtid()).sequence) {
      return skip_refusal(copy, "up to " + gtid.to_string());
    }
  }
  return {};
}

// The binary log that has the last of these transactions; "" if it has been purged.
boost::asio::awaitable<Result<std::string>> find_last_log(Server& source, TransactionSet transactions) {
  CO_TRY_ASSIGN(const auto files, co_await source.ask(&mysql::ServerControl::read_binary_logs));
  for (auto at = files.size(); at-- > 0;) {
    const auto& file = (files)[at];
    CO_TRY_ASSIGN(const auto before, co_await source.ask(&mysql::ServerControl::read_logged_before, file));
    if (!before.united(source.state.purged).contains(transactions)) {
      co_return file;
    }
  }
  co_return std::string();
}

// The server_id of the transactions of one server_uuid; 0 if they have been purged. The first such event in the file
// stands for all, and is usually at its beginning.
boost::asio::awaitable<Result<std::uint32_t>> read_writer_id(const Operation& operation, Server& source,
                                                             std::string uuid, TransactionSet transactions) {
  std::uint32_t id = 0;
  const auto file = co_await find_last_log(source, std::move(transactions));
  if (!file || file->empty()) {
    co_return file ? Result<std::uint32_t>(id) : file.error();
  }
  const auto turn = co_await source.take_turn();
  if (!turn) {
    co_return turn.error();
  }
  const std::function<bool(const mysql::LogEvent&)> visit = [&](const mysql::LogEvent& event) {
    id = event.type.starts_with("Gtid") && event.info.contains(uuid) ? event.server_id : 0;
    return id == 0;
  };
  const mysql::LogRange range{{*file, 0}, ""};
  const auto scanned = co_await recovery::scan_log(**turn, range, operation.options.pseudo_gtid, visit);
  co_return scanned ? Result<std::uint32_t>(id) : scanned.error();
}

}  // namespace

Done check_skipped_transactions(const Operation& operation, const Server& copy, Server& source, TransactionSet data) {
  if (copy.state.version.is_mariadb()) {
    co_return check_mariadb_gtids(copy, source, recovery::mariadb_position(data));
  }
  auto missing = source.state.executed.subtracted(data);
  missing = missing.subtracted(recovery::originating_on(source.state, missing));
  while (!recovery::mysql_set(missing).empty()) {
    ServerState writer;
    writer.server_uuid = recovery::mysql_set(missing).sources().begin()->first.uuid;
    const auto written = recovery::originating_on(writer, missing);
    const auto id = co_await read_writer_id(operation, source, writer.server_uuid, written);
    if (!id) {
      co_return id.error().code != Errc::access_denied
          ? Result<void>(id.error())
          : operation.refuse(Refusal::privileges, "cannot check whether {} would skip transactions: {}", copy.key(),
                             text_of(id.error()));
    }
    if (*id == copy.state.server_id) {
      co_return skip_refusal(copy, recovery::brief(written));
    }
    missing = missing.subtracted(written);
  }
  co_return Result<void>();
}

}  // namespace topology::operations
