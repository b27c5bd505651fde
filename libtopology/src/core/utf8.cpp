// Walks the sequences of a UTF-8 text.
#include <array>
#include <boost/locale/utf.hpp>
#include <cstdint>
#include <cstring>

#include "topology/text.hpp"

namespace topology {
namespace {

constexpr std::uint64_t high_bits = 0x8080808080808080U;

bool is_ascii_word(const char* bytes) {
  std::uint64_t word = 0;
  std::memcpy(&word, bytes, sizeof(word));
  return (word & high_bits) == 0;
}

// How many bytes at the beginning are ASCII for sure, looked at by 32 and by eight at a time: nearly all texts are
// nothing else.
std::size_t ascii_beginning(std::string_view text) {
  constexpr std::size_t word_bytes = sizeof(high_bits);
  std::size_t i = 0;
  for (std::array<std::uint64_t, 4> words{}; i + sizeof(words) <= text.size(); i += sizeof(words)) {
    std::memcpy(words.data(), text.data() + i, sizeof(words));
    if (((words[0] | words[1] | words[2] | words[3]) & high_bits) != 0) break;
  }
  while (i + word_bytes <= text.size() && is_ascii_word(text.data() + i)) i += word_bytes;
  // What is left is shorter than a word: it is looked at together with what was before it.
  const bool ends_so = i + word_bytes > text.size() && text.size() >= word_bytes &&
                       is_ascii_word(text.data() + text.size() - word_bytes);
  return ends_so ? text.size() : i;
}

}  // namespace

std::optional<std::size_t> find_invalid_utf8(std::string_view text) {
  namespace utf = boost::locale::utf;
  const char* const end = text.data() + text.size();
  for (const char* next = text.data() + ascii_beginning(text); next != end;) {
    const auto offset = static_cast<std::size_t>(next - text.data());
    if (!utf::is_valid_codepoint(utf::utf_traits<char>::decode(next, end))) return offset;
  }
  return std::nullopt;
}

}  // namespace topology
