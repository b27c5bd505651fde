// Reads the logins that arrive at a database host, to find passwords in clear text.
#pragma once

#include <mutex>
#include <set>
#include <string>
#include <thread>

#include "host.hpp"

namespace deployments {

// Statements are left out: on a server without TLS, CREATE USER and CHANGE REPLICATION SOURCE cannot hide a password.
// Thread-safe.
class LoginCapture {
 public:
  LoginCapture(const sandbox::Hosts& network, const Host& host);

  [[nodiscard]] bool has_seen(const std::string& password) const;

 private:
  void keep(std::string_view ip_packet);

  mutable std::mutex mutex_;
  std::set<std::string> packets_;
  std::jthread thread_;
};

}  // namespace deployments
