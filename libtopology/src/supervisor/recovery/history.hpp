// What a recovery or takeover gives to its journal, its hooks and the record of its cluster.
#pragma once

#include "supervisor/recovery/recovery_hooks.hpp"
#include "supervisor/recovery/recovery_run.hpp"
#include "supervisor/recovery/stored_journal.hpp"

namespace topology::supervisor {

[[nodiscard]] Detection detection_of(const Finding& finding, Context& context);
[[nodiscard]] JournalOptions journal_options(const Finding& finding, const RecoveryRun& run, Context& context);

[[nodiscard]] HookValues hook_values(const Finding& finding, const RecoveryOrder& order, const std::string& uid,
                                     const std::string& hostname);
// All arguments but the finding outlive the result.
[[nodiscard]] HookOptions hook_options(const Finding& finding, const RecoveryRun& run, Context& context,
                                       StoredJournal& journal);

// Calls RecoveryRun::on_old_master for the recovery of a master.
void report_old_master(const RecoveryRun& run, const StoredJournal& journal, const recovery::RecoveryReport& report);

// Records the successor, and the lost and deposed members. The caller stores the commands with the end of the recovery.
[[nodiscard]] std::vector<Command> record_outcome(Context& context, const Finding& finding, const RecoveryOrder& order,
                                                  const recovery::RecoveryReport& report,
                                                  const std::vector<DeposedMaster>& deposed);

}  // namespace topology::supervisor
