// The node's thread, which starts another run for as long as the end of the previous one asks for that.
#include "orchestrator/node.hpp"

#include <pthread.h>

#include <csignal>
#include <future>
#include <system_error>
#include <thread>
#include <utility>

#include "client/exchange.hpp"
#include "group/damaged_log.hpp"
#include "leader/configured_stores.hpp"
#include "logging/log.hpp"
#include "net/tasks.hpp"
#include "net/try.hpp"
#include "node/backend.hpp"
#include "node/embedded_ports.hpp"
#include "node/go_state.hpp"
#include "node/node_run.hpp"
#include "orchestrator/detail/text.hpp"
#include "settings/group_settings.hpp"

namespace orchestrator {
namespace {

// Lets a waiting server, which checks five times a second, take the database first.
constexpr std::chrono::seconds takeover_pause{2};

// The Node::Impl whose thread this is.
thread_local const void* node_of_this_thread = nullptr;

NodeError logged(NodeErrc code, std::string message) {
  log_error("{}", message);
  return {code, std::move(message)};
}

NodeError would_deadlock() {
  return {NodeErrc::invalid_argument, "this call blocks, and cannot be made on the node's own thread"};
}

bool discards_exit_statuses() {
  struct sigaction action{};
  ::sigaction(SIGCHLD, nullptr, &action);
  return action.sa_handler == SIG_IGN || (action.sa_flags & SA_NOCLDWAIT) != 0;
}

// A write to a closed connection must not end the program. The node's other threads inherit the mask; hooks do not.
void block_sigpipe() {
  sigset_t signals;
  ::sigemptyset(&signals);
  ::sigaddset(&signals, SIGPIPE);
  ::pthread_sigmask(SIG_BLOCK, &signals, nullptr);
}

NodeResult<void> set_superseded_data_aside(const Configuration& configuration, const std::string& address) {
  const auto old_log = group::prepare_to_rejoin(configuration.raft.data_dir, address);
  if (!old_log) {
    return logged(NodeErrc::failed, "cannot set the old log aside: " + old_log.error().message() +
                                        "; move RaftDataDir away and start this node");
  }
  log_warning("this node joins the group as a new member; its old log is kept in {}", old_log->string());
  const auto state = set_state_aside(configuration, machine_name());
  if (state && !state->empty()) {
    log_warning("its old state is kept in {}", *state);
  }
  return {};  // a state that is still there is dealt with when it is opened
}

}  // namespace

class Node::Impl final : public Control {
 public:
  Impl(SettingsData settings, NodeOptions options)
      : settings_(std::move(settings)),
        options_(std::move(options)),
        on_state_(std::exchange(options_.on_state, [this](NodeState state) { enter(state); })),
        thread_([this] { run_thread(); }) {}
  ~Impl() override { thread_.join(); }

  [[nodiscard]] bool is_own_thread() const { return node_of_this_thread == this; }
  [[nodiscard]] bool wait_until_ready() { return is_ready_.get_future().get(); }
  [[nodiscard]] NodeResult<void> wait() const { return std::shared_future(end_).get(); }
  void post(Mailbox<NodeRun>::Call call) { mailbox_.post(std::move(call)); }

  // Blocks until the node's thread has run the call. The error is `unavailable` if the node has stopped instead.
  template <class T>
  NodeResult<T> ask(std::function<NodeResult<T>(NodeRun&)> call) {
    if (is_own_thread()) return would_deadlock();
    auto answer = std::make_shared<std::promise<NodeResult<T>>>();
    auto future = answer->get_future();
    post([answer = std::move(answer), call = std::move(call)](NodeRun& run) { answer->set_value(call(run)); });
    try {
      return future.get();
    } catch (const std::future_error&) {
      return NodeError{NodeErrc::unavailable, "the node has stopped"};
    }
  }

 private:
  void send(std::shared_ptr<client::Exchange> exchange) override {
    exchange->outcome = client::HttpFailure{"the node is restarting or has stopped"};
    post([exchange = std::move(exchange)](NodeRun& run) { run.send(exchange); });
  }

  void run_thread() {
    node_of_this_thread = this;
    block_sigpipe();
    NodeResult<void> result;
    {
      const LogScope log_scope(options_.log);
      try {
        result = run_until_stopped();
      } catch (...) {
        result = logged(was_ready_ ? NodeErrc::failed : NodeErrc::cannot_start,
                        "orchestrator stops after an internal error: " + net::message_of(std::current_exception()));
      }
      enter(result ? NodeState::stopped : NodeState::failed);
    }
    mailbox_.close();
    if (!was_ready_) is_ready_.set_value(false);
    result_.set_value(std::move(result));
  }

