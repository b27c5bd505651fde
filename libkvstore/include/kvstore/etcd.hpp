// etcd v3 as a key-value store, over its JSON gateway.
#pragma once

#include <cstddef>
#include <memory>
#include <string>
#include <vector>

#include "kvstore/error.hpp"
#include "kvstore/kv_store.hpp"
#include "kvstore/tls.hpp"

namespace kvstore {

struct EtcdOptions {
  // The members' client addresses: "host", "host:port", "[::1]:2379", with "http://" or "https://" in front. Port 2379.
  std::vector<std::string> endpoints{"127.0.0.1:2379"};
  std::string user{};  // empty: no authentication
  std::string password{};
  TlsOptions tls{};                                 // for the endpoints that begin with "https://"
  std::size_t max_idle_connections = 4;             // to each endpoint, kept open between calls
  std::size_t max_calls = 64;                       // at once, to each endpoint; one more is Errc::busy
  std::size_t max_answer_bytes = 64 * 1024 * 1024;  // a longer one is Errc::too_large
};

// A store that speaks with one member of an etcd cluster and goes over to another when that one cannot answer. While
// there is another one to ask, a member has half of the time that is left. Transactions have at most 128 operations,
// etcd's default limit (--max-txn-ops).
// Needs etcd 3.4 or later with its gateway, which is on unless --enable-grpc-gateway=false. The gateway takes a user's
// name and password; with authentication enabled, it refuses a client certificate that has a common name.
// Errors here: an address that cannot be one, a TLS file that cannot be used.
// Source: https://etcd.io/docs/v3.6/dev-guide/api_grpc_gateway and …/api_reference_v3.
[[nodiscard]] Result<std::shared_ptr<KvStore>> make_etcd_store(EtcdOptions options);

}  // namespace kvstore
