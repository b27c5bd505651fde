// Only the new accounts show whether their privileges are enough.
#include "setup/plan.hpp"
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
    if (!point.setting) {
      const auto instance = point.instance.is_valid() ? point.instance.to_string() + ": " : "";
      text += "  " +
              topology::log_text(fmt::format("{}: {}{}{}{}", to_string(point.severity), instance, point.problem,
                                             point.remedy.empty() ? "" : " -> ", point.remedy)) +
              "\n";
    }
  }
  return text;
}

}  // namespace

Result<void> verify(Cluster& administered, const Options& options, const Accounts& accounts, const Print& print) {
  auto done = await_logins(administered, accounts.topology);
  if (done && options.replication_host.empty()) {
    done = await_logins(administered, accounts.replication);
  }
  Cluster cluster(options, accounts.topology);
  cluster.set_replication_account(accounts.replication);
  done = done ? cluster.scan(options.seed) : done;
  done = done ? cluster.await([&] { return check_grants(cluster); }, std::chrono::seconds(10)) : done;
  const auto readiness = done ? cluster.readiness() : done.error();
  if (!readiness) {
    return readiness.error();
  }
  print(describe_readiness(*readiness));
  if (const auto failover = cluster.dry_run_failover(); !failover) {
    return failure("a failover would not work yet: {}", failover.error().context);
  }
  if (const auto takeover = cluster.dry_run_takeover(); !takeover) {
    return failure("a switchover would not work yet: {}", takeover.error().context);
  }
  print("Dry runs of a failover and a switchover have passed.\n");
  return {};
}

}  // namespace orchestrator::setup
