// A failover and a switchover know nothing of the channel. These rules move it afterwards.
#include "policy/outside_sources.hpp"

#include "control/channel_filters.hpp"
#include "core/outside_channels.hpp"
#include "core/server_start.hpp"
#include "operations/outside_channel.hpp"
#include "policy/guests.hpp"
#include "policy/site_pairs.hpp"
#include "recovery/assessment.hpp"
#include "recovery/transactions.hpp"
#include "topology/remedy.hpp"

namespace topology::supervisor {

namespace {

using namespace std::chrono_literals;
using mysql::ChangeOutsideChannel;
using mysql::Changes;
using operations::outside_channel;

// A promotion removes its stopped channel last.
bool has_leftover_channel(const Instance& master) {
  return std::ranges::any_of(master.outside_channels, [](const ReplicationChannel& each) {
    return each.name == outside_channel_name && !is_started(each.io_thread) && !is_started(each.sql_thread);
  });
}

bool has_applied_all(const ReplicationChannel& channel) {
  return channel.read_coordinates == channel.exec_coordinates || channel.read_coordinates.file.empty() ||
         channel.sql_delay.count() > 0;
}

class OutsideChannelRules {
 public:
  explicit OutsideChannelRules(const ClusterState& state) : state_(state) {}

  std::vector<Repair> run() && {
    // After a restore, the record may name a replaced master. Its successor keeps the channel while that one is down.
    const auto* const master = state_.view.find(record_.last_writer());
    if (master == nullptr || !master->observation->check.last_check_valid || master->instance()->is_replica()) {
      return {};
    }
    for (const auto& key : record_.members) {
      if (const auto* const member = state_.view.find(key); member != nullptr && member != master) {
        remove_from(*member);
      }
    }
    if (!record_.source && !master->instance()->read_only && has_leftover_channel(*master->instance())) {
      remove_from(*master);
    }
    // The other site may have been promoted since the restart, so only a new promotion may make it writable.
    if (const auto* const channel = started_named_channel(*master->instance());
        channel != nullptr && !record_.source && master->instance()->read_only &&
        record_.started == std::chrono::sys_seconds() && !record_.is_unconfirmed()) {
      auto& repair = add(Kind::source_channel, *master, "a restart has interrupted its promotion");
      repair.operation.emplace("set-standby-source", master->key());
      repair.operation->value = channel->source.to_string();
    }
    report_lost_sources(*master);
    if (record_.source && !state_.readings.may_be_replaced && (!record_.is_standby() || keep_closed(*master))) {
      keep_channel(*master);
    }
    return std::move(repairs_);
  }

 private:
  using Kind = ReadinessPoint::Kind;

  Repair& add(Kind kind, const Node& server, std::string problem) {
    return repairs_.emplace_back(Repair{.point = point_with_command(kind, server.key(), std::move(problem)),
                                        .activity = Activity::completion,
                                        .backoff = {1s, 30s}});
  }

  void add_for_operator(Kind kind, const Node& server, std::string problem, std::string remedy) {
    auto& point = add(kind, server, std::move(problem)).point;
    point.action.reset();
    point.remedy = std::move(remedy);
  }

  // The master may change while the repair waits for its lock, so the controller must plan it again then.
  static void make(Repair& repair, std::function<Changes(const ServerState&)> changes) {
    repair.changes = std::move(changes);
    repair.operation.emplace("repair", repair.point.instance);
  }

  // An unreachable old master is not waited for: its applier writes only on that server.
  void remove_from(const Node& member) {
    if (!member.observation->check.last_check_valid) {
      return;
    }
    for (const auto& channel : member.instance()->outside_channels) {
      const auto is_its_source = [&](const InstanceKey& source) {
        return outside_channel(*member.instance(), source, options_) == &channel;
      };
      const auto is_removed = [&](const UndeclaredSource& each) {
        return !each.master.is_valid() && is_its_source(each.server);
      };
      if ((record_.source && is_its_source(record_.source->server)) ||
          std::ranges::any_of(record_.undeclared_sources, is_removed)) {
        auto& repair = add(
            Kind::source_channel, member,
            format("it has a channel from {}, {}", channel.source,
                   member.key() == record_.last_writer() ? "which is no longer its source" : "and is not the master"));
        repair.activity = Activity::quarantine;
        make(repair, [name = channel.name](const ServerState& now) {
          const bool has_it = std::ranges::count(now.outside_channels, name, &ReplicationChannel::name) > 0;
          return Changes(has_it ? 1 : 0, ChangeOutsideChannel{mysql::ForgetSource{name}});
        });
      }
    }
  }

