// The lost master's history on MySQL, told by the UUIDs in GTID sets.
#include <algorithm>
#include <optional>
#include <utility>

#include "core/outside_channels.hpp"
#include "following.hpp"
#include "master_history.hpp"
#include "topology/detail/ascii.hpp"
#include "topology/instance.hpp"
#include "transactions.hpp"

namespace topology::recovery {
namespace {

MysqlGtidSet only_uuid(const MysqlGtidSet& set, const std::string& uuid) {
  return set.subtracted(set.without_uuids(std::span(&uuid, 1)));
}

class MysqlHistory final : public MasterHistory {
 public:
  MysqlHistory(const LostMaster& lost, std::span<const Contender* const> servers)
      : lost_(lost), servers_(servers), known_(mysql_set(lost.last_seen)) {
    for (const auto* server : servers) {
      for (const auto& channel : server->state.channels) {
        if (channel.source.reattached() == lost.key) {
          add_uuid(master_uuids_, channel.source_uuid);
        }
      }
    }
    if (lost.instance != nullptr) {
      if (auto executed = MysqlGtidSet::parse(lost.instance->executed_gtid_set)) {
        known_ = known_.united(*executed);
      }
      add_uuid(master_uuids_, lost.instance->server_uuid);
      add_uuid(master_uuids_, lost.instance->group.name);
      for (const auto& channel : all_channels(*lost.instance)) {
        add_uuid(source_uuids_, channel.source_uuid);
      }
    }
    common_ = find_common();
  }

  [[nodiscard]] TransactionSet seen() const override { return TransactionSet(known_); }

  [[nodiscard]] TransactionSet part_of(const TransactionSet& set, const Contender& server) const override {
    const auto others = beyond(mysql_set(set), server);
    return TransactionSet(mysql_set(set).subtracted(others.errant).subtracted(others.foreign));
  }

  [[nodiscard]] ErrantTransactions errant(const Contender& server) const override {
    const auto [errant, foreign] = beyond(mysql_set(server.state.received), server);
    return {.transactions = TransactionSet(errant), .count = errant.count(), .foreign = TransactionSet(foreign)};
  }

 private:
  struct Beyond {
    MysqlGtidSet errant;
    MysqlGtidSet foreign;  // from another source of the replica
  };

  static void add_uuid(std::vector<std::string>& uuids, const std::string& uuid) {
    auto lower = lower_case(uuid);
    if (!lower.empty() && std::find(uuids.begin(), uuids.end(), lower) == uuids.end()) {
      uuids.push_back(std::move(lower));
    }
  }

  // What is neither known of the master nor may have been written there just before it died.
  [[nodiscard]] Beyond beyond(const MysqlGtidSet& set, const Contender& server) const {
    const auto own = lower_case(server.state.server_uuid);
    auto rest = set.subtracted(known_).without_uuids(pardoned_uuids(server, own));
    if (rest.empty()) {
      return {};
    }
    if (!common_ && known_.empty()) {
      return {};  // nothing tells what the master had
    }
    rest = common_ ? rest.subtracted(*common_) : rest;
    const auto written_here = only_uuid(rest, own);
    if (known_.empty() || master_uuids_.empty()) {
      return {.errant = written_here, .foreign = {}};
    }
    return has_other_source(server.state, lost_, servers_)
               ? Beyond{.errant = written_here, .foreign = rest.subtracted(written_here)}
               : Beyond{.errant = rest, .foreign = {}};
  }

  // A server that was master itself is not pardoned for what it wrote later, unless the lost master replicated from it.
  [[nodiscard]] std::vector<std::string> pardoned_uuids(const Contender& server, const std::string& own) const {
    std::vector<std::string> uuids;
    for (const auto& uuid : lost_.former_master_uuids) {
      add_uuid(uuids, uuid);
    }
    std::erase(uuids, own);
    uuids.insert(uuids.end(), master_uuids_.begin(), master_uuids_.end());
    uuids.insert(uuids.end(), source_uuids_.begin(), source_uuids_.end());
    if (server.instance != nullptr) {
      add_uuid(uuids, server.instance->group.name);
    }
    return uuids;
  }

  // What all have that received anything from the lost master, and hence all that it had when it became master. Nothing
  // when they are not at least two. Who replicates from another one of them proves nothing.
  [[nodiscard]] std::optional<MysqlGtidSet> find_common() const {
    std::optional<MysqlGtidSet> common;
    auto witnesses = 0;
    const auto is_of_master = [&](const auto& part) { return std::ranges::contains(master_uuids_, part.first.uuid); };
    for (const auto* server : direct_replicas(servers_)) {
      const auto& received = mysql_set(server->state.received);
      if (std::ranges::any_of(received.sources(), is_of_master)) {
        common = common ? common->intersected(received) : received;
        ++witnesses;
      }
    }
    return witnesses < 2 ? std::nullopt : common;
  }

  const LostMaster& lost_;
  std::span<const Contender* const> servers_;
  MysqlGtidSet known_;
  std::vector<std::string> master_uuids_;  // of the lost master and its group
  std::optional<MysqlGtidSet> common_;
  std::vector<std::string> source_uuids_;  // of its own sources: a co-master, an outer master
};

}  // namespace

std::unique_ptr<const MasterHistory> make_mysql_history(const LostMaster& lost,
                                                        std::span<const Contender* const> servers) {
  return std::make_unique<MysqlHistory>(lost, servers);
}

}  // namespace topology::recovery
