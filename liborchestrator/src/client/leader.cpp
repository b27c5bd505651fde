// The leader search.
#include "client/leader.hpp"

#include <algorithm>
#include <string>
#include <thread>

#include "client/fields.hpp"
#include "net/json.hpp"
#include "net/try.hpp"

namespace orchestrator::client {
namespace {

constexpr std::chrono::seconds check_limit{1};
constexpr std::chrono::milliseconds connect_limit{5000};
constexpr std::chrono::milliseconds connect_limit_of_many{300};

// The server changed nothing, because its group has no leader at the moment. A POST is repeated only if a node says so:
// a proxy may have passed it on.
bool says_ask_again(const HttpRequest& request, const HttpOutcome& outcome) {
  const auto* answer = std::get_if<HttpAnswer>(&outcome);
  return answer != nullptr && answer->status == 503 &&
         (request.body.empty() || answer->body.starts_with(R"({"title":)"));
}

// It went away after it was found to lead, or to know who does.
bool is_not_reached(const HttpOutcome& outcome) {
  const auto* failure = std::get_if<HttpFailure>(&outcome);
  return failure != nullptr && failure->delivery == Delivery::not_sent && failure->may_pass;
}

// The leader was lost while it had the request, and the next one gives the same answer or a later one.
bool must_repeat(const HttpRequest& request, const HttpOutcome& outcome) {
  if (const auto* failure = std::get_if<HttpFailure>(&outcome)) {
    return request.has_id && failure->delivery == Delivery::maybe_sent && !failure->is_slow &&
           failure->mismatch == TlsMismatch::none && !request.stop.stop_requested();
  }
  const auto& answer = std::get<HttpAnswer>(outcome);
  if (!request.has_id || answer.status < 400) return false;
  const auto problem = net::parse_json_or_null(answer.body);
  return (text_at(problem, "kind") == name_of(ControlErrc::outcome_unknown) && field(problem, "report").is_null()) ||
         text_at(field(problem, "Details"), "End") == "unfinished";
}

bool denies_access(const HttpOutcome& outcome) {
  const auto* answer = std::get_if<HttpAnswer>(&outcome);
  if (answer == nullptr) return std::get<HttpFailure>(outcome).mismatch != TlsMismatch::none;
  return answer->status == 401 || answer->status == 403 || answer->status == 429;
}

bool grants_access(const HttpOutcome& outcome) {
  return std::holds_alternative<HttpAnswer>(outcome) && !denies_access(outcome);
}

bool is_ok(const HttpAnswer& answer) {
  return answer.status == 200;
}

bool says_leader(const HttpOutcome& outcome) {
  const auto* answer = std::get_if<HttpAnswer>(&outcome);
  return answer != nullptr && is_ok(*answer);
}

std::string reason_of(const HttpOutcome& outcome) {
  if (const auto* failure = std::get_if<HttpFailure>(&outcome)) return failure->reason;
  const auto& answer = std::get<HttpAnswer>(outcome);
  return std::to_string(answer.status) + " " + answer.reason;
}

bool is_slow(const HttpOutcome& outcome) {
  const auto* failure = std::get_if<HttpFailure>(&outcome);
  return failure != nullptr && failure->is_slow;
}

bool may_be_distant(const std::vector<HttpOutcome>& outcomes) {
  return std::ranges::none_of(outcomes, grants_access) && std::ranges::any_of(outcomes, is_slow);
}

using FoundNode = KnownLeader::Node;

// Its check has shown how long connecting takes.
HttpClient::Clock::duration connect_limit_of(const FoundNode& node) {
  return connect_limit_of_many + 2 * node.check_time;
}

// A request that went to a frozen leader would wait for its whole timeout, so even the known leader is asked first.
bool still_leads(HttpClient& http, const FoundNode& node, const LeaderSearch& search) {
  const auto deadline = std::min(search.deadline, HttpClient::Clock::now() + connect_limit_of(node));
  return says_leader(http.race({{node.endpoint, "leader-check", "", search.stop, true}}, deadline, is_ok).front());
}

ControlResult<FoundNode> search_leader(HttpClient& http, const std::vector<Endpoint>& endpoints,
                                       const LeaderSearch& search) {
  const auto& [known, deadline, fallback, stop] = search;
  if (endpoints.size() == 1) return FoundNode{endpoints.front(), check_limit};
  if (const auto node = known.get(); node && still_leads(http, *node, search)) return *node;
  known.set(std::nullopt);
  // The fallback needs time for its own request after the last round of checks.
  const auto give_up = std::min(fallback != WithoutLeader::any_node ? deadline : deadline - 3 * check_limit,
                                HttpClient::Clock::now() + election_limit);
  std::vector<HttpOutcome> outcomes;
  HttpClient::Clock::duration limit = check_limit;
  for (;;) {
    for (const std::string check : {"leader-check", "routed-leader-check"}) {
      const auto begun = HttpClient::Clock::now();
      if (begun >= deadline && !outcomes.empty()) break;
      std::vector<HttpRequest> requests;
      for (const Endpoint& endpoint : endpoints) requests.push_back({endpoint, check, "", stop});
      outcomes = http.race(requests, std::min(deadline, begun + limit), is_ok);
      const auto leader = std::find_if(outcomes.begin(), outcomes.end(), says_leader);
      if (leader != outcomes.end()) {
        FoundNode found{endpoints[static_cast<std::size_t>(leader - outcomes.begin())],
                        HttpClient::Clock::now() - begun};
        if (check == "leader-check") known.set(found);
        return found;
      }
      if (may_be_distant(outcomes)) limit *= 2;
    }
    const bool some_answer = std::ranges::any_of(outcomes, grants_access);
    const auto denial = std::ranges::find_if(outcomes, denies_access);
    if (!some_answer && denial != outcomes.end()) {
      const Endpoint& denying = endpoints[static_cast<std::size_t>(denial - outcomes.begin())];
      if (fallback != WithoutLeader::fail) return FoundNode{denying, check_limit};
      return ControlError{ControlErrc::access_denied,
                          "Cannot access orchestrator at " + display(denying) + ": " + reason_of(*denial)};
    }
    const auto next = HttpClient::Clock::now() + election_pause;
    if (may_be_distant(outcomes) ? next >= deadline : !some_answer || next >= give_up) break;
    std::this_thread::sleep_until(next);
  }
  const auto node = std::ranges::find_if(outcomes, [](const HttpOutcome& outcome) {
    const auto* answer = std::get_if<HttpAnswer>(&outcome);
    return answer != nullptr && (answer->status == 404 || answer->status == 503);
  });
  if (node != outcomes.end() && fallback == WithoutLeader::any_node) {
    return FoundNode{endpoints[static_cast<std::size_t>(node - outcomes.begin())], check_limit};
  }
  const char* const hint = node == outcomes.end() ? "" : "; if orchestrator has no leader, raft-status shows why";
  std::string names;
  std::string reasons;
  for (std::size_t at = 0; at < endpoints.size(); ++at) {
    names += (names.empty() ? "" : " ") + display(endpoints[at]);
    reasons += (reasons.empty() ? "" : "; ") + display(endpoints[at]) + ": " + reason_of(outcomes[at]);
  }
  return ControlError{ControlErrc::unavailable, "Cannot determine leader from " + names + " (" + reasons + ")" + hint};
}

}  // namespace

ControlResult<Endpoint> find_leader(HttpClient& http, const std::vector<Endpoint>& endpoints,
                                    const LeaderSearch& search) {
  TRY_ASSIGN(const auto found, search_leader(http, endpoints, search));
  return found.endpoint;
}

ControlResult<LeaderOutcome> ask_leader(HttpClient& http, const std::vector<Endpoint>& endpoints,
                                        const LeaderSearch& search,
                                        const std::function<HttpRequest(const Endpoint&)>& make_request) {
  using Clock = HttpClient::Clock;
  constexpr int most_repetitions = 10;
  std::optional<LeaderOutcome> lost;  // the latest request that may have had an effect
  int repetitions = 0;
  for (auto give_up = Clock::now() + election_limit;; std::this_thread::sleep_until(Clock::now() + election_pause)) {
    const auto leader = search_leader(http, endpoints, search);
    if (!leader) return lost ? ControlResult<LeaderOutcome>(*lost) : leader.error();
    // Where there are others, one that goes away is not waited for.
    const Clock::duration connect_timeout = endpoints.size() > 1 ? connect_limit_of(*leader) : connect_limit;
    auto request = make_request(leader->endpoint);
    std::ranges::copy_if(endpoints, std::back_inserter(request.other_nodes),
                         [&](const Endpoint& each) { return display(each) != display(leader->endpoint); });
    LeaderOutcome asked{leader->endpoint, http.send(request, Clock::now() + connect_timeout, search.deadline)};
    if (must_repeat(request, asked.outcome) && ++repetitions <= most_repetitions) {
      lost = asked;
      give_up = Clock::now() + election_limit;
    } else if (const bool is_unsent = is_not_reached(asked.outcome);
               !says_ask_again(request, asked.outcome) && !(is_unsent && endpoints.size() > 1)) {
      return is_unsent ? lost.value_or(std::move(asked)) : asked;
    }
    if (Clock::now() + election_pause >= std::min(give_up, search.deadline)) return lost.value_or(std::move(asked));
  }
}

}  // namespace orchestrator::client
