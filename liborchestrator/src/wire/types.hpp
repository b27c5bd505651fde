// The types that the API sends as they are. Server, client and openapi.json all follow these descriptions.
//
// The keys are released: when a member is renamed, a Note must keep its key.
#pragma once

#include "orchestrator/control_types.hpp"
#include "orchestrator/group_types.hpp"
#include "topology/supervisor/order.hpp"
#include "wire/form.hpp"

namespace topology {
BOOST_DESCRIBE_ENUM(Errc, invalid_argument, parse_error, name_resolution, connection_failed, connection_lost, timeout,
                    access_denied, tls_failed, query_failed, unsupported, canceled, wrong_server, busy, unsafe)
BOOST_DESCRIBE_STRUCT(Action, (), (operation, instance, destination, cluster, allow, accept_data_loss, is_conditional))
BOOST_DESCRIBE_STRUCT(ClusterInfo, (),
                      (name, alias, domain, count_instances, heuristic_lag, has_automated_master_recovery,
                       has_automated_intermediate_master_recovery))
BOOST_DESCRIBE_STRUCT(Error, (), (code, context, number, refusal))
}  // namespace topology

namespace topology::recovery {
BOOST_DESCRIBE_STRUCT(StepReport, (), (step, instance, begun_after, lasted, message, failed))
}

namespace topology::operations {
BOOST_DESCRIBE_STRUCT(ReplicaResult, (), (key, source, method, error, is_connected))
BOOST_DESCRIBE_STRUCT(Report, (),
                      (end, instance, source, successor, coordinates, replicas, lines, warnings, errors, is_promoted,
                       refusal_kind, error, extra_transactions, saved_to, method, loses_data, steps, statements, tree))
BOOST_DESCRIBE_STRUCT(Statement, (), (server, text))
}  // namespace topology::operations

namespace topology::supervisor {
BOOST_DESCRIBE_STRUCT(DrainReport, (), (servers, steps, warnings))
BOOST_DESCRIBE_STRUCT(GuestStatus, (), (key, source, is_standby, is_replicating, lag))
BOOST_DESCRIBE_STRUCT(OtherSiteStatus, (), (alias, master, is_standby, takes_writes, answers))
BOOST_DESCRIBE_STRUCT(SourceStatus, (), (server, is_standby, lag))
BOOST_DESCRIBE_STRUCT(MemberStatus, (), (key, role, state, semi_sync, source, lag, problem, remedy, actions, is_stream))
BOOST_DESCRIBE_STRUCT(WhatIf, (), (cluster, master, successor, verdict, dead, lost_replicas, obstacles, warnings))
}  // namespace topology::supervisor

namespace orchestrator {
BOOST_DESCRIBE_STRUCT(AnnotationSummary, (), (key, tags, pools, maintenance))
BOOST_DESCRIBE_STRUCT(CandidateSummary, (), (key, verdict, reason))
BOOST_DESCRIBE_STRUCT(ClusterExplanation::Blocker, (), (kind, problem, remedy))
BOOST_DESCRIBE_STRUCT(ClusterExplanation::OldMaster, (), (key, successor, cluster_name, state))
// Its cluster, master and successor are those of the object around it.
BOOST_DESCRIBE_STRUCT(ClusterHealth, (),
                      (level, summary, takes_writes, can_fail_over, can_switch_over, durability, possible_loss,
                       endpoints_lead_to_master, max_lag, protection, problems, plan, origins, members, durability_mode,
                       source, guests, other_site))
BOOST_DESCRIBE_STRUCT(ClusterHealth::Hold, (), (kind, reason, release))
BOOST_DESCRIBE_STRUCT(ClusterHealth::Problem, (),
                      (aspect, level, code, instance, problem, remedy, actions, hold, work, member_state, cause))
BOOST_DESCRIBE_STRUCT(ClusterHealth::Work, (), (action, stage, description, hold))
BOOST_DESCRIBE_STRUCT(CopyCheck, (), (has_run, failure))
BOOST_DESCRIBE_STRUCT(GroupSummary::Problem, (), (kind, severity, address, problem, remedy))
BOOST_DESCRIBE_STRUCT(ReadinessSummary, (), (cluster, health, is_ready, master, successor, points))
BOOST_DESCRIBE_STRUCT(ReadinessSummary::Point, (),
                      (severity, kind, instance, problem, remedy, is_intended, action, hold))
BOOST_DESCRIBE_STRUCT(ReplicaPlan, (), (server, master, method, description, steps, option_lines))
}  // namespace orchestrator

