// Finds out which commits an old master may have reported to its clients before it was fenced.
#pragma once

#include "supervisor/certificate_settlement.hpp"
#include "topology/recovery/fence.hpp"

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

}  // namespace topology::supervisor
