// Forks the server and waits for its socket.
#include "server/temporary_server.hpp"

#include <fmt/format.h>
#include <sys/prctl.h>
#include <sys/stat.h>
#include <sys/wait.h>
#include <unistd.h>

#include <boost/asio/connect.hpp>
#include <boost/asio/io_context.hpp>
#include <boost/asio/ip/tcp.hpp>
#include <boost/asio/local/stream_protocol.hpp>
#include <csignal>
#include <cstdio>
#include <cstdlib>
#include <stdexcept>
#include <thread>

#include "node/go_state.hpp"
#include "node/settings_data.hpp"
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

// The real server could not open files that another user has made.
void check_state_owner(const Configuration& configuration) {
  if (configuration.backend.kind != BackendKind::sqlite) return;
  const std::string& file = configuration.backend.sqlite_file;
  if (file == ":memory:") throw std::runtime_error("no server runs, and SQLite3DataFile keeps nothing");
  const auto directory = std::filesystem::absolute(file).parent_path();
  struct stat found{};
  const bool exists = ::stat(file.c_str(), &found) == 0 || ::stat(directory.c_str(), &found) == 0;
  if (exists && ::geteuid() == 0 && found.st_uid != 0) {
    throw std::runtime_error(
        fmt::format("no server runs, and {} belongs to user {}; start the server, or run this command as that user",
                    file, found.st_uid));
  }
}

int serve_temporarily(Configuration configuration, const ConfigurationFiles& files) try {
  ::prctl(PR_SET_PDEATHSIG, SIGTERM);
  ::dup2(STDERR_FILENO, STDOUT_FILENO);  // standard output is the command's
  for (const char* name : {"NOTIFY_SOCKET", "ORCHESTRATOR_CONTROL_SOCKET"}) ::unsetenv(name);
  const auto imported = import_go_state(configuration);
  if (!imported) throw std::runtime_error(imported.error().message());
  if (imported->starts_with("imported")) std::fprintf(stderr, "%s\n", imported->c_str());
  configuration.general.debug = false;
  return serve(SettingsData{std::move(configuration), files}.to_settings(), {.is_quiet = true, .discovers = false});
} catch (const std::exception& error) {
  std::fprintf(stderr, "orchestrator: %s\n", error.what());
  return 1;
}

}  // namespace

bool is_nobody_listening(const Configuration& configuration, const std::string& host, std::uint16_t port) {
  using Tcp = boost::asio::ip::tcp;
  boost::system::error_code code;
  if (!configuration.http.listen_socket.empty()) {
    code = connect_to_socket(configuration.http.listen_socket);
    return code == boost::asio::error::connection_refused || code == boost::system::errc::no_such_file_or_directory;
  }
  boost::asio::io_context context{1};
  const auto endpoints = Tcp::resolver(context).resolve(host, std::to_string(port), code);
  Tcp::socket socket(context);
  boost::asio::async_connect(socket, endpoints,
                             [&code](const boost::system::error_code& result, const auto&) { code = result; });
  context.run_for(std::chrono::seconds(1));
  return code == boost::asio::error::connection_refused;
}

TemporaryServer::TemporaryServer(Configuration configuration, const ConfigurationFiles& files) {
  check_state_owner(configuration);
  std::string directory = "/tmp/orchestrator-XXXXXX";  // short, as a socket's path must be; mode 0700
  if (::mkdtemp(directory.data()) == nullptr) throw std::system_error(errno, std::generic_category(), "/tmp");
  directory_ = directory;
  configuration.http.listen_socket = socket();
  configuration.api_tls.use_ssl = configuration.api_tls.use_mutual_tls = false;
  child_ = ::fork();
  if (child_ == 0) ::_exit(serve_temporarily(std::move(configuration), files));
  const auto deadline = std::chrono::steady_clock::now() + std::chrono::minutes(1);
  while (connect_to_socket(socket())) {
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
