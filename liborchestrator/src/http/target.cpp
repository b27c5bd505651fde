// Reads the target of a request line.
#include "http/target.hpp"

#include <algorithm>
#include <utility>

#include "net/url.hpp"
#include "orchestrator/detail/text.hpp"
#include "topology/detail/ascii.hpp"

namespace orchestrator::http {
namespace {

std::optional<std::string> form_decoded(std::string_view text) {
  std::string blanks(text);
  std::replace(blanks.begin(), blanks.end(), '+', ' ');
  return net::percent_decode(blanks);
}

Query parse_query(std::string_view text) {
  Query query;
  for (const auto pair : split(text, '&')) {
    const auto equals = pair.find('=');
    auto name = form_decoded(pair.substr(0, equals));
    auto value = form_decoded(equals == std::string_view::npos ? std::string_view() : pair.substr(equals + 1));
    if (!pair.empty() && name && value) {
      query.emplace(std::move(*name), std::move(*value));
    }
  }
  return query;
}

// The part of an absolute form that begins with the path.
std::string_view without_authority(std::string_view text) {
  for (const std::string_view scheme : {"http://", "https://"}) {
    if (text.size() > scheme.size() && topology::equal_without_case(text.substr(0, scheme.size()), scheme)) {
      const auto path = text.find_first_of("/?", scheme.size());
      return path == std::string_view::npos ? std::string_view("/") : text.substr(path);
    }
  }
  return text;
}

}  // namespace

std::optional<Target> parse_target(std::string_view text) {
  text = without_authority(text);
  text = text.substr(0, text.find('#'));
  const auto question = text.find('?');
  const auto path = text.substr(0, question);
  if (!path.starts_with('/') || !net::percent_decode(path)) {
    return std::nullopt;
  }
  Target target;
  target.text = text;
  target.path = path;
  if (question != std::string_view::npos) {
    target.query = parse_query(text.substr(question + 1));
  }
  return target;
}

}  // namespace orchestrator::http
