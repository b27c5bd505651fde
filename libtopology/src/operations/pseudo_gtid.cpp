// Events are compared by a digest that leaves out what differs between servers: table ids, XIDs, compression, and how
// rows are split into events.
#include "topology/recovery/pseudo_gtid.hpp"

#include <algorithm>
#include <array>
#include <cinttypes>
#include <cstdio>
#include <optional>

#include "core/message_text.hpp"
#include "engine/log_scan.hpp"
#include "net/try.hpp"
#include "topology/mysql/server_control.hpp"

namespace topology::recovery {

namespace {

using mysql::LogEvent;
using mysql::ServerControl;

// Turns the events of one stream into digests.
class EventDigests {
 public:
  explicit EventDigests(const PseudoGtid& settings) : settings_(settings) {}

  // Nothing for an event that is not compared.
  std::optional<std::size_t> next(const LogEvent& event) {
    static constexpr auto ignored = std::to_array<std::string_view>(
        {"Format_desc", "Rotate", "Stop", "Previous_gtids", "Gtid_list", "Binlog_checkpoint", "Anonymous_Gtid", "Gtid",
         "Gtid_tagged", "Rows_query", "Annotate_rows", "Transaction_payload", "Heartbeat", "Start_encryption",
         "Table_map"});
    const std::string_view type = event.type;
    std::string_view text = event.info;
    const auto contains = [&](const std::string& part) { return text.contains(part); };
    if (type == "Table_map") {
      table_ = text.substr(std::min(text.find('('), text.size()));
    }
    if (std::ranges::count(ignored, type) > 0 || text == "BEGIN" ||
        std::ranges::any_of(settings_.skipped_texts, contains)) {
      return std::nullopt;
    }
    const auto rows = type.find("_rows");
    text = type == "Xid" ? "COMMIT" : rows != std::string_view::npos ? table_ : text.substr(0, text.find(" /* xid="));
    const std::hash<std::string_view> hash;
    const auto digest =
        ((hash(text) * 31) + hash(type.substr(0, rows == std::string_view::npos ? 0 : rows))) * 31 + event.server_id;
    const bool continues_rows = rows != std::string_view::npos && last_ == digest;
    last_ = digest;
    return continues_rows ? std::nullopt : std::optional(digest);
  }

