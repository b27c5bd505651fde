// Goes through hook lists.
#include "hooks/hook_runner.hpp"

#include <fmt/format.h>

#include <boost/algorithm/string/replace.hpp>
#include <map>
#include <set>
#include <utility>
#include <vector>

#include "hooks/hook_process.hpp"
#include "hooks/placeholders.hpp"
#include "logging/logged_tasks.hpp"
#include "orchestrator/detail/text.hpp"
#include "topology/text.hpp"

namespace orchestrator {

namespace asio = boost::asio;

namespace {

constexpr std::chrono::milliseconds shortest_limit{1};  // 0 would be none

struct PreparedCommand {
  std::string text;
  bool in_background = false;
};

PreparedCommand prepare(std::string_view command, const std::vector<HookText>& texts) {
  constexpr std::string_view blanks = " \t\r\n";
  const auto without_end = [&](std::string_view characters) {
    command = command.substr(0, command.find_last_not_of(characters) + 1);
  };
  without_end(blanks);
  const bool in_background = command.ends_with('&');
  if (in_background) without_end("&");
  return {fill_placeholders(command, texts), in_background};
}

std::vector<std::string> variables_of(const std::vector<HookText>& texts) {
  std::vector<std::string> variables;
  for (const auto& text : texts) variables.push_back(fmt::format("{}={}", text.variable, text.text));
  return variables;
}

// After a syntax error bash quotes the line, as in "hook: eval: line 1: `notify --password …'". Output is shown to
// everybody who may read the API.
void hide_command(std::string& output, std::string_view command) {
  constexpr std::string_view hidden = "(command not shown)";
  for (const auto line : split(command, '\n')) {
    const auto quoted = ": `" + std::string(line) + "'";
    for (auto at = output.find(quoted); at != std::string::npos; at = output.find(quoted, at + hidden.size())) {
      output.replace(at + 2, quoted.size() - 2, hidden);
    }
  }
}

// A very short secret would match ordinary words, and could be told from where it is masked.
void mask_secrets(std::string& output, const std::vector<Secret>& secrets) {
  constexpr std::size_t shortest = 6;
  for (const auto& secret : secrets) {
    if (secret.reveal().size() >= shortest) boost::algorithm::replace_all(output, secret.reveal(), Secret::redacted);
  }
}

// Ends the command when the coroutine that waits for it is destroyed.
class Waiting {
 public:
  explicit Waiting(std::shared_ptr<HookProcess> process) : process_(std::move(process)) {}
  ~Waiting() { process_->abandon(); }
  Waiting(const Waiting&) = delete;
  Waiting& operator=(const Waiting&) = delete;

 private:
  std::shared_ptr<HookProcess> process_;
};

}  // namespace

class HookRunner::State : public std::enable_shared_from_this<State> {
 public:
  State(asio::any_io_executor executor, HookRunnerOptions options)
      : executor_(std::move(executor)), options_(std::move(options)) {}

  static asio::awaitable<HookReport> run(std::shared_ptr<State> self, HookList list, std::vector<HookText> texts,
                                         std::string recovery_uid, BeforeCommand before_command) {
    HookReport report{.list = list.name};
    ShellCommand shell{.shell = list.shell, .text = {}, .arguments = list.arguments, .variables = variables_of(texts)};
    for (const auto& command : list.commands) {
      const Label label{recovery_uid, list.name,
                        fmt::format("{} {} of {}", list.name, report.results.size() + 1, list.commands.size())};
      auto prepared = prepare(command, texts);
      shell.text = std::move(prepared.text);
      shell.dies_with_server = list.dies_with_server && !prepared.in_background;
      self->tell(label, "running " + topology::log_text(command));
      if (before_command) before_command(report);
      HookResult result;
      if (self->stopped_) {
        result.ending = HookEnding::cancelled;
      } else if (prepared.in_background) {
        result = self->start_in_background(shell, label, list.secrets);
      } else {
        result = co_await self->run_one(shell, list, recovery_uid);
        hide_command(result.output, shell.text);
        mask_secrets(result.output, list.secrets);
        if (list.shares_time_limit) list.time_limit = std::max(list.time_limit - result.duration, shortest_limit);
      }
      self->tell(label, result.to_string());
      const bool goes_on = result.ending == HookEnding::in_background && result.problem.empty();
      if (!goes_on) self->tell_ended(label, result);
      const bool ends_list = !result.succeeded() && list.failure == HookFailure::ends_the_list;
      report.results.push_back(std::move(result));
      if (ends_list || self->stopped_) break;
    }
    co_return report;
  }

