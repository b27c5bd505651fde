// Decides whether a rebuild may destroy what only its server has.
#include "operations/rebuild/losses.hpp"

#include "net/try.hpp"
#include "operations/checks.hpp"
#include "operations/rebuild/copy_checks.hpp"
#include "operations/rebuild/rewind_plan.hpp"
#include "operations/rebuild/saved_transactions.hpp"
#include "operations/rejoin/comparison.hpp"
#include "operations/rejoin/export_command.hpp"
#include "recovery/destroyed.hpp"
#include "recovery/transactions.hpp"

namespace topology::operations {
namespace {

// By the rules of a rejoin, as if the master had the transactions that may be destroyed.
bool has_only_unacknowledged(const Operation& operation, const Server& server, const Server& master) {
  const auto allowed =
      operation.options.unacknowledged.united(operation.request.unacknowledged.value_or(TransactionSet()));
  if (allowed.empty() && !operation.request.unacknowledged) {
    return false;
  }
  return recovery::find_extra_transactions(server.state, recovery::with_transactions(master.state, allowed)).empty();
}

// The server has logged nothing since, and no further failover has made more of its transactions extra.
bool is_covered_by(const RewindProgress& rewind, const Server& server, const Server& master) {
  return rewind.logged == logged_gtids(server.state) &&
         recovery::find_extra_transactions(as_rewound(server.state, rewind), master.state).empty();
}

}  // namespace

// The master is read last, so that what the server has from it does not look like its own. A relay log may hold
// transactions of a former master.
Done list_losses(Operation& operation, Server& server, Server& master, const std::optional<RewindProgress>& rewind) {
  CO_TRY(co_await server.read());
  CO_TRY(co_await master.read());
  master.state.executed = master.state.executed.united(master.state.committing);
  auto copy = server.state;  // as it will be
  copy.executed = master.state.executed;
  copy.binlog_state = master.state.binlog_state;
  if (is_standby_master(operation, server)) {
    copy.outside_channels.clear();
  }
  if (auto obstacle = recovery::find_obstacle(copy, master.state)) {
    co_return std::move(*obstacle);
  }
  if (operation.options.is_new_server) {
    if (co_await check_empty(operation, server)) {
      co_return Result<void>();
    }
  }
  auto extra = recovery::find_extra_transactions(server.state, master.state);
  const auto overtaken = overtaken_errant(operation, server, master);
  std::ranges::transform(overtaken, std::back_inserter(extra.ranges), &MariadbGtid::to_string);
  extra.count += overtaken.size();
  const auto unapplied = server.state.received.subtracted(server.state.executed).subtracted(transactions_of(master));
  if (!unapplied.empty()) {
    extra.ranges.push_back(unapplied.to_string() + " in its relay log");
  }
  if (server.state.executed.empty() && server.state.binlog_state.empty()) {
    if (!co_await check_has_no_data(server)) {
      extra.ranges.emplace_back("whatever it holds, since it has no GTIDs to compare");
    }
  }
  operation.report.destroyed = recovery::own_extra_gtids(server.state, master.state);
  operation.report.lines = extra.ranges;
  operation.report.extra_transactions = extra.count;
  const bool is_covered = rewind && is_covered_by(*rewind, server, master);
  const bool may_reuse_gtids = rewind && rewind->stage == RewindProgress::Stage::verified;
  // The verdict says nothing of a server without GTIDs, but an automatic rebuild repeats the copy that has emptied it.
  const bool is_proved = !may_reuse_gtids && overtaken.empty() &&
                         (extra.count > 0 || operation.request.unacknowledged) &&
                         has_only_unacknowledged(operation, server, master);
  operation.report.saved_to = is_covered && rewind->stage != RewindProgress::Stage::replaced ? rewind->saved_to : "";
  operation.report.loses_data = !unapplied.empty() || (!extra.empty() && !is_covered && !is_proved);
  if (operation.report.loses_data && !operation.request.accept_data_loss) {
    std::string advice;
    if (extra.count > 0 && overtaken.empty()) {
      advice = co_await export_advice(server, master);
    }
    co_return refusal(
        Refusal::data_loss,
        "a rebuild would destroy transactions of {} that {} lacks: {}. Save what you need from its binary logs{}",
        server.key(), master.key(), join(extra.ranges, ", "), advice);
  }
  co_return Result<void>();
}

// With --accept-data-loss an operator may have exported them already, so there a failure is overridden by --force.
Done save_losses(Operation& operation, Server& server, const Server& master, mysql::Credentials account) {
  auto& report = operation.report;
  const bool is_required = !operation.request.accept_data_loss;
  if (report.extra_transactions == 0 || operation.options.save_directory.empty()) {
    co_return report.extra_transactions > 0 && is_required ? refusal("RebuildSaveDirectory is not set")
                                                           : Result<void>();
  }
  if (server.connect_options().model || !report.saved_to.empty()) {
    co_return Result<void>();
  }
  const auto begun = Clock::now();
  const auto saved = co_await save_extra_transactions(operation, server, master, std::move(account));
  if (saved) {
    report.saved_to = *saved;
    operation.step(recovery::Step::save_evidence, begun, server.key(), "its extra transactions are saved in " + *saved);
    co_return Result<void>();
  }
  const auto problem = format("the extra transactions of {} cannot be saved: {}", server.key(), text_of(saved.error()));
  if (is_required || !operation.request.force) {
    co_return refusal("{}{}", problem, is_required ? "" : "; --force destroys them regardless");
  }
  report.warnings.push_back(problem);
  co_return Result<void>();
}

std::string describe_losses(const Report& report) {
  return report.lines.empty() ? std::string()
                              : "; destroyed: " + join(report.lines, ", ") +
                                    (report.saved_to.empty() ? "" : "; saved in " + report.saved_to);
}

}  // namespace topology::operations
