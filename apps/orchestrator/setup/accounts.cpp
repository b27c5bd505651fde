// Creates the account that probes and recovers, and the one with which a former master replicates.
#include <fmt/ranges.h>
#include <openssl/rand.h>
#include <openssl/sha.h>

#include <array>
#include <stdexcept>

#include "setup/plan.hpp"
#include "topology/supervisor/recommendations.hpp"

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

std::string sql_text(std::string_view text) {
  std::string quoted = "'";
  for (const char letter : text) {
    quoted.append(letter == '\'' || letter == '\\' ? 2 : 1, letter);
  }
  return quoted + "'";
}

Result<void> create_account(Cluster& cluster, const std::string& name, const std::string& password) {
  constexpr unsigned hash_refused = 1290;  // strict_password_validation
  const auto& master = cluster.master();
  const auto start = "CREATE USER " + name + " IDENTIFIED BY ";
  auto done = cluster.execute(
      master.key,
      start + (master.version.is_mariadb() ? "PASSWORD " + sql_text(password_hash(password)) : sql_text(password)));
  if (!done && done.error().number == hash_refused && master.version.is_mariadb()) {
    done = cluster.execute(master.key, start + sql_text(password));
  }
  constexpr unsigned syntax_error = 1064;  // its message quotes the statement
  return !done && done.error().number == syntax_error ? failure("{} refuses the statement", master.key.to_string())
                                                      : done;
}

std::vector<std::string> topology_privileges(Cluster& cluster, const Options& options) {
  const auto& master = cluster.master();
  auto privileges = topology::supervisor::least_privileges(master.version);
  if (uses_clone(cluster, options)) {
    privileges.insert(privileges.end(), {"BACKUP_ADMIN", "CLONE_ADMIN"});
  }
  if (const auto events =
          cluster.query(master.key, "SELECT 1 FROM information_schema.EVENTS WHERE STATUS = 'ENABLED' LIMIT 1");
      events && !events->empty()) {
    std::ranges::copy(topology::supervisor::event_privileges(master.version), std::back_inserter(privileges));
  }
  return privileges;
}

Result<Steps> plan_account(Cluster& cluster, const Options& options, const Accounts& accounts,
                           Credentials Accounts::* which) {
  const auto& account = accounts.*which;
  const auto privileges = which == &Accounts::topology ? topology_privileges(cluster, options)
                                                       : std::vector<std::string>{"REPLICATION SLAVE"};
  Steps steps;
  const auto& master = cluster.master();
  const auto name = sql_text(account.user) + "@" + sql_text(options.account_host);
  const auto listing = fmt::format("SELECT 1 FROM mysql.user WHERE User = {} AND Host = {}", sql_text(account.user),
                                   sql_text(options.account_host));
  std::string grants;
  for (const auto& server : cluster.servers()) {
    const auto rows = cluster.query(server.key, listing);
    if (!rows) {
      return failure("cannot list the accounts: {}", rows.error().message());
    }
    if (!rows->empty() && &server == &master) {
      const auto shown = cluster.query(master.key, "SHOW GRANTS FOR " + name);
      for (std::size_t at = 0; shown && at < shown->size(); ++at) {
        grants.append(shown->row(at).text(std::size_t{0})).append("\n");
      }
    } else if (!rows->empty() && grants.empty()) {  // CREATE USER would stop its replication
      return failure("{} exists on {} and not on the master; choose another name with --account", name,
                     server.key.to_string());
    }
  }
  if (grants.empty()) {
    steps.push_back({fmt::format("{}: CREATE USER {} IDENTIFIED BY '...'", master.key.to_string(), name),
                     [&cluster, name, account] { return create_account(cluster, name, account.password); }});
  } else if (accounts.are_new) {
    return failure(
        "{} exists, and its password is not in {}; run setup with the --output of the earlier run, or "
        "choose another name with --account",
        name, options.output.string());
  }
  const auto is_granted = [&](const std::string& privilege) {
    return grants.find(privilege + ",") != std::string::npos || grants.find(privilege + " ON *.*") != std::string::npos;
  };
  if (!std::ranges::all_of(privileges, is_granted)) {
    steps.push_back(
        statement_step(cluster, master.key, fmt::format("GRANT {} ON *.* TO {}", fmt::join(privileges, ", "), name)));
  }
  // Only this table shows that a MySQL master has the same filters as its replicas, so that they lack nothing.
  constexpr std::string_view filters = "replication_applier_global_filters";
  if (which == &Accounts::topology && !master.version.is_mariadb() &&
      !master.replication_filters.value_or("").empty() && grants.find(filters) == std::string::npos) {
    steps.push_back(
        statement_step(cluster, master.key, fmt::format("GRANT SELECT ON performance_schema.{} TO {}", filters, name)));
  }
  return steps;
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
  auto steps = plan_account(cluster, options, accounts, &Accounts::topology);
  auto more = steps ? plan_account(cluster, options, accounts, &Accounts::replication) : steps;
  if (!more) {
    return more;
  }
  steps->insert(steps->end(), more->begin(), more->end());
  if (!steps->empty() && cluster.master().read_only) {
    return failure("the master {} is read-only; make it writable first", cluster.master().key.to_string());
  }
  return steps;
}

}  // namespace orchestrator::setup
