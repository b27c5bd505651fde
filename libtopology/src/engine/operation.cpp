// The journal holds, for each server, the changes that an interruption would leave to be made.
#include "engine/operation.hpp"

#include <array>

#include "engine/applier_rollback.hpp"
#include "engine/guards.hpp"
#include "engine/journaled_terms.hpp"
#include "engine/lock_waits.hpp"
#include "engine/run_all.hpp"
#include "engine/waits.hpp"
#include "net/try.hpp"
#include "topology/recovery/fence.hpp"

namespace topology::operations {

using Task = boost::asio::awaitable<void>;

namespace {

Task try_to_read(Server& server) {
  [[maybe_unused]] const auto done = co_await server.read();
}

// A stop waits this long for the rest of a transaction if the applier is parallel (MySQL) or has changed a
// non-transactional table. KILL does not shorten it (SLAVE_WAIT_GROUP_DONE in the servers' source; tried on MySQL 9.7).
constexpr std::chrono::seconds wait_for_rest{60};

bool may_wait_for_rest(const mysql::Change& change, const ServerState& state) {
  const auto* stop = std::get_if<mysql::StopThreads>(&change);
  const auto* channel = stop == nullptr ? nullptr : state.channel(stop->channel);
  return channel != nullptr && stop->threads != mysql::ReplicationThreads::receiver &&
         channel->io_thread != ThreadState::running && is_started(channel->sql_thread) &&
         channel->exec_coordinates != channel->read_coordinates;
}

Ports with_lease(Ports ports, const Options& options) {
  if (!ports.may_act && options.new_lease) {
    ports.may_act = options.new_lease();
  }
  return ports;
}

}  // namespace

std::string text_of(const Error& error) {
  const bool says_all = error.code == Errc::unsupported || error.code == Errc::invalid_argument ||
                        error.code == Errc::canceled || error.code == Errc::query_failed ||
                        error.code == Errc::access_denied;
  return says_all ? error.context : error.message();
}

namespace {

Task keep_outcome(Done part, Result<void>& outcome) {
  outcome = co_await std::move(part);
}

}  // namespace

Done all_of(std::vector<Done> parts) {
  std::vector<Result<void>> outcomes(parts.size());
  std::vector<Task> tasks;
  tasks.reserve(parts.size());
  for (std::size_t at = 0; at < parts.size(); ++at) {
    tasks.push_back(keep_outcome(std::move(parts[at]), outcomes[at]));
  }
  co_await recovery::run_all(std::move(tasks));
  const auto failed = std::ranges::find_if(outcomes, [](const auto& each) { return !each; });
  co_return failed == outcomes.end() ? Result<void>() : *failed;
}

Error named(Error error) {
  const bool is_unreachable = error.code != Errc::unsupported && error.code != Errc::invalid_argument &&
                              error.code != Errc::parse_error && error.code != Errc::query_failed;
  if (error.refusal.empty()) {
    error.refusal = info(error.code == Errc::canceled ? Refusal::busy
                         : is_unreachable             ? Refusal::unreachable
                                                      : Refusal::precondition)
                        .name;
  }
  return error;
}

Operation::Operation(const boost::asio::any_io_executor& executor, Request asked, std::shared_ptr<const Topology> fleet,
                     Options with, Ports from)
    : request(std::move(asked)),
      row(find_operation(request.operation)),
      topology(std::move(fleet)),
      options([&] {
        with.choose_account(request.instance, with);
        return std::move(with);
      }()),
      ports(with_lease(std::move(from), options)),
      terms_(options.write_terms ? options.write_terms : std::make_shared<JournaledTerms>(*this)),
      saved_(executor, Clock::time_point::max()) {}

Operation::Operation(const boost::asio::any_io_executor& executor, Options with, recovery::Journal& journal,
                     std::function<boost::asio::awaitable<bool>()> may_act)
    : Operation(executor, {}, std::make_shared<const Topology>(), std::move(with), {.may_act = std::move(may_act)}) {
  urgency_ = Urgency::recovery;
  recovery_journal_ = &journal;
}

// ---- Servers -------------------------------------------------------------------------------------------------------

Server& Operation::server(const InstanceKey& key) {
  if (const auto known = servers_.find(key); known != servers_.end()) {
    return known->second;
  }
  const auto index = topology->find(key);
  const auto is_so_named = [&](const auto& each) { return each.second.connect_options().source_name() == key; };
  if (const auto named = index ? servers_.end() : std::ranges::find_if(servers_, is_so_named);
      named != servers_.end()) {
    return named->second;
  }
  const auto instance = index ? topology->node(*index).observation->instance : nullptr;
  auto connect = options.connect_options(key);
  if (!connect.expected_identity && instance != nullptr && instance->server_id != 0) {
    connect.expected_identity = identity_of(*instance);
  }
  connect.on_statement = [this, observer = std::move(connect.on_statement)](const InstanceKey& to,
                                                                            const std::string& text) {
    report.statements.push_back({to, text});
    if (observer) {
      observer(to, text);
    }
  };
  auto& added = servers_.try_emplace(key, saved_.get_executor(), std::move(connect), options, urgency_).first->second;
  added.instance = instance;
  return added;
}

std::vector<Server*> Operation::replicas_of(const InstanceKey& master) {
  std::vector<Server*> replicas;
  if (const auto index = topology->find(master)) {
    const auto& node = topology->node(*index);
    for (const auto* list : {&node.replicas, &node.extra_replicas}) {
      for (const auto replica : *list) {
        replicas.push_back(&server(topology->node(replica).key()));
      }
    }
  }
  return replicas;
}

std::vector<Server*> Operation::known_servers() {
  std::vector<Server*> servers;
  for (auto& [key, each] : servers_) {
    servers.push_back(&each);
  }
  return servers;
}

Task Operation::read_all(const std::vector<Server*>& servers) {
  std::vector<Task> tasks;
  for (auto* each : servers) {
    tasks.push_back(try_to_read(*each));
  }
  return recovery::run_all(std::move(tasks));
}

// ---- One change ----------------------------------------------------------------------------------------------------

Result<void> Operation::check_canceled() const {
  if (ports.handle->is_canceled && !ports.handle->is_committed) {
    const auto& reason = ports.handle->abort_reason;
    return make_error(
        Errc::canceled,
        reason.empty() ? "canceled, because the cluster is being recovered or this program is stopping" : reason);
  }
  return {};
}

boost::asio::awaitable<bool> Operation::has_lease() {
  if (!is_left && ports.may_act) {
    const bool allowed = co_await ports.may_act();
    is_left = is_left || !allowed;
  }
  co_return !is_left;
}

Done Operation::check_lease() {
  const bool is_valid = co_await has_lease();
  co_return is_valid ? Result<void>()
                     : Result<void>(make_error(Errc::canceled, "this program may no longer change the cluster"));
}

// A recovery has asked the same rules in its choice.
Done Operation::admit(Server& server, const Changes& changes) {
  for (std::size_t at = 0; row != nullptr && at < changes.size(); ++at) {
    CO_TRY(co_await guard(*this, server, changes[at]));
    note_expected(server, changes[at]);
  }
  co_return Result<void>();
}

void Operation::report_state(const Server& server) const {
  if (ports.on_servers_read && server.is_read()) {
    ports.on_servers_read(std::array{&server.state});
  }
}

Done Operation::send(Server& server, mysql::ServerControl& control, mysql::Change change,
                     std::optional<Clock::time_point> deadline) {
  auto limit = deadline.value_or(Clock::now() + options.statement_timeout);
  if (!deadline && urgency_ == Urgency::planned && may_wait_for_rest(change, server.state)) {
    limit += wait_for_rest;
    step(recovery::Step::apply, Clock::now(), server.key(),
         "is being stopped; this takes a minute if its relay log ends in the middle of a transaction");
  }
  has_changed_ = true;
  server.touched.add(change);
  control.hold_lease([this] { return has_lease(); });
  if (std::holds_alternative<mysql::LockCommits>(change)) {
    const mysql::ReadAhead final_position{.log_position = true, .state = true};
    return apply_despite_lock_waits(server, *server.lock_session(), std::move(change), final_position, limit);
  }
  const mysql::ReadAhead read_back{.log_position = std::exchange(server.reads_back_position, false),
                                   .state = is_in_effect(change, server.state).has_value()};
  if (may_wait_for_applier(server, change)) {
    return change_despite_applier(*this, server, control.apply_and_read(std::move(change), read_back, limit), limit);
  }
  const bool stops_writes =
      std::holds_alternative<mysql::SetWriteAccess>(change) && !server.state.read_only && urgency_ == Urgency::planned;
  return stops_writes ? apply_despite_lock_waits(server, control, std::move(change), read_back, limit)
                      : control.apply_and_read(std::move(change), read_back, limit);
}

// After a lost connection it is sent once more, unless a repetition could have another effect. So is a STOP
// without effect: the failure detector restarts the receivers of a silent source.
Done Operation::change(Server& server, mysql::Change change, Repetition repetition,
                       std::optional<Clock::time_point> deadline) {
  const bool is_repeatable =
      !std::holds_alternative<mysql::LockCommits>(change) && !std::holds_alternative<mysql::ApplyUntil>(change) &&
      !std::holds_alternative<mysql::KillQuery>(change) && !std::holds_alternative<mysql::FlushLogs>(change) &&
      !std::holds_alternative<mysql::CloneFrom>(change);
  auto done = co_await change_once(server, change, repetition, deadline);
  const bool is_disconnected = !done && done.error().code == Errc::connection_lost && is_repeatable;
  const bool is_still_running = !done && done.error().code == Errc::query_failed && done.error().number == 0 &&
                                std::holds_alternative<mysql::StopThreads>(change);
  if ((is_disconnected || is_still_running) && server.is_read() && !server.has_restarted()) {
    done = co_await change_once(server, std::move(change), repetition, deadline);
  }
  co_return done;
}

Done Operation::change_once(Server& server, mysql::Change change, Repetition repetition,
                            std::optional<Clock::time_point> deadline) {
  if (std::holds_alternative<mysql::PersistRole>(change) && terms_->is_guarded(server.key())) {
    co_return Result<void>();
  }
  // Coordinates and credentials of a source cannot be compared.
  const bool is_comparable = repetition == Repetition::again || !std::holds_alternative<mysql::SourceChange>(change);
  const bool is_current = server.is_read() && (repetition == Repetition::again || urgency_ == Urgency::planned);
  if (is_comparable && is_current && is_in_effect(change, server.state) == true) {
    co_return Result<void>();
  }
  report_state(server);
  if (urgency_ == Urgency::planned) {
    co_await cover_relay_log(*this, server, change);
  }
  auto done = Result<void>();
  if (urgency_ == Urgency::planned || std::holds_alternative<mysql::StartThreads>(change)) {
    done = co_await check_relay_log(*this, server, change);
  }
  const auto begun = Clock::now();
  if (done) {
    done = co_await record_in_term(*this, server, change);
  }
  if (done) {
    const auto turn = co_await server.take_turn();
    CO_TRY(turn);
    CO_TRY(check_process(*this, server, change));
    if (urgency_ == Urgency::recovery) {
      CO_TRY(co_await check_journaled(server));
      deadline = deadline ? std::optional(*deadline + (Clock::now() - begun)) : std::nullopt;
    }
    CO_TRY(co_await check_lease());
    done = co_await send(server, **turn, change, deadline);
  }
  const bool is_silent = !done && done.error().code == Errc::timeout && urgency_ == Urgency::recovery;
  if ((!done && !is_outcome_unknown(done.error())) || is_silent || !is_in_effect(change, server.state)) {
    co_return done;
  }
  // After a lost reply this also ends the session that may still be executing the change.
  const auto read = co_await server.read();
  if (!read) {
    co_return done ? read : done;
  }
  report_state(server);
  if (is_in_effect(change, server.state) == true && (done || is_comparable)) {
    note_result(*this, server);
    co_return Result<void>();
  }
  std::string reasons;
  const auto* const start = std::get_if<mysql::StartThreads>(&change);
  const bool is_applier_only = start != nullptr && start->threads == mysql::ReplicationThreads::applier;
  for (const auto& channel : server.state.channels) {
    reasons += channel.last_io_error.empty() || is_applier_only ? "" : ": " + channel.last_io_error;
    reasons += channel.last_sql_error.empty() ? "" : ": " + channel.last_sql_error;
  }
  const auto is_for_server = [&](const auto& statement) { return statement.server == server.key(); };
  const auto last = std::find_if(report.statements.rbegin(), report.statements.rend(), is_for_server);
  const auto sent = last == report.statements.rend() ? "" : " (" + last->text + ")";
  co_return !done ? done
                  : make_error(Errc::query_failed, format("{} accepted a statement that has had no effect{}{}",
                                                          server.key(), sent, reasons));
}

// ---- Phases --------------------------------------------------------------------------------------------------------

Task Operation::change_all(Server& server, Changes changes, std::optional<Clock::time_point> deadline,
                           Result<void>& outcome) {
  for (auto& each : changes) {
    const auto done = co_await change(server, std::move(each), Repetition::first, deadline);
    if (!done) {
      outcome = outcome ? done : outcome;
      break;
    }
  }
}

Done Operation::apply(Phase phase, std::optional<Clock::time_point> deadline) {
  auto outcome = check_canceled();
  std::erase_if(phase, [](const auto& part) { return part.second.empty(); });
  for (std::size_t at = 0; outcome && at < phase.size(); ++at) {
    outcome = co_await admit(*phase[at].first, phase[at].second);
  }
  if (!outcome || phase.empty()) {
    co_return outcome;
  }
  for (const auto& [server, changes] : phase) {
    auto& pending = server->journaled.pending;
    for (const auto& each : changes) {
      const auto back = inverse(each, server->state).value();  // what has none must be committed
      pending.insert(pending.begin(), back.begin(), back.end());
    }
  }
  outcome = co_await save();
  std::vector<Task> tasks;
  for (auto& [server, changes] : phase) {
    if (outcome) {
      tasks.push_back(change_all(*server, std::move(changes), deadline, outcome));
    }
  }
  co_await recovery::run_all(std::move(tasks));
  co_return outcome;
}

Done Operation::apply(Server& server, Changes changes, std::optional<Clock::time_point> deadline) {
  return apply({{&server, std::move(changes)}}, deadline);
}

Done Operation::commit(Server& server, Changes changes) {
  CO_TRY(check_canceled());
  CO_TRY(co_await admit(server, changes));
  auto& pending = server.journaled.pending;
  auto undo = std::exchange(pending, changes);
  ++running_commits_;
  auto done = co_await save();
  for (std::size_t at = 0; done && at < changes.size(); ++at) {
    done = co_await change(server, changes[at], Repetition::first, std::nullopt);
    if (done) {
      pending.erase(pending.begin());
      undo.clear();
      has_committed_ = true;
    }
  }
  --running_commits_;
  if (!done && !is_transient(done.error()) && !is_left) {
    pending = std::move(undo);
  } else if (!done) {
    has_committed_ = true;  // what is pending is finished later
  }
  co_return done;
}

Done Operation::attempt(Server& server, mysql::Change change, std::optional<Clock::time_point> deadline) {
  const Changes one{change};
  CO_TRY(co_await admit(server, one));
  CO_TRY(co_await save());
  co_return co_await this->change(server, std::move(change), Repetition::first, deadline);
}

Done Operation::fence(Server& server) {
  const auto turn = co_await server.take_turn();
  const auto allowed = co_await check_lease();
  if (!allowed || !turn) {
    co_return allowed ? turn.error() : allowed.error();
  }
  has_changed_ = has_committed_ = true;
  (*turn)->hold_lease([this] { return has_lease(); });
  auto connect = server.connect_options();
  const auto fenced = co_await recovery::fence(**turn, std::move(connect));
  co_return fenced ? Result<void>() : Result<void>(fenced.error());
}

// ---- Report --------------------------------------------------------------------------------------------------------

void Operation::step(recovery::Step step, Clock::time_point begun, const InstanceKey& server, std::string message) {
  using std::chrono::duration_cast;
  using std::chrono::microseconds;
  report.steps.push_back({step, server, duration_cast<microseconds>(begun - start_),
                          duration_cast<microseconds>(Clock::now() - begun), std::move(message)});
  ports.handle->steps.push_back(report.steps.back());
}

void Operation::failed(recovery::Step step, Clock::time_point begun, const InstanceKey& server, const Error& error) {
  const auto text = text_of(error);
  const auto name = server.to_string();
  this->step(step, begun, server, text);
  report.steps.back().failed = ports.handle->steps.back().failed = true;
  report.errors.push_back(text.starts_with(name) || !server.is_valid() ? text : name + ": " + text);
}

boost::asio::awaitable<Result<bool>> Operation::run_hooks(HookMoment moment) {
  if (!ports.run_hooks) {
    co_return false;
  }
  co_return co_await ports.run_hooks(moment, report);
}

}  // namespace topology::operations
