// The legacy predicates, on one observation and one clock reading.
#include "topology/problems.hpp"

#include <algorithm>

namespace topology {
namespace {

using std::chrono::seconds;

// Whole seconds; nothing for the time that stands for never.
std::optional<seconds> age(SystemTime time, SystemTime now) noexcept {
  if (time == SystemTime{}) {
    return std::nullopt;
  }
  return std::max(std::chrono::floor<seconds>(now - time), seconds(0));
}

bool has_source(const ReplicationChannel& channel) noexcept {
  return channel.source.is_valid() || channel.source.is_detached();
}

std::string describe_stopped_replication(const Node& node, const Topology& topology) {
  const auto& channels = node.instance()->channels;
  for (const auto& channel : channels) {
    if (channel.last_sql_errno != 0) {
      return "does not replicate: SQL error " + std::to_string(channel.last_sql_errno) + ": " + channel.last_sql_error;
    }
  }
  if (node.master && !topology.node(*node.master).observation->check.last_check_valid) {
    return {};
  }
  for (const auto& channel : channels) {
    if (channel.last_io_errno != 0) {
      return "does not replicate: IO error " + std::to_string(channel.last_io_errno) + ": " + channel.last_io_error;
    }
  }
  return "does not replicate: a replication thread is stopped";
}

std::optional<Problem> health_problem(const Node& node, const Freshness& fresh, const ViewPolicy& policy) noexcept {
  if (!fresh.last_check_valid) {
    return Problem::last_check_invalid;
  }
  if (!fresh.recently_checked) {
    return Problem::not_recently_checked;
  }
  const auto* instance = node.instance();
  if (instance == nullptr) {
    return std::nullopt;
  }
  if (has_replication_threads(*instance) && !is_replicating(*instance)) {
    return Problem::not_replicating;
  }
  return is_lagging(*instance, policy) ? std::optional(Problem::replication_lag) : std::nullopt;
}

}  // namespace

Freshness freshness(const CheckStatus& check, SystemTime now, const ViewPolicy& policy) noexcept {
  const auto since_checked = age(check.last_checked, now - check.clock_step);
  return {.last_check_valid = check.last_check_valid,
          .recently_checked = since_checked && *since_checked <= 5 * policy.poll_interval,
          .up_to_date = since_checked && *since_checked <= policy.poll_interval,
          .since_last_seen = age(check.last_seen, now - check.clock_step)};
}

bool has_replication_threads(const Instance& instance) noexcept {
  return std::any_of(instance.channels.begin(), instance.channels.end(), [](const ReplicationChannel& channel) {
    return has_source(channel) && channel.io_thread != ThreadState::none && channel.sql_thread != ThreadState::none;
  });
}

bool is_replicating(const Instance& instance) noexcept {
  return instance.is_replica() &&
         std::all_of(instance.channels.begin(), instance.channels.end(), [](const ReplicationChannel& channel) {
           return !has_source(channel) || channel.is_replicating();
         });
}

bool is_lagging(const Instance& instance, const ViewPolicy& policy) noexcept {
  const auto* primary = instance.primary_channel();
  if (primary == nullptr && !is_group_secondary(instance)) {
    return false;
  }
  const auto delay = primary == nullptr ? seconds(0) : primary->sql_delay;
  const auto is_late = [&policy](const ReplicationChannel& channel) {
    return has_source(channel) && channel.behind_source &&
           *channel.behind_source - channel.sql_delay > policy.reasonable_lag;
  };
  return (instance.lag && *instance.lag - delay > policy.reasonable_lag) ||
         (instance.channels.size() > 1 && std::any_of(instance.channels.begin(), instance.channels.end(), is_late));
}

bool is_group_secondary(const Instance& instance) noexcept {
  return !instance.group.name.empty() && instance.group.member_role == "SECONDARY";
}

std::string_view to_string(Problem problem) noexcept {
  switch (problem) {
    case Problem::last_check_invalid:
      return "last_check_invalid";
    case Problem::not_recently_checked:
      return "not_recently_checked";
    case Problem::not_replicating:
      return "not_replicating";
    case Problem::replication_lag:
      return "replication_lag";
    case Problem::errant_gtid:
      return "errant_gtid";
    case Problem::group_replication_member_not_online:
      return "group_replication_member_not_online";
  }
  return "";
}

std::string describe(Problem problem, const Node& node, const Topology& topology) {
  switch (problem) {
    case Problem::last_check_invalid:
      return "is unreachable: " + node.observation->check.error;
    case Problem::not_recently_checked:
      return "has not been checked recently";
    case Problem::not_replicating:
      return describe_stopped_replication(node, topology);
    case Problem::replication_lag:
      return node.instance()->lag ? "lags by " + std::to_string(node.instance()->lag->count()) + " s" : "lags";
    case Problem::errant_gtid:
      return "has errant transactions: " + node.errant_gtid_set;
    case Problem::group_replication_member_not_online:
      return "is not online in its replication group";
  }
  return {};
}

std::vector<Problem> problems(const Node& node, SystemTime now, const ViewPolicy& policy) {
  std::vector<Problem> found;
  if (const auto problem = health_problem(node, freshness(node.observation->check, now, policy), policy)) {
    found.push_back(*problem);
  }
  if (!node.errant_gtid_set.empty()) {
    found.push_back(Problem::errant_gtid);
  }
  const auto* instance = node.instance();
  if (instance != nullptr && !instance->group.name.empty() && instance->group.member_state != "ONLINE") {
    found.push_back(Problem::group_replication_member_not_online);
  }
  return found;
}

}  // namespace topology
