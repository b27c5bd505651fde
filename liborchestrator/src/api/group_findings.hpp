// What is wrong with the Raft group, and how to fix it. The log, doctor, raft-status, the metrics and the group page
// all show this one report.
#pragma once

#include <cstddef>
#include <optional>
#include <string>
#include <string_view>
#include <vector>

#include "api/objects.hpp"
#include "topology/enum_names.hpp"

namespace orchestrator::api {

struct GroupFinding {
  enum class Kind {
    no_leader,
    second_group,    // a node at a configured address belongs to another group
    silent_member,   // the leader does not hear from it
    forwarding,      // a member does not answer at its HTTP address
    unlisted_voter,  // a voter that RaftNodes does not list
    not_a_member,    // an address in RaftNodes that is no member's
    low_space,       // a member has no room for its log
    other_settings,  // a voter would act differently as the leader
    login_refused,   // a database server refuses a voter
    certificate_expiry,
    no_quorum,  // the leader, or a majority of the voters, cannot write
  };
  BOOST_DESCRIBE_NESTED_ENUM(Kind, no_leader, second_group, silent_member, forwarding, unlisted_voter, not_a_member,
                             low_space, other_settings, login_refused, certificate_expiry, no_quorum)
  enum class Severity { warning, error };

  Kind kind = Kind::no_leader;
  Severity severity = Severity::error;
  std::string address{};  // the Raft address of the node concerned; "" for the whole group
  std::string message{};
  std::string remedy{};
};

[[nodiscard]] std::string_view to_string(GroupFinding::Kind kind) noexcept;          // "no-leader" …
[[nodiscard]] std::string_view to_string(GroupFinding::Severity severity) noexcept;  // "warning", "error"

struct GroupReport {
  // How many more voters may fail without loss of the quorum. Unknown without the leader's view of the members.
  std::optional<std::size_t> failure_tolerance{};
  std::string summary{};                 // the same as a sentence
  std::vector<GroupFinding> findings{};  // errors first
};

// Pure. Of a server without RaftEnabled, only the certificates are reported.
[[nodiscard]] GroupReport examine_group(const GroupStatus& group);

}  // namespace orchestrator::api
