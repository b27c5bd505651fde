// Only the secret files are read again, so that an unfinished edit of the configuration never takes effect by itself.
#include "configuration/secret_files.hpp"

#include <algorithm>

#include "configuration/credentials.hpp"
#include "configuration/key.hpp"
#include "configuration/text_file.hpp"
#include "net/try.hpp"
#include "orchestrator/detail/text.hpp"

namespace orchestrator {
namespace {

std::string text_of_regular_file(const std::string& path) {
  std::error_code ignored;
  if (path.empty() || !std::filesystem::is_regular_file(path, ignored)) return {};
  auto file = read_text_file(path, {.bytes = largest_credentials_file});
  return file.status == ReadStatus::ok ? std::move(file.text) : "";
}

void read_own_secrets(Configuration& values, SecretFiles& files) {
  for (const auto& [key, secret] : expandable_secrets(values)) {
    auto read = secret_in(text_of_regular_file(secret->file()), secret->file());
    auto now = read ? std::move(*read) : Secret();
    if (now.empty() && !secret->empty() && !secret->file().empty()) files.lost.insert(secret->file());
    if (!now.empty() && now != *secret && find_key(key)->reload == Reload::live) {
      files.changed.insert(now.file());
      *secret = std::move(now);
    }
  }
}

// Other copies of the configuration share the values.
void read_entry_secrets(Overrides& overrides, SecretFiles& files) {
  if (std::ranges::none_of(overrides.keys, [](const Key* key) { return key->field.secret; })) return;
  overrides.values = std::make_shared<Configuration>(*overrides.values);
  read_own_secrets(*overrides.values, files);
}

// Any of them may be the one that works: a value may have been corrected before it reached a server, and a delayed
// replica may be several changes behind. Each costs one more login where all are refused.
PreviousAccounts accounts_before(const TopologyConnectionSettings& current, const TopologyConnectionSettings& next,
                                 PreviousAccounts earlier) {
  constexpr std::size_t most_accounts = 4;
  earlier.insert(earlier.begin(), {current.user, current.password});
  std::erase_if(earlier, [&](const PreviousAccount& each) {
    return each.user.empty() || (each.user == next.user && each.password.reveal() == next.password.reveal());
  });
  earlier.resize(std::min(earlier.size(), most_accounts));
  return earlier;
}

}  // namespace

std::array<std::pair<std::string_view, Secret*>, 10> expandable_secrets(Configuration& values) {
  return {{{"MySQLOrchestratorPassword", &values.backend.password},
           {"MySQLTopologyPassword", &values.topology.password},
           {"ReplicationPassword", &values.attributes.replication_password},
           {"ReplicationCredentialsQuery", &values.attributes.replication_credentials_query},
           {"HTTPAuthPassword", &values.authentication.password},
           {"ConsulAclToken", &values.kv.consul_acl_token},
           {"EtcdPassword", &values.kv.etcd_password},
           {"ProxySQLAdminPassword", &values.proxysql.password},
           {"ClientCheckPassword", &values.client_check.password},
           {"ZkPassword", &values.kv.zk_password}}};
}

topology::Result<Secret> secret_in(std::string_view bytes, std::string path) {
  TRY_ASSIGN(auto text, decode_text(bytes));
  text.erase(text.find_last_not_of("\r\n") + 1);
  return Secret(std::move(text), std::move(path));
}

void collect_secrets(Configuration& configuration) {
  std::vector<Secret> secrets;
  const auto add = [&secrets](Configuration* values) {
    if (values == nullptr) return;
    for (const auto& [key, secret] : expandable_secrets(*values)) {
      if (!secret->empty()) secrets.push_back(*secret);
    }
  };
  add(&configuration);
  for (const auto& entry : configuration.topology.servers) add(entry.overrides.values.get());
  for (const auto& entry : configuration.recovery.clusters) add(entry.overrides.values.get());
  // One secret may contain another, so the longer one is masked first.
  std::ranges::sort(secrets, std::greater(), [](const Secret& each) {
    return std::pair(each.reveal().size(), std::string_view(each.reveal()));
  });
  secrets.erase(std::ranges::unique(secrets).begin(), secrets.end());
  configuration.hooks.secrets = std::move(secrets);
}

SecretFiles read_secret_files(Configuration& configuration) {
  SecretFiles files;
  auto& account = configuration.topology;
  const auto written = parse_credentials(text_of_regular_file(account.credentials_file), account.credentials_file);
  const auto password = written.password.value_or(Secret());
  const auto user = written.user.value_or(account.user);
  if (!has_error(written.diagnostics) && !password.empty() && !password.reveal().starts_with("${") &&
      (password != account.password || user != account.user)) {
    account.user = user;
    account.password = password;
    files.changed.insert(account.credentials_file);
  }
  read_own_secrets(configuration, files);
  for (auto& entry : account.servers) read_entry_secrets(entry.overrides, files);
  for (auto& entry : configuration.recovery.clusters) read_entry_secrets(entry.overrides, files);
  collect_secrets(configuration);
  return files;
}

void keep_previous_accounts(const Configuration& current, Configuration& next) {
  next.topology.previous = accounts_before(current.topology, next.topology, current.topology.previous);
  for (auto& entry : next.topology.servers) {
    const auto same = std::ranges::find(current.topology.servers, entry.match, &ServerEntry::match);
    if (same != current.topology.servers.end()) {
      entry.previous = accounts_before(same->overrides.applied_to(current).topology,
                                       entry.overrides.applied_to(next).topology, same->previous);
    }
  }
}

}  // namespace orchestrator
