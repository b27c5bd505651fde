// The operations that only read.
#include "control/control_statements.hpp"
#include "engine/waits.hpp"
#include "net/try.hpp"
#include "operations/checks.hpp"
#include "operations/functions.hpp"

namespace topology::operations {

namespace {

// The coordinates that the request gives, or else the fallback.
Result<BinlogCoordinates> given_coordinates(const Operation& operation, BinlogCoordinates fallback) {
  const auto& text = operation.request.value;
  return text.empty() ? Result<BinlogCoordinates>(std::move(fallback)) : parse_binlog_coordinates(text, fallback.type);
}

boost::asio::awaitable<Result<recovery::LogEnd>> end_of_log(Operation& operation, Server& server) {
  const auto kind = operation.row->kind;
  const auto channel = channel_of(operation, server);
  const bool is_logged =
      server.state.log_bin && (!channel || server.state.log_replica_updates || kind != Kind::last_marker);
  const bool in_relay_log = kind == Kind::last_relay_event || operation.row->variant == Variant::on || !is_logged;
  const auto logged = co_await server.ask(&mysql::ServerControl::read_log_position);
  if (in_relay_log ? !channel : !logged) {
    co_return in_relay_log ? channel.error() : logged.error();
  }
  const auto latest = in_relay_log ? channel->relay_coordinates : *logged;
  CO_TRY_ASSIGN(const auto end, kind == Kind::correlate ? given_coordinates(operation, latest) : latest);
  co_return recovery::LogEnd{end, channel ? channel->name : "", channel ? server.state.server_id : 0};
}

}  // namespace

Done can_replicate(Operation& operation, Server& replica) {
  auto& source = operation.server(*operation.request.destination);
  const auto read = co_await source.read();
  if (!read) {
    co_return read;
  }
  const auto channel = channel_of(operation, replica);
  const SourceUse use{.channel = channel ? channel->name : "", .by_gtid = operation.row->variant == Variant::gtid};
  const auto allowed = co_await check_source(operation, replica, source, use);
  std::string reason = !allowed                                                          ? text_of(allowed.error())
                       : use.by_gtid && !(can_use_gtid(replica) && can_use_gtid(source)) ? "gtid_mode is not ON on both"
                                                                                         : "";
  operation.report.message = reason.empty() ? "true" : "false";
  operation.report.successor = source.key();
  if (!reason.empty()) {
    operation.report.warnings.push_back(std::move(reason));
  }
  co_return read;
}

Done wait_for_position(Operation& operation, Server& replica) {
  const auto channel = channel_of(operation, replica);
  CO_TRY_ASSIGN(const auto position,
                channel ? given_coordinates(operation, channel->read_coordinates) : channel.error());
  Target target(channel->name, position);
  const auto deadline = Clock::now() + operation.options.catch_up_timeout;
  co_return co_await wait_until_applied(operation, replica, std::move(target), deadline);
}

// A replica that has applied the same coordinates before and after its own were read has logged nothing in between.
Done find_equivalents(Operation& operation, Server& master) {
  CO_TRY_ASSIGN(const auto wanted, given_coordinates(operation, {}));
  const auto replicas = operation.replicas_of(master.key());
  co_await operation.read_all(replicas);
  for (auto* replica : replicas) {
    const auto is_there = [&] {
      const auto* channel = channel_from(operation, *replica, master);
      return replica->is_read() && replica->state.log_replica_updates && channel != nullptr &&
             channel->exec_coordinates == wanted && channel->read_coordinates == wanted;
    };
    if (!is_there()) {
      continue;
    }
    const auto logged = co_await replica->ask(&mysql::ServerControl::read_log_position);
    [[maybe_unused]] const auto read = co_await replica->read();
    if (logged && is_there()) {
      operation.report.replicas.push_back({replica->key(), master.key(), ""});
      operation.report.lines.push_back(logged->to_string());
    }
  }
  co_return Result<void>();
}

Done list_restart_statements(Operation& operation, Server& replica) {
  using mysql::ReplicationThreads;
  auto& lines = operation.report.lines;
  const auto add = [&](bool starts, ReplicationThreads threads) {
    for (const auto& channel : replica.state.channels) {
      const auto& version = replica.state.version;
      const auto statements = starts ? mysql::start_statements(version, channel.name, threads)
                                     : mysql::stop_statements(version, channel.name, threads);
      if (is_started(threads == ReplicationThreads::receiver ? channel.io_thread : channel.sql_thread)) {
        lines.push_back(std::ranges::find(statements, mysql::Purpose::change, &mysql::ControlStatement::purpose)->text +
                        ";");
      }
    }
  };
  add(false, ReplicationThreads::receiver);
  add(false, ReplicationThreads::applier);
  if (const auto& statement = operation.request.value; !statement.empty()) {
    lines.push_back(statement.ends_with(';') ? statement : statement + ";");
  }
  add(true, ReplicationThreads::applier);
  add(true, ReplicationThreads::receiver);
  co_return Result<void>();
}

// Any event is found as a marker is.
Done search_log(Operation& operation, Server& server) {
  const auto kind = operation.row->kind;
  auto settings = operation.options.pseudo_gtid;
  if (kind == Kind::find_event || kind == Kind::last_relay_event) {
    settings.is_marker = [&wanted = operation.request.value](std::string_view text) { return text.contains(wanted); };
  } else if (!settings.is_marker) {
    co_return refusal("neither AutoPseudoGTID nor PseudoGTIDPattern is set");
  }
  const auto end = co_await end_of_log(operation, server);
  auto turn = co_await server.take_turn();
  if (!end || !turn) {
    co_return !end ? end.error() : turn.error();
  }
  const auto marker = co_await recovery::find_last_marker(**turn, *end, settings);
  turn->reset();
  if (!marker) {
    const bool is_absent = kind == Kind::find_event && marker.error().code == Errc::unsupported;
    co_return is_absent ? refusal("no event of {} contains that text", server.key()) : marker.error();
  }
  auto& report = operation.report;
  if (kind == Kind::last_marker) {
    report.message = marker->coordinates.to_string();
    report.lines.push_back(marker->text);
  } else if (kind != Kind::correlate) {
    report.lines.push_back(kind == Kind::find_event
                               ? marker->coordinates.to_string()
                               : format("{} {}:{}", marker->coordinates, marker->text, end->coordinates.position));
  } else {
    const auto other = co_await operation.server(*operation.request.destination).take_turn();
    if (!other) {
      co_return other.error();
    }
    const auto match = co_await recovery::match_marker(**other, *marker, settings);
    if (!match) {
      co_return refusal("{}", match.error().context);
    }
    report.lines.push_back(match->to_string());
  }
  co_return Result<void>();
}

}  // namespace topology::operations
