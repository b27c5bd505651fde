// The rules that turn a group's status into findings.
#include "api/group_findings.hpp"

#include <fmt/format.h>
#include <fmt/ranges.h>

#include <algorithm>
#include <utility>

#include "topology/detail/shell_command.hpp"

namespace orchestrator::api {
namespace {

using Kind = GroupFinding::Kind;
using Severity = GroupFinding::Severity;

std::string title_of(const std::string& name, const std::string& address) {
  return name.empty() || name == address ? address : fmt::format("{} ({})", name, address);
}

std::string title_of(const MemberStatus& member) {
  return title_of(member.name, member.address);
}

// Members report errors to each other as text, so the cause is recognized by its words. The first match counts.
std::string forwarding_remedy(const MemberStatus& member, std::string_view error) {
  constexpr std::string_view scheme =
      "set HTTPAdvertise on {0} to an https URL if it has UseSSL, and to an http URL if not; then restart it";
  constexpr std::string_view route =
      "open the port of {1} in the firewalls between the nodes; if that URL is wrong, set HTTPAdvertise on {0} and "
      "restart it";
  constexpr std::string_view name = "give {0} an SSLCertFile that names the host of {1}";
  constexpr auto remedies = std::to_array<std::pair<std::string_view, std::string_view>>({
      {"Connection refused",
       "set ListenAddress on {0} so that it listens at {1}, or, if that URL is wrong, set HTTPAdvertise on {0}; then "
       "restart it"},
      {"not connected in time", route},
      {"No route to host", route},
      {"Network is unreachable", route},
      {"its name ", "make the host name of {1} resolve on every node, or set HTTPAdvertise on {0} and restart it"},
      {"hostname mismatch", name},
      {"IP address mismatch", name},
      {"certificate has expired", "renew the SSLCertFile of {0}"},
      {"not yet valid", "synchronize the clocks of the nodes"},
      {"its certificate is refused",
       "set SSLCAFile on the other nodes to the CA that signed the SSLCertFile of {0}; then restart them"},
      {" alert ", "give the other nodes an SSLCertFile that allows clientAuth and that the SSLCAFile of {0} accepts"},
      {"TLS handshake", scheme},
      {"ended before the answer", scheme},
      {"Connection reset", scheme},
      {"refuses this node",
       "give all nodes the same AuthenticationMethod, HTTPAuthUser, HTTPAuthPassword and SSLValidOUs; then restart "
       "them"},
      {"HTTP status 403", "add the host name that the proxy at {1} sends to HTTPAllowedHosts on {0}; then reload it"},
      {" file ", "correct that file on the node that reports it"},
  });
  const auto found = std::ranges::find_if(remedies, [&](const auto& each) { return error.contains(each.first); });
  const std::string_view remedy = found != remedies.end() ? found->second
                                                          : "set HTTPAdvertise on {0} to a URL that reaches this "
                                                            "member, and no other, from every node; then restart it";
  return fmt::format(fmt::runtime(remedy), member.address, member.uri);
}

void check_certificates(const std::string& title, const std::string& address, const std::string& expiring,
                        GroupReport& report) {
  if (expiring.empty()) return;
  report.findings.push_back({Kind::certificate_expiry, Severity::warning, address,
                             fmt::format("on {}, {}", title, expiring), "renew it; new connections take the new file"});
}

class Examination {
 public:
  explicit Examination(const GroupStatus& group) : group_(group) {
    for (const auto& member : group.members) {
      if (member.is_voter) voters_.push_back(title_of(member));
    }
  }

  GroupReport run() && {
    count_voters();
    check_other_groups();
    for (const auto& member : group_.members) {
      check_contact(member);
      check_forwarding(member);
      check_listed(member);
      check_space(member);
      check_agreement(member);
      check_certificates(title_of(member), member.address, member.expiring_certificates, report_);
    }
    check_configured_nodes();
    std::ranges::stable_sort(report_.findings, std::greater(), &GroupFinding::severity);
    return std::move(report_);
  }

 private:
  void add(Kind kind, Severity severity, const std::string& address, std::string message, std::string remedy) {
    report_.findings.push_back({kind, severity, address, std::move(message), std::move(remedy)});
  }

