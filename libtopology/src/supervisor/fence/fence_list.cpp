// Loads the fence list, and runs one watch for each server on it.
#include "supervisor/fence/fence_list.hpp"

#include <algorithm>
#include <chrono>
#include <utility>
#include <vector>

#include "core/pause.hpp"
#include "net/try.hpp"
#include "policy/absent_members.hpp"
#include "policy/lost_downtime.hpp"
#include "supervisor/state/job_list.hpp"
#include "supervisor/state/record_keeper.hpp"

namespace topology::supervisor {

namespace asio = boost::asio;

namespace {

constexpr std::chrono::seconds supervision_interval{1};

// A scheduled event may write within a second of the start, so the latest old masters are tried most often. A thousand
// dead masters cost about a thousand attempts a second.
std::chrono::milliseconds attempt_interval(std::size_t rank) {
  constexpr std::size_t latest = 4;
  if (rank < latest) {
    return std::chrono::milliseconds(50);
  }
  constexpr std::chrono::milliseconds shortest{250};
  return std::max(shortest, std::chrono::milliseconds(4 * rank));
}

struct FenceHistory {
  std::vector<Recovery> recoveries;    // the latest ones
  std::vector<DeposedMaster> masters;  // see old_masters_of()
};

Result<FenceHistory> read_history(std::vector<DeposedMaster> noted, StoreView& view) {
  TRY_ASSIGN(auto recoveries, view.recoveries({.page = {0, most_recoveries}}));
  std::optional<Error> error;
  const StepsOf steps_of = [&](const std::string& uid) {
    auto steps = view.steps(uid);
    if (!steps) {
      error = steps.error();
    }
    return steps ? std::move(*steps) : std::vector<RecoveryStep>();
  };
  auto masters = old_masters_of(recoveries, steps_of, std::move(noted));
  return error ? Result<FenceHistory>(*error) : FenceHistory{std::move(recoveries), std::move(masters)};
}

}  // namespace

void FenceList::start() {
  context_.tasks.spawn_loop("check of the fence list", [self = shared_from_this()] { return run(self); });
}

asio::awaitable<void> FenceList::run(std::shared_ptr<FenceList> self) {
  while (!self->context_.is_stopped) {
    [[maybe_unused]] const auto recoveries = co_await self->context_.read_global_switch();
    self->start_watches();
    self->timer_.expires_after(supervision_interval);
    co_await wait_on(self->timer_);
  }
}

asio::awaitable<bool> FenceList::load() {
  if (loaded_) {
    co_return true;
  }
  [[maybe_unused]] const auto recoveries = co_await context_.read_global_switch();
  Result<FenceHistory> history = make_error(Errc::busy, "the state cannot be read");
  if (co_await context_.keeper->load()) {
    const auto question = [noted = noted_as_old_master(*context_.notes)](StoreView& view) {
      return read_history(noted, view);
    };
    history = co_await context_.store.ask(question);
  }
  if (loaded_) {  // by another caller meanwhile
    co_return true;
  }
  if (!history) {
    context_.log.warning({}, "cannot read which old masters must be fenced: {}; retrying", history.error().message());
    co_return false;
  }
  loaded_ = true;
  const auto view = context_.view();
  for (auto master : history->masters) {
    if (master.second_writer_since == SystemTime() &&
        !master.is_settled) {  // the time has been purged with its recovery
      master.second_writer_since = view.now;
    }
    if (master.is_settled) {
      settled_.emplace(master.key, master);
    }
    if ((!master.is_settled || master.second_writer_since > view.now - address_reserved_for) &&
        watch_of(master.key) == nullptr) {
      watches_.push_back(
          std::make_shared<OldMasterWatch>(context_, std::move(master), CertificateSettlement::Watched::later));
    }
  }
  auto& notes = context_.keeper->notes();
  for (auto& [key, note] : notes) {
    note.deposed.reset();
  }
  for (const auto& master : all()) {
    file_note(notes, master.key, master.cluster_id).deposed = master;
  }
  derive_losses(notes, view, history->recoveries, history->masters);
  start_watches();
  co_return true;
}

void FenceList::start_watches() {
  for (const auto& watch : watches_) {
    if (watch->is_over() && !context_.is_stopped) {  // the end of its recovery may have noted it again
      watch->end_note();
    }
  }
  std::erase_if(watches_, [](const Watch& watch) { return watch->is_finished(); });
  std::size_t rank = 0;
  for (const auto& watch : watches_) {
    watch->set_attempt_interval(attempt_interval(rank));
    if (watch->is_due()) {
      watch->start();
    }
    rank += watch->is_running() ? 1 : 0;
  }
}

void FenceList::add_one(const DeposedMaster& server) {
  if (server.is_replaced) {
    remove(server.successor);
  }
  if (server.second_writer_since) {
    forget_second_writer(server.key);
    forget_second_writer(server.successor);
  }
  for (auto& [key, known] : settled_) {
    if (server.is_replaced && known.cluster_id == server.cluster_id) {
      known.follow(server);
    }
  }
  bool is_known = false;
  for (const auto& watch : watches_) {
    auto& known = watch->master();
    if (server.is_replaced && known.cluster_id == server.cluster_id) {
      watch->follow(server);
    }
    if (known.key == server.key && known.recovery_uid == server.recovery_uid) {
      known.second_writer_since = server.second_writer_since;
      is_known = true;
    }
  }
  if (!is_known) {
    remove(server.key);
    const auto watched = CertificateSettlement::Watched::since_promotion;
    watches_.insert(watches_.begin(), std::make_shared<OldMasterWatch>(context_, server, watched));
    note_old_master(context_.keeper->notes(), server);
    start_watches();
  }
}

void FenceList::add_demoted(const ClusterId& cluster, const InstanceKey& master, const InstanceKey& successor) {
  forget_second_writer(successor);
  DeposedMaster demoted{.key = master, .cluster_id = cluster, .successor = successor, .is_settled = true};
  demoted.second_writer_since = std::chrono::system_clock::now();
  watches_.push_back(std::make_shared<OldMasterWatch>(context_, demoted, CertificateSettlement::Watched::later));
}

void FenceList::forget_second_writer(const InstanceKey& instance) {
  for (const auto& watch : watches_) {
    if (watch->master().key == instance) {
      watch->master().second_writer_since.reset();
    }
  }
}

void FenceList::update_second_writers(const Topology& topology) {
  const auto now = std::chrono::system_clock::now();
  for (const auto& watch : watches_) {
    auto& master = watch->master();
    // Only a later probe ends the rivalry, and the clock that timed the recovery may have been ahead.
    master.second_writer_since = master.second_writer_since > now ? std::optional(now) : master.second_writer_since;
    master.update_second_writer(topology);
  }
}

void FenceList::record_settlement(DeposedMaster server) {
  server.is_settled = true;
  settled_[server.key] = server;
}

void FenceList::remove(const InstanceKey& instance) {
  settled_.erase(instance);
  if (auto* const watch = watch_of(instance)) {
    watch->end_note();
    watch->retire();
  }
}

void FenceList::release(const InstanceKey& instance, const std::string& reason) {
  for (const auto& watch : watches_) {
    if (!watch->is_over() && watch->master().key == instance) {
      context_.tasks.spawn("release of an old master", OldMasterWatch::release(watch, reason));
    }
  }
  forget_second_writer(instance);
  remove(instance);
}

OldMasterWatch* FenceList::watch_of(const InstanceKey& key) const {
  const auto found = std::ranges::find_if(
      watches_, [&](const Watch& watch) { return !watch->is_over() && watch->master().key == key; });
  return found == watches_.end() ? nullptr : found->get();
}

void FenceList::stop() {
  timer_.cancel();
  for (const auto& watch : watches_) {
    watch->retire();
  }
}

void FenceList::add(const std::vector<DeposedMaster>& servers) {
  for (const auto& server : servers) {
    add_one(server);
  }
}

const DeposedMaster* FenceList::find(const InstanceKey& instance) const {
  const auto* const watch = watch_of(instance);
  return watch == nullptr ? nullptr : &watch->master();
}

std::vector<DeposedMaster> FenceList::all() const {
  std::vector<DeposedMaster> masters;
  for (const auto& watch : watches_) {
    if (!watch->is_over()) {
      masters.push_back(watch->master());
    }
  }
  return masters;
}

std::vector<DeposedMaster> FenceList::with_settled() const {
  auto masters = all();
  for (const auto& [key, master] : settled_) {
    masters.push_back(master);
  }
  return masters;
}

std::vector<OldMaster> FenceList::readings() const {
  std::vector<OldMaster> masters;
  for (const auto& watch : watches_) {
    if (!watch->is_over()) {
      masters.push_back({watch->master(), watch->reading()});
    }
  }
  return masters;
}

void FenceList::read_again(const InstanceKey& instance) {
  if (auto* const watch = watch_of(instance)) {
    watch->read_again();
  }
}

std::optional<InstanceKey> FenceList::successor_of(const InstanceKey& instance) const {
  const auto* const watch = watch_of(instance);
  const bool is_old_master = watch != nullptr && watch->master().is_replaced && !watch->has_lost_address();
  return is_old_master ? std::optional(watch->master().successor) : std::nullopt;
}

std::unordered_set<InstanceKey> FenceList::successors(const Topology& topology) const {
  std::unordered_set<InstanceKey> keys;
  for (const auto& watch : watches_) {
    if (!watch->is_over() && watch->master().is_replaced && watch->master().has_same_successor(topology)) {
      keys.insert(watch->master().successor);
    }
  }
  return keys;
}

MasterRole FenceList::role_of(const InstanceKey& server) const {
  const auto running = context_.activities.role_of(server);
  const auto is_unfenced = [&](const Watch& each) {
    return each->master().second_writer_since && each->master().key == server;
  };
  if (running == MasterRole::being_replaced || std::ranges::any_of(watches_, is_unfenced)) {
    return std::max(running, MasterRole::old_unfenced);
  }
  const auto* const watch = watch_of(server);
  const bool is_old =
      !loaded_ || (watch != nullptr && !watch->has_lost_address()) || context_.jobs->pending_successor(server);
  return is_old ? MasterRole::old : running;
}

std::string FenceList::reason_not_to_replace(const InstanceKey& master) const {
  if (const auto candidate = context_.jobs->pending_successor(master)) {
    return "a takeover is replacing " + master.to_string() + " by " + candidate->to_string() +
           "; promoting one of its replicas would make a second master";
  }
  const auto successor = successor_of(master);
  if (!successor) return {};
  const auto topology = context_.discovery.topology();
  const auto old_index = topology->find(master);
  const auto new_index = topology->find(*successor);
  // In one cluster with its successor it has been given a place again.
  if (!old_index || !new_index || topology->node(*old_index).cluster == topology->node(*new_index).cluster) {
    return {};
  }
  return master.to_string() + " was already replaced by " + successor->to_string() +
         "; promoting one of its replicas would make a second master";
}

}  // namespace topology::supervisor
