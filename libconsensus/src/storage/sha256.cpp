// SHA-256 by OpenSSL.
#include "storage/sha256.hpp"

#include <array>
#include <stdexcept>

namespace consensus {

void Sha256::begin() {
  if (digest_ == nullptr || EVP_DigestInit_ex(digest_.get(), EVP_sha256(), nullptr) != 1) {
    throw std::runtime_error("OpenSSL has no SHA-256");
  }
}

void Sha256::add(std::string_view bytes) {
  EVP_DigestUpdate(digest_.get(), bytes.data(), bytes.size());
}

std::string Sha256::finish() {
  std::array<unsigned char, EVP_MAX_MD_SIZE> raw{};
  unsigned size = 0;
  EVP_DigestFinal_ex(digest_.get(), raw.data(), &size);
  begin();
  constexpr std::string_view digits = "0123456789abcdef";
  std::string text;
  for (unsigned i = 0; i < size; ++i) {
    text.push_back(digits[raw[i] >> 4U]);
    text.push_back(digits[raw[i] & 0xfU]);
  }
  return text;
}

}  // namespace consensus
