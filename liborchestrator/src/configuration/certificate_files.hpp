// Reads the dates of the certificates that the configuration names.
#pragma once

#include "configuration/configuration.hpp"
#include "topology/mysql/failover_settings.hpp"

namespace orchestrator {

struct CertificateFile {
  std::string_view key;  // of the configuration
  std::string file;
};

[[nodiscard]] std::vector<CertificateFile> certificate_files(const Configuration& configuration);

// One entry for each certificate of a PEM file; an empty one if its dates are malformed. Blocks.
[[nodiscard]] std::vector<std::optional<topology::mysql::Validity>> read_validities(const std::string& file);

// The time in which each readable file can be used, by the file's key. Blocks.
using Validities = std::vector<std::pair<std::string, topology::mysql::Validity>>;
[[nodiscard]] Validities validities_of(const std::vector<CertificateFile>& files);

// "SSLCertFile is not valid after …" for each file that ends soon; "" if there is none.
[[nodiscard]] std::string describe_expiring(const Validities& files, std::chrono::system_clock::time_point now);

}  // namespace orchestrator
