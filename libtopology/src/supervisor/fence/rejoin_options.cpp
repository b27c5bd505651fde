// Adds the expected identities to the options of a connection.
#include "supervisor/fence/rejoin_options.hpp"

#include <utility>

#include "topology/supervisor/policy.hpp"

namespace topology::supervisor {

recovery::RejoinOptions expecting(recovery::RejoinOptions options, KnownIdentities identities) {
  options.connect_options = [plain = std::move(options.connect_options),
                             known = std::move(identities)](const InstanceKey& key) {
    auto connect = plain(key);
    if (const auto found = known.find(key); found != known.end()) {
      connect.expected_identity = found->second;
    }
    return connect;
  };
  return options;
}

}  // namespace topology::supervisor
