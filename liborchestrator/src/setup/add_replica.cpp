// Adds a replica: the administrator's login prepares the server, and the leader copies or attaches it.
#include <fmt/ranges.h>

#include <algorithm>
#include <span>

#include "net/try.hpp"
#include "setup/contents.hpp"
#include "setup/copies.hpp"
#include "setup/new_server.hpp"
#include "setup/replica_preparation.hpp"
#include "setup/work.hpp"
#include "topology/detail/shell_command.hpp"
#include "topology/remedy.hpp"
#include "topology/text.hpp"

namespace orchestrator::setup {
namespace {

// mariadb-install-db creates an empty schema `test`.
constexpr auto first_schema_query =
    "SELECT SCHEMA_NAME FROM information_schema.SCHEMATA WHERE SCHEMA_NAME NOT IN ('mysql', 'sys', "
    "'information_schema', 'performance_schema', '#mysql50#lost+found', '#mysql50#.rebuild') AND (SCHEMA_NAME <> "
    "'test' "
    "OR EXISTS (SELECT 1 FROM information_schema.TABLES WHERE TABLE_SCHEMA = 'test') "
    "OR EXISTS (SELECT 1 FROM information_schema.ROUTINES WHERE ROUTINE_SCHEMA = 'test') "
    "OR EXISTS (SELECT 1 FROM information_schema.EVENTS WHERE EVENT_SCHEMA = 'test')) ORDER BY 1 LIMIT 1";

template <class Value>
Result<void> outcome_of(const ControlResult<Value>& answer) {
  return answer ? Result<void>() : as_failure(answer.error());
}

Result<void> run_with_progress(Control& node, const topology::operations::Request& request, const Print& print) {
  const auto show = [&](const topology::recovery::StepReport& step) {
    print("    " + topology::log_text(step.message) + "\n");
  };
  const auto report = blocking(node.run(request, show));
  if (!report) {
    return outcome_of(report);
  }
  for (const auto& warning : report->warnings) {
    print("    warning: " + topology::log_text(warning) + "\n");
  }
  return report->has_errors() ? failure("{}", report->errors.empty() ? report->message : report->errors.front())
                              : Result<void>();
}

Configuration as_administrator(const Configuration& configuration, const ReplicaPreparation& preparation) {
  auto access = settings_for(preparation.master, configuration);
  access.topology.servers.clear();
  access.ports = {};
  access.topology.user = preparation.administrator.user;
  access.topology.password = Secret(preparation.administrator.password);
  return access;
}

class AddReplica final : public Plan::Work {
 public:
  AddReplica(Options given, NewReplica wanted) : Work(std::move(given), "add-replica"), wanted_(std::move(wanted)) {}
  // On the leader, whose caller asks for the copy or the attachment.
  AddReplica(const Configuration& configuration, const ReplicaPreparation& preparation)
      : Work(as_administrator(configuration, preparation), "add_replica()"),
        wanted_(preparation.replica),
        installation_{.file = "the node's configuration", .configuration = configuration},
        master_(preparation.master) {}

  ControlResult<ReplicaPlan> run_stage(ReplicaPreparation::Stage stage) {
    using Stage = ReplicaPreparation::Stage;
    print = [](const std::string&) {};
    const auto planned = stage == Stage::finish ? Result<Plan>(Plan()) : plan();
    auto done = !planned ? Result<void>(planned.error()) : stage == Stage::finish ? scan_cluster() : Result<void>();
    if (!done) {
      return ControlError{ControlErrc::refused, for_caller(done.error(), options).context};
    }
    done = stage == Stage::finish ? finish() : stage == Stage::prepare ? carry_out(steps) : done;
    if (!done) {
      return ControlError{ControlErrc::failed, for_caller(done.error(), options).context};
    }
    ReplicaPlan result{key(), master_, method_, planned->description, planned->steps};
    for (const auto& [server, lines] : planned->option_lines) {
      for (const auto& line : lines) result.option_lines.push_back(line.name + "=" + line.value);
    }
    return result;
  }

