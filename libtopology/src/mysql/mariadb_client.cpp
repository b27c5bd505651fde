// The client library seam on MariaDB Connector/C.
#include <mysql.h>
// The line above must stay first of the library's headers.
#include <errmsg.h>
#include <fcntl.h>
#include <mariadb_version.h>
#include <openssl/err.h>
#include <openssl/x509.h>
#include <poll.h>
#include <sys/socket.h>

#include <algorithm>
#include <cerrno>
#include <chrono>
#include <cstdlib>
#include <filesystem>
#include <mutex>
#include <utility>

#include "mysql/client_library.hpp"
#include "mysql/client_rows.hpp"
#include "mysql/read_cache.hpp"
#include "mysql/server_text.hpp"

// Connector/C exports this for its trace plugins, but no installed header declares it (ma_pvio.c).
extern "C" int ma_pvio_register_callback(my_bool registers, void (*callback)(int is_write, MYSQL* handle,
                                                                             const unsigned char* data, size_t size));

namespace topology::mysql {
namespace {

// Each connection runs its calls on a stack of this size, name look-ups and TLS handshakes included. Only touched pages
// cost memory, provided that malloc() maps it: a smaller one often fits into a part of the heap that was used before.
// With malloc()'s header it ends just below a page boundary, so that no page is touched for a few bytes.
constexpr std::size_t operation_stack_bytes = std::size_t{256} * 1024 - 64;
// The login touches more of the stack than queries do. A connection that is held gets a new one before this query.
constexpr unsigned query_with_new_stack = 6;
// A connection that rests for so long between its queries gives up its stack meanwhile.
constexpr std::chrono::seconds long_rest{3};
constexpr std::size_t unused_stack_bytes = 64;  // 0 would mean the library's default
// The first size of the packet buffer, which grows as needed. A probe fits into it.
constexpr std::size_t packet_buffer_bytes = 2560;
// A suspended connect has at most this many addresses and reads left to fail through.
constexpr int max_unwinding_steps = 64;

int to_status(WaitFor wait) noexcept {
  return (wait.read ? MYSQL_WAIT_READ : 0) | (wait.write ? MYSQL_WAIT_WRITE : 0);
}

WaitFor from_status(int status) noexcept {
  return {(status & MYSQL_WAIT_READ) != 0, (status & MYSQL_WAIT_WRITE) != 0};
}

// OpenSSL takes an old error of this thread, whoever left it, for one of the call that it is asked about.
void forget_tls_errors(WithTls tls) noexcept {
  if (tls != WithTls::no) {
    ERR_clear_error();
  }
}

void on_transfer(int is_write, MYSQL* handle, const unsigned char* data, std::size_t size);

void initialise_library() {
  static std::once_flag once;
  std::call_once(once, [] {
    mysql_library_init(0, nullptr, nullptr);
    ma_pvio_register_callback(1, on_transfer);
    MYSQL any{};
    mysql_init(&any);
    mysql_options(&any, MYSQL_OPT_NET_BUFFER_LENGTH, &packet_buffer_bytes);  // the library keeps it for the process
    mysql_close(&any);
  });
}

// Plugins that never send the password itself, whatever the server asks for: mysql_clear_password and dialog (PAM) do.
constexpr const char* hashing_plugins =
    "mysql_native_password,caching_sha2_password,sha256_password,client_ed25519,parsec,auth_gssapi_client";

const char* or_null(const std::string& text) noexcept {
  return text.empty() ? nullptr : text.c_str();
}

// Nothing while too little of the first packet has arrived, or if it is no greeting. The lower half of the capabilities
// follows the version text, the connection id and 9 more bytes (MySQL client/server protocol,
// "Protocol::HandshakeV10").
std::optional<bool> greeting_offers_tls(std::string_view packet) noexcept {
  constexpr std::size_t header_bytes = 4;
  const auto byte = [&](std::size_t at) { return std::size_t{static_cast<unsigned char>(packet[at])}; };
  if (packet.size() <= header_bytes || byte(header_bytes) != 10) {
    return std::nullopt;
  }
  packet = packet.substr(header_bytes, byte(0) | (byte(1) << 8U) | (byte(2) << 16U));
  const auto capabilities = std::min(packet.find('\0'), packet.size()) + 14;
  if (capabilities + 2 > packet.size()) {
    return std::nullopt;
  }
  return ((byte(capabilities + 1) << 8U) & CLIENT_SSL) != 0;
}

// The file of the system's authorities, where its directory has no hashed ones (HASH.0); otherwise "", since the whole
// file would be parsed for each connection.
std::string authority_bundle() {
  std::error_code ignored;
  for (std::filesystem::directory_iterator entry(X509_get_default_cert_dir(), ignored), end; entry != end;
       entry.increment(ignored)) {
    if (entry->path().extension() == ".0") {
      return {};
    }
  }
  return std::filesystem::exists(X509_get_default_cert_file(), ignored) ? X509_get_default_cert_file() : "";
}

// Connector/C 3.4.4 to 3.4.9 wait only 5 ms for each step of a TLS handshake (ma_tls_connect() in its openssl.c).
// The session ends this wait at its deadline, by shutting the socket down.
int wait_without_timeout(my_socket socket, my_bool is_read, int /*timeout*/) noexcept {
  pollfd request{.fd = socket, .events = static_cast<short>(is_read != 0 ? POLLIN : POLLOUT), .revents = 0};
  int ready = 0;
  while ((ready = ::poll(&request, 1, -1)) < 0 && errno == EINTR) {
  }
  return ready;
}

bool uses_openssl() noexcept {
  const char* name = "";
  mariadb_get_infov(nullptr, MARIADB_TLS_LIBRARY, static_cast<void*>(&name));
  return std::string_view(name).starts_with("OpenSSL");
}

class MariadbConnection;
thread_local MariadbConnection* connecting = nullptr;  // whose login this thread is running

class MariadbConnection final : public ClientConnection {
 public:
  MariadbConnection() {
    initialise_library();
    mysql_init(&handle_);
    replace_stack(operation_stack_bytes);
  }

