// Drains one cluster at a time: moves the replicas away, moves the master role, checks again, and records the servers
// as drained.
#include <algorithm>
#include <boost/asio/this_coro.hpp>

#include "net/try.hpp"
#include "policy/absent_members.hpp"
#include "policy/drain_plan.hpp"
#include "policy/intent.hpp"
#include "policy/lost_downtime.hpp"
#include "policy/members.hpp"
#include "policy/site_pairs.hpp"
#include "policy/stream_replica.hpp"
#include "supervisor/operations/drains.hpp"
#include "supervisor/state/record_keeper.hpp"

namespace topology::supervisor {

namespace asio = boost::asio;
using namespace std::chrono_literals;
using operations::refusal;

namespace {

// Statement-based replication keeps a client's temporary tables in the applier, and a restart drops them (MySQL
// Reference Manual, "Replication and Temporary Tables").
asio::awaitable<Result<std::string>> find_temporary_tables(DrainRun& run, const std::set<InstanceKey>& servers) {
  const std::string question =
      "SHOW GLOBAL STATUS WHERE Variable_name IN ('Slave_open_temp_tables', 'Replica_open_temp_tables') AND Value <> "
      "'0'";
  const auto executor = co_await asio::this_coro::executor;
  operations::Operation reader(executor, {}, run.view.topology, run.drains.context.policy.operations, {});
  for (const auto& key : servers) {
    if (const auto* const node = run.find(key); node == nullptr || !node->observation->check.last_check_valid) {
      continue;
    }
    const auto rows = co_await reader.server(key).ask(&mysql::ServerControl::select, question, question);
    if (!rows || !rows->empty()) {
      co_return rows ? format(
                           "the applier of {} has temporary tables open, so a restart would break its replication; "
                           "wait until the client has dropped them",
                           key)
                     : rows.error().message();
    }
  }
  co_return std::string();
}

class ClusterDrain {
 public:
  using Done = DrainRun::Done;

  ClusterDrain(DrainRun& run, std::vector<InstanceKey> members, std::set<InstanceKey> leaving)
      : run_(run), members_(std::move(members)), leaving_(std::move(leaving)) {}

  // Changes nothing.
  Done check() {
    CO_TRY(co_await read());
    for (std::size_t at = 0; at < plan_.objections.size(); ++at) {
      CO_TRY(enforce(plan_.objections[at]));
    }
    for (std::size_t at = 0; at < plan_.moves.size(); ++at) {
      auto move = operations::relocate(plan_.moves[at].first, plan_.moves[at].second);
      const auto report = co_await run_.rehearse(std::move(move));
      CO_TRY(outcome_of(report));
    }
    if (!plan_.candidates.empty() && plan_.moves.empty()) {
      CO_TRY(co_await choose_successor());
    }
    if (retires()) {
      co_return Result<void>();
    }
    const DrainRun::Obstacle tables = [this] { return find_temporary_tables(run_, leaving_); };
    const auto deadline = operations::Clock::now() + (run_.options.dry_run || allows(Refusal::blockers) ? 0s : 10s);
    const auto open = co_await run_.await(tables, deadline);
    co_return !open ? open.error() : open->empty() ? Result<void>() : enforce({Refusal::blockers, *open});
  }

  Done carry_out() {
    CO_TRY(co_await move_replicas());
    if (!plan_.candidates.empty()) {
      CO_TRY(co_await take_over());
    }
    if (!run_.options.dry_run && (retires() || !run_.options.force)) {
      const DrainRun::Obstacle blocker = [this] { return find_obstacle(); };
      CO_TRY_ASSIGN(const auto left, co_await run_.await(blocker, operations::Clock::now() + 10s));
      if (!left.empty()) {
        co_return refusal("{}", left);
      }
    }
    for (const auto& key : leaving_) {
      CO_TRY(co_await record(key));
    }
    if (!run_.options.dry_run && run_.drains.context.policy.chooses_stream_replica) {
      const DrainRun::Obstacle readers = [this] { return find_readers(); };
      const auto deadline = operations::Clock::now() + 15s;
      const auto left = co_await run_.await(readers, deadline);
      run_.report.warnings.insert(run_.report.warnings.end(), left && !left->empty() ? 1 : 0, left ? *left : "");
    }
    if (const auto* const home = run_.drains.context.keeper->record_of(*leaving_.begin());
        run_.options.dry_run && home != nullptr && leaving_.contains(home->second.stream.replica) &&
        can_move_stream(home->second, run_.view)) {
      run_.report.warnings.push_back(
          format("the stream would move from {}, which ends the sessions of its readers; they need GTIDs to continue",
                 home->second.stream.replica));
    }
    warn_of_guests();
    if (plan_.lower_wait_count) {
      run_.report.warnings.push_back(
          format("semi-sync is lowered until {}, so a failure of the master may lose commits",
                 retires() ? "a replica is added" : "undrain"));
      CO_TRY(co_await run_.set_wait_count(*plan_.master, *plan_.lower_wait_count));
    }
    co_return Result<void>();
  }

