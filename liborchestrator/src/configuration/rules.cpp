// The rules, one function for each part of the configuration.
#include "configuration/rules.hpp"

#include <fmt/format.h>

#include <algorithm>
#include <filesystem>
#include <iterator>
#include <set>
#include <string_view>
#include <system_error>
#include <utility>

#include "configuration/address.hpp"
#include "configuration/hook_keys.hpp"
#include "configuration/key.hpp"
#include "net/url.hpp"

namespace orchestrator {
namespace {

class Rules {
 public:
  explicit Rules(Draft& draft) : draft_(draft), values_(draft.values) {}

  Diagnostics apply() {
    check_http();
    check_api_tls();
    check_authentication();
    check_backend();
    check_topology_connections();
    check_replication_account();
    check_entries();
    check_discovery();
    check_recovery();
    check_hooks();
    check_raft();
    check_key_value_stores();
    check_proxysql();
    derive_pseudo_gtid();
    report_effects();
    return std::move(diagnostics_);
  }

 private:
  [[nodiscard]] bool given(std::string_view key) const { return draft_.origins.contains(key); }

  void report(Severity severity, std::string_view key, std::string message) {
    Diagnostic diagnostic{severity, {}, std::string(key), 0, 0, std::move(message)};
    if (const auto found = draft_.origins.find(key); found != draft_.origins.end()) {
      diagnostic.file = found->second.file;
      diagnostic.line = found->second.line;
      diagnostic.column = found->second.column;
    }
    diagnostics_.push_back(std::move(diagnostic));
  }
  void error(std::string_view key, std::string message) { report(Severity::error, key, std::move(message)); }
  void warning(std::string_view key, std::string message) { report(Severity::warning, key, std::move(message)); }

  void require_address(std::string_view key, const std::string& text, std::uint16_t default_port) {
    if (!text.empty() && !parse_host_port(text, default_port)) {
      error(key, fmt::format("expected host:port, got \"{}\"", text));
    }
  }

  void check_http() {
    auto& http = values_.http;
    if (!parse_listen_address(http.listen_address)) {
      error("ListenAddress",
            fmt::format("expected \":PORT\", \"HOST:PORT\" or \"[IPv6]:PORT\", got \"{}\"", http.listen_address));
    }
    auto& prefix = http.url_prefix;
    while (prefix.ends_with('/')) prefix.pop_back();
    if (!prefix.empty() && !prefix.starts_with('/')) prefix.insert(0, 1, '/');
    if (!is_path(prefix))
      error("URLPrefix", fmt::format("expected a path such as \"/orchestrator\", got \"{}\"", prefix));
    auto& endpoint = http.status_endpoint;
    if (!endpoint.starts_with('/')) endpoint.insert(0, 1, '/');
    if (!is_path(endpoint)) error("StatusEndpoint", fmt::format("expected a path, got \"{}\"", endpoint));
    if (!http.advertise.empty() && !is_advertised_url(http.advertise)) {
      error("HTTPAdvertise",
            fmt::format("expected http://HOST:PORT or https://HOST:PORT without a path, got \"{}\"", http.advertise));
    }
  }

  static bool is_path(std::string_view text) {
    return text.find_first_of("?#% \\\"<>") == std::string_view::npos &&
           std::all_of(text.begin(), text.end(), [](char c) { return c > 0x20 && c < 0x7f; });
  }

  void check_api_tls() {
    const auto& tls = values_.api_tls;
    if (!tls.use_ssl && !tls.use_mutual_tls) return;
    if (tls.cert_file.empty()) error("SSLCertFile", "is needed by UseSSL and UseMutualTLS");
    if (tls.private_key_file.empty()) error("SSLPrivateKeyFile", "is needed by UseSSL and UseMutualTLS");
    if (tls.use_mutual_tls && tls.ca_file.empty()) error("SSLCAFile", "is needed by UseMutualTLS");
    if (tls.use_mutual_tls && tls.valid_ous.empty()) error("SSLValidOUs", "is needed by UseMutualTLS");
    if (!tls.use_ssl) error("UseSSL", "is needed by UseMutualTLS");
    if (!values_.http.listen_socket.empty()) error("ListenSocket", "cannot be combined with UseSSL or UseMutualTLS");
  }

