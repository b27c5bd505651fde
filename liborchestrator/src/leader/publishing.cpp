// The duty of publishing masters.
#include "leader/publishing.hpp"

#include <algorithm>
#include <boost/asio/as_tuple.hpp>
#include <boost/asio/steady_timer.hpp>
#include <boost/asio/use_awaitable.hpp>
#include <set>
#include <span>
#include <utility>

#include "leader/address_cache.hpp"
#include "leader/published_replicas.hpp"
#include "leader/repair_prober.hpp"
#include "leader/routing_targets.hpp"
#include "leader/store_set.hpp"
#include "leader/store_status.hpp"
#include "leader/store_writes.hpp"
#include "leader/stream_targets.hpp"
#include "logging/log.hpp"
#include "logging/logged_tasks.hpp"
#include "net/gather.hpp"
#include "net/try.hpp"

namespace orchestrator {

namespace asio = boost::asio;
using std::chrono::steady_clock;

namespace {

constexpr std::chrono::seconds upkeep_interval{1};
constexpr std::chrono::seconds datacenter_interval{3};

// People write ZooKeeper's paths with a slash in front; keys have none.
std::string key_prefix(const std::string& configured) {
  return kvstore::master_key(configured.substr(std::min(configured.find_first_not_of('/'), configured.size())), "");
}

std::string value_of(const topology::InstanceKey& master) {
  return kvstore::master_pairs("", {"any", master.hostname, master.port}).front().value;
}

}  // namespace

class Publishing::Impl : public std::enable_shared_from_this<Impl> {
 public:
  using Masters = kvstore::Reconciler::Masters;
  using TopologyPtr = std::shared_ptr<const topology::Topology>;
  using Only = std::optional<topology::ClusterIndex>;

  Impl(const asio::any_io_executor& executor, const PublishingSettings& settings, Picture picture, MayWrite may_write)
      : settings_(settings),
        picture_(std::move(picture)),
        may_write_(std::move(may_write)),
        prober_(std::make_shared<RepairProber>(settings, picture_)),
        registry_(
            std::make_shared<KeyRegistry>(executor, key_prefix(settings.kv.cluster_master_prefix), settings.apply)),
        routing_(executor, settings, keys().prefix(), picture_, may_write_),
        stores_(settings.kv, routing_.stores(), keys(),
                [this](auto member, const auto& store) { return with_reconcilers(std::move(member), store); }),
        streams_(executor, [this] { return wanted_streams(shared_from_this()); }),
        replica_health_({settings.kv.replica_max_lag, settings.kv.replica_remove_after, settings.kv.replica_add_after,
                         settings.poll_interval},
                        std::chrono::system_clock::now()),
        addresses_(executor, settings.address_lifetime),
        timer_(executor),
        datacenter_timer_(executor),
        tasks_(logged_tasks(executor)) {}

  [[nodiscard]] StoreSet& stores() { return stores_; }
  [[nodiscard]] const RoutingTargets& routing() const { return routing_; }
  [[nodiscard]] KeyRegistry& registry() { return *registry_; }
  [[nodiscard]] const StreamTargets& streams() const { return streams_; }
  [[nodiscard]] kvstore::Result<void> open_stores();
  void start();
  void stop();
  asio::awaitable<kvstore::PublishReport> submit(TopologyPtr picture, Only only);
  asio::awaitable<kvstore::PublishReport> submit(PublishedMaster promoted);
  asio::awaitable<std::vector<api::StoreStatus>> status(TopologyPtr picture, Only only);
  asio::awaitable<topology::Result<void>> retire(api::Retirement retirement);
  [[nodiscard]] std::string problem_as(api::ServingRole role, const topology::InstanceKey& instance) const;
  [[nodiscard]] std::uint64_t revision() const noexcept { return revision_ + registry_->keys().revision(); }

 private:
  using Self = std::shared_ptr<Impl>;

