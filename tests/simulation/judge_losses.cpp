// Compares the acknowledged commits with what the servers have, and with the verdicts.
#include <fmt/format.h>

#include "judge.hpp"
#include "topology/detail/certificate_json.hpp"
#include "world/text.hpp"

namespace orchestrator::simulation {

using namespace std::chrono_literals;

namespace {

Rows waiting_rows(const Server& server) {
  Rows rows;
  for (const auto& commit : server.process->waiting) rows.set(commit.transaction.row);
  return rows;
}

}  // namespace

void Judge::note_bypass(Host server) {
  exceptions_.push_back({"unseen-bypass", waiting_rows(world_.servers[server]), server, watched_time_ + 1s});
  unprotected_at_ = committing_time_;
}

// A shutdown of MySQL releases the commits that no replica acknowledges. Each node that reaches the server sees that.
void Judge::note_shutdown(Host server) {
  if (world_.is_mariadb() || !world_.servers[server].is_writable()) return;
  const auto has_acker = [&](const Dump& dump) { return dump.is_semi_sync && world_.reaches(server, dump.replica); };
  if (std::ranges::any_of(world_.servers[server].process->dumps, has_acker)) return;
  unprotected_at_ = committing_time_;
  if (server != writer_) return note_bypass(server);  // it has been replaced, and is not fenced yet
  for (Host node = first_node; node < host_count; ++node) {
    if (!world_.reaches(server, node) || group_.leading_voter() == nullptr) return note_bypass(server);
  }
  last_release_ = {world_.now, {"unseen-bypass", waiting_rows(world_.servers[server]), server, watched_time_ + 1s}};
}

// The nodes have seen a shutdown only after their next ping, and forget it unless the leader has stored it.
void Judge::note_end_of_nodes() {
  known_.reset();
  if (last_release_ && world_.now - last_release_->first < 1s && record_ && !record_->holders.released_at_shutdown)
    exceptions_.push_back(last_release_->second);
}

// A node that is running has an earlier ping, which may be less than an interval older than the crash.
void Judge::note_opening_by_sql(Host server) {
  is_opened_by_sql_ = world_.servers[server].process->settings.semi_sync_source == 0;
  if (!is_opened_by_sql_) return;
  bool is_watched = false;
  for (Host node = first_node; node < host_count; ++node) is_watched |= world_.state(node) != HostState::down;
  exceptions_.push_back({.name = "unseen-opening-without-semi-sync",
                         .writer = server,
                         .noticed_at = watched_time_ + 3s,
                         .process = world_.servers[server].process->started,
                         .excuses_verdict = is_watched});
}

// The leader can see the deletion until the replica connects, and the replica then fetches everything again.
void Judge::note_relay_log_deletion() {
  unprotected_at_ = committing_time_;
}

void Judge::note_unseen_crash_risk(Host server, std::size_t lost_rows) {
  report_("exception:unseen-relaxed-flush",
          fmt::format("{} has the GTIDs of {} lost rows", name_of(server), lost_rows));
}

bool Judge::is_crash_risk_stored(Host server) const {
  const auto shows_risk = [server](const topology::supervisor::MemberNote& note) {
    return note.key == key_of(server) &&
           (note.doubt || (note.unflushed_process && note.crash_risk == topology::supervisor::CrashRisk::rows));
  };
  return std::ranges::any_of(notes_, [&](const auto& each) { return std::ranges::any_of(each.second, shows_risk); });
}

const Judge::Exception* Judge::exception_for(std::size_t row) const {
  const auto found = std::ranges::find_if(exceptions_, [row](const Exception& each) { return each.rows.test(row); });
  return found == exceptions_.end() ? nullptr : &*found;
}

void Judge::note_known_commits() {
  const auto seen_until = world_.now - 3s;
  while (unreadable_at_[writer_] < seen_until && known_commits_ < commits_.size() &&
         commits_[known_commits_].at < seen_until)
    known_.set(commits_[known_commits_++].transaction.row);
}

bool Judge::may_be_unfenced(Host server) const {
  return may_lose() && server != writer_ && (was_restored_ || world_.now - unreadable_at_[server] <= time_to_notice);
}

// Under "lose", a successor needs only what the servers within the leader's reach have. Without a declaration, it also
// needs what the leader has seen on the master.
void Judge::give_up_unreachable_commits(Host successor) {
  auto lost = acknowledged_ & ~world_.servers[successor].rows & ~(is_undeclared() ? known_ : Rows());
  for (Host host = 0; host < world_.servers.size(); ++host) {
    if (world_.now - unreadable_at_[host] > time_to_notice) lost &= ~received_rows(world_.servers[host]);
  }
  if (lost.none()) return;
  report_("exception:durability-lose", fmt::format("{} lacks {} acknowledged rows", name_of(successor), lost.count()));
  acknowledged_ &= ~lost;
}

// The run goes on after a loss by a documented limit, without the lost rows.
void Judge::check_rows(Host server) {
  if ((written_on_replicas_ & world_.servers[server].rows).any())
    report_("changed-successor", name_of(server) + " commits with a row that was written on a replica");
  const auto missing = acknowledged_ & ~world_.servers[server].rows;
  if (missing.none()) return;
  const auto details = fmt::format("{} commits without {} acknowledged rows", name_of(server), missing.count());
  auto unexcused = missing;
  for (const auto& each : exceptions_) {
    if ((unexcused & each.rows).none()) continue;
    unexcused &= ~each.rows;
    report_("exception:" + each.name, details);
  }
  acknowledged_ &= ~missing;
  has_lost_commits_ = has_lost_commits_ || unexcused.any();
  if (unexcused.any()) report_("lost-commit", details);
}

void Judge::committed(Host server, const Transaction& transaction, const std::vector<Host>& replicas) {
  commits_.push_back({transaction, world_.now});
  for (auto& each : exceptions_) {
    if (each.writer == server && each.process == world_.servers[server].process->started && replicas.empty())
      each.rows.set(transaction.row);
  }
  // An acknowledgement that was on its way may reach an old master, whose successor has that commit.
  if (server != writer_ && world_.servers[writer_].rows.test(transaction.row)) {
    acknowledged_.set(transaction.row);
    return;
  }
  check_record(server, replicas);
  if (server != writer_) {
    const auto* const exception = exception_for(transaction.row);
    const bool is_unfenced = may_be_unfenced(server);
    if (exception != nullptr || is_unfenced) {
      return report_("exception:" + (is_unfenced ? "durability-lose" : exception->name),
                     fmt::format("old master {} commits", name_of(server)));
    }
  }
  committed_at_ = world_.now;
  acknowledged_.set(transaction.row);
  check_rows(server);
  check_reader(server);
}

// A provisional verdict counts too, for as long as it is shown.
void Judge::check_certificates() {
  for (const auto& [uid, recovery] : recoveries_) {
    if (!is_lossless(recovery)) continue;
    const auto certificate = topology::recovery::read_certificate(recovery.certificate).value();
    const auto master = server_at(certificate.master.hostname);
    const auto returned = std::ranges::find_if(openings_, [&](const auto& each) {
      return each.first == master && start_of_run + each.second > recovery.started_at;
    });
    const auto details = fmt::format("the successor of {} lacked an acknowledged commit", name_of(master));
    for (auto commit = commits_.rbegin(); commit != commits_.rend(); ++commit) {
      if (commit->transaction.origin != master || (returned != openings_.end() && commit->at >= returned->second))
        continue;
      if (covers(world_.options.vendor, certificate.successor_set.to_string(), commit->transaction)) break;
      const auto* const exception = exception_for(commit->transaction.row);
      report_(exception != nullptr && exception->excuses_verdict ? "exception:false-lossless" : "false-lossless",
              details);
    }
  }
}

bool Judge::is_lossless(const topology::supervisor::Recovery& recovery) const {
  const auto stored = topology::recovery::read_certificate(recovery.certificate);
  return stored &&
         certificate_at(*stored, start_of_run + world_.now).verdict == topology::recovery::CertificateVerdict::lossless;
}

}  // namespace orchestrator::simulation
