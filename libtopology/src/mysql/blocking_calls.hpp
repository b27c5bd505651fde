// Runs the few calls that cannot be made non-blocking (name look-ups) on threads of their own.
#pragma once

#include <boost/asio/any_io_executor.hpp>
#include <boost/asio/awaitable.hpp>
#include <functional>
#include <memory>
#include <string>
#include <vector>

#include "topology/detail/host_book.hpp"
#include "topology/error.hpp"
#include "topology/mysql/connect_options.hpp"

namespace topology::mysql {

enum class CallKind { name_look_up, library_call };

// A call on one of a few threads of its kind, which are named "name-look-up" and "mysql-connect". on_end is called on
// the executor once the call has returned. Destroyed before: on_end is never called; a call that has not begun never
// begins, one that has goes on by itself and must own what it touches. Belongs to one thread: the executor's.
class PendingCall {
 public:
  PendingCall(boost::asio::any_io_executor executor, CallKind kind, std::function<void()> call,
              std::function<void()> on_end);
  PendingCall(const PendingCall&) = delete;
  PendingCall& operator=(const PendingCall&) = delete;
  ~PendingCall();

 private:
  class State;
  std::shared_ptr<State> state_;
};

// Runs the call on a thread for library calls and suspends until it has returned. When the deadline
// passes first or the caller is cancelled, the call goes on by itself and its effects must be owned by the function.
// Must be awaited on the executor. Errors: timeout, canceled. Their context is empty.
[[nodiscard]] boost::asio::awaitable<Result<void>> run_blocking(boost::asio::any_io_executor executor,
                                                                std::function<void()> call, Deadline deadline);

// Looks a host name up on a thread for look-ups. Errors: name_resolution, naming the host and what the system says.
[[nodiscard]] std::unique_ptr<PendingCall> start_look_up(boost::asio::any_io_executor executor, const std::string& host,
                                                         std::function<void(Result<HostAnswer>)> on_answer);

struct ResolvedHost {
  std::vector<std::string> addresses;
  bool is_old = false;  // the look-up failed, and these are from an earlier one
};
// As resolve(), below.
[[nodiscard]] boost::asio::awaitable<Result<ResolvedHost>> resolve_host(std::string host, Deadline deadline);

// The addresses of a host in the system's order of preference; an address is its own address, at once. While the name
// servers fail, those that were found last: masters also die when they do. See net::Resolver.
// Errors: name_resolution, timeout, canceled, naming the host.
[[nodiscard]] boost::asio::awaitable<Result<std::vector<std::string>>> resolve(std::string host, Deadline deadline);

}  // namespace topology::mysql
