// The conversion of Raft settings.
#include "settings/group_settings.hpp"

#include <unistd.h>

#include <array>
#include <utility>
#include <vector>

#include "configuration/address.hpp"
#include "group/damaged_log.hpp"
#include "group/node_name.hpp"
#include "logging/log.hpp"
#include "net/try.hpp"

namespace orchestrator {

std::filesystem::path lone_log_folder(const BackendSettings& settings) {
  const bool keeps_nothing = settings.sqlite_file == ":memory:";
  std::filesystem::path folder = keeps_nothing ? std::string() : settings.sqlite_file + ".raft";
  if (settings.kind == BackendKind::sqlite || keeps_nothing) {
    return folder;
  }
  std::error_code ignored;
  const auto parent = std::filesystem::absolute(folder, ignored).parent_path();
  const auto& written = std::filesystem::exists(folder, ignored) ? folder : parent;
  return ::access(written.c_str(), W_OK | X_OK) == 0 ? folder : std::filesystem::path();
}

group::GroupOptions group_options(const Configuration& configuration) {
  const auto& raft = configuration.raft;
  group::GroupOptions options;
  if (!raft.enabled) {
    options.folder = lone_log_folder(configuration.backend);
    options.address = "alone";
    return options;
  }
  options.folder = raft.data_dir;
  options.listen = raft.bind;
  options.address = raft.advertise;
  options.nodes = raft.nodes;
  options.seeds = raft.join;
  options.admits_anybody = configuration.authentication.method == AuthenticationMethod::none ||
                           (!raft.ssl_ca_file.empty() && !raft.ssl_valid_names.empty());
  if (group::has_lost_log(options.folder)) {
    options.seeds.insert(options.seeds.end(), options.nodes.begin(), options.nodes.end());
    std::erase(options.seeds, options.address);
    options.nodes.clear();
  }
  if (!raft.ssl_ca_file.empty()) {
    consensus::TcpTls tls;
    tls.ca_file = raft.ssl_ca_file;
    tls.certificate_file = raft.ssl_cert_file;
    tls.key_file = raft.ssl_private_key_file;
    tls.permitted_names = raft.ssl_valid_names;
    options.tls = std::move(tls);
  }
  return options;
}

group::Result<group::GroupOptions> named_group_options(const Configuration& configuration,
                                                       const std::string& hostname) {
  auto options = group_options(configuration);
  options.name = configuration.raft.node_id;
  if (options.name.empty()) {
    options.name = configuration.raft.enabled ? options.address : hostname;
  }
  if (!options.folder.empty()) {
    TRY_ASSIGN(auto name, group::kept_node_name(options.folder, options.name));
    options.name = std::move(name);
  }
  return options;
}

std::string machine_name() {
  std::array<char, 256> name{};
  return gethostname(name.data(), name.size() - 1) == 0 ? name.data() : "localhost";
}

bool has_others(const Configuration& configuration) {
  const auto& raft = configuration.raft;
  return raft.enabled && (raft.nodes.size() > 1 || !raft.join.empty());
}

bool prepare_to_join_anew(const Configuration& configuration) {
  const auto aside = group::set_log_aside(configuration.raft.data_dir);
  if (aside) {
    log_warning("log and snapshots, which cannot be used, are kept in {}; this node rejoins its group",
                aside->string());
  } else {
    log_error("log and snapshots, which cannot be used, cannot be set aside: {}", aside.error().message());
  }
  return aside.has_value();
}

std::string own_uri(const Configuration& configuration, const std::string& hostname, std::uint16_t port) {
  if (!configuration.http.advertise.empty()) {
    return configuration.http.advertise;
  }
  HostPort address{hostname, port};
  const auto listened = parse_listen_address(configuration.http.listen_address);
  if (configuration.raft.enabled) {
    address.host = parse_host_port(configuration.raft.advertise, port).value_or(address).host;
  } else if (listened && !listened->host.empty()) {
    address.host = listened->host;
  }
  return (configuration.api_tls.use_ssl ? "https://" : "http://") + to_text(address);
}

}  // namespace orchestrator
