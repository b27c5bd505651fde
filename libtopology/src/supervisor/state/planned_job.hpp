// One planned operation, from its request to its end.
#pragma once

#include "policy/operation_locks.hpp"
#include "supervisor/state/job_list.hpp"
#include "supervisor/state/lease.hpp"
#include "topology/supervisor.hpp"

namespace topology::supervisor {

// The text of SaveJournal; a stored format.
struct StoredOperation {
  std::vector<ClusterId> clusters;
  Time begun_at{};
  std::string journal;
  std::string requested_by;
  std::optional<std::uint64_t> last_recovery = std::nullopt;  // its id; unlike times, ids are ordered across nodes
  std::string id{};                                           // Request::id

  [[nodiscard]] bool precedes(const Recovery& recovery) const {
    return recovery.is_running() || (last_recovery ? recovery.id > *last_recovery : recovery.ended_at >= begun_at);
  }
};

// What the controller adds to a request.
struct AutomaticRun {
  std::function<boost::asio::awaitable<Result<void>>()>
      confirm;  // awaited with the locks; an error refuses the request
  KnownIdentities identities;
  bool is_on_replica = false;
};

struct PlannedJob {
  enum class Stage { waiting, running, interrupted };

  PlannedJob(const boost::asio::any_io_executor& executor, OperationStore& store, operations::Request wanted)
      : request(std::move(wanted)),
        row(*operations::find_operation(request.operation)),
        lease(store),
        ended(executor, std::chrono::steady_clock::time_point::max()) {}

  [[nodiscard]] bool is_takeover() const noexcept { return row.kind == operations::Kind::takeover; }
  // A rebuild may take hours, and its server is outside the cluster meanwhile.
  [[nodiscard]] bool is_rebuild() const noexcept { return row.kind == operations::Kind::rebuild; }
  // Whether the job has been canceled, and can change nothing more.
  [[nodiscard]] bool is_revoked() const { return handle->is_canceled && lease.is_lost(); }

  operations::Request request;
  const operations::OperationRow& row;
  std::optional<AutomaticRun> automatic;
  std::string uid = new_uid();
  Stage stage = Stage::waiting;
  OperationLocks locks;
  StoredOperation stored;
  Lease lease;
  std::shared_ptr<operations::Handle> handle = std::make_shared<operations::Handle>();
  std::chrono::steady_clock::time_point retry_at{};
  std::chrono::steady_clock::time_point asked_at = std::chrono::steady_clock::now();
  std::optional<RunningHook> hook;                // that it waits for
  std::list<std::weak_ptr<PlannedJob>> admitted;  // the operations that have begun on its servers during that hook
  bool is_outdated = false;                       // by such an operation, before its own first change
  std::string cancel_reason;                      // if no recovery is the cause
  OperationResult result;
  bool awaits_servers = false;  // it is interrupted, and all that is left to do is on servers that do not answer
  bool supersedes = false;      // interrupted operations on its servers, from its first change on
  bool has_returned = false;    // it changes no server any more
  bool is_resumed = false;
  bool has_ended = false;
  boost::asio::steady_timer ended;
};

}  // namespace topology::supervisor
