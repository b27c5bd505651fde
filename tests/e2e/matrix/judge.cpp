// The rules that every cell must keep.
#include "matrix/judge.hpp"

#include <algorithm>
#include <regex>
#include <utility>

#include "failover/recorded_recoveries.hpp"
#include "text.hpp"

namespace e2e::matrix {
namespace {

void expect(bool holds, const std::string& violation) {
  if (!holds) throw Judge::Fault(violation);
}

std::set<std::string> checksum(Node& node, const std::string& table) {
  const std::string row = table == "app.accounts" ? "CONCAT(id, ' ', balance)" : "id";
  return node.column("SELECT CONCAT(COUNT(*), ' ', SUM(CRC32(" + row + "))) FROM " + table);
}

bool admits_loss(const Recovery& recovery, const Acknowledgement& row, bool was_inherited) {
  // A successor that fails in turn may take the rows of its predecessors with it.
  if (recovery.failed != row.server && !was_inherited) return false;
  return recovery.verdict == "UNKNOWN" || (recovery.verdict == "BOUNDED" && row.at >= recovery.survived_before);
}

// A frozen primary of Group Replication still shows itself as writable for a moment after it resumes.
bool is_expelled(Cell& cell, Node& node) {
  return node.is_mysql() && cell.members.contains(&node) && std::ranges::any_of(cell.living(), [&](Node* other) {
           return cell.members.contains(other) && read(*other).is_writable &&
                  !other->column("SELECT member_port FROM performance_schema.replication_group_members")
                       .contains(std::to_string(node.port()));
         });
}

}  // namespace

Judge::Judge(Cell& cell) : cell_(cell), may_lose_(cell.has_lost_asynchronous_master) {
  check_one_writer();
  events_ = read(*writer_).running_events;
  uses_semi_sync_ = read(*writer_).waits_for_replicas;
  for (auto* node : cell_.living()) errant_rows_[node] = node->column("SELECT id FROM app.errant");
}

std::vector<Node*> Judge::writers() const {
  std::vector<Node*> found;
  bool has_member = false;
  for (auto* node : cell_.living()) {
    if (!read(*node).is_writable || is_expelled(cell_, *node)) continue;
    if (!cell_.members.contains(node) || !std::exchange(has_member, true)) found.push_back(node);
  }
  return found;
}

void Judge::check_one_writer() {
  std::vector<Node*> found;
  const bool is_one = eventually([&] {
    found = writers();
    return found.size() == 1;
  });
  expect(is_one, "one-writer: " + std::to_string(found.size()) + " servers take writes");
  writer_ = found.front();
  writer_->is_unguarded = false;
}

// Also touches the clients' table, which a forgotten lock would block.
std::string Judge::commit() {
  const bool commits = eventually([&] {
    writer_->run_logged("INSERT INTO app.other SELECT " + std::to_string(++last_row_) +
                        " FROM app.accounts WHERE id = 0");
    return true;
  });
  expect(commits, "commits: " + writer_->endpoint() + " cannot commit");
  return std::to_string(last_row_);
}

void Judge::check_unchanged() {
  for (auto* node : cell_.living()) {
    if (cell_.members.contains(node) && node != writer_) continue;  // a group changes roles by itself
    const auto& before = before_.at(node).settings;
    const bool is_same = eventually([&] { return read(*node).settings == before; }, 5s);
    expect(is_same,
           "unchanged: " + node->endpoint() + " had " + before + "and after the refusal has " + read(*node).settings);
  }
}

void Judge::check_effect(const Action& action, Node& old_writer) {
  if (action.kind == Action::Kind::change) {
    expect(writer_ == &old_writer, "effect: the master has changed");
    expect(has_own_effect(cell_, action), "effect: " + action.name + " has done nothing");
    if (!action.source || !cell_[*action.subject].running()) return;
    auto& replica = cell_[*action.subject];
    if (auto* source = cell_.source_of(replica); source != nullptr && !cell_.retired.contains(source)) {
      cell_.retired.erase(&replica);
      reported_.erase(&replica);
    }
    // The command has named a source that no longer gets the master's writes.
    if (cell_.retired.contains(cell_.source_of(replica))) reported_.insert(&replica);
    // Commands that name no source mean the servers' places in the tree, which an unsafe cell may have changed.
    if (!is_safe(cell_, action)) return;
    expect(cell_.source_of(replica) == &cell_[*action.source], "effect: " + replica.endpoint() + " was not moved");
  } else if (!action.is_failure()) {
    expect(action.subject ? writer_ == &cell_[*action.subject] : writer_ != &old_writer,
           "effect: the master is " + writer_->endpoint());
  }
}

void Judge::check_acknowledged() {
  const auto acknowledged = cell_.clients->acknowledged();
  std::ptrdiff_t lost = 0;
  // A provisional verdict may be corrected when the old master answers again.
  const bool is_as_claimed = eventually(
      [&] {
        const auto& present = rows_of_masters_[writer_->endpoint()] = writer_->column("SELECT id FROM app.orders");
        const auto recoveries = recorded_recoveries(cell_.orchestrator);
        lost = std::ranges::count_if(acknowledged, [&](const auto& row) {
          return !present.contains(std::to_string(row.number)) &&
                 std::ranges::none_of(recoveries, [&](const auto& recovery) {
                   return may_lose_ &&
                          admits_loss(recovery, row,
                                      rows_of_masters_[recovery.failed].contains(std::to_string(row.number)));
                 });
        });
        return lost == 0;
      },
      3s);
  expect(is_as_claimed, "acknowledged: " + std::to_string(lost) + " rows are lost, and no verdict admits it");
}

// A report excuses a replica only if some state can explain it.
void Judge::accept_report(const Action& action, const Outcome& outcome) {
  for (auto* node : cell_.living()) {
    const bool has_cause =
        !is_safe(cell_, action) || (cell_.impaired[node] & follow) != 0 || (cell_.impaired[writer_] & serve) != 0;
    if (has_cause && contains(outcome.report, node->endpoint())) reported_.insert(node);
    // A failover may have no clean replica to promote. One state alone always leaves one.
    if (!is_safe(cell_, action) && contains(outcome.message, writer_->endpoint() + ": was promoted as a last resort")) {
      errant_rows_[node].merge(writer_->column("SELECT id FROM app.errant"));  // also what it has fetched
    }
  }
}

// A repair turns semi-sync on again when a replica can acknowledge. That must not pass for an effect of the next
// action.
void Judge::await_repair() {
  const auto receives = [&](Node* node) {
    const auto now = read(*node);
    return now.source == writer_->endpoint() && now.is_started;  // it may connect at its next attempt
  };
  if (uses_semi_sync_ && !read(*writer_).waits_for_replicas && std::ranges::any_of(cell_.living(), receives)) {
    static_cast<void>(eventually([&] { return read(*writer_).waits_for_replicas; }, 5s));
  }
}

Outcome::End Judge::watch(const Action& action) {
  await_repair();
  for (auto* node : cell_.living()) before_[node] = read(*node);
  auto& old_writer = *writer_;
  check_health();
  const auto health =
      action.name == "takeover-any" ? cell_.command("failover-readiness -i " + old_writer.endpoint()).output : "";
  const auto outcome = perform(cell_, action);
  const bool is_done = outcome.end == Outcome::End::done || outcome.end == Outcome::End::with_errors;
  is_all_planned_ = is_all_planned_ && action.is_planned();
  // Without a declared durability, a failover goes on beside a receiver that it is not allowed to stop.
  const auto is_unstoppable = [&](Node* node) { return cell_.impaired[node] == (everything & ~fail_over); };
  may_lose_ =
      may_lose_ || (!action.is_planned() && (!before_.at(&old_writer).waits_for_replicas || !is_safe(cell_, action) ||
                                             std::ranges::any_of(cell_.nodes, is_unstoppable)));

  expect(writers().size() <= 1, "one-writer: several servers take writes");
  if (outcome.end == Outcome::End::refused) check_unchanged();
  expect(is_done || !is_safe(cell_, action), "safe: refused: " + outcome.message);
  expect(outcome.predicted.value_or(is_done) == is_done,
         is_done ? "prediction: a refusal was predicted" : "prediction: success was predicted: " + outcome.message);
  // Health tries no replication account, and waits for no lock.
  const bool is_foreseeable =
      outcome.end == Outcome::End::refused &&
      !std::regex_search(outcome.message, std::regex("--allow (replication-account|blockers)|undone|has not applied"));
  expect(!contains(health, is_done ? "switch over: no" : "switch over: yes") || !(is_done || is_foreseeable),
         "health: it has predicted the opposite: " + outcome.message);
  for (auto* node : cell_.nodes) {
    if (std::exchange(node->is_frozen, false)) node->thaw();
  }
  if (!is_done && !old_writer.running() && cell_.members.empty()) {
    writer_ = nullptr;
    return outcome.end;
  }

  // Nothing can fence a server that refuses the account. That must be reported, and done once the operator has helped.
  const auto is_unfenced = [&] {
    return contains(cell_.orchestrator.log(), "cannot fence old master " + old_writer.endpoint());
  };
  if (cell_.refuses_orchestrator.contains(&old_writer) && action.kind == Action::Kind::freeze && is_done &&
      writers().size() > 1) {
    expect(eventually(is_unfenced), "one-writer: the failed fence is not reported");
    cell_.lift_states();
  }
  // In an outage a full replica may be the only clean one. The operator then follows the remedy.
  if (action.is_failure() && contains(outcome.message, "was promoted without a free connection")) cell_.lift_states();
  // The failure has taken the last replica that acknowledged, and the others were stopped by an operator.
  if (action.is_failure() && !is_done && contains(outcome.message, "LockedSemiSyncMaster")) cell_.lift_states();
  check_one_writer();
  if (writer_ != &old_writer) {
    expect(!cell_.barred.contains(writer_), "barred: " + writer_->endpoint() + " was promoted");
    expect(cell_.members.empty() || cell_.members.contains(writer_), "one-writer: the writes have left the group");
    if (!action.is_planned()) cell_.retired.insert(&old_writer);
    if (cell_.without_events.contains(&old_writer)) cell_.without_events.insert(writer_);
    // After a failover they start with a repair, which must not pass for an effect of the next action.
    if (!events_.empty())
      static_cast<void>(eventually([&] { return contains(read(*writer_).settings, "scheduler=ON"); }, 5s));
  }
  // Errors may leave a move half done, if a state explains them. They never excuse a master that has not changed.
  if (outcome.end == Outcome::End::done ||
      (is_done && (is_safe(cell_, action) || action.kind != Action::Kind::change))) {
    check_effect(action, old_writer);
  }
  if (action.is_planned()) {
    expect(read(*writer_).waits_for_replicas == before_.at(&old_writer).waits_for_replicas || action.name == "setup",
           "settings: semi-sync has changed");
    for (auto* node : cell_.in_maintenance) {
      const bool steps_down = node == &old_writer && action.kind == Action::Kind::takeover;
      expect(!node->running() || steps_down || read(*node).source == before_.at(node).source,
             "maintenance: " + node->endpoint() + " was moved");
    }
  }
  static_cast<void>(commit());
  check_acknowledged();
  if (!action.is_planned()) accept_report(action, outcome);
  return outcome.end;
}

void Judge::check_replica(Node& node, const std::string& last_row) {
  const bool follows = eventually([&] { return node.column("SELECT id FROM app.other").contains(last_row); });
  const auto now = read(node);
  expect(follows, "replicates: " + node.endpoint() + " does not: " + now.settings + now.errors);
  expect(now.source.empty() || now.connect_retry == "1",
         "settings: " + node.endpoint() + " has a connect retry of " + now.connect_retry + " s");
  for (const std::string table : {"app.accounts", "app.orders", "app.other", "side.orders"}) {
    const bool is_side = table == "side.orders";
    if (is_side && cell_.filtered.contains(&node)) continue;
    expect(eventually([&] { return checksum(node, table) == checksum(*writer_, is_side ? "app.orders" : table); }, 3s),
           "data: " + table + " differs on " + node.endpoint());
  }
}

void Judge::check_events(const Nodes& followers) {
  if (!cell_.without_events.contains(writer_)) {
    const bool are_same = eventually([&] { return read(*writer_).running_events == events_; });
    expect(are_same, "events: the master runs other events than before: " + read(*writer_).settings);
  }
  for (auto* node : followers) {
    expect(node == writer_ || eventually([&] { return read(*node).running_events.empty(); }, 5s),
           "events: they run on the replica " + node->endpoint());
  }
}

// status names every server that is dead, writable beside the master, or not replicating.
void Judge::check_health() {
  for (auto* node : cell_.nodes) {
    const auto is_known = [&] {
      if (node == writer_ || cell_.members.contains(node) || node->is_frozen) return true;
      if (node->running()) {
        const auto now = read(*node);
        if (now.is_started && !now.is_writable && now.errors.empty()) return true;
      }
      cell_.refresh();
      // Each Galera node heads a cluster of its own.
      const auto status = cell_.command("status -i " + (cell_.members.empty() ? writer_ : node)->endpoint());
      const std::string states = status.exit_status == 0 ? "drained|downtimed" : "drained|downtimed|broken";
      return (status.exit_status != 0 && contains(status.output, ": " + node->endpoint() + ": ")) ||
             std::regex_search(status.output, std::regex("\n" + node->endpoint() + " .* (" + states + ")\n"));
    };
    expect(eventually(is_known, 10s), "health: status does not name " + node->endpoint());
  }
}

// The three-site test follows those that rebuild a server.
void Judge::follow_remedy() {
  cell_.refresh();
  const auto status = cell_.command("status -i " + writer_->endpoint()).output;
  std::smatch remedy;
  if (!std::regex_search(
          status, remedy,
          std::regex("-> orchestrator-client ((rejoin|relocate|attach-replica|start-replica|set-read-only) .*)")))
    return;
  const auto ran = cell_.command(remedy[1]);
  expect(ran.exit_status == 0, "remedy: " + remedy.str(1) + ": " + ran.errors);
  expect(writers() == std::vector{writer_}, "remedy: the master has changed");
  static_cast<void>(commit());
  check_acknowledged();
}

void Judge::conclude() {
  cell_.lift_states();
  if (writer_ == nullptr) return;
  expect(cell_.clients->make_progress(3, 20s), "commits: the clients cannot commit");
  cell_.clients->stop();
  check_acknowledged();

  const auto living = cell_.living();
  Nodes followers(living.begin(), living.end());
  for (auto* node : cell_.retired) followers.erase(node);
  for (auto* node : reported_) {
    if (node == writer_ || cell_.retired.contains(node)) continue;
    followers.erase(node);
    for (auto* replica : cell_.below(*node)) followers.erase(replica);
  }
  check_events(followers);
  // A replaced co-master that returns is compared with its successor, and then either detached or no longer lost.
  for (auto* node : living) {
    static_cast<void>(eventually(
        [&] {
          return !cell_.retired.contains(node) || cell_.source_of(*node) != writer_ ||
                 std::ranges::count(lost_servers(cell_.orchestrator), node->endpoint(), &LostServer::endpoint) == 0;
        },
        5s));
  }
  const auto last_row = commit();
  for (auto* node : living) {
    if (followers.contains(node)) check_replica(*node, last_row);
  }
  for (auto* node : living) {
    // A report excuses no wrong data on a replica that follows after all.
    if (!followers.contains(node) && node->column("SELECT id FROM app.other").contains(last_row))
      check_replica(*node, last_row);
    expect(std::ranges::includes(errant_rows_[node], node->column("SELECT id FROM app.errant")),
           "spread: " + node->endpoint() + " has got an errant row");
    // No report excuses a planned operation that deletes the only copy of what a replica needs.
    const auto errors = read(*node).errors;
    expect(!is_all_planned_ || cell_.retired.contains(node) || !contains(errors, "error 1236"),
           "only-copy: " + node->endpoint() + ": " + errors);
  }
  expect(writers() == std::vector{writer_}, "one-writer: the master has changed afterwards");
  check_health();
  follow_remedy();
}

}  // namespace e2e::matrix
