// The command that replaces the instances of a pool.
#include "api/addressing.hpp"
#include "api/audit_line.hpp"
#include "api/control/commands.hpp"
#include "api/request_values.hpp"
#include "net/try.hpp"
#include "orchestrator/detail/text.hpp"

namespace orchestrator::api::control {
namespace {

using topology::InstanceKey;

topology::Result<InstanceKey> pool_instance(const Call& call, std::string_view text) {
  TRY_ASSIGN(const auto key, topology::parse_instance_key(without_blanks_around(text), call.settings->default_port));
  return call.settings->pool_hosts == ApiSettings::PoolHosts::fuzzy
             ? known_key(key, call.services.fleet, *call.topology)
             : call.services.fleet.resolved(key);
}

topology::Result<std::vector<InstanceKey>> pool_instances(const Call& call, std::string_view list) {
  std::vector<InstanceKey> keys;
  for (const auto text : split(list, ',')) {
    TRY_ASSIGN(const auto key, pool_instance(call, text));
    keys.push_back(key);
  }
  return keys;
}

}  // namespace

Wanted submit_pool_instances(const Call& call, const RequestContext& context) {
  const auto& pool = context.parameters["pool"];
  const auto keys = pool_instances(call, query_value(context, "instances"));
  if (!keys) {
    return Reply::rejected(keys.error());
  }
  return Change{{state::SubmitPool{pool, *keys, request_time(call)}}, [pool](const state::Answers&) {
                  return Reply::done("Applied " + pool + " pool instances", json_text(pool));
                }};
}

}  // namespace orchestrator::api::control
