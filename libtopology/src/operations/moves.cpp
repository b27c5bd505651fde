// The methods and their reasons: docs/reference/operations.md.
#include "operations/moves.hpp"

#include <set>

#include "core/pause.hpp"
#include "engine/run_all.hpp"
#include "engine/waits.hpp"
#include "net/try.hpp"
#include "operations/accounts.hpp"
#include "operations/checks.hpp"

namespace topology::operations {

namespace {

using mysql::ReplicationThreads;
using Task = boost::asio::awaitable<void>;

enum class Method { gtid, same_coordinates, via_sibling, via_master, pseudo_gtid };

std::string_view reason_for(Method method) {
  switch (method) {
    case Method::gtid:
      return "by GTID";
    case Method::same_coordinates:
      return "at the same coordinates";
    case Method::via_sibling:
      return "by file and position, as both have the same master";
    case Method::via_master:
      return "by file and position, as its master replicates from there";
    case Method::pseudo_gtid:
      return "by Pseudo-GTID";
  }
  return "";
}

class Mover {
 public:
  Mover(Operation& operation, Server& target) : operation_(operation), target_(target) {}
  Done run(std::vector<Server*> replicas, Server* master);

 private:
  struct Move {
    Server* replica = nullptr;
    ReplicationChannel channel{};  // before the move
    Method method = Method::gtid;
    Result<void> outcome{};
    std::optional<Sample> sample{};
  };

  [[nodiscard]] Result<void> check_cycle(const Server& replica);
  Done plan(Move& move, Server* master);
  Done check_logins();
  boost::asio::awaitable<Result<Method>> choose_method(const Move& move);
  Task sample_for(Method method);
  Done by_position(Move& move);
  Done by_pseudo_gtid(Move& move);
  Task finish(Move& move);
  Task work();
  Result<void> report_moves();

  [[nodiscard]] Clock::time_point catch_up_deadline() const {
    return Clock::now() + operation_.options.catch_up_timeout;
  }

