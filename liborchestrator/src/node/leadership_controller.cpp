// Follows the group's word on who leads.
#include "node/leadership_controller.hpp"

#include <boost/asio/as_tuple.hpp>
#include <boost/asio/use_awaitable.hpp>
#include <chrono>
#include <string>
#include <utility>

#include "leader/recorded_fleet.hpp"
#include "logging/log.hpp"
#include "logging/logged_tasks.hpp"
#include "node/go_migration.hpp"
#include "settings/fleet_settings.hpp"

namespace orchestrator {

namespace asio = boost::asio;

LeadershipController::LeadershipController(asio::any_io_executor executor, const LeadershipParts& parts,
                                           const Configuration& configuration, topology::Probing probing)
    : executor_(executor),
      group_(parts.group),
      state_(parts.state),
      operators_(parts.operators),
      monitor_(parts.monitor),
      metrics_(parts.metrics),
      migration_(parts.migration),
      check_program_(parts.check_program),
      configuration_(configuration),
      probing_(probing),
      changed_(executor, asio::steady_timer::time_point::max()) {
  operators_.on_look = [this](const state::Annotations& annotations) {
    if (leader_services_) {
      leader_services_->discovery().set_alias_overrides(annotations.cluster_aliases);
    }
  };
}

kvstore::Result<void> LeadershipController::check() const {
  return Publishing::check(configuration_.kv);
}

void LeadershipController::start() {
  logged_tasks(executor_).spawn_loop("following the leadership", [this] { return follow_leadership(); });
}

// The next event may already say that this node leads again. The services of the old term must not see that.
void LeadershipController::on_leading() {
  if (leader_services_ && !stopping_ && !group_.leads()) {
    stop_leading();
  }
  notice();
}

void LeadershipController::on_other_leader(std::string_view name) {
  is_led_by_other_ = !name.empty();
  is_standby_old_ = is_standby_old_ || is_led_by_other_;
  notice();
}

void LeadershipController::on_failed() {
  has_failed_ = true;
  on_leading();
}

asio::awaitable<void> LeadershipController::wait_for_change() {
  constexpr auto token = asio::as_tuple(asio::use_awaitable);
  [[maybe_unused]] const auto [code] = co_await changed_.async_wait(token);
}

asio::awaitable<void> LeadershipController::wait_until_leading() {
  while (!leader_services_ && !has_failed_) {
    co_await wait_for_change();
  }
}

asio::awaitable<void> LeadershipController::follow_leadership() {
  while (!stopping_) {
    if (group_.leads() && !leader_services_) {
      co_await start_leading();
    } else if (is_standby_old_ && !is_led_by_other_) {
      is_standby_old_ = false;
      co_await look_at_state();
    } else {
      co_await wait_for_change();
    }
  }
}

asio::awaitable<void> LeadershipController::start_leading() {
  constexpr std::chrono::seconds retry_pause{1};
  constexpr auto token = asio::as_tuple(asio::use_awaitable);
  const auto term = state_.term();
  std::string trouble;
  const auto imported = co_await migration_.import_as_leader();
  auto made = LeaderServices::make(executor_, configuration_, {state_, operators_, monitor_, metrics_, check_program_},
                                   probing_);
  if (made && imported) {
    const auto leader_services = std::move(*made);
    const auto seen = co_await operators_.refresh();  // recoveries must know of downtimes
    const auto known = co_await leader_services->start(configuration_);
    if (known && seen && group_.leads() && state_.term() == term && !stopping_) {
      leader_services_ = leader_services;
      leader_services_->discovery().set_alias_overrides(operators_.annotations()->cluster_aliases);
      log_info("this node leads; {} instances known", *known);
      notice();
      co_return;
    }
    leader_services->stop();
    if (!known || !seen) {
      trouble = (known ? seen.error() : known.error()).message();
    }
  } else {
    trouble = made ? imported.error().message() : made.error().message();
  }
  if (!trouble.empty()) {
    log_error("this node leads and cannot take up its duties: {}", trouble);
    asio::steady_timer pause(executor_, retry_pause);
    [[maybe_unused]] const auto [code] = co_await pause.async_wait(token);
  }
}

void LeadershipController::stop_leading() {
  log_warning("this node is no longer the leader, and stops monitoring");
  standby_ = leader_services_->discovery().topology();
  is_standby_old_ = is_led_by_other_;
  leader_services_->stop();
  leader_services_.reset();
  notice();
}

asio::awaitable<void> LeadershipController::look_at_state() {
  auto memory = co_await load_recorded_fleet(state_);
  if (memory) {
    standby_ = recorded_topology(std::move(*memory), discovery_policy(configuration_).alias_of_name);
  }
  [[maybe_unused]] const auto seen = co_await operators_.refresh();
}

void LeadershipController::reconfigure() {
  if (leader_services_) {
    leader_services_->reconfigure(configuration_);
  }
}

asio::awaitable<void> LeadershipController::finish() {
  stopping_ = true;
  notice();
  if (leader_services_) {
    const auto recorded = co_await leader_services_->finish();
    if (!recorded) {
      log_error("the latest changes could not be recorded: {}", recorded.error().message());
    }
  }
  stop();
}

void LeadershipController::stop() {
  stopping_ = true;
  notice();
  if (leader_services_) {
    leader_services_->stop();
  }
}

}  // namespace orchestrator
