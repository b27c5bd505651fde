// Completes a `restore` of release 0.8, which a node without RaftEnabled did not notice.
#pragma once

#include <boost/asio/awaitable.hpp>

#include "group/state_client.hpp"

namespace orchestrator {

// Whether the node had a state when it started. It has none at its first start after a `restore`.
enum class StateAtStart { empty, used };

// Stores the restoration in the state, unless it is there or the node was never restored. If the node has run since,
// its clusters and newer tokens stay as they are, and only the tokens from the backup end. Called on a node without
// others, after the group has started and before anything reads the state. After an error, the node behaves as if it
// had just been restored.
[[nodiscard]] boost::asio::awaitable<state::Result<void>> complete_earlier_restoration(group::Group& group,
                                                                                       StateClient& client,
                                                                                       StateAtStart found);

}  // namespace orchestrator
