// Derives the node's addresses from its configuration.
#include "orchestrator/local_node.hpp"

#include <fmt/format.h>
#include <sys/stat.h>
#include <unistd.h>

#include <boost/asio/connect.hpp>
#include <boost/asio/io_context.hpp>
#include <boost/asio/ip/tcp.hpp>
#include <boost/asio/local/stream_protocol.hpp>

#include "configuration/address.hpp"
#include "node/go_state.hpp"
#include "node/local_access.hpp"
#include "node/settings_data.hpp"
#include "settings/raft_addresses.hpp"

namespace orchestrator {
namespace {

HostPort listening_address(const Configuration& configuration) {
  HostPort address = parse_listen_address(configuration.http.listen_address).value_or(HostPort{"", 3000});
  const bool is_everywhere = address.host.empty() || address.host == "0.0.0.0" || address.host == "::";
  if (is_everywhere || !configuration.http.listen_socket.empty()) address.host = "127.0.0.1";
  return address;
}

// These two are false when that is not certain.
bool is_nobody_at_socket(const std::string& path) {
  boost::asio::io_context context{1};
  boost::asio::local::stream_protocol::socket socket(context);
  boost::system::error_code code;
  socket.connect(path, code);
  return code == boost::asio::error::connection_refused || code == boost::system::errc::no_such_file_or_directory;
}

bool is_nobody_at_address(const HostPort& address) {
  using Tcp = boost::asio::ip::tcp;
  boost::asio::io_context context{1};
  boost::system::error_code code;
  const auto endpoints = Tcp::resolver(context).resolve(address.host, std::to_string(address.port), code);
  Tcp::socket socket(context);
  boost::asio::async_connect(socket, endpoints,
                             [&code](const boost::system::error_code& result, const auto&) { code = result; });
  context.run_for(std::chrono::seconds(1));
  return code == boost::asio::error::connection_refused;
}

// "" if this process may serve the state. The real node could not open files that another user has created.
std::string find_state_obstacle(const Configuration& configuration) {
  if (configuration.backend.kind != BackendKind::sqlite) return {};
  const std::string& file = configuration.backend.sqlite_file;
  if (file == ":memory:") return "SQLite3DataFile keeps nothing";
  const auto directory = std::filesystem::absolute(file).parent_path();
  struct stat found{};
  const bool exists = ::stat(file.c_str(), &found) == 0 || ::stat(directory.c_str(), &found) == 0;
  if (!exists || ::geteuid() != 0 || found.st_uid == 0) return {};
  return fmt::format("{} belongs to user {}; start the server, or run this command as that user", file, found.st_uid);
}

Settings at_socket(const Settings& settings, const std::filesystem::path& socket) {
  auto data = SettingsData::of(settings);
  data.configuration.http.listen_socket = socket.string();
  data.configuration.api_tls.use_ssl = data.configuration.api_tls.use_mutual_tls = false;
  data.configuration.general.debug = false;
  return data.to_settings();
}

}  // namespace

NodeResult<std::string> import_go_state(const Settings& settings) {
  const auto imported = import_go_state(SettingsData::of(settings).configuration);
  if (!imported) return NodeError{NodeErrc::cannot_start, imported.error().message()};
  return *imported;
}

NodeResult<void> reload_running_node(const std::filesystem::path& configuration) {
  auto error = reload_running_server(configuration_files(configuration));
  if (!error.empty()) return NodeError{NodeErrc::failed, std::move(error)};
  return {};
}

boost::system::result<LocalNode, SettingsError> LocalNode::find(const std::filesystem::path& configuration) {
  const auto files = configuration_files(configuration);
  auto outcome = load_configuration(files, process_environment());
  if (!outcome.configuration) return SettingsError{std::move(outcome.diagnostics), outcome.log_format};
  return LocalNode(SettingsData{std::move(*outcome.configuration), files}.to_settings());
}

bool LocalNode::locate() {
  const auto& configuration = SettingsData::of(settings_).configuration;
  const auto address = listening_address(configuration);
  const auto& socket = configuration.http.listen_socket;
  if (configuration.raft.enabled || !is_local_host(address.host) ||
      !(socket.empty() ? is_nobody_at_address(address) : is_nobody_at_socket(socket))) {
    return true;
  }
  const auto other = private_socket(configuration);
  std::error_code ignored;
  if (!exists(other, ignored) || is_nobody_at_socket(other.string())) return false;
  settings_ = at_socket(settings_, other);
  return true;
}

NodeResult<Settings> LocalNode::move_to_socket(const std::filesystem::path& socket) {
  if (auto obstacle = find_state_obstacle(SettingsData::of(settings_).configuration); !obstacle.empty()) {
    return NodeError{NodeErrc::cannot_start, std::move(obstacle)};
  }
  settings_ = at_socket(settings_, socket);
  return settings_;
}

ClientOptions LocalNode::client_options() const {
  const auto& configuration = SettingsData::of(settings_).configuration;
  const auto& tls = configuration.api_tls;
  const auto address = listening_address(configuration);
  ClientOptions options{.user = configuration.authentication.user,
                        .password = configuration.authentication.password.reveal(),
                        .socket_path = configuration.http.listen_socket};
  const bool is_secure = tls.use_ssl && options.socket_path.empty();
  options.urls =
      fmt::format("{}://{}{}/api", is_secure ? "https" : "http",
                  options.socket_path.empty() ? to_text(address) : "localhost", configuration.http.url_prefix);
  if (!is_secure) return options;
  options.verifies_certificate = !tls.skip_verify && !is_local_host(address.host);
  options.ca_file = tls.ca_file;
  if (tls.use_mutual_tls) {
    options.certificate_file = tls.cert_file;
    options.key_file = tls.private_key_file;
  }
  return options;
}

std::uint16_t LocalNode::default_port() const noexcept {
  return SettingsData::of(settings_).configuration.topology.default_instance_port;
}

NodeResult<std::string> LocalNode::create_access_token(const std::string& owner) const {
  const auto socket = local_socket(SettingsData::of(settings_).configuration);
  if (socket.empty()) {
    return NodeError{NodeErrc::unavailable, "a server that keeps nothing on disk has no socket to ask it at"};
  }
  const auto token = ask_for_access_token(socket, owner);
  if (!token) return NodeError{NodeErrc::unavailable, token.error().message()};
  return *token;
}

std::shared_ptr<const std::string> LocalNode::borrow_token() const {
  const auto socket = local_socket(SettingsData::of(settings_).configuration);
  if (socket.empty()) return nullptr;
  const auto token = std::make_shared<const TemporaryToken>(socket);
  return token->text().empty() ? nullptr : std::shared_ptr<const std::string>(token, &token->text());
}

}  // namespace orchestrator
