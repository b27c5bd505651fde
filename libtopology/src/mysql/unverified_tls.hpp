// Keeps Connector/C from parsing the system's authorities for a connection that verifies nothing.
#pragma once

#include <openssl/ssl.h>

namespace topology::mysql {

// Connector/C makes an OpenSSL context for each connection. Given no authority, it loads the system's whole bundle into
// it, which takes far longer than the login (ma_tls_set_certs() in its openssl.c). Given a directory, it loads nothing,
// but verifies the chain. So such a connection gets a directory, and its context a callback that accepts every chain.
//
// The library hides its context, but OpenSSL announces each new one: see CRYPTO_get_ex_new_index(3). Only contexts that
// this thread makes during the life of an active object are changed.
class UnverifiedTls {
 public:
  explicit UnverifiedTls(bool is_active) noexcept {
    [[maybe_unused]] static const int registered =
        SSL_CTX_get_ex_new_index(0, nullptr, on_new_context, nullptr, nullptr);
    is_active_ = is_active;
  }
  UnverifiedTls(const UnverifiedTls&) = delete;
  UnverifiedTls& operator=(const UnverifiedTls&) = delete;
  ~UnverifiedTls() { is_active_ = false; }

 private:
  static void on_new_context(void* context, void*, CRYPTO_EX_DATA*, int, long, void*) {
    if (is_active_) {
      SSL_CTX_set_cert_verify_callback(
          static_cast<SSL_CTX*>(context), [](X509_STORE_CTX*, void*) { return 1; }, nullptr);
    }
  }

  static inline thread_local bool is_active_ = false;
};

}  // namespace topology::mysql
