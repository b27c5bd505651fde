// Errors are worded by render(), as those of any other command.
#include "client/api_session.hpp"

#include "client/answer.hpp"
#include "client/connection.hpp"
#include "client/exchange.hpp"
#include "client/json_access.hpp"

namespace orchestrator::client {

Failure cannot_access(const Endpoint& endpoint, const std::string& reason) {
  return Failure{"Cannot access orchestrator at " + display(endpoint) + ": " + reason};
}

ApiSession::ApiSession(const Options& options, std::chrono::milliseconds limit, WithoutLeader fallback)
    : http_(value_or_stop(make_http_client(options))),
      socket_path_(options.socket_path),
      endpoints_(value_or_stop(parse_endpoints(options.api))),
      search_{HttpClient::Clock::now() + limit, fallback} {}

void ApiSession::send(std::shared_ptr<Exchange> exchange) {
  const auto& request = exchange->request;
  was_action_ = !request.body.empty();
  answer_ = {};
  no_answer_.reset();
  auto asked = ask_leader(http_, endpoints_, search_, [&](const Endpoint& node) {
    return HttpRequest{node, request.path_below_api(), request.body};
  });
  if (!asked) {
    no_answer_ = asked.error();
    exchange->outcome = HttpFailure{asked.error().message};
    return;
  }
  asked_ = asked->leader;
  if (const auto* failure = std::get_if<HttpFailure>(&asked->outcome)) {
    const bool is_unknown = request.changes && failure->delivery == Delivery::maybe_sent;
    no_answer_ = cannot_access(asked_, (socket_path_.empty() ? "" : socket_path_ + ": ") + failure->reason +
                                           (is_unknown ? "; whether the server did it is unknown" : ""));
  } else {
    answer_ = std::get<HttpAnswer>(asked->outcome);
  }
  exchange->outcome = std::move(asked->outcome);
}

std::string ApiSession::message_of(Pending<void> call) {
  wait(std::move(call));
  return text_member(latest_answer(), "message") + "\n";
}

Failure ApiSession::failure_of(const ControlError& error) const {
  if (no_answer_) return *no_answer_;
  if (answer_.status == 0) return Failure{escaped(error.message)};  // nothing was sent
  const auto checked = render({"", "", Effect::reads, "", Output::nothing, "", ""}, {}, answer_);
  if (!checked && checked.error().speaker == Speaker::server) {
    return Failure{.message = checked.error().message, .speaker = Speaker::server};
  }
  return cannot_access(asked_, checked || answer_.status == 200 ? escaped(error.message) : checked.error().message);
}

bool ApiSession::needs_legacy_route() const {
  const bool is_from_command = !member_or_null(latest_answer(), "kind").is_null();
  const bool is_from_node = member_or_null(latest_answer(), "title").is_string();
  return (answer_.status == 404 && !is_from_command) || answer_.status == 405 ||
         (answer_.status == 403 && !(was_action_ && is_from_node));
}

boost::json::value ApiSession::latest_answer() const {
  return json_of(answer_);
}

Endpoint ApiSession::leader() {
  return value_or_stop(find_leader(http_, endpoints_, search_));
}

}  // namespace orchestrator::client
