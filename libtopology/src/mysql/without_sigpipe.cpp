// Keeps the client libraries from changing or raising SIGPIPE.
#include "mysql/without_sigpipe.hpp"

#include <pthread.h>

#include <cerrno>
#include <csignal>
#include <mutex>
#include <utility>

namespace topology::mysql {
namespace {

// Blocks the signal in this thread until the end of the expression, and then discards it if it has been raised.
class Blocked {
 public:
  explicit Blocked(ClientConnection& connection) noexcept : connection_(&connection) {
    ::sigemptyset(&pipe_);
    ::sigaddset(&pipe_, SIGPIPE);
    ::pthread_sigmask(SIG_BLOCK, &pipe_, &before_);
  }
  Blocked(const Blocked&) = delete;
  Blocked& operator=(const Blocked&) = delete;
  ~Blocked() {
    if (::sigismember(&before_, SIGPIPE) == 1) return;
    const int cause = errno;
    const timespec at_once{};
    ::sigtimedwait(&pipe_, nullptr, &at_once);
    ::pthread_sigmask(SIG_SETMASK, &before_, nullptr);
    errno = cause;
  }

  ClientConnection* operator->() const noexcept { return connection_; }

 private:
  ClientConnection* connection_;
  sigset_t pipe_{};
  sigset_t before_{};
};

class ConnectionWithoutSigpipe final : public ClientConnection {
 public:
  ~ConnectionWithoutSigpipe() override {
    const Blocked while_closing(*inner_);
    inner_.reset();
  }

  WaitFor start_connect(const ConnectOptions& options, const ConnectAttempt& attempt) override {
    return Blocked(*inner_)->start_connect(options, attempt);
  }
  WaitFor start_query(std::string_view statements) override { return Blocked(*inner_)->start_query(statements); }
  WaitFor start_store_result() override { return Blocked(*inner_)->start_store_result(); }
  WaitFor start_next_result() override { return Blocked(*inner_)->start_next_result(); }
  WaitFor start_ping() override { return Blocked(*inner_)->start_ping(); }
  WaitFor start_close() override { return Blocked(*inner_)->start_close(); }
  WaitFor resume(WaitFor ready) override { return Blocked(*inner_)->resume(ready); }
  bool open_binary_log(const std::string& file) override { return Blocked(*inner_)->open_binary_log(file); }
  std::optional<std::string_view> read_event() override { return Blocked(*inner_)->read_event(); }
  void abandon() noexcept override { Blocked(*inner_)->abandon(); }

  bool connect_may_block(WithTls tls) const noexcept override { return inner_->connect_may_block(tls); }
  ResultSet take_result() override { return inner_->take_result(); }
  bool has_more_results() const noexcept override { return inner_->has_more_results(); }
  unsigned error_number() const noexcept override { return inner_->error_number(); }
  std::string error_text() const override { return inner_->error_text(); }
  bool is_port_closed() const noexcept override { return inner_->is_port_closed(); }
  std::optional<bool> offers_tls() const noexcept override { return inner_->offers_tls(); }
  int socket() const noexcept override { return inner_->socket(); }
  std::string_view server_version() const noexcept override { return inner_->server_version(); }
  std::string_view tls_cipher() const noexcept override { return inner_->tls_cipher(); }
  std::uint64_t connection_id() const noexcept override { return inner_->connection_id(); }

 private:
  std::unique_ptr<ClientConnection> inner_ = make_client_connection();
};

struct sigaction sigpipe_action() {
  struct sigaction action{};
  ::sigaction(SIGPIPE, nullptr, &action);
  return action;
}

}  // namespace

std::unique_ptr<ClientConnection> make_connection_without_sigpipe() {
  static std::once_flag is_initialized;
  std::call_once(is_initialized, [] {
    const auto before = sigpipe_action();
    static_cast<void>(make_client_connection());
    ::sigaction(SIGPIPE, &before, nullptr);
  });
  if (sigpipe_action().sa_handler == SIG_IGN) return make_client_connection();
  return std::make_unique<ConnectionWithoutSigpipe>();
}

}  // namespace topology::mysql
