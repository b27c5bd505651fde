// Prepares the process, and passes signals to the node and its states to the service manager.
#include "server/server.hpp"

#include <spdlog/spdlog.h>

#include <boost/asio/io_context.hpp>
#include <boost/asio/post.hpp>
#include <boost/asio/signal_set.hpp>
#include <csignal>
#include <cstdio>
#include <cstdlib>
#include <memory>
#include <utility>

#include "orchestrator/node.hpp"
#include "server/logging.hpp"
#include "server/process_limits.hpp"
#include "systemd/service_notifier.hpp"

namespace orchestrator {
namespace {

// Runs on the main thread.
class Server {
 public:
  explicit Server(const NotifySettings& service_manager)
      : notifier_(context_.get_executor(), service_manager, [this] { return summary(); }) {}

  int run(const Settings& settings, NodeOptions options) {
    options.on_state = [this](NodeState state) { boost::asio::post(context_, [this, state] { on_state(state); }); };
    auto node = Node::launch(settings, std::move(options));
    if (!node) {
      spdlog::error("orchestrator cannot start: {}", node.error().message);
      return 1;
    }
    node_ = std::move(*node);
    notifier_.start();
    wait_for_signal();
    context_.run();
    return node_->wait() ? 0 : 1;
  }

 private:
  // Blocks while the node's event loop hangs, so that the watchdog is not fed.
  std::string summary() {
    auto status = node_->status();
    return status ? std::move(status->summary) : std::string();
  }

  void on_state(NodeState state) {
    switch (state) {
      case NodeState::starting:
        return notifier_.on_starting();
      case NodeState::ready:
        notifier_.on_ready();
        if (is_reload_due_) reload();
        return;
      case NodeState::reloading:
        return notifier_.on_reloading();
      case NodeState::stopping:
        is_stopping_ = true;
        return notifier_.on_stopping();
      case NodeState::stopped:
      case NodeState::failed:
        if (const auto end = node_->wait(); !end && end.error().code == NodeErrc::cannot_start) {
          notifier_.on_failed(end.error().message);
        }
        notifier_.on_stopping();
        return context_.stop();
    }
  }

  // The node logs the outcome. One that is starting is reloaded when it is ready.
  void reload() {
    const auto reloaded = node_->reload();
    is_reload_due_ = !reloaded && reloaded.error().code == NodeErrc::unavailable;
  }

  // Once the server is stopping, another signal ends all waiting, and one more the process.
  void wait_for_signal() {
    signals_.async_wait([this](const boost::system::error_code& cancelled, int number) {
      if (cancelled) return;
      if (number == SIGHUP) {
        reload();
      } else if (std::exchange(is_stopping_, true)) {
        node_->request_stop(StopMode::immediate);
        return signals_.clear();
      } else {
        node_->request_stop();
      }
      wait_for_signal();
    });
  }

  boost::asio::io_context context_{1};
  boost::asio::signal_set signals_{context_, SIGINT, SIGTERM, SIGHUP};
  ServiceNotifier notifier_;
  bool is_stopping_ = false;
  bool is_reload_due_ = false;
  std::unique_ptr<Node> node_;  // posts to the context until it is destroyed
};

int refuse(const std::string& lines) {
  std::fputs(lines.c_str(), stderr);
  return 1;
}

}  // namespace

int serve(const Settings& settings, const ServeOptions& options) {
  std::signal(SIGCHLD, SIG_DFL);  // the parent process may have left it ignored
  prepare_for_many_connections();
  Server server(take_notify_settings());
  NodeOptions node{.discovers = options.discovers};
  // NOLINTNEXTLINE(concurrency-mt-unsafe): nothing changes the environment any more
  if (const char* const socket = std::getenv("ORCHESTRATOR_CONTROL_SOCKET")) node.control_socket = socket;
  node.log = start_logging({.is_quiet = options.is_quiet && !settings.logs_debug(),
                            .format = options.log_format.value_or(settings.log_format()),
                            .syslog = settings.logs_to_syslog() ? Syslog::on : Syslog::off});
  const int status = server.run(settings, std::move(node));
  finish_logging();
  return status;
}

int serve(const std::filesystem::path& file, const ServeOptions& options) {
  auto settings = file.empty() ? Settings::load_default_files() : Settings::load(file);
  if (!settings) {
    const auto error = settings.error();
    return refuse(early_log_lines(error.diagnostics, options.log_format.value_or(error.log_format)));
  }
  const auto format = options.log_format.value_or(settings->log_format());
  std::fputs(early_log_lines(settings->diagnostics(), format).c_str(), stderr);
  if (options.is_private) settings = settings->with_private_socket();
  if (!settings) return refuse(early_log_line(settings.error().diagnostics.front().message, format));
  return serve(*settings, options);
}

}  // namespace orchestrator
