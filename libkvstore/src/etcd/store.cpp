// KvStore over etcd's gateway.
#include "etcd/store.hpp"

#include <algorithm>
#include <utility>

#include "folder.hpp"
#include "net/try.hpp"

namespace kvstore {

Result<std::shared_ptr<KvStore>> make_etcd_store(EtcdOptions options) {
  TRY_ASSIGN(auto gateway, etcd::Gateway::make(std::move(options)));
  return std::shared_ptr<KvStore>(std::make_shared<etcd::Store>(std::move(gateway)));
}

}  // namespace kvstore

namespace kvstore::etcd {
namespace {

using boost::asio::awaitable;

// Takes out the removals whose keys are gone, which is what they wanted, and makes sure that these stay away. False if
// there are none.
bool settle_removals(Transaction& transaction, const std::vector<Entry>& still_there) {
  bool is_settled = false;
  for (Operation& operation : transaction) {
    const auto* removal = std::get_if<Delete>(&operation);
    if (removal == nullptr || !removal->expected) continue;
    if (std::ranges::contains(still_there, removal->key, &Entry::key)) continue;
    operation = Check{removal->key, Version::absent};
    is_settled = true;
  }
  return is_settled;
}

// A write raises the latest modification revision, and a deletion lowers the count.
Revision revision_of(const TransactionAnswer& summary) {
  constexpr std::uint64_t odd_multiplier = 0x9e3779b97f4a7c15;
  const auto latest = summary.entries.empty() ? Version::absent : summary.entries.front().version;
  return Revision{std::max<std::uint64_t>(static_cast<std::uint64_t>(latest) * odd_multiplier + summary.count, 1)};
}

}  // namespace

awaitable<Result<TransactionAnswer>> Store::read(std::string body, std::string_view what, Deadline deadline) {
  Call call{.path = "kv/txn", .body = std::move(body)};
  CO_TRY_ASSIGN(auto answer, co_await gateway_->ask(std::move(call), what, deadline));
  auto decoded = decode_transaction(answer);
  if (!decoded) co_return gateway_->with_name(decoded.error(), what);
  co_return decoded;
}

awaitable<Result<Entry>> Store::get(std::string key, Deadline deadline) {
  if (auto valid = check_key(key); !valid) co_return gateway_->with_name(valid.error(), "get");
  const std::string what = "get " + key;
  std::string body = encode_get(key);
  CO_TRY_ASSIGN(auto answer, co_await read(std::move(body), what, deadline));
  if (answer.entries.empty()) co_return gateway_->with_name(make_error(Errc::not_found, ""), what);
  co_return std::move(answer.entries.front());
}

awaitable<Result<std::vector<Entry>>> Store::list(std::string folder, Deadline deadline) {
  const std::string_view bare = without_trailing_slashes(folder);
  if (auto valid = check_key(bare); !valid && !folder.empty()) co_return gateway_->with_name(valid.error(), "list");
  const std::string what = "list " + std::string(bare);
  std::string body = encode_list(bare);
  CO_TRY_ASSIGN(auto answer, co_await read(std::move(body), what, deadline));
  co_return std::move(answer.entries);
}

// Again after a refusal only, which wrote nothing, and at most once for each conditional removal.
awaitable<Result<void>> Store::commit(Transaction transaction, std::string_view what, Deadline deadline) {
  while (true) {
    Call call{.path = "kv/txn", .body = encode_transaction(transaction), .effect = Effect::write};
    CO_TRY_ASSIGN(auto answer, co_await gateway_->ask(std::move(call), what, deadline));
    const auto decoded = decode_transaction(answer);
    if (!decoded) {
      const Error unclear = make_error(Errc::outcome_unknown, decoded.error().context);
      co_return gateway_->with_name(unclear, what);
    }
    if (decoded->has_succeeded) co_return Result<void>();
    if (!settle_removals(transaction, decoded->entries)) {
      co_return gateway_->with_name(make_error(Errc::conflict, ""), what);
    }
  }
}

awaitable<Result<void>> Store::check_writable(std::string key, Deadline deadline) {
  if (auto valid = check_key(key); !valid) co_return gateway_->with_name(valid.error(), "write check");
  const std::string what = "write check of " + key;
  std::string body = encode_write_check(key);
  CO_TRY(co_await read(std::move(body), what, deadline));
  co_return Result<void>();
}

// A stream that starts at an old revision makes etcd scan everything that anybody has written since. So changes between
// two calls are found by a summary of the folder, and the stream starts at the revision of that summary.
awaitable<Result<Revision>> Store::watch(std::string folder, Revision seen, Deadline deadline) {
  const std::string_view bare = without_trailing_slashes(folder);
  const std::string what = "watch " + std::string(bare);
  while (true) {
    std::string request = encode_summary(bare);
    CO_TRY_ASSIGN(const auto summary, co_await read(std::move(request), what, deadline));
    if (const Revision now = revision_of(summary); now != seen) co_return now;
    const std::uint64_t first = summary.revision + 1;
    const auto progress = std::make_shared<WatchProgress>();
    Call call{.path = "watch", .body = encode_watch(bare, first)};
    call.is_enough = [progress, first](std::string_view body) {
      *progress = decode_watch(body, first);
      return progress->revision || progress->error;
    };
    const auto answer = co_await gateway_->ask(std::move(call), what, deadline);
    if (progress->error) co_return gateway_->with_name(*progress->error, what);
    if (progress->revision) continue;
    if (answer) co_return gateway_->with_name(make_error(Errc::connection_lost, "the watch ended"), what);
    if (!progress->is_created) co_return answer.error();
    if (answer.error().code == make_error_code(Errc::timeout)) co_return seen;
    // The member is gone: the next summary finds another one, or fails.
  }
}

}  // namespace kvstore::etcd
