// Kubernetes Services as a target of MasterPublisher.
#pragma once

#include <map>
#include <memory>
#include <string>

#include "kvstore/error.hpp"
#include "kvstore/kv_store.hpp"
#include "kvstore/tls.hpp"

namespace kvstore {

struct KubernetesOptions {
  // Of the API server: "[https://]host[:port]", port 443. No token is sent to "http://…", which is for kubectl proxy.
  std::string address{};
  // Read again every minute and after a 401, because the kubelet rotates it. Empty: no token.
  std::string token_file = "/var/run/secrets/kubernetes.io/serviceaccount/token";
  TlsOptions tls{.ca_file = "/var/run/secrets/kubernetes.io/serviceaccount/ca.crt"};
  std::string name_space{};
  // Names of Services by cluster alias. Each Service has no selector, and a port named "mysql".
  std::map<std::string, std::string> services{};
  enum class Layout { masters, replicas } layout = Layout::masters;  // master_pairs() or replica_pairs()
  std::string prefix = "mysql/master";                               // that of the publisher
  enum class AddressType { ipv4, ipv6 } address_type = AddressType::ipv4;
};

// Keeps the keys of each cluster in one EndpointSlice, SERVICE-ipv4 or SERVICE-ipv6, which the Service owns. The values
// and the epoch are annotations, the endpoints follow from them, and the version of every key is the slice's
// resourceVersion. A slice whose endpoints, ports or labels were edited shows only its first key, so that a publisher
// repairs it.
//
// It is not a general store, because Kubernetes has no transaction across objects: a transaction names keys of one
// cluster that has a Service, with a version for the first key, and removes none. Anything else is invalid_argument,
// and so is a master without an address of the slice's type. Leave PublisherOptions::max_keys_per_write at its default.
// A slice has one port: replicas with another port than most have are left out, and named in an annotation.
//
// The account needs get, list, watch, create and update on endpointslices, and get on the Services. After a 429 a call
// waits as long as the server asks, if its deadline allows; otherwise it ends with Errc::busy.
// Errors here: an address or a name that cannot be one, a TLS file that cannot be used.
// Source: https://kubernetes.io/docs/reference/using-api/api-concepts/; tested with kube-apiserver 1.34.
[[nodiscard]] Result<std::shared_ptr<KvStore>> make_kubernetes_store(const KubernetesOptions& options);

}  // namespace kvstore
