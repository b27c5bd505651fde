// Each cluster's notices are sent in their order, and beside those of other clusters.
#include "node/problem_watch.hpp"

#include "api/health_query.hpp"
#include "logging/log.hpp"
#include "logging/logged_tasks.hpp"
#include "recovery/hook_port.hpp"

namespace orchestrator {

namespace asio = boost::asio;
using std::chrono::steady_clock;

namespace {

constexpr std::chrono::seconds problem_check_interval{2};
constexpr std::chrono::seconds notice_retry_pause{10};
constexpr std::size_t most_notices_at_once = 32;

}  // namespace

ProblemWatch::ProblemWatch(const asio::any_io_executor& executor, LeaderServicesNow leader_services,
                           const HookSettings& settings, Metrics& metrics)
    : leader_services_(std::move(leader_services)),
      settings_(settings),
      runner_(executor, hook_options(metrics)),
      task_(logged_tasks(executor), "the check for OnProblemProcesses", problem_check_interval,
            [this] { return check(); }) {}

void ProblemWatch::start(std::shared_ptr<const api::ApiServices> api) {
  api_ = std::move(api);
  task_.start();
}

void ProblemWatch::stop() {
  task_.stop();
  runner_.stop();
}

asio::awaitable<void> ProblemWatch::check() {
  const auto services = leader_services_();
  if (!services || settings_.on_problem.empty()) {
    notices_ = {};
    co_return;
  }
  const auto begun = steady_clock::now();
  api::HealthQuery query;
  const auto health = co_await api::read_health(*api_, std::move(query));
  std::string prefix(api::notice_prefix);
  const auto records = co_await api_->operators.stored_values(std::move(prefix));
  if (!health || !records || task_.is_stopped() || services != leader_services_()) {
    co_return;
  }
  // The record of a notice that has ended since then may be out of date.
  std::erase_if(not_before_, [begun](const auto& each) { return each.second < begun; });
  for (auto& notice : notices_.check({health->verdicts, *records, api_->now(), settings_.on_problem_after})) {
    if (sending_ < most_notices_at_once &&
        not_before_.emplace(notice.cluster, steady_clock::time_point::max()).second) {
      ++sending_;
      task_.tasks().spawn("OnProblemProcesses", send(std::move(notice)));
    }
  }
}

asio::awaitable<void> ProblemWatch::send(api::ProblemNotice notice) {
  std::string failure;
  std::vector<state::Command> commands{notice.record_pending()};
  auto recorded = co_await api_->operators.apply(std::move(commands));
  if (recorded) {
    HookList list{.name = "OnProblemProcesses",
                  .shell = settings_.shell,
                  .commands = settings_.on_problem,
                  .time_limit = settings_.on_problem_timeout,
                  .secrets = settings_.secrets};
    std::vector<HookText> texts{{"ORC_PROBLEM_ID", {"problemID"}, notice.id},
                                {"ORC_PROBLEM_STATE", {"problemState"}, std::string(notice.state())},
                                {"ORC_PROBLEM_LEVEL", {"problemLevel"}, notice.level},
                                {"ORC_PROBLEM_TEXT", {"problemText"}, notice.text},
                                {"ORC_PROBLEM_JSON", {"problemJSON"}, notice.json},
                                {"ORC_CLUSTER_ALIAS", {"clusterAlias"}, notice.alias}};
    const auto report = co_await runner_.run_with(std::move(list), std::move(texts));
    failure = report.first_failure();
  }
  if (recorded && failure.empty()) {
    commands = {notice.record_sent()};
    recorded = co_await api_->operators.apply(std::move(commands));
  }
  failure = recorded ? failure : recorded.error().message();
  if (!failure.empty() && !task_.is_stopped()) {
    log_warning({.cluster = notice.alias}, "cluster {}: cannot send notice {}: {}; retrying", notice.alias, notice.id,
                failure);
  }
  not_before_[notice.cluster] = steady_clock::now() + (failure.empty() ? std::chrono::seconds(0) : notice_retry_pause);
  --sending_;
}

}  // namespace orchestrator
