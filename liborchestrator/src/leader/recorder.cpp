// Turns observations into commands.
#include "leader/recorder.hpp"

#include <algorithm>
#include <boost/asio/as_tuple.hpp>
#include <boost/asio/use_awaitable.hpp>
#include <utility>

#include "leader/recorded_fleet.hpp"
#include "logging/log.hpp"
#include "logging/logged_tasks.hpp"
#include "net/try.hpp"
#include "state/layout.hpp"
#include "state/proposal.hpp"
#include "topology/stored_observation.hpp"

namespace orchestrator {

namespace asio = boost::asio;
using topology::InstanceKey;

namespace {

constexpr std::chrono::milliseconds gathering_time{100};
constexpr std::chrono::milliseconds longest_pause{30'000};
constexpr std::chrono::seconds version_poll_interval{1};

state::Time to_state_time(topology::SystemTime time) {
  return std::chrono::time_point_cast<std::chrono::microseconds>(time);
}

state::InstanceStatus instance_status(const topology::Observation& observation) {
  const auto* const channel = observation.instance->primary_channel();
  return {.reachable = observation.check.last_check_valid,
          .read_only = observation.instance->read_only,
          .replicating = channel != nullptr && channel->is_replicating()};
}

// The state takes all commands of a proposal or none, so one that it can never take is left out.
void add_if_valid(std::vector<state::Command>& commands, state::Command command, const std::string& subject) {
  const auto bytes = state::encode_commands({&command, 1}, state::state_version);
  const auto decoded = bytes ? state::decode_commands(*bytes) : bytes.error();
  if (decoded) {
    commands.push_back(std::move(command));
  } else {
    log_error("cannot record {}: {}; it is skipped until it changes", subject, decoded.error().context);
  }
}

}  // namespace

class Recorder::Impl {
 public:
  Impl(asio::any_io_executor executor, StateClient& state, Picture picture)
      : executor_(executor),
        state_(state),
        picture_(std::move(picture)),
        timer_(executor, asio::steady_timer::time_point::max()),
        position_timer_(executor) {}

  asio::awaitable<state::Result<topology::DiscoveryMemory>> load();
  static asio::awaitable<void> run(std::shared_ptr<Impl> self);
  static asio::awaitable<void> record_positions(std::shared_ptr<Impl> self);
  bool observed(const topology::Observation& observation);
  void forgotten(const InstanceKey& key);
  asio::awaitable<state::Result<void>> flush();
  void stop();

  asio::any_io_executor executor() const { return executor_; }
  const std::string& trouble() const noexcept { return trouble_; }

 private:
  // What was recorded of an instance and of its place.
  struct Row {
    RecordedObservation observation;
    topology::ClusterId cluster_id;
  };
  // Commands, and what will be known to be recorded once they were applied.
  struct Batch {
    state::Time at = to_state_time(std::chrono::system_clock::now());
    std::vector<state::Command> commands;
    std::vector<std::pair<InstanceKey, Row>> rows;
    std::unordered_map<topology::ClusterId, state::ClusterRecord> clusters;  // all there are
    std::set<InstanceKey> pending;
    std::set<InstanceKey> forgotten;
  };

  asio::awaitable<void> begin_history();
  Batch gather() const;
  void add_clusters(const topology::Topology& picture, Batch& batch) const;
  void add_instances(const topology::Topology& picture, Batch& batch) const;
  void confirm(Batch batch);
  void wake();
  std::chrono::milliseconds usual_pause() const;
  void tell(const state::Result<void>& result);

