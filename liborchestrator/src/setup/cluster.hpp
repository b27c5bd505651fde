// The servers of one cluster, with blocking calls.
#pragma once

#include <boost/asio/io_context.hpp>
#include <functional>
#include <memory>
#include <set>

#include "configuration/configuration.hpp"
#include "setup/failure.hpp"
#include "topology/mysql/failover_settings.hpp"
#include "topology/mysql/result_set.hpp"
#include "topology/supervisor.hpp"

namespace orchestrator::setup {

// Knows the servers by the names that a node with this configuration would use, and logs in with its account.
class Cluster {
 public:
  Cluster(const Options& options, const topology::mysql::Credentials& login);
  Cluster(const Configuration& configuration, const Options& options);

  // Errors: a server cannot be read, or the cluster has no single master.
  [[nodiscard]] Result<void> scan(const InstanceKey& seed);
  // As scan() found them; the master first, and each source before its replicas.
  [[nodiscard]] const std::vector<topology::Instance>& servers() const { return servers_; }
  [[nodiscard]] const topology::Instance& master() const { return servers_.front(); }

  // Any server, as it is now.
  [[nodiscard]] Result<topology::Instance> read(const InstanceKey& server);

  // They read a binary log, and no server answers at their address: backups, change data capture.
  [[nodiscard]] const std::vector<InstanceKey>& readers() const { return readers_; }
  // Each name and address by which a node may come to know the server.
  [[nodiscard]] std::set<InstanceKey> names_of(const InstanceKey& server) const;
  // Null for the master.
  [[nodiscard]] const topology::Instance* source_of(const topology::Instance& replica) const;
  void set_replication_account(const topology::mysql::Credentials& account);

  // Only for reading.
  [[nodiscard]] Result<topology::mysql::ResultSet> query(const InstanceKey& server, const std::string& statements);
  // The first column of each row, one a line.
  [[nodiscard]] Result<std::string> text(const InstanceKey& server, const std::string& statement);
  // Through the engine, which checks the server's identity. super_read_only is lifted meanwhile if the change needs
  // that.
  [[nodiscard]] Result<void> change(const InstanceKey& server, const topology::mysql::Change& change);
  [[nodiscard]] Result<void> try_login(const InstanceKey& server, const topology::mysql::Credentials& account);
  [[nodiscard]] Result<topology::mysql::FailoverSettings> settings(const InstanceKey& server);
  // A planned operation on one server, with its checks and its undo.
  [[nodiscard]] Result<void> operate(const std::string& operation, const InstanceKey& server);
  [[nodiscard]] Result<topology::supervisor::ClusterReadiness> readiness();
  [[nodiscard]] Result<void> dry_run_takeover();
  [[nodiscard]] Result<void> dry_run_failover();
  // Each request finds the servers as the earlier ones would leave them. RebuildProcesses is assumed to work.
  [[nodiscard]] Result<void> dry_run(const std::vector<topology::operations::Request>& requests);
  // Repeats the check until it succeeds, and returns its last error after the timeout.
  [[nodiscard]] Result<void> await(const std::function<Result<void>()>& check, std::chrono::seconds timeout);

 private:
  [[nodiscard]] Result<void> check_unread(const InstanceKey& server);
  [[nodiscard]] Result<void> check_top_is_master(const topology::Topology& fleet, topology::NodeIndex seed);
  [[nodiscard]] Result<void> run(const topology::operations::Request& request, topology::operations::Options options);
  template <class Value>
  Value wait_for(boost::asio::awaitable<Value> call);

  boost::asio::io_context loop_{1};
  topology::SupervisorPolicy policy_;
  std::unique_ptr<topology::supervisor::OperationStore> store_ = topology::supervisor::make_memory_store();
  mutable topology::Discovery discovery_;  // builds its snapshot when it is asked
  topology::Supervisor predictor_;
  std::vector<topology::Instance> servers_;
  std::vector<InstanceKey> ignored_;
  std::vector<InstanceKey> readers_;
};

// One line of the plan.
struct Step {
  std::string shown;  // without secrets
  std::function<Result<void>()> run;
};
using Steps = std::vector<Step>;

[[nodiscard]] std::string sql_text(std::string_view text);
// Reads the value back.
[[nodiscard]] Step variable_step(Cluster& cluster, const topology::Instance& server, const std::string& name,
                                 const std::string& value);
[[nodiscard]] Step operation_step(Cluster& cluster, const InstanceKey& server, const std::string& operation);

}  // namespace orchestrator::setup
