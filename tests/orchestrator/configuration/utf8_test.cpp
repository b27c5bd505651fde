// Where a text stops being UTF-8, wherever in a word of the processor that is.
#include <string>

#include "catch.hpp"
#include "topology/text.hpp"

namespace orchestrator {
namespace {

TEST_CASE("a byte that is no UTF-8 is found at every place of texts of every length") {
  for (std::size_t size = 0; size < 80; ++size) {
    const std::string plain(size, 'a');
    CHECK_FALSE(topology::find_invalid_utf8(plain));
    for (std::size_t at = 0; at < size; ++at) {
      std::string wrong = plain;
      wrong[at] = '\xff';
      INFO(at << " of " << size);
      CHECK(topology::find_invalid_utf8(wrong) == at);
    }
  }
}

TEST_CASE("letters of two, three and four bytes are right wherever they are, and wrong when they are cut") {
  for (const std::string letter : {"\u00e9", "\u20ac", "\U0001f40b"}) {
    for (std::size_t before = 0; before < 40; ++before) {
      const std::string text = std::string(before, 'a') + letter;
      CHECK_FALSE(topology::find_invalid_utf8(text));
      CHECK_FALSE(topology::find_invalid_utf8(text + std::string(9, 'a')));
      CHECK(topology::find_invalid_utf8(std::string_view(text).substr(0, text.size() - 1)) == before);
    }
  }
}

TEST_CASE("surrogates, forms that are longer than needed and what is behind the last letter are no UTF-8") {
  for (const std::string wrong : {"\xed\xa0\x80", "\xc0\xaf", "\xe0\x80\xaf", "\xf0\x80\x80\xaf", "\xf4\x90\x80\x80"}) {
    CHECK(topology::find_invalid_utf8("aaaaaaaaaa" + wrong) == 10);
  }
}

}  // namespace
}  // namespace orchestrator
