// Makes the routes' services, listens, and stops without losing a request.
#include "node/http_service.hpp"

#include <boost/asio/co_spawn.hpp>
#include <boost/asio/use_awaitable.hpp>
#include <chrono>
#include <ctime>
#include <utility>

#include "api/access_token.hpp"
#include "api/legacy/api.hpp"
#include "api/legacy/master_view.hpp"
#include "api/legacy/missing_routes.hpp"
#include "api/legacy/probe_routes.hpp"
#include "api/legacy/routes_events.hpp"
#include "api/v3/api_v3.hpp"
#include "logging/log.hpp"
#include "logging/logged_tasks.hpp"
#include "net/try.hpp"
#include "node/api_settings.hpp"
#include "node/backend.hpp"
#include "node/state_access.hpp"
#include "node/write_metrics.hpp"
#include "orchestrator/node.hpp"
#include "web/web_pages.hpp"

namespace orchestrator {

namespace asio = boost::asio;

HttpService::HttpService(asio::any_io_executor executor, const Parts& parts)
    : executor_(std::move(executor)),
      parts_(parts),
      settings_(api_settings(parts.configuration, parts.hostname)),
      fleet_([this] { return parts_.controller.leader_services(); }, [this] { return parts_.controller.standby(); }),
      submission_([this] { return parts_.controller.leader_services(); }),
      recoveries_([this] { return parts_.controller.leader_services(); }),
      readiness_([this] { return parts_.controller.leader_services(); }),
      operations_([this] { return parts_.controller.leader_services(); }),
      control_(parts.group, parts.state, parts.configuration.raft.default_port),
      queue_(static_cast<std::size_t>(parts.configuration.discovery.queue_max_statistics_size)),
      tick_(logged_tasks(executor_), "sampling the discovery queue", std::chrono::seconds(1),
            [this] { return count_queue(); }),
      load_tick_(logged_tasks(executor_), "sampling the load", Load::sample_pause, [this] { return sample_load(); }),
      hold_tick_(logged_tasks(executor_), "timing the event loop", Load::tick_pause, [this] { return measure_hold(); }),
      backend_(executor_, parts.state, parts.metrics),
      group_watch_(executor_, parts.configuration, parts.group, parts.health),
      fitness_(executor_,
               {parts.configuration, parts.group, parts.controller, parts.health, parts.monitor, parts.voters}),
      agreement_(executor_, {parts.configuration, parts.group, parts.health, parts.monitor, parts.voters,
                             parts.check_configuration,
                             [this] {
                               const auto errors = parts_.reload("");
                               return !errors.empty() || parts_.restart_keys().empty()
                                          ? errors
                                          : "restart it to apply " + parts_.restart_keys();
                             }}),
      recovery_watch_(
          executor_, [this] { return parts_.controller.leader_services(); }, parts.operators),
      problem_watch_(
          executor_, [this] { return parts_.controller.leader_services(); }, parts.configuration.hooks, parts.metrics),
      node_{parts.configuration, parts.group, parts.controller, parts.health, backend_,
            recovery_watch_,     load_,       credentials_},
      graphite_(executor_, parts.configuration.graphite, parts.hostname,
                [this] { return parts_.metrics.legacy_json(node_.figures()); }) {}

std::shared_ptr<const api::ApiServices> HttpService::make_services() {
  api::ApiServices services{
      .fleet = fleet_,
      .masters = submission_,
      .control = takes_turns(parts_.configuration) ? static_cast<api::GroupControl&>(shared_control_) : control_,
      .operators = parts_.operators,
      .queue = queue_,
      .node = {},
      .recoveries = recoveries_,
      .readiness = readiness_,
      .operations = operations_};
  services.node = {.hostname = parts_.hostname,
                   .token = api::new_random_text(),
                   .app_version = program_version(),
                   .command = "http",
                   .db_backend = backend_name(parts_.configuration),
                   .started_at = std::chrono::system_clock::now()};
  services.settings = [this] { return settings_; };
  services.group = [this] { return parts_.health.group_status(); };
  services.reload_nodes = [this](const http::Request& request) { return agreement_.reload_nodes(request); };
  services.check_copy = std::bind_front(&HttpService::check_copy, this);
  services.prepare_replica = std::bind_front(&HttpService::prepare_replica, this);
  services.restoration = [this] { return parts_.state.restoration(); };
  services.trouble = [this] { return parts_.health.trouble(); };
  return std::make_shared<const api::ApiServices>(std::move(services));
}

asio::awaitable<CopyCheck> HttpService::check_copy(topology::InstanceKey donor, topology::InstanceKey server) {
  const auto& hooks = parts_.configuration.hooks;
  const auto known = fleet_.topology();
  const auto index = known->find(donor);
  const auto* const source = index ? known->node(*index).instance() : nullptr;
  if (hooks.rebuild_check.empty() ||
      (hooks.copies_only_mariadb() && source != nullptr && !source->version.is_mariadb())) {
    co_return CopyCheck();
  }
  auto list = hook_list(hooks, HookMoment::rebuild_check);
  HookValues values{.command = "rebuild",
                    .failed = std::move(server),
                    .successor = topology::HookSuccessor{std::move(donor)},
                    .requested_command = "rebuild"};
  const auto report = co_await copy_checks_.run(std::move(list), std::move(values));
  co_return CopyCheck{true, report.first_failure()};
}

asio::awaitable<ControlResult<ReplicaPlan>> HttpService::prepare_replica(setup::ReplicaPreparation preparation) {
  // It takes copies, because a reload may replace the configuration meanwhile.
  const auto blocking_part = [](Configuration configuration,
                                setup::ReplicaPreparation wanted) -> asio::awaitable<ControlResult<ReplicaPlan>> {
    co_return setup::prepare_replica(configuration, wanted);
  };
  if (!preparations_) preparations_.emplace(1);
  return asio::co_spawn(*preparations_, blocking_part(parts_.configuration, std::move(preparation)),
                        asio::use_awaitable);
}

http::Result<std::optional<http::Forwarding>> HttpService::make_forwarding() {
  if (!parts_.configuration.raft.enabled && !takes_turns(parts_.configuration)) {
    return std::optional<http::Forwarding>();
  }
  TRY_ASSIGN(auto made, forwarding(executor_, parts_.configuration, parts_.group.status().name));
  made.leadership = [this] { return parts_.health.leadership(); };
  return std::optional(std::move(made));
}

http::Result<void> HttpService::start() {
  const auto& configuration = parts_.configuration;
  services_ = make_services();
  TRY_ASSIGN(auto forwarding, make_forwarding());
  auto hooks = api::make_hooks(services_);
  hooks.answered = [&metrics = parts_.metrics](const http::RunningRequest& request, unsigned status) {
    metrics.request_answered(request.route, status, std::chrono::steady_clock::now() - request.since);
  };
  hooks.has_time_for = [this](const http::Route& route) { return load_.admits(route.pattern, Load::Clock::now()); };
  hooks.problems_below = configuration.http.url_prefix + "/api/v3/";
  hooks.log_failure = [](const std::string& line) { log_error("{}", line); };
  auto router = make_router();
  auto events = api::add_event_routes(router, services_, configuration.http.url_prefix);
  application_.emplace(std::move(router), authentication_policy(configuration, parts_.group.api_key()),
                       std::move(hooks), std::move(forwarding));
  auto options = http_options(configuration);
  options.log = [](const std::string& line) { log_warning("{}", line); };
  options.events = std::move(events);
  options.admit = [this](const http::Request& request) { return application_->admit(request); };
  auto server = http::Server::start(executor_, std::move(options),
                                    [this](http::Request request) { return application_->handle(std::move(request)); });
  if (!server) {
    return server.error();
  }
  server_ = std::move(*server);
  parts_.health.serves_on(server_->port());
  listen_locally(local_socket(configuration));
  listen_locally(parts_.control_socket);
  tick_.start(net::PeriodicTask::FirstRound::after_pause);
  load_tick_.start();
  hold_tick_.start();
  backend_.start();
  recovery_watch_.start(services_);
  problem_watch_.start(services_);
  graphite_.start();
  credentials_.start(services_);
  if (configuration.raft.enabled) {
    group_watch_.start();
    fitness_.start();
    agreement_.start();
  }
  return {};
}

http::Router HttpService::make_router() {
  auto router = api::make_router(services_, api_paths(parts_.configuration));
  api::add_master_view_route(router, parts_.configuration.http.url_prefix, [this](const topology::InstanceKey& master) {
    return parts_.monitor.detector().sees(master);
  });
  fitness_.add_routes(router);
  agreement_.add_routes({router, services_, parts_.configuration.http.url_prefix + "/api/"});
  api::add_reload_route(router, services_, parts_.configuration.http.url_prefix, parts_.reload);
  add_monitoring(router);
  api::add_missing_routes(router, services_, parts_.configuration.http.url_prefix);
  web::add_api_v3(router, services_, api_paths(parts_.configuration));
  web::add_web_pages(router, parts_.configuration.http.url_prefix);
  return router;
}

void HttpService::add_monitoring(http::Router& router) {
  const auto& prefix = parts_.configuration.http.url_prefix;
  const auto readiness = [this] {
    return is_stopping_ ? api::NodeReadiness{false, "this node is about to stop"} : node_.readiness();
  };
  api::add_probe_routes(router, prefix, {readiness, [this] { return parts_.controller.leader_services() != nullptr; }});
  api::RouteTable routes(router, services_, prefix + "/api/");
  add_write_metrics_routes(routes, parts_.state);
  api::add_metrics_pages(router, prefix,
                         {[this] { return parts_.metrics.text(node_.figures()); },
                          [this] { return parts_.metrics.legacy_json(node_.figures()); }});
}

void HttpService::listen_locally(const std::filesystem::path& socket) {
  if (socket.empty()) {
    return;
  }
  auto router = api::make_local_router(services_);
  api::RouteTable routes(router, services_, "/");
  api::add_api_token_routes(routes);
  api::add_local_reload_route(router, services_, parts_.reload, parts_.restart_keys);
  auto access = LocalAccess::start(executor_, socket, std::move(router), services_);
  if (access) {
    local_access_.push_back(std::move(*access));
  } else {
    log_warning("orchestrator -c access-token and orchestrator reload will not work here: {}",
                access.error().message());
  }
}

void HttpService::reconfigure() {
  agreement_.reconfigure();
  settings_ = api_settings(parts_.configuration, parts_.hostname);
  if (application_) {
    application_->set_authentication(authentication_policy(parts_.configuration, parts_.group.api_key()));
  }
}

// One sample a second, for the legacy queue metrics.
asio::awaitable<void> HttpService::count_queue() {
  if (const auto leader_services = parts_.controller.leader_services()) {
    queue_.record({leader_services->discovery().active_probes(), leader_services->discovery().waiting_probes()});
  }
  co_return;
}

asio::awaitable<void> HttpService::measure_hold() {
  load_.tick(Load::Clock::now());
  co_return;
}

asio::awaitable<void> HttpService::sample_load() {
  timespec used{};
  clock_gettime(CLOCK_THREAD_CPUTIME_ID, &used);
  const bool was_overloaded = load_.is_overloaded();
  const auto leader_services = parts_.controller.leader_services();
  load_.sample(Load::Clock::now(), std::chrono::seconds(used.tv_sec) + std::chrono::nanoseconds(used.tv_nsec),
               leader_services ? leader_services->discovery().waiting_probes() : 0);
  if (leader_services) {
    leader_services->discovery().stretch_polls(load_.stretch());
  }
  if (load_.is_overloaded() && !was_overloaded) {
    log_warning(
        "this node is overloaded, so it polls less often and refuses some reads of the whole fleet; if this lasts, "
        "raise InstancePollSeconds or split the fleet");
  } else if (was_overloaded && !load_.is_overloaded()) {
    log_info("this node is no longer overloaded");
  }
  co_return;
}

asio::awaitable<void> HttpService::finish_present_requests() {
  is_stopping_ = true;
  if (!application_) {
    co_return;
  }
  request_drain_.emplace(executor_, *application_, parts_.configuration.http.stop_grace);
  if (hasty_) {
    request_drain_->hurry();
  }
  co_await request_drain_->wait(RequestDrain::Which::present);
}

asio::awaitable<void> HttpService::stop() {
  copy_checks_.stop();
  tick_.stop();
  load_tick_.stop();
  hold_tick_.stop();
  backend_.stop();
  group_watch_.stop();
  fitness_.stop();
  agreement_.stop();
  credentials_.stop();
  recovery_watch_.stop();
  problem_watch_.stop();
  graphite_.stop();
  if (server_ && request_drain_) {
    co_await request_drain_->end(*server_);
  }
  for (const auto& access : local_access_) {
    if (!hasty_) {
      co_await access->stop(RequestDrain::grace_for_clients);
    }
  }
}

void HttpService::hurry() {
  hasty_ = true;
  if (request_drain_) {
    request_drain_->hurry();
  }
  if (server_) {
    server_->cut();
  }
}

}  // namespace orchestrator
