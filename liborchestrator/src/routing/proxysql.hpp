// Keeps the writer and reader hostgroups of one ProxySQL equal to the clusters.
#pragma once

#include <map>
#include <memory>
#include <optional>
#include <set>

#include "routing/proxysql_admin.hpp"

namespace orchestrator::proxysql {

struct KnownServer {
  topology::InstanceKey name;  // as it is published
  std::string address;         // "" when it is not known
  std::string alias;           // of its cluster; for a replaced master, that of its successor
};
// Takes a name or an address.
using FindServer = std::function<std::optional<KnownServer>(const topology::InstanceKey&)>;

// Confined to the thread of its executor; it outlives its calls. proxysql_stores.hpp presents it to the publisher.
class Proxy {
 public:
  using Done = Admin::Outcome<void>;

  Proxy(const boost::asio::any_io_executor& executor, ProxySqlSettings settings, const std::string& address,
        FindServer find);

  [[nodiscard]] const std::string& name() const { return name_; }
  [[nodiscard]] Admin& admin() { return admin_; }
  // Those of ProxySQLHostgroups, and the single pair for the cluster whose servers were last seen in it.
  [[nodiscard]] const HostgroupsByAlias& clusters() const { return clusters_; }

  // Errors: those of the session; no cluster has hostgroups.
  [[nodiscard]] Done read(kvstore::Deadline deadline);

  // What was last read of a cluster's hostgroup. Servers have their published names.
  struct Route {
    std::vector<topology::InstanceKey> servers{};  // for the writers, the one that counts; else those that are online
    bool is_sound = true;                          // there is one writer, and it gets statements
    std::uint64_t epoch = 0;
  };
  [[nodiscard]] Route writer(const std::string& alias) const;
  [[nodiscard]] Route readers(const std::string& alias) const;
  // Sorted: the replicas, and the writer if none of them would get statements.
  [[nodiscard]] std::vector<topology::InstanceKey> wanted_readers(const std::string& alias,
                                                                  std::vector<topology::InstanceKey> replicas) const;

  // Errc::conflict if the hostgroup has that epoch or a later one, or has been changed since it was read.
  [[nodiscard]] Done set_writer(std::string alias, topology::InstanceKey master, std::uint64_t epoch,
                                kvstore::Deadline deadline);
  // Puts wanted_readers() online.
  [[nodiscard]] Done set_readers(std::string alias, std::vector<topology::InstanceKey> replicas,
                                 kvstore::Deadline deadline);
  // Holds new statements back, and waits for the running ones until the deadline. set_writer() and resume() end it.
  [[nodiscard]] Done pause(std::string alias, kvstore::Deadline deadline);
  [[nodiscard]] Done resume(std::string alias, kvstore::Deadline deadline);

  // Replaces the default of mysql-query_retries_on_failure by 0, unless other variables wait to be loaded.
  [[nodiscard]] Done disable_retries(kvstore::Deadline deadline);
  // Brings advice() up to date.
  [[nodiscard]] Done examine(kvstore::Deadline deadline);
  [[nodiscard]] std::vector<api::StoreHealth::Advice> advice() const;

 private:
  [[nodiscard]] Hostgroups hostgroups_of(const std::string& alias) const;
  [[nodiscard]] topology::InstanceKey published_name(const Row& row) const;
  [[nodiscard]] topology::InstanceKey spelling(const topology::InstanceKey& server, const Hostgroups& groups) const;
  void assign_single_pair();

  const ProxySqlSettings settings_;
  const std::string name_;
  FindServer find_;
  Admin admin_;
  HostgroupsByAlias clusters_;
  std::set<int> paused_;                        // writer hostgroups
  std::set<int> monitored_;                     // the hostgroups of mysql_replication_hostgroups
  std::set<std::string, std::less<>> nonzero_;  // variables that should be 0
};

}  // namespace orchestrator::proxysql
