// The routes of the Go program that are not supported, each with its alternative.
#include "api/legacy/missing_routes.hpp"

#include <algorithm>
#include <array>
#include <string_view>

#include "api/envelope.hpp"
#include "api/operation_names.hpp"

namespace orchestrator::api {
namespace {

struct Unsupported {
  std::string_view name;  // the first word of the path below /api/
  std::string_view alternative;
};

constexpr std::string_view no_agents =
    "is not supported: there are no agents; provision servers with the clone plugin, XtraBackup or mariadb-backup";

constexpr auto unsupported_routes = std::to_array<Unsupported>({
    {"regroup-replicas-bls", "is not supported: binlog servers are not moved; use regroup-replicas"},
    {"reload-cluster-alias", "has been retired: aliases are read at each probe"},
    {"agents", no_agents},
    {"agent", no_agents},
    {"agent-umount", no_agents},
    {"agent-mount", no_agents},
    {"agent-create-snapshot", no_agents},
    {"agent-removelv", no_agents},
    {"agent-mysql-stop", no_agents},
    {"agent-mysql-start", no_agents},
    {"agent-custom-command", no_agents},
    {"agent-seed", no_agents},
    {"agent-active-seeds", no_agents},
    {"agent-recent-seeds", no_agents},
    {"seeds", no_agents},
    {"agent-seed-details", no_agents},
    {"agent-seed-states", no_agents},
    {"agent-abort-seed", no_agents},
});

// The same path with none to six values behind it, more than any route has.
void add_with_values(http::Router& router, std::string pattern, const http::Handler& handler) {
  constexpr std::size_t most_values = 6;
  for (std::size_t values = 0; values <= most_values; ++values) {
    router.add({pattern, http::Access::anyone, http::Effect::writes, handler, http::Answers::here});
    pattern += (pattern.ends_with('/') ? ":" : "/:") + std::to_string(values);
  }
}

}  // namespace

void add_missing_routes(http::Router& router, const std::shared_ptr<const ApiServices>& services,
                        const std::string& url_prefix) {
  const auto saying = [&services](const std::string& message) {
    return http::SyncHandler([services, message](const http::RequestContext&) {
      return Envelope(services->settings()->message_prefix).error(message);
    });
  };
  for (const auto& [name, alternative] : unsupported_routes) {
    for (const std::string& word : {std::string(name), with_slave(name)}) {
      if (!word.empty())
        add_with_values(router, url_prefix + "/api/" + word, saying(word + " " + std::string(alternative)));
    }
  }
  add_with_values(router, url_prefix + "/debug", saying("debug is not supported: use /metrics"));
}

}  // namespace orchestrator::api
