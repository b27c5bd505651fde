// Decides from fresh evidence whether a master is dead, alive, or cannot be judged.
#pragma once

#include <chrono>
#include <cstddef>
#include <optional>
#include <string>
#include <string_view>
#include <vector>

#include "topology/instance_key.hpp"

namespace topology {

// How one attempt to reach the suspect ended.
enum class Contact {
  answered,
  refused,      // nobody listens there, or the connection was closed before the server said anything
  timed_out,    // no word from it, also when the connection itself was accepted (a frozen server's host does that)
  rejected,     // with an error number that only a running server sends
  unreachable,  // no address, or no route to it
  greeted,      // it sent its handshake packet, but logins do not complete in time
};

// Whether only a running server ends an attempt so.
[[nodiscard]] constexpr bool is_sign_of_life(Contact contact) noexcept {
  return contact == Contact::answered || contact == Contact::rejected || contact == Contact::greeted;
}

struct ContactAttempt {
  Contact contact = Contact::timed_out;
  unsigned error_number = 0;  // of a rejection (1040, 1203, 1129, 1130, 1045, 1044, 1698, 3032, 3159 …)
  std::string message{};
};

// What one direct replica says of its source, from a probe that began after the suspicion.
struct ReplicaTestimony {
  InstanceKey key;
  enum class Word {
    not_asked,    // its answer is not here yet
    receives,     // something came from the source, or it connected anew, since the suspicion began
    connected,    // its receiver thread runs, but may not have noticed the loss yet
    lost_newly,   // it lost the source, or failed to connect, after the suspicion began
    lost_before,  // it has been without the source since before, or has another one by now: says nothing
    silent,       // it cannot be reached
  } word = Word::not_asked;
  bool tried_again = false;  // a connection attempt of its own has failed since the suspicion began
  // Restarting its receiver would discard relay logs, so its connection cannot be tested.
  bool cannot_reconnect = false;
  bool is_semi_sync = false;  // it acknowledges transactions while it is connected
};

// What another voter of the orchestrators' group sees.
struct VoterView {
  std::string voter;
  enum class Word { master_lost, master_answers, unknown } word = Word::unknown;
};

// What a master needs in order to go on acknowledging commits to its clients.
struct AcknowledgementRule {
  std::size_t required = 0;          // semi-sync replicas; 0 when it commits without waiting, or that is not known
  std::size_t unknown_replicas = 0;  // its semi-sync clients that are not among the known replicas
};

struct FailureEvidence {
  std::chrono::milliseconds suspected_for{0};
  bool connection_ended = false;         // the watch was closed or reset, rather than silent
  std::vector<ContactAttempt> attempts;  // new connections since the suspicion, oldest first
  std::vector<ReplicaTestimony> replicas;
  std::vector<VoterView> voters;          // the others; empty when there are none
  std::chrono::milliseconds patience{0};  // MasterFailoverPatienceMilliseconds
  // How long it may stay silent and still be merely slow.
  std::chrono::milliseconds silence_limit{1500};
  // Set for a writable master with WatchedMaster::prefers_consistency.
  std::optional<AcknowledgementRule> prefer_consistency{};
};

enum class FailureVerdict {
  dead,          // act now
  wait,          // not yet: look again after Judgement::look_again
  alive,         // the suspicion is over
  only_for_us,   // the master works; this node or its network has lost it
  cannot_judge,  // it answers and refuses us, so it lives; or nobody else is there who could confirm its death
};

struct Judgement {
  FailureVerdict verdict = FailureVerdict::wait;
  std::string reason;                       // for people
  std::chrono::milliseconds look_again{0};  // of wait; new evidence is a reason to look earlier
  // Of dead: proved by refused connections, or confirmed by the replicas and a majority of at least three voters. The
  // verdict does not rest on the timeouts of one node.
  bool is_proven = false;
  std::vector<InstanceKey> silent_replicas{};  // of dead: those that did not answer either
  // Those that have answered since they were last asked, on a connection that may be older than the suspicion. They
  // live, however long a login takes.
  std::vector<InstanceKey> answering_replicas{};
  bool is_refused = false;  // of dead: its host is up, and refuses connections
  // Neither this node nor another voter reaches it, and no replica has received from it since the suspicion began.
  bool is_reached_by_no_node = false;
};

// One line of the table that judge_failure() decides by, for documentation.
struct FailureRule {
  std::string_view evidence;
  FailureVerdict verdict = FailureVerdict::wait;
};

// Pure. The first rule whose evidence is there wins; the last one always holds.
[[nodiscard]] Judgement judge_failure(const FailureEvidence& evidence);
// The rules in their order.
[[nodiscard]] std::vector<FailureRule> failure_rules();
// "dead", "wait", "alive", "only for us", "cannot judge".
[[nodiscard]] std::string_view to_string(FailureVerdict verdict) noexcept;

}  // namespace topology
