// Takes the privileges out of all that the servers tell.
#include "supervisor/grants_check.hpp"

#include <utility>

#include "core/format.hpp"
#include "supervisor/server_settings.hpp"

namespace topology::supervisor {

namespace asio = boost::asio;

asio::awaitable<MissingGrants> find_missing_grants(asio::any_io_executor executor, const SupervisorPolicy& policy,
                                                   std::vector<InstanceKey> servers) {
  const auto settings = co_await read_settings(std::move(executor), policy, std::move(servers));
  MissingGrants missing;
  for (const auto& [server, found] : settings) {
    if (found && !found->missing_grants.empty()) {
      missing[server] = join(found->missing_grants, "; ");
    }
  }
  co_return missing;
}

std::vector<Blocker> blockers_of(const MissingGrants& missing) {
  std::vector<Blocker> blockers;
  for (const auto& [server, grants] : missing) {
    blockers.push_back({Blocker::Kind::missing_grants,
                        format("the orchestrator's account lacks privileges on {}", server.to_string()), grants});
  }
  return blockers;
}

}  // namespace topology::supervisor
