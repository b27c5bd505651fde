// Every replica is moved by itself: one that fails keeps no other from a new source.
#include "topology/recovery/intermediate_master_recovery.hpp"

#include <algorithm>
#include <array>
#include <boost/asio/this_coro.hpp>
#include <map>
#include <memory>
#include <utility>

#include "core/pause.hpp"
#include "engine/run_all.hpp"
#include "net/try.hpp"
#include "operations/failover/recovery_context.hpp"
#include "operations/failover/replica_sessions.hpp"
#include "recovery/following.hpp"
#include "safety/rules.hpp"
#include "topology/recovery/journal.hpp"

namespace topology::recovery {

namespace asio = boost::asio;
using std::chrono::steady_clock;

namespace {

using Task = asio::awaitable<void>;

constexpr auto keep_waiting = OnStall::keep_waiting;

// The replicas that an interrupted recovery has moved look like siblings of the failed server by now.
IntermediateMasterFailure without_moved_replicas(IntermediateMasterFailure failure) {
  const auto key_of = [](const Contender& server) { return server.instance->key; };
  std::erase_if(failure.servers, [&](const Contender& server) {
    return std::ranges::count(failure.replicas, key_of(server), key_of) > 0;
  });
  return failure;
}

class IntermediateMasterRecovery {
 public:
  IntermediateMasterRecovery(const asio::any_io_executor& executor, IntermediateMasterFailure failure,
                             RecoveryOptions options, Ports ports);

  asio::awaitable<RecoveryReport> run();

 private:
  // A replica on its way.
  struct Move {
    ReplicaSession* replica = nullptr;
    InstanceKey source;
    TransactionSet needed;  // of the source, before the replica can follow it
    std::vector<InstanceKey> failed_sources{};
  };

  asio::awaitable<bool> claim();
  Task open();
  asio::awaitable<bool> save_evidence();
  asio::awaitable<bool> ask_hooks();
  asio::awaitable<bool> choose_sources();
  [[nodiscard]] NewSource next_source(const Move& move) const;
  bool redirect(Move& move, const std::string& reason);
  Task wait_for_source(ReplicaSession& source, TransactionSet transactions);
  asio::awaitable<Result<BinlogCoordinates>> match(ReplicaSession& replica, InstanceKey source);
  asio::awaitable<Result<BinlogCoordinates>> find_coordinates(Move& move);
  Task move(Move& move, std::vector<Move*>& redirected);
  asio::awaitable<Result<void>> drain(Move& move);
  Task move_together(std::vector<Move*> moves);
  Task move_all();
  [[nodiscard]] ReplicaSession* find_source(const std::optional<InstanceKey>& key) const {
    return servers_.find(key) == nullptr ? replicas_.find(key) : servers_.find(key);
  }
  void sum_up();

