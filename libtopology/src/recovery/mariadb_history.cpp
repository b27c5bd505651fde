// The lost master's history on MariaDB, told by replication domains and server ids.
#include <algorithm>
#include <map>
#include <optional>
#include <string>

#include "core/outside_channels.hpp"
#include "following.hpp"
#include "master_history.hpp"
#include "recovery/doubt.hpp"
#include "topology/instance.hpp"
#include "transactions.hpp"

namespace topology::recovery {
namespace {

struct Domain {
  MariadbGtid newest;       // that anybody has
  bool is_masters = false;  // the lost master had transactions of it
};

class MariadbHistory final : public MasterHistory {
 public:
  MariadbHistory(const LostMaster& lost, std::span<const Contender* const> servers)
      : lost_(lost), servers_(servers), direct_replicas_(direct_replicas(servers)) {
    learn(mariadb_position(lost.last_seen));
    if (lost.instance != nullptr) {
      master_id_ = lost.instance->server_id;
      learn(lost.instance->gtid_binlog_state);
    }
    const auto logged = known_;
    if (lost.instance != nullptr) {
      learn(lost.instance->executed_gtid_set);
    }
    for (const auto* server : servers) {
      for (const auto& channel : server->state.channels) {
        if (master_id_ == 0 && channel.source.reattached() == lost.key) {
          master_id_ = channel.source_server_id;
        }
      }
    }
    find_domains();
    std::erase_if(domains_, [&](const auto& each) { return is_stale(each.second.newest, logged); });
  }

  [[nodiscard]] TransactionSet seen() const override {
    MariadbGtidPosition seen;
    for (const auto& gtid : gtids_of(newest_of(known_))) {
      if (domains_.contains(gtid.domain)) {
        seen.add(gtid);
      }
    }
    return TransactionSet(seen);
  }

  // A domain that the server lacks altogether counts as behind only if the lost master wrote there itself: of one that
  // somebody left long ago nobody misses anything.
  [[nodiscard]] TransactionSet part_of(const TransactionSet& set, const Contender& server) const override {
    MariadbGtidPosition part;
    MariadbGtidPosition not_missed;
    for (const auto& [number, domain] : domains_) {
      auto own = mariadb_position(set).domain(number);
      if (own && own->server_id == server.state.server_id &&
          mariadb_position(errant(server).transactions).domain(number) == own) {
        own = last_replicated(server.state, number);
      }
      if (domain.is_masters && own) {
        part.add(*own);
      } else if (domain.is_masters && domain.newest.server_id != master_id_) {
        not_missed.add(domain.newest);
      }
    }
    return TransactionSet(part.empty() ? part : part.united(not_missed));
  }

  [[nodiscard]] ErrantTransactions errant(const Contender& server) const override {
    ErrantTransactions errant;
    MariadbGtidPosition transactions;
    MariadbGtidPosition foreign;
    bool is_counted = true;
    for (const auto& gtid : gtids_of(server.state.binlog_state)) {
      const auto known = sequence_of(known_, gtid.domain, gtid.server_id);
      const bool is_own = gtid.server_id == server.state.server_id;
      if (known >= gtid.sequence || is_source_of_master(gtid.server_id) ||
          (is_own ? is_pardoned(gtid, server) : !is_from_elsewhere(gtid, server))) {
        continue;
      }
      if (!is_own && has_other_source(server.state, lost_, servers_)) {
        foreign.add(gtid);
        continue;
      }
      transactions.add(gtid);
      const auto before = std::max(known, last_before(gtid, server.state.binlog_state));
      // A later transaction of another server hides the one that came before.
      is_counted = is_counted && before != 0 && server.state.binlog_state.domain(gtid.domain) == gtid;
      errant.count += gtid.sequence - before;
    }
    errant.transactions = TransactionSet(transactions);
    errant.foreign = TransactionSet(foreign);
    errant.count = is_counted ? errant.count : 0;
    return errant;
  }

 private:
  static MariadbGtidPosition newest_of(const MariadbGtidPosition& state) { return state.united({}); }

  // With current_pos, an errant transaction advances a replica's position as if it had come from the master.
  static std::optional<MariadbGtid> last_replicated(const ServerState& server, std::uint32_t domain) {
    MariadbGtidPosition replicated;
    const auto add = [&](const MariadbGtidPosition& position) {
      for (const auto& gtid : gtids_of(position)) {
        if (gtid.server_id != server.server_id) {
          replicated.add(gtid);
        }
      }
    };
    add(server.binlog_state);
    for (const auto& channel : server.channels) {
      if (const auto retrieved = MariadbGtidPosition::parse(channel.retrieved_gtid_set)) {
        add(*retrieved);
      }
    }
    return replicated.domain(domain);
  }

  void learn(const MariadbGtidPosition& position) {
    for (const auto& gtid : gtids_of(position)) {
      known_.add(gtid);
    }
  }

  void learn(const std::string& text) {
    if (const auto position = MariadbGtidPosition::parse(text)) {
      learn(*position);
    }
  }

