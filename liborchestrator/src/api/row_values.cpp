// Finds an applier's errors by the words that the server puts around them.
#include "api/row_values.hpp"

#include <algorithm>
#include <array>
#include <string>
#include <string_view>
#include <utility>

namespace orchestrator::api {
namespace {

// MySQL and MariaDB do not translate these words: see slave_rows_error_report() and
// Query_log_event::do_apply_event() in their log_event sources.
constexpr auto introductions = std::to_array<std::string_view>({" event on table ", "Error '", "Query: '", "Query:'"});

// Keeps the closing quote of a text that is quoted within its string, as LastSQLError is.
std::size_t end_of_string(std::string_view json, std::size_t at) {
  std::size_t last_escape = at;
  for (; at < json.size() && json[at] != '"'; ++at) {
    if (json[at] == '\\') last_escape = at++;
  }
  return json.substr(last_escape).starts_with(R"(\"")") ? last_escape : std::min(at, json.size());
}

}  // namespace

void hide_row_values(http::Response& response) {
  const bool is_json = response.content_type.contains("json");
  if (!is_json && !response.content_type.starts_with("text/plain")) return;
  for (const auto words : introductions) {
    const std::string_view body = response.body;
    std::string kept;
    std::size_t end = 0;
    for (auto at = body.find(words); at != std::string_view::npos; at = body.find(words, end)) {
      const auto from = std::exchange(end, is_json ? end_of_string(body, at) : body.size());
      // The table's name, which ends with a semicolon, stays.
      const auto secret = words.ends_with('\'') ? at + words.size() - 1 : std::min(body.find(';', at), end);
      kept.append(body.substr(from, secret - from)).append(" (only operators see the rest)");
    }
    if (end > 0) response.body = kept.append(body.substr(end));
  }
}

}  // namespace orchestrator::api
