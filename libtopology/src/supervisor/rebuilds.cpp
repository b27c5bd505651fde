// The proof is the certificate of the recovery that has replaced the server; the rebuild is an ordinary operation.
#include "supervisor/rebuilds.hpp"

#include <algorithm>

#include "engine/operation.hpp"
#include "policy/fleet_evidence.hpp"
#include "policy/holds.hpp"
#include "policy/lost_downtime.hpp"
#include "policy/members.hpp"
#include "policy/own_settings.hpp"
#include "recovery/assessment.hpp"
#include "topology/recovery/certificate_json.hpp"

namespace topology::supervisor {

namespace asio = boost::asio;
using namespace std::chrono_literals;

namespace {

constexpr std::uint32_t most_copies = 3;

bool is_running_rebuild(const RunningOperation& operation) {
  return operation.request.operation == "rebuild";
}

bool is_reserved_by_operator(const InstanceKey& server, const FleetView& view) {
  const auto* const downtime = downtime_of(*view.annotations, server, view.now);
  return (downtime != nullptr && downtime->reason != lost_in_recovery) ||
         maintenance_of(*view.annotations, server, view.now) != nullptr;
}

// A replica with all of the master's data and nothing else, which the server's version can read; the nearest first.
std::optional<InstanceKey> choose_replica(const DeposedMaster& old, const FleetView& view, const ViewPolicy& policy) {
  const auto& topology = *view.topology;
  const auto own = topology.find(old.key);
  const auto top = topology.find(rejoin_request(topology, old).new_master);
  if (!own || !top || topology.node(*own).instance() == nullptr || topology.node(*top).instance() == nullptr) {
    return std::nullopt;
  }
  const auto& server = *topology.node(*own).instance();
  const auto& master = topology.node(*top);
  std::optional<InstanceKey> chosen;
  for (const auto& member : members_of(topology.cluster_of(master), {}, view, policy)) {
    const auto* const replica = topology.node(*topology.find(member.key)).instance();
    const bool is_suitable = member.state == MemberStatus::State::ok && member.source == master.key() &&
                             member.key != old.key && view.note_on(member.key).is_empty() &&
                             !is_reserved_by_operator(member.key, view) && replica->channels.size() == 1 &&
                             replica->primary_channel()->uses_gtid() && replica->log_bin &&
                             replica->log_replica_updates && replica->version.number == server.version.number &&
                             recovery::why_cannot_pass_on(*replica, *master.instance()).empty();
    if (is_suitable && (!chosen || replica->attributes.data_center == server.attributes.data_center)) {
      chosen = member.key;
    }
  }
  return chosen;
}

}  // namespace

void Rebuilds::look_at(const FleetView& view) {
  const auto& topology = *view.topology;
  std::erase_if(attempts_, [this](const auto& each) { return active_->deposed().find(each.first) == nullptr; });
  if (is_busy_ || tools_.policy.operations.save_directory.empty() ||
      std::ranges::any_of(operations_->running(), is_running_rebuild)) {
    return;
  }
  for (const auto& master : active_->deposed().all()) {
    const auto own = topology.find(master.key);
    const auto successor = topology.find(master.successor);
    if (!master.was_master || !master.is_replaced || !own || !successor) {
      continue;
    }
    const auto& node = topology.node(*own);
    const auto& cluster = topology.cluster_of(topology.node(*successor));
    const bool is_fenced = node.observation->check.last_check_valid && node.instance()->read_only;
    if (is_fenced && tools_.policy.rebuilds(cluster) &&
        !hold_on(Activity::rebuild, master.key, intent_of(cluster, view, tools_.policy)) &&
        serving_master(topology, cluster) != nullptr && !active_->is_busy(cluster.id) &&
        !operations_->holds(cluster.id) && Clock::now() >= attempts_[master.key].next) {
      is_busy_ = true;
      tools_.parts.tasks.spawn("rebuild", attempt(shared_from_this(), master, cluster_info(topology, cluster)));
      return;
    }
  }
}

asio::awaitable<Result<std::optional<TransactionSet>>> Rebuilds::find_unacknowledged(const DeposedMaster& master) {
  using operations::refusal;
  auto& parts = tools_.parts;
  const auto copies = note_on(*parts.notes, master.key).copies;
  if (copies >= most_copies) {
    co_return refusal("{} copies have failed", copies);
  }
  if (copies == 0) {
    operations::Request rejoin("rejoin", master.key);
    const auto compared = co_await operations_->predict(std::move(rejoin));
    if (compared.extra_transactions == 0) {
      co_return std::optional<TransactionSet>();
    }
  }
  const auto disabled = co_await parts.store.ask(std::mem_fn(&StoreView::recoveries_disabled));
  const auto question = [uid = master.recovery_uid](StoreView& view) { return view.recoveries({.uid = uid}); };
  const auto found = co_await parts.store.ask(question);
  if (!disabled || *disabled || !found) {
    co_return refusal(disabled && found ? "recoveries are disabled" : "the state cannot be read");
  }
  const auto certificate = recovery::read_certificate(found->empty() ? "" : found->front().certificate);
  if (!certificate || certificate->verdict != recovery::CertificateVerdict::lossless ||
      certificate->provisional_until || certificate->down_since) {
    co_return refusal("its recovery has no final LOSSLESS verdict, so clients may have been told of its transactions");
  }
  co_return std::optional(certificate->missing);
}

asio::awaitable<void> Rebuilds::attempt(std::shared_ptr<Rebuilds> self, DeposedMaster master, ClusterInfo cluster) {
  const auto end = net::on_release([self] { self->is_busy_ = false; });
  auto& parts = self->tools_.parts;
  const auto unacknowledged = co_await self->find_unacknowledged(master);
  auto obstacle = unacknowledged ? "" : unacknowledged.error().context;
  std::string message;
  if (unacknowledged && *unacknowledged) {
    operations::Request request("rebuild", master.key);
    request.unacknowledged = *unacknowledged;
    if (note_on(*parts.notes, master.key).copies + 1 < most_copies) {  // the replica may be why the copies fail
      request.donor = choose_replica(master, parts.view(), self->tools_.policy.analysis.view);
    }
    const auto result = co_await self->operations_->run(std::move(request));
    (result.report.end == operations::End::done ? message : obstacle) = result.report.message;
  }
  auto& attempts = self->attempts_[master.key];
  attempts.backoff = std::clamp<Clock::duration>(2 * attempts.backoff, 2s, 5min);
  attempts.next = Clock::now() + attempts.backoff;
  if (std::exchange(attempts.obstacle, obstacle) != obstacle && !obstacle.empty()) {
    message = format("{} is not rebuilt automatically: {}", master.key, obstacle);
  }
  if (!message.empty()) {
    parts.log.write(obstacle.empty() ? LogLevel::info : LogLevel::warning,
                    {.cluster = cluster.alias, .instance = master.key.to_string()},
                    format("cluster {}: {}", cluster.alias, message));
    parts.events.on_repair(cluster, master.key, message);
  }
}

std::vector<PlannedAction> Rebuilds::plan() const {
  std::vector<PlannedAction> plan;
  for (const auto& [server, attempts] : attempts_) {
    if (!attempts.obstacle.empty()) {
      plan.push_back(
          {.action = {"rebuild", server}, .stage = PlannedAction::Stage::failed, .error = attempts.obstacle});
    }
  }
  return plan;
}

}  // namespace topology::supervisor
