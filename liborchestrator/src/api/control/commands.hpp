// The leader's side of Control: each command with its defaults, checks and audit entry.
#pragma once

#include "api/route_table.hpp"
#include "api/tag_expression.hpp"

// A command takes its subjects from RequestContext::parameters and its options from the query, and answers with a
// Reply, which legacy/ and v3/ format. Planned operations are in operation_order.hpp.
namespace orchestrator::api::control {

// annotations.cpp
ImmediateCommand begin_downtime;
ImmediateCommand end_downtime;
AsyncCommand begin_maintenance;
ImmediateCommand end_maintenance;
ImmediateCommand end_maintenance_of_instance;
ImmediateCommand register_candidate;
ImmediateCommand register_hostname_unresolve;
ImmediateCommand deregister_hostname_unresolve;

// tags.cpp
[[nodiscard]] topology::Result<TagExpression> wanted_tag(const RequestContext& context);
ImmediateCommand put_tag;
ImmediateCommand untag;
ImmediateCommand untag_all;

// acknowledgements.cpp
AsyncCommand ack_cluster;
AsyncCommand ack_instance;
AsyncCommand ack_one;
AsyncCommand ack_all;
AsyncCommand ack_lost_protection;
AsyncCommand protect_cluster;
AsyncCommand unprotect_cluster;
AsyncCommand pause_cluster;
AsyncCommand resume_cluster;
AsyncCommand reload_nodes;
AsyncCommand accept_data;

// recoveries.cpp
[[nodiscard]] Command recovery(RecoveryCommand command);
AsyncCommand make_master;
AsyncCommand check_recoveries;
ImmediateCommand disable_recoveries;
ImmediateCommand enable_recoveries;

// drains.cpp
AsyncCommand drain;
AsyncCommand undrain;
AsyncCommand retire_servers;

// sites.cpp
AsyncCommand describe_site;
AsyncCommand invite_site;
AsyncCommand pair_site;
AsyncCommand unpair_site;

// operation_history.cpp
// Of ?cluster=; nothing if there is none.
[[nodiscard]] std::variant<Reply, std::optional<topology::ClusterId>> cluster_in_query(const Call& call,
                                                                                       const RequestContext& context);
AsyncCommand list_operations;
AsyncCommand show_operation;
AsyncCommand abort_operation;

// events.cpp
AsyncCommand await_events;

// fleet.cpp
AsyncCommand discover;
ImmediateCommand async_discover;
AsyncCommand refresh;
AsyncCommand forget;
AsyncCommand forget_cluster;
AsyncCommand set_cluster_alias;
AsyncCommand snapshot_topologies;
ImmediateCommand reset_resolve_cache;

// new_members.cpp
AsyncCommand begin_joining;
AsyncCommand check_copy;
AsyncCommand prepare_replica;

// pools.cpp
ImmediateCommand submit_pool_instances;

// tokens.cpp
AsyncCommand create_api_token;
AsyncCommand revoke_api_token;
ImmediateCommand generate_access_token;

// group.cpp
[[nodiscard]] boost::asio::awaitable<Reply> reelect(const ApiServices& services, const RequestContext& context);
AsyncCommand grab_election;
[[nodiscard]] boost::asio::awaitable<Reply> raft_yield(const ApiServices& services, const RequestContext& context);
[[nodiscard]] boost::asio::awaitable<Reply> raft_yield_hint(const ApiServices& services, const RequestContext& context);
AsyncCommand raft_add_peer;
AsyncCommand raft_remove_peer;
AsyncCommand raft_snapshot;

// stores.cpp
AsyncCommand kv_status;
AsyncCommand proxysql_servers;
[[nodiscard]] boost::asio::awaitable<Reply> retire(const ApiServices& services, RequestContext context,
                                                   Retirement::Kind kind);
AsyncCommand submit_masters;

// predictions.cpp
AsyncCommand readiness;
AsyncCommand what_if;
AsyncCommand explain;

// history.cpp
AsyncCommand audit_recovery;
AsyncCommand active_cluster_recovery;
[[nodiscard]] boost::asio::awaitable<Reply> all_active_recoveries(const ApiServices& services, const RequestContext&);
AsyncCommand recently_active_cluster_recovery;
AsyncCommand recently_active_instance_recovery;
AsyncCommand audit_recovery_steps;
AsyncCommand audit_failure_detection;
AsyncCommand analysis_changelog;
AsyncCommand blocked_recoveries;

// instances.cpp
[[nodiscard]] boost::asio::awaitable<Reply> all_instances(const ApiServices& services, const RequestContext&);
[[nodiscard]] boost::asio::awaitable<Reply> search(const ApiServices& services, const RequestContext& context);
ImmediateCommand problems;

}  // namespace orchestrator::api::control
