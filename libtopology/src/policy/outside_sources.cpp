// A failover and a switchover know nothing of the channel. These rules move it afterwards.
#include "policy/outside_sources.hpp"

#include "core/server_start.hpp"
#include "operations/outside_channel.hpp"
#include "topology/remedy.hpp"

namespace topology::supervisor {

namespace {

using namespace std::chrono_literals;
using mysql::ChangeOutsideChannel;
using mysql::Changes;
using operations::outside_channel;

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
    report_lost_sources(*master);
    if (record_.source && !state_.readings.may_be_deposed && (!record_.is_standby() || keep_closed(*master))) {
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
        auto& repair = add(Kind::source_channel, member,
                           format("it has a channel from {}, and is not the master", channel.source));
        repair.activity = Activity::quarantine;
        make(repair, [name = channel.name](const ServerState& now) {
          const bool has_it = std::ranges::count(now.outside_channels, name, &ReplicationChannel::name) > 0;
          return Changes(has_it ? 1 : 0, ChangeOutsideChannel{mysql::ForgetSource{name}});
        });
      }
    }
  }

  void report_lost_sources(const Node& master) {
    for (const auto& [source, former] : record_.undeclared_sources) {
      if (former.is_valid() && former != master.key() && !outside_channel(*master.instance(), source, options_)) {
        auto& point = add(Kind::source_channel, master,
                          format("it does not replicate from {}, as the old master {} did", source, former))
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
        return closes ? Changes{mysql::SetWriteAccess{mysql::WriteAccess::super_read_only}}
                      : Changes(now.read_only && now.semi_sync.master_enabled ? 1 : 0, mysql::SemiSyncSource());
      });
    }
    return seen.read_only;
  }

  void keep_channel(const Node& master) {
    const auto& source = *record_.source;
    const auto* const channel = outside_channel(*master.instance(), source.server, options_);
    const auto account = operations::account_for(source.server, options_);
    if (channel == nullptr && !account) {
      add_for_operator(
          Kind::source_broken, master,
          format("it does not replicate from {}, for which no account is configured", source.server),
          "set ReplicationUser and ReplicationPassword, or add them to the entry of the source in Servers");
    } else if (channel == nullptr) {
      make(add(Kind::source_channel, master, format("it does not replicate from {} yet", source.server)),
           [source, account = *account](const ServerState& now) {
             const bool is_free =
                 std::ranges::count(now.outside_channels, source.channel, &ReplicationChannel::name) == 0;
             return is_free && now.channels.empty() && (now.read_only || !source.is_standby)
                        ? operations::outside_channel_changes(now, source, account)
                        : Changes();
           });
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
      repair.is_automatic = is_started(channel.sql_thread) && (has_failed || record_.is_standby());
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

}  // namespace

void follow_outside_sources(ClusterRecord& record, const Node& master, const FleetView& view,
                            const SupervisorPolicy& policy) {
  const auto& seen = *master.instance();
  const auto& options = policy.operations;
  auto& others = record.undeclared_sources;
  std::erase_if(others, [&](const UndeclaredSource& each) {
    const auto may_have_it = [&](const InstanceKey& member) {
      const auto* const node = view.current_probe(member);
      return node == nullptr || outside_channel(*node->instance(), each.server, options) != nullptr;
    };
    return outside_channel(seen, each.server, options) != nullptr || each.master == master.key() ||
           (!each.master.is_valid() && std::ranges::none_of(record.members, may_have_it));
  });
  for (const auto& channel : seen.outside_channels) {
    if (!record.source || outside_channel(seen, record.source->server, options) != &channel) {
      others.push_back({channel.source, master.key()});
    }
  }
  if (record.source && seen.read_only) {
    record.source->is_closing = false;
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
  if (record.source) {  // a member that is down may still have the channel
    others.push_back({record.source->server});
  }
  std::erase_if(others, [&](const UndeclaredSource& each) { return source && each.server == source->server; });
  record.source = std::move(source);
  record.is_closed_by_hand = false;
  if (record.is_standby()) {
    std::ranges::move(std::exchange(record.events, {}), std::back_inserter(record.missing_events));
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
