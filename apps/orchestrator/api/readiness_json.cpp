// There is no legacy form; the keys are written like the legacy ones.
#include "api/readiness_json.hpp"

#include "api/objects.hpp"
#include "shared/json_writer.hpp"

namespace orchestrator::api {
namespace {

// null for a default-made key.
void write_optional_key(JsonWriter& out, std::string_view name, const topology::InstanceKey& key) {
  out.key(name);
  if (key == topology::InstanceKey{}) {
    out.null();
  } else {
    write_key(out, key);
  }
}

void write_point(JsonWriter& out, const ReadinessPoint& point) {
  out.begin_object().key("Severity").text(to_string(point.severity)).key("Kind").text(to_string(point.kind));
  write_optional_key(out, "Key", point.instance);
  out.key("Problem").text(point.problem).key("Remedy").text(point.remedy);
  out.key("IsIntended").boolean(is_intended(point.kind)).end_object();
}

}  // namespace

std::string readiness_json(const std::vector<ClusterReadiness>& clusters) {
  JsonWriter out;
  out.begin_array();
  for (const auto& each : clusters) {
    out.begin_object().key("Cluster");
    write_cluster_info(out, each.cluster);
    out.key("IsReady").boolean(each.is_ready());
    write_optional_key(out, "MasterKey", each.master);
    write_optional_key(out, "SuccessorKey", each.successor.value_or(topology::InstanceKey{}));
    out.key("Points").begin_array();
    for (const auto& point : each.points) {
      write_point(out, point);
    }
    out.end_array().end_object();
  }
  return out.end_array().take();
}

std::string what_if_json(const std::vector<topology::supervisor::WhatIf>& clusters) {
  JsonWriter out;
  out.begin_array();
  for (const auto& each : clusters) {
    write_cluster_info(out.begin_object().key("Cluster"), each.cluster);
    out.key("Survives").boolean(each.survives());
    write_optional_key(out, "MasterKey", each.master);
    write_optional_key(out, "SuccessorKey", each.successor.value_or(topology::InstanceKey{}));
    out.key("Verdict").text(each.verdict ? to_string(*each.verdict) : "");
    for (const auto& [name, keys] : {std::pair("Dead", &each.dead), std::pair("LostReplicas", &each.lost_replicas)}) {
      out.key(name).begin_array();
      std::ranges::for_each(*keys, [&out](const auto& key) { write_key(out, key); });
      out.end_array();
    }
    for (const auto& [name, texts] : {std::pair("Obstacles", &each.obstacles), std::pair("Warnings", &each.warnings)}) {
      out.key(name).begin_array();
      std::ranges::for_each(*texts, [&out](const auto& text) { out.text(text); });
      out.end_array();
    }
    out.end_object();
  }
  return out.end_array().take();
}

}  // namespace orchestrator::api
