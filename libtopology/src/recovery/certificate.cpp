// Draws the conclusion from the master's last pings, its replicas, and what the successor has.
#include "topology/recovery/certificate.hpp"

#include <algorithm>
#include <array>
#include <cctype>
#include <utility>

#include "core/error_numbers.hpp"
#include "core/message_text.hpp"
#include "following.hpp"
#include "recovery/doubt.hpp"
#include "semi_sync_proof.hpp"
#include "topology/detail/ascii.hpp"
#include "topology/instance.hpp"
#include "transactions.hpp"

namespace topology::recovery {
namespace {

// What the master had committed when it was pinged; MariaDB's also has what still waited for an acknowledgement.
// Nothing when transactions have no GTIDs, since a set then does not tell what is there.
std::optional<TransactionSet> set_of(const MasterLastSeen& ping, const LostMaster& lost) {
  if (lost.instance == nullptr) {
    return std::nullopt;
  }
  const bool is_mariadb = lost.instance->version.is_mariadb();
  if (!is_mariadb && !lost.instance->supports_mysql_gtid()) {
    return std::nullopt;
  }
  auto set = TransactionSet::parse(lost.instance->version.flavour, is_mariadb ? ping.gtid_binlog_state : ping.gtid);
  // Without a binary log the set is empty, whatever is there; with one, nothing has been written yet.
  const bool is_told = set && (!set->empty() || lost.instance->log_bin);
  return is_told ? std::optional(std::move(*set)) : std::nullopt;
}

// Without what a replica wrote itself, or received from another source: the master has told nobody of that.
TransactionSet of_master(const TransactionSet& set, const LostMaster& lost) {
  const auto* const master = lost.instance.get();
  if (set.empty() || master == nullptr || master->server_uuid.empty() || master->server_id == 0) {
    return set;
  }
  if (const auto* const gtids = set.mysql()) {
    const std::array uuids{lower_case(master->server_uuid), lower_case(master->group.name)};
    return TransactionSet(gtids->subtracted(gtids->without_uuids(uuids)));
  }
  // A position names only the last transaction of a domain, so all of a domain counts in which the master wrote.
  const auto id = master->server_id;
  std::vector<std::uint32_t> domains;
  for (const auto& gtid : gtids_of(mariadb_position(lost.last_seen))) {
    if (gtid.server_id == id) {
      domains.push_back(gtid.domain);
    }
  }
  MariadbGtidPosition part;
  for (const auto& gtid : gtids_of(mariadb_position(set))) {
    if (gtid.server_id == id || std::count(domains.begin(), domains.end(), gtid.domain) > 0) {
      part.add(gtid);
    }
  }
  return TransactionSet(std::move(part));
}

// Unlike of_master(), only GTIDs that name the master itself.
TransactionSet written_by(const TransactionSet& set, const LostMaster& lost) {
  if (lost.instance == nullptr || set.empty()) {
    return {};
  }
  if (set.mysql() != nullptr) {
    return of_master(set, lost);
  }
  MariadbGtidPosition part;
  for (const auto& gtid : gtids_of(mariadb_position(set))) {
    if (gtid.server_id == lost.instance->server_id) {
      part.add(gtid);
    }
  }
  return TransactionSet(std::move(part));
}

bool was_rejected_by(const ServerState& replica, const LostMaster& lost) {
  return std::ranges::any_of(replica.channels, [&](const ReplicationChannel& channel) {
    const bool is_from_master = replica.channels.size() == 1 || channel.source == lost.key;
    return is_from_master && is_position_refusal(channel.last_io_errno);
  });
}

Certificate downgraded(Certificate certificate, std::string reason) {
  certificate.verdict = certificate.survived_before ? CertificateVerdict::bounded : CertificateVerdict::unknown;
  certificate.reason = std::move(reason);
  certificate.provisional_until.reset();
  certificate.down_since.reset();
  return certificate;
}

// The provisional_until of a verdict that only a reading of the old master can confirm. It has always expired.
constexpr SystemTime until_it_is_read{};

std::string describe_unseen_failure(const Certificate& certificate) {
  return "the failure of " + certificate.master.to_string() +
         " was not observed, so it may have restarted and taken writes without semi-sync";
}

DurabilityRule rule_of(const MasterLastSeen& ping) {
  return {.semi_sync = ping.semi_sync.master_enabled && ping.semi_sync.master_status,
          .wait_point = ping.semi_sync.wait_point,
          .wait_for_replica_count = ping.semi_sync.master_wait_for_replica_count,
          .timeout = ping.semi_sync.master_timeout,
          .waits_without_replicas = ping.waits_without_replicas};
}

std::vector<CertifiedReplica> records_of(const CertificateEvidence& evidence) {
  std::vector<CertifiedReplica> records;
  for (const auto& replica : evidence.before) {
    const auto& key = replica.instance->key;
    const auto* const after = find_readable(evidence.after, key);
    records.push_back(
        {.key = key,
         .is_frozen = after != nullptr && std::count(evidence.frozen.begin(), evidence.frozen.end(), key) > 0,
         .acknowledged = acknowledged(replica, evidence.lost),
         .received = after == nullptr ? TransactionSet() : after->state.received});
  }
  return records;
}

class Examination {
 public:
  Examination(const CertificateEvidence& evidence, Certificate& certificate)
      : evidence_(evidence), pings_(evidence.lost.pings.answered), certificate_(certificate) {}

