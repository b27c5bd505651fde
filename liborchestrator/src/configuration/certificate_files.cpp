// A file that cannot be read has no dates; whatever uses it reports that.
#include "configuration/certificate_files.hpp"

#include <fmt/format.h>
#include <openssl/err.h>
#include <openssl/pem.h>

#include <cstdio>
#include <ctime>
#include <memory>

#include "topology/text.hpp"

namespace orchestrator {
namespace {

template <auto Free>
struct Freed {
  template <class T>
  void operator()(T* pointer) const {
    Free(pointer);
  }
};

using PemFile = std::unique_ptr<std::FILE, Freed<std::fclose>>;
using Certificate = std::unique_ptr<X509, Freed<X509_free>>;

std::optional<std::chrono::sys_seconds> from_asn1(const ASN1_TIME* time) {
  std::tm parts{};
  if (ASN1_TIME_to_tm(time, &parts) != 1) return std::nullopt;
  return std::chrono::sys_seconds(std::chrono::seconds(::timegm(&parts)));
}

}  // namespace

std::vector<CertificateFile> certificate_files(const Configuration& configuration) {
  const auto& raft = configuration.raft;
  const auto& topology = configuration.topology;
  std::vector<CertificateFile> files{{"SSLCertFile", configuration.api_tls.cert_file},
                                     {"SSLCAFile", configuration.api_tls.ca_file},
                                     {"RaftSSLCertFile", raft.ssl_cert_file},
                                     {"RaftSSLCAFile", raft.ssl_ca_file},
                                     {"MySQLTopologySSLCertFile", topology.ssl_cert_file},
                                     {"MySQLTopologySSLCAFile", topology.ssl_ca_file},
                                     {"MySQLOrchestratorSSLCertFile", configuration.backend.ssl_cert_file},
                                     {"MySQLOrchestratorSSLCAFile", configuration.backend.ssl_ca_file},
                                     {"ConsulCertFile", configuration.kv.consul_cert_file},
                                     {"ConsulCAFile", configuration.kv.consul_ca_file},
                                     {"EtcdCertFile", configuration.kv.etcd_cert_file},
                                     {"EtcdCAFile", configuration.kv.etcd_ca_file}};
  std::erase_if(files, [](const CertificateFile& each) { return each.file.empty(); });
  return files;
}

std::vector<std::optional<topology::mysql::Validity>> read_validities(const std::string& file) {
  std::vector<std::optional<topology::mysql::Validity>> found;
  const PemFile stream(std::fopen(file.c_str(), "re"));
  if (!stream) return found;
  while (const Certificate one{PEM_read_X509(stream.get(), nullptr, nullptr, nullptr)}) {
    const auto from = from_asn1(X509_get0_notBefore(one.get()));
    const auto until = from_asn1(X509_get0_notAfter(one.get()));
    found.push_back(from && until ? std::optional(topology::mysql::Validity{*from, *until}) : std::nullopt);
  }
  ERR_clear_error();
  return found;
}

// A chain ends with its first certificate. A bundle of authorities may keep old ones, and ends with its last.
Validities validities_of(const std::vector<CertificateFile>& files) {
  Validities found;
  for (const auto& [key, file] : files) {
    std::optional<topology::mysql::Validity> decisive;
    for (const auto& each : read_validities(file)) {
      if (each && (!decisive || (each->until > decisive->until) == key.ends_with("CAFile"))) decisive = each;
    }
    if (decisive) found.emplace_back(key, *decisive);
  }
  return found;
}

std::string describe_expiring(const Validities& files, std::chrono::system_clock::time_point now) {
  std::string text;
  for (const auto& [key, validity] : files) {
    if (validity.ends_soon(now)) {
      text += fmt::format("{}{} is not valid after {} UTC", text.empty() ? "" : "; ", key,
                          topology::timestamp(validity.until));
    }
  }
  return text;
}

}  // namespace orchestrator
