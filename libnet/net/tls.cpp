// TLS contexts for clients and servers, and whose certificate is expected.
#include "net/tls.hpp"

#include <openssl/err.h>
#include <openssl/ssl.h>
#include <openssl/x509v3.h>

#include <boost/asio/ip/address.hpp>
#include <boost/asio/ssl/context.hpp>
#include <boost/asio/ssl/error.hpp>

#include "net/try.hpp"

namespace orchestrator::net {
namespace {

namespace asio = boost::asio;
namespace ssl = boost::asio::ssl;
using boost::system::error_code;
using File = TlsFileError::File;
using Loaded = boost::system::result<void, TlsFileError>;

class EncryptedKeyCategory final : public boost::system::error_category {
 public:
  [[nodiscard]] const char* name() const noexcept override { return "net.key"; }
  [[nodiscard]] std::string message(int) const override {
    return "the key is encrypted and nobody is asked for its password; store it without one "
           "(openssl pkey -in FILE -out NEW-FILE)";
  }
};

error_code encrypted_key_error() {
  static const EncryptedKeyCategory category;
  return {1, category};
}

Loaded load_authorities(ssl::context& context, const TlsOptions& options) {
  error_code error;
  const bool checks = options.check != CertificateCheck::none;
  if (!options.ca_text.empty()) {
    context.add_certificate_authority(boost::asio::buffer(options.ca_text), error);
  } else if (!options.ca_file.empty() || (checks && options.role == TlsOptions::Role::both)) {
    context.load_verify_file(options.ca_file, error);
  } else if (checks && options.role == TlsOptions::Role::client) {
    context.set_default_verify_paths(error);
  }
  if (error) return TlsFileError{File::authorities, options.ca_file, error};
  // Without this flag only a self-signed certificate ends a chain. Source: X509_VERIFY_PARAM_set_flags(3).
  X509_STORE_set_flags(SSL_CTX_get_cert_store(context.native_handle()), X509_V_FLAG_PARTIAL_CHAIN);
  return {};
}

Loaded load_certificate(ssl::context& context, const TlsOptions& options) {
  if (options.certificate_file.empty()) return {};
  // OpenSSL itself would ask at the terminal, and a program that starts would wait there.
  const auto is_encrypted = std::make_shared<bool>(false);
  context.set_password_callback([is_encrypted](std::size_t, ssl::context::password_purpose) {
    *is_encrypted = true;
    return std::string();
  });
  error_code error;
  context.use_certificate_chain_file(options.certificate_file, error);
  if (error) return TlsFileError{File::certificate, options.certificate_file, error};
  const std::string& key_file = options.key_file.empty() ? options.certificate_file : options.key_file;
  context.use_private_key_file(key_file, ssl::context::pem, error);
  if (error) return TlsFileError{File::key, key_file, *is_encrypted ? encrypted_key_error() : error};
  return {};
}

ssl::verify_mode verify_mode_of(CertificateCheck check) {
  switch (check) {
    case CertificateCheck::none:
      return ssl::verify_none;
    case CertificateCheck::if_shown:
      return ssl::verify_peer;
    case CertificateCheck::required:
      return ssl::verify_peer | ssl::verify_fail_if_no_peer_cert;
  }
  return ssl::verify_peer;
}

ssl::context::method method_of(TlsOptions::Role role) {
  switch (role) {
    case TlsOptions::Role::client:
      return ssl::context::tls_client;
    case TlsOptions::Role::server:
      return ssl::context::tls_server;
    case TlsOptions::Role::both:
      return ssl::context::tls;
  }
  return ssl::context::tls;
}

}  // namespace

boost::system::result<std::shared_ptr<ssl::context>, TlsFileError> make_tls_context(const TlsOptions& options) {
  auto context = std::make_shared<ssl::context>(method_of(options.role));
  SSL_CTX_set_min_proto_version(context->native_handle(), TLS1_2_VERSION);
  context->set_verify_mode(verify_mode_of(options.check));
  TRY(load_authorities(*context, options));
  TRY(load_certificate(*context, options));
  return context;
}

bool expect_server(SSL* connection, std::string name, CertificateCheck check) {
  // The dot that ends an absolute name belongs to look-ups: RFC 6066, section 3.
  if (name.ends_with('.')) name.pop_back();
  error_code not_an_address;
  asio::ip::make_address(name, not_an_address);
  const bool is_name = static_cast<bool>(not_an_address);
  if (is_name && SSL_set_tlsext_host_name(connection, name.c_str()) != 1) return false;
  if (check == CertificateCheck::none) return true;
  X509_VERIFY_PARAM* const wanted = SSL_get0_param(connection);
  X509_VERIFY_PARAM_set_hostflags(wanted, X509_CHECK_FLAG_NO_PARTIAL_WILDCARDS);
  return 1 == (is_name ? X509_VERIFY_PARAM_set1_host(wanted, name.c_str(), name.size())
                       : X509_VERIFY_PARAM_set1_ip_asc(wanted, name.c_str()));
}

std::string certificate_problem(SSL* connection) {
  // OpenSSL also keeps a result that nobody asked for.
  if (SSL_get_verify_mode(connection) == SSL_VERIFY_NONE) return {};
  const long verified = SSL_get_verify_result(connection);
  return verified == X509_V_OK ? std::string() : X509_verify_cert_error_string(verified);
}

bool is_certificate_refusal(const error_code& error) {
  if (error.category() != asio::error::get_ssl_category()) return false;
  // OpenSSL's reason of a received alert is 1000 + the alert's number in RFC 8446, section 6.
  const int alert = ERR_GET_REASON(static_cast<unsigned long>(error.value())) - SSL_AD_REASON_OFFSET;
  switch (alert) {
    case SSL_AD_BAD_CERTIFICATE:
    case SSL_AD_UNSUPPORTED_CERTIFICATE:
    case SSL_AD_CERTIFICATE_REVOKED:
    case SSL_AD_CERTIFICATE_EXPIRED:
    case SSL_AD_CERTIFICATE_UNKNOWN:
    case SSL_AD_UNKNOWN_CA:
    case SSL_AD_ACCESS_DENIED:
    case SSL_AD_CERTIFICATE_REQUIRED:
      return true;
    default:
      return false;
  }
}

}  // namespace orchestrator::net
