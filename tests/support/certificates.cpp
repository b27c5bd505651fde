// Certificates by OpenSSL's library, valid from yesterday until tomorrow.
#include "certificates.hpp"

#include <openssl/evp.h>
#include <openssl/pem.h>
#include <openssl/x509v3.h>

#include <cstdio>
#include <fstream>
#include <memory>
#include <stdexcept>

namespace test {
namespace {

template <auto release>
struct Release {
  template <class Object>
  void operator()(Object* object) const {
    release(object);
  }
};
using Key = std::unique_ptr<EVP_PKEY, Release<EVP_PKEY_free>>;
using X509Pointer = std::unique_ptr<X509, Release<X509_free>>;
using Extension = std::unique_ptr<X509_EXTENSION, Release<X509_EXTENSION_free>>;
using File = std::unique_ptr<std::FILE, Release<std::fclose>>;

constexpr long one_day_seconds = 86400;

void check(bool success, const char* what) {
  if (!success) {
    throw std::runtime_error(std::string("OpenSSL failed: ") + what);
  }
}

File open(const std::filesystem::path& path, const char* mode) {
  File file(std::fopen(path.c_str(), mode));
  check(file != nullptr, path.c_str());
  return file;
}

void add_extension(X509& certificate, int kind, const std::string& value) {
  X509V3_CTX context;
  X509V3_set_ctx(&context, &certificate, &certificate, nullptr, nullptr, 0);
  const Extension extension(X509V3_EXT_conf_nid(nullptr, &context, kind, value.c_str()));
  check(extension && X509_add_ext(&certificate, extension.get(), -1) == 1, value.c_str());
}

void add_name(X509& certificate, const char* field, const std::string& text) {
  const auto* bytes = reinterpret_cast<const unsigned char*>(text.c_str());
  X509_NAME_add_entry_by_txt(X509_get_subject_name(&certificate), field, MBSTRING_UTF8, bytes, -1, -1, 0);
}

void write(const CertificateFiles& files, const Key& key, const Subject& subject, const CertificateFiles* issuer) {
  const X509Pointer certificate(X509_new());
  check(certificate && key, "key");
  X509_set_version(certificate.get(), X509_VERSION_3);
  ASN1_INTEGER_set(X509_get_serialNumber(certificate.get()), issuer == nullptr ? 1 : 2);
  X509_gmtime_adj(X509_getm_notBefore(certificate.get()), -one_day_seconds);
  X509_gmtime_adj(X509_getm_notAfter(certificate.get()), subject.validity == Validity::now ? one_day_seconds : -3600);
  X509_set_pubkey(certificate.get(), key.get());
  add_name(*certificate, "CN", subject.name);
  if (!subject.unit.empty()) {
    add_name(*certificate, "OU", subject.unit);
  }
  if (issuer == nullptr || subject.is_authority) {
    add_extension(*certificate, NID_basic_constraints, "critical,CA:TRUE");
  }
  if (!subject.alternative_names.empty()) {
    add_extension(*certificate, NID_subject_alt_name, subject.alternative_names);
  }
  X509Pointer authority;
  Key authority_key;
  if (issuer != nullptr) {
    authority.reset(PEM_read_X509(open(issuer->certificate, "r").get(), nullptr, nullptr, nullptr));
    authority_key.reset(PEM_read_PrivateKey(open(issuer->key, "r").get(), nullptr, nullptr, nullptr));
    check(authority && authority_key, "reading the authority");
  }
  X509_set_issuer_name(certificate.get(), X509_get_subject_name((authority ? authority : certificate).get()));
  check(X509_sign(certificate.get(), (authority ? authority_key : key).get(), EVP_sha256()) > 0, "signing");
  check(PEM_write_X509(open(files.certificate, "w").get(), certificate.get()) == 1, "writing a certificate");
  check(PEM_write_PrivateKey(open(files.key, "w").get(), key.get(), nullptr, nullptr, 0, nullptr, nullptr) == 1,
        "writing a key");
}

}  // namespace

Certificate::Certificate(const Subject& subject, const Certificate* issuer) : is_root_(issuer == nullptr) {
  const Key key(EVP_EC_gen("P-256"));
  write(files_, key, subject, is_root_ ? nullptr : &issuer->files_);
  if (!is_root_ && !issuer->is_root_) {
    std::ofstream(files_.certificate, std::ios::app) << std::ifstream(issuer->files_.certificate).rdbuf();
  }
  const auto encrypted = open(encrypted_key_file(), "w");
  check(PEM_write_PKCS8PrivateKey(encrypted.get(), key.get(), EVP_aes_256_cbc(), "secret", 6, nullptr, nullptr) == 1,
        "writing an encrypted key");
}

CertificateAuthority::CertificateAuthority(const std::filesystem::path& directory)
    : directory_(directory), certificate_(directory / "ca.pem"), key_(directory / "ca-key.pem") {
  write({certificate_, key_}, Key(EVP_RSA_gen(2048)), {.name = "test authority"}, nullptr);
}

CertificateFiles CertificateAuthority::issue(const std::string& name, const std::string& subject_alternative_name,
                                             Validity validity) const {
  const CertificateFiles own{certificate_, key_};
  CertificateFiles files{directory_ / (name + ".pem"), directory_ / (name + "-key.pem")};
  write(files, Key(EVP_RSA_gen(2048)),
        {.name = name, .alternative_names = subject_alternative_name, .validity = validity}, &own);
  return files;
}

}  // namespace test
