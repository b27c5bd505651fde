// Installs the check in each new OpenSSL context, and verifies the chain and the name.
#include "mysql/certificate_check.hpp"

#include <openssl/ssl.h>
#include <openssl/x509v3.h>

#include <array>
#include <memory>

namespace topology::mysql {
namespace {

thread_local CertificateCheck* check_in_scope = nullptr;

}  // namespace

bool verifies_name(const TlsOptions& tls) noexcept {
  return tls.mode == TlsMode::verify_identity || tls.mode == TlsMode::verify_if_offered;
}

bool verifies_chain(const TlsOptions& tls) noexcept {
  return verifies_name(tls) || tls.mode == TlsMode::verify_ca || !tls.ca_file.empty() || !tls.ca_path.empty();
}

CertificateCheck::Scope::Scope(CertificateCheck& check) noexcept {
  constexpr auto on_new_context = [](void* context, void*, CRYPTO_EX_DATA*, int, long, void*) {
    if (check_in_scope != nullptr) {
      SSL_CTX_set_cert_verify_callback(static_cast<SSL_CTX*>(context), on_certificate, check_in_scope);
    }
  };
  [[maybe_unused]] static const int registered = SSL_CTX_get_ex_new_index(0, nullptr, on_new_context, nullptr, nullptr);
  check_in_scope = &check;
}

CertificateCheck::Scope::~Scope() {
  check_in_scope = nullptr;
}

CertificateCheck::CertificateCheck(const ConnectOptions& options, OnFailure on_failure)
    : name_(verifies_name(options.tls) ? options.server.hostname : ""),
      verifies_chain_(verifies_chain(options.tls)),
      on_failure_(on_failure) {}

int CertificateCheck::on_certificate(X509_STORE_CTX* chain, void* check) {
  auto& self = *static_cast<CertificateCheck*>(check);
  std::array<unsigned char, EVP_MAX_MD_SIZE> digest{};
  unsigned size = 0;
  X509_pubkey_digest(X509_STORE_CTX_get0_cert(chain), EVP_sha256(), digest.data(), &size);
  self.key_.assign(digest.begin(), digest.begin() + size);
  const int result = self.verifies_chain_ ? self.verify(chain) : X509_V_OK;
  self.error_ = result == X509_V_OK ? "" : X509_verify_cert_error_string(result);
  if (result == X509_V_OK || self.on_failure_ == OnFailure::complete_handshake) {
    return 1;
  }
  // Under SSL_VERIFY_NONE the handshake would continue: see SSL_CTX_set_cert_verify_callback(3).
  SSL_set_verify(static_cast<SSL*>(X509_STORE_CTX_get_ex_data(chain, SSL_get_ex_data_X509_STORE_CTX_idx())),
                 SSL_VERIFY_PEER, nullptr);
  X509_STORE_CTX_set_error(chain, result);
  return 0;
}

// The library has loaded the CAs. Its context is not used, because it may have a callback that ignores errors.
int CertificateCheck::verify(X509_STORE_CTX* chain) const {
  auto* const certificate = X509_STORE_CTX_get0_cert(chain);
  const std::unique_ptr<X509_STORE_CTX, decltype(&X509_STORE_CTX_free)> own(X509_STORE_CTX_new(), X509_STORE_CTX_free);
  if (!own ||
      X509_STORE_CTX_init(own.get(), X509_STORE_CTX_get0_store(chain), certificate,
                          X509_STORE_CTX_get0_untrusted(chain)) != 1 ||
      X509_STORE_CTX_set_default(own.get(), "ssl_server") != 1 ||
      X509_VERIFY_PARAM_set1(X509_STORE_CTX_get0_param(own.get()), X509_STORE_CTX_get0_param(chain)) != 1) {
    return X509_V_ERR_UNSPECIFIED;
  }
  if (X509_verify_cert(own.get()) != 1) {
    const int error = X509_STORE_CTX_get_error(own.get());
    return error == X509_V_OK ? X509_V_ERR_UNSPECIFIED : error;
  }
  const bool has_name = name_.empty() || X509_check_host(certificate, name_.data(), name_.size(), 0, nullptr) == 1 ||
                        X509_check_ip_asc(certificate, name_.c_str(), 0) == 1;
  return has_name ? X509_V_OK : X509_V_ERR_HOSTNAME_MISMATCH;
}

}  // namespace topology::mysql
