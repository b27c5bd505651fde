// Parses JSON within a limit on memory.
#pragma once

#include <boost/json/parse.hpp>
#include <boost/system/result.hpp>
#include <string_view>
#include <utility>

#include "net/json_memory.hpp"

namespace orchestrator::net {

// The only call of the parser in the libraries. Errors: those of Boost.JSON, and json_too_dense().
[[nodiscard]] inline boost::system::result<boost::json::value> parse_json(
    std::string_view text, const boost::json::parse_options& options = {}) {
  if (!json_fits_in_memory(text)) return json_too_dense();
  boost::system::error_code code;
  auto value = boost::json::parse(text, code, {}, options);
  if (code) return code;
  return value;
}

// Null after any error.
[[nodiscard]] inline boost::json::value parse_json_or_null(std::string_view text,
                                                           const boost::json::parse_options& options = {}) {
  auto value = parse_json(text, options);
  return value ? std::move(*value) : boost::json::value();
}

}  // namespace orchestrator::net