  void run() {
    find_missing();
    if (auto reason = why_gtids_are_ambiguous(); !reason.empty()) {
      certificate_.reason = std::move(reason);
      return;
    }
    const auto& ended = evidence_.ended;
    if (ended && !ended->transactions.empty() && evidence_.successor_set.contains(ended->transactions)) {
      certificate_.verdict = CertificateVerdict::lossless;
      certificate_.survived_before = ended->at;
      certificate_.reason = certificate_.master.to_string() + " took no more writes, and " +
                            certificate_.successor.to_string() + " has all that it had";
      return;
    }
    examine_pings();
    if (certificate_.verdict != CertificateVerdict::lossless) {
      examine_record();
    }
    if (certificate_.verdict == CertificateVerdict::lossless && !is_failure_observed()) {
      certificate_.survived_before.reset();
      certificate_.provisional_until = until_it_is_read;
    }
  }

 private:
  // A master that was found read-only has shown what it had written until then.
  [[nodiscard]] bool is_failure_observed() const {
    return !pings_.empty() && !evidence_.lost.pings.has_missed_failure &&
           (certificate_.missing.empty() || !std::ranges::all_of(pings_, &MasterLastSeen::read_only));
  }

  void examine_pings() {
    const auto survivor = find_survivor();
    if (!survivor) {
      certificate_.reason = why_unknown();
      return;
    }
    certificate_.survived_before = pings_[*survivor].at;
    const bool has_last = *survivor + 1 == pings_.size();
    const auto proof = prove_semi_sync(evidence_);
    if (!has_last || !behind_.empty() || !proof.gap.empty()) {
      certificate_.verdict = CertificateVerdict::bounded;
      certificate_.reason = !behind_.empty() ? behind_ : !proof.gap.empty() ? proof.gap : why_behind_master();
      return;
    }
    // What the master had acknowledged up to its last ping is in the set that was read then, and all later ones needed
    // a replica that is frozen now.
    conclude_lossless(proof.holds_until);
  }

  void examine_record() {
    if (!behind_.empty() || !is_proven_by_record(evidence_)) {
      return;
    }
    // Only MariaDB's pings show commits that still wait; what MySQL shows has been acknowledged.
    const auto& master = *evidence_.lost.instance;
    if (!master.version.is_mariadb() && !certificate_.missing.empty()) {
      return;
    }
    certificate_.rule = {.semi_sync = true,
                         .wait_point = master.semi_sync.wait_point,
                         .wait_for_replica_count = evidence_.lost.holders.wait_count,
                         .timeout = master.semi_sync.master_timeout,
                         .waits_without_replicas = true};
    certificate_.survived_before = certificate_.survived_before.value_or(evidence_.judged_at);
    conclude_lossless(evidence_.judged_at + endless_semi_sync_timeout / 2);  // the oldest wait began earlier
  }

  void conclude_lossless(SystemTime provisional_until) {
    certificate_.verdict = CertificateVerdict::lossless;
    certificate_.provisional_until = provisional_until;
    certificate_.reason = "a replica had to receive every transaction before a client was told of it, and " +
                          certificate_.successor.to_string() + " has all that was received";
  }

