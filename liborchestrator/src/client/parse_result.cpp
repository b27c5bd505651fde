// Offers the decoders of Control to the callers of raw routes.
#include <boost/json/value.hpp>

#include "client/results.hpp"
#include "net/json.hpp"
#include "orchestrator/client.hpp"

namespace orchestrator {

template <class T>
ControlResult<T> parse_result(std::string_view json) try {
  const auto parsed = net::parse_json(json, {.allow_invalid_utf8 = true});
  if (!parsed) return ControlError{ControlErrc::invalid_argument, parsed.error().message()};
  T result;
  client::decode(*parsed, result);
  return result;
} catch (const std::exception&) {
  return ControlError{ControlErrc::invalid_argument, "a member is missing or of another type"};
}

template ControlResult<ClusterExplanation> parse_result(std::string_view);
template ControlResult<GroupSummary> parse_result(std::string_view);
template ControlResult<topology::operations::Report> parse_result(std::string_view);
template ControlResult<std::vector<AnnotationSummary>> parse_result(std::string_view);
template ControlResult<std::vector<AuditSummary>> parse_result(std::string_view);
template ControlResult<std::vector<CandidateSummary>> parse_result(std::string_view);
template ControlResult<std::vector<ClusterExplanation::Blocker>> parse_result(std::string_view);
template ControlResult<std::vector<ClusterHealth>> parse_result(std::string_view);
template ControlResult<std::vector<FindingSummary>> parse_result(std::string_view);
template ControlResult<std::vector<InstanceSummary>> parse_result(std::string_view);
template ControlResult<std::vector<ProxySummary>> parse_result(std::string_view);
template ControlResult<std::vector<ReadinessSummary>> parse_result(std::string_view);
template ControlResult<std::vector<RecoveryDetails::Step>> parse_result(std::string_view);
template ControlResult<std::vector<RecoverySummary>> parse_result(std::string_view);
template ControlResult<std::vector<StoreSummary>> parse_result(std::string_view);
template ControlResult<std::vector<TokenSummary>> parse_result(std::string_view);
template ControlResult<std::vector<topology::ClusterInfo>> parse_result(std::string_view);
template ControlResult<std::vector<topology::operations::Statement>> parse_result(std::string_view);
template ControlResult<std::vector<topology::recovery::StepReport>> parse_result(std::string_view);
template ControlResult<std::vector<topology::supervisor::RunningOperation>> parse_result(std::string_view);
template ControlResult<std::vector<topology::supervisor::WhatIf>> parse_result(std::string_view);

}  // namespace orchestrator
