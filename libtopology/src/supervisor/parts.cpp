// Reads the global switch for all parts of a supervisor.
#include "supervisor/parts.hpp"

namespace topology::supervisor {

boost::asio::awaitable<GlobalRecoveries> RecoveryParts::read_global_switch() const {
  const auto disabled = co_await store.ask(std::mem_fn(&StoreView::recoveries_disabled));
  if (!disabled) {
    co_return GlobalRecoveries::unknown;
  }
  if (std::exchange(*are_recoveries_disabled, *disabled) != *disabled) {
    log.info({}, "recoveries are {}: old masters that come back are {} read-only",
             *disabled ? "disabled" : "enabled again", *disabled ? "not made" : "made");
  }
  co_return *disabled ? GlobalRecoveries::disabled : GlobalRecoveries::enabled;
}

}  // namespace topology::supervisor
