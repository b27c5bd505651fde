// ClientConnection on Oracle's libmysqlclient. What its manual leaves open is taken from sql-common/client.cc.
#include <mysql.h>
#include <mysqld_error.h>
#include <openssl/err.h>
#include <openssl/x509.h>
#include <poll.h>
#include <sys/socket.h>

#include <cerrno>
#include <cstdlib>
#include <cstring>

#include "mysql/client_library.hpp"
#include "mysql/client_rows.hpp"
#include "mysql/server_error.hpp"
#include "mysql/server_text.hpp"

namespace topology::mysql {
namespace {

// Older servers do not know the collation in the library's handshake, and would use their default character set.
// MYSQL_INIT_COMMAND would block.
constexpr std::string_view session_setup = "SET NAMES utf8mb4 COLLATE utf8mb4_general_ci, autocommit = 1";
// Since version 9.0 this plugin is a separate file.
constexpr const char* native_plugin = "mysql_native_password";
// Frees the thread of an abandoned login. Non-blocking calls have no timeout.
constexpr unsigned blocking_timeout_seconds = 30;
// A writable socket accepts at least this much.
constexpr std::size_t min_write_bytes = 1024;
constexpr int max_unwinding_steps = 64;

// Initializes the library on the first call.
bool load_native_plugin() {
  static const bool loaded = [] {
    mysql_library_init(0, nullptr, nullptr);
    MYSQL handle{};
    mysql_init(&handle);
    const bool found = mysql_client_find_plugin(&handle, native_plugin, MYSQL_CLIENT_AUTHENTICATION_PLUGIN) != nullptr;
    mysql_close(&handle);
    return found;
  }();
  return loaded;
}

// The environment variable, if any, that enables plugins regardless of a connection's options.
const char* plugin_override() noexcept {
  for (const char* name : {"LIBMYSQL_ENABLE_CLEARTEXT_PLUGIN", "LIBMYSQL_PLUGINS"}) {
    if (std::getenv(name) != nullptr) {
      return name;
    }
  }
  return nullptr;
}

// The library follows the greeting by itself, and its plugins ask whether the connection is really encrypted
// (is_secure_transport() in client_authentication.cc).
mysql_ssl_mode ssl_mode(const TlsOptions& options, WithTls tls) noexcept {
  if (tls != WithTls::yes) {
    return tls == WithTls::no ? SSL_MODE_DISABLED : SSL_MODE_PREFERRED;
  }
  if (options.mode == TlsMode::verify_identity) {
    return SSL_MODE_VERIFY_IDENTITY;
  }
  return verifies_chain(options) ? SSL_MODE_VERIFY_CA : SSL_MODE_REQUIRED;
}

class MysqlConnection final : public ClientConnection {
 public:
  MysqlConnection() {
    load_native_plugin();
    mysql_init(&handle_);
  }

  // mysql_close() sends COM_QUIT on an idle connection, and waits for no answer.
  ~MysqlConnection() override {
    if (operation_ != Operation::none || handle_.status != MYSQL_STATUS_READY) {
      abandon();
    }
    free_result();
    mysql_close(&handle_);
  }

  // The login blocks when the server asks for another authentication plugin than its default.
  bool connect_may_block(WithTls /*tls*/) const noexcept override { return true; }

  WaitFor start_connect(const ConnectOptions& options, const ConnectAttempt& attempt) override {
    options_ = options;
    attempt_ = attempt;
    if (const char* name = plugin_override(); name != nullptr && !verifies_identity() && !attempt_.is_anonymous) {
      error_number_ = server_errno::client_plugin_not_loaded;
      error_text_ = std::string(name) + " could let an unverified server ask for the password in clear text; unset it";
      return {};
    }
    apply_options();
    apply_tls_options();
    return begin(Operation::connect);
  }

  WaitFor start_query(std::string_view statements) override {
    statements_ = statements;
    writes_left_ = statements.size() / min_write_bytes;
    return begin(Operation::query);
  }

  WaitFor start_store_result() override {
    free_result();
    return begin(Operation::store_result);
  }

  WaitFor start_next_result() override { return begin(Operation::next_result); }

  // The library has no non-blocking ping.
  WaitFor start_ping() override { return start_query("DO 0"); }

  // The destructor closes without waiting.
  WaitFor start_close() override { return {}; }

