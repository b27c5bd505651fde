// Keeps one key-value store equal to the masters, by watching and repairing it.
#pragma once

#include <boost/asio/any_io_executor.hpp>
#include <boost/asio/awaitable.hpp>
#include <chrono>
#include <functional>
#include <map>
#include <memory>
#include <string>
#include <vector>

#include "kvstore/master_publisher.hpp"

namespace kvstore {

enum class Severity { info, warning };
using Log = std::function<void(Severity, const std::string& message)>;

// A store differs from the wanted master, and this reconciler did not just write that value.
struct Repair {
  ClusterMaster master;
  std::string stored;                // the value of the cluster's first key; "" when it is missing
  bool is_own_value = false;         // it names a master that this reconciler published earlier
  bool has_published_alias = false;  // the store has agreed with this reconciler before
};

struct RepairDecision {
  enum class Action {
    write,
    retry,  // the wanted master is in doubt; it is asked again within a second
    keep,   // the stored value stays, and the store is out of sync; it is asked again after five seconds
  };
  Action action = Action::write;
  std::string reason{};  // why it stays, for health() and the log
};

struct ReconcilerHealth {
  std::string error{};        // why the store is not in sync; "" when it is
  bool is_reachable = true;   // it can be read, and has not said that it refuses writes
  std::string write_error{};  // why it would refuse the next write
  std::string last_error{};   // of a publication, also when later ones succeeded
  std::chrono::system_clock::time_point last_error_at{};
  std::map<std::string, std::string> unsynced{};  // why a cluster's keys differ from its master, by alias
  RoutingErrors routing_errors{};
};

// The store is read when the masters change, when its watch fires, and every five minutes; every second while it fails
// or cannot be watched. So a fleet at rest costs one waiting request. Each new error is logged once.
//
// What another writer set is replaced only after Ports::check, which runs beside the loop and so delays no change of
// another cluster's master. Repairs that repeat back off for up to a minute. Use one reconciler for each store, so
// that a store that hangs delays no other.
//
// Confined to one executor, which must run one handler at a time. Calls in progress may outlive it; see shutdown().
class Reconciler {
 public:
  using Masters = std::vector<ClusterMaster>;
  // Only `wanted` is required. None may block or throw. If one throws in the background, that is logged and the work
  // is repeated; without `log` the exception is thrown from the executor's run().
  struct Ports {
    std::function<boost::asio::awaitable<Masters>()> wanted{};  // asked once a second; not after stop()
    // Ends within seconds. Without it every foreign value is replaced.
    std::function<boost::asio::awaitable<RepairDecision>(Repair)> check{};
    // Called after the store was read and before these masters may be written. Ends within a second.
    std::function<boost::asio::awaitable<void>(Masters)> before_write{};
    std::function<void(const PublishReport&)> on_report{};
    Log log{};
  };

  // PublisherOptions::may_write is called on the executor.
  Reconciler(const boost::asio::any_io_executor& executor, std::shared_ptr<KvStore> store,
             const PublisherOptions& options, Ports ports);
  Reconciler(const Reconciler&) = delete;
  Reconciler& operator=(const Reconciler&) = delete;
  ~Reconciler();  // stops it

  // Does nothing the second time.
  void start();
  void stop();
  // Stops it, and returns when its loops and all calls in progress have ended; the ports are not called afterwards.
  // It does not fail.
  [[nodiscard]] boost::asio::awaitable<void> shutdown();
  [[nodiscard]] std::string name() const;
  [[nodiscard]] const std::string& prefix() const noexcept;  // with its final slash
  [[nodiscard]] ReconcilerHealth health() const;
  // The same store over other connections, such as with new certificates.
  void reconnect(std::shared_ptr<KvStore> store);

  // Repairs at once and without backoff, after the same checks as the loop. If a later write overtakes this one or a
  // force(), that write is awaited and read back, which may take one more timeout.
  [[nodiscard]] boost::asio::awaitable<StoreReport> publish(Masters masters);
  // For a master that a failover or an operator has chosen. Replaces whatever the store has, also later if it fails
  // now. A master with ClusterMaster::replaces replaces only those values and this reconciler's own. Ends within the
  // publisher's timeout.
  [[nodiscard]] boost::asio::awaitable<StoreReport> force(Masters masters);
  // What the store has now. Also brings ReconcilerHealth::write_error and routing_errors up to date.
  [[nodiscard]] boost::asio::awaitable<StoreState> look(Masters masters);

 private:
  class Impl;
  const std::shared_ptr<Impl> impl_;
};

}  // namespace kvstore
