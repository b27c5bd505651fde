// The calls about operations that have an id.
#include <boost/asio/as_tuple.hpp>
#include <boost/asio/steady_timer.hpp>
#include <boost/asio/this_coro.hpp>
#include <boost/asio/use_awaitable.hpp>

#include "client/calls.hpp"
#include "client/fields.hpp"
#include "client/step_callback.hpp"
#include "net/try.hpp"

namespace orchestrator {

void client::decode(const boost::json::value& from, OperationSummary& operation) {
  operation = {.id = text_at(from, "id"),
               .name = text_at(from, "name"),
               .instance = key_from(from.at("key")),
               .cluster_alias = text_at(from, "clusterAlias"),
               .requested_by = text_at(from, "requestedBy"),
               .begun_at = time_at(from, "begunAt").value(),
               .ended_at = time_at(from, "endedAt"),
               .message = text_at(from, "message")};
  wire::read(from.at("state"), operation.state);
  decode(field(from, "steps"), operation.steps);
  if (const auto& report = field(from, "report"); report.is_object()) {
    field(report, "End").is_string() ? decode(from, operation.report.emplace())
                                     : decode(from, operation.drain_report.emplace());
  }
}

namespace {

using client::calls::bad_argument;
using client::calls::perform;

Control::Pending<OperationSummary> follow_operation(Control& control, std::string id, Control::OnStep on_step) {
  using namespace std::chrono_literals;
  boost::asio::steady_timer timer(co_await boost::asio::this_coro::executor);
  client::StepFilter filter(std::move(on_step));
  for (auto pause = 10ms;; pause = std::min(2 * pause, 250ms)) {
    auto found = co_await control.operation(id);
    if (!found) co_return found;
    filter.show(found->report ? found->report->steps : found->steps);
    if (found->state != OperationState::running) co_return found;
    timer.expires_after(pause);
    if (const auto [canceled] = co_await timer.async_wait(boost::asio::as_tuple(boost::asio::use_awaitable));
        canceled) {
      co_return ControlError{ControlErrc::unavailable, "the call was canceled"};
    }
  }
}

Control::Pending<OperationSummary> abort_operation(Control& control, std::string id) {
  if (id.empty()) co_return bad_argument("an operation needs an id");
  CO_TRY(co_await perform<void>(control, client::calls::action("operation/" + percent_encode(id) + "/abort")));
  co_return co_await follow_operation(control, id, {});
}

}  // namespace

Control::Pending<std::vector<OperationSummary>> Control::operations(std::string_view cluster, unsigned page) {
  return perform<std::vector<OperationSummary>>(
      *this,
      client::calls::reading("operation-history?cluster=" + percent_encode(cluster) + "&page=" + std::to_string(page)));
}

Control::Pending<OperationSummary> Control::operation(std::string_view id) {
  if (id.empty()) return perform<OperationSummary>(*this, bad_argument("an operation needs an id"));
  return perform<OperationSummary>(*this, client::ControlRequest{.path = "operation/" + percent_encode(id),
                                                                 .form = client::ControlRequest::Form::object});
}

Control::Pending<OperationSummary> Control::follow(std::string_view id, OnStep on_step) {
  return follow_operation(*this, std::string(id), std::move(on_step));
}

Control::Pending<OperationSummary> Control::abort(std::string_view id) {
  return abort_operation(*this, std::string(id));
}

}  // namespace orchestrator
