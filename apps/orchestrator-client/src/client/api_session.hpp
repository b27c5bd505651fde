// ApiSession: the Client of one command, with one time limit for all its calls.
#pragma once

#include <boost/json/value.hpp>
#include <chrono>
#include <memory>
#include <optional>
#include <string>

#include "client/commands.hpp"
#include "client/json_access.hpp"
#include "client/options.hpp"
#include "orchestrator/client.hpp"

namespace orchestrator::client {

// Stops (client/json_access.hpp) if the token file cannot be used.
ClientOptions client_options(const Options& options);

// Its functions block, and stop where they have no result.
class ApiSession {
 public:
  ApiSession(const Options& options, std::chrono::milliseconds limit, WithoutLeader fallback);
  ApiSession(const ApiSession&) = delete;
  ApiSession& operator=(const ApiSession&) = delete;

  Client& operator*() { return *client_; }
  Client* operator->() { return client_.get(); }

  template <class T>
  T wait(Control::Pending<T> call) {
    auto result = blocking(std::move(call));
    if (!result) throw Stop{failure_of(result.error())};
    return std::move(result).value();
  }
  // What the leader says of the change, as a line.
  std::string message_of(Control::Pending<void> call);
  // The answer of a legacy route, whatever its status.
  HttpAnswer get(const std::string& route, Effect effect);

  // The error of the latest call, in the words of any other command.
  [[nodiscard]] Failure failure_of(const ControlError& error) const;
  // Whether that call was rejected for its route, so that a legacy route may still work: the node is of an earlier
  // release, a proxy passes only GET, or a token for some clusters needs the cluster in the path.
  [[nodiscard]] bool needs_legacy_route() const;
  [[nodiscard]] boost::json::value latest_answer() const;
  // The URL of the node that was asked last.
  [[nodiscard]] const std::string& node() const { return node_; }
  [[nodiscard]] Failure cannot_access(const std::string& reason) const;

  // From now on, asks only that node.
  void stay_with_node();

 private:
  void connect();
  void remember(const RequestTrace& request);
  [[nodiscard]] Failure without_answer(const HttpFailure& failure) const;

  Options options_;
  ClientOptions access_;
  // Of the latest call:
  std::string node_;
  bool was_action_ = false;
  bool may_have_changed_ = false;
  HttpAnswer answer_;
  std::optional<HttpFailure> no_answer_;
  std::unique_ptr<Client> client_;  // last, because its thread writes the members above
};

}  // namespace orchestrator::client