  void report_lost_sources(const Node& master) {
    for (const auto& [source, former, options] : record_.undeclared_sources) {
      if (former.is_valid() && former != master.key() && !outside_channel(*master.instance(), source, options_)) {
        auto& point = add(Kind::source_channel, master,
                          format("it does not replicate from {}, as the old master {} did{}", source, former,
                                 options.filters.empty() ? "" : " with the filters " + options.filters))
                          .point;
        point.action = conditional({.operation = "remove-source", .cluster = state_.cluster.alias});
        point.remedy = format("{} {}; if that source is no longer needed, use remove-source",
                              client_command("set-source", state_.cluster.alias), source);
        return;
      }
    }
  }

  // Returns whether the master is read-only. One that an operator has made writable by SQL is left so.
  bool keep_closed(const Node& master) {
    const auto& seen = *master.instance();
    if (!seen.read_only && !record_.source->is_closing) {
      auto& point = add(Kind::source_broken, master, "it is writable, although its cluster is a standby").point;
      point.action = conditional({"set-read-only", master.key()});
      point.remedy = client_command(*point.action) + "; if it is meant to take writes, use promote";
    } else if (!seen.read_only || seen.semi_sync.master_enabled) {
      auto& repair = add(Kind::source_channel, master,
                         seen.read_only ? "the commits of a standby wait for semi-sync replicas"
                                        : "it has not been made read-only yet");
      repair.activity = seen.read_only ? Activity::completion : Activity::fence;
      make(repair, [closes = !seen.read_only](const ServerState& now) {
        return closes ? Changes{mysql::EndClientSessions()}
                      : Changes(now.read_only && now.semi_sync.master_enabled ? 1 : 0, mysql::SemiSyncSource());
      });
    }
    return seen.read_only;
  }

  // The relay log is deleted, so it must have been applied.
  void reconnect(const Node& master, std::string problem) {
    make(add(Kind::source_channel, master, std::move(problem)),
         [source = *record_.source,
          account = *operations::account_for(record_.source->server, options_)](const ServerState& now) {
           const bool is_possible = now.channels.empty() && (now.read_only || !source.is_standby) &&
                                    std::ranges::all_of(now.outside_channels, [&](const ReplicationChannel& each) {
                                      return each.name != outside_channel_name || has_applied_all(each) ||
                                             each.filters != source.options.filters;
                                    });
           return is_possible ? operations::outside_channel_changes(now, source, account) : Changes();
         });
  }

  // For a channel that is running: set-source lets it apply its relay log, and creates it again.
  Repair& replace(const Node& master, std::string problem) {
    auto& repair = add(Kind::source_channel, master, std::move(problem));
    repair.operation.emplace(record_.is_standby() ? "set-standby-source" : "set-source", master.key());
    repair.operation->value = record_.source->server.to_string();
    return repair;
  }

