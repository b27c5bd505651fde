// Runs a recovery with ports that record nothing, on a model of the servers.
#include "supervisor/recovery/recovery_model.hpp"

#include <boost/asio/this_coro.hpp>

#include "operations/accounts.hpp"
#include "policy/planning.hpp"
#include "policy/recovered_kind.hpp"
#include "topology/mysql/server_control.hpp"

namespace topology::supervisor {

namespace asio = boost::asio;

namespace {

class ModelPorts final : public recovery::Journal,
                         public recovery::Publication,
                         public recovery::Hooks,
                         public recovery::Witness {
 public:
  asio::awaitable<Result<std::uint64_t>> claim() override { co_return 1U; }
  asio::awaitable<Result<void>> record(recovery::JournalEntry /*entry*/) override { co_return Result<void>(); }
  asio::awaitable<bool> may_act() override { co_return true; }
  asio::awaitable<Result<void>> finish(const recovery::RecoveryReport& /*report*/) override {
    co_return Result<void>();
  }
  asio::awaitable<Result<void>> publish(InstanceKey /*successor*/, std::uint64_t /*epoch*/) override {
    co_return Result<void>();
  }
  asio::awaitable<Result<bool>> run(recovery::Step /*step*/, const recovery::RecoveryReport& /*report*/) override {
    co_return false;
  }
  asio::awaitable<Judgement> look(std::chrono::steady_clock::time_point /*deadline*/) override {
    co_return Judgement{FailureVerdict::dead, "assumed for the dry run", {}};
  }
};

// A requested candidate whose login the master refuses may still be able to catch up from a sibling.
asio::awaitable<void> predict_candidate_login(const FleetView& view, operations::Options options, InstanceKey key,
                                              std::shared_ptr<mysql::ServerModel> model) {
  const auto index = view.topology->find(key);
  const auto* const seen = index ? view.topology->node(*index).instance() : nullptr;
  if (seen == nullptr || seen->primary_channel() == nullptr || seen->primary_channel()->last_io_errno == 0) {
    co_return;
  }
  options.connect_options = [model, real = options.connect_options](const InstanceKey& server) {
    auto connect = real(server);
    connect.model = model;
    return connect;
  };
  const auto executor = co_await asio::this_coro::executor;
  operations::Operation operation(executor, operations::Request("", key), view.topology, std::move(options),
                                  operations::Ports());
  auto& candidate = operation.server(key);
  if (co_await candidate.read()) {
    co_await predict_login(operation, candidate, *seen->primary_channel(), candidate);
  }
}

}  // namespace

asio::awaitable<RecoveryPlan> run_on_model(const FleetView& view, const FailureDetails& details, RecoveryOrder order,
                                           std::shared_ptr<mysql::ServerModel> model) {
  RecoveryPlan plan;
  for (const auto& [key, note] : *view.notes) {
    if (note.applier_error != 0) {
      model->applier_errors.emplace(key, note.applier_error);
    }
  }
  auto options = details.settings.recovery;
  if (!model->awaits_backlogs) {
    options.apply_timeout = std::chrono::milliseconds(500);  // a model applies at once or never
  }
  options.connect_options = [&plan, model, real = options.connect_options](const InstanceKey& key) {
    auto connect = real(key);
    connect.model = model;
    connect.on_statement = [&plan](const InstanceKey& to, const std::string& text) {
      plan.statements.push_back({to, text});
    };
    return connect;
  };
  ModelPorts none;
  const recovery::Ports ports{none, none, none, none};
  const RecoveryRun run{.order = order};
  std::string uid = "dry-run";
  plan.report = co_await carry_out(view, details, run, std::move(uid), std::move(options), ports);
  if (plan.report.choice.verdicts.empty()) {  // an intermediate master has no successor to choose
    plan.report.choice = planned_choice(view, details, order);
  }
  plan.tree = operations::modeled_tree(*view.topology, details.finding.key, *model);
  plan.finding = details.finding;
  co_return plan;
}

asio::awaitable<RecoveryPlan> recover_on_model(Context& context, Finding finding, RecoveryOrder order) {
  const auto view = context.view();
  const auto& detector = context.monitor.detector();
  const FailureDetails details{finding, context.policy, detector.last_seen(finding.key), detector.pings(finding.key)};
  const auto model = std::make_shared<mysql::ServerModel>();
  model->awaits_backlogs = order.may_live;
  const auto failed = context.discovery.observation(finding.key);
  if (!failed || !failed->check.last_check_valid) {
    model->servers[finding.key].is_dead = true;
  } else if (!order.may_live && kind_of(finding) != RecoveredKind::read_only_master) {
    model->assumed_dead.insert(finding.key);
    const auto executor = co_await asio::this_coro::executor;
    auto connect = context.policy.recovery.connect_options(finding.key);
    connect.model = model;
    const auto deadline = std::chrono::steady_clock::now() + context.policy.recovery.connect_timeout;
    [[maybe_unused]] const auto read = co_await mysql::ServerControl::connect(executor, std::move(connect), deadline);
  }
  if (order.may_live && order.candidate) {
    co_await predict_candidate_login(view, context.policy.operations, *order.candidate, model);
  }
  co_return co_await run_on_model(view, details, std::move(order), model);
}

}  // namespace topology::supervisor
