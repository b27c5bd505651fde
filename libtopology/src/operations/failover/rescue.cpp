// Fetches a dead master's last transactions from a donor: docs/how-to/rescue.md.
//
// The chosen replica has caught up with all others, so the donor need only supply what follows. A rescue runs only if
// the master's host refuses connections, because only then is its binary log final. It is tried once, within its own
// timeout, and its failure does not end the failover.
#include <algorithm>
#include <boost/asio/this_coro.hpp>
#include <utility>

#include "control/control_statements.hpp"
#include "net/try.hpp"
#include "operations/accounts.hpp"
#include "operations/failover/successor_search.hpp"
#include "operations/functions.hpp"
#include "recovery/donor.hpp"
#include "recovery/following.hpp"
#include "recovery/transactions.hpp"

namespace topology::recovery {

namespace asio = boost::asio;
using std::chrono::steady_clock;

namespace {

using DonorSession = Result<std::unique_ptr<mysql::ServerControl>>;

// A donor needs only the replication account, if that is configured. MySQL 8.4 may refuse an unknown user with error
// 1524 instead of 1045 (seen on 8.4.2).
asio::awaitable<DonorSession> connect_to_donor(operations::Operation& engine, operations::Server& successor,
                                               mysql::ConnectOptions connect, mysql::Deadline deadline) {
  const auto executor = co_await asio::this_coro::executor;
  connect.expected_identity.reset();
  auto session = co_await mysql::ServerControl::connect(executor, connect, deadline);
  if (session || !is_from_server(session.error())) {
    co_return session;
  }
  mysql::SourceChange known;
  known.channel = successor.prior.channel;
  const auto found = co_await find_present_account(engine, successor, known);
  if (found && known.credentials) {
    connect.use_only(*known.credentials);
    session = co_await mysql::ServerControl::connect(executor, std::move(connect), deadline);
  }
  co_return session;
}

// Logs from before a reset of the master have its GTIDs too, but other transactions at other offsets.
asio::awaitable<Result<void>> check_offset(mysql::ServerControl& donor, BinlogCoordinates end, TransactionSet applied,
                                           mysql::Deadline deadline) {
  const auto mismatch = operations::refusal("its binary logs have no transaction that begins at {}", end);
  if (donor.version().is_mariadb()) {
    auto question = format("SELECT BINLOG_GTID_POS({}, {})", mysql::quoted(end.file), end.position);
    CO_TRY_ASSIGN(const auto rows, co_await donor.select(question, question, deadline));
    const auto text = rows.empty() ? std::nullopt : rows.row(0).get(std::size_t{0});
    const auto before = TransactionSet::parse(Flavour::mariadb, text.value_or(""));
    co_return text && before && applied.contains(*before) ? Result<void>() : mismatch;
  }
  mysql::LogRange range{.from = end, .channel = {}, .events = 1};
  const auto events = co_await donor.read_log_events(std::move(range), deadline);
  if (!events) {
    co_return events.error().code == Errc::query_failed ? mismatch : events.error();
  }
  const auto is_between_transactions = [](const mysql::LogEvent& event) {
    return event.type.starts_with("Gtid") || event.type == "Rotate" || event.type == "Stop" ||
           event.type == "Previous_gtids" || event.type == "Format_desc";
  };
  co_return std::ranges::all_of(*events, is_between_transactions) ? Result<void>() : mismatch;
}

asio::awaitable<Result<TransactionSet>> read_donor_log(mysql::ServerControl& donor, const LostMaster& lost,
                                                       mysql::Deadline deadline) {
  const auto id = co_await donor.read_variable("server_id", deadline);
  if (!id || *id == std::to_string(lost.instance->server_id)) {
    co_return id ? operations::refusal("it has the server_id of {}, and needs one of its own", lost.key) : id.error();
  }
  std::string name = donor.version().is_mariadb() ? "gtid_binlog_state" : "gtid_executed";
  const auto text = co_await donor.read_variable(std::move(name), deadline);
  co_return text ? TransactionSet::parse(donor.version().flavour, *text) : text.error();
}

class DonorRescue {
 public:
  DonorRescue(Failover& failover, const ChosenReplica& chosen)
      : failover_(failover), successor_(*chosen.replica), has_(chosen.transactions) {}

