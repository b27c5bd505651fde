// long_hosts runs the printed commands as they are.
#include "setup/copies.hpp"

#include <fmt/ranges.h>

#include "topology/text.hpp"

namespace orchestrator::setup {
namespace {

// The service's user cannot log in, and a database host may also run a node, so copies have an account of their own.
constexpr auto on_nodes = R"(On each node, as root; compare the host keys with those of the hosts:
  runuser -u orchestrator -- sh -c 'test -e ~/.ssh/id_ed25519 || ssh-keygen -q -t ed25519 -N "" -f ~/.ssh/id_ed25519'
  ssh-keyscan -- {} | runuser -u orchestrator -- sh -c 'cat >>~/.ssh/known_hosts'
  grep -qs ^REBUILD_SSH= /etc/default/orchestrator-rebuild || echo "REBUILD_SSH='ssh -l rebuild'" >>/etc/default/orchestrator-rebuild
  cat ~orchestrator/.ssh/id_ed25519.pub
)";

constexpr auto on_database_hosts =
    R"(On each database host, as root, with those keys in nodes.pub and a copy of a node's /usr/bin/orchestrator-rebuild-mariadb:
  apt-get install -y mariadb-backup sudo
  install -m 0755 orchestrator-rebuild-mariadb /usr/local/sbin/
  id rebuild || useradd --create-home --shell /bin/bash rebuild
  runuser -u rebuild -- sh -c 'mkdir -p -m 0700 ~/.ssh && cat >>~/.ssh/authorized_keys' <nodes.pub
  echo 'rebuild ALL=(root) NOPASSWD: /usr/local/sbin/orchestrator-rebuild-mariadb host *' >/etc/sudoers.d/orchestrator
Then check the result on each node:
  orchestrator doctor
)";

}  // namespace

std::string find_copy_obstacle(Cluster& cluster, const Options& options, const Installation& installation,
                               const InstanceKey& donor, const InstanceKey& server) {
  const auto hooks = installation.configuration ? installation.configuration->hooks : HookSettings();
  if (!cluster.master().version.is_mariadb() && (hooks.rebuild.empty() || hooks.copies_only_mariadb())) {
    return uses_clone(cluster, options) ? find_clone_obstacle(cluster)
                                        : "these servers have no CLONE, so set RebuildProcesses";
  }
  if (!installation.node) {
    return {};
  }
  const auto check = blocking(installation.node->check_copy(donor, server));
  return check ? check->failure : check.error().message;
}

std::string describe_ssh_preparation(const std::vector<InstanceKey>& servers) {
  std::set<std::string> hosts;
  for (const auto& server : servers) {
    hosts.insert(topology::shell_word(server.hostname));
  }
  return "\nCopies need SSH from each node to each database host; rewinds do not.\n" +
         fmt::format(on_nodes, fmt::join(hosts, " ")) + on_database_hosts;
}

}  // namespace orchestrator::setup
