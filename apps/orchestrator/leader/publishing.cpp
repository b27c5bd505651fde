// The duty of publishing masters.
#include "leader/publishing.hpp"

#include <spdlog/spdlog.h>

#include <algorithm>
#include <boost/asio/as_tuple.hpp>
#include <boost/asio/co_spawn.hpp>
#include <boost/asio/detached.hpp>
#include <boost/asio/steady_timer.hpp>
#include <boost/asio/use_awaitable.hpp>
#include <set>
#include <utility>

#include "leader/address_cache.hpp"
#include "leader/configured_stores.hpp"
#include "leader/gather.hpp"
#include "leader/published_masters.hpp"
#include "leader/store_reconciler.hpp"

namespace orchestrator {

namespace asio = boost::asio;
using std::chrono::steady_clock;

namespace {

constexpr std::chrono::seconds upkeep_interval{1};
constexpr std::chrono::seconds datacenter_interval{60};
constexpr std::chrono::seconds datacenter_deadline{2};
constexpr std::chrono::milliseconds wait_for_late_stores{500};
constexpr std::chrono::seconds repair_probe_timeout{3};

kvstore::PublisherOptions publisher_options(const asio::any_io_executor& executor, const PublishingSettings& settings,
                                            Publishing::MayWrite may_write) {
  kvstore::PublisherOptions options;
  options.timeout_per_cluster = std::chrono::milliseconds(10);
  // People write ZooKeeper's paths with a slash in front; keys have none.
  const auto& prefix = settings.kv.cluster_master_prefix;
  options.prefix = prefix.substr(std::min(prefix.find_first_not_of('/'), prefix.size()));
  if (may_write) {
    // The publisher works on a strand of its own.
    options.may_write = [executor, may_write = std::move(may_write)] {
      return asio::co_spawn(executor, may_write(), asio::use_awaitable);
    };
  }
  return options;
}

bool has_taken_all(const kvstore::StoreReport& report) {
  return std::ranges::none_of(report.clusters, [](const auto& cluster) { return cluster.error.has_value(); });
}

}  // namespace

class Publishing::Impl : public std::enable_shared_from_this<Impl> {
 public:
  using Masters = StoreReconciler::Masters;
  using TopologyPtr = std::shared_ptr<const topology::Topology>;
  using ObservationPtr = std::shared_ptr<const topology::Observation>;
  using Only = std::optional<topology::ClusterIndex>;

  Impl(const asio::any_io_executor& executor, const PublishingSettings& settings, Picture picture, MayWrite may_write)
      : settings_(settings),
        options_(publisher_options(executor, settings, std::move(may_write))),
        picture_(std::move(picture)),
        addresses_(executor, settings.address_lifetime),
        timer_(executor) {}

  kvstore::Result<void> open_stores();
  void start();
  void stop();
  asio::awaitable<kvstore::PublishReport> submit(TopologyPtr picture, Only only);
  asio::awaitable<kvstore::PublishReport> submit(PublishedMaster promoted);
  asio::awaitable<std::vector<api::StoreStatus>> status(TopologyPtr picture, Only only);
  [[nodiscard]] std::vector<api::StoreHealth> health() const {
    std::vector<api::StoreHealth> stores;
    std::ranges::transform(reconcilers_, std::back_inserter(stores), &StoreReconciler::health);
    return stores;
  }
  [[nodiscard]] std::uint64_t revision() const noexcept { return revision_; }

 private:
  static asio::awaitable<void> keep_up(std::shared_ptr<Impl> self);
  static asio::awaitable<Masters> masters_in(std::shared_ptr<Impl> self, TopologyPtr picture, Only only);
  asio::awaitable<Masters> with_addresses(std::vector<PublishedMaster> published);
  using Write = decltype(&StoreReconciler::publish);
  asio::awaitable<kvstore::PublishReport> publish(Masters masters, Write write,
                                                  GatherLimits<kvstore::StoreReport> limits);
  static asio::awaitable<RepairVerdict> check(std::shared_ptr<Impl> self, StoreRepair repair);
  asio::awaitable<ObservationPtr> probe(topology::InstanceKey key);
  asio::awaitable<void> look_for_datacenters();
  void use(const std::vector<ConfiguredStore>& stores);
  std::shared_ptr<StoreReconciler> make_reconciler(const ConfiguredStore& store);
  void warn_of_rivals(const topology::Topology& picture);

