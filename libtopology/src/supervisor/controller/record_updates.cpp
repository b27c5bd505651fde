// Changes the records in memory. The controller stores them before it acts on them.
#include "supervisor/controller/record_updates.hpp"

#include "core/outside_channels.hpp"
#include "policy/absent_members.hpp"
#include "policy/guests.hpp"
#include "policy/holder_relay_logs.hpp"
#include "policy/interrupted_replicas.hpp"
#include "policy/lost_downtime.hpp"
#include "policy/members.hpp"
#include "policy/outside_sources.hpp"
#include "policy/overdue_probe.hpp"
#include "policy/read_only_masters.hpp"
#include "policy/recovery_order.hpp"
#include "policy/restored_cluster.hpp"
#include "policy/stream_replica.hpp"
#include "supervisor/controller/channel_options.hpp"
#include "supervisor/fence/fence_list.hpp"

namespace topology::supervisor {

namespace {

void probe_missing_members(const ClusterRecord& record, const FleetView& view, Discovery& discovery) {
  for (const auto& key : record.members) {
    if (const auto* const node = view.find(key); node != nullptr && !node->observation->check.last_check_valid) {
      discovery.discover_later(key);
    }
  }
}

// The probes of a dead server are far apart. A sole survivor lists no replica, and any member may become one.
void probe_missing_semi_sync_replicas(const ClusterRecord& record, const FleetView& view, Discovery& discovery) {
  const auto probe = [&](const InstanceKey& server) {
    if (const auto* const node = view.find(server); node != nullptr && !node->observation->check.last_check_valid) {
      discovery.discover_later(server);
    }
  };
  if (record.needs_proof() && record.holders.wait_count == 0) {
    probe_missing_members(record, view, discovery);
  } else {
    std::ranges::for_each(record.holders.replicas, probe, &ReplicaProcess::key);
  }
}

// The master lists a replica again, and the cluster is shown as unprotected until a probe has reached one.
void probe_last_replicas(const Node& master, const FleetView& view, Discovery& discovery) {
  const auto answers = [&](NodeIndex index) { return view.topology->node(index).observation->check.last_check_valid; };
  if (!master.instance()->replicas.empty() && std::ranges::none_of(master.replicas, answers)) {
    for (const auto index : master.replicas) {
      discovery.discover_later(view.topology->node(index).key());
    }
  }
}

// The failure detector does not watch a master without replicas, and so does not report its return.
void probe_lone_writer(const ClusterRecord& record, const FleetView& view, Discovery& discovery) {
  const auto* const writer = view.find(record.last_writer());
  if (writer != nullptr && writer->replicas.empty() && !writer->observation->check.last_check_valid) {
    discovery.discover_later(writer->key());
  }
}

bool has_read_only_writer(const ClusterRecord& record, const FleetView& view) {
  const auto* const writer = view.find(record.last_writer());
  return writer != nullptr && writer->observation->check.last_check_valid && writer->instance()->read_only;
}

}  // namespace

RecordUpdates::Task RecordUpdates::update(const Cluster& cluster, const FleetView& view) {
  if (cluster.is_guest) {
    co_return;
  }
  examinations_->consider(cluster, view);
  follow_notes(keeper_.notes(), cluster, view);
  if (unconfirmed_record(cluster.id, view) != nullptr) {
    co_return;
  }
  update_boundary(cluster, view);
  update_guests(cluster, view);
  const auto* const master = serving_master(*view.topology, cluster);
  if (master == nullptr || context_.activities.role_of(master->key()) == MasterRole::promoted ||
      view.record_of(cluster.id).is_standby()) {
    co_return;
  }
  context_.activities.seen_writable.insert(cluster.id);
  probe_last_replicas(*master, view, context_.discovery);
  if (const auto role = context_.fence_list->role_of(master->key()); role >= MasterRole::old) {
    // A forced failover may take long to reach its fence, and the master may fail first.
    if (role != MasterRole::being_replaced || context_.activities.must_wait(Work::term_review, cluster.id)) {
      co_return;
    }
  } else if (!context_.activities.must_wait(Work::record_update, cluster.id)) {
    co_await update_master(cluster, *master, view);
    fence_abandoned_masters(cluster, *master, view);
  }
  if (const auto& record = view.record_of(cluster.id);
      record.last_writer() == master->key() &&
      (record.needs_proof() || rules_of(keeper_.declared_durability(cluster)).needs_proof)) {
    reviews_->consider(cluster.id, *view.topology, *master);
  }
}

void RecordUpdates::update_guests(const Cluster& cluster, const FleetView& view) {
  constexpr std::chrono::seconds search_interval{10};
  const auto found = records_.find(cluster.id);
  if (found == records_.end() || !found->second.names_writer()) {
    return;
  }
  auto& record = found->second;
  for (auto& guest : record.guests) {
    guest.server = context_.discovery.resolved(guest.server);
    if (guest.sought_until > view.now && view.now >= next_search_[cluster.id]) {
      next_search_[cluster.id] = view.now + search_interval;
      context_.discovery.discover_later(guest.server);
    }
  }
  follow_guests(record, cluster, view);
}

// A standby has no writable master, so update_master() does not see it.
void RecordUpdates::update_boundary(const Cluster& cluster, const FleetView& view) {
  const auto found = records_.find(cluster.id);
  const auto* const master = view.current_probe(view.topology->node(cluster.root).key());
  if (found == records_.end() || master == nullptr || master->instance()->is_replica()) {
    return;
  }
  auto& record = found->second;
  const bool is_concerned =
      record.source || !record.undeclared_sources.empty() || !master->instance()->outside_channels.empty();
  if (!is_concerned || context_.activities.must_wait(Work::record_update, cluster.id) ||
      context_.fence_list->role_of(master->key()) != MasterRole::none) {
    return;
  }
  // Another group has made it a standby, so it may now be a guest.
  if (!record.source && master->instance()->read_only && has_running_named_channel(*master->instance()) &&
      !context_.policy.analysis.recovers_master(cluster)) {
    std::erase_if(keeper_.notes(), [&](const auto& each) { return each.second.cluster == cluster.id; });
    records_.erase(found);
    context_.discovery.set_roles(cluster.id, std::nullopt);
    return;
  }
  if (record.is_standby() && (master->key() == record.last_writer() || !master->replicas.empty())) {
    record.master = master->key();
    record.successor.reset();
    record.has_former_source = record.has_former_source && master->former_source;
    follow_members(record.members, cluster, *view.topology);
    keeper_.announce(cluster.id);
    follow_stream(record, *master, view, context_.policy);
  }
  if (record.last_writer() == master->key()) {
    follow_outside_sources(record, *master, view, context_.policy);
  }
  if (record.source && record.last_writer() == master->key() && view.now >= next_reading_[cluster.id]) {
    next_reading_[cluster.id] = view.now + context_.policy.analysis.view.poll_interval;
    context_.tasks.spawn("reading a channel's options", follow_channel_options(context_, cluster.id, master->key()));
    // While transactions arrive, some site takes writes.
    const auto* const channel = started_named_channel(*master->instance());
    const auto position =
        channel != nullptr && channel->is_replicating() ? channel->read_coordinates : BinlogCoordinates();
    const bool is_idle = std::exchange(source_positions_[cluster.id], position) == position && !position.empty();
    record.is_fed_by_own_standby = record.is_fed_by_own_standby && is_idle;
    if (is_idle && record.is_standby() && !record.pair) {
      context_.tasks.spawn("reading the source's site", follow_source_site(context_, cluster.id, master->key()));
    }
  }
}

// A master that was changed by hand has the settings that its operator wants.
RecordUpdates::Task RecordUpdates::update_master(const Cluster& cluster, const Node& master, const FleetView& view) {
  const auto& topology = *view.topology;
  auto record = records_[cluster.id];
  const auto is_promoting_it = [&](const auto& each) {
    return each.second.successor == master.key() &&
           (context_.activities.must_wait(Work::record_update, each.first) || !record.names_writer());
  };
  // With a term of its own, an old master that was never fenced would get semi-sync replicas, and commit again.
  const auto has_replaced_it = [&](const auto& each) {
    return each.second.last_writer() != master.key() && std::ranges::binary_search(each.second.members, master.key()) &&
           unseen_successor_of(master, each.second, topology);
  };
  if (record.master != master.key() &&
      (std::ranges::any_of(records_, is_promoting_it) || std::ranges::any_of(records_, has_replaced_it))) {
    co_return;
  }
  if ((record.master != master.key() || record.successor == master.key()) && record.has_settings()) {
    RecoveryQuery query{.cluster_id = cluster.id, .successor = master.key(), .stage = RecoveryStage::ended};
    query.page.size = 1;
    const auto question = [query](StoreView& view) { return view.recoveries(query); };
    const auto found = co_await context_.store.ask(question);
    if (!found) {
      co_return;
    }
    const bool is_promoted =
        !found->empty() && (record.successor == master.key() || found->front().ended_at > record.since ||
                            found->front().key == record.master);
    const auto uid = is_promoted ? found->front().uid : std::string();
    const auto read_steps = [uid](StoreView& view) { return view.steps(uid); };
    const auto steps = co_await context_.store.ask(read_steps);
    if (!steps || context_.activities.must_wait(Work::record_update, cluster.id) ||
        records_[cluster.id].term_number != record.term_number) {
      co_return;
    }
    record = records_[cluster.id];
    // A takeover has moved the events. They count as running until they are read, since the successor may fail first.
    std::vector<mysql::ScheduledEvent> moved;
    if (read_order(*steps).is_takeover()) {  // one that has lost the old master may have lowered semi-sync
      moved = std::exchange(record.events, {});
      record = found->front().errors.empty() ? without_carried_settings(record) : record;
    }
    const bool is_adopted = !is_promoted && record.successor != master.key();
    record = is_adopted ? ClusterRecord{.members = record.members,
                                        .notes = record.notes,
                                        .term_number = record.term_number + 1,
                                        .source = record.source,
                                        .undeclared_sources = record.undeclared_sources,
                                        .log_starts = record.log_starts,
                                        .stream = record.stream,
                                        .second_writers = record.second_writers,
                                        .starts = record.starts,
                                        .guests = record.guests,
                                        .pair = record.pair,
                                        .unpaired_standby_seen = record.unpaired_standby_seen}
                        : inherited(std::move(record), master.key());
    record.events = std::move(moved);
  }
  if (record.master != master.key() || record.started == std::chrono::sys_seconds()) {
    record.master = master.key();
    record.since = std::chrono::time_point_cast<Time::duration>(master.observation->check.last_seen);
  }
  // A promotion removes the channel from the last probe, whether or not it could remove it from the server.
  record.has_former_source =
      record.has_former_source && (master.instance()->is_replica() || view.current_probe(master.key()) == nullptr);
  follow_members(record.members, cluster, topology);
  record = declared(std::move(record), context_.policy.durability(cluster));
  const auto is_changing = [&](const InstanceKey& replica) { return view.changed_at(replica) == SystemTime::max(); };
  records_[cluster.id] =
      updated(std::move(record), topology, master, inspection_->events_of(master.key()), is_changing);
  follow_stream(records_[cluster.id], master, view, context_.policy);
  keeper_.announce(cluster.id);
}

// The next update_master() takes the rest from the server.
void RecordUpdates::confirm(const ClusterId& cluster, const Node& writer, const FleetView& view) {
  auto& record = records_[cluster];
  const auto reason = format("{} is confirmed as the master after the restore", writer.key());
  context_.log.info({.instance = writer.key().to_string()}, "{}", reason);
  context_.fence_list->release(writer.key(), reason);
  for (const auto* const old : former_writers(record, writer, view)) {
    if (context_.fence_list->successor_of(old->key()) != writer.key()) {
      context_.fence_list->add({replaced_unseen(*old, writer, cluster, view)});
    }
  }
  if (record.last_writer() != writer.key()) {
    record = with_successor(std::move(record), writer.key());
    record.has_former_source = writer.master && !writer.is_co_master;
  }
  record.holders = {};
  record.departed.clear();
  ++record.term_number;
  keeper_.announce(cluster);
  context_.wake();
}

void RecordUpdates::fence_abandoned_masters(const Cluster& cluster, const Node& master, const FleetView& view) {
  if (!context_.policy.analysis.recovers_master(cluster)) {
    return;
  }
  for (const auto& old : abandoned_masters(cluster, master, view)) {
    if (context_.fence_list->role_of(old.key) == MasterRole::none && context_.activities.is_idle(cluster.id)) {
      context_.log.warning({.instance = old.key.to_string()},
                           "{} has taken the place of {} without a recovery; the old master is fenced when it answers",
                           old.successor, old.key);
      context_.fence_list->add({old});
    }
  }
}

// A replica that was silent may answer a probe before it executes the STOP that has timed out.
void RecordUpdates::distrust_first_probes(const ClusterRecord& record, const Topology& earlier, const FleetView& view) {
  for (const auto& replica : record.interrupted) {
    const auto index = earlier.find(replica.key);
    const auto* const seen = index ? earlier.node(*index).observation.get() : nullptr;
    if (seen != nullptr && seen->check.last_checked != SystemTime() &&
        (!seen->check.last_check_valid || is_overdue(*seen, context_.policy.analysis.view.poll_interval, view.now))) {
      context_.activities.record_change(replica.key);
    }
  }
}

void RecordUpdates::check_semi_sync_replicas(const FleetView& view) {
  const auto earlier = std::exchange(checked_topology_, view.topology);
  for (auto& [cluster, record] : records_) {
    if (record.is_unconfirmed()) {
      const auto* const writer = evident_writer(record, view);
      if (writer != nullptr && !context_.activities.has_work(cluster)) {
        confirm(cluster, *writer, view);
      }
      probe_missing_members(record, view, context_.discovery);
      continue;
    }
    std::erase_if(record.second_writers, [&](const InstanceKey& each) {
      const auto* const server = view.current_probe(each);
      return view.find(each) == nullptr || (server != nullptr && server->instance()->read_only);
    });
    distrust_first_probes(record, *earlier, view);
    reviews_->check_retired(cluster, view);
    if (!context_.activities.must_wait(Work::record_update, cluster)) {
      probe_lone_writer(record, view, context_.discovery);
      follow_interrupted_replicas(record, view);
    }
    if (!context_.activities.is_idle(cluster) ||
        has_read_only_writer(record, view)) {  // either may need a replica that is back
      probe_missing_semi_sync_replicas(record, view, context_.discovery);
    }
    if (record.holders.wait_count == 0) {
      continue;
    }
    const auto& detector = context_.monitor.detector();
    const auto ping = detector.last_seen(record.last_writer());
    if (ping && (record.holders.bypass_count != ping->semi_sync.bypass_count() || ping->precedes_shutdown ||
                 record.holders.released_at_shutdown)) {
      record.observe(recovery::term::Pinged{detector.pings(record.last_writer()).answered, view.now});
    }
    note_refetching(record, *view.topology, *earlier, ping);
    if (!context_.activities.must_wait(Work::record_update, cluster)) {
      if (ping && ping->unacknowledged_for.count() > 0) {
        note_restarts(record, view, *earlier, detector.pings(record.last_writer()).answered);
      }
      const auto& judgements = context_.monitor.judgements();
      const auto judged = judgements.find(record.last_writer());
      follow_relay_logs(record, view, judged == judgements.end() ? nullptr : &judged->second);
    }
  }
}

// An operation may take a server out of its cluster before any check has seen it there.
void RecordUpdates::record_members(const InstanceKey& server) {
  const auto topology = context_.discovery.topology();
  const auto index = topology->find(server);
  if (!keeper_.is_loaded() || !index) {
    return;
  }
  const auto& cluster = topology->cluster_of(topology->node(*index));
  const auto* const master = serving_master(*topology, cluster);
  if (master != nullptr && !cluster.is_guest && !context_.activities.must_wait(Work::record_update, cluster.id) &&
      context_.fence_list->role_of(master->key()) < MasterRole::old) {
    follow_members(records_[cluster.id].members, cluster, *topology);
    keeper_.announce(cluster.id);
  }
}

void RecordUpdates::record_second_writer(const operations::Request& request) {
  const auto* const found = keeper_.is_loaded() ? keeper_.record_of(request.instance) : nullptr;
  if (found != nullptr && request.operation == "set-writeable" && request.allows(Refusal::second_writer) &&
      found->second.last_writer() != request.instance &&
      std::ranges::count(found->second.second_writers, request.instance) == 0) {
    records_[found->first].second_writers.push_back(request.instance);
    context_.activities.record_change(request.instance);
  }
}

void RecordUpdates::record_success(const operations::Request& request, const ClusterId& cluster,
                                   bool has_moved_events) {
  using operations::Kind;
  if (operations::find_operation(request.operation)->kind == Kind::stop) {
    keeper_.end_interruption(request.instance);
  }
  record_second_writer(request);
  // These commands declare that the errant transactions have done no harm.
  if (const auto kind = operations::find_operation(request.operation)->kind;
      (kind == Kind::errant_inject || kind == Kind::errant_reset) && keeper_.notes().contains(request.instance)) {
    auto& note = keeper_.notes().at(request.instance);
    note.harmless = {};
    if (note.doubt && note.doubt->cause == recovery::DataDoubt::Cause::errant_transactions) {
      note.doubt.reset();
    }
  }
  const auto view = context_.view();
  const auto* const server = view.find(request.instance);
  if (const auto* const restored = unconfirmed_record(cluster, view);
      restored != nullptr && request.operation == "set-writeable" && server != nullptr &&
      server == serving_master(*view.topology, view.topology->cluster_of(*server))) {
    confirm(restored->first, *server, view);
  }
  const auto found = records_.find(cluster);
  if (found == records_.end()) {
    return;
  }
  auto& record = found->second;
  const auto& row = *operations::find_operation(request.operation);
  const bool disables = row.variant == operations::Variant::plain;
  if (request.instance == record.master && has_moved_events) {
    std::ranges::move(std::exchange(record.missing_events, {}), std::back_inserter(record.events));
    inspection_->forget_events(record.master);
  } else if (request.instance == record.master && row.kind == Kind::semi_sync_source) {
    record.wait_count = record.timeout_ms = record.waits_after_sync = {};
  } else if (const auto replica = std::ranges::find(record.replicas, request.instance, &KeptReplica::key);
             replica != record.replicas.end() && row.kind == Kind::semi_sync_replica && disables) {
    replica->acknowledges = {};
    replica->is_excluded = true;
  }
}

void RecordUpdates::purge(const FleetView& view) {
  const auto clusters = view.topology->clusters();
  if (clusters.empty()) {
    return;
  }
  if (const auto now = std::chrono::steady_clock::now(); now >= next_purge_) {
    next_purge_ = now + std::chrono::hours(1);
    std::erase_if(records_, [&](const auto& each) {
      const bool is_gone = std::ranges::count(clusters, each.first, &Cluster::id) == 0;
      if (is_gone) {
        context_.discovery.set_roles(each.first, std::nullopt);
      }
      return is_gone;
    });
  }
  std::erase_if(keeper_.notes(), [&](const auto& each) { return view.find(each.first) == nullptr; });
}

// After an error, the downtimes bring the losses back, and the next call tries again.
RecordUpdates::Task RecordUpdates::update_losses(const FleetView& view,
                                                 const std::function<bool(const InstanceKey&)>& awaits_move) {
  auto commands = follow_lost_downtimes(keeper_.notes(), view, context_.policy.lost_instances_downtime);
  const auto is_replaced = [this](const InstanceKey& server) {
    return context_.fence_list->role_of(server) >= MasterRole::old_unfenced;
  };
  for (const auto& key : found_again(view, is_replaced)) {
    // A running recovery may be replacing the master that it follows.
    if (awaits_move(key) || context_.activities.must_wait(Work::old_master_check, view.note_on(key).lost->cluster)) {
      continue;
    }
    std::erase_if(commands, [&](const Command& each) {
      const auto* const begin = std::get_if<BeginDowntime>(&each);
      return begin != nullptr && begin->downtime.key == key;
    });
    if (auto end = end_loss(keeper_.notes(), key, view)) {
      context_.log.info({.instance = key.to_string()},
                        "{} has a place in its cluster again: its downtime as lost in a recovery ends", key);
      commands.push_back(std::move(*end));
    }
  }
  if (commands.empty()) {
    co_return;
  }
  const auto applied = co_await context_.store.apply(std::move(commands));
  if (!applied) {
    context_.log.warning({}, "cannot store the downtimes of lost servers: {}; retrying", applied.error().message());
  }
}

}  // namespace topology::supervisor
