// The rows in which the state stores PublishedKeys.
#include <fmt/format.h>

#include <boost/json.hpp>
#include <exception>
#include <string_view>
#include <utility>

#include "leader/published_keys.hpp"
#include "net/json.hpp"

namespace orchestrator {
namespace {

namespace json = boost::json;

constexpr std::string_view key_row = "published-key/";
constexpr std::string_view datacenter_row = "published-datacenter/";

// An alias may be longer than the name of a row, so the name has its FNV-1a hash.
std::string row_name(const std::string& alias) {
  std::uint64_t hash = 0xcbf29ce484222325;
  for (const char letter : alias) {
    hash = (hash ^ static_cast<unsigned char>(letter)) * 0x100000001b3;
  }
  return fmt::format("{}{:016x}", key_row, hash);
}

std::string text_at(const json::value& object, std::string_view name) {
  return json::value_to<std::string>(object.at(name));
}

}  // namespace

PublishedKeys::Rows PublishedKeys::rows() const {
  Rows rows;
  for (const auto& [alias, entry] : entries_) {
    json::array places;
    for (const auto& place : entry.places) {
      places.emplace_back(json::object{{"store", place.store}, {"prefix", place.prefix}});
    }
    rows[row_name(alias)] = json::serialize(json::object{{"alias", alias},
                                                         {"cluster", entry.cluster},
                                                         {"hostname", entry.master.hostname},
                                                         {"port", entry.master.port},
                                                         {"server_uuid", entry.server_uuid},
                                                         {"places", std::move(places)}});
  }
  for (const auto& [name, state] : datacenters_) {
    rows[std::string(datacenter_row) + name] = state == Datacenter::retired ? "retired" : "in use";
  }
  return rows;
}

bool PublishedKeys::load(const std::string& name, const std::string& value) {
  if (name.starts_with(datacenter_row)) {
    datacenters_[name.substr(datacenter_row.size())] = value == "retired" ? Datacenter::retired : Datacenter::in_use;
    return true;
  }
  try {
    const auto row = net::parse_json(value).value();
    Entry entry{text_at(row, "cluster"),
                {text_at(row, "hostname"), json::value_to<std::uint16_t>(row.at("port"))},
                text_at(row, "server_uuid"),
                {}};
    for (const auto& place : row.at("places").as_array()) {
      entry.places.insert({text_at(place, "store"), text_at(place, "prefix")});
    }
    const auto alias = text_at(row, "alias");
    return name == row_name(alias) && !entry.places.empty() && entries_.emplace(alias, std::move(entry)).second;
  } catch (const std::exception&) {
    return false;
  }
}

}  // namespace orchestrator
