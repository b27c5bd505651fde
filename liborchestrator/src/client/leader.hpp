// Finds the leader among several API endpoints.
#pragma once

#include <chrono>
#include <functional>
#include <mutex>
#include <optional>
#include <vector>

#include "client/endpoint.hpp"
#include "client/http.hpp"
#include "orchestrator/client.hpp"

namespace orchestrator::client {

// How long a group that has no leader is waited for; it needs less than a second to find one.
inline constexpr std::chrono::seconds election_limit{5};
inline constexpr std::chrono::milliseconds election_pause{100};

// The node that has led at the last search. Thread-safe.
class KnownLeader {
 public:
  struct Node {
    Endpoint endpoint;
    HttpClient::Clock::duration check_time;
  };

  [[nodiscard]] std::optional<Node> get() const {
    const std::scoped_lock lock(mutex_);
    return node_;
  }
  void set(std::optional<Node> node) {
    const std::scoped_lock lock(mutex_);
    node_ = std::move(node);
  }

 private:
  mutable std::mutex mutex_;
  std::optional<Node> node_;
};

struct LeaderSearch {
  KnownLeader& known;
  HttpClient::Clock::time_point deadline;
  WithoutLeader fallback = WithoutLeader::fail;
  std::stop_token stop{};
};

// With one endpoint: that one, unasked. With several: the known leader, if it passes leader-check again at once.
// Otherwise all are asked at once for leader-check, for 1 second at most, and the first to answer 200 is the leader;
// when none does, all are asked for routed-leader-check in the same way, which a follower answers with 200 while it
// reaches a leader. When none does but some answer, they are choosing a leader, and all are asked again until
// election_limit has passed. While nodes accept connections but none answers in time, they may be far away, so the
// limit doubles until the deadline. The failure names each endpoint and its reason.
ControlResult<Endpoint> find_leader(HttpClient& http, const std::vector<Endpoint>& endpoints,
                                    const LeaderSearch& search);

struct LeaderOutcome {
  Endpoint leader;
  HttpOutcome outcome;
};

// Finds the leader and sends it a request. Starts over, until election_limit has passed, while the request has
// certainly had no effect, and also after the loss of its leader if it has an id. A failure is that of find_leader(),
// and means that nothing was done.
ControlResult<LeaderOutcome> ask_leader(HttpClient& http, const std::vector<Endpoint>& endpoints,
                                        const LeaderSearch& search,
                                        const std::function<HttpRequest(const Endpoint&)>& make_request);

}  // namespace orchestrator::client
