// Turns the configuration into the client's options, and the client's result into the Go binary's streams.
#include "server/client_command.hpp"

#include <unistd.h>

#include <array>
#include <boost/json/parse.hpp>
#include <boost/json/serialize.hpp>
#include <cstdio>
#include <cstdlib>
#include <ctime>
#include <optional>

#include "client/commands.hpp"
#include "client/instance_argument.hpp"
#include "client/server_program.hpp"
#include "orchestrator/detail/text.hpp"
#include "server/temporary_server.hpp"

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
    if (const char* const value = std::getenv(name)) variables.emplace(name, value);
  }
  return variables;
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
  return message.ends_with("Unauthorized") || message.contains("Unauthorized: this needs the role") ||
         message.contains("needs an identity");
}

// The Go program's commands worked on the database, whatever the AuthenticationMethod. Here the server's user and root,
// who can read the state too, get a token through the local socket when the server wants more than they have.
client::Result<std::string> run_as_owner(client::Options options, const std::optional<LocalNode>& node) {
  const auto inform = [](const std::string& text) { log_line("INFO", text); };
  auto result = client::run_as_server_program(options, inform);
  if (result || !lacks_rights(result.error().message) || !options.token.empty() || !node) {
    return result;
  }
  const auto token = node->borrow_token();
  if (!token) return result;
  options.token = *token;
  return client::run_as_server_program(options, inform);
}

client::Options pointed_at(const LocalNode& node, client::Options options) {
  const auto access = node.client_options();
  options.api = access.urls;
  options.socket_path = access.socket_path;
  options.verifies_certificate = options.verifies_certificate && access.verifies_certificate;
  options.ca_file = access.ca_file;
  if (options.cert_file.empty() && !access.certificate_file.empty()) {
    options.cert_file = access.certificate_file;
    options.key_file = access.key_file;
  }
  options.user = access.user;
  options.password = access.password;
  options.default_port = node.default_port();
  return options;
}

}  // namespace

int run_client_command(const ClientCommand& command) try {
  auto options = client::parse_options(command.arguments, credential_variables());
  if (!options) return fatal(options.error().message);
  options->command = command.name;
  options->progress = isatty(STDERR_FILENO) != 0;
  options->is_terminal = isatty(STDOUT_FILENO) != 0;
  std::optional<TemporaryServer> temporary;
  std::optional<LocalNode> node;
  const auto own = own_command(command.name);
  if (own != nullptr && options->help) return std::fputs(usage_text().c_str(), stdout) < 0 ? 1 : 0;
  if (!options->help && command.name != "help" && (own != nullptr || client::find_command(command.name))) {
    const auto found = LocalNode::find(command.config_file);
    if (!found) {
      std::fputs(to_lines(found.error().diagnostics).c_str(), stderr);
      return fatal("the configuration cannot be used");
    }
    node = *found;
    if (!node->locate()) temporary.emplace(*node);
    *options = pointed_at(*node, *options);
    if (temporary) client::probe_instances_for(*options);
  }
  const auto result = own != nullptr ? own(*options) : run_as_owner(*options, node);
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
