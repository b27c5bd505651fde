// Each start begins a new file. A rotation ends the old one with a Rotate event, and a shutdown, which may release
// waiting commits to their clients, with a Stop event (tried on MariaDB 10.11 and MySQL 8.4).
#include "supervisor/crash_evidence.hpp"

#include "recovery/assessment.hpp"

namespace topology::supervisor {

boost::asio::awaitable<std::optional<TransactionSet>> find_crashed_log(mysql::ServerControl& server,
                                                                       const ServerState& state,
                                                                       mysql::Deadline deadline) {
  constexpr std::size_t most_files = 20;
  constexpr std::uint64_t commit_event_bytes = 31;  // with its checksum
  const std::string listing = "SHOW BINARY LOGS";
  const auto files = co_await server.select(listing, listing, deadline);
  for (std::size_t back = 1; files && back <= std::min(files->size(), most_files); ++back) {
    const auto file = files->row(files->size() - back);
    const std::string name(file.text("Log_name"));
    const auto before = co_await server.read_logged_before(name, deadline);
    if (before && before->contains(recovery::logged_by(state))) {
      continue;
    }
    const auto size = file.number<std::uint64_t>("File_size").value_or(0);
    if (!before || back == 1 || size <= commit_event_bytes) {
      break;
    }
    const mysql::LogRange end{{name, size - commit_event_bytes}, "", 1};
    const auto last = co_await server.read_log_events(end, deadline);
    if (last && !last->empty() && last->front().type == "Xid" && last->front().end == size) {
      co_return *before;
    }
    break;
  }
  co_return std::nullopt;
}

}  // namespace topology::supervisor
