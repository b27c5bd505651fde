// Compares what servers say of themselves.
#include "topology/server_identity.hpp"

#include "topology/instance.hpp"

namespace topology {
namespace {

const std::string& stable_name(const ServerIdentity& identity) noexcept {
  const auto& reported = identity.report_host;
  const bool is_name = reported.find_first_not_of("0123456789.") != std::string::npos && !reported.contains(':');
  return is_name ? reported : identity.hostname;
}

}  // namespace

ServerIdentity identity_of(const Instance& instance) {
  return {.server_uuid = instance.version.is_mariadb() ? "" : instance.server_uuid,
          .server_id = instance.server_id,
          .hostname = instance.hostname,
          .report_host = instance.report_host,
          .data_directory = instance.data_directory};
}

bool is_same_server(const ServerIdentity& left, const ServerIdentity& right) noexcept {
  if (!left.server_uuid.empty() || !right.server_uuid.empty()) {
    return left.server_uuid == right.server_uuid;
  }
  const bool same_directory =
      left.data_directory.empty() || right.data_directory.empty() || left.data_directory == right.data_directory;
  return left.server_id == right.server_id && same_directory && stable_name(left) == stable_name(right);
}

std::string to_string(const ServerIdentity& identity) {
  return identity.server_uuid.empty()
             ? "server_id " + std::to_string(identity.server_id) + " on " + stable_name(identity)
             : "server_uuid " + identity.server_uuid;
}

}  // namespace topology