  asio::any_io_executor executor_;
  StateClient& state_;
  Picture picture_;
  asio::steady_timer timer_;
  asio::steady_timer position_timer_;
  bool stopped_ = false;
  bool has_begun_history_ = false;
  std::set<InstanceKey> pending_;
  std::set<InstanceKey> forgotten_;
  std::unordered_map<InstanceKey, Row> rows_;
  std::unordered_map<topology::ClusterId, state::ClusterRecord> clusters_;
  std::string trouble_;
};

// --- Loading ----------------------------------------------------------------------------------------------------

asio::awaitable<state::Result<topology::DiscoveryMemory>> Recorder::Impl::load() {
  auto memory = co_await load_recorded_fleet(state_);
  if (!memory) {
    co_return memory;
  }
  const auto all_clusters = [](state::State& state) { return state.all<state::ClusterRecord>(); };
  CO_TRY_ASSIGN(const auto clusters, co_await state_.ask(all_clusters));
  for (const auto& observation : memory->observations) {
    auto& row = rows_[observation.key];
    row.observation.instance = observation.instance;
    row.observation.warnings = observation.warnings;
    row.observation.at = observation.check.last_seen;
    row.observation.not_receiving_since = observation.not_receiving_since;
    row.observation.left_master = observation.left_master;
    row.cluster_id = memory->cluster_ids.at(observation.key);
  }
  for (const auto& cluster : clusters) {
    clusters_.emplace(cluster.id, cluster);
  }
  co_return memory;
}

// Instances that were recorded before the group kept topology events are recorded again, so that their first change
// has something to be compared with.
asio::awaitable<void> Recorder::Impl::begin_history() {
  const auto question = [](state::State& state) { return state.instances_without_events(); };
  const auto instances = co_await state_.ask(question);
  if (!instances) {
    co_return;
  }
  has_begun_history_ = true;
  for (const auto& instance : *instances) {
    pending_.insert(instance.key);
  }
}

// --- Gathering --------------------------------------------------------------------------------------------------

bool Recorder::Impl::observed(const topology::Observation& observation) {
  const auto row = rows_.find(observation.key);
  const bool worth = row == rows_.end() ? is_worth_recording(observation, {})
                                        : is_worth_recording(observation, row->second.observation);
  if (worth) {
    pending_.insert(observation.key);
    wake();
  }
  return worth;
}

void Recorder::Impl::forgotten(const InstanceKey& key) {
  pending_.erase(key);
  // Also when it seems not to be recorded: a batch with it may be on its way.
  forgotten_.insert(key);
  wake();
}

void Recorder::Impl::add_clusters(const topology::Topology& picture, Batch& batch) const {
  for (const auto& cluster : picture.clusters()) {
    const state::ClusterRecord record{cluster.id, cluster.name, cluster.alias == cluster.name ? "" : cluster.alias,
                                      cluster.domain};
    const auto known = clusters_.find(cluster.id);
    if (known == clusters_.end() || known->second != record) {
      add_if_valid(batch.commands, state::RecordCluster{record}, "cluster " + cluster.name);
    }
    batch.clusters.emplace(cluster.id, record);
  }
}

void Recorder::Impl::add_instances(const topology::Topology& picture, Batch& batch) const {
  std::vector<state::InstanceRecord> records;
  std::unordered_map<InstanceKey, state::InstanceStatus> statuses;
  for (const auto& node : picture.nodes()) {
    if (node.instance() == nullptr) {
      continue;
    }
    const auto& id = picture.cluster_of(node).id;
    const auto row = rows_.find(node.key());
    const bool moved = row != rows_.end() && row->second.cluster_id != id;
    if (!moved && !pending_.contains(node.key())) {
      continue;
    }
    const auto& check = node.observation->check;
    records.push_back({node.key(), id, node.instance()->master_key(), node.instance()->server_uuid,
                       to_state_time(check.last_seen), topology::to_stored(*node.observation)});
    statuses.emplace(node.key(), instance_status(*node.observation));
    const auto& seen = *node.observation;
    batch.rows.emplace_back(node.key(), Row{{seen.instance, seen.warnings, check.last_check_valid, check.last_seen,
                                             seen.not_receiving_since, seen.left_master},
                                            id});
  }
  order_by_cluster(records, [this](const std::string& id) { return clusters_.contains(id); });
  for (auto& record : records) {
    const auto status = statuses.at(record.key);
    const auto subject = "instance " + record.key.to_string();
    add_if_valid(batch.commands, state::RecordInstance{std::move(record), batch.at, status}, subject);
  }
}

Recorder::Impl::Batch Recorder::Impl::gather() const {
  const auto picture = picture_();
  Batch batch;
  batch.pending = pending_;
  batch.forgotten = forgotten_;
  for (const auto& key : forgotten_) {
    if (!picture->find(key)) {
      add_if_valid(batch.commands, state::ForgetInstance{key, batch.at}, "the removal of " + key.to_string());
    }
  }
  add_clusters(*picture, batch);
  add_instances(*picture, batch);
  return batch;
}

// --- Sending ----------------------------------------------------------------------------------------------------

void Recorder::Impl::confirm(Batch batch) {
  for (const auto& key : batch.forgotten) {
    forgotten_.erase(key);
    rows_.erase(key);
  }
  for (const auto& key : batch.pending) {
    pending_.erase(key);
  }
  for (auto& [key, row] : batch.rows) {
    rows_[key] = std::move(row);
  }
  clusters_ = std::move(batch.clusters);
}

asio::awaitable<state::Result<void>> Recorder::Impl::flush() {
  auto batch = gather();
  if (batch.commands.empty()) {
    confirm(std::move(batch));
    co_return state::Result<void>{};
  }
  auto commands = std::move(batch.commands);
  // What is not recorded by the time that another node leads is older than what that one sees.
  const auto answers = co_await state_.apply(std::move(commands), group::Repetition::harmless, group::Proposer::leader);
  state::Result<void> result;
  if (answers) {
    confirm(std::move(batch));
  } else {
    result = answers.error();
  }
  tell(result);
  co_return result;
}

void Recorder::Impl::tell(const state::Result<void>& result) {
  const auto trouble = result ? std::string() : result.error().message();
  if (trouble == trouble_) {
    return;
  }
  trouble_ = trouble;
  if (trouble.empty()) {
    log_info("what is observed is recorded again");
  } else {
    log_error("what is observed cannot be recorded; it is kept and tried again: {}", trouble);
  }
}

// Each batch walks the whole fleet, so a large one is recorded less often: 10,000 instances once a second.
std::chrono::milliseconds Recorder::Impl::usual_pause() const {
  return std::max(gathering_time, gathering_time * static_cast<int>(rows_.size()) / 1000);
}

void Recorder::Impl::wake() {
  timer_.cancel();
}

asio::awaitable<void> Recorder::Impl::run(std::shared_ptr<Impl> self) {
  constexpr auto token = asio::as_tuple(asio::use_awaitable);
  std::chrono::milliseconds pause = gathering_time;
  while (!self->stopped_) {
    if (self->pending_.empty() && self->forgotten_.empty()) {
      self->timer_.expires_at(self->has_begun_history_ ? asio::steady_timer::time_point::max()
                                                       : std::chrono::steady_clock::now() + version_poll_interval);
      [[maybe_unused]] const auto [code] = co_await self->timer_.async_wait(token);
    }
    if (!self->stopped_ && !self->has_begun_history_) {
      co_await self->begin_history();
    }
    // More of the same usually follows at once. Waking ends the wait early, so the end is a point in time.
    const auto end = std::chrono::steady_clock::now() + pause;
    while (!self->stopped_ && std::chrono::steady_clock::now() < end) {
      self->timer_.expires_at(end);
      [[maybe_unused]] const auto [code] = co_await self->timer_.async_wait(token);
    }
    if (!self->stopped_) {
      const auto result = co_await self->flush();
      pause = result ? self->usual_pause() : std::min(pause * 2, longest_pause);
    }
  }
}

asio::awaitable<void> Recorder::Impl::record_positions(std::shared_ptr<Impl> self) {
  constexpr auto token = asio::as_tuple(asio::use_awaitable);
  const auto recorded = [&rows = self->rows_](const InstanceKey& key) {
    const auto row = rows.find(key);
    return row == rows.end() ? nullptr : &row->second.observation;
  };
  while (!self->stopped_) {
    for (auto& master : masters_to_record(*self->picture_(), recorded)) {
      self->pending_.insert(std::move(master));
      self->wake();
    }
    self->position_timer_.expires_after(position_interval);
    [[maybe_unused]] const auto [code] = co_await self->position_timer_.async_wait(token);
  }
}

void Recorder::Impl::stop() {
  stopped_ = true;
  position_timer_.cancel();
  timer_.cancel();
}

// --- The public face --------------------------------------------------------------------------------------------

Recorder::Recorder(asio::any_io_executor executor, StateClient& state, Picture picture)
    : impl_(std::make_shared<Impl>(std::move(executor), state, std::move(picture))) {}

Recorder::~Recorder() {
  impl_->stop();
}

asio::awaitable<state::Result<topology::DiscoveryMemory>> Recorder::load() {
  return impl_->load();
}

void Recorder::start() {
  const auto tasks = logged_tasks(impl_->executor());
  tasks.spawn_loop("recording the topology", [impl = impl_] { return Impl::run(impl); });
  tasks.spawn_loop("recording the positions of masters", [impl = impl_] { return Impl::record_positions(impl); });
}

bool Recorder::observed(const topology::Observation& observation) {
  return impl_->observed(observation);
}

void Recorder::forgotten(const InstanceKey& key) {
  impl_->forgotten(key);
}

asio::awaitable<state::Result<void>> Recorder::flush() {
  return impl_->flush();
}

void Recorder::stop() {
  impl_->stop();
}

const std::string& Recorder::trouble() const noexcept {
  return impl_->trouble();
}

}  // namespace orchestrator
