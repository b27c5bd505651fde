// Exit, output and time limit of a command, each as an event.
#include "hooks/hook_process.hpp"

#include <signal.h>
#include <sys/wait.h>
#include <unistd.h>

#include <boost/asio/as_tuple.hpp>
#include <boost/asio/use_awaitable.hpp>

namespace orchestrator {

namespace asio = boost::asio;
using boost::system::error_code;

HookProcess::HookProcess(const asio::any_io_executor& executor, HookProcessTerms terms)
    : terms_(std::move(terms)),
      output_(executor),
      exit_notice_(executor),
      deadline_(executor),
      finished_(executor, asio::steady_timer::time_point::max()),
      tail_(terms_.output_limit) {}

void HookProcess::start(const ShellCommand& command) {
  started_at_ = std::chrono::steady_clock::now();
  const auto started = start_command(command);
  if (!started.problem.empty()) {
    result_ = {.ending = HookEnding::not_started, .problem = started.problem};
    done_ = true;
    return;
  }
  pid_ = started.pid;
  guard_ = started.guard;
  output_.assign(started.output);
  exit_notice_.assign(started.exit_notice);
  wait_for_output();
  wait_for_exit();
  if (terms_.time_limit.count() == 0) return;
  deadline_.expires_after(terms_.time_limit);
  deadline_.async_wait([self = shared_from_this()](error_code error) {
    if (!error) self->end(HookEnding::timed_out);
  });
}

asio::awaitable<void> HookProcess::wait() {
  constexpr auto token = asio::as_tuple(asio::use_awaitable);
  while (!done_) {
    [[maybe_unused]] const auto [cancelled] = co_await finished_.async_wait(token);
  }
}

// Waits for bytes and reads them itself: those of an async_read_some could be under way when the exit is noticed.
void HookProcess::wait_for_output() {
  output_.async_wait(asio::posix::stream_descriptor::wait_read, [self = shared_from_this()](error_code error) {
    if (error || self->done_) return;
    self->read_output();
    self->report_progress();
    if (!self->output_closed_) return self->wait_for_output();
    if (self->exited_) self->finish();
  });
}

// What is there, up to a limit, since a command may write faster than we read.
void HookProcess::read_output() {
  constexpr int most_reads = 16;
  for (int reads = 0; reads < most_reads; ++reads) {
    const auto count = ::read(output_.native_handle(), buffer_.data(), buffer_.size());
    if (count < 0) return;
    if (count == 0) {
      output_closed_ = true;
      return;
    }
    tail_.append({buffer_.data(), static_cast<std::size_t>(count)});
  }
}

void HookProcess::report_progress() {
  constexpr std::size_t longest_line = 500;
  const auto now = std::chrono::steady_clock::now();
  if (!terms_.on_progress || output_closed_ || now < next_progress_ || !tail_.text().ends_with('\n')) return;
  const auto lines = std::string_view(tail_.text()).substr(0, tail_.text().size() - 1);
  const auto line = lines.substr(lines.rfind('\n') + 1);
  next_progress_ = now + std::chrono::milliseconds(100) + (now - started_at_) / 200;
  if (line.size() <= longest_line) terms_.on_progress(std::string(line));
}

void HookProcess::wait_for_exit() {
  exit_notice_.async_wait(asio::posix::stream_descriptor::wait_read, [self = shared_from_this()](error_code error) {
    if (!error) self->on_exit();
  });
}

void HookProcess::on_exit() {
  exited_ = true;
  if (done_) {
    reap();
    return;
  }
  // Others of the group that still write are given the rest of the grace; the dead shell keeps the group's number ours.
  if (!being_ended_ || output_closed_) finish();
}

void HookProcess::end(HookEnding why) {
  if (done_ || being_ended_) return;
  being_ended_ = true;
  result_.ending = why;
  signal_group(SIGTERM);
  signal_group(SIGCONT);  // a stopped process takes no SIGTERM
  deadline_.expires_after(terms_.termination_grace);
  deadline_.async_wait([self = shared_from_this()](error_code error) {
    if (!error) self->kill_group();
  });
}

void HookProcess::kill_group() {
  if (done_) return;
  signal_group(SIGKILL);
  if (exited_) return finish();
  // A process that waits for a dead disk or NFS server does not even die of this. Nobody else has to wait with it.
  deadline_.expires_after(terms_.termination_grace);
  deadline_.async_wait([self = shared_from_this()](error_code error) {
    if (!error) self->finish();
  });
}

void HookProcess::finish() {
  if (done_) return;
  done_ = true;
  if (being_ended_) signal_group(SIGKILL);
  guard_.reset();
  read_output();  // what was written before the exit is in the pipe by now, and a pipe holds less than one call reads
  result_.duration =
      std::chrono::duration_cast<std::chrono::milliseconds>(std::chrono::steady_clock::now() - started_at_);
  result_.output = tail_.text();
  result_.output_left_out = tail_.left_out();
  if (reap()) exit_notice_.close();
  output_.close();
  deadline_.cancel();
  finished_.cancel();
}

// False when the process has not exited yet.
bool HookProcess::reap() {
  siginfo_t info{};
  if (::waitid(P_PID, static_cast<id_t>(pid_), &info, WEXITED | WNOHANG) != 0) {
    pid_ = -1;
    result_.ending = HookEnding::not_started;
    result_.problem = "its exit status was lost: something else in this process waited for it";
    return true;
  }
  if (info.si_pid == 0) return false;
  pid_ = -1;
  const bool exited = info.si_code == CLD_EXITED;
  (exited ? result_.exit_status : result_.signal) = info.si_status;
  if (!exited && !being_ended_) result_.ending = HookEnding::signalled;
  return true;
}

void HookProcess::let_go() {
  if (done_) return;
  done_ = true;
  result_.ending = HookEnding::in_background;
  output_.close();
  exit_notice_.close();
  deadline_.cancel();
  finished_.cancel();
}

void HookProcess::abandon() {
  if (!done_) signal_group(SIGTERM);
}

void HookProcess::signal_group(int signal) const {
  if (pid_ > 0) ::kill(-pid_, signal);
}

}  // namespace orchestrator
