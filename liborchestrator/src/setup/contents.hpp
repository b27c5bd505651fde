// Compares the objects of a restored server with those of its master.
#pragma once

#include "setup/plan.hpp"
#include "topology/transaction_set.hpp"

namespace orchestrator::setup {

// The master's tables, views, routines, triggers, events and accounts that the server lacks, such as "table
// shop.orders". Those that it will get by replicating from `position` are left out, and so are the accounts that
// add-replica creates. Only names are compared.
[[nodiscard]] Result<std::vector<std::string>> find_missing_objects(Cluster& cluster, const InstanceKey& server,
                                                                    const topology::TransactionSet& position,
                                                                    const Accounts& accounts);

}  // namespace orchestrator::setup
