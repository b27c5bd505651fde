// Brings one store up to date with the wanted pairs of all clusters.
#pragma once

#include <boost/asio/any_io_executor.hpp>
#include <boost/asio/awaitable.hpp>
#include <cstddef>
#include <cstdint>
#include <memory>
#include <optional>
#include <span>
#include <string>
#include <vector>

#include "epochs.hpp"
#include "kvstore/master_publisher.hpp"
#include "publish_tickets.hpp"

namespace kvstore {

// What one cluster's keys shall be.
struct PublishTarget {
  std::string alias;
  std::vector<KeyValue> pairs;
  std::optional<Error> refused;  // cannot be published anywhere
  std::uint64_t epoch = 0;
  std::string epoch_key;
  std::optional<std::vector<std::string>> replaces;  // see ClusterMaster
};

struct PublishWork {
  std::vector<PublishTarget> targets;
  std::string folder;        // holds the keys of every cluster
  std::string epoch_folder;  // and that of their epochs; empty when there are none
  std::uint64_t ticket = 0;
};

// One store in one publish(). Runs on a strand; `work` and `tickets` outlive it.
class StorePublication {
 public:
  StorePublication(std::shared_ptr<KvStore> store, const PublishWork& work, const PublishTickets& tickets,
                   EpochRecord& epochs, const PublisherOptions& options);

  [[nodiscard]] boost::asio::awaitable<StoreReport> run();
  // Only reads.
  [[nodiscard]] boost::asio::awaitable<StoreState> look();

 private:
  struct Plan {
    Transaction transaction;
    bool has_other_values = false;            // not only another epoch
    bool is_outdated = false;                 // a later decision was published
    std::optional<std::string> kept_value{};  // of the first key, if it may not be replaced
    std::uint64_t epoch = 0;                  // that the transaction writes
  };

  // Everything about one cluster, or about all.
  boost::asio::awaitable<Result<std::vector<Entry>>> read(const PublishTarget* target);
  [[nodiscard]] Plan plan(const PublishTarget& target, std::span<const Entry> observed) const;
  boost::asio::awaitable<void> publish_all();
  // Several clusters in one transaction; false if it did not go through.
  boost::asio::awaitable<bool> publish_together(std::span<const std::size_t> indices);
  boost::asio::awaitable<void> publish_next_ones();
  boost::asio::awaitable<ClusterReport> publish_one(std::size_t index);
  void fail_all(const Error& error);

  const std::shared_ptr<KvStore> store_;
  const PublishWork& work_;
  const PublishTickets& tickets_;
  EpochRecord& epochs_;
  const PublisherOptions& options_;
  const Deadline deadline_;
  std::vector<Entry> observed_;
  std::vector<std::size_t> pending_;  // the clusters to write
  std::size_t next_ = 0;              // of them
  StoreReport report_;
};

}  // namespace kvstore