  void check_authentication() {
    auto& settings = values_.authentication;
    // The operators call the API from other pods, without credentials.
    if (settings.method == AuthenticationMethod::local && values_.general.profile == Profile::kubernetes_operator) {
      settings.method = AuthenticationMethod::none;
    }
    switch (settings.method) {
      case AuthenticationMethod::local:
        if (!settings.password.empty())
          error("HTTPAuthPassword",
                "has no effect without AuthenticationMethod; set that to basic, or remove the password");
        break;
      case AuthenticationMethod::none:
      case AuthenticationMethod::token:
        break;
      case AuthenticationMethod::basic:
      case AuthenticationMethod::multi:
        if (settings.user.empty()) error("HTTPAuthUser", "is needed by AuthenticationMethod basic and multi");
        if (settings.password.empty()) error("HTTPAuthPassword", "is needed by AuthenticationMethod basic and multi");
        break;
      case AuthenticationMethod::proxy:
        if (settings.user_header.empty()) error("AuthUserHeader", "is needed by AuthenticationMethod proxy");
        break;
      case AuthenticationMethod::oauth:
        error("AuthenticationMethod", "oauth does not exist in this version; use basic, multi, proxy or token");
        break;
    }
  }

  void check_backend() {
    choose_backend();
    const auto& backend = values_.backend;
    if (backend.kind == BackendKind::mysql) {
      if (backend.host.empty()) error("MySQLOrchestratorHost", "is needed by BackendDB mysql");
      if (backend.database.empty()) error("MySQLOrchestratorDatabase", "is needed by BackendDB mysql");
      if (backend.user.empty()) error("MySQLOrchestratorUser", "is needed by BackendDB mysql");
      if (backend.port == 0) error("MySQLOrchestratorPort", "is 0; BackendDB mysql needs the port of the server");
    } else if (backend.sqlite_file.empty()) {
      error("SQLite3DataFile", "is empty; name a file, or \":memory:\" to keep nothing");
    }
  }

  // Naming that server is enough, as in the Go program; but a state that is in a file already stays there.
  void choose_backend() {
    auto& backend = values_.backend;
    if (given("BackendDB") || backend.host.empty()) return;
    std::error_code ignored;
    const auto log = values_.raft.enabled ? values_.raft.data_dir : backend.sqlite_file + ".raft";
    if (!std::filesystem::exists(backend.sqlite_file, ignored) || !std::filesystem::exists(log, ignored)) {
      backend.kind = BackendKind::mysql;
      return;
    }
    warning("MySQLOrchestratorHost",
            fmt::format("has no effect yet: the state is in {0}, where earlier releases kept it when BackendDB was not "
                        "set. Set BackendDB to mysql to start empty on that server, or to sqlite to stay with {0}",
                        backend.sqlite_file));
  }

  void check_topology_connections() {
    const auto& topology = values_.topology;
    if (topology.user.empty()) {
      warning("MySQLTopologyUser", "is not set: no instance can be probed before it is");
    }
    if (topology.ssl_cert_file.empty() != topology.ssl_private_key_file.empty()) {
      error("MySQLTopologySSLCertFile", "and MySQLTopologySSLPrivateKeyFile have to be set together");
    }
  }

  void check_entries() {
    for (const auto& entry : values_.recovery.clusters) {
      if (!entry.client_addresses.empty() && entry.overrides.applied_to(values_).client_check.user.empty()) {
        error("Clusters", fmt::format("\"{}\" has ClientAddresses, which need ClientCheckUser", entry.match));
      }
    }
  }

  void check_replication_account() {
    constexpr std::size_t longest_password = 32;  // MySQL manual, "CHANGE REPLICATION SOURCE TO Statement"
    const auto& account = values_.attributes;
    if (account.replication_user.empty()) {
      if (!account.replication_password.empty()) error("ReplicationPassword", "needs ReplicationUser");
    } else if (!account.replication_credentials_query.empty()) {
      warning("ReplicationUser", "is ignored while ReplicationCredentialsQuery is set; remove one of them");
    } else if (account.replication_password.empty()) {
      warning("ReplicationPassword", "is not set, so replicas log in as ReplicationUser without a password");
    } else if (account.replication_password.reveal().size() > longest_password) {
      warning("ReplicationPassword",
              "is longer than the 32 bytes that a MySQL replica accepts; shorten it unless all servers are MariaDB");
    }
  }

