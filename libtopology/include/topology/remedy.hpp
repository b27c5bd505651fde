// The commands that remedies name.
#pragma once

#include <optional>
#include <string>
#include <string_view>

#include "topology/instance_key.hpp"
#include "topology/text.hpp"

namespace topology {

// A command of the client as a value.
struct Action {
  std::string operation{};  // "rejoin", "end-downtime" …
  InstanceKey instance{};   // default-made if the command is about a cluster, or about all
  std::optional<InstanceKey> destination{};

  friend bool operator==(const Action&, const Action&) = default;
};

// A blank and the name, for a POSIX shell. A name that looks like an option becomes the value of the given one.
[[nodiscard]] inline std::string client_argument(std::string_view name, const std::string& option) {
  return (name.starts_with('-') ? " --" + option + "=" : " ") + shell_word(name);
}

// "orchestrator-client COMMAND SUBJECT". The subject is a server or a cluster.
[[nodiscard]] inline std::string client_command(std::string_view command, std::string_view subject) {
  return "orchestrator-client " + std::string(command) + client_argument(subject, "instance");
}

[[nodiscard]] inline std::string client_command(std::string_view command, const InstanceKey& server) {
  return client_command(command, server.to_string());
}

}  // namespace topology
