// What operators have said of instances and clusters: a picture of that part of the state.
#pragma once

#include <chrono>
#include <functional>
#include <map>
#include <memory>
#include <string>
#include <unordered_map>
#include <vector>

#include "state/records.hpp"
#include "topology/instance_key.hpp"
#include "topology/supervisor/records.hpp"

namespace orchestrator::state {

using topology::supervisor::downtime_of;
using topology::supervisor::maintenance_of;
using topology::supervisor::promotion_rule_of;

// Made anew after each change, then only read. What has expired may still be in it: the lookups below take the time.
struct Annotations : topology::supervisor::Annotations {
  std::map<std::string, HostnameUnresolve> unresolved_hostnames;       // by host name
  std::map<std::string, std::map<topology::InstanceKey, Time>> pools;  // when an instance was registered
  std::unordered_map<std::string, std::string> cluster_aliases;        // those that a person gave, by cluster id
};

// What brings a copy of the annotations up to date; see State::annotation_changes().
struct AnnotationChanges {
  std::vector<std::function<void(Annotations&)>> steps;

  void apply_to(Annotations& annotations) const {
    for (const auto& step : steps) step(annotations);
  }
};

// Never null.
using AnnotationsPtr = std::shared_ptr<const Annotations>;
[[nodiscard]] AnnotationsPtr no_annotations();

// "name=value", or "name" alone when there is no value; by name.
[[nodiscard]] std::vector<std::string> displayed_tags(const Annotations& annotations, const topology::InstanceKey& key);

}  // namespace orchestrator::state