  IntermediateMasterFailure failure_;
  RecoveryOptions options_;
  InterruptedRecovery interrupted_;
  RecoveryContext context_;
  RecoveryReport& report_;
  ReplicaSessions replicas_;
  ReplicaSessions servers_;
  std::vector<Move> moves_;
};

IntermediateMasterRecovery::IntermediateMasterRecovery(const asio::any_io_executor& executor,
                                                       IntermediateMasterFailure failure, RecoveryOptions options,
                                                       Ports ports)
    : failure_(without_moved_replicas(std::move(failure))),
      options_(std::move(options)),
      interrupted_(read_journal(failure_.journal)),
      context_(executor, ports, options_),
      report_(context_.report),
      replicas_(executor, std::move(failure_.replicas), failure_.lost, options_, context_),
      servers_(executor, std::move(failure_.servers), failure_.lost, options_, context_) {
  report_.uid = failure_.uid;
  report_.failed = failure_.lost.key;
  replicas_.resume(failure_.journal);
}

asio::awaitable<void> IntermediateMasterRecovery::open() {
  std::vector<Task> tasks;
  tasks.push_back(replicas_.open());
  tasks.push_back(servers_.open());
  co_await run_all(std::move(tasks));
}

asio::awaitable<bool> IntermediateMasterRecovery::claim() {
  using Start = RecoveryContext::Start;
  return context_.claim(failure_.journal.empty() ? Start::anew : Start::resumed, [this] { return open(); });
}

asio::awaitable<bool> IntermediateMasterRecovery::save_evidence() {
  if (replicas_.refuse_interference()) {
    co_return false;
  }
  JournalEntry entry{.step = Step::save_evidence, .instance = failure_.lost.key, .message = failure_.evidence};
  co_return co_await replicas_.save_evidence(std::move(entry));
}

asio::awaitable<bool> IntermediateMasterRecovery::ask_hooks() {
  for (const auto step : {Step::detection_hooks, Step::pre_hooks}) {
    const auto consent = co_await context_.ask_hooks(step);
    if (consent == RecoveryContext::Consent::refused) {
      co_return false;
    }
    if (consent == RecoveryContext::Consent::given_after_a_while) {
      std::vector<Task> tasks;
      tasks.push_back(replicas_.open_after_hooks());
      tasks.push_back(servers_.open());
      co_await run_all(std::move(tasks));
      servers_.renew(options_.renew);
      replicas_.renew(options_.renew);
      replicas_.release_moved([](const ReplicaSession&) { return true; });
      if (!co_await save_evidence()) {
        co_return false;
      }
    }
  }
  co_return co_await context_.is_still_dead();
}

asio::awaitable<bool> IntermediateMasterRecovery::choose_sources() {
  const auto begun = steady_clock::now();
  const auto choices = choose_new_sources(failure_.lost, replicas_.candidates(), servers_.candidates());
  std::string moves;
  for (const auto& replica : replicas_.all()) {
    const auto given = replica->given_source();
    if (find_source(given) != nullptr) {
      moves_.push_back({replica.get(), *given, {}});
      continue;
    }
    const auto& choice = *std::ranges::find(choices, replica->key(), &NewSource::replica);
    if (!choice.source) {
      report_.lost.push_back(replica->key());
      context_.failed(Step::choose, begun, replica->key(), choice.refusal);
      replica->threads.thaw_later();
      continue;
    }
    context_.done(Step::choose, begun, replica->key(), "goes to " + choice.source->to_string());
    moves += (moves.empty() ? "" : ", ") + replica->key().to_string() + " to " + choice.source->to_string();
    moves_.push_back({replica.get(), *choice.source, choice.needed});
  }
  if (moves_.empty()) {
    report_.end = RecoveryEnd::no_successor;
    co_return false;
  }
  JournalEntry entry{.step = Step::repoint, .message = "moving " + (moves.empty() ? "nobody more" : moves)};
  co_return co_await context_.begin(std::move(entry));
}

NewSource IntermediateMasterRecovery::next_source(const Move& move) const {
  auto servers = servers_.candidates();
  std::erase_if(servers, [&move](const Contender& server) {
    return server.instance->key == move.source || std::ranges::count(move.failed_sources, server.instance->key) > 0;
  });
  return choose_new_source(failure_.lost, move.replica->candidate(), servers);
}

// Gives the move the next best source; false when there is none.
bool IntermediateMasterRecovery::redirect(Move& move, const std::string& reason) {
  auto next = next_source(move);
  if (!next.source) {
    return false;
  }
  context_.done(Step::choose, steady_clock::now(), move.replica->key(),
                "goes to " + next.source->to_string() + ", because " + reason);
  move.failed_sources.push_back(std::exchange(move.source, *next.source));
  move.needed = std::move(next.needed);
  return true;
}

// On MariaDB a source turns a replica away that is ahead of what it has applied itself.
asio::awaitable<void> IntermediateMasterRecovery::wait_for_source(ReplicaSession& source, TransactionSet transactions) {
  const auto begun = steady_clock::now();
  const auto running = context_.show_running(Step::apply, source.key(), "applying what its new replicas have");
  const bool is_replaceable = std::ranges::all_of(
      moves_, [&](const Move& each) { return each.source != source.key() || next_source(each).source.has_value(); });
  const auto on_stall = is_replaceable ? OnStall::give_way : keep_waiting;
  const auto applied = co_await source.waits.until_applied(std::move(transactions), on_stall);
  if (!applied && !is_replaceable) {
    context_.failed(Step::apply, begun, source.key(), applied.error().message());
  }
  if (!applied) {
    source.exclude(applied.error().message());
  }
}

// A sibling may not have logged all that the replica has, and no GTIDs tell how long to wait for it.
asio::awaitable<Result<BinlogCoordinates>> IntermediateMasterRecovery::match(ReplicaSession& replica,
                                                                             InstanceKey source) {
  constexpr std::chrono::milliseconds retry_pause{200};
  const auto deadline = steady_clock::now() + options_.statement_timeout;
  for (;;) {
    auto matched = co_await replica.role.match(source);
    if (matched || matched.error().code != Errc::timeout || steady_clock::now() >= deadline) {
      co_return matched;
    }
    co_await pause_for(retry_pause);
  }
}

// By Pseudo-GTID. Changes the move's source to the next best one while there is no match.
asio::awaitable<Result<BinlogCoordinates>> IntermediateMasterRecovery::find_coordinates(Move& move) {
  auto& replica = *move.replica;
  if (!options_.pseudo_gtid.is_marker) {
    co_return make_error(Errc::unsupported, "cannot find its position in the binary log of " + move.source.to_string() +
                                                " without gtid_mode=ON, AutoPseudoGTID or PseudoGTIDPattern");
  }
  if (!replica.is_applying()) {
    co_return make_error(Errc::unsupported, "it is stopped or delayed, and has no GTIDs; move it with relocate");
  }
  CO_TRY(co_await replica.waits.apply_received(keep_waiting));
  for (;;) {
    auto matched = co_await match(replica, move.source);
    if (matched || !redirect(move, matched.error().context)) {
      co_return matched;
    }
  }
}

// An applier that stands still, as under a backup lock, is waited for only if the new source lacks its relay log.
asio::awaitable<Result<void>> IntermediateMasterRecovery::drain(Move& move) {
  auto& replica = *move.replica;
  auto done = co_await replica.waits.apply_received(OnStall::give_way);
  if (done || !replica.is_stalled() || replica.channel() == nullptr) {
    co_return done;
  }
  const auto& source = find_source(move.source)->server();
  const std::array holders{safety::LogHolder{source.state, transactions_of(source)}};
  if (replica.channel()->uses_gtid() &&
      safety::may_delete_relay_log(replica.candidate().state, *replica.channel(), holders).empty()) {
    co_return Result<void>();
  }
  done = co_await replica.waits.apply_received(keep_waiting);
  co_return done;
}

asio::awaitable<void> IntermediateMasterRecovery::move(Move& move, std::vector<Move*>& redirected) {
  const auto begun = steady_clock::now();
  auto& replica = *move.replica;
  const auto running =
      context_.show_running(Step::repoint, replica.key(), "moving it below " + move.source.to_string());
  auto done = find_source(move.source)->is_usable()
                  ? Result<void>()
                  : Result<void>(make_error(Errc::timeout, move.source.to_string() + " has not applied enough"));
  bool has_source_failed = !done;
  std::optional<BinlogCoordinates> coordinates;
  if (done && (lacks_gtids(replica.candidate()) || lacks_gtids(find_source(move.source)->candidate()))) {
    coordinates.emplace();  // a replica that an interrupted recovery has moved keeps its own
    if (!replica.names_source(move.source)) {
      const auto found = co_await find_coordinates(move);
      coordinates = found ? *found : BinlogCoordinates();
      done = found ? done : found.error();
    }
  } else if (done && !replica.names_source(move.source) && replica.is_applying()) {
    done = co_await drain(move);
  }
  bool is_pending = false;  // the server may still carry the move out, which an undo would cut short
  if (done) {
    done = co_await replica.role.follow(move.source, coordinates);
    is_pending = !done && done.error().code == Errc::timeout;
    // Without GTIDs, the change has deleted the relay log that another match may need.
    has_source_failed = !done && !coordinates && replica.is_usable() && replica.names_source(move.source) &&
                        !replica.channel()->last_io_error.empty();
  }
  if (done) {
    replicas_.report_follower(replica, move.source, begun);
    co_return;
  }
  if (has_source_failed && redirect(move, done.error().context)) {
    redirected.push_back(&move);
    co_return;
  }
  report_.lost.push_back(replica.key());
  context_.failed(Step::repoint, begun, replica.key(), done.error().message());
  if (replica.is_changed() && !is_pending) {
    const auto thawed = co_await replica.threads.thaw();
    if (!thawed) {
      context_.failed(Step::thaw, begun, replica.key(), thawed.error().message());
    }
  }
}

asio::awaitable<void> IntermediateMasterRecovery::move_together(std::vector<Move*> moves) {
  while (!moves.empty()) {
    std::map<InstanceKey, TransactionSet> needed;
    for (const auto* each : moves) {
      auto& all = needed[each->source];
      all = all.united(each->needed);
    }
    std::vector<Task> waits;
    for (const auto& [source, transactions] : needed) {
      waits.push_back(wait_for_source(*find_source(source), transactions));
    }
    co_await run_all(std::move(waits));
    std::vector<Task> moving;
    for (auto* each : std::exchange(moves, {})) {
      moving.push_back(move(*each, moves));
    }
    co_await run_all(std::move(moving));
  }
}

// A replica becomes the source of others only after it has been seen to follow its own.
asio::awaitable<void> IntermediateMasterRecovery::move_all() {
  std::vector<Move*> direct;
  std::vector<Move*> regrouped;
  for (auto& each : moves_) {
    (servers_.find(each.source) == nullptr ? regrouped : direct).push_back(&each);
  }
  co_await move_together(std::move(direct));
  for (auto* each : regrouped) {
    if (!find_source(each->source)->role.is_following()) {
      const auto choice = choose_new_source(failure_.lost, each->replica->candidate(), servers_.candidates());
      *each = choice.source ? Move{each->replica, *choice.source, choice.needed} : *each;
    }
  }
  co_await move_together(std::move(regrouped));
}

void IntermediateMasterRecovery::sum_up() {
  std::sort(report_.followers.begin(), report_.followers.end());
  std::sort(report_.lost.begin(), report_.lost.end());
  std::map<InstanceKey, std::size_t> followers;
  for (const auto& move : moves_) {
    if (std::binary_search(report_.followers.begin(), report_.followers.end(), move.replica->key())) {
      ++followers[move.source];
    }
  }
  const auto most = std::max_element(followers.begin(), followers.end(),
                                     [](const auto& left, const auto& right) { return left.second < right.second; });
  if (most != followers.end()) {
    report_.successor = most->first;
  }
  if (report_.end != RecoveryEnd::unfinished) {
    report_.end = report_.lost.empty() ? RecoveryEnd::recovered : RecoveryEnd::failed;
  }
}

asio::awaitable<RecoveryReport> IntermediateMasterRecovery::run() {
  if (!co_await claim()) {
    co_return std::move(report_);
  }
  bool goes_on = co_await save_evidence();
  if (goes_on && !interrupted_.has_begun) {
    goes_on = co_await ask_hooks();
  }
  if (goes_on) {
    goes_on = co_await choose_sources();
  }
  if (goes_on) {
    co_await move_all();
    sum_up();
  } else if (interrupted_.has_begun && report_.end == RecoveryEnd::no_successor) {
    co_await replicas_.thaw();
  }
  if (auto* const successor = find_source(report_.successor); successor != nullptr && successor->is_usable()) {
    const auto position = co_await successor->role.log_position();
    report_.successor_coordinates = position.empty() ? "" : position.to_string();
  }
  co_await context_.finish();
  co_return std::move(report_);
}

}  // namespace

asio::awaitable<RecoveryReport> recover_intermediate_master(IntermediateMasterFailure failure, RecoveryOptions options,
                                                            Ports ports) {
  const auto executor = co_await asio::this_coro::executor;
  IntermediateMasterRecovery recovery(executor, std::move(failure), std::move(options), ports);
  co_return co_await recovery.run();
}

}  // namespace topology::recovery
