// Turns the answers of /api/v3/ into the results of Control.
#pragma once

#include <boost/json/value.hpp>

#include "client/exchange.hpp"
#include "wire/read.hpp"

namespace orchestrator::client {

// See shared/site_link.hpp.
struct Invitation {
  std::string text;
};

// The body of a success, or of an operation that has partly taken effect. A change has ControlErrc::outcome_unknown
// unless the answer proves otherwise.
ControlResult<boost::json::value> body_or_error(const ControlRequest& request, const HttpOutcome& outcome);

// The error of a request that may have been received.
[[nodiscard]] ControlError without_answer(const ControlRequest& request, const std::string& reason);
[[nodiscard]] ControlError error_of(const ControlRequest& request, const HttpFailure& failure);

// These throw if the JSON has another shape.
template <wire::Described T>
void decode(const boost::json::value& from, T& result) {
  wire::read(from, result);
}

// These are a part of an answer, or need more than one part.
void decode(const boost::json::value& from, ClusterExplanation& explanation);
void decode(const boost::json::value& from, ClusterHealth& health);
void decode(const boost::json::value& from, Invitation& invitation);
void decode(const boost::json::value& from, CreatedToken& token);
void decode(const boost::json::value& from, DrainReport& report);
void decode(const boost::json::value& from, Events& events);
void decode(const boost::json::value& from, OperationSummary& operation);
void decode(const boost::json::value& from, ReadinessSummary& readiness);
void decode(const boost::json::value& from, RecoverResult& result);
void decode(const boost::json::value& from, ReplicaPlan& plan);
void decode(const boost::json::value& from, SettingChecksums& checksums);
void decode(const boost::json::value& from, std::string& bytes);
void decode(const boost::json::value& from, std::vector<GroupSummary::Problem>& problems);
void decode(const boost::json::value& from, topology::operations::Report& report);
void decode(const boost::json::value& from, topology::supervisor::RunningOperation& operation);

// These summarize larger objects, most of which the Go program has defined.
void decode(const boost::json::value& from, AuditSummary& entry);
void decode(const boost::json::value& from, Caller& caller);
void decode(const boost::json::value& from, Changes& changes);
void decode(const boost::json::value& from, FindingSummary& finding);
void decode(const boost::json::value& from, GroupSummary& summary);
void decode(const boost::json::value& from, InstanceSummary& instance);
void decode(const boost::json::value& from, ProxySummary& proxy);
void decode(const boost::json::value& from, RecoveryDetails& recovery);
void decode(const boost::json::value& from, RecoveryDetails::Step& step);
void decode(const boost::json::value& from, RecoverySummary& recovery);
void decode(const boost::json::value& from, StoreSummary& store);
void decode(const boost::json::value& from, TokenSummary& token);

template <class T>
void decode(const boost::json::value& from, std::vector<T>& list) {
  if (from.is_null()) return;
  for (const auto& element : from.as_array()) decode(element, list.emplace_back());
}

}  // namespace orchestrator::client
