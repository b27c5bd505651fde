// Keeps one key-value store equal to the masters, whatever the other stores do.
#pragma once

#include <algorithm>
#include <boost/asio/any_io_executor.hpp>
#include <boost/asio/awaitable.hpp>
#include <boost/asio/cancellation_signal.hpp>
#include <boost/asio/steady_timer.hpp>
#include <chrono>
#include <functional>
#include <map>
#include <memory>
#include <set>
#include <string>
#include <vector>

#include "api/store_status.hpp"
#include "kvstore/master_publisher.hpp"
#include "leader/publication_history.hpp"
#include "leader/repair_check.hpp"

namespace orchestrator {

// The store is read when the masters change, when its watch fires, and every five minutes; every second while it fails
// or cannot be watched. So a fleet at rest costs one waiting request. Each new error is logged once.
//
// What another writer set is replaced only after Ports::check, which runs beside the loop and so delays no change of
// another cluster's master.
//
// Confined to one executor. Its coroutines keep it alive.
class StoreReconciler : public std::enable_shared_from_this<StoreReconciler> {
 public:
  using Masters = std::vector<kvstore::ClusterMaster>;
  struct Ports {
    std::function<boost::asio::awaitable<Masters>()> wanted;  // now; not called after stop()
    std::function<void(const kvstore::PublishReport&)> on_report;
    std::function<boost::asio::awaitable<RepairVerdict>(StoreRepair)> check;  // ends within seconds
    std::function<bool(const kvstore::ClusterMaster&)> is_former;             // see ClusterKey
    // Called after the store was read and before these masters may be written. Ends within a second.
    std::function<boost::asio::awaitable<void>(Masters)> before_write;
  };

  // PublisherOptions::may_write is called on the executor.
  StoreReconciler(const boost::asio::any_io_executor& executor, std::shared_ptr<kvstore::KvStore> store,
                  const kvstore::PublisherOptions& options, Ports ports);

  // Does nothing the second time.
  void start();
  void stop();
  [[nodiscard]] std::string name() const { return std::string(store_->name()); }
  [[nodiscard]] api::StoreHealth health() const;
  // The same store over other connections, such as with new certificates.
  void reconnect(std::shared_ptr<kvstore::KvStore> store);

  // Repairs without backoff, after the same checks as the loop.
  [[nodiscard]] static boost::asio::awaitable<kvstore::StoreReport> publish(std::shared_ptr<StoreReconciler> self,
                                                                            Masters masters);
  // Replaces whatever the store has, also later if it fails now. A master with ClusterMaster::replaces replaces only
  // those values and this leader's own. This and status() end within the publisher's timeout.
  [[nodiscard]] static boost::asio::awaitable<kvstore::StoreReport> force(std::shared_ptr<StoreReconciler> self,
                                                                          Masters masters);
  [[nodiscard]] static boost::asio::awaitable<api::StoreStatus> status(std::shared_ptr<StoreReconciler> self,
                                                                       Masters masters);

 private:
  using Repairs = std::vector<StoreRepair>;
  struct Written {
    kvstore::StoreReport report;
    Repairs repairs;  // that are needed; the report has these clusters as superseded
  };

  // Guards the masters that have no ClusterMaster::replaces yet.
  static boost::asio::awaitable<Written> write(std::shared_ptr<StoreReconciler> self, Masters masters);
  // Reports the clusters that were written or have an error.
  static boost::asio::awaitable<kvstore::StoreReport> repair(std::shared_ptr<StoreReconciler> self, Repairs repairs);
  void start_due_repairs(Repairs repairs);
  void log_repair(const kvstore::ClusterReport& cluster);
  // Counts and logs a conflict with another writer.
  kvstore::ClusterReport report_conflict(const std::string& alias, const std::string& text);
  void warn_once(const std::string& alias, const std::string& text);
  void take_report(const kvstore::StoreReport& report);
  void compare_by(std::chrono::steady_clock::time_point time) { compare_at_ = std::min(compare_at_, time); }
  static boost::asio::awaitable<void> reconcile(std::shared_ptr<StoreReconciler> self);
  boost::asio::awaitable<void> watch();
  boost::asio::awaitable<void> check_store();
  boost::asio::awaitable<bool> may_write();
  void compare_soon();
  void log_outcome(const kvstore::StoreReport& report);

  std::shared_ptr<kvstore::KvStore> store_;
  const std::string prefix_;
  std::function<boost::asio::awaitable<bool>()> may_write_;
  kvstore::MasterPublisher publisher_;
  Ports ports_;
  boost::asio::steady_timer timer_;
  boost::asio::cancellation_signal end_of_watch_;
  std::chrono::steady_clock::time_point compare_at_{};  // even if the masters are the same
  PublicationHistory history_;
  std::set<std::string> repairing_;              // aliases
  std::map<std::string, std::string> warnings_;  // the latest one about a repair, by alias
  std::map<std::string, std::string> unsynced_;  // the reason, by alias
  std::string read_error_;                       // of the latest read
  std::string write_error_;                      // of the latest check_store()
  std::string checked_key_;                      // "" while there are no masters
  Masters unannounced_;                          // of the writes in progress, until Ports::before_write has had them
  unsigned writes_in_progress_ = 0;
  std::string logged_error_;
  std::string last_error_;
  std::chrono::system_clock::time_point last_error_at_{};
  bool started_ = false;
  bool stopped_ = false;
};

}  // namespace orchestrator
