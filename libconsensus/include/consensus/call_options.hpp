// What a node's calls are told, by name or in braces: node.propose("a=b", {.idempotency_key = "42"}).
#pragma once

#include <concepts>
#include <span>
#include <string>
#include <string_view>
#include <utility>
#include <vector>

#include "consensus/configuration.hpp"
#include "consensus/ids.hpp"

namespace consensus {

struct ProposeOptions {
  TimePoint deadline = TimePoint::max();
  // Makes it safe to repeat a command after Errc::outcome_unknown: a command with one of the last 65,536 keys is not
  // applied again, and gets the first answer. That is Errc::answer_forgotten if the answer was longer than 1 KiB, or if
  // the leader has since restarted or restored a snapshot.
  std::string idempotency_key{};
  // A node that does not lead hands the command to the leader, and waits for one, within the deadline, if there is
  // none.
  bool forward = true;
};

// What braces become in a call. The view owns nothing; its text is copied before the call returns.
struct ProposeOptionsView {
  TimePoint deadline = TimePoint::max();
  std::string_view idempotency_key{};
  bool forward = true;

  operator ProposeOptions() const { return {deadline, std::string(idempotency_key), forward}; }
};

enum class JoinAs { voter, learner };

struct JoinOptions {
  JoinAs as = JoinAs::voter;
  TimePoint deadline = TimePoint::max();
};

// The changes need a name: {.changes = changes}.
struct ConfigurationChangeView {
  Transition transition = Transition::automatic;
  std::span<const MemberChange> changes{};

  operator ConfigurationChange() const { return {transition, {changes.begin(), changes.end()}}; }
};

}  // namespace consensus
