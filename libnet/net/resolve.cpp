// Finds the addresses of a host within a deadline.
#include "net/resolve.hpp"

#include <fcntl.h>
#include <pthread.h>
#include <sys/eventfd.h>
#include <unistd.h>

#include <boost/asio/io_context.hpp>
#include <boost/asio/posix/stream_descriptor.hpp>
#include <boost/asio/steady_timer.hpp>
#include <boost/asio/this_coro.hpp>
#include <boost/asio/use_awaitable.hpp>
#include <cerrno>
#include <csignal>
#include <deque>
#include <map>
#include <mutex>
#include <system_error>
#include <thread>
#include <utility>

#include "net/as_result.hpp"

namespace orchestrator::net {
namespace {

namespace asio = boost::asio;
using asio::ip::tcp;
using boost::system::error_code;

// While so many names hang, others wait for their turn.
constexpr std::size_t max_threads = 64;

error_code system_error(int number) {
  return {number, boost::system::system_category()};
}

FoundAddresses ask_system(const std::string& host) {
  FoundAddresses found;
  asio::io_context unused;  // a look-up that blocks runs on this thread
  tcp::resolver resolver(unused);
  const auto results = resolver.resolve(host, "", tcp::resolver::flags(), found.error);
  for (const auto& result : results) found.addresses.push_back(result.endpoint().address());
  return found;
}

// One look-up, for all who wait for it.
struct LookUp {
  LookUp() : finished(::eventfd(0, EFD_CLOEXEC | EFD_NONBLOCK)) {}
  LookUp(const LookUp&) = delete;
  LookUp& operator=(const LookUp&) = delete;
  ~LookUp() {
    if (finished >= 0) ::close(finished);
  }

  const int finished;  // becomes readable, and stays so
  std::mutex mutex;
  std::optional<FoundAddresses> found;
};

// Who waits. Not an executor but a descriptor tells of the end, because the look-up may outlast the execution context.
struct Waiter {
  Waiter(const asio::any_io_executor& executor, int descriptor, Deadline until)
      : finished(executor, descriptor), deadline(executor, until) {}
  asio::posix::stream_descriptor finished;
  asio::steady_timer deadline;
};

}  // namespace

struct Resolver::State : std::enable_shared_from_this<State> {
  explicit State(BlockingLookUp function) : look_up(std::move(function)) {}

  // Joins the look-up of this host, or begins one.
  std::shared_ptr<LookUp> join(const std::string& host) {
    const std::scoped_lock lock(mutex);
    if (const auto known = under_way.find(host); known != under_way.end()) return known->second;
    const auto begun = std::make_shared<LookUp>();
    if (begun->finished < 0) throw std::system_error(errno, std::system_category());
    if (threads < max_threads) {
      std::thread([self = shared_from_this()] { self->work(); }).detach();
      ++threads;
    }
    waiting.push_back(host);
    under_way.emplace(host, begun);
    return begun;
  }

  // Ends when nobody waits.
  void work() {
    sigset_t all;  // signals are for the program's own threads
    sigfillset(&all);
    pthread_sigmask(SIG_BLOCK, &all, nullptr);
    std::unique_lock lock(mutex);
    while (!waiting.empty()) {
      const auto host = std::move(waiting.front());
      waiting.pop_front();
      const auto begun = under_way.at(host);
      lock.unlock();
      run(*begun, host);
      lock.lock();
    }
    --threads;
  }

  void run(LookUp& begun, const std::string& host) {
    auto found = look_up(host);
    if (!found.error && found.addresses.empty()) found.error = asio::error::host_not_found;
    {
      const std::scoped_lock lock(mutex);
      under_way.erase(host);
      if (!found.error) last_found[host] = found.addresses;
    }
    const std::scoped_lock lock(begun.mutex);
    begun.found = std::move(found);
    ::eventfd_write(begun.finished, 1);
  }

  // Waits for the answer, but not longer than until then.
  asio::awaitable<FoundAddresses> ask(std::string host, Deadline until);

  std::vector<asio::ip::address> known(const std::string& host) {
    const std::scoped_lock lock(mutex);
    const auto found = last_found.find(host);
    return found == last_found.end() ? std::vector<asio::ip::address>() : found->second;
  }

  const BlockingLookUp look_up;
  std::mutex mutex;
  std::map<std::string, std::vector<asio::ip::address>> last_found;
  std::map<std::string, std::shared_ptr<LookUp>> under_way;  // by host
  std::deque<std::string> waiting;                           // hosts of those that have not begun
  std::size_t threads = 0;
};

Resolver::Resolver(BlockingLookUp look_up) : state_(std::make_shared<State>(std::move(look_up))) {}

asio::awaitable<FoundAddresses> Resolver::State::ask(std::string host, Deadline until) {
  std::shared_ptr<LookUp> joined;
  try {
    joined = join(host);
  } catch (const std::system_error& error) {
    co_return FoundAddresses{system_error(error.code().value()), {}};
  }
  const int descriptor = ::fcntl(joined->finished, F_DUPFD_CLOEXEC, 0);
  if (descriptor < 0) co_return FoundAddresses{system_error(errno), {}};
  const asio::any_io_executor executor = co_await asio::this_coro::executor;
  const auto waiter = std::make_shared<Waiter>(executor, descriptor, until);
  waiter->finished.async_wait(asio::posix::descriptor_base::wait_read,
                              [waiter](const error_code&) { waiter->deadline.cancel(); });
  const auto [ended] = co_await waiter->deadline.async_wait(as_result);
  error_code ignored;
  waiter->finished.close(ignored);
  const std::scoped_lock lock(joined->mutex);
  if (joined->found) co_return *joined->found;
  co_return FoundAddresses{ended ? ended : error_code(asio::error::timed_out), {}};
}

asio::awaitable<Resolved> Resolver::resolve(HostPort where, Deadline deadline) {
  Resolved resolved;
  const auto literal = asio::ip::make_address(where.host, resolved.error);
  if (!resolved.error) {
    resolved.endpoints.emplace_back(literal, where.port);
    co_return resolved;
  }
  auto known = state_->known(where.host);
  const auto now = std::chrono::steady_clock::now();
  const Deadline until = known.empty() ? deadline : now + (deadline - now) / 3;
  auto found = co_await state_->ask(std::move(where.host), until);
  if (found.error && found.error != asio::error::operation_aborted && !known.empty()) {
    resolved.look_up_error = found.error;
    found = {error_code(), std::move(known)};
  }
  resolved.error = found.error;
  for (const auto& address : found.addresses) resolved.endpoints.emplace_back(address, where.port);
  co_return resolved;
}

asio::awaitable<Resolved> resolve(HostPort where, Deadline deadline) {
  // Never destroyed: a look-up may still run when the program ends.
  static auto& system = *new Resolver(ask_system);
  return system.resolve(std::move(where), deadline);
}

}  // namespace orchestrator::net
