// Forks the server and waits for its socket.
#include "server/temporary_server.hpp"

#include <sys/prctl.h>
#include <sys/wait.h>
#include <unistd.h>

#include <boost/asio/io_context.hpp>
#include <boost/asio/local/stream_protocol.hpp>
#include <csignal>
#include <cstdio>
#include <cstdlib>
#include <stdexcept>
#include <thread>

#include "server/server.hpp"

namespace orchestrator {
namespace {

boost::system::error_code connect_to_socket(const std::string& path) {
  boost::asio::io_context context{1};
  boost::asio::local::stream_protocol::socket socket(context);
  boost::system::error_code code;
  socket.connect(path, code);
  return code;
}

int serve_temporarily(const Settings& settings) try {
  ::prctl(PR_SET_PDEATHSIG, SIGTERM);
  ::dup2(STDERR_FILENO, STDOUT_FILENO);  // standard output is the command's
  for (const char* name : {"NOTIFY_SOCKET", "ORCHESTRATOR_CONTROL_SOCKET"}) ::unsetenv(name);
  const auto imported = import_go_state(settings);
  if (!imported) throw std::runtime_error(imported.error().message);
  if (imported->starts_with("imported")) std::fprintf(stderr, "%s\n", imported->c_str());
  return serve(settings, {.is_quiet = true, .discovers = false});
} catch (const std::exception& error) {
  std::fprintf(stderr, "orchestrator: %s\n", error.what());
  return 1;
}

}  // namespace

TemporaryServer::TemporaryServer(LocalNode& node) {
  std::string directory = "/tmp/orchestrator-XXXXXX";  // short, as a socket's path must be; mode 0700
  if (::mkdtemp(directory.data()) == nullptr) throw std::system_error(errno, std::generic_category(), "/tmp");
  directory_ = directory;
  const auto socket = directory_ / "api";
  const auto settings = node.move_to_socket(socket);
  if (!settings) {
    stop();
    throw std::runtime_error("no server runs, and " + settings.error().message);
  }
  child_ = ::fork();
  if (child_ == 0) ::_exit(serve_temporarily(*settings));
  const auto deadline = std::chrono::steady_clock::now() + std::chrono::minutes(1);
  while (connect_to_socket(socket.string())) {
    if (child_ > 0 && ::waitpid(child_, nullptr, WNOHANG) != 0) child_ = -1;
    const auto now = std::chrono::steady_clock::now();
    if (child_ < 0 || now > deadline) {
      stop();
      throw std::runtime_error("no server runs, and the state cannot be opened without one");
    }
    std::this_thread::sleep_until(now + std::chrono::milliseconds(5));
  }
}

void TemporaryServer::stop() noexcept {
  if (child_ > 0) {
    ::kill(child_, SIGTERM);
    ::waitpid(child_, nullptr, 0);
  }
  std::error_code ignored;
  std::filesystem::remove_all(directory_, ignored);
}

}  // namespace orchestrator