  void check_discovery() {
    auto& discovery = values_.discovery;
    if (!given("DeadInstancePollSecondsMax")) {
      discovery.dead_poll_max = std::max(discovery.dead_poll_max, discovery.poll_interval);
    }
    if (discovery.dead_poll_max < discovery.poll_interval) {
      error("DeadInstancePollSecondsMax",
            fmt::format("is {}, less than InstancePollSeconds, which is {}", discovery.dead_poll_max.count(),
                        discovery.poll_interval.count()));
    }
    for (const auto& seed : discovery.seeds) {
      require_address("DiscoverySeeds", seed.empty() ? " " : seed, values_.topology.default_instance_port);
    }
  }

  void check_recovery() {
    auto& recovery = values_.recovery;
    recovery.is_recovery_block_given = given("RecoveryPeriodBlockMinutes") || given("RecoveryPeriodBlockSeconds");
    recovery.is_prefer_consistency_given =
        given("PreferConsistencyClusterFilters") || values_.general.profile == Profile::kubernetes_operator;
    if (!recovery.is_prefer_consistency_given && given("RecoverMasterClusterFilters") &&
        !recovery.master_cluster_filters.empty() && std::ranges::all_of(recovery.clusters, [](const auto& each) {
          return each.durability == topology::Durability::undeclared;
        })) {
      warning(
          "RecoverMasterClusterFilters",
          "a master whose host is lost is not replaced automatically, because it may still commit; declare a "
          "Durability with orchestrator setup, or accept a second writer with \"PreferConsistencyClusterFilters\": []");
    }
    if (given("RecoveryPeriodBlockMinutes") && !given("RecoveryPeriodBlockSeconds")) {
      recovery.recovery_block = recovery.recovery_block_minutes;
    }
    if (recovery.fail_promotion_if_sql_thread_behind && recovery.delay_promotion_if_sql_thread_behind) {
      error("DelayMasterPromotionIfSQLThreadNotUpToDate",
            "and FailMasterPromotionIfSQLThreadNotUpToDate cannot both be true");
    }
    if (recovery.fail_promotion_on_lag.count() > 0 && values_.attributes.replication_lag_query.empty()) {
      error("FailMasterPromotionOnLagMinutes", "needs ReplicationLagQuery");
    }
    if (recovery.rebuild_save_directory.empty() && std::ranges::any_of(recovery.clusters, [](const auto& each) {
          return each.auto_rebuild || each.auto_rewind;
        })) {
      error("Clusters", "has AutoRebuild, which needs RebuildSaveDirectory");
    }
    if (recovery.reasonable_locked_semi_sync_master.count() == 0) {
      recovery.reasonable_locked_semi_sync_master = values_.maintenance.reasonable_replication_lag;
    }
  }

  void check_hooks() {
    auto& hooks = values_.hooks;
    constexpr std::string_view posix_shells[] = {"sh", "bash", "dash", "ash", "ksh", "ksh93", "mksh", "zsh"};
    const auto program = std::string_view(hooks.shell).substr(hooks.shell.rfind('/') + 1);
    if (hooks.shell.empty()) {
      error("ProcessesShellCommand", "is empty; name a shell, for example bash");
    } else if (std::find(std::begin(posix_shells), std::end(posix_shells), program) == std::end(posix_shells)) {
      warning(
          "ProcessesShellCommand",
          fmt::format("{} is not known as a POSIX shell; it has to understand -c COMMAND and ${{NAME}}", hooks.shell));
    }
    for (const auto& list : hook_keys) {
      // A copy of the data takes longer than any other hook, and its check and a rescue always have a limit.
      if (list.moment != topology::HookMoment::rebuild && list.moment != topology::HookMoment::rescue &&
          list.moment != topology::HookMoment::rebuild_check &&
          !given(fmt::format("{}TimeoutSeconds", to_string(list.moment)))) {
        hooks.*list.time_limit = hooks.timeout;
      }
    }
  }

