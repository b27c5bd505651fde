// Makes the keys and certificates of a group, in PEM form. Each function throws if OpenSSL fails.
#pragma once

#include <string>

namespace orchestrator::setup {

[[nodiscard]] std::string new_private_key();

[[nodiscard]] std::string authority_certificate(const std::string& key);

struct Authority {
  std::string key;
  std::string certificate;
};
// For a name or an IP address, as a server and as a client.
[[nodiscard]] std::string node_certificate(const std::string& host, const std::string& key, const Authority& authority);

}  // namespace orchestrator::setup