  Result<Plan> plan() {
    auto done = installation_.configuration ? Result<void>() : find_node();
    done = done ? scan_cluster() : done;
    done = done ? read_server() : done;
    const auto filling = !done         ? done.error()
                         : is_member() ? Result<Filling>(Filling::own_position)
                                       : choose_filling(server_, cluster.servers());
    TRY_ASSIGN(const auto settings,
               filling ? plan_replica_settings(cluster, options, server_.instance) : filling.error());
    const auto& lines = settings.option_lines.at(key());
    needs_lines_ = !lines.empty();
    if (is_member()) {
      add(settings.steps);
    } else if (needs_restart(lines)) {
      return failure("{} needs settings that take a restart; nothing was changed.\n{}", name(),
                     describe_option_lines(settings, key(), "then restart it"));
    } else if (done = add_steps(*filling, settings.steps); !done) {
      return done.error();
    }
    return Plan{
        describe(*filling) +
            describe_option_lines(settings, key(), needs_restart(lines) ? "then restart it" : "no restart is needed"),
        shown_steps(), settings.option_lines, nullptr};
  }

  // A copy restarts the server, which loses the variables that are not in its option file yet.
  Result<void> finish() override {
    auto done = read_server();
    const auto settings = done ? plan_replica_settings(cluster, options, server_.instance) : done.error();
    done = settings ? carry_out(settings->steps) : settings.error();
    if (!done) {
      return done;
    }
    if (const auto* const channel = server_.instance.primary_channel();
        channel == nullptr || !channel->is_replicating()) {
      return failure("{} does not replicate; orchestrator-client status says why", name());
    }
    // The leader may have read the server's settings before they were set, and would keep them for minutes.
    if (installation_.node) {
      static_cast<void>(blocking(installation_.node->check_readiness(wanted_.cluster)));
    }
    print(fmt::format("\n{} is a replica of {}. {} it catch up:\n  {}\n", name(), topology::log_text(wanted_.cluster),
                      needs_lines_ ? "Edit its option file, and watch" : "Watch",
                      topology::log_text(topology::client_command("status", wanted_.cluster))));
    return {};
  }

 private:
  [[nodiscard]] const InstanceKey& key() const { return server_.instance.key; }
  [[nodiscard]] std::string name() const { return topology::log_text(key().to_string()); }
  [[nodiscard]] bool is_member() const {
    return std::ranges::count(cluster.servers(), key(), &topology::Instance::key) > 0;
  }

  [[nodiscard]] std::string describe(Filling filling) const {
    const auto master = topology::log_text(master_.to_string());
    if (is_member()) {
      return fmt::format("{} is in the cluster of {} already.\n", name(), master);
    }
    return filling == Filling::copy
               ? fmt::format("{} is empty. It gets a copy of {}, which replaces its accounts, and is restarted.\n",
                             name(), master)
               : fmt::format("{} keeps its data, and replicates from {} after {}.\n", name(), master,
                             topology::log_text(wanted_.position.empty() ? server_.instance.executed_gtid_set
                                                                         : wanted_.position));
  }

  Result<void> find_node() {
    auto found = find_installation(options, wanted_.cluster);
    TRY(found ? check_may_change(*found) : found.error());
    if (!found->node) {
      return failure_from(as_failure(found->why_no_node), "add-replica needs a running orchestrator: {}",
                          found->why_no_node.message);
    }
    if (!found->configuration) {
      return failure("the accounts of the running orchestrator are not known; name its configuration with --config");
    }
    installation_ = std::move(*found);
    const auto health = blocking(installation_.node->health(wanted_.cluster));
    if (!health || health->size() != 1 || !health->front().master) {
      return health ? failure("{} has no master; see orchestrator-client status", wanted_.cluster) : outcome_of(health);
    }
    master_ = *health->front().master;
    return {};
  }

  Result<void> scan_cluster() {
    TRY(cluster.scan(master_));
    if (!cluster.names_of(cluster.master().key).contains(master_)) {
      return failure(
          "{0} replicates from {1}. If that server is outside the cluster, add {2}; otherwise the master has "
          "changed, so try again",
          master_.to_string(), cluster.master().key.to_string(),
          topology::shell_command("--source {}", cluster.master().key.to_string()));
    }
    return Result<void>();
  }

  Result<void> read_server() {
    auto instance = cluster.read(wanted_.server);
    TRY_ASSIGN(const auto schema, instance ? cluster.text(instance->key, first_schema_query) : instance.error());
    server_ = {std::move(*instance), schema, wanted_.position};
    return key() == cluster.master().key ? failure("{} is the master", name()) : Result<void>();
  }

  Result<void> check_copy() {
    const auto& hooks = installation_.configuration->hooks;
    const bool is_mariadb = cluster.master().version.is_mariadb();
    const auto obstacle = is_mariadb && hooks.rebuild.empty()
                              ? installation_.file.string() + " has no RebuildProcesses for these servers"
                              : find_copy_obstacle(cluster, options, installation_, master_, wanted_.server);
    if (obstacle.empty()) {
      return {};
    }
    return failure(
        "{} cannot be copied: {}. Nothing was changed. Correct that, or restore a backup on {}{}", master_.to_string(),
        obstacle, name(),
        is_mariadb && hooks.copies_only_mariadb() ? ".\n" + describe_ssh_preparation({master_, wanted_.server}) : "");
  }

