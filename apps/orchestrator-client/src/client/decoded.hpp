// Reads a result of Control from the answer of a legacy route, which has the same objects.
#pragma once

#include <boost/json/serialize.hpp>

#include "client/json_access.hpp"
#include "orchestrator/client.hpp"

namespace orchestrator::client {

template <class T>
T decoded(const boost::json::value& from) {
  auto result = parse_result<T>(boost::json::serialize(from));
  if (!result) stop_at_shape(result.error().message);
  return *std::move(result);
}

template <class T>
std::vector<T> decoded_list(const boost::json::value& from) {
  return decoded<std::vector<T>>(from);
}

}  // namespace orchestrator::client
