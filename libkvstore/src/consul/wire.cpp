// What Consul's HTTP API sends and receives, as values; no I/O.
#include "consul/wire.hpp"

#include <boost/json.hpp>
#include <cstdint>

#include "net/base64.hpp"
#include "net/json.hpp"
#include "net/try.hpp"
#include "net/url.hpp"

namespace kvstore::consul {
namespace {

namespace json = boost::json;

json::object encode(const Put& write) {
  json::object kv{
      {"Verb", write.expected ? "cas" : "set"}, {"Key", write.key}, {"Value", net::base64_encode(write.value)}};
  if (write.expected) kv["Index"] = static_cast<std::uint64_t>(*write.expected);
  if (write.flags != 0) kv["Flags"] = write.flags;
  return kv;
}

json::object encode(const Delete& removal) {
  json::object kv{{"Verb", removal.expected ? "delete-cas" : "delete"}, {"Key", removal.key}};
  if (removal.expected) kv["Index"] = static_cast<std::uint64_t>(*removal.expected);
  return kv;
}

json::object encode(const Check& check) {
  if (check.expected == Version::absent) return {{"Verb", "check-not-exists"}, {"Key", check.key}};
  return {{"Verb", "check-index"}, {"Key", check.key}, {"Index", static_cast<std::uint64_t>(check.expected)}};
}

Error unexpected(const char* what) {
  return make_error(Errc::protocol_error, std::string("the answer is not Consul's: ") + what);
}

Result<json::value> parse_answer(const std::string& body) {
  auto document = net::parse_json(body);
  if (document) return std::move(*document);
  if (document.error() == net::json_too_dense()) return make_error(Errc::too_large, document.error().message());
  return unexpected("it is not JSON");
}

Result<json::array> parse_array(const std::string& body) {
  TRY_ASSIGN(auto document, parse_answer(body));
  if (!document.is_array()) return unexpected("it is not a list");
  return std::move(document.get_array());
}

// 0 if there is none.
std::uint64_t number_in(const json::object& item, std::string_view name) {
  const json::value* value = item.if_contains(name);
  if (value == nullptr) return 0;
  boost::system::error_code error;
  const auto number = value->to_number<std::uint64_t>(error);
  return error ? 0 : number;
}

// An empty value comes as null.
std::optional<std::string> value_in(const json::object& item) {
  const json::value* value = item.if_contains("Value");
  if (value == nullptr || value->is_null()) return std::string();
  if (!value->is_string()) return std::nullopt;
  return net::base64_decode(value->get_string());
}

Result<Entry> decode_entry(const json::value& value) {
  const json::object* item = value.if_object();
  if (item == nullptr) return unexpected("an entry is not an object");
  const json::value* key = item->if_contains("Key");
  if (key == nullptr || !key->is_string()) return unexpected("an entry has no key");
  const Version version{number_in(*item, "ModifyIndex")};
  if (version == Version::absent) return unexpected("an entry has no ModifyIndex");
  auto text = value_in(*item);
  if (!text) return unexpected("a value is not base64");
  return Entry{std::string(key->get_string()), std::move(*text), version, number_in(*item, "Flags")};
}

// The "What" of one refused operation; empty if it has none.
std::string refusal_text(const json::value& item) {
  const json::object* object = item.if_object();
  const json::value* what = object != nullptr ? object->if_contains("What") : nullptr;
  return what != nullptr && what->is_string() ? std::string(what->get_string()) : std::string();
}

}  // namespace

std::string make_target(std::string_view path, const Query& query) {
  std::string target;
  target += net::percent_encode(path, "/");
  char separator = '?';
  for (const auto& [name, value] : query) {
    target += separator;
    target += name;
    separator = '&';
    if (!value) continue;
    target += '=';
    target += net::percent_encode(*value, "");
  }
  return target;
}

std::string encode_transaction(const Transaction& transaction) {
  json::array operations;
  for (const Operation& operation : transaction) {
    json::object kv = std::visit([](const auto& one) { return encode(one); }, operation);
    operations.emplace_back(json::object{{"KV", std::move(kv)}});
  }
  return json::serialize(operations);
}

std::string encode_reading(Reading reading, std::string_view key) {
  json::object kv{{"Verb", reading == Reading::tree ? "get-tree" : "get"}, {"Key", key}};
  json::array operations;
  operations.emplace_back(json::object{{"KV", std::move(kv)}});
  return json::serialize(operations);
}

Result<std::vector<Entry>> decode_entries(const std::string& body) {
  TRY_ASSIGN(auto items, parse_array(body));
  std::vector<Entry> entries;
  for (const json::value& item : items) {
    TRY_ASSIGN(auto entry, decode_entry(item));
    entries.push_back(std::move(entry));
  }
  return entries;
}

Result<std::vector<Entry>> decode_results(const std::string& body) {
  TRY_ASSIGN(const auto document, parse_answer(body));
  const json::object* object = document.if_object();
  const json::value* results = object != nullptr ? object->if_contains("Results") : nullptr;
  if (results == nullptr || !(results->is_array() || results->is_null())) return unexpected("it has no results");
  std::vector<Entry> entries;
  if (results->is_null()) return entries;
  for (const json::value& item : results->get_array()) {
    const json::value* kv = item.is_object() ? item.get_object().if_contains("KV") : nullptr;
    if (kv == nullptr) return unexpected("a result is not an entry");
    TRY_ASSIGN(auto entry, decode_entry(*kv));
    entries.push_back(std::move(entry));
  }
  return entries;
}

Result<std::vector<std::string>> decode_datacenters(const std::string& body) {
  TRY_ASSIGN(auto items, parse_array(body));
  std::vector<std::string> names;
  for (const json::value& item : items) {
    if (!item.is_string()) return unexpected("a datacenter is not a name");
    names.emplace_back(item.get_string());
  }
  return names;
}

bool is_committed(const std::string& body) {
  const json::value document = net::parse_json_or_null(body);
  const json::object* object = document.if_object();
  if (object == nullptr || !object->contains("Results")) return false;
  const json::value* errors = object->if_contains("Errors");
  return errors == nullptr || errors->is_null();
}

Refusal decode_refusal(const std::string& body) {
  const json::value document = net::parse_json_or_null(body);
  const json::object* object = document.if_object();
  const json::value* errors = object != nullptr ? object->if_contains("Errors") : nullptr;
  if (errors == nullptr || !errors->is_array() || errors->get_array().empty()) return {Errc::conflict, one_line(body)};
  Refusal refusal;
  for (const json::value& item : errors->get_array()) {
    const std::string text = refusal_text(item);
    if (refusal.text.empty()) refusal.text = one_line(text);
    // Consul answers 409 to a stale index and to a missing permission alike; only the text tells them apart.
    if (text.contains("Permission denied")) refusal = {Errc::access_denied, one_line(text)};
  }
  return refusal;
}

Errc errc_of_status(unsigned status, Effect effect) {
  const bool is_write = effect == Effect::write;
  if (status >= 500) return is_write ? Errc::outcome_unknown : Errc::store_failed;
  if (status < 300) return is_write ? Errc::outcome_unknown : Errc::protocol_error;
  switch (status) {
    case 400:
      return Errc::invalid_argument;
    case 401:
    case 403:
      return Errc::access_denied;
    case 409:
      return Errc::conflict;
    case 413:
      return Errc::too_large;
    case 429:
      return Errc::busy;
    default:
      return Errc::protocol_error;
  }
}

}  // namespace kvstore::consul
