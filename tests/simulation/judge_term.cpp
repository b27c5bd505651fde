// Compares the stored write term with the servers. A violation is found even if no commit happens to be lost by it.
#include <fmt/format.h>

#include "judge.hpp"
#include "world/text.hpp"

namespace orchestrator::simulation {

void Judge::note_unread_ackers() {
  std::erase_if(unread_ackers_, [this](const ProcessId& each) {
    const auto& [host, started] = each;
    return is_readable(writer_) || (is_readable(host) && world_.servers[host].process->started == started);
  });
  for (const auto host : listed_by_[writer_].latest) {
    const auto& server = world_.servers[host];
    if (world_.servers[writer_].is_writable() && world_.reaches(writer_, host) && server.is_connected() &&
        server.channel->source == writer_ && server.channel->receiver->is_semi_sync) {
      unread_ackers_.emplace(host, server.process->started);
    }
  }
}

void Judge::check_proof() {
  note_unread_ackers();
  for (const auto& [host, started] : std::exchange(unread_ackers_, {})) {
    report_("unproved-failover",
            fmt::format("{} is replaced without a reading of semi-sync replica {}", name_of(writer_), name_of(host)));
  }
}

// A new term need not list a silent replica that has no session on its writer: a review would retire it at once.
void Judge::note_retired_at_opening() {
  const auto& writer = world_.servers[writer_].process;
  for (Host host = 0; writer && host < world_.servers.size(); ++host) {
    const auto& server = world_.servers[host];
    const auto is_own = [host](const auto& dump) { return dump.replica == host; };
    if (!is_readable(host) && server.process && server.channel && server.channel->source == writer_ &&
        std::ranges::none_of(writer->dumps, is_own)) {
      listed_by_[writer_].ever.emplace(host, server.process->started);
    }
  }
}

// A lease lasts 120 ms and one write to the store. Without one, a node may end the sessions that it has listed, and
// restore the semi-sync role that its fence has suspended.
void Judge::check_lease(const Session& session, std::string_view statement) {
  const bool is_exempt = statement.starts_with("KILL ") || statement.ends_with("_source_enabled = 1") ||
                         statement.ends_with("_master_enabled = 1");
  if (session.client >= first_node && session.client != group_.last_leader() && !is_exempt &&
      session.sent_at > group_.elected_at() + std::chrono::milliseconds(500)) {
    report_("no-lease",
            fmt::format("deposed {} sends {} to {}", name_of(session.client), statement, name_of(session.server)));
  }
}

void Judge::note_statement(const Session& session, std::string_view statement) {
  check_lease(session, statement);
  using enum ReceiverChange;
  auto& last = receiver_changes_[session.server];
  const bool is_by_node = session.client >= first_node;
  if (is_by_node) changed_at_ = world_.now;
  if (const auto& server = world_.servers[session.server];
      is_by_node && statement.starts_with("CHANGE ") && server.channel) {
    const bool has_extra_rows = (server.rows & ~received_rows(world_.servers[writer_])).any();
    moved_to_[session.server] = has_extra_rows ? std::optional(server.channel->source) : std::nullopt;
  }
  if (has(statement, "SQL_THREAD")) return;
  if (statement.starts_with("STOP ") && is_by_node) last = stopped_by_node;
  if (statement.starts_with("START ")) last = !is_by_node && last != other ? started_again_by_hand : other;
}

// No leader can keep an operator from starting a receiver. A commit that follows is still a failure.
void Judge::check_old_masters() {
  for (Host host = 0; host < world_.servers.size(); ++host) {
    const auto& channel = world_.servers[host].channel;
    if (!record_ || may_lose() || !channel || !channel->receiver || !channel->receiver->is_semi_sync ||
        channel->source == writer_ || channel->source_name.starts_with("//"))
      continue;
    const auto& source = world_.servers[channel->source].process;
    if (source && source->settings.read_only == 0 && limit_for(host, channel->source).empty()) {
      const bool is_by_hand = receiver_changes_[host] == ReceiverChange::started_again_by_hand;
      report_(is_by_hand ? "exception:receiver-started-by-hand" : "unrevoked-writer",
              fmt::format("{} would acknowledge commits of old master {}", name_of(host), name_of(channel->source)));
    }
  }
}

std::string Judge::limit_for(Host replica, Host writer) const {
  const auto& process = world_.servers[replica].process;
  const auto& listed = listed_by_[writer];
  const bool is_latest = listed.latest.contains(replica);
  if (writer == writer_ && process && listed.ever.contains({replica, process->started}) && !is_latest)
    return "retired-replica-reconnected";
  const bool has_role_from_file = world_.options.has_role_in_option_file && has_restarted(replica);
  return has_role_from_file && (!is_latest || writer != writer_) ? "role-in-option-file" : "";
}

void Judge::check_record(Host server, const std::vector<Host>& replicas) {
  const bool is_released = replicas.empty() && world_.servers[server].process->ends_at;  // no failover may follow
  if (!record_ || may_be_unfenced(server) || is_record_outdated_ || world_.now - adopted_at_ < time_to_notice ||
      is_released)
    return;
  const auto& transaction = commits_.back().transaction;
  const auto is_excused = [&](Host each) { return !limit_for(each, server).empty(); };
  if (!replicas.empty() && std::ranges::all_of(replicas, is_excused)) {
    exceptions_.push_back(
        {limit_for(replicas.front(), server), Rows().set(transaction.row), server, watched_time_ + time_to_notice});
  }
  if (exception_for(transaction.row) != nullptr) return;
  const auto is_unknown = [&](Host each) { return !is_listed(each) && !is_excused(each); };
  const auto listed = std::ranges::count_if(replicas, [this](Host each) { return is_listed(each); });
  const auto& holders = record_->holders;
  if (record_->last_writer() != key_of(server)) {
    report_("unrecorded-writer",
            fmt::format("{} commits, and the record names {}", name_of(server), record_->last_writer().to_string()));
  } else if ((listed < holders.wait_count || (holders.wait_count > 0 && std::ranges::any_of(replicas, is_unknown))) &&
             !covers(world_.options.vendor, holders.baseline.to_string(), transaction)) {
    report_("unrecorded-holder",
            fmt::format("the record does not name the replicas that acknowledge for {}", name_of(server)));
  }
}

}  // namespace orchestrator::simulation
