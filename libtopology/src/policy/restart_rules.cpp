// Compares the record with the settings and the last readings of a member.
#include "policy/restart_rules.hpp"

#include "core/server_start.hpp"

namespace topology::supervisor {

// The persisted value hides the server's own configuration, so what was known before it stays. So does what was known
// before a statement hid it.
MemberStart wanted_start(MemberStart known, const mysql::FailoverSettings& settings) {
  if (!settings.starts_super_read_only || !known.is_guarded) {
    known.is_read_only = settings.read_only_after_restart ? settings.read_only_after_restart : known.is_read_only;
    known.is_guarded = !settings.starts_super_read_only && settings.may_persist_fence;
  }
  return known;
}

bool is_closed_by_guard(const ClusterRecord& record, const Instance* writer) {
  const auto start = record.start_of(record.last_writer());
  return start.is_guarded && start.is_read_only != true && writer != nullptr && writer->read_only &&
         !is_same_start(writer->started, record.started) && writer->started > record.since - start_tolerance;
}

bool may_return_writable(const MemberStart& master, const MasterLastSeen& last_ping, SystemTime now) {
  return master.is_read_only == false && !master.is_guarded && last_ping.precedes_shutdown &&
         now < last_ping.at + shutdown_grace;
}

}  // namespace topology::supervisor
