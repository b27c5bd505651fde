// Elects leaders, and lets the followers watch the masters, as liborchestrator/src/node does.
#include "group.hpp"

#include <fmt/format.h>

#include "configuration/loader.hpp"
#include "core/pause.hpp"
#include "leader.hpp"
#include "leader/recorded_fleet.hpp"
#include "settings/fleet_settings.hpp"
#include "settings/recovery_policies.hpp"
#include "world/text.hpp"

namespace orchestrator::simulation {

using namespace std::chrono_literals;
using topology::VoterView;

namespace {

// The keys of `orchestrator setup`, without copies.
orchestrator::Configuration configuration_of_setup(const WorldOptions& world, std::chrono::seconds write_alone_after) {
  std::string text = R"({
    "MySQLTopologyUser": "orchestrator", "MySQLTopologyPassword": "simulated",
    "ReplicationUser": "orchestrator_repl", "ReplicationPassword": "simulated",
    "ClusterNameToAlias": {".": "shop"}, "RestoreSettingsAfterRecovery": false,
    "Clusters": [{"Match": "alias=shop", "Protect": true, "RecoverNonWriteableMaster": true,
                  "AutoRejoinDeposedMaster": true, "RestoreSettingsAfterRecovery": true)";
  if (!world.waits_for_silent_master) text.insert(1, R"("PreferConsistencyClusterFilters": [],)");
  if (world.has_reader) text.insert(1, R"("PublishStreamProcesses": ["true"],)");
  if (world.is_declared) text += world.has_timeout ? R"(, "Durability": "lose")" : R"(, "Durability": "wait")";
  text += world.rewinds ? R"(, "AutoRebuild": "rewind"}], "RebuildSaveDirectory": "saved"})" : "}]}";
  if (world.has_two_sites) {
    const auto aliases =
        fmt::format(R"("^db[1-{}]": "shop", "^db[{}-5]": "west")", world.servers - 2, world.servers - 1);
    for (const auto& [one, two] : {std::pair<std::string, std::string>(R"(".": "shop")", aliases), {"alias=shop", "*"}})
      text.replace(text.find(one), one.size(), two);
  }
  auto loaded =
      orchestrator::load_configuration({.paths = {}, .text = text}, [](std::string_view) { return std::nullopt; });
  if (!loaded.configuration) throw std::logic_error(orchestrator::report_of(loaded));
  loaded.configuration->recovery.clusters.front().write_alone_after = write_alone_after;
  return std::move(*loaded.configuration);
}

std::ptrdiff_t count_lost_only_by(const Voter& one, const Voter& other) {
  return std::ranges::count_if(one.monitor->detector().lost_servers(), [&](const auto& server) {
    return other.monitor->detector().sees(server) == VoterView::Word::master_answers;
  });
}

}  // namespace

topology::InstanceKey key_of(Host server) {
  return {name_of(server), 3306};
}

Group::Group(World& its_world, std::chrono::seconds write_alone_after, GroupEvents its_events)
    : world(its_world),
      events(std::move(its_events)),
      configuration(configuration_of_setup(world.options, write_alone_after)) {
  for (Host node = first_node; node < host_count; ++node) follow_state(node);
  elect(first_node);
}

void Group::follow_state(Host node) {
  auto*& own = voters_.at(node - first_node);
  const auto state = world.state(node);
  if (own != nullptr && state != HostState::running) own->process.suspend(world.now);
  if (own != nullptr && (state == HostState::down || state == HostState::without_power)) {
    for (const auto& link : own->process.links) {
      if (link->session) link->session->has_client = false;
    }
    own = nullptr;
  } else if (own == nullptr && state == HostState::running) {
    own = &processes_.emplace_back(world, node);
    own->monitor.emplace(own->process.context.get_executor(), orchestrator::supervisor_policy(configuration),
                         std::bind_front(&Group::ask_voters, this, node),
                         [this, node](auto, const auto&, const std::string& text) { events.on_log(node, text); });
  }
}

void Group::back_up() {
  backup_ = {store, pauses, stored_topology};
}

void Group::restore() {
  std::tie(store, pauses, stored_topology) = backup_.value();
  ++topology_version;
  restoration = "group " + std::to_string(term_);
}

Time Group::run() {
  const auto wakes_at = [this](const Voter* each) {
    return each != nullptr && world.state(each->process.host) == HostState::running ? each->process.wakes_at()
                                                                                    : Time::max();
  };
  for (;;) {
    auto* const next = std::ranges::min(voters_, {}, wakes_at);
    if (wakes_at(next) > world.now) return wakes_at(next);
    next->process.run();
  }
}

bool Group::has_quorum(Host node) const {
  for (Host other = first_node; other < host_count; ++other) {
    if (other != node && world.reaches(node, other)) return world.state(node) == HostState::running;
  }
  return false;
}

bool Group::can_commit(std::uint64_t term) const {
  return term == term_ && has_quorum(leader_);
}

Voter* Group::leading_voter() const {
  auto* const own = voter(leader_);
  return own != nullptr && own->leader && can_commit(own->leader->term()) ? own : nullptr;
}

void Group::elect(Host node) {
  leader_ = node;
  elected_at_ = led_at_ = fit_at_ = world.now;
  auto& elected = *voter(node);
  elected.process.post([this, &elected, term = ++term_] {
    events.on_log(elected.process.host, "becomes the leader");
    if (elected.leader) elected.leader->stop();
    elected.leader = std::make_shared<Leader>(*this, elected, term);
    elected.leader->start();
  });
}

void Group::transfer_leadership() {
  for (Host step = 1; step <= voters_.size(); ++step) {
    const auto node = first_node + (leader_ - first_node + step) % voters_.size();
    if (has_quorum(node)) return elect(node);
  }
}

// The rule of FitnessWatch for unreachable servers.
void Group::hand_over_if_unfit() {
  const auto& own = *voter(leader_);
  for (Host node = first_node; node < host_count; ++node) {
    if (world.reaches(leader_, node) && count_lost_only_by(own, *voter(node)) > count_lost_only_by(*voter(node), own)) {
      if (world.now - fit_at_ > 2s) elect(node);
      return;
    }
  }
  fit_at_ = world.now;
}

void Group::watch_stored_masters(Voter& follower) {
  if (follower.leader || std::exchange(follower.watched_version, topology_version) == topology_version) return;
  const auto stored =
      orchestrator::recorded_topology(stored_topology, orchestrator::discovery_policy(configuration).alias_of_name);
  follower.monitor->watch(*stored, orchestrator::supervisor_policy(configuration));
}

void Group::advance() {
  constexpr auto election_timeout = 1s;
  if (leading_voter() != nullptr) {
    led_at_ = world.now;
    if (world.now % 500ms == 0ms) hand_over_if_unfit();
  } else if (world.now - led_at_ > (world.state(leader_) == HostState::down ? 150ms : election_timeout)) {
    transfer_leadership();
  }
  for (auto* const each : voters_) {
    if (each == nullptr || world.state(each->process.host) != HostState::running) continue;
    each->process.wake_for_lost_links();
    const bool is_in_quorum = has_quorum(each->process.host);
    each->in_quorum_at = is_in_quorum ? world.now : each->in_quorum_at;
    // A leader that is cut off goes on for longer than the others wait.
    if (each->leader &&
        (is_in_quorum ? each->leader->term() != term_ : world.now - each->in_quorum_at > 2 * election_timeout)) {
      each->process.post([each, deposed = each->leader] {
        if (each->leader == deposed) std::exchange(each->leader, nullptr)->stop();
      });
    }
    if (is_in_quorum && world.now % 1s == 0s) each->process.post([this, each] { watch_stored_masters(*each); });
  }
}

boost::asio::awaitable<std::vector<VoterView>> Group::ask_voters(Host asker, topology::InstanceKey master,
                                                                 topology::mysql::Deadline deadline) {
  std::vector<VoterView> views;
  std::chrono::steady_clock::duration wait = 2ms;
  for (Host node = first_node; node < host_count; ++node) {
    if (node == asker) continue;
    const auto way = world.contact(asker, node);
    views.push_back({name_of(node), way == Contact::answers ? voter(node)->monitor->detector().sees(master)
                                                            : VoterView::Word::unknown});
    if (way == Contact::silent) wait = deadline - std::chrono::steady_clock::now();
  }
  co_await topology::pause_for(wait);
  co_return views;
}

}  // namespace orchestrator::simulation
