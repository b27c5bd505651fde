// Describes each kind of finding about the group for the manual.
#pragma once

#include "api/group_findings.hpp"
#include "health/problem_codes.hpp"

namespace orchestrator::api {

[[nodiscard]] inline ProblemText problem_code_of(GroupFinding::Kind kind) {
  using Kind = GroupFinding::Kind;
  const auto name = to_string(kind);
  switch (kind) {
    case Kind::no_leader:
      return {name, "This node knows of no leader.",
              "Start the missing voters, or [refound](../how-to/maintain.md#refound) the group."};
    case Kind::second_group:
      return {name, "A node in `RaftNodes` or `RaftJoin` belongs to another group.",
              "[Join it, or remove its address](nodes.md#several-groups)."};
    case Kind::silent_member:
      return {name, "The leader does not hear from a member.", "Start it, or `raft-remove-peer`."};
    case Kind::forwarding:
      return {name, "A member does not answer at its `HTTPAdvertise`, or shares that URL with another.",
              "Correct the URL, the firewall or the certificate."};
    case Kind::unlisted_voter:
      return {name, "A voter is not in this node's `RaftNodes`.", "Add it there, or `raft-remove-peer`."};
    case Kind::not_a_member:
      return {name, "An address in `RaftNodes` belongs to no member.", "Start that node, or remove the address."};
    case Kind::low_space:
      return {name, "A member has no room for its log, and does not count toward the failures that the group survives.",
              "Free space in `RaftDataDir`."};
    case Kind::other_settings:
      return {name, "A voter [would act differently](../how-to/clusters.md#nodes-must-agree) as the leader.",
              "Give all nodes the same settings, then `reload`."};
    case Kind::login_refused:
      return {name, "A voter cannot log in to a database server, or cannot resolve its name.",
              "Correct the account, then `reload`."};
    case Kind::certificate_expiry:
      return {name, "A certificate in a node's configuration [expires soon](#expiry).", "Replace the file."};
    case Kind::no_quorum:
      return {name, "The leader or most voters have a full disk. No cluster can fail over.",
              "Free space in `RaftDataDir`."};
  }
  return {};
}

}  // namespace orchestrator::api