  [[nodiscard]] bool is_silent(const MemberStatus& member) const { return group_.has_leader_view && !member.is_heard; }

  [[nodiscard]] std::string removal_of(const MemberStatus& member) const {
    const auto command = topology::shell_command("orchestrator-client raft-remove-peer {}", member.address);
    return group_.leader_uri.empty()
               ? command
               : command + topology::shell_command(" -U {}", group_.leader_uri + group_.leader_prefix + "/api");
  }

  void count_voters() {
    const auto quorum = voters_.size() / 2 + 1;
    if (group_.leader.empty()) {
      report_.summary = "the group has no leader, so nothing is recovered";
      report_no_leader(quorum);
    } else if (!group_.has_leader_view) {
      report_.summary = "how many failures the group survives is unknown until the leader answers over HTTP";
    } else {
      const auto heard = static_cast<std::size_t>(
          std::ranges::count_if(group_.members, [](const auto& member) { return member.is_voter && member.is_heard; }));
      const auto unable = static_cast<std::size_t>(std::ranges::count_if(group_.members, [](const auto& member) {
        return member.is_voter && member.is_heard &&
               (member.is_low_on_space || (!member.login_error.empty() && !member.has_previous_login));
      }));
      const auto spare = heard - std::min(heard, quorum + unable);
      report_.failure_tolerance = spare;
      report_.summary = fmt::format("{} of {} voters in contact; the group survives {} more failure{}", heard,
                                    voters_.size(), spare, spare == 1 ? "" : "s");
      check_disks(heard, quorum);
    }
  }

  void check_disks(std::size_t heard, std::size_t quorum) {
    std::vector<std::string> full;
    bool is_leader_full = false;
    for (const auto& member : group_.members) {
      if (member.is_voter && member.is_heard && member.is_low_on_space) {
        full.push_back(title_of(member));
        is_leader_full = is_leader_full || member.address == group_.leader;
      }
    }
    if (full.empty() || (heard - full.size() >= quorum && !is_leader_full)) return;
    report_.summary =
        fmt::format("{} of {} voters can write; nothing is recovered", heard - full.size(), voters_.size());
    add(Kind::no_quorum, Severity::error, "",
        fmt::format("the group cannot record a recovery, because the disk is full on {}", fmt::join(full, " and ")),
        "free space on the file system of RaftDataDir there");
  }

  void report_no_leader(std::size_t quorum) {
    if (voters_.empty()) {
      add(Kind::no_leader, Severity::error, "", "no leader is known: this node has not joined a group yet",
          "start the nodes in RaftNodes or RaftJoin; the log names the ones it waits for");
    } else if (voters_.size() > 1 || group_.foreign_nodes.empty()) {
      add(Kind::no_leader, Severity::error, "",
          fmt::format("no leader is known; an election needs {} of these voters: {}", quorum, fmt::join(voters_, ", ")),
          "start the missing voters and check that they reach each other; if a majority is gone for good, stop one "
          "survivor and run there: orchestrator refound");
    }
  }

  void check_other_groups() {
    for (const auto& other : group_.foreign_nodes) {
      const bool is_alone = voters_.size() == 1;
      add(Kind::second_group, Severity::error, other.address,
          fmt::format("{} is in RaftNodes or RaftJoin but belongs to another group",
                      title_of(other.name, other.address)),
          fmt::format("if {0} should join {1} group, stop it, move its RaftDataDir away (its state is discarded) and "
                      "start it with RaftJoin set to [\"{2}\"]; otherwise remove {3} from this node's configuration",
                      is_alone ? "this node" : other.address, is_alone ? "that" : "this",
                      is_alone ? other.address : group_.advertise, other.address));
    }
  }

  void check_contact(const MemberStatus& member) {
    if (!is_silent(member)) return;
    const auto duration = member.silent_for ? fmt::format(" for {} s", member.silent_for->count()) : "";
    add(Kind::silent_member, member.is_voter ? Severity::error : Severity::warning, member.address,
        fmt::format("the leader has not heard from {} {}{}; {}", member.is_voter ? "voter" : "learner",
                    title_of(member), duration, report_.summary),
        "start it, or, if it is gone for good, run: " + removal_of(member));
  }

