// Creates the account that probes and recovers, and the one with which a former master replicates.
#include <fmt/ranges.h>
#include <openssl/rand.h>
#include <openssl/sha.h>

#include <array>
#include <stdexcept>

#include "net/try.hpp"
#include "setup/plan.hpp"
#include "topology/detail/recommendations.hpp"
#include "topology/rewind.hpp"

namespace orchestrator::setup {
namespace {

using topology::mysql::Credentials;

// MariaDB writes CREATE USER to its binary log as it was sent, so it gets the hash of mysql_native_password.
std::string password_hash(const std::string& password) {
  std::array<unsigned char, SHA_DIGEST_LENGTH> once{};
  std::array<unsigned char, SHA_DIGEST_LENGTH> twice{};
  SHA1(reinterpret_cast<const unsigned char*>(password.data()), password.size(), once.data());
  SHA1(once.data(), once.size(), twice.data());
  return fmt::format("*{:02X}", fmt::join(twice, ""));
}

using topology::mysql::ProvideAccount;

Result<void> create_account(Cluster& cluster, const InstanceKey& server, const ProvideAccount& account) {
  constexpr unsigned hash_refused = 1290;  // strict_password_validation
  if (cluster.master().version.is_mariadb()) {
    auto hashed = account;
    hashed.password = password_hash(account.password);
    hashed.is_hash = true;
    if (auto done = cluster.change(server, hashed); done || done.error().number != hash_refused) {
      return done;
    }
  }
  return cluster.change(server, account);
}

std::string replication_host(const Options& options) {
  return options.replication_host.empty() ? options.account_host : options.replication_host;
}

// A statement of the master may still be on its way to this replica.
bool is_behind(const Cluster& cluster, const topology::Instance& server) {
  const auto* const source = cluster.source_of(server);
  return source != nullptr &&
         (server.primary_channel()->sql_delay.count() > 0 || !server.primary_channel()->is_replicating() ||
          server.lag > std::chrono::seconds(5) || is_behind(cluster, *source));
}

bool has_filters(const topology::Instance& server) {
  return !server.binlog_filters.empty() ||
         (server.is_replica() &&
          (server.primary_channel()->has_filters || (!server.replicas.empty() && !server.log_replica_updates)));
}

Result<void> check_replication_host(Cluster& cluster, const std::string& pattern) {
  const auto excluded = find_excluded_server(cluster, pattern);
  return excluded ? failure(
                        "{} could not replicate with an account for the host {}; give --replication-host a pattern "
                        "that matches all servers",
                        excluded->to_string(), pattern)
                  : Result<void>();
}

std::string account_name(const ProvideAccount& account) {
  return sql_text(account.user) + "@" + sql_text(account.host);
}

std::string step_prefix(const InstanceKey& server, const ProvideAccount& account) {
  return server.to_string() + (account.is_logged ? ": " : ", unlogged: ");
}

Step creation_step(Cluster& cluster, const InstanceKey& server, const ProvideAccount& account) {
  return {step_prefix(server, account) + "CREATE USER " + account_name(account) + " IDENTIFIED BY '...'",
          [=, &cluster] { return create_account(cluster, server, account); }};
}

Step grant_step(Cluster& cluster, const InstanceKey& server, ProvideAccount account, const std::string& privileges) {
  account.password.clear();
  account.privileges = privileges;
  return {fmt::format("{}GRANT {} TO {}", step_prefix(server, account), privileges, account_name(account)),
          [=, &cluster] { return cluster.change(server, account); }};
}

// In the form of ProvideAccount::privileges; none if the account does not exist. Roles are left out.
std::set<std::string> privileges_on(Cluster& cluster, const InstanceKey& server, const ProvideAccount& account) {
  constexpr std::string_view verb = "GRANT ";
  std::set<std::string> found;
  const auto rows = cluster.query(server, "SHOW GRANTS FOR " + account_name(account));
  for (std::size_t at = 0; rows && at < rows->size(); ++at) {
    auto line = rows->row(at).text(std::size_t{0});
    line = line.substr(0, line.find(" TO "));
    if (line.starts_with(verb) && line.contains(" ON ")) {
      found.emplace(line.substr(verb.size()));
    }
  }
  return found;
}

// An empty server has no tables to grant on. The leader copies to it only if it can see that for itself.
void copy_account(Cluster& cluster, const InstanceKey& server, const ProvideAccount& account, Filling filling,
                  Steps& steps) {
  auto wanted = privileges_on(cluster, cluster.master().key, account);
  if (filling == Filling::copy) {
    std::erase_if(wanted, [](const std::string& each) { return !each.ends_with(" ON *.*"); });
    wanted.insert("SHOW VIEW ON *.*");
  }
  const auto present = privileges_on(cluster, server, account);
  if (present.empty()) {
    steps.push_back(creation_step(cluster, server, account));
  }
  for (const auto& privileges : wanted) {
    if (!present.contains(privileges)) {
      steps.push_back(grant_step(cluster, server, account, privileges));
    }
  }
}

std::vector<std::string> topology_privileges(Cluster& cluster, const Options& options) {
  const auto& master = cluster.master();
  auto privileges = topology::supervisor::least_privileges(master.version);
  if (options.rebuild != Rebuild::off) {
    std::ranges::copy(topology::rewind_privileges(master.version), std::back_inserter(privileges));
  }
  if (!master.version.is_mariadb() && master.version.number >= topology::VersionNumber{8, 0, 11}) {
    privileges.emplace_back("PERSIST_RO_VARIABLES_ADMIN");  // for SET PERSIST_ONLY super_read_only
  }
  if (uses_clone(cluster, options)) {
    std::ranges::copy(topology::supervisor::clone_privileges(), std::back_inserter(privileges));
  }
  if (const auto events =
          cluster.query(master.key, "SELECT 1 FROM information_schema.EVENTS WHERE STATUS = 'ENABLED' LIMIT 1");
      events && !events->empty()) {
    std::ranges::copy(topology::supervisor::event_privileges(master.version), std::back_inserter(privileges));
  }
  return privileges;
}

// The statements run on the master and replicate, which also reaches replicas that are not known. Where filters or
// delays would keep them from a replica, each server gets them unlogged, and the master last. So does a standby,
// which must log nothing of its own.
class AccountPlanner {
 public:
  AccountPlanner(Cluster& cluster, const Options& options, const Accounts& accounts)
      : cluster_(cluster),
        options_(options),
        accounts_(accounts),
        is_logged_(!options.standby && std::ranges::none_of(cluster.servers(), [&](const auto& each) {
          return has_filters(each) || is_behind(cluster, each);
        })) {}

