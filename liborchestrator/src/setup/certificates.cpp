// Keys are on the curve P-256. Source of the extensions: x509v3_config(5ssl).
#include "setup/certificates.hpp"

#include <openssl/pem.h>
#include <openssl/rand.h>
#include <openssl/x509v3.h>

#include <memory>
#include <stdexcept>
#include <utility>
#include <vector>

#include "topology/detail/instance_name.hpp"

namespace orchestrator::setup {
namespace {

using Key = std::unique_ptr<EVP_PKEY, decltype(&EVP_PKEY_free)>;
using Certificate = std::unique_ptr<X509, decltype(&X509_free)>;
using Buffer = std::unique_ptr<BIO, decltype(&BIO_free)>;

constexpr long seconds_of_day = 86'400;
constexpr long lifetime = 3650 * seconds_of_day;

void require(bool has_succeeded) {
  if (!has_succeeded) {
    throw std::runtime_error("cannot make a certificate; check that ca.key, ca.pem and node.key are intact");
  }
}

Buffer buffer_with(const std::string& text) {
  return {BIO_new_mem_buf(text.data(), static_cast<int>(text.size())), BIO_free};
}

template <class Write>
std::string written_by(Write write) {
  const Buffer buffer(BIO_new(BIO_s_mem()), BIO_free);
  require(buffer && write(buffer.get()) == 1);
  std::string text(BIO_ctrl_pending(buffer.get()), '\0');
  require(BIO_read(buffer.get(), text.data(), static_cast<int>(text.size())) > 0);
  return text;
}

Key key_in(const std::string& text) {
  Key key(PEM_read_bio_PrivateKey(buffer_with(text).get(), nullptr, nullptr, nullptr), EVP_PKEY_free);
  require(key != nullptr);
  return key;
}

struct Subject {
  std::string name;
  std::string key;
  std::vector<std::pair<int, std::string>> extensions;
};

// Without an issuer it signs itself. It is valid from yesterday, for hosts whose clocks are behind.
std::string sign(const Subject& subject, X509* issuer, EVP_PKEY* signer) {
  const Certificate owner(X509_new(), X509_free);
  auto* const certificate = owner.get();
  std::uint64_t serial = 0;
  require(certificate != nullptr && RAND_bytes(reinterpret_cast<unsigned char*>(&serial), sizeof serial) == 1);
  issuer = issuer == nullptr ? certificate : issuer;
  constexpr std::size_t longest_common_name = 64;
  const auto name = subject.name.substr(0, longest_common_name);
  require(X509_set_version(certificate, 2) == 1 &&
          ASN1_INTEGER_set_uint64(X509_get_serialNumber(certificate), serial | 1U) == 1 &&
          X509_gmtime_adj(X509_getm_notBefore(certificate), -seconds_of_day) != nullptr &&
          X509_gmtime_adj(X509_getm_notAfter(certificate), lifetime) != nullptr &&
          X509_NAME_add_entry_by_txt(X509_get_subject_name(certificate), "CN", MBSTRING_ASC,
                                     reinterpret_cast<const unsigned char*>(name.c_str()), -1, -1, 0) == 1 &&
          X509_set_issuer_name(certificate, X509_get_subject_name(issuer)) == 1 &&
          X509_set_pubkey(certificate, key_in(subject.key).get()) == 1);
  X509V3_CTX context{};
  X509V3_set_ctx(&context, issuer, certificate, nullptr, nullptr, 0);
  for (const auto& [id, value] : subject.extensions) {
    const std::unique_ptr<X509_EXTENSION, decltype(&X509_EXTENSION_free)> extension(
        X509V3_EXT_conf_nid(nullptr, &context, id, value.c_str()), X509_EXTENSION_free);
    require(extension && X509_add_ext(certificate, extension.get(), -1) == 1);
  }
  require(X509_sign(certificate, signer, EVP_sha256()) > 0);
  return written_by([certificate](BIO* out) { return PEM_write_bio_X509(out, certificate); });
}

}  // namespace

std::string new_private_key() {
  const Key key(EVP_PKEY_Q_keygen(nullptr, nullptr, "EC", "P-256"), EVP_PKEY_free);
  require(key != nullptr);
  return written_by(
      [&](BIO* out) { return PEM_write_bio_PrivateKey(out, key.get(), nullptr, nullptr, 0, nullptr, nullptr); });
}

std::string authority_certificate(const std::string& key) {
  const Subject subject{"orchestrator group authority",
                        key,
                        {{NID_basic_constraints, "critical,CA:TRUE,pathlen:0"},
                         {NID_key_usage, "critical,keyCertSign,cRLSign"},
                         {NID_subject_key_identifier, "hash"}}};
  return sign(subject, nullptr, key_in(key).get());
}

std::string node_certificate(const std::string& host, const std::string& key, const Authority& authority) {
  const Certificate issuer(PEM_read_bio_X509(buffer_with(authority.certificate).get(), nullptr, nullptr, nullptr),
                           X509_free);
  const auto signer = key_in(authority.key);
  require(issuer && X509_check_private_key(issuer.get(), signer.get()) == 1);
  const Subject subject{host,
                        key,
                        {{NID_basic_constraints, "critical,CA:FALSE"},
                         {NID_key_usage, "critical,digitalSignature"},
                         {NID_ext_key_usage, "serverAuth,clientAuth"},
                         {NID_authority_key_identifier, "keyid"},
                         {NID_subject_alt_name, (topology::is_ip_address(host) ? "IP:" : "DNS:") + host}}};
  return sign(subject, issuer.get(), signer.get());
}

}  // namespace orchestrator::setup
