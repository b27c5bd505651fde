// How the latest attempts to reach a server went.
#pragma once

#include <chrono>
#include <string>

namespace topology {

using SystemTime = std::chrono::system_clock::time_point;

// An optional part of the probe that failed; its fields keep their defaults, the rest of the measurement stands.
struct ProbeWarning {
  std::string part;     // e.g. "semi-sync status", "replicas from the processlist"
  std::string message;  // cause and, where known, the missing privilege and the GRANT that gives it

  friend bool operator==(const ProbeWarning&, const ProbeWarning&) = default;
};

// How the attempts to probe went. A time of zero means never.
struct CheckStatus {
  SystemTime last_attempted{};  // the latest attempt began
  SystemTime last_checked{};    // the latest attempt ended, well or not
  SystemTime last_seen{};       // the latest attempt that succeeded
  bool last_check_valid = false;
  bool partial_success = false;  // the latest attempt reached the server but did not complete
  std::string error;             // why the latest attempt failed; "" after a success
  std::chrono::nanoseconds latency{0};
  // The number that came with the latest attempt's error, the server's (1040, 1045 …) or the client library's (2002 …);
  // 0: none is known, or the attempt succeeded. Only a living server sends numbers of its own.
  unsigned error_number = 0;
  // How far the time of day has been stepped since last_checked, as the steady clock shows. It is no part of an age.
  SystemTime::duration clock_step{0};

  [[nodiscard]] bool is_seen_since(SystemTime when) const noexcept { return last_check_valid && last_seen > when; }

  friend bool operator==(const CheckStatus&, const CheckStatus&) = default;
};

}  // namespace topology
