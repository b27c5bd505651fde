// What must hold before a read-only master takes writes again, whether a recovery or an operator asks for it.
#pragma once

#include "engine/operation.hpp"
#include "topology/recovery/read_only_master.hpp"

namespace topology::operations {

struct Reopening {
  safety::WriteFacts facts;  // for safety::may_any_take_writes()
  Changes first;             // to be made before read_only is turned off
};

// The master and its replicas have just been read, as far as they answer.
[[nodiscard]] boost::asio::awaitable<Reopening> assess_reopening(Server& master, const std::vector<Server*>& replicas,
                                                                 const recovery::ReadOnlyMaster& known);

}  // namespace topology::operations