  // The privileges are listed by the object that they are granted on.
  using Privileges = std::map<std::string, std::vector<std::string>>;

  // An account of the configuration keeps its hosts, unless the operator names another.
  Result<void> add(const Credentials& login, const std::string& host, const Privileges& privileges) {
    const bool keeps_hosts = !accounts_.are_new && host == Options().account_host;
    TRY_ASSIGN(const auto hosts,
               keeps_hosts ? hosts_of_account(cluster_, cluster_.master().key, login.user) : std::vector{host});
    Result<void> done;
    for (const auto& each : hosts.empty() || std::ranges::count(hosts, host) > 0 ? std::vector{host} : hosts) {
      done = done ? add_for_host(login, each, privileges) : done;
    }
    return done;
  }

  Steps steps;

 private:
  Result<void> add_for_host(const Credentials& login, const std::string& host, const Privileges& privileges) {
    const ProvideAccount account{.user = login.user, .host = host, .password = login.password, .is_logged = is_logged_};
    const auto of_master = grants_on(cluster_.master().key, account);
    for (auto server = cluster_.servers().rbegin(); server != cluster_.servers().rend(); ++server) {
      const bool is_master = &*server == &cluster_.master();
      TRY_ASSIGN(const auto grants, is_master || !of_master ? of_master : grants_on(server->key, account));
      // An earlier run's CREATE USER would stop the replica when it arrives.
      const bool is_on_its_way = grants.empty() && !of_master->empty() && is_behind(cluster_, *server);
      if (is_master || (!is_logged_ && !is_on_its_way)) {
        add_steps(server->key, account, grants, privileges);
      }
    }
    return {};
  }

