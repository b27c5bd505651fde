// The commands and proxies that a configuration names, as stores of the publisher.
#pragma once

#include "leader/configured_stores.hpp"
#include "leader/publishing.hpp"
#include "routing/client_paths.hpp"
#include "routing/command_target.hpp"
#include "routing/proxysql.hpp"

namespace orchestrator {

// Confined to one executor.
class RoutingTargets {
 public:
  // `prefix` is that of the masters' keys.
  RoutingTargets(const boost::asio::any_io_executor& executor, const PublishingSettings& settings,
                 const std::string& prefix, Publishing::Picture picture, const Publishing::MayWrite& may_write);

  [[nodiscard]] const std::vector<ConfiguredStore>& stores() const { return stores_; }
  // Call it every second for each store, with the masters that it should have.
  void note_wanted(const std::string& kind, const std::vector<kvstore::ClusterMaster>& masters) const;
  void stop();
  // Null without PublishStreamProcesses. Its keys have the prefix of the masters.
  [[nodiscard]] const std::shared_ptr<CommandTarget>& stream_commands() const { return stream_commands_; }
  [[nodiscard]] ClientPaths& client_paths() const { return *client_paths_; }
  // Takes the origin of the commands' epochs from the state's rows, or returns the command that stores a new one.
  [[nodiscard]] std::vector<state::Command> load(const std::vector<state::KeyValue>& rows,
                                                 const PublishedKeys& keys) const;
  // Makes the next epochs greater than those of any earlier group. Returns the command that stores the new origin.
  [[nodiscard]] std::vector<state::Command> renew_epoch_origin() const;

  // See topology::SupervisorPorts. Failures are logged.
  [[nodiscard]] boost::asio::awaitable<void> pause_writes(std::string alias) const;
  [[nodiscard]] boost::asio::awaitable<void> resume_writes(std::string alias) const;
  [[nodiscard]] boost::asio::awaitable<std::vector<api::ProxyServers>> proxy_servers() const;
  void add_advice(std::vector<api::StoreHealth>& stores) const;

 private:
  void set_epoch_origin(std::uint64_t origin) const;

  std::shared_ptr<bool> is_stopped_ = std::make_shared<bool>(false);
  std::shared_ptr<CommandTarget> commands_;
  std::shared_ptr<CommandTarget> stream_commands_;  // null without any
  std::vector<std::shared_ptr<proxysql::Proxy>> proxies_;
  std::shared_ptr<ClientPaths> client_paths_;
  std::vector<ConfiguredStore> stores_;
  net::Tasks tasks_;
};

}  // namespace orchestrator
