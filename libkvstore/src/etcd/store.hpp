// KvStore over etcd's gateway.
#pragma once

#include <memory>
#include <string_view>

#include "etcd/gateway.hpp"
#include "remote_store.hpp"

namespace kvstore::etcd {

class Store final : public RemoteStore {
 public:
  explicit Store(std::unique_ptr<Gateway> gateway) : gateway_(std::move(gateway)) {}

  [[nodiscard]] std::string_view name() const noexcept override { return gateway_->name(); }
  [[nodiscard]] std::size_t max_operations() const noexcept override { return 128; }
  [[nodiscard]] boost::asio::awaitable<Result<Entry>> get(std::string key, Deadline deadline) override;
  [[nodiscard]] boost::asio::awaitable<Result<std::vector<Entry>>> list(std::string folder, Deadline deadline) override;
  [[nodiscard]] boost::asio::awaitable<Result<Revision>> watch(std::string folder, Revision seen,
                                                               Deadline deadline) override;
  [[nodiscard]] boost::asio::awaitable<Result<void>> check_writable(std::string key, Deadline deadline) override;

 private:
  boost::asio::awaitable<Result<TransactionAnswer>> read(std::string body, std::string_view what, Deadline deadline);
  [[nodiscard]] Error with_name(const Error& error, std::string_view what) const override {
    return gateway_->with_name(error, what);
  }
  boost::asio::awaitable<Result<void>> commit(Transaction transaction, std::string_view what,
                                              Deadline deadline) override;

  const std::unique_ptr<Gateway> gateway_;
};

}  // namespace kvstore::etcd
