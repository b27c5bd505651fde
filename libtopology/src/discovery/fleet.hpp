// The state of a discovery: its instances, their other names, and the picture made of them.
#pragma once

#include <boost/asio/any_io_executor.hpp>
#include <boost/asio/awaitable.hpp>
#include <boost/asio/steady_timer.hpp>
#include <chrono>
#include <deque>
#include <memory>
#include <optional>
#include <random>
#include <set>
#include <string>
#include <unordered_map>
#include <vector>

#include "discovery/fleet_entry.hpp"
#include "discovery/instance_names.hpp"
#include "discovery/name_resolver.hpp"
#include "discovery/places.hpp"
#include "discovery/snapshot_schedule.hpp"
#include "discovery/turnstile.hpp"
#include "net/tasks.hpp"
#include "topology/discovery.hpp"

namespace topology {

using FleetEntryPtr = std::shared_ptr<FleetEntry>;
using ObservationResult = Result<std::shared_ptr<const Observation>>;

// What is behind Discovery; see there for threads and contracts. Coroutines that outlive a call hold the fleet
// themselves. fleet_polling.cpp probes, fleet_names.cpp finds what a name means, fleet_identity.cpp keeps one entry for
// one server, fleet_replicas.cpp finds replicas that do not say where they are, fleet_requests.cpp answers users,
// fleet_picture.cpp makes the picture and cleans up.
class Fleet : public std::enable_shared_from_this<Fleet> {
 public:
  Fleet(boost::asio::any_io_executor executor, DiscoveryPolicy policy,
        std::shared_ptr<const mysql::ProbeSettings> settings, DiscoveryEvents events)
      : executor_(executor),
        policy_(std::move(policy)),
        settings_(std::move(settings)),
        events_(std::move(events)),
        tasks_(executor, {.on_failure = events_.on_error}),
        resolver_(executor),
        places_(executor, policy_.max_concurrent_probes),
        dead_places_(executor, policy_.max_concurrent_dead_probes),
        sweep_timer_(executor) {}

  void start();
  void stop();
  static boost::asio::awaitable<void> shutdown(std::shared_ptr<Fleet> self);
  // Without a member, of the whole fleet.
  static boost::asio::awaitable<Result<void>> settled(std::shared_ptr<Fleet> self, std::optional<InstanceKey> member,
                                                      mysql::Deadline deadline);
  void restore(DiscoveryMemory memory);
  DiscoveryMemory memory();
  void reconfigure(DiscoveryPolicy policy, std::shared_ptr<const mysql::ProbeSettings> settings);

  boost::asio::awaitable<ObservationResult> discover(InstanceKey key);
  boost::asio::awaitable<ObservationResult> refresh(InstanceKey key);
  static boost::asio::awaitable<std::shared_ptr<const Observation>> inspect(std::shared_ptr<Fleet> self,
                                                                            InstanceKey key);
  void discover_later(InstanceKey key);
  FleetEntryPtr know(const InstanceKey& name);
  bool forget(const InstanceKey& key, std::chrono::milliseconds at_least = {});
  std::size_t forget_cluster(const ClusterId& id);

  boost::asio::awaitable<Result<InstanceKey>> identify(InstanceKey key);
  boost::asio::awaitable<Result<InstanceKey>> resolve(InstanceKey key, NameAsker asker);
  InstanceKey resolved(const InstanceKey& key) const;
  void expire_resolved_names() { resolver_.expire(); }
  void set_alias_overrides(std::unordered_map<ClusterId, std::string> aliases);
  void grant_claimed_alias(const Cluster& cluster);
  [[nodiscard]] std::vector<InstanceKey> unread_seeds() const;
  void set_roles(const ClusterId& cluster, std::optional<RecordedRoles> roles);
  void confirm_roles() { picture_is_old_ = !std::exchange(inputs_.are_roles_complete, true) || picture_is_old_; }
  void stretch_polls(double factor) { poll_stretch_ = std::max(1.0, factor); }
  void set_boundary(ClusterBoundary boundary) { boundary_ = std::move(boundary); }
  void note_donor(const InstanceKey& donor, const InstanceKey& master, std::chrono::milliseconds duration);
  void amend(const InstanceKey& key, const std::function<void(Instance&)>& change);
  std::shared_ptr<const Topology> topology();
  // Includes the results that the schedule would still delay.
  std::shared_ptr<const Topology> current_topology();
  FleetEntryPtr find(const InstanceKey& key) const;
  // Updates CheckStatus::clock_step of all observations.
  void follow_clock();

