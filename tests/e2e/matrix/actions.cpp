// The table of actions.
#include "matrix/actions.hpp"

#include <algorithm>
#include <fstream>
#include <future>

#include "failover/donor.hpp"
#include "failover/recorded_recoveries.hpp"
#include "matrix/reading.hpp"
#include "sandbox/accounts.hpp"
#include "text.hpp"

namespace e2e::matrix {
namespace {

using enum Action::Kind;

constexpr unsigned moves = obey | follow | leave;

// clang-format off
const std::vector<Action> action_table{
    // name, kind, command, what it needs of {master, candidate, sibling, leaf}, subject, its new source
    {"kill-master", crash, "", {fail_over, fail_over, fail_over}, master},
    {"rescue-master", crash, "", {fail_over, fail_over, fail_over}, master, {}, "", true},
    {"freeze-master", freeze, "", {fail_over, fail_over, fail_over}, master},
    {"kill-intermediate", crash, "", {serve, 0, fail_over | keep_up, follow}, sibling},
    {"freeze-intermediate", freeze, "", {serve, 0, fail_over | keep_up, follow}, sibling},
    {"takeover", takeover, "graceful-master-takeover-auto -i master -d candidate",
     {step_down, lead, follow}, candidate},
    {"takeover-by-intermediate", takeover, "graceful-master-takeover-auto -i master -d sibling",
     {step_down, follow, lead}, sibling},
    {"takeover-any", takeover, "graceful-master-takeover-auto -i master", {step_down, follow, follow}},
    {"forced-takeover", forced_failover, "force-master-takeover -i master -d candidate",
     {step_down, lead, fail_over}, candidate},
    {"forced-failover", forced_failover, "force-master-failover -i master", {step_down, fail_over, fail_over}},
    {"relocate", change, "relocate -i sibling -d candidate", {0, serve, moves}, sibling, candidate},
    {"relocate-replicas", change, "relocate-replicas -i sibling -d candidate",
     {0, serve, obey | keep_up, moves}, leaf, candidate},
    {"relocate-below-leaf", change, "relocate -i candidate -d leaf",
     {0, moves, obey | serve | keep_up, serve}, candidate, leaf},
    {"move-up", change, "move-up -i leaf", {serve, 0, obey | keep_up, moves}, leaf, master},
    {"move-below", change, "move-below -i candidate -d sibling", {0, moves, serve}, candidate, sibling},
    {"match", change, "match -i sibling -d candidate", {0, serve | keep_order, moves | serve | keep_order}, sibling, candidate},
    {"match-up", change, "match-up -i leaf",
     {serve, 0, obey | keep_up | keep_order, moves | serve | keep_order}, leaf, master},
    {"repoint", change, "repoint -i sibling", {serve, 0, obey | follow}, sibling, master},
    {"take-siblings", change, "take-siblings -i candidate", {obey, obey | serve, moves}, sibling, candidate},
    {"take-master", change, "take-master -i leaf", {serve, 0, moves | serve, moves | serve}, sibling, leaf},
    {"regroup", change, "regroup-replicas -i master", {obey, moves, moves}},
    {"make-co-master", change, "make-co-master -i candidate", {obey | follow, obey | serve | stand_by}, master, candidate},
    {"co-master-takeover", takeover, "graceful-master-takeover-auto -i master -d candidate",
     {step_down, lead, follow}, candidate, {}, "make-co-master"},
    {"drain", change, "drain -i sibling", {serve, 0, obey | keep_up | leave, moves}},
    {"disable-gtid", change, "disable-gtid -i sibling", {serve, 0, obey | follow | keep_order}, sibling, master},
    {"enable-gtid", change, "enable-gtid -i sibling", {serve, 0, obey | follow | keep_order}, sibling, master, "disable-gtid"},
    {"delay", change, "delay-replication -i sibling -S 1", {serve, 0, obey | follow}},
    {"purge", change, "purge-binary-logs -i master -n latest", {obey, keep_up, keep_up}},
    {"rejoin", change, "rejoin -i master", {obey | follow, serve}, master, candidate, "forced-takeover"},
    {"rebuild", change, "rebuild -i candidate", {serve, moves}, candidate, master},
    {"setup", change, "", {everything, everything, everything, everything}},
};
// clang-format on

// What a command in RebuildProcesses does: it restores a snapshot of the donor's files.
void restore_snapshot(Node& target, Node& donor) {
  const bool logs = target.run("SELECT @@log_bin").scalar() == "1";
  if (!logs) target.add_options("log-bin=binlog");  // the copy's position is in its binary log
  target.restore_from(donor);
  target.start();
  target.detach();
  if (!target.is_mysql()) target.run("SET GLOBAL gtid_slave_pos = @@gtid_binlog_pos");
  if (!logs) target.restart_with("skip-log-bin");
}

Outcome run_command(Cell& cell, const Action& action) {
  // Earlier releases can be judged too.
  static const bool has_strict = contains(cell.orchestrator.answer({"--help"}), "--strict");
  const auto line = action.command + (has_strict ? " --strict" : "");
  const auto is_carried_out = [](const ProgramRun& result) {
    return result.exit_status == 0 || result.exit_status == 3;
  };
  Outcome outcome{.predicted = is_carried_out(cell.command(line + " --dry-run"))};
  auto* const donor =
      cell[candidate].running() && !cell[candidate].is_frozen ? cell.source_of(cell[candidate]) : nullptr;
  auto running = std::async(std::launch::async, [&] { return cell.command(line); });
  const auto request = cell.orchestrator.directory() / "copying";
  while (running.wait_for(20ms) != std::future_status::ready) {
    if (!std::filesystem::exists(request)) continue;
    restore_snapshot(cell[candidate], donor != nullptr ? *donor : cell[master]);
    std::filesystem::remove(request);
    if (cell.filtered.contains(&cell[candidate])) cell.barred.erase(&cell[candidate]);  // the restart ends its filter
  }
  const auto result = running.get();
  if (!is_carried_out(result) && result.exit_status != 1)
    throw std::runtime_error("the client failed: " + result.errors);
  outcome.message = result.errors;
  if (contains(result.errors, "finished or undone as soon as possible")) outcome.end = Outcome::End::unfinished;
  if (result.exit_status == 0) outcome.end = Outcome::End::done;
  if (result.exit_status == 3) outcome.end = Outcome::End::with_errors;
  return outcome;
}

// It must finish, or name an obstacle that a state explains. The steps before that obstacle stay.
Outcome run_setup(Cell& cell, const Action& action) {
  const auto here = cell.orchestrator.directory();
  std::ofstream(here / "login") << "[client]\npassword=\"" << sandbox::root_account().password << "\"\n";
  for (auto* node : cell.nodes) node->is_reusable = false;
  const auto ran = run({{program("orchestrator"), "setup", cell[master].endpoint(), "--login-file", here / "login",
                         "--output", here / "setup", "--account", "newcomer", "--observe", "1", "--apply"},
                        {{"ORCHESTRATOR_CONFIG_FILE", here / "not-installed"}, {"ORCHESTRATOR_API", ""}},
                        120s});
  cell.transcript += "$ setup\n" + ran.output + ran.errors;
  if (ran.exit_status == 0) return {.end = Outcome::End::done};
  if (ran.exit_status != 1 || ran.errors.empty()) throw std::runtime_error("setup has named no obstacle");
  const bool has_begun = contains(ran.output, "Steps:") && !is_safe(cell, action);
  return {.end = has_begun ? Outcome::End::with_errors : Outcome::End::refused, .message = ran.errors};
}

// Kills it when it has logged something that its replicas have not received, if the clients still write.
void kill_ahead_of_replicas(Cell& cell, Node& victim) {
  auto replicas = cell.living();
  std::erase_if(replicas, [&](Node* each) { return cell.source_of(*each) != &victim; });
  for (auto* replica : replicas) replica->freeze();
  victim.end_sessions("COMMAND LIKE 'Binlog Dump%'");
  // SHOW BINARY LOGS would block while MariaDB's commits wait for these replicas.
  const auto logs = [&] {
    std::uintmax_t bytes = 0;
    for (const auto& file : std::filesystem::directory_iterator(victim.directory() / "data")) {
      bytes += file.path().filename().string().starts_with("binlog.0") ? file.file_size() : 0;
    }
    return bytes;
  };
  static_cast<void>(eventually([&, sent = logs()] { return logs() != sent; }, 300ms));
  victim.kill();
  for (auto* replica : replicas) replica->thaw();
}

// A replica with filters or errant rows cannot pass a transaction on.
bool is_unfit_replica_ahead(Cell& cell) {
  std::array<std::size_t, 2> most{};  // rows of the other replicas, and of the unfit ones
  for (auto* node : cell.living()) {
    const bool is_unfit = cell.filtered.contains(node) || !node->column("SELECT id FROM app.errant").empty();
    auto& rows = most.at(is_unfit ? 1 : 0);
    rows = std::max(rows, node->column("SELECT id FROM app.orders").size());
  }
  return most[1] > most[0];
}

bool prevents(const std::string& readiness, const std::string& reason) {
  return std::ranges::any_of(split(readiness, '\n'), [&](const std::string& line) {
    return line.starts_with("  prevents: ") && contains(line, reason);
  });
}

Outcome cause_failure(Cell& cell, const Action& action) {
  Outcome outcome{.message = "no recovery"};
  auto& victim = cell[*action.subject];
  if (!victim.running()) return outcome;
  std::optional<Donor> donor;
  const auto donor_link = cell.orchestrator.directory() / "donor";
  std::filesystem::remove(donor_link);
  if (action.rescues) std::filesystem::create_symlink(donor.emplace(victim).script(), donor_link);
  bool has_warned = false;
  // A group replaces its own members; readiness is about the promotion of a replica.
  if (read(victim).is_writable && !cell.members.contains(&victim)) {
    const auto readiness = cell.command("failover-readiness -i " + victim.endpoint());
    outcome.predicted = readiness.exit_status == 0;
    // Readiness must not count on luck: a short delay may end while the failure is detected.
    if (prevents(readiness.output, "it is delayed by 1 s")) {
      outcome.predicted.reset();
    }
    has_warned = contains(readiness.output, "if only it has the last transaction");
  }
  const auto of_victim = [&] {
    auto recoveries = recorded_recoveries(cell.orchestrator);
    std::erase_if(recoveries, [&](const Recovery& each) { return each.failed != victim.endpoint(); });
    return recoveries;
  };
  // Under semi-sync, what only an asynchronous replica holds was never acknowledged, and excuses no outage.
  const bool is_all_with_standby =
      read(victim).waits_for_replicas && std::ranges::none_of(cell.below(victim), [&](Node* each) {
        return cell.impaired[each] != 0 && contains(read(*each).settings, "acknowledges=1");
      });
  const auto earlier = of_victim().size();
  const auto orphans = cell.below(victim);
  if (action.kind == crash) {
    victim.is_reusable = false;
    action.rescues ? kill_ahead_of_replicas(cell, victim) : victim.kill();
  } else {
    victim.is_frozen = true;
    victim.freeze();
  }
  const auto latest = [&] { return of_victim().back(); };
  const bool is_expected = outcome.predicted.value_or(is_safe(cell, action));
  if (eventually([&] { return of_victim().size() > earlier; }, is_expected ? 30s : 8s)) {
    await("the recovery ends", [&] { return !latest().is_running; }, 120s);
    // A replica that cannot apply may happen to hold the only copy of a commit. A retry must succeed once it can.
    const bool lacks_commit = !latest().successful && contains(cell.command("audit-recovery").output, "cannot get it");
    if (lacks_commit && has_warned &&
        is_unfit_replica_ahead(cell)) {  // no other server can ever get all of that commit
      cell.impaired[&victim] |= fail_over;
      outcome.predicted.reset();
    } else if (lacks_commit && is_expected && !is_all_with_standby) {
      cell.lift_states();
      static_cast<void>(eventually([&] { return latest().successful && !latest().is_running; }, 40s));
    }
    if (latest().successful) outcome.end = Outcome::End::done;
    outcome.message = cell.command("audit-recovery").output;
    // Readiness has named the very obstacle at which the first choice failed: a lock.
    const bool has_timed_out = contains(outcome.message, "its relay log was not applied within");
    if (outcome.predicted == false && has_timed_out) {
      outcome.predicted.reset();
    }
    cell.transcript += recorded_steps(cell.orchestrator, latest().uid);
  }
  // A server in maintenance is not analyzed, but its replicas have a problem.
  const auto is_reported = [&] {
    return cell.in_maintenance.contains(&victim)
               ? contains(cell.orchestrator.get("problems").body, "@" + victim.endpoint())
               : contains(cell.command("replication-analysis").output, victim.endpoint());
  };
  if (outcome.end == Outcome::End::refused && is_reported()) {
    for (const auto* orphan : orphans) outcome.report += orphan->endpoint() + " ";
  }
  if (outcome.end == Outcome::End::refused) outcome.message += cell.command("replication-analysis").output;
  return outcome;
}

}  // namespace

const std::vector<Action>& actions() {
  return action_table;
}

bool has_own_effect(Cell& cell, const Action& action) {
  const auto& name = action.name;
  const auto direct_replicas = [&](Role role) {
    return std::ranges::count_if(cell.living(), [&](Node* each) { return cell.source_of(*each) == &cell[role]; });
  };
  if (name == "delay") return read(cell[sibling]).delay == "1";
  if (name.ends_with("able-gtid")) return read(cell[sibling]).uses_gtid == (name == "enable-gtid");
  if (name == "purge") return cell[master].run("SHOW BINARY LOGS").scalar() != "binlog.000001";
  if (name == "regroup") return direct_replicas(master) <= 1 || !is_safe(cell, action);
  if (name != "drain") return true;
  return contains(cell.command("downtimed").output, cell[sibling].endpoint()) &&
         (direct_replicas(sibling) == 0 || !is_safe(cell, action));
}

bool is_safe(Cell& cell, const Action& action) {
  return std::ranges::none_of(std::array{master, candidate, sibling, leaf},
                              [&](Role role) { return (cell.impaired[&cell[role]] & action.needs.at(role)) != 0; });
}

Outcome perform(Cell& cell, const Action& action) {
  auto outcome = action.is_failure()      ? cause_failure(cell, action)
                 : action.name == "setup" ? run_setup(cell, action)
                                          : run_command(cell, action);
  for (const auto& lost : lost_servers(cell.orchestrator)) outcome.report += " " + lost.endpoint;
  return outcome;
}

}  // namespace e2e::matrix