  // gtid_slave_pos keeps a domain for ever. Once it is in no binary log, no server can send or miss anything of it.
  [[nodiscard]] bool is_stale(const MariadbGtid& newest, const MariadbGtidPosition& logged_by_master) const {
    const bool is_old = sequence_of(known_, newest.domain, newest.server_id) >= newest.sequence;
    const auto has_nothing = [&](const Contender* server) {
      const auto& state = server->state;
      return has_only_position_in(state, newest.domain) ||
             (!state.binlog_state.domain(newest.domain) &&
              (is_old || !mariadb_position(state.received).domain(newest.domain)));
    };
    return !logged_by_master.empty() && !logged_by_master.domain(newest.domain) &&
           std::ranges::all_of(servers_, has_nothing);
  }

  // The master's domains are those that were seen on it, and those in which a replica has something of it. Without any
  // they are those that most replicas have.
  void find_domains() {
    std::map<std::uint32_t, std::ptrdiff_t> owners;
    const auto look_at = [this](const MariadbGtidPosition& position, bool is_masters) {
      for (const auto& gtid : gtids_of(position)) {
        auto& domain = domains_[gtid.domain];
        domain.newest = domain.newest.sequence < gtid.sequence ? gtid : domain.newest;
        domain.is_masters = domain.is_masters || is_masters || (master_id_ != 0 && gtid.server_id == master_id_);
      }
    };
    look_at(known_, true);
    for (const auto* server : servers_) {
      look_at(mariadb_position(server->state.received), false);
      for (const auto& gtid : gtids_of(newest_of(mariadb_position(server->state.received)))) {
        ++owners[gtid.domain];
      }
    }
    if (std::any_of(domains_.begin(), domains_.end(), [](const auto& each) { return each.second.is_masters; })) {
      return;
    }
    std::ptrdiff_t most = 0;
    for (const auto& [number, count] : owners) {
      most = std::max(most, count);
    }
    for (const auto& [number, count] : owners) {
      domains_[number].is_masters = count == most;
    }
  }

  // A transaction that came from an earlier or a second source of the server. A master that was built from a backup
  // does not list old writers either, so it counts only if another replica would be sent it.
  [[nodiscard]] bool is_from_elsewhere(const MariadbGtid& gtid, const Contender& server) const {
    if (known_.empty() || may_come_from_master(gtid)) {
      return false;
    }
    const auto of_master = known_.domain(gtid.domain);
    return std::ranges::any_of(servers_, [&](const Contender* other) {
      const auto own = mariadb_position(other->state.received).domain(gtid.domain);
      const auto reached = own ? own : of_master;
      return other->state.key != server.state.key && (!reached || reached->sequence < gtid.sequence);
    });
  }

  // The master also passes on what its sources and the other nodes of a Galera cluster write.
  [[nodiscard]] bool may_come_from_master(const MariadbGtid& gtid) const {
    const auto* const master = lost_.instance.get();
    if (master == nullptr || master->is_galera_node || gtid.server_id == master_id_) {
      return true;
    }
    return has_channels(*master) && sequence_of(known_, gtid.domain, gtid.server_id) > 0;
  }

  [[nodiscard]] bool is_pardoned(const MariadbGtid& gtid, const Contender& server) const {
    return is_old(gtid, server) || others_have(gtid, server).value_or(known_.empty()) ||
           (lost_.instance != nullptr && sequence_of(mariadb_position(history_of(*lost_.instance, gtid.server_id)),
                                                     gtid.domain, gtid.server_id) >= gtid.sequence);
  }

  // A co-master's last writes may not have reached the lost master.
  [[nodiscard]] bool is_source_of_master(std::uint32_t server_id) const {
    return lost_.instance != nullptr &&
           std::ranges::count(all_channels(*lost_.instance), server_id, &ReplicationChannel::source_server_id) > 0;
  }

  // From the time when the server was master: others wrote later in the same domain. A lost master that was built from
  // a backup does not show it in its binary log. When nothing is known of the lost master, any server may have been
  // one.
  [[nodiscard]] bool is_old(const MariadbGtid& gtid, const Contender& server) const {
    const auto& former = lost_.former_master_uuids;
    const auto& uuid = server.instance == nullptr ? server.state.server_uuid : server.instance->server_uuid;
    const auto newest = server.state.binlog_state.domain(gtid.domain);
    const bool was_master = known_.empty() || std::find(former.begin(), former.end(), uuid) != former.end();
    return was_master && newest && newest->sequence > gtid.sequence;
  }

  // Whether all others have it; nothing when there are none. Who replicates from another one of them proves nothing.
  [[nodiscard]] std::optional<bool> others_have(const MariadbGtid& gtid, const Contender& server) const {
    std::optional<bool> found;
    for (const auto* other : direct_replicas_) {
      if (other->state.key == server.state.key || other->state.binlog_state.empty()) {
        continue;
      }
      if (sequence_of(other->state.binlog_state, gtid.domain, gtid.server_id) < gtid.sequence) {
        return false;
      }
      found = true;
    }
    return found;
  }

  const LostMaster& lost_;
  std::span<const Contender* const> servers_;
  std::vector<const Contender*> direct_replicas_;
  std::uint32_t master_id_ = 0;
  MariadbGtidPosition known_;  // of each server in each domain
  std::map<std::uint32_t, Domain> domains_;
};

}  // namespace

std::unique_ptr<const MasterHistory> make_mariadb_history(const LostMaster& lost,
                                                          std::span<const Contender* const> servers) {
  return std::make_unique<MariadbHistory>(lost, servers);
}

}  // namespace topology::recovery
