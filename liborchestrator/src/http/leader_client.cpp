// Asks the node that leads, and keeps connections to it.
#include "http/leader_client.hpp"

#include <boost/asio/error.hpp>
#include <boost/asio/steady_timer.hpp>
#include <boost/asio/this_coro.hpp>
#include <boost/asio/use_awaitable.hpp>
#include <boost/system/system_error.hpp>
#include <charconv>
#include <optional>
#include <utility>
#include <vector>

#include "http/tls.hpp"
#include "net/http_connection.hpp"
#include "net/try.hpp"

namespace orchestrator::http {
namespace {

namespace asio = boost::asio;
using boost::system::error_code;
using net::ConnectError;
using net::ExchangeError;
using net::HttpConnection;
using Clock = std::chrono::steady_clock;
using ConnectionPtr = std::unique_ptr<HttpConnection>;
using TlsContext = std::shared_ptr<asio::ssl::context>;

std::string_view name_of(Method method) {
  switch (method) {
    case Method::head:
      return "HEAD";
    case Method::post:
      return "POST";
    case Method::get:
    case Method::other:
      return "GET";
  }
  return "GET";
}

net::HttpRequest message_of(Question& question, const NodeAddress& leader) {
  net::HttpRequest message{.method = std::string(name_of(question.method)), .target = question.target};
  message.fields.push_back({"Host", leader.authority()});
  for (const auto& [name, value] : question.headers.all()) {
    message.fields.push_back({name, value});
  }
  message.body = std::move(question.body);
  return message;
}

Response response_of(net::HttpResponse message, Method method) {
  Response response;
  response.status = message.status;
  const auto* type = message.find("Content-Type");
  response.content_type = type != nullptr ? *type : std::string();
  if (const auto* length = message.find("Content-Length"); method == Method::head) {
    std::uint64_t bytes = 0;
    if (length != nullptr) {
      std::from_chars(length->data(), length->data() + length->size(), bytes);
    }
    response.absent_body_bytes = bytes;
  }
  for (auto& field : message.fields) {
    response.headers.add(std::move(field.name), std::move(field.value));
  }
  response.body = std::move(message.body);
  return response;
}

// A cancelled exchange ends like one whose connection broke: the caller shall see the cancellation instead.
asio::awaitable<void> throw_if_cancelled() {
  const auto state = co_await asio::this_coro::cancellation_state;
  if (state.cancelled() != asio::cancellation_type::none) {
    throw boost::system::system_error(asio::error::operation_aborted);
  }
}

std::string text_of(const ConnectError& error) {
  switch (error.stage) {
    case ConnectError::Stage::resolving:
      return error.is_timeout() ? "its name was not resolved in time"
                                : "its name cannot be resolved: " + error.code.message();
    case ConnectError::Stage::connecting:
      return error.is_timeout() ? "not connected in time" : error.code.message();
    case ConnectError::Stage::securing:
      break;
  }
  if (error.is_timeout()) {
    return "no TLS handshake in time";
  }
  return error.certificate_problem.empty() ? "TLS handshake: " + error.code.message()
                                           : "its certificate is refused: " + error.certificate_problem;
}

std::string text_of(const ExchangeError& error) {
  if (error.not_sent) {
    return "the question could not be sent: " + error.not_sent.message();
  }
  switch (error.cause) {
    case ExchangeError::Cause::ended:
      return "the connection ended before the answer";
    case ExchangeError::Cause::timed_out:
      return "its host does not answer any more";
    case ExchangeError::Cause::too_long:
      return "its answer is too long";
    case ExchangeError::Cause::broken:
    case ExchangeError::Cause::malformed:
      break;
  }
  return error.code.message();
}

// An answer that is none, or too long a one, would be the same the next time.
bool may_be_better_next_time(const ExchangeError& error) {
  return error.cause != ExchangeError::Cause::too_long && error.cause != ExchangeError::Cause::malformed;
}

Result<TlsContext> make_client_tls_context(const ClientTlsOptions& options) {
  const bool verifies = options.verification == ServerVerification::full;
  auto made = net::make_tls_context({.check = verifies ? net::CertificateCheck::required : net::CertificateCheck::none,
                                     .ca_file = options.ca_file,
                                     .certificate_file = options.certificate_file,
                                     .key_file = options.private_key_file});
  if (made) {
    return std::move(*made);
  }
  const auto& error = made.error();
  using File = net::TlsFileError::File;
  const std::string what = error.path.empty()                ? "CA certificates of the system"
                           : error.file == File::authorities ? "CA file "
                           : error.file == File::certificate ? "client certificate file "
                                                             : "private key file ";
  return Error{error.code, what + error.path};
}

// Ends an exchange that is not wanted any more; looks from time to time as long as it lives.
class Recheck {
 public:
  Recheck(const asio::any_io_executor& executor, HttpConnection& connection, const Question& question,
          std::chrono::milliseconds interval)
      : watched_(std::make_shared<Watched>(executor, connection, question.still_wanted, interval)) {
    look_later(watched_);
  }
  ~Recheck() {
    watched_->connection = nullptr;
    watched_->timer.cancel();
  }
  Recheck(const Recheck&) = delete;
  Recheck& operator=(const Recheck&) = delete;

