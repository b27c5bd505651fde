// Takes from the product only what it has stored.
#include "judge.hpp"

#include <fmt/format.h>

#include "world/text.hpp"

namespace orchestrator::simulation {

using namespace std::chrono_literals;

Rows received_rows(const Server& server) {
  auto rows = server.rows;
  if (server.channel) {
    for (const auto& entry : server.channel->relay_log) {
      if (entry.transaction.kind == Transaction::Kind::rows) rows.set(entry.transaction.row);
    }
  }
  return rows;
}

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
    auto logged = server.logged;
    for (const auto& each : server.log) {
      if (each.kind == Transaction::Kind::harmless_statement && each.origin == host &&
          each.sequence == server.logged[host])
        logged[host] = std::min(logged[host], master.logged[host]);
    }
    const auto reached = std::max(server.slave_position.sequence, server.channel ? 0 : std::ranges::max(server.logged));
    // A server that has rows and no GTID needs a copy, which is not simulated.
    const bool has_position = server.reset_entries == 0 || !server.log.empty();
    if (host != writer_ && has_position && !server.has_crashed_unflushed && !server.may_lack_rows &&
        reached >= master.log_gap && (received_rows(server) & ~master.rows).none() &&
        std::ranges::equal(logged, master.logged, std::less_equal())) {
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
  read_stream();
  const bool are_ackers_readable = note_ackers();
  for (Host host = 0; host < world_.servers.size(); ++host) {
    if (!is_readable(host)) unreadable_at_[host] = world_.now;
    if (is_readable(host) || !is_readable(writer_)) readable_at_[host] = world_.now;
  }
  if (group_.leading_voter() != nullptr) led_at_ = world_.now;
  if (!is_writer_working()) disturbed_at_ = world_.now;
  for (auto& each : exceptions_) {  // a crash deletes the evidence
    if (!world_.servers[each.writer].process || (each.writer != writer_ && !is_readable(each.writer)))
      each.noticed_at = watched_time_ + time_to_notice;
  }
  // A fence releases the waiting commits, and a ping cannot tell whether their clients were still there.
  const auto bypassed = master.process ? master.process->bypassed_commits : 0;
  if (std::exchange(bypassed_commits_, bypassed) < bypassed) unprotected_at_ = committing_time_;
  if (!master.is_writable()) return;
  if (master.process->settings.semi_sync_source == 0) unprotected_at_ = committing_time_;
  if (!is_readable(writer_)) return;
  const bool has_acker =
      master.process->waits_for_replicas() && std::ranges::any_of(master.process->dumps, &Dump::is_semi_sync);
  without_acker_at_ = has_acker ? without_acker_at_ : watched_time_;
  watched_time_ += World::step;
  note_known_commits();
  // A new leader first has to find out which servers are silent. A hold keeps it from ending their sessions.
  if (are_ackers_readable && group_.pauses.empty() && !downtimed_at_.contains(writer_) &&
      world_.now - group_.elected_at() >= 2s && has_committed_since(world_.now - 1s))
    committing_time_ += World::step;
  // One whose rows are lost already still explains the verdict, also if its writer is the master again.
  std::erase_if(exceptions_, [&](const Exception& each) {
    return each.writer == writer_ && each.noticed_at < watched_time_ && (each.rows & ~master.rows).none();
  });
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
    note_recovery(command);
    const auto* const save = std::get_if<topology::supervisor::SaveClusterRecord>(&command);
    if (save == nullptr || save->text.empty()) continue;
    const auto earlier = record_ ? record_->term() : topology::recovery::WriteTerm();
    auto record = topology::supervisor::decode_cluster_record(save->text).value();
    const bool is_cluster =
        is_undeclared() ? record.members.size() > 1 : record.durability != topology::Durability::undeclared;
    if (record_ && save->cluster_id != cluster_ && !is_cluster) continue;  // the notes on a server that has left
    cluster_ = save->cluster_id;
    record_ = std::move(record);
    if (is_standby()) writer_ = server_at(record_->last_writer().hostname);
    const bool names_writer = record_->last_writer() == key_of(writer_);
    const bool is_adoption = is_record_outdated_ && names_writer;
    adopted_at_ = is_adoption ? world_.now : adopted_at_;
    is_record_outdated_ = is_record_outdated_ && (!names_writer || record_->holders.is_restored);
    // The leader may adopt one promotion by SQL while it has not yet seen the next.
    const bool is_late =
        !names_writer && !running_recovery_ && std::ranges::count(promoted_by_sql_, record_->last_writer(), key_of) > 0;
    if (names_writer) promoted_by_sql_.clear();
    if (names_a_writer() && record_->last_writer() != earlier.writer && !is_adoption && !is_late) {
      is_record_outdated_ = false;
      check_proof();
      check_reason_for_failover();
      predecessor_ = std::exchange(writer_, server_at(record_->last_writer().hostname));
      chosen_at_ = world_.now;
      if (may_lose()) give_up_unreachable_commits(writer_);
      without_acker_at_ = watched_time_;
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

void Judge::note_backup() {
  backup_ = {cluster_, record_, recoveries_, acknowledgements_, notes_, downtimed_at_};
}

void Judge::note_restore() {
  std::tie(cluster_, record_, recoveries_, acknowledgements_, notes_, downtimed_at_) = backup_;
  is_record_outdated_ = was_restored_ = true;
  known_.reset();
  // A successor that has never been writable has no commit of its own, so nothing forbids going on without it.
  const auto was_opened = [this](const auto& each) { return each.first == writer_ && each.second >= chosen_at_; };
  if (record_ && record_->last_writer() == key_of(predecessor_) && std::ranges::none_of(openings_, was_opened) &&
      !world_.servers[writer_].is_writable())
    std::swap(writer_, predecessor_);
}

void Judge::note_promotion_by_sql(Host server) {
  predecessor_ = std::exchange(writer_, server);
  promoted_by_sql_.push_back(server);
  inherited_ = world_.servers[server].rows;
  openings_.emplace_back(server, world_.now);
  unread_ackers_.clear();
  is_record_outdated_ = was_promoted_by_sql_ = true;
}

void Judge::made_writable(Host server) {
  if (is_standby()) return report_("writable-standby", name_of(server) + " is made writable");
  // A frozen successor may execute the statement after it has been replaced. check_record() judges any commit of it.
  if (names_a_writer() && record_->last_writer() != key_of(server)) return;
  if (may_lose() && server != writer_) give_up_unreachable_commits(server);
  writer_ = server;
  const bool is_promotion = world_.servers[server].process->started < chosen_at_;
  openings_.emplace_back(server, world_.now);
  if (world_.servers[server].process->settings.semi_sync_source != 0 || may_lose() ||
      std::exchange(is_opened_by_sql_, false))
    return;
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

}  // namespace orchestrator::simulation
