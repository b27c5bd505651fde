// Whether the clients of a master could log in to its successor.
#pragma once

#include <optional>
#include <string>

#include "topology/instance.hpp"
#include "topology/mysql/failover_settings.hpp"

namespace topology::safety {

// In LoginRules::clients, it stands for clients whose sessions are too short to be seen. While it is the only element,
// every account counts as in use.
inline constexpr auto unseen_client = "";

struct LoginFacts {
  const Instance& server;
  const mysql::LoginRules* rules = nullptr;  // null if they have not been read
};

struct Lockout {
  std::string problem{};  // "it has offline_mode on"
  std::string remedy{};
  bool is_certain = true;  // clients that the master has would be refused; otherwise some others might be
};

// The worst difference between the two. Readiness, the rank of a candidate and a switchover all ask this. Pure.
[[nodiscard]] std::optional<Lockout> find_lockout(const LoginFacts& successor, const LoginFacts& master);

}  // namespace topology::safety
