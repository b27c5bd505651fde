// Checks a request against its row, and calls the row's function.
#include "topology/operations/run.hpp"

#include <set>

#include "core/error_numbers.hpp"
#include "net/try.hpp"
#include "operations/functions.hpp"
#include "operations/prediction.hpp"
#include "operations/refusal_kind.hpp"
#include "operations/takeover.hpp"
#include "topology/mysql/server_model.hpp"

namespace topology::operations {

namespace asio = boost::asio;

namespace {

struct Function {
  Done (*call)(Operation&, Server&);
  bool needs_instance = true;  // else it also works while the request's instance does not answer
  Done (*check_undo)(Operation&, Server&) = nullptr;
};

Function function_of(Kind kind) {
  switch (kind) {
    case Kind::takeover:
      return {.call = take_over, .check_undo = check_way_back};
    case Kind::rejoin:
      return {rejoin};
    case Kind::rebuild:
      return {rebuild};
    case Kind::rehearse_rescue:
      return {rehearse_rescue};
    case Kind::set_source:
      return {declare_source};
    case Kind::remove_source:
      return {end_source};
    case Kind::promote:
      return {promote_standby};
    case Kind::switch_site:
      return {[](Operation&, Server&) -> Done { co_return refusal("switch-site needs a supervisor"); }};
    case Kind::repair:
      return {repair};
    case Kind::move:
    case Kind::repoint:
      return {.call = move_one, .check_undo = keep_completed_move};
    case Kind::move_replicas:
    case Kind::repoint_replicas:
      return {move_replicas, false, keep_completed_move};
    case Kind::move_up:
      return {.call = move_up, .check_undo = keep_completed_move};
    case Kind::move_up_replicas:
      return {move_up_replicas, false, keep_completed_move};
    case Kind::regroup:
    case Kind::best_replica:
      return {regroup, false};
    case Kind::take_siblings:
      return {take_siblings};
    case Kind::take_master:
      return {take_master};
    case Kind::make_local_master:
      return {make_local_master};
    case Kind::make_co_master:
      return {make_co_master};
    case Kind::start:
    case Kind::stop:
    case Kind::restart:
    case Kind::reset:
    case Kind::detach:
    case Kind::credentials:
    case Kind::delay:
    case Kind::skip:
    case Kind::gtid:
      return {change_replication};
    case Kind::semi_sync_source:
    case Kind::semi_sync_replica:
    case Kind::read_only:
      return {change_role};
    case Kind::flush:
      return {flush_logs};
    case Kind::purge:
      return {purge_logs};
    case Kind::kill_query:
      return {kill_query};
    case Kind::errant_reset:
      return {reset_errant_gtids};
    case Kind::errant_inject:
      return {inject_errant_gtids};
    case Kind::errant_locate:
      return {locate_errant_gtids};
    case Kind::can_replicate:
      return {can_replicate};
    case Kind::wait:
      return {wait_for_position};
    case Kind::equivalent:
      return {find_equivalents, false};
    case Kind::restart_statements:
      return {list_restart_statements};
    case Kind::last_marker:
    case Kind::last_relay_event:
    case Kind::find_event:
    case Kind::correlate:
      return {search_log};
  }
  return {};
}

template <class... Values>
Error bad_argument(std::format_string<const Values&...> pattern, const Values&... values) {
  return make_error(Errc::invalid_argument, format(pattern, values...));
}

Result<void> check_arguments(const Request& request) {
  const auto* const row = find_operation(request.operation);
  if (row == nullptr) {
    return bad_argument("there is no operation '{}'", request.operation);
  }
  // Supervisor supplies the destination of these.
  const auto destination = row->kind == Kind::rejoin || row->kind == Kind::rebuild ? Given::required : row->destination;
  if (destination == (request.destination ? Given::none : Given::required)) {
    return bad_argument("{} {} destination", row->name, request.destination ? "takes no" : "needs a");
  }
  if (row->value == (request.value.empty() ? Given::required : Given::none)) {
    return bad_argument("{} {} value", row->name, request.value.empty() ? "needs a" : "takes no");
  }
  for (const auto& key : {request.instance, request.destination.value_or(request.instance)}) {
    if (key.hostname.empty() || key.port == 0) {
      return bad_argument("instance '{}' has no usable host and port", key);
    }
  }
  return check_refusal_names(request.allow);
}

Result<void> check_inputs(const Topology* topology, const Options& options) {
  if (topology == nullptr) {
    return bad_argument("the topology is null");
  }
  if (!options.connect_options) {
    return bad_argument("Options::connect_options is empty; it must give the account for each server");
  }
  if (!options.resolve || !options.unresolve || !options.describe || !options.maintenance) {
    return bad_argument("Options::resolve, unresolve, describe and maintenance must not be empty");
  }
  return {};
}

Result<void> check_call(const Request& request, const Topology* topology, const Options& options) {
  const auto checked = check_arguments(request);
  return checked ? check_inputs(topology, options) : checked;
}

Ports with_handle(Ports ports) {
  if (!ports.handle) {
    ports.handle = std::make_shared<Handle>();
  }
  return ports;
}

// A filter may hide such a replica, or the snapshot was taken before its first probe.
void warn_of_unknown_replicas(Report& report, const Topology& topology, const InstanceKey& master) {
  const auto index = topology.find(master);
  const auto* const instance = index ? topology.node(*index).instance() : nullptr;
  if (instance == nullptr || instance->replicas.size() <= topology.node(*index).replicas.size()) {
    return;
  }
  for (const auto& replica : instance->replicas) {
    if (!topology.find(replica)) {
      report.warnings.push_back(format("{} stays below {}: it has not been discovered", replica, master));
    }
  }
}

RefusalKind kind_of_refusal(const Error& error) {
  const auto is = [&error](Refusal name) { return error.refusal == info(name).name; };
  if (error.code == Errc::invalid_argument || error.code == Errc::parse_error) {
    return RefusalKind::argument;
  }
  if (error.code == Errc::busy || is(Refusal::busy) || is(Refusal::interrupted_takeover) || is(Refusal::maintenance)) {
    return RefusalKind::busy;
  }
  return is(Refusal::unreachable) && error.code != Errc::wrong_server ? RefusalKind::unreachable : RefusalKind::unsafe;
}

Done perform(Operation& operation) {
  const auto& request = operation.request;
  auto& server = operation.server(request.instance);
  const auto function = request.is_lost_replica && operation.row->kind == Kind::move
                            ? Function{.call = move_lost_replica, .check_undo = keep_completed_move}
                            : function_of(operation.row->kind);
  operation.check_undo = function.check_undo;
  auto done = Result<void>();
  if (operation.row->kind != Kind::takeover) {  // that one logs in to the whole cluster at once
    done = co_await server.read();
  }
  if (done || !function.needs_instance) {
    done = co_await function.call(operation, server);
  }
  if (!done && operation.row->kind == Kind::takeover && is_connection_limit(done.error().number)) {
    co_return refusal(
        Refusal::unreachable,
        "{}; free some connections, or use force-master-takeover, which needs only one and ends the clients' sessions",
        text_of(done.error()));
  }
  if (auto& report = operation.report; done && report.message.empty()) {
    const auto other = report.successor.value_or(request.destination.value_or(InstanceKey()));
    report.message = std::vformat(operation.row->done, std::make_format_args(request.instance, other));
  }
  co_return done;
}

std::shared_ptr<mysql::ServerModel> use_model(Options& options, const std::shared_ptr<const Topology>& topology) {
  auto model = std::make_shared<mysql::ServerModel>();
  options.connect_options = [model, real = std::move(options.connect_options)](const InstanceKey& key) {
    auto connect = real(key);
    connect.model = model;
    return connect;
  };
  model->is_group_member = [topology](const InstanceKey& key) {
    const auto index = topology->find(key);
    const auto* const server = index ? topology->node(*index).instance() : nullptr;
    return server == nullptr || server->is_galera_node || !server->group.name.empty();
  };
  model->awaits_backlogs = true;
  model->tries_accounts = options.tries_accounts;
  options.new_lease = nullptr;
  // In the model, a receiver that has not connected at once never will.
  options.start_timeout = std::min(options.start_timeout, std::chrono::milliseconds(500));
  return model;
}

void add_branch(const std::multimap<InstanceKey, std::pair<InstanceKey, std::string>>& below, const InstanceKey& source,
                std::size_t depth, std::set<InstanceKey>& shown, std::string& text) {
  const auto [first, last] = below.equal_range(source);
  for (auto each = first; each != last; ++each) {
    const auto& [key, status] = each->second;
    if (shown.insert(key).second) {
      text += format("{}{} [{}]\n", depth == 0 ? "" : std::string(2 * (depth - 1), ' ') + "+ ", key, status);
      add_branch(below, key, depth + 1, shown, text);
    }
  }
}

}  // namespace

Report classified(Report report) {
  if (report.end != End::refused) {
    return report;
  }
  report.refusal_kind = kind_of_refusal(report.error);
  if (report.error.code == Errc::unsupported) {
    report.error.code = report.refusal_kind == RefusalKind::busy          ? Errc::busy
                        : report.refusal_kind == RefusalKind::unreachable ? Errc::connection_failed
                                                                          : Errc::unsafe;
  }
  return report;
}

Report refused_report(const Error& error) {
  return classified(
      {.message = error.code == Errc::unsupported ? error.context : error.message(), .error = named(error)});
}

asio::awaitable<Report> run(Request request, std::shared_ptr<const Topology> topology, Options options, Ports ports) {
  if (const auto checked = check_call(request, topology.get(), options); !checked) {
    co_return refused_report(checked.error());
  }
  const auto executor = co_await asio::this_coro::executor;
  Operation operation(executor, std::move(request), std::move(topology), std::move(options),
                      with_handle(std::move(ports)));
  auto done = co_await perform(operation);
  auto report = co_await operation.end(std::move(done));
  if (operation.row->kind == Kind::takeover && report.is_promoted) {
    warn_of_unknown_replicas(report, *operation.topology, operation.request.instance);
  }
  co_return classified(std::move(report));
}

asio::awaitable<Report> dry_run(Request request, std::shared_ptr<const Topology> topology, Options options) {
  if (const auto checked = check_call(request, topology.get(), options); !checked) {
    co_return refused_report(checked.error());
  }
  const auto model = use_model(options, topology);
  const auto member = request.instance;
  Ports none;
  auto report = co_await run(std::move(request), topology, std::move(options), std::move(none));
  report.tree = modeled_tree(*topology, member, *model);
  co_return report;
}

asio::awaitable<Report> predict_takeover(Request request, std::shared_ptr<const Topology> topology, Options options) {
  const auto model = use_model(options, topology);
  const auto index = topology->find(request.instance);
  for (const auto member : index ? topology->cluster_of(topology->node(*index)).members : std::vector<NodeIndex>()) {
    if (const auto& node = topology->node(member); !node.observation->check.last_check_valid) {
      model->servers[node.key()].is_dead = true;
    }
  }
  const auto executor = co_await asio::this_coro::executor;
  Operation operation(executor, std::move(request), std::move(topology), std::move(options), Ports());
  auto& master = operation.server(operation.request.instance);
  const auto setup = co_await check_takeover(operation, master);
  auto done = setup ? Result<void>() : setup.error();
  if (done && setup->needs_lock && master.lock_session() == nullptr) {
    done = co_await master.open_lock_session();
  }
  co_return done ? Report{.end = End::done} : refused_report(done.error());
}

asio::awaitable<Report> resume(std::string journal, std::shared_ptr<const Topology> topology, Options options,
                               Ports ports) {
  if (const auto checked = check_inputs(topology.get(), options); !checked) {
    co_return refused_report(checked.error());
  }
  const auto executor = co_await asio::this_coro::executor;
  auto loaded = decode_journal(journal);
  if (!loaded) {
    co_return refused_report(loaded.error());
  }
  Operation operation(executor, loaded->request, std::move(topology), std::move(options),
                      with_handle(std::move(ports)));
  operation.load(std::move(*loaded));
  operation.check_undo = operation.row == nullptr ? nullptr : function_of(operation.row->kind).check_undo;
  operation.check_undo = operation.check_undo == nullptr ? keep_completed_move : operation.check_undo;
  Result<void> done = refusal("{} of {} was interrupted", operation.request.operation, operation.request.instance);
  operation.ports.handle->is_committed = operation.takeover.has_value();  // a failover must wait for its record
  co_await operation.read_peers();
  if (const auto is_ours = operation.yield_to_other_writer(); !is_ours) {
    done = is_ours;
  } else if (operation.takeover) {
    done = co_await resume_takeover(operation, operation.server(operation.request.instance));
  }
  auto report = co_await operation.end(std::move(done));
  if (report.end == End::partial && !report.is_promoted) {
    report.message += "; its changes until then remain; check the cluster with status";
  }
  co_return classified(std::move(report));
}

Result<JournalSummary> summarize(std::string_view journal) {
  TRY_ASSIGN(auto loaded, decode_journal(journal));
  JournalSummary summary{std::move(loaded.request), {}};
  summary.successor = loaded.takeover ? std::optional(loaded.takeover->candidate) : std::nullopt;
  std::ranges::transform(loaded.servers, std::back_inserter(summary.servers), &JournaledServer::key);
  return summary;
}

std::string modeled_tree(const Topology& topology, const InstanceKey& member, const mysql::ServerModel& model) {
  const auto index = topology.find(member);
  if (!index) {
    return {};
  }
  auto members = topology.cluster_of(topology.node(*index)).members;
  // A former master that rejoins has been a cluster of its own.
  if (const auto own = model.servers.find(member); own != model.servers.end() && !own->second.state.channels.empty()) {
    const auto source = topology.find(model.source_key(own->second.state.channels.front()));
    if (source && std::ranges::count(members, *source) == 0) {
      std::ranges::copy(topology.cluster_of(topology.node(*source)).members, std::back_inserter(members));
    }
  }
  std::multimap<InstanceKey, std::pair<InstanceKey, std::string>> below;  // by source
  for (const auto at : members) {
    const auto& node = topology.node(at);
    const auto modeled = model.servers.find(node.key());
    const bool is_modeled = modeled != model.servers.end();
    if (!is_modeled && node.instance() == nullptr) {
      continue;
    }
    const auto& channels = is_modeled ? modeled->second.state.channels : node.instance()->channels;
    const bool is_read_only = is_modeled ? modeled->second.state.read_only : node.instance()->read_only;
    const bool is_dead = is_modeled ? modeled->second.is_dead : !node.observation->check.last_check_valid;
    const bool is_moved =
        !channels.empty() && (node.instance() == nullptr || channels.front().source != node.instance()->master_key());
    const auto source = channels.empty() ? std::nullopt
                        : is_moved       ? topology.find(model.source_key(channels.front()))
                                         : node.master;
    // One of two co-masters stands for the root.
    const bool is_root = !source || std::ranges::count(members, *source) == 0 || (!is_read_only && node.is_co_master);
    std::string status = is_dead ? "dead" : is_read_only ? "ro" : "rw";
    status += is_dead || channels.empty() || is_started(channels.front().io_thread) ? "" : ",stopped";
    below.emplace(is_root ? InstanceKey() : topology.node(*source).key(), std::pair(node.key(), std::move(status)));
  }
  std::string text;
  std::set<InstanceKey> shown;
  add_branch(below, {}, 0, shown, text);
  for (const auto& [source, replica] : below) {  // rings
    add_branch(below, source, 0, shown, text);
  }
  return text;
}

}  // namespace topology::operations
