// The families of what is counted, and who adds to which.
#include "metrics/metrics.hpp"

#include <prometheus/counter.h>
#include <prometheus/gauge.h>
#include <prometheus/histogram.h>
#include <prometheus/registry.h>
#include <prometheus/text_serializer.h>

#include <algorithm>
#include <array>
#include <iterator>
#include <map>
#include <utility>

#include "configuration/hook_keys.hpp"
#include "hooks/hook_list.hpp"
#include "hooks/hook_report.hpp"
#include "http/router.hpp"
#include "kvstore/master_publisher.hpp"
#include "metrics/legacy_metrics.hpp"
#include "metrics/process_figures.hpp"
#include "metrics/recovery_times.hpp"
#include "topology/analysis.hpp"
#include "topology/check_status.hpp"

namespace orchestrator {
namespace {

using prometheus::Counter;
using prometheus::Family;
using prometheus::Gauge;
using prometheus::Histogram;
using prometheus::Registry;
using topology::RecoveryKind;
using topology::recovery::RecoveryEnd;

using Buckets = Histogram::BucketBoundaries;

// In seconds: what a server in the same room needs, and what one that is about to time out does.
const Buckets short_times{0.0005, 0.001, 0.0025, 0.005, 0.01, 0.025, 0.05, 0.1, 0.25, 0.5, 1, 2.5, 5, 10};
const Buckets long_times{0.01, 0.025, 0.05, 0.1, 0.25, 0.5, 1, 2.5, 5, 10, 30, 60, 300, 1800};

constexpr std::array recovery_types{RecoveryKind::master, RecoveryKind::co_master, RecoveryKind::intermediate_master,
                                    RecoveryKind::group_member, RecoveryKind::non_writeable_master};
constexpr std::array recovery_ends{RecoveryEnd::recovered,       RecoveryEnd::refused,      RecoveryEnd::outdated,
                                   RecoveryEnd::master_is_alive, RecoveryEnd::no_successor, RecoveryEnd::unfinished,
                                   RecoveryEnd::failed};

std::string_view type_of(RecoveryKind kind) {
  switch (kind) {
    case RecoveryKind::co_master:
      return "co-master";
    case RecoveryKind::intermediate_master:
      return "intermediate-master";
    case RecoveryKind::group_member:
      return "group-member";
    case RecoveryKind::non_writeable_master:
      return "read-only-master";
    case RecoveryKind::none:  // an operator wants a master replaced that nothing is wrong with
    case RecoveryKind::detection_only:
    case RecoveryKind::master:
    case RecoveryKind::locked_semi_sync_master:
    case RecoveryKind::too_many_semi_sync_replicas:
      return "master";
  }
  return "master";
}

// Errors of a living server: ER_DBACCESS_DENIED_ERROR, ER_ACCESS_DENIED_ERROR, ER_ACCESS_DENIED_NO_PASSWORD_ERROR.
bool is_access_denied(unsigned error_number) {
  return error_number == 1044 || error_number == 1045 || error_number == 1698;
}

double seconds(std::chrono::nanoseconds time) {
  return std::chrono::duration<double>(time).count();
}

std::string_view class_of(const http::Route* route) {
  if (route == nullptr) {
    return "unknown";
  }
  const std::string_view pattern = route->pattern;
  if (pattern.ends_with("/metrics") || pattern.contains("-metrics-")) {
    return "metrics";
  }
  if (pattern.contains("/health") || pattern.contains("-check") || pattern.ends_with("/_ping") ||
      pattern.ends_with("/status") || pattern.ends_with("/raft-status")) {
    return "health";
  }
  return route->effect == http::Effect::writes ? "change" : "read";
}

Family<Counter>& counters(Registry& registry, const char* name, const char* help) {
  return prometheus::BuildCounter().Name(name).Help(help).Register(registry);
}
Family<Gauge>& gauges(Registry& registry, const char* name, const char* help) {
  return prometheus::BuildGauge().Name(name).Help(help).Register(registry);
}
Family<Histogram>& histograms(Registry& registry, const char* name, const char* help) {
  return prometheus::BuildHistogram().Name(name).Help(help).Register(registry);
}

}  // namespace

struct Metrics::Families {
  Registry registry;

  Counter& probes =
      counters(registry, "orchestrator_discoveries_total", "Probes of instances that have ended.").Add({});
  Counter& failed_probes =
      counters(registry, "orchestrator_discovery_errors_total", "Probes that have failed.").Add({});
  Counter& denied_probes = counters(registry, "orchestrator_discovery_access_denied_total",
                                    "Probes that failed because the server refused the account.")
                               .Add({});
  Histogram& probe_times =
      histograms(registry, "orchestrator_discovery_duration_seconds", "How long probes took.").Add({}, short_times);

  Family<Gauge>& findings =
      gauges(registry, "orchestrator_findings",
             "What is wrong now, by analysis code; without downtimed instances and replaced masters.");
  Histogram& analysis_times =
      histograms(registry, "orchestrator_analysis_duration_seconds", "How long one analysis of the whole fleet took.")
          .Add({}, short_times);

