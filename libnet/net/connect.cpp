// Makes a TCP connection to whichever address of a host answers.
#include "net/connect.hpp"

#include <netinet/tcp.h>
#include <sys/socket.h>

#include <algorithm>
#include <boost/asio/steady_timer.hpp>
#include <boost/asio/this_coro.hpp>
#include <boost/asio/use_awaitable.hpp>
#include <memory>
#include <utility>

#include "net/as_result.hpp"

namespace orchestrator::net {
namespace {

namespace asio = boost::asio;
using asio::ip::tcp;
using boost::system::error_code;
using std::chrono::milliseconds;

constexpr milliseconds longest_head_start{250};  // RFC 8305, section 5

// The first one's family comes first; within a family the order stays.
Endpoints alternating(Endpoints endpoints) {
  if (endpoints.empty()) return endpoints;
  const auto first_family = endpoints.front().protocol();
  const auto others = std::ranges::stable_partition(
      endpoints, [&](const tcp::endpoint& endpoint) { return endpoint.protocol() == first_family; });
  Endpoints ordered;
  auto second = others.begin();
  for (auto first = endpoints.begin(); first != others.begin() || second != endpoints.end();) {
    if (first != others.begin()) ordered.push_back(*first++);
    if (second != endpoints.end()) ordered.push_back(*second++);
  }
  return ordered;
}

// An option that is refused costs only the speed with which trouble is noticed.
void set_number(int socket, int level, int option, long number) {
  const int value = static_cast<int>(number);
  ::setsockopt(socket, level, option, &value, sizeof value);
}

// Lives as long as one of the attempts.
class Attempts : public std::enable_shared_from_this<Attempts> {
 public:
  Attempts(const asio::any_io_executor& executor, Endpoints endpoints, Deadline deadline)
      : endpoints_(alternating(std::move(endpoints))), next_attempt_(executor), over_(executor, deadline) {
    const auto share = std::chrono::duration_cast<milliseconds>(deadline - std::chrono::steady_clock::now()) /
                       static_cast<milliseconds::rep>(std::max<std::size_t>(endpoints_.size(), 1));
    head_start_ = std::clamp(share, milliseconds(1), longest_head_start);
  }

  void begin_next() {
    if (is_over_ || next_ == endpoints_.size()) return;
    const auto& endpoint = endpoints_[next_++];
    const auto socket = std::make_shared<tcp::socket>(over_.get_executor());
    under_way_.push_back(socket);
    socket->async_connect(
        endpoint, [self = shared_from_this(), socket](const error_code& error) { self->take_result(socket, error); });
    next_attempt_.expires_after(head_start_);
    next_attempt_.async_wait([self = shared_from_this()](const error_code& error) {
      if (!error) self->begin_next();
    });
  }

  [[nodiscard]] bool are_under_way() const { return !is_over_ && !under_way_.empty(); }
  // Ends when the race does, or at the deadline.
  asio::steady_timer& over() { return over_; }

  void end(const error_code& why) {
    if (is_over_) return;
    is_over_ = true;
    error_ = why;
    next_attempt_.cancel();
    over_.cancel();
    error_code ignored;
    for (const auto& socket : under_way_) {
      if (socket != winner_) socket->close(ignored);
    }
  }

  Connected result() {
    if (winner_) return {.socket = std::move(*winner_)};
    return {.error = error_};
  }

 private:
  using Socket = std::shared_ptr<tcp::socket>;

  void take_result(const Socket& socket, const error_code& error) {
    if (is_over_) return;
    if (!error) {
      winner_ = socket;
      end(error);
      return;
    }
    std::erase(under_way_, socket);
    begin_next();
    if (under_way_.empty()) end(error);
  }

  const Endpoints endpoints_;
  std::size_t next_ = 0;
  milliseconds head_start_{};
  asio::steady_timer next_attempt_;
  asio::steady_timer over_;
  std::vector<Socket> under_way_;
  Socket winner_;
  error_code error_ = asio::error::host_not_found;  // there is no endpoint
  bool is_over_ = false;
};

// Also when the coroutine is destroyed while it waits.
struct EndOfRace {
  explicit EndOfRace(std::shared_ptr<Attempts> all) : attempts(std::move(all)) {}
  EndOfRace(const EndOfRace&) = delete;
  EndOfRace& operator=(const EndOfRace&) = delete;
  ~EndOfRace() { attempts->end(asio::error::operation_aborted); }
  const std::shared_ptr<Attempts> attempts;
};

}  // namespace

asio::awaitable<Connected> race(Endpoints endpoints, Deadline deadline) {
  const asio::any_io_executor executor = co_await asio::this_coro::executor;
  const auto attempts = std::make_shared<Attempts>(executor, std::move(endpoints), deadline);
  const EndOfRace end(attempts);
  attempts->begin_next();
  if (attempts->are_under_way()) {
    const auto [ended] = co_await attempts->over().async_wait(as_result);
    attempts->end(ended ? ended : error_code(asio::error::timed_out));
  }
  co_return attempts->result();
}

asio::awaitable<Connected> connect(HostPort where, Deadline deadline, IfNameIsGone if_gone) {
  auto resolved = co_await resolve(std::move(where), deadline);
  const bool is_gone = resolved.look_up_error == asio::error::host_not_found;
  if (is_gone && if_gone == IfNameIsGone::fail) resolved.error = resolved.look_up_error;
  if (resolved.error) co_return Connected{.error = resolved.error, .stage = ConnectStage::resolving};
  co_return co_await race(std::move(resolved.endpoints), deadline);
}

void watch_for_vanished_host(tcp::socket& socket, milliseconds silence) {
  const int descriptor = socket.native_handle();
  const auto seconds = std::max<milliseconds::rep>(silence.count() / 1000, 2);
  const auto before_probing = std::max<milliseconds::rep>(seconds / 3, 1);
  set_number(descriptor, SOL_SOCKET, SO_KEEPALIVE, 1);
  set_number(descriptor, IPPROTO_TCP, TCP_KEEPIDLE, before_probing);
  set_number(descriptor, IPPROTO_TCP, TCP_KEEPINTVL, 1);
  set_number(descriptor, IPPROTO_TCP, TCP_KEEPCNT, seconds - before_probing);
  // Bounds both those probes and data that is not acknowledged.
  set_number(descriptor, IPPROTO_TCP, TCP_USER_TIMEOUT, silence.count());
}

}  // namespace orchestrator::net
