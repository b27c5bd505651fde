// Gives the supervisor a store and a publication that take time, and records the topology by the product's rules.
#include "leader.hpp"

#include "core/pause.hpp"
#include "leader/published_masters.hpp"
#include "settings/fleet_settings.hpp"
#include "settings/recovery_policies.hpp"
#include "topology/stored_observation.hpp"
#include "world/text.hpp"

namespace orchestrator::simulation {

namespace asio = boost::asio;
using namespace std::chrono_literals;
using topology::pause_for;

void Leader::start() {
  const auto executor = voter_.process.context.get_executor();
  const auto& configuration = group_.configuration;
  topology::DiscoveryEvents events;
  events.on_observed = std::bind_front(&Leader::observed, this);
  discovery_.emplace(executor, orchestrator::discovery_policy(configuration),
                     orchestrator::probe_settings(configuration), std::move(events));
  topology::SupervisorPorts ports(*this);
  ports.publish = [this](const auto&, const auto& master) { return publish(master); };
  ports.store_topology = [this] { return store_topology(); };
  ports.events.on_log = [this](auto, const auto&, const std::string& text) { log(text); };
  ports.shared_monitor = &*voter_.monitor;
  ports.hostname = name_of(voter_.process.host);
  ports.hold = [self = weak_from_this()] { return self.lock(); };
  supervisor_.emplace(executor, *discovery_, orchestrator::supervisor_policy(configuration), std::move(ports));
  discovery_->restore(group_.stored_topology);
  for (Host server = 0; server < group_.world.servers.size(); ++server) {
    if (!group_.world.is_source(server)) discovery_->add_seed(key_of(server));
  }
  supervisor_->lead();
  voter_.process.spawn(record(shared_from_this()));
  voter_.process.spawn(check_readiness(shared_from_this()));
}

void Leader::stop() {
  log("is no longer the leader");
  leads_ = false;
  voter_.watched_version = 0;
  supervisor_->stop();
  discovery_->stop();
}

asio::awaitable<bool> Leader::await_quorum(Time delay) {
  co_await pause_for(delay);
  while (leads_ && !group_.can_commit(term_)) co_await pause_for(50ms);
  co_return leads_;
}

Leader::Answer<std::vector<topology::supervisor::Answer>> Leader::apply(
    std::vector<topology::supervisor::Command> commands) {
  const bool is_committed = co_await await_quorum(group_.store_delay);
  if (!is_committed) co_return topology::make_error(topology::Errc::canceled, "this node is not the leader");
  const auto is_record = [](const auto& each) {
    return std::holds_alternative<topology::supervisor::SaveClusterRecord>(each);
  };
  if (std::ranges::any_of(commands, is_record) && std::exchange(group_.fails_next_record, false)) {
    log("a write of the record fails");
    co_return topology::make_error(topology::Errc::timeout, "the store");
  }
  auto answers = co_await group_.store.apply(commands);
  group_.events.on_stored(commands);
  if (std::exchange(group_.loses_next_answer, false))
    answers = topology::make_error(topology::Errc::timeout, "the store's answer");
  co_await pause_for(1ms);
  co_return answers;
}

topology::supervisor::AnnotationsPtr Leader::annotations() const {
  if (group_.pauses.empty()) return group_.store.annotations();
  auto all = std::make_shared<topology::supervisor::Annotations>(*group_.store.annotations());
  all->pauses = group_.pauses;
  return all;
}

Leader::Answer<void> Leader::publish(topology::InstanceKey master) {
  co_await pause_for(group_.publication_delay);
  if (group_.can_commit(term_)) group_.published = std::move(master);
  co_return topology::Result<void>();
}

void Leader::observed(const topology::Observation& now, const topology::Observation* before) {
  if (orchestrator::is_worth_recording(now, recorded_[now.key])) unrecorded_.insert(now.key);
  if (now.instance && (before == nullptr || !before->instance || before->instance->replicas != now.instance->replicas ||
                       before->instance->read_only != now.instance->read_only)) {
    supervisor_->fleet_has_changed();
  }
}

// Like Recorder, it leaves the other instances as they were stored.
asio::awaitable<void> Leader::store_topology() {
  const auto keys = std::exchange(unrecorded_, {});
  if (keys.empty()) co_return;
  auto memory = discovery_->memory();
  std::erase_if(memory.observations, [&](const auto& each) { return !keys.contains(each.key); });
  const bool is_committed = co_await await_quorum(group_.store_delay);
  if (!is_committed) co_return;
  for (const auto& seen : memory.observations) {
    recorded_[seen.key] = {
        seen.instance,   seen.warnings, seen.check.last_check_valid, seen.check.last_seen, seen.not_receiving_since,
        seen.left_master};
  }
  memory = topology::memory_from_stored(topology::memory_to_stored(memory)).value();
  for (const auto& earlier : group_.stored_topology.observations) {
    if (!keys.contains(earlier.key)) memory.observations.push_back(earlier);
  }
  group_.stored_topology = std::move(memory);
  ++group_.topology_version;
}

// Like Publishing, it follows a master that no recovery has published, unless the store names a rival.
void Leader::publish_live_master() {
  const auto& stored = group_.published;
  const auto probe = discovery_->observation(stored);
  const bool is_rival = probe && probe->check.last_check_valid && !probe->instance->read_only &&
                        !probe->instance->is_replica() && !supervisor_->is_replaced(stored);
  for (const auto& master : orchestrator::masters_to_publish(*discovery_->topology())) {
    if (master.alias == "shop" && !is_rival && !supervisor_->is_replaced(master.key) && group_.can_commit(term_))
      group_.published = master.key;
  }
  for (const auto& [cluster, replica] : supervisor_->stream_replicas()) {
    if (group_.can_commit(term_)) group_.stream = server_at(replica.hostname);
  }
}

asio::awaitable<void> Leader::record(std::shared_ptr<Leader> self) {
  const auto recorded = [&](const topology::InstanceKey& key) {
    const auto& found = self->recorded_[key];
    return found.instance ? &found : nullptr;
  };
  for (auto next_positions = Time(); self->leads_;) {
    if (const auto now = self->group_.world.now; now >= next_positions) {
      const auto masters = orchestrator::masters_to_record(*self->discovery_->topology(), recorded);
      self->unrecorded_.insert(masters.begin(), masters.end());
      next_positions = now + orchestrator::position_interval;
    }
    if (self->group_.world.now % 1s < 100ms) self->publish_live_master();
    co_await self->store_topology();
    co_await pause_for(100ms);
  }
}

// As RecoveryWatch does. The supervisor reads some settings only for this.
asio::awaitable<void> Leader::check_readiness(std::shared_ptr<Leader> self) {
  while (self->leads_) {
    [[maybe_unused]] const auto readiness = co_await self->supervisor_->readiness_of_recovered_clusters();
    co_await pause_for(3s);
  }
}

asio::awaitable<void> Leader::change_hold(std::string command, topology::InstanceKey server) {
  namespace supervisor = topology::supervisor;
  if (command.ends_with("drain")) {
    supervisor::DrainRequest request;
    request.kind = command == "drain" ? supervisor::DrainRequest::Kind::drain : supervisor::DrainRequest::Kind::undrain;
    request.servers = {server};
    request.options.timeout = 20s;
    const auto result = co_await supervisor_->drain(std::move(request));
    log(command + ": " + (result.error.code ? result.error.message() : "done"));
    co_return;
  }
  std::vector<supervisor::Command> commands{supervisor::EndDowntime{server}};
  if (command == "begin-downtime") {
    commands.front() =
        supervisor::BeginDowntime{{server, "dba", "work", supervisor::stored_now(), supervisor::stored_now() + 4h}};
  }
  [[maybe_unused]] const auto stored = co_await apply(std::move(commands));
}

asio::awaitable<void> Leader::command(std::shared_ptr<Leader> self, std::string name, std::vector<Host> servers) {
  if (!self->leads_) co_return;
  if (name == "ack-all-recoveries") {
    std::vector<topology::supervisor::Command> commands;
    commands.emplace_back(topology::supervisor::AcknowledgeRecoveries{
        .scope = topology::supervisor::AckScope::all, .at = topology::supervisor::stored_now(), .by = "dba"});
    [[maybe_unused]] const auto stored = co_await self->apply(std::move(commands));
    co_return;
  }
  const auto key = key_of(servers.at(0));
  if (name.ends_with("drain") || name.ends_with("downtime")) {
    co_await self->change_hold(name, key);
    co_return;
  }
  if (name == "recover" || name == "force-master-failover") {
    const topology::supervisor::RecoveryOrder order{.command = name, .may_live = name != "recover"};
    const auto report = co_await self->supervisor_->recover(key, order);
    self->log(name + ": " + (report ? std::string(to_string(report->end)) : report.error().message()));
    co_return;
  }
  topology::operations::Request request(name == "switchover" ? "graceful-master-takeover-auto" : name, key);
  if (name == "set-standby-source")
    request.value =
        key_of(self->group_.world.options.has_two_sites ? 0 : self->group_.world.servers.size() - 1).to_string();
  if (servers.size() > 1) request.destination = key_of(servers[1]);
  const auto result = co_await self->supervisor_->run(std::move(request));
  self->log(name + ": " + result.report.message);
}

asio::awaitable<bool> Leader::operate(std::string name, topology::InstanceKey server, std::string value) {
  if (!leads_) co_return false;
  topology::operations::Request request(name, std::move(server));
  request.value = std::move(value);
  const auto result = co_await supervisor_->run(std::move(request));
  log(name + ": " + result.report.message);
  co_return result.report.end == topology::operations::End::done;
}

asio::awaitable<void> Leader::change_site(std::shared_ptr<Leader> self, std::string name) {
  if (!self->leads_) co_return;
  auto found = co_await self->supervisor_->readiness(std::nullopt, topology::supervisor::SettingsAge::recent);
  if (!found) co_return;
  std::erase_if(*found, [](const auto& each) { return each.cluster.alias != "shop" && each.cluster.alias != "west"; });
  std::ranges::stable_sort(*found, {}, [](const auto& each) { return each.source.has_value(); });
  if (found->size() != 2 || !found->back().source) co_return;
  const auto primary = found->front().master;
  const auto standby = found->back().master;
  if (name == "switch-site") {
    co_await self->operate(name, primary, standby.to_string());
    co_return;
  }
  if (!found->front().source) co_await self->operate("set-standby-source", primary, standby.to_string());
  if (name == "close-site") co_return;
  self->voter_.process.spawn(command(self, "promote", {server_at(primary.hostname)}));
  co_await self->operate("promote", standby, "");
}

asio::awaitable<void> Leader::read_status(std::shared_ptr<Leader> self, std::shared_ptr<Status> status) {
  const auto clusters = co_await self->supervisor_->readiness(std::nullopt, topology::supervisor::SettingsAge::recent);
  for (const auto& each : clusters ? *clusters : std::vector<topology::supervisor::ClusterReadiness>()) {
    if (each.cluster.alias == "shop") status->cluster = each;
  }
  status->is_read = true;
}

asio::awaitable<void> Leader::follow_remedies(std::shared_ptr<Leader> self) {
  if (!self->leads_) co_return;
  const auto clusters = co_await self->supervisor_->readiness(std::nullopt, topology::supervisor::SettingsAge::recent);
  if (!clusters || clusters->empty()) co_return;
  std::vector<topology::supervisor::MemberStatus> members;
  for (const auto& each : *clusters) {
    self->log("status: cluster " + each.cluster.alias + ", master " + each.master.to_string());
    members.insert(members.end(), each.members.begin(), each.members.end());
  }
  for (const auto& member : members) {
    if (!member.problem.empty())
      self->log("status: " + member.key.to_string() + " " + member.problem + " -> " + member.remedy);
    const auto words = split(member.remedy, ' ');
    std::vector<Host> servers;
    for (const auto word : words) {
      if (word.starts_with("db")) servers.push_back(server_at(word));
    }
    if (!servers.empty() && words.size() == servers.size() + 2 && words[0] == "orchestrator-client") {
      std::string name(words[1]);
      co_await command(self, std::move(name), std::move(servers));
    }
  }
}

}  // namespace orchestrator::simulation
