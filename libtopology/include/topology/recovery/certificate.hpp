// Says what clients may have lost with their master, and on what grounds.
#pragma once

#include <chrono>
#include <cstdint>
#include <optional>
#include <string>
#include <string_view>
#include <vector>

#include "topology/check_status.hpp"
#include "topology/recovery/choice.hpp"

namespace topology::recovery {

enum class CertificateVerdict {
  lossless,  // the successor has every transaction of whose commit a client was told
  bounded,   // it has everything that was committed before a certain moment
  unknown,
};

// "LOSSLESS", "BOUNDED", "UNKNOWN".
[[nodiscard]] std::string_view to_string(CertificateVerdict verdict) noexcept;
[[nodiscard]] std::optional<CertificateVerdict> parse_certificate_verdict(std::string_view text) noexcept;

// How the lost master made commits wait for its replicas, as the last ping found it.
struct DurabilityRule {
  bool semi_sync = false;  // switched on, and not fallen back to asynchronous replication
  std::string wait_point{};
  std::uint32_t wait_for_replica_count = 0;
  std::chrono::milliseconds timeout{0};
  bool waits_without_replicas = false;

  friend bool operator==(const DurabilityRule&, const DurabilityRule&) = default;
};

struct CertifiedReplica {
  InstanceKey key;
  bool is_frozen = false;     // it received nothing more when its set was read
  bool acknowledged = false;  // it was a semi-sync replica of the lost master
  TransactionSet received{};  // empty when it could not be read

  friend bool operator==(const CertifiedReplica&, const CertifiedReplica&) = default;
};

struct Certificate {
  CertificateVerdict verdict = CertificateVerdict::unknown;
  std::string reason{};  // for people; never empty
  // What was committed before is there, also where the verdict is no other than that.
  std::optional<SystemTime> survived_before{};
  // Of lossless: it is not known yet whether the old master has stopped. If it runs, its commits wait for
  // acknowledgements until this time, and may succeed without them afterwards. See certificate_at().
  std::optional<SystemTime> provisional_until{};
  InstanceKey master{};
  InstanceKey successor{};
  TransactionSet successor_set{};  // when it was opened for writes
  // Seen on the master or received from it, and not in that set; with lossless none that was acknowledged.
  TransactionSet missing{};
  DurabilityRule rule{};
  std::vector<CertifiedReplica> replicas{};  // in the order of the evidence
  // Of lossless: the old master has refused connections since this time, and has not been read yet.
  std::optional<SystemTime> down_since{};
  // The part of successor_set that came from a donor. It changes no verdict: a shortened log looks like a whole one.
  TransactionSet rescued{};
  // Identifies the old master's process that was last probed; see Instance::started.
  std::optional<SystemTime> master_started{};
  // The last SemiSync::bypass_count() that was read from that process.
  std::optional<std::uint64_t> bypass_count{};
  // Of lossless: the old master has returned, and its binary log shows a clean shutdown.
  bool was_shut_down = false;

  friend bool operator==(const Certificate&, const Certificate&) = default;
};

// Whether an old master has restarted since its last ping.
enum class Restart {
  none,
  read_only,   // it was seen to be down from EndedMaster::at until it came back read-only
  unobserved,  // it may have accepted writes after the restart, without waiting for replicas
};

// The old master, once it cannot acknowledge anything any more.
struct EndedMaster {
  SystemTime at{};              // since when: it was fenced, or its process ended and it came back read-only
  TransactionSet transactions;  // that it has; on MariaDB its @@gtid_binlog_state
  Restart restart = Restart::none;
  // If its last transaction ends the binary log of a process that has crashed: what was logged before that file.
  std::optional<TransactionSet> crashed_log_start{};
  bool has_left_semi_sync = false;              // it was found taking writes without waiting for replicas
  std::optional<std::uint64_t> bypass_count{};  // before it was fenced; nothing after a restart
  bool may_have_shut_down = false;              // MySQL has restarted, and is not known to have crashed
};

// Every contender must have its instance.
struct CertificateEvidence {
  LostMaster lost;         // with its pings
  SystemTime judged_at{};  // when it counted as dead
  // The replicas, as they were read before any receiver was stopped, and after.
  std::vector<Contender> before;
  std::vector<Contender> after;
  SystemTime after_at{};            // when the latter had been read
  std::vector<InstanceKey> frozen;  // whose receivers had been stopped by then
  InstanceKey successor;
  TransactionSet successor_set;                     // what it had when it was opened for writes
  std::optional<EndedMaster> ended = std::nullopt;  // when it had been closed before the replicas were read
};

// Pure, and rather too strict than wrong: lossless needs a proof, and a reading that is not there is none. A commit
// that bypassed semi-sync after the last ping shows only in settle(), and not after a crash of the old master.
[[nodiscard]] Certificate certify(const CertificateEvidence& evidence);

// The functions below revise a lossless certificate as more becomes known of the old master, and return any other
// unchanged. All are pure.

// The old master's host has refused every connection since the promotion, the first at that time. That proves that the
// process has ended; a timeout or an unreachable host proves nothing.
[[nodiscard]] Certificate confirm_down(Certificate certificate, SystemTime since);
// It no longer refuses connections and is not fenced, so it may be running: undoes confirm_down().
[[nodiscard]] Certificate doubt_down(Certificate certificate, SystemTime at);
// It is read-only and its transactions have been read. Call it again whenever it had to be fenced again.
[[nodiscard]] Certificate settle(Certificate certificate, const EndedMaster& master);

// What may be shown at that time: a provisional certificate is bounded once it has expired, and unknown from the start
// if the failure was not observed. Keep the original for the functions above, since the old master may still prove that
// nothing was lost.
[[nodiscard]] Certificate certificate_at(Certificate certificate, SystemTime now);

}  // namespace topology::recovery
