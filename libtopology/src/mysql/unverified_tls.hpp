// Keeps Connector/C from parsing the system's authorities for a connection that verifies nothing.
#pragma once

#include <openssl/ssl.h>

#include <array>
#include <string>

namespace topology::mysql {

// Connector/C makes an OpenSSL context for each connection. Given no authority, it loads the system's whole bundle into
// it, which takes far longer than the login (ma_tls_set_certs() in its openssl.c). Given a directory, it loads nothing,
// but verifies the chain. So such a connection gets a directory, and its context a callback that accepts every chain.
//
// The library hides its context, but OpenSSL announces each new one: see CRYPTO_get_ex_new_index(3). Only contexts that
// this thread makes during the life of an active object are changed.
class UnverifiedTls {
 public:
  // Active unless the key is null. It gets the SHA-256 digest of the server's public key, and outlives the handshake.
  explicit UnverifiedTls(std::string* key) noexcept {
    [[maybe_unused]] static const int registered =
        SSL_CTX_get_ex_new_index(0, nullptr, on_new_context, nullptr, nullptr);
    key_ = key;
  }
  UnverifiedTls(const UnverifiedTls&) = delete;
  UnverifiedTls& operator=(const UnverifiedTls&) = delete;
  ~UnverifiedTls() { key_ = nullptr; }

 private:
  static void on_new_context(void* context, void*, CRYPTO_EX_DATA*, int, long, void*) {
    if (key_ != nullptr) {
      SSL_CTX_set_cert_verify_callback(static_cast<SSL_CTX*>(context), accept, key_);
    }
  }

  static int accept(X509_STORE_CTX* chain, void* key) {
    std::array<unsigned char, EVP_MAX_MD_SIZE> digest{};
    unsigned size = 0;
    X509_pubkey_digest(X509_STORE_CTX_get0_cert(chain), EVP_sha256(), digest.data(), &size);
    static_cast<std::string*>(key)->assign(digest.begin(), digest.begin() + size);
    return 1;
  }

  static inline thread_local std::string* key_ = nullptr;
};

}  // namespace topology::mysql