  // An idle connection takes leave of the server, which otherwise counts an aborted client and logs it. That is a few
  // bytes for an empty send buffer, so nothing waits.
  ~MariadbConnection() override {
    if (operation_ != Operation::none) {
      abandon();
    }
    free_result();
    mysql_close(&handle_);
  }

  bool connect_may_block(WithTls tls) const noexcept override { return tls != WithTls::no; }

  WaitFor start_connect(const ConnectOptions& options, const ConnectAttempt& attempt) override {
    options_ = options;
    attempt_ = attempt;
    forget_tls_errors(attempt_.tls);
    apply_options();
    connecting = this;
    errno = 0;
    return finish_connect(
        begin(Operation::connect,
              mysql_real_connect_start(&connected_, &handle_, attempt_.host.c_str(), options_.credentials.user.c_str(),
                                       options_.credentials.password.c_str(), nullptr, options_.server.port, nullptr,
                                       CLIENT_MULTI_STATEMENTS)));
  }

  WaitFor start_query(std::string_view statements) override {
    const auto now = std::chrono::steady_clock::now();
    rests_long_ = now - std::exchange(last_query_, now) > long_rest;
    if (++queries_ == query_with_new_stack) {
      replace_stack(operation_stack_bytes);
    }
    prepare_call();
    read_cache_.restore(handle_);
    return begin(Operation::query, mysql_real_query_start(&status_, &handle_, statements.data(), statements.size()));
  }

  WaitFor start_store_result() override {
    prepare_call();

    free_result();
    return begin(Operation::store_result, mysql_store_result_start(&result_, &handle_));
  }

