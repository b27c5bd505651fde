// What etcd's JSON gateway sends and receives, as values; no I/O.
#pragma once

#include <cstdint>
#include <optional>
#include <string>
#include <string_view>
#include <vector>

#include "http/effect.hpp"
#include "kvstore/error.hpp"
#include "kvstore/kv_store.hpp"

namespace kvstore::etcd {

using http_client::Effect;

// One atomic read of a key, or of a folder's own entry and all below it; an empty folder means everything.
[[nodiscard]] std::string encode_get(std::string_view key);
[[nodiscard]] std::string encode_list(std::string_view folder);
// When one of the conditions fails, the answer tells which keys of conditional removals are still there.
[[nodiscard]] std::string encode_transaction(const Transaction& transaction);
[[nodiscard]] std::string encode_login(std::string_view user, std::string_view password);
// A transaction that has a write of the key and never performs it.
[[nodiscard]] std::string encode_write_check(std::string_view key);
// Reads the number of the keys that a watch of the folder covers, and the one that was written last.
[[nodiscard]] std::string encode_summary(std::string_view folder);
// Events of keys that begin like the folder, from this revision on.
[[nodiscard]] std::string encode_watch(std::string_view folder, std::uint64_t first_revision);

// What a transaction answered. Errors: protocol_error.
struct TransactionAnswer {
  bool has_succeeded = false;
  std::uint64_t revision = 0;    // of the store
  std::vector<Entry> entries{};  // that were read
  std::uint64_t count = 0;       // of the keys in the ranges, whatever their limits
};
[[nodiscard]] Result<TransactionAnswer> decode_transaction(const std::string& body);
[[nodiscard]] Result<std::string> decode_token(const std::string& body);

// What a watch has said so far, one message a line.
struct WatchProgress {
  bool is_created = false;                  // it waits
  std::optional<std::uint64_t> revision{};  // to go on from: something happened, or the history has a gap
  std::optional<Error> error{};
};
[[nodiscard]] WatchProgress decode_watch(std::string_view body, std::uint64_t first_revision);

// Why etcd refused a request, from an answer whose status is not 200.
struct Refusal {
  Errc code = Errc::protocol_error;
  bool is_token_stale = false;  // the same request may do with a new token
  std::string text;
  bool is_authentication_off = false;  // a login is neither needed nor possible
};
[[nodiscard]] Refusal decode_refusal(unsigned status, const std::string& body, Effect effect);

}  // namespace kvstore::etcd