  // Why requests for this member would not reach it; "" if nothing is known against it.
  [[nodiscard]] std::string forwarding_error(const MemberStatus& member) const {
    const auto twin = std::ranges::find_if(group_.members, [&](const MemberStatus& other) {
      return other.name != member.name && other.uri == member.uri && !is_silent(other);
    });
    if (member.uri.empty() || twin == group_.members.end()) return member.http_error;
    return title_of(*twin) + " advertises the same address";
  }

  // A member that is down answers nowhere; that is another finding.
  void check_forwarding(const MemberStatus& member) {
    const auto error = group_.leader.empty() || is_silent(member) ? "" : forwarding_error(member);
    if (error.empty()) return;
    const bool leads = member.address == group_.leader;
    add(Kind::forwarding, leads ? Severity::error : Severity::warning, member.address,
        fmt::format("requests cannot be forwarded to {} at {}{}: {}",
                    leads ? "the leader " + title_of(member) : title_of(member), member.uri,
                    leads ? "" : " once it leads", error),
        forwarding_remedy(member, error));
  }

  void check_space(const MemberStatus& member) {
    if (!member.is_low_on_space) return;
    const bool leads = member.address == group_.leader;
    add(Kind::low_space, leads ? Severity::error : Severity::warning, member.address,
        fmt::format("{} is low on disk space, so {}", title_of(member),
                    leads ? "nothing is recovered while it leads" : "it cannot lead or count toward a quorum"),
        "free space on the file system of its RaftDataDir");
  }

  void check_agreement(const MemberStatus& member) {
    if (!member.is_voter || is_silent(member)) return;
    if (!member.other_settings.empty()) {
      add(Kind::other_settings, Severity::warning, member.address,
          fmt::format("{} would act differently as the leader; its settings differ in {}", title_of(member),
                      member.other_settings),
          "give all nodes the same values, then run: orchestrator-client reload");
    }
    if (!member.login_error.empty()) {
      add(Kind::login_refused, Severity::warning, member.address,
          fmt::format("{} {}: {}", title_of(member),
                      member.has_previous_login ? "can log in only with its previous password"
                                                : "cannot log in, and could not recover that cluster",
                      member.login_error),
          "correct its MySQLTopologyUser, password and TLS files, or the account on the server; then run: "
          "orchestrator-client reload");
    }
  }

  void check_listed(const MemberStatus& member) {
    const auto& listed = group_.configured_nodes;
    if (!member.is_voter || listed.empty() || std::ranges::count(listed, member.address) > 0) return;
    add(Kind::unlisted_voter, Severity::warning, member.address,
        fmt::format("{} votes but is not in RaftNodes; editing RaftNodes removes no member", title_of(member)),
        "add it to RaftNodes and restart this node, or stop it and run: " + removal_of(member));
  }

  void check_configured_nodes() {
    if (group_.members.empty()) return;
    for (const auto& address : group_.configured_nodes) {
      if (std::ranges::count(group_.members, address, &MemberStatus::address) == 0 &&
          std::ranges::count(group_.foreign_nodes, address, &ForeignNode::address) == 0) {
        add(Kind::not_a_member, Severity::warning, address, address + " is in RaftNodes but is not a member",
            "start it with an empty RaftDataDir so that it joins, or remove it from RaftNodes and restart this node");
      }
    }
  }

  const GroupStatus& group_;
  std::vector<std::string> voters_;
  GroupReport report_;
};

}  // namespace

std::string_view to_string(Kind kind) noexcept {
  return topology::enum_name(kind);
}

std::string_view to_string(Severity severity) noexcept {
  return severity == Severity::error ? "error" : "warning";
}

GroupReport examine_group(const GroupStatus& group) {
  auto report = group.name.empty() ? GroupReport{} : Examination(group).run();
  check_certificates("this node", "", group.expiring_certificates, report);
  return report;
}

}  // namespace orchestrator::api
