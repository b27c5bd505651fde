// The group, a table of clusters with the worst first, and each problem with its remedy.
#include "client/overview.hpp"

#include <algorithm>
#include <array>
#include <boost/json/serialize.hpp>

#include "client/api_session.hpp"
#include "client/health.hpp"
#include "client/instance_argument.hpp"
#include "client/json_access.hpp"

namespace orchestrator::client {
namespace {

namespace json = boost::json;

enum Level { ok, warning, critical, unknown };
constexpr std::array level_names{"ok", "warning", "critical", "unknown"};

Level level_of(const json::value& severity) {
  if (severity == "critical" || severity == "error") return critical;
  return severity == "warning" ? warning : ok;
}

Level cluster_level(const ClusterHealth& cluster) {
  return level_of(json::value(name_of(cluster.level)));
}

std::string shown_key(const std::optional<topology::InstanceKey>& key, const char* otherwise) {
  return key ? display_key(escaped(key->hostname), std::to_string(key->port)) : otherwise;
}

std::string shown_lag(std::optional<std::chrono::seconds> lag) {
  return lag ? std::to_string(lag->count()) + " s" : "-";
}

std::string problem_lines(std::string_view level, const std::string& subject, const std::string& problem,
                          const std::string& remedy) {
  return std::string(level) + ": " + subject + ": " + problem + "\n" + (remedy.empty() ? "" : "  -> " + remedy + "\n");
}

std::vector<ClusterHealth> read_clusters(const json::array& list) try {
  std::vector<ClusterHealth> clusters;
  for (const auto& each : list) decode(each, clusters.emplace_back());
  return clusters;
} catch (const std::exception&) {
  throw Stop{Failure{"the health of a cluster has an unexpected form"}};
}

using StatusRow = std::vector<std::string>;

StatusRow row_of(const ClusterHealth& health) {
  return {escaped(health.cluster.alias),
          std::string(name_of(health.level)),
          shown_key(health.master, "none"),
          std::to_string(health.cluster.count_instances),
          shown_lag(health.max_lag),
          escaped(health.durability),
          std::string(name_of(health.can_fail_over)),
          shown_key(health.successor, "none")};
}

StatusRow row_of(const topology::supervisor::MemberStatus& server) {
  return {shown_key(server.key, ""), std::string(to_string(server.role)),      shown_key(server.source, "-"),
          shown_lag(server.lag),     std::string(to_string(server.semi_sync)), std::string(to_string(server.state))};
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

  void add_group(const json::value& group) {
    if (member_or_null(group, "Members").is_null()) {
      text += "orchestrator: a single node\n";
      return;
    }
    text += "orchestrator: " + text_member(group, "Summary") + "\n";
    for (const auto& finding : list_of(member(group, "Findings"))) {
      problems += problem_lines(text_member(finding, "Severity"), "orchestrator", text_member(finding, "Message"),
                                text_member(finding, "Remedy"));
      level = std::max(level, level_of(member(finding, "Severity")));
    }
  }

  void add_members(const ClusterHealth& cluster) {
    std::vector<StatusRow> rows{{"SERVER", "ROLE", "SOURCE", "LAG", "SEMI-SYNC", "STATE"}};
    for (const auto& server : cluster.members) rows.push_back(row_of(server));
    if (rows.size() > 1) text += "\n" + aligned(rows);
    text += cluster.origins.empty() ? "" : "\n";
    for (const auto& origin : cluster.origins) text += "From " + escaped(origin) + "\n";
  }

  void add_clusters(std::vector<ClusterHealth> clusters) {
    constexpr std::size_t most_rows = 30;  // beyond which clusters without a warning are only counted
    if (clusters.empty()) {
      problems += "warning: no cluster is known\n  -> orchestrator-client discover HOST:PORT\n";
      level = std::max(level, warning);
      return;
    }
    std::ranges::stable_sort(clusters, std::greater(), cluster_level);
    level = std::max(level, cluster_level(clusters.front()));
    std::vector<StatusRow> rows{{"CLUSTER", "HEALTH", "MASTER", "SERVERS", "LAG", "COMMITS", "FAILOVER", "SUCCESSOR"}};
    for (const auto& cluster : clusters) {
      if (rows.size() > most_rows && cluster_level(cluster) == ok) break;
      rows.push_back(row_of(cluster));
      for (const auto& each : cluster.problems) {
        const auto subject = rows.back().front() + (each.instance ? ": " : "") + shown_key(each.instance, "");
        problems += problem_lines(name_of(each.level), subject, escaped(each.problem), escaped(each.remedy));
      }
    }
    text += "\n" + aligned(rows);
    if (const std::size_t others = clusters.size() + 1 - rows.size(); others > 0) {
      text += "and " + std::to_string(others) + " more without a warning\n";
    }
  }

  void add_last_known(const json::value& error, const json::array& masters) {
    level = critical;
    problems += "critical: no cluster is monitored or recovered: " + text_of(error) + "\n";
    text += masters.empty() ? "" : "\nLast known masters, which may be out of date:\n";
    for (const auto& master : masters) {
      text += "  " + text_member(master, "ClusterAlias") + ": " + text_member(master, "ClusterName") + "\n";
    }
  }
};

}  // namespace

Result<std::string> render_status(json::object facts, bool as_json, StatusDetail detail) {
  Screen screen;
  screen.add_group(facts["Group"]);
  if (facts.contains("Error")) {
    screen.add_last_known(facts.at("Error"), list_of(facts.at("LastKnownMasters")));
  } else {
    const auto clusters = read_clusters(list_of(facts["Clusters"]));
    screen.add_clusters(clusters);
    if (detail == StatusDetail::servers && clusters.size() == 1) screen.add_members(clusters.front());
  }
  facts["Level"] = level_names.at(screen.level);
  std::string output =
      as_json ? json::serialize(facts) + "\n" : screen.text + (screen.problems.empty() ? "" : "\n") + screen.problems;
  if (screen.level == ok) return output;
  return Failure{.message = {}, .output = std::move(output), .speaker = Speaker::server, .exit_status = screen.level};
}

Result<std::string> show_status(const Options& options, const std::string& path) try {
  ApiSession api(options, options.timeout, WithoutLeader::any_node);
  const auto group = api.try_get("raft-status");
  if (!group && group.error().speaker == Speaker::client) throw Stop{group.error()};
  json::object facts{{"Group", group ? *group : json::value()}};
  api.stay_with_node();
  const bool lacks_leader = group && !member_or_null(*group, "Members").is_null() && member(*group, "Leader") == "";
  if (lacks_leader) {
    const auto known = api.try_get("clusters-info");
    facts["Error"] = "orchestrator has no leader";
    facts["LastKnownMasters"] = known ? *known : json::value();
  } else {
    facts["Clusters"] = member(api.get(path), "Details");
  }
  return render_status(std::move(facts), options.json,
                       path.find('/') == std::string::npos ? StatusDetail::clusters : StatusDetail::servers);
} catch (const Stop& stop) {
  Failure failure = stop.failure;
  failure.exit_status = unknown;
  return failure;
}

}  // namespace orchestrator::client
