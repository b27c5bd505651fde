// Finds out which commits of an old master its clients may have been told of.
#pragma once

#include <functional>
#include <optional>

#include "supervisor/fence/certificate_settlement.hpp"
#include "topology/detail/certificate_json.hpp"
#include "topology/mysql/server_control.hpp"
#include "topology/recovery/fence.hpp"
#include "topology/supervisor/ports.hpp"

namespace topology::supervisor {

// The fence completes the waiting commits without telling their clients, so they must be identified beforehand. A
// replica that the failover could not reach may acknowledge some of them in between. If any acknowledgement arrives,
// every logged transaction therefore counts as complete.
//
// Call the members in order. The session must outlive this object.
class FenceEvidence {
 public:
  explicit FenceEvidence(mysql::ServerControl& control) : control_(control) {}

  // Before the server's state is read. Without this call, the others send no query.
  [[nodiscard]] boost::asio::awaitable<void> begin(mysql::Deadline deadline);
  [[nodiscard]] boost::asio::awaitable<void> before_fence(const ServerState& state, mysql::Deadline deadline);
  [[nodiscard]] boost::asio::awaitable<FencedMaster> after_fence(const ServerState& before,
                                                                 const recovery::FenceReport& fence,
                                                                 mysql::Deadline deadline);

 private:
  boost::asio::awaitable<std::optional<TransactionSet>> find_completed(const ServerState& before,
                                                                       mysql::Deadline deadline);

  mysql::ServerControl& control_;
  std::optional<std::uint64_t> acknowledgements_;
  std::optional<BinlogCoordinates> committed_to_;  // MariaDB
};

// If the server's last transaction is the last event of a binary log that was never closed, returns what had been
// logged before that file. One process has then written all the rest, and has crashed. Nothing otherwise, or after an
// error. The deadline is for the statements; a file may also have to be read whole, with `login`.
[[nodiscard]] boost::asio::awaitable<std::optional<TransactionSet>> find_crashed_log(mysql::ServerControl& server,
                                                                                     const ServerState& state,
                                                                                     mysql::ConnectOptions login,
                                                                                     mysql::Deadline deadline);

// Whether the binary log before the present one ends with a Stop event. False after an error.
[[nodiscard]] boost::asio::awaitable<bool> has_started_after_shutdown(mysql::ServerControl& server,
                                                                      mysql::Deadline deadline);

// True if a commit beyond `shared` must have ended its AFTER_SYNC wait, because a later one could not have been logged
// otherwise. False proves nothing. Uses a session of its own, and limits the time of each statement only.
// Errors: Errc::unsupported if the logs are gone; Errc::canceled once `is_wanted` is false.
[[nodiscard]] boost::asio::awaitable<Result<bool>> has_completed_commits(mysql::ConnectOptions login,
                                                                         TransactionSet shared,
                                                                         std::function<bool()> is_wanted);

// Reads the old master's transactions that no client saw acknowledged. The result is empty unless the recovery has a
// final LOSSLESS verdict. Errors: those of the store.
[[nodiscard]] inline boost::asio::awaitable<Result<std::optional<TransactionSet>>> read_unacknowledged(
    OperationStore& store, std::string recovery_uid) {
  const auto question = [uid = std::move(recovery_uid)](StoreView& view) { return view.recoveries({.uid = uid}); };
  const auto found = co_await store.ask(question);
  if (!found) {
    co_return found.error();
  }
  const auto certificate = recovery::read_certificate(found->empty() ? "" : found->front().certificate);
  std::optional<TransactionSet> unacknowledged;
  if (certificate && certificate->verdict == recovery::CertificateVerdict::lossless &&
      !certificate->provisional_until && !certificate->down_since) {
    unacknowledged = certificate->missing;
  }
  co_return unacknowledged;
}

}  // namespace topology::supervisor
