// Follows the MySQL Reference Manual, "Enabling GTID Transactions Online". MariaDB always logs GTIDs.
#include <algorithm>
#include <array>

#include "net/try.hpp"
#include "setup/plan.hpp"
#include "topology/detail/shell_command.hpp"

namespace orchestrator::setup {
namespace {

constexpr std::array<std::string_view, 4> gtid_modes{"OFF", "OFF_PERMISSIVE", "ON_PERMISSIVE", "ON"};

Result<topology::BinlogCoordinates> logged_position(Cluster& cluster, const topology::Instance& server) {
  const bool has_new_words = server.version.number >= topology::VersionNumber{8, 2, 0};
  const auto rows = cluster.query(server.key, has_new_words ? "SHOW BINARY LOG STATUS" : "SHOW MASTER STATUS");
  if (!rows || rows->empty()) {
    return rows ? topology::BinlogCoordinates() : Result<topology::BinlogCoordinates>(rows.error());
  }
  return topology::BinlogCoordinates{std::string(rows->row(0).text("File")),
                                     rows->row(0).number<std::uint64_t>("Position").value_or(0)};
}

// Under ON_PERMISSIVE a source logs no more transactions without a GTID, so they all come before the others, apart from
// those that were committing during the switch.
Result<bool> has_anonymous_transactions(Cluster& cluster, const InstanceKey& source, topology::BinlogCoordinates from,
                                        const std::string& last_file) {
  constexpr std::size_t page = 5000;
  for (int with_gtid = 0; with_gtid < 1000;) {
    TRY_ASSIGN(const auto events, cluster.query(source, fmt::format("SHOW BINLOG EVENTS IN {} FROM {} LIMIT {}",
                                                                    sql_text(from.file), from.position, page)));
    for (std::size_t at = 0; at < events.size(); ++at) {
      const auto event = events.row(at);
      if (event.text("Event_type") == "Anonymous_Gtid") {
        return true;
      }
      with_gtid += event.text("Event_type") == "Gtid" ? 1 : 0;
      from.position = event.number<std::uint64_t>("End_log_pos").value_or(0);
    }
    if (events.size() < page) {
      if (from.file == last_file) {
        break;
      }
      const auto dot = from.file.rfind('.');
      from = {fmt::format("{}.{:06}", from.file.substr(0, dot), std::stoul(from.file.substr(dot + 1)) + 1), 4};
    }
  }
  return false;
}

Result<void> await_replica(Cluster& cluster, const topology::Instance& replica, const topology::Instance& source) {
  TRY_ASSIGN(const auto end, logged_position(cluster, source));
  const auto delay = replica.primary_channel()->sql_delay.count();
  const auto statement = fmt::format("SELECT {}_POS_WAIT({}, {}, {}) AS events",
                                     replica.version.number >= topology::VersionNumber{8, 0, 26} ? "SOURCE" : "MASTER",
                                     sql_text(end.file), end.position, delay < 50 ? 50 : 1);
  if (const auto rows = cluster.query(replica.key, statement); rows && rows->row(0).number<std::uint64_t>("events")) {
    return {};
  }
  const auto has_any =
      has_anonymous_transactions(cluster, source.key, replica.primary_channel()->exec_coordinates, end.file);
  if (!has_any || !*has_any) {
    return has_any ? Result<void>() : has_any.error();
  }
  return failure("{} has not applied them yet; {}", replica.key.to_string(),
                 delay > 0 ? fmt::format("wait for its delay of {} s", delay) : "let it catch up");
}

// MySQL 5.7 counts warnings only in all. Nothing if the Performance Schema is off.
std::optional<std::string> count_violations(Cluster& cluster) {
  const auto& master = cluster.master();
  const auto count = cluster.text(
      master.key,
      master.version.number.major >= 8
          ? "SELECT SUM(SUM_ERROR_RAISED) FROM performance_schema.events_errors_summary_global_by_error WHERE "
            "ERROR_NAME LIKE '%GTID_UNSAFE%'"
          : "SELECT SUM(SUM_WARNINGS) FROM performance_schema.events_statements_summary_global_by_event_name");
  return count && !count->empty() ? std::optional(*count) : std::nullopt;
}

// Without a count, any write may have been a violation.
Result<void> observe_statements(Cluster& cluster, std::chrono::seconds duration) {
  const auto count = count_violations(cluster);
  const auto position = logged_position(cluster, cluster.master());
  const auto find_violation = [&] {
    const auto now = count ? position : logged_position(cluster, cluster.master());
    return !position || !now || *now != *position || count_violations(cluster) != count ? Result<void>()
                                                                                        : failure("none");
  };
  if (!cluster.await(find_violation, duration)) {
    return {};
  }
  return failure(
      "{} {} statements that GTIDs forbid. They still work, and its error log has a warning for each; change them, or "
      "add --observe 0 if there are none",
      cluster.master().key.to_string(), count && cluster.master().version.number.major >= 8 ? "runs" : "may run");
}

// Only the master needs it now. A replica gets it when it has applied all earlier statements, which may violate it.
void enforce_consistency(Cluster& cluster, const Options& options, Steps& steps) {
  const auto& master = cluster.master();
  if (const auto now = cluster.text(master.key, "SELECT @@GLOBAL.enforce_gtid_consistency"); now && *now == "ON") {
    return;
  }
  if (options.observation.count() > 0) {
    steps.push_back(variable_step(cluster, master, "enforce_gtid_consistency", "WARN"));
    steps.push_back({fmt::format("watch the applications for {} s (--observe)", options.observation.count()),
                     [&] { return observe_statements(cluster, options.observation); }});
  }
  steps.push_back(variable_step(cluster, master, "enforce_gtid_consistency", "ON"));
}

// With gtid_mode=ON a server refuses transactions without a GTID, so none may be left anywhere.
Result<void> await_anonymous_transactions(Cluster& cluster) {
  auto done = Result<void>();
  for (const auto& server : cluster.servers()) {
    if (const auto* source = cluster.source_of(server); done && source != nullptr) {
      done = await_replica(cluster, server, *source);
    }
    const auto has_none = [&]() -> Result<void> {
      const auto rows = cluster.query(server.key, "SHOW GLOBAL STATUS LIKE 'Ongoing_anonymous_transaction_count'");
      return rows && !rows->empty() && rows->row(0).text("Value") == "0"
                 ? Result<void>()
                 : failure("{} still runs a transaction without a GTID; end it, then run setup again",
                           server.key.to_string());
    };
    if (done) {
      done = cluster.await(has_none, std::chrono::seconds(60));
    }
  }
  return done;
}

void enable_gtid_mode(Cluster& cluster, Steps& steps) {
  const auto& servers = cluster.servers();
  for (const auto* mode = gtid_modes.begin() + 1; mode != gtid_modes.end(); ++mode) {
    if (*mode == "ON") {
      steps.push_back({"wait until every server has applied the transactions without a GTID",
                       [&cluster] { return await_anonymous_transactions(cluster); }});
    }
    for (const auto& server : servers) {
      if (std::ranges::find(gtid_modes, server.gtid_mode) < mode) {
        if (*mode == "ON") {  // a server with gtid_mode=ON does not start without it
          steps.push_back(variable_step(cluster, server, "enforce_gtid_consistency", "ON"));
        }
        steps.push_back(variable_step(cluster, server, "gtid_mode", std::string(*mode)));
      }
    }
  }
}

}  // namespace

Result<Steps> plan_gtids(Cluster& cluster, const Options& options) {
  Steps steps;
  if (!cluster.master().version.is_mariadb() &&
      !std::ranges::all_of(cluster.servers(), &topology::Instance::supports_mysql_gtid)) {
    if (!cluster.readers().empty()) {
      return failure(
          "{0} reads a binary log and cannot be prepared; as a replica, it would stop at the first GTID. If it can "
          "read GTIDs, add {1}",
          cluster.readers().front().to_string(),
          topology::shell_command("--ignore {}", cluster.readers().front().to_string()));
    }
    enforce_consistency(cluster, options, steps);
    enable_gtid_mode(cluster, steps);
  }
  for (const auto& server : cluster.servers()) {
    if (&server != &cluster.master() && !server.primary_channel()->uses_gtid()) {
      steps.push_back(operation_step(cluster, server.key, "enable-gtid"));
    }
  }
  // A replica without any GTID cannot be told from an empty server, and is not promoted beside one that has some.
  if (const auto& master = cluster.master(); master.executed_gtid_set.empty() && !master.read_only) {
    steps.push_back({master.key.to_string() + ": log a statement without effect, so that every server has a GTID",
                     [&] { return cluster.change(cluster.master().key, topology::mysql::WriteMarker{"setup"}); }});
  }
  return steps;
}

}  // namespace orchestrator::setup