  const PublishingSettings settings_;
  const kvstore::PublisherOptions options_;
  Picture picture_;
  AddressCache addresses_;
  std::vector<ConfiguredStore> configured_;
  std::vector<std::shared_ptr<StoreReconciler>> reconcilers_;
  steady_clock::time_point next_datacenter_look_{};
  asio::steady_timer timer_;
  std::uint64_t revision_ = 0;
  bool stopped_ = false;                  // another node publishes, and what shows the picture may be gone
  std::set<std::string> warnings_;        // of rivals that are still there
  std::set<std::string> loopback_hosts_;  // that were warned of
};

// ---- Which stores --------------------------------------------------------------------------------------------------

// Stores that are in use already get their new connections from keep_up().
kvstore::Result<void> Publishing::Impl::open_stores() {
  auto stores = configured_stores(settings_.kv);
  if (!stores) {
    return stores.error();
  }
  configured_ = std::move(*stores);
  if (reconcilers_.empty()) {
    for (const auto& store : configured_) {
      reconcilers_.push_back(make_reconciler(store));
    }
  }
  next_datacenter_look_ = {};
  timer_.cancel();
  return {};
}

std::shared_ptr<StoreReconciler> Publishing::Impl::make_reconciler(const ConfiguredStore& store) {
  auto options = options_;
  options.max_keys_per_write = store.max_keys_per_write;
  StoreReconciler::Ports ports;
  ports.wanted = [this] { return masters_in(shared_from_this(), picture_(), std::nullopt); };
  ports.check = [this](StoreRepair repair) { return check(shared_from_this(), std::move(repair)); };
  ports.on_report = [weak = weak_from_this()](const kvstore::PublishReport& report) {
    if (const auto self = weak.lock()) {
      ++self->revision_;
      self->settings_.on_report(report);
    }
  };
  return std::make_shared<StoreReconciler>(timer_.get_executor(), store.store, options, std::move(ports));
}

// A store that stays keeps its reconciler, which knows the epochs that it has written.
void Publishing::Impl::use(const std::vector<ConfiguredStore>& stores) {
  auto unused = std::exchange(reconcilers_, {});
  for (const auto& each : stores) {
    const auto known = std::ranges::find(unused, each.store->name(), &StoreReconciler::name);
    const auto reconciler = known == unused.end() ? make_reconciler(each) : *known;
    std::erase(unused, reconciler);
    reconciler->reconnect(each.store);
    reconciler->start();
    reconcilers_.push_back(reconciler);
  }
  for (const auto& reconciler : unused) {
    reconciler->stop();
  }
}

// Until the agent has named its datacenters, its own one stands for them.
asio::awaitable<void> Publishing::Impl::look_for_datacenters() {
  next_datacenter_look_ = steady_clock::now() + datacenter_interval;
  const auto configured = configured_;
  std::vector<ConfiguredStore> stores;
  for (const auto& each : configured) {
    std::vector members{each.store};
    if (each.datacenters) {
      const auto deadline = steady_clock::now() + datacenter_deadline;
      auto found = co_await each.datacenters->stores(deadline);
      if (found) {
        members = std::move(*found);
      } else {
        next_datacenter_look_ = {};
      }
    }
    for (auto& member : members) {
      stores.push_back({std::move(member), each.max_keys_per_write});
    }
  }
  if (!stopped_) {
    use(stores);
  }
}

void Publishing::Impl::start() {
  use(configured_);
  asio::co_spawn(timer_.get_executor(), keep_up(shared_from_this()), asio::detached);
}

void Publishing::Impl::stop() {
  stopped_ = true;
  timer_.cancel();
  for (const auto& reconciler : reconcilers_) {
    reconciler->stop();
  }
}

asio::awaitable<void> Publishing::Impl::keep_up(std::shared_ptr<Impl> self) {
  constexpr auto token = asio::as_tuple(asio::use_awaitable);
  while (!self->stopped_) {
    self->warn_of_rivals(*self->picture_());
    if (steady_clock::now() >= self->next_datacenter_look_) {
      co_await self->look_for_datacenters();
    }
    if (!self->stopped_) {
      self->timer_.expires_after(upkeep_interval);
      [[maybe_unused]] const auto [code] = co_await self->timer_.async_wait(token);
    }
  }
}

// ---- Which masters -------------------------------------------------------------------------------------------------

void Publishing::Impl::warn_of_rivals(const topology::Topology& picture) {
  std::set<std::string> warnings;
  for (const auto& rival : topology::rival_masters(picture)) {
    warnings.insert(rival_warning(rival));
  }
  for (const auto& warning : warnings) {
    if (!warnings_.contains(warning)) {
      spdlog::warn("{}", warning);
    }
  }
  warnings_ = std::move(warnings);
}

asio::awaitable<Publishing::Impl::Masters> Publishing::Impl::with_addresses(std::vector<PublishedMaster> published) {
  const auto epoch = settings_.epoch();
  const auto addresses = co_await addresses_.addresses_of(published);
  Masters masters;
  for (std::size_t at = 0; at < published.size(); ++at) {
    const auto& [alias, key, address] = published[at];
    if (!addresses[at].loopback.empty() && loopback_hosts_.insert(key.hostname).second) {
      spdlog::warn("{} is {} on this machine, which is no address for others and is not published; see /etc/hosts",
                   key.hostname, addresses[at].loopback);
    }
    masters.push_back({alias, key.hostname, key.port, addresses[at].ipv4, addresses[at].ipv6, epoch});
  }
  co_return masters;
}

// Who is replaced is asked last: a recovery may have run while addresses were looked up.
asio::awaitable<Publishing::Impl::Masters> Publishing::Impl::masters_in(std::shared_ptr<Impl> self, TopologyPtr picture,
                                                                        Only only) {
  auto published = masters_to_publish(*picture, only);
  auto masters = co_await self->with_addresses(std::move(published));
  std::erase_if(masters, [&](const kvstore::ClusterMaster& master) {
    return self->stopped_ || self->settings_.is_replaced({master.hostname, master.port});
  });
  co_return masters;
}

// Null when there is no result in time.
asio::awaitable<Publishing::Impl::ObservationPtr> Publishing::Impl::probe(topology::InstanceKey key) {
  std::vector<asio::awaitable<ObservationPtr>> calls;
  if (!stopped_) {
    calls.push_back(settings_.inspect(std::move(key)));
  }
  const GatherLimits<ObservationPtr> limits{.deadline = steady_clock::now() + repair_probe_timeout};
  const auto seen = co_await gather(std::move(calls), limits);
  co_return seen.empty() ? nullptr : seen.front().value_or(nullptr);
}

// The master is probed last, so that the write follows at once.
asio::awaitable<RepairVerdict> Publishing::Impl::check(std::shared_ptr<Impl> self, StoreRepair repair) {
  if (!self->settings_.inspect) {
    co_return RepairVerdict::write;
  }
  ObservationPtr rival;
  if (auto key = possible_rival(repair); key && !self->stopped_ && !self->settings_.is_replaced(*key)) {
    auto named = std::move(*key);
    rival = co_await self->probe(std::move(named));
  }
  topology::InstanceKey key{repair.master.hostname, repair.master.port};
  const auto master = co_await self->probe(std::move(key));
  if (self->stopped_) {
    co_return RepairVerdict::master_unconfirmed;
  }
  const auto picture = self->picture_();
  const auto verdict = judge_repair(repair, {master.get(), rival.get()}, *picture);
  if (const auto* cluster =
          verdict == RepairVerdict::rival ? rightful_cluster(repair, rival->key, *picture) : nullptr) {
    self->settings_.grant_claimed_alias(*cluster);
  }
  co_return verdict;
}

// ---- Requests ------------------------------------------------------------------------------------------------------

asio::awaitable<kvstore::PublishReport> Publishing::Impl::publish(Masters masters, Write write,
                                                                  GatherLimits<kvstore::StoreReport> limits) {
  kvstore::PublishReport report;
  for (const auto& master : masters) {
    std::ranges::move(kvstore::master_pairs(options_.prefix, master), std::back_inserter(report.pairs));
  }
  std::vector<asio::awaitable<kvstore::StoreReport>> calls;
  for (const auto& reconciler : reconcilers_) {
    calls.push_back(write(reconciler, masters));
    auto& late = report.stores.emplace_back();
    late.store = reconciler->name();
    late.error =
        kvstore::make_error(kvstore::Errc::timeout, late.store + " is not waited for, and is written when it answers");
  }
  auto answers = co_await gather(std::move(calls), limits);
  for (std::size_t at = 0; at < answers.size(); ++at) {
    if (answers[at]) {
      report.stores[at] = std::move(*answers[at]);
    }
  }
  co_return report;
}

asio::awaitable<kvstore::PublishReport> Publishing::Impl::submit(TopologyPtr picture, Only only) {
  const auto self = shared_from_this();
  auto masters = co_await masters_in(self, std::move(picture), only);
  const Write write = only ? StoreReconciler::force : StoreReconciler::publish;
  const GatherLimits<kvstore::StoreReport> no_limits;
  auto report = co_await publish(std::move(masters), write, no_limits);
  co_return report;
}

asio::awaitable<kvstore::PublishReport> Publishing::Impl::submit(PublishedMaster promoted) {
  std::vector<PublishedMaster> published{std::move(promoted)};
  auto masters = co_await with_addresses(std::move(published));
  const Write write = StoreReconciler::force;
  const GatherLimits<kvstore::StoreReport> limits{.is_enough = has_taken_all, .grace_period = wait_for_late_stores};
  auto report = co_await publish(std::move(masters), write, limits);
  co_return report;
}

asio::awaitable<std::vector<api::StoreStatus>> Publishing::Impl::status(TopologyPtr picture, Only only) {
  const auto self = shared_from_this();
  auto masters = co_await masters_in(self, picture, only);
  std::set<std::string> aliases;
  for (const auto& master : masters) {
    aliases.insert(master.alias);
  }
  // What clients are told matters most where there is no master. An old master that is left over is no cluster of
  // theirs.
  for (topology::ClusterIndex index = 0; index < picture->clusters().size(); ++index) {
    const auto& cluster = picture->cluster(index);
    const bool is_wanted = only ? *only == index : cluster.claimed_alias.empty() && cluster.members.size() > 1;
    if (is_wanted && aliases.insert(cluster.alias).second) {
      masters.push_back({.alias = cluster.alias});
    }
  }
  std::ranges::sort(masters, {}, &kvstore::ClusterMaster::alias);
  std::vector<asio::awaitable<api::StoreStatus>> calls;
  for (const auto& reconciler : reconcilers_) {
    calls.push_back(StoreReconciler::status(reconciler, masters));
  }
  const GatherLimits<api::StoreStatus> no_limits;
  auto answers = co_await gather(std::move(calls), no_limits);
  std::vector<api::StoreStatus> stores;
  for (auto& answer : answers) {
    stores.push_back(std::move(*answer));
  }
  co_return stores;
}

kvstore::Result<std::unique_ptr<Publishing>> Publishing::make(const asio::any_io_executor& executor,
                                                              const PublishingSettings& settings, Picture picture,
                                                              MayWrite may_write) {
  auto impl = std::make_shared<Impl>(executor, settings, std::move(picture), std::move(may_write));
  const auto opened = impl->open_stores();
  if (!opened) {
    return opened.error();
  }
  return std::unique_ptr<Publishing>(new Publishing(std::move(impl)));
}

std::string trouble_of(const kvstore::PublishReport& report) {
  std::string text;
  const auto add = [&text](const std::string& line) { text += (text.empty() ? "" : "; ") + line; };
  for (const auto& store : report.stores) {
    if (store.error) {
      add(store.error->message());
      continue;
    }
    for (const auto& cluster : store.clusters) {
      if (cluster.error) {
        add("cluster " + cluster.alias + ": " + cluster.error->message());
      }
    }
  }
  return text;
}

kvstore::Result<void> Publishing::check(const KvSettings& settings) {
  const auto stores = configured_stores(settings);
  return stores ? kvstore::Result<void>() : kvstore::Result<void>(stores.error());
}

Publishing::Publishing(std::shared_ptr<Impl> impl) : impl_(std::move(impl)) {}

Publishing::~Publishing() {
  impl_->stop();
}

void Publishing::start() {
  impl_->start();
}

void Publishing::stop() {
  impl_->stop();
}

void Publishing::renew() {
  const auto opened = impl_->open_stores();
  if (!opened) {
    spdlog::error("orchestrator goes on with the TLS files it has read before: {}", opened.error().message());
  }
}

asio::awaitable<kvstore::PublishReport> Publishing::submit(std::shared_ptr<const topology::Topology> picture,
                                                           std::optional<topology::ClusterIndex> only) {
  return impl_->submit(std::move(picture), only);
}

asio::awaitable<kvstore::PublishReport> Publishing::submit(PublishedMaster master) {
  return impl_->submit(std::move(master));
}

asio::awaitable<std::vector<api::StoreStatus>> Publishing::status(std::shared_ptr<const topology::Topology> picture,
                                                                  std::optional<topology::ClusterIndex> only) {
  return impl_->status(std::move(picture), only);
}

std::vector<api::StoreHealth> Publishing::health() const {
  return impl_->health();
}

std::uint64_t Publishing::revision() const noexcept {
  return impl_->revision();
}

}  // namespace orchestrator
