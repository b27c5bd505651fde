// Tells the lost master's own transactions by its UUID or server id.
#include "recovery/donor.hpp"

#include "core/message_text.hpp"
#include "recovery/transactions.hpp"
#include "topology/instance.hpp"

namespace topology::recovery {

Result<TransactionSet> transactions_to_rescue(const LostMaster& lost, const TransactionSet& successor,
                                              const TransactionSet& logged) {
  const auto foreign = [&](const std::string& what) {
    return make_error(Errc::unsupported, format("its binary logs are not those of {}: {}", lost.key, what));
  };
  ServerState master;
  master.version = lost.instance->version;
  master.server_uuid = lost.instance->server_uuid;
  master.server_id = lost.instance->server_id;
  auto extra = logged.subtracted(successor);
  if (logged.mariadb() != nullptr) {  // a domain's last GTID hides those of other servers
    MariadbGtidPosition later;
    for (const auto& gtid : gtids_of(*logged.mariadb())) {
      if (const auto own = mariadb_position(successor).domain(gtid.domain); !own || own->sequence < gtid.sequence) {
        later.add(gtid);
      }
    }
    extra = TransactionSet(std::move(later));
  }
  if (const auto own = originating_on(master, extra); own.to_string() != extra.to_string()) {
    return foreign("it has transactions of other servers among " + brief(extra));
  }
  if (const auto earlier = originating_on(master, successor); !logged.contains(earlier)) {
    return foreign("it lacks " + describe_missing(earlier, logged));
  }
  return extra;
}

}  // namespace topology::recovery
