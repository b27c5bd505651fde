// The limit is counted in the stored acknowledgements, so it holds across elections.
#include "supervisor/recovery_blocks.hpp"

#include <algorithm>

#include "core/format.hpp"
#include "policy/members.hpp"
#include "topology/recovery/certificate_json.hpp"

namespace topology::supervisor {

namespace {

constexpr std::chrono::hours acknowledgement_period{1};
constexpr auto whole_again = "nothing was lost, and the cluster is whole again";  // part of the stored format

}  // namespace

void RecoveryBlocks::check_soon() {
  if (tools_.policy.max_automatic_acknowledgements > 0 && std::chrono::steady_clock::now() >= next_check_) {
    next_check_ = std::chrono::steady_clock::time_point::max();
    tools_.parts.tasks.spawn("acknowledgement of recoveries", check(shared_from_this()));
  }
}

bool RecoveryBlocks::may_end(const Recovery& recovery, std::span<const Recovery> recent) const {
  const auto now = stored_now();
  if (!recovery.blocks_next(now - tools_.policy.recovery_block)) {
    return false;
  }
  const auto counts = [&](const Recovery& each) {
    return each.cluster_id == recovery.cluster_id && each.acknowledgement.comment == whole_again &&
           each.acknowledgement.at > now - acknowledgement_period;
  };
  const auto certificate = recovery::read_certificate(recovery.certificate);
  return certificate && certificate->verdict == recovery::CertificateVerdict::lossless &&
         !certificate->provisional_until &&
         std::ranges::count_if(recent, counts) < tools_.policy.max_automatic_acknowledgements;
}

bool RecoveryBlocks::is_whole(const Cluster& cluster, const FleetView& view) const {
  const auto* const master = serving_master(*view.topology, cluster);
  const auto is_fenced = [&](const DeposedMaster& each) {
    return each.cluster_id == cluster.id && view.topology->find(each.key).has_value();
  };
  if (master == nullptr || !master->instance()->semi_sync.master_status || active_->is_busy(cluster.id) ||
      std::ranges::any_of(active_->deposed().all(), is_fenced)) {
    return false;
  }
  auto limits = tools_.policy.analysis.view;
  limits.reasonable_lag = tools_.policy.analysis.settings_of(cluster).reasonable_lag.value_or(limits.reasonable_lag);
  return std::ranges::all_of(members_of(cluster, {}, view, limits),
                             [](const MemberStatus& each) { return each.state == MemberStatus::State::ok; });
}

// After an error, the next check tries again.
boost::asio::awaitable<void> RecoveryBlocks::check(std::shared_ptr<RecoveryBlocks> self) {
  const auto end = net::on_release(
      [self] { self->next_check_ = std::chrono::steady_clock::now() + std::chrono::milliseconds(500); });
  auto& parts = self->tools_.parts;
  const auto& policy = self->tools_.policy;
  const RecoveryQuery query{.ended_since = stored_now() - policy.recovery_block - acknowledgement_period};
  const auto question = [query](StoreView& view) { return view.recoveries(query); };
  auto recent = co_await parts.store.ask(question);
  if (!recent) {
    co_return;
  }
  for (auto& each : *recent) {
    if (!parts.store.leads() || !self->may_end(each, *recent)) {
      continue;
    }
    const auto view = parts.view();
    const auto clusters = view.topology->clusters();
    const auto cluster = std::ranges::find(clusters, each.cluster_id, &Cluster::id);
    if (cluster == clusters.end() || policy.durability(*cluster) != Durability::wait ||
        policy.analysis.settings_of(*cluster).recovery_block || !self->is_whole(*cluster, view)) {
      continue;
    }
    const auto& given = each.acknowledgement = {true, stored_now(), "orchestrator", whole_again};
    std::vector<Command> commands;
    commands.emplace_back(AcknowledgeRecoveries{
        .scope = AckScope::uid, .uid = each.uid, .at = given.at, .by = given.by, .comment = given.comment});
    const auto answers = co_await parts.store.apply(std::move(commands));
    if (answers && answers->front().outcome == Outcome::done) {
      const auto message = format("the recovery of {} no longer blocks the next one: {}", each.key, whole_again);
      parts.log.info({.cluster = cluster->alias, .recovery_uid = each.uid}, "cluster {}: {}", cluster->alias, message);
      parts.events.on_repair(cluster_info(*view.topology, *cluster), each.key, message);
    }
  }
}

}  // namespace topology::supervisor
