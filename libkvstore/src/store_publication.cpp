// Brings one store up to date with the wanted pairs of all clusters.
#include "store_publication.hpp"

#include <algorithm>
#include <iterator>
#include <utility>

#include "net/tasks.hpp"
#include "net/try.hpp"

namespace kvstore {

using boost::asio::awaitable;

StorePublication::StorePublication(std::shared_ptr<KvStore> store, const PublishWork& work,
                                   const PublishTickets& tickets, EpochRecord& epochs, const PublisherOptions& options)
    : store_(std::move(store)),
      work_(work),
      tickets_(tickets),
      epochs_(epochs),
      options_(options),
      deadline_(std::chrono::steady_clock::now() + options.store_timeout +
                options.timeout_per_cluster * std::ssize(work.targets)) {
  report_.store = store_->name();
  report_.clusters.resize(work_.targets.size());
  for (std::size_t i = 0; i < work_.targets.size(); ++i) report_.clusters[i].alias = work_.targets[i].alias;
}

void StorePublication::fail_all(const Error& error) {
  report_.error = error;
  for (std::size_t i = 0; i < work_.targets.size(); ++i) {
    report_.clusters[i].error = work_.targets[i].refused ? work_.targets[i].refused : error;
  }
}

awaitable<Result<std::vector<Entry>>> StorePublication::read(const PublishTarget* target) {
  std::string folder = target != nullptr ? target->pairs.front().key : work_.folder;
  auto entries = co_await store_->list(std::move(folder), deadline_);
  if (!entries || work_.epoch_folder.empty() || store_->keeps_flags()) co_return entries;
  if (target == nullptr && work_.folder.empty()) co_return entries;  // the root includes the epochs
  std::string epoch_folder = target != nullptr ? target->epoch_key : work_.epoch_folder;
  CO_TRY_ASSIGN(auto epochs, co_await store_->list(std::move(epoch_folder), deadline_));
  const auto middle = entries->insert(entries->end(), epochs.begin(), epochs.end());
  std::ranges::inplace_merge(*entries, middle, {}, &Entry::key);
  co_return entries;
}

awaitable<StoreReport> StorePublication::run() {
  // One cluster is read by itself, so that a failover does not read what a thousand others have.
  const bool reads_one = work_.targets.size() == 1 && !work_.targets.front().refused;
  const bool has_work = std::ranges::any_of(work_.targets, [](const auto& target) { return !target.refused; });
  if (has_work) {
    const PublishTarget* const only = reads_one ? &work_.targets.front() : nullptr;
    auto observed = co_await read(only);
    if (!observed) {
      fail_all(observed.error());
      co_return std::move(report_);
    }
    observed_ = std::move(*observed);
  }
  co_await publish_all();
  co_return std::move(report_);
}

awaitable<StoreState> StorePublication::look() {
  StoreState state{.store = std::string(store_->name())};
  const auto observed = co_await read(nullptr);
  if (!observed) {
    state.error = observed.error();
    co_return state;
  }
  for (const PublishTarget& target : work_.targets) {
    const bool is_in_step = !target.refused && changes(target.pairs, *observed).empty();
    const Entry* const entry = find_entry(*observed, target.pairs.front().key);
    state.clusters.push_back(
        {target.alias, entry != nullptr ? entry->value : "",
         stored_epoch(target.pairs.front().key, target.epoch_key, store_->keeps_flags(), *observed), is_in_step});
  }
  co_return state;
}

StorePublication::Plan StorePublication::plan(const PublishTarget& target, std::span<const Entry> observed) const {
  Plan plan{changes(target.pairs, observed)};
  plan.has_other_values = !plan.transaction.empty();
  const std::string& main_key = target.pairs.front().key;
  const Entry* const entry = find_entry(observed, main_key);
  const std::string value = entry != nullptr ? entry->value : "";
  if (plan.has_other_values && target.replaces && std::ranges::count(*target.replaces, value) == 0) {
    plan.kept_value = value;
  }
  if (target.epoch == 0) return plan;
  const bool keeps_flags = store_->keeps_flags();
  const std::uint64_t stored = stored_epoch(main_key, target.epoch_key, keeps_flags, observed);
  const auto latest = epochs_.latest(store_->name(), target.alias);
  plan.is_outdated = plan.has_other_values && target.epoch < latest.decided;
  if (plan.transaction.empty()) {
    if (latest.decided > 0) return plan;
    plan.transaction = checks(target.pairs, observed);
  }
  const bool must_rise = latest.decided == 0 || value != target.pairs.front().value;
  plan.epoch = std::max(target.epoch, std::max(stored, latest.written) + (must_rise ? 1 : 0));
  set_epoch(plan.transaction, {main_key, target.epoch_key, keeps_flags, plan.epoch}, observed);
  return plan;
}

awaitable<void> StorePublication::publish_all() {
  for (std::size_t i = 0; i < work_.targets.size(); ++i) {
    const PublishTarget& target = work_.targets[i];
    if (target.refused) {
      report_.clusters[i].error = target.refused;
    } else if (plan(target, observed_).transaction.empty()) {
      report_.clusters[i].outcome = PublishOutcome::unchanged;
    } else {
      pending_.push_back(i);
    }
  }
  const std::size_t count = std::min(std::max<std::size_t>(options_.max_parallel_writes, 1), pending_.size());
  std::vector<awaitable<void>> workers;
  for (std::size_t i = 0; i < count; ++i) workers.push_back(publish_next_ones());
  co_await net::run_all(std::move(workers), net::Cancellation::forwarded);
}

awaitable<void> StorePublication::publish_next_ones() {
  const std::size_t keys_each = work_.targets.front().pairs.size();
  const std::size_t together =
      std::max<std::size_t>(options_.max_keys_per_write / std::max<std::size_t>(keys_each, 1), 1);
  while (next_ < pending_.size()) {
    const std::size_t first = next_;
    next_ = std::min(first + together, pending_.size());
    const std::span<const std::size_t> indices(pending_.data() + first, next_ - first);
    if (indices.size() > 1) {
      if (co_await publish_together(indices)) continue;
    }
    for (const std::size_t index : indices) {
      auto report = co_await publish_one(index);
      report_.clusters[index] = std::move(report);
    }
  }
}

awaitable<bool> StorePublication::publish_together(std::span<const std::size_t> indices) {
  Transaction all;
  std::vector<PublishOutcome> outcomes;
  std::vector<EpochRecord::Latest> epochs;
  for (const std::size_t index : indices) {
    Plan one = plan(work_.targets[index], observed_);
    std::ranges::move(one.transaction, std::back_inserter(all));
    if (one.is_outdated || one.kept_value) co_return false;
    outcomes.push_back(one.has_other_values ? PublishOutcome::published : PublishOutcome::unchanged);
    epochs.push_back({work_.targets[index].epoch, one.epoch});
  }
  if (all.size() > store_->max_operations()) co_return false;
  if (options_.may_write) {
    if (!co_await options_.may_write()) co_return false;
  }
  const bool is_current = std::ranges::all_of(indices, [&](std::size_t index) {
    return tickets_.is_current(store_->name(), work_.targets[index].alias, work_.ticket);
  });
  if (!is_current) co_return false;
  if (!co_await store_->transact(std::move(all), deadline_)) co_return false;
  for (std::size_t i = 0; i < indices.size(); ++i) {
    report_.clusters[indices[i]].outcome = outcomes[i];
    epochs_.record(store_->name(), work_.targets[indices[i]].alias, epochs[i]);
  }
  co_return true;
}

awaitable<ClusterReport> StorePublication::publish_one(std::size_t index) {
  const PublishTarget& target = work_.targets[index];
  std::vector<Entry> fresh;  // read again after a write that did not go through
  bool may_have_written = false;
  Error last_error;
  for (std::size_t attempt = 0; attempt < std::max<std::size_t>(options_.max_attempts, 1); ++attempt) {
    if (attempt > 0) {
      auto again = co_await read(&target);
      if (!again) break;  // the reason is the write's error, not that of reading after it
      fresh = std::move(*again);
    }
    Plan next = plan(target, attempt > 0 ? fresh : observed_);
    const auto outcome =
        may_have_written || next.has_other_values ? PublishOutcome::published : PublishOutcome::unchanged;
    if (next.transaction.empty()) co_return ClusterReport{target.alias, outcome, std::nullopt};
    if (next.kept_value) {
      const Error kept = make_error(Errc::conflict, target.pairs.front().key + " was changed by another writer");
      co_return ClusterReport{target.alias, PublishOutcome::failed, kept, next.kept_value};
    }
    if (options_.may_write) {
      if (!co_await options_.may_write())
        co_return ClusterReport{target.alias, PublishOutcome::forbidden, std::nullopt};
    }
    if (next.is_outdated || !tickets_.is_current(store_->name(), target.alias, work_.ticket)) {
      co_return ClusterReport{target.alias, PublishOutcome::superseded, std::nullopt};
    }
    const auto written = co_await store_->transact(std::move(next.transaction), deadline_);
    if (written) {
      epochs_.record(store_->name(), target.alias, {target.epoch, next.epoch});
      co_return ClusterReport{target.alias, outcome, std::nullopt};
    }
    last_error = written.error();
    if (!is_conflict(last_error) && !is_outcome_unknown(last_error)) break;
    may_have_written = may_have_written || (is_outcome_unknown(last_error) && next.has_other_values);
  }
  co_return ClusterReport{target.alias, PublishOutcome::failed, std::move(last_error)};
}

}  // namespace kvstore
