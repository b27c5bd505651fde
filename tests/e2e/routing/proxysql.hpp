// A ProxySQL for tests: the real one if ORCHESTRATOR_TEST_PROXYSQL names its program, and otherwise a stand-in.
#pragma once

#include <memory>
#include <optional>
#include <string>

#include "sandbox/port_lease.hpp"
#include "sandbox/process.hpp"
#include "sandbox/sql.hpp"
#include "sandbox/temporary_directory.hpp"

namespace e2e {

// The application's account is routed to hostgroup 10. Its tables of servers are empty at first.
class ProxySql {
 public:
  ProxySql();
  ProxySql(const ProxySql&) = delete;
  ProxySql& operator=(const ProxySql&) = delete;
  ~ProxySql();

  static sandbox::Account admin_account() { return {"remote", "remote-admin-password"}; }
  [[nodiscard]] std::string admin_address() const;
  [[nodiscard]] std::string address() const;

  // With the tables that were saved to disk. Returns when the admin port answers.
  void start();
  void kill();
  sandbox::ResultSet admin(const std::string& statement) const;
  // Each of the statements, which end with a semicolon.
  void run(const std::string& script) const;

 private:
  class StandIn;

  sandbox::TemporaryDirectory directory_;
  sandbox::PortLease admin_port_;
  sandbox::PortLease port_;
  std::optional<sandbox::Process> process_;
  std::unique_ptr<StandIn> stand_in_;
};

}  // namespace e2e
