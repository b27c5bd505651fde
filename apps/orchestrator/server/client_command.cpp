// Turns the configuration into the client's options, and the client's result into the Go binary's streams.
#include "server/client_command.hpp"

#include <unistd.h>

#include <algorithm>
#include <array>
#include <csignal>
#include <cstdio>
#include <ctime>
#include <optional>

#include "client/commands.hpp"
#include "client/server_program.hpp"
#include "configuration/address.hpp"
#include "server/temporary_server.hpp"
#include "settings/raft_addresses.hpp"

namespace orchestrator {
namespace {

void log_line(const char* level, const std::string& text) {
  const std::time_t now = std::time(nullptr);
  std::tm local{};
  localtime_r(&now, &local);
  std::array<char, 32> time{};
  std::strftime(time.data(), time.size(), "%F %T", &local);
  std::fprintf(stderr, "%s %s %s\n", time.data(), level, text.c_str());
}

int fatal(const std::string& text) {
  log_line("FATAL", text);
  return 1;
}

// Not ORCHESTRATOR_API or ORCHESTRATOR_INSTANCE: the configuration names the server, and the flags name the instance.
client::Variables credential_variables() {
  client::Variables variables;
  for (const char* name : {"ORCHESTRATOR_TOKEN", "ORCHESTRATOR_AUTH_USER_HEADER", "ORCHESTRATOR_TIMEOUT",
                           "ORCHESTRATOR_CERT_FILE", "ORCHESTRATOR_KEY_FILE"}) {
    if (auto value = process_environment()(name)) variables.emplace(name, std::move(*value));
  }
  return variables;
}

bool is_local_host(const std::string& host) {
  const auto network = system_network();
  const auto addresses = network.addresses_of(host);
  return !addresses.empty() && std::ranges::all_of(addresses, network.is_own);
}

HostPort listening_address(const Configuration& configuration) {
  HostPort address = parse_listen_address(configuration.http.listen_address).value_or(HostPort{"", 3000});
  const bool is_everywhere = address.host.empty() || address.host == "0.0.0.0" || address.host == "::";
  if (is_everywhere || !configuration.http.listen_socket.empty()) address.host = "127.0.0.1";
  return address;
}

bool needs_temporary_server(const Configuration& configuration) {
  const HostPort address = listening_address(configuration);
  return !configuration.raft.enabled && is_local_host(address.host) &&
         is_nobody_listening(configuration, address.host, address.port);
}

client::Options pointed_at_server(client::Options options, const Configuration& configuration) {
  const auto& tls = configuration.api_tls;
  const HostPort address = listening_address(configuration);
  options.socket_path = configuration.http.listen_socket;
  const bool is_secure = tls.use_ssl && options.socket_path.empty();
  const std::string authority = options.socket_path.empty() ? to_text(address) : "localhost";
  options.api = (is_secure ? "https://" : "http://") + authority + configuration.http.url_prefix + "/api";
  if (is_secure) {
    // A server's certificate seldom names the address at which its own machine reaches it.
    if (tls.skip_verify || is_local_host(address.host)) options.certificate_check = client::CertificateCheck::skipped;
    options.ca_file = tls.ca_file;
    if (tls.use_mutual_tls && options.cert_file.empty()) {
      options.cert_file = tls.cert_file;
      options.key_file = tls.private_key_file;
    }
  }
  options.user = configuration.authentication.user;
  options.password = configuration.authentication.password.reveal();
  options.default_port = configuration.topology.default_instance_port;
  return options;
}

}  // namespace

int run_client_command(const ClientCommand& command, const ConfigurationFiles& files) try {
  std::signal(SIGPIPE, SIG_IGN);
  auto options = client::parse_options(command.arguments, credential_variables());
  if (!options) return fatal(options.error().message);
  options->command = command.name;
  options->progress = isatty(STDERR_FILENO) != 0;
  std::optional<TemporaryServer> temporary;
  if (!options->help && command.name != "help" && client::find_command(command.name)) {
    auto outcome = load_configuration(files, process_environment());
    if (!outcome.configuration) {
      std::fputs(to_lines(outcome.diagnostics).c_str(), stderr);
      return fatal("the configuration cannot be used");
    }
    if (needs_temporary_server(*outcome.configuration)) {
      outcome.configuration->http.listen_socket = temporary.emplace(*outcome.configuration, files).socket();
    }
    *options = pointed_at_server(*options, *outcome.configuration);
    if (temporary) client::probe_instances_for(*options);
  }
  const auto result = client::run_as_server_program(*options, [](const std::string& text) { log_line("INFO", text); });
  const std::string& output = result ? *result : result.error().output;
  if (std::fwrite(output.data(), 1, output.size(), stdout) != output.size() || std::fflush(stdout) != 0) {
    return fatal("cannot write the result");
  }
  return result ? 0 : fatal(result.error().message);
} catch (const std::exception& error) {
  return fatal(error.what());
}

std::string command_names() {
  std::string names = "dump-config";
  for (const auto& command : client::commands()) names += " " + std::string(command.name);
  return names;
}

}  // namespace orchestrator
