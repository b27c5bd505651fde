// Finds whom the old master has to follow.
#include "server/rejoin_port.hpp"

#include <algorithm>
#include <boost/asio/as_tuple.hpp>
#include <boost/asio/co_spawn.hpp>
#include <boost/asio/detached.hpp>
#include <boost/asio/steady_timer.hpp>
#include <boost/asio/this_coro.hpp>
#include <boost/asio/use_awaitable.hpp>
#include <memory>
#include <optional>
#include <utility>

#include "recovery/deposed_master.hpp"
#include "recovery/recovery_service.hpp"
#include "recovery/rejoin_options.hpp"

namespace orchestrator {

namespace asio = boost::asio;
using api::RejoinOutcome;
using topology::recovery::RejoinOptions;
using topology::recovery::RejoinReport;
using topology::recovery::RejoinRequest;

namespace {

// What a request waits for.
struct Work {
  explicit Work(const asio::any_io_executor& executor) : ended(executor, asio::steady_timer::time_point::max()) {}
  asio::steady_timer ended;
  std::optional<topology::Result<RejoinReport>> report;
};

asio::awaitable<void> carry_out(std::shared_ptr<Work> work, RejoinRequest request, RejoinOptions options) {
  auto report = co_await topology::recovery::rejoin(std::move(request), std::move(options));
  work->report = std::move(report);
  work->ended.cancel();
}

// The work goes on when the request that wanted it is given up.
asio::awaitable<topology::Result<RejoinReport>> rejoin_to_the_end(RejoinRequest request, RejoinOptions options) {
  constexpr auto token = asio::as_tuple(asio::use_awaitable);
  const auto executor = co_await asio::this_coro::executor;
  const auto work = std::make_shared<Work>(executor);
  asio::co_spawn(executor, carry_out(work, std::move(request), std::move(options)), asio::detached);
  while (!work->report) {
    [[maybe_unused]] const auto [code] = co_await work->ended.async_wait(token);
  }
  co_return std::move(*work->report);
}

}  // namespace

asio::awaitable<topology::Result<RejoinOutcome>> LeaderRejoining::rejoin(api::RejoinOrder order) {
  const auto services = leader_services_();
  if (!services) {
    co_return not_leading();
  }
  const auto recorded = co_await services->recoveries().deposed_masters();
  if (!recorded) {
    co_return topology::Error{recorded.error().code, recorded.error().context};
  }
  const auto& masters = *recorded;
  const auto found = std::ranges::find(masters, order.instance, &DeposedMaster::key);
  if (found == masters.end() || !found->is_replaced) {
    co_return topology::make_error(
        topology::Errc::invalid_argument,
        "no recovery that is on record has replaced " + order.instance.to_string() + ", or it is a master again");
  }
  auto request = rejoin_request(*services->discovery().topology(), *found);
  request.mode = order.dry_run ? topology::recovery::RejoinMode::dry_run : topology::recovery::RejoinMode::carry_out;
  RejoinOutcome outcome;
  outcome.master = request.new_master;
  auto options = rejoin_options(configuration_);
  if (order.force) {
    options.older_replicas = topology::recovery::OlderReplicas::allowed;
  } else {
    options = expecting(std::move(options), found->identities());
  }
  auto report = co_await rejoin_to_the_end(std::move(request), std::move(options));
  if (!report) {
    auto error = report.error();
    if (error.code == topology::Errc::wrong_server) {
      error.context += "; if it was rebuilt, use --force";
    }
    co_return error;
  }
  outcome.extra_transactions = std::move(report->extra.ranges);
  outcome.message = std::move(report->message);
  services->discovery().discover_later(order.instance);
  co_return outcome;
}

}  // namespace orchestrator
