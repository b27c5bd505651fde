// Reads numbers, pages and query values of a request.
#pragma once

#include <cstdint>
#include <optional>
#include <span>
#include <string>
#include <string_view>

#include "http/router.hpp"
#include "state/queries.hpp"
#include "topology/error.hpp"

namespace orchestrator::api {

// Empty when the query has none of that name. Valid as long as the context.
[[nodiscard]] const std::string& query_value(const http::RequestContext& context, std::string_view name);

// Case, hyphens and underscores do not count.
[[nodiscard]] bool is_same_flag(std::string_view given, std::string_view flag);

// Whether a switch is on: "true" or "1"; off when it is not there. "dry-run", "dry_run" and "dryRun" are one name here:
// a slip must not turn a dry run into a recovery. Errors: Errc::parse_error for any other value.
[[nodiscard]] topology::Result<bool> is_set(const http::Query& query, std::string_view name);

// A whole number above 0.
[[nodiscard]] std::optional<std::uint64_t> id_of(std::string_view text);

// :page, of 20 entries each. Pages count from 0; a text that is no number is the first.
[[nodiscard]] state::Page page_of(const http::RequestContext& context);

// An error for the first parameter that is neither a flag, in any spelling that is_set() takes, nor a text; "" if there
// is none. "_", which clients add to bypass caches, is ignored.
[[nodiscard]] std::string unknown_parameter(const http::Query& query, std::span<const std::string_view> flags,
                                            std::span<const std::string_view> texts);

// For routes that must go on ignoring unknown parameters: an error for one that resembles the flag, or "".
[[nodiscard]] std::string misspelled_flag(const http::Query& query, std::string_view flag);

}  // namespace orchestrator::api
