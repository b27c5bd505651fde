// ZooKeeper as a key-value store: checks the options and makes the store.
#include "kvstore/zookeeper.hpp"

#include <utility>

#include "folder.hpp"
#include "net/host_port.hpp"
#include "net/try.hpp"
#include "net/url.hpp"
#include "zookeeper/store.hpp"

namespace kvstore {
namespace {

constexpr std::uint16_t default_port = 2181;

// As the C client reads them: an IPv6 address without brackets before the port.
Result<std::string> settle_servers(std::string_view given) {
  std::string servers;
  while (true) {
    const std::string_view one = given.substr(0, given.find(','));
    const auto address = net::parse_host_port(one, {.default_port = default_port});
    if (!address) {
      return make_error(Errc::invalid_argument, "ZooKeeper server '" + std::string(one) +
                                                    "' is not of the form host[:port]: " + address.error().reason);
    }
    servers += (servers.empty() ? "" : ",") + address->host + ":" + std::to_string(address->port);
    if (one.size() == given.size()) return servers;
    given.remove_prefix(one.size() + 1);
  }
}

}  // namespace

Result<std::shared_ptr<KvStore>> make_zookeeper_store(ZooKeeperOptions options) {
  const std::string given = options.servers;
  if (net::has_scheme(given)) {
    return make_error(Errc::invalid_argument, "ZooKeeper servers '" + given +
                                                  "': an address has no scheme, and this client has no TLS; put a "
                                                  "tunnel such as stunnel before the servers");
  }
  const std::size_t path_begins_at = std::min(given.find('/'), given.size());
  const std::string root(without_trailing_slashes(std::string_view(given).substr(path_begins_at)));
  if (!root.empty()) {
    TRY(check_key(std::string_view(root).substr(1)));
  }
  TRY_ASSIGN(auto servers, settle_servers(std::string_view(given).substr(0, path_begins_at)));
  if (options.access != ZooKeeperAccess::open && options.user.empty()) {
    return make_error(Errc::invalid_argument, "ZooKeeper: nodes of an owner take a user");
  }
  options.servers = std::move(servers);
  std::string name = "zookeeper " + given;
  return std::shared_ptr<KvStore>(std::make_shared<zookeeper::Store>(std::move(name), root, std::move(options)));
}

}  // namespace kvstore
