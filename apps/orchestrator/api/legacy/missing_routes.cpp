// The names of routes that are still to come.
#include "api/legacy/missing_routes.hpp"

#include <array>
#include <string_view>

#include "api/envelope.hpp"

namespace orchestrator::api {
namespace {

// First words of paths below /api/. A route that is added is taken out here.
// clang-format off
constexpr auto names = std::to_array<std::string_view>({
    // moving replicas
    "relocate", "relocate-below", "relocate-replicas", "regroup-replicas", "move-up", "move-up-replicas",
    "move-below", "move-equivalent", "move-gtid", "repoint", "repoint-replicas", "make-co-master", "take-siblings",
    "take-master", "master-equivalent", "regroup-replicas-bls", "move-below-gtid", "move-replicas-gtid",
    "regroup-replicas-gtid", "match", "match-below", "match-up", "match-replicas", "match-up-replicas",
    "regroup-replicas-pgtid", "make-master", "make-local-master", "graceful-master-takeover",
    "graceful-master-takeover-auto",
    // replication of one server
    "enable-gtid", "disable-gtid", "locate-gtid-errant", "gtid-errant-reset-master", "gtid-errant-inject-empty",
    "skip-query", "start-replica", "restart-replica", "stop-replica", "stop-replica-nice", "reset-replica",
    "change-master-credentials", "detach-replica", "detach-replica-master-host", "reattach-replica",
    "reattach-replica-master-host", "flush-binary-logs", "purge-binary-logs", "restart-replica-statements",
    "enable-semi-sync-master", "disable-semi-sync-master", "enable-semi-sync-source", "disable-semi-sync-source",
    "enable-semi-sync-replica", "disable-semi-sync-replica", "delay-replication", "can-replicate-from",
    "can-replicate-from-gtid", "set-read-only", "set-writeable", "kill-query", "last-pseudo-gtid",
    // the server itself
    "cluster-osc-replicas", "grab-election", "hostname-resolve-cache", "reset-hostname-resolve-cache",
    "reload-cluster-alias", "backend-query-metrics-raw", "backend-query-metrics-aggregated",
    "write-buffer-metrics-raw", "write-buffer-metrics-aggregated",
    // agents
    "agents", "agent", "agent-umount", "agent-mount", "agent-create-snapshot", "agent-removelv", "agent-mysql-stop",
    "agent-mysql-start", "agent-custom-command", "agent-seed", "agent-active-seeds", "agent-recent-seeds", "seeds",
    "agent-seed-details", "agent-seed-states", "agent-abort-seed",
});
// clang-format on

// The same path with none to six values behind it, more than any route has.
void add_with_values(http::Router& router, std::string pattern, const http::Handler& handler) {
  constexpr std::size_t most_values = 6;
  for (std::size_t values = 0; values <= most_values; ++values) {
    router.add({pattern, http::Access::anyone, http::Effect::writes, handler, http::Answers::here});
    pattern += (pattern.ends_with('/') ? ":" : "/:") + std::to_string(values);
  }
}

// As it was called before; "" when it never had another name.
std::string old_name(std::string_view name) {
  if (name == "take-siblings") return "enslave-siblings";
  if (name == "take-master") return "enslave-master";
  constexpr std::string_view word = "replica";
  const auto at = name.find(word);
  return at == std::string_view::npos ? std::string() : std::string(name).replace(at, word.size(), "slave");
}

}  // namespace

void add_missing_routes(http::Router& router, const std::shared_ptr<const ApiServices>& services,
                        const std::string& url_prefix) {
  const auto saying = [&services](const std::string& message) {
    return http::SyncHandler([services, message](const http::RequestContext&) {
      return Envelope(services->settings()->message_prefix).error(message);
    });
  };
  const std::string absent = " is not available in this release";
  for (const std::string_view name : names) {
    for (const std::string& word : {std::string(name), old_name(name)}) {
      if (!word.empty()) add_with_values(router, url_prefix + "/api/" + word, saying(word + absent));
    }
  }
  add_with_values(router, url_prefix + "/debug", saying("debug" + absent));
}

}  // namespace orchestrator::api
