// Puts together what the parts know.
#include "node/node_health.hpp"

#include <algorithm>
#include <utility>

#include "api/services.hpp"
#include "settings/group_settings.hpp"

namespace orchestrator {
namespace {

api::GroupRole to_api(const group::GroupStatus& status) {
  switch (status.role) {
    case consensus::Role::leader:
      return api::GroupRole::leader;
    case consensus::Role::follower:
      return status.members.empty() ? api::GroupRole::candidate : api::GroupRole::follower;
    case consensus::Role::pre_candidate:
    case consensus::Role::candidate:
      return api::GroupRole::candidate;
  }
  return api::GroupRole::shutdown;
}

// With RaftEnabled, add_contacts() adds what is learned over HTTP, and the healthy members.
api::GroupStatus to_api(const group::GroupStatus& status, const Configuration& configuration, std::string leader_uri) {
  const auto& raft = configuration.raft;
  api::GroupStatus group;
  group.role = to_api(status);
  group.bind = raft.bind;
  group.advertise = raft.advertise;
  group.leader_uri = std::move(leader_uri);
  group.quorum = status.is_part_of_quorum ? api::GroupStatus::Quorum::present : api::GroupStatus::Quorum::lost;
  if (!raft.enabled) {
    group.leader = status.leader_address.empty() ? "" : raft.advertise;
    group.peers = {raft.advertise};
    group.healthy_members = {raft.advertise};
    if (status.led_by) {
      group.leader = status.led_by->uri;
      auto& active = group.active_node.emplace();
      active.hostname = status.led_by->name;
      active.started_at = status.led_by->since;
    }
    return group;
  }
  group.leader = status.leader_address;
  group.name = status.name;
  group.group_id = status.group_id;
  group.configured_nodes = status.configured.nodes;
  group.has_leader_view = status.role == consensus::Role::leader;
  group.leader_prefix = configuration.http.url_prefix;
  for (const auto& other : status.foreign_nodes) {
    group.foreign_nodes.push_back({other.name, other.address});
  }
  for (const auto& member : status.members) {
    const bool is_voter = member.kind == group::GroupMember::Kind::voter;
    group.members.push_back({member.name, member.address, is_voter, member.heard, member.lag});
    group.members.back().is_low_on_space = member.is_low_on_space;
    if (member.silent_for && !member.heard) {
      group.members.back().silent_for = std::chrono::duration_cast<std::chrono::seconds>(*member.silent_for);
    }
    if (is_voter) {
      group.peers.push_back(member.address);
    }
  }
  return group;
}

const api::MemberStatus* member_named(const api::GroupStatus& group, const std::string& name) {
  const auto found = std::ranges::find(group.members, name, &api::MemberStatus::name);
  return found == group.members.end() ? nullptr : &*found;
}

void adopt_agreement(api::MemberStatus& member, const api::MemberStatus& seen) {
  member.other_settings = seen.other_settings;
  member.login_error = seen.login_error;
  member.expiring_certificates = seen.expiring_certificates;
  member.has_previous_login = seen.has_previous_login;
}

// The two lists differ for a moment after a change of membership.
void adopt_leader_view(api::GroupStatus& group, const api::GroupStatus& leader) {
  const auto is_listed = [&](const api::MemberStatus& member) { return member_named(leader, member.name) != nullptr; };
  if (leader.leader != leader.advertise || !std::ranges::all_of(group.members, is_listed)) {
    return;
  }
  group.has_leader_view = true;
  for (auto& member : group.members) {
    const auto& seen = *member_named(leader, member.name);
    member.is_heard = seen.is_heard;
    member.lag = seen.lag;
    adopt_agreement(member, seen);
    member.is_low_on_space = seen.is_low_on_space;
    member.silent_for = seen.silent_for;
  }
}

// A node cannot test its own HTTP address from outside, so it takes the word of the others.
void adopt_own_http_error(api::GroupStatus& group, const api::GroupStatus& other) {
  const auto own = std::ranges::find(group.members, group.name, &api::MemberStatus::name);
  const auto* seen = member_named(other, group.name);
  if (own != group.members.end() && seen != nullptr && seen->uri == own->uri && !seen->http_error.empty()) {
    own->http_error = seen->http_error + " (reported by " + other.advertise + ")";
  }
}

}  // namespace

NodeHealth::NodeHealth(const Configuration& configuration, std::string hostname, const group::Group& group,
                       const LeadershipController& controller, const NodeRegistry& node_registry)
    : configuration_(configuration),
      hostname_(std::move(hostname)),
      group_(group),
      controller_(controller),
      node_registry_(node_registry) {}

std::string NodeHealth::own_uri() const {
  return orchestrator::own_uri(configuration_, hostname_, port_);
}

api::GroupStatus NodeHealth::group_status() const {
  const auto status = group_.status();
  const bool leads = controller_.leader_services() != nullptr;
  const auto other = status.led_by ? status.led_by->uri : node_registry_.uri_of(status.leader_name);
  auto known = to_api(status, configuration_, leads ? own_uri() : other);
  if (leads) {
    known.role = api::GroupRole::leader;
  } else if (known.role == api::GroupRole::leader) {
    known.role = api::GroupRole::candidate;  // its services have not started yet
  }
  if (!failure_.empty()) {
    known.role = api::GroupRole::shutdown;
  }
  if (!leads) {
    known.leader_hostname = status.led_by ? status.led_by->name : node_registry_.hostname_of(status.leader_name);
  }
  if (configuration_.raft.enabled) {
    add_contacts(known);
  } else {
    known.expiring_certificates = expiring_certificates_;
  }
  return known;
}

void NodeHealth::add_contacts(api::GroupStatus& group) const {
  for (auto& member : group.members) {
    member.uri = node_registry_.uri_of(member.name);
    if (const auto found = agreement_.find(member.name); found != agreement_.end()) {
      adopt_agreement(member, found->second);
    }
  }
  for (auto& member : group.members) {
    const auto found = contacts_.find(member.name);
    if (found == contacts_.end() || found->second.uri != member.uri) {
      continue;
    }
    const auto& contact = found->second;
    member.http_error = contact.error;
    if (!contact.status) {
      continue;
    }
    adopt_own_http_error(group, *contact.status);
    if (member.address == group.leader) {
      group.leader_prefix = contact.prefix;
      adopt_leader_view(group, *contact.status);
    }
  }
  for (const auto& member : group.members) {
    if (group.has_leader_view && member.is_voter && member.is_heard) {
      group.healthy_members.push_back(member.address);
    }
  }
}

std::string NodeHealth::trouble() const {
  if (!failure_.empty()) {
    return failure_;
  }
  if (!backend_trouble_.empty()) {
    return backend_trouble_;
  }
  const auto status = group_.status();
  if (!status.is_part_of_quorum) {
    return std::string(api::no_quorum_text) + status.trouble;
  }
  const auto leader_services = controller_.leader_services();
  return leader_services ? leader_services->recorder().trouble() : std::string();
}

http::Leadership NodeHealth::leadership() const {
  if (controller_.leader_services()) {
    return http::ThisNodeLeads{};
  }
  const auto status = group_.status();
  if (status.led_by) {
    return http::LeaderAt{status.led_by->uri, status.led_by->api_key};
  }
  auto uri = node_registry_.uri_of(status.leader_name);
  if (status.leader_name == status.name || uri.empty()) {
    return http::NobodyLeads{};
  }
  return http::LeaderAt{std::move(uri), group_.api_key_of(status.leader_name)};
}

}  // namespace orchestrator
