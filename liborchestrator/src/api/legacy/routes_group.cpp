// Routes that change the group of servers: who leads it, who belongs to it, snapshots of its state.
#include <string>
#include <utility>

#include "api/audit_line.hpp"
#include "api/control/commands.hpp"

namespace orchestrator::api {
namespace {

namespace asio = boost::asio;

// It contains the hashes of access tokens, so it needs the right to make changes.
asio::awaitable<Response> raft_backup(const ApiServices& services, RequestContext context) {
  auto bytes = co_await services.control.backup();
  if (!bytes) {
    co_return Call(services).envelope.error(bytes.error().message());
  }
  auto line = audit_line(Call(services, context.user), "raft-backup", {}, std::to_string(bytes->size()) + " bytes");
  co_await record_audit(services, std::move(line));
  Response response;
  response.body = std::move(*bytes);
  response.content_type = "application/octet-stream";
  response.headers.add("Cache-Control", "no-store");
  co_return response;
}

// Followers of the former kind reported here. The group itself knows who is there, so the report says nothing new.
Response health_report(const Call& call, const RequestContext& context) {
  if (context.parameters["authenticationToken"] != call.services.node.token) {
    return call.envelope.error("Cannot take the health report: unknown token");
  }
  return json_response(json_text("health reported"));
}

}  // namespace

void add_group_routes(RouteTable& routes) {
  routes.alter("reelect", control::reelect);
  routes.alter("grab-election", control::grab_election);
  routes.alter("raft-yield/:node", control::raft_yield);
  routes.alter("raft-yield-hint/:hint", control::raft_yield_hint);
  routes.alter("raft-add-peer/:addr", control::raft_add_peer);
  routes.alter("raft-remove-peer/:addr", control::raft_remove_peer);
  routes.alter("raft-snapshot", control::raft_snapshot, Access::anyone, http::Answers::here);
  routes.add_async("raft-backup", Access::authorized, Effect::writes, raft_backup, http::Answers::here);
  routes.read("raft-follower-health-report/:authenticationToken/:raftBind/:raftAdvertise", health_report,
              http::Answers::here);
}

}  // namespace orchestrator::api
