// SHA-256 of bytes that come in pieces.
#pragma once

#include <openssl/evp.h>

#include <memory>
#include <string>
#include <string_view>

namespace consensus {

class Sha256 {
 public:
  Sha256() { begin(); }

  void add(std::string_view bytes);
  // Of everything added, in hexadecimal; begins anew.
  [[nodiscard]] std::string finish();

 private:
  void begin();

  std::unique_ptr<EVP_MD_CTX, decltype(&EVP_MD_CTX_free)> digest_{EVP_MD_CTX_new(), EVP_MD_CTX_free};
};

}  // namespace consensus