  // The library does not say what it waits for. It also returns between two steps that need no waiting, and during the
  // TCP handshake; in both cases no system call has failed with EAGAIN, and it can continue once the socket is
  // writable.
  WaitFor resume(WaitFor /*ready*/) override {
    auto status = step();
    // Repeat the call until the statements must have been sent. After that, EAGAIN comes from a read.
    for (; status == NET_ASYNC_NOT_READY && writes_left_ > 0; --writes_left_) {
      if (!is_writable()) {
        return {.write = true};
      }
      status = step();
    }
    if (status == NET_ASYNC_NOT_READY) {
      return {.read = would_block_, .write = !would_block_};
    }
    const auto ended = operation_;
    operation_ = Operation::none;
    writes_left_ = 0;
    // An error among the rows is reported as a complete call without a result.
    if (status == NET_ASYNC_ERROR || (ended != Operation::connect && mysql_errno(&handle_) != 0)) {
      keep_error();
    } else if (ended == Operation::connect && has_escaped_verification()) {
      error_number_ = server_errno::client_tls;
      error_text_ = "libmysqlclient uses another OpenSSL than this program, so the certificate cannot be verified";
    } else if (ended == Operation::connect && options_.enables_autocommit) {
      return start_query(session_setup);
    }
    return {};
  }

  bool open_binary_log(const std::string& file) override {
    constexpr unsigned ends_at_last_event = 1;  // BINLOG_DUMP_NON_BLOCK
    log_.file_name = file.c_str();
    log_.start_position = 4;
    log_.flags = ends_at_last_event;
    return keep_error(mysql_binlog_open(&handle_, &log_));
  }

  std::optional<std::string_view> read_event() override {
    if (!keep_error(mysql_binlog_fetch(&handle_, &log_))) {
      return std::nullopt;
    }
    return log_.size == 0 ? std::string_view()
                          : std::string_view(reinterpret_cast<const char*>(log_.buffer), log_.size).substr(1);
  }

  void abandon() noexcept override {
    if (const int open_socket = socket(); open_socket >= 0) {
      ::shutdown(open_socket, SHUT_RDWR);
    }
    // The operation frees its memory when it fails.
    for (int steps = 0; steps < max_unwinding_steps && step() == NET_ASYNC_NOT_READY; ++steps) {
    }
    operation_ = Operation::none;
  }

  ResultSet take_result() override {
    ResultSet result = result_ == nullptr ? ResultSet() : copy_rows(result_);
    free_result();
    return result;
  }

  bool has_more_results() const noexcept override { return mysql_more_results(handle()); }
  unsigned error_number() const noexcept override { return error_number_; }
  std::string error_text() const override { return error_text_; }

  // NET::fd is set only after the TCP handshake, and no call returns the socket. It is the first member of Vio.
  int socket() const noexcept override {
    int descriptor = -1;
    if (handle_.net.vio != nullptr) {
      std::memcpy(&descriptor, handle_.net.vio, sizeof descriptor);
    }
    return descriptor;
  }

  std::string_view server_version() const noexcept override {
    const std::string_view version = handle_.server_version == nullptr ? "" : handle_.server_version;
    constexpr std::string_view mariadb_prefix = "5.5.5-";  // MariaDB 10 sends it for old replicas
    return version.starts_with(mariadb_prefix) ? version.substr(mariadb_prefix.size()) : version;
  }

  std::optional<bool> offers_tls() const noexcept override {
    const auto capabilities = handle_.server_capabilities;
    return capabilities == 0 ? std::nullopt : std::optional((capabilities & CLIENT_SSL) != 0);
  }

  std::string_view tls_cipher() const noexcept override {
    const char* cipher = mysql_get_ssl_cipher(handle());
    return cipher == nullptr ? "" : cipher;
  }

  std::uint64_t connection_id() const noexcept override { return handle_.thread_id; }

 private:
  enum class Operation { none, connect, query, store_result, next_result };

  // The library's getters take a pointer to non-const without changing anything.
  MYSQL* handle() const noexcept { return const_cast<MYSQL*>(&handle_); }

  bool verifies_identity() const noexcept {
    return options_.tls.mode == TlsMode::verify_identity && attempt_.tls == WithTls::yes;
  }

  // The library has no mode that verifies only if TLS is offered, which leaves that to CertificateCheck.
  bool has_escaped_verification() const noexcept {
    return attempt_.tls == WithTls::if_offered && verifies_name(options_.tls) && !tls_cipher().empty() &&
           attempt_.check->key().empty();
  }

  bool is_writable() const noexcept {
    pollfd request{.fd = socket(), .events = POLLOUT, .revents = 0};
    return ::poll(&request, 1, 0) > 0;
  }

  bool keep_error(int status) {
    error_number_ = mysql_errno(&handle_);
    error_text_ = as_utf8(mysql_error(&handle_));
    return status == 0;
  }

  WaitFor begin(Operation operation) {
    operation_ = operation;
    error_number_ = 0;
    return resume({});
  }

  net_async_status step() noexcept {
    ERR_clear_error();  // OpenSSL would take an old error of this thread for one of this call
    errno = 0;
    const auto status = call_library();
    would_block_ = errno == EAGAIN;
    return status;
  }

