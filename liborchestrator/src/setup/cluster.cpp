// A discovery and a supervisor that never leads, on an event loop that runs only during a call.
#include "setup/cluster.hpp"

#include <fmt/ranges.h>

#include <algorithm>
#include <boost/asio/co_spawn.hpp>
#include <boost/asio/this_coro.hpp>

#include "net/try.hpp"
#include "net/wake_up.hpp"
#include "settings/fleet_settings.hpp"
#include "settings/recovery_policies.hpp"
#include "topology/detail/shell_command.hpp"
#include "topology/mysql/server_control.hpp"
#include "topology/mysql/server_model.hpp"
#include "topology/mysql/session.hpp"
#include "topology/text.hpp"

namespace orchestrator::setup {

namespace asio = boost::asio;
namespace mysql = topology::mysql;
using std::chrono::steady_clock;

namespace {

constexpr std::chrono::seconds call_timeout{60};

Configuration with_login(const Options& options, const mysql::Credentials& login) {
  Configuration configuration;
  configuration.topology.user = login.user;
  configuration.topology.password = Secret(login.password);
  configuration.topology.use_mutual_tls = !options.ca_file.empty();
  configuration.topology.ssl_ca_file = options.ca_file;
  configuration.recovery.master_cluster_filters = {"*"};
  return configuration;
}

// Debian's root logs in only over the socket. Debian also gives a host's own name a loopback address, so a server on
// this host sees the login come from 127.0.0.1.
std::string login_advice(const topology::Error& error) {
  constexpr unsigned host_not_allowed = 1130;
  if (error.code != topology::Errc::access_denied && error.number != host_not_allowed) {
    return "";
  }
  return "\nIf no administrator can log in over the network, run this as root on the master, with this host's address "
         "and a password, and add --user dba. The second account is for a server on this host.\n"
         "  CREATE USER 'dba'@'ADDRESS' IDENTIFIED BY 'PASSWORD', 'dba'@'127.0.0.1' IDENTIFIED BY 'PASSWORD';\n"
         "  GRANT ALL ON *.* TO 'dba'@'ADDRESS', 'dba'@'127.0.0.1' WITH GRANT OPTION;";
}

topology::DiscoveryPolicy on_request(const Configuration& configuration, const std::vector<InstanceKey>& ignored) {
  auto policy = discovery_policy(configuration);
  policy.ignore = [ignored](const InstanceKey& key) { return std::ranges::count(ignored, key) > 0; };
  policy.probing = topology::Probing::on_request;
  policy.max_kept_connections = 0;
  return policy;
}

asio::awaitable<Result<mysql::ResultSet>> send(mysql::ConnectOptions options, std::string statements) {
  const auto executor = co_await asio::this_coro::executor;
  const auto deadline = steady_clock::now() + call_timeout;
  const auto login_deadline = steady_clock::now() + std::chrono::seconds(5);
  CO_TRY_ASSIGN(const auto session, co_await mysql::Session::connect(executor, std::move(options), login_deadline));
  auto answer = co_await session->query(std::move(statements), deadline);
  co_await session->close(deadline);
  if (!answer || answer->failure) {
    co_return answer ? answer->failure->error : answer.error();
  }
  co_return std::move(answer->results.back());
}

asio::awaitable<Result<mysql::FailoverSettings>> read_settings(mysql::ConnectOptions options) {
  const auto executor = co_await asio::this_coro::executor;
  const auto deadline = steady_clock::now() + call_timeout;
  CO_TRY_ASSIGN(const auto control, co_await mysql::ServerControl::connect(executor, std::move(options), deadline));
  co_return co_await control->read_failover_settings(deadline);
}

asio::awaitable<bool> pause_briefly() {
  const auto executor = co_await asio::this_coro::executor;
  net::WakeUp timer(executor);
  co_await timer.wait_for(std::chrono::milliseconds(50));
  co_return true;
}

}  // namespace

Cluster::Cluster(const Options& options, const mysql::Credentials& login)
    : Cluster(with_login(options, login), options) {}

Cluster::Cluster(const Configuration& configuration, const Options& options)
    : policy_(supervisor_policy(configuration)),
      discovery_(loop_.get_executor(), on_request(configuration, options.ignored), policy_.probe, {}),
      predictor_(loop_.get_executor(), discovery_, policy_, topology::SupervisorPorts(*store_)),
      ignored_(options.ignored) {
  if (const auto source = options.source) {
    discovery_.set_boundary([source](const auto& /*server*/, const InstanceKey& name) { return name == source; });
    policy_.operations.connect_options = [source, plain = policy_.operations.connect_options](const InstanceKey& key) {
      auto connect = plain(key);
      connect.is_outside = [source](const InstanceKey& name) { return name == source; };
      return connect;
    };
  }
}

template <class Value>
Value Cluster::wait_for(asio::awaitable<Value> call) {
  std::optional<Value> result;
  asio::co_spawn(loop_, std::move(call), [&result](const std::exception_ptr& thrown, Value value) {
    if (thrown) {
      std::rethrow_exception(thrown);
    }
    result = std::move(value);
  });
  loop_.restart();
  while (!result) {
    loop_.run_one();
  }
  return std::move(*result);
}

Result<void> Cluster::scan(const InstanceKey& seed) {
  const auto seen = wait_for(discovery_.discover(seed));
  const auto settled = seen ? wait_for(discovery_.settled(steady_clock::now() + call_timeout)) : seen.error();
  const auto fleet = discovery_.topology();
  const auto index = settled ? fleet->find(discovery_.resolved((*seen)->key)) : std::nullopt;
  if (!index) {
    const auto login = try_login(seed, policy_.probe->credentials);
    auto error =
        failure("cannot read {}: {}{}", seed.to_string(), settled ? "it is not known" : settled.error().message(),
                login ? "" : login_advice(login.error()));
    error.code = !login ? login.error().code : !settled ? settled.error().code : error.code;
    error.number = login ? 0 : login.error().number;
    return error;
  }
  const auto& cluster = fleet->cluster_of(fleet->node(*index));
  auto members = cluster.members;
  const auto master = fleet->writable_master(cluster).value_or(cluster.root);
  std::ranges::stable_sort(members, {}, [&](auto each) { return std::pair(each != master, fleet->node(each).depth); });
  servers_.clear();
  std::set<InstanceKey> unread;
  for (const auto member : members) {
    const auto& node = fleet->node(member);
    if (!node.observation->check.last_check_valid) {
      if (member == master || !node.replicas.empty()) {
        return failure("cannot read {}: {}", node.key().to_string(), node.observation->check.error);
      }
      unread.insert(node.key());
      continue;
    }
    std::ranges::copy_if(node.instance()->replicas, std::inserter(unread, unread.end()),
                         [&](const auto& key) { return !fleet->find(discovery_.resolved(key)); });
    if (node.is_co_master || node.instance()->is_galera_node || !node.instance()->group.name.empty()) {
      return failure("{} is a co-master or a member of a group; setup prepares only clusters with one master",
                     node.key().to_string());
    }
    servers_.push_back(*node.instance());
  }

  for (const auto& server : unread) {
    TRY(check_unread(server));
  }
  return check_top_is_master(*fleet, *index);
}

Result<topology::Instance> Cluster::read(const InstanceKey& server) {
  if (const auto login = try_login(server, policy_.probe->credentials); !login) {
    return failure_from(login.error(),
                        "{}; the server must be running, and accept the same administrator as the master",
                        login.error().message());
  }
  const auto known = wait_for(discovery_.discover(server));
  const auto seen = known ? wait_for(discovery_.refresh((*known)->key)) : known;
  if (!seen || !(*seen)->check.last_check_valid) {
    return failure("cannot read {}: {}", server.to_string(), seen ? (*seen)->check.error : seen.error().message());
  }
  return *(*seen)->instance;
}

// A master may replicate from another cluster, as during a migration.
Result<void> Cluster::check_top_is_master(const topology::Topology& fleet, topology::NodeIndex seed) {
  std::set<InstanceKey> writers;
  for (const auto* node = &fleet.node(seed); node->master && !node->in_cycle; node = &fleet.node(*node->master)) {
    if (!node->instance()->read_only && !node->replicas.empty()) {
      writers.insert(node->key());
    }
  }
  TRY_ASSIGN(const auto assessed, writers.empty() ? topology::supervisor::ClusterReadiness() : readiness());
  for (const auto& member : assessed.members) {
    if (member.state == topology::supervisor::MemberStatus::State::diverged && writers.contains(member.key)) {
      return failure(
          "{0} has replicas and transactions of its own, and would be made read-only as a replica of {1}. If it is "
          "the master, add {2}; otherwise run setup for {1}",
          member.key.to_string(), master().key.to_string(),
          topology::shell_command("--source {}", master().key.to_string()));
    }
  }
  return {};
}

Result<mysql::ResultSet> Cluster::query(const InstanceKey& server, const std::string& statements) {
  return wait_for(send(policy_.operations.connect_options(server), statements));
}

Result<void> Cluster::check_unread(const InstanceKey& server) {
  if (std::ranges::count(ignored_, server) > 0) {
    return {};
  }
  const auto login = try_login(server, policy_.probe->credentials);
  if (!login && !is_from_server(login.error()) &&
      (login.error().code == topology::Errc::connection_failed ||
       login.error().code == topology::Errc::name_resolution)) {
    readers_.push_back(server);
    return {};
  }
  return failure(
      "cannot read {0}: {1}; the login must work on every server of the cluster, from this host. To leave it out, add "
      "{2}",
      server.to_string(), login ? "it does not answer a probe" : login.error().message(),
      topology::shell_command("--ignore {}", server.to_string()));
}

std::set<InstanceKey> Cluster::names_of(const InstanceKey& server) const {
  const auto fleet = discovery_.topology();
  const auto& node = fleet->node(fleet->find(server).value_or(0));
  std::set<InstanceKey> names{server, node.full_name(), {node.observation->address, server.port}};
  for (const auto& other : servers_) {
    auto mentioned = other.replicas;
    mentioned.push_back(other.master_key());
    std::ranges::copy_if(mentioned, std::inserter(names, names.end()),
                         [&](const auto& key) { return discovery_.resolved(key) == server; });
  }
  std::erase_if(names, [](const InstanceKey& key) { return !key.is_valid(); });
  return names;
}

const topology::Instance* Cluster::source_of(const topology::Instance& replica) const {
  const auto found = std::ranges::find(servers_, discovery_.resolved(replica.master_key()), &topology::Instance::key);
  return found == servers_.end() || &replica == &master() ? nullptr : &*found;
}

void Cluster::set_replication_account(const mysql::Credentials& account) {
  policy_.operations.replication_account = account;
  predictor_.reconfigure(policy_);
}

Result<std::string> Cluster::text(const InstanceKey& server, const std::string& statement) {
  const auto rows = query(server, statement);
  std::string lines;
  for (std::size_t at = 0; rows && at < rows->size(); ++at) {
    lines.append(at == 0 ? "" : "\n").append(rows->row(at).text(std::size_t{0}));
  }
  return rows ? Result<std::string>(lines) : rows.error();
}

Result<void> Cluster::change(const InstanceKey& server, const mysql::Change& change) {
  using enum mysql::WriteAccess;
  const bool writes_tables =
      std::holds_alternative<mysql::InstallPlugin>(change) || std::holds_alternative<mysql::ProvideAccount>(change);
  topology::operations::Request request("repair", server);
  request.repair = [&](const topology::ServerState& state) {
    return writes_tables && state.super_read_only
               ? mysql::Changes{mysql::SetWriteAccess{read_only}, change, mysql::SetWriteAccess{super_read_only}}
               : mysql::Changes{change};
  };
  return run(request, policy_.operations);
}

Result<void> Cluster::try_login(const InstanceKey& server, const mysql::Credentials& account) {
  auto options = policy_.operations.connect_options(server);
  options.credentials = account;
  const auto answer = wait_for(send(std::move(options), "SELECT 1"));
  return answer ? Result<void>() : answer.error();
}

Result<mysql::FailoverSettings> Cluster::settings(const InstanceKey& server) {
  return wait_for(read_settings(policy_.operations.connect_options(server)));
}

Result<void> Cluster::operate(const std::string& operation, const InstanceKey& server) {
  for (const auto& each : servers_) {
    [[maybe_unused]] const auto seen = wait_for(discovery_.refresh(each.key));  // earlier steps have changed them
  }
  return run(topology::operations::Request(operation, server), policy_.operations);
}

Result<void> Cluster::run(const topology::operations::Request& request, topology::operations::Options options) {
  options.resolve = [this](const InstanceKey& key) { return discovery_.resolved(key); };
  const auto report = wait_for(topology::operations::run(request, discovery_.topology(), options, {}));
  if (report.end == topology::operations::End::done) {
    return {};
  }
  auto error = failure("{}", report.message);
  error.number = report.error.number;
  return error;
}

Result<void> Cluster::dry_run(const std::vector<topology::operations::Request>& requests) {
  auto options = policy_.operations;
  const auto model = std::make_shared<mysql::ServerModel>();
  model->is_group_member = [](const InstanceKey&) { return false; };
  options.connect_options = [model, real = options.connect_options](const InstanceKey& key) {
    auto connect = real(key);
    connect.model = model;
    return connect;
  };
  options.start_timeout = std::chrono::milliseconds(500);
  options.rebuilds_by_hook = master().version.is_mariadb();
  Result<void> done;
  for (const auto& request : requests) {
    done = done ? run(request, options) : done;
  }
  return done;
}

Result<void> Cluster::dry_run_takeover() {
  const auto report = wait_for(predictor_.dry_run(topology::operations::takeover(master().key))).report;
  auto error = failure("{}", report.message);
  error.refusal = report.error.refusal;
  return report.end == topology::operations::End::done ? Result<void>() : error;
}

Result<void> Cluster::dry_run_failover() {
  const auto fleet = discovery_.topology();
  TRY_ASSIGN(const auto planned,
             wait_for(predictor_.explain(fleet->cluster_of(fleet->node(fleet->find(master().key).value_or(0))).id)));
  return planned.report.successful() ? Result<void>() : failure("{}", fmt::join(planned.report.errors, "; "));
}

Result<topology::supervisor::ClusterReadiness> Cluster::readiness() {
  const auto fleet = discovery_.topology();
  const auto& cluster = fleet->cluster_of(fleet->node(fleet->find(master().key).value_or(0)));
  const auto all = wait_for(predictor_.readiness(cluster.id, topology::supervisor::SettingsAge::fresh));
  if (!all || all->empty()) {
    return all ? failure("the cluster has changed meanwhile") : all.error();
  }
  return all->front();
}

Result<void> Cluster::await(const std::function<Result<void>()>& check, std::chrono::seconds timeout) {
  const auto deadline = steady_clock::now() + timeout;
  auto done = check();
  while (!done && steady_clock::now() < deadline) {
    wait_for(pause_briefly());
    done = check();
  }
  return done;
}

std::string sql_text(std::string_view text) {
  std::string quoted = "'";
  for (const char letter : text) {
    quoted.append(letter == '\'' || letter == '\\' ? 2 : 1, letter);
  }
  return quoted + "'";
}

Step variable_step(Cluster& cluster, const topology::Instance& server, const std::string& name,
                   const std::string& value) {
  const auto set = [=, &cluster, key = server.key]() -> Result<void> {
    const auto done = cluster.change(key, mysql::SetVariable{name, value});
    TRY_ASSIGN(const auto now, done ? cluster.text(key, "SELECT @@GLOBAL." + name) : done.error());
    return now == value || now == (value == "ON"    ? "1"
                                   : value == "OFF" ? "0"
                                                    : value)
               ? done
               : failure("its value is {} afterwards", now);
  };
  const bool persists = !server.version.is_mariadb() && server.version.number.major >= 8;
  return {fmt::format("{}: SET {} {} = {}", server.key.to_string(), persists ? "PERSIST" : "GLOBAL", name, value), set};
}

Step operation_step(Cluster& cluster, const InstanceKey& server, const std::string& operation) {
  return {server.to_string() + ": " + operation, [=, &cluster] { return cluster.operate(operation, server); }};
}

}  // namespace orchestrator::setup
