// What legacy clients write for numbers is read leniently where a list is asked for, strictly where a row is.
#include "api/request_values.hpp"

#include <algorithm>
#include <cctype>

#include "orchestrator/detail/text.hpp"

namespace orchestrator::api {
namespace {

std::string plain_name(std::string_view name) {
  std::string plain;
  for (const char letter : name) {
    if (letter != '-' && letter != '_') {
      plain += static_cast<char>(std::tolower(static_cast<unsigned char>(letter)));
    }
  }
  return plain;
}

}  // namespace

const std::string& query_value(const http::RequestContext& context, std::string_view name) {
  static const std::string none;
  const auto given = context.request.query.find(name);
  return given == context.request.query.end() ? none : given->second;
}

bool is_same_flag(std::string_view given, std::string_view flag) {
  return plain_name(given) == plain_name(flag);
}

topology::Result<bool> is_set(const http::Query& query, std::string_view name) {
  std::optional<bool> found;
  for (const auto& [given, value] : query) {
    if (!is_same_flag(given, name)) {
      continue;
    }
    const bool is_on = value == "true" || value == "1";
    if (!is_on && value != "false" && value != "0") {
      return topology::make_error(topology::Errc::parse_error,
                                  std::string(name) + " must be true or false, not '" + value + "'; nothing was done");
    }
    if (found.value_or(is_on) != is_on) {
      return topology::make_error(topology::Errc::parse_error,
                                  std::string(name) + " is both true and false; nothing was done");
    }
    found = is_on;
  }
  return found.value_or(false);
}

std::string unknown_parameter(const http::Query& query, std::span<const std::string_view> flags,
                              std::span<const std::string_view> texts) {
  for (const auto& parameter : query) {
    const auto& name = parameter.first;
    const auto is_meant = [&name](std::string_view flag) { return is_same_flag(name, flag); };
    if (name.empty() || name == "_" || std::ranges::count(texts, name) > 0 || std::ranges::any_of(flags, is_meant)) {
      continue;
    }
    std::string known;
    for (const auto list : {flags, texts}) {
      for (const auto each : list) known += (known.empty() ? "" : ", ") + std::string(each);
    }
    return "unknown parameter '" + name + "'; this route takes " + (known.empty() ? "none" : known) +
           "; nothing was done";
  }
  return {};
}

std::string misspelled_flag(const http::Query& query, std::string_view flag) {
  constexpr std::size_t most_typing_errors = 2;
  for (const auto& parameter : query) {
    const auto given = plain_name(parameter.first);
    const auto distance = edit_distance(given, plain_name(flag));
    const bool is_abbreviated = given.size() > most_typing_errors && plain_name(flag).starts_with(given);
    if (distance > 0 && (distance <= most_typing_errors || is_abbreviated)) {
      return "unknown parameter '" + parameter.first + "'; did you mean " + std::string(flag) + "? Nothing was done";
    }
  }
  return {};
}

std::optional<std::uint64_t> id_of(std::string_view text) {
  const auto number = parse_number<std::uint64_t>(text);
  return number == 0 ? std::nullopt : number;
}

state::Page page_of(const http::RequestContext& context) {
  constexpr std::uint64_t size = 20;
  constexpr std::uint64_t last = 1'000'000'000;
  const std::string_view text = context.parameters["page"];
  const bool is_number = !text.empty() && text.find_first_not_of("0123456789") == std::string_view::npos;
  const auto page = is_number ? std::min(parse_number<std::uint64_t>(text).value_or(last), last) : 0;
  return {.skipped = page * size, .size = size};
}

}  // namespace orchestrator::api