  net_async_status call_library() noexcept {
    switch (operation_) {
      case Operation::none:
        break;
      case Operation::connect:
        return mysql_real_connect_nonblocking(&handle_, attempt_.host.c_str(), options_.credentials.user.c_str(),
                                              options_.credentials.password.c_str(), nullptr, options_.server.port,
                                              nullptr, CLIENT_MULTI_STATEMENTS);
      case Operation::query:
        return mysql_real_query_nonblocking(&handle_, statements_.data(), statements_.size());
      case Operation::store_result:
        return mysql_store_result_nonblocking(&handle_, &result_);
      case Operation::next_result:
        return mysql_next_result_nonblocking(&handle_);
    }
    return NET_ASYNC_COMPLETE;
  }

  void keep_error() {
    error_number_ = mysql_errno(&handle_);
    error_text_ = as_utf8(mysql_error(&handle_));
    // The library reports some network errors with a server's numbers, which would count as a sign of life.
    if (error_number_ == 0 ||
        (error_number_ >= ER_NET_READ_ERROR_FROM_PIPE && error_number_ <= ER_NET_WRITE_INTERRUPTED && socket() < 0)) {
      error_number_ = server_errno::client_server_lost;
    }
    if (error_number_ != server_errno::client_plugin_not_loaded) {
      return;
    }
    // The rest of the text is about the plugin directory of apply_options().
    error_text_ = error_text_.substr(0, error_text_.find(':'));
    for (const char* name : {"'mysql_clear_password'", "'dialog'"}) {
      if (!verifies_identity() && error_text_.contains(name)) {
        error_number_ = server_errno::connector_plugin_not_allowed;
      }
    }
  }

  void free_result() noexcept {
    mysql_free_result(result_);
    result_ = nullptr;
  }

  void apply_options() {
    const unsigned off = 0;
    mysql_options(&handle_, MYSQL_OPT_LOCAL_INFILE, &off);
    const unsigned protocol = MYSQL_PROTOCOL_TCP;  // "localhost" must not mean a Unix socket
    mysql_options(&handle_, MYSQL_OPT_PROTOCOL, &protocol);
    mysql_options(&handle_, MYSQL_SET_CHARSET_NAME, "utf8mb4");
    mysql_options(&handle_, MYSQL_OPT_READ_TIMEOUT, &blocking_timeout_seconds);
    mysql_options(&handle_, MYSQL_OPT_WRITE_TIMEOUT, &blocking_timeout_seconds);
    mysql_options4(&handle_, MYSQL_OPT_CONNECT_ATTR_ADD, "program_name", options_.program_name.c_str());
    const bool on = true;  // caching_sha2_password needs the key without TLS
    mysql_options(&handle_, MYSQL_OPT_GET_SERVER_PUBLIC_KEY, &on);
    const bool clear_text = verifies_identity();
    mysql_options(&handle_, MYSQL_ENABLE_CLEARTEXT_PLUGIN, &clear_text);
    // The library has no list of permitted plugins, and one that is loaded serves every connection. So none is loaded.
    mysql_options(&handle_, MYSQL_PLUGIN_DIR, "/dev/null");
  }

  void apply_tls_options() {
    auto& tls = options_.tls;
    const unsigned mode = ssl_mode(tls, attempt_.tls);
    if (verifies_chain(tls) && tls.ca_file.empty() && tls.ca_path.empty()) {
      tls.ca_path = X509_get_default_cert_dir();
    }
    set_path(MYSQL_OPT_SSL_CA, tls.ca_file);
    set_path(MYSQL_OPT_SSL_CAPATH, tls.ca_path);
    set_path(MYSQL_OPT_SSL_CERT, tls.certificate_file);
    set_path(MYSQL_OPT_SSL_KEY, tls.key_file);
    mysql_options(&handle_, MYSQL_OPT_SSL_MODE, &mode);  // last, because the paths may change it
  }

  void set_path(mysql_option option, const std::string& path) {
    if (!path.empty()) {
      mysql_options(&handle_, option, path.c_str());
    }
  }

  MYSQL handle_{};
  MYSQL_RES* result_ = nullptr;
  MYSQL_RPL log_{};
  Operation operation_ = Operation::none;
  std::string statements_;  // a copy, because abandon() may repeat the call after the caller has gone
  std::size_t writes_left_ = 0;
  bool would_block_ = false;
  unsigned error_number_ = 0;
  std::string error_text_;
  ConnectOptions options_;
  ConnectAttempt attempt_;
};

}  // namespace

std::unique_ptr<ClientConnection> make_client_connection() {
  return std::make_unique<MysqlConnection>();
}

std::string missing_client_plugins() {
  return load_native_plugin() ? "" : native_plugin;
}

std::string client_plugin_directory() {
  const char* from_environment = std::getenv("LIBMYSQL_PLUGIN_DIR");
  return from_environment == nullptr ? "the plugin directory of libmysqlclient" : from_environment;
}

std::string client_plugin_package() {
  return "install MySQL's client plugins, or set LIBMYSQL_PLUGIN_DIR";
}

}  // namespace topology::mysql