  WaitFor start_next_result() override {
    prepare_call();

    return begin(Operation::next_result, mysql_next_result_start(&status_, &handle_));
  }

  WaitFor start_ping() override {
    prepare_call();
    return begin(Operation::ping, mysql_ping_start(&status_, &handle_));
  }

  WaitFor start_close() override {
    prepare_call();

    // The library frees the handle's members when this ends; initialising it anew keeps the destructor valid.
    return finish_close(begin(Operation::close, mysql_close_start(&handle_)));
  }

  WaitFor resume(WaitFor ready) override { return resume_with(to_status(ready)); }

  // mariadb_rpl_fetch() would parse the events, and does not know all of MySQL's.
  bool open_binary_log(const std::string& file) override {
    ::fcntl(socket(), F_SETFL, ::fcntl(socket(), F_GETFL) & ~O_NONBLOCK);
    read_cache_.restore(handle_);
    forget_tls_errors(attempt_.tls);
    // Position 4, the flag BINLOG_DUMP_NON_BLOCK, and server id 0, which displaces no replica.
    const auto request = std::string("\4\0\0\0\1\0\0\0\0\0", 10) + file;
    return handle_.methods->db_command(&handle_, COM_BINLOG_DUMP, request.data(), request.size(), 1, nullptr) == 0;
  }

  std::optional<std::string_view> read_event() override {
    forget_tls_errors(attempt_.tls);
    const auto size = mysql_net_read_packet(&handle_);
    if (size == packet_error || size == 0) {
      return std::nullopt;
    }
    const std::string_view packet(reinterpret_cast<const char*>(handle_.net.read_pos), size);
    return packet.front() == '\0' ? packet.substr(1) : std::string_view();
  }

  void abandon() noexcept override {
    if (const int open_socket = socket(); open_socket >= 0) {
      ::shutdown(open_socket, SHUT_RDWR);  // from here every read and write fails at once
    }
    for (int step = 0; operation_ != Operation::none && step < max_unwinding_steps; ++step) {
      static_cast<void>(resume_with(MYSQL_WAIT_TIMEOUT));
    }
  }

  ResultSet take_result() override {
    if (!has_more_results()) {
      read_cache_.release(handle_);
    }
    if (result_ == nullptr) {
      return {};
    }
    ResultSet result = copy_rows(result_);
    free_result();
    if (rests_long_ && !has_more_results()) {
      replace_stack(unused_stack_bytes);
    }
    return result;
  }

  bool has_more_results() const noexcept override { return mysql_more_results(handle()) != 0; }
  unsigned error_number() const noexcept override { return mysql_errno(handle()); }
  std::string error_text() const override { return as_utf8(mysql_error(handle())); }
  bool is_port_closed() const noexcept override { return is_port_closed_; }

  int socket() const noexcept override {
    return handle_.net.pvio == nullptr && operation_ == Operation::none ? -1 : mysql_get_socket(handle());
  }

  std::string_view server_version() const noexcept override {
    return handle_.server_version == nullptr ? "" : handle_.server_version;
  }

  std::optional<bool> offers_tls() const noexcept override { return offers_tls_; }

  std::string_view tls_cipher() const noexcept override {
    const char* cipher = mysql_get_ssl_cipher(handle());
    return cipher == nullptr ? "" : cipher;
  }

  std::uint64_t connection_id() const noexcept override { return handle_.thread_id; }

  // The library calls this after each read of a login, before it parses the bytes.
  void on_received(const MYSQL* reader, std::string_view bytes) {
    if (reader != &handle_ || offers_tls_) {
      return;
    }
    offers_tls_ = greeting_offers_tls(greeting_.append(bytes));
    if (offers_tls_) {
      greeting_ = std::string();
      apply_login_options(*offers_tls_ && attempt_.tls != WithTls::no);
    }
  }

 private:
  enum class Operation { none, connect, query, store_result, next_result, ping, close };

