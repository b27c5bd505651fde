// posix_spawn with everything that a process would inherit taken back.
#include "hooks/spawn.hpp"

#include <fcntl.h>
#include <signal.h>
#include <spawn.h>
#include <sys/syscall.h>
#include <sys/wait.h>
#include <unistd.h>

#include <algorithm>
#include <array>
#include <cerrno>
#include <string_view>
#include <system_error>
#include <utility>

#include "net/file_descriptor.hpp"

namespace orchestrator {
namespace {

std::string problem_of(std::string_view what, int error) {
  return std::string(what) + ": " + std::generic_category().message(error);
}

bool is_replaced(std::string_view entry, const std::vector<std::string>& variables) {
  const auto name = entry.substr(0, entry.find('=') + 1);
  return std::any_of(variables.begin(), variables.end(),
                     [&](const std::string& variable) { return variable.starts_with(name); });
}

std::vector<std::string> environment_with(const std::vector<std::string>& variables) {
  std::vector<std::string> all;
  for (char** entry = environ; entry != nullptr && *entry != nullptr; ++entry) {
    if (!is_replaced(*entry, variables)) all.emplace_back(*entry);
  }
  all.insert(all.end(), variables.begin(), variables.end());
  return all;
}

std::vector<char*> pointers_to(std::vector<std::string>& texts) {
  std::vector<char*> pointers;
  for (auto& text : texts) pointers.push_back(text.data());
  pointers.push_back(nullptr);
  return pointers;
}

// What posix_spawn does in the new process before it loads the program.
class SpawnTerms {
 public:
  // -1 stands for /dev/null.
  SpawnTerms(int input, int output) {
    ::posix_spawn_file_actions_init(&actions_);
    redirect(STDIN_FILENO, input);
    redirect(STDOUT_FILENO, output);
    redirect(STDERR_FILENO, output);
    // Asio and client libraries open sockets without close-on-exec: a daemon that a hook starts would keep our ports.
    ::posix_spawn_file_actions_addclosefrom_np(&actions_, STDERR_FILENO + 1);

    ::posix_spawnattr_init(&attributes_);
    sigset_t signals;
    ::sigemptyset(&signals);
    ::posix_spawnattr_setsigmask(&attributes_, &signals);
    ::sigfillset(&signals);
    ::posix_spawnattr_setsigdefault(&attributes_, &signals);
    // A session of its own: one group to signal, and no terminal at which ssh could ask for a password.
    ::posix_spawnattr_setflags(&attributes_, POSIX_SPAWN_SETSID | POSIX_SPAWN_SETSIGMASK | POSIX_SPAWN_SETSIGDEF);
  }
  ~SpawnTerms() {
    ::posix_spawn_file_actions_destroy(&actions_);
    ::posix_spawnattr_destroy(&attributes_);
  }
  SpawnTerms(const SpawnTerms&) = delete;
  SpawnTerms& operator=(const SpawnTerms&) = delete;

  int spawn(pid_t& pid, const std::string& program, char* const* arguments, char* const* environment) const {
    return ::posix_spawnp(&pid, program.c_str(), &actions_, &attributes_, arguments, environment);
  }

 private:
  void redirect(int stream, int descriptor) {
    if (descriptor < 0) {
      ::posix_spawn_file_actions_addopen(&actions_, stream, "/dev/null", O_RDWR, 0);
    } else {
      ::posix_spawn_file_actions_adddup2(&actions_, descriptor, stream);
    }
  }

  posix_spawn_file_actions_t actions_;
  posix_spawnattr_t attributes_;
};

}  // namespace

// A shell that kills a process group at the end of a pipe, which the kernel closes when the server dies.
// PR_SET_PDEATHSIG would reach only the command's own shell, not what that has started (prctl(2)).
class CrashGuard {
 public:
  CrashGuard() = default;
  CrashGuard(const CrashGuard&) = delete;
  CrashGuard& operator=(const CrashGuard&) = delete;
  ~CrashGuard() {
    if (pid_ > 0) {
      ::kill(pid_, SIGKILL);
      while (::waitpid(pid_, nullptr, 0) < 0 && errno == EINTR) {
      }
    }
    if (pipe_ >= 0) ::close(pipe_);
  }

  // Returns an errno value, or 0.
  int start(pid_t group) {
    std::array<int, 2> ends{};
    if (::pipe2(ends.data(), O_CLOEXEC) != 0) return errno;
    const net::FileDescriptor input(ends[0]);
    pipe_ = ends[1];
    std::vector<std::string> arguments{"/bin/sh", "-c", R"(read -r line; kill -s KILL -- "-$1")", "hook-guard",
                                       std::to_string(group)};
    const std::array<char*, 1> environment{};
    return SpawnTerms(input.get(), -1)
        .spawn(pid_, arguments.front(), pointers_to(arguments).data(), environment.data());
  }

 private:
  pid_t pid_ = -1;
  int pipe_ = -1;
};

StartedCommand start_command(const ShellCommand& command) {
  int ends[2];
  if (::pipe2(ends, O_CLOEXEC) != 0) return {.problem = problem_of("cannot make a pipe", errno)};
  net::FileDescriptor output(ends[0]);
  net::FileDescriptor written(ends[1]);
  // One of the first three would be overwritten in the new process before it is used.
  net::FileDescriptor input(::fcntl(written.get(), F_DUPFD_CLOEXEC, STDERR_FILENO + 1));
  if (input.get() < 0) return {.problem = problem_of("cannot make a pipe", errno)};
  ::fcntl(output.get(), F_SETFL, O_NONBLOCK);

  // Commands may hold secrets, and every local user can read a process's arguments, but not its environment.
  std::vector<std::string> arguments{command.shell, "-c", R"(eval "$ORC_HOOK_COMMAND")", "hook"};
  arguments.insert(arguments.end(), command.arguments.begin(), command.arguments.end());
  auto variables = command.variables;
  variables.push_back("ORC_HOOK_COMMAND=" + command.text);
  auto environment = environment_with(variables);
  pid_t pid = -1;
  const SpawnTerms terms(-1, input.get());
  const int error = terms.spawn(pid, command.shell, pointers_to(arguments).data(), pointers_to(environment).data());
  if (error != 0) return {.problem = problem_of("cannot start " + command.shell, error)};

  // Not through glibc's header: that of 2.36 cannot be used from C++.
  net::FileDescriptor exit_notice(static_cast<int>(::syscall(SYS_pidfd_open, pid, 0)));
  int cause = exit_notice.get() < 0 ? errno : 0;
  auto guard = cause == 0 && command.dies_with_server ? std::make_shared<CrashGuard>() : nullptr;
  cause = guard ? guard->start(pid) : cause;
  if (cause != 0) {
    ::kill(-pid, SIGKILL);
    ::waitpid(pid, nullptr, 0);
    return {.problem = problem_of("cannot watch the process", cause)};
  }
  return {.pid = pid, .output = output.release(), .exit_notice = exit_notice.release(), .guard = std::move(guard)};
}

}  // namespace orchestrator