  // Addresses get the port they are written without, so that the same node is always written alike.
  void complete_address(std::string_view key, std::string& text) {
    const auto address = parse_host_port(text.empty() ? " " : text, values_.raft.default_port);
    if (!address) {
      error(key, fmt::format("expected host or host:port, got \"{}\"", text));
      return;
    }
    text = to_text(*address);
  }

  void check_raft() {
    auto& raft = values_.raft;
    if (raft.default_port == 0) raft.default_port = RaftSettings().default_port;
    if (raft.advertise.empty()) raft.advertise = raft.bind;
    if (!raft.enabled) return;
    if (raft.data_dir.empty()) error("RaftDataDir", "is needed by RaftEnabled");
    if (raft.bind.empty()) return error("RaftBind", "is needed by RaftEnabled");
    complete_address("RaftBind", raft.bind);
    complete_address("RaftAdvertise", raft.advertise);
    for (auto& node : raft.nodes) complete_address("RaftNodes", node);
    for (auto& node : raft.join) complete_address("RaftJoin", node);
    if (raft.advertise.starts_with("0.0.0.0:") || raft.advertise.starts_with("[::]:")) {
      error("RaftAdvertise", fmt::format("is {}, where no other node can reach this one; set it to this node's own "
                                         "address",
                                         raft.advertise));
    }
    const auto fits = [](char letter) { return letter > ' ' && letter < '\x7f' && letter != '/'; };
    if (raft.node_id.size() > 255 || !std::all_of(raft.node_id.begin(), raft.node_id.end(), fits)) {
      error("RaftNodeId", "has to be printable, without blanks and slashes, and at most 255 characters long");
    }
    check_raft_tls();
  }

  void check_raft_tls() {
    const auto& raft = values_.raft;
    const auto given_files =
        !raft.ssl_private_key_file.empty() + !raft.ssl_cert_file.empty() + !raft.ssl_ca_file.empty();
    if (given_files != 0 && given_files != 3) {
      error("RaftSSLCertFile", "needs RaftSSLPrivateKeyFile and RaftSSLCAFile, and each of these the other two");
    }
    if (given_files == 0 && !raft.ssl_valid_names.empty()) {
      error("RaftSSLValidNames", "needs RaftSSLCertFile, RaftSSLPrivateKeyFile and RaftSSLCAFile");
    }
    for (const auto& name : raft.ssl_valid_names) {
      const auto host = name.substr(name.starts_with("*.") ? 2 : 0);
      if (host.empty() || host.starts_with('.') || host.find_first_of("*,/[^$\\") != std::string::npos ||
          std::ranges::count(host, ':') == 1) {
        error("RaftSSLValidNames",
              fmt::format("expected a DNS name, *.DOMAIN or an IP address, without a port, got \"{}\"", name));
      }
    }
    const bool remote =
        !raft.bind.starts_with("127.") && !raft.bind.starts_with("[::1]") && !raft.bind.starts_with("localhost:");
    if (given_files == 0 && remote) {
      warning("RaftBind",
              "is open to other machines without TLS: anyone who reaches it can read and change the state; set "
              "RaftSSLCertFile, RaftSSLPrivateKeyFile and RaftSSLCAFile, or shield the port");
    }
  }

  void check_key_value_stores() {
    auto& kv = values_.kv;
    check_master_prefix();
    check_consul_address();
    const int wanted = kv.consul_max_kvs_per_transaction;
    kv.consul_max_kvs_per_transaction = std::clamp(wanted, 5, 64);
    if (wanted != kv.consul_max_kvs_per_transaction) {
      warning("ConsulMaxKVsPerTransaction",
              fmt::format("has to be from 5 to 64; taken as {}", kv.consul_max_kvs_per_transaction));
    }
    check_zookeeper_address(kv.zk_address);
    if (!given("ZkAcl") && !kv.zk_user.empty()) kv.zk_acl = ZooKeeperAcl::owner_writes;
    if (kv.zk_acl != ZooKeeperAcl::open && kv.zk_user.empty())
      error("ZkAcl", "needs an owner: set ZkUser and ZkPassword");
    for (const auto& address : kv.etcd_addresses) check_etcd_address(address);
    check_replicas_prefix();
    check_kubernetes();
  }

