// Keeps key-value stores equal to the known masters.
#include "kvstore/master_publisher.hpp"

#include <algorithm>
#include <boost/asio/co_spawn.hpp>
#include <boost/asio/strand.hpp>
#include <boost/asio/use_awaitable.hpp>
#include <mutex>
#include <set>
#include <utility>

#include "net/tasks.hpp"
#include "publish_tickets.hpp"
#include "store_publication.hpp"

namespace kvstore {
namespace {

using boost::asio::awaitable;
using Stores = std::vector<std::shared_ptr<KvStore>>;

// Fails a cluster that wants a key of an earlier one: the two would overwrite each other for ever.
void refuse_shared_keys(PublishTarget& target, std::set<std::string>& taken) {
  for (const KeyValue& pair : target.pairs) {
    if (taken.contains(pair.key)) {
      target.refused = make_error(Errc::invalid_argument, "another cluster has the key " + pair.key);
      return;
    }
  }
  for (const KeyValue& pair : target.pairs) taken.insert(pair.key);
}

PublishTarget target_of(const std::string& prefix, const ClusterMaster& master) {
  PublishTarget target{master.alias, master_pairs(prefix, master),    std::nullopt,
                       master.epoch, epoch_key(prefix, master.alias), master.replaces};
  if (auto valid = check_master(prefix, master); !valid) target.refused = valid.error();
  return target;
}

PublishTarget target_of(const std::string& prefix, const ClusterReplicas& cluster) {
  PublishTarget target{cluster.alias, replica_pairs(prefix, cluster),   std::nullopt,
                       cluster.epoch, epoch_key(prefix, cluster.alias), std::nullopt};
  if (auto valid = check_key(target.pairs.back().key); !valid) target.refused = valid.error();
  return target;
}

template <class Cluster>
PublishWork plan_work(const std::string& prefix, const std::vector<Cluster>& clusters) {
  PublishWork work;
  work.folder = master_key(prefix, "");
  const bool has_epochs = std::ranges::any_of(clusters, [](const Cluster& cluster) { return cluster.epoch > 0; });
  if (has_epochs) work.epoch_folder = epoch_key(prefix, "");
  std::set<std::string> taken;
  for (const Cluster& cluster : clusters) {
    if (cluster.alias.empty()) continue;
    PublishTarget& target = work.targets.emplace_back(target_of(prefix, cluster));
    if (!target.refused) refuse_shared_keys(target, taken);
  }
  return work;
}

PublishReport start_report(const PublishWork& work) {
  PublishReport report;
  for (const PublishTarget& target : work.targets) {
    report.pairs.insert(report.pairs.end(), target.pairs.begin(), target.pairs.end());
  }
  return report;
}

awaitable<void> publish_to(StorePublication& publication, StoreReport& report) {
  auto result = co_await publication.run();
  report = std::move(result);
}

// Runs on a strand, so that the parts need no locks.
awaitable<PublishReport> publish_to_all(const Stores& stores, const PublishWork& work, const PublishTickets& tickets,
                                        EpochRecord& epochs, const PublisherOptions& options) {
  PublishReport report = start_report(work);
  report.stores.resize(stores.size());
  std::vector<std::unique_ptr<StorePublication>> publications;
  std::vector<awaitable<void>> parts;
  for (std::size_t i = 0; i < stores.size(); ++i) {
    publications.push_back(std::make_unique<StorePublication>(stores[i], work, tickets, epochs, options));
    parts.push_back(publish_to(*publications[i], report.stores[i]));
  }
  co_await net::run_all(std::move(parts), net::Cancellation::forwarded);
  co_return report;
}

awaitable<void> look_at(StorePublication& publication, StoreState& state) {
  auto result = co_await publication.look();
  state = std::move(result);
}

awaitable<std::vector<StoreState>> look_at_all(const Stores& stores, const PublishWork& work,
                                               const PublishTickets& tickets, EpochRecord& epochs,
                                               const PublisherOptions& options) {
  std::vector<StoreState> states(stores.size());
  std::vector<std::unique_ptr<StorePublication>> publications;
  std::vector<awaitable<void>> parts;
  for (std::size_t i = 0; i < stores.size(); ++i) {
    publications.push_back(std::make_unique<StorePublication>(stores[i], work, tickets, epochs, options));
    parts.push_back(look_at(*publications[i], states[i]));
  }
  co_await net::run_all(std::move(parts), net::Cancellation::forwarded);
  co_return states;
}

}  // namespace

struct MasterPublisher::State {
  State(Stores initial_stores, PublisherOptions given) : options(std::move(given)), stores(std::move(initial_stores)) {}

