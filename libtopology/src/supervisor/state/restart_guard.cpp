// Stores how each member starts, and then persists or resets super_read_only.
#include "supervisor/state/restart_guard.hpp"

#include "net/try.hpp"
#include "policy/restart_rules.hpp"
#include "supervisor/state/lease.hpp"
#include "supervisor/state/record_keeper.hpp"
#include "topology/mysql/server_control.hpp"

namespace topology::supervisor {

namespace asio = boost::asio;

namespace {

asio::awaitable<Result<void>> persist_fence(Context& context, InstanceKey server, mysql::PersistFence fence) {
  const auto seen = context.live_probe(server);
  if (!seen) {
    co_return make_error(Errc::connection_failed, format("{} does not answer", server));
  }
  const auto deadline = std::chrono::steady_clock::now() + context.policy.operations.statement_timeout;
  auto options = context.policy.operations.connect_options(server);
  options.expected_identity = identity_of(*seen);
  CO_TRY_ASSIGN(const auto control,
                co_await mysql::ServerControl::connect(context.executor, std::move(options), deadline));
  control->hold_lease([lease = std::make_shared<Lease>(context.store)] { return lease->may_act(); });
  mysql::Change change = fence;
  CO_TRY(co_await control->apply(std::move(change), deadline));
  context.log.info({.instance = server.to_string()}, "{} {} with super_read_only", server,
                   fence.enabled ? "now starts" : "no longer starts");
  co_return Result<void>();
}

// Only what a rule needs is stored.
void store_start(ClusterRecord& record, const MemberStart& start) {
  if (record.start_of(start.server) != start) {
    std::erase_if(record.starts, [&](const MemberStart& each) { return each.server == start.server; });
    record.starts.insert(record.starts.end(), start.is_guarded || start.is_read_only == false ? 1 : 0, start);
  }
}

bool is_wanted(const Cluster& cluster, const Context& context, const FleetView& view,
               const std::optional<ServerIdentity>& state_server) {
  const auto is_exempt = [&](NodeIndex index) {
    const auto* const server = view.topology->node(index).instance();
    return server != nullptr &&
           (!server->group.name.empty() || (state_server && is_same_server(*state_server, identity_of(*server))));
  };
  return context.policy.analysis.recovers_master(cluster) && std::ranges::none_of(cluster.members, is_exempt);
}

struct GuardChanges {
  std::vector<std::pair<ClusterId, InstanceKey>> begin;
  std::vector<InstanceKey> end;
};

GuardChanges update_starts(Context& context, const SettingsByServer& settings,
                           const std::optional<ServerIdentity>& state_server) {
  const auto view = context.view();
  GuardChanges changes;
  for (const auto& cluster : view.topology->clusters()) {
    const auto found = context.keeper->records().find(cluster.id);
    // A part that has split off in a failover is not protected, and its servers still belong to the cluster.
    if (found == context.keeper->records().end() || found->second.is_unconfirmed() ||
        view.topology->find(found->second.last_writer()) !=
            view.topology->writable_master(cluster).value_or(cluster.root)) {
      continue;
    }
    auto& record = found->second;
    std::erase_if(record.starts, [&](const MemberStart& each) { return !record.lists(each.server); });
    const bool is_guarded = is_wanted(cluster, context, view, state_server);
    for (const auto& key : record.members) {
      const auto read = settings.find(key);
      const auto probe = context.live_probe(key);
      if (!is_guarded && record.start_of(key).is_guarded) {
        changes.end.push_back(key);
      } else if (is_guarded && probe && read != settings.end() && read->second) {
        store_start(record, wanted_start(record.start_of(key), *probe, *read->second));
        if (record.start_of(key).is_guarded && !read->second->starts_super_read_only) {
          changes.begin.emplace_back(cluster.id, key);
        }
      }
    }
  }
  return changes;
}

}  // namespace

asio::awaitable<std::vector<InstanceKey>> guard_restarts(Context& context, SettingsByServer settings,
                                                         std::optional<ServerIdentity> state_server) {
  std::vector<InstanceKey> changed;
  const auto changes = context.policy.observes_only ? GuardChanges() : update_starts(context, settings, state_server);
  for (const auto& each : changes.begin) {
    auto done = co_await context.keeper->save(each.first);
    if (done && !context.is_stopped) {
      const mysql::PersistFence fence;
      done = co_await persist_fence(context, each.second, fence);
    }
    if (context.is_stopped) {
      co_return changed;
    }
    if (done) {
      changed.push_back(each.second);
    } else {
      context.log.warning({.instance = each.second.to_string()}, "cannot persist super_read_only on {}: {}; retrying",
                          each.second, done.error().message());
    }
  }
  for (const auto& server : changes.end) {
    const auto done = co_await end_restart_guard(context, server);
    if (context.is_stopped) {
      break;
    }
    changed.insert(changed.end(), done ? 1 : 0, server);
  }
  co_return changed;
}

asio::awaitable<Result<void>> end_restart_guard(Context& context, InstanceKey server) {
  if (!context.keeper->is_guarded(server)) {
    co_return Result<void>();
  }
  const mysql::PersistFence none{false};
  const auto done = co_await persist_fence(context, server, none);
  if (done && !context.is_stopped) {
    for (auto& [cluster, record] : context.keeper->records()) {
      std::erase_if(record.starts, [&](const MemberStart& each) { return each.server == server; });
    }
  }
  co_return done;
}

}  // namespace topology::supervisor
