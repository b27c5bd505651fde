// The set of watched masters.
#include "topology/failure_detector.hpp"

#include <unordered_map>
#include <utility>

#include "detection/master_watch.hpp"

namespace topology {

namespace asio = boost::asio;

namespace {

constexpr std::size_t connecting_at_a_time = 100;

}  // namespace

class FailureDetector::Impl {
 public:
  explicit Impl(std::shared_ptr<DetectionContext> context) : context_(std::move(context)) {}

  void watch(std::vector<WatchedMaster> masters) {
    std::unordered_map<InstanceKey, std::shared_ptr<MasterWatch>> kept;
    for (auto& master : masters) {
      const auto key = master.key;
      auto known = watches_.extract(key);
      if (!known.empty()) {
        known.mapped()->update(std::move(master));
        kept.insert(std::move(known));
      } else if (!stopped_ && !kept.contains(key)) {
        const auto added = std::make_shared<MasterWatch>(context_, std::move(master));
        kept.emplace(key, added);
        added->start();
      }
    }
    watches_.swap(kept);
    replicas_.clear();
    for (const auto& [key, watch] : kept) {
      watch->retire();
    }
  }

  [[nodiscard]] std::shared_ptr<MasterWatch> find(const InstanceKey& key) const {
    const auto found = watches_.find(key);
    return found == watches_.end() ? nullptr : found->second;
  }

  [[nodiscard]] mysql::HeldSession held_session(const InstanceKey& key) {
    if (replicas_.empty()) {
      for (const auto& [master, watch] : watches_) {
        for (const auto& replica : watch->replicas()) {
          replicas_.emplace(replica->key(), replica);
        }
      }
    }
    const auto found = replicas_.find(key);
    if (found == replicas_.end() || !found->second->holds_session()) {
      return nullptr;
    }
    return [replica = found->second] { return ReplicaWatch::lend_session(replica); };
  }

  [[nodiscard]] std::map<InstanceKey, VoterView::Word> troubled_views() const {
    std::map<InstanceKey, VoterView::Word> views;
    for (const auto& [key, watch] : watches_) {
      if (watch->sees() == VoterView::Word::master_lost) {
        views[key] = VoterView::Word::master_lost;
        views.merge(watch->sees_replicas());
      }
    }
    return views;
  }

  void reconfigure(DetectionPolicy policy, std::shared_ptr<const mysql::ProbeSettings> settings) {
    context_->policy = policy;
    context_->settings = std::move(settings);
  }

  [[nodiscard]] bool is_restarting(const InstanceKey& replica) const { return context_->restarting.contains(replica); }
  void restrict_restarts(MayRestartReceiver may_restart) { context_->may_restart = std::move(may_restart); }
  void require_lease(CheckRestartLease check_lease) {
    context_->check_lease = std::move(check_lease);
    context_->has_required_lease = true;
  }

  void stop() {
    stopped_ = true;
    watch({});
  }

  static asio::awaitable<void> shutdown(std::shared_ptr<Impl> self) {
    self->stop();
    co_await self->context_->tasks.join();
  }

 private:
  std::shared_ptr<DetectionContext> context_;
  std::unordered_map<InstanceKey, std::shared_ptr<MasterWatch>> watches_;
  std::unordered_map<InstanceKey, std::shared_ptr<ReplicaWatch>> replicas_;  // an index that is built on demand
  bool stopped_ = false;
};

FailureDetector::FailureDetector(asio::any_io_executor executor, DetectionPolicy policy,
                                 std::shared_ptr<const mysql::ProbeSettings> settings, DetectionEvents events,
                                 AskVoters ask_voters) {
  const Places connecting(executor, connecting_at_a_time);
  impl_ = std::make_shared<Impl>(std::make_shared<DetectionContext>(
      DetectionContext{executor, policy, std::move(settings), std::move(events), std::move(ask_voters), connecting}));
}

FailureDetector::~FailureDetector() {
  impl_->stop();
}

void FailureDetector::watch(std::vector<WatchedMaster> masters) {
  impl_->watch(std::move(masters));
}

VoterView::Word FailureDetector::sees(const InstanceKey& master) const {
  const auto watch = impl_->find(master);
  if (watch) {
    return watch->sees();
  }
  const auto views = impl_->troubled_views();
  const auto found = views.find(master);
  return found == views.end() ? VoterView::Word::unknown : found->second;
}

std::vector<InstanceKey> FailureDetector::lost_servers() const {
  std::vector<InstanceKey> lost;
  for (const auto& [key, word] : impl_->troubled_views()) {
    if (word == VoterView::Word::master_lost) {
      lost.push_back(key);
    }
  }
  return lost;
}

std::optional<MasterLastSeen> FailureDetector::last_seen(const InstanceKey& master) const {
  const auto watch = impl_->find(master);
  return watch ? watch->last_seen() : std::nullopt;
}

MasterPings FailureDetector::pings(const InstanceKey& master) const {
  const auto watch = impl_->find(master);
  return watch ? watch->pings() : MasterPings();
}

TransactionSet FailureDetector::lost_commits(const InstanceKey& master) const {
  const auto watch = impl_->find(master);
  return watch ? watch->lost_commits() : TransactionSet();
}

asio::awaitable<Judgement> FailureDetector::investigate(InstanceKey master, mysql::Deadline deadline) {
  const auto watch = impl_->find(master);
  if (!watch) {
    co_return Judgement{FailureVerdict::cannot_judge, master.to_string() + " is not watched"};
  }
  co_return co_await MasterWatch::investigate(watch, deadline);
}

std::shared_ptr<const void> FailureDetector::keep_confirmations(const InstanceKey& master) {
  const auto watch = impl_->find(master);
  return watch ? watch->keep_confirmations() : nullptr;
}

void FailureDetector::reconnect_replicas(const InstanceKey& master) {
  if (const auto watch = impl_->find(master)) {
    watch->reconnect_replicas();
  }
}

asio::awaitable<Result<mysql::ResultSet>> FailureDetector::query(InstanceKey master, std::string statement) {
  const auto watch = impl_->find(master);
  if (!watch) {
    co_return make_error(Errc::connection_failed, master.to_string() + " is not watched");
  }
  co_return co_await MasterWatch::query(watch, std::move(statement));
}

mysql::HeldSession FailureDetector::held_session(const InstanceKey& replica) const {
  return impl_->held_session(replica);
}

void FailureDetector::reconfigure(DetectionPolicy policy, std::shared_ptr<const mysql::ProbeSettings> settings) {
  impl_->reconfigure(policy, std::move(settings));
}

bool FailureDetector::is_restarting(const InstanceKey& replica) const {
  return impl_->is_restarting(replica);
}

void FailureDetector::restrict_restarts(MayRestartReceiver may_restart) {
  impl_->restrict_restarts(std::move(may_restart));
}

void FailureDetector::require_lease(CheckRestartLease check_lease) {
  impl_->require_lease(std::move(check_lease));
}

void FailureDetector::stop() {
  impl_->stop();
}

asio::awaitable<void> FailureDetector::shutdown() {
  return Impl::shutdown(impl_);
}

}  // namespace topology