  NodeResult<void> run_until_stopped() {
    const auto& configuration = settings_.configuration;
    const auto imported = import_go_state(configuration);
    if (!imported) {
      return logged(NodeErrc::cannot_start, "cannot import the Go program's state: " + imported.error().message());
    }
    if (!imported->empty()) log_info("SQLite3DataFile: {}", *imported);
    RunStart start;
    bool has_joined_anew = false;
    while (true) {
      const auto end = run_node(settings_, options_, mailbox_, start);
      if (!end.superseded_at.empty()) {
        TRY(set_superseded_data_aside(configuration, end.superseded_at));
      }
      start.delay = end.has_stepped_down ? takeover_pause : std::chrono::seconds(0);
      if (end.begins_anew) {
        start.attempt = StateAccess::Attempt::again;
      } else if (end.may_join_anew && !has_joined_anew && prepare_to_join_anew(configuration)) {
        has_joined_anew = true;
      } else {
        return end.error ? NodeResult<void>(*end.error) : NodeResult<void>();
      }
    }
  }

  void enter(NodeState state) {
    try {
      if (on_state_) on_state_(state);
    } catch (...) {
      log_error("NodeOptions::on_state failed: {}", net::message_of(std::current_exception()));
    }
    if (state == NodeState::ready && !std::exchange(was_ready_, true)) is_ready_.set_value(true);
  }

  // Only the node's thread uses these four.
  SettingsData settings_;
  NodeOptions options_;
  std::function<void(NodeState)> on_state_;
  bool was_ready_ = false;

  Mailbox<NodeRun> mailbox_;
  std::promise<bool> is_ready_;
  std::promise<NodeResult<void>> result_;
  std::shared_future<NodeResult<void>> end_ = result_.get_future();
  std::thread thread_;
};

NodeResult<std::unique_ptr<Node>> Node::launch(const Settings& settings, NodeOptions options) {
  auto data = SettingsData::of(settings);
  data.configuration.kv.own_stores = options.stores;
  if (const auto checked = check_own_stores(data.configuration.kv); !checked) {
    return NodeError{NodeErrc::invalid_argument, checked.error().context};
  }
  TRY_ASSIGN(const auto ports, checked_ports(options.ports));
  data.configuration.ports = ports;
  if (!is_one_word(options.token)) return NodeError{NodeErrc::invalid_argument, "the token must be one word"};
  if (discards_exit_statuses()) {
    return NodeError{NodeErrc::invalid_argument,
                     "this process ignores SIGCHLD, so the exit statuses of hooks would be lost; set it to SIG_DFL"};
  }
  try {
    return std::unique_ptr<Node>(new Node(std::make_unique<Impl>(std::move(data), std::move(options))));
  } catch (const std::system_error& error) {
    return NodeError{NodeErrc::cannot_start, std::string("cannot create the node's thread: ") + error.what()};
  }
}

NodeResult<std::unique_ptr<Node>> Node::start(const Settings& settings, NodeOptions options) {
  auto node = launch(settings, std::move(options));
  if (node && !(*node)->impl_->wait_until_ready()) return (*node)->wait().error();
  return node;
}

Node::Node(std::unique_ptr<Impl> impl) : impl_(std::move(impl)) {}

Node::~Node() {
  request_stop();
}

Control& Node::control() noexcept {
  return *impl_;
}

NodeResult<NodeStatus> Node::status() {
  auto status = impl_->ask<NodeStatus>([](NodeRun& run) { return run.status(); });
  if (status || status.error().code != NodeErrc::unavailable) return status;
  return NodeStatus{.state = impl_->wait() ? NodeState::stopped : NodeState::failed};
}

NodeResult<std::string> Node::reload(const Settings& settings) {
  return impl_->ask<std::string>([settings](NodeRun& run) { return run.reload(settings); });
}

NodeResult<std::string> Node::reload() {
  return impl_->ask<std::string>([](NodeRun& run) { return run.reload(std::nullopt); });
}

NodeResult<void> Node::stop() {
  if (impl_->is_own_thread()) return would_deadlock();
  request_stop();
  return wait();
}

void Node::request_stop(StopMode mode) {
  impl_->post([mode](NodeRun& run) { run.request_stop(mode); });
}

NodeResult<void> Node::wait() {
  if (impl_->is_own_thread()) return would_deadlock();
  return impl_->wait();
}

}  // namespace orchestrator
