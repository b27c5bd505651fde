// Takes from the product only what it has stored.
#include "judge.hpp"

#include <fmt/format.h>

#include "topology/recovery/certificate_json.hpp"
#include "world/text.hpp"

namespace simulation {

using namespace std::chrono_literals;

namespace {

Rows received_rows(const Server& server) {
  auto rows = server.rows;
  if (server.channel) {
    for (const auto& entry : server.channel->relay_log) rows.set(entry.transaction.row);
  }
  return rows;
}

}  // namespace

bool Judge::is_readable(Host server) const {
  return group_.leading_voter() != nullptr && world_.reaches(group_.last_leader(), server);
}

bool Judge::has_restarted(Host server) const {
  const auto& process = world_.servers[server].process;
  return !process || process->started > 0s;
}

bool Judge::has_all_commits(Host server) const {
  return (acknowledged_ & ~received_rows(world_.servers[server])).none();
}

std::vector<Host> Judge::possible_replicas() const {
  std::vector<Host> found;
  const auto& master = world_.servers[writer_];
  for (Host host = 0; host < world_.servers.size(); ++host) {
    const auto& server = world_.servers[host];
    if (host != writer_ && !server.has_crashed_unflushed && (received_rows(server) & ~master.rows).none() &&
        std::ranges::equal(server.logged, master.logged, std::less_equal())) {
      found.push_back(host);
    }
  }
  return found;
}

// No server reaches it, and the leader can see that on the writer and on each listed replica.
bool Judge::is_writer_alone() const {
  for (Host host = 0; host < world_.servers.size(); ++host) {
    if (host != writer_ && (world_.reaches(writer_, host) || (!is_readable(host) && is_listed(host)))) return false;
  }
  return is_readable(writer_);
}

bool Judge::note_ackers() {
  note_unread_ackers();
  bool are_readable = true;
  for (Host host = 0; host < world_.servers.size(); ++host) {
    const auto& server = world_.servers[host];
    const bool is_receiving = server.channel && server.channel->source == writer_ && server.channel->receiver;
    // A receiver that the leader sees running acknowledges as soon as its link works again.
    if (world_.servers[writer_].is_writable() && is_receiving && server.channel->receiver->is_semi_sync &&
        (world_.reaches(writer_, host) || is_readable(host))) {
      // The leader cannot see such a replica fail. It tests the session at intervals that double, up to a minute.
      const auto unseen_for = is_readable(host) ? 0s : std::min<Time>(world_.now - readable_at_[host], 1min);
      could_acknowledge_at_[{host, server.process->started}] = committing_time_ + unseen_for;
      // No leader has read this process, so a later one could not be told from it.
      if (readable_at_[host] < server.process->started && !is_readable(host) && is_listed(host))
        could_acknowledge_at_[{host, Time::min()}] = committing_time_;
      are_readable = are_readable && is_readable(host);
    }
  }
  return are_readable;
}

void Judge::advance() {
  const auto& master = world_.servers[writer_];
  if (!group_.pauses.contains(cluster_)) unpaused_at_ = world_.now;
  is_sole_survivor_ = is_sole_survivor_ && is_writer_alone();
  check_old_masters();
  const bool are_ackers_readable = note_ackers();
  for (Host host = 0; host < world_.servers.size(); ++host) {
    if (!is_readable(host)) unreadable_at_[host] = world_.now;
    if (is_readable(host) || !is_readable(writer_)) readable_at_[host] = world_.now;
  }
  for (auto& each : exceptions_) {  // a crash deletes the evidence
    if (!world_.servers[each.writer].process) each.noticed_at = Time::max();
  }
  // A fence releases the waiting commits, and a ping cannot tell whether their clients were still there.
  const auto bypassed = master.process ? master.process->bypassed_commits : 0;
  if (std::exchange(bypassed_commits_, bypassed) < bypassed) unprotected_at_ = committing_time_;
  if (!master.is_writable()) return;
  if (master.process->settings.semi_sync_source == 0) unprotected_at_ = committing_time_;
  if (!is_readable(writer_)) return;
  watched_time_ += World::step;
  // A new leader first has to find out which servers are silent. A hold keeps it from ending their sessions.
  if (are_ackers_readable && group_.pauses.empty() && !downtimed_at_.contains(writer_) &&
      world_.now - group_.elected_at() >= 2s && has_committed_since(world_.now - 1s))
    committing_time_ += World::step;
  std::erase_if(exceptions_,
                [&](const Exception& each) { return each.writer == writer_ && each.noticed_at < watched_time_; });
}

// ---- Safety ---------------------------------------------------------------------------------------------------------

void Judge::note_bypass(Host server) {
  Rows rows;
  for (const auto& commit : world_.servers[server].process->waiting) rows.set(commit.transaction.row);
  exceptions_.push_back({"unseen-bypass", rows, server, watched_time_ + 1s});
  unprotected_at_ = committing_time_;
}

void Judge::note_relaxed_flush(Host server) {
  exceptions_.push_back({"unseen-relaxed-flush", ~acknowledged_, server, watched_time_ + 3s});
}

void Judge::note_relay_log_deletion(Host server) {
  const auto& replica = world_.servers[server];
  exceptions_.push_back(
      {"unseen-relay-log-deletion", received_rows(replica) & ~replica.rows, writer_, watched_time_ + 2s});
  unprotected_at_ = committing_time_;
}

// A failover waits for a replica that is listed with a former process, unless it is sealed.
bool Judge::is_listed(Host replica) const {
  return record_ && record_->term().find(key_of(replica)) != nullptr &&
         std::ranges::count(record_->holders.sealed, key_of(replica)) == 0;
}

// A new writer may still count a silent replica from an earlier term. Nothing shows that its receiver has ended.
void Judge::note_old_sessions() {
  const auto& writer = world_.servers[writer_].process;
  if (!writer) return;
  for (const auto& dump : writer->dumps) {
    const auto& process = world_.servers[dump.replica].process;
    if (dump.is_semi_sync && !is_readable(dump.replica))
      could_acknowledge_at_[{dump.replica, process ? process->started : Time::min()}] = committing_time_;
  }
}

std::string Judge::stored(const std::vector<topology::supervisor::Command>& commands) {
  note_unread_ackers();  // a new leader may have read a replica within one step
  std::string text;
  for (const auto& command : commands) {
    check_holds(command);
    if (const auto* update = std::get_if<topology::supervisor::UpdateRecovery>(&command)) {
      recoveries_[update->recovery.uid] = update->recovery;
    }
    const auto* const save = std::get_if<topology::supervisor::SaveClusterRecord>(&command);
    if (save == nullptr || save->text.empty()) continue;
    const auto earlier = record_ ? record_->term() : topology::recovery::WriteTerm();
    auto record = topology::supervisor::decode_cluster_record(save->text).value();
    if (record_ && save->cluster_id != cluster_ && !record.has_term()) continue;  // the notes on a server that has left
    cluster_ = save->cluster_id;
    record_ = std::move(record);
    if (record_->has_term() && record_->last_writer() != earlier.writer) {
      check_proof();
      predecessor_ = std::exchange(writer_, server_at(record_->last_writer().hostname));
      chosen_at_ = world_.now;
      inherited_ = earlier.writer.is_valid() ? world_.servers[writer_].rows : Rows();
      note_old_sessions();
      note_retired_at_opening();
      const auto follows = [this](const Server& each) { return each.channel && each.channel->source == writer_; };
      is_sole_survivor_ =
          !is_readable(predecessor_) && std::ranges::none_of(world_.servers, follows) && is_writer_alone();
    }
    if (record_->holders.wait_count < earlier.holders.wait_count) unprotected_at_ = committing_time_;
    listed_by_[writer_].latest.clear();
    for (Host host = 0; host < world_.servers.size(); ++host) {
      if (!is_listed(host)) continue;
      listed_by_[writer_].latest.insert(host);
      const auto& process = world_.servers[host].process;
      const ProcessId id{host, process ? process->started : Time::min()};
      listed_by_[writer_].ever.insert(id);
      // The statement that admits it may take effect even if its answer is lost.
      if (earlier.writer != record_->last_writer() || earlier.find(key_of(host)) == nullptr)
        could_acknowledge_at_[id] = committing_time_;
    }
    const auto& holders = record_->holders;
    text = fmt::format("writer {}, count {}, baseline '{}', replicas", record_->last_writer().to_string(),
                       holders.wait_count, holders.baseline.to_string());
    for (const auto& each : holders.replicas) {
      text += " " + each.key.to_string() + (holders.is_in_baseline(each.key) ? " (in baseline)" : "");
    }
    for (const auto& each : record_->interrupted) text += "; interrupted " + each.key.to_string();
  }
  return text;
}

void Judge::report_loss(Host server, Rows missing, std::size_t new_row) {
  has_lost_commits_ = true;
  const auto details = fmt::format("{} commits without {} acknowledged rows", name_of(server), missing.count());
  for (const auto& each : exceptions_) {
    missing &= ~each.rows;
    if (missing.none() || (server != writer_ && each.rows.test(new_row)))
      return report_("exception:" + each.name, details);
  }
  report_("lost-commit", details);
}

void Judge::committed(Host server, const Transaction& transaction, const std::vector<Host>& replicas) {
  commits_.push_back({transaction, world_.now});
  acknowledged_.set(transaction.row);
  // An acknowledgement that was on its way may reach an old master, whose successor has that commit.
  if (server != writer_ && world_.servers[writer_].rows.test(transaction.row)) return;
  check_record(server, replicas);
  const auto missing = acknowledged_ & ~world_.servers[server].rows;
  if (missing.any() && !has_lost_commits_) report_loss(server, missing, transaction.row);
}

void Judge::made_writable(Host server) {
  // A frozen successor may execute the statement after it has been replaced. check_record() judges any commit of it.
  if (record_ && record_->has_term() && record_->last_writer() != key_of(server)) return;
  writer_ = server;
  const bool is_promotion = world_.servers[server].process->started < chosen_at_;
  openings_.emplace_back(server, world_.now);
  if (world_.servers[server].process->settings.semi_sync_source != 0) return;
  // The undo of a switchover lets a sole survivor continue as it was.
  const std::pair opening{record_ ? record_->term_number : 0, world_.servers[server].process->started};
  if (std::exchange(opened_alone_, opening) == opening && record_ && record_->holders.wait_count == 0) return;
  for (const auto host : possible_replicas()) {
    const auto& channel = world_.servers[host].channel;
    const bool is_replica = channel && (channel->source == server || (is_promotion && channel->source == predecessor_));
    const bool is_being_moved =
        !is_promotion && channel && !world_.servers[host].is_connected() && channel->receiver_error == 0;
    if (is_replica && !is_drained(host) && !is_being_moved && channel->is_applying && world_.reaches(server, host) &&
        world_.now - unreadable_at_[host] > time_to_notice) {
      report_("no-semi-sync",
              fmt::format("{} is made writable without semi-sync, beside {}", name_of(server), name_of(host)));
    }
  }
}

void Judge::check_certificates() {
  const auto now = start_of_run + world_.now;
  for (const auto& [uid, recovery] : recoveries_) {
    const auto stored = topology::recovery::read_certificate(recovery.certificate);
    const auto certificate = stored ? certificate_at(*stored, now) : topology::recovery::Certificate();
    if (certificate.verdict != topology::recovery::CertificateVerdict::lossless || certificate.provisional_until)
      continue;
    const auto master = server_at(certificate.master.hostname);
    const auto returned = std::ranges::find_if(openings_, [&](const auto& each) {
      return each.first == master && start_of_run + each.second > recovery.started_at;
    });
    const auto last = std::find_if(commits_.rbegin(), commits_.rend(), [&](const Commit& each) {
      const auto excuses = [&](const Exception& limit) { return limit.rows.test(each.transaction.row); };
      return each.transaction.origin == master && std::ranges::none_of(exceptions_, excuses) &&
             (returned == openings_.end() || each.at < returned->second);
    });
    if (last != commits_.rend() &&
        !covers(world_.options.vendor, certificate.successor_set.to_string(), last->transaction)) {
      report_("false-lossless", fmt::format("the successor of {} lacked an acknowledged commit", name_of(master)));
    }
  }
}

// ---- Liveness -------------------------------------------------------------------------------------------------------

std::string Judge::why_not_replaced() const {
  if (unprotected_at_ && committing_time_ - *unprotected_at_ <= time_to_notice)
    return "the master may have the only copy";
  for (const auto& [id, at] : could_acknowledge_at_) {
    const auto& [host, started] = id;
    const bool is_intact = is_readable(host) && world_.servers[host].process->started == started;
    if (host != writer_ && !is_intact && committing_time_ - at <= time_to_notice)
      return name_of(host) + " may have had the only copy";
  }
  for (const auto host : possible_replicas()) {
    const auto& replica = world_.servers[host];
    if (!is_readable(writer_) && is_readable(host) && replica.is_connected() && replica.channel->source == writer_ &&
        world_.reaches(host, writer_))
      return name_of(host) + " still receives from the master, which therefore lives";
  }
  for (const auto host : possible_replicas()) {
    const auto& channel = world_.servers[host].channel;
    const bool has_all = has_all_commits(host) && (inherited_ & ~received_rows(world_.servers[host])).none();
    if (is_readable(host) && !is_drained(host) && has_all && channel && channel->source == writer_ &&
        channel->receiver && channel->is_applying)
      return "";
  }
  return "no running replica has every commit that may be acknowledged";
}

std::string Judge::why_waiting() const {
  if (group_.leading_voter() == nullptr) return "the nodes have no majority";
  if (downtimed_at_.contains(writer_) && !is_readable(writer_)) return "the master is downtimed";
  if (world_.servers[writer_].has_crashed_unflushed && is_readable(writer_)) return "the master has crashed unflushed";
  if (!is_readable(writer_) || !has_all_commits(writer_)) return why_not_replaced();
  const auto can_acknowledge = [&](Host host) {
    const auto& channel = world_.servers[host].channel;
    return is_readable(host) && !is_drained(host) && world_.reaches(writer_, host) &&
           (!channel || channel->is_applying);
  };
  const bool may_write_alone = group_.configuration.recovery.clusters.front().write_alone_after > 0s;
  return may_write_alone || is_sole_survivor_ || std::ranges::any_of(possible_replicas(), can_acknowledge)
             ? ""
             : "no replica is left to acknowledge";
}

std::string Judge::defect() const {
  const auto& master = world_.servers[writer_];
  if (!master.is_writable()) return "no server is writable";
  const auto replicas = possible_replicas();
  for (const auto host : replicas) {
    auto above = host;
    for (auto hops = world_.servers.size(); hops > 0 && above != writer_; --hops) {
      const auto& server = world_.servers[above];
      if (server.is_connected() && server.channel->is_applying && !server.is_writable()) above = server.channel->source;
    }
    if (above != writer_) return name_of(host) + " does not follow the master";
  }
  if (replicas.empty()) return "";
  if (master.process->settings.semi_sync_source == 0) return "semi-sync is off";
  return has_committed_since(world_.now - 2s) ? "" : "nothing commits";
}

}  // namespace simulation
