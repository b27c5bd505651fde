// Turns the configuration into the client's options, and the client's result into the Go binary's streams.
#include "server/client_command.hpp"

#include <unistd.h>

#include <array>
#include <boost/json/parse.hpp>
#include <boost/json/serialize.hpp>
#include <csignal>
#include <cstdio>
#include <ctime>
#include <optional>

#include "client/commands.hpp"
#include "client/instance_argument.hpp"
#include "client/server_program.hpp"
#include "configuration/address.hpp"
#include "node/local_access.hpp"
#include "node/settings_data.hpp"
#include "server/temporary_server.hpp"
#include "settings/raft_addresses.hpp"
#include "shared/http_encoding.hpp"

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
  if (!text.empty()) log_line("FATAL", text);  // else the command's output has the reason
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

// The socket of a server that was started with -c continuous, or else of one that is started for this command.
std::string socket_without_listener(const Configuration& configuration, const ConfigurationFiles& files,
                                    std::optional<TemporaryServer>& temporary) {
  auto other = configuration;
  other.http.listen_socket = private_socket(configuration).string();
  std::error_code ignored;
  if (std::filesystem::exists(other.http.listen_socket, ignored) && !is_nobody_listening(other, "", 0)) {
    return other.http.listen_socket;
  }
  return temporary.emplace(configuration, files).socket();
}

client::Result<std::string> ask_api(client::Options options, std::string path) {
  options.command = "api";
  options.path = std::move(path);
  options.dry_run = false;
  auto answer = client::run(options);
  if (answer || !answer.error().message.empty()) return answer;
  return client::Failure{answer.error().output};
}

// A server that runs has deployed its tables.
client::Result<std::string> redeploy_state(const client::Options& options) {
  const auto health = ask_api(options, "health");
  if (!health) return health.error();
  return std::string("Redeployed internal db\n");
}

client::Result<std::string> suggest_successor(const client::Options& options) {
  if (options.instance.empty() || options.destination.empty()) {
    return client::Failure{"the master (-i) and a replica (-d) must be provided"};
  }
  const auto master = client::parse_instance(options.instance, options.default_port);
  const auto replica = client::parse_instance(options.destination, options.default_port);
  if (!master || !replica) return master ? replica.error() : master.error();
  const auto answer = ask_api(options, "explain/" + percent_encode(master->host) + "/" + std::to_string(master->port));
  if (!answer) return answer.error();
  const auto explanation = boost::json::parse(*answer);
  const auto& successor = explanation.at_pointer("/Details/Plan/SuccessorKey");
  if (!successor.is_object()) return client::display_key(replica->host, std::to_string(replica->port)) + "\n";
  return client::display_key(std::string(successor.at("Hostname").as_string()), serialize(successor.at("Port"))) + "\n";
}

// The commands that orchestrator-client does not have.
using OwnCommand = client::Result<std::string> (*)(const client::Options&);
OwnCommand own_command(std::string_view name) {
  if (name == "redeploy-internal-db") return redeploy_state;
  return name == "internal-suggest-promoted-replacement" ? suggest_successor : nullptr;
}

bool lacks_rights(const std::string& message) {
  return message.ends_with("Unauthorized") || message.find("Unauthorized: this needs the role") != std::string::npos;
}

// The Go program's commands worked on the database, whatever the AuthenticationMethod. Here the server's user and root,
// who can read the state too, get a token through the local socket when the server wants more than they have.
client::Result<std::string> run_as_owner(client::Options options, const std::filesystem::path& socket) {
  const auto inform = [](const std::string& text) { log_line("INFO", text); };
  auto result = client::run_as_server_program(options, inform);
  if (result || !lacks_rights(result.error().message) || !options.token.empty() || socket.empty()) {
    return result;
  }
  const TemporaryToken token(socket);
  options.token = token.text();
  return options.token.empty() ? result : client::run_as_server_program(options, inform);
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
  options->is_terminal = isatty(STDOUT_FILENO) != 0;
  std::optional<TemporaryServer> temporary;
  std::filesystem::path owner_socket;
  const auto own = own_command(command.name);
  if (own != nullptr && options->help) return std::fputs(usage_text().c_str(), stdout) < 0 ? 1 : 0;
  if (!options->help && command.name != "help" && (own != nullptr || client::find_command(command.name))) {
    auto outcome = load_configuration(files, process_environment());
    if (!outcome.configuration) {
      std::fputs(to_lines(outcome.diagnostics).c_str(), stderr);
      return fatal("the configuration cannot be used");
    }
    if (needs_temporary_server(*outcome.configuration)) {
      outcome.configuration->http.listen_socket = socket_without_listener(*outcome.configuration, files, temporary);
    }
    *options = pointed_at_server(*options, *outcome.configuration);
    owner_socket = local_socket(*outcome.configuration);
    if (temporary) client::probe_instances_for(*options);
  }
  const auto result = own != nullptr ? own(*options) : run_as_owner(*options, owner_socket);
  const std::string& output = result ? *result : result.error().output;
  if (std::fwrite(output.data(), 1, output.size(), stdout) != output.size() || std::fflush(stdout) != 0) {
    return fatal("cannot write the result");
  }
  return result ? 0 : fatal(result.error().message);
} catch (const std::exception& error) {
  return fatal(error.what());
}

std::string command_names() {
  std::string names = "continuous dump-config redeploy-internal-db";
  for (const auto& command : client::commands()) names += " " + std::string(command.name);
  return names;
}

}  // namespace orchestrator
