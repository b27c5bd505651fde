// The part of the watch that decides whether an old master with a running channel has rejoined its cluster.
#include <algorithm>
#include <utility>

#include "cluster/readings.hpp"
#include "core/server_start.hpp"
#include "policy/lost_downtime.hpp"
#include "supervisor/fence/old_master_watch.hpp"
#include "supervisor/fence/rejoin_options.hpp"
#include "supervisor/state/job_list.hpp"
#include "supervisor/state/record_keeper.hpp"
#include "topology/operations/run.hpp"
#include "topology/recovery/rejoin.hpp"

namespace topology::supervisor {

namespace asio = boost::asio;

// A co-master comes back with its channel running, so no rejoin has compared it with its successor. With transactions
// of its own it must be neither read from nor promoted. A detached channel stays so after a restart.
asio::awaitable<bool> OldMasterWatch::admit(const ServerState& state) {
  if (context_.activities.must_wait(Work::old_master_check, master_.cluster_id)) {
    co_return false;  // its successor may still name it, which prevents the comparison
  }
  const auto name = master_.key.to_string();
  if (!state.version.is_mariadb() && state.executed.empty()) {
    const auto now = std::chrono::system_clock::now();
    const bool is_accepted = co_await hold_downtime();
    if (downtime_ends_at_ > now) {
      auto message = name + " has no GTIDs to compare with its successor's. Check its data, then use end-downtime";
      co_await report_divergence(std::move(message));
    }
    co_return is_accepted;
  }
  const auto topology = context_.discovery.topology();
  operations::Options settings;
  static_cast<recovery::RejoinOptions&>(settings) = options();
  operations::Request request("rejoin", master_.key, rejoin_request(*topology, master_).destination);
  const auto compared = co_await operations::dry_run(request, topology, settings);
  const bool has_diverged = compared.extra_transactions > 0;
  // Its replicas have left, so its applier would wait for acknowledgements. Ending that wait acknowledges no lost
  // commit, because it is fenced and its successor has all its transactions.
  const bool would_wait = !compared.error.code && state.read_only && state.semi_sync.master_enabled;
  if (!has_diverged && !would_wait) {
    set_reading({});
    co_return !compared.error.code || compared.error.code == Errc::unsafe || compared.error.code == Errc::unsupported;
  }
  if (!may_watch() || context_.activities.must_wait(Work::old_master_check, master_.cluster_id)) {
    co_return false;
  }
  auto message = !has_diverged               ? name + " would wait for semi-sync replicas that have left it"
                 : compared.warnings.empty() ? compared.error.context
                                             : compared.warnings.front();
  set_reading({has_diverged ? Need::detachment : Need::end_of_source_role, message});
  if (const auto hold = find_hold(Activity::quarantine)) {
    message += has_diverged ? ". It will be detached" : ". Semi-sync will be disabled there";
    message += hold->kind == Hold::Kind::global_switch ? " when recoveries are enabled" : " when its maintenance ends";
    co_await report_divergence(std::move(message));
  }
  co_return false;
}

// A master that was lost during its own promotion may still have the channel from its predecessor. That channel is no
// operator's decision, so the server is compared like a co-master, and then moved below the present master.
asio::awaitable<bool> OldMasterWatch::has_rejoined(const ServerState& state) {
  const bool follows =
      !context_.jobs->changes(master_.key) && follows_its_cluster(state.channels);  // else it may be undone
  if (!follows || has_left_ || master_.is_demoted) {
    co_return follows;
  }
  // A candidate may have taken writes. A rejoin compares it only with a writable master.
  if (!master_.is_replaced) {
    const auto source = cluster::last_probe(*context_.discovery.topology(), master_.successor);
    if (source.state && (!source.is_current || source.state->read_only) &&
        !recovery::find_extra_transactions(state, *source.state).empty()) {
      co_return false;
    }
  }
  // It had its channel when it failed, for example in a switchover, so no rejoin has checked it.
  if (const auto doubt = context_.keeper->data_doubt(master_.key); doubt && doubt->is_from_restart()) {
    set_reading({Need::detachment, master_.key.to_string() + " " + doubt->reason});
    co_return false;
  }
  if (const auto unflushed = context_.keeper->unflushed_process(master_.key);
      unflushed && !is_same_start(unflushed->started, state.started)) {
    co_return false;
  }
  RecoveryQuery query{.cluster_id = master_.cluster_id, .successor = master_.key, .stage = RecoveryStage::ended};
  query.page.size = 1;
  const auto question = [query](StoreView& view) { return view.recoveries(query); };
  const auto promotions = co_await context_.store.ask(question);
  if (!promotions || !may_watch()) {
    co_return false;
  }
  const bool has_former_source = !promotions->empty() && !promotions->front().errors.empty() &&
                                 std::ranges::any_of(state.channels, [&](const ReplicationChannel& channel) {
                                   return context_.discovery.resolved(channel.source) == promotions->front().key;
                                 });
  if (!has_former_source && !master_.had_source) {
    co_return true;
  }
  const bool is_admitted = co_await admit(state);
  auto& notes = context_.keeper->notes();
  if (const auto note = notes.find(master_.key);
      is_admitted && has_former_source && note != notes.end() && note->second.lost) {
    auto predecessor = master_;
    predecessor.key = promotions->front().key;
    note->second.lost->follow(predecessor);
  }
  co_return is_admitted;
}

asio::awaitable<bool> OldMasterWatch::hold_downtime() {
  if (!may_watch()) {
    co_return false;
  }
  const auto now = stored_now();
  const auto annotations = context_.store.annotations();
  if (const auto* const downtime = downtime_of(*annotations, master_.key, now)) {
    downtime_ends_at_ = downtime->ends_at;
    co_return false;
  }
  if (now < downtime_ends_at_) {
    co_return true;
  }
  std::vector<Command> commands;
  commands.push_back(lost_downtime(master_.key, now, {}));
  [[maybe_unused]] const auto applied = co_await context_.store.apply(std::move(commands));  // else at the next check
  co_return false;
}

asio::awaitable<void> OldMasterWatch::report_divergence(std::string message) {
  if (std::exchange(last_rejoin_error_, message) != message) {
    context_.log.error({.instance = master_.key.to_string()}, "an old master has not rejoined: {}", message);
    auto step = divergence_remark(master_, std::move(message));
    co_await record(std::move(step));
  }
}

// Replicas may know their source by another name than we do, but not by another server id.
bool OldMasterWatch::follows_its_cluster(const std::vector<ReplicationChannel>& channels) const {
  const auto topology = context_.discovery.topology();
  const auto successor = topology->find(master_.successor);
  const auto is_member = [&](const ReplicationChannel& channel) {
    const auto source = context_.discovery.resolved(channel.source);
    if (source == master_.successor || !successor) {
      return source == master_.successor;
    }
    const auto& members = topology->cluster_of(topology->node(*successor)).members;
    return std::any_of(members.begin(), members.end(), [&](NodeIndex index) {
      const auto& node = topology->node(index);
      const bool same_id = channel.source_server_id != 0 && node.instance() != nullptr &&
                           node.instance()->server_id == channel.source_server_id;
      return node.key() != master_.key && (node.key() == source || same_id);
    });
  };
  return std::ranges::any_of(channels, [&](const ReplicationChannel& channel) {
    return channel.io_thread == ThreadState::running && is_member(channel);
  });
}

}  // namespace topology::supervisor
