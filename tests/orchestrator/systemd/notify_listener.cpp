// Receives datagrams as systemd does.
#include "notify_listener.hpp"

#include <sys/socket.h>
#include <sys/un.h>
#include <unistd.h>

#include <algorithm>
#include <array>
#include <cstddef>
#include <stdexcept>

NotifyListener::NotifyListener(const std::string& address)
    : socket_(::socket(AF_UNIX, SOCK_DGRAM | SOCK_CLOEXEC | SOCK_NONBLOCK, 0)) {
  sockaddr_un own{};
  own.sun_family = AF_UNIX;
  std::copy(address.begin(), address.end(), own.sun_path);
  if (address.front() == '@') own.sun_path[0] = '\0';
  const auto size = static_cast<socklen_t>(offsetof(sockaddr_un, sun_path) + address.size());
  if (socket_ < 0 || ::bind(socket_, reinterpret_cast<sockaddr*>(&own), size) != 0) {
    throw std::runtime_error("cannot listen at " + address);
  }
}

NotifyListener::~NotifyListener() {
  ::close(socket_);
}

const std::vector<std::string>& NotifyListener::messages() {
  std::array<char, 4096> space{};
  for (;;) {
    const auto size = ::recv(socket_, space.data(), space.size(), 0);
    if (size < 0) return messages_;
    messages_.emplace_back(space.data(), static_cast<std::size_t>(size));
  }
}

int NotifyListener::times_heard(const std::string& line) {
  const auto has_line = [&](const std::string& message) {
    return ("\n" + message).find("\n" + line + "\n") != std::string::npos;
  };
  return static_cast<int>(std::ranges::count_if(messages(), has_line));
}

bool NotifyListener::heard(const std::string& line) {
  return times_heard(line) > 0;
}

void NotifyListener::forget() {
  static_cast<void>(messages());
  messages_.clear();
}
