// The commands that remedies name.
#pragma once

#include <optional>
#include <string>
#include <string_view>
#include <utility>
#include <vector>

#include "topology/instance_key.hpp"
#include "topology/text.hpp"

namespace topology {

// A command of the client as a value.
struct Action {
  std::string operation{};  // "rejoin", "end-downtime" …
  InstanceKey instance{};   // default-made if the command is about a cluster, or about all
  std::optional<InstanceKey> destination{};
  std::string cluster{};             // the alias, if the command is about a cluster
  std::vector<std::string> allow{};  // names in topology/refusal.hpp
  bool accept_data_loss = false;
  bool is_conditional = false;  // its remedy states a condition that only an operator can check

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

[[nodiscard]] inline std::string client_command(const Action& action) {
  std::string allowed;
  for (const auto& name : action.allow) {
    allowed += (allowed.empty() ? " --allow " : ",") + name;
  }
  const auto subject = action.instance.hostname.empty() ? action.cluster : action.instance.to_string();
  return (subject.empty() ? "orchestrator-client " + action.operation : client_command(action.operation, subject)) +
         (action.destination ? client_argument(action.destination->to_string(), "destination") : "") + allowed +
         (action.accept_data_loss ? " --accept-data-loss" : "");
}

[[nodiscard]] inline Action conditional(Action action) {
  action.is_conditional = true;
  return action;
}

// A sentence for people, with the actions that it names.
struct Remedy {
  std::string text{};
  std::vector<Action> actions{};

  void append(std::string_view words) { text += words; }
  void append(const Action& action) { append(Remedy{client_command(action), {action}}); }
  void append(const Remedy& other) {
    text += other.text;
    actions.insert(actions.end(), other.actions.begin(), other.actions.end());
  }

  friend bool operator==(const Remedy&, const Remedy&) = default;
};

// Joins words, actions and remedies: make_remedy("start it, or run: ", Action{"recover", master}).
template <class... Parts>
[[nodiscard]] Remedy make_remedy(const Parts&... parts) {
  Remedy remedy;
  (remedy.append(parts), ...);
  return remedy;
}

// A conditional action by its name alone, so that nobody pastes it.
[[nodiscard]] inline Remedy mention(const Action& action) {
  return {action.operation, {conditional(action)}};
}

}  // namespace topology
