// Adds up the parser's allocations from the text's punctuation, so that a refusal costs no memory.
#include "net/json_memory.hpp"

#include <algorithm>
#include <string>
#include <utility>
#include <vector>

namespace orchestrator::net {
namespace {

// Sizes on 64-bit machines. Source: value.hpp, object.hpp and impl/value_stack.ipp of Boost.JSON. json_test compares
// them with the parser's allocations.
constexpr std::size_t value_bytes = 24;
constexpr std::size_t member_bytes = 20;  // besides its value: the key's pointer and length, and the hash table
constexpr std::size_t block_bytes = 16;   // the header of a list, an object or a long string
constexpr std::size_t short_string = 14;  // is stored in its value; a longer one gets at least twice as much
// The values and keys of all open lists and objects wait on a stack, which grows by doubling.
constexpr std::size_t waiting_bytes = 2 * value_bytes;
// The parser gives up long before this depth.
constexpr std::size_t deepest = 1024;

// The position of the closing quote, or the text's size.
std::size_t end_of_string(std::string_view text, std::size_t opening) {
  std::size_t at = opening + 1;
  while (at < text.size() && text[at] != '"') at += text[at] == '\\' ? 2U : 1U;
  return std::min(at, text.size());
}

class JsonCategory final : public boost::system::error_category {
 public:
  [[nodiscard]] const char* name() const noexcept override { return "json memory"; }
  [[nodiscard]] std::string message(int /*value*/) const override {
    return "the JSON text has too many values; they would need more memory than 16 MiB and four times its size";
  }
};

}  // namespace

bool json_fits_in_memory(std::string_view text) {
  const std::size_t limit = json_memory_limit(text.size());
  // No byte costs more than an opening bracket.
  if (text.size() * (block_bytes + value_bytes + waiting_bytes) <= limit) return true;
  const std::size_t first = text.find_first_not_of(" \t\r\n");
  if (first == std::string_view::npos || (text[first] != '[' && text[first] != '{')) return true;
  std::size_t bytes = 0;
  std::size_t waiting = 0;
  std::size_t stack_bytes = 0;
  std::size_t string_bytes = 0;   // of the last string, if it was short enough to be free as a value
  std::vector<std::size_t> open;  // `waiting` at the beginning of each open list and object
  for (std::size_t at = first; at < text.size() && open.size() < deepest; ++at) {
    const char letter = text[at];
    if (letter == '"') {
      const std::size_t opening = std::exchange(at, end_of_string(text, at));
      const std::size_t length = at - opening - 1;
      bytes += length > short_string ? block_bytes + std::max(length, 2 * short_string) : 0;
      stack_bytes = std::max(stack_bytes, waiting * waiting_bytes + 2 * length);  // escapes are decoded there
      string_bytes = length > short_string ? 0 : length + 1;
    } else if (letter == '[' || letter == '{') {
      open.push_back(waiting++);
      bytes += block_bytes + value_bytes;
    } else if (letter == ',' || letter == ':') {
      ++waiting;
      bytes += letter == ',' ? value_bytes : member_bytes + string_bytes;
    } else if ((letter == ']' || letter == '}') && !open.empty()) {
      waiting = open.back();
      open.pop_back();
    } else {
      continue;
    }
    if (open.empty()) break;  // the parser reads one value
    stack_bytes = std::max(stack_bytes, waiting * waiting_bytes);
    if (bytes + stack_bytes > limit) return false;
  }
  return true;
}

boost::system::error_code json_too_dense() {
  static const JsonCategory category;
  return {1, category};
}

}  // namespace orchestrator::net
