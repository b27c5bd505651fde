// The search is that of `match`, except that the server's own events are compared too.
#include "operations/rejoin/by_markers.hpp"

#include "engine/log_scan.hpp"
#include "topology/recovery/pseudo_gtid.hpp"

namespace topology::operations {
namespace {

boost::asio::awaitable<Result<recovery::Marker>> last_marker_of(Server& server, const recovery::PseudoGtid& settings) {
  const auto logged = co_await server.ask(&mysql::ServerControl::read_log_position);
  const auto turn = co_await server.take_turn();
  if (!logged || !turn) {
    co_return logged ? turn.error() : logged.error();
  }
  recovery::LogEnd end{*logged, "", 0};
  co_return co_await recovery::find_last_marker(**turn, std::move(end), settings);
}

// Whether the server's binary log reaches that position, and has no transaction after it.
boost::asio::awaitable<bool> ends_at(Server& server, BinlogCoordinates end, const recovery::PseudoGtid& settings) {
  const auto files = co_await server.ask(&mysql::ServerControl::read_binary_logs);
  const auto now = co_await server.ask(&mysql::ServerControl::read_log_position);
  const auto turn = co_await server.take_turn();
  bool is_end = files && now && turn && *now >= end && std::ranges::contains(*files, end.file);
  const std::function<bool(const mysql::LogEvent&)> visit = [&](const mysql::LogEvent& event) {
    return is_end = event.type == "Rotate" || event.type == "Stop" || event.type == "Format_desc" ||
                    event.type == "Previous_gtids";
  };
  for (std::size_t at = 0; is_end && at < files->size(); ++at) {
    const mysql::LogRange range{{(*files)[at], (*files)[at] == end.file ? end.position : 0}, ""};
    if (range.from >= end && !co_await recovery::scan_log(**turn, range, settings, visit)) {
      co_return false;
    }
  }
  co_return is_end;
}

}  // namespace

boost::asio::awaitable<Result<BinlogCoordinates>> match_old_master(Operation& operation, Server& old_master,
                                                                   Server& new_master) {
  const auto& settings = operation.options.pseudo_gtid;
  const auto refuse = [&](const std::string& reason) {
    return refusal(
        "{} has no GTIDs, and {}; save what only it has with mysqlbinlog, restore it from a backup of {}, and attach "
        "it at the coordinates of that backup",
        old_master.key(), reason, new_master.key());
  };
  if (const auto& handover = operation.request.handover) {
    if (co_await ends_at(old_master, handover->old_end, settings)) {
      co_return handover->new_start;
    }
  }
  if (!settings.is_marker) {
    co_return refuse("Pseudo-GTID is not configured");
  }
  const auto marker = co_await last_marker_of(old_master, settings);
  const auto turn = co_await new_master.take_turn();
  if (!marker || !turn) {
    co_return !turn                            ? turn.error()
    : marker.error().code == Errc::unsupported ? refuse(marker.error().context)
                                               : marker.error();
  }
  const auto match = co_await recovery::match_marker(**turn, *marker, settings);
  if (!match && (match.error().code == Errc::unsupported || match.error().code == Errc::timeout)) {
    co_return refuse("may have extra transactions: " + match.error().context);
  }
  co_return match;
}

}  // namespace topology::operations
