// Decodes UTF-16 and encodes UTF-8.
#include <cstddef>
#include <cstdint>

#include "orchestrator/text.hpp"

namespace orchestrator {
namespace {

enum class ByteOrder { little, big };

std::optional<ByteOrder> byte_order_of(std::string_view bytes) {
  if (bytes.size() < 2 || bytes.size() % 2 != 0) return std::nullopt;
  if (bytes.starts_with("\xff\xfe")) return ByteOrder::little;
  if (bytes.starts_with("\xfe\xff")) return ByteOrder::big;
  if (bytes[0] != '\0' && bytes[1] == '\0') return ByteOrder::little;
  if (bytes[0] == '\0' && bytes[1] != '\0') return ByteOrder::big;
  return std::nullopt;
}

void append_utf8(std::string& text, std::uint32_t point) {
  const auto tail = [&](unsigned shift) { text += static_cast<char>(0x80U | ((point >> shift) & 0x3fU)); };
  if (point < 0x80) {
    text += static_cast<char>(point);
  } else if (point < 0x800) {
    text += static_cast<char>(0xc0U | (point >> 6U));
    tail(0);
  } else if (point < 0x10000) {
    text += static_cast<char>(0xe0U | (point >> 12U));
    tail(6);
    tail(0);
  } else {
    text += static_cast<char>(0xf0U | (point >> 18U));
    tail(12);
    tail(6);
    tail(0);
  }
}

}  // namespace

std::optional<std::string> utf8_from_utf16(std::string_view bytes) {
  constexpr std::uint32_t byte_order_mark = 0xfeff;
  constexpr std::uint32_t replacement = 0xfffd;
  const auto order = byte_order_of(bytes);
  if (!order) return std::nullopt;
  const auto unit = [&](std::size_t at) -> std::uint32_t {
    const std::uint32_t first = static_cast<unsigned char>(bytes[at]);
    const std::uint32_t second = static_cast<unsigned char>(bytes[at + 1]);
    return *order == ByteOrder::little ? second << 8U | first : first << 8U | second;
  };
  const auto is_high = [](std::uint32_t point) { return point >= 0xd800 && point < 0xdc00; };
  const auto is_low = [](std::uint32_t point) { return point >= 0xdc00 && point < 0xe000; };
  std::string text;
  for (std::size_t at = unit(0) == byte_order_mark ? 2 : 0; at < bytes.size(); at += 2) {
    const auto point = unit(at);
    if (is_high(point) && at + 2 < bytes.size() && is_low(unit(at + 2))) {
      append_utf8(text, 0x10000 + ((point - 0xd800) << 10U) + (unit(at + 2) - 0xdc00));
      at += 2;
    } else {
      append_utf8(text, is_high(point) || is_low(point) ? replacement : point);
    }
  }
  return text;
}

}  // namespace orchestrator
