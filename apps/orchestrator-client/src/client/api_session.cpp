// Errors are worded by render(), as those of any other command.
#include "client/api_session.hpp"

#include <fstream>

#include "client/answer.hpp"
#include "client/instance_argument.hpp"
#include "orchestrator/detail/text.hpp"

namespace orchestrator::client {
namespace {

// Errors never repeat the token.
std::string api_token(const Options& options) {
  std::string text = options.token;
  if (!options.token_file.empty()) {
    constexpr std::streamsize longest = 8192;
    std::ifstream file(options.token_file, std::ios::binary);
    text.resize(longest);
    text.resize(static_cast<std::size_t>(file.read(text.data(), longest).gcount()));
    if (trimmed(text).empty()) throw Stop{Failure{"Cannot read a token from " + options.token_file}};
  }
  const std::string_view token = trimmed(text);
  if (!is_one_word(token)) {
    const std::string place = options.token_file.empty() ? "ORCHESTRATOR_TOKEN" : options.token_file;
    throw Stop{Failure{"Invalid token in " + place + ": expected one word"}};
  }
  return std::string(token);
}

}  // namespace

ClientOptions client_options(const Options& options) {
  if (options.cert_file.empty() && !options.key_file.empty())
    throw Stop{Failure{"Option --key-file needs --cert-file"}};
  return {.urls = options.api,
          .token = api_token(options),
          .user = options.user,
          .password = options.password,
          .ca_file = options.ca_file,
          .certificate_file = options.cert_file,
          .key_file = options.key_file,
          .concurrent_calls = 1,
          .header = options.header,
          .socket_path = options.socket_path,
          .verifies_certificate = options.verifies_certificate};
}

ApiSession::ApiSession(const Options& options, std::chrono::milliseconds limit, WithoutLeader fallback)
    : options_(options), access_(client_options(options)) {
  access_.deadline = std::chrono::steady_clock::now() + limit;
  access_.without_leader = fallback;
  access_.trace = [this](const RequestTrace& request) { remember(request); };
  connect();
}

void ApiSession::connect() {
  auto created = Client::create(access_);
  if (!created) throw Stop{Failure{created.error().message}};
  client_ = std::move(*created);
}

void ApiSession::stay_with_node() {
  access_.only_node = node_;
  connect();
}

void ApiSession::remember(const RequestTrace& request) {
  const auto* const failure = std::get_if<HttpFailure>(&request.outcome);
  node_ = request.node;
  was_action_ = request.is_post;
  may_have_changed_ = request.may_change;
  answer_ = failure == nullptr ? std::get<HttpAnswer>(request.outcome) : HttpAnswer();
  no_answer_ = failure == nullptr ? std::nullopt : std::optional(*failure);
}

Failure ApiSession::cannot_access(const std::string& reason) const {
  return Failure{"Cannot access orchestrator at " + node_ + ": " + reason};
}

// Names the remedy, and says if a change may have been made.
Failure ApiSession::without_answer(const HttpFailure& failure) const {
  if (node_.empty()) return Failure{failure.reason};
  std::string text = (options_.socket_path.empty() ? "" : options_.socket_path + ": ") + failure.reason;
  if (failure.mismatch == TlsMismatch::https_required) {
    text += "; load the file client.env that setup wrote, or set ORCHESTRATOR_API to an https:// URL";
  } else if (failure.mismatch == TlsMismatch::untrusted_certificate) {
    text += "; check ORCHESTRATOR_CA_FILE, and the host name in ORCHESTRATOR_API";
  }
  const bool is_unknown = may_have_changed_ && failure.delivery == Delivery::maybe_sent;
  return cannot_access(text + (is_unknown ? "; whether the server did it is unknown" : ""));
}

HttpAnswer ApiSession::get(const std::string& route, Effect effect) {
  auto answer = blocking(client_->get(route));
  may_have_changed_ = effect != Effect::reads;
  if (!answer) throw Stop{failure_of(answer.error())};
  return *std::move(answer);
}

std::string ApiSession::message_of(Control::Pending<void> call) {
  wait(std::move(call));
  return text_member(latest_answer(), "message") + "\n";
}

Failure ApiSession::failure_of(const ControlError& error) const {
  if (no_answer_) return without_answer(*no_answer_);
  if (answer_.status == 0) return Failure{escaped(error.message)};  // nothing was sent
  const auto checked = render({"", "", Effect::reads, "", Output::nothing, "", ""}, options_, answer_);
  if (!checked && checked.error().speaker == Speaker::server) {
    return Failure{.message = checked.error().message,
                   .speaker = Speaker::server,
                   .may_be_unknown_name = error.code == ControlErrc::not_found || checked.error().may_be_unknown_name};
  }
  return cannot_access(checked || answer_.status == 200 ? escaped(error.message) : checked.error().message);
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

}  // namespace orchestrator::client