  // A master that loses the end of its binary log assigns the same GTIDs again, so that equal sets prove nothing.
  [[nodiscard]] std::string why_gtids_are_ambiguous() const {
    const auto master = certificate_.master.to_string();
    auto lost = evidence_.lost.pings.lost_commits;
    if (lost.empty() && evidence_.ended && !evidence_.ended->transactions.empty()) {
      lost = written_by(evidence_.successor_set, evidence_.lost).subtracted(evidence_.ended->transactions);
    }
    if (!lost.empty()) {
      return master + " lost committed transactions (" + brief(lost) + ") and may have reused their GTIDs";
    }
    const auto* const successor = find_readable(evidence_.before, evidence_.successor);
    if (successor != nullptr && was_rejected_by(successor->state, evidence_.lost)) {
      return master + " could not continue its binary log from the position of " + certificate_.successor.to_string() +
             " (error 1236), so their GTIDs may not mean the same transactions";
    }
    if (successor == nullptr) {
      return "";
    }
    auto doubt = doubt_about_successor(*successor, evidence_.lost, evidence_.before);
    // A transaction that a filter has emptied keeps its GTID.
    doubt = doubt.empty() ? doubt_about_filters(*successor, evidence_.lost) : doubt;
    return doubt.empty() ? "" : certificate_.successor.to_string() + " " + doubt;
  }

  // What is committed stays in every later set, so the newest one that survived answers for all before it.
  [[nodiscard]] std::optional<std::size_t> find_survivor() const {
    for (auto at = pings_.size(); at > 0; --at) {
      const auto set = set_of(pings_[at - 1], evidence_.lost);
      if (set && evidence_.successor_set.contains(*set)) {
        return at - 1;
      }
    }
    return std::nullopt;
  }

  void find_missing() {
    auto& missing = certificate_.missing;
    if (const auto last = pings_.empty() ? std::nullopt : set_of(pings_.back(), evidence_.lost)) {
      missing = last->subtracted(evidence_.successor_set);
    }
    TransactionSet given_up;
    std::vector<std::string> holders;
    for (const auto& replica : certificate_.replicas) {
      const auto more = of_master(replica.received.subtracted(evidence_.successor_set), evidence_.lost);
      if (!more.empty()) {
        given_up = given_up.united(more);
        holders.push_back(replica.key.to_string());
      }
    }
    if (!given_up.empty()) {
      missing = missing.united(given_up);
      behind_ = format("{} lacks {} that {} had received and that the failover gave up", certificate_.successor,
                       describe_missing(given_up, evidence_.successor_set), join(holders, " and "));
    }
  }

  [[nodiscard]] std::string why_behind_master() const {
    const auto last = set_of(pings_.back(), evidence_.lost);
    return certificate_.successor.to_string() + " lacks " +
           (last ? describe_missing(*last, evidence_.successor_set) : "transactions") + " that " +
           certificate_.master.to_string() + " had when it last answered";
  }

  [[nodiscard]] std::string why_unknown() const {
    const auto master = certificate_.master.to_string();
    if (pings_.empty() || evidence_.lost.instance == nullptr) {
      return "nothing is known of the last seconds of " + master;
    }
    if (!set_of(pings_.back(), evidence_.lost)) {
      return "the transactions of " + master + " have no GTIDs by which they could be compared";
    }
    return why_behind_master() + ", and did not reach what it had at any ping before that";
  }

