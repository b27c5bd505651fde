// Derives the same facts for all callers. safety::may_take_writes() selects those that apply.
#include "cluster/write_facts.hpp"

#include <algorithm>

#include "cluster/unseen_successor.hpp"
#include "core/message_text.hpp"
#include "core/overloaded.hpp"

namespace topology::cluster {
namespace {

using Finding = WriteFacts::Finding;

void add_upstream_writers(const Readings& readings, std::vector<SecondWriter>& second_writers) {
  using enum SecondWriter::Kind;
  auto chain = readings.sources;
  chain.insert(chain.begin(), readings.server);
  for (const auto& key : chain) {
    const auto each = readings.of(key);
    const bool is_upstream = key != readings.server;
    if (each.replaced_by && each.replaced_by != readings.server) {
      const auto newer = readings.of(*each.replaced_by);
      const auto if_writable = newer.is_current ? successor : unreachable_successor;
      second_writers.push_back(
          {*each.replaced_by, newer.state && newer.state->read_only ? read_only_successor : if_writable, is_upstream});
    }
    if (is_upstream && each.state && !each.state->read_only && readings.topology.find(key)) {
      second_writers.push_back({key, source, true});
    }
  }
}

void add_former_replicas(const Readings& readings, std::vector<SecondWriter>& second_writers) {
  using enum SecondWriter::Kind;
  for (const auto& key : readings.replicas) {
    if (const auto each = readings.of(key); each.is_current && recovery::acts_as_master(*each.state)) {
      second_writers.push_back({key, each.state->channels.empty() ? reset_replica : stopped_replica});
    }
  }
  const auto promoted = recovery::promoted_elsewhere(readings.topology, readings.server);
  const auto own = readings.of(readings.server).state;
  for (const auto& key : promoted.empty() && own ? recovery::namesakes_of(readings.topology, *own) : promoted) {
    second_writers.push_back({key, promoted.empty() ? namesake : promoted_replica});
  }
}

Finding find_lost_history(const Readings& readings, const OwnPast& past) {
  const auto own = readings.of(readings.server);
  if (!own.is_current || !own.state->read_only) {
    return own.is_current ? Finding("") : std::nullopt;
  }
  // A replica that was read later may have what an outside channel has applied meanwhile.
  const bool stands_still =
      std::ranges::none_of(own.state->outside_channels, is_started, &ReplicationChannel::sql_thread);
  std::vector<Reading> replicas;
  std::ranges::transform(readings.replicas, std::back_inserter(replicas), readings.of);
  std::vector<const ServerState*> current;
  for (const auto& replica : replicas) {
    if (replica.is_current && stands_still) {
      current.push_back(&*replica.state);
    }
  }
  const auto lost = recovery::describe_lost_history(*own.state, current, past.seen);
  return lost.empty() ? past.restart : lost;
}

Finding compare_heirs(const Readings& readings, const NewerMaster& master) {
  const auto read = readings.of(master.key);
  const recovery::Successor newer{master.key, read.is_current ? &*read.state : nullptr};
  std::string found;
  for (const auto& key : master.heirs) {
    const auto heir = readings.of(key);
    auto lacked = heir.state ? describe_abandoned_commits(*heir.state, newer, readings.topology) : "";
    if (!lacked.empty()) {
      found = std::move(lacked);  // it may have returned since its last probe
    } else if (heir.is_current) {
      return "";
    }
  }
  return found;
}

Finding compare_survivors(const IdleMaster& idle) {
  const auto& server = idle.survivors.replicas.back();
  auto missed = recovery::describe_missed_commits(server, idle.master, idle.survivors);
  if (!missed.empty() || !idle.stays_replica) {
    return missed;
  }
  return format("{} is still a replica, so the next master would lack its commits; use {}", server.state.key,
                idle.survivors.master != nullptr ? "switchover" : "recover");
}

}  // namespace

WriteFacts assess_writes(const Readings& readings, const std::variant<UnreachableServer, OwnPast>& past,
                         const LastWriter& last) {
  WriteFacts facts;
  facts.server_ = readings.server;
  add_upstream_writers(readings, facts.second_writers_);
  add_former_replicas(readings, facts.second_writers_);
  const auto& topology = readings.topology;
  if (const auto index = topology.find(readings.server)) {
    const auto& own = topology.cluster_of(topology.node(*index));
    facts.contested_alias_ = own.claimed_alias;
    if (const auto writer = topology.writable_master(own); writer && writer != index) {
      facts.second_writers_.push_back({topology.node(*writer).key(), SecondWriter::Kind::co_master});
    }
  }
  if (const auto* const idle = std::get_if<IdleMaster>(&last)) {
    for (const auto& replica : idle->survivors.replicas) {
      if (replica.trouble.empty() && recovery::acts_as_master(replica.state)) {
        facts.second_writers_.push_back({replica.state.key, SecondWriter::Kind::sibling});
      }
    }
  }
  if (const auto* const read = std::get_if<OwnPast>(&past)) {
    facts.lost_history_ = find_lost_history(readings, *read);
    facts.unseen_successor_ =
        find_unseen_successor(readings, read->holders).value_or(UnseenSuccessor{{}, read->doubt}).problem;
  }
  facts.abandoned_commits_ =
      std::visit(Overloaded{[](UnreachableServer) { return Finding(); }, [](NoOtherMaster) { return Finding(""); },
                            [&](const NewerMaster& master) { return compare_heirs(readings, master); },
                            [](const IdleMaster& master) { return compare_survivors(master); },
                            [](const LeftMaster& master) { return Finding(master.problem); }},
                 last);
  return facts;
}

}  // namespace topology::cluster
