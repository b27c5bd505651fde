// A service manager's socket, for tests: keeps what services tell it.
#pragma once

#include <string>
#include <vector>

// The datagrams are read when they are asked for; a queue in the kernel holds a few until then.
class NotifyListener {
 public:
  explicit NotifyListener(const std::string& address);  // a path, or @ and an abstract name
  ~NotifyListener();
  NotifyListener(const NotifyListener&) = delete;
  NotifyListener& operator=(const NotifyListener&) = delete;

  // All that came until now, in order.
  [[nodiscard]] const std::vector<std::string>& messages();
  // Whether a message had this line.
  [[nodiscard]] bool heard(const std::string& line);
  // How many messages had it.
  [[nodiscard]] int times_heard(const std::string& line);
  // Begins anew with what comes from now on.
  void forget();

 private:
  int socket_;
  std::vector<std::string> messages_;
};
