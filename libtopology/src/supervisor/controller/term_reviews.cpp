// Reviews a write term with probes, which need no further sessions and also update the topology.
#include "supervisor/controller/term_reviews.hpp"

#include "core/pause.hpp"
#include "detection/refusal_check.hpp"
#include "engine/run_all.hpp"
#include "policy/read_only_masters.hpp"
#include "policy/retired_replicas.hpp"
#include "recovery/assessment.hpp"
#include "supervisor/state/job_list.hpp"
#include "supervisor/state/probe_group.hpp"
#include "topology/detail/replication_links.hpp"

namespace topology::supervisor {

using namespace std::chrono_literals;

void TermReviews::consider(const ClusterId& cluster, const Topology& topology, const Node& writer) {
  const auto& record = context_.records->at(cluster);
  const auto term = record.term();
  std::set<InstanceKey> replicas;
  for (const auto& holder : term.holders.replicas) {
    replicas.insert(holder.key);
  }
  // Operations do not suspend the reviews: one may take long, and the master may fail meanwhile.
  if (context_.activities.must_wait(Work::term_review, cluster) || unseen_successor_of(writer, record, topology)) {
    return;
  }
  std::size_t connected = 0;
  for (const auto index : replicas_on_any_channel(writer)) {
    replicas.insert(topology.node(index).key());
    connected +=
        recovery::is_acknowledging(topology.node(index)) && context_.live_probe(topology.node(index).key()) ? 1 : 0;
  }
  const auto ping = context_.monitor.detector().last_seen(term.writer);
  const auto clients = (ping ? ping->semi_sync : writer.instance()->semi_sync).master_clients;
  // A replica that cannot be a semi-sync client must not delay the review.
  std::erase_if(replicas, [&](const InstanceKey& key) {
    const auto seen = context_.keeper->last_probe(key);
    return clients <= connected && term.find(key) == nullptr && seen && !seen->semi_sync.replica_enabled &&
           !seen->semi_sync.replica_status;
  });
  recovery::term::Review guess{.clients = clients, .writer = writer.observation->instance};
  for (const auto& key : replicas) {
    if (const auto seen = context_.live_probe(key)) {
      guess.before.push_back(recovery::observed_state(*seen));
    }
  }
  for (const auto& key : record.members) {  // the probes of a dead server are up to half a minute apart
    if (context_.discovery.observation(key) && !context_.live_probe(key) &&
        (connected <= record.wait_count.wanted || clients > connected || term.find(key) != nullptr)) {
      context_.discovery.discover_later(key);
    }
  }
  guess.after = guess.before;
  const bool is_whole = term.needs_proof && connected == term.holders.replicas.size() &&
                        (clients == connected || term.holders.wait_count == 0);
  const auto now = operations::Clock::now();
  if (now >= not_before_[cluster] && (!is_whole || recovery::next(term, guess).value() != term)) {
    not_before_[cluster] = now + 2500ms;  // it may wait for a replica that has just gone silent
    context_.tasks.spawn("review of a write term", review(shared_from_this(), cluster, std::move(replicas)));
  }
}

void TermReviews::check_retired(const ClusterId& cluster, const FleetView& view) {
  auto& record = context_.keeper->records()[cluster];
  for (const auto& replica : std::vector(record.holders.may_reconnect)) {
    if (!context_.is_silent(replica) && is_shut_out(replica, record, view)) {
      record.observe(recovery::term::ShutOut{replica});
    } else if (!context_.live_probe(replica) && checked_ports_.insert(replica).second) {
      context_.tasks.spawn("check of a retired replica", check_port(shared_from_this(), cluster, replica));
    }
  }
}

// The next process of a server does not have the semi-sync role.
TermReviews::Task TermReviews::check_port(std::shared_ptr<TermReviews> self, ClusterId cluster, InstanceKey replica) {
  const auto end = net::on_release([&] { self->checked_ports_.erase(replica); });
  auto& context = self->context_;
  const auto deadline = operations::Clock::now() + 1s;
  const bool has_ended = co_await refuses_connections(replica, deadline);
  if (has_ended && !context.is_stopped && context.records->contains(cluster)) {
    context.keeper->records()[cluster].observe(recovery::term::ShutOut{replica});
    context.wake();
  } else {
    co_await pause_for(1s);
  }
}

// A server is waited for only until its probe has failed or is overdue; consider() has it probed again.
TermReviews::Task TermReviews::read_replica(InstanceKey replica, std::vector<ServerState>& readings) {
  const auto seen = context_.discovery.observation(replica);
  const auto is_listed = [&] {
    const auto term = context_.keeper->find(replica);
    return term && term->find(replica) != nullptr;
  };
  if (!seen || context_.is_silent(replica) ||
      !(seen->check.last_check_valid || (seen->check.last_checked == SystemTime() && is_listed()))) {
    co_return;
  }
  ProbeGroup probes(context_, 1h);  // the probe has its own timeout
  probes.add(replica);
  while (probes.is_pending() && !context_.is_silent(replica)) {
    co_await probes.wait(100ms);
  }
  if (const auto probe = context_.live_probe(replica); probe && probes.has_ended()) {
    readings.push_back(recovery::observed_state(*probe));
  }
}

TermReviews::Task TermReviews::read_replicas(const std::set<InstanceKey>& replicas,
                                             std::vector<ServerState>& readings) {
  std::vector<Task> tasks;
  tasks.reserve(replicas.size());
  for (const auto& replica : replicas) {
    tasks.push_back(read_replica(replica, readings));
  }
  return recovery::run_all(std::move(tasks));
}

boost::asio::awaitable<std::optional<recovery::term::Review>> TermReviews::take_readings(
    InstanceKey writer, std::set<InstanceKey> replicas) {
  // MySQL shows a commit only some time after its acknowledgement, and a replica needs time to receive one.
  constexpr auto settling_time = 30ms;
  recovery::term::Review review;
  co_await read_replicas(replicas, review.before);
  auto seen = co_await context_.discovery.inspect(writer);
  if (seen && seen->check.last_check_valid) {
    review.clients = seen->instance->semi_sync.master_clients;
    // A failover would take a retired replica that the last ping still counts for an unknown one.
    const auto ping = context_.monitor.detector().last_seen(writer);
    const bool is_ping_outdated = ping && ping->semi_sync.master_clients > review.clients;
    const auto pause =
        is_ping_outdated ? std::max(settling_time, context_.policy.detection.ping_interval) : settling_time;
    co_await pause_for(pause);
    seen = co_await context_.discovery.inspect(writer);
  }
  if (!seen || !seen->check.last_check_valid || seen->instance->read_only) {
    co_return std::nullopt;
  }
  review.writer = seen->instance;
  co_await pause_for(settling_time);
  co_await read_replicas(replicas, review.after);
  co_return review;
}

TermReviews::Task TermReviews::review(std::shared_ptr<TermReviews> self, ClusterId cluster,
                                      std::set<InstanceKey> replicas) {
  const auto begun = operations::Clock::now();
  const auto begun_at = std::chrono::system_clock::now();
  auto interval = 900ms;
  const auto end_review = net::on_release([&] { self->not_before_[cluster] = begun + interval; });
  auto& records = self->context_.keeper->records();
  const bool was_recovering = !self->context_.activities.is_idle(cluster);
  const auto term = records[cluster].term();
  auto readings = co_await self->take_readings(term.writer, replicas);
  if (!readings || self->context_.activities.must_wait(Work::term_review, cluster)) {
    co_return;
  }
  // The next round repeats a review that a change has overtaken.
  if (records[cluster].term() != term || readings->writer->semi_sync.master_clients < readings->clients) {
    interval = 0ms;
    self->context_.wake();
  }
  if (records[cluster].term() != term) {
    co_return;
  }
  const auto view = self->context_.view();
  const bool is_recovering = was_recovering || !self->context_.activities.is_idle(cluster);
  // An operation or recovery stores a lower count before it changes the writer.
  if ((is_recovering || view.changed_at(term.writer) >= begun_at) &&
      guaranteed_copies(readings->writer->semi_sync) != term.holders.wait_count) {
    co_return;
  }
  for (const auto& replica : replicas) {
    const auto seen = self->context_.discovery.observation(replica);
    const bool answers = self->context_.live_probe(replica) != nullptr;
    if (!answers && seen && seen->instance && seen->instance->semi_sync.replica_enabled) {
      readings->silent.push_back({replica, seen->instance->started});
    }
    const bool is_changing =
        is_recovering || self->context_.jobs->changes(replica) || view.changed_at(replica) >= begun_at;
    const bool may_have_role =
        answers &&
        (is_recovering || seen->instance->semi_sync.replica_enabled || seen->instance->semi_sync.replica_status ||
         self->context_.keeper->was_admitted_since(
             replica, begun - std::min<std::chrono::seconds>(1min, seen->instance->uptime + 1s)));
    if ((may_have_role && is_changing) || self->context_.keeper->was_admitted_since(replica, begun - 1s)) {
      readings->in_flux.push_back(replica);
    }
  }
  // Until the term needs proof, no operation records the replicas that it lets acknowledge.
  if (!term.needs_proof) {
    const auto ping = self->context_.monitor.detector().last_seen(term.writer);
    const bool is_ping_outdated =
        ping && waits_indefinitely(ping->semi_sync) != waits_indefinitely(readings->writer->semi_sync);
    if (is_recovering || is_ping_outdated || !readings->in_flux.empty() || !records[cluster].waits_endlessly()) {
      co_return;
    }
    records[cluster] = declared(std::move(records[cluster]), Durability::wait);
  }
  if (records[cluster].observe(*readings) || !term.needs_proof) {
    [[maybe_unused]] const auto saved = co_await self->context_.keeper->save(cluster);
    self->context_.wake();
  }
}

}  // namespace topology::supervisor
