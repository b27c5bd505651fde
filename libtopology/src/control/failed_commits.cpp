// Sources: MariaDB Knowledge Base, "Replication and Binary Log Status Variables" and "BINLOG_GTID_POS".
#include "control/failed_commits.hpp"

#include "control/control_statements.hpp"
#include "core/message_text.hpp"

namespace topology::mysql {

boost::asio::awaitable<std::optional<BinlogCoordinates>> read_commit_position(ServerControl& control,
                                                                              Deadline deadline) {
  std::string query = "SHOW GLOBAL STATUS LIKE 'Binlog_snapshot_%'";
  const auto status = co_await control.select(query, query, deadline);
  BinlogCoordinates position;
  for (std::size_t i = 0; status && i < status->size(); ++i) {
    if (const auto row = status->row(i); row.text("Variable_name").ends_with("file")) {
      position.file = row.text("Value");
    } else {
      position.position = row.number<std::uint64_t>("Value").value_or(0);
    }
  }
  co_return position.empty() ? std::nullopt : std::optional(position);
}

boost::asio::awaitable<std::optional<TransactionSet>> read_transactions_before(ServerControl& control,
                                                                               BinlogCoordinates end,
                                                                               Deadline deadline) {
  const auto query = format("SELECT BINLOG_GTID_POS({}, {})", mysql::quoted(end.file), end.position);
  const auto rows = co_await control.select(query, query, deadline);
  const auto text = rows && !rows->empty() ? rows->row(0).text(std::size_t{0}) : std::string_view();
  auto committed = TransactionSet::parse(Flavour::mariadb, text);
  co_return committed && !text.empty() ? std::optional(std::move(*committed)) : std::nullopt;
}

boost::asio::awaitable<std::optional<BinlogCoordinates>> find_stalled_position(ServerControl& control,
                                                                               Deadline deadline) {
  if (!control.version().is_mariadb()) {
    co_return std::nullopt;
  }
  const auto waiting = co_await control.read_waiting_commits(deadline);
  if (!waiting || std::ranges::none_of(*waiting, &WaitingCommit::lacks_space)) {
    co_return std::nullopt;
  }
  co_return co_await read_commit_position(control, deadline);
}

// A write that succeeded after all, because space was freed meanwhile, leaves a log that can be read to its end.
boost::asio::awaitable<std::optional<TransactionSet>> find_committed(ServerControl& control,
                                                                     BinlogCoordinates stalled_at, Deadline deadline) {
  constexpr unsigned unreadable_log = 1220;
  const auto end = co_await control.read_log_position(deadline);
  LogRange rest{stalled_at, "", 100'000};
  const auto events = co_await control.read_log_events(std::move(rest), deadline);
  if (!end || end->file != stalled_at.file || (events ? !events->empty() : events.error().number != unreadable_log)) {
    co_return std::nullopt;
  }
  co_return co_await read_transactions_before(control, std::move(stalled_at), deadline);
}

boost::asio::awaitable<std::optional<std::uint64_t>> read_acknowledgement_count(ServerControl& control,
                                                                                Deadline deadline) {
  const std::string query =
      std::string("SHOW GLOBAL STATUS WHERE Variable_name IN ") +
      (control.version().is_mariadb() ? "('Rpl_semi_sync_master_get_ack')"
                                      : "('Rpl_semi_sync_master_yes_tx', 'Rpl_semi_sync_source_yes_tx')");
  const auto rows = co_await control.select(query, query, deadline);
  if (!rows) {
    co_return std::nullopt;
  }
  co_return rows->empty() ? std::optional<std::uint64_t>(0) : rows->row(0).number<std::uint64_t>("Value");
}

}  // namespace topology::mysql
