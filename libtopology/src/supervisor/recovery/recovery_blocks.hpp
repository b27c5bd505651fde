// Ends the block after a lossless recovery when a replica acknowledges for the successor.
#pragma once

#include <memory>
#include <span>

#include "supervisor/state/context.hpp"

namespace topology::supervisor {

// See SupervisorPolicy::max_automatic_acknowledgements. An ordinary acknowledgement is stored, so that the next leader
// and nodes of earlier releases know it too. Confined to one executor.
class RecoveryBlocks : public std::enable_shared_from_this<RecoveryBlocks> {
 public:
  explicit RecoveryBlocks(Context& context) : context_(context) {}

  // Call it about once a second.
  void check_soon();

 private:
  static boost::asio::awaitable<void> check(std::shared_ptr<RecoveryBlocks> self);
  [[nodiscard]] bool may_end(const Recovery& recovery, std::span<const Recovery> recent) const;

  Context& context_;
  std::chrono::steady_clock::time_point next_check_{};
};

}  // namespace topology::supervisor
