// Looks at the master and its replicas once more before it changes anything: two of them must not take writes.
#include "topology/recovery/read_only_master.hpp"

#include <algorithm>
#include <boost/asio/this_coro.hpp>
#include <map>

#include "core/outside_channels.hpp"
#include "engine/journaled_terms.hpp"
#include "engine/reopening.hpp"
#include "engine/run_all.hpp"
#include "engine/write_terms.hpp"
#include "operations/failover/recovery_context.hpp"
#include "recovery/transactions.hpp"
#include "safety/rules.hpp"
#include "topology/recovery/fence.hpp"
#include "topology/recovery/journal.hpp"

namespace topology::recovery {

namespace asio = boost::asio;
using std::chrono::steady_clock;

namespace {

bool replicates(const ServerState& state) noexcept {
  return std::ranges::any_of(state.channels, [](const auto& channel) { return is_started(channel.io_thread); });
}

class MasterOpening {
 public:
  MasterOpening(const asio::any_io_executor& executor, ReadOnlyMaster master, const RecoveryOptions& options,
                Ports ports)
      : master_(std::move(master)), context_(executor, ports, options), server_(context_.engine.server(master_.key)) {
    context_.engine.journaled_term = operations::read_term(
        master_.journal, {.writer = master_.key, .holders = master_.holders, .needs_proof = master_.rules.needs_proof});
    context_.report.uid = master_.uid;
    context_.report.failed = master_.key;
    if (master_.identity) {
      server_.expect(*master_.identity);
    }
  }

  asio::awaitable<RecoveryReport> run();

 private:
  using Task = asio::awaitable<void>;

  asio::awaitable<bool> prepare();
  asio::awaitable<bool> look();
  asio::awaitable<bool> open();
  Task read_master(Result<void>& read);
  void judge_master(const Result<void>& read);
  void refuse(RecoveryEnd end, const InstanceKey& instance, std::string reason);

