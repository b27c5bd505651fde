// Ends the waits of a transport's coroutines.
#pragma once

#include <boost/asio/any_io_executor.hpp>
#include <boost/asio/awaitable.hpp>
#include <boost/asio/bind_cancellation_slot.hpp>
#include <boost/asio/cancellation_signal.hpp>
#include <boost/asio/co_spawn.hpp>
#include <boost/asio/post.hpp>
#include <cstdint>
#include <exception>
#include <map>
#include <memory>
#include <optional>
#include <utility>

#include "consensus/error.hpp"
#include "net/tasks.hpp"
#include "net/wake_up.hpp"

namespace consensus::async {

// What a coroutine may be waiting for: closing it ends the wait, with `reason` as the error.
class Closable {
 public:
  virtual ~Closable() = default;
  virtual void close(const Error& reason) = 0;
};

using net::WakeUp;

// One thread at a time. Outlives the coroutines, each of which keeps the object that owns it.
class Tasks : public net::Tasks {
 public:
  using net::Tasks::Tasks;

  // close_all() closes what is registered.
  class Registration {
   public:
    Registration(Tasks& tasks, Closable& closable) : tasks_(tasks), number_(++tasks.last_number_) {
      tasks_.closables_.emplace(number_, &closable);
    }
    Registration(const Registration&) = delete;
    Registration& operator=(const Registration&) = delete;
    ~Registration() { tasks_.closables_.erase(number_); }

   private:
    Tasks& tasks_;
    std::uint64_t number_;
  };

  [[nodiscard]] bool is_closed() const noexcept { return is_closed_; }
  void close_all(const Error& reason);

  // Runs a coroutine of the transport's user; close_all() cancels it. What it throws becomes an error.
  template <class T>
  boost::asio::awaitable<Result<T>> call(boost::asio::awaitable<Result<T>> work);

 private:
  template <class T>
  struct Call;

  bool is_closed_ = false;
  std::uint64_t last_number_ = 0;
  std::map<std::uint64_t, Closable*> closables_;  // in the order of their registration
};

// What a thrown exception says.
[[nodiscard]] Error error_of(const std::exception_ptr& thrown);

template <class T>
struct Tasks::Call : Closable, std::enable_shared_from_this<Tasks::Call<T>> {
  explicit Call(boost::asio::any_io_executor on) : executor(std::move(on)), done(executor) {}
  // Asio hands the cancellation on to the executor and needs the signal until it has arrived there.
  void close(const Error&) override {
    cancel.emit(boost::asio::cancellation_type::terminal);
    boost::asio::post(executor, [keep = this->shared_from_this()] {});
  }

  boost::asio::any_io_executor executor;
  WakeUp done;
  boost::asio::cancellation_signal cancel;
  std::optional<Result<T>> result;
};

template <class T>
boost::asio::awaitable<Result<T>> Tasks::call(boost::asio::awaitable<Result<T>> work) {
  if (is_closed_) co_return make_error(Errc::stopped, "not begun");
  const auto call = std::make_shared<Call<T>>(executor());
  const Registration registration(*this, *call);
  const auto on_end = [call](const std::exception_ptr& thrown, Result<T> result) {
    if (thrown) {
      call->result = Result<T>(error_of(thrown));
    } else {
      call->result = std::move(result);
    }
    call->done.wake();
  };
  boost::asio::co_spawn(executor(), std::move(work), boost::asio::bind_cancellation_slot(call->cancel.slot(), on_end));
  while (!call->result) {
    co_await call->done.wait();
  }
  co_return std::move(*call->result);
}

}  // namespace consensus::async
