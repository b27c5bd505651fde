// What etcd's JSON gateway sends and receives, as values; no I/O.
#include "etcd/wire.hpp"

#include <algorithm>
#include <boost/json.hpp>
#include <charconv>

#include "net/base64.hpp"
#include "net/json.hpp"
#include "net/try.hpp"
#include "one_line.hpp"

namespace kvstore::etcd {
namespace {

namespace json = boost::json;

constexpr std::string_view zero_byte("\0", 1);

std::string text_of(Version version) {
  return std::to_string(static_cast<std::uint64_t>(version));
}

json::object one_key(std::string_view key) {
  return {{"key", net::base64_encode(key)}};
}

// All keys from `first` up to, without, `end`. Source: RangeRequest in etcd's API reference.
json::object key_range(std::string_view first, std::string_view end) {
  return {{"key", net::base64_encode(first)}, {"range_end", net::base64_encode(end)}};
}

// '0' follows '/'.
json::object all_below(std::string_view folder) {
  return key_range(std::string(folder) + "/", std::string(folder) + "0");
}

json::object watched_range(std::string_view folder) {
  return folder.empty() ? key_range(zero_byte, zero_byte) : key_range(folder, std::string(folder) + "0");
}

json::object read(json::object range) {
  return {{"request_range", std::move(range)}};
}

std::string reading(json::array reads) {
  return json::serialize(json::object{{"success", std::move(reads)}});
}

// A key that does not exist has the modification revision 0.
json::object condition(std::string_view key, Version expected) {
  json::object compare = one_key(key);
  compare["target"] = "MOD";
  compare["result"] = "EQUAL";
  compare["mod_revision"] = text_of(expected);
  return compare;
}

// The gateway writes 64-bit numbers as strings. 0 if there is none, as the gateway leaves a 0 out.
std::uint64_t number_in(const json::object& object, std::string_view name) {
  const json::value* value = object.if_contains(name);
  if (value == nullptr) return 0;
  boost::system::error_code error;
  if (!value->is_string()) {
    const auto number = value->to_number<std::uint64_t>(error);
    return error ? 0 : number;
  }
  const json::string& text = value->get_string();
  std::uint64_t number = 0;
  const auto [end, problem] = std::from_chars(text.data(), text.data() + text.size(), number);
  return problem == std::errc() && end == text.data() + text.size() ? number : 0;
}

const json::object* object_in(const json::object& object, std::string_view name) {
  const json::value* value = object.if_contains(name);
  return value != nullptr ? value->if_object() : nullptr;
}

const json::array* array_in(const json::object& object, std::string_view name) {
  const json::value* value = object.if_contains(name);
  return value != nullptr ? value->if_array() : nullptr;
}

std::string text_in(const json::object& object, std::string_view name) {
  const json::value* value = object.if_contains(name);
  return value != nullptr && value->is_string() ? std::string(value->get_string()) : std::string();
}

bool is_true(const json::object& object, std::string_view name) {
  const json::value* value = object.if_contains(name);
  return value != nullptr && value->is_bool() && value->get_bool();
}

Error unexpected(const char* what) {
  return make_error(Errc::protocol_error, std::string("the answer is not etcd's: ") + what);
}

Result<json::object> parse_object(std::string_view body) {
  auto document = net::parse_json(body);
  if (document.error() == net::json_too_dense()) return make_error(Errc::too_large, document.error().message());
  if (!document) return unexpected("it is not JSON");
  if (!document->is_object()) return unexpected("it is not an object");
  return std::move(document->get_object());
}

Result<Entry> decode_entry(const json::value& value) {
  const json::object* item = value.if_object();
  if (item == nullptr) return unexpected("an entry is not an object");
  auto key = net::base64_decode(text_in(*item, "key"));
  auto text = net::base64_decode(text_in(*item, "value"));
  const Version version{number_in(*item, "mod_revision")};
  if (!key || key->empty() || !text || version == Version::absent) return unexpected("an entry is incomplete");
  return Entry{std::move(*key), std::move(*text), version};
}

std::uint64_t last_revision(const json::array& events) {
  std::uint64_t revision = 0;
  for (const json::value& event : events) {
    const json::object* pair = event.is_object() ? object_in(event.get_object(), "kv") : nullptr;
    if (pair != nullptr) revision = std::max(revision, number_in(*pair, "mod_revision"));
  }
  return revision;
}

void decode_message(std::string_view line, std::uint64_t first_revision, WatchProgress& progress) {
  const auto message = parse_object(line);
  const json::object* result = message ? object_in(*message, "result") : nullptr;
  if (result == nullptr) {
    progress.error = make_error(Errc::store_failed, one_line(line));
    return;
  }
  const json::object* header = object_in(*result, "header");
  const std::uint64_t now = header != nullptr ? number_in(*header, "revision") : 0;
  const std::uint64_t compacted = number_in(*result, "compact_revision");
  if (compacted > 0) {
    progress.revision = std::max(compacted, now);
  } else if (is_true(*result, "canceled")) {
    progress.error = make_error(Errc::access_denied, one_line(text_in(*result, "cancel_reason")));
  } else if (is_true(*result, "created")) {
    progress.is_created = true;
    // Older than what was seen: the store was restored from a backup.
    if (now + 1 < first_revision) progress.revision = now;
  } else if (const json::array* events = array_in(*result, "events")) {
    progress.revision = last_revision(*events);
  }
}

// Codes of https://grpc.github.io/grpc/core/md_doc_statuscodes.html.
enum GrpcCode : std::uint64_t { invalid_argument = 3, permission_denied = 7, exhausted = 8, unauthenticated = 16 };

// etcd has one code for many refusals; their texts are part of its API.
// Source: api/v3rpc/rpctypes/error.go in etcd's sources.
Errc errc_of_invalid_argument(std::string_view text) {
  const auto says = [text](std::string_view part) { return text.contains(part); };
  if (says("request is too large") || says("too many operations")) return Errc::too_large;
  if (says("authentication failed") || says("user name is empty")) return Errc::access_denied;
  return Errc::invalid_argument;
}

}  // namespace

std::string encode_get(std::string_view key) {
  json::array reads;
  reads.emplace_back(read(one_key(key)));
  return reading(std::move(reads));
}

std::string encode_list(std::string_view folder) {
  json::array reads;
  if (folder.empty()) {
    reads.emplace_back(read(key_range(zero_byte, zero_byte)));
  } else {
    reads.emplace_back(read(one_key(folder)));
    reads.emplace_back(read(all_below(folder)));
  }
  return reading(std::move(reads));
}

std::string encode_transaction(const Transaction& transaction) {
  json::array conditions;
  json::array writes;
  json::array doubts;
  for (const Operation& operation : transaction) {
    const std::string& key = key_of(operation);
    const std::optional<Version> expected =
        std::visit([](const auto& one) -> std::optional<Version> { return one.expected; }, operation);
    if (expected) conditions.emplace_back(condition(key, *expected));
    if (const auto* write = std::get_if<Put>(&operation)) {
      json::object put = one_key(key);
      put["value"] = net::base64_encode(write->value);
      writes.emplace_back(json::object{{"request_put", std::move(put)}});
    } else if (std::holds_alternative<Delete>(operation)) {
      writes.emplace_back(json::object{{"request_delete_range", one_key(key)}});
      if (expected) doubts.emplace_back(read(one_key(key)));
    }
  }
  return json::serialize(
      json::object{{"compare", std::move(conditions)}, {"success", std::move(writes)}, {"failure", std::move(doubts)}});
}

std::string encode_login(std::string_view user, std::string_view password) {
  return json::serialize(json::object{{"name", user}, {"password", password}});
}

// etcd checks its quota and the user's permissions for both branches before it evaluates the conditions.
// Source: applierV3Capped::Txn and checkTxnAuth in etcd's server/etcdserver.
std::string encode_write_check(std::string_view key) {
  json::array never;
  never.emplace_back(json::object{{"request_put", one_key(key)}});
  return json::serialize(json::object{{"failure", std::move(never)}});
}

std::string encode_summary(std::string_view folder) {
  json::object range = watched_range(folder);
  range["sort_target"] = "MOD";
  range["sort_order"] = "DESCEND";
  range["limit"] = "1";
  range["keys_only"] = true;
  json::array reads;
  reads.emplace_back(read(std::move(range)));
  return reading(std::move(reads));
}

std::string encode_watch(std::string_view folder, std::uint64_t first_revision) {
  json::object request = watched_range(folder);
  request["start_revision"] = std::to_string(first_revision);
  return json::serialize(json::object{{"create_request", std::move(request)}});
}

Result<TransactionAnswer> decode_transaction(const std::string& body) {
  TRY_ASSIGN(const auto document, parse_object(body));
  const json::object* header = object_in(document, "header");
  if (header == nullptr) return unexpected("it has no header");
  TransactionAnswer answer{.has_succeeded = is_true(document, "succeeded"), .revision = number_in(*header, "revision")};
  const json::array* responses = array_in(document, "responses");
  if (responses == nullptr) return answer;
  for (const json::value& response : *responses) {
    const json::object* range = response.is_object() ? object_in(response.get_object(), "response_range") : nullptr;
    const json::array* pairs = range != nullptr ? array_in(*range, "kvs") : nullptr;
    if (pairs == nullptr) continue;
    answer.count += number_in(*range, "count");
    for (const json::value& pair : *pairs) {
      TRY_ASSIGN(auto entry, decode_entry(pair));
      answer.entries.push_back(std::move(entry));
    }
  }
  return answer;
}

Result<std::string> decode_token(const std::string& body) {
  TRY_ASSIGN(const auto document, parse_object(body));
  auto token = text_in(document, "token");
  if (token.empty()) return unexpected("it has no token");
  return token;
}

WatchProgress decode_watch(std::string_view body, std::uint64_t first_revision) {
  WatchProgress progress;
  for (std::size_t end = 0; (end = body.find('\n')) != std::string_view::npos; body.remove_prefix(end + 1)) {
    if (progress.revision || progress.error) break;
    decode_message(body.substr(0, end), first_revision, progress);
  }
  return progress;
}

Refusal decode_refusal(unsigned status, const std::string& body, Effect effect) {
  const auto document = parse_object(body);
  const std::uint64_t code = document ? number_in(*document, "code") : 0;
  if (status == 404 && code == 0) {
    return {Errc::protocol_error, false,
            "there is no /v3 gateway; it takes etcd 3.4 or later, and enable-grpc-gateway, which is off in 3.4 with "
            "--config-file"};
  }
  const std::string text = code != 0 ? one_line(text_in(*document, "message")) : one_line(body);
  const auto says = [&text](std::string_view part) { return text.contains(part); };
  if (says("authentication is not enabled")) return {Errc::access_denied, false, text, true};
  if (says("database space exceeded")) {
    return {Errc::too_large, false,
            "the database is full (NOSPACE) and refuses writes; compact and defragment it, then run etcdctl alarm "
            "disarm"};
  }
  // Source: accessController::ServeHTTP in etcd's server/embed/serve.go.
  if (code == 0 && says("CommonName of client")) {
    return {Errc::access_denied, false,
            "with authentication enabled, the gateway refuses a client certificate that has a common name; use one "
            "without"};
  }
  switch (code) {
    case unauthenticated:
      return {Errc::access_denied, true, text};
    case permission_denied:
      return {Errc::access_denied, false, text};
    case exhausted:
      return {Errc::busy, false, text};
    case invalid_argument:
      return {errc_of_invalid_argument(text), says("revision of auth store is old") || says("user name is empty"),
              text};
    default:
      return {effect == Effect::write ? Errc::outcome_unknown : Errc::store_failed, false, text};
  }
}

}  // namespace kvstore::etcd