  [[nodiscard]] PublishedKeys& keys() { return registry_->keys(); }
  StoreSet::Member with_reconcilers(StoreSet::Member member, const ConfiguredStore& store);
  ReplicaReconciler::Lists wanted_replicas(const StoreSet::Member& member, std::vector<ClusterKey> candidates,
                                           const topology::Topology& picture);
  asio::awaitable<void> announce(const StoreSet::Member& member, const Masters& masters);
  static asio::awaitable<void> keep_up(Self self);
  static asio::awaitable<void> follow_datacenters(Self self);
  void log_new_warnings(const topology::Topology& picture);
  void check_client_paths(const topology::Topology& picture);
  TopologyPtr update_keys();
  static asio::awaitable<Masters> wanted(Self self, StoreSet::Member member);
  static asio::awaitable<Masters> wanted_streams(Self self);
  static asio::awaitable<Masters> publishable(Self self, std::vector<PublishedMaster> published);
  asio::awaitable<Masters> with_addresses(std::vector<PublishedMaster> published);

  const PublishingSettings settings_;
  Picture picture_;
  MayWrite may_write_;
  std::shared_ptr<RepairProber> prober_;
  std::shared_ptr<KeyRegistry> registry_;
  RoutingTargets routing_;
  StoreSet stores_;
  StreamTargets streams_;
  topology::ReplicaHealth replica_health_;
  AddressCache addresses_;
  asio::steady_timer timer_;
  asio::steady_timer datacenter_timer_;
  net::Tasks tasks_;
  std::uint64_t revision_ = 0;
  bool stopped_ = false;                  // another node publishes, and what shows the picture may be gone
  std::set<std::string> warnings_;        // whose cause is still there
  std::set<std::string> loopback_hosts_;  // that were warned of
};

// ---- Which stores --------------------------------------------------------------------------------------------------

StoreSet::Member Publishing::Impl::with_reconcilers(StoreSet::Member member, const ConfiguredStore& store) {
  kvstore::PublisherOptions options{.prefix = member.place.prefix,
                                    .max_keys_per_write = store.max_keys_per_write,
                                    .may_write = may_write_,
                                    .timeout_per_cluster = std::chrono::milliseconds(10)};
  options.store_timeout = store.timeout.value_or(options.store_timeout);
  kvstore::Reconciler::Ports ports;
  ports.wanted = [this, member] { return wanted(shared_from_this(), member); };
  ports.check = [this, prefix = member.place.prefix](kvstore::Repair repair) {
    const auto picture = picture_();
    const auto* cluster = cluster_with(*picture, {repair.master.hostname, repair.master.port});
    const bool is_former = prefix != keys().prefix() || (cluster != nullptr && cluster->alias != repair.master.alias);
    return RepairProber::check(prober_, {std::move(repair), is_former}, prefix);
  };
  ports.log = [](kvstore::Severity severity, const std::string& message) {
    log(severity == kvstore::Severity::warning ? LogLevel::warning : LogLevel::info, {}, message);
  };
  ports.before_write = [this, member](const Masters& masters) { return announce(member, masters); };
  ports.on_report = [weak = weak_from_this()](const kvstore::PublishReport& report) {
    if (const auto self = weak.lock()) {
      ++self->revision_;
      self->settings_.on_report(report);
    }
  };
  const auto wanted_lists = [this, member] {
    const auto picture = picture_();
    return wanted_replicas(member, keys().keys_in(member.place, *picture), *picture);
  };
  ReplicaReconciler::Ports replica_ports{wanted_lists, ports.on_report};
  member.reconciler =
      std::make_shared<kvstore::Reconciler>(timer_.get_executor(), store.store, options, std::move(ports));
  if (store.replica_store && member.place.prefix == keys().prefix()) {
    options.prefix = store.replica_prefix;
    member.replicas = std::make_shared<ReplicaReconciler>(timer_.get_executor(), store.replica_store, options,
                                                          std::move(replica_ports));
  }
  return member;
}

// The state learns of a key before the store does, so that a crash in between leaves no key behind.
asio::awaitable<void> Publishing::Impl::announce(const StoreSet::Member& member, const Masters& masters) {
  const auto picture = picture_();
  bool has_added =
      !member.datacenter.empty() && keys().set_datacenter(member.datacenter, PublishedKeys::Datacenter::in_use);
  for (const auto& master : masters) {
    has_added = keys().add(member.place, {master.alias, key_of_published(*picture, {master.hostname, master.port})},
                           *picture) ||
                has_added;
  }
  if (has_added) {
    registry_->note_addition();
  }
  return KeyRegistry::save_additions(registry_);
}

kvstore::Result<void> Publishing::Impl::open_stores() {
  const auto opened = stores_.open();
  return opened ? streams_.open(settings_.kv, may_write_) : opened;
}

void Publishing::Impl::start() {
  stores_.start();
  if (const auto& commands = routing_.stream_commands()) {
    streams_.add_commands(commands, keys().prefix());
  }
  streams_.start();
  const auto self = shared_from_this();
  tasks_.spawn_loop("updating the published keys", [self] { return keep_up(self); });
  tasks_.spawn_loop("listing Consul's data centers", [self] { return follow_datacenters(self); });
}

void Publishing::Impl::stop() {
  stopped_ = true;
  timer_.cancel();
  datacenter_timer_.cancel();
  stores_.stop();
  streams_.stop();
  routing_.stop();
  prober_->stop();
  registry_->stop();
}

asio::awaitable<void> Publishing::Impl::keep_up(Self self) {
  constexpr auto token = asio::as_tuple(asio::use_awaitable);
  while (!self->stopped_) {
    const auto begun = steady_clock::now();
    const auto picture = self->update_keys();
    self->log_new_warnings(*picture);
    self->replica_health_.update(*picture, self->settings_.is_downtimed, std::chrono::system_clock::now(),
                                 self->settings_.reader_choice);
    self->check_client_paths(*picture);
    self->settings_.on_upkeep(*picture);
    self->stores_.update();
    KeyRegistry::save_soon(self->registry_);
    // A fiftieth of the event loop, as far as the poll interval allows.
    const auto wanted =
        std::min<steady_clock::duration>(50 * (steady_clock::now() - begun), self->settings_.poll_interval / 2);
    self->timer_.expires_after(std::max<steady_clock::duration>(upkeep_interval, wanted));
    [[maybe_unused]] const auto [code] = co_await self->timer_.async_wait(token);
  }
}

asio::awaitable<void> Publishing::Impl::follow_datacenters(Self self) {
  constexpr auto token = asio::as_tuple(asio::use_awaitable);
  while (!self->stopped_) {
    co_await self->stores_.refresh_datacenters();
    if (!self->stopped_) {
      self->datacenter_timer_.expires_after(datacenter_interval);
      [[maybe_unused]] const auto [code] = co_await self->datacenter_timer_.async_wait(token);
    }
  }
}

// ---- Which masters -------------------------------------------------------------------------------------------------

void Publishing::Impl::log_new_warnings(const topology::Topology& picture) {
  auto warnings = keys().warnings(picture);
  for (const auto& rival : topology::rival_masters(picture)) {
    // The fence reports on a replaced master, whose last reading may be from before the failover.
    if (!settings_.is_replaced(rival.rival) && !settings_.is_replaced(rival.master)) {
      warnings.push_back(rival_warning(rival));
    }
  }
  for (const auto& kind : stores_.unconfigured()) {
    warnings.push_back(unconfigured_store_text(kind));
  }
  for (const auto& warning : warnings) {
    if (!warnings_.contains(warning)) {
      log_warning("{}", warning);
    }
  }
  warnings_ = {warnings.begin(), warnings.end()};
}

void Publishing::Impl::check_client_paths(const topology::Topology& picture) {
  std::vector<topology::InstanceKey> masters;
  if (routing_.client_paths().is_configured()) {
    std::ranges::transform(masters_to_publish(picture), std::back_inserter(masters), &PublishedMaster::key);
    std::erase_if(masters, settings_.is_replaced);
  }
  routing_.client_paths().check(picture, masters);
}

// Returns the topology that the keys now agree with.
Publishing::Impl::TopologyPtr Publishing::Impl::update_keys() {
  auto picture = picture_();
  auto masters = masters_to_publish(*picture);
  std::erase_if(masters, [this](const PublishedMaster& master) { return settings_.is_replaced(master.key); });
  keys().update(*picture, masters);
  return picture;
}

asio::awaitable<Publishing::Impl::Masters> Publishing::Impl::with_addresses(std::vector<PublishedMaster> published) {
  const auto epoch = settings_.epoch();
  const auto picture = stopped_ ? nullptr : picture_();
  const auto addresses = co_await addresses_.addresses_of(published, picture);
  Masters masters;
  for (std::size_t at = 0; at < published.size(); ++at) {
    const auto& [alias, key, address] = published[at];
    if (addresses[at].is_only_local() && loopback_hosts_.insert(key.hostname).second) {
      log_warning("{} is published without an address, because it resolves only to {} here; correct /etc/hosts",
                  key.hostname, addresses[at].loopback);
    }
    masters.push_back({alias, (picture ? published_name(*picture, key) : key).hostname, key.port, addresses[at].ipv4,
                       addresses[at].ipv6, epoch});
  }
  co_return masters;
}

asio::awaitable<Publishing::Impl::Masters> Publishing::Impl::wanted(Self self, StoreSet::Member member) {
  const auto picture = self->update_keys();
  auto published = masters_of(self->keys().keys_in(member.place, *picture), *picture);
  std::erase_if(published, [&member](const PublishedMaster& master) { return !member.takes_master(master.alias); });
  auto masters = co_await publishable(self, std::move(published));
  self->routing_.note_wanted(member.place.store, masters);
  co_return masters;
}

asio::awaitable<Publishing::Impl::Masters> Publishing::Impl::wanted_streams(Self self) {
  auto replicas = stream_replicas_in(*self->picture_(), self->settings_);
  co_return co_await self->with_addresses(std::move(replicas));
}

// Who is replaced is asked last: a recovery may have run while addresses were looked up.
asio::awaitable<Publishing::Impl::Masters> Publishing::Impl::publishable(Self self,
                                                                         std::vector<PublishedMaster> published) {
  auto all = co_await self->with_addresses(published);
  Masters masters;
  for (std::size_t at = 0; at < all.size(); ++at) {
    if (!self->stopped_ && !self->settings_.is_replaced(published[at].key)) {
      masters.push_back(std::move(all[at]));
    }
  }
  co_return masters;
}

// A list follows the key of its cluster's master, so there is none for an alias that another writer holds. A standby
// has a list without that key.
ReplicaReconciler::Lists Publishing::Impl::wanted_replicas(const StoreSet::Member& member,
                                                           std::vector<ClusterKey> candidates,
                                                           const topology::Topology& picture) {
  std::erase_if(candidates, [&](const ClusterKey& key) {
    const bool is_own =
        keys().has(member.place, key.alias) || (key.cluster != nullptr && settings_.is_standby(key.cluster->id));
    return !is_own || (member.clusters.replicas && !member.clusters.replicas(key.alias));
  });
  auto lists = replicas_to_publish(candidates, picture, replica_health_, addresses_);
  const auto epoch = settings_.epoch();
  for (auto& list : lists) {
    list.epoch = epoch;
  }
  return lists;
}

std::string Publishing::Impl::problem_as(api::ServingRole role, const topology::InstanceKey& instance) const {
  const auto picture = picture_();
  const auto* cluster = cluster_with(*picture, instance);
  if (cluster == nullptr) {
    return "it is not known";
  }
  const auto master = live_master(*picture, *cluster);
  const bool is_master = master && master->key == instance;
  if (role == api::ServingRole::replica) {
    return is_master ? "it is not a replica" : replica_health_.problem_of(instance);
  }
  if (settings_.is_replaced(instance) || !cluster->claimed_alias.empty()) {
    return "another server is the master of its cluster";
  }
  return is_master ? "" : "it is not a writable master that answers";
}

// ---- Requests ------------------------------------------------------------------------------------------------------

// The reconcilers keep the former keys up to date by themselves.
asio::awaitable<kvstore::PublishReport> Publishing::Impl::submit(TopologyPtr picture, Only only) {
  const auto self = shared_from_this();
  auto published = masters_to_publish(*picture, only);
  std::erase_if(published, [&](const PublishedMaster& master) {
    return !only && !keys().blocker(*cluster_with(*picture, master.key), *picture).empty();
  });
  const auto masters = co_await publishable(self, std::move(published));
  StoreWrites writes{.write = only ? &kvstore::Reconciler::force : &kvstore::Reconciler::publish};
  for (const auto& member : stores_.members()) {
    if (member.place.prefix == keys().prefix()) {
      auto& taken = writes.masters.emplace_back(member.reconciler, masters).second;
      std::erase_if(taken, [&member](const auto& master) { return !member.takes_master(master.alias); });
    }
  }
  auto report = co_await write_to_stores(std::move(writes));
  for (const auto& master : masters) {
    std::ranges::move(kvstore::master_pairs(keys().prefix(), master), std::back_inserter(report.pairs));
  }
  co_return report;
}

asio::awaitable<kvstore::PublishReport> Publishing::Impl::submit(PublishedMaster promoted) {
  const auto self = shared_from_this();
  const auto picture = picture_();
  std::vector<PublishedMaster> published{promoted};
  const auto found = co_await with_addresses(std::move(published));
  StoreWrites writes{.write = &kvstore::Reconciler::force, .wait = StoreWrites::Wait::for_first};
  for (const auto& member : stores_.members()) {
    const auto promotion = keys().promotion(member.place, promoted, *picture);
    auto masters = promotion.writes_alias ? found : Masters();
    for (const auto& [alias, predecessor] : promotion.former) {
      auto& master = masters.emplace_back(found.front());
      master.alias = alias;
      master.replaces = std::vector{value_of(predecessor), value_of(published_name(*picture, predecessor))};
    }
    std::erase_if(masters, [&member](const auto& master) { return !member.takes_master(master.alias); });
    if (!masters.empty()) {
      writes.masters.emplace_back(member.reconciler, std::move(masters));
    }
  }
  auto report = co_await write_to_stores(std::move(writes));
  report.pairs = kvstore::master_pairs(keys().prefix(), found.front());
  co_return report;
}

asio::awaitable<std::vector<api::StoreStatus>> Publishing::Impl::status(TopologyPtr picture, Only only) {
  const auto self = shared_from_this();
  if (!stopped_) {
    update_keys();
  }
  const auto members = stores_.members();
  std::vector<asio::awaitable<api::StoreStatus>> calls;
  for (const auto& member : members) {
    auto shown = shown_keys(keys(), member.place, *picture, only);
    std::erase_if(shown, [&member](const ClusterKey& key) { return !member.takes_master(key.alias); });
    auto published = masters_of(shown, *picture);
    auto masters = co_await publishable(self, std::move(published));
    auto with_masters = shown;
    std::erase_if(with_masters, [this](const ClusterKey& key) {
      return key.cluster != nullptr && (key.cluster->is_guest || (!stopped_ && settings_.is_standby(key.cluster->id)));
    });
    auto call = read_status(member.reconciler, std::move(with_masters), std::move(masters));
    if (member.replicas && !stopped_) {
      auto lists = wanted_replicas(member, std::move(shown), *picture);
      calls.push_back(ReplicaReconciler::add_status(member.replicas, std::move(lists), std::move(call)));
    } else {
      calls.push_back(std::move(call));
    }
  }
  if (!stopped_) {
    std::ranges::move(streams_.read_statuses(*picture, only), std::back_inserter(calls));
  }
  const net::GatherLimits<api::StoreStatus> no_limits;
  auto answers = co_await net::gather(tasks_, "reading a store", std::move(calls), no_limits);
  std::vector<api::StoreStatus> stores;
  for (std::size_t at = 0; at < members.size(); ++at) {
    auto status = std::move(answers[at])
                      .value_or(api::StoreStatus{.store = members[at].reconciler->name(),
                                                 .error = "cannot be read; see the log"});
    if (!only) {
      add_unused_aliases(status, members[at]);
    }
    merge_status(stores, members[at], std::move(status));
  }
  for (auto& of_stream : std::span(answers).subspan(members.size())) {
    stores.push_back(std::move(of_stream).value_or(api::StoreStatus{"stream", "cannot be read; see the log"}));
  }
  for (const auto& kind : stores_.unconfigured()) {
    stores.push_back({.store = kind, .error = unconfigured_store_text(kind)});
  }
  co_return stores;
}

asio::awaitable<topology::Result<void>> Publishing::Impl::retire(api::Retirement retirement) {
  const auto self = shared_from_this();
  if (stopped_) {
    co_return topology::make_error(topology::Errc::canceled, "this node is no longer the leader");
  }
  topology::Result<KeyRegistry::Change> change = [key = retirement.name, picture = update_keys()](PublishedKeys& keys) {
    return keys.retire_key(key, *picture);
  };
  if (retirement.kind == api::Retirement::Kind::store) {
    auto of_store = co_await stores_.retirement_of(retirement.name);
    change = std::move(of_store);
  }
  if (!change) {
    co_return change.error();
  }
  auto chosen = std::move(*change);
  auto retired = co_await KeyRegistry::commit(registry_, std::move(chosen));
  stores_.update();
  co_return retired;
}

kvstore::Result<std::unique_ptr<Publishing>> Publishing::make(const asio::any_io_executor& executor,
                                                              const PublishingSettings& settings, Picture picture,
                                                              MayWrite may_write) {
  auto impl = std::make_shared<Impl>(executor, settings, std::move(picture), std::move(may_write));
  TRY(impl->open_stores());
  return std::unique_ptr<Publishing>(new Publishing(std::move(impl)));
}

kvstore::Result<void> Publishing::check(const KvSettings& settings) {
  const auto stores = configured_stores(settings);
  return stores ? kvstore::Result<void>() : kvstore::Result<void>(stores.error());
}

Publishing::Publishing(std::shared_ptr<Impl> impl) : impl_(std::move(impl)) {}

Publishing::~Publishing() {
  impl_->stop();
}

std::vector<state::Command> Publishing::load(const std::vector<state::KeyValue>& rows) {
  impl_->registry().load(rows);
  return impl_->routing().load(rows, impl_->registry().keys());
}

void Publishing::start() {
  impl_->start();
}

void Publishing::stop() {
  impl_->stop();
}

void Publishing::renew() {
  if (const auto opened = impl_->open_stores(); !opened) {
    log_error("orchestrator goes on with the TLS files it has read before: {}", opened.error().message());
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

std::string Publishing::problem_as(api::ServingRole role, const topology::InstanceKey& instance) const {
  return impl_->problem_as(role, instance);
}

std::vector<api::StoreHealth> Publishing::health() const {
  auto stores = health_of(impl_->stores());
  impl_->routing().add_advice(stores);
  std::ranges::move(impl_->streams().health(), std::back_inserter(stores));
  return stores;
}

const RoutingTargets& Publishing::routing() const {
  return impl_->routing();
}

std::vector<api::PublishedEndpoint> Publishing::endpoints(const topology::Topology& picture) const {
  auto endpoints = endpoints_of(impl_->stores(), impl_->registry().keys(), picture);
  impl_->routing().client_paths().add_endpoints(endpoints);
  return endpoints;
}

asio::awaitable<topology::Result<void>> Publishing::retire(api::Retirement retirement) {
  return impl_->retire(std::move(retirement));
}

std::uint64_t Publishing::revision() const noexcept {
  return impl_->revision();
}

}  // namespace orchestrator
