// Compares two observations for the log.
#include "leader/observation_log.hpp"

#include <fmt/format.h>

#include <algorithm>

#include "topology/server_identity.hpp"
#include "topology/text.hpp"

namespace orchestrator {
namespace {

using topology::Instance;
using topology::InstanceKey;
using topology::Observation;

LogLine info(std::string text) {
  return {LogLine::Level::info, std::move(text)};
}
LogLine warning(std::string text) {
  return {LogLine::Level::warning, std::move(text)};
}

std::string master_text(const Instance& instance) {
  return instance.is_replica() ? "replicates from " + instance.master_key().to_string() : "replicates from nobody";
}

void add_reachability(std::vector<LogLine>& lines, const Observation& now, const Observation* before) {
  const auto name = now.key.to_string();
  const bool was_valid = before != nullptr && before->check.last_check_valid;
  if (now.check.last_check_valid && !was_valid) {
    const auto& instance = *now.instance;
    lines.push_back(info(fmt::format("{} is reachable: {} {}, {}", name, topology::to_string(instance.version.flavour),
                                     instance.version.text, master_text(instance))));
  } else if (!now.check.last_check_valid && (before == nullptr || before->check.error != now.check.error)) {
    lines.push_back(warning(fmt::format("{} cannot be probed: {}", name, now.check.error)));
  }
}

void add_changes(std::vector<LogLine>& lines, const std::string& name, const Instance& now, const Instance& before) {
  if (now.master_key() != before.master_key()) {
    lines.push_back(info(fmt::format("{} now {}", name, master_text(now))));
  }
  if (now.read_only != before.read_only) {
    lines.push_back(info(fmt::format("{} is now {}", name, now.read_only ? "read-only" : "writable")));
  }
  if (now.server_uuid != before.server_uuid && !is_same_server(identity_of(now), identity_of(before))) {
    lines.push_back(warning(
        fmt::format("{} is another server now: id {} instead of {}", name, now.server_uuid, before.server_uuid)));
  }
}

// The statement that failed may hold a password: "Error '…' on query. Default database: ''. Query: 'CREATE USER …'".
std::string without_statement(const std::string& error) {
  return error.substr(0, error.find(" Query: '"));
}

// Each error of a replication thread is logged once, when it is first seen.
void add_replication_errors(std::vector<LogLine>& lines, const Observation& now, const Observation* before) {
  const std::vector<topology::ReplicationChannel> none;
  const auto& earlier = before != nullptr && before->instance ? before->instance->channels : none;
  for (const auto& channel : now.instance ? now.instance->channels : none) {
    const auto old = std::ranges::find(earlier, channel.name, &topology::ReplicationChannel::name);
    const auto add = [&](std::string_view thread, auto number, const std::string& text) {
      if (channel.*number != 0 && (old == earlier.end() || (*old).*number != channel.*number)) {
        lines.push_back(warning(fmt::format("{}: {} thread of replication from {} has error {}: {}",
                                            now.key.to_string(), thread, channel.source.to_string(), channel.*number,
                                            topology::log_text(without_statement(text)))));
      }
    };
    add("IO", &topology::ReplicationChannel::last_io_errno, channel.last_io_error);
    add("SQL", &topology::ReplicationChannel::last_sql_errno, channel.last_sql_error);
  }
}

}  // namespace

std::vector<LogLine> lines_about(const Observation& now, const Observation* before) {
  std::vector<LogLine> lines;
  add_reachability(lines, now, before);
  add_replication_errors(lines, now, before);
  const bool both_measured = before != nullptr && before->instance && now.instance;
  if (both_measured && now.instance != before->instance) {
    add_changes(lines, now.key.to_string(), *now.instance, *before->instance);
  }
  for (const auto& trouble : now.warnings) {
    const bool known = before != nullptr &&
                       std::find(before->warnings.begin(), before->warnings.end(), trouble) != before->warnings.end();
    if (!known) {
      lines.push_back(warning(fmt::format("{}: {}: {}", now.key.to_string(), trouble.part, trouble.message)));
    }
  }
  return lines;
}

}  // namespace orchestrator
