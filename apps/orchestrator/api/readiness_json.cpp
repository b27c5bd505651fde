// There is no legacy form; the keys are written like the legacy ones.
#include "api/readiness_json.hpp"

#include "api/objects.hpp"
#include "shared/json_writer.hpp"

namespace orchestrator::api {
namespace {

void write_point(JsonWriter& out, const ReadinessPoint& point) {
  out.begin_object().key("Severity").text(to_string(point.severity)).key("Kind").text(to_string(point.kind));
  write_optional_key(out.key("Key"), point.instance);
  out.key("Problem").text(point.problem).key("Remedy").text(point.remedy);
  out.key("IsIntended").boolean(is_intended(point.kind)).end_object();
}

}  // namespace

std::string readiness_json(const std::vector<ClusterReadiness>& clusters) {
  return list_json(clusters, [&](JsonWriter& out, const auto& each) {
    write_cluster_info(out.begin_object().key("Cluster"), each.cluster);
    out.key("IsReady").boolean(each.is_ready());
    write_optional_key(out.key("MasterKey"), each.master);
    write_optional_key(out.key("SuccessorKey"), each.successor.value_or(topology::InstanceKey{}));
    out.key("Points").begin_array();
    for (const auto& point : each.points) {
      write_point(out, point);
    }
    out.end_array().end_object();
  });
}

std::string what_if_json(const std::vector<topology::supervisor::WhatIf>& clusters) {
  JsonWriter out;
  out.begin_array();
  for (const auto& each : clusters) {
    write_cluster_info(out.begin_object().key("Cluster"), each.cluster);
    out.key("Survives").boolean(each.survives());
    write_optional_key(out.key("MasterKey"), each.master);
    write_optional_key(out.key("SuccessorKey"), each.successor.value_or(topology::InstanceKey{}));
    out.key("Verdict").text(each.verdict ? to_string(*each.verdict) : "");
    write_keys(out.key("Dead"), each.dead);
    write_keys(out.key("LostReplicas"), each.lost_replicas);
    out.key("Obstacles").texts(each.obstacles).key("Warnings").texts(each.warnings).end_object();
  }
  return out.end_array().take();
}

}  // namespace orchestrator::api
