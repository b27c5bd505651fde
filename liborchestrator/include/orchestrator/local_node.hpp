// What a program can do to the node on its own host, as that node's user or as root.
#pragma once

#include <cstdint>
#include <filesystem>
#include <memory>
#include <string>

#include "orchestrator/client.hpp"
#include "orchestrator/node.hpp"

// All calls block. An empty path of a configuration stands for the files of Settings::load_default_files(). The message
// of an error names the cause and the remedy.
namespace orchestrator {

// Makes a stopped node without a log the only voter of a new group that has the backup's state. Returns a report for
// the operator. Errors: invalid_argument, also while the old group still works.
[[nodiscard]] NodeResult<std::string> restore_backup(const Settings& settings, const std::filesystem::path& backup);

// The same for a stopped node whose group has lost its majority, with the node's own state.
[[nodiscard]] NodeResult<std::string> refound_group(const Settings& settings);

// Imports the Go program's SQLite file, if the node has no state yet. A node does this by itself when it starts.
// Returns a line for the log; "" if there is no such file. Errors: cannot_start.
[[nodiscard]] NodeResult<std::string> import_go_state(const Settings& settings);

// Has the running node read its configuration again. With ORCHESTRATOR_CONTROL_SOCKET set, the file is not read here.
// Errors: failed, unless all of the configuration is in effect afterward.
[[nodiscard]] NodeResult<void> reload_running_node(const std::filesystem::path& configuration = {});

// The node that a configuration describes. For one thread at a time.
class LocalNode {
 public:
  // Unlike Settings::load(), it looks up no name, so it also works while DNS does not.
  [[nodiscard]] static boost::system::result<LocalNode, SettingsError> find(
      const std::filesystem::path& configuration = {});

  // Finds where the node listens, within a second: at the configured address, or at the socket of
  // Settings::with_private_socket(). False if it is a single node on this host that certainly does not run.
  [[nodiscard]] bool locate();
  // The settings of a node that serves the same state on a Unix socket, without TLS. This object then describes that
  // node. Errors: cannot_start if there is no state on disk, or root would create files in another user's folder.
  [[nodiscard]] NodeResult<Settings> move_to_socket(const std::filesystem::path& socket);

  // With the configured account. On this host the certificate is not verified, because it seldom names a loopback
  // address.
  [[nodiscard]] ClientOptions client_options() const;
  // DefaultInstancePort.
  [[nodiscard]] std::uint16_t default_port() const noexcept;

  // These two ask at the socket beside the node's log, which needs no login.
  // An access token for a browser. Errors: unavailable.
  [[nodiscard]] NodeResult<std::string> create_access_token(const std::string& owner) const;
  // An API token with the role admin, or null. It is revoked when the last pointer is dropped, or else after an hour.
  [[nodiscard]] std::shared_ptr<const std::string> borrow_token() const;

  // There is no move, so that no LocalNode is ever empty.
  LocalNode(const LocalNode&) = default;
  LocalNode& operator=(const LocalNode&) = default;
  ~LocalNode() = default;

 private:
  explicit LocalNode(const Settings& settings) : settings_(settings) {}

  Settings settings_;
};

}  // namespace orchestrator
