// Examines the group of a running server: what the server reports of it, and the clock against the leader's.
#include <fmt/format.h>

#include <boost/json.hpp>
#include <cmath>
#include <ctime>
#include <optional>

#include "doctor/examination.hpp"
#include "doctor/server_question.hpp"

namespace orchestrator::doctor {
namespace {

constexpr double tolerable_seconds = 2;

// Seconds by which this clock is ahead of the one that dated the answer.
std::optional<double> clock_lead(const http::Response& response) {
  const auto date = response.headers.find("Date");
  std::tm parts{};
  if (!date || ::strptime(std::string(*date).c_str(), "%a, %d %b %Y %H:%M:%S", &parts) == nullptr) {
    return std::nullopt;
  }
  return std::difftime(std::time(nullptr), ::timegm(&parts));
}

Finding compare_clocks(const Configuration& configuration, const std::string& leader_uri) {
  const auto leader = http::parse_node_address(leader_uri);
  if (!leader) return not_checked("clock", "the leader's HTTP address is not known yet");
  const auto answer = ask_other_node(configuration, *leader, "/health/leader");
  const auto* response = std::get_if<http::Response>(&answer);
  const auto lead = response != nullptr && response->status == 200 ? clock_lead(*response) : std::nullopt;
  if (!lead) {
    return not_checked("clock", "the leader does not answer at " + leader_uri, "check HTTPAdvertise on the leader");
  }
  if (std::abs(*lead) > tolerable_seconds) {
    return {Grade::doubtful, "clock", fmt::format("is {:+.0f} s off that of the leader at {}", *lead, leader_uri),
            "let NTP set both; downtimes and certificates go by the clock"};
  }
  return {Grade::good, "clock", "agrees with that of the leader at " + leader_uri, ""};
}

}  // namespace

Membership examine_group(const Configuration& configuration, Findings& findings) {
  const auto status = ask_server(configuration, "/api/raft-status");
  if (!status.error.empty()) {
    findings.push_back(not_checked("group", status.error));
    return {};
  }
  Membership membership;
  for (const auto& address : list_of(member(status.body, "Peers"))) {
    if (address.is_string()) membership.voters.emplace(address.get_string());
  }
  const auto leader = text_of(status.body, "Leader");
  if (!leader.empty()) {
    const auto role = text_of(status.body, "State");
    findings.push_back({Grade::good, "quorum", fmt::format("{} leads; this node is {}", leader, role), ""});
  }
  const auto& reported = member(status.body, "Findings");
  if (reported.is_null() && leader.empty()) {
    findings.push_back({Grade::bad, "quorum", "no leader is known to this node", "see its log"});
  } else if (reported.is_null() && configuration.raft.enabled) {
    findings.push_back(not_checked("group", "the running server does not report its members", "restart it"));
  } else if (!reported.is_null() && !leader.empty()) {
    const auto& tolerance = member(status.body, "FailureTolerance");
    const bool is_alone = membership.voters.size() == 1;
    const bool has_spare = !tolerance.is_null() && tolerance != 0;
    findings.push_back(
        {has_spare || is_alone ? Grade::good : Grade::doubtful, "group", text_of(status.body, "Summary"), ""});
  }
  for (const auto& entry : list_of(reported)) {
    const auto kind = text_of(entry, "Kind");
    findings.push_back({text_of(entry, "Severity") == "error" ? Grade::bad : Grade::doubtful,
                        kind == "no-leader" ? "quorum" : "group", text_of(entry, "Message"), text_of(entry, "Remedy")});
    if (kind == "second-group") membership.foreign.insert(text_of(entry, "Address"));
  }
  const bool has_only_a_socket = !configuration.raft.enabled && !configuration.http.listen_socket.empty();
  if (!leader.empty() && !has_only_a_socket) {
    findings.push_back(compare_clocks(configuration, text_of(status.body, "LeaderURI")));
  }
  return membership;
}

}  // namespace orchestrator::doctor
