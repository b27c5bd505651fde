// Examines the group of a running server: what the server reports of it, and the clock against the leader's.
#include <fmt/format.h>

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
  OwnServer server(configuration);
  const auto status = blocking(server.group());
  if (!status) {
    findings.push_back(not_checked("group", status.error().message));
    return {};
  }
  Membership membership;
  membership.voters.insert(status->voters.begin(), status->voters.end());
  const auto& leader = status->leader;
  if (!leader.empty()) {
    findings.push_back(
        {Grade::good, "quorum", fmt::format("{} leads; this node is {}", leader, status->own_state), ""});
  }
  if (!status->has_member_list && leader.empty()) {
    findings.push_back({Grade::bad, "quorum", "no leader is known to this node", "see its log"});
  } else if (!status->has_member_list && configuration.raft.enabled) {
    findings.push_back(not_checked("group", "the running server does not report its members", "restart it"));
  } else if (status->has_member_list && !leader.empty()) {
    const bool is_alone = membership.voters.size() == 1;
    const bool has_spare = status->failure_tolerance.value_or(0) > 0;
    findings.push_back({has_spare || is_alone ? Grade::good : Grade::doubtful, "group", status->summary, ""});
  }
  for (const auto& each : status->problems) {
    findings.push_back({each.severity == "error" ? Grade::bad : Grade::doubtful,
                        each.kind == "no-leader" ? "quorum" : "group", each.problem, each.remedy});
    if (each.kind == "second-group") membership.foreign.insert(each.address);
  }
  const bool has_only_a_socket = !configuration.raft.enabled && !configuration.http.listen_socket.empty();
  if (!leader.empty() && !has_only_a_socket) {
    findings.push_back(compare_clocks(configuration, status->leader_url));
  }
  return membership;
}

}  // namespace orchestrator::doctor
