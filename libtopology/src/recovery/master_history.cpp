// Takes the history in the form of the lost master's vendor.
#include "master_history.hpp"

#include <algorithm>

#include "topology/instance.hpp"

namespace topology::recovery {
namespace {

// A master that was never measured is of the vendor that most of its replicas are of.
bool is_mariadb(const LostMaster& lost, std::span<const Contender* const> servers) {
  if (lost.instance != nullptr) {
    return lost.instance->version.is_mariadb();
  }
  const auto count = std::count_if(servers.begin(), servers.end(),
                                   [](const Contender* server) { return server->state.version.is_mariadb(); });
  return 2 * count > std::ssize(servers);
}

}  // namespace

std::unique_ptr<const MasterHistory> MasterHistory::make(const LostMaster& lost,
                                                         std::span<const Contender* const> servers) {
  return is_mariadb(lost, servers) ? make_mariadb_history(lost, servers) : make_mysql_history(lost, servers);
}

TransactionSet MasterHistory::held_part_of(const TransactionSet& set, const Contender& server) const {
  const auto part = part_of(set, server);
  return part.subtracted(part.subtracted(set));
}

}  // namespace topology::recovery
