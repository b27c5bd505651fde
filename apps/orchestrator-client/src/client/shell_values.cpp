// Asks the system for names.
#include "client/shell_values.hpp"

#include <netdb.h>
#include <unistd.h>

#include <array>
#include <cstdlib>

#include "orchestrator/detail/text.hpp"
#include "orchestrator/detail/user_name.hpp"

namespace orchestrator::client {
namespace {

std::string host_name() {
  std::array<char, 256> name{};
  return gethostname(name.data(), name.size() - 1) == 0 ? name.data() : "";
}

std::string complete_host_name() {
  std::string name = host_name();
  addrinfo hints{};
  hints.ai_flags = AI_CANONNAME;
  hints.ai_socktype = SOCK_STREAM;
  addrinfo* found = nullptr;
  if (getaddrinfo(name.c_str(), nullptr, &hints, &found) != 0) return name;
  std::string complete = found->ai_canonname == nullptr ? name : found->ai_canonname;
  freeaddrinfo(found);
  return complete;
}

std::optional<std::string> known(std::string value) {
  return value.empty() ? std::nullopt : std::optional(std::move(value));
}

std::optional<std::string> output_of(std::string_view command) {
  std::string words;  // separated by one blank, the program without its folder
  for (auto word : words_of(command, " \t\r\n")) {
    if (words.empty()) word.remove_prefix(word.rfind('/') + 1);  // npos + 1 is 0
    words += (words.empty() ? "" : " ") + std::string(word);
  }
  if (words == "hostname" || words == "uname -n") return known(host_name());
  if (words == "hostname -s" || words == "hostname --short") {
    return known(host_name().substr(0, host_name().find('.')));
  }
  if (words == "hostname -f" || words == "hostname --fqdn" || words == "hostname --long") {
    return known(complete_host_name());
  }
  if (words == "whoami" || words == "id -un") return known(user_name());
  return std::nullopt;
}

std::optional<std::string> variable(std::string_view name) {
  if (const char* value = std::getenv(std::string(name).c_str())) return value;
  return name == "HOSTNAME" ? known(host_name()) : std::nullopt;
}

}  // namespace

ShellValues values_of_this_machine() {
  ShellValues values;
  values.variable = variable;
  values.output = output_of;
  return values;
}

}  // namespace orchestrator::client