  Family<Counter>& begun_recoveries =
      counters(registry, "orchestrator_recoveries_begun_total", "Recoveries that have begun, by type.");
  Family<Counter>& recoveries =
      counters(registry, "orchestrator_recoveries_total", "Recoveries that have ended, by type and result.");
  Counter& recoveries_with_errors = counters(registry, "orchestrator_recoveries_with_errors_total",
                                             "Successful recoveries of which a part failed, such as a hook.")
                                        .Add({});
  Family<Counter>& verdicts = counters(registry, "orchestrator_recovery_verdicts_total",
                                       "Master recoveries, by the data loss verdict at their end.");
  Gauge& recoveries_in_progress =
      gauges(registry, "orchestrator_recoveries_in_progress", "Recoveries under way.").Add({});
  Family<Histogram>& recovery_times = histograms(registry, "orchestrator_recovery_duration_seconds",
                                                 "How long recoveries took until the cluster was free again, by type.");
  Family<Histogram>& step_times = histograms(registry, "orchestrator_recovery_phase_duration_seconds",
                                             "How long the phases of recoveries took, by phase.");
  Family<Counter>& hooks = counters(registry, "orchestrator_hooks_total", "Hook commands that have ended.");
  Family<Histogram>& hook_times =
      histograms(registry, "orchestrator_hook_duration_seconds", "How long hook commands took.");

  Family<Counter>& kv_writes = counters(registry, "orchestrator_kv_writes_total",
                                        "Masters written to a key-value store; what it had already is not written.");
  Family<Counter>& kv_errors =
      counters(registry, "orchestrator_kv_errors_total", "Attempts at keeping a key-value store equal that failed.");

  Family<Histogram>& backend_times = histograms(registry, "orchestrator_backend_duration_seconds",
                                                "How long the state's database took to answer, waiting included.");
  Family<Counter>& backend_errors =
      counters(registry, "orchestrator_backend_errors_total", "Calls of the state's database that failed.");

  Family<Counter>& requests =
      counters(registry, "orchestrator_http_requests_total", "HTTP requests answered, by class of route and status.");
  Family<Histogram>& request_times = histograms(registry, "orchestrator_http_request_duration_seconds",
                                                "How long HTTP requests took, by class of route.");

  // Series that alerts ask for are there before they have anything to say: a rate needs a first value.
  explicit Families(std::string_view version) {
    gauges(registry, "orchestrator_build_info", "1; the labels tell what was built.")
        .Add({{"version", std::string(version)}})
        .Set(1);
    for (const auto& code : topology::analysis_codes()) {
      if (code.code != topology::AnalysisCode::no_problem) {
        findings.Add({{"code", std::string(code.name)}});
      }
    }
    for (const auto kind : recovery_types) {
      begun_recoveries.Add({{"type", std::string(type_of(kind))}});
      for (const auto end : recovery_ends) {
        ended(kind, end);
      }
    }
    for (const auto* verdict : {"LOSSLESS", "PROVISIONAL", "BOUNDED", "UNKNOWN"}) {
      verdicts.Add({{"verdict", verdict}});
    }
    for (const auto& list : hook_keys) {
      for (const auto* result : {"success", "failure"}) {
        hooks.Add({{"list", std::string(to_string(list.moment))}, {"result", result}});
      }
    }
    for (const auto call : {BackendCall::read, BackendCall::apply}) {
      backend_times.Add(labels_of(call), short_times);
      backend_errors.Add(labels_of(call));
    }
  }

