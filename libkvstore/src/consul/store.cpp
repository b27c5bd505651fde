// KvStore over one Consul agent.
#include "consul/store.hpp"

#include <algorithm>
#include <charconv>
#include <limits>
#include <utility>

#include "folder.hpp"
#include "net/try.hpp"

namespace kvstore::consul {
namespace {

using boost::asio::awaitable;

constexpr std::string_view kv_path = "/v1/kv/";
constexpr std::string_view transaction_path = "/v1/txn";

// Newer agents refuse other characters in a path, and endings that look like those of a file, such as ".com". The body
// of a transaction may name any key. Source: validateKVKey() in Consul's agent/kvs_endpoint.go.
bool fits_into_path(std::string_view key) {
  return std::ranges::all_of(key, [](char c) {
    const bool letter = (c >= 'a' && c <= 'z') || (c >= 'A' && c <= 'Z');
    return letter || (c >= '0' && c <= '9') || std::string_view("/-_,").find(c) != std::string_view::npos;
  });
}

std::string path_of(std::string_view key) {
  return std::string(kv_path) + std::string(key);
}

Query condition(const std::optional<Version>& expected) {
  if (!expected) return {};
  return {{"cas", std::to_string(static_cast<std::uint64_t>(*expected))}};
}

// The longest beginning of a folder's name that a path can hold: who watches it sees more, but nothing less.
std::string_view watched_prefix(std::string_view folder) {
  while (!fits_into_path(folder)) folder.remove_suffix(1);
  return folder;
}

// The index of an answer, at least 1, as Consul's documentation of blocking queries wants it; nothing if it has none.
std::optional<Revision> revision_in(const net::HttpResponse& response) {
  const std::string* text = response.find("X-Consul-Index");
  std::uint64_t index = 0;
  if (text == nullptr) return std::nullopt;
  const auto [end, error] = std::from_chars(text->data(), text->data() + text->size(), index);
  if (error != std::errc() || end != text->data() + text->size()) return std::nullopt;
  return Revision{std::max<std::uint64_t>(index, 1)};
}

}  // namespace

Store::Store(std::unique_ptr<Agent> agent) : agent_(std::move(agent)) {}

awaitable<Result<Entry>> Store::get(std::string key, Deadline deadline) {
  const std::string what = "get " + key;
  if (auto valid = check_key(key); !valid) co_return agent_->with_name(valid.error(), "get");
  const bool by_path = fits_into_path(key);
  const std::string path = by_path ? path_of(key) : std::string(transaction_path);
  Call call{.path = path};
  if (!by_path) {
    call.method = "PUT";
    call.body = encode_reading(Reading::one, key);
  }
  CO_TRY_ASSIGN(auto response, co_await agent_->ask(std::move(call), what, deadline));
  // A transaction that reads is refused for one reason only.
  if (response.status == 404 || response.status == 409) co_return agent_->error(Errc::not_found, what, "");
  auto entries = by_path ? decode_entries(response.body) : decode_results(response.body);
  if (!entries) co_return agent_->with_name(entries.error(), what);
  if (!by_path && entries->empty()) co_return agent_->error(Errc::not_found, what, "");
  if (entries->size() != 1 || entries->front().key != key) {
    co_return agent_->error(Errc::protocol_error, what, "the answer is about another key");
  }
  co_return std::move(entries->front());
}

// By a transaction, which shows each entry that the token may read. To list by path, an agent with
// acl.enable_key_list_policy wants a right to the folder's name without its final slash, which rules for the keys in it
// do not give. Only everything has no name that a transaction could use.
awaitable<Result<std::vector<Entry>>> Store::list(std::string folder, Deadline deadline) {
  const std::string_view bare = without_trailing_slashes(folder);
  const std::string what = "list " + std::string(bare);
  if (auto valid = check_key(bare); !valid && !folder.empty()) co_return agent_->with_name(valid.error(), "list");
  const bool by_path = bare.empty();
  Call call{.path = by_path ? kv_path : transaction_path};
  if (by_path) {
    call.query = {{"recurse", std::nullopt}};
  } else {
    call.method = "PUT";
    call.body = encode_reading(Reading::tree, bare);
  }
  CO_TRY_ASSIGN(auto response, co_await agent_->ask(std::move(call), what, deadline));
  if (response.status == 404) co_return std::vector<Entry>();
  if (response.status == 409) {
    const Refusal refusal = decode_refusal(response.body);
    co_return agent_->error(refusal.code, what, refusal.text);
  }
  auto entries = by_path ? decode_entries(response.body) : decode_results(response.body);
  if (!entries) co_return agent_->with_name(entries.error(), what);
  // Consul lists by prefix: "a" gives "ab" too.
  std::erase_if(*entries, [bare](const Entry& entry) { return !is_in_folder(entry.key, bare); });
  std::ranges::sort(*entries, {}, &Entry::key);
  co_return entries;
}

// By path where the key allows it. Consul answers with true or false.
awaitable<Result<void>> Store::commit_one(Operation operation, std::string_view what, Deadline deadline) {
  if (!fits_into_path(key_of(operation))) {
    Transaction alone{std::move(operation)};
    co_return co_await commit(std::move(alone), what, deadline);
  }
  const std::string path = path_of(key_of(operation));
  Call call{.method = "DELETE", .path = path, .effect = Effect::write};
  if (auto* write = std::get_if<Put>(&operation)) {
    call.method = "PUT";
    call.query = condition(write->expected);
    if (write->flags != 0) call.query.emplace_back("flags", std::to_string(write->flags));
    call.body = std::move(write->value);
  } else {
    call.query = condition(std::get<Delete>(operation).expected);
  }
  const bool is_conditional = !call.query.empty();
  CO_TRY_ASSIGN(auto response, co_await agent_->ask(std::move(call), what, deadline));
  const std::string answer = one_line(response.body);
  if (response.status == 200 && answer == "true") co_return Result<void>();
  if (response.status == 200 && answer == "false" && is_conditional) {
    co_return agent_->error(Errc::conflict, what, "");
  }
  co_return agent_->error(Errc::outcome_unknown, what, "unexpected answer '" + answer + "'");
}

awaitable<Result<void>> Store::commit(Transaction transaction, std::string_view what, Deadline deadline) {
  Call call{.method = "PUT", .path = transaction_path, .body = encode_transaction(transaction)};
  call.effect = Effect::write;
  CO_TRY_ASSIGN(auto response, co_await agent_->ask(std::move(call), what, deadline));
  if (response.status == 409) {
    const Refusal refusal = decode_refusal(response.body);
    co_return agent_->error(refusal.code, what, refusal.text);
  }
  if (response.status != 200) {
    co_return agent_->error(Errc::protocol_error, what, "HTTP " + std::to_string(response.status));
  }
  if (!is_committed(response.body)) {
    co_return agent_->error(Errc::outcome_unknown, what, "unexpected answer '" + one_line(response.body) + "'");
  }
  co_return Result<void>();
}

// No key has that version, so nothing is deleted. The request must be valid: an agent may refuse an invalid one before
// it looks at the token (hashicorp/consul#23185).
awaitable<Result<void>> Store::check_writable(std::string key, Deadline deadline) {
  const std::string what = "write check of " + key;
  constexpr Version never{std::numeric_limits<std::int64_t>::max()};
  const Transaction harmless{Delete{std::move(key), never}};
  Call call{.method = "PUT", .path = transaction_path, .body = encode_transaction(harmless)};
  CO_TRY_ASSIGN(const auto response, co_await agent_->ask(std::move(call), what, deadline));
  if (response.status == 200) co_return Result<void>();
  const Refusal refusal = decode_refusal(response.body);
  co_return refusal.code == Errc::conflict ? Result<void>() : agent_->error(refusal.code, what, refusal.text);
}

// A blocking query for the names in the folder. Consul answers up to a sixteenth later than it is told to.
// Source: https://developer.hashicorp.com/consul/api-docs/features/blocking.
awaitable<Result<Revision>> Store::watch(std::string folder, Revision seen, Deadline deadline) {
  const std::string what = "watch " + folder;
  const std::string path = path_of(watched_prefix(folder));
  Call call{.path = path, .query = {{"keys", std::nullopt}, {"separator", "/"}}};
  if (seen != Revision::none) {
    const auto left =
        std::chrono::duration_cast<std::chrono::milliseconds>(deadline - std::chrono::steady_clock::now());
    const auto wait = std::max<std::int64_t>(left.count() * 3 / 4, 1);
    call.query.emplace_back("index", std::to_string(static_cast<std::uint64_t>(seen)));
    call.query.emplace_back("wait", std::to_string(wait) + "ms");
  }
  CO_TRY_ASSIGN(auto response, co_await agent_->ask(std::move(call), what, deadline));
  const auto revision = revision_in(response);
  if (!revision) co_return agent_->error(Errc::protocol_error, what, "the answer has no index");
  co_return *revision;
}

}  // namespace kvstore::consul
