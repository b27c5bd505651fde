// KvStore over a ZooKeeper session.
#pragma once

#include <map>
#include <memory>
#include <mutex>
#include <string>
#include <string_view>

#include "kvstore/zookeeper.hpp"
#include "remote_store.hpp"
#include "zookeeper/plan.hpp"
#include "zookeeper/session.hpp"
#include "zookeeper/tree_cache.hpp"

namespace kvstore::zookeeper {

class Store final : public RemoteStore {
 public:
  // `root` is "" or "/path"; options.servers is as the C client wants it.
  Store(std::string name, std::string root, ZooKeeperOptions options);
  ~Store() override;

  [[nodiscard]] std::string_view name() const noexcept override { return name_; }
  [[nodiscard]] std::size_t max_operations() const noexcept override { return 256; }
  [[nodiscard]] boost::asio::awaitable<Result<Entry>> get(std::string key, Deadline deadline) override;
  [[nodiscard]] boost::asio::awaitable<Result<std::vector<Entry>>> list(std::string folder, Deadline deadline) override;
  [[nodiscard]] boost::asio::awaitable<Result<Revision>> watch(std::string folder, Revision seen,
                                                               Deadline deadline) override;

 private:
  std::shared_ptr<Session> session();
  // Again on another server when the connection breaks.
  boost::asio::awaitable<Result<Nodes>> read(std::vector<std::string> paths, Depth depth, Deadline deadline);
  // The tree as it was at one moment during the call.
  boost::asio::awaitable<Result<Nodes>> read_tree(std::string path, Deadline deadline);
  [[nodiscard]] bool is_watched(const std::string& path);
  // Starts one unless there is one that works.
  std::shared_ptr<TreeCache> cache_of(const std::string& path);
  // The same once it has caught up; again on another server when the connection breaks.
  boost::asio::awaitable<Result<std::shared_ptr<TreeCache>>> synchronized_cache(std::string path, Deadline deadline);
  boost::asio::awaitable<Result<void>> commit(Transaction transaction, std::string_view what,
                                              Deadline deadline) override;
  // ZOK or the error of the first step that failed. Errors: outcome_unknown, connection_failed, access_denied.
  boost::asio::awaitable<Result<int>> carry_out(std::vector<Step> steps, Deadline deadline);
  [[nodiscard]] Error with_name(const Error& inner, std::string_view what) const override;

  const std::string name_;
  const std::string root_;
  const ZooKeeperOptions options_;
  std::mutex mutex_;
  std::shared_ptr<Session> session_;
  std::map<std::string, std::shared_ptr<TreeCache>> watched_;
};

}  // namespace kvstore::zookeeper
