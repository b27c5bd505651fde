// A node cannot log in as a client, so it compares the settings that decide a login.
#include "safety/admission.hpp"

#include <algorithm>
#include <array>
#include <ranges>

#include "core/message_text.hpp"

namespace topology::safety {
namespace {

using mysql::LoginRules;
using Lockouts = std::vector<Lockout>;

std::string value_of(const LoginRules& rules, const std::string& name) {
  const auto found = rules.variables.find(name);
  return found == rules.variables.end() ? "" : found->second;
}

// MySQL 8.4 has no have_ssl, and MariaDB 11.4 can make a certificate without a file.
bool offers_tls(const LoginRules& rules) {
  const auto answer = value_of(rules, "have_ssl");
  return answer.empty() ? !value_of(rules, "ssl_cert").empty() : answer == "YES";
}

bool skips_names(const LoginRules& rules) {
  return value_of(rules, "skip_name_resolve") == "ON";
}

// Zero is no limit.
bool is_lower_limit(const std::string& own, const std::string& other) {
  return own != "0" && !own.empty() && (other == "0" || std::pair(own.size(), own) < std::pair(other.size(), other));
}

struct Variable {
  const char* name;
  bool (*is_stricter)(const std::string& own, const std::string& of_master);
  bool is_certain = false;
};

constexpr std::array variables{
    Variable{"proxy_protocol_networks",
             [](const auto& own, const auto& other) { return own.empty() && !other.empty(); }, true},
    Variable{"max_user_connections", is_lower_limit}, Variable{"default_password_lifetime", is_lower_limit},
    Variable{"tls_version",
             [](const auto& own, const auto& other) { return own == "TLSv1.3" && other.contains("v1.2"); }},
    Variable{"init_connect", [](const auto& own, const auto& other) { return !own.empty() && own != other; }}};

// Why the account, which works on the master, would not work on the successor; "" if it would.
std::string why_unusable(const LoginRules::Account& account, const LoginRules& own, const LoginRules& master) {
  const auto name_of = [](const LoginRules::Account& each) { return std::tie(each.user, each.host); };
  const auto copy = std::ranges::lower_bound(own.accounts, name_of(account), {}, name_of);
  const bool names_host =
      !account.host.contains(':') && account.host.find_first_not_of("0123456789./%_") != std::string::npos;
  if (copy == own.accounts.end() || name_of(*copy) != name_of(account)) {
    return "is missing";
  }
  if (master.plugins.contains(copy->plugin) && !own.plugins.contains(copy->plugin)) {
    return format("needs the plugin {}, which is not active", copy->plugin);
  }
  if (copy->password && account.password && copy->password != account.password) {
    return "has another password";
  }
  return copy->is_locked                                                   ? "is locked"
         : !copy->tls.empty() && (account.tls.empty() || !offers_tls(own)) ? "requires TLS"
         : names_host && skips_names(own) && !skips_names(master)          ? "names a host, and skip_name_resolve is on"
                                                                           : "";
}

bool is_in_use(const std::string& user, const LoginRules& master) {
  const bool may_be_any = master.clients.size() == 1 && master.clients.contains(unseen_client);
  return master.clients.contains(user) || (may_be_any && !master.services.contains(user) && user != "root");
}

void add_accounts(const LoginRules& own, const LoginRules& master, Lockouts& found) {
  constexpr std::size_t most_shown = 5;
  std::array<std::vector<std::string>, 2> unusable;  // those in use first
  for (const auto& account : master.accounts) {
    if (const auto reason = account.is_locked ? "" : why_unusable(account, own, master); !reason.empty()) {
      unusable.at(is_in_use(account.user, master) ? 0 : 1)
          .push_back(format("{}@{} {}", account.user, account.host, reason));
    }
  }
  for (const auto& accounts : unusable) {
    if (const bool are_in_use = &accounts == unusable.data(); !accounts.empty()) {
      found.push_back(
          {format("{} could not log in there: the account {}", are_in_use ? "the master's clients" : "some users",
                  join(accounts | std::views::take(most_shown), "; ")),
           "correct that on this server; change accounts with sql_log_bin = 0", are_in_use});
    }
  }
}

// Nothing shows which plugins and host names the accounts use.
void add_unread_accounts(const LoginRules& own, const LoginRules& master, Lockouts& found) {
  std::vector<std::string> lacking;
  std::ranges::set_difference(master.plugins, own.plugins, std::back_inserter(lacking));
  if (!lacking.empty() || (skips_names(own) && !skips_names(master))) {
    found.push_back(
        {format(
             "it {}, so the master's clients may be unable to log in",
             lacking.empty() ? "has skip_name_resolve on" : "lacks the authentication plugin " + join(lacking, ", ")),
         "give it the master's setting, or grant the topology account SELECT (User, Host, plugin, ssl_type) "
         "ON mysql.user, on MySQL also for account_locked",
         !master.clients.empty()});
  }
}

void add_rules(const LoginRules& own, const LoginRules& master, Lockouts& found) {
  (own.accounts.empty() || master.accounts.empty() ? add_unread_accounts : add_accounts)(own, master, found);
  for (const auto& [name, is_stricter, is_certain] : variables) {
    if (is_stricter(value_of(own, name), value_of(master, name))) {
      found.push_back({format("its {} differs from the master's, and may keep clients out", name),
                       "give both the same value", is_certain});
    }
  }
  if (offers_tls(master) && !offers_tls(own)) {
    found.push_back({"only the master offers TLS, so clients that insist on TLS could not connect",
                     "give it a certificate", false});
  }
}

}  // namespace

std::optional<Lockout> find_lockout(const LoginFacts& successor, const LoginFacts& master) {
  const auto& own = successor.server;
  const auto& other = master.server;
  Lockouts found;
  if (own.max_connections > 0 && own.connections >= own.max_connections) {
    found.push_back({"it has no free connection for the master's clients",
                     "end idle sessions there, or raise its max_connections"});
  }
  if (own.requires_tls && !other.requires_tls) {
    found.push_back({format("it has require_secure_transport, and {} admits clients without TLS", other.key),
                     "give both the same value"});
  }
  if (own.offline_mode && !other.offline_mode) {
    found.push_back({"it has offline_mode on", "run SET GLOBAL offline_mode = OFF there"});
  }
  if (successor.rules != nullptr && master.rules != nullptr) {
    add_rules(*successor.rules, *master.rules, found);
  }
  if (own.max_connections > 0 && own.max_connections < other.connections) {
    found.push_back({format("its max_connections is {}, fewer than the sessions of {}", own.max_connections, other.key),
                     "raise its max_connections", false});
  }
  const auto worst = std::ranges::max_element(found, {}, &Lockout::is_certain);
  return worst == found.end() ? std::nullopt : std::optional(*worst);
}

}  // namespace topology::safety