  std::vector<ProbeSample> samples(std::chrono::seconds last) const;
  std::size_t active() const noexcept { return places_.taken() + dead_places_.taken(); }
  std::size_t waiting() const noexcept { return places_.waiting() + dead_places_.waiting() + routine_.waiting(); }

 private:
  // Two minutes of them are kept, so those of an instance share their texts while its result stays the same.
  struct StoredSample {
    SystemTime at;
    std::chrono::nanoseconds latency;
    std::shared_ptr<const ProbeSample> texts;
  };

  struct Donor {
    InstanceKey master;
    std::chrono::steady_clock::time_point until;
  };

  static boost::asio::awaitable<void> poll(std::shared_ptr<Fleet> self, FleetEntryPtr entry);
  static boost::asio::awaitable<void> sweep(std::shared_ptr<Fleet> self);
  boost::asio::awaitable<void> turn_of(FleetEntryPtr entry);
  boost::asio::awaitable<void> probe(FleetEntryPtr entry);
  boost::asio::awaitable<void> absorb(FleetEntryPtr entry, mysql::ProbeOutcome outcome, SystemTime started);
  static boost::asio::awaitable<void> take_name(std::shared_ptr<Fleet> self, FleetEntryPtr entry,
                                                std::shared_ptr<const Instance> instance, InstanceKey name);
  void try_name(const FleetEntryPtr& entry, std::shared_ptr<const Instance> instance, InstanceKey name);
  boost::asio::awaitable<InstanceKey> better_name(FleetEntryPtr entry, std::shared_ptr<const Instance> instance);
  boost::asio::awaitable<std::shared_ptr<const Instance>> with_outside_names(FleetEntryPtr entry,
                                                                             std::shared_ptr<const Instance> instance,
                                                                             std::string address);
  void learn_outside_names(const Instance& instance);
  void take_other_name(const InstanceKey& name, const Observation& seen);
  void rename(const FleetEntryPtr& entry, const InstanceKey& wanted);
  void rename_for_neighbours(const FleetEntry& entry, const InstanceKey& name);
  boost::asio::awaitable<std::shared_ptr<const Instance>> with_fleet_names(std::shared_ptr<const Instance> instance);
  std::shared_ptr<const Instance> with_boundary(std::shared_ptr<const Instance> instance, const Instance& measured,
                                                const Instance* before) const;
  boost::asio::awaitable<Discovery::SourcePath> find_source_path(InstanceKey named, InstanceKey source);
  std::shared_ptr<const Instance> without_donors(std::shared_ptr<const Instance> instance);
  std::optional<InstanceKey> find_source(const Instance& replica, const ReplicationChannel& channel);
  boost::asio::awaitable<ObservationResult> fresh_look(FleetEntryPtr entry);
  boost::asio::awaitable<InstanceKey> instance_at(InstanceKey name);
  static boost::asio::awaitable<void> discover_in_background(std::shared_ptr<Fleet> self, InstanceKey key);
  [[nodiscard]] std::vector<FleetEntryPtr> entries_around(const std::optional<InstanceKey>& member) const;
  [[nodiscard]] std::optional<InstanceKey> settle(const std::vector<FleetEntryPtr>& entries,
                                                  std::set<InstanceKey>& probed_again);

