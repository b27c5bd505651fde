// The write term of a cluster, and the function that changes it.
#pragma once

#include <variant>

#include "topology/error.hpp"
#include "topology/recovery/choice.hpp"

namespace topology::recovery {

// Invariant: only `writer` can complete a commit, and `holders` says where its acknowledged commits are. The term is
// stored before the servers are changed. See docs/develop/decisions/0025-the-write-term.md.
struct WriteTerm {
  std::uint64_t number = 0;  // rises each time a server is made writable
  InstanceKey writer{};
  CommitHolders holders{};
  // See DurabilityRules. Otherwise no replica is listed, and the baseline is that of the writer's promotion.
  bool needs_proof = true;

  // Null if the replica is not listed. The process is the oldest whose acknowledgements the baseline may lack.
  [[nodiscard]] const ReplicaProcess* find(const InstanceKey& replica) const;

  friend bool operator==(const WriteTerm&, const WriteTerm&) = default;
};

namespace term {

// A read-only server is about to be made writable. The caller has proved that `revoked` can complete no commit, and
// that the server has all that the proof has read. If the server is the writer already, nothing is revoked.
struct Open {
  InstanceKey writer{};
  std::shared_ptr<const Instance> instance{};  // may be null
  InstanceKey revoked{};
  SemiSync role{};                           // with which it will take writes
  TransactionSet baseline{};                 // what its own successor must have
  TransactionSet executed{};                 // what it has besides
  std::vector<ServerState> replicas{};       // that follow it or will, each with the role that it will have
  bool is_forced = false;                    // the loss is accepted, or the old master itself was the proof
  bool may_have_released = false;            // its waiting commits, at a shutdown of MySQL that no leader may have seen
  std::vector<InstanceKey> may_reconnect{};  // its own semi-sync replicas that do not answer, and are not listed
};

// The writer has provably completed no commit, so `predecessor` gets a new term. Its `replicas` are listed again.
struct Return {
  InstanceKey predecessor{};
  std::uint32_t wait_count = 0;
  std::vector<ReplicaProcess> replicas{};
};

// The server is about to be made writable within the present term. Refused unless it is the writer.
struct Confirm {
  InstanceKey writer{};
};

// The replica is about to become able to acknowledge.
struct Admit {
  ReplicaProcess replica{};
};

// The writer is about to wait for fewer replicas.
struct LowerCount {
  std::uint32_t wait_count = 0;
};

// Readings beside a writable writer, each begun after the previous one has ended. A replica that did not answer is
// left out. Retires those that cannot acknowledge, and follows what operators and option files have changed.
struct Review {
  std::vector<ServerState> before{};
  std::uint32_t clients = 0;  // SemiSync::master_clients
  std::shared_ptr<const Instance> writer{};
  std::vector<ServerState> after{};
  std::vector<InstanceKey> in_flux{};    // an operation is changing them, so they stay as they are listed
  std::vector<ReplicaProcess> silent{};  // they did not answer, and last had the semi-sync role
};

// The writer's latest pings, the oldest first.
struct Pinged {
  std::span<const MasterLastSeen> pings{};
  SystemTime now{};
};

// A reading of a replica whose relay log may be deleted later.
struct RelayLogRead {
  std::shared_ptr<const Instance> writer{};
  ServerState replica{};
  bool writer_answers = false;    // so the replica may connect again at any time
  bool has_writer_ended = false;  // before the reading: it is judged dead, and its port refuses connections
};

// The relay log of a stopped replica is about to be deleted, and does not show which transactions it holds.
struct Discard {
  InstanceKey replica{};
  TransactionSet logged{};  // by the writer, read after the stop
};

// A listed replica has restarted, and the writer answers only pings, so there can be no Review.
struct Restarted {
  std::shared_ptr<const Instance> writer{};
  ServerState replica{};
  TransactionSet logged{};  // by the writer, read after the replica
};

// A replica of CommitHolders::may_reconnect has ended, has been forgotten, or was read without the role or the source.
struct ShutOut {
  InstanceKey replica{};
};

struct RaiseBaseline {
  TransactionSet transactions{};
};

}  // namespace term

using TermEvent =
    std::variant<term::Open, term::Return, term::Confirm, term::Admit, term::LowerCount, term::Review, term::Pinged,
                 term::RelayLogRead, term::Discard, term::Restarted, term::ShutOut, term::RaiseBaseline>;

// Whether the event is about which server is the writer. A term that needs no proof ignores the others.
[[nodiscard]] bool concerns_writer(const TermEvent& event) noexcept;

// Pure. Errors: Refusal::data_loss, for Open and Confirm only.
[[nodiscard]] Result<WriteTerm> next(WriteTerm term, const TermEvent& event);

}  // namespace topology::recovery
