// The moments of a recovery or planned operation at which operators' commands run.
#pragma once

namespace topology {

// In the order in which they come.
enum class HookMoment {
  pre_graceful_takeover,
  on_failure_detection,
  pre_failover,
  pre_takeover_window,   // the master is about to become read-only
  post_takeover_window,  // the successor takes writes, or the old master does again
  post_master_failover,
  post_intermediate_master_failover,
  post_failover,
  post_unsuccessful_failover,
  post_graceful_takeover,
  post_take_master,
};

}  // namespace topology
