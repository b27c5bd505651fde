// Turns the bytes of a text file into text.
#include <boost/locale/encoding_utf.hpp>
#include <cstddef>

#include "orchestrator/detail/text.hpp"

namespace orchestrator {
namespace {

topology::Error unreadable(std::string reason) {
  return topology::make_error(topology::Errc::parse_error, std::move(reason));
}

topology::Result<std::string> decode_utf16(std::string_view bytes, bool is_big_endian) {
  std::u16string units;
  for (std::size_t at = 0; at + 1 < bytes.size(); at += 2) {
    const unsigned first = static_cast<unsigned char>(bytes[at]);
    const unsigned second = static_cast<unsigned char>(bytes[at + 1]);
    units += static_cast<char16_t>(is_big_endian ? first << 8U | second : second << 8U | first);
  }
  if (bytes.size() % 2 != 0) return unreadable("the file ends in the middle of a UTF-16 character");
  try {
    return boost::locale::conv::utf_to_utf<char>(units, boost::locale::conv::stop);
  } catch (const boost::locale::conv::conversion_error&) {
    return unreadable("the file has the byte order mark of UTF-16, but is not valid UTF-16");
  }
}

}  // namespace

topology::Result<std::string> decode_text(std::string_view bytes) {
  if (bytes.starts_with("\xff\xfe") || bytes.starts_with("\xfe\xff")) {
    return decode_utf16(bytes.substr(2), bytes.front() == '\xfe');
  }
  if (bytes.substr(0, 2).find('\0') != std::string_view::npos) {
    return unreadable("the file begins with a NUL byte, like UTF-16 without a byte order mark; save it as UTF-8");
  }
  return std::string(bytes.substr(bytes.starts_with("\xef\xbb\xbf") ? 3 : 0));
}

}  // namespace orchestrator
