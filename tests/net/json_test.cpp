// The limit on the memory of parsed JSON.
#include "net/json.hpp"

#include <algorithm>
#include <boost/json/parser.hpp>
#include <string>

#include "catch.hpp"

namespace {

namespace json = boost::json;

class CountedMemory final : public json::memory_resource {
 public:
  std::size_t peak = 0;

 private:
  void* do_allocate(std::size_t bytes, std::size_t /*alignment*/) override {
    peak = std::max(peak, used_ += bytes);
    return ::operator new(bytes);
  }
  void do_deallocate(void* block, std::size_t bytes, std::size_t /*alignment*/) override {
    used_ -= bytes;
    ::operator delete(block);
  }
  [[nodiscard]] bool do_is_equal(const json::memory_resource& other) const noexcept override { return this == &other; }

  std::size_t used_ = 0;
};

std::size_t memory_of_parser(const std::string& text) {
  CountedMemory memory;
  json::parser parser(&memory);
  parser.reset(&memory);
  parser.write(text);
  return memory.peak;
}

// A list, or an object if the item is a member.
std::string repeated(const std::string& item, std::size_t bytes) {
  const bool is_member = item.starts_with(R"("k":)");
  std::string items = item + ",";
  const std::size_t size = bytes / items.size() * items.size();
  while (items.size() < size) items += items.substr(0, size - items.size());
  return (is_member ? "{" : "[") + items + item + (is_member ? "}" : "]");
}

}  // namespace

TEST_CASE("The longest JSON text of small values that is accepted stays within the limit") {
  const std::string item = GENERATE("0", "{}", "[0]", R"("\"")", R"({"a":0})", R"("k":0)", R"("fifteen letters")");
  CAPTURE(item);
  std::size_t accepted = 0;
  for (std::size_t step = 1U << 22U; step >= 1U << 17U; step /= 2) {
    if (net::json_fits_in_memory(repeated(item, accepted + step))) accepted += step;
  }
  const auto text = repeated(item, accepted);
  const auto memory = memory_of_parser(text);
  CHECK(memory <= net::json_memory_limit(text.size()));
  CHECK(memory > net::json_memory_limit(text.size()) / 3);
  CHECK(net::parse_json(repeated(item, accepted + (1U << 18U))).error() == net::json_too_dense());
}

TEST_CASE("The longest answers of stores are accepted") {
  const std::string item = GENERATE(
      R"({"LockIndex":0,"Key":"mysql/master/c1/port","Flags":0,"Value":"MzMwNg==","CreateIndex":7,"ModifyIndex":7})",
      R"({"key":"bXlzcWwvbWFzdGVyL2Mx","create_revision":"5","mod_revision":"5","version":"1","value":"MzMwNg=="})");
  CAPTURE(item);
  CHECK(net::json_fits_in_memory(repeated(item, 64U << 20U)));
}

TEST_CASE("Punctuation in a string needs no memory") {
  CHECK(net::parse_json(R"(["\")" + repeated("0", 1U << 20U) + R"("])").has_value());
}

TEST_CASE("A text that is not JSON gets the parser's error") {
  CHECK(net::parse_json(std::string(1U << 20U, '[')).error() == json::error::too_deep);
  CHECK(net::parse_json("text " + repeated("0", 1U << 20U)).error() == json::error::syntax);
  CHECK(net::parse_json_or_null("[1").is_null());
}
