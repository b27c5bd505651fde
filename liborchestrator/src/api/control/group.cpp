// Commands that change the leader or the members of the group.
#include <utility>

#include "api/audit_line.hpp"
#include "api/control/commands.hpp"
#include "http/forwarding.hpp"

namespace orchestrator::api::control {

namespace asio = boost::asio;

namespace {

asio::awaitable<Reply> yield_to(const ApiServices& services, std::string user, std::string member, Reply done) {
  // Beforehand: afterwards this node no longer leads.
  auto line = audit_line(Call(services, std::move(user)), "raft-yield", {},
                         "requested for " + (member.empty() ? "any member" : member));
  co_await record_audit(services, std::move(line));
  const auto yielded = co_await services.control.yield(std::move(member));
  if (!yielded) {
    co_return Reply::unconfirmed(yielded.error());
  }
  co_return done;
}

}  // namespace

asio::awaitable<Reply> reelect(const ApiServices& services, const RequestContext& context) {
  return yield_to(services, context.user, "", Reply::done("Set re-elections"));
}

// The node that was asked has forwarded the request, unless it leads already.
asio::awaitable<Reply> grab_election(const ApiServices& services, RequestContext context) {
  auto done = Reply::done("Node elected as leader");
  std::string asked(context.request.headers.find(http::forwarded_by_field).value_or(""));
  if (asked.empty()) {
    auto line = audit_line(Call(services, context.user), "raft-yield", {}, "requested for the leader itself");
    co_await record_audit(services, std::move(line));
  } else {
    if (services.group().peers.size() <= 1) {  // servers that share a database
      asked.clear();
      done = Reply::done("The active node steps down; a waiting node takes over");
    }
    done = co_await yield_to(services, context.user, std::move(asked), std::move(done));
  }
  co_return done;
}

asio::awaitable<Reply> raft_yield(const ApiServices& services, const RequestContext& context) {
  return yield_to(services, context.user, context.parameters["node"], Reply::done("Asynchronously yielded"));
}

asio::awaitable<Reply> raft_yield_hint(const ApiServices& services, const RequestContext& context) {
  const auto& hint = context.parameters["hint"];
  return yield_to(services, context.user, hint, Reply::done("Asynchronously yielded by hint " + hint, json_text(hint)));
}

asio::awaitable<Reply> raft_remove_peer(const ApiServices& services, RequestContext context) {
  std::string address = context.parameters["addr"];
  // Beforehand: a node that has removed itself can write nothing.
  auto line = audit_line(Call(services, context.user), "raft-remove-peer", {}, "requested for " + address);
  co_await record_audit(services, std::move(line));
  const auto removed = co_await services.control.remove(address);
  if (!removed) {
    co_return Reply::unconfirmed(removed.error());
  }
  co_return Reply::data(json_text(*removed));
}

asio::awaitable<Reply> raft_add_peer(const ApiServices& services, RequestContext context) {
  std::string address = context.parameters["addr"];
  const auto added = co_await services.control.add(address);
  if (!added) {
    co_return Reply::unconfirmed(added.error());
  }
  co_return Reply::data(json_text(*added));
}

asio::awaitable<Reply> raft_snapshot(const ApiServices& services, RequestContext) {
  const auto taken = co_await services.control.take_snapshot();
  if (!taken) {
    co_return Reply::unconfirmed(taken.error());
  }
  co_return Reply::data(json_text("snapshot created"));
}

}  // namespace orchestrator::api::control