namespace orchestrator::wire {

struct CamelCaseForm : UsualForm {
  static constexpr bool is_camel_case = true;
};

template <>
struct Form<AnnotationSummary> : CamelCaseForm {};

template <>
struct Form<CopyCheck> : CamelCaseForm {
  static constexpr std::array notes{Note{"has_run", "", Absent::never}};
};

template <>
struct Form<topology::Action> : UsualForm {
  static constexpr std::array notes{Note{"instance", "", Absent::null}};
  static constexpr std::tuple derived{
      Derived{"Command", [](const topology::Action& action) { return client_command(action); }}};
};

template <>
struct Form<topology::ClusterInfo> : UsualForm {
  static constexpr std::array notes{Note{"name", "ClusterName"}, Note{"alias", "ClusterAlias"},
                                    Note{"domain", "ClusterDomain"}};
};

template <>
struct Form<topology::recovery::StepReport> : UsualForm {
  static constexpr std::array notes{Note{"step", "Name"}, Note{"instance", "", Absent::null},
                                    Note{"begun_after", "OffsetMicroseconds"}, Note{"lasted", "DurationMicroseconds"}};
  static topology::recovery::StepReport initial() { return {.step = topology::recovery::Step::apply}; }
};

template <>
struct Form<topology::operations::Report> : UsualForm {
  static constexpr std::array notes{Note{"error", "Cause", Absent::omitted}, Note{"method", "RebuildMethod"}};
  static topology::operations::Report initial() { return {.end = topology::operations::End::partial}; }
};

template <>
struct Form<topology::operations::Statement> : UsualForm {
  static constexpr std::array notes{Note{"text", "Statement"}};
};

template <>
struct Form<topology::supervisor::MemberStatus> : UsualForm {
  static constexpr std::array notes{Note{"lag", "LagSeconds"}};
};

template <>
struct Form<topology::supervisor::WhatIf> : UsualForm {
  static constexpr std::array notes{Note{"master", "", Absent::null}, Note{"verdict", "", Absent::empty_text}};
  static constexpr std::tuple derived{
      Derived{"Survives", [](const topology::supervisor::WhatIf& each) { return each.survives(); }}};
};

template <>
struct Form<ClusterExplanation::Blocker> : UsualForm {
  static constexpr std::array notes{Note{"problem", "Reason"}};
};

template <>
struct Form<topology::supervisor::GuestStatus> : UsualForm {
  static constexpr std::array notes{Note{"source", "MasterKey"}, Note{"lag", "LagSeconds"}};
};

template <>
struct Form<topology::supervisor::SourceStatus> : UsualForm {
  static constexpr std::array notes{Note{"server", "Key"}, Note{"lag", "LagSeconds"}};
};

template <>
struct Form<ClusterHealth> : UsualForm {
  static constexpr std::array notes{Note{"possible_loss", "CouldLose"}, Note{"max_lag", "MaxLagSeconds"}};
};

template <>
struct Form<ClusterHealth::Problem> : UsualForm {
  static constexpr std::array notes{Note{"level", "Severity"}, Note{"member_state", "", Absent::omitted},
                                    Note{"cause", "", Absent::omitted}};
};

template <>
struct Form<GroupSummary::Problem> : UsualForm {
  static constexpr std::array notes{Note{"problem", "Message"}};
};

}  // namespace orchestrator::wire
