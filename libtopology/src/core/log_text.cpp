// Escapes what is not printable.
#include "topology/text.hpp"

namespace topology {
namespace {

std::string escaped(char c) {
  if (c == '\n') return "\\n";
  if (c == '\t') return "\\t";
  if (c == '\r') return "\\r";
  constexpr std::string_view digits = "0123456789abcdef";
  const auto byte = static_cast<unsigned char>(c);
  return {'\\', 'x', digits[byte / 16], digits[byte % 16]};
}

// U+0080 to U+009F are the two bytes c2 80 to c2 9f; terminals take some for commands.
bool is_c1_control(std::string_view text, std::size_t at) {
  return text[at] == '\xc2' && at + 1 < text.size() && static_cast<unsigned char>(text[at + 1]) < 0xa0;
}

}  // namespace

std::string log_text(std::string_view text) {
  std::string line;
  while (!text.empty()) {
    const auto valid = find_invalid_utf8(text).value_or(text.size());
    for (std::size_t at = 0; at < valid; ++at) {
      const auto c = static_cast<unsigned char>(text[at]);
      if (is_c1_control(text, at)) {
        line += escaped(text[at]) + escaped(text[at + 1]);
        ++at;
      } else if (c < ' ' || c == 0x7f) {
        line += escaped(text[at]);
      } else {
        line += text[at];
      }
    }
    if (valid < text.size()) line += escaped(text[valid]);
    text.remove_prefix(std::min(valid + 1, text.size()));
  }
  return line;
}

}  // namespace topology
