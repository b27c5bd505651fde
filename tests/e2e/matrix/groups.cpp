// Makes the master a member of a Galera cluster or a replication group.
#include <cstdlib>

#include "matrix/states.hpp"

namespace e2e::matrix {
namespace {

std::vector<Node*> add_members(Cell& cell, Node& first) {
  std::vector members{&first};
  while (members.size() < 3) {
    auto& node = cell.cluster[cell.nodes.size()];
    node.erase();
    cell.nodes.push_back(&node);
    members.push_back(&node);
  }
  for (auto* node : members) node->is_reusable = false;
  cell.members.insert(members.begin(), members.end());
  return members;
}

std::string lease_address(Cell& cell) {
  return "127.0.0.1:" + std::to_string(cell.ports.emplace_back().port());
}

}  // namespace

void form_galera_cluster(Cell& cell, Node& first) {
  // The servers look for wsrep_sst_position in their PATH.
  [[maybe_unused]] static const int once =
      setenv("PATH", (std::string(MATRIX_SOURCES ":") + std::getenv("PATH")).c_str(), 1);
  std::string seed;
  for (auto* node : add_members(cell, first)) {
    const auto address = lease_address(cell);
    if (node != &first) {
      node->restore_from(first);
      node->start();
      node->run("SET GLOBAL read_only = 0");
    }
    node->restart_with(std::string("wsrep-on\nwsrep-provider=") + galera_library +
                       "\nwsrep-sst-method=position\nwsrep-gtid-mode\nwsrep-gtid-domain-id=7\nwsrep-node-address=" +
                       address + "\nwsrep-cluster-address=gcomm://" + seed +
                       "\nwsrep-provider-options='gcache.size=8M;gmcast.listen_addr=tcp://" + address +
                       ";ist.recv_addr=" + lease_address(cell) + "'");
    await("a Galera node is ready", [&] { return node->run("SHOW STATUS LIKE 'wsrep_ready'").text("Value") == "ON"; });
    if (seed.empty()) seed = address;
  }
}

void form_replication_group(Cell& cell, Node& first) {
  const auto account = sandbox::replication_account();
  const auto seed = lease_address(cell);
  for (auto* node : add_members(cell, first)) {
    node->run("INSTALL PLUGIN group_replication SONAME 'group_replication.so'");
    for (const auto& setting : std::vector<std::string>{
             "group_name = '11111111-2222-3333-4444-555555555555'", "recovery_get_public_key = ON",
             "member_expel_timeout = 0", "ip_allowlist = '127.0.0.1'", "group_seeds = '" + seed + "'",
             "local_address = '" + (node == &first ? seed : lease_address(cell)) + "'",
             node == &first ? "bootstrap_group = ON" : "bootstrap_group = OFF"}) {
      node->run("SET GLOBAL group_replication_" + setting);
    }
    sandbox::SqlConnection({node->host(), node->port(), sandbox::root_account(), 60s})
        .execute("START GROUP_REPLICATION USER = '" + account.name + "', PASSWORD = '" + account.password + "'");
    node->run("SET GLOBAL group_replication_bootstrap_group = OFF");
    await("a member is online", [&] {
      return node->column("SELECT member_state FROM performance_schema.replication_group_members") ==
             std::set<std::string>{"ONLINE"};
    });
  }
}

}  // namespace e2e::matrix
