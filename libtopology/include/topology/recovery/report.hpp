// What a recovery did, and how long each step took.
#pragma once

#include <chrono>
#include <cstdint>
#include <optional>
#include <string>
#include <string_view>
#include <utility>
#include <vector>

#include "topology/durability.hpp"
#include "topology/enum_names.hpp"
#include "topology/recovery/certificate.hpp"
#include "topology/recovery/choice.hpp"

namespace topology::recovery {

// In the order in which they come; a recovery leaves out what it has no use for.
enum class Step {
  claim,          // the cluster is ours, and every other repair in it waits
  save_evidence,  // what the next steps destroy
  detection_hooks,
  pre_hooks,
  fence,   // a master that lives takes no more writes
  freeze,  // the replicas' receivers are stopped
  choose,
  apply,       // what was received is applied
  catch_up,    // the successor gets what only another replica has
  look_again,  // whether the master is still dead
  promote,     // replication is stopped, writes are allowed: from here on there is no way back
  publish,
  repoint,        // the siblings follow the successor
  forget_source,  // the successor forgets the dead master
  thaw,           // after an abort: everything is as it was
  finish,         // the claim ends
  post_hooks,
};
BOOST_DESCRIBE_ENUM(Step, claim, save_evidence, detection_hooks, pre_hooks, fence, freeze, choose, apply, catch_up,
                    look_again, promote, publish, repoint, forget_source, thaw, finish, post_hooks)

// "claim", "save-evidence" …: as journals and people see it.
[[nodiscard]] std::string_view to_string(Step step) noexcept;
[[nodiscard]] std::optional<Step> parse_step(std::string_view text) noexcept;

// One line of a recovery's history.
struct StepReport {
  Step step = Step::claim;
  InstanceKey instance{};                    // default-made when it concerns no single server
  std::chrono::microseconds begun_after{0};  // since the recovery began
  std::chrono::microseconds lasted{0};
  std::string message{};  // for people
  bool failed = false;
};

enum class RecoveryEnd {
  recovered,
  refused,          // another recovery is in the way, or a hook said no: nothing was changed
  outdated,         // a replica has got another source since it was measured: begin anew with fresh measurements
  master_is_alive,  // it was a false alarm, and everything is as it was
  no_successor,     // nobody may take the master's place: see choice
  unfinished,  // nothing more was done or undone here: another program, or this one later, goes on from the journal
  failed,      // see errors
};
BOOST_DESCRIBE_ENUM(RecoveryEnd, recovered, refused, outdated, master_is_alive, no_successor, unfinished, failed)

// "recovered", "refused" …
[[nodiscard]] std::string_view to_string(RecoveryEnd end) noexcept;

struct RecoveryReport {
  std::string uid{};
  std::uint64_t epoch = 0;
  InstanceKey failed{};
  RecoveryEnd end = RecoveryEnd::failed;
  std::optional<InstanceKey> successor{};
  std::string successor_coordinates{};  // "file:position", where those without GTIDs could begin
  Choice choice{};
  std::optional<Certificate> certificate{};  // of a master that was replaced: what clients may have lost with it
  std::vector<InstanceKey> followers{};      // replicas that follow the successor, or found another source
  std::vector<InstanceKey> lost{};           // replicas that do not
  // Servers that were being opened for writes when they were lost: they may take writes when they are back.
  std::vector<InstanceKey> may_be_writable{};
  std::vector<StepReport> steps{};
  std::vector<std::string> errors{};
  CommitHolders holders{};  // of the successor of a master, since it was made writable
  // The successor failed while it was made writable. It may have acknowledged commits, so it
  // is the master, and needs a recovery of its own.
  bool has_lost_successor = false;
  std::string successor_doubt{};  // why its rows may differ from the old master's; an operator has accepted that

  [[nodiscard]] bool successful() const noexcept { return end == RecoveryEnd::recovered; }
};

}  // namespace topology::recovery
