// The keys that an entry of a list sets for the clusters or servers that it matches.
#pragma once

#include <boost/json/fwd.hpp>
#include <memory>
#include <span>
#include <string>
#include <string_view>
#include <vector>

namespace orchestrator {

struct Configuration;
struct Key;

struct Overrides {
  std::vector<const Key*> keys;
  std::shared_ptr<Configuration> values;  // null without keys; not changed after it has been loaded

  // Returns "" or what is wrong. A misspelled key must not go unnoticed, so any other than the allowed ones is an
  // error.
  [[nodiscard]] std::string read(std::string_view name, const boost::json::value& value,
                                 std::span<const std::string_view> allowed);
  // Secrets are redacted.
  void print(boost::json::object& entry) const;
  [[nodiscard]] bool has(std::string_view name) const;
  // The result has no entries of its own.
  [[nodiscard]] Configuration applied_to(const Configuration& general) const;

  bool operator==(const Overrides& other) const;
};

}  // namespace orchestrator
