// The faults of a server, a node or a client's host.
#pragma once

#include <array>
#include <functional>
#include <memory>
#include <string_view>
#include <utility>

#include "scene.hpp"

namespace deployments {

inline constexpr auto fault_kinds =
    std::to_array<std::string_view>({"kill", "restart", "freeze", "power-cut", "partition", "full-disk"});
inline constexpr auto fault_targets = std::to_array<std::string_view>({"master", "replica", "leader", "client"});

struct Fault {
  std::string_view kind;
  std::string_view target;
};

// The fault ends with this object. If the host cannot be repaired, the log says why, and `status` shows the rest.
class ActiveFault {
 public:
  explicit ActiveFault(std::function<void()> repair) : repair_(std::move(repair)) {}
  ActiveFault(ActiveFault&& other) noexcept : repair_(std::exchange(other.repair_, nullptr)) {}
  ActiveFault& operator=(ActiveFault&&) = delete;
  ~ActiveFault();

 private:
  std::function<void()> repair_;
};

// The host that has the target's role now.
[[nodiscard]] const Host& find_target(Scene& scene, std::string_view target);

[[nodiscard]] ActiveFault strike(Scene& scene, std::string_view kind, const Host& host);
[[nodiscard]] ActiveFault cut_power(Scene& scene, const Host& host);

}  // namespace deployments
