// One run of a node, from opening the state to closing it. A node may have several, one after the other.
#pragma once

#include <chrono>
#include <memory>
#include <optional>
#include <string>

#include "node/mailbox.hpp"
#include "node/settings_data.hpp"
#include "node/state_access.hpp"
#include "orchestrator/node.hpp"

namespace orchestrator {

// What a Node asks of its current run, on the node's thread.
class NodeRun {
 public:
  NodeRun() = default;
  NodeRun(const NodeRun&) = delete;
  NodeRun& operator=(const NodeRun&) = delete;
  virtual ~NodeRun() = default;

  [[nodiscard]] virtual NodeStatus status() const = 0;
  // Without settings, reads the current files again.
  [[nodiscard]] virtual NodeResult<std::string> reload(const std::optional<Settings>& settings) = 0;
  virtual void request_stop(StopMode mode) = 0;
  virtual void send(std::shared_ptr<client::Exchange> exchange) = 0;
};

struct RunStart {
  StateAccess::Attempt attempt = StateAccess::Attempt::first;
  std::chrono::seconds delay{0};
};

struct RunEnd {
  std::optional<NodeError> error{};
  bool may_join_anew = false;     // the node's log cannot be used, and other nodes have its entries
  bool begins_anew = false;       // another server has taken the state or released it
  bool has_stepped_down = false;  // it has released the shared database for another server
  std::string superseded_at{};    // the address at which the group continues without this node; else ""
};

// Blocks until the run has ended. A reload changes the settings. NodeOptions::on_state must be set and must not throw;
// the final state is the caller's to report.
[[nodiscard]] RunEnd run_node(SettingsData& settings, const NodeOptions& options, Mailbox<NodeRun>& mailbox,
                              const RunStart& start);

}  // namespace orchestrator