  asio::awaitable<void> run();
  [[nodiscard]] const TransactionSet& rescued() const noexcept { return rescued_; }

 private:
  asio::awaitable<Result<void>> fetch(BinlogCoordinates end, steady_clock::time_point deadline);

  Failover& failover_;
  RecoveryContext& context_ = failover_.context;
  const LostMaster& lost_ = failover_.lost;
  ReplicaSession& successor_;
  const TransactionSet& has_;  // the successor's transactions before the rescue
  TransactionSet rescued_;
};

asio::awaitable<Result<void>> DonorRescue::fetch(BinlogCoordinates end, steady_clock::time_point deadline) {
  const auto begun = steady_clock::now();
  DonorRequest request{successor_.key(), has_, end.file};
  const auto started = co_await failover_.options.start_donor(std::move(request));
  if (!started || !*started || !failover_.liveness.is_dead()) {
    co_return started ? Result<void>() : started.error();
  }
  const auto donor = **started;
  auto connect = failover_.options.connect_options(lost_.key);
  connect.server = donor;
  const auto session = co_await connect_to_donor(context_.engine, successor_.server(), std::move(connect), deadline);
  if (!session) {
    co_return session.error();
  }
  const auto logged = co_await read_donor_log(**session, lost_, deadline);
  const auto wanted = logged ? transactions_to_rescue(lost_, has_, *logged) : logged;
  auto done = wanted ? Result<void>() : wanted.error();
  if (done && !wanted->empty() && !end.empty()) {
    done = co_await check_offset(**session, end, has_, deadline);
  }
  if (!done) {
    co_return operations::explained(done.error(), "donor {}", donor);
  }
  if (wanted->empty()) {
    context_.done(Step::catch_up, begun, successor_.key(), format("has all that donor {} has", donor));
    co_return done;
  }
  JournalEntry entry{.step = Step::catch_up, .instance = successor_.key()};
  entry.message = format("replicating from donor {}", donor);
  entry.facts.emplace_back(donor_fact, donor.to_string());
  if (!co_await context_.begin(std::move(entry))) {
    co_return done;
  }
  auto all = has_.united(*wanted);
  done = co_await successor_.waits.rescue(donor, std::move(all), deadline);
  const auto& executed = successor_.candidate().state.executed;
  rescued_ = executed.subtracted(has_);
  if (!rescued_.empty()) {
    context_.done(Step::catch_up, begun, successor_.key(),
                  format("has rescued {} from donor {}", describe_missing(executed, has_), donor));
  }
  co_return done ? done
                 : operations::explained(done.error(), "lacks {} of donor {}",
                                         describe_missing(has_.united(*wanted), executed), donor);
}

asio::awaitable<void> DonorRescue::run() {
  const auto begun = steady_clock::now();
  const auto running = context_.show_running(Step::catch_up, successor_.key(), "rescuing the last transactions");
  BinlogCoordinates end;
  for (const auto& replica : failover_.replicas.all()) {
    const auto* const channel = replica->channel();
    if (replica->is_usable() && channel != nullptr && is_from(*channel, lost_) &&
        has_.contains(replica->candidate().state.executed)) {
      // Empty coordinates are not ordered.
      end = end.empty() ? channel->exec_coordinates : std::max(end, channel->exec_coordinates);
    }
  }
  const auto deadline = begun + failover_.options.rescue_timeout;
  const auto done = co_await fetch(std::move(end), deadline);
  if (!done && failover_.liveness.is_dead()) {
    context_.failed(Step::catch_up, begun, successor_.key(), "the rescue failed: " + operations::text_of(done.error()));
  }
}

}  // namespace

asio::awaitable<TransactionSet> rescue_last_transactions(Failover& failover, const ChosenReplica& chosen) {
  co_await failover.replicas.refresh();
  const auto& successor = chosen.replica->candidate();
  const auto* const channel = chosen.replica->channel();
  if (!failover.context.is_refused() || failover.lost.instance == nullptr || !chosen.replica->is_usable() ||
      channel == nullptr) {
    co_return TransactionSet();
  }
  // The other replicas could not get the rescued transactions.
  if (!channel->uses_gtid() || !successor.state.log_replica_updates ||
      !why_cannot_apply(successor, failover.lost).empty()) {
    failover.context.failed(Step::catch_up, steady_clock::now(), chosen.replica->key(),
                            "nothing is rescued: it needs GTID replication, a running applier and " +
                                name_of_log_updates(successor.state.version));
    co_return TransactionSet();
  }
  DonorRescue rescue(failover, chosen);
  std::vector<LivenessCheck::Task> work;
  work.push_back(rescue.run());
  co_await failover.liveness.check_during(std::move(work), LivenessCheck::FirstCheck::now);
  co_await failover.replicas.refresh();
  co_return rescue.rescued();
}

}  // namespace topology::recovery

