// Keeps the settings of servers until they restart, a probe shows a change, or fresh ones are required.
#pragma once

#include <boost/asio/awaitable.hpp>
#include <boost/asio/steady_timer.hpp>
#include <chrono>
#include <functional>
#include <map>
#include <memory>
#include <optional>
#include <set>
#include <vector>

#include "policy/readiness.hpp"
#include "supervisor/state/context.hpp"
#include "topology/supervisor/readiness.hpp"

namespace topology::supervisor {

// Confined to the supervisor's executor. One caller at a time reads the servers, so that many requests open no more
// connections than one does.
class SettingsCache {
 public:
  using OnForget = std::function<void(const InstanceKey&)>;
  SettingsCache(Context& context, OnForget on_forget);

  [[nodiscard]] const SettingsByServer& settings() const { return settings_; }
  // The server that holds this node's own state, as of the last reading.
  [[nodiscard]] const std::optional<ServerIdentity>& state_server() const { return state_server_; }
  // Those of the monitor, corrected by later readings of settings, which are logins too.
  [[nodiscard]] std::vector<RefusedLogin> refused_logins() const;

  // Reads the servers whose settings are missing or older than `lifetime`. Returns whether there were any.
  [[nodiscard]] boost::asio::awaitable<bool> update(std::shared_ptr<const Topology> topology,
                                                    std::vector<InstanceKey> servers,
                                                    std::chrono::steady_clock::duration lifetime,
                                                    std::shared_ptr<const SupervisorPolicy> policy);
  void forget(const InstanceKey& server);
  // Forgets the servers that have restarted, have other privileges, or have begun or ceased to refuse logins.
  void forget_changed_servers();
  // Does not call `on_forget`.
  void keep_only(const std::set<InstanceKey>& servers);

 private:
  struct Turn;
  void forget_restarted_servers();
  [[nodiscard]] std::vector<InstanceKey> servers_to_read(const Topology& topology, std::vector<InstanceKey> servers,
                                                         std::chrono::steady_clock::duration lifetime) const;
  void keep_logins(const InstanceKey& server, mysql::LoginRules rules);

  Context& context_;
  OnForget on_forget_;
  boost::asio::steady_timer turn_;  // cancelled when a reading ends
  bool is_reading_ = false;
  SettingsByServer settings_;
  std::map<InstanceKey, std::chrono::steady_clock::time_point> read_at_;
  std::map<InstanceKey, std::shared_ptr<const Instance>> probes_;  // the last one before each reading
  std::optional<ServerIdentity> state_server_;
};

}  // namespace topology::supervisor
