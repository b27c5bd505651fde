// Brings the outcome back to the caller's executor.
#include "client/exchange.hpp"

#include <boost/asio/associated_cancellation_slot.hpp>
#include <boost/asio/executor_work_guard.hpp>
#include <boost/asio/post.hpp>
#include <boost/asio/use_awaitable.hpp>
#include <memory>
#include <mutex>
#include <optional>

namespace orchestrator::client {
namespace {

// The transport and a cancellation may both resume the caller, from different threads. The first one does.
template <class Handler>
class WaitingCaller {
 public:
  explicit WaitingCaller(Handler handler)
      : work_(boost::asio::get_associated_executor(handler)), handler_(std::move(handler)) {}

  void resume(HttpOutcome outcome) {
    const std::scoped_lock lock(mutex_);
    if (!work_) return;
    boost::asio::post(work_->get_executor(), [caller = std::move(handler_), outcome = std::move(outcome)]() mutable {
      caller(std::move(outcome));
    });
    work_.reset();
  }

 private:
  std::mutex mutex_;
  // Keeps the caller's context running until the other thread has finished with it.
  std::optional<boost::asio::executor_work_guard<boost::asio::associated_executor_t<Handler>>> work_;
  Handler handler_;
};

}  // namespace

boost::asio::awaitable<HttpOutcome> Exchange::run(Control& control, const ControlRequest& request) {
  namespace asio = boost::asio;
  const auto start = [&control, &request](auto handler) {
    auto slot = asio::get_associated_cancellation_slot(handler);
    const auto caller = std::make_shared<WaitingCaller<decltype(handler)>>(std::move(handler));
    const std::stop_source stop;
    if (slot.is_connected()) {
      // Only terminal cancellation permits a request to have had an effect.
      slot.assign([waiting = std::weak_ptr(caller), source = stop](asio::cancellation_type type) mutable {
        const auto alive = waiting.lock();
        if (!alive || (type & asio::cancellation_type::terminal) == asio::cancellation_type::none) return;
        alive->resume(HttpFailure{"the call was canceled", Delivery::maybe_sent});
        source.request_stop();
      });
    }
    const auto resume = [caller](HttpOutcome result) { caller->resume(std::move(result)); };
    control.send(std::make_shared<Exchange>(request, stop.get_token(), resume));
  };
  return asio::async_initiate<const asio::use_awaitable_t<>&, void(HttpOutcome)>(start, asio::use_awaitable);
}

}  // namespace orchestrator::client
