// Tells from the records which channels cross the boundary of a cluster, and stores the declarations of sources.
#include "core/outside_channels.hpp"
#include "net/try.hpp"
#include "policy/guests.hpp"
#include "policy/members.hpp"
#include "policy/outside_sources.hpp"
#include "supervisor/state/record_keeper.hpp"

namespace topology::supervisor {

// A new channel is outside if a protected cluster's master gets it while it takes writes, from a server that is no
// member. An operator who moves a master below another server makes it read-only first.
std::optional<bool> RecordKeeper::is_outside(const Instance& server, const InstanceKey& source) const {
  if (has_only_named_channel(server)) {
    return true;
  }
  if (!is_loaded_) {
    return std::nullopt;
  }
  if (is_guest(server)) {
    return true;
  }
  const auto is_source = [&](const InstanceKey& name) { return context_.discovery.resolved(name) == source; };
  if (const auto found = declaring_.find(server.key); found != declaring_.end() && is_source(found->second)) {
    return true;
  }
  for (const auto* const each : records_listing(server.key)) {
    const auto& record = each->second;
    if (record.source && is_source(record.source->server)) {
      return true;
    }
    if (record.lists(source)) {
      continue;
    }
    if (std::ranges::any_of(record.undeclared_sources, is_source, &UndeclaredSource::server)) {
      return true;
    }
    if (server.read_only || record.last_writer() != server.key || !source.is_valid()) {
      continue;
    }
    const auto view = context_.view();
    const auto* const node = view.find(server.key);
    const auto* const other = view.find(source);
    if (node != nullptr && (other == nullptr || other->cluster != node->cluster) &&
        context_.policy.analysis.recovers_master(view.topology->cluster_of(*node))) {
      return true;
    }
  }
  return false;
}

// A server that the write term counts on stays a member.
bool RecordKeeper::is_guest(const Instance& server) const {
  using Path = Discovery::SourcePath;
  const auto annotations = context_.store.annotations();
  const auto is_in_term = [&](const auto* each) {
    return each->second.last_writer() == server.key || each->second.term().find(server.key) != nullptr;
  };
  const auto path = context_.discovery.source_path(server.key);
  const auto choice = guest_tag(*annotations, server.key);
  if (server.channels.size() != 1 || !choice.value_or(path != Path::direct) ||
      std::ranges::any_of(records_listing(server.key), is_in_term)) {
    return false;
  }
  // The published address of a guest may lead nowhere for a while.
  const auto before = last_probe(server.key);
  const auto lists_it = [&](const auto& each) { return each.second.has_guest(server.key); };
  return choice || (context_.policy.chooses_stream_replica && path == Path::indirect) ||
         (before && !before->outside_channels.empty() && std::ranges::any_of(records_, lists_it));
}

// An undeclared channel of any other member is an ordinary channel, which the safety rules see.
std::vector<InstanceKey> RecordKeeper::outside_sources_of(const InstanceKey& server) const {
  std::vector<InstanceKey> sources;
  if (const auto seen = last_probe(server); seen && !seen->is_replica()) {
    std::ranges::transform(seen->outside_channels, std::back_inserter(sources), &ReplicationChannel::source);
  }
  for (const auto* const each : records_listing(server)) {
    const auto& record = each->second;
    if (record.source) {
      sources.push_back(record.source->server);
    }
    for (const auto& other : record.undeclared_sources) {
      if (!other.master.is_valid() || record.last_writer() == server) {
        sources.push_back(other.server);
      }
    }
  }
  return sources;
}

std::optional<OutsideSource> RecordKeeper::outside_source(const InstanceKey& member) const {
  const auto* const found = record_of(member);
  return found == nullptr ? std::nullopt : found->second.source;
}

std::optional<SitePair> RecordKeeper::site_pair(const InstanceKey& member) const {
  const auto* const found = record_of(member);
  return found == nullptr ? std::nullopt : found->second.pair;
}

boost::asio::awaitable<Result<SiteState>> RecordKeeper::ask_other_site(InstanceKey member) {
  const auto* const found = record_of(member);
  return ask_site(found == nullptr ? ClusterId() : found->first);
}

// If the topology still shows the source as the top of the cluster, a probe first splits the two.
RecordKeeper::Done RecordKeeper::declare(InstanceKey master, std::optional<OutsideSource> source) {
  const auto end = net::on_release([&] { declaring_.erase(master); });
  if (const auto seen = last_probe(master); source && seen && seen->is_replica()) {
    declaring_[master] = source->server;
    CO_TRY(co_await context_.discovery.refresh(master));
  }
  if (const auto before = outside_source(master);
      !source && before && before->is_standby && context_.before_promotion) {
    CO_TRY(co_await context_.before_promotion());
  }
  const auto view = context_.view();
  const auto* const node = view.find(master);
  if (node == nullptr) {
    co_return make_error(Errc::busy, format("{} has been forgotten", master));
  }
  const auto& cluster = view.topology->cluster_of(*node);
  for (const auto index : cluster.members) {
    const auto& member = view.topology->node(index).key();
    for (const auto* const other : records_listing(member)) {
      if (other->first != cluster.id && other->second.last_writer() != member) {
        std::erase(records_[other->first].members, member);
      }
    }
  }
  auto& record = records_[cluster.id];
  follow_members(record.members, cluster, *view.topology);
  if (source) {
    std::erase(record.members, context_.discovery.resolved(source->server));
  }
  if (record.last_writer() != master || record.is_standby()) {
    record.master = master;
    record.successor.reset();
    record.holders = {};
  }
  record = with_source(std::move(record), std::move(source), declared_durability(cluster));
  const auto saved = co_await save(cluster.id);
  context_.wake();
  co_return saved ? saved : make_error(Errc::busy, "the declaration cannot be stored: " + saved.error().message());
}

}  // namespace topology::supervisor