  void keep_channel(const Node& master) {
    constexpr std::uint32_t access_denied = 1045;
    const auto& source = *record_.source;
    const auto* const channel = outside_channel(*master.instance(), source.server, options_);
    const bool has_account = operations::account_for(source.server, options_).has_value();
    const bool is_named = channel != nullptr && channel->name == outside_channel_name;
    if (source.is_replaced) {
      auto& point = replace(master, "the other site has replaced this one, which does not replicate from it yet").point;
      point.action.reset();
      point.remedy = format("{} {} --standby", client_command("set-source", state_.cluster.alias), source.server);
    } else if (!source.defect.empty()) {
      auto& point = add(Kind::source_broken, master, "it " + source.defect).point;
      point.action = conditional({"rebuild", master.key()});
      point.remedy = client_command(*point.action) + "; then rebuild each of its replicas";
    } else if (channel == nullptr && !has_account) {
      add_for_operator(
          Kind::source_broken, master,
          format("it does not replicate from {}, for which no account is configured", source.server),
          "set ReplicationUser and ReplicationPassword, or add them to the entry of the source in Servers");
    } else if (channel == nullptr && has_running_named_channel(*master.instance())) {
      replace(master, format("it does not replicate from {} yet", source.server));
    } else if (channel == nullptr) {
      reconnect(master, format("it does not replicate from {} yet", source.server));
    } else if (is_named && has_account && channel->filters.empty() && !source.options.filters.empty() &&
               !is_same_start(source.filters_process, master.instance()->started)) {
      reconnect(master,
                format("its restart has removed the filters {}; add them to the option files", source.options.filters));
    } else if (is_named && has_account && channel->last_io_errno == access_denied && is_started(channel->sql_thread)) {
      reconnect(master, format("it does not replicate from {}: {}", source.server, channel->last_io_error));
    } else if (!is_named && has_account && channel->is_replicating()) {
      replace(master, format("its channel from {} is not named '{}', so the source's group may take it for a member",
                             channel->source, outside_channel_name));
    } else if (!channel->is_replicating()) {
      judge_stopped(master, *channel);
    } else if (master.instance()->semi_sync.replica_status) {
      make(add(Kind::source_channel, master, format("{} counts it as a semi-sync replica", source.server)),
           [name = channel->name](const ServerState& now) {
             constexpr auto receiver = mysql::ReplicationThreads::receiver;
             return now.semi_sync.replica_status ? Changes{mysql::SemiSyncReplica{false},
                                                           ChangeOutsideChannel{mysql::StopThreads{name, receiver}},
                                                           ChangeOutsideChannel{mysql::StartThreads{name, receiver}}}
                                                 : Changes();
           });
    }
  }

  // A receiver that has given up is started again, since its source may have been behind. So is that of a standby whose
  // promotion was interrupted. Other threads stay as an operator has left them.
  void judge_stopped(const Node& master, const ReplicationChannel& channel) {
    const auto problem = format("it does not replicate from {}: ", channel.source);
    if (channel.last_sql_errno != 0) {
      add_for_operator(Kind::source_broken, master, problem + channel.last_sql_error,
                       format("correct the cause, and start channel '{}' by SQL", channel.name));
    } else if (is_started(channel.io_thread) && is_started(channel.sql_thread)) {
      if (channel.last_io_errno != 0) {
        add_for_operator(Kind::source_channel, master, problem + channel.last_io_error,
                         "check the source and its account");
      }
    } else {
      const bool has_failed = channel.last_io_errno != 0;
      auto& repair = add(has_failed ? Kind::source_broken : Kind::source_channel, master,
                         problem + (has_failed ? channel.last_io_error : "the channel is stopped"));
      repair.is_automatic =
          record_.source->is_promoting || (is_started(channel.sql_thread) && (has_failed || record_.is_standby()));
      make(repair, [name = channel.name](const ServerState& now) {
        const bool has_it = std::ranges::count(now.outside_channels, name, &ReplicationChannel::name) > 0;
        return Changes(has_it ? 1 : 0, ChangeOutsideChannel{mysql::StartThreads{name}});
      });
    }
  }

