// The rules for keys and transactions that hold in every store.
#include "kvstore/transaction.hpp"

#include <boost/locale/utf.hpp>
#include <unordered_set>

#include "net/try.hpp"

namespace kvstore {
namespace {

constexpr std::size_t max_key_bytes = 512;

bool is_printable_utf8(std::string_view text) {
  namespace utf = boost::locale::utf;
  const char* const end = text.data() + text.size();
  for (const char* next = text.data(); next != end;) {
    const auto point = utf::utf_traits<char>::decode(next, end);
    if (!utf::is_valid_codepoint(point) || point < 0x20 || (point >= 0x7F && point < 0xA0)) return false;
  }
  return true;
}

const char* key_problem(std::string_view key) {
  if (key.empty()) return "a key must not be empty";
  if (key.size() > max_key_bytes) return "a key has at most 512 bytes";
  if (!is_printable_utf8(key)) return "a key must be UTF-8 without control characters";
  if (key.front() == '/') return "a key must not begin with '/'";
  for (std::size_t begin = 0; begin <= key.size();) {
    const std::size_t end = std::min(key.find('/', begin), key.size());
    const std::string_view part = key.substr(begin, end - begin);
    if (part.empty()) return "a key must not have an empty part";
    if (part == "." || part == "..") return "a key must not have a part '.' or '..'";
    begin = end + 1;
  }
  return nullptr;
}

// A key for an error message: whatever it holds, the message stays one readable line.
std::string shown(std::string_view key) {
  constexpr std::size_t max_shown = 100;
  std::string text = "key '";
  for (const char c : key.substr(0, max_shown)) {
    const auto byte = static_cast<unsigned char>(c);
    text += byte < 0x20 || byte == 0x7F ? '?' : c;
  }
  return text + (key.size() > max_shown ? "…'" : "'");
}

}  // namespace

const std::string& key_of(const Operation& operation) noexcept {
  return std::visit([](const auto& one) -> const std::string& { return one.key; }, operation);
}

Result<void> check_key(std::string_view key) {
  if (const char* problem = key_problem(key)) {
    return make_error(Errc::invalid_argument, shown(key) + ": " + problem);
  }
  return {};
}

Result<void> check_operation(const Operation& operation) {
  const auto* removal = std::get_if<Delete>(&operation);
  if (removal != nullptr && removal->expected == Version::absent) {
    return make_error(Errc::invalid_argument, shown(removal->key) + ": a delete cannot expect the key to be absent");
  }
  return check_key(key_of(operation));
}

Result<void> check_transaction(const Transaction& transaction, std::size_t max_operations) {
  if (transaction.empty()) return make_error(Errc::invalid_argument, "a transaction must not be empty");
  if (transaction.size() > max_operations) {
    return make_error(Errc::too_large, "transaction of " + std::to_string(transaction.size()) +
                                           " operations; this store takes " + std::to_string(max_operations));
  }
  std::unordered_set<std::string_view> seen;
  for (const Operation& operation : transaction) {
    TRY(check_operation(operation));
    if (!seen.insert(key_of(operation)).second) {
      return make_error(Errc::invalid_argument, shown(key_of(operation)) + ": twice in one transaction");
    }
  }
  return {};
}

}  // namespace kvstore
