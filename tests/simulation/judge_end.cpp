// Checks the state in which a healed cluster ends.
#include <fmt/format.h>

#include "judge.hpp"
#include "world/text.hpp"

namespace orchestrator::simulation {

using namespace std::chrono_literals;

namespace {

// Rows are numbered in the order of their commits, so a replica that only lags lacks no row before its last one.
bool has_other_rows(const Server& replica, const Server& master) {
  auto last = replica.rows.size();
  while (last > 0 && !replica.rows.test(last - 1)) --last;
  return ((replica.rows ^ master.rows) << (replica.rows.size() - last)).any();
}

}  // namespace

bool Judge::follows_writer(Host server) const {
  for (auto hops = world_.servers.size(); hops > 0 && server != writer_; --hops) {
    const auto& own = world_.servers[server];
    if (own.is_connected() && own.channel->is_applying && !own.is_writable()) server = own.channel->source;
  }
  return server == writer_;
}

std::string Judge::defect() const {
  const auto& master = world_.servers[writer_];
  if (!master.is_writable()) return "no server is writable";
  const auto replicas = possible_replicas();
  for (const auto host : replicas) {
    if (!follows_writer(host)) return name_of(host) + " does not follow the master";
  }
  if (replicas.empty()) return "";
  if (master.process->settings.semi_sync_source == 0) return "semi-sync is off";
  return has_committed_since(world_.now - 2s) ? "" : "nothing commits";
}

void Judge::check_end_state(const std::optional<topology::supervisor::ClusterReadiness>& status) {
  using topology::supervisor::MemberStatus;
  if (group_.published != key_of(writer_))
    report_("not-published", fmt::format("'{}' is published for {}", group_.published.hostname, name_of(writer_)));
  if (!status || status->master != key_of(writer_))
    return report_("false-status", fmt::format("{} is not shown as the master", name_of(writer_)));
  for (Host host = 0; host < world_.servers.size(); ++host) {
    const auto& server = world_.servers[host];
    if (host == writer_) continue;
    if (server.is_writable()) report_("extra-writer", name_of(host) + " is writable beside the master");
    const auto& channel = server.channel;
    const bool is_attached = channel && !channel->source_name.starts_with("//") && follows_writer(channel->source);
    // No GTID shows a row that a rewind has undone elsewhere, once its GTID has been issued again.
    if (is_attached && (server.rows & ~world_.servers[writer_].rows & ~world_.undone & ~written_on_replicas_).any() &&
        (server.is_connected() || moved_to_[host] == channel->source))
      report_("diverged-replica", name_of(host) + " replicates with rows that its master lacks");
    const auto member = std::ranges::find(status->members, key_of(host), &MemberStatus::key);
    const bool is_ok = member != status->members.end() && member->state == MemberStatus::State::ok;
    const bool is_sound = follows_writer(host) && !has_other_rows(server, world_.servers[writer_]);
    // Such a member may happen to have the right rows, but no node can know that.
    const bool may_be_in_doubt = server.has_crashed_unflushed || server.may_lack_rows ||
                                 (member != status->members.end() && has(member->problem, "GTIDs that the rebuild of"));
    if ((is_ok ? !is_sound : is_sound && !may_be_in_doubt) && !is_held(host)) {
      report_("false-status", fmt::format("{} is {}shown as ok{}", name_of(host), is_ok ? "" : "not ",
                                          member == status->members.end() ? "" : ": " + member->problem));
    }
  }
}

}  // namespace orchestrator::simulation
