// Takes servers out of their cluster for good: drain, stop, wait until no failover needs them, detach, forget.
#include <algorithm>

#include "core/error_numbers.hpp"
#include "net/try.hpp"
#include "operations/rejoin/comparison.hpp"
#include "policy/data_doubts.hpp"
#include "policy/drain_plan.hpp"
#include "policy/members.hpp"
#include "recovery/assessment.hpp"
#include "recovery/transactions.hpp"
#include "supervisor/fence/evidence.hpp"
#include "supervisor/operations/drains.hpp"
#include "supervisor/state/job_list.hpp"
#include "supervisor/state/record_keeper.hpp"
#include "supervisor/state/restart_guard.hpp"
#include "topology/detail/replication_links.hpp"

namespace topology::supervisor {

namespace asio = boost::asio;
using namespace std::chrono_literals;
using operations::refusal;

namespace {

// An idle source lists a departed replica until its second heartbeat fails, which takes a minute by default.
constexpr std::chrono::seconds stale_session_time = 90s;

// The master of the cluster that the server belongs to, or has dropped out of.
const Node& master_of_member(const Node& server, const FleetView& view, const ClusterRecords& records) {
  const auto& topology = *view.topology;
  const auto* top = &topology.node(topology.cluster_of(server).root);
  const auto& note = view.note_on(top->key());
  const auto record = std::ranges::find_if(records, [&](const auto& each) {
    return each.second.members.size() > 1 && std::ranges::binary_search(each.second.members, server.key());
  });
  const auto* const recorded = view.find(note.deposed              ? note.deposed->successor
                                         : record != records.end() ? record->second.last_writer()
                                                                   : top->key());
  const bool has_own = !note.deposed && serving_master(topology, topology.cluster_of(server)) != nullptr;
  const auto& cluster = topology.cluster_of(has_own || recorded == nullptr ? server : *recorded);
  return topology.node(topology.writable_master(cluster).value_or(cluster.root));
}

class ServerRetirement {
 public:
  using Done = DrainRun::Done;

  ServerRetirement(DrainRun& run, InstanceKey key) : run_(run), context_(run.drains.context), key_(std::move(key)) {}

  // Changes nothing.
  Done check() {
    CO_TRY(co_await read());
    CO_TRY(check_role());
    CO_TRY(check_replicas());
    if (answers() && !run_.options.accept_data_loss) {
      CO_TRY(co_await check_transactions());
    }
    const auto resets = on_each_channel("reset-replica");
    for (std::size_t at = 0; at < resets.size(); ++at) {
      const auto report = co_await run_.rehearse(resets[at]);
      // The drain judges semi-sync, and may lower it first.
      if (report.end != operations::End::done && report.error.refusal != info(Refusal::semi_sync).name) {
        co_return Error{.code = Errc::unsupported, .context = report.message, .refusal = report.error.refusal};
      }
    }
    co_return Result<void>();
  }

  // Until the write term has let it go, a failover may need its relay log.
  Done detach() {
    CO_TRY(co_await check());
    if (answers() && !server().instance()->read_only) {
      auto step = format("make {} read-only", key_);
      auto request = operations::set_read_only(key_);
      CO_TRY(co_await run_.operate(std::move(step), std::move(request)));
    }
    CO_TRY(co_await change_channels("stop-replica", "stop the replication of"));
    if (!run_.options.dry_run) {
      const DrainRun::Obstacle obstacle = [this] { return find_obstacle(); };
      const auto deadline = operations::Clock::now() + std::min(run_.options.timeout, stale_session_time);
      const auto left = co_await run_.await(obstacle, deadline);
      CO_TRY(!left           ? left.error()
             : left->empty() ? Result<void>()
                             : refusal("{}; repeat the command, or use undrain", *left));
    }
    co_return co_await change_channels("reset-replica", "remove the source of");
  }

  // A server that was not detached must be found as soon as it replicates again.
  Done forget() {
    if (!answers()) {
      run_.report.warnings.push_back(
          format("{} does not answer, so it is neither detached nor fenced; make sure that it stays down", key_));
    }
    if (!run_.begin(format("forget {}", key_))) {
      co_return Result<void>();
    }
    if (answers()) {
      CO_TRY(co_await end_restart_guard(context_, key_));
    }
    context_.discovery.forget_for(key_, answers() ? stale_session_time : 0s);
    context_.keeper->notes().erase(key_);
    Command end = EndDowntime{key_};
    co_return co_await run_.store(std::move(end));
  }

 private:
  // After read() has succeeded, and until the next probe of the run.
  [[nodiscard]] const Node& server() const { return *run_.find(key_); }
  [[nodiscard]] const Node& master() const { return master_of_member(server(), run_.view, context_.keeper->records()); }
  [[nodiscard]] bool answers() const {
    return run_.find(key_) != nullptr && server().observation->check.last_check_valid;
  }

  // The master last, so that what the server has from it does not look like its own.
  Done read() {
    std::vector<InstanceKey> servers{key_};
    co_await run_.probe(servers);
    if (run_.find(key_) != nullptr) {
      servers.front() = master().key();
      co_await run_.probe(servers);
    }
    co_return run_.find(key_) == nullptr ? refusal("{} has been forgotten", key_) : Result<void>();
  }

