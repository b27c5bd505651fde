// Puts the parts together, starts and stops them.
#include "node/node_run.hpp"

#include <algorithm>
#include <boost/asio/co_spawn.hpp>
#include <boost/asio/io_context.hpp>
#include <boost/asio/post.hpp>
#include <boost/asio/steady_timer.hpp>
#include <memory>
#include <optional>
#include <utility>

#include "api/access_token.hpp"
#include "configuration/advice.hpp"
#include "group/group.hpp"
#include "logging/log.hpp"
#include "logging/logged_tasks.hpp"
#include "net/as_result.hpp"
#include "net/tasks.hpp"
#include "node/backend.hpp"
#include "node/earlier_restoration.hpp"
#include "node/go_migration.hpp"
#include "node/housekeeping.hpp"
#include "node/http_service.hpp"
#include "node/leadership_controller.hpp"
#include "node/node_health.hpp"
#include "node/node_registry.hpp"
#include "node/operator_store.hpp"
#include "node/own_request.hpp"
#include "node/program_checks.hpp"
#include "node/reloader.hpp"
#include "node/service_status.hpp"
#include "node/standby_watch.hpp"
#include "node/state_access.hpp"
#include "node/state_directories.hpp"
#include "node/timed_state_machine.hpp"
#include "node/voter_views.hpp"
#include "orchestrator/detail/text.hpp"
#include "orchestrator/node.hpp"
#include "settings/group_settings.hpp"
#include "settings/raft_addresses.hpp"
#include "settings/recovery_policies.hpp"
#include "state/replicated_state.hpp"
#include "state/state_service.hpp"

namespace orchestrator {

namespace asio = boost::asio;

namespace {

constexpr std::chrono::seconds handover_timeout{1};

bool has_other_voters(const group::GroupStatus& status) {
  return std::ranges::any_of(status.members, [&](const group::GroupMember& member) {
    return member.kind == group::GroupMember::Kind::voter && member.name != status.name;
  });
}

// Everything lives on one event loop, except Raft and what blocks, such as the state's database.
class Run final : public NodeRun {
 public:
  Run(SettingsData& settings, const NodeOptions& options, StateAccess::Attempt attempt)
      : options_(options),
        configuration_(settings.configuration),
        hostname_(machine_name()),
        attempt_(attempt),
        reloader_(settings, [this](NodeState state) { on_reload_state(state); }, [this] { reconfigure(); }) {}

  RunEnd run(Mailbox<NodeRun>& mailbox, std::chrono::seconds start_delay);

  [[nodiscard]] NodeStatus status() const override;
  NodeResult<std::string> reload(const std::optional<Settings>& settings) override;
  void request_stop(StopMode mode) override;
  void send(std::shared_ptr<client::Exchange> exchange) override;

 private:
  void serve_state();
  bool make_group();
  group::GroupEvents group_events();
  void on_group_failed(const group::Error& error);
  void begin_anew(const std::string& reason);
  void tell_backend_trouble(const std::string& trouble);
  asio::awaitable<void> live(std::chrono::seconds start_delay);
  asio::awaitable<bool> start();
  asio::awaitable<bool> start_group();
  asio::awaitable<bool> serve();
  asio::awaitable<void> follow_secret_files();
  void reconfigure();
  void step_down();
  asio::awaitable<void> hand_over();
  asio::awaitable<void> stop();
  void hurry();
  void fail(const std::string& reason);
  void enter(NodeState state);
  void on_reload_state(NodeState state);

  const NodeOptions& options_;
  const Configuration& configuration_;  // the parts refer to it; a reload changes it
  std::string hostname_;
  StateAccess::Attempt attempt_;
  NodeState node_state_ = NodeState::starting;
  std::optional<NodeError> error_;
  bool hasty_ = false;  // nothing more is waited for
  bool may_join_anew_ = false;
  bool begins_anew_ = false;
  bool is_stop_requested_ = false;
  bool is_ending_ = false;
  bool has_stepped_down_ = false;
  std::string superseded_at_;