  // The library's getters take a pointer to non-const without changing anything.
  MYSQL* handle() const noexcept { return const_cast<MYSQL*>(&handle_); }

  // Frees the old one unless a call is suspended: mysql_optionsv() in Connector/C's mariadb_lib.c.
  void replace_stack(std::size_t bytes) noexcept {
    mysql_options(&handle_, MYSQL_OPT_NONBLOCK, &bytes);
    stack_bytes_ = bytes;
  }

  void prepare_call() noexcept {
    forget_tls_errors(attempt_.tls);
    if (stack_bytes_ != operation_stack_bytes) {
      replace_stack(operation_stack_bytes);
    }
  }

  WaitFor begin(Operation operation, int status) noexcept {
    operation_ = status == 0 ? Operation::none : operation;
    return from_status(status);
  }

  WaitFor resume_with(int status) {
    forget_tls_errors(attempt_.tls);

    switch (operation_) {
      case Operation::none:
        return {};
      case Operation::connect:
        connecting = this;
        errno = 0;
        return finish_connect(begin(operation_, mysql_real_connect_cont(&connected_, &handle_, status)));
      case Operation::query:
        return begin(operation_, mysql_real_query_cont(&status_, &handle_, status));
      case Operation::store_result:
        return begin(operation_, mysql_store_result_cont(&result_, &handle_, status));
      case Operation::next_result:
        return begin(operation_, mysql_next_result_cont(&status_, &handle_, status));
      case Operation::ping:
        return begin(operation_, mysql_ping_cont(&status_, &handle_, status));
      case Operation::close:
        return finish_close(begin(operation_, mysql_close_cont(&handle_, status)));
    }
    return {};
  }

  // The library leaves the socket in blocking mode, which TLS would then read in.
  WaitFor finish_connect(WaitFor wait) noexcept {
    connecting = nullptr;
    is_port_closed_ = errno == ECONNREFUSED;  // tried on Connector/C 3.3.20; otherwise the caller tries the port
    if (const int open_socket = socket(); !wait && open_socket >= 0) {
      ::fcntl(open_socket, F_SETFL, ::fcntl(open_socket, F_GETFL) | O_NONBLOCK);
      mysql_options(&handle_, MARIADB_OPT_IO_WAIT, nullptr);
      mysql_options(&handle_, MYSQL_OPT_CONNECT_ATTR_RESET, nullptr);  // they have been sent, and take 8 KiB
      read_cache_.release(handle_);
    }
    return wait;
  }

  WaitFor finish_close(WaitFor wait) {
    if (!wait) {
      mysql_init(&handle_);
    }
    return wait;
  }

  void free_result() noexcept {
    if (result_ != nullptr) {
      mysql_free_result(result_);
      result_ = nullptr;
    }
  }

  void apply_options() {
    const unsigned off = 0;
    mysql_options(&handle_, MYSQL_OPT_LOCAL_INFILE, &off);
    const unsigned protocol = MYSQL_PROTOCOL_TCP;  // "localhost" must not mean a Unix socket
    mysql_options(&handle_, MYSQL_OPT_PROTOCOL, &protocol);
    mysql_options(&handle_, MYSQL_SET_CHARSET_NAME, "utf8mb4");
    // The greeting does not tell the server's default, and a held connection must not keep an old snapshot.
    if (options_.enables_autocommit) {
      mysql_options(&handle_, MYSQL_INIT_COMMAND, "SET autocommit = 1");
    }
    mysql_options4(&handle_, MYSQL_OPT_CONNECT_ATTR_ADD, "program_name", options_.program_name.c_str());
    const my_bool no = 0;
    mysql_options(&handle_, MYSQL_OPT_SSL_VERIFY_SERVER_CERT, &no);  // the default of 3.4 would request TLS
    mysql_options(&handle_, MYSQL_OPT_SSL_ENFORCE, &no);
    mysql_options(&handle_, MARIADB_OPT_RESTRICTED_AUTH, "-");  // no login before apply_login_options()
  }

