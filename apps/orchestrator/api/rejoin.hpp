// What the routes need to make an old master a replica of the new one.
#pragma once

#include <boost/asio/awaitable.hpp>
#include <string>
#include <vector>

#include "topology/error.hpp"
#include "topology/instance_key.hpp"

namespace orchestrator::api {

struct RejoinOrder {
  topology::InstanceKey instance{};
  bool dry_run = false;  // change nothing, say what would be done
  bool force = false;    // accept a server with another identity, such as a rebuilt one, or of an earlier version
};

struct RejoinOutcome {
  topology::InstanceKey master{};  // the one to follow
  // Ranges of transactions that only the old master has. While there are any it does not rejoin.
  std::vector<std::string> extra_transactions{};
  std::string message{};  // for people
};

// Called on the server's executor.
class Rejoining {
 public:
  virtual ~Rejoining() = default;
  // Suspends for seconds at most. Cancelling the caller must not leave the server half changed. Errors: this node does
  // not lead; no recovery has replaced the instance; those of topology::recovery::rejoin().
  virtual boost::asio::awaitable<topology::Result<RejoinOutcome>> rejoin(RejoinOrder order) = 0;
};

// For a server that cannot do it: an error to every order. Lives as long as the program.
[[nodiscard]] Rejoining& no_rejoining() noexcept;

}  // namespace orchestrator::api
