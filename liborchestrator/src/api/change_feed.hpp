// Notices what has changed on this node, for whoever shows it.
#pragma once

#include <array>
#include <boost/asio/awaitable.hpp>
#include <chrono>
#include <cstddef>
#include <cstdint>
#include <memory>
#include <optional>
#include <string>
#include <string_view>

#include "api/services.hpp"
#include "topology/enum_names.hpp"

namespace orchestrator::api {

// What a page may show. Followers do not probe: for them what only the leader knows may change twice a second.
enum class Topic : std::uint8_t {
  topology,     // instances, their edges, lag, problems
  findings,     // what the analysis says, without the passing of time
  recoveries,   // recoveries, their steps, certificates and acknowledgements; detections; the global switch
  annotations,  // downtimes, maintenance, tags, aliases …
  group,        // leader and members
  stores,       // what the key-value stores say
  audit,        // its lines
  progress,     // what running recoveries do, and for how many seconds they have
  state,        // anything that the group records, such as the history of clusters
};
BOOST_DESCRIBE_ENUM(Topic, topology, findings, recoveries, annotations, group, stores, audit, progress, state)
inline constexpr std::size_t topic_count = 9;
[[nodiscard]] std::string_view to_string(Topic topic) noexcept;

// Compares what is there with what was there at the last look; nothing happens between looks, so a feed that nobody
// reads costs nothing, and several readers share one look. Confined to one executor; the services outlive it.
class ChangeFeed {
 public:
  // Counts changes since the feed was made.
  using Sequence = std::uint64_t;

  explicit ChangeFeed(std::shared_ptr<const ApiServices> services) : services_(std::move(services)) {}

  // Suspends while the state is read; returns at once when the last look is a moment old.
  [[nodiscard]] boost::asio::awaitable<void> look(std::chrono::steady_clock::time_point now);
  [[nodiscard]] Sequence latest() const noexcept { return latest_; }
  // A page shows when each server was last seen, so for a page every probe is a change of the topology.
  enum class Probes { count, do_not_count };
  // Topics with a change after that one, as a JSON list; "[]" when there are none.
  [[nodiscard]] std::string changed_since(Sequence sequence, Probes probes = Probes::count) const;

 private:
  void note(Topic topic);
  void compare(Topic topic, std::string now);
  void look_at_memory();
  [[nodiscard]] boost::asio::awaitable<void> look_at_recoveries();
  [[nodiscard]] boost::asio::awaitable<void> look_at_audit();

  std::shared_ptr<const ApiServices> services_;
  std::chrono::steady_clock::time_point looked_at_{};
  std::chrono::steady_clock::time_point told_by_follower_at_{};
  std::array<Sequence, topic_count> last_change_{};
  Sequence latest_ = 0;
  Sequence last_probe_ = 0;
  std::shared_ptr<const topology::Topology> topology_;
  std::weak_ptr<const state::Annotations> annotations_;
  // Texts to compare; nothing before the first look, which makes all of them new.
  std::array<std::optional<std::string>, topic_count> texts_;
};

}  // namespace orchestrator::api
