// What Control says about the group itself: its members, stores, audit and tokens.
#pragma once

#include <algorithm>
#include <chrono>
#include <cstdint>
#include <map>
#include <optional>
#include <string>
#include <string_view>
#include <vector>

#include "topology/instance_key.hpp"

// Roles and kinds are texts, since a group of a later release may have more of them.
namespace orchestrator {

struct GroupSummary {
  struct Member {
    std::string name{};
    std::string address{};  // for Raft
    std::string url{};
    std::string role{};                   // "leader", "follower" or "learner"
    std::optional<bool> is_in_contact{};  // with the leader; empty if the node that answered cannot tell
  };
  struct Problem {
    std::string severity{};  // "warning" or "error"
    std::string kind{};      // "no-leader", "silent-member" …
    std::string address{};   // of the member concerned
    std::string problem{};
    std::string remedy{};
  };
  std::string leader{};  // its Raft address; "" if there is none
  std::string summary{};
  std::optional<unsigned> failure_tolerance{};
  std::vector<Member> members{};  // none without RaftEnabled
  std::vector<Problem> problems{};
  bool has_member_list = false;       // false without RaftEnabled, and before release 0.3
  std::vector<std::string> voters{};  // their Raft addresses
  std::string leader_url{};
  std::string own_state{};  // of the node that answered: "Leader", "Follower" …
};

// A key-value store, proxy or publishing command, as read now.
struct StoreSummary {
  struct Entry {
    std::string cluster_alias{};
    std::string key{};
    std::string value{};
    std::string expected{};  // "" if no suitable server answers
    std::uint64_t epoch = 0;
    bool is_in_sync = false;
    std::string problem{};
    bool is_former = false;  // the key is of an earlier alias or prefix
  };
  std::string name{};
  std::string error{};       // why it cannot be read
  std::string last_error{};  // of a write
  std::vector<Entry> masters{};
  std::vector<Entry> replica_lists{};
  std::chrono::sys_seconds last_error_at{};
};

struct ProxySummary {
  struct Server {
    topology::InstanceKey key{};
    std::uint64_t hostgroup = 0;
    std::string status{};  // "ONLINE", "SHUNNED" …
    std::uint64_t weight = 0;
  };
  std::string address{};
  std::string error{};
  std::vector<Server> servers{};
};

// An empty text selects everything.
struct AuditFilter {
  std::string_view cluster{};
  std::string_view instance{};  // "host:port"
  std::string_view actor{};
  unsigned page = 0;
  unsigned page_size = 20;
};

struct AuditSummary {
  std::chrono::sys_seconds at{};
  std::string type{};
  std::string actor{};
  std::string cluster_name{};
  std::optional<topology::InstanceKey> instance{};
  std::string message{};
};

struct TokenRequest {
  std::string_view name{};
  std::string_view role{};                     // "viewer", "operator" or "admin"
  std::optional<std::string_view> clusters{};  // a regular expression; unset for all
  std::chrono::seconds lifetime = std::chrono::days(90);
};

struct CreatedToken {
  std::string secret{};  // cannot be read again
};

struct TokenSummary {
  std::string name{};
  std::string role{};
  std::string clusters{};
  std::string created_by{};
  std::chrono::sys_seconds expires_at{};
  std::chrono::sys_seconds created_at{};
};

// Who the leader takes the caller for.
struct Caller {
  std::string user{};
  bool may_change = false;
};

// The outcome of a node's RebuildCheckProcesses.
struct CopyCheck {
  bool has_run = false;   // false without such commands, or if MySQL's CLONE makes the copy
  std::string failure{};  // "" if the check has passed or has not run
};

// A checksum of each setting that all nodes must share, by key. Secrets and the arguments of hooks are not covered.
struct SettingChecksums {
  std::map<std::string, std::string> by_key{};
};

struct Changes {
  std::string cursor{};  // for the next call
  // "topology", "findings", "recoveries", "annotations", "group", "stores", "audit", "progress", "state"
  std::vector<std::string> topics{};

  [[nodiscard]] bool has(std::string_view topic) const { return std::ranges::count(topics, topic) > 0; }
};

}  // namespace orchestrator