  // TLS is requested only after the server has offered it. Otherwise the library would continue without TLS, and
  // caching_sha2_password would still send the password in clear text (is_connection_secure() in caching_sha2_pw.c).
  void apply_login_options(bool uses_tls) {
    if (!uses_tls && attempt_.tls == WithTls::yes) {
      return;
    }
    auto& tls = options_.tls;
    const bool is_verified = uses_tls && !attempt_.is_anonymous && verifies_chain(tls);
    mysql_options(&handle_, MARIADB_OPT_RESTRICTED_AUTH, is_verified && verifies_name(tls) ? nullptr : hashing_plugins);
    if (!uses_tls) {
      return;
    }
    mysql_optionsv(&handle_, MARIADB_OPT_IO_WAIT, wait_without_timeout);
    // CertificateCheck needs OpenSSL. Without it, the library verifies the chain only together with the name.
    const my_bool verify = is_verified && (verifies_name(tls) || !uses_openssl()) ? 1 : 0;
    mysql_options(&handle_, MYSQL_OPT_SSL_VERIFY_SERVER_CERT, &verify);
    // Given no CA, the library parses the system's whole bundle, which takes far longer than the login. Given a
    // directory, it loads only what a verification needs (ma_tls_set_certs() in its openssl.c).
    if (tls.ca_file.empty() && tls.ca_path.empty() && (verifies_chain(tls) || uses_openssl())) {
      if (verifies_chain(tls)) {
        static const std::string bundle = authority_bundle();
        tls.ca_file = bundle;
      }
      tls.ca_path = X509_get_default_cert_dir();
    }
    mysql_ssl_set(&handle_, or_null(tls.key_file), or_null(tls.certificate_file), or_null(tls.ca_file),
                  or_null(tls.ca_path), nullptr);
  }

  MYSQL handle_{};
  ReadCache read_cache_;  // queries have it; the answer to a ping is a single packet
  MYSQL* connected_ = nullptr;
  MYSQL_RES* result_ = nullptr;
  int status_ = 0;
  bool is_port_closed_ = false;
  bool rests_long_ = false;
  std::string greeting_;  // until it is understood
  std::optional<bool> offers_tls_;
  std::size_t stack_bytes_ = 0;
  std::chrono::steady_clock::time_point last_query_ = std::chrono::steady_clock::now();
  std::uint64_t queries_ = 0;
  Operation operation_ = Operation::none;
  ConnectOptions options_;
  ConnectAttempt attempt_;
};

// The library calls this for every connection of the process. A failed read has the size -1.
void on_transfer(int is_write, MYSQL* handle, const unsigned char* data, std::size_t size) {
  if (connecting != nullptr && is_write == 0 && static_cast<ssize_t>(size) > 0) {
    connecting->on_received(handle, {reinterpret_cast<const char*>(data), size});
  }
}

}  // namespace

std::unique_ptr<ClientConnection> make_client_connection() {
  return std::make_unique<MariadbConnection>();
}

std::string missing_client_plugins() {
  initialise_library();
  MYSQL handle{};
  mysql_init(&handle);
  constexpr int authentication_plugin = 2;
  std::string missing;
  for (const char* name : {"caching_sha2_password", "client_ed25519", "sha256_password"}) {
    if (mysql_client_find_plugin(&handle, name, authentication_plugin) == nullptr) {
      missing.append(missing.empty() ? "" : ", ").append(name);
    }
  }
  mysql_close(&handle);
  return missing;
}

std::string client_plugin_directory() {
  const char* from_environment = std::getenv("MARIADB_PLUGIN_DIR");
  return from_environment == nullptr ? MARIADB_PLUGINDIR : from_environment;
}

std::string client_plugin_package() {
  return "Debian package libmariadb3";
}

}  // namespace topology::mysql