  Metrics metrics_{program_version()};
  asio::io_context context_{1};
  asio::steady_timer wake_{context_};  // cancelled when the run has to end
  net::Tasks tasks_ = logged_tasks(context_.get_executor());
  Reloader reloader_;
  net::PeriodicTask secret_files_{tasks_, "reading the secret files", std::chrono::seconds(1),
                                  [this] { return follow_secret_files(); }};
  StateAccess access_{context_.get_executor(),
                      {.on_owner_changed = [this](const std::string& reason) { begin_anew(reason); },
                       .on_lease_changed =
                           [this] {
                             if (controller_) controller_->on_leading();
                           }}};
  ProgramChecks program_checks_{context_.get_executor(), configuration_.hooks};
  std::unique_ptr<state::State> state_;
  std::unique_ptr<state::ReplicatedState> state_machine_;
  std::optional<TimedStateMachine> timed_state_machine_;
  std::unique_ptr<state::StateService> queries_;
  std::unique_ptr<group::Group> group_;
  std::optional<StateClient> state_client_;
  std::optional<GoMigration> migration_;
  std::optional<GroupOperatorStore> operators_;
  std::optional<LeadershipController> controller_;
  std::optional<NodeRegistry> node_registry_;
  std::optional<VoterViews> voter_views_;
  std::optional<MasterMonitor> monitor_;
  std::optional<StandbyWatch> standby_watch_;
  std::optional<Housekeeping> housekeeping_;
  std::optional<NodeHealth> health_;
  std::optional<HttpService> http_;
};

void Run::fail(const std::string& reason) {
  std::string text = reason;
  for (const auto& problem : examine_state_directories(configuration_)) {
    text += "; " + problem.key + ": " + problem.message;
  }
  log_error("orchestrator cannot start: {}", text);
  error_ = NodeError{NodeErrc::cannot_start, text};
}

void Run::enter(NodeState state) {
  node_state_ = state;
  options_.on_state(state);
}

// The API accepts a reload while the node stops.
void Run::on_reload_state(NodeState state) {
  if (!is_ending_) enter(state);
}

// ---- calls of the owner --------------------------------------------------------------------------------------------

NodeStatus Run::status() const {
  if (node_state_ != NodeState::ready) return {.state = node_state_};
  const auto error = health_->trouble();
  return {.state = node_state_,
          .is_leader = controller_->leader_services() != nullptr,
          .url = health_->own_uri(),
          .error = error,
          .summary = service_status(health_->group_status(), http_->description(), error)};
}

NodeResult<std::string> Run::reload(const std::optional<Settings>& settings) {
  if (node_state_ != NodeState::ready) return NodeError{NodeErrc::unavailable, "the node is starting or stopping"};
  const auto errors = settings ? reloader_.replace(SettingsData::of(*settings)) : reloader_.reload();
  if (!errors.empty()) return NodeError{NodeErrc::invalid_argument, errors};
  return reloader_.restart_keys();
}

void Run::request_stop(StopMode mode) {
  if (!std::exchange(is_stop_requested_, true)) log_info("orchestrator stops");
  if (mode == StopMode::immediate && !hasty_) {
    log_warning("orchestrator stops at once");
    hurry();
  }
  wake_.cancel();
}

void Run::send(std::shared_ptr<client::Exchange> exchange) {
  if (node_state_ != NodeState::ready) return;
  tasks_.spawn("a call of Control",
               answer_own_request(http_->application(), configuration_, options_.token, std::move(exchange)));
}

// ---- making the parts ----------------------------------------------------------------------------------------------

void Run::serve_state() {
  const auto on_trouble = [this](const std::string& trouble) {
    asio::post(context_, [this, trouble] { tell_backend_trouble(trouble); });
  };
  state_machine_ = std::make_unique<state::ReplicatedState>(*state_, on_trouble);
  timed_state_machine_.emplace(*state_machine_, metrics_);
  queries_ = std::make_unique<state::StateService>(*state_);
}

void Run::tell_backend_trouble(const std::string& trouble) {
  if (trouble.empty()) {
    log_info("the state's database can be written again");
  } else {
    log_error("the state's database cannot be written; what is committed waits for it: {}", trouble);
  }
  health_->backend_is(trouble);
}

// Nothing that is under way can end well; the next run opens the state, or waits for it.
void Run::begin_anew(const std::string& reason) {
  if (begins_anew_ || is_ending_) {
    return;
  }
  log_warning("{}, so this server restarts", reason);
  begins_anew_ = true;
  if (controller_) {
    controller_->on_failed();
  }
  hurry();
  wake_.cancel();
}

// Stops gracefully, which finishes requests and recoveries and releases the lease, and then starts again.
void Run::step_down() {
  if (begins_anew_ || is_ending_) {
    return;
  }
  log_info("this server gives the state's database up for a waiting one");
  begins_anew_ = has_stepped_down_ = true;
  wake_.cancel();
}

void Run::on_group_failed(const group::Error& error) {
  if (access_.is_lost()) {
    return begin_anew(error.message());
  }
  may_join_anew_ = has_others(configuration_) && error.code == consensus::Errc::corrupt;
  log(LogLevel::critical, {},
      "this node can take no further part in its group, and exits so that it can be restarted: " + error.message());
  error_ = NodeError{NodeErrc::failed, error.message()};
  health_->has_failed(error.message());
  controller_->on_failed();
  wake_.cancel();
}

group::GroupEvents Run::group_events() {
  group::GroupEvents events;
  events.on_leading = [this](bool) { controller_->on_leading(); };
  events.on_other_leader = [this](std::string_view name) { controller_->on_other_leader(name); };
  events.on_news = [](const std::string& line) { log_info("group: {}", line); };
  events.on_warning = [](const std::string& line) { log_warning("group: {}", line); };
  events.on_superseded = [this](const std::string& reason, const std::string& address) {
    begin_anew(reason);
    superseded_at_ = begins_anew_ ? address : "";
  };
  events.on_failed = [this](const group::Error& error) { on_group_failed(error); };
  return events;
}

bool Run::make_group() {
  auto options = named_group_options(configuration_, hostname_);
  if (!options) {
    fail(options.error().message());
    return false;
  }
  access_.complete(*options, configuration_);
  if (configuration_.raft.enabled) {
    options->configured = {.nodes = configuration_.raft.nodes, .join = configuration_.raft.join};
    options->api_key = api::new_random_text();
    options->remove_silent_after = configuration_.raft.remove_silent_voter;
  }
  const auto executor = context_.get_executor();
  group_ = std::make_unique<group::Group>(executor, std::move(*options), *timed_state_machine_, group_events());
  state_client_.emplace(*group_, *queries_);
  migration_.emplace(configuration_, *group_, *state_client_);
  operators_.emplace(*state_client_, configuration_.general);
  monitor_.emplace(
      executor, supervisor_policy(configuration_),
      [this](topology::InstanceKey master, topology::mysql::Deadline deadline) {
        return voter_views_->ask(std::move(master), deadline);
      },
      log_supervisor);
  const auto check_program = [this] { return program_checks_.check(health_->group_status()); };
  controller_.emplace(
      executor, LeadershipParts{*group_, *state_client_, *operators_, *monitor_, metrics_, *migration_, check_program},
      configuration_, options_.discovers ? topology::Probing::continuous : topology::Probing::on_request);
  const auto leads = [this] { return controller_->leader_services() != nullptr; };
  node_registry_.emplace(executor, *state_client_, *group_, leads);
  voter_views_.emplace(executor, configuration_, *group_, *node_registry_);
  standby_watch_.emplace(executor, *state_client_, configuration_, *monitor_);
  housekeeping_.emplace(executor, *operators_, leads, configuration_);
  health_.emplace(configuration_, hostname_, *group_, *controller_, *node_registry_);
  return true;
}

// ---- starting ------------------------------------------------------------------------------------------------------

asio::awaitable<bool> Run::start() {
  auto opened = access_.open(configuration_, hostname_, group_options(configuration_).folder, attempt_);
  if (!opened) {
    fail(opened.error().message());
    co_return false;
  }
  state_ = std::move(*opened);
  serve_state();
  const bool made = make_group();
  if (!made) {
    co_return false;
  }
  if (!co_await start_group()) {
    co_return false;
  }
  co_return co_await serve();
}

asio::awaitable<bool> Run::start_group() {
  const auto usable = controller_->check();
  if (!usable) {
    fail(usable.error().message());
    co_return false;
  }
  if (attempt_ != StateAccess::Attempt::again && !access_.waits()) {
    if (const auto read = migration_->read(); !read) {
      fail(read.error().message());
      co_return false;
    }
  }
  const auto applied = state_->applied();
  const auto found = applied && *applied > 0 ? StateAtStart::used : StateAtStart::empty;
  const auto started = co_await group_->start();
  if (!started) {
    may_join_anew_ = has_others(configuration_) && started.error().code == consensus::Errc::corrupt;
    if (may_join_anew_) {  // the library's advice to empty the node is about to be carried out
      const auto& cause = started.error().context;
      const auto advice = std::min(cause.find("empty this node"), cause.find("remove the log's folder"));
      log_warning("this node's log or snapshot is damaged: {}: {}",
                  without_blanks_around(std::string_view(cause).substr(0, advice), ":; "),
                  started.error().code.message());
      error_ = NodeError{NodeErrc::cannot_start, started.error().message()};
      co_return false;
    }
    const auto problem = listening_problem(configuration_.raft, system_network());
    fail(problem ? started.error().context + "; " + problem->text() : started.error().message());
    co_return false;
  }
  if (!configuration_.raft.enabled) {
    const auto completed = co_await complete_earlier_restoration(*group_, *state_client_, found);
    if (!completed) log_warning("cannot record that the state was restored: {}", completed.error().message());
  }
  tasks_.spawn("the import of the Go program's data", migration_->reconcile());
  controller_->start();
  housekeeping_->start();
  co_return true;
}

asio::awaitable<bool> Run::serve() {
  if (!configuration_.raft.enabled && !access_.waits()) {
    co_await controller_->wait_until_leading();
    co_await node_registry_->raise_version(static_cast<std::uint64_t>(state::state_version));
  } else {
    co_await controller_->look_at_state();
  }
  http_.emplace(
      context_.get_executor(),
      HttpService::Parts{configuration_, hostname_, *group_, *controller_, *operators_, *health_, *monitor_,
                         *voter_views_, [this](const std::string& file) { return reloader_.reload_as_asked(file); },
                         *state_client_, metrics_, [this] { return reloader_.restart_keys(); }, [this] { step_down(); },
                         options_.control_socket, [this] { return reloader_.check(); }});
  const auto serves = http_->start();
  if (!serves) {
    fail(serves.error().message());
    co_return false;
  }
  if (configuration_.raft.enabled) {
    node_registry_->start({group_->status().name, health_->own_uri(), hostname_, program_version(),
                           static_cast<std::uint64_t>(state::state_version)});
    if (options_.discovers) {
      standby_watch_->start();
    }
  }
  log_info("orchestrator {} serves on {}; state in {}", program_version(), http_->description(),
           backend_name(configuration_));
  if (needs_note_on_other_hosts(configuration_)) log_info("AuthenticationMethod {}", note_on_other_hosts);
  secret_files_.start(net::PeriodicTask::FirstRound::after_pause);
  enter(NodeState::ready);
  co_return true;
}

asio::awaitable<void> Run::follow_secret_files() {
  if (node_state_ == NodeState::ready) reloader_.follow_secret_files();
  co_return;
}

void Run::reconfigure() {
  operators_->reconfigure(configuration_.general);
  controller_->reconfigure();
  monitor_->reconfigure(supervisor_policy(configuration_));
  http_->reconfigure();
}

// ---- stopping ------------------------------------------------------------------------------------------------------

// Lets another node lead at once, rather than after an election timeout, and while this one still answers or forwards.
asio::awaitable<void> Run::hand_over() {
  if (!group_ || !group_->leads() || hasty_ || !has_other_voters(group_->status())) {
    co_return;
  }
  if (const auto leader_services = controller_->leader_services()) {
    [[maybe_unused]] const auto recorded = co_await leader_services->recorder().flush();
  }
  std::string anybody;
  const auto yielded = co_await group_->yield(std::move(anybody), handover_timeout);
  if (!yielded) {
    log_warning("nobody takes over from this node before it stops: {}", yielded.error().message());
  }
}

void Run::hurry() {
  hasty_ = true;
  if (http_) {
    http_->hurry();
  }
}

// What takes long is finished before this node gives the leadership away that it is done with; meanwhile it serves.
asio::awaitable<void> Run::stop() {
  if (http_) {
    co_await http_->finish_present_requests();
  }
  co_await hand_over();
  if (http_) {
    co_await http_->stop();
  }
  if (node_registry_) {
    node_registry_->stop();
  }
  if (standby_watch_) {
    standby_watch_->stop();
  }
  if (monitor_) {
    monitor_->stop();
  }
  if (housekeeping_) {
    housekeeping_->stop();
  }
  if (controller_ && !hasty_) {
    co_await controller_->finish();
  } else if (controller_) {
    controller_->stop();
  }
  if (state_machine_) {
    state_machine_->give_up();
  }
  if (group_) {
    co_await group_->stop();
  }
}

asio::awaitable<void> Run::live(std::chrono::seconds start_delay) {
  enter(NodeState::starting);
  if (!is_stop_requested_) {
    wake_.expires_after(start_delay);
    co_await wake_.async_wait(net::as_result);
  }
  bool is_started = false;
  if (!is_stop_requested_) is_started = co_await start();
  wake_.expires_at(asio::steady_timer::time_point::max());
  while (is_started && !is_stop_requested_ && !error_ && !begins_anew_) {
    co_await wake_.async_wait(net::as_result);
  }
  is_ending_ = true;
  secret_files_.stop();
  const bool may_restart = (begins_anew_ || may_join_anew_) && !is_stop_requested_;
  enter(may_restart ? NodeState::starting : NodeState::stopping);
  co_await stop();
  context_.stop();
}

RunEnd Run::run(Mailbox<NodeRun>& mailbox, std::chrono::seconds start_delay) {
  const Mailbox<NodeRun>::Attachment attachment(mailbox, *this, context_);
  asio::co_spawn(context_, live(start_delay), [this](const std::exception_ptr& failure) {
    if (failure) {
      context_.stop();
      std::rethrow_exception(failure);
    }
  });
  context_.run();
  return {.error = error_,
          .may_join_anew = may_join_anew_ && !is_stop_requested_,
          .begins_anew = begins_anew_ && !is_stop_requested_,
          .has_stepped_down = has_stepped_down_,
          .superseded_at = superseded_at_};
}

}  // namespace

RunEnd run_node(SettingsData& settings, const NodeOptions& options, Mailbox<NodeRun>& mailbox, const RunStart& start) {
  return Run(settings, options, start.attempt).run(mailbox, start.delay);
}

}  // namespace orchestrator