  void stop() {
    stopped_ = true;
    for (const auto& process : std::exchange(awaited_, {})) {
      if (const auto running = process.lock()) running->end(HookEnding::cancelled);
    }
    for (const auto& process : std::exchange(in_background_, {})) {
      if (const auto running = process.lock()) running->let_go();
    }
  }

  void cancel(const std::string& recovery_uid) {
    if (const auto running = by_recovery_[recovery_uid].lock()) running->end(HookEnding::cancelled);
  }

  std::multiset<std::string> background_uids;  // one for each command

 private:
  using Processes = std::vector<std::weak_ptr<HookProcess>>;
  struct Label {
    std::string recovery_uid;
    std::string list;
    std::string command;  // "PreFailoverProcesses 1 of 2"
  };

  void tell(const Label& label, const std::string& what) const {
    if (options_.progress) options_.progress(label.recovery_uid, label.command + ": " + what);
  }

  void tell_ended(const Label& label, const HookResult& result) const {
    if (options_.ended) options_.ended(label.list, result);
  }

  std::shared_ptr<HookProcess> start(const ShellCommand& shell, std::chrono::milliseconds time_limit,
                                     Processes& processes, std::function<void(std::string)> on_progress = {}) {
    auto process =
        std::make_shared<HookProcess>(executor_, HookProcessTerms{.time_limit = time_limit,
                                                                  .termination_grace = options_.termination_grace,
                                                                  .output_limit = options_.output_limit,
                                                                  .on_progress = std::move(on_progress)});
    process->start(shell);
    std::erase_if(processes, [](const auto& other) { return other.expired(); });
    processes.push_back(process);
    return process;
  }

  asio::awaitable<HookResult> run_one(const ShellCommand& shell, const HookList& list,
                                      const std::string& recovery_uid) {
    const auto on_progress = [show = list.on_progress, command = shell.text, secrets = list.secrets](std::string line) {
      hide_command(line, command);
      mask_secrets(line, secrets);
      if (show) show(topology::log_text(line));
    };
    const auto process = start(shell, list.time_limit, awaited_, on_progress);
    const Waiting waiting(process);
    std::erase_if(by_recovery_, [](const auto& each) { return each.second.expired(); });
    by_recovery_[recovery_uid] = process;
    co_await process->wait();
    co_return process->result();
  }

  HookResult start_in_background(const ShellCommand& shell, const Label& label, const std::vector<Secret>& secrets) {
    constexpr std::chrono::milliseconds no_limit{0};
    auto process = start(shell, no_limit, in_background_);
    HookResult result{.ending = HookEnding::in_background, .problem = process->result().problem};
    if (result.problem.empty()) {
      background_uids.insert(label.recovery_uid);
      logged_tasks(executor_).spawn("following a background hook",
                                    follow(shared_from_this(), std::move(process), label, secrets));
    }
    return result;
  }

  static asio::awaitable<void> follow(std::shared_ptr<State> self, std::shared_ptr<HookProcess> process, Label label,
                                      std::vector<Secret> secrets) {
    co_await process->wait();
    self->background_uids.extract(label.recovery_uid);
    auto result = process->result();
    mask_secrets(result.output, secrets);
    self->tell(label, result.to_string());
    self->tell_ended(label, result);
  }

  asio::any_io_executor executor_;
  HookRunnerOptions options_;
  Processes awaited_;
  Processes in_background_;
  std::map<std::string, std::weak_ptr<HookProcess>> by_recovery_;
  bool stopped_ = false;
};

HookRunner::HookRunner(asio::any_io_executor executor, HookRunnerOptions options)
    : state_(std::make_shared<State>(std::move(executor), std::move(options))) {}

HookRunner::~HookRunner() {
  stop();
}

asio::awaitable<HookReport> HookRunner::run(HookList list, HookValues values, BeforeCommand before_command) {
  // The next leader undoes the takeover, and a command that went on would fence a master that takes writes again.
  list.dies_with_server = values.command == "graceful-master-takeover" && list.failure == HookFailure::ends_the_list;
  auto texts = hook_texts(values);
  return State::run(state_, std::move(list), std::move(texts), std::move(values.recovery_uid),
                    std::move(before_command));
}

asio::awaitable<HookReport> HookRunner::run_with(HookList list, std::vector<HookText> texts) {
  return State::run(state_, std::move(list), harmless_texts(std::move(texts)), {}, {});
}

void HookRunner::cancel(const std::string& recovery_uid) {
  state_->cancel(recovery_uid);
}

bool HookRunner::runs_in_background(const std::string& recovery_uid) const {
  return state_->background_uids.contains(recovery_uid);
}

void HookRunner::stop() {
  state_->stop();
}

}  // namespace orchestrator
