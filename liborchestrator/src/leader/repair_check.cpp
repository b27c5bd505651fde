// A writable server that a store names may be the master that another tool has promoted.
#include "leader/repair_check.hpp"

#include <algorithm>
#include <array>

#include "leader/published_masters.hpp"
#include "topology/detail/shell_command.hpp"
#include "topology/remedy.hpp"
#include "topology/server_identity.hpp"

namespace orchestrator {
namespace {

// ER_CON_COUNT_ERROR, ER_TOO_MANY_USER_CONNECTIONS and ER_USER_LIMIT_REACHED, as a busy master answers.
bool is_out_of_connections(const topology::CheckStatus& check) {
  constexpr std::array<unsigned, 3> numbers{1040, 1203, 1226};
  return std::ranges::count(numbers, check.error_number) > 0;
}

// ER_ACCESS_DENIED_ERROR and ER_HOST_NOT_PRIVILEGED, as a server that others manage answers.
bool refuses_login(const topology::CheckStatus& check) {
  return check.error_number == 1045 || check.error_number == 1130;
}

bool is_rival(const StoreRepair& repair, const topology::Instance& master, const topology::Observation& other,
              const topology::Topology& topology) {
  const auto* own_cluster = cluster_with(topology, master.key);
  const auto* cluster = cluster_with(topology, other.key);
  const bool are_known = own_cluster != nullptr && cluster != nullptr;
  const bool is_unrelated = are_known && !topology::have_common_origin(cluster->id, own_cluster->id);
  if (repair.is_former_key && (is_unrelated || refuses_login(other.check))) {
    return true;  // the key has been given to another cluster
  }
  if (is_unrelated && repair.has_published_alias && cluster->claimed_alias != repair.master.alias) {
    return false;  // it belongs to another cluster
  }
  if (!other.check.last_check_valid) {
    return is_out_of_connections(other.check);
  }
  const auto& server = *other.instance;
  const auto* channel = server.primary_channel();
  const bool is_its_replica = are_known && cluster == own_cluster && !master.is_replica() && channel != nullptr &&
                              channel->io_thread == topology::ThreadState::running;
  return !server.read_only && !is_its_replica && !is_same_server(identity_of(server), identity_of(master));
}

}  // namespace

std::optional<topology::InstanceKey> possible_rival(const StoreRepair& repair) {
  const auto key = topology::parse_instance_key(repair.stored);
  const topology::InstanceKey master{repair.master.hostname, repair.master.port};
  if (repair.is_own_value || !repair.stored.contains(':') || !key || *key == master) {
    return std::nullopt;
  }
  return *key;
}

RepairVerdict judge_repair(const StoreRepair& repair, const RepairProbes& probes, const topology::Topology& topology) {
  if (probes.master == nullptr || !probes.master->check.last_check_valid || probes.master->instance->read_only) {
    return RepairVerdict::master_unconfirmed;
  }
  const bool has_rival = probes.rival != nullptr && is_rival(repair, *probes.master->instance, *probes.rival, topology);
  return has_rival ? RepairVerdict::rival : RepairVerdict::write;
}

std::string rival_text(const StoreRepair& repair, const std::string& prefix) {
  if (repair.is_former_key) {
    const auto key = prefix + repair.master.alias;
    return "another writer has published " + repair.stored + " in the former key " + key + "; it is left alone; run " +
           topology::shell_command("orchestrator-client retire-kv-key --key {}", key) +
           ", or delete the key to have it written again";
  }
  const topology::InstanceKey master{repair.master.hostname, repair.master.port};
  return "another writer has published " + repair.stored + ", which may accept writes too; not replacing it with " +
         master.to_string() + " until it is read-only, or until you run " +
         topology::client_command("submit-masters-to-kv-stores", repair.master.alias);
}

const topology::Cluster* rightful_cluster(const StoreRepair& repair, const topology::InstanceKey& rival,
                                          const topology::Topology& topology) {
  const auto* holder = cluster_with(topology, {repair.master.hostname, repair.master.port});
  const auto* cluster = cluster_with(topology, rival);
  const bool is_rightful = !repair.has_published_alias && holder != nullptr && holder->members.size() == 1 &&
                           cluster != nullptr && cluster->members.size() > 1 &&
                           cluster->claimed_alias == repair.master.alias &&
                           !topology::have_common_origin(cluster->id, holder->id);
  return is_rightful ? cluster : nullptr;
}

}  // namespace orchestrator
