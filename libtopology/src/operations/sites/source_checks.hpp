// Whether a cluster can replicate from a source. All functions are pure.
#pragma once

#include "operations/sites/other_site.hpp"
#include "topology/detail/outside_source.hpp"

namespace topology::operations {

// The server heads a cluster of a supervisor.
[[nodiscard]] Result<void> check_is_master(const Operation& operation, const Server& master);
// What can be told without the source.
[[nodiscard]] Result<void> check_own_side(const Operation& operation, const Server& master, const OwnSite& own,
                                          const OutsideSource& wanted);
[[nodiscard]] Result<void> check_other_side(const Operation& operation, const Server& master, const OwnSite& own,
                                            const OutsideSource& wanted, const OtherSite& other);

// Why the master must be rebuilt before it can be a standby of that site; "" if it need not.
[[nodiscard]] std::string find_defect(const Server& master, const OtherSite& other);
// "has …, which … lacks"; "" if the master has no transaction that the other site lacks.
[[nodiscard]] std::string describe_extra(const Server& master, const OtherSite& other);
// Whether the server has a transaction that the master wrote. Only MariaDB needs to know.
[[nodiscard]] bool has_transactions_of(const SiteServer& server, const ServerState& master);

}  // namespace topology::operations
