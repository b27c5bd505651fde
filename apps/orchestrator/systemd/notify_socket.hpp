// The datagrams by which a service tells its service manager how it is doing.
#pragma once

#include <chrono>
#include <string>
#include <string_view>
#include <system_error>

namespace orchestrator {

// What the service manager has set in the environment of a service.
struct NotifySettings {
  std::string address;                    // of its socket: a path, or @ and an abstract name; "" when nobody listens
  std::chrono::microseconds watchdog{0};  // the longest silence before it takes the service for hung; 0: any
};

// Takes them out of the environment, so that commands which this process runs do not speak in its name. Call before any
// thread is started. Source: sd_notify(3), sd_watchdog_enabled(3).
[[nodiscard]] NotifySettings take_notify_settings();

// Never blocks: a service manager that does not read keeps nobody waiting.
class NotifySocket {
 public:
  // Errors come from send().
  explicit NotifySocket(std::string_view address);
  ~NotifySocket();
  NotifySocket(const NotifySocket&) = delete;
  NotifySocket& operator=(const NotifySocket&) = delete;

  [[nodiscard]] bool has_address() const { return !address_.empty(); }
  // Lines NAME=VALUE. Does nothing without an address.
  [[nodiscard]] std::error_code send(std::string_view lines) const;

 private:
  std::string address_;
  int socket_ = -1;
};

}  // namespace orchestrator
