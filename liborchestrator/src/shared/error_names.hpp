// The names of libtopology's error codes in the API: those of the enumerators, such as "access_denied".
#pragma once

#include <boost/describe/enum.hpp>
#include <boost/describe/enum_from_string.hpp>
#include <boost/describe/enum_to_string.hpp>
#include <string>

#include "topology/error.hpp"

namespace topology {
BOOST_DESCRIBE_ENUM(Errc, invalid_argument, parse_error, name_resolution, connection_failed, connection_lost, timeout,
                    access_denied, tls_failed, query_failed, unsupported, canceled, wrong_server, busy, unsafe)
}  // namespace topology

namespace orchestrator {

// "" for no error. An error of a store or a hook has another category, and counts as Errc::query_failed.
[[nodiscard]] inline std::string error_name(std::error_code code) {
  if (!code) return "";
  const bool is_known = code.category() == topology::error_category();
  return boost::describe::enum_to_string(static_cast<topology::Errc>(is_known ? code.value() : 0), "query_failed");
}

// So does a name that only a later release knows.
[[nodiscard]] inline std::error_code error_named(const std::string& name) {
  auto code = topology::Errc::query_failed;
  boost::describe::enum_from_string(name.c_str(), code);
  return name.empty() ? std::error_code() : make_error_code(code);
}

}  // namespace orchestrator
