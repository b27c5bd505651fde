// Reads the server's JSON, or stops at the first thing that is not as expected.
#pragma once

#include <boost/json/array.hpp>
#include <boost/json/value.hpp>
#include <optional>
#include <string>
#include <string_view>

#include "client/failure.hpp"
#include "topology/instance_key.hpp"

namespace orchestrator::client {

// Thrown by the functions below and caught in render() and run(), which return the failure.
struct Stop {
  Failure failure;
};

[[noreturn]] void stop_at_shape(const std::string& what);

template <class T>
T value_or_stop(Result<T> result) {
  if (!result) throw Stop{result.error()};
  return *std::move(result);
}

// null is an empty list.
const boost::json::array& list_of(const boost::json::value& value);
const boost::json::value& member(const boost::json::value& value, std::string_view name);
// Null when there is no such member, or the value is not an object.
const boost::json::value& member_or_null(const boost::json::value& value, std::string_view name);
// Control characters become \n, \t, \r or \xHH, so that users' text cannot forge a line or steer a terminal.
std::string escaped(std::string_view text);
// The same, except for line feeds.
std::string escaped_block(std::string_view text);
// A text as it is, anything else as JSON.
std::string raw_text_of(const boost::json::value& value);
// The same, escaped.
std::string text_of(const boost::json::value& value);
std::string text_member(const boost::json::value& value, std::string_view name);
// Of members that earlier releases lack. The text is not escaped.
std::string text_if_any(const boost::json::value& value, std::string_view name);
std::optional<topology::InstanceKey> key_if_any(const boost::json::value& value, std::string_view name);
// host:port of an InstanceKey.
std::string key_text(const boost::json::value& key);
std::string key_text(const topology::InstanceKey& key);

// The lines, or a Stop that prints them and exits with 1.
std::string lines_or_stop(std::string lines, bool is_success);

}  // namespace orchestrator::client
