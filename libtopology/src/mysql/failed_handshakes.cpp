// Keeps the last failure and its backoff for each server and set of TLS options.
#include "mysql/failed_handshakes.hpp"

#include <algorithm>
#include <filesystem>
#include <map>
#include <mutex>
#include <unordered_map>
#include <utility>

namespace topology::mysql {
namespace {

struct HandshakeHistory {
  Error error;
  std::optional<std::chrono::steady_clock::time_point> first_at{};
  std::chrono::steady_clock::time_point retry_at{};
};

struct HandshakeRegistry {
  std::mutex mutex;
  std::unordered_map<InstanceKey, std::map<std::string, HandshakeHistory>> servers;  // by describe_tls_settings()
};

// Never destroyed, because another thread may connect while the program ends.
HandshakeRegistry& handshake_registry() {
  static auto* const registry = new HandshakeRegistry();
  return *registry;
}

std::string describe_tls_settings(const TlsOptions& tls) {
  auto text = std::to_string(std::to_underlying(tls.mode));
  for (const auto* path : {&tls.ca_file, &tls.ca_path, &tls.certificate_file, &tls.key_file}) {
    std::error_code ignored;
    const auto changed = std::filesystem::last_write_time(*path, ignored).time_since_epoch();
    text += '\n' + *path + '\n' + std::to_string(changed.count());
  }
  return text;
}

}  // namespace

std::optional<FailedHandshake> find_failed_handshake(const ConnectOptions& options) {
  auto& [mutex, servers] = handshake_registry();
  const std::lock_guard lock(mutex);
  const auto server = servers.find(options.server);
  if (server == servers.end()) {
    return std::nullopt;
  }
  const auto found = server->second.find(describe_tls_settings(options.tls));
  if (found == server->second.end()) {
    return std::nullopt;
  }
  return FailedHandshake{found->second.error, std::chrono::steady_clock::now() < found->second.retry_at};
}

void note_failed_handshake(const ConnectOptions& options, const Error& error) {
  const auto now = std::chrono::steady_clock::now();
  auto& [mutex, servers] = handshake_registry();
  const std::lock_guard lock(mutex);
  auto& history = servers[options.server][describe_tls_settings(options.tls)];
  history.error = error;
  if (history.first_at) {
    history.retry_at = now + std::max<Deadline::duration>(now - *history.first_at, std::chrono::seconds(1));
  }
  history.first_at = history.first_at.value_or(now);
}

void note_completed_handshake(const ConnectOptions& options, const Error& error) {
  auto& [mutex, servers] = handshake_registry();
  const std::lock_guard lock(mutex);
  servers[options.server][describe_tls_settings(options.tls)] = {.error = error};
}

void forget_failed_handshakes(const InstanceKey& server) {
  auto& [mutex, servers] = handshake_registry();
  const std::lock_guard lock(mutex);
  servers.erase(server);
}

}  // namespace topology::mysql
