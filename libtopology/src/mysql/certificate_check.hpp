// Verifies a server's certificate inside the TLS handshake of any client library that uses OpenSSL.
#pragma once

#include <openssl/types.h>

#include <string>

#include "topology/mysql/connect_options.hpp"

namespace topology::mysql {

[[nodiscard]] bool verifies_name(const TlsOptions& tls) noexcept;
// Also true in the other modes if a CA is given.
[[nodiscard]] bool verifies_chain(const TlsOptions& tls) noexcept;

// The check of one handshake. Most releases of Connector/C 3.4 ignore the CA unless they also verify the name
// (ma_pvio_tls_verify_server_cert() in ma_tls.c), so the result must not depend on the library.
//
// The libraries hide their contexts, but OpenSSL announces each new one: see CRYPTO_get_ex_new_index(3). A context that
// is made during the life of a Scope, on its thread, gets this check in place of OpenSSL's own.
class CertificateCheck {
 public:
  enum class OnFailure { abort, complete_handshake };

  class Scope {
   public:
    explicit Scope(CertificateCheck& check) noexcept;
    Scope(const Scope&) = delete;
    Scope& operator=(const Scope&) = delete;
    ~Scope();
  };

  CertificateCheck(const ConnectOptions& options, OnFailure on_failure);

  // Why the certificate is refused; "" if it is not, or if none has been seen.
  [[nodiscard]] const std::string& error() const noexcept { return error_; }
  // The SHA-256 digest of the server's public key; "" if none has been seen.
  [[nodiscard]] const std::string& key() const noexcept { return key_; }

 private:
  static int on_certificate(X509_STORE_CTX* chain, void* check);
  [[nodiscard]] int verify(X509_STORE_CTX* chain) const;

  std::string name_;  // "" if it is not verified
  bool verifies_chain_;
  OnFailure on_failure_;
  std::string error_;
  std::string key_;
};

}  // namespace topology::mysql