  [[nodiscard]] bool has_ended_it() const noexcept { return watched_->ended; }

 private:
  struct Watched {
    Watched(const asio::any_io_executor& executor, HttpConnection& of, std::function<bool()> asks,
            std::chrono::milliseconds every)
        : timer(executor), connection(&of), still_wanted(std::move(asks)), interval(every) {}
    asio::steady_timer timer;
    HttpConnection* connection;
    std::function<bool()> still_wanted;
    std::chrono::milliseconds interval;
    bool ended = false;
  };

  static void look_later(const std::shared_ptr<Watched>& watched) {
    watched->timer.expires_after(watched->interval);
    watched->timer.async_wait([watched](const error_code&) {
      if (watched->connection == nullptr) {
        return;
      }
      if (watched->still_wanted()) {
        look_later(watched);
        return;
      }
      watched->ended = true;
      watched->connection->close();
    });
  }

  std::shared_ptr<Watched> watched_;
};

}  // namespace

class LeaderClient::Impl {
 public:
  Impl(asio::any_io_executor executor, LeaderClientOptions options, TlsContext tls)
      : executor_(std::move(executor)), options_(std::move(options)), tls_(std::move(tls)) {}

  asio::awaitable<LeaderAnswer> ask(NodeAddress leader, Question question) {
    const auto message = message_of(question, leader);
    if (leader.scheme == NodeAddress::Scheme::https && !tls_) {
      // Those of the system are many; who never speaks TLS does not carry them.
      auto made = make_client_tls_context(options_.tls);
      if (!made) {
        co_return NoAnswer{NoAnswer::Outcome::not_done, made.error().message()};
      }
      tls_ = std::move(*made);
    }
    auto connection = take_kept(leader);
    for (int attempt = 1;; ++attempt) {
      if (!connection) {
        reload_certificates();
        connection = make_connection(leader);
        const auto failure = co_await connection->connect(Clock::now() + options_.connect_time);
        co_await throw_if_cancelled();
        if (failure) {
          co_return NoAnswer{NoAnswer::Outcome::not_done, text_of(*failure)};
        }
      }
      auto exchanged = co_await exchange(*connection, message, question);
      if (exchanged.response) {
        if (exchanged.keeps_connection) {
          keep(leader, std::move(connection));
        }
        co_return std::move(*exchanged.response);
      }
      if (!exchanged.may_repeat || attempt == most_attempts) {
        co_return std::move(exchanged.trouble);
      }
      connection.reset();
    }
  }

 private:
  static constexpr int most_attempts = 2;

  struct Exchanged {
    std::optional<Response> response;
    bool keeps_connection = false;
    NoAnswer trouble;  // without a response
    bool may_repeat = false;
  };

