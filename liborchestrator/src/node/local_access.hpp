// A listener that only the server's own user on this machine can reach, and the program's way to ask it.
#pragma once

#include <boost/asio/any_io_executor.hpp>
#include <boost/asio/awaitable.hpp>
#include <filesystem>
#include <memory>
#include <string>

#include "api/services.hpp"
#include "configuration/loader.hpp"
#include "http/application.hpp"
#include "http/server.hpp"

namespace orchestrator {

// The socket in the folder of the node's log; empty for a node that keeps nothing.
[[nodiscard]] std::filesystem::path local_socket(const Configuration& configuration);
// A second socket, named by ORCHESTRATOR_CONTROL_SOCKET; empty without it. A service manager sets it, so that a reload
// reaches the server whatever the configuration file says by now.
[[nodiscard]] std::filesystem::path control_socket();

// Answers what needs no other authority than to be this user on this machine (or root): the file's rights see to it.
// Confined to the executor; the services outlive it. The first token must be made here, since no token can ask for it.
class LocalAccess {
 public:
  // Errors name the path. One that cannot listen does not answer, which is no reason not to serve.
  [[nodiscard]] static http::Result<std::unique_ptr<LocalAccess>> start(
      boost::asio::any_io_executor executor, const std::filesystem::path& socket, http::Router router,
      const std::shared_ptr<const api::ApiServices>& services);
  // As http::Server::stop().
  [[nodiscard]] boost::asio::awaitable<void> stop(std::chrono::milliseconds grace);

 private:
  LocalAccess(http::Router router, const std::shared_ptr<const api::ApiServices>& services);

  http::Application application_;
  std::unique_ptr<http::Server> server_;
};

// Asks the server that listens on the socket for a new access token and returns the public one. Blocks, for 15 s at
// most. Errors say what the server said, or why there is no server.
[[nodiscard]] http::Result<std::string> ask_for_access_token(const std::filesystem::path& socket,
                                                             const std::string& owner);

// An API token with the role admin from the server that listens on the socket. The destructor revokes it; if that
// fails, it expires after an hour. Both block likewise.
class TemporaryToken {
 public:
  explicit TemporaryToken(std::filesystem::path socket);
  ~TemporaryToken();
  TemporaryToken(const TemporaryToken&) = delete;
  TemporaryToken& operator=(const TemporaryToken&) = delete;

  // Empty when the server gave none.
  [[nodiscard]] const std::string& text() const { return text_; }

 private:
  std::filesystem::path socket_;
  std::string name_;
  std::string text_;
};

// Asks the server at control_socket(), or else that of these files, to read its configuration again. Returns what went
// wrong; "" only if all of the configuration is in effect afterwards. Blocks likewise.
[[nodiscard]] std::string reload_running_server(const ConfigurationFiles& files);

}  // namespace orchestrator