  Counter& ended(RecoveryKind kind, RecoveryEnd end) {
    return recoveries.Add({{"type", std::string(type_of(kind))}, {"result", std::string(to_string(end))}});
  }
  static prometheus::Labels labels_of(BackendCall call) {
    return {{"call", call == BackendCall::read ? "read" : "apply"}};
  }
  LegacyRecoveries legacy(RecoveryKind kind) {
    LegacyRecoveries sums;
    sums.begun = static_cast<std::uint64_t>(begun_recoveries.Add({{"type", std::string(type_of(kind))}}).Value());
    for (const auto end : recovery_ends) {
      const auto count = static_cast<std::uint64_t>(ended(kind, end).Value());
      (end == RecoveryEnd::recovered ? sums.succeeded : sums.failed) += count;
    }
    return sums;
  }
};

Metrics::Metrics(std::string_view version) : families_(std::make_unique<Families>(version)) {}
Metrics::~Metrics() = default;

void Metrics::probe_ended(const topology::CheckStatus& check) {
  families_->probes.Increment();
  families_->probe_times.Observe(seconds(check.latency));
  if (!check.last_check_valid) {
    families_->failed_probes.Increment();
  }
  if (is_access_denied(check.error_number)) {
    families_->denied_probes.Increment();
  }
}

void Metrics::fleet_analysed(const std::vector<topology::Finding>& findings, std::chrono::nanoseconds lasted) {
  std::map<topology::AnalysisCode, int> counts;
  for (const auto& finding : findings) {
    if (!finding.is_downtimed()) ++counts[finding.code];
  }
  for (const auto& code : topology::analysis_codes()) {
    if (code.code != topology::AnalysisCode::no_problem) {
      families_->findings.Add({{"code", std::string(code.name)}}).Set(counts[code.code]);
    }
  }
  families_->analysis_times.Observe(seconds(lasted));
}

void Metrics::forget_findings() {
  for (const auto& code : topology::analysis_codes()) {
    if (code.code != topology::AnalysisCode::no_problem) {
      families_->findings.Add({{"code", std::string(code.name)}}).Set(0);
    }
  }
}

void Metrics::recovery_begun(const topology::Finding& finding) {
  families_->begun_recoveries.Add({{"type", std::string(type_of(finding.recovery))}}).Increment();
  families_->recoveries_in_progress.Increment();
}

void Metrics::recovery_ended(const topology::Finding& finding, const topology::recovery::RecoveryReport& report) {
  families_->recoveries_in_progress.Decrement();
  families_->ended(finding.recovery, report.end).Increment();
  if (report.successful() && !report.errors.empty()) {
    families_->recoveries_with_errors.Increment();
  }
  if (const auto& certificate = report.certificate) {
    const std::string verdict(certificate->provisional_until ? "PROVISIONAL" : to_string(certificate->verdict));
    families_->verdicts.Add({{"verdict", verdict}}).Increment();
  }
  const auto times = times_of(report);
  families_->recovery_times.Add({{"type", std::string(type_of(finding.recovery))}}, long_times)
      .Observe(seconds(times.total));
  for (const auto& [step, lasted] : times.steps) {
    families_->step_times.Add({{"phase", std::string(to_string(step))}}, long_times).Observe(seconds(lasted));
  }
}

void Metrics::hook_ended(std::string_view list, const HookResult& result) {
  const std::string name(list);
  families_->hooks.Add({{"list", name}, {"result", result.succeeded() ? "success" : "failure"}}).Increment();
  if (result.ending != HookEnding::in_background) {
    families_->hook_times.Add({{"list", name}}, long_times).Observe(seconds(result.duration));
  }
}

void Metrics::published(const kvstore::PublishReport& report) {
  for (const auto& store : report.stores) {
    const auto count = [&](kvstore::PublishOutcome outcome) {
      return static_cast<double>(std::ranges::count(store.clusters, outcome, &kvstore::ClusterReport::outcome));
    };
    const prometheus::Labels labels{{"store", store.store}};
    families_->kv_writes.Add(labels).Increment(count(kvstore::PublishOutcome::published));
    families_->kv_errors.Add(labels).Increment(store.error ? 1 : count(kvstore::PublishOutcome::failed));
  }
}

void Metrics::backend_answered(BackendCall call, std::chrono::nanoseconds lasted) {
  families_->backend_times.Add(Families::labels_of(call), short_times).Observe(seconds(lasted));
}

void Metrics::backend_failed(BackendCall call) {
  families_->backend_errors.Add(Families::labels_of(call)).Increment();
}

void Metrics::request_answered(const http::Route* route, unsigned status, std::chrono::nanoseconds lasted) {
  const std::string name(class_of(route));
  // Callers may choose a status (leader-check/:errorStatusCode), so that each its own series would be theirs to make.
  families_->requests.Add({{"class", name}, {"code", std::to_string(status / 100) + "xx"}}).Increment();
  families_->request_times.Add({{"class", name}}, short_times).Observe(seconds(lasted));
}

std::string Metrics::text(const NodeFigures& node) const {
  auto all = families_->registry.Collect();
  for (auto& more : {families_of(node), process_families()}) {
    all.insert(all.end(), more.begin(), more.end());
  }
  return prometheus::TextSerializer().Serialize(all);
}

std::string Metrics::legacy_json(const NodeFigures& node) const {
  const auto number = [](double value) { return static_cast<std::uint64_t>(value); };
  return legacy_metrics_json({.probes = number(families_->probes.Value()),
                              .failed_probes = number(families_->failed_probes.Value()),
                              .access_denied = number(families_->denied_probes.Value()),
                              .known_instances = node.reachable + node.unreachable,
                              .dead_instances = node.unreachable,
                              .waiting_probes = node.probes_waiting,
                              .leads = node.leads,
                              .is_healthy = node.is_healthy,
                              .is_part_of_quorum = node.is_part_of_quorum,
                              .masters = families_->legacy(RecoveryKind::master),
                              .intermediate_masters = families_->legacy(RecoveryKind::intermediate_master),
                              .co_masters = families_->legacy(RecoveryKind::co_master),
                              .group_members = families_->legacy(RecoveryKind::group_member),
                              .recoveries_in_progress = number(families_->recoveries_in_progress.Value())});
}

}  // namespace orchestrator
