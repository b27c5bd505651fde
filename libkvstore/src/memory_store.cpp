// A key-value store in the memory of this process.
#include "kvstore/memory_store.hpp"

#include "folder.hpp"
#include "net/try.hpp"
#include "waiting_list.hpp"

namespace kvstore {

using boost::asio::awaitable;

MemoryStoreOperations::MemoryStoreOperations(std::string name)
    : name_(std::move(name)), watchers_(std::make_shared<WaitingList>()) {}

std::size_t MemoryStoreOperations::max_operations() const noexcept {
  return 1024;
}

Result<void> MemoryStoreOperations::before_deadline(Deadline deadline) const {
  if (std::chrono::steady_clock::now() < deadline) return {};
  return make_error(Errc::timeout, name_);
}

Version MemoryStoreOperations::version_of(const std::string& key) const {
  const auto found = entries_.find(key);
  return found == entries_.end() ? Version::absent : found->second.version;
}

Result<void> MemoryStoreOperations::check_versions(const Transaction& transaction) const {
  const auto expected_by = [](const Operation& operation) -> std::optional<Version> {
    return std::visit([](const auto& one) -> std::optional<Version> { return one.expected; }, operation);
  };
  for (const Operation& operation : transaction) {
    const std::optional<Version> expected = expected_by(operation);
    const Version current = version_of(key_of(operation));
    const bool is_removed_already = std::holds_alternative<Delete>(operation) && current == Version::absent;
    if (expected && current != *expected && !is_removed_already) {
      return make_error(Errc::conflict, name_ + ": " + key_of(operation));
    }
  }
  return {};
}

Result<void> MemoryStoreOperations::apply(const Transaction& transaction) {
  const std::scoped_lock lock(mutex_);
  TRY(check_versions(transaction));
  ++last_version_;
  for (const Operation& operation : transaction) {
    if (const auto* write = std::get_if<Put>(&operation)) {
      entries_.insert_or_assign(write->key, Stored{write->value, Version{last_version_}, write->flags});
    } else if (const auto* removal = std::get_if<Delete>(&operation)) {
      entries_.erase(removal->key);
    }
  }
  watchers_->wake_all();
  return {};
}

awaitable<Result<Entry>> MemoryStoreOperations::get(std::string key, Deadline deadline) {
  CO_TRY(check_key(key));
  CO_TRY(before_deadline(deadline));
  const std::scoped_lock lock(mutex_);
  const auto found = entries_.find(key);
  if (found == entries_.end()) co_return make_error(Errc::not_found, name_ + ": " + key);
  co_return Entry{key, found->second.value, found->second.version, found->second.flags};
}

awaitable<Result<std::vector<Entry>>> MemoryStoreOperations::list(std::string folder, Deadline deadline) {
  const std::string_view path = without_trailing_slashes(folder);
  if (auto valid = check_key(path); !valid && !folder.empty()) co_return valid.error();
  CO_TRY(before_deadline(deadline));
  std::vector<Entry> entries;
  const std::scoped_lock lock(mutex_);
  for (auto at = entries_.lower_bound(path); at != entries_.end() && at->first.starts_with(path); ++at) {
    if (is_in_folder(at->first, path))
      entries.push_back({at->first, at->second.value, at->second.version, at->second.flags});
  }
  co_return entries;
}

awaitable<Result<void>> MemoryStoreOperations::put(Put write, Deadline deadline) {
  return transact(Transaction{std::move(write)}, deadline);
}

awaitable<Result<void>> MemoryStoreOperations::remove(Delete removal, Deadline deadline) {
  return transact(Transaction{std::move(removal)}, deadline);
}

awaitable<Result<void>> MemoryStoreOperations::transact(Transaction transaction, Deadline deadline) {
  CO_TRY(check_transaction(transaction, max_operations()));
  CO_TRY(before_deadline(deadline));
  co_return apply(transaction);
}

// One revision for the whole store: a change elsewhere wakes too.
awaitable<Result<Revision>> MemoryStoreOperations::watch(std::string, Revision seen, Deadline deadline) {
  CO_TRY(before_deadline(deadline));
  std::function<bool()> has_changed = [this, seen] {
    const std::scoped_lock lock(mutex_);
    return Revision{last_version_ + 1} != seen;
  };
  [[maybe_unused]] const bool in_time = co_await watchers_->wait_until(std::move(has_changed), deadline);
  const std::scoped_lock lock(mutex_);
  co_return Revision{last_version_ + 1};
}

}  // namespace kvstore