  struct Kept {
    NodeAddress leader;
    ConnectionPtr connection;
    Clock::time_point since;
  };

  // Files that cannot be used, as in the middle of a renewal, leave the previous ones in use.
  void reload_certificates() {
    const auto& files = options_.tls;
    auto stamp = stamp_of_files({files.ca_file, files.certificate_file, files.private_key_file});
    if (!tls_ || stamp == tls_stamp_) {
      return;
    }
    tls_stamp_ = std::move(stamp);
    if (auto made = make_client_tls_context(files)) {
      tls_ = std::move(*made);
    }
  }

  ConnectionPtr make_connection(const NodeAddress& leader) const {
    const bool verifies = options_.tls.verification == ServerVerification::full;
    net::HttpServer server{.address = {leader.host, leader.port}, .vanished_after = options_.vanished_after};
    server.socket_path = options_.unix_socket;
    server.check = verifies ? net::CertificateCheck::required : net::CertificateCheck::none;
    if (leader.scheme == NodeAddress::Scheme::https) {
      server.tls = tls_;
    }
    return std::make_unique<HttpConnection>(executor_, std::move(server));
  }

  // References point into the caller's frame.
  asio::awaitable<Exchanged> exchange(HttpConnection& connection, const net::HttpRequest& message,
                                      const Question& question) {
    const Recheck recheck(executor_, connection, question, options_.recheck_interval);
    auto answer = co_await connection.exchange(message, options_.answer_bytes, net::Deadline::max());
    co_await throw_if_cancelled();
    Exchanged exchanged;
    if (answer) {
      exchanged.keeps_connection = connection.is_reusable() && !recheck.has_ended_it();
      exchanged.response = response_of(std::move(*answer), question.method);
      co_return exchanged;
    }
    const auto& error = answer.error();
    // Somebody who did not get the whole message does not act upon it.
    const bool harmless = error.not_sent || question.effect == Effect::reads;
    exchanged.trouble.outcome = harmless ? NoAnswer::Outcome::not_done : NoAnswer::Outcome::unknown;
    exchanged.trouble.cause = recheck.has_ended_it() ? "its answer is not waited for any longer" : text_of(error);
    exchanged.may_repeat = harmless && !recheck.has_ended_it() && may_be_better_next_time(error);
    co_return exchanged;
  }

  ConnectionPtr take_kept(const NodeAddress& leader) {
    const auto oldest = Clock::now() - options_.idle_time;
    std::erase_if(kept_, [&](const Kept& each) {
      return each.leader != leader || each.since < oldest || !each.connection->is_reusable();
    });
    if (kept_.empty()) {
      return nullptr;
    }
    auto connection = std::move(kept_.back().connection);
    kept_.pop_back();
    return connection;
  }

  void keep(const NodeAddress& leader, ConnectionPtr connection) {
    if (kept_.size() < options_.kept_connections) {
      kept_.push_back({leader, std::move(connection), Clock::now()});
    }
  }

  asio::any_io_executor executor_;
  LeaderClientOptions options_;
  TlsContext tls_;
  std::string tls_stamp_;
  std::vector<Kept> kept_;
};

Result<std::unique_ptr<LeaderClient>> LeaderClient::make(asio::any_io_executor executor, LeaderClientOptions options) {
  TlsContext tls;
  if (!options.tls.ca_file.empty() || !options.tls.certificate_file.empty()) {
    TRY_ASSIGN(auto made, make_client_tls_context(options.tls));
    tls = std::move(made);
  }
  auto impl = std::make_unique<Impl>(std::move(executor), std::move(options), std::move(tls));
  return std::unique_ptr<LeaderClient>(new LeaderClient(std::move(impl)));
}

LeaderClient::LeaderClient(std::unique_ptr<Impl> impl) : impl_(std::move(impl)) {}
LeaderClient::~LeaderClient() = default;

asio::awaitable<LeaderAnswer> LeaderClient::ask(NodeAddress leader, Question question) {
  return impl_->ask(std::move(leader), std::move(question));
}

}  // namespace orchestrator::http
