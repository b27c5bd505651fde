// Checks a request against what only a supervisor knows: maintenance, the fence list and the promotion rules.
#include "engine/operation.hpp"
#include "net/try.hpp"
#include "policy/own_settings.hpp"
#include "policy/recovery_history.hpp"
#include "supervisor/fence/evidence.hpp"
#include "supervisor/fence/fence_list.hpp"
#include "supervisor/fence/rejoin_options.hpp"
#include "supervisor/operations/planned_operations.hpp"
#include "supervisor/state/record_keeper.hpp"

namespace topology::supervisor {

namespace asio = boost::asio;
using operations::refusal;

namespace {

// The rows that change where a replica replicates from.
bool moves_replicas(const operations::OperationRow& row) {
  return row.answer == operations::Answer::moved || row.scope == operations::Scope::replicas;
}

std::vector<InstanceKey> keys_of_replicas(const Topology& topology, const InstanceKey& master) {
  std::vector<InstanceKey> keys;
  if (const auto index = topology.find(master)) {
    for (const auto replica : topology.node(*index).replicas) {
      keys.push_back(topology.node(replica).key());
    }
  }
  return keys;
}

// A lost replica still names an old master as its source, or has been detached from one.
void add_absent_servers(const std::vector<DeposedMaster>& masters, const Topology& topology,
                        operations::Options& options) {
  std::map<InstanceKey, InstanceKey> successors;
  options.fenced.clear();
  options.lost_replicas.clear();
  for (const auto& master : masters) {
    const auto added = successors.emplace(master.key, rejoin_request(topology, master).destination.value()).first;
    if (!master.is_settled) {
      options.fenced.insert(*added);
    }
  }
  for (const auto& node : topology.nodes()) {
    const auto named = node.instance() == nullptr ? InstanceKey() : node.instance()->master_key();
    const auto source = node.master ? topology.node(*node.master).key() : named.reattached();
    const auto successor = successors.contains(source) ? successors.at(source) : source;
    if (node.key() != successor && (named.is_detached() || options.fenced.contains(source))) {
      options.lost_replicas.emplace(node.key(), successor);
    }
  }
}

// A master may have a stopped channel from its time as a replica, which makes its former source look like a co-master.
bool is_plain_replica(const Topology& topology, const Node& node) {
  if (!node.master || !node.is_co_master) {
    return node.master.has_value();
  }
  const auto& master = *topology.node(*node.master).instance();
  return node.instance()->read_only && !master.read_only && !is_started(master.primary_channel()->io_thread);
}

// An old master is copied from its successor, and a replica from its source.
Result<void> choose_donor(operations::Request& request, const Topology& topology, const DeposedMaster* deposed,
                          operations::Options& options) {
  options.is_new_server = false;
  const auto index = topology.find(request.instance);
  if (deposed != nullptr && deposed->is_replaced && !deposed->is_settled) {
    auto rejoin = rejoin_request(topology, *deposed);
    request.destination = request.destination.value_or(rejoin.destination.value());
    request.tls = std::move(rejoin.tls);
    request.channel_options = std::move(rejoin.channel_options);
  } else if (!index || !is_plain_replica(topology, topology.node(*index))) {
    options.is_new_server = true;
    if (!request.destination) {
      return refusal(
          "{} is neither a replica nor an old master; if it is the master, run switchover first; otherwise name the "
          "donor with -d",
          request.instance);
    }
  } else if (!request.destination) {
    request.destination = topology.node(*topology.node(*index).master).key();
  }
  request.siblings = keys_of_replicas(topology, *request.destination);
  return {};
}

// The copy could not be attached to a fenced master, and the server's own data would be gone by then.
Result<void> check_rebuild_source(const operations::Request& request, const operations::Options& options) {
  const auto fenced = options.fenced.find(*request.destination);
  if (fenced == options.fenced.end() || fenced->second == fenced->first || request.allows(Refusal::fenced)) {
    return {};
  }
  return refusal(Refusal::fenced, "{} has been replaced; name its successor {} as the destination", fenced->first,
                 fenced->second);
}

// Adds what is on record of the server. A verdict compares it with its successor, and with no other destination.
asio::awaitable<Result<void>> prepare_rebuild(OperationStore& store, const FleetView& view,
                                              const DeposedMaster* deposed, operations::Request& request,
                                              operations::Options& options) {
  options.is_incomplete = view.note_on(request.instance).copies > 0;
  options.rewind = view.note_on(request.instance).rewind;
  options.unacknowledged = {};
  const auto* const node = view.find(request.instance);
  if (const auto& record = view.record_of(node == nullptr ? "" : view.topology->cluster_of(*node).id);
      record.is_standby() && record.last_writer() == request.instance) {
    options.is_new_server = false;
    request.destination = request.destination.value_or(options.resolve(record.source->server));
    co_return Result<void>();
  }
  CO_TRY(choose_donor(request, *view.topology, deposed, options));
  CO_TRY(check_rebuild_source(request, options));
  if (deposed == nullptr || deposed->is_settled || !deposed->was_master || options.save_directory.empty() ||
      request.destination != rejoin_request(*view.topology, *deposed).destination.value()) {
    co_return Result<void>();
  }
  CO_TRY_ASSIGN(const auto proved, co_await read_unacknowledged(store, deposed->recovery_uid));
  options.unacknowledged = proved.value_or(TransactionSet());
  co_return Result<void>();
}

// The source of a standby may be a proxy, through which no copy can be made.
asio::awaitable<void> prefer_paired_master(const Context& context, operations::Request& request) {
  const auto* const home = context.keeper->record_of(request.instance);
  if (request.destination || home == nullptr || !home->second.pair || !home->second.is_standby() ||
      home->second.last_writer() != request.instance) {
    co_return;
  }
  const auto pair = *home->second.pair;
  const auto site = context.site_readings(request.instance);
  if (const auto is_reached = co_await site.leads_to(pair.master, pair.members); is_reached && *is_reached) {
    request.destination = pair.master;
  }
}

// MariaDB only. Empty for a reopening or a switchover.
TransactionSet received_by_successor(std::span<const recovery::JournalEntry> journal, const InstanceKey& successor) {
  std::string received;
  for (const auto& entry : journal) {
    for (const auto& [name, value] : entry.facts) {
      if (entry.step == recovery::Step::promote && entry.instance == successor && name == "received") {
        received = value;
      }
    }
  }
  const auto parsed = TransactionSet::parse(Flavour::mariadb, received);
  return parsed ? *parsed : TransactionSet();
}

// set-source makes a guest a cluster of this group. A rebuild only reads its destination.
Result<void> check_no_guest(const operations::Request& request, const operations::OperationRow& row,
                            const FleetView& view) {
  const bool changes_destination = request.destination && row.kind != operations::Kind::rebuild;
  for (const auto& server : {request.instance, changes_destination ? *request.destination : request.instance}) {
    const auto* const node = view.find(server);
    if (node != nullptr && view.topology->cluster_of(*node).is_guest && row.changes_servers() &&
        row.kind != operations::Kind::set_source) {
      return refusal("{} is a guest, which this group does not change; ask its own group, or tag it not-guest", server);
    }
  }
  return {};
}

// The source that is about to be declared is outside from the first reading on.
auto with_outside_source(const operations::Options& options, const InstanceKey& source) {
  return [plain = options.connect_options, resolve = options.resolve, source](const InstanceKey& key) {
    auto connect = plain(key);
    connect.is_outside = [known = connect.is_outside, resolve, source](const InstanceKey& name) {
      return resolve(name) == resolve(source) || (known && known(name));
    };
    return connect;
  };
}

// A recovery that another node has finished lacks the coordinates, but its journal has the transactions.
asio::awaitable<void> recall_promotion(OperationStore& store, InstanceKey server, operations::Options& options) {
  const auto question = [server](StoreView& view) { return view.recoveries({.successor = server}); };
  const auto promotions = co_await store.ask(question);
  for (std::size_t at = 0; promotions && at < promotions->size() && options.promoted_with.empty(); ++at) {
    if (const auto start = parse_binlog_coordinates((*promotions)[at].successor_coordinates)) {
      options.promoted_at = *start;
      co_return;
    }
    const auto read_steps = [uid = (*promotions)[at].uid](StoreView& view) { return view.steps(uid); };
    const auto steps = co_await store.ask(read_steps);
    options.promoted_with = steps ? received_by_successor(journal_of(*steps), server) : TransactionSet();
  }
}

}  // namespace

asio::awaitable<Result<void>> PlannedOperations::check(operations::Request& request, operations::Options& options) {
  using operations::Kind;
  const auto* const row = operations::find_operation(request.operation);
  if (row == nullptr) {
    co_return make_error(Errc::invalid_argument, format("there is no operation '{}'", request.operation));
  }
  const auto view = context_.view();
  CO_TRY(check_no_guest(request, *row, view));
  const auto own = settings_at(request.instance, *view.topology, context_.policy);
  options.choice = choice_with(own, context_.policy);
  options.catch_up_timeout = own.catch_up_timeout ? *own.catch_up_timeout : options.catch_up_timeout;
  if (const auto seen = context_.discovery.observation(request.instance);
      context_.policy.clones_mysql && seen && seen->instance && !seen->instance->version.is_mariadb()) {
    options.rebuilds_by_hook = false;
    options.check_rebuild = nullptr;
  }
  if (const auto maintenance = options.maintenance(request.instance);
      !maintenance.empty() && moves_replicas(*row) && !request.allows(Refusal::maintenance)) {
    co_return refusal(Refusal::maintenance, "{} is in maintenance by {}; use end-maintenance", request.instance,
                      maintenance);
  }
  if (const auto source = parse_instance_key(request.value); source && row->kind == Kind::set_source) {
    options.connect_options = with_outside_source(options, *source);
  }
  const bool needs_fence_list = moves_replicas(*row) || row->is_for_cluster() || row->kind == Kind::rejoin ||
                                row->kind == Kind::rebuild || row->kind == Kind::purge || row->name == "set-writeable";
  if (!needs_fence_list) {
    co_return Result<void>();
  }
  if (!co_await context_.fence_list->load()) {
    co_return make_error(Errc::busy, "the state cannot be read");
  }
  const auto masters = context_.fence_list->with_settled();
  add_absent_servers(masters, *view.topology, options);
  const auto found = std::ranges::find(masters, request.instance, &DeposedMaster::key);
  if (row->name == "rejoin" && view.note_on(request.instance).copies > 0 && !request.force) {
    co_return refusal("the rebuild of {} has not ended; repeat it, or use attach-replica if the copy is complete",
                      request.instance);
  }
  const bool is_lost = request.destination && view.note_on(request.instance).lost;
  if (request.unacknowledged && (found == masters.end() || found->is_settled) && !is_lost) {
    co_return refusal("{} is no longer a fenced old master", request.instance);
  }
  if (row->kind == operations::Kind::rebuild) {
    co_await prefer_paired_master(context_, request);
    const auto* const deposed = found == masters.end() ? nullptr : &*found;
    co_return co_await prepare_rebuild(context_.store, view, deposed, request, options);
  }
  if (row->kind == Kind::rejoin && request.destination) {
    request.siblings = keys_of_replicas(*view.topology, *request.destination);
  }
  if (row->name != "rejoin") {
    co_return Result<void>();
  }
  if (found == masters.end() || (!found->is_replaced && found->is_settled)) {
    co_return refusal("no recovery that is on record has replaced {}, or it is a master again", request.instance);
  }
  if (request.accept_data_loss) {
    co_return refusal("a server cannot rejoin with transactions that its master lacks; nothing was done");
  }
  co_await recall_promotion(context_.store, request.instance, options);
  auto rejoin = rejoin_request(*view.topology, *found);
  request.destination = rejoin.destination.value();
  request.siblings = std::move(rejoin.siblings);
  request.handover = std::move(rejoin.handover);
  request.tls = std::move(rejoin.tls);
  request.channel_options = std::move(rejoin.channel_options);
  if (!request.allows(Refusal::identity)) {
    options.connect_options = expecting(options, found->identities()).connect_options;
  }
  co_return Result<void>();
}

}  // namespace topology::supervisor
