// May this replica take its master's place?
#include <algorithm>

#include "core/message_text.hpp"
#include "recovery/doubt.hpp"
#include "recovery/following.hpp"
#include "recovery/transactions.hpp"
#include "safety/rules.hpp"
#include "safety/server_ids.hpp"
#include "topology/instance.hpp"

namespace topology::safety {

namespace {

// The master's place may be unknown, since it died in the middle of a probe; that forbids nothing.
void add_forbidden_places(const Contender& server, const Vacancy& vacancy, Objections& found) {
  if (vacancy.policy == nullptr || vacancy.master.instance == nullptr || server.instance == nullptr) {
    return;
  }
  const auto compare = [&](std::string InstanceAttributes::* place, std::string_view kind, std::string_view option) {
    const auto& own = server.instance->attributes.*place;
    const auto& wanted = vacancy.master.instance->attributes.*place;
    if (!wanted.empty() && own != wanted) {
      found.push_back(
          {Refusal::place, (own.empty() ? format("its {} is not known", kind) : format("is in {} {}", kind, own)) +
                               format("; {} was in {} and {} is on", vacancy.master.key, wanted, option)});
    }
  };
  if (vacancy.policy->prevent_cross_data_center) {
    compare(&InstanceAttributes::data_center, "data center", "PreventCrossDataCenterMasterFailover");
  }
  if (vacancy.policy->prevent_cross_region) {
    compare(&InstanceAttributes::region, "region", "PreventCrossRegionMasterFailover");
  }
}

// Its rows, or those of its replicas, would differ from the master's.
void add_other_data(const Contender& server, const Vacancy& vacancy, Objections& found) {
  if (auto doubt = recovery::doubt_about_data(server); !doubt.empty()) {
    found.push_back({Refusal::data_loss, std::move(doubt)});
  }
  if (const auto filters = own_binlog_filters(server, vacancy.master); !filters.empty()) {
    found.push_back({Refusal::binlog_filters, "would not log all writes: it has " + filters});
  }
  const auto* const own = source_channel(server.state, vacancy.master);
  const auto sources = std::ranges::count_if(server.state.channels, [&](const ReplicationChannel& channel) {
    // A recovery may have stopped the receiver itself, and with semi-sync that makes the other receivers fail.
    const bool is_in_use =
        is_started(channel.io_thread) || (channel.last_io_errno != 0 && is_started(channel.sql_thread));
    return channel.source.is_valid() && (&channel == own || is_in_use);
  });
  const auto channels =
      std::ranges::count_if(server.state.channels, &InstanceKey::is_valid, &ReplicationChannel::source);
  if (sources > 1 || (channels > 1 && !vacancy.replicas.empty())) {
    found.push_back({Refusal::outside_channel, format("replicates from {} sources", channels),
                     sources > 1 ? Weight::veto : Weight::risk});
  }
}

// The worst first.
void add_risks(const Contender& server, const Vacancy& vacancy, Objections& found) {
  const auto add = [&](Refusal refusal, std::string reason) {
    found.push_back({refusal, std::move(reason), Weight::risk});
  };
  const auto& state = server.state;
  const auto* const own = source_channel(state, vacancy.master);
  if (state.offline_mode) {
    add(Refusal::locked, "offline_mode is on, so clients and replicas could not connect");
  }
  if (state.transaction_read_only) {
    add(Refusal::locked, std::string(read_only_transactions));
  }
  add_ignoring_replicas(server, vacancy.master.instance.get(), found);
  if (own != nullptr && own->auto_position && recovery::lacks_gtids(server)) {
    add(Refusal::replica_left_behind,
        format("its gtid_mode is {}, so no replica could follow it by GTID", server.instance->gtid_mode));
  }
  if (own != nullptr && own->has_until_condition) {
    add(Refusal::until_condition, "its applier runs with an UNTIL condition");
  }
  if (own != nullptr && own->sql_delay.count() > 0) {
    add(Refusal::delay, format("has an SQL delay of {} s", own->sql_delay.count()));
  }
}

}  // namespace

Objections may_be_replaced(const recovery::LostMaster& master) {
  Objections found;
  const auto* const seen = master.instance.get();
  if (seen != nullptr && (seen->is_galera_node || !seen->group.name.empty())) {
    found.push_back(
        {Refusal::group_member, format("{} belongs to a {}, whose other members may go on taking writes", master.key,
                                       seen->is_galera_node ? "Galera cluster" : "replication group")});
  }
  return found;
}

Objections may_succeed(const Contender& server, const Vacancy& vacancy, const std::string& errant) {
  auto found = may_be_replaced(vacancy.master);
  for (const auto* other : vacancy.replicas) {
    if (other->is_made_writable() && other->state.key != server.state.key) {
      found.push_back({Refusal::second_writer, format("{} has been made writable since the failure; promote that "
                                                      "server, or use set-read-only there",
                                                      other->state.key)});
    }
  }
  if (!server.veto.empty() || server.rule == PromotionRule::must_not) {
    found.push_back({Refusal::promotion_rule, server.veto.empty() ? "its promotion rule is must_not" : server.veto});
  }
  if (!server.state.log_bin) {
    found.push_back({Refusal::no_binary_log, "log_bin is off"});
  }
  if (const auto filters = filters_of(server.state, vacancy.master);
      !filters.empty() && !recovery::are_filters_of_master(filters, vacancy.master, vacancy.replicas)) {
    const auto* const master = vacancy.master.instance.get();
    const bool is_hidden = master != nullptr && !master->replication_filters && !master->version.is_mariadb() &&
                           master->version.number.major >= 8;
    found.push_back({Refusal::replication_filters,
                     format("has replication filters ({}), so it lacks data of {}{}", filters, vacancy.master.key,
                            is_hidden ? " (to show that the master has the same, grant SELECT on "
                                        "performance_schema.replication_applier_global_filters)"
                                      : "")});
  }
  add_forbidden_places(server, vacancy, found);
  add_other_data(server, vacancy, found);
  if (!errant.empty()) {
    found.push_back({Refusal::errant_transactions, errant, Weight::risk});
  }
  add_risks(server, vacancy, found);
  return found;
}

}  // namespace topology::safety