  const CertificateEvidence& evidence_;
  const std::vector<MasterLastSeen>& pings_;
  Certificate& certificate_;
  std::string behind_;  // that a replica has more than the successor
};

}  // namespace

Certificate certify(const CertificateEvidence& evidence) {
  Certificate certificate;
  certificate.master = evidence.lost.key;
  certificate.successor = evidence.successor;
  certificate.successor_set = evidence.successor_set;
  certificate.replicas = records_of(evidence);
  if (const auto& master = evidence.lost.instance; master && master->started != std::chrono::sys_seconds()) {
    certificate.master_started = master->started;
  }
  certificate.bypass_count = evidence.lost.holders.bypass_count;
  if (!evidence.lost.pings.answered.empty()) {
    certificate.rule = rule_of(evidence.lost.pings.answered.back());
    certificate.bypass_count = evidence.lost.pings.answered.back().semi_sync.bypass_count();
  }
  Examination(evidence, certificate).run();
  return certificate;
}

Certificate confirm_down(Certificate certificate, SystemTime since) {
  if (certificate.provisional_until && since < *certificate.provisional_until && !certificate.down_since) {
    certificate.provisional_until.reset();
    certificate.down_since = since;
  }
  return certificate;
}

Certificate doubt_down(Certificate certificate, SystemTime at) {
  if (certificate.down_since && !certificate.provisional_until) {
    certificate.provisional_until = at;
  }
  return certificate;
}

Certificate settle(Certificate certificate, const EndedMaster& master) {
  if (certificate.verdict != CertificateVerdict::lossless) {
    return certificate;
  }
  const auto until = std::exchange(certificate.provisional_until, std::nullopt);
  const bool was_down = std::exchange(certificate.down_since, std::nullopt).has_value();
  const bool is_first_reading = until || was_down;
  const auto name = certificate.master.to_string();
  const auto own = master.transactions.subtracted(certificate.successor_set);
  if (master.restart == Restart::unobserved && !master.transactions.contains(certificate.successor_set)) {
    return downgraded(std::move(certificate),
                      name + " restarted without some of its transactions, and may have reused their GTIDs");
  }
  if (!is_first_reading && certificate.missing.contains(own)) {
    return certificate;
  }
  if (own.empty()) {
    certificate.reason += "; " + name + " has ended and has nothing more";
    return certificate;
  }
  certificate.missing = certificate.missing.united(own);
  if (until == until_it_is_read) {
    auto reason = describe_unseen_failure(certificate) + "; only it has " + brief(own);
    return downgraded(std::move(certificate), std::move(reason));
  }
  // The process that logged the successor's last transaction has logged these too, and has crashed while they waited.
  const bool has_crashed_waiting = is_first_reading && master.crashed_log_start && certificate.survived_before &&
                                   certificate.rule.timeout >= std::chrono::hours(1) &&
                                   !master.crashed_log_start->contains(certificate.successor_set) &&
                                   std::chrono::ceil<std::chrono::milliseconds>(
                                       master.at - *certificate.survived_before) < certificate.rule.timeout / 2;
  if (master.restart == Restart::unobserved && !has_crashed_waiting) {
    return downgraded(std::move(certificate),
                      name + " restarted and may have acknowledged transactions that only it has: " + brief(own));
  }
  // A server that seemed down and has not restarted was behind a firewall that rejects connections. One that was out
  // of sight after it was down may have run before its latest start.
  const bool ended_in_time = was_down ? master.restart == Restart::read_only && !until : until && master.at < *until;
  if ((!ended_in_time && !has_crashed_waiting) || master.has_left_semi_sync) {
    return downgraded(
        std::move(certificate),
        name + " was not fenced in time and may have acknowledged transactions that only it has: " + brief(own));
  }
  const bool has_bypassed =
      master.bypass_count && certificate.bypass_count && master.bypass_count != certificate.bypass_count;
  if (has_bypassed || master.may_have_shut_down) {
    const auto* const cause =
        has_bypassed ? " completed commits without a replica (semi-sync was turned off, or a waiting commit was killed)"
                     : " is not known to have crashed, and a shutdown releases waiting commits";
    return downgraded(std::move(certificate),
                      name + cause + "; it may have acknowledged transactions that only it has: " + brief(own));
  }
  certificate.reason += "; " + name + " has ended and never acknowledged what only it has: " + brief(own);
  return certificate;
}

Certificate certificate_at(Certificate certificate, SystemTime now) {
  const auto name = certificate.master.to_string();
  if (certificate.provisional_until == until_it_is_read) {
    auto reason = describe_unseen_failure(certificate) + "; the verdict is revised when it answers";
    return downgraded(std::move(certificate), std::move(reason));
  }
  if (certificate.provisional_until && now >= *certificate.provisional_until) {
    const auto* const cause = certificate.down_since
                                  ? " no longer refuses connections and is not fenced, so it may have restarted"
                                  : " was neither fenced nor found to be down before its semi-sync timeout ended";
    return downgraded(std::move(certificate), name + cause + "; it may have acknowledged writes without a replica");
  }
  if (certificate.down_since) {
    certificate.reason += "; " + name + " is down: its host refuses connections";
  }
  return certificate;
}

}  // namespace topology::recovery