  // "" if it does not exist. Only the password proves that an account is ours.
  Result<std::string> grants_on(const InstanceKey& server, const ProvideAccount& account) {
    const auto exists = cluster_.text(server, fmt::format("SELECT 1 FROM mysql.user WHERE User = {} AND Host = {}",
                                                          sql_text(account.user), sql_text(account.host)));
    if (!exists || exists->empty()) {
      return exists ? exists : failure_from(exists.error(), "cannot list the accounts: {}", exists.error().message());
    }
    if (accounts_.are_new ||
        (account.host == options_.account_host && !cluster_.try_login(server, {account.user, account.password}))) {
      return failure(
          "{} exists on {}, and no known password works for it from this host; name the configuration that has it with "
          "--config{}, or choose another name with --account",
          account_name(account), server.to_string(),
          options_.source ? " (or with --accounts-from, for a new group at this site)" : "");
    }
    return cluster_.text(server, "SHOW GRANTS FOR " + account_name(account));
  }

  void add_steps(const InstanceKey& server, const ProvideAccount& account, std::string grants,
                 const Privileges& privileges) {
    if (grants.empty()) {
      steps.push_back(creation_step(cluster_, server, account));
    }
    std::erase(grants, '`');
    for (const auto& [object, names] : privileges) {
      const auto is_granted = [&, suffix = " ON " + object](const std::string& name) {
        // SHOW GRANTS lists columns in any order.
        return name.ends_with("ssl_type)") ? grants.contains("ssl_type")
                                           : grants.contains(name + ",") || grants.contains(name + suffix);
      };
      if (!std::ranges::all_of(names, is_granted)) {
        steps.push_back(grant_step(cluster_, server, account, fmt::format("{} ON {}", fmt::join(names, ", "), object)));
      }
    }
  }

