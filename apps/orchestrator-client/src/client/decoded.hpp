// Reads a result of Control from the answer of a legacy route, which has the same objects.
#pragma once

#include "client/json_access.hpp"
#include "client/results.hpp"

namespace orchestrator::client {

template <class T>
T decoded(const boost::json::value& from) try {
  T result;
  decode(from, result);
  return result;
} catch (const std::exception&) {
  stop_at_shape("a member is missing or of another type");
}

template <class T>
std::vector<T> decoded_list(const boost::json::value& from) {
  return decoded<std::vector<T>>(from);
}

}  // namespace orchestrator::client
