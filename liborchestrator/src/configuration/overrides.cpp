// Reads, prints and applies overrides through the table of keys.
#include "configuration/overrides.hpp"

#include <fmt/format.h>
#include <fmt/ranges.h>

#include <algorithm>
#include <boost/json.hpp>

#include "configuration/key.hpp"
#include "net/json.hpp"

namespace orchestrator {

std::string Overrides::read(std::string_view name, const boost::json::value& value,
                            std::span<const std::string_view> allowed) {
  const auto* const key = find_key(name);
  if (key == nullptr || std::ranges::count(allowed, key->name) == 0) {
    return fmt::format("{} key {}; expected one of {}", key == nullptr ? "unknown" : "general",
                       boost::json::serialize(boost::json::string_view(name)), fmt::join(allowed, ", "));
  }
  values = values ? values : std::make_shared<Configuration>();
  keys.insert(std::ranges::lower_bound(keys, key->name, {}, &Key::name), key);
  const auto problem = key->field.assign(*values, value, key->limits);
  return problem.empty() ? "" : fmt::format("{}: {}", key->name, problem);
}

void Overrides::print(boost::json::object& entry) const {
  for (const auto* key : keys) {
    std::string text;
    key->field.print(*values, text);
    entry[key->name] = net::parse_json(text, {.allow_invalid_utf8 = true}).value();
  }
}

bool Overrides::has(std::string_view name) const {
  return std::ranges::count(keys, name, &Key::name) > 0;
}

Configuration Overrides::applied_to(const Configuration& general) const {
  auto result = general;
  result.recovery.clusters.clear();
  result.topology.servers.clear();
  if (has("ReplicationUser") || has("ReplicationCredentialsQuery")) {  // the general account is another cluster's
    result.attributes.replication_user.clear();
    result.attributes.replication_password = result.attributes.replication_credentials_query = {};
  }
  for (const auto* key : keys) key->field.copy(result, *values);
  return result;
}

bool Overrides::operator==(const Overrides& other) const {
  return keys == other.keys &&
         std::ranges::all_of(keys, [&](const Key* key) { return key->field.equal(*values, *other.values); });
}

}  // namespace orchestrator
