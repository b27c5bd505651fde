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

Failure no_answer_from(const Endpoint& endpoint, const HttpFailure& failure, const Options& options, Effect effect) {
  std::string text = (options.socket_path.empty() ? "" : options.socket_path + ": ") + failure.reason;
  if (failure.mismatch == TlsMismatch::https_required) {
    text += "; load the file client.env that setup wrote, or set ORCHESTRATOR_API to an https:// URL";
  } else if (failure.mismatch == TlsMismatch::untrusted_certificate) {
    text += "; check ORCHESTRATOR_CA_FILE, and the host name in ORCHESTRATOR_API";
  }
  const bool is_unknown = effect != Effect::reads && failure.delivery == Delivery::maybe_sent;
  return cannot_access(endpoint, text + (is_unknown ? "; whether the server did it is unknown" : ""));
}

ApiSession::ApiSession(const Options& options, std::chrono::milliseconds limit, WithoutLeader fallback)
    : http_(value_or_stop(make_http_client(options))),
      options_(options),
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
    no_answer_ = no_answer_from(asked_, *failure, options_, request.changes ? Effect::changes : Effect::reads);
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
  const auto checked = render({"", "", Effect::reads, "", Output::nothing, "", ""}, options_, answer_);
  if (!checked && checked.error().speaker == Speaker::server) {
    return Failure{.message = checked.error().message,
                   .speaker = Speaker::server,
                   .may_be_unknown_name = error.code == ControlErrc::not_found || checked.error().may_be_unknown_name};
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
