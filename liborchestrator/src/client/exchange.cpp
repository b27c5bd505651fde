// Brings the outcome back to the caller's executor.
#include "client/exchange.hpp"

#include <boost/asio/associated_cancellation_slot.hpp>
#include <boost/asio/execution_context.hpp>
#include <boost/asio/executor_work_guard.hpp>
#include <boost/asio/post.hpp>
#include <boost/asio/use_awaitable.hpp>
#include <memory>
#include <mutex>
#include <optional>
#include <vector>

namespace orchestrator::client {
namespace {

class Abandonable {
 public:
  virtual ~Abandonable() = default;
  // Destroys the caller's coroutine instead of resuming it, and stops its request.
  virtual void abandon() = 0;
};

// Abandons the calls of a context that is being destroyed, so that no thread of a transport posts to it afterwards.
class WaitingCallers final : public boost::asio::execution_context::service {
 public:
  static inline boost::asio::execution_context::id id;
  explicit WaitingCallers(boost::asio::execution_context& context) : service(context) {}

  void add(std::weak_ptr<Abandonable> caller) {
    const std::scoped_lock lock(mutex_);
    std::erase_if(callers_, [](const auto& each) { return each.expired(); });
    callers_.push_back(std::move(caller));
  }

 private:
  void shutdown() override {
    for (const auto& each : std::exchange(callers_, {})) {
      if (const auto caller = each.lock()) caller->abandon();
    }
  }

  std::mutex mutex_;
  std::vector<std::weak_ptr<Abandonable>> callers_;
};

// The transport and a cancellation may both resume the caller, from different threads. The first one does.
template <class Handler>
class WaitingCaller final : public Abandonable {
 public:
  explicit WaitingCaller(Handler handler)
      : work_(boost::asio::get_associated_executor(handler)), handler_(std::move(handler)) {}

  void resume(HttpOutcome outcome) {
    const std::scoped_lock lock(mutex_);
    if (!work_) return;
    boost::asio::post(work_->get_executor(), [caller = std::move(*handler_), outcome = std::move(outcome)]() mutable {
      caller(std::move(outcome));
    });
    work_.reset();
  }

  void abandon() override {
    {
      const std::scoped_lock lock(mutex_);
      handler_.reset();
      work_.reset();
    }
    stop.request_stop();
  }

  std::stop_source stop;

 private:
  std::mutex mutex_;
  // Keeps the caller's context running until the other thread has finished with it.
  std::optional<boost::asio::executor_work_guard<boost::asio::associated_executor_t<Handler>>> work_;
  std::optional<Handler> handler_;
};

}  // namespace

boost::asio::awaitable<HttpOutcome> Exchange::run(Control& control, const ControlRequest& request) {
  namespace asio = boost::asio;
  const auto start = [&control, &request](auto handler) {
    auto slot = asio::get_associated_cancellation_slot(handler);
    auto& context = asio::query(asio::get_associated_executor(handler), asio::execution::context);
    const auto caller = std::make_shared<WaitingCaller<decltype(handler)>>(std::move(handler));
    asio::use_service<WaitingCallers>(context).add(caller);
    if (slot.is_connected()) {
      // Only terminal cancellation permits a request to have had an effect.
      slot.assign([waiting = std::weak_ptr(caller)](asio::cancellation_type type) {
        const auto alive = waiting.lock();
        if (!alive || (type & asio::cancellation_type::terminal) == asio::cancellation_type::none) return;
        alive->resume(HttpFailure{"the call was canceled", Delivery::maybe_sent});
        alive->stop.request_stop();
      });
    }
    const auto resume = [caller](HttpOutcome result) { caller->resume(std::move(result)); };
    control.send(std::make_shared<Exchange>(request, caller->stop.get_token(), resume));
  };
  return asio::async_initiate<const asio::use_awaitable_t<>&, void(HttpOutcome)>(start, asio::use_awaitable);
}

}  // namespace orchestrator::client