  Result<void> check_contents(const Accounts& accounts) {
    constexpr std::size_t most_names = 20;
    const auto& instance = server_.instance;
    const auto position = topology::TransactionSet::parse(
        instance.version.flavour, wanted_.position.empty() ? instance.executed_gtid_set : wanted_.position);
    const auto missing = wanted_.accepts_differences ? std::vector<std::string>()
                                                     : find_missing_objects(cluster, key(), position.value(), accounts);
    if (!missing || missing->empty()) {
      return missing ? Result<void>() : missing.error();
    }
    return failure(
        "{} lacks what {} has: {}{}. Nothing was changed. Complete the restore, and create the accounts after SET "
        "sql_log_bin = 0. If the server does not need them as the master, add --accept-differences",
        name(), master_.to_string(), fmt::join(std::span(*missing).first(std::min(missing->size(), most_names)), ", "),
        missing->size() > most_names ? fmt::format(" and {} more", missing->size() - most_names) : "");
  }

  Result<void> begin_joining() {
    return outcome_of(blocking(installation_.node->begin_joining(wanted_.cluster, wanted_.server)));
  }

  Result<void> add_steps(Filling filling, const Steps& settings) {
    const auto accounts = accounts_in(settings_for(master_, *installation_.configuration));
    if (settings_for(key(), *installation_.configuration).topology.user != accounts.topology.user) {
      return failure(
          "the nodes would not log in to {} as {}; add it to the Match of the cluster's entry in Servers, and reload",
          name(), accounts.topology.user);
    }
    const auto possible = filling == Filling::copy ? check_copy() : check_contents(accounts);
    TRY_ASSIGN(const auto logins,
               possible ? plan_replica_accounts(cluster, key(), accounts, filling) : possible.error());
    add(logins);
    add(settings);
    if (filling == Filling::stated_position) {
      steps.push_back(
          {fmt::format("{}: set its position to {}", name(), wanted_.position), [this] { return set_position(); }});
    }
    method_ = filling == Filling::copy ? ReplicaPlan::Method::copy : ReplicaPlan::Method::attach;
    if (!installation_.node) {
      return {};
    }
    steps.push_back({"orchestrator: discover " + name(), [this] { return begin_joining(); }});
    namespace operations = topology::operations;
    auto request = filling == Filling::copy ? operations::rebuild(key(), operations::RebuildMethod::copy)
                                            : operations::attach_replica(key(), master_);
    request.destination = master_;
    steps.push_back({fmt::format("orchestrator: {} {} {}", request.operation, name(), master_.to_string()),
                     [this, request] { return run_on_leader(request); }});
    return {};
  }

  Result<void> set_position() {
    const auto& version = server_.instance.version;
    const auto position = topology::TransactionSet::parse(version.flavour, wanted_.position).value();
    const auto* const variable = version.is_mariadb() ? "gtid_slave_pos" : "gtid_purged";
    return cluster.change(key(), topology::mysql::SetVariable{variable, position.to_string()});
  }

  // The leader may have another name for the server.
  Result<void> run_on_leader(topology::operations::Request request) {
    const auto known = blocking(installation_.node->topology(wanted_.server.to_string()));
    request.instance = known && known->size() == 1 ? known->front().key : wanted_.server;
    return run_with_progress(*installation_.node, request, print);
  }

  NewReplica wanted_;
  Installation installation_;
  InstanceKey master_;  // by the leader's name for it
  NewServer server_;
  ReplicaPlan::Method method_ = ReplicaPlan::Method::none;
  bool needs_lines_ = false;
};

}  // namespace

Result<Plan> plan_replica(Options options, NewReplica replica) {
  if (!replica.server.is_valid() || replica.cluster.empty()) {
    return failure("a new replica needs a server and a cluster");
  }
  const auto work = std::make_shared<AddReplica>(std::move(options), std::move(replica));
  auto planned = work->plan();
  if (!planned) {
    return for_caller(planned.error(), work->options);
  }
  planned->work = work;
  return planned;
}

ControlResult<ReplicaPlan> prepare_replica(const Configuration& configuration, const ReplicaPreparation& preparation) {
  return AddReplica(configuration, preparation).run_stage(preparation.stage);
}

}  // namespace orchestrator::setup