  Operation& operation_;
  Server& target_;
  std::vector<Move> moves_;
  std::size_t next_ = 0;
};

// By what has been read of the servers above the target, else by the topology.
// A stopped channel counts too, because anybody may start it.
Result<void> Mover::check_cycle(const Server& replica) {
  std::vector<const Server*> above{&target_};
  std::string remedy;
  for (std::size_t at = 0; at < above.size(); ++at) {
    const auto& server = *above[at];
    for (const auto& channel :
         server.is_read() || server.instance == nullptr ? server.state.channels : server.instance->channels) {
      const auto* const source = &operation_.source_of(channel);
      if (std::ranges::count(above, source) == 0) {
        above.push_back(source);
      }
      if (source == &replica && !is_started(channel.io_thread) && server.instance != nullptr &&
          !server.instance->read_only) {
        remedy = format("; if the stopped channel of {} is not needed, use reset-replica there", server.key());
      }
    }
  }
  return std::ranges::count(above, &replica) == 0
             ? Result<void>()
             : refusal(Refusal::cycle, "{} is a descendant of {}: the move would form a cycle{}", target_.key(),
                       replica.key(), remedy);
}

boost::asio::awaitable<Result<Method>> Mover::choose_method(const Move& move) {
  const auto wanted = operation_.row->variant;
  const bool by_gtid = move.channel.uses_gtid() && can_use_gtid(target_);
  const bool has_markers = static_cast<bool>(operation_.options.pseudo_gtid.is_marker);
  auto& master = operation_.source_of(move.channel);
  if (wanted == Variant::pseudo_gtid) {
    co_return has_markers ? Result<Method>(Method::pseudo_gtid)
                          : Result<Method>(refusal("neither AutoPseudoGTID nor PseudoGTIDPattern is set"));
  }
  if (by_gtid && wanted != Variant::position) {
    co_return Method::gtid;
  }
  if (wanted == Variant::gtid) {
    co_return refusal("it does not replicate by GTID, or {} does not support that", target_.key());
  }
  if (&master == &target_ || operation_.row->kind == Kind::repoint || operation_.row->kind == Kind::repoint_replicas) {
    co_return by_gtid ? Method::gtid : Method::same_coordinates;
  }
  if (!master.is_read()) {
    [[maybe_unused]] const auto read = co_await master.read();
  }
  // In a ring a writable server logs its own transactions before its source does, so its sample would not match.
  const bool feeds_master = master.is_read() && channel_from(operation_, master, target_) != nullptr;
  const bool is_sibling =
      channel_from(operation_, target_, master) != nullptr && (by_gtid || !feeds_master || target_.state.read_only);
  const bool is_above = feeds_master && (by_gtid || master.state.read_only || check_cycle(master).has_value());
  const bool may_match = has_markers && wanted != Variant::position;
  // Without their master, siblings cannot be brought to the same position.
  if (is_above || (is_sibling && (master.is_read() || !may_match))) {
    co_return by_gtid ? Method::gtid : is_above ? Method::via_master : Method::via_sibling;
  }
  if (may_match) {
    co_return Method::pseudo_gtid;
  }
  if (feeds_master) {
    co_return refusal("that and its master are both writable co-masters; make one of them read-only first");
  }
  co_return refusal("that is neither a sibling nor its master's master{}",
                    wanted == Variant::position
                        ? "; use relocate"
                        : ", and without GTID or Pseudo-GTID the move is too complex; do it in single steps");
}

Done Mover::plan(Move& move, Server* master) {
  auto& replica = *move.replica;
  if (!replica.is_read()) {
    CO_TRY(co_await replica.read());
  }
  const auto* from_master = master == nullptr ? nullptr : channel_from(operation_, replica, *master);
  if (master != nullptr && from_master == nullptr) {
    co_return refusal("{} no longer replicates from {}", replica.key(), master->key());
  }
  CO_TRY_ASSIGN(const auto channel,
                from_master != nullptr ? Result<ReplicationChannel>(*from_master) : channel_of(operation_, replica));
  move.channel = channel;
  const auto method = co_await choose_method(move);
  move.method = method ? *method : Method::same_coordinates;
  SourceUse use{.channel = move.channel.name, .by_gtid = move.method == Method::gtid};
  const auto allowed = co_await check_move(operation_, replica, target_, std::move(use));
  co_return !allowed || method ? allowed
                               : explained(method.error(), "{} cannot be moved below {}", replica.key(), target_.key());
}

// One login serves all replicas that have the same account.
Done Mover::check_logins() {
  auto done = Result<void>();
  std::set<std::string> users;
  for (const auto& move : moves_) {
    co_await predict_login(operation_, *move.replica, move.channel, target_);
    if (done && move.outcome && move.channel.io_thread == ThreadState::running &&
        users.insert(move.channel.user).second) {
      done = co_await check_login(operation_, move.channel, target_);
    }
  }
  co_return done;
}

// One sample serves all replicas, which are stopped first so that none of them is beyond it.
Task Mover::sample_for(Method method) {
  std::map<Server*, std::vector<Move*>> by_server;
  for (auto& move : moves_) {
    if (move.outcome && move.method == method) {
      Changes stop{mysql::StopThreads{move.channel.name, ReplicationThreads::applier}};
      move.outcome = co_await operation_.apply(*move.replica, std::move(stop));
      by_server[&operation_.source_of(move.channel)].push_back(&move);
    }
  }
  for (const auto& [master, moves] : by_server) {
    auto& sampled = method == Method::via_sibling ? target_ : *master;
    const auto channel = channel_from(operation_, sampled, method == Method::via_sibling ? *master : target_)->name;
    for (auto* move : moves) {
      if (move->outcome && method == Method::via_sibling) {
        Target reached(channel, move->replica->state.channel(move->channel.name)->exec_coordinates);
        move->outcome = co_await wait_until_applied(operation_, target_, std::move(reached), catch_up_deadline());
      }
    }
    const auto sample = co_await take_sample(operation_, sampled, channel);
    for (auto* move : moves) {
      move->sample = sample ? std::optional(*sample) : std::nullopt;
      move->outcome = !move->outcome || sample ? move->outcome : sample.error();
    }
  }
}

Done Mover::by_position(Move& move) {
  auto& replica = *move.replica;
  const auto& name = move.channel.name;
  const bool is_sibling = move.method == Method::via_sibling;
  const auto until = is_sibling ? move.sample->applied : move.sample->logged;
  if (replica.state.channel(name)->exec_coordinates < until) {
    if (!is_started(move.channel.sql_thread)) {
      co_return refusal("{} must apply up to {} before it is moved, and its SQL thread is stopped", replica.key(),
                        until);
    }
    Changes apply{mysql::ApplyUntil{name, until}};
    CO_TRY(co_await operation_.apply(replica, std::move(apply)));
    // The applier stops only at the next event, which may not come.
    const std::function<bool(const ServerState&)> has_ended = [&](const ServerState& state) {
      const auto* now = state.channel(name);
      return now == nullptr || now->exec_coordinates >= until || now->last_sql_errno != 0 ||
             (now->read_coordinates < until && now->io_thread != ThreadState::running);
    };
    const auto ended =
        co_await await_state(operation_, replica, has_ended, catch_up_deadline() + move.channel.sql_delay);
    CO_TRY(ended);
    CO_TRY(co_await replica.read());
  }
  Changes stop{mysql::StopThreads{name}};
  CO_TRY(co_await operation_.apply(replica, std::move(stop)));

  const auto at = replica.state.channel(name)->exec_coordinates;
  if (at != until) {
    co_return refusal("{} stands at {} instead of {}", replica.key(), at, until);
  }
  auto change = source_change(operation_, name, target_, is_sibling ? move.sample->logged : move.sample->applied);
  co_return co_await switch_source(operation_, replica, std::move(change), move.channel);
}

Done Mover::by_pseudo_gtid(Move& move) {
  using namespace std::chrono_literals;
  auto& replica = *move.replica;
  const auto& name = move.channel.name;
  const auto& settings = operation_.options.pseudo_gtid;
  if (move.channel.io_thread != ThreadState::running && is_started(move.channel.sql_thread) &&
      move.channel.sql_delay == 0s) {
    CO_TRY(co_await drain_relay_log(operation_, replica, name));
  }
  Changes stop{mysql::StopThreads{name}};
  CO_TRY(co_await operation_.apply(replica, std::move(stop)));
  const auto logged = co_await replica.ask(&mysql::ServerControl::read_log_position);
  CO_TRY(logged);
  auto turn = co_await replica.take_turn();
  CO_TRY(turn);
  const bool logs_updates = replica.state.log_bin && replica.state.log_replica_updates;
  recovery::LogEnd end{logs_updates ? *logged : replica.state.channel(name)->relay_coordinates, name,
                       replica.state.server_id};
  const auto marker = co_await recovery::find_last_marker(**turn, std::move(end), settings);
  turn->reset();
  if (!marker) {
    co_return marker.error();
  }
  for (const auto deadline = catch_up_deadline();;) {
    auto target_turn = co_await target_.take_turn();
    if (!target_turn) {
      co_return target_turn.error();
    }
    const auto match = co_await recovery::match_marker(**target_turn, *marker, settings);
    target_turn->reset();
    if (match) {
      auto change = source_change(operation_, name, target_, *match);
      co_return co_await switch_source(operation_, replica, std::move(change), move.channel);
    }
    const bool may_catch_up = std::ranges::any_of(target_.state.channels, &ReplicationChannel::is_replicating);
    if (match.error().code != Errc::timeout || !may_catch_up || Clock::now() >= deadline ||
        !operation_.check_canceled()) {
      co_return refusal("{} cannot be matched: {}", replica.key(), match.error().context);
    }
    co_await pause_for(100ms);
  }
}

Task Mover::finish(Move& move) {
  const auto begun = Clock::now();
  auto& replica = *move.replica;
  if (move.outcome && move.method == Method::gtid) {
    move.outcome = co_await move_by_gtid(operation_, replica, move.channel, target_);
  } else if (move.outcome && move.method == Method::pseudo_gtid) {
    move.outcome = co_await by_pseudo_gtid(move);
  } else if (move.outcome && move.sample) {
    move.outcome = co_await by_position(move);
  } else if (move.outcome) {
    Changes stop{mysql::StopThreads{move.channel.name}};
    move.outcome = co_await operation_.apply(replica, std::move(stop));
    if (move.outcome) {
      auto change = source_change(operation_, move.channel.name, target_,
                                  replica.state.channel(move.channel.name)->exec_coordinates);
      move.outcome = co_await switch_source(operation_, replica, std::move(change), move.channel);
    }
  }
  if (move.outcome) {
    operation_.keep(replica);
    operation_.step(recovery::Step::repoint, begun, replica.key(),
                    format("is below {}, {}", target_.key(), reason_for(move.method)));
  } else {
    [[maybe_unused]] const auto undone = co_await operation_.settle(replica);  // tried again at the operation's end
  }
}

Task Mover::work() {
  while (next_ < moves_.size()) {
    auto& move = moves_[next_++];
    co_await finish(move);
  }
}

Done Mover::run(std::vector<Server*> replicas, Server* master) {
  std::erase(replicas, &target_);
  std::vector<Server*> unread;
  std::ranges::copy_if(replicas, std::back_inserter(unread), [](const Server* each) { return !each->is_read(); });
  co_await operation_.read_all(unread);
  CO_TRY(co_await target_.read());

  for (auto* replica : replicas) {
    CO_TRY(check_cycle(*replica));
    auto& move = moves_.emplace_back(Move{replica});
    move.outcome = co_await plan(move, master);
  }
  CO_TRY(co_await check_logins());
  co_await sample_for(Method::via_sibling);
  co_await sample_for(Method::via_master);
  std::vector<Task> workers;
  while (workers.size() < std::min(moves_.size(), std::max<std::size_t>(operation_.options.max_parallel_moves, 1))) {
    workers.push_back(work());
  }
  co_await recovery::run_all(std::move(workers));
  co_return report_moves();
}

Result<void> Mover::report_moves() {
  auto& report = operation_.report;
  std::vector<std::string> errors;
  for (const auto& move : moves_) {
    const auto& key = move.replica->key();
    if (move.outcome) {
      report.replicas.push_back({key, target_.key(), std::string(reason_for(move.method))});
    } else {
      errors.push_back(text_of(move.outcome.error()));
      report.replicas.push_back({key, operation_.options.resolve(move.channel.source), "", errors.back()});
    }
    if (move.outcome && !move.replica->state.channel(move.channel.name)->is_replicating()) {
      report.warnings.push_back(format("the replication of {} was stopped and stays so; start-replica starts it", key));
    }
  }
  if (!errors.empty() && errors.size() == moves_.size()) {
    auto error = refusal("{}", join(errors, "; "));
    error.refusal = named(moves_.front().outcome.error()).refusal;
    return error;
  }
  std::ranges::move(errors, std::back_inserter(report.errors));
  return {};
}

}  // namespace

boost::asio::awaitable<Result<Sample>> take_sample(Operation& operation, Server& server, std::string channel) {
  Changes stop{mysql::StopThreads{channel, ReplicationThreads::applier}};
  auto done = co_await server.read();
  if (done) {
    done = co_await operation.apply(server, std::move(stop));
  }
  const auto* stopped = server.state.channel(channel);
  Sample sample{stopped == nullptr ? BinlogCoordinates() : stopped->exec_coordinates, {}};
  const auto logged = co_await server.ask(&mysql::ServerControl::read_log_position);
  const auto restarted = co_await operation.settle(server);
  if (!done || !logged || !restarted) {
    co_return !done ? done.error() : !logged ? logged.error() : restarted.error();
  }
  sample.logged = *logged;
  co_return sample;
}

Done check_move(Operation& operation, Server& replica, Server& target, SourceUse use) {
  auto done = Result<void>();
  if (const auto maintenance = operation.options.maintenance(replica.key()); !maintenance.empty()) {
    done = operation.refuse(Refusal::maintenance, "it is in maintenance by {}", maintenance);
  }
  if (done) {
    done = co_await check_source(operation, replica, target, use);
  }
  if (done && channel_from(operation, replica, target) == nullptr) {
    done = co_await check_departure(operation, replica, use.channel);
  }
  co_return explained(done, "{} cannot be moved below {}", replica.key(), target.key());
}

Done move_below(Operation& operation, std::vector<Server*> replicas, Server& target, Server* master) {
  Mover mover(operation, target);
  co_return co_await mover.run(std::move(replicas), master);
}

}  // namespace topology::operations
