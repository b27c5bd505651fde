// Requests and responses as plain values.
#include "http/message.hpp"

#include <boost/throw_exception.hpp>
#include <utility>

#include "http/error.hpp"
#include "orchestrator/detail/text.hpp"
#include "topology/detail/ascii.hpp"

namespace orchestrator::http {

void Headers::add(std::string name, std::string value) {
  fields_.push_back({without_control_characters(std::move(name)), without_control_characters(std::move(value))});
}

std::optional<std::string_view> Headers::find(std::string_view name) const noexcept {
  for (const auto& field : fields_) {
    if (topology::equal_without_case(field.name, name)) {
      return field.value;
    }
  }
  return std::nullopt;
}

std::vector<std::string_view> Headers::find_all(std::string_view name) const {
  std::vector<std::string_view> values;
  for (const auto& field : fields_) {
    if (topology::equal_without_case(field.name, name)) {
      values.push_back(field.value);
    }
  }
  return values;
}

Response text_response(unsigned status, std::string_view text) {
  Response response;
  response.status = status;
  response.body = text;
  response.body += '\n';
  response.headers.add("X-Content-Type-Options", "nosniff");
  return response;
}

void throw_exception_from_error(const Error& error, const boost::source_location& where) {
  boost::throw_exception(std::system_error(error.code, error.context), where);
}

std::string_view trimmed(std::string_view text) {
  return without_blanks_around(text, " \t");
}

}  // namespace orchestrator::http
