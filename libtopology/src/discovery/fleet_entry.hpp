// What discovery keeps for one instance: its connection, its last observation, and the timer of its poll loop.
#pragma once

#include <boost/asio/steady_timer.hpp>
#include <chrono>
#include <cstdint>
#include <map>
#include <memory>
#include <optional>
#include <span>
#include <string>
#include <unordered_map>
#include <utility>
#include <vector>

#include "topology/discovery.hpp"

namespace topology {

struct FleetEntry {
  FleetEntry(boost::asio::any_io_executor executor, InstanceKey instance_key,
             std::unique_ptr<mysql::InstanceProber> own_prober)
      : key(std::move(instance_key)),
        prober(std::move(own_prober)),
        turn(executor, std::chrono::steady_clock::time_point::max()),
        probe_ended(executor, std::chrono::steady_clock::time_point::max()),
        named(executor),
        known_since(std::chrono::steady_clock::now()),
        watched_since(known_since) {
    auto first = std::make_shared<Observation>();
    first->key = key;
    observation = std::move(first);
  }

  [[nodiscard]] bool measured() const noexcept { return observation->instance != nullptr; }

  InstanceKey key;
  std::unique_ptr<mysql::InstanceProber> prober;
  std::shared_ptr<const Observation> observation;             // never null
  Error error;                                                // of the latest probe, when it failed
  std::shared_ptr<const ProbeSample> sample;                  // key and error of the latest probe
  boost::asio::steady_timer turn;                             // canceled to probe at once
  boost::asio::steady_timer probe_ended;                      // canceled when a probe has been absorbed
  boost::asio::steady_timer named;                            // see naming
  std::chrono::steady_clock::time_point known_since;          // or named again
  std::chrono::steady_clock::time_point watched_since;        // by this discovery
  std::chrono::steady_clock::time_point better_name_tried{};  // when one was last found not to lead to it
  std::map<std::uint32_t, InstanceKey> found_replicas;        // by server id, where report_host does not lead to them
  std::chrono::steady_clock::time_point next_search{};        // for replicas that are listed and not found
  std::optional<std::chrono::steady_clock::time_point> other_server_since;  // another server answers at its name
  std::chrono::steady_clock::time_point reconnect_until{};  // each probe resolves the name and connects again
  unsigned searches = 0;
  unsigned running_searches = 0;
  unsigned failures = 0;
  bool naming = false;     // a better name is being tried; `named` ends with it, or when nobody is to wait any longer
  bool restored = false;   // from an earlier run
  bool announced = false;  // by DiscoveryEvents::on_observed
  bool seed = false;
  Discovery::SourcePath source_path = Discovery::SourcePath::unknown;
  bool is_named_by_address = false;  // by a replica
  bool probed = false;               // at least once since the start
  bool has_result = false;           // a probe has ended, and Discovery::settled() waits for no other
  bool defers_search = false;        // for listed replicas, until the names that they report have been probed
  std::optional<std::chrono::steady_clock::time_point> probing_since;
  bool wanted_again = false;  // asked for while a probe was under way
  bool stopped = false;
};

// The instances that a measurement points at.
struct Neighbours {
  std::vector<InstanceKey> masters;
  std::vector<InstanceKey> replicas;
};

// Valid keys only, without the instance itself; the source of a detached replica is left out.
[[nodiscard]] Neighbours neighbours_of(const Instance& instance);

[[nodiscard]] bool mentions(const Instance& instance, const InstanceKey& neighbour) noexcept;
// The neighbours' names changed as the table says.
[[nodiscard]] std::shared_ptr<const Instance> with_neighbours_renamed(
    const Instance& instance, const std::unordered_map<InstanceKey, InstanceKey>& names);

// A measurement, and when it was made.
struct SeenServer {
  const Instance& instance;
  SystemTime at;
};

// Precondition: the observation has an instance.
[[nodiscard]] inline SeenServer seen_server(const Observation& observation) {
  return {*observation.instance, observation.check.last_seen};
}

// Whether one server has been reached by two names. Copies of a server may have its UUID and all its settings, but did
// not start in the same seconds.
[[nodiscard]] bool is_same_server(const SeenServer& one, const SeenServer& other) noexcept;

// For stored observations. Times from a clock that was fast would seem later than all that this process sees. They are
// moved back together, so that the latest of them is `now`.
void rewind_future_times(std::span<Observation> observations, SystemTime now);

// Observation::not_receiving_since after the probe that the observation tells of.
[[nodiscard]] SystemTime not_receiving_since(const Observation& observation);
// Likewise Observation::writable_since.
[[nodiscard]] SystemTime writable_since(const Observation& now, const Observation& before);
// Likewise Observation::left_master. `master` is the observation of before.left_master; it may be null.
[[nodiscard]] InstanceKey left_master(const Observation& now, const Observation& before, const Observation* master);

// The name as the fleet shows it: letters as they came, no dot at the end, an IPv6 address in its shortest form.
[[nodiscard]] InstanceKey shown_name(InstanceKey name);

// The name that the server gives itself by the method; "" when it gives none.
[[nodiscard]] std::string own_name(const Instance& instance, ServerNameMethod method);

}  // namespace topology