  [[nodiscard]] Result<void> check_role() const {
    if (master().key() == key_) {
      return refusal(Refusal::precondition, "{} is the master of its cluster; {}", key_,
                     server().replicas.empty() ? "to give up the cluster, use forget-cluster"
                     : answers()               ? "use switchover first"
                                               : "use recover first");
    }
    if (!master().observation->check.last_check_valid) {
      return refusal(
          Refusal::unreachable,
          "the master {} does not answer, so {} may have the only copy of its last commits; recover the cluster first",
          master().key(), key_);
    }
    if (const auto& check = server().observation->check; !answers() && proves_alive(check.error_number)) {
      return refusal(Refusal::unreachable,
                     "{} is running, but refuses the topology account with error {}; correct that, or shut it down",
                     key_, check.error_number);
    }
    return {};
  }

  // The drain moves only the replicas that are in service.
  [[nodiscard]] Result<void> check_replicas() const {
    const auto& topology = *run_.view.topology;
    const std::set<InstanceKey> leaving(run_.report.servers.begin(), run_.report.servers.end());
    const auto moves = plan_drain(topology.cluster_of(server()), leaving, run_.view, FewerReplicas::refused).moves;
    for (const auto index : replicas_on_any_channel(server())) {
      const auto& replica = topology.node(index).key();
      if (!leaving.contains(replica) &&
          std::ranges::none_of(moves, [&](const auto& move) { return move.first == replica; })) {
        return refusal(Refusal::precondition, "{} replicates from {}; relocate it first, or retire both", replica,
                       key_);
      }
    }
    return {};
  }

  // The data stays, but the operator is likely to delete it next.
  Done check_transactions() {
    const auto& topology = *run_.view.topology;
    const auto note = run_.view.note_on(key_);
    const auto master_key = master().key();
    std::string extra;
    if (serving_master(topology, topology.cluster_of(server())) == &master()) {
      const auto errant = errant_transactions(topology.cluster_of(server()), topology, &master())[key_];
      extra = are_harmless(errant, server(), run_.view) ? "" : errant.to_string();
    } else {
      const auto own = recovery::observed_state(*server().instance());
      auto known = recovery::with_transactions(recovery::observed_state(*master().instance()), note.harmless);
      if (note.deposed && note.deposed->was_master) {
        const auto proved = co_await read_unacknowledged(context_.store, note.deposed->recovery_uid);
        known = recovery::with_transactions(std::move(known), proved && *proved ? **proved : TransactionSet());
      }
      extra = join(recovery::find_extra_transactions(own, known).ranges, ", ");
    }
    co_return extra.empty()
        ? Result<void>()
        : refusal(Refusal::data_loss, "{} has transactions that {} lacks: {}. Save what you need from it", key_,
                  master_key, extra);
  }

  [[nodiscard]] std::vector<operations::Request> on_each_channel(std::string_view operation) const {
    std::vector<operations::Request> requests;
    if (answers()) {
      for (const auto& channel : server().instance()->channels) {
        requests.emplace_back(operation, key_).channel = channel.name;
      }
    }
    return requests;
  }

  Done change_channels(const char* operation, const char* verb) {
    const auto requests = on_each_channel(operation);
    for (std::size_t at = 0; at < requests.size(); ++at) {
      const auto& channel = *requests[at].channel;
      auto step = format("{} {}{}", verb, key_, channel.empty() ? "" : format(" on channel '{}'", channel));
      CO_TRY(co_await run_.operate(std::move(step), requests[at]));
    }
    co_return Result<void>();
  }

  asio::awaitable<Result<std::string>> find_obstacle() {
    run_.view = context_.view();
    CO_TRY(run_.find(key_) == nullptr ? refusal("{} has been forgotten", key_) : check_role());
    const auto term = context_.keeper->find(master().key());
    co_return term && term->find(key_) != nullptr
        ? format("{} still counts {} as a semi-sync replica", term->writer, key_)
    : context_.jobs->changes(key_) ? format("another operation is changing {}", key_)
                                   : "";
  }

  DrainRun& run_;
  Context& context_;
  InstanceKey key_;
};

}  // namespace

DrainRun::Done retire_servers(DrainRun& run) {
  std::list<ServerRetirement> servers;
  for (const auto& key : run.report.servers) {
    servers.emplace_front(run, key);  // replicas before their sources
  }
  for (auto each = servers.begin(); each != servers.end(); ++each) {
    CO_TRY(co_await each->check());
  }
  if (std::ranges::any_of(run.report.servers, [&](const auto& key) { return run.find(key) == nullptr; })) {
    co_return refusal("a server has been forgotten");
  }
  CO_TRY(co_await drain_servers(run));
  if (!run.options.dry_run && run.request.before_detach) {
    CO_TRY(co_await run.request.before_detach());
  }
  for (auto each = servers.begin(); each != servers.end(); ++each) {
    CO_TRY(co_await each->detach());
  }
  for (auto each = servers.begin(); each != servers.end(); ++each) {
    CO_TRY(co_await each->forget());
  }
  co_return Result<void>();
}

}  // namespace topology::supervisor