  Stores stores_now() const {
    const std::scoped_lock lock(mutex);
    return stores;
  }

  awaitable<PublishReport> publish(Stores targets, PublishWork work);
  awaitable<std::vector<StoreState>> look(PublishWork work);

  const PublisherOptions options;
  PublishTickets tickets;
  EpochRecord epochs;
  mutable std::mutex mutex;
  Stores stores;
};

MasterPublisher::MasterPublisher(std::vector<std::shared_ptr<KvStore>> stores, PublisherOptions options)
    : state_(std::make_unique<State>(std::move(stores), std::move(options))) {}

MasterPublisher::~MasterPublisher() = default;

void MasterPublisher::set_stores(std::vector<std::shared_ptr<KvStore>> stores) {
  const std::scoped_lock lock(state_->mutex);
  state_->stores = std::move(stores);
}

awaitable<PublishReport> MasterPublisher::publish(std::vector<ClusterMaster> masters) {
  return publish_to(state_->stores_now(), std::move(masters));
}

awaitable<PublishReport> MasterPublisher::publish_to(Stores stores, std::vector<ClusterMaster> masters) {
  const auto given = std::move(masters);
  return state_->publish(std::move(stores), plan_work(state_->options.prefix, given));
}

awaitable<PublishReport> MasterPublisher::publish_replicas(const std::vector<ClusterReplicas>& clusters) {
  return state_->publish(state_->stores_now(), plan_work(state_->options.prefix, clusters));
}

awaitable<std::vector<StoreState>> MasterPublisher::look(std::vector<ClusterMaster> masters) {
  const auto given = std::move(masters);
  return state_->look(plan_work(state_->options.prefix, given));
}

awaitable<std::vector<StoreState>> MasterPublisher::look_at_replicas(const std::vector<ClusterReplicas>& clusters) {
  return state_->look(plan_work(state_->options.prefix, clusters));
}

awaitable<PublishReport> MasterPublisher::State::publish(Stores targets, PublishWork work) {
  work.ticket = tickets.take();
  for (const PublishTarget& target : work.targets) {
    if (target.refused) continue;
    for (const auto& store : targets) tickets.claim(store->name(), target.alias, work.ticket);
  }
  const boost::asio::any_io_executor caller = co_await boost::asio::this_coro::executor;
  const auto strand = boost::asio::make_strand(caller);
  auto everything = publish_to_all(targets, work, tickets, epochs, options);
  co_return co_await boost::asio::co_spawn(strand, std::move(everything), boost::asio::use_awaitable);
}

awaitable<std::vector<StoreState>> MasterPublisher::State::look(PublishWork work) {
  const Stores targets = stores_now();
  work.epoch_folder = epoch_key(options.prefix, "");
  const boost::asio::any_io_executor caller = co_await boost::asio::this_coro::executor;
  const auto strand = boost::asio::make_strand(caller);
  auto everything = look_at_all(targets, work, tickets, epochs, options);
  co_return co_await boost::asio::co_spawn(strand, std::move(everything), boost::asio::use_awaitable);
}

std::size_t PublishReport::count(PublishOutcome outcome) const noexcept {
  std::size_t found = 0;
  for (const StoreReport& store : stores) {
    found += static_cast<std::size_t>(std::ranges::count(store.clusters, outcome, &ClusterReport::outcome));
  }
  return found;
}

}  // namespace kvstore
