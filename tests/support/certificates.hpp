// Makes certificates for tests of TLS.
#pragma once

#include <filesystem>
#include <string>

#include "temporary_directory.hpp"

namespace test {

struct CertificateFiles {
  std::filesystem::path certificate;
  std::filesystem::path key;
};

enum class Validity { now, ended_an_hour_ago };

struct Subject {
  std::string name = "localhost";
  std::string unit{};
  std::string alternative_names{};  // in OpenSSL's form: "DNS:localhost,IP:127.0.0.1"
  bool is_authority = false;        // one that is signed by itself always is
  Validity validity = Validity::now;
};

// One certificate in a directory of its own. Its file also has an issuer that is not a root. Throws
// std::runtime_error.
class Certificate {
 public:
  explicit Certificate(const Subject& subject, const Certificate* issuer = nullptr);

  [[nodiscard]] std::string certificate_file() const { return files_.certificate; }
  [[nodiscard]] std::string key_file() const { return files_.key; }
  [[nodiscard]] std::string encrypted_key_file() const { return directory_.path() / "encrypted.pem"; }

 private:
  TemporaryDirectory directory_;
  CertificateFiles files_{directory_.path() / "certificate.pem", directory_.path() / "key.pem"};
  bool is_root_;
};

// An authority for database servers, with RSA keys, whose files live in the directory. Throws std::runtime_error.
class CertificateAuthority {
 public:
  explicit CertificateAuthority(const std::filesystem::path& directory);

  [[nodiscard]] const std::filesystem::path& certificate() const { return certificate_; }
  // A certificate for the name, signed by this authority. subject_alternative_name is in OpenSSL's form,
  // "DNS:localhost".
  [[nodiscard]] CertificateFiles issue(const std::string& name, const std::string& subject_alternative_name,
                                       Validity validity = Validity::now) const;

 private:
  std::filesystem::path directory_;
  std::filesystem::path certificate_;
  std::filesystem::path key_;
};

}  // namespace test
