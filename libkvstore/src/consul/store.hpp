// KvStore over one Consul agent.
#pragma once

#include <memory>
#include <string_view>

#include "consul/agent.hpp"
#include "remote_store.hpp"

namespace kvstore::consul {

class Store final : public RemoteStore {
 public:
  explicit Store(std::unique_ptr<Agent> agent);

  [[nodiscard]] std::string_view name() const noexcept override { return agent_->name(); }
  [[nodiscard]] std::size_t max_operations() const noexcept override { return 64; }
  [[nodiscard]] boost::asio::awaitable<Result<Entry>> get(std::string key, Deadline deadline) override;
  [[nodiscard]] boost::asio::awaitable<Result<std::vector<Entry>>> list(std::string folder, Deadline deadline) override;
  [[nodiscard]] boost::asio::awaitable<Result<Revision>> watch(std::string folder, Revision seen,
                                                               Deadline deadline) override;
  [[nodiscard]] boost::asio::awaitable<Result<void>> check_writable(std::string key, Deadline deadline) override;
  [[nodiscard]] bool keeps_flags() const noexcept override { return true; }

 private:
  boost::asio::awaitable<Result<void>> commit_one(Operation operation, std::string_view what,
                                                  Deadline deadline) override;

  [[nodiscard]] Error with_name(const Error& error, std::string_view what) const override {
    return agent_->with_name(error, what);
  }
  boost::asio::awaitable<Result<void>> commit(Transaction transaction, std::string_view what,
                                              Deadline deadline) override;

  const std::unique_ptr<Agent> agent_;
};

}  // namespace kvstore::consul
