// Each value is a JSON object.
#include "state/cluster_commands.hpp"

#include <fmt/format.h>

#include <boost/json.hpp>

#include "net/json.hpp"

namespace orchestrator::state {
namespace {

std::string cluster_row_key(std::string_view kind, const std::string& cluster) {
  return fmt::format("{}{}/{}", cluster_command_prefix, kind, cluster);
}

Command cluster_row(std::string_view kind, const std::string& cluster, boost::json::object value) {
  const auto key = cluster_row_key(kind, cluster);
  if (value.empty()) return DeleteKeyValue{key};
  value.emplace("kind", kind);
  value["cluster"] = cluster;
  return PutKeyValue{{key, boost::json::serialize(value)}};
}

}  // namespace

std::string protection_key(const std::string& cluster) {
  return cluster_row_key("protect", cluster);
}

Command protection_command(const std::string& cluster, const std::optional<Annotations::Protection>& protection) {
  if (!protection) return cluster_row("protect", cluster, {});
  boost::json::object fields{{"durability", static_cast<int>(protection->durability)},
                             {"auto_rebuild", protection->auto_rebuild},
                             {"owner", protection->owner}};
  if (protection->write_alone_after) fields["write_alone_after"] = protection->write_alone_after->count();
  if (protection->manual_rebuild) fields["manual_rebuild"] = true;
  if (protection->auto_rewind) fields["auto_rewind"] = true;
  return cluster_row("protect", cluster, std::move(fields));
}

Command unprotection_command(const std::string& cluster, const std::string& owner) {
  return cluster_row("protect", cluster, {{"kind", "unprotect"}, {"owner", owner}});
}

Command pause_command(const std::string& cluster, const std::optional<Annotations::Pause>& pause) {
  if (!pause) return cluster_row("pause", cluster, {});
  return cluster_row(
      "pause", cluster,
      {{"owner", pause->owner}, {"reason", pause->reason}, {"ends_at", pause->ends_at.time_since_epoch().count()}});
}

void add_cluster_command(Annotations& annotations, const KeyValue& row) try {
  const auto value = net::parse_json(row.value, {.allow_invalid_utf8 = true}).value();
  const auto text = [&](const char* name) { return std::string(value.at(name).as_string()); };
  if (text("kind") == "protect") {
    annotations.protections[text("cluster")] = {static_cast<topology::Durability>(value.at("durability").as_int64()),
                                                value.at("auto_rebuild").as_bool(), text("owner")};
    annotations.protections[text("cluster")].manual_rebuild = value.as_object().contains("manual_rebuild");
    annotations.protections[text("cluster")].auto_rewind = value.as_object().contains("auto_rewind");
    if (const auto* seconds = value.as_object().if_contains("write_alone_after")) {
      annotations.protections[text("cluster")].write_alone_after = std::chrono::seconds(seconds->as_int64());
    }
  } else if (text("kind") == "unprotect") {
    annotations.unprotected_by[text("cluster")] = text("owner");
  } else if (text("kind") == "pause") {
    annotations.pauses[text("cluster")] = {text("owner"), text("reason"),
                                           Time(Time::duration(value.at("ends_at").as_int64()))};
  }
} catch (const std::exception&) {
  return;
}

}  // namespace orchestrator::state
