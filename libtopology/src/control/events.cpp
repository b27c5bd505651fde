// Reads and alters scheduled events. Sources: MySQL Reference Manual, "ALTER EVENT Statement", "Event Scheduler Thread
// States" and "Replication of Invoked Features"; MariaDB Knowledge Base, "ALTER EVENT".
#include "control/events.hpp"

#include <algorithm>

#include "core/message_text.hpp"
#include "mysql/decode.hpp"
#include "mysql/without_throwing.hpp"
#include "net/try.hpp"

namespace topology::mysql {

namespace {

std::vector<ScheduledEvent> decode_scheduled_events(const ResultSet& rows) {
  std::vector<ScheduledEvent> events;
  for (std::size_t i = 0; i < rows.size(); ++i) {
    const auto column = [row = rows.row(i)](std::size_t index) { return std::string(row.text(index)); };
    events.push_back({column(0), column(1), column(2)});
  }
  return events;
}

// Without DEFINER the account that alters an event becomes its definer.
std::string event_text(const ServerVersion& version, const SetEvent& set) {
  const bool new_words = !version.is_mariadb() && version.number >= VersionNumber{8, 2, 0};
  return format("ALTER DEFINER = {} EVENT {}.{} {}", account_name(set.event.definer), identifier(set.event.schema),
                identifier(set.event.name),
                set.enabled ? "ENABLE"
                : new_words ? "DISABLE ON REPLICA"
                            : "DISABLE ON SLAVE");
}

ControlBackend::Answer<std::vector<ScheduledEvent>> enabled_events(ControlBackend& backend, Deadline deadline) {
  ControlStatements statements;
  statements.push_back({.text = "SHOW GRANTS"});
  statements.push_back(
      {.text = "SELECT EVENT_SCHEMA, EVENT_NAME, DEFINER FROM information_schema.EVENTS WHERE STATUS = 'ENABLED'"});
  CO_TRY_ASSIGN(const auto answers, co_await backend.ask(std::move(statements), deadline));
  const auto& rows = answers.back();
  if (rows.empty() && !has_privilege(answers.front(), "EVENT") && !has_privilege(answers.front(), "ALL PRIVILEGES")) {
    co_return make_error(Errc::access_denied,
                         grant_text(privilege_for(Need::events, backend.server.version), backend.server.account));
  }
  co_return decode_scheduled_events(rows);
}

ControlBackend::Answer<EventCatalog> event_catalog(ControlBackend& backend, Deadline deadline) {
  ControlStatements statements;
  statements.push_back({.text = "SELECT EVENT_SCHEMA, EVENT_NAME, DEFINER FROM information_schema.EVENTS"});
  statements.push_back(busy_scheduler_statement());
  CO_TRY_ASSIGN(const auto answers, co_await backend.ask(std::move(statements), deadline));
  ControlStatement unchanged{.text = "SET SESSION sql_log_bin = @@SESSION.sql_log_bin"};
  const auto is_permitted = co_await ask_one(backend, std::move(unchanged), deadline);
  co_return EventCatalog{decode_scheduled_events(answers.front()), is_permitted.has_value(), !answers.back().empty()};
}

}  // namespace

ControlStatement busy_scheduler_statement() {
  return {.text =
              "SELECT ID FROM information_schema.processlist WHERE USER = 'event_scheduler' AND STATE <> 'Waiting on "
              "empty queue'"};
}

// ALTER EVENT stores the session's character set and collation, by which the body is read from then on. So the
// statement is sent in the event's own. A logged one would stop each replica that lacks the event.
ControlBackend::Answer<ControlStatements> event_statements(ControlBackend& backend, SetEvent set, Deadline deadline) {
  constexpr unsigned access_denied = 1227;
  ControlStatement question{.text = format("SELECT CHARACTER_SET_CLIENT, COLLATION_CONNECTION, @@GLOBAL.read_only AS "
                                           "read_only FROM information_schema.EVENTS "
                                           "WHERE CAST(EVENT_SCHEMA AS BINARY) = {} AND EVENT_NAME = {}",
                                           mysql::quoted(set.event.schema), mysql::quoted(set.event.name))};
  CO_TRY_ASSIGN(const auto found, co_await ask_one(backend, std::move(question), deadline));
  ControlStatement alter{.text = event_text(backend.server.version, set), .need = Need::events};
  if (found.empty()) {  // the server says whether it is missing or hidden
    co_return ControlStatements{std::move(alter)};
  }
  const auto event = found.row(0);
  const auto character_set = identifier(event.text("CHARACTER_SET_CLIENT"));
  if (std::ranges::any_of(alter.text, [](unsigned char letter) { return letter > 127; })) {
    question = {.text =
                    format("SELECT CAST(CONVERT({} USING {}) AS BINARY)", mysql::quoted(alter.text), character_set)};
    CO_TRY_ASSIGN(const auto converted, co_await ask_one(backend, std::move(question), deadline));
    if (!converted.empty() && converted.row(0).text(std::size_t{0}) != alter.text) {
      alter.shown = std::exchange(alter.text, converted.row(0).text(std::size_t{0}));
    }
  }
  const std::vector<unsigned> tolerated(is_read_only(event.text("read_only")) ? 0 : 1, access_denied);
  ControlStatements statements;
  statements.push_back({"SET SESSION sql_log_bin = 0", Need::skip_binary_log, Purpose::prepare, tolerated});
  statements.push_back({.text = format("SET SESSION character_set_client = {}, SESSION collation_connection = {}",
                                       character_set, identifier(event.text("COLLATION_CONNECTION"))),
                        .purpose = Purpose::prepare});
  statements.push_back(std::move(alter));
  statements.push_back({.text = "SET NAMES utf8mb4", .purpose = Purpose::restore});
  statements.push_back({"SET SESSION sql_log_bin = 1", Need::skip_binary_log, Purpose::restore, tolerated});
  co_return statements;
}

ControlBackend::Answer<std::vector<ScheduledEvent>> ServerControl::read_enabled_events(Deadline deadline) {
  return without_throwing(enabled_events(*backend_, deadline));
}

ControlBackend::Answer<EventCatalog> ServerControl::read_event_catalog(Deadline deadline) {
  return without_throwing(event_catalog(*backend_, deadline));
}

}  // namespace topology::mysql