 private:
  static Result<void> outcome_of(const operations::Report& report) {
    return report.end == operations::End::done
               ? Result<void>()
               : Error{.code = Errc::unsupported, .context = report.message, .refusal = report.error.refusal};
  }

  // A guest is never moved.
  void warn_of_guests() {
    const auto& context = run_.drains.context;
    const auto* const home = context.keeper->record_of(*leaving_.begin());
    for (const auto& guest :
         home == nullptr ? std::vector<GuestStatus>() : guests_with_standby(home->first, run_.view)) {
      if (leaving_.contains(context.discovery.resolved(guest.source))) {
        run_.report.warnings.push_back(format("the {} {} replicates from {}, and falls behind while that is stopped",
                                              guest.is_standby ? "standby" : "guest", guest.key, guest.source));
      }
    }
  }

  [[nodiscard]] bool retires() const { return run_.request.kind == DrainRequest::Kind::retire; }

  // No undrain would end the harm of a retirement.
  [[nodiscard]] bool allows(Refusal name) const {
    return !retires() && (run_.options.force || Overrides{.allow = run_.options.allow}.allows(name));
  }

  Result<void> enforce(const safety::Objection& objection) {
    if (retires()) {
      return refusal(
          Refusal::precondition, "{}{}", objection.reason,
          objection.refusal == Refusal::semi_sync ? "; to let it commit alone, use disable-semi-sync-master" : "");
    }
    if (!allows(objection.refusal)) {
      return Error{.code = Errc::unsupported,
                   .context = objection.reason + "; --force drains it regardless",
                   .refusal = info(objection.refusal).name};
    }
    run_.report.warnings.push_back(
        format("overridden by --{}: {}", run_.options.force ? "force" : "allow", objection.reason));
    return {};
  }

  // A master that may write alone would otherwise stop its commits for WriteAloneAfterSeconds first.
  [[nodiscard]] FewerReplicas fewer_replicas_in(const Cluster& cluster) const {
    const auto& policy = run_.drains.context.policy;
    const bool is_accepted = rules_of(policy.durability(cluster)).accepts_loss() ||
                             intent_of(cluster, run_.view, policy).write_alone_after > 0s;
    return is_accepted ? FewerReplicas::accepted : FewerReplicas::refused;
  }

  Done read() {
    co_await run_.probe(members_);
    const auto is_unknown = [this](const InstanceKey& key) { return run_.find(key) == nullptr; };
    if (std::ranges::any_of(leaving_, is_unknown)) {
      co_return refusal("a server has been forgotten");
    }
    const auto& cluster = run_.view.topology->cluster_of(*run_.find(*leaving_.begin()));
    plan_ = retires() && is_remnant(cluster, run_.view)
                ? DrainPlan()
                : plan_drain(cluster, leaving_, run_.view, fewer_replicas_in(cluster));
    co_return retires() && !plan_.candidates.empty() ? refusal("{} has become the master", *plan_.master)
                                                     : Result<void>();
  }

  asio::awaitable<Result<std::string>> find_readers() {
    const auto& context = run_.drains.context;
    const auto* const recorded = context.keeper->record_of(*leaving_.begin());
    const auto stream = recorded == nullptr ? Stream() : recorded->second.stream;
    const bool will_move = leaving_.contains(stream.replica) && can_move_stream(recorded->second, context.view());
    co_return will_move || leaving_.contains(stream.former)
        ? format("the readers of the binary log have not left {}", will_move ? stream.replica : stream.former)
        : "";
  }

  asio::awaitable<Result<std::string>> find_obstacle() {
    CO_TRY(co_await read());
    const auto objection =
        std::ranges::find_if(plan_.objections, [this](const auto& each) { return !allows(each.refusal); });
    co_return !plan_.candidates.empty() ? format("{} is the master", *plan_.master)
    : !plan_.moves.empty()              ? format("{} still replicates from a drained server", plan_.moves.front().first)
    : objection == plan_.objections.end() ? ""
                                          : objection->reason;
  }

  Done move_replicas() {
    CO_TRY(co_await read());
    for (std::size_t at = 0; at < plan_.moves.size(); ++at) {
      auto move = operations::relocate(plan_.moves[at].first, plan_.moves[at].second);
      auto step = format("move {} below {}", move.instance, *move.destination);
      CO_TRY(co_await run_.operate(std::move(step), std::move(move)));
    }
    if (!plan_.moves.empty()) {
      CO_TRY(co_await read());
    }
    co_return Result<void>();
  }

