// The one assessment of what would be at stake if a server took writes.
#pragma once

#include <variant>

#include "cluster/readings.hpp"
#include "recovery/assessment.hpp"

namespace topology::cluster {

// The caller has not gathered this. The fact is then unknown, and a rule that needs it refuses.
struct UnreachableServer {};

struct OwnPast {
  recovery::SeenHistory seen;
  std::string restart;  // why its restart may have lost commits; "" if it has not
  CommitHolders holders{};
  std::string doubt{};  // see ReadOnlyMaster::doubt
};

// No other server has commits that would be given up, or the caller's failover compares them itself.
struct NoOtherMaster {};
// The cluster would continue from the best of `heirs`, although this server has replaced their master.
struct NewerMaster {
  InstanceKey key;
  std::vector<InstanceKey> heirs;
};
// The master takes no writes. The server is the last of the surviving replicas.
struct IdleMaster {
  recovery::LostMaster master;
  recovery::Survivors survivors;
  bool stays_replica;
};
// The server has left its master, and cannot be compared with it.
struct LeftMaster {
  std::string problem;
};
using LastWriter = std::variant<UnreachableServer, NoOtherMaster, NewerMaster, IdleMaster, LeftMaster>;

// Another server that takes writes or, as a successor, may have taken some.
struct SecondWriter {
  enum class Kind {
    successor,
    unreachable_successor,  // and not last seen read-only
    read_only_successor,
    source,
    co_master,
    stopped_replica,
    reset_replica,
    promoted_replica,  // now heads a cluster of its own
    namesake,          // heads a cluster with the server's alias or transactions
    sibling,
  };
  InstanceKey key;
  Kind kind;
  bool is_upstream = false;  // a source, or the successor of one
};

class WriteFacts;
// Pure.
[[nodiscard]] WriteFacts assess_writes(const Readings& readings, const std::variant<UnreachableServer, OwnPast>& past,
                                       const LastWriter& last);

// A finding is "" if all is well, and nothing if it is unknown.
class WriteFacts {
 public:
  using Finding = std::optional<std::string>;

  [[nodiscard]] const InstanceKey& server() const noexcept { return server_; }
  [[nodiscard]] const std::vector<SecondWriter>& second_writers() const noexcept { return second_writers_; }
  // The alias that its cluster claims and another one has.
  [[nodiscard]] const Finding& contested_alias() const noexcept { return contested_alias_; }
  [[nodiscard]] const Finding& lost_history() const noexcept { return lost_history_; }
  // See find_unseen_successor(); "" also if OwnPast was not read.
  [[nodiscard]] const std::string& unseen_successor() const noexcept { return unseen_successor_; }
  [[nodiscard]] const Finding& abandoned_commits() const noexcept { return abandoned_commits_; }

 private:
  WriteFacts() = default;
  friend WriteFacts assess_writes(const Readings& readings, const std::variant<UnreachableServer, OwnPast>& past,
                                  const LastWriter& last);

  InstanceKey server_;
  std::vector<SecondWriter> second_writers_;
  Finding contested_alias_;
  Finding lost_history_;
  std::string unseen_successor_;
  Finding abandoned_commits_;
};

}  // namespace topology::cluster
