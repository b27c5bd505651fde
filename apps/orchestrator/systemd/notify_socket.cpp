// Sends datagrams to a Unix socket.
#include "systemd/notify_socket.hpp"

#include <sys/socket.h>
#include <sys/un.h>
#include <unistd.h>

#include <algorithm>
#include <cerrno>
#include <charconv>
#include <cstddef>
#include <cstdlib>

namespace orchestrator {
namespace {

std::string take(const char* name) {
  const char* value = std::getenv(name);
  std::string text = value == nullptr ? "" : value;
  ::unsetenv(name);
  return text;
}

// 0 if the text is not a number.
long long number_in(const std::string& text) {
  long long number = 0;
  const auto* const end = text.data() + text.size();
  return std::from_chars(text.data(), end, number).ptr == end ? number : 0;
}

}  // namespace

NotifySettings take_notify_settings() {
  NotifySettings settings{.address = take("NOTIFY_SOCKET")};
  const auto limit = number_in(take("WATCHDOG_USEC"));
  const auto watched = take("WATCHDOG_PID");
  if (limit > 0 && (watched.empty() || number_in(watched) == ::getpid())) {
    settings.watchdog = std::chrono::microseconds(limit);
  }
  return settings;
}

NotifySocket::NotifySocket(std::string_view address) : address_(address) {
  if (!address_.empty()) {
    socket_ = ::socket(AF_UNIX, SOCK_DGRAM | SOCK_CLOEXEC | SOCK_NONBLOCK, 0);
  }
}

NotifySocket::~NotifySocket() {
  if (socket_ >= 0) {
    ::close(socket_);
  }
}

std::error_code NotifySocket::send(std::string_view lines) const {
  if (address_.empty()) {
    return {};
  }
  sockaddr_un to{};
  to.sun_family = AF_UNIX;
  if ((address_.front() != '/' && address_.front() != '@') || address_.size() >= sizeof to.sun_path) {
    return std::make_error_code(std::errc::address_family_not_supported);
  }
  std::copy(address_.begin(), address_.end(), to.sun_path);
  if (address_.front() == '@') {
    to.sun_path[0] = '\0';
  }
  const auto size = static_cast<socklen_t>(offsetof(sockaddr_un, sun_path) + address_.size());
  const auto sent = ::sendto(socket_, lines.data(), lines.size(), MSG_NOSIGNAL, reinterpret_cast<sockaddr*>(&to), size);
  return sent < 0 ? std::error_code(errno, std::system_category()) : std::error_code();
}

}  // namespace orchestrator