  void check_replicas_prefix() {
    auto& kv = values_.kv;
    check_further_prefix("KVClusterReplicasPrefix", kv.cluster_replicas_prefix);
    check_further_prefix("KVClusterStreamPrefix", kv.cluster_stream_prefix);
    const auto& stream = kv.cluster_stream_prefix;
    const auto& replicas = kv.cluster_replicas_prefix;
    if (!stream.empty() && !replicas.empty() && (stream.starts_with(replicas) || replicas.starts_with(stream))) {
      error("KVClusterStreamPrefix", "overlaps KVClusterReplicasPrefix; neither may be inside the other");
    }
  }

  void check_further_prefix(const char* key, std::string& prefix) {
    const auto& kv = values_.kv;
    if (prefix.empty()) return;
    while (prefix.ends_with('/')) prefix.pop_back();
    prefix += '/';
    prefix.erase(0, prefix.find_first_not_of('/'));
    auto masters = kv.cluster_master_prefix;
    masters.erase(0, masters.find_first_not_of('/'));
    if (prefix.starts_with(masters) || masters.starts_with(prefix)) {
      error(key, "overlaps KVClusterMasterPrefix; neither may be inside the other");
    } else if (kv.consul_address.empty() && kv.etcd_addresses.empty() && kv.zk_address.empty()) {
      warning(key, "has no effect without ConsulAddress, EtcdAddresses or ZkAddress");
    }
  }

  void check_kubernetes() {
    const auto& kv = values_.kv;
    const auto& masters = kv.kubernetes_master_services;
    for (const auto& [alias, service] : kv.kubernetes_replica_services) {
      if (!masters.contains(alias)) {
        error("KubernetesReplicaServices",
              fmt::format("\"{}\" needs a Service in KubernetesMasterServices too", alias));
      } else if (std::ranges::count(masters, service, &NamesByAlias::value_type::second) > 0) {
        error("KubernetesReplicaServices", fmt::format("\"{}\" is the Service of a master", service));
      }
    }
    if (masters.empty()) return;
    if (kv.kubernetes_namespace.empty()) error("KubernetesNamespace", "is needed by KubernetesMasterServices");
    if (kv.kubernetes_address.empty())
      error("KubernetesAddress", "is needed by KubernetesMasterServices outside a pod");
  }

  void check_proxysql() {
    auto& proxysql = values_.proxysql;
    std::set<std::string> addresses;
    for (auto& text : proxysql.admin.addresses) {
      require_address("ProxySQLAdminAddress", text.empty() ? " " : text, proxysql.port);
      if (const auto address = parse_host_port(text, proxysql.port)) text = to_text(*address);
      if (!addresses.insert(text).second) error("ProxySQLAdminAddress", fmt::format("has {} twice", text));
    }
    std::set<int> taken;
    const auto take = [&](std::string_view key, std::optional<int> hostgroup) {
      if (hostgroup && !taken.insert(*hostgroup).second) error(key, fmt::format("uses hostgroup {} again", *hostgroup));
    };
    for (const auto& [alias, hostgroups] : proxysql.hostgroups) {
      take("ProxySQLHostgroups", hostgroups.writer);
      take("ProxySQLHostgroups", hostgroups.reader);
    }
    if (proxysql.writer_hostgroup != 0) take("ProxySQLWriterHostgroup", proxysql.writer_hostgroup);
    if (proxysql.writer_hostgroup != 0 && proxysql.reader_hostgroup != 0) {
      take("ProxySQLReaderHostgroup", proxysql.reader_hostgroup);
    }
    if (!addresses.empty() && taken.empty()) {
      warning("ProxySQLAdminAddress", "has no effect without ProxySQLWriterHostgroup or ProxySQLHostgroups");
    } else if (addresses.empty() && !taken.empty()) {
      warning(proxysql.hostgroups.empty() ? "ProxySQLWriterHostgroup" : "ProxySQLHostgroups",
              "has no effect without ProxySQLAdminAddress");
    }
  }

