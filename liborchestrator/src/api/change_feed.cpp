// Notices what has changed on this node.
#include "api/change_feed.hpp"

#include <algorithm>
#include <tuple>
#include <utility>

#include "api/group_json.hpp"
#include "api/objects.hpp"
#include "shared/json_writer.hpp"
#include "topology/detail/certificate_json.hpp"

namespace orchestrator::api {
namespace {

namespace asio = boost::asio;
using Clock = std::chrono::steady_clock;

// Changes are told well within a second.
constexpr std::chrono::milliseconds shortest_pause{200};
// How often a follower says that the leader may have seen something new.
constexpr std::chrono::milliseconds follower_pause{500};

// A pointer that is expired or empty is another one than any that is there.
template <class T>
bool is_same(const std::weak_ptr<const T>& before, const std::shared_ptr<const T>& now) {
  return !before.owner_before(now) && !now.owner_before(before);
}

// The counters of a server rise with the clock and with the probes themselves.
bool is_same_but_counters(const topology::Instance* before, const topology::Instance* now) {
  if (before == now || before == nullptr || now == nullptr) {
    return before == now;
  }
  auto earlier = *before;
  earlier.uptime = now->uptime;
  earlier.bytes_received = now->bytes_received;
  earlier.connections = now->connections;
  if (std::chrono::abs(earlier.started - now->started) <= std::chrono::seconds(1)) {
    earlier.started = now->started;
  }
  return earlier == *now;
}

bool is_same_but_probes(const topology::Topology& before, const topology::Topology& now) {
  const auto facts_of_cluster = [](const topology::Cluster& each) {
    return std::tie(each.id, each.name, each.alias, each.domain, each.members, each.is_guest);
  };
  const auto facts_of = [](const topology::Node& each) {
    const auto& seen = *each.observation;
    return std::tie(seen.key, seen.check.last_check_valid, seen.warnings, each.master, each.errant_gtid_set);
  };
  return std::ranges::equal(before.clusters(), now.clusters(), {}, facts_of_cluster, facts_of_cluster) &&
         std::ranges::equal(before.nodes(), now.nodes(), [&](const auto& left, const auto& right) {
           return facts_of(left) == facts_of(right) && is_same_but_counters(left.instance(), right.instance());
         });
}

// What changes by the clock alone (seconds since the last check …) is left out.
std::string text_of(const Recoveries::Findings& findings) {
  std::string text;
  for (const auto& each : findings) {
    text += each.key.to_string() + " " + std::string(topology::to_string(each.code)) + (each.is_downtimed() ? "d" : "");
    for (const auto warning : each.structure_warnings) {
      text += " " + std::string(topology::to_string(warning));
    }
    text += "\n";
  }
  return text;
}

std::string text_of(const state::Recovery& recovery) {
  return recovery.uid + " " + std::to_string(recovery.ended_at.time_since_epoch().count()) + " " +
         (recovery.acknowledgement.given ? "acknowledged " : "") +
         topology::recovery::certificate_json_at(recovery.certificate, std::chrono::system_clock::now()) + "\n";
}

std::string text_of(const std::vector<state::RecoveryStep>& live_steps, topology::SystemTime now) {
  auto text = std::to_string(live_steps.size());
  for (const auto& step : live_steps) {
    if (step.phase == running_phase) {
      text += "\n" + step.message + " " + std::to_string((now - step.at) / std::chrono::seconds(1));
    }
  }
  return text;
}

}  // namespace

std::string_view to_string(Topic topic) noexcept {
  return topology::enum_name(topic);
}

void ChangeFeed::note(Topic topic) {
  last_change_[static_cast<std::size_t>(topic)] = ++latest_;
}

std::string ChangeFeed::changed_since(Sequence sequence, Probes probes) const {
  JsonWriter out;
  out.begin_array();
  for (std::size_t at = 0; at < topic_count; ++at) {
    const auto topic = static_cast<Topic>(at);
    if (last_change_[at] > sequence ||
        (topic == Topic::topology && probes == Probes::count && last_probe_ > sequence)) {
      out.text(to_string(topic));
    }
  }
  return out.end_array().take();
}

void ChangeFeed::compare(Topic topic, std::string now) {
  auto& before = texts_[static_cast<std::size_t>(topic)];
  if (before != now) {
    before = std::move(now);
    note(topic);
  }
}

void ChangeFeed::look_at_memory() {
  const auto status = services_->group();
  if (status.role == GroupRole::leader) {
    if (const auto before = std::exchange(topology_, services_->fleet.topology()); before != topology_) {
      last_probe_ = ++latest_;
      if (before == nullptr || !is_same_but_probes(*before, *topology_)) {
        note(Topic::topology);
      }
    }
    compare(Topic::findings, text_of(*services_->recoveries.analysis()));
    compare(Topic::stores, std::to_string(services_->masters.revision()));
    compare(Topic::progress, text_of(services_->recoveries.live_steps(), services_->now()));
  } else if (looked_at_ - told_by_follower_at_ >= follower_pause) {
    told_by_follower_at_ = looked_at_;
    topology_.reset();
    note(Topic::topology);
    note(Topic::findings);
    note(Topic::group);
    note(Topic::stores);
    note(Topic::progress);
  }
  const auto annotations = services_->operators.annotations();
  if (!is_same(annotations_, annotations)) {
    annotations_ = annotations;
    note(Topic::annotations);
  }
  compare(Topic::state, std::to_string(services_->operators.revision()));
  compare(Topic::group, group_status_json(status) + members_json(status) + services_->trouble());
}

asio::awaitable<void> ChangeFeed::look_at_recoveries() {
  state::RecoveryQuery query;
  const auto recoveries = co_await services_->operators.recoveries(std::move(query));
  if (!recoveries) {
    co_return;
  }
  std::string text;
  for (const auto& recovery : *recoveries) {
    text += text_of(recovery);
  }
  for (const auto& recovery : *recoveries) {
    if (recovery.is_running() || &recovery == &recoveries->front()) {  // hooks of the newest may go on after its end
      const auto steps = co_await services_->operators.recovery_steps(recovery.uid);
      text += " " + std::to_string(steps ? steps->size() : 0);
    }
  }
  const state::DetectionQuery newest{.page = {.size = 1}};
  const auto detections = co_await services_->operators.detections(newest);
  const auto disabled = co_await services_->operators.recoveries_disabled();
  text += detections && !detections->empty() ? " " + std::to_string(detections->front().id) : "";
  compare(Topic::recoveries, text + (disabled && *disabled ? " disabled" : ""));
}

asio::awaitable<void> ChangeFeed::look_at_audit() {
  const state::AuditQuery newest{.page = {.size = 1}};
  const auto lines = co_await services_->operators.audit(newest);
  if (lines) {
    compare(Topic::audit, lines->empty() ? "" : std::to_string(lines->front().id));
  }
}

asio::awaitable<void> ChangeFeed::look(Clock::time_point now) {
  if (now - looked_at_ < shortest_pause) {
    co_return;
  }
  looked_at_ = now;
  look_at_memory();
  co_await look_at_recoveries();
  co_await look_at_audit();
}

}  // namespace orchestrator::api
