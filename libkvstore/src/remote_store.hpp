// The writes of a store on a server: each is checked, named for errors, and sent as a transaction.
#pragma once

#include <string>
#include <string_view>
#include <utility>

#include "kvstore/kv_store.hpp"

namespace kvstore {

class RemoteStore : public KvStore {
 public:
  [[nodiscard]] bool is_told_of_changes() const noexcept override { return true; }

  [[nodiscard]] boost::asio::awaitable<Result<void>> put(Put write, Deadline deadline) override {
    return write_one("put", std::move(write), deadline);
  }
  [[nodiscard]] boost::asio::awaitable<Result<void>> remove(Delete removal, Deadline deadline) override {
    return write_one("delete", std::move(removal), deadline);
  }
  [[nodiscard]] boost::asio::awaitable<Result<void>> transact(Transaction transaction, Deadline deadline) override {
    if (auto valid = check_transaction(transaction, max_operations()); !valid) {
      co_return with_name(valid.error(), "transaction");
    }
    const std::string more = transaction.size() > 1 ? " and " + std::to_string(transaction.size() - 1) + " more" : "";
    const std::string what = "transaction of " + key_of(transaction.front()) + more;
    auto committed = co_await commit(std::move(transaction), what, deadline);
    co_return committed;
  }

 private:
  // The error with the server and the call in front.
  [[nodiscard]] virtual Error with_name(const Error& error, std::string_view what) const = 0;
  // Sends a transaction that is valid.
  virtual boost::asio::awaitable<Result<void>> commit(Transaction transaction, std::string_view what,
                                                      Deadline deadline) = 0;
  // The same for put() and remove().
  virtual boost::asio::awaitable<Result<void>> commit_one(Operation operation, std::string_view what,
                                                          Deadline deadline) {
    return commit(Transaction{std::move(operation)}, what, deadline);
  }

  boost::asio::awaitable<Result<void>> write_one(std::string_view verb, Operation operation, Deadline deadline) {
    if (auto valid = check_operation(operation); !valid) co_return with_name(valid.error(), verb);
    const std::string what = std::string(verb) + " " + key_of(operation);
    auto committed = co_await commit_one(std::move(operation), what, deadline);
    co_return committed;
  }
};

}  // namespace kvstore