  ReadOnlyMaster master_;
  RecoveryContext context_;
  operations::Server& server_;  // the master
  std::vector<operations::Server*> replicas_;
  bool is_open_ = false;
};

void MasterOpening::refuse(RecoveryEnd end, const InstanceKey& instance, std::string reason) {
  context_.report.end = end;
  context_.failed(Step::look_again, steady_clock::now(), instance, std::move(reason));
}

asio::awaitable<bool> MasterOpening::prepare() {
  JournalEntry entry{.step = Step::save_evidence, .instance = master_.key, .message = master_.evidence};
  const bool saved = co_await context_.begin(std::move(entry));
  if (!saved || read_journal(master_.journal).has_begun) {
    co_return saved;
  }
  for (const auto step : {Step::detection_hooks, Step::pre_hooks}) {
    const auto consent = co_await context_.ask_hooks(step);
    if (consent == RecoveryContext::Consent::refused) {
      co_return false;
    }
  }
  co_return true;
}

// ---- Looking -------------------------------------------------------------------------------------------------------

asio::awaitable<void> MasterOpening::read_master(Result<void>& read) {
  read = co_await server_.read();
}

void MasterOpening::judge_master(const Result<void>& read) {
  const auto& state = server_.state;
  if (!read) {
    refuse(RecoveryEnd::failed, master_.key, read.error().message());
  } else if (replicates(state)) {
    refuse(RecoveryEnd::outdated, master_.key, "replicates from " + state.channels.front().source.to_string());
  } else if (const auto* const channel = started_named_channel(state);
             channel != nullptr && state.read_only && !outside_source_of(context_.engine, server_)) {
    refuse(RecoveryEnd::outdated, master_.key, "replicates as a standby from " + channel->source.to_string());
  } else {
    is_open_ = !state.read_only;
  }
}

asio::awaitable<bool> MasterOpening::look() {
  const auto begun = steady_clock::now();
  std::vector<Task> tasks;
  auto read = Result<void>();
  tasks.push_back(read_master(read));
  for (const auto& replica : master_.replicas) {
    replicas_.push_back(&context_.engine.server(replica));
    if (const auto probed = context_.engine.terms().last_probe(replica)) {
      replicas_.back()->expect(identity_of(*probed));  // it may be given the semi-sync role
    }
  }
  tasks.push_back(context_.engine.read_all(replicas_));
  co_await run_all(std::move(tasks));
  if (read) {
    read = co_await await_restarted_replicas(context_.engine, server_, replicas_, master_.holders);
  }
  judge_master(read);
  if (!context_.report.errors.empty()) {
    co_return false;
  }
  if (is_open_ && master_.journal.empty()) {
    refuse(RecoveryEnd::master_is_alive, master_.key, "takes writes already");
    co_return false;
  }
  const auto assessed = co_await assess_reopening(context_.engine, server_, replicas_, master_);
  if (!assessed) {
    refuse(RecoveryEnd::failed, master_.key, assessed.error().message());
    co_return false;
  }
  if (auto veto = first_veto(safety::may_take_writes(*assessed, safety::Occasion::reopening)); !veto.empty()) {
    refuse(RecoveryEnd::refused, master_.key, std::move(veto));
    co_return false;
  }
  context_.done(Step::look_again, begun, master_.key, is_open_ ? "takes writes already" : "answers and is read-only");
  co_return true;
}

// ---- Opening -------------------------------------------------------------------------------------------------------

asio::awaitable<bool> MasterOpening::open() {
  if (!is_open_) {
    JournalEntry entry{.step = Step::promote, .instance = master_.key, .message = "opening it for writes again"};
    if (!co_await context_.begin(std::move(entry))) {
      co_return false;
    }
    const auto begun = steady_clock::now();
    const auto running = context_.show_running(Step::promote, master_.key, "opening it for writes again");
    const auto restored = co_await restore_roles(context_.engine, server_, replicas_, master_);
    if (!restored) {
      context_.failed(Step::promote, begun, master_.key, "cannot restore semi-sync: " + restored.error().message());
    }
    if (!restored && master_.rules.needs_proof) {
      co_return false;
    }
    auto opened = co_await store_reopening(context_.engine, server_, replicas_, master_);
    if (opened) {
      mysql::Change writable = mysql::SetWriteAccess{mysql::WriteAccess::writable};
      opened = co_await context_.engine.attempt(server_, std::move(writable));
    }
    if (!opened) {
      context_.failed(Step::promote, begun, master_.key, opened.error().message());
      co_return false;
    }
    context_.done(Step::promote, begun, master_.key, "takes writes again");
    mysql::Change persist = mysql::PersistRole();
    const auto persisted = co_await context_.engine.attempt(server_, std::move(persist));
    if (!persisted) {
      context_.failed(Step::promote, begun, master_.key,
                      "may be read-only after a restart: " + persisted.error().message());
    }
  }
  context_.report.successor = master_.key;
  context_.report.end = RecoveryEnd::recovered;
  co_return true;
}

asio::awaitable<RecoveryReport> MasterOpening::run() {
  const auto nothing = []() -> Task { co_return; };
  if (!co_await context_.claim(RecoveryContext::Start::anew, nothing)) {
    co_return std::move(context_.report);
  }
  bool goes_on = co_await prepare();
  if (goes_on) {
    goes_on = co_await look();
  }
  if (goes_on) {
    goes_on = co_await open();
  }
  if (goes_on) {
    co_await context_.publish(master_.key);
  }
  co_await context_.finish();
  co_return std::move(context_.report);
}

}  // namespace

asio::awaitable<RecoveryReport> open_master(ReadOnlyMaster master, RecoveryOptions options, Ports ports) {
  const auto executor = co_await asio::this_coro::executor;
  MasterOpening opening(executor, std::move(master), options, ports);
  co_return co_await opening.run();
}

}  // namespace topology::recovery