  void check_master_prefix() {
    auto& kv = values_.kv;
    auto& prefix = kv.cluster_master_prefix;
    while (prefix.ends_with('/')) prefix.pop_back();
    prefix += '/';
    if (kv.consul_address.empty() && kv.etcd_addresses.empty() && kv.zk_address.empty()) return;
    const auto bare = prefix.substr(std::min(prefix.find_first_not_of('/'), prefix.size()));
    const auto has = [path = "/" + bare](std::string_view part) { return path.contains(part); };
    const auto is_control = [](unsigned char letter) { return letter < ' ' || letter == 0x7f; };
    if (has("//") || has("/./") || has("/../") || std::ranges::any_of(bare, is_control)) {
      warning("KVClusterMasterPrefix",
              R"(has an empty part, a part "." or "..", or a control character, so no master can be published)");
    } else if (bare != prefix && !kv.etcd_addresses.empty()) {
      warning("KVClusterMasterPrefix",
              fmt::format("begins with a slash, but the keys in etcd do not: clients must read {}ALIAS", bare));
    }
  }

  // The Go program's client takes a URL, too, whose path stands before that of each request.
  void check_consul_address() {
    auto& kv = values_.kv;
    auto& text = kv.consul_address;
    if (text.empty() || !net::socket_path_in(text).empty()) return;
    const auto url = net::parse_url(text, net::UrlParts::path);
    if (!url || !is_path(url->path)) {
      return error("ConsulAddress", fmt::format("expected host:port, or http[s]://host[:port][/path], got \"{}\"",
                                                net::without_login(text)));
    }
    if (url->scheme == net::Url::Scheme::https) kv.consul_scheme = ConsulScheme::https;
    if (url->scheme != net::Url::Scheme::none) text = to_text(url->address(url->port_of_scheme())) + url->path;
    if (kv.consul_scheme == ConsulScheme::https && kv.consul_ca_file.empty() && !kv.consul_skip_verify) {
      diagnostics_.push_back({Severity::info,
                              {},
                              "ConsulAddress",
                              0,
                              0,
                              "the agent's certificate is checked against the authorities of this system, which the Go "
                              "program did not do; name others in ConsulCAFile, or set ConsulSkipVerify"});
    }
  }

  void check_zookeeper_address(std::string_view servers) {
    constexpr std::uint16_t zookeeper_port = 2181;
    if (net::has_scheme(servers)) {
      return error("ZkAddress",
                   "takes no scheme: ZooKeeper's C client has no TLS here; put a tunnel before the servers");
    }
    servers = servers.substr(0, servers.find('/'));
    while (!servers.empty()) {
      const auto comma = servers.find(',');
      require_address("ZkAddress", std::string(servers.substr(0, comma)), zookeeper_port);
      servers = comma == std::string_view::npos ? std::string_view{} : servers.substr(comma + 1);
    }
  }

  void check_etcd_address(std::string_view address) {
    const auto& kv = values_.kv;
    const auto url = net::parse_url(address);
    if (!url) {
      error("EtcdAddresses", fmt::format("expected [http[s]://]host[:port], got \"{}\"", net::without_login(address)));
    } else if (url->scheme != net::Url::Scheme::https && !(kv.etcd_ca_file.empty() && kv.etcd_cert_file.empty())) {
      warning("EtcdAddresses", fmt::format("\"{}\" is reached without TLS: write https:// before the host", address));
    }
  }

  void derive_pseudo_gtid() {
    auto& pseudo_gtid = values_.pseudo_gtid;
    if (!pseudo_gtid.automatic) return;
    pseudo_gtid.pattern = "drop view if exists `_pseudo_gtid_`";
    pseudo_gtid.pattern_is_fixed_substring = true;
    pseudo_gtid.monotonic_hint = "asc:";
    pseudo_gtid.detect_query = "select 1";
  }

  void report_effects() {
    std::string without_effect;
    for (const Section& section : configuration_sections()) {
      for (const Key& key : section.keys) {
        if (given(key.name) && key.effect == Effect::none) {
          without_effect += (without_effect.empty() ? "" : ", ") + std::string(key.name);
        }
      }
    }
    if (!without_effect.empty()) {
      diagnostics_.push_back({Severity::info, {}, {}, 0, 0, "without effect in this release: " + without_effect});
    }
  }

  Draft& draft_;
  Configuration& values_;
  Diagnostics diagnostics_;
};

}  // namespace

Diagnostics apply_rules(Draft& draft) {
  return Rules(draft).apply();
}

}  // namespace orchestrator
