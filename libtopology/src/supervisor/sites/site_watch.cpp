// Asks the other site of each pair once a second, and answers its questions.
#include "supervisor/sites/site_watch.hpp"

#include "core/outside_channels.hpp"
#include "core/stored_json.hpp"
#include "net/try.hpp"
#include "policy/outside_sources.hpp"
#include "policy/site_pairs.hpp"
#include "supervisor/state/lease.hpp"
#include "supervisor/state/record_keeper.hpp"

// Groups of different releases exchange these members.
namespace topology {
BOOST_DESCRIBE_STRUCT(SiteState::Master, (),
                      (version, identity, executed, received, purged, has_gtids, offers_tls, channel_error))
BOOST_DESCRIBE_STRUCT(SiteState, (),
                      (cluster, alias, partner, reaches_partner, master, members, is_available, takes_writes,
                       is_in_doubt, is_standby, is_promoting, promotions, is_drill, source, is_replicating, lag,
                       reading))
}  // namespace topology

namespace topology::supervisor {

using namespace std::chrono_literals;
using operations::refusal;

namespace {

const Cluster* find_site(const ClusterId& id, const FleetView& view) {
  const auto clusters = view.topology->clusters();
  const auto found = std::ranges::find(clusters, id, &Cluster::id);
  return found == clusters.end() || !view.record_of(id).names_writer() ? nullptr : &*found;
}

void take_answer(ClusterRecord& record, const SiteState& other) {
  auto& pair = *record.pair;
  pair.alias = other.alias;
  pair.master = other.master;
  pair.members = other.members;
  if (other.is_standby || record.is_standby()) {
    pair.other_promotions = other.promotions;
  }
}

// The count of this site's promotions continues, because the other site may have stored it.
void begin_pair(ClusterRecord& record, const SiteState& other, std::string link) {
  const auto before = record.pair && record.pair->cluster == other.cluster ? *record.pair : SitePair();
  record.pair = before;
  record.pair->cluster = other.cluster;
  record.pair->link = std::move(link);
  take_answer(record, other);
  if (record.is_standby() && record.source->server != other.master) {
    record.pair->address = record.source->server;
  }
}

// The members from which more servers read than the topology has below them.
std::vector<InstanceKey> members_with_readers(const Cluster& cluster, const Topology& topology) {
  std::vector<InstanceKey> members;
  for (const auto index : cluster.members) {
    if (const auto& node = topology.node(index);
        node.observation->check.last_check_valid && node.instance()->dump_hosts.size() > node.replicas.size()) {
      members.push_back(node.key());
    }
  }
  return members;
}

}  // namespace

// ---- Questions

Result<SiteState> SiteWatch::own_state(const ClusterId& cluster) const {
  const auto view = context_.view();
  const auto* const found = find_site(cluster, view);
  if (found == nullptr || !context_.activities.is_history_loaded) {
    return make_error(Errc::busy, "its cluster has not been seen with a master");
  }
  auto state = state_of_site(*found, view);
  // A later leader must find the site closed too.
  const auto& stored = context_.keeper->stored();
  state.is_standby = state.is_standby && stored.contains(cluster) && stored.at(cluster).is_standby();
  state.is_available = state.is_available && context_.activities.is_idle(cluster);
  state.is_promoting = std::ranges::any_of(operations_->running(), [&](const RunningOperation& each) {
    return each.request.operation == "promote" && view.record_of(cluster).lists(each.request.instance);
  });
  return state;
}

SiteWatch::Pending<SiteState> SiteWatch::read(ClusterId cluster, SiteReading reading) {
  auto state = own_state(cluster);
  if (!state || reading == SiteReading::recent || !state->is_available) {
    co_return state;
  }
  const auto site = context_.site_readings(state->master);
  auto with_master = co_await site.with_reading(*state);
  // The reading is of no use if the site has changed meanwhile.
  state = own_state(cluster);
  if (state && state->is_available && state->master == with_master.master &&
      state->is_standby == with_master.is_standby && state->promotions == with_master.promotions) {
    with_master.is_promoting = with_master.is_promoting || state->is_promoting;
    co_return with_master;
  }
  co_return state;
}

// A leader that has been deposed would not know of its successor's promotion.
SiteWatch::Pending<std::string> SiteWatch::describe(ClusterId cluster, SiteReading reading) {
  const net::Tasks::Guest guest(context_.tasks);
  Lease lease(context_.store);
  const auto state = co_await read(std::move(cluster), reading);
  if (!co_await lease.may_act() || context_.is_stopped) {
    co_return make_error(Errc::busy, "its node no longer leads");
  }
  co_return state ? Result<std::string>(stored::to_text(*state)) : state.error();
}

SiteWatch::Pending<SiteState> SiteWatch::call(SitePair pair, SiteReading reading) {
  if (pair.link.empty()) {
    co_return co_await read(pair.cluster, reading);
  }
  if (!context_.other_sites.describe) {
    co_return make_error(Errc::unsupported, "this program cannot reach other groups");
  }
  const auto text = co_await context_.other_sites.describe(pair.link, reading);
  co_return text ? stored::from_text<SiteState>(*text) : text.error();
}

SiteWatch::Pending<SiteState> SiteWatch::ask(ClusterId cluster, SiteReading reading) {
  const auto pair = context_.view().record_of(cluster).pair;
  if (!pair) {
    co_return make_error(Errc::unsupported, "the cluster is not paired");
  }
  SiteAnswer answer{.asked_at = std::chrono::system_clock::now()};
  answer.state = co_await call(*pair, reading);
  answer.was_reached = answer.state.has_value();
  if (answer.state && (answer.state->cluster != pair->cluster || answer.state->partner != cluster)) {
    answer.state = make_error(Errc::wrong_server, "it is not paired with this cluster");
  }
  auto& record = context_.keeper->records()[cluster];
  if (auto& latest = (*context_.sites)[cluster];
      record.pair && record.pair->link == pair->link && answer.asked_at >= latest.asked_at) {
    latest = answer;
    if (answer.state) {
      take_answer(record, *answer.state);
    }
  }
  co_return answer.state;
}

// A promotion beside a read-only master takes two seconds; see standby_promotion.cpp.
bool SiteWatch::has_recent_answer(const ClusterId& cluster) {
  const auto view = context_.view();
  const auto found = view.sites->find(cluster);
  if (!view.record_of(cluster).pair || found == view.sites->end() || !found->second.state ||
      view.now < found->second.asked_at + 1s) {
    return true;
  }
  schedules_[cluster].is_awaited = true;
  return false;
}

// ---- Pairing

SiteWatch::Pending<void> SiteWatch::pair(ClusterId cluster, std::string link, std::optional<InstanceKey> address) {
  const net::Tasks::Guest guest(context_.tasks);
  const auto other = co_await call({.link = link}, SiteReading::recent);
  const auto own = own_state(cluster);
  if (!other || !own) {
    co_return own ? refusal("this group cannot ask the other site's: {}", other.error().context) : own.error();
  }
  const auto before = context_.view().record_of(cluster).pair;
  const bool is_repeated = before && before->cluster == other->cluster;
  if (!is_repeated && before && before->change) {
    co_return refusal(Refusal::busy, "a change of site to {} is running", before->alias);
  }
  if (!is_repeated && own->is_standby) {
    const auto site = context_.site_readings(own->master);
    const auto leads_there = co_await site.leads_to(own->source, other->members);
    if (!leads_there || !*leads_there) {
      co_return refusal("the source {} of {} does not lead to {}{}", own->source, own->alias, other->alias,
                        leads_there ? "" : ": " + leads_there.error().context);
    }
  } else if (!is_repeated && other->partner != cluster) {
    co_return refusal("{} is no standby of {}; run set-source --standby first", own->alias, other->alias);
  }
  auto& record = context_.keeper->records()[cluster];
  begin_pair(record, *other, std::move(link));
  record.pair->address = address.value_or(record.pair->address);
  std::ignore = co_await ask(cluster, SiteReading::recent);
  co_return co_await context_.keeper->save(cluster);
}

SiteWatch::Pending<void> SiteWatch::unpair(ClusterId cluster) {
  const net::Tasks::Guest guest(context_.tasks);
  CO_TRY(own_state(cluster));
  auto& record = context_.keeper->records()[cluster];
  if (record.pair && record.pair->change) {
    co_return refusal(Refusal::busy, "a change of site is running; promote either site first");
  }
  record.pair.reset();
  record.unpaired_standby_seen = {};
  context_.sites->erase(cluster);
  co_return co_await context_.keeper->save(cluster);
}

// The server ids of two clusters may be equal, so the source is read.
SiteWatch::Task SiteWatch::pair_locally(ClusterId standby) {
  const auto view = context_.view();
  const auto own = own_state(standby);
  const auto master = own ? context_.keeper->last_probe(own->master) : nullptr;
  const auto* const channel = master ? started_named_channel(*master) : nullptr;
  if (channel == nullptr || !own->is_standby) {
    co_return;
  }
  const auto is_free = [&](const ClusterId& id) { return !context_.view().record_of(id).pair; };
  for (const auto& node : view.topology->nodes()) {
    const auto& id = view.topology->cluster_of(node).id;
    if (node.instance() == nullptr || node.instance()->server_id != channel->source_server_id || id == standby ||
        !is_free(id) || !is_free(standby)) {
      continue;
    }
    const auto other = own_state(id);
    if (!other || other->is_standby || view.topology->cluster_of(node).is_guest) {
      continue;
    }
    const auto site = context_.site_readings(own->master);
    const auto leads_there = co_await site.leads_to(own->source, other->members);
    if (leads_there && *leads_there && is_free(id) && is_free(standby)) {
      begin_pair(context_.keeper->records()[standby], *other, "");
      begin_pair(context_.keeper->records()[id], *own, "");
      std::ignore = co_await ask(standby, SiteReading::recent);
      std::ignore = co_await ask(id, SiteReading::recent);
      std::ignore = co_await context_.keeper->save();
    }
  }
}

// ---- Routine work

void SiteWatch::tick(const FleetView& view) {
  if (context_.policy.observes_only) {
    return;
  }
  std::erase_if(announcements_, [&](const auto& each) { return !view.record_of(each.first).is_standby(); });
  for (const auto& cluster : view.topology->clusters()) {
    const auto& record = view.record_of(cluster.id);
    if (!record.names_writer() ||
        (!record.pair && !record.is_standby() && members_with_readers(cluster, *view.topology).empty())) {
      continue;
    }
    close_if_replaced(cluster, view);
    if (auto& schedule = schedules_[cluster.id];
        !schedule.is_busy && (view.now >= schedule.due || schedule.is_awaited)) {
      schedule.is_busy = true;
      schedule.due = view.now + (record.pair ? 900ms : context_.policy.analysis.view.poll_interval - 100ms);
      context_.tasks.spawn("watching the other site", visit(shared_from_this(), cluster.id));
    }
  }
}

SiteWatch::Task SiteWatch::visit(std::shared_ptr<SiteWatch> self, ClusterId cluster) {
  const auto end = net::on_release([&] { self->schedules_[cluster].is_busy = false; });
  const auto& record = self->context_.keeper->records()[cluster];
  if (record.pair) {
    const auto other = co_await self->ask(cluster, SiteReading::recent);
    const auto view = self->context_.view();
    if (const auto* const own = find_site(cluster, view); other && own != nullptr) {
      self->announcements_.erase(cluster);
      self->close_if_replaced(*own, view);
    }
    if (std::exchange(self->schedules_[cluster].is_awaited, false)) {
      self->context_.wake();
    }
  } else if (record.is_standby()) {
    co_await self->pair_locally(cluster);
    co_await self->announce(cluster);
  } else {
    co_await self->find_announcement(cluster);
  }
}

// As a standby the cluster is fenced, is never made writable again, and gets its channel once its data is compared.
void SiteWatch::close_if_replaced(const Cluster& cluster, const FleetView& view) {
  auto& record = context_.keeper->records()[cluster.id];
  const auto found = view.sites->find(cluster.id);
  if (!record.pair || record.is_standby() || record.is_unconfirmed() || found == view.sites->end() ||
      context_.activities.must_wait(Work::record_update, cluster.id)) {
    return;
  }
  const auto& other = found->second.state;
  if (!other || !other->takes_writes || !record.pair->is_replaced_by(*other)) {
    return;
  }
  context_.log.warning({.cluster = cluster.alias}, "cluster {} has been replaced by {}, and becomes its standby",
                       cluster.alias, other->alias);
  OutsideSource source{.server = record.pair->address.is_valid() ? record.pair->address : other->master,
                       .channel = std::string(outside_channel_name),
                       .is_standby = true,
                       .is_closing = true,
                       .is_replaced = true};
  record = with_source(std::move(record), std::move(source), Durability::undeclared);
  context_.wake();
}

// A new session follows the source's address to its present server.
SiteWatch::Task SiteWatch::announce(ClusterId standby) {
  announcements_.erase(standby);
  const auto record = context_.view().record_of(standby);
  if (record.pair || !record.is_standby()) {
    co_return;
  }
  const auto site = context_.site_readings(record.last_writer());
  if (auto session = co_await site.announce_standby(record.source->server); session && !context_.is_stopped) {
    announcements_[standby] = std::move(*session);
  }
}

SiteWatch::Task SiteWatch::find_announcement(ClusterId cluster) {
  const auto view = context_.view();
  const auto today = std::chrono::floor<std::chrono::days>(view.now);
  const auto* const found = find_site(cluster, view);
  if (found == nullptr || view.record_of(cluster).unpaired_standby_seen == today) {
    co_return;
  }
  const auto site = context_.site_readings(view.record_of(cluster).last_writer());
  for (const auto& member : members_with_readers(*found, *view.topology)) {
    if (const auto is_announced = co_await site.has_announced_standby(member); is_announced && *is_announced) {
      context_.keeper->records()[cluster].unpaired_standby_seen = today;
      std::ignore = co_await context_.keeper->save(cluster);
    }
  }
}

}  // namespace topology::supervisor
