// What all watches of a failure detector share.
#pragma once

#include <boost/asio/any_io_executor.hpp>
#include <memory>
#include <set>

#include "discovery/places.hpp"
#include "discovery/turnstile.hpp"
#include "net/tasks.hpp"
#include "topology/failure_detector.hpp"

namespace topology {

struct DetectionContext {
  boost::asio::any_io_executor executor;
  DetectionPolicy policy;
  std::shared_ptr<const mysql::ProbeSettings> settings;
  DetectionEvents events;
  AskVoters ask_voters;
  // First connections, made without haste; those of a suspicion do not wait for a place.
  Places connecting;
  // Nothing that a suspicion needs waits at these.
  Turnstile pings{executor, 8};
  Turnstile replica_checks{executor, 2};
  MayRestartReceiver may_restart{};         // may be empty
  CheckRestartLease check_lease{};          // likewise
  bool has_required_lease = false;          // at any time, so this node may be a former leader
  std::multiset<InstanceKey> restarting{};  // replicas
  net::Tasks tasks{executor, {.on_failure = events.on_error}};
};

}  // namespace topology
