// Compares the record with the settings and the last readings of a member.
#include "policy/restart_rules.hpp"

#include "core/server_start.hpp"

namespace topology::supervisor {

// The persisted value hides the server's own configuration, so what was known before it stays. So does what was known
// before a statement hid it, unless a new process has been made writable: that one may have started read-only.
MemberStart wanted_start(MemberStart known, const Instance& server, const mysql::FailoverSettings& settings) {
  const bool is_same_process = is_same_start(known.started, server.started);
  known.started = is_same_process ? known.started : server.started;
  if (!settings.starts_super_read_only || !known.is_guarded) {
    if (settings.read_only_after_restart || (!is_same_process && !server.read_only)) {
      known.is_read_only = settings.read_only_after_restart;
    }
    known.is_guarded = !settings.starts_super_read_only && settings.may_persist_fence;
  }
  known.is_guard_verified =
      known.is_guarded && settings.starts_super_read_only && settings.read_only_after_restart == true;
  return known;
}

bool is_closed_by_guard(const ClusterRecord& record, const Instance* writer) {
  const auto start = record.start_of(record.last_writer());
  return start.is_guarded && start.is_read_only != true && writer != nullptr && writer->read_only &&
         !is_same_start(writer->started, record.started) && writer->started > record.since - start_tolerance;
}

bool may_return_writable(const MemberStart& master, const MasterLastSeen& last_ping, SystemTime now) {
  return master.is_read_only == false && !master.is_guard_verified && last_ping.precedes_shutdown &&
         now < last_ping.at + shutdown_grace;
}

}  // namespace topology::supervisor
