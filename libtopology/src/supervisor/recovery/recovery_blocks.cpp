// Acknowledges lossless recoveries. The limit is counted in the stored acknowledgements, so it holds across elections.
#include "supervisor/recovery/recovery_blocks.hpp"

#include <algorithm>

#include "core/message_text.hpp"
#include "topology/detail/certificate_json.hpp"

namespace topology::supervisor {

namespace {

constexpr std::chrono::hours acknowledgement_period{1};
constexpr auto own_name = "orchestrator";
// Part of the stored format. Earlier releases wrote another text after it.
constexpr std::string_view nothing_lost = "nothing was lost";

bool follows_shutdown(const Recovery& recovery) {
  const auto certificate = recovery::read_certificate(recovery.certificate);
  return certificate && certificate->was_shut_down;
}

// Both facts outlast the successor, which may fail before the next check.
bool has_semi_sync_replica(const Cluster& cluster, const FleetView& view) {
  if (const auto& record = view.record_of(cluster.id); record.needs_proof()) {
    return record.holders.wait_count > 0;
  }
  const auto* const master = view.topology->node(cluster.root).instance();
  return master != nullptr && master->semi_sync.master_status && master->semi_sync.master_clients > 0;
}

}  // namespace

void RecoveryBlocks::check_soon() {
  if (context_.policy.max_automatic_acknowledgements > 0 && std::chrono::steady_clock::now() >= next_check_) {
    next_check_ = std::chrono::steady_clock::time_point::max();
    context_.tasks.spawn("acknowledgement of recoveries", check(shared_from_this()));
  }
}

bool RecoveryBlocks::may_end(const Recovery& recovery, std::span<const Recovery> recent) const {
  const auto now = stored_now();
  if (!recovery.blocks_next(now - context_.policy.recovery_block)) {
    return false;
  }
  const auto counts = [&](const Recovery& each) {
    const auto& given = each.acknowledgement;
    return each.cluster_id == recovery.cluster_id && given.comment.starts_with(nothing_lost) && given.by == own_name &&
           given.at > now - acknowledgement_period && !follows_shutdown(each);
  };
  const auto certificate = recovery::read_certificate(recovery.certificate);
  return certificate && certificate_at(*certificate, now).verdict == recovery::CertificateVerdict::lossless &&
         (certificate->was_shut_down ||
          std::ranges::count_if(recent, counts) < context_.policy.max_automatic_acknowledgements);
}

// After an error, the next check tries again.
boost::asio::awaitable<void> RecoveryBlocks::check(std::shared_ptr<RecoveryBlocks> self) {
  const auto end = net::on_release(
      [self] { self->next_check_ = std::chrono::steady_clock::now() + std::chrono::milliseconds(500); });
  auto& context = self->context_;
  const auto& policy = self->context_.policy;
  const RecoveryQuery query{.ended_since = stored_now() - policy.recovery_block - acknowledgement_period};
  const auto question = [query](StoreView& view) { return view.recoveries(query); };
  auto recent = co_await context.store.ask(question);
  if (!recent) {
    co_return;
  }
  for (auto& each : *recent) {
    if (!context.store.leads() || !self->may_end(each, *recent)) {
      continue;
    }
    const auto view = context.view();
    const auto clusters = view.topology->clusters();
    const auto cluster = std::ranges::find(clusters, each.cluster_id, &Cluster::id);
    if (cluster == clusters.end() || !rules_of(policy.durability(*cluster)).manages_semi_sync ||
        policy.analysis.settings_of(*cluster).recovery_block || !has_semi_sync_replica(*cluster, view)) {
      continue;
    }
    const auto reason = format("{}, and the new master has a semi-sync replica", nothing_lost);
    const auto& given = each.acknowledgement = {true, stored_now(), own_name, reason};
    std::vector<Command> commands;
    commands.emplace_back(AcknowledgeRecoveries{
        .scope = AckScope::uid, .uid = each.uid, .at = given.at, .by = given.by, .comment = given.comment});
    const auto answers = co_await context.store.apply(std::move(commands));
    if (answers && answers->front().outcome == Outcome::done) {
      const auto message = format("the recovery of {} no longer blocks the next one: {}", each.key, reason);
      context.log.info({.cluster = cluster->alias, .recovery_uid = each.uid}, "cluster {}: {}", cluster->alias,
                       message);
      context.events.on_repair(cluster_info(*view.topology, *cluster), each.key, message);
    }
  }
}

}  // namespace topology::supervisor
