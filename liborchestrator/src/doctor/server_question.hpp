// Asks a running server over HTTP.
#pragma once

#include <boost/json/value.hpp>
#include <chrono>
#include <string>
#include <string_view>

#include "configuration/configuration.hpp"
#include "http/leader_client.hpp"
#include "orchestrator/control.hpp"

namespace orchestrator::doctor {

inline constexpr std::chrono::seconds usual_timeout{3};

struct ServerAnswer {
  unsigned status = 0;      // 0: no answer
  boost::json::value body;  // null for what is no JSON
  std::string error;        // why this is not the answer that was asked for; "" when it is
};

// Paths are below URLPrefix. Both block, for the timeout at most.
// Asks the server of this configuration on this machine, with the configured account.
[[nodiscard]] ServerAnswer ask_server(const Configuration& configuration, const std::string& path,
                                      std::chrono::seconds timeout = usual_timeout);
// Sends no password.
[[nodiscard]] http::LeaderAnswer ask_other_node(const Configuration& configuration, const http::NodeAddress& address,
                                                const std::string& path);

// The reading calls of the same server, for blocking(). Unlike a Client, it takes the address, account and
// certificates from the configuration, and does not wait for a leader.
class OwnServer final : public Control {
 public:
  explicit OwnServer(const Configuration& configuration, std::chrono::seconds timeout = usual_timeout)
      : configuration_(configuration), timeout_(timeout) {}

 private:
  void send(std::shared_ptr<client::Exchange> call) override;

  const Configuration& configuration_;
  std::chrono::seconds timeout_;
};

}  // namespace orchestrator::doctor
