// Only the new accounts show whether their privileges are enough.
#include "net/try.hpp"
#include "setup/plan.hpp"
#include "topology/refusal.hpp"
#include "topology/text.hpp"

namespace orchestrator::setup {
namespace {

Result<void> await_logins(Cluster& cluster, const topology::mysql::Credentials& account) {
  for (const auto& server : cluster.servers()) {
    if (const auto login =
            cluster.await([&] { return cluster.try_login(server.key, account); }, std::chrono::seconds(10));
        !login) {
      return failure(
          "the account {} does not work: {}. Let a delayed or stopped replica catch up, and check that --account-host "
          "includes this host",
          account.user, login.error().message());
    }
  }
  return {};
}

// Its last GRANT may still be on its way to a replica.
Result<void> check_grants(Cluster& cluster) {
  for (const auto& server : cluster.servers()) {
    if (const auto settings = cluster.settings(server.key); !settings || !settings->missing_grants.empty()) {
      return settings ? failure("{} lacks: {}", server.key.to_string(), settings->missing_grants.front())
                      : settings.error();
    }
  }
  return {};
}

std::string describe_readiness(const topology::supervisor::ClusterReadiness& readiness) {
  std::string text = readiness.is_ready() ? "\nReadiness: ready\n" : "\nReadiness: not ready yet\n";
  for (const auto& point : readiness.points) {
    if (!point.setting && point.kind != topology::supervisor::ReadinessPoint::Kind::undeclared &&
        point.kind != topology::supervisor::ReadinessPoint::Kind::lost_host) {
      const auto instance = point.instance.is_valid() ? point.instance.to_string() + ": " : "";
      text += "  " +
              topology::log_text(fmt::format("{}: {}{}{}{}", to_string(point.severity), instance, point.problem,
                                             point.remedy.empty() ? "" : " -> ", point.remedy)) +
              "\n";
    }
  }
  return text;
}

// A stopped replica stands in for the old master. One is enough, since the others may be delayed or filtered.
Result<void> dry_run_on_replica(Cluster& cluster, const Options& options, topology::operations::Request request) {
  request.destination = cluster.master().key;
  request.allow = {"semi-sync"};
  if (!options.replication_host.empty()) {  // that account cannot be tried from this host
    request.allow.emplace_back("replication-account");
  }
  for (const auto& server : cluster.servers()) {
    if (cluster.source_of(server) == &cluster.master()) {
      request.siblings.push_back(server.key);
    }
  }
  Result<void> done;
  for (const auto& replica : request.siblings) {
    auto stop = topology::operations::stop_replica(replica);
    stop.allow = request.allow;
    request.instance = replica;
    done = cluster.dry_run({stop, request});
    if (done) {
      break;
    }
  }
  return done;
}

Result<void> check_rebuild(Cluster& cluster, const Options& options) {
  TRY(check_clone_logins(cluster, options));
  auto request = topology::operations::rebuild({}, topology::operations::RebuildMethod::copy);
  request.accept_data_loss = true;
  return dry_run_on_replica(cluster, options, request);
}

// A cluster is protected without these, so only an automatic copy that cannot work is an error.
Result<void> verify_return(Cluster& cluster, const Options& options, const Print& print) {
  const bool is_mariadb = cluster.master().version.is_mariadb();
  const bool copies = uses_clone(cluster, options) || (is_mariadb && options.rebuild != Rebuild::off);
  const auto rejoin = dry_run_on_replica(cluster, options, {"rejoin", {}});
  const auto rebuild = copies ? check_rebuild(cluster, options) : Result<void>();
  if (!rejoin) {
    print("Warning: the dry run of a rejoin has failed: " + topology::log_text(rejoin.error().context) + "\n");
  }
  if (!rebuild && options.rebuild == Rebuild::automatic) {
    return failure("a rebuild would not work yet, which --rebuild auto needs: {}", rebuild.error().context);
  }
  if (!rebuild) {
    print("Warning: the dry run of a rebuild by copy has failed: " + topology::log_text(rebuild.error().context) +
          "\n");
  } else if (rejoin) {
    print(copies ? "Dry runs of a rejoin and a rebuild have passed.\n" : "The dry run of a rejoin has passed.\n");
  }
  return {};
}

}  // namespace

Result<void> check_clone_logins(Cluster& cluster, const Options& options) {
  const auto excluded =
      uses_clone(cluster, options) ? find_excluded_server(cluster, options.account_host) : std::nullopt;
  return excluded ? failure("CLONE logs in from one server to another, and --account-host does not match {}",
                            excluded->to_string())
                  : Result<void>();
}

Result<void> verify(Cluster& administered, const Options& options, const Accounts& accounts, const Print& print) {
  TRY(await_logins(administered, accounts.topology));
  const auto hosts = hosts_of_account(administered, administered.master().key, accounts.replication.user);
  const bool has_account = !accounts.replication.user.empty();
  if (has_account && options.replication_host.empty() && hosts && std::ranges::contains(*hosts, options.account_host)) {
    TRY(await_logins(administered, accounts.replication));
  }
  Cluster cluster(options, accounts.topology);
  cluster.set_replication_account(accounts.replication);
  TRY(cluster.scan(options.seed));
  TRY(cluster.await([&] { return check_grants(cluster); }, std::chrono::seconds(10)));
  if (options.standby || !cluster.master().outside_channels.empty()) {
    print("\nA failover depends on the declaration of the source, so check it afterwards with status.\n");
    return {};
  }
  TRY_ASSIGN(const auto readiness, cluster.readiness());
  print(describe_readiness(readiness));
  if (const auto failover = cluster.dry_run_failover(); !failover) {
    return failure("a failover would not work yet: {}", failover.error().context);
  }
  if (const auto takeover = cluster.dry_run_takeover(); !takeover) {
    // Only the operator knows whether the application uses an account that a replica would refuse.
    if (has_account && takeover.error().refusal != info(topology::Refusal::admission).name) {
      return failure("a switchover would not work yet: {}", takeover.error().context);
    }
    print("The dry run of a failover has passed.\nWarning: a switchover would not work yet: " +
          topology::log_text(takeover.error().context) +
          (has_account ? "\n" : ". Add ReplicationUser and ReplicationPassword to the configuration.\n"));
    return {};
  }
  print("Dry runs of a failover and a switchover have passed.\n");
  return verify_return(cluster, options, print);
}

}  // namespace orchestrator::setup
