// The group, a table of clusters with the worst first, and each problem with its remedy.
#include "client/overview.hpp"

#include <algorithm>
#include <array>
#include <boost/json/serialize.hpp>

#include "client/json_access.hpp"
#include "client/problem_report.hpp"

namespace orchestrator::client {
namespace {

namespace json = boost::json;

enum Level { ok, warning, critical };
constexpr std::array level_names{"ok", "warning", "critical"};

Level level_of(std::string_view severity) {
  if (severity == "critical" || severity == "error") return critical;
  return severity == "warning" ? warning : ok;
}

Level cluster_level(const ClusterHealth& cluster) {
  return level_of(name_of(cluster.level));
}

std::string shown_key(const std::optional<topology::InstanceKey>& key, const char* otherwise) {
  return key ? key_text(*key) : otherwise;
}

std::string shown_lag(std::optional<std::chrono::seconds> lag) {
  return lag ? std::to_string(lag->count()) + " s" : "-";
}

std::string problem_lines(std::string_view level, const std::string& subject, const std::string& problem,
                          const std::string& remedy) {
  return std::string(level) + ": " + subject + ": " + problem + "\n" + (remedy.empty() ? "" : "  -> " + remedy + "\n");
}

using StatusRow = std::vector<std::string>;

StatusRow row_of(const ClusterHealth& health) {
  return {escaped(health.cluster.alias),
          std::string(name_of(health.level)),
          shown_key(health.master, "none"),
          std::to_string(health.cluster.count_instances),
          shown_lag(health.max_lag),
          escaped(health.durability),
          std::string(name_of(health.can_fail_over)) +
              (health.survives_crash && health.can_fail_over == ClusterHealth::Answer::no ? " (lost host)" : ""),
          shown_key(health.successor, "none")};
}

StatusRow row_of(const topology::supervisor::MemberStatus& server) {
  return {shown_key(server.key, ""),
          std::string(to_string(server.role)) + (server.is_stream ? ", stream" : ""),
          shown_key(server.source, "-"),
          shown_lag(server.lag),
          std::string(to_string(server.semi_sync)),
          std::string(to_string(server.state))};
}

std::string aligned(const std::vector<StatusRow>& rows) {
  std::vector<std::size_t> widths(rows.front().size());
  for (const StatusRow& row : rows) {
    std::ranges::transform(row, widths, widths.begin(),
                           [](const std::string& cell, std::size_t width) { return std::max(width, cell.size()); });
  }
  std::string lines;
  for (const StatusRow& row : rows) {
    for (std::size_t at = 0; at + 1 < row.size(); ++at) {
      lines += row.at(at) + std::string(widths.at(at) + 2 - row.at(at).size(), ' ');
    }
    lines += row.back() + "\n";
  }
  return lines;
}

struct Screen {
  std::string text;
  std::string problems;
  Level level = ok;

  void add_group(const GroupSummary& group) {
    text += "orchestrator: " + (group.has_member_list ? escaped(group.summary) : "a single node") + "\n";
    for (const auto& each : group.problems) {
      problems += problem_lines(escaped(each.severity), "orchestrator", escaped(each.problem), escaped(each.remedy));
      level = std::max(level, level_of(each.severity));
    }
  }

  void add_members(const ClusterHealth& cluster) {
    std::vector<StatusRow> rows{{"SERVER", "ROLE", "SOURCE", "LAG", "SEMI-SYNC", "STATE"}};
    for (const auto& server : cluster.members) rows.push_back(row_of(server));
    for (const auto& guest : cluster.guests) {
      rows.push_back({key_text(guest.key), guest.is_standby ? "standby" : "guest", key_text(guest.source),
                      shown_lag(guest.lag), "-", guest.is_replicating ? "ok" : "broken"});
    }
    if (const auto& site = cluster.other_site; site && !site->is_standby) {
      rows.push_back({key_text(site->master), site->answers ? "primary" : "other site", "-", "-", "-",
                      !site->answers       ? "unknown"
                      : site->takes_writes ? "ok"
                                           : "read-only"});
    }
    if (rows.size() > 1) text += "\n" + aligned(rows);
    text += cluster.origins.empty() ? "" : "\n";
    for (const auto& origin : cluster.origins) text += "From " + escaped(origin) + "\n";
  }

  void add_clusters(std::vector<ClusterHealth> clusters) {
    constexpr std::size_t most_rows = 30;  // beyond which clusters without a warning are only counted
    if (clusters.empty()) {
      problems +=
          "warning: no cluster is known\n  -> orchestrator setup HOST:PORT --alias NAME, or, if the accounts are "
          "configured, orchestrator-client discover HOST:PORT\n";
      level = std::max(level, warning);
      return;
    }
    std::ranges::stable_sort(clusters, std::greater(), cluster_level);
    level = std::max(level, cluster_level(clusters.front()));
    std::vector<StatusRow> rows{{"CLUSTER", "HEALTH", "MASTER", "SERVERS", "LAG", "COMMITS", "FAILOVER", "SUCCESSOR"}};
    for (const auto& cluster : clusters) {
      if (rows.size() > most_rows && cluster_level(cluster) == ok) break;
      rows.push_back(row_of(cluster));
      problems += problem_report(cluster);
    }
    text += "\n" + aligned(rows);
    if (const std::size_t others = clusters.size() + 1 - rows.size(); others > 0) {
      text += "and " + std::to_string(others) + " more without a warning\n";
    }
  }

  void add_last_known(const std::vector<topology::ClusterInfo>& clusters) {
    level = critical;
    problems += "critical: no cluster is monitored or recovered: orchestrator has no leader\n";
    text += clusters.empty() ? "" : "\nLast known masters, which may be out of date:\n";
    for (const auto& each : clusters) text += "  " + escaped(each.alias) + ": " + escaped(each.name) + "\n";
  }
};

}  // namespace

std::string show_status(const Invocation& in) {
  auto& api = in.api;
  const auto group = blocking(api->group());
  if (!group && api.failure_of(group.error()).speaker == Speaker::client) throw Stop{api.failure_of(group.error())};
  json::object answers{{"Group", group ? api.latest_answer() : json::value()}};
  api.stay_with_node();
  Screen screen;
  auto summary = group ? *group : GroupSummary();
  if (!summary.has_member_list) {
    const auto own = blocking(api->node_problems());
    if (own && !own->empty()) {
      summary.problems = *own;
      answers["Node"] = api.latest_answer();
    }
  }
  screen.add_group(summary);
  if (group && group->has_member_list && group->leader.empty()) {
    const auto known = blocking(api->clusters());
    answers["Error"] = "orchestrator has no leader";
    answers["LastKnownMasters"] = known ? api.latest_answer() : json::value();
    screen.add_last_known(known ? *known : std::vector<topology::ClusterInfo>());
  } else {
    const auto clusters = api.wait(api->health(in.cluster()));
    if (in.options.json) answers["Clusters"] = api.latest_answer();
    screen.add_clusters(clusters);
    if (!in.cluster().empty() && clusters.size() == 1) screen.add_members(clusters.front());
  }
  answers["Level"] = level_names.at(screen.level);
  std::string output = in.options.json ? json::serialize(answers) + "\n"
                                       : screen.text + (screen.problems.empty() ? "" : "\n") + screen.problems;
  if (screen.level == ok) return output;
  throw Stop{
      Failure{.message = {}, .output = std::move(output), .speaker = Speaker::server, .exit_status = screen.level}};
}

}  // namespace orchestrator::client