  const ClusterState& state_;
  const ClusterRecord& record_ = state_.record;
  const operations::Options& options_ = state_.policy.operations;
  std::vector<Repair> repairs_;
};

// The former standby no longer reads from this cluster, so it has been promoted and published.
bool has_left(const InstanceKey& standby, const ClusterRecord& record, const FleetView& view,
              const SupervisorPolicy& policy) {
  return std::ranges::none_of(record.members, [&](const InstanceKey& member) {
    const auto* const node = view.find(member);
    return node != nullptr && node->observation->check.last_check_valid &&
           std::ranges::count(node->instance()->replicas, policy.operations.resolve(standby),
                              policy.operations.resolve) > 0;
  });
}

TransactionSet written_on(const Instance& server) {
  const auto state = recovery::observed_state(server);
  return recovery::originating_on(state,
                                  server.version.is_mariadb() ? TransactionSet(state.binlog_state) : state.executed);
}

void follow_declared_channel(ClusterRecord& record, const Node& master, const FleetView& view,
                             const SupervisorPolicy& policy) {
  auto& source = *record.source;
  const auto& seen = *master.instance();
  const auto* const channel = outside_channel(seen, source.server, policy.operations);
  source.is_closing = source.is_closing && !seen.read_only;
  source.stalled_since = follow_stall(master, source.stalled_since, view.now);
  if (channel == nullptr) {
    source.own_writer = {};
    return;
  }
  if (source.is_standby && seen.read_only && source.own_writer != master.key()) {
    source.own_writer = master.key();
    source.own_writes = written_on(seen);
  }
  source.is_promoting = source.is_promoting && !(is_started(channel->io_thread) && is_started(channel->sql_thread));
  if (!channel->filters.empty() || source.options.filters.empty() ||
      is_same_start(source.filters_process, seen.started)) {
    operations::copy_settings(*channel, source);
    source.filters_process =
        is_same_start(source.filters_process, seen.started) ? source.filters_process : seen.started;
  }
  if (source.next_server.is_valid() && has_left(source.server, record, view, policy)) {
    record.undeclared_sources.push_back({source.server});
    source.server = std::exchange(source.next_server, {});
  }
}

std::optional<ReadinessPoint> domain_point(const ClusterRecord& record, const FleetView& view) {
  for (const auto& key : record.members) {
    const auto* const node = view.find(key);
    if (node != nullptr && node->instance() != nullptr &&
        std::ranges::count(record.source->domains, node->instance()->gtid_domain_id) > 0) {
      return ReadinessPoint{ReadinessPoint::Severity::weakens, ReadinessPoint::Kind::source_channel, key,
                            format("it would write in GTID domain {}, as the source {} does",
                                   node->instance()->gtid_domain_id, record.source->server),
                            "give it another gtid_domain_id"};
    }
  }
  return std::nullopt;
}

std::string undeclared_sources_of(const Node& master, const ReplicationChannel* declared, const Topology& topology) {
  std::vector<InstanceKey> sources;
  for (const auto& channel : all_channels(*master.instance())) {
    const auto source = topology.find(channel.source);
    const bool is_member =
        (source && topology.node(*source).cluster == master.cluster && topology.node(*source).instance() != nullptr) ||
        (master.is_co_master && channel.source == master.instance()->master_key());
    const bool is_declared = declared != nullptr && declared->name == channel.name;
    if (channel.source.is_valid() && is_started(channel.io_thread) && !is_member && !is_declared) {
      sources.push_back(channel.source);
    }
  }
  return join(sources, ", ");
}

}  // namespace

TransactionSet new_writes_on_standby(const ClusterRecord& record, const Instance& master) {
  if (!record.is_standby() || record.source->own_writer != master.key) {
    return {};
  }
  const auto written = written_on(master);
  return record.source->own_writes.contains(written) ? TransactionSet()
         : master.version.is_mariadb()               ? written
                                                     : written.subtracted(record.source->own_writes);
}

void add_boundary(ClusterReadiness& readiness, const Node& master, const FleetView& view,
                  const SupervisorPolicy& policy) {
  using Kind = ReadinessPoint::Kind;
  using Severity = ReadinessPoint::Severity;
  if (master.instance() == nullptr) {
    return;
  }
  const auto& cluster = view.topology->cluster_of(master);
  const auto& record = view.record_of(cluster.id);
  const auto& source = record.source;
  auto& points = readiness.points;
  const auto* const declared =
      source ? outside_channel(*master.instance(), source->server, policy.operations) : nullptr;
  const auto lag = source ? lag_behind_source(master, source->stalled_since, view.now) : std::nullopt;
  readiness.source = source ? std::optional(SourceStatus{source->server, source->is_standby, lag}) : std::nullopt;
  readiness.guests = guests_with_standby(cluster.id, view);
  add_other_site(readiness, cluster, master, view);
  if (record.is_standby()) {
    if (record.is_fed_by_own_standby && !record.pair) {
      auto& point = points.emplace_back(
          Severity::weakens, Kind::other_site, master.key(),
          format("no site takes writes, because its source {} is a standby of this cluster", source->server));
      point.action = conditional({.operation = "promote", .cluster = cluster.alias});
      point.remedy = "at the site that is to take them, run: " + client_command(*point.action);
    }
    points.push_back({Severity::note, Kind::standby, master.key(),
                      format("the cluster is a read-only standby of {}{}", source->server,
                             lag ? format(", and is {} s behind", lag->count()) : "")});
  } else if (auto domain = source ? domain_point(record, view) : std::nullopt) {
    points.push_back(std::move(*domain));
  }
  if (const auto filter =
          declared == nullptr ? "" : mysql::immovable_filter(master.instance()->version, declared->filters);
      !filter.empty()) {
    points.push_back(
        {Severity::weakens, Kind::outside_source, master.key(),
         format("its channel from {} has the filter {}, which its successor would not get", source->server, filter),
         "add the filter to the option file of every member"});
  } else if (const auto others = undeclared_sources_of(master, declared, *view.topology); !others.empty()) {
    points.push_back({Severity::prevents, Kind::outside_source, master.key(),
                      "it replicates from " + others + ", outside this cluster; its successor would not",
                      "declare the source with set-source"});
  }
  // A probe from before this cluster's promotion may show the other site before it was closed.
  if (const auto* const other = writer_at_other_site(record, view, view.changed_at(record.last_writer()));
      other != nullptr && std::ranges::count(points, Kind::other_site, &ReadinessPoint::kind) == 0) {
    points.push_back(other_writer_point(*other, cluster, view));
  }
}

void follow_outside_sources(ClusterRecord& record, const Node& master, const FleetView& view,
                            const SupervisorPolicy& policy) {
  const auto& seen = *master.instance();
  const auto& options = policy.operations;
  auto& others = record.undeclared_sources;
  const auto is_being_removed = [&](const UndeclaredSource& each) {
    const auto* const channel = outside_channel(seen, each.server, options);
    return !each.master.is_valid() && channel != nullptr && channel->name == outside_channel_name &&
           (record.source || has_leftover_channel(seen));
  };
  std::erase_if(others, [&](const UndeclaredSource& each) {
    const auto may_have_it = [&](const InstanceKey& member) {
      const auto* const node = view.current_probe(member);
      return node == nullptr || outside_channel(*node->instance(), each.server, options) != nullptr;
    };
    return !is_being_removed(each) &&
           (outside_channel(seen, each.server, options) != nullptr || each.master == master.key() ||
            (!each.master.is_valid() && std::ranges::none_of(record.members, may_have_it)));
  });
  for (const auto& channel : seen.outside_channels) {
    const auto is_its_source = [&](const InstanceKey& source) {
      return outside_channel(seen, source, options) == &channel;
    };
    if (!(record.source && is_its_source(record.source->server)) &&
        std::ranges::none_of(others, is_its_source, &UndeclaredSource::server)) {
      OutsideSource settings;
      operations::copy_settings(channel, settings);
      others.push_back({channel.source, master.key(), std::move(settings.options)});
    }
  }
  if (record.source) {
    follow_declared_channel(record, master, view, policy);
  }
  record.is_closed_by_hand = seen.read_only && !record.source && !seen.outside_channels.empty() &&
                             (record.is_closed_by_hand || is_same_start(record.started, seen.started));
}

ClusterRecord with_source(ClusterRecord record, std::optional<OutsideSource> source, Durability durability) {
  const bool was_standby = record.is_standby();
  auto& others = record.undeclared_sources;
  for (auto& each : others) {
    each.master = source ? each.master : InstanceKey();
  }
  if (const auto known = std::ranges::find(others, source ? source->server : InstanceKey(), &UndeclaredSource::server);
      source && known != others.end() && source->options == mysql::ChannelOptions()) {
    source->options = known->options;
  }
  if (record.source) {  // a member that is down may still have the channel
    others.push_back({record.source->server});
  }
  std::erase_if(others, [&](const UndeclaredSource& each) { return source && each.server == source->server; });
  if (auto& pair = record.pair; pair && was_standby && !source) {
    ++pair->promotions;
    pair->is_drill = record.source->is_drill;
  } else if (pair && source && source->is_standby && source->server != pair->master) {
    pair->address = source->server;
  }
  record.source = std::move(source);
  record.is_closed_by_hand = record.is_fed_by_own_standby = false;
  if (record.is_standby()) {
    std::ranges::move(std::exchange(record.events, {}), std::back_inserter(record.missing_events));
    record.unpaired_standby_seen = {};
    return declared(std::move(record), {});
  }
  if (was_standby) {
    // As after a restart of the master, the opening restores the settings that are on record.
    record = declared(std::move(record), durability);
    record.wait_count.actual = record.wait_count.wanted;
    record.started = {};
  }
  return record;
}

std::vector<Repair> move_outside_channel(const ClusterState& state) {
  const bool has_source = state.record.source || !state.record.undeclared_sources.empty();
  return has_source ? OutsideChannelRules(state).run() : std::vector<Repair>();
}

}  // namespace topology::supervisor
