// Polls by the tag, which also works before the leader has recorded the operation.
#include "client/step_callback.hpp"

#include <boost/asio/experimental/awaitable_operators.hpp>
#include <boost/asio/steady_timer.hpp>
#include <boost/asio/strand.hpp>
#include <boost/asio/this_coro.hpp>
#include <boost/asio/use_awaitable.hpp>
#include <random>

namespace orchestrator::client {
namespace {

using topology::operations::Report;

class FollowedOperation {
 public:
  FollowedOperation(Control& control, std::string tag, Control::OnStep on_step)
      : control_(control), tag_(std::move(tag)), filter_(std::move(on_step)) {}

  // Needs a strand, because its two halves share this object.
  template <class T>
  Control::Pending<T> run(Control::Pending<T> call) {
    using boost::asio::experimental::awaitable_operators::operator||;
    auto result = std::get<0>(co_await (std::move(call) || poll()));
    if constexpr (std::is_same_v<T, Report>) {
      if (const auto* const report = result ? &*result : result.error().report.get()) filter_.show(report->steps);
    } else {
      for (const auto& step : result ? result->steps : result.error().steps) {
        filter_.show({{.step = topology::recovery::Step::apply, .message = step}});
      }
    }
    co_return result;
  }

 private:
  // Ends only with an exception, as when it is canceled.
  boost::asio::awaitable<void> poll() {
    for (boost::asio::steady_timer timer(co_await boost::asio::this_coro::executor);;) {
      timer.expires_after(std::chrono::milliseconds(500));
      co_await timer.async_wait(boost::asio::use_awaitable);
      const auto running = co_await control_.running();
      if (!running) continue;
      for (const auto& [other, steps] : *running) {
        if (other.tag == tag_) filter_.show(steps);
      }
    }
  }

  Control& control_;
  std::string tag_;
  StepFilter filter_;
};

template <class T>
Control::Pending<T> run_on_strand(FollowedOperation operation, Control::Pending<T> call) {
  const boost::asio::any_io_executor strand = boost::asio::make_strand(co_await boost::asio::this_coro::executor);
  co_return co_await boost::asio::co_spawn(strand, operation.run(std::move(call)), boost::asio::use_awaitable);
}

}  // namespace

std::string tag_for(const std::string& tag, const Control::OnStep& on_step) {
  return tag.empty() && on_step ? "progress-" + std::to_string(std::random_device()()) : tag;
}

template <class T>
Control::Pending<T> with_progress(Control& control, Control::Pending<T> call, std::string tag,
                                  Control::OnStep on_step) {
  if (!on_step) return call;
  return run_on_strand(FollowedOperation(control, std::move(tag), std::move(on_step)), std::move(call));
}

template Control::Pending<Report> with_progress(Control&, Control::Pending<Report>, std::string, Control::OnStep);
template Control::Pending<DrainReport> with_progress(Control&, Control::Pending<DrainReport>, std::string,
                                                     Control::OnStep);

}  // namespace orchestrator::client
