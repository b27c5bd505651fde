// Judges a cluster by the latest answer of its paired site.
#include "policy/site_pairs.hpp"

#include "core/message_text.hpp"
#include "policy/guests.hpp"
#include "topology/remedy.hpp"

namespace topology::supervisor {

namespace {

using namespace std::chrono_literals;
using SitePoint = ReadinessPoint;

// A question to the other site is answered or given up sooner, unless this process has been suspended.
constexpr auto longest_answer_age = 10s;

Result<SiteState> latest_answer(const ClusterId& cluster, const FleetView& view) {
  const auto found = view.sites->find(cluster);
  return found != view.sites->end() && view.now < found->second.asked_at + longest_answer_age ? found->second.state
                                                                                              : SiteAnswer().state;
}

bool has_unpaired_standby(const ClusterRecord& record, const FleetView& view) {
  return !record.pair && !record.is_standby() && view.now < record.unpaired_standby_seen + std::chrono::days(30);
}

bool is_serving(const Node& server) {
  return server.observation->check.last_check_valid && !server.instance()->is_replica() &&
         !server.instance()->read_only;
}

SitePoint outage_of_sites(const Node& master, std::string problem, std::string_view condition, Action action) {
  SitePoint point{SitePoint::Severity::weakens, SitePoint::Kind::other_site, master.key(), std::move(problem)};
  point.action = conditional(std::move(action));
  point.remedy = format("{}, run: {}", condition, client_command(*point.action));
  return point;
}

SitePoint second_site_point(const Cluster& cluster, const Node& master, const SitePair& pair) {
  return {SitePoint::Severity::weakens, SitePoint::Kind::other_site, master.key(),
          format("{} takes writes at another site", pair.alias),
          format("make one site a standby; if it is this one, run {} {} --standby",
                 client_command("set-source", cluster.alias), pair.address.is_valid() ? pair.address : pair.master)};
}

std::optional<SitePoint> judge_pair(const Cluster& cluster, const Node& master, const Result<SiteState>& other,
                                    const FleetView& view) {
  const auto& record = view.record_of(cluster.id);
  const auto& pair = *record.pair;
  const Action promote{.operation = "promote", .cluster = cluster.alias};
  const Action take_over{.operation = "promote", .cluster = cluster.alias, .accept_data_loss = true};
  if (!other) {
    const auto silence = format("the group of {} does not answer ({})", pair.alias, other.error().context);
    if (record.is_standby() && (pair.change || record.source->stalled_since != std::chrono::sys_seconds())) {
      return outage_of_sites(master, "no site is known to take writes, because " + silence,
                             "start it; if that site is lost", take_over);
    }
    return SitePoint{SitePoint::Severity::weakens, SitePoint::Kind::site_pair, master.key(), silence,
                     "start it, or repeat pair-sites; if that site is gone for good, run " +
                         client_command("unpair-sites", cluster.alias)};
  }
  // The answer may be from before this site's last change.
  const bool is_current = view.sites->at(cluster.id).asked_at > view.changed_at(master.key());
  if (other->takes_writes && is_serving(master) && is_current) {
    return second_site_point(cluster, master, pair);
  }
  if (!record.is_standby() || other->takes_writes || is_serving(master)) {
    return std::nullopt;
  }
  return other->is_standby
             ? outage_of_sites(
                   master, format("no site takes writes, because {} is a standby too", pair.alias),
                   pair.change ? "a change of site is running; to end it here" : "at the site that is to take them",
                   promote)
             : outage_of_sites(master, format("no site takes writes, because {} has no writable master", pair.alias),
                               "see the status there; if that site is lost", take_over);
}

}  // namespace

SiteState state_of_site(const Cluster& cluster, const FleetView& view) {
  const auto& record = view.record_of(cluster.id);
  SiteState state{
      .cluster = cluster.id, .alias = cluster.alias, .master = record.last_writer(), .is_standby = record.is_standby()};
  auto members = record.members;
  if (!std::ranges::contains(members, state.master)) {
    members.push_back(state.master);
  }
  for (const auto& key : members) {
    if (const auto* const node = view.find(key); node != nullptr && node->instance() != nullptr) {
      state.members.push_back(identity_of(*node->instance()));
      state.takes_writes = state.takes_writes || is_serving(*node);
    }
  }
  if (record.pair) {
    state.partner = record.pair->cluster;
    state.reaches_partner = view.sites->contains(cluster.id) && view.sites->at(cluster.id).was_reached;
    state.promotions = record.pair->promotions;
    state.is_drill = record.pair->is_drill;
  }
  const auto* const master = view.find(state.master);
  state.is_available = master != nullptr && master->observation->check.last_check_valid;
  state.is_in_doubt = view.note_on(state.master).doubt.has_value();
  if (master != nullptr && record.source) {
    state.source = record.source->server;
    state.is_replicating = state.is_available && record.source->stalled_since == std::chrono::sys_seconds();
    state.lag = lag_behind_source(*master, record.source->stalled_since, view.now);
  }
  return state;
}

std::vector<GuestStatus> guests_with_standby(const ClusterId& cluster, const FleetView& view) {
  auto guests = guests_of(view.record_of(cluster), view);
  if (const auto other = latest_answer(cluster, view); other && other->is_standby) {
    std::erase_if(guests, [&](const GuestStatus& each) { return each.key == other->master; });
    guests.push_back({other->master, other->source, true, other->is_replicating, other->lag});
  }
  return guests;
}

void add_other_site(ClusterReadiness& readiness, const Cluster& cluster, const Node& master, const FleetView& view) {
  const auto& record = view.record_of(cluster.id);
  if (has_unpaired_standby(record, view)) {
    readiness.points.push_back(
        {SitePoint::Severity::weakens, SitePoint::Kind::site_pair, master.key(),
         "its standby is not paired with it, so this site would not learn that it has been replaced",
         format("use pair-sites; if the standby is gone, run {}", client_command("unpair-sites", cluster.alias))});
  }
  if (!record.pair) {
    return;
  }
  const auto other = latest_answer(cluster.id, view);
  readiness.other_site = {.alias = record.pair->alias,
                          .master = record.pair->master,
                          .is_standby = other && other->is_standby,
                          .takes_writes = other && other->takes_writes,
                          .answers = other.has_value()};
  if (auto point = judge_pair(cluster, master, other, view);
      point && !std::ranges::contains(readiness.points, point->kind, &SitePoint::kind)) {
    point->is_pending = !view.sites->contains(cluster.id);
    readiness.points.push_back(std::move(*point));
  }
}

std::optional<ReadinessPoint> paired_site_blocker(const Node& master, const ClusterId& cluster, bool was_observed,
                                                  const FleetView& view) {
  const auto& record = view.record_of(cluster);
  const bool is_closed = master.observation->check.last_check_valid && master.instance()->read_only;
  const auto blocker = [&](std::string problem) {
    return SitePoint{SitePoint::Severity::prevents, SitePoint::Kind::other_site, master.key(), std::move(problem),
                     "see the status of the other site; if it takes no writes for certain, run " +
                         client_command(is_closed ? "set-writeable" : "recover", master.key())};
  };
  if (!record.pair) {
    // A standby among the guests is judged by its servers.
    return !was_observed && has_unpaired_standby(record, view) &&
                   !std::ranges::contains(record.guests, Guest::Role::standby, &Guest::role)
               ? std::optional(blocker("its standby is not paired with it, and may have been promoted during an outage "
                                       "that no node saw"))
               : std::nullopt;
  }
  const auto& pair = *record.pair;
  const auto other = latest_answer(cluster, view);
  if (!other) {
    return was_observed ? std::nullopt
                        : std::optional(blocker(format("the group of {} does not answer ({}), and may have promoted it "
                                                       "during an outage that no node saw",
                                                       pair.alias, other.error().context)));
  }
  if (other->is_promoting) {
    return blocker(format("{} is being promoted", pair.alias));
  }
  // A drill delays no failover.
  if (pair.is_replaced_by(*other) || (other->takes_writes && (is_closed || !was_observed))) {
    auto point = other->takes_writes ? second_site_point(view.topology->cluster_of(master), master, pair)
                                     : blocker(format("{} has been promoted", pair.alias));
    point.severity = SitePoint::Severity::prevents;
    return point;
  }
  return std::nullopt;
}

}  // namespace topology::supervisor
