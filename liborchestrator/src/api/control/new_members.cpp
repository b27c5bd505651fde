// Commands that prepare the addition of a server to a cluster.
#include "api/addressing.hpp"
#include "api/audit_line.hpp"
#include "api/control/commands.hpp"
#include "api/request_values.hpp"
#include "api/token_scope.hpp"
#include "wire/write.hpp"

namespace orchestrator::api::control {

namespace asio = boost::asio;

namespace {

// The server need not be known, so it is not in the path, where a token's limits would require that.
topology::Result<topology::InstanceKey> new_server(const Call& call, const RequestContext& context) {
  const auto key = topology::parse_instance_key(query_value(context, "server"), call.settings->default_port);
  return key ? named_key(*key, call.services.fleet, *call.topology).value_or(*key) : key;
}

bool is_outside_token(const Call& call, const RequestContext& context, const topology::InstanceKey& server) {
  const auto index = call.topology->find(server);
  return index && !context.clusters.empty() &&
         !covers_cluster(call, call.topology->node(*index).cluster, context.clusters);
}

Reply outside_token(const RequestContext& context, const topology::InstanceKey& server) {
  return Reply::failure(ControlErrc::access_denied, "Unauthorized: " + server.to_string() +
                                                        " is known, and is not in the clusters " + context.clusters);
}

}  // namespace

asio::awaitable<Reply> begin_joining(const ApiServices& services, RequestContext context) {
  const Call call(services, context.user);
  const auto index = exact_cluster_index(context.parameters, services.fleet, *call.topology);
  const auto wanted = new_server(call, context);
  if (!index || !wanted) {
    co_return Reply::rejected(index ? wanted.error() : index.error());
  }
  const auto probed = co_await services.fleet.discover(*wanted);
  if (!probed) {
    co_return Reply::failure(ControlErrc::failed, probed.error().message());
  }
  // Only the probe tells whether the name is another one for a server that was known.
  const auto server = (*probed)->key;
  if (is_outside_token(call, context, server)) {
    co_return outside_token(context, server);
  }
  const auto& cluster = call.topology->cluster(*index);
  const auto master = call.topology->node(cluster.root).key();
  const auto added = co_await services.operations.add_member(server, master);
  if (!added) {
    co_return added.error().code == topology::Errc::unsafe ? Reply::failure(ControlErrc::refused, added.error().context)
                                                           : Reply::unconfirmed(added.error());
  }
  const auto message = server.to_string() + " is joining cluster " + cluster.alias;
  auto line = cluster_audit_line(call, "begin-joining", cluster, message);
  co_await record_audit(services, std::move(line));
  co_return Reply::done(message, key_json(server));
}

asio::awaitable<Reply> check_copy(const ApiServices& services, RequestContext context) {
  const Call call(services);
  const auto named = raw_key(context.parameters);
  const auto server = new_server(call, context);
  if (!named || !server) {
    co_return Reply::rejected(named ? server.error() : named.error());
  }
  if (is_outside_token(call, context, *server)) {
    co_return outside_token(context, *server);
  }
  CopyCheck check;
  if (services.check_copy) {
    const auto donor = named_key(*named, services.fleet, *call.topology).value_or(*named);
    check = co_await services.check_copy(donor, *server);
  }
  co_return Reply::data(wire::json_of(check));
}

asio::awaitable<Reply> prepare_replica(const ApiServices& services, RequestContext context) {
  using Stage = setup::ReplicaPreparation::Stage;
  const Call call(services, context.user);
  const auto index = exact_cluster_index(context.parameters, services.fleet, *call.topology);
  const auto server = new_server(call, context);
  if (!index || !server) {
    co_return Reply::rejected(index ? server.error() : index.error());
  }
  if (is_outside_token(call, context, *server)) {
    co_return outside_token(context, *server);
  }
  const auto stage = topology::parse_enum<Stage>(query_value(context, "stage"));
  if (!stage || !services.prepare_replica) {
    co_return Reply::invalid("stage must be check, prepare or finish; nothing was done");
  }
  const auto text = [&context](std::string_view name) { return std::string(query_value(context, name)); };
  const auto& cluster = call.topology->cluster(*index);
  setup::ReplicaPreparation preparation{
      .stage = *stage,
      .master = call.topology->node(cluster.root).key(),
      .replica = {*server, cluster.alias, text("position"), text("acceptDifferences") == "true"},
      .administrator = {text("user"), text("password")}};
  const auto plan = co_await services.prepare_replica(std::move(preparation));
  auto reply = !plan ? Reply::failure(plan.error().code, plan.error().message)
               : stage == Stage::check
                   ? Reply::done("Nothing was changed")
                   : Reply::done(server->to_string() + " has the accounts and settings of its master");
  if (plan) reply.report = wire::json_of(*plan);
  if (stage == Stage::prepare && reply.error != ControlErrc::refused) {
    auto line = cluster_audit_line(call, "prepare-replica", cluster, *reply.message);
    co_await record_audit(services, std::move(line));
  }
  co_return reply;
}

}  // namespace orchestrator::api::control
