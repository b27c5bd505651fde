// What this node says of itself and of its group to those who ask.
#pragma once

#include <cstdint>
#include <map>
#include <optional>
#include <string>
#include <utility>

#include "api/objects.hpp"
#include "configuration/configuration.hpp"
#include "group/group.hpp"
#include "http/leadership.hpp"
#include "node/leadership_controller.hpp"
#include "node/node_registry.hpp"

namespace orchestrator {

// The outcome of asking another member for its raft-status.
struct MemberContact {
  std::string uri{};     // where it was asked
  std::string prefix{};  // its URLPrefix
  std::string error{};
  std::optional<api::GroupStatus> status{};  // without an error
};

// Confined to one executor; what it refers to outlives it.
class NodeHealth {
 public:
  NodeHealth(const Configuration& configuration, std::string hostname, const group::Group& group,
             const LeadershipController& controller, const NodeRegistry& node_registry);

  [[nodiscard]] api::GroupStatus group_status() const;
  // Why this node is not healthy; "" when it is.
  [[nodiscard]] std::string trouble() const;
  // Who answers for the group.
  [[nodiscard]] http::Leadership leadership() const;
  // Where others reach this node's HTTP server.
  [[nodiscard]] std::string own_uri() const;

  // News for this node's word.
  void serves_on(std::uint16_t port) { port_ = port; }
  void set_contact(const std::string& member, MemberContact contact) { contacts_[member] = std::move(contact); }
  void forget_contact(const std::string& member) { contacts_.erase(member); }
  // What AgreementWatch has found out, by the member's name.
  void set_agreement(std::map<std::string, api::MemberStatus> members) { agreement_ = std::move(members); }
  // See describe_expiring().
  void set_expiring_certificates(std::string text) { expiring_certificates_ = std::move(text); }
  [[nodiscard]] const std::string& expiring_certificates() const { return expiring_certificates_; }
  // Why the state waits for its database; "": it does not any more.
  void backend_is(std::string trouble) { backend_trouble_ = std::move(trouble); }
  [[nodiscard]] bool can_write_state() const { return backend_trouble_.empty(); }
  // Why the group cannot go on here, which is final.
  void has_failed(std::string failure) { failure_ = std::move(failure); }
  [[nodiscard]] const std::string& failure() const { return failure_; }

 private:
  void add_contacts(api::GroupStatus& group) const;

  const Configuration& configuration_;
  std::string hostname_;
  const group::Group& group_;
  const LeadershipController& controller_;
  const NodeRegistry& node_registry_;
  std::uint16_t port_ = 0;
  std::string backend_trouble_;
  std::string failure_;
  std::map<std::string, api::MemberStatus> agreement_;
  std::string expiring_certificates_;
  std::map<std::string, MemberContact> contacts_;  // by the member's name
};

}  // namespace orchestrator
