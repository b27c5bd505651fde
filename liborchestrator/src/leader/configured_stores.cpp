// One function for each kind of store, and the table of them.
#include "leader/configured_stores.hpp"

#include <algorithm>
#include <array>
#include <set>
#include <string_view>
#include <tuple>
#include <utility>

#include "kvstore/etcd.hpp"
#include "kvstore/kubernetes.hpp"
#include "kvstore/zookeeper.hpp"
#include "net/try.hpp"

namespace orchestrator {
namespace {

constexpr std::size_t keys_of_a_cluster = 5;
// With their epochs, twenty clusters stay within the 128 operations that etcd allows by default.
constexpr std::size_t keys_of_a_batch = 20 * keys_of_a_cluster;

kvstore::Result<ConfiguredStore> in_batches_of(std::size_t keys,
                                               const kvstore::Result<std::shared_ptr<kvstore::KvStore>>& store) {
  if (!store) {
    return store.error();
  }
  return ConfiguredStore{*store, keys};
}

kvstore::Result<ConfiguredStore> consul_store(const KvSettings& settings) {
  kvstore::ConsulOptions options;
  options.address = settings.consul_address;
  options.scheme =
      settings.consul_scheme == ConsulScheme::https ? kvstore::ConsulScheme::https : kvstore::ConsulScheme::http;
  options.token = settings.consul_acl_token.reveal();
  options.tls.verification =
      settings.consul_skip_verify ? kvstore::TlsVerification::none : kvstore::TlsVerification::full;
  options.tls.ca_file = settings.consul_ca_file;
  options.tls.certificate_file = settings.consul_cert_file;
  options.tls.key_file = settings.consul_private_key_file;
  const auto keys = settings.consul_provider == ConsulProvider::consul_txn
                        ? static_cast<std::size_t>(settings.consul_max_kvs_per_transaction)
                        : keys_of_a_cluster;
  auto store = in_batches_of(keys, kvstore::make_consul_store(options));
  if (store) {
    store->datacenters = std::make_shared<kvstore::ConsulDatacenters>(std::move(options));
  }
  return store;
}

kvstore::Result<ConfiguredStore> etcd_store(const KvSettings& settings) {
  kvstore::EtcdOptions options;
  options.endpoints = settings.etcd_addresses;
  options.user = settings.etcd_user;
  options.password = settings.etcd_password.reveal();
  options.tls.verification =
      settings.etcd_skip_verify ? kvstore::TlsVerification::none : kvstore::TlsVerification::full;
  options.tls.ca_file = settings.etcd_ca_file;
  options.tls.certificate_file = settings.etcd_cert_file;
  options.tls.key_file = settings.etcd_private_key_file;
  return in_batches_of(keys_of_a_batch, kvstore::make_etcd_store(std::move(options)));
}

kvstore::ZooKeeperAccess access_of(ZooKeeperAcl acl) {
  switch (acl) {
    case ZooKeeperAcl::open:
      return kvstore::ZooKeeperAccess::open;
    case ZooKeeperAcl::owner_writes:
      return kvstore::ZooKeeperAccess::owner_writes;
    case ZooKeeperAcl::owner_only:
      break;
  }
  return kvstore::ZooKeeperAccess::owner_only;
}

kvstore::Result<ConfiguredStore> zookeeper_store(const KvSettings& settings) {
  kvstore::ZooKeeperOptions options;
  options.servers = settings.zk_address;
  options.user = settings.zk_user;
  options.password = settings.zk_password.reveal();
  options.access = access_of(settings.zk_acl);
#ifdef ORCHESTRATOR_WITH_ZOOKEEPER
  // The client leaves a server that hangs after two thirds of the session's timeout.
  const auto timeout = options.session_timeout;
  auto store = in_batches_of(keys_of_a_batch, kvstore::make_zookeeper_store(std::move(options)));
  if (store) {
    store->timeout = timeout;
  }
  return store;
#else
  return kvstore::make_error(kvstore::Errc::invalid_argument,
                             "ZkAddress: this program was built without libzookeeper-mt-dev");
#endif
}

kvstore::Result<ConfiguredStore> kubernetes_store(const KvSettings& settings) {
  using Options = kvstore::KubernetesOptions;
  const bool is_ipv4 = settings.kubernetes_address_type == AddressFamily::ipv4;
  const auto& prefix = settings.cluster_master_prefix;
  Options options{.address = settings.kubernetes_address,
                  .token_file = settings.kubernetes_token_file,
                  .tls = {.ca_file = settings.kubernetes_ca_file},
                  .name_space = settings.kubernetes_namespace,
                  .services = settings.kubernetes_master_services,
                  .prefix = prefix.substr(std::min(prefix.find_first_not_of('/'), prefix.size())),
                  .address_type = is_ipv4 ? Options::AddressType::ipv4 : Options::AddressType::ipv6};
  auto store = in_batches_of(1, kvstore::make_kubernetes_store(options));
  if (!store) {
    return store;
  }
  for (const auto& [alias, service] : options.services) {
    store->clusters.configured[alias] =
        "Service " + service + " is not updated; discover it, or correct KubernetesMasterServices";
  }
  store->clusters.masters = [services = options.services](const auto& alias) { return services.contains(alias); };
  options.services = settings.kubernetes_replica_services;
  store->clusters.replicas = [services = options.services](const auto& alias) { return services.contains(alias); };
  if (!options.services.empty()) {
    options.layout = Options::Layout::replicas;
    store->replica_prefix = options.prefix = "replicas/";
    TRY_ASSIGN(const auto of_replicas, kvstore::make_kubernetes_store(options));
    store->replica_store = of_replicas;
  }
  return store;
}

using MakeStore = kvstore::Result<ConfiguredStore> (*)(const KvSettings&);

std::array<std::tuple<std::string_view, bool, MakeStore>, 4> built_in_stores(const KvSettings& settings) {
  return {{
      {"consul", !settings.consul_address.empty(), &consul_store},
      {"etcd", !settings.etcd_addresses.empty(), &etcd_store},
      {"zookeeper", !settings.zk_address.empty(), &zookeeper_store},
      {"kubernetes", !settings.kubernetes_master_services.empty(), &kubernetes_store},
  }};
}

}  // namespace

kvstore::Result<void> check_own_stores(const KvSettings& settings) {
  std::set<std::string_view> names{"", "proxysql", "PublishMasterProcesses"};
  for (const auto& [kind, is_configured, make] : built_in_stores(settings)) names.insert(kind);
  for (const auto& store : settings.own_stores) {
    if (!store) return kvstore::make_error(kvstore::Errc::invalid_argument, "a store is null");
    if (!names.insert(store->name()).second) {
      return kvstore::make_error(kvstore::Errc::invalid_argument, "the store name '" + std::string(store->name()) +
                                                                      "' is empty, reserved or used twice");
    }
  }
  return {};
}

kvstore::Result<std::vector<ConfiguredStore>> configured_stores(const KvSettings& settings) {
  std::vector<ConfiguredStore> stores;
  for (const auto& [kind, is_configured, make] : built_in_stores(settings)) {
    if (!is_configured) {
      continue;
    }
    TRY_ASSIGN(auto store, make(settings));
    store.kind = kind;
    stores.push_back(std::move(store));
  }
  for (const auto& own : settings.own_stores) {
    stores.push_back({.store = own, .max_keys_per_write = keys_of_a_cluster, .kind = std::string(own->name())});
  }
  for (auto& store : stores) {
    if (!store.clusters.masters && !settings.cluster_replicas_prefix.empty()) {
      store.replica_store = store.store;
      store.replica_prefix = settings.cluster_replicas_prefix;
    }
  }
  return stores;
}

}  // namespace orchestrator
