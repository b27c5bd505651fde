// Puts discovery, recording and publishing together for one term of leadership.
#include "leader/leader_services.hpp"

#include <chrono>
#include <utility>

#include "configuration/key.hpp"
#include "leader/observation_log.hpp"
#include "leader/other_groups.hpp"
#include "leader/renamed_instance.hpp"
#include "leader/routing_targets.hpp"
#include "logging/log.hpp"
#include "logging/logged_tasks.hpp"
#include "net/try.hpp"
#include "net/wake_up.hpp"
#include "recovery/hook_port.hpp"
#include "recovery/lost_operations.hpp"
#include "recovery/state_server.hpp"
#include "settings/fleet_settings.hpp"
#include "settings/group_settings.hpp"
#include "settings/recovery_policies.hpp"
#include "state/retired_servers.hpp"
#include "topology/instance_key.hpp"
#include "views/analysis_json.hpp"

namespace orchestrator {

namespace asio = boost::asio;

namespace {

constexpr auto target_keys =
    std::to_array<std::string_view>({"ProxySQLHostgroups", "ProxySQLAdminUser", "ProxySQLAdminPassword",
                                     "KubernetesMasterServices", "KubernetesReplicaServices", "PublishMasterProcesses",
                                     "PublishStreamProcesses", "ConsulAclToken", "EtcdPassword"});

struct Renaming {
  topology::InstanceKey from;
  topology::InstanceKey to;
};

asio::awaitable<void> rename_annotations(api::OperatorStore& operators, Renaming renaming) {
  const auto now = std::chrono::time_point_cast<state::Time::duration>(std::chrono::system_clock::now());
  auto commands = move_annotations(*operators.annotations(), renaming.from, renaming.to, now);
  if (commands.empty()) {
    co_return;
  }
  const auto moved = co_await operators.apply(std::move(commands));
  if (!moved) {
    log_warning("downtime, tags and the like of {} cannot be moved to {}: {}", renaming.from.to_string(),
                renaming.to.to_string(), moved.error().message());
  }
}

// The recorder logs a failure and tries again.
asio::awaitable<void> store_topology(Recorder& recorder) {
  [[maybe_unused]] const auto stored = co_await recorder.flush();
}

topology::ReaderChoice reader_choice(const state::Annotations& annotations, const topology::InstanceKey& replica) {
  const auto tags = annotations.tags.find(replica);
  const auto has = [&](const char* name) { return tags != annotations.tags.end() && tags->second.contains(name); };
  using enum topology::ReaderChoice;
  return has("no-reads") ? excluded : has("filtered-reads") ? despite_filters : none;
}

asio::awaitable<state::Result<void>> apply_as_leader(StateClient& state, std::vector<state::Command> commands) {
  CO_TRY(co_await state.apply(std::move(commands), group::Repetition::harmless, group::Proposer::leader));
  co_return state::Result<void>();
}

std::vector<std::string> retired_seeds(const Configuration& configuration, const std::vector<state::KeyValue>& rows) {
  auto seeds = configuration.discovery.seeds;
  std::erase_if(seeds, [&](const std::string& seed) {
    const auto key = topology::parse_instance_key(seed, configuration.topology.default_instance_port);
    return !key || std::ranges::count(rows, state::retired_server_key(*key), &state::KeyValue::key) == 0;
  });
  return seeds;
}

}  // namespace

kvstore::Result<std::shared_ptr<LeaderServices>> LeaderServices::make(const asio::any_io_executor& executor,
                                                                      const Configuration& configuration,
                                                                      const LeaderPorts& ports,
                                                                      topology::Probing probing) {
  std::shared_ptr<LeaderServices> leader_services(new LeaderServices(executor, ports, probing));
  LeaderServices* const self = leader_services.get();
  const auto picture = [self] { return self->discovery_->topology(); };
  leader_services->recorder_ = std::make_unique<Recorder>(executor, ports.state, picture);
  topology::DiscoveryEvents events;
  events.on_error = log_from_any_thread(LogLevel::error);
  events.on_observed = [self, &metrics = ports.metrics](const topology::Observation& now,
                                                        const topology::Observation* before) {
    metrics.probe_ended(now.check);
    for (const auto& line : lines_about(now, before)) {
      log(line.level == LogLine::Level::info ? LogLevel::info : LogLevel::warning, {.instance = now.key.to_string()},
          line.text);
    }
    if (self->recorder_->observed(now)) {
      self->member_events_->note_change(now.key);
    }
    if (now.instance &&
        (before == nullptr || !before->instance || before->instance->replicas != now.instance->replicas ||
         before->instance->read_only != now.instance->read_only)) {
      self->supervisor_->fleet_has_changed();
    }
  };
  events.on_forgotten = [self, executor, &operators = ports.operators](const topology::InstanceKey& key) {
    const auto name = self->discovery_->resolved(key);
    if (name == key) {
      log_info("{} is forgotten", key.to_string());
    } else {
      log_info("{} is now called {}", key.to_string(), name.to_string());
      logged_tasks(executor).spawn("moving annotations", rename_annotations(operators, {key, name}),
                                   self->weak_from_this().lock());
    }
    self->recorder_->forgotten(key);
  };
  leader_services->discovery_ = std::make_unique<topology::Discovery>(executor, leader_services->policy(configuration),
                                                                      probe_settings(configuration), std::move(events));
  self->publishing_settings_ = {
      .kv = configuration.kv,
      .address_lifetime = configuration.hostnames.resolve_expiry,
      .is_replaced = [self](const auto& master) { return self->supervisor_->is_replaced(master); },
      .epoch = [&state = ports.state] { return state.applied(); },
      .on_report = [&metrics = ports.metrics](const auto& report) { metrics.published(report); },
      .inspect = [self](topology::InstanceKey key) { return self->discovery_->inspect(std::move(key)); },
      .grant_claimed_alias = [self](const auto& cluster) { self->discovery_->grant_claimed_alias(cluster); },
      .apply = [&state = ports.state](auto commands) { return apply_as_leader(state, std::move(commands)); },
      .is_downtimed =
          [self, &operators = ports.operators](const auto& instance) {
            return self->supervisor_->is_out_of_service(instance) ||
                   state::downtime_of(*operators.annotations(), instance, std::chrono::system_clock::now()) != nullptr;
          },
      .poll_interval = configuration.discovery.poll_interval,
      .proxysql = configuration.proxysql,
      .hooks = configuration.hooks,
      .on_command_ended = hook_options(ports.metrics).ended,
      .successor_of = [self](const auto& master) { return self->supervisor_->successor_of(master); },
      .resolve = [self](const auto& name) { return self->discovery_->resolved(name); },
      .reader_choice = [&operators = ports.operators](
                           const auto& replica) { return reader_choice(*operators.annotations(), replica); },
      .stream_replicas = [self] { return self->supervisor_->stream_replicas(); },
      .is_standby = [self](const auto& cluster) { return self->supervisor_->is_standby(cluster); },
      .on_upkeep =
          [self](const auto& topology) {
            self->master_events_.record_changes(topology, self->publishing_settings_.is_replaced);
            logged_tasks(self->executor_)
                .spawn("recording the members", self->record_members({}), self->shared_from_this());
          }};
  self->configuration_ = configuration;
  TRY_ASSIGN(auto publishing, self->make_publishing());
  leader_services->publishing_ = std::move(publishing);
  self->hook_settings_ = configuration.hooks;
  self->functions_ = configuration.ports;
  self->supervisor_ =
      std::make_unique<topology::Supervisor>(executor, *self->discovery_, supervisor_policy(configuration),
                                             self->supervisor_ports(executor, configuration, ports));
  self->member_events_.emplace(ports.state, *self->discovery_, *self->supervisor_);
  return leader_services;
}

LeaderServices::LeaderServices(const asio::any_io_executor& executor, const LeaderPorts& ports,
                               topology::Probing probing)
    : executor_(executor),
      state_(ports.state),
      probing_(probing),
      metrics_(ports.metrics),
      store_(ports.state, ports.operators),
      hooks_(executor, hook_options(ports.metrics)),
      master_events_(executor, ports.state) {}

topology::SupervisorPorts LeaderServices::supervisor_ports(const asio::any_io_executor& executor,
                                                           const Configuration& configuration,
                                                           const LeaderPorts& ports) {
  topology::SupervisorPorts result(store_);
  result.publish = [this](std::string alias, topology::InstanceKey master) -> asio::awaitable<topology::Result<void>> {
    master_events_.record(*discovery_->topology(), alias, master);
    const auto seen = discovery_->observation(master);
    PublishedMaster published{std::move(alias), std::move(master), seen ? seen->address : ""};
    const auto report = co_await publishing_->submit(std::move(published));
    const auto trouble = trouble_of(report);
    if (!trouble.empty()) {
      co_return topology::make_error(topology::Errc::connection_failed, trouble);
    }
    co_return topology::Result<void>();
  };
  result.pause_writes = [this](std::string alias) { return publishing_->routing().pause_writes(std::move(alias)); };
  result.resume_writes = [this](std::string alias) { return publishing_->routing().resume_writes(std::move(alias)); };
  result.hooks = hook_port(hooks_, hook_settings_, functions_);
  result.events = supervisor_events(executor, ports.metrics, ports.operators);
  result.shared_monitor = &ports.monitor;
  result.hostname = machine_name();
  result.unresolve = [&operators = ports.operators](topology::InstanceKey key) {
    const auto annotations = operators.annotations();
    if (const auto found = annotations->unresolved_hostnames.find(key.hostname);
        found != annotations->unresolved_hostnames.end()) {
      key.hostname = found->second.unresolved;
    }
    return key;
  };
  result.describe = [hostname = result.hostname](const topology::Finding& finding, const auto& order) {
    return api::analysis_json(finding, {.now = std::chrono::system_clock::now(), .hostname = hostname, .order = order});
  };
  result.hold = [self = weak_from_this()] { return self.lock(); };
  result.store_topology = [this] { return store_topology(*recorder_); };
  result.check_program = ports.check_program;
  result.other_sites = other_groups(configuration.api_tls);
  result.before_promotion = [this] { return raise_epochs(); };
  result.store_health = [this] { return publishing_->health(); };
  result.find_state_server = [backend = configuration.backend] { return read_state_server(backend); };
  return result;
}

topology::DiscoveryPolicy LeaderServices::policy(const Configuration& configuration) const {
  auto policy = discovery_policy(configuration);
  policy.probing = probing_;
  return policy;
}

kvstore::Result<std::unique_ptr<Publishing>> LeaderServices::make_publishing() {
  publishing_settings_.kv = configuration_.kv;
  publishing_settings_.proxysql = configuration_.proxysql;
  publishing_settings_.hooks = configuration_.hooks;
  return Publishing::make(
      executor_, publishing_settings_, [this] { return discovery_->topology(); },
      [&state = state_] { return state.still_leads(); });
}

asio::awaitable<state::Result<void>> LeaderServices::load_keys(Publishing& publishing) {
  const auto all_rows = [](state::State& state) { return state.all<state::KeyValue>(); };
  CO_TRY_ASSIGN(const auto rows, co_await state_.ask(all_rows));
  state::Result<void> stored;
  if (auto commands = publishing.load(rows); !commands.empty()) {
    stored = co_await apply_as_leader(state_, std::move(commands));
  }
  publishing.routing().client_paths().configure(client_logins(configuration_));
  co_return stored;
}

asio::awaitable<void> LeaderServices::record_members(const std::vector<topology::InstanceKey>& servers) {
  for (const auto& server : servers) {
    member_events_->note_change(server);
  }
  return member_events_->record();
}

asio::awaitable<topology::Result<void>> LeaderServices::raise_epochs() {
  auto commands = publishing_->routing().renew_epoch_origin();
  if (!commands.empty() && !co_await apply_as_leader(state_, std::move(commands))) {
    co_return topology::make_error(topology::Errc::busy, "the publishing epoch cannot be stored");
  }
  co_return topology::Result<void>();
}

// As after an election. The old targets are served until the new ones are ready.
asio::awaitable<void> LeaderServices::replace_publishing(std::uint64_t change) {
  auto next = make_publishing();
  auto error = next ? "" : next.error().message();
  if (next) {
    auto& publishing = **next;
    const auto loaded = co_await load_keys(publishing);
    error = loaded ? "" : loaded.error().message();
  }
  if (change != target_changes_) {
    co_return;
  }
  has_old_targets_ = !error.empty();
  if (has_old_targets_) {
    log_error("the changed publishing targets are not in use: {}; reload again", error);
    co_return;
  }
  publishing_->stop();
  retired_.push_back(std::exchange(publishing_, std::move(*next)));
  publishing_->start();
  // Calls in progress refer to it, and end within seconds.
  net::WakeUp pause(executor_);
  co_await pause.wait_for(std::chrono::minutes(1));
  retired_.pop_front();
}

void LeaderServices::add_seeds(const Configuration& configuration, const std::vector<std::string>& skipped) {
  for (const auto& seed : configuration.discovery.seeds) {
    const auto key = topology::parse_instance_key(seed, configuration.topology.default_instance_port);
    if (key && std::ranges::count(skipped, seed) == 0) {
      discovery_->add_seed(*key);
    }
  }
}

asio::awaitable<state::Result<std::size_t>> LeaderServices::start(const Configuration& configuration) {
  CO_TRY_ASSIGN(auto memory, co_await recorder_->load());
  auto& publishing = *publishing_;
  CO_TRY(co_await load_keys(publishing));
  const auto all_rows = [](state::State& state) { return state.all<state::KeyValue>(); };
  CO_TRY_ASSIGN(const auto rows, co_await state_.ask(all_rows));
  const auto journaled = co_await supervisor_->journaled_ids();
  CO_TRY(journaled ? co_await end_lost_operations(state_, *journaled) : journaled.error());
  const auto known = memory.observations.size();
  discovery_->restore(std::move(memory));
  add_seeds(configuration, retired_seeds(configuration, rows));
  recorder_->start();
  publishing_->start();
  if (probing_ == topology::Probing::continuous) {
    supervisor_->lead();
  }
  co_return known;
}

void LeaderServices::reconfigure(const Configuration& configuration) {
  discovery_->reconfigure(policy(configuration), probe_settings(configuration));
  const auto before = std::exchange(configuration_, configuration);
  add_seeds(configuration, before.discovery.seeds);
  if (has_old_targets_ || std::ranges::any_of(target_keys, [&](auto name) {
        return !find_key(name)->field.equal(before, configuration);
      })) {
    logged_tasks(executor_).spawn("changing the publishing targets", replace_publishing(++target_changes_),
                                  shared_from_this());
  }
  publishing_->renew();
  publishing_->routing().client_paths().configure(client_logins(configuration));
  hook_settings_ = configuration.hooks;
  supervisor_->reconfigure(supervisor_policy(configuration));
}

void LeaderServices::stop_supervising() {
  ++target_changes_;
  supervisor_->stop();
  hooks_.stop();
  metrics_.forget_findings();
}

asio::awaitable<state::Result<void>> LeaderServices::finish() {
  stop_supervising();
  publishing_->stop();
  recorder_->stop();
  return recorder_->flush();
}

void LeaderServices::stop() {
  stop_supervising();
  publishing_->stop();
  recorder_->stop();
  discovery_->stop();
}

}  // namespace orchestrator
