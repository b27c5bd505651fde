// Finds the GTIDs that a rebuild destroys, and recognizes them on other servers. All functions are pure.
#pragma once

#include <span>
#include <string>

#include "topology/destroyed_gtids.hpp"
#include "topology/server_state.hpp"

namespace topology::recovery {

// The value of DestroyedGtids::gtids if the server is rebuilt from this master.
[[nodiscard]] TransactionSet own_extra_gtids(const ServerState& server, const ServerState& master);

// Whether the server has applied or received a transaction with one of these GTIDs, old or new.
[[nodiscard]] bool has_any_of(const ServerState& server, const DestroyedGtids& destroyed);

// The first entry whose GTIDs the server has; null if there is none.
[[nodiscard]] const DestroyedGtids* find_destroyed(const ServerState& server, std::span<const DestroyedGtids> entries);

// Follows the server's name: "has GTIDs that the rebuild of db1:3306 has destroyed (0-1-5), so its data may differ".
[[nodiscard]] std::string describe(const DestroyedGtids& destroyed);

}  // namespace topology::recovery
