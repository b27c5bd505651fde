// Stores the records that have changed, and applies the events of the write terms to them.
#include "supervisor/state/record_keeper.hpp"

#include "core/cluster_identity.hpp"
#include "core/outside_channels.hpp"
#include "core/pause.hpp"
#include "core/server_start.hpp"
#include "engine/operation.hpp"
#include "net/try.hpp"
#include "policy/absent_members.hpp"
#include "policy/fleet_evidence.hpp"
#include "policy/members.hpp"
#include "recovery/ackers.hpp"
#include "recovery/assessment.hpp"

namespace topology::supervisor {
namespace asio = boost::asio;

// ---- The store ------------------------------------------------------------------------------------------------------

asio::awaitable<bool> RecordKeeper::load() {
  if (is_loaded_) {
    co_return true;
  }
  const auto texts = co_await context_.store.ask(std::mem_fn(&StoreView::cluster_records));
  if (!texts || is_loaded_) {
    co_return is_loaded_;
  }
  for (const auto& [cluster, text] : *texts) {
    if (auto record = decode_cluster_record(text, context_.store.restoration())) {
      for (const auto& note : record->notes) {
        notes_.emplace(note.key, note);
      }
      stored_.emplace(cluster, std::move(*record));
    } else {
      context_.log.error({}, "the stored settings of cluster {} cannot be read: {}", cluster, record.error().message());
    }
  }
  records_ = stored_;
  is_loaded_ = true;
  announce_all();
  co_return true;
}

void RecordKeeper::file_notes() {
  std::erase_if(notes_, [](const auto& each) { return each.second.is_empty(); });
  for (auto& [cluster, record] : records_) {
    record.notes.clear();
  }
  for (const auto& [key, note] : notes_) {
    records_[note.cluster].notes.push_back(note);
  }
}

// A record that has nothing to store is deleted.
Command RecordKeeper::command_for(const ClusterId& cluster, const ClusterRecord& record) const {
  return SaveClusterRecord{cluster, record.is_worth_storing() ? encode(record, context_.store.restoration()) : ""};
}

// After a failure the stored record is unknown, so it is written again.
RecordKeeper::Done RecordKeeper::write(ClusterRecords records) {
  std::vector<Command> commands;
  for (const auto& [cluster, record] : records) {
    commands.push_back(command_for(cluster, record));
    writing_.insert(cluster);
  }
  if (commands.empty()) {
    co_return Result<void>();
  }
  const auto end_write = net::on_release([&] {
    std::erase_if(writing_, [&](const ClusterId& each) { return records.contains(each); });
    written_.cancel();
  });
  const auto saved = co_await context_.store.apply(std::move(commands));
  for (auto& [cluster, record] : records) {
    auto& stored = stored_[cluster];
    if (saved && record.has_settings() && describe_wanted(stored) != describe_wanted(record)) {
      context_.log.info({.instance = record.master.to_string()}, "a successor of {} will get {}", record.master,
                        describe_wanted(record));
    }
    stored = saved ? std::move(record) : ClusterRecord();
    if (saved && !stored.is_worth_storing()) {
      stored_.erase(cluster);
    }
  }
  co_return saved ? Result<void>() : saved.error();
}

// The first records of a large fleet are spread over several calls.
RecordKeeper::Done RecordKeeper::save() {
  constexpr std::size_t most_first_records = 200;
  file_notes();
  ClusterRecords changed;
  for (const auto& [cluster, record] : records_) {
    const auto before = stored_.find(cluster);
    const bool is_urgent = record.has_settings() || !record.notes.empty();
    if (record.is_worth_storing() &&
        (before == stored_.end() ? is_urgent || changed.size() < most_first_records : before->second != record)) {
      changed.emplace(cluster, record);
    }
  }
  for (const auto& [cluster, record] : stored_) {
    if (const auto now = records_.find(cluster); now == records_.end() || !now->second.is_worth_storing()) {
      changed.try_emplace(cluster);
    }
  }
  std::erase_if(changed, [this](const auto& each) { return writing_.contains(each.first); });
  co_return co_await write(std::move(changed));
}

RecordKeeper::Done RecordKeeper::save(ClusterId cluster) {
  announce(cluster);
  while (writing_.contains(cluster)) {
    co_await wait_on(written_);
  }
  ClusterRecords changed;
  if (const auto before = stored_.find(cluster); before == stored_.end() || before->second != records_[cluster]) {
    changed.emplace(cluster, records_[cluster]);
  }
  co_return co_await write(std::move(changed));
}

Command RecordKeeper::save_command(const ClusterId& cluster) {
  announce(cluster);
  file_notes();
  stored_[cluster].since = Time::max();  // the proposal may fail, so the next save() must find a difference
  return command_for(cluster, records_[cluster]);
}

asio::awaitable<void> RecordKeeper::save_later(std::shared_ptr<RecordKeeper> self, ClusterId cluster) {
  [[maybe_unused]] const auto saved = co_await self->save(std::move(cluster));
}

RecordKeeper::Done RecordKeeper::amend(InstanceKey server, std::function<void(MemberNote&)> change) {
  const bool is_loaded = co_await load();
  const auto topology = context_.discovery.topology();
  const auto index = topology->find(server);
  if (!is_loaded || !index) {
    co_return make_error(Errc::busy, is_loaded ? format("{} has been forgotten", server) : "the state cannot be read");
  }
  const MemberNote empty{server, topology->cluster_of(topology->node(*index)).id};
  auto& note = notes_.try_emplace(server, empty).first->second;
  change(note);
  auto cluster = note.cluster;
  file_notes();
  co_return co_await save(std::move(cluster));
}

// ---- The write terms ------------------------------------------------------------------------------------------------

void RecordKeeper::announce(const ClusterId& cluster) {
  const auto add = [&](const InstanceKey& server) {
    const auto [first, last] = listed_in_.equal_range(server);
    if (std::none_of(first, last, [&](const auto& each) { return each.second == cluster; })) {
      listed_in_.emplace(server, cluster);
    }
  };
  const auto& record = records_[cluster];
  std::ranges::for_each(record.members, add);
  add(record.last_writer());
  RecordedRoles roles{context_.discovery.resolved(record.last_writer()), {}};
  std::ranges::copy_if(record.members, std::back_inserter(roles.old_masters), [&](const InstanceKey& member) {
    const auto& old = note_on(notes_, member).deposed;
    return old && old->is_replaced && old->was_master && member != record.last_writer();
  });
  if (record.is_unconfirmed()) {
    roles = {};
  }
  for (const auto& guest : record.guests) {
    roles.guests.push_back(context_.discovery.resolved(guest.server));
  }
  context_.discovery.set_roles(cluster, record.names_writer() ? std::optional(std::move(roles)) : std::nullopt);
}

void RecordKeeper::announce_all() {
  for (const auto& each : records_) {
    announce(each.first);
  }
  if (is_loaded_) {
    context_.discovery.confirm_roles();
  }
}

std::vector<const ClusterRecords::value_type*> RecordKeeper::records_listing(const InstanceKey& server) const {
  std::vector<const ClusterRecords::value_type*> listing;
  for (auto [each, last] = listed_in_.equal_range(server); each != last; ++each) {
    if (const auto found = records_.find(each->second); found != records_.end() && found->second.lists(server)) {
      listing.push_back(&*found);
    }
  }
  return listing;
}

// A part that a promotion has split off has the cluster's id with a suffix.
const ClusterRecords::value_type* RecordKeeper::record_of(const InstanceKey& server) const {
  const auto topology = context_.discovery.topology();
  const auto index = topology->find(server);
  const auto* const cluster = index ? &topology->cluster_of(topology->node(*index)) : nullptr;
  for (auto id = cluster == nullptr || cluster->is_guest ? "" : cluster->id; !id.empty(); id = origin_of(id)) {
    if (const auto found = records_.find(id); found != records_.end() && found->second.names_writer()) {
      return &*found;
    }
  }
  return nullptr;
}

const ClusterRecords::value_type* RecordKeeper::begin_record(const InstanceKey& master) {
  const auto view = context_.view();
  const auto* const node = view.find(master);
  if (node == nullptr) {
    return nullptr;
  }
  const auto& cluster = view.topology->cluster_of(*node);
  auto& entry = *records_.try_emplace(cluster.id).first;
  entry.second.master = master;
  follow_members(entry.second.members, cluster, *view.topology);
  return &entry;
}

std::optional<recovery::WriteTerm> RecordKeeper::find(const InstanceKey& member) const {
  const auto* const found = record_of(member);
  return found == nullptr ? std::nullopt : std::optional(found->second.term());
}

// The replicas that a successor already has acknowledge without being moved. Those that do not answer are left out if
// the others explain all its clients.
void RecordKeeper::add_own_replicas(recovery::term::Open& open) const {
  const auto topology = context_.discovery.topology();
  const auto index = topology->find(open.writer);
  if (!index || !open.instance) {
    return;
  }
  std::vector<ServerState> unreachable;
  for (const auto replica : topology->node(*index).replicas) {
    const auto& node = topology->node(replica);
    const auto& check = node.observation->check;
    const bool may_run = check.last_check_valid || check.last_checked == SystemTime();
    if (node.key() != open.revoked && std::ranges::count(open.replicas, node.key(), &ServerState::key) == 0) {
      (may_run ? open.replicas : unreachable).push_back(recovery::observed_state(*node.instance()));
    }
  }
  const auto is_client = [writer = recovery::observed_state(*open.instance)](const ServerState& replica) {
    return replica.semi_sync.replica_status && recovery::receives_from(replica, writer);
  };
  const auto has_unexplained_client = [&] {
    return std::ranges::count_if(open.replicas, is_client) < open.role.master_clients;
  };
  if (has_unexplained_client()) {
    std::ranges::move(unreachable, std::back_inserter(open.replicas));
  } else {
    std::erase_if(unreachable, [](const ServerState& each) { return !each.semi_sync.replica_enabled; });
    std::ranges::transform(unreachable, std::back_inserter(open.may_reconnect), &ServerState::key);
  }
  // An interrupted takeover may have attached the old master since its last probe.
  if (const auto old = last_probe(open.revoked);
      old && has_unexplained_client() && (!open.is_forced || context_.monitor.is_dead(open.revoked))) {
    open.replicas.emplace_back(recovery::observed_state(*old)).semi_sync.replica_enabled = true;
  }
}

RecordKeeper::Done RecordKeeper::change(InstanceKey member, recovery::TermEvent event) {
  auto* const open = std::get_if<recovery::term::Open>(&event);
  const auto* found = record_of(member);
  if (found == nullptr && open != nullptr) {
    found = begin_record(open->revoked.is_valid() ? open->revoked : member);
  }
  if (found == nullptr) {
    co_return open == nullptr ? Result<void>() : make_error(Errc::busy, format("{} has been forgotten", member));
  }
  const auto cluster = found->first;
  auto& record = records_[cluster];
  const auto* const admit = std::get_if<recovery::term::Admit>(&event);
  const bool is_reopening = open != nullptr && open->writer == record.last_writer();
  if (open != nullptr) {
    open->instance = last_probe(open->writer);
  }
  if (open != nullptr && !is_reopening) {
    add_own_replicas(*open);
  }
  CO_TRY(record.change_term(event));
  if (admit != nullptr) {
    admitted_at_[admit->replica.key] = operations::Clock::now();
  }
  if (is_reopening && context_.store_topology) {  // it identifies the master's new process
    co_await context_.store_topology();
  }
  auto saved = co_await save(cluster);
  if (!saved && context_.store.leads()) {  // only the answer may have been lost
    saved = co_await save(cluster);
  }
  co_return saved ? saved : make_error(Errc::busy, "the write term cannot be stored: " + saved.error().message());
}

// If the replica fails before its next probe, the next term must still know whose replica it is.
void RecordKeeper::record_move(const ServerState& replica) const {
  const auto seen = last_probe(replica.key);
  if (!seen || seen->channels.size() != 1 || replica.channels.size() != 1) {
    return;
  }
  const auto source = last_probe(replica.channels.front().source);
  if (source && source != last_probe(seen->channels.front().source) && is_started(replica.channels.front().io_thread)) {
    context_.discovery.amend(replica.key, [&](Instance& instance) {
      instance.channels = replica.channels;
      instance.channels.front().source = source->key;
    });
  }
}

void RecordKeeper::record_servers(const std::shared_ptr<const Topology>& topology,
                                  std::span<const ServerState* const> servers) {
  std::set<ClusterId> changed;
  for (const auto* server : servers) {
    // Its gtid_slave_pos has changed, and it may be the master again before any probe has seen it as a replica.
    if (const auto note = notes_.find(server->key); note != notes_.end() && note->second.data_mark &&
                                                    !note->second.data_mark->has_source && has_channels(*server)) {
      auto& mark = note->second.data_mark;
      mark->has_source = true;
      mark = is_same_start(mark->process, server->started) ? mark : std::nullopt;
      changed.insert(note->second.cluster);
      file_notes();
    }
    const auto index = topology->find(server->key);
    const auto found = index ? records_.find(topology->cluster_of(topology->node(*index)).id) : records_.end();
    if (found == records_.end() || !found->second.needs_proof()) {
      continue;
    }
    record_move(*server);
    auto& record = found->second;
    const auto is_from_other = [&](const ReplicationChannel& channel) {
      const auto source = last_probe(channel.source);
      return channel.source.is_detached() || (source && source->key != record.last_writer());
    };
    const bool has_departed =
        record.holders.is_in_baseline(server->key) && std::ranges::all_of(server->channels, is_from_other);
    if (has_departed != record.has_departed(server->key)) {
      std::erase(record.departed, server->key);
      if (has_departed) {
        record.departed.push_back(server->key);
      }
      changed.insert(found->first);
    }
    if (record.observe(recovery::term::RelayLogRead{last_probe(record.last_writer()), *server})) {
      context_.activities.record_change(server->key);
      changed.insert(found->first);
    }
  }
  for (const auto& cluster : changed) {
    context_.tasks.spawn("storing a cluster record", save_later(shared_from_this(), cluster));
  }
}

void RecordKeeper::begin_interruption(const ReplicaProcess& replica) {
  if (const auto* const found = record_of(replica.key); found != nullptr &&

                                                        found->second.last_writer() != replica.key) {
    records_[found->first].end_interruption(replica.key);
    records_[found->first].interrupted.push_back(replica);
    context_.activities.record_change(replica.key);
    context_.tasks.spawn("storing a cluster record", save_later(shared_from_this(), found->first));
  }
}

void RecordKeeper::end_interruption(const InstanceKey& replica) {
  if (const auto* const found = record_of(replica);
      found != nullptr && records_[found->first].end_interruption(replica)) {
    context_.tasks.spawn("storing a cluster record", save_later(shared_from_this(), found->first));
  }
}

bool RecordKeeper::is_interrupted(const InstanceKey& replica) const {
  const auto* const found = record_of(replica);
  return found != nullptr && std::ranges::count(found->second.interrupted, replica, &ReplicaProcess::key) > 0;
}

// A receiver is about to connect if an operation has just started it, its source has just returned, or a repair will
// start it.
std::vector<InstanceKey> RecordKeeper::possible_semi_sync_replicas(const InstanceKey& server) const {
  constexpr std::chrono::seconds time_to_connect{5};
  const auto view = context_.view();
  const auto* const source = view.find(server);
  if (source == nullptr || source->instance() == nullptr) {
    return {};
  }
  const auto returned = returned_at_.find(server);
  const bool has_just_returned =
      context_.monitor.is_dead(server) ||
      (returned != returned_at_.end() && operations::Clock::now() - returned->second < time_to_connect);
  const auto will_receive = [&](const Instance& replica) {
    const auto* const channel = replica.primary_channel();
    const bool is_new = has_just_returned || view.changed_at(replica.key) >= view.now - time_to_connect;
    return is_replicating(replica) || is_interrupted(replica.key) ||
           (is_new && channel != nullptr && is_started(channel->io_thread) && is_started(channel->sql_thread));
  };
  std::vector<recovery::PossibleAcker> possible;
  for (const auto replica : source->replicas) {
    const auto& node = view.topology->node(replica);
    if (node.observation->check.last_check_valid && !node.is_co_master && will_receive(*node.instance()) &&
        may_enlist(node.key()) && !context_.is_silent(node.key())) {
      possible.push_back({node.observation->instance});
    }
  }
  return recovery::choose_semi_sync_replicas(possible, *source->instance(), possible.size());
}

bool RecordKeeper::was_admitted_since(const InstanceKey& replica, operations::Clock::time_point time) const {
  const auto found = admitted_at_.find(replica);
  return found != admitted_at_.end() && found->second >= time;
}

bool RecordKeeper::is_old_master(const InstanceKey& server) const {
  const auto& deposed = note_on(notes_, server).deposed;
  return deposed && !deposed->is_settled;
}

bool RecordKeeper::is_guarded(const InstanceKey& server) const {
  return std::ranges::any_of(records_listing(server),
                             [&](const auto* each) { return each->second.start_of(server).is_guarded; });
}

bool RecordKeeper::may_enlist(const InstanceKey& replica) const {
  const auto* const found = record_of(replica);
  const auto server = last_probe(replica);
  return found != nullptr && found->second.needs_proof() && server != nullptr && !found->second.excludes(replica) &&
         !note_on(notes_, replica).drain &&
         (server->semi_sync.priority > 0 || context_.policy.probe->of(replica).queries.semi_sync_priority.empty());
}

std::optional<recovery::UnflushedProcess> RecordKeeper::unflushed_process(const InstanceKey& server) const {
  const auto& note = note_on(notes_, server);
  if (!note.unflushed_process) {
    return std::nullopt;
  }
  const auto* const home = record_of(server);
  const bool is_master = home != nullptr && home->second.last_writer() == server && !is_old_master(server);
  return recovery::UnflushedProcess{
      *note.unflushed_process, note.unflushed_log, note.unflushed_setting,
      note.crash_risk == CrashRisk::log || (note.crash_risk == CrashRisk::masters_log && is_master)};
}

void RecordKeeper::add_doubt_below(const InstanceKey& server, const std::string& reason) {
  const auto view = context_.view();
  const auto* const top = view.find(server);
  const auto* const home = record_of(server);
  auto below = top == nullptr || home == nullptr ? std::vector<NodeIndex>() : top->replicas;
  while (!below.empty()) {
    const auto& replica = view.topology->node(below.back());
    below.pop_back();
    if (&replica != top && replica.key() != home->second.last_writer()) {
      file_note(notes_, replica.key(), home->first)
          .add_doubt(
              {recovery::DataDoubt::Cause::not_applied, format("has replicated from {}, which {}", server, reason)});
      below.insert(below.end(), replica.replicas.begin(), replica.replicas.end());
    }
  }
}

RecordKeeper::Done RecordKeeper::add_doubt(InstanceKey server, recovery::DataDoubt doubt) {
  const std::function<void(MemberNote&)> mark = [&](MemberNote& note) {
    add_doubt_below(server, doubt.reason);
    note.add_doubt(doubt);
    note.applier_stop.reset();
  };
  co_return co_await amend(server, mark);
}

std::optional<recovery::DataDoubt> RecordKeeper::data_doubt(const InstanceKey& server) const {
  return note_on(notes_, server).doubt;
}

std::optional<recovery::DataMark> RecordKeeper::data_mark(const InstanceKey& server) const {
  return note_on(notes_, server).data_mark;
}

std::shared_ptr<const Instance> RecordKeeper::last_probe(const InstanceKey& server) const {
  const auto seen = context_.discovery.observation(context_.discovery.resolved(server));
  return seen ? seen->instance : nullptr;
}

}  // namespace topology::supervisor
