// An event with a privileged definer writes despite read_only (tried on MariaDB 10.11). Only its status outlasts a
// restart.
#include "operations/events.hpp"

#include <algorithm>

#include "net/try.hpp"

namespace topology::operations {

namespace {

using mysql::ServerControl;

bool has_event(const Events& events, const mysql::ScheduledEvent& event) {
  return std::ranges::any_of(events,
                             [&](const auto& each) { return each.schema == event.schema && each.name == event.name; });
}

std::vector<std::string> names_missing_in(const Events& present, const Events& wanted) {
  std::vector<std::string> names;
  for (const auto& event : wanted) {
    if (!has_event(present, event)) {
      names.push_back(event.schema + "." + event.name);
    }
  }
  return names;
}

// Without the privilege to skip the binary log, ALTER EVENT is replicated, and stops each server that lacks the event.
Done check_logged_events(Operation& operation, const Server& master, const Events& events) {
  const auto& topology = *operation.topology;
  const auto index = topology.find(master.key());
  const auto members = index ? topology.cluster_of(topology.node(*index)).members : std::vector<NodeIndex>();
  for (const auto member : members) {
    auto& server = operation.server(topology.node(member).key());
    const auto catalog = co_await server.ask(&ServerControl::read_event_catalog);
    if (const auto names = names_missing_in(catalog ? catalog->events : events, events); !names.empty()) {
      co_return operation.refuse(Refusal::events,
                                 "{} lacks the events {}, so a logged ALTER EVENT would stop its replication; create "
                                 "them there, or grant BINLOG ADMIN to the topology account",
                                 server.key(), join(names, ", "));
    }
  }
  co_return Result<void>();
}

// Goes on after a refusal by the server, and gives the first one.
Done attempt_each(Operation& operation, Server& server, Changes changes) {
  auto outcome = Result<void>();
  for (auto& change : changes) {
    const auto done = co_await operation.attempt(server, std::move(change));
    outcome = outcome ? done : outcome;
    if (!done && !is_from_server(done.error())) {
      break;
    }
  }
  co_return outcome;
}

// MySQL alters no event under super_read_only, and would run the events as soon as that is off.
boost::asio::awaitable<void> disable_events(Operation& operation, Server& replica) {
  const auto events = co_await replica.ask(&ServerControl::read_enabled_events);
  if (!events || events->empty()) {
    co_return;
  }
  auto done = Result<void>();
  if (replica.state.super_read_only) {
    done = co_await operation.attempt(replica, mysql::SetEventScheduler());
  }
  if (done && replica.state.super_read_only) {
    Changes access{mysql::SetWriteAccess{mysql::WriteAccess::read_only}};
    done = co_await operation.apply(replica, std::move(access));
  }
  Changes changes;
  for (const auto& event : *events) {
    changes.emplace_back(mysql::SetEvent{event, false});
  }
  if (done) {
    done = co_await attempt_each(operation, replica, std::move(changes));
  }
  const auto restored = co_await operation.settle(replica);
  if (!done || !restored) {
    operation.report.warnings.push_back(format("the scheduled events of {} may run again after a restart: {}",
                                               replica.key(), text_of(done ? restored.error() : done.error())));
  }
}

}  // namespace

boost::asio::awaitable<Result<Events>> find_events_to_move(Operation& operation, Server& master, Server& candidate) {
  auto events = co_await master.ask(&ServerControl::read_enabled_events);
  if (events ? events->empty() : events.error().code != Errc::access_denied) {
    co_return events;
  }
  if (!events && !master.state.event_scheduler) {
    co_return Events();
  }
  const auto own = co_await master.ask(&ServerControl::read_event_catalog);
  const auto other = co_await candidate.ask(&ServerControl::read_event_catalog);
  if (!own || !other) {
    co_return own ? other.error() : own.error();
  }
  auto done = Result<void>();
  auto& warnings = operation.report.warnings;
  if (!events && own->has_scheduled) {
    warnings.push_back(
        format("scheduled events of {} are not moved; that needs {}", master.key(), events.error().context));
    // MySQL's super_read_only stops them.
    done = operation.refuse(Refusal::events, "the scheduled events of {} would {}; moving them needs {}", master.key(),
                            master.state.version.is_mariadb() ? "go on writing there" : "no longer run",
                            events.error().context);
  }
  auto moved = events ? std::move(*events) : Events();
  if (const auto names = names_missing_in(other->events, moved); !names.empty() && master.state.event_scheduler) {
    warnings.push_back(format("{} lacks the events {}", candidate.key(), join(names, ", ")));
    done = operation.refuse(Refusal::events, "{}, so they would no longer run; create them there", warnings.back());
  }
  CO_TRY(done);
  if (!moved.empty() && !(own->may_skip_binary_log && other->may_skip_binary_log)) {
    CO_TRY(co_await check_logged_events(operation, master, moved));
  }
  co_return moved;
}

// A server that was loaded from a dump may have events enabled that only its stopped scheduler has kept from running.
Done start_events(Operation& operation, Server& master, Events events, Scheduler scheduler) {
  const auto enabled = co_await master.ask(&ServerControl::read_enabled_events);
  const auto catalog = co_await master.ask(&ServerControl::read_event_catalog);
  if (!enabled || !catalog) {
    co_return enabled ? catalog.error() : explained(enabled.error(), "the events of {} cannot be read", master.key());
  }
  if (const auto names = names_missing_in(catalog->events, events); !names.empty()) {
    operation.report.warnings.push_back(format("the events {} do not exist on {}", join(names, ", "), master.key()));
  }
  std::erase_if(events, [&](const auto& each) { return !has_event(catalog->events, each); });
  Changes changes;
  for (const auto& event : events) {
    changes.emplace_back(mysql::SetEvent{event, true});
  }
  for (const auto& event : master.state.event_scheduler ? Events() : *enabled) {
    if (!has_event(events, event)) {
      changes.emplace_back(mysql::SetEvent{event, false});
      events.push_back(event);
    }
  }
  const mysql::SetEventScheduler wanted{scheduler == Scheduler::running};
  changes.emplace_back(wanted);
  if (!catalog->may_skip_binary_log) {
    CO_TRY(co_await check_logged_events(operation, master, events));
  }
  if (!wanted.enabled) {
    CO_TRY(co_await operation.attempt(master, wanted));
  }
  operation.keep(master);
  co_return co_await attempt_each(operation, master, std::move(changes));
}

// Stopping MariaDB's scheduler needs SUPER, so its failure counts only while there is something to run.
Done stop_events(Operation& operation, Server& replica) {
  co_await disable_events(operation, replica);
  if (!replica.state.version.is_mariadb() || !replica.state.event_scheduler) {
    co_return Result<void>();
  }
  const auto stopped = co_await operation.attempt(replica, mysql::SetEventScheduler());
  const auto enabled = co_await replica.ask(&ServerControl::read_enabled_events);
  const auto catalog = co_await replica.ask(&ServerControl::read_event_catalog);
  if (stopped || (enabled ? enabled->empty() : catalog && !catalog->has_scheduled)) {
    co_return Result<void>();
  }
  co_return operation.refuse(Refusal::events, "the scheduled events of {} would write there: {}", replica.key(),
                             text_of(stopped.error()));
}

}  // namespace topology::operations