 private:
  const PseudoGtid& settings_;
  std::string table_;
  std::size_t last_ = 0;
};

// Earlier relay logs are deleted as soon as they are applied, so only the current one is searched.
boost::asio::awaitable<Result<std::vector<std::string>>> logs_up_to(ServerControl& server, BinlogCoordinates end,
                                                                    const PseudoGtid& settings) {
  if (end.type == LogType::relay) {
    co_return std::vector<std::string>(1, end.file);
  }
  const auto deadline = std::chrono::steady_clock::now() + settings.read_timeout;
  auto files = co_await server.read_binary_logs(deadline);
  if (files && !end.empty()) {
    std::erase_if(*files, [&](const std::string& file) { return BinlogCoordinates{file} > end; });
  }
  co_return files;
}

// MySQL's parallel applier may log transactions in another order than its source did (MySQL Reference Manual,
// "Replication and Transaction Inconsistencies"). Digests do not tell apart transactions on the same tables, so a
// replica would skip some and apply others twice.
boost::asio::awaitable<Result<void>> check_commit_order(ServerControl& target, std::uint32_t writer,
                                                        const PseudoGtid& settings) {
  if (target.version().is_mariadb()) {
    co_return Result<void>();
  }
  const auto* const word = target.version().has_replica_words() ? "replica" : "slave";
  const auto question = format(
      "SELECT @@GLOBAL.server_id <> {} AND @@GLOBAL.{}_parallel_workers > 1 AND NOT @@GLOBAL.{}_preserve_commit_order",
      writer, word, word);
  const auto deadline = std::chrono::steady_clock::now() + settings.read_timeout;
  const auto rows = co_await target.select(question, question, deadline);
  if (!rows || rows->empty() || rows->row(0).text(std::size_t{0}) != "1") {
    co_return rows ? Result<void>() : Result<void>(rows.error());
  }
  co_return make_error(Errc::unsupported,
                       format("{} may have logged transactions out of order, because {}_preserve_commit_order is off",
                              target.key(), word));
}

}  // namespace

boost::asio::awaitable<Result<Marker>> find_last_marker(ServerControl& server, LogEnd end, const PseudoGtid& settings) {
  CO_TRY_ASSIGN(const auto files, co_await logs_up_to(server, end.coordinates, settings));
  std::vector<std::size_t> later;  // of the files that have no marker
  for (auto file = files.rbegin(); file != files.rend(); ++file) {
    Marker marker;
    EventDigests digests(settings);
    const std::function<bool(const LogEvent&)> visit = [&](const LogEvent& event) {
      if (*file == end.coordinates.file && event.position >= end.coordinates.position) {
        return false;
      }
      const auto digest = digests.next(event);
      if (settings.is_marker(event.info)) {
        marker = {{*file, event.position, end.coordinates.type}, event.info, {}, end.own_server_id};
      } else if (digest && event.server_id != end.own_server_id) {
        marker.following.push_back(*digest);
      }
      return true;
    };
    const mysql::LogRange range{{*file, 0, end.coordinates.type}, end.channel};
    CO_TRY(co_await scan_log(server, range, settings, visit));
    marker.following.insert(marker.following.end(), later.begin(), later.end());
    if (!marker.coordinates.empty()) {
      co_return marker;
    }
    later = std::move(marker.following);
  }
  co_return make_error(Errc::unsupported,
                       format("{} has no Pseudo-GTID marker before {}", server.key(), end.coordinates));
}

boost::asio::awaitable<Result<BinlogCoordinates>> match_marker(ServerControl& target, const Marker& marker,
                                                               const PseudoGtid& settings) {
  const BinlogCoordinates no_end;
  CO_TRY_ASSIGN(const auto files, co_await logs_up_to(target, no_end, settings));
  const std::string_view text = std::string_view(marker.text).substr(0, marker.text.find(" /* xid="));
  EventDigests digests(settings);
  BinlogCoordinates reached;  // empty until the marker is found
  std::size_t matched = 0;
  std::uint32_t writer = 0;  // of the marker
  bool differs = false;
  auto at = std::ssize(files) - 1;
  const std::function<bool(const LogEvent&)> visit = [&](const LogEvent& event) {
    const auto digest = digests.next(event);
    if (reached.empty() ? event.info.starts_with(text) : digest && event.server_id != marker.own_server_id) {
      writer = reached.empty() ? event.server_id : writer;
      differs = !reached.empty() && *digest != marker.following[matched++];
      reached = {(files)[static_cast<std::size_t>(at)], differs ? event.position : event.end};
    }
    return reached.empty() || (!differs && matched < marker.following.size());
  };
  // Backwards to the file with the marker, then forwards.
  for (; at >= 0 && at < std::ssize(files); at += reached.empty() ? -1 : 1) {
    const mysql::LogRange range{{(files)[static_cast<std::size_t>(at)]}, ""};
    CO_TRY(co_await scan_log(target, range, settings, visit));
    if (!reached.empty()) {
      CO_TRY(co_await check_commit_order(target, writer, settings));
    }
    if (differs) {
      co_return make_error(Errc::unsupported,
                           format("the event of {} at {} differs from event {} after the marker at {}", target.key(),
                                  reached, matched, marker.coordinates));
    }
    if (!reached.empty() && matched == marker.following.size()) {
      co_return reached;
    }
  }
  co_return make_error(Errc::timeout,
                       format("{} has not logged {} the marker at {}", target.key(),
                              reached.empty() ? "or has purged" : "all that follows", marker.coordinates));
}

std::string marker_name(std::chrono::system_clock::time_point now, std::uint32_t server_id, std::uint64_t random) {
  std::array<char, 48> name{};
  std::snprintf(name.data(), name.size(), "_asc:%08" PRIx32 ":%08" PRIx32 ":%016" PRIx64,
                static_cast<std::uint32_t>(std::chrono::system_clock::to_time_t(now)), server_id, random);
  return name.data();
}

bool is_own_marker(std::string_view text) noexcept {
  return text.contains("`_pseudo_gtid_`.`_asc:");
}

}  // namespace topology::recovery
