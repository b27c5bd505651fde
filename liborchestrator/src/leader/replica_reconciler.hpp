// Keeps the lists of healthy replicas in one store up to date.
#pragma once

#include <boost/asio/awaitable.hpp>
#include <boost/asio/cancellation_signal.hpp>
#include <boost/asio/steady_timer.hpp>
#include <functional>
#include <memory>
#include <string>
#include <vector>

#include "kvstore/master_publisher.hpp"
#include "net/tasks.hpp"
#include "views/store_status.hpp"

namespace orchestrator {

// The store is read when the lists change, when its watch fires, and every second after an error. It has its own loop
// and publisher, so that replicas never delay a master. What others write is replaced, at most once a second.
//
// Confined to one executor. Its coroutines keep it alive.
class ReplicaReconciler : public std::enable_shared_from_this<ReplicaReconciler> {
 public:
  using Lists = std::vector<kvstore::ClusterReplicas>;
  struct Ports {
    std::function<Lists()> wanted;  // not called after stop()
    std::function<void(const kvstore::PublishReport&)> on_report;
  };

  // PublisherOptions::may_write is called on the executor.
  ReplicaReconciler(const boost::asio::any_io_executor& executor, std::shared_ptr<kvstore::KvStore> store,
                    const kvstore::PublisherOptions& options, Ports ports);

  // Does nothing the second time.
  void start();
  void stop();
  void reconnect(std::shared_ptr<kvstore::KvStore> store);
  // Adds what the store has of these clusters, and the current error, to the status of the store's masters.
  [[nodiscard]] static boost::asio::awaitable<api::StoreStatus> add_status(
      std::shared_ptr<ReplicaReconciler> self, Lists lists, boost::asio::awaitable<api::StoreStatus> of_masters);

 private:
  static boost::asio::awaitable<void> reconcile(std::shared_ptr<ReplicaReconciler> self);
  boost::asio::awaitable<void> watch();
  boost::asio::awaitable<bool> may_write();
  void take_report(const kvstore::PublishReport& report, const Lists& lists);

  std::shared_ptr<kvstore::KvStore> store_;
  const std::string prefix_;
  std::function<boost::asio::awaitable<bool>()> may_write_;
  kvstore::MasterPublisher publisher_;
  Ports ports_;
  boost::asio::steady_timer timer_;
  net::Tasks tasks_;
  std::shared_ptr<boost::asio::cancellation_signal> end_of_watch_;
  std::string error_;  // of the latest publication
  bool must_compare_ = true;
  bool started_ = false;
  bool stopped_ = false;
};

}  // namespace orchestrator