  Done choose_successor() {
    auto takeover = operations::takeover(*plan_.master);
    takeover.selects = [this](const InstanceKey& key) { return std::ranges::count(plan_.candidates, key) > 0; };
    const auto report = co_await run_.rehearse(std::move(takeover));
    const auto done = outcome_of(report);
    successor_ = done ? report.successor : std::nullopt;
    if (run_.options.dry_run) {
      std::ranges::copy(report.warnings, std::back_inserter(run_.report.warnings));
    }
    co_return done ? done
                   : operations::explained(done.error(), "no replica that stays can take over from {}", *plan_.master);
  }

  Done take_over() {
    auto done = Result<void>();
    if (!successor_ && !run_.options.dry_run) {  // the moves had to come first
      done = co_await choose_successor();
    }
    auto takeover = operations::takeover(*plan_.master, successor_.value_or(plan_.candidates.front()));
    auto step = format("make {} the master in place of {}", *takeover.destination, takeover.instance);
    plan_.master = takeover.destination;
    CO_TRY(done);
    CO_TRY(co_await run_.operate(std::move(step), std::move(takeover)));
    if (!run_.options.dry_run) {
      CO_TRY(co_await move_replicas());  // those that the takeover has left behind
    }
    co_return Result<void>();
  }

  // A repeated drain keeps the state from before the first one.
  Done record(InstanceKey key) {
    const auto length = run_.options.duration;
    const auto shown = length % 1h == 0s     ? format("{}h", length / 1h)
                       : length % 1min == 0s ? format("{}m", length / 1min)
                                             : format("{}s", length / 1s);
    if ((run_.view.note_on(key).lost && operators_downtime(run_.view, key) == nullptr) ||
        !run_.begin(format("downtime {} for {}", key, shown))) {
      co_return Result<void>();
    }
    const auto& server = *run_.find(key)->instance();
    const auto* const channel =
        run_.find(key)->observation->check.last_check_valid ? server.primary_channel() : nullptr;
    auto state = drain_of(key, run_.view)
                     .value_or(DrainedState{.was_writable = !server.read_only,
                                            .was_stopped = channel != nullptr && !(is_started(channel->sql_thread) &&
                                                                                   is_started(channel->io_thread)),
                                            .was_semi_sync_replica = server.semi_sync.replica_enabled});
    state.master_wait_count = std::max(state.master_wait_count, plan_.lower_wait_count ? plan_.wait_count : 0);
    const std::function<void(MemberNote&)> keep = [state](MemberNote& note) { note.drain = state; };
    CO_TRY(co_await run_.drains.context.keeper->amend(key, keep));
    Command begin = BeginDowntime{{key, run_.options.owner, drain_reason(state), stored_now(), stored_now() + length}};
    co_return co_await run_.store(std::move(begin));
  }

  DrainRun& run_;
  std::vector<InstanceKey> members_;
  std::set<InstanceKey> leaving_;
  DrainPlan plan_;
  std::optional<InstanceKey> successor_;
};

asio::awaitable<Result<std::string>> find_other_drain(const Drains& drains, const std::vector<InstanceKey>& members) {
  const auto taken = std::ranges::find_first_of(members, drains.reserved);
  co_return taken == members.end() ? "" : format("another drain is running in the cluster of {}", *taken);
}

}  // namespace

DrainRun::Done drain_servers(DrainRun& run) {
  std::map<ClusterIndex, std::set<InstanceKey>> leaving;
  for (const auto& key : run.report.servers) {
    leaving[run.find(key)->cluster].insert(key);
  }
  std::list<ClusterDrain> clusters;
  std::vector<InstanceKey> all_members;
  for (const auto& [cluster, servers] : leaving) {
    std::vector<InstanceKey> members;
    for (const auto index : run.view.topology->cluster(cluster).members) {
      all_members.push_back(members.emplace_back(run.view.topology->node(index).key()));
    }
    clusters.emplace_back(run, std::move(members), servers);
  }
  // Otherwise two drains could each count on the other's server.
  const DrainRun::Obstacle other = [&] { return find_other_drain(run.drains, all_members); };
  const auto deadline = operations::Clock::now() + 30s;
  const auto busy = co_await run.await(other, deadline);
  if (!busy || !busy->empty()) {
    co_return busy ? refusal(Refusal::busy, "{}", *busy) : busy.error();
  }
  run.reserve(all_members);
  for (auto& each : clusters) {
    CO_TRY(co_await each.check());
  }
  for (auto& each : clusters) {
    CO_TRY(co_await each.carry_out());
  }
  co_return Result<void>();
}

}  // namespace topology::supervisor