  boost::asio::awaitable<mysql::ProbeOutcome> look_at(InstanceKey key);
  static boost::asio::awaitable<void> check_name(std::shared_ptr<Fleet> self, InstanceKey name);
  void check_names(std::vector<InstanceKey> names);
  void check_moved_sources(const Instance& replica);
  [[nodiscard]] FleetEntryPtr find_server(const SeenServer& server, const FleetEntry* except = nullptr) const;
  [[nodiscard]] FleetEntryPtr find_in_other_cluster(const Instance& found);
  [[nodiscard]] Result<void> check_identity(FleetEntry& entry, const Instance& found);
  bool unite_with_twin(const FleetEntryPtr& entry);
  void unite_twins();

  std::shared_ptr<const Instance> with_found_replicas(const FleetEntryPtr& source,
                                                      std::shared_ptr<const Instance> instance,
                                                      mysql::ProbeOutcome& outcome);
  [[nodiscard]] std::optional<InstanceKey> find_listed(const FleetEntry& source,
                                                       const mysql::ListedReplica& listed) const;
  [[nodiscard]] bool is_to_be_sought(const mysql::ListedReplica& listed) const;
  static boost::asio::awaitable<void> seek_replicas(std::shared_ptr<Fleet> self, FleetEntryPtr source,
                                                    mysql::ReplicaListing missing);

  [[nodiscard]] std::unique_ptr<mysql::InstanceProber> make_prober(const InstanceKey& key) const;
  FleetEntryPtr add_entry(const InstanceKey& key, std::unique_ptr<mysql::InstanceProber> prober);
  void probe_soon(FleetEntry& entry);
  void retire(const FleetEntryPtr& entry);
  void follow(const Instance& instance);
  void hear_of(const InstanceKey& key);
  void record_sample(FleetEntry& entry, const mysql::ProbeOutcome& outcome, SystemTime started);
  void sweep_once();
  std::vector<std::shared_ptr<const Observation>> shown_observations() const;
  void note_change(const InstanceKey& key);
  void require_change(const InstanceKey& key);
  void build_fleet();
  [[nodiscard]] bool build_changed_clusters();
  void follow_renamed_masters();
  void correct_last_probes(const RecordedRoles& roles);
  double jitter() { return std::uniform_real_distribution<>(0.0, 1.0)(random_); }

  boost::asio::any_io_executor executor_;
  DiscoveryPolicy policy_;
  std::shared_ptr<const mysql::ProbeSettings> settings_;
  DiscoveryEvents events_;
  net::Tasks tasks_;
  NameResolver resolver_;
  Places places_;
  Places dead_places_;
  Turnstile routine_{executor_, 4};
  boost::asio::steady_timer sweep_timer_;
  bool stopped_ = false;
  double poll_stretch_ = 1;
  std::optional<SystemTime::duration> clock_offset_;  // of the time of day from the steady clock

  std::unordered_map<InstanceKey, FleetEntryPtr> entries_;
  InstanceNames names_;
  std::set<InstanceKey> names_being_checked_;
  std::multiset<InstanceKey> being_discovered_;
  std::unordered_map<std::string, std::set<InstanceKey>> by_uuid_;                          // entries that once had it
  std::unordered_map<InstanceKey, std::chrono::steady_clock::time_point> forgotten_until_;  // by plain name
  std::unordered_map<InstanceKey, Donor> donors_;
  ClusterBoundary boundary_;
  std::deque<StoredSample> samples_;
  std::minstd_rand random_{std::random_device{}()};

  std::shared_ptr<const Topology> topology_ = std::make_shared<const Topology>();
  bool picture_is_old_ = false;    // as a whole
  std::set<InstanceKey> changed_;  // since the last snapshot, by more than a routine probe
  SnapshotSchedule schedule_;
  // What the next picture is made from, without observations; and the parts that go when instances do.
  TopologyInputs inputs_;
  std::unordered_map<InstanceKey, ClusterId>& cluster_ids_ = inputs_.cluster_ids;
  std::unordered_map<ClusterId, std::string>& aliases_ = inputs_.aliases;
  std::unordered_map<ClusterId, std::string>& domains_ = inputs_.domains;
};

}  // namespace topology
