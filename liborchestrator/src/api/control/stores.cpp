// Commands for the key-value stores.
#include <utility>

#include "api/addressing.hpp"
#include "api/audit_line.hpp"
#include "api/control/commands.hpp"
#include "api/request_values.hpp"
#include "topology/text.hpp"

namespace orchestrator::api::control {

namespace asio = boost::asio;

namespace {

std::string stores_json(const std::vector<StoreStatus>& stores) {
  return list_json(stores, [&](JsonWriter& out, const auto& store) {
    out.begin_object().key("Store").text(store.store).key("Error").text(store.error);
    out.key("LastError").text(store.last_error);
    out.key("LastErrorTimestamp").text(store.last_error.empty() ? "" : topology::timestamp(store.last_error_at));
    out.key("Clusters").begin_array();
    for (const auto& cluster : store.clusters) {
      out.begin_object().key("ClusterAlias").text(cluster.alias).key("Value").text(cluster.value);
      out.key("Master").text(cluster.master).key("Epoch").number(cluster.epoch);
      out.key("IsInStep").boolean(cluster.is_in_step).key("Key").text(cluster.key);
      out.key("IsFormer").boolean(cluster.is_former).key("Problem").text(cluster.problem).end_object();
    }
    out.end_array().key("Replicas").begin_array();
    for (const auto& list : store.replicas) {
      out.begin_object().key("ClusterAlias").text(list.alias).key("Key").text(list.key).key("Value").text(list.value);
      out.key("Healthy").text(list.healthy).key("Epoch").number(list.epoch);
      out.key("IsInStep").boolean(list.is_in_step).end_object();
    }
    out.end_array().end_object();
  });
}

}  // namespace

// A store that fails is no error of the request.
asio::awaitable<Reply> kv_status(const ApiServices& services, RequestContext context) {
  const Call call(services);
  const auto only = optional_cluster_index(context.parameters, services.fleet, *call.topology);
  if (!only) {
    co_return Reply::rejected(only.error());
  }
  const auto stores = co_await services.masters.status(call.topology, *only);
  if (!stores) {
    co_return Reply::unavailable(stores.error());
  }
  co_return Reply::done("Key-value stores: " + std::to_string(stores->size()), stores_json(*stores));
}

asio::awaitable<Reply> proxysql_servers(const ApiServices& services, RequestContext /*context*/) {
  const auto proxies = co_await services.masters.proxy_servers();
  if (!proxies) {
    co_return Reply::unavailable(proxies.error());
  }
  const auto write_proxy = [](JsonWriter& out, const ProxyServers& proxy) {
    out.begin_object().key("Address").text(proxy.address).key("Error").text(proxy.error).key("Servers").begin_array();
    for (const auto& server : proxy.servers) {
      out.begin_object().key("HostgroupID").number(server.hostgroup).key("Hostname").text(server.key.hostname);
      out.key("Port").number(server.key.port).key("Status").text(server.status).key("Weight").number(server.weight);
      out.key("Comment").text(server.comment).end_object();
    }
    out.end_array().end_object();
  };
  co_return Reply::done("Proxies: " + std::to_string(proxies->size()), list_json(*proxies, write_proxy));
}

asio::awaitable<Reply> retire(const ApiServices& services, RequestContext context, Retirement::Kind kind) {
  const Call call(services, context.user);
  const std::string what = kind == Retirement::Kind::key ? "key" : "store";
  const Retirement retirement{kind, query_value(context, what)};
  if (retirement.name.empty()) {
    co_return Reply::invalid("No " + what + " given: name it with ?" + what + "=");
  }
  const auto retired = co_await services.masters.retire(retirement);
  if (!retired) {
    co_return Reply::failure(ControlErrc::failed, "Cannot retire the " + what + ": " + retired.error().context);
  }
  auto line = audit_line(call, "retire-kv-" + what, {}, topology::log_text(retirement.name));
  co_await record_audit(services, std::move(line));
  co_return Reply::done("Retired " + retirement.name + "; its values stay as they are and are no longer updated",
                        json_text(retirement.name));
}

asio::awaitable<Reply> submit_masters(const ApiServices& services, RequestContext context) {
  const Call call(services, context.user);
  const auto only = optional_cluster_index(context.parameters, services.fleet, *call.topology);
  if (!only) {
    co_return Reply::rejected(only.error());
  }
  auto topology = call.topology;
  const auto submitted = co_await services.masters.submit(std::move(topology), *only);
  if (!submitted.error.empty()) {
    co_return Reply::failure(ControlErrc::failed, submitted.error);
  }
  const auto subject = *only ? "the master of " + call.topology->cluster(**only).name : "all masters";
  co_await record_audit(services, audit_line(call, "submit-masters-to-kv-stores", {}, "published " + subject));
  co_return Reply::done("Submitted " + std::to_string(submitted.count) + " masters", pairs_json(submitted.pairs));
}

}  // namespace orchestrator::api::control
