// Follows the steps of an operation while the leader runs it.
#include <algorithm>
#include <boost/asio/experimental/awaitable_operators.hpp>
#include <boost/asio/steady_timer.hpp>
#include <boost/asio/strand.hpp>
#include <boost/asio/this_coro.hpp>
#include <boost/asio/use_awaitable.hpp>
#include <random>
#include <string>

#include "orchestrator/control.hpp"

namespace orchestrator {
namespace {

class FollowedOperation {
 public:
  using Report = topology::operations::Report;

  FollowedOperation(Control& control, topology::operations::Request request, Control::OnStep on_step)
      : control_(control), request_(std::move(request)), on_step_(std::move(on_step)) {
    if (request_.tag.empty()) request_.tag = "progress-" + std::to_string(std::random_device()());
  }

  // Needs a strand, because its two halves share this object.
  Control::Pending<Report> run() {
    using boost::asio::experimental::awaitable_operators::operator||;
    auto both = control_.run(request_) || poll();
    auto ended = co_await std::move(both);
    auto result = std::get<0>(std::move(ended));
    if (result) {
      show(result->steps);
    } else if (result.error().report) {
      show(result.error().report->steps);
    }
    co_return result;
  }

 private:
  // Ends only with an exception, as when it is canceled.
  boost::asio::awaitable<void> poll() {
    const auto executor = co_await boost::asio::this_coro::executor;
    for (boost::asio::steady_timer timer(executor);;) {
      timer.expires_after(std::chrono::milliseconds(500));
      co_await timer.async_wait(boost::asio::use_awaitable);
      const auto running = co_await control_.running();
      if (!running) continue;
      for (const auto& [other, steps] : *running) {
        if (other.tag == request_.tag) show(steps);
      }
    }
  }

  void show(const std::vector<topology::recovery::StepReport>& steps) {
    while (shown_ < steps.size()) on_step_(steps[shown_++]);
  }

  Control& control_;
  topology::operations::Request request_;
  Control::OnStep on_step_;
  std::size_t shown_ = 0;
};

Control::Pending<topology::operations::Report> run_on_strand(FollowedOperation operation) {
  const auto executor = co_await boost::asio::this_coro::executor;
  const boost::asio::any_io_executor strand = boost::asio::make_strand(executor);
  auto running = boost::asio::co_spawn(strand, operation.run(), boost::asio::use_awaitable);
  auto result = co_await std::move(running);
  co_return result;
}

}  // namespace

Control::Pending<topology::operations::Report> Control::run(const topology::operations::Request& request,
                                                            OnStep on_step) {
  return on_step ? run_on_strand(FollowedOperation(*this, request, std::move(on_step))) : run(request);
}

}  // namespace orchestrator