namespace topology::operations {
namespace {

Result<TransactionSet> logged_transactions(const ServerState& server) {
  return server.version.is_mariadb() ? TransactionSet::parse(Flavour::mariadb, server.binlog_state.to_string())
                                     : server.executed.united(server.committing);
}

// The copy was made between the two readings of the server.
Done check_donor(Operation& operation, Server& server, recovery::LostMaster seen, InstanceKey donor) {
  const auto before = logged_transactions(server.state).value().subtracted(server.state.committing);
  const auto deadline = Clock::now() + operation.options.connect_timeout + operation.options.statement_timeout;
  auto connect = operation.options.connect_options(server.key());
  connect.server = donor;
  mysql::SourceChange account;
  const auto found = co_await ask_for_account(operation, server, account);
  connect.use_only(found && account.credentials ? *account.credentials : connect.credentials);
  const auto session = co_await recovery::connect_to_donor(operation, server, connect, deadline);
  if (!session) {
    co_return session.error();
  }
  const auto copied = co_await recovery::read_donor_log(**session, seen, deadline);
  auto done = co_await server.read();
  if (!copied || !done) {
    co_return copied ? done : copied.error();
  }
  if (!copied->contains(before) || !logged_transactions(server.state).value().contains(*copied)) {
    co_return refusal("it has the transactions [{}], but {} had [{}]; it must serve the binary logs of that server",
                      *copied, server.key(), before);
  }
  const auto& position = seen.instance->self_coordinates;
  const auto& transactions = *copied;
  done = co_await recovery::check_offset(**session, position, transactions, deadline);
  for (const auto& node : operation.topology->nodes()) {
    const bool is_replica = node.master && operation.topology->node(*node.master).key() == server.key();
    const auto* const channel = is_replica && node.instance() != nullptr ? node.instance()->primary_channel() : nullptr;
    if (channel != nullptr && channel->user != connect.credentials.user) {
      operation.report.warnings.push_back(
          format("{} replicates as {}, which the donor needs too and which was not tried", node.key(), channel->user));
    }
  }
  co_return done;
}

}  // namespace

Done rehearse_rescue(Operation& operation, Server& server) {
  const auto begun = Clock::now();
  const auto index = operation.topology->find(server.key());
  const recovery::LostMaster seen{
      server.key(), index ? operation.topology->node(*index).observation->instance : nullptr, {}};
  if (!operation.options.start_donor) {
    co_return refusal("RescueProcesses is not set");
  }
  if (!seen.instance || !server.state.log_bin || logged_transactions(server.state).value().empty()) {
    co_return refusal("{} has logged no transaction with a GTID", server.key());
  }
  if (server.connect_options().model) {
    operation.report.message = format("RescueProcesses would run for {}", server.key());
    co_return Result<void>();
  }
  const auto replicas = operation.replicas_of(server.key());
  recovery::DonorRequest request{(replicas.empty() ? &server : replicas.front())->key(), server.state.executed,
                                 seen.instance->self_coordinates.file};
  const auto started = co_await operation.options.start_donor(seen.key, std::move(request));
  if (!started || !*started) {
    co_return refusal("{}", started ? "RescueProcesses have printed no HOST:PORT of a donor" : started.error().context);
  }
  const auto donor = **started;
  const auto done = co_await check_donor(operation, server, seen, donor);
  if (!done) {
    co_return explained(done.error(), "donor {}", donor);
  }
  operation.report.lines.push_back(format("donor {} served the binary logs of {} after {} ms", donor, server.key(),
                                          (Clock::now() - begun) / std::chrono::milliseconds(1)));
  co_return done;
}

}  // namespace topology::operations
