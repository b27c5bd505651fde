// The changes that a supervisor asks of its store, and the store's answers.
#pragma once

#include <variant>

#include "topology/enum_names.hpp"
#include "topology/supervisor/records.hpp"

namespace topology::supervisor {

// Answers existed: whether it was downtimed already; the new downtime replaces that one.
struct BeginDowntime {
  Downtime downtime{};
};

struct EndDowntime {
  InstanceKey key{};
};

// Answers unchanged when it was so already.
struct SwitchRecoveries {
  bool disabled = false;
};

// Answers the id; unchanged, with the id of the active one, while the same instance has an active detection of the same
// actionability. A store that lists detections adds an inactive one if the instance has been reachable in between.
struct RegisterDetection {
  Detection detection{};  // without id; becomes active
};

// Makes the recovery the only running one of its cluster. Answers its id; its epoch is the index of this command. With
// the uid of a recovery that runs already it is claimed anew, in a new epoch, and answers existed. Refused with the id
// of the recovery in the way, which is one of the same cluster that runs or, unless this is forced, one that was
// successful, ended after blocks_since and is not acknowledged.
struct ClaimRecovery {
  Recovery recovery{};  // without id, epoch and acknowledgement
  Time blocks_since{};
  bool forced = false;

  [[nodiscard]] bool must_yield_to(const Recovery& other) const {
    return other.is_running() || (!forced && other.blocks_next(blocks_since));
  }
};

// Replaces all but id, epoch and acknowledgement; an ended_at ends it. Refused when the epoch is not that of the
// recovery (a leader that was deposed), or there is none of that uid.
struct UpdateRecovery {
  Recovery recovery{};
};

// Answers the id. Refused as above, unless the step has no epoch: then it is a remark.
struct RecordRecoveryStep {
  RecoveryStep step{};  // without id
};

enum class AckScope { id, uid, instance, cluster, all };

// Answers how many. Those of an instance or a cluster also end its active detections.
struct AcknowledgeRecoveries {
  AckScope scope = AckScope::id;
  std::uint64_t id = 0;
  std::string uid{};
  InstanceKey key{};
  std::string cluster_id{};
  Time at{};
  std::string by{};
  std::string comment{};
};

// Replaces the journal of a planned operation; an empty text deletes it.
struct SaveJournal {
  std::string uid{};
  std::string text{};
};

// Replaces what is remembered of a cluster's settings; an empty text deletes it.
struct SaveClusterRecord {
  std::string cluster_id{};
  std::string text{};
};

// How the operation with this Request::id has ended, for a later leader. It is stored together with the end of the
// journal. A store that keeps no records of operations ignores it.
struct SaveOutcome {
  enum class Kind : std::uint8_t { done, refused, failed };
  BOOST_DESCRIBE_NESTED_ENUM(Kind, done, refused, failed)

  std::string id{};
  Kind kind = Kind::failed;
  std::string message{};
  bool has_errors = false;
  std::optional<InstanceKey> promoted{};
};

// Stored by number in LocalStore: only append.
using Command =
    std::variant<BeginDowntime, EndDowntime, SwitchRecoveries, RegisterDetection, ClaimRecovery, UpdateRecovery,
                 RecordRecoveryStep, AcknowledgeRecoveries, SaveJournal, SaveClusterRecord, SaveOutcome>;

// Encoded as these numbers; never renumber.
enum class Outcome : std::uint8_t {
  done = 0,
  unchanged = 1,  // there was nothing to do
  refused = 2,    // the state does not allow it (now)
  invalid = 3,    // it can never be applied: see problem
  too_new = 4,    // the group has not been raised to the version that the command needs; nothing happened
};

// Which members a command fills in is said at the command.
struct Answer {
  Outcome outcome = Outcome::done;
  std::uint64_t id = 0;             // of the row that was made, or of the one in the way
  std::uint64_t count = 0;          // of rows that were changed
  bool existed = false;             // there was such a row before
  std::vector<InstanceKey> keys{};  // of the instances concerned
  std::string problem{};            // of an invalid command, for people

  friend bool operator==(const Answer&, const Answer&) = default;
};

}  // namespace topology::supervisor