  Cluster& cluster_;
  const Options& options_;
  const Accounts& accounts_;
  bool is_logged_;
};

// What a login as this user depends on.
std::string logins_of(Cluster& cluster, const InstanceKey& server, const std::string& user) {
  const auto rows = cluster.text(
      server, "SELECT CONCAT(Host, Repl_slave_priv) FROM mysql.user WHERE User = " + sql_text(user) + " ORDER BY 1");
  return rows ? *rows : "";
}

}  // namespace

std::string new_password() {
  std::array<unsigned char, 13> bytes{};
  if (RAND_bytes(bytes.data(), bytes.size()) != 1) {
    throw std::runtime_error("the system gives no random numbers");
  }
  return fmt::format("Aa1-{:02x}", fmt::join(bytes, ""));
}

Result<Steps> plan_accounts(Cluster& cluster, const Options& options, const Accounts& accounts) {
  const auto& master = cluster.master();
  AccountPlanner::Privileges privileges{{"*.*", topology_privileges(cluster, options)}};
  // Only this table shows that a MySQL master has the same filters as its replicas, so that they lack nothing.
  if (!master.version.is_mariadb() && !master.replication_filters.value_or("").empty()) {
    privileges["performance_schema.replication_applier_global_filters"] = {"SELECT"};
  }
  // Only these show the privilege checks and other options of a channel, which a new channel must get too.
  if (!master.version.is_mariadb() && master.version.number.major >= 8) {
    privileges["performance_schema.replication_applier_configuration"] = {"SELECT"};
    privileges["performance_schema.replication_connection_configuration"] = {"SELECT"};
  }
  if (master.version.is_mariadb()) {  // the file time of this table tells a restore from a crash
    privileges["mysql.help_category"] = {"SHOW VIEW"};
  }
  // These columns show whether the master's clients could log in to its successor, and hold no password.
  privileges["mysql.user"] = {master.version.is_mariadb() ? "SELECT (Host, User, plugin, ssl_type)"
                                                          : "SELECT (Host, User, account_locked, plugin, ssl_type)"};
  AccountPlanner planner(cluster, options, accounts);
  TRY(options.replication_host.empty() ? check_replication_host(cluster, options.account_host) : Result<void>());
  TRY(planner.add(accounts.topology, options.account_host, privileges));
  if (!accounts.replication.user.empty()) {
    TRY(planner.add(accounts.replication, replication_host(options), {{"*.*", {"REPLICATION SLAVE"}}}));
  }
  if (planner.steps.empty()) {
    return Result<Steps>(Steps());
  }
  if (master.read_only && !options.standby) {
    return failure("the master {} is read-only; make it writable first", master.key.to_string());
  }
  if (const auto own = cluster.text(master.key, "SHOW GRANTS"); own && !own->contains("GRANT OPTION")) {
    return failure(
        "{} cannot grant privileges on {}; give it GRANT ALL ON *.* ... WITH GRANT OPTION, or name another "
        "administrator with --user",
        options.administrator.user, master.key.to_string());
  }
  return std::move(planner.steps);
}

Result<Steps> plan_replica_accounts(Cluster& cluster, const InstanceKey& server, const Accounts& accounts,
                                    Filling filling) {
  const auto& master = cluster.master().key;
  if (const auto own = hosts_of_account(cluster, server, accounts.topology.user);
      own && !own->empty() && !cluster.try_login(server, accounts.topology) &&
      cluster.try_login(master, accounts.topology)) {
    return failure("{} has the account {} with another password than {}; drop it there after SET sql_log_bin = 0",
                   server.to_string(), accounts.topology.user, master.to_string());
  }
  if (accounts.replication.user.empty()) {
    return failure("the configuration has no ReplicationUser, with which {} could replicate", server.to_string());
  }
  Steps steps;
  // A copy brings both accounts with it.
  for (const auto& login : filling == Filling::copy ? std::vector{accounts.topology}
                                                    : std::vector{accounts.topology, accounts.replication}) {
    const auto hosts = hosts_of_account(cluster, master, login.user);
    if (!hosts || hosts->empty()) {
      return hosts ? failure("{} has no account {}; name the node's configuration with --config, or run setup first",
                             master.to_string(), login.user)
                   : hosts.error();
    }
    for (const auto& host : *hosts) {
      copy_account(cluster, server, {.user = login.user, .host = host, .password = login.password, .is_logged = false},
                   filling, steps);
    }
  }
  return steps;
}

Result<std::vector<std::string>> hosts_of_account(Cluster& cluster, const InstanceKey& server,
                                                  const std::string& user) {
  const auto rows = cluster.query(server, "SELECT Host FROM mysql.user WHERE User = " + sql_text(user));
  if (!rows) {
    return failure_from(rows.error(), "cannot list the accounts: {}", rows.error().message());
  }
  std::vector<std::string> hosts;
  for (std::size_t at = 0; at < rows->size(); ++at) {
    hosts.emplace_back(rows->row(at).text(std::size_t{0}));
  }
  return hosts;
}

// A netmask cannot be compared here.
std::optional<InstanceKey> find_excluded_server(Cluster& cluster, const std::string& pattern) {
  for (const auto& server : cluster.servers()) {
    std::string question = !pattern.contains('/') ? "SELECT 0" : "SELECT 1";
    for (const auto& name : cluster.names_of(server.key)) {
      question += fmt::format(" OR {} LIKE {}", sql_text(name.hostname), sql_text(pattern));
    }
    if (const auto matches = cluster.text(server.key, question); matches && *matches == "0") {
      return server.key;
    }
  }
  return std::nullopt;
}

Steps plan_channels(Cluster& cluster, const Options& options, const Accounts& accounts) {
  Steps steps;
  for (const auto& replica : cluster.servers()) {
    const auto* const source = cluster.source_of(replica);
    if (source == nullptr || accounts.replication.user.empty() ||
        replica.primary_channel()->user == accounts.replication.user) {
      continue;
    }
    const auto& user = replica.primary_channel()->user;
    const auto known = logins_of(cluster, source->key, user);
    if (std::ranges::all_of(cluster.servers(), [&](const auto& each) {
          return &each == &replica || logins_of(cluster, each.key, user) == known;
        })) {
      continue;
    }
    const auto has_account = [=, &cluster] {
      return logins_of(cluster, source->key, accounts.replication.user).find(replication_host(options) + "Y") !=
                     std::string::npos
                 ? Result<void>()
                 : failure("the account has not reached {}", source->key.to_string());
    };
    steps.push_back({fmt::format("{}: replicate as {}, because not every server has the account {}",
                                 replica.key.to_string(), accounts.replication.user, user),
                     [=, &cluster, &replica] {
                       const auto arrived = cluster.await(has_account, std::chrono::seconds(10));
                       cluster.set_replication_account(accounts.replication);
                       return arrived ? cluster.operate("change-master-credentials", replica.key) : arrived;
                     }});
  }
  return steps;
}

}  // namespace orchestrator::setup
