// Reads the history backwards: the latest recovery that names a server decides.
#include "policy/deposed_master.hpp"

#include <algorithm>
#include <chrono>
#include <map>
#include <set>
#include <utility>

#include "engine/forgotten_channel.hpp"
#include "policy/recovery_history.hpp"

namespace topology::supervisor {

namespace {

constexpr std::string_view may_be_writable_phase = "may-be-writable";

recovery::JournaledReplica journaled(const recovery::InterruptedRecovery& journal, const InstanceKey& key) {
  const auto found = std::ranges::find(journal.replicas, key, &recovery::JournaledReplica::key);
  return found == journal.replicas.end() ? recovery::JournaledReplica() : *found;
}

std::vector<InstanceKey> writable_candidates(const std::vector<RecoveryStep>& steps) {
  std::vector<InstanceKey> candidates;
  for (const auto& step : steps) {
    if (step.phase != may_be_writable_phase) {
      continue;
    }
    if (auto key = parse_instance_key(step.record)) {
      candidates.push_back(std::move(*key));
    }
  }
  return candidates;
}

}  // namespace

KnownIdentities DeposedMaster::identities() const {
  KnownIdentities known;
  if (identity) {
    known.emplace(key, *identity);
  }
  if (successor_identity) {
    known.emplace(successor, *successor_identity);
  }
  return known;
}

bool DeposedMaster::has_same_successor(const Topology& topology) const {
  const auto index = topology.find(successor);
  const auto* instance = index ? topology.node(*index).instance() : nullptr;
  return instance == nullptr || !successor_identity || is_same_server(*successor_identity, identity_of(*instance));
}

void DeposedMaster::follow(const DeposedMaster& latest) {
  successor = latest.successor;
  followers = latest.followers;
  successor_identity = latest.successor_identity;
  successor_tls = latest.successor_tls;
  successor_options = latest.successor_options;
  handover = latest.recovery_uid == recovery_uid ? handover : std::nullopt;

  is_replaced = latest.is_replaced;
}

namespace {

std::optional<operations::Handover> read_handover(const Recovery& recovery,
                                                  std::span<const recovery::JournalEntry> entries) {
  std::string applied;
  for (const auto& entry : entries) {
    for (const auto& [name, value] : entry.facts) {
      applied = name == "applied" && entry.instance == recovery.successor ? value : applied;
    }
  }
  const auto end = parse_binlog_coordinates(applied);
  const auto start = parse_binlog_coordinates(recovery.successor_coordinates);
  return end && start ? std::optional(operations::Handover{*end, *start}) : std::nullopt;
}

}  // namespace

std::vector<DeposedMaster> replaced_by(const Recovery& recovery, const std::vector<InstanceKey>& may_be_writable,
                                       std::span<const recovery::JournalEntry> entries, const RecoveryOrder& order) {
  const auto journal = read_journal(entries);
  DeposedMaster master{recovery.key, recovery.uid, recovery.cluster_id, recovery.key, recovery.participants};
  master.identity = master.successor_identity = journal.master_identity;
  master.is_replaced = recovery.successful;
  const std::pair<std::string, std::string> no_source{"has_source", "0"};
  master.had_source =
      std::ranges::none_of(entries, [&](const auto& each) { return std::ranges::count(each.facts, no_source) > 0; });
  std::vector<DeposedMaster> servers;
  if (recovery.successful) {
    auto successor = journaled(journal, recovery.successor);
    master.successor = recovery.successor;
    master.successor_identity = std::move(successor.identity);
    master.successor_tls = std::move(successor.tls);
    master.successor_options = read_forgotten_channel(entries);

    master.second_writer_since = recovery.ended_at;
    servers.push_back(master);
    servers.back().is_demoted = order.is_takeover();
    servers.back().handover = read_handover(recovery, entries);
    servers.back().stays_stopped = order.is_takeover() && !order.command.ends_with("-auto");
  }
  master.was_master = false;
  master.second_writer_since.reset();
  for (const auto& candidate : may_be_writable) {
    if (candidate != master.successor) {
      master.key = candidate;
      master.identity = journaled(journal, candidate).identity;
      servers.push_back(master);
    }
  }
  return servers;
}

std::vector<DeposedMaster> old_masters_of(const std::vector<Recovery>& recoveries, const StepsOf& steps_of,
                                          std::vector<DeposedMaster> noted) {
  std::vector<DeposedMaster> masters;
  std::set<InstanceKey> decided;
  std::map<std::string, DeposedMaster> latest;  // by cluster
  const auto read_steps = [&](const std::string& uid) {
    return steps_of ? steps_of(uid) : std::vector<RecoveryStep>();
  };
  const auto add = [&](DeposedMaster server, const std::vector<RecoveryStep>& steps) {
    if (server.is_replaced) {
      latest.emplace(server.cluster_id, server);
    }
    if (const auto found = latest.find(server.cluster_id); found != latest.end()) {
      server.follow(found->second);
    }
    server.is_settled = is_settled(steps, server);
    if (decided.insert(server.key).second) {
      masters.push_back(std::move(server));
    }
  };
  for (const auto& recovery : recoveries) {
    if (recovery.type == "MasterRecovery") {
      const auto steps = read_steps(recovery.uid);
      for (auto& server : replaced_by(recovery, writable_candidates(steps), journal_of(steps), read_order(steps))) {
        add(std::move(server), steps);
      }
    }
    if (recovery.successful) {
      decided.insert(recovery.successor);
    }
    // A leader of release 0.5 changes only the history, which therefore decides while it lasts.
    std::erase_if(noted, [&](const DeposedMaster& each) { return each.recovery_uid == recovery.uid; });
  }
  for (auto& server : noted) {
    server.second_writer_since = server.was_master ? std::optional(SystemTime()) : std::nullopt;
    add(server, read_steps(server.recovery_uid));
  }
  return masters;
}

RecoveryStep may_be_writable_remark(const Recovery& recovery, const InstanceKey& candidate) {
  return {.recovery_uid = recovery.uid,
          .at = recovery.ended_at,
          .phase = std::string(may_be_writable_phase),
          .message = candidate.to_string() + " was lost during its promotion; it is fenced when it answers",
          .record = candidate.to_string()};
}

RecoveryStep divergence_remark(const DeposedMaster& master, std::string message) {
  return {.recovery_uid = master.recovery_uid, .at = stored_now(), .phase = "diverged", .message = std::move(message)};
}

std::string_view to_string(Settlement settlement) noexcept {
  switch (settlement) {
    case Settlement::rejoined:
      return "rejoined";
    case Settlement::released:
      return "released";
  }
  return "";
}

RecoveryStep settlement_remark(const DeposedMaster& master, Settlement settlement, std::string message) {
  RecoveryStep remark;
  remark.recovery_uid = master.recovery_uid;
  remark.at = stored_now();
  remark.phase = to_string(settlement);
  remark.message = std::move(message);
  remark.record = master.key.to_string();  // a recovery may have left several
  return remark;
}

bool is_settled(const std::vector<RecoveryStep>& steps, const DeposedMaster& master) {
  const auto name = master.key.to_string();
  return std::any_of(steps.begin(), steps.end(), [&](const RecoveryStep& step) {
    return step.epoch == 0 && step.record == name &&
           (step.phase == to_string(Settlement::rejoined) || step.phase == to_string(Settlement::released));
  });
}

operations::Request rejoin_request(const Topology& topology, const DeposedMaster& master) {
  operations::Request request("rejoin", master.key, master.successor);
  request.siblings = master.followers;
  request.tls = master.successor_tls;
  request.channel_options = master.successor_options;
  request.handover = master.handover;

  const auto successor = topology.find(master.successor);
  if (!successor) {
    return request;
  }
  const auto present = topology.writable_master(topology.cluster_of(topology.node(*successor)));
  if (present && topology.node(*present).key() != master.key) {
    request.destination = topology.node(*present).key();
    request.handover = request.destination == master.successor ? request.handover : std::nullopt;
  }
  std::vector<InstanceKey> replicas;
  for (const auto index : topology.node(*topology.find(*request.destination)).replicas) {
    const auto& node = topology.node(index);
    if (node.key() != master.key && node.observation->check.last_check_valid) {
      replicas.push_back(node.key());
    }
  }
  // Right after a recovery the picture does not show yet who follows whom.
  if (!replicas.empty()) {
    request.siblings = std::move(replicas);
  }
  return request;
}

}  // namespace topology::supervisor
