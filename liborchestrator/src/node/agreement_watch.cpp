// Only the keys that both releases know are compared.
#include "node/agreement_watch.hpp"

#include <fmt/format.h>
#include <fmt/ranges.h>

#include <boost/json.hpp>

#include "http/forwarding.hpp"
#include "logging/logged_tasks.hpp"
#include "net/json.hpp"
#include "node/api_settings.hpp"
#include "node/embedded_ports.hpp"

namespace orchestrator {

namespace asio = boost::asio;
using namespace std::chrono_literals;

namespace {

// Nothing for any other text.
std::optional<std::string> text_in(const boost::json::value& document, const std::string& pointer) {
  boost::system::error_code ignored;
  const auto* const value = document.find_pointer(pointer, ignored);
  return value != nullptr && value->is_string() ? std::optional<std::string>(value->get_string()) : std::nullopt;
}

boost::json::value parsed_or_null(std::string_view text) {
  return net::parse_json_or_null(text, {.allow_invalid_utf8 = true});
}

}  // namespace

AgreementWatch::AgreementWatch(const asio::any_io_executor& executor, Parts parts)
    : parts_(std::move(parts)),
      own_settings_(shared_settings(parts_.configuration)),
      task_(logged_tasks(executor), "the comparison of the nodes", 2s, [this] { return compare(); }) {}

void AgreementWatch::add_routes(api::RouteTable routes) {
  const auto report = [this](const api::Call&, const http::RequestContext&) {
    return http::text_response(200, own_report());
  };
  routes.read("node-settings", report, http::Answers::here);
  for (const auto& [pattern, call] :
       {std::pair("node-reload/check", parts_.check), std::pair("node-reload/apply", parts_.reload)}) {
    const auto answer = [step = call](const api::Call& with, const http::RequestContext&) {
      const auto error = step();
      return error.empty() ? with.envelope.ok("Done") : with.envelope.error(error);
    };
    routes.change(pattern, answer, http::Answers::here);
  }
}

std::string AgreementWatch::own_report() const {
  boost::json::object report;
  report["Settings"] = boost::json::value_from(own_settings_);
  report["ExpiringCertificates"] = parts_.health.expiring_certificates();
  report["OutsideSources"] = "kept";  // without it, a leader of 0.7 refuses set-source
  report["Ports"] = port_names(parts_.configuration.ports.get());
  boost::json::array replicas;
  for (const auto& refused : parts_.monitor.refused_logins()) {
    if (refused.is_silent || refused.is_full) continue;
    if (refused.master_accepts && !refused.accepts_previous) {
      replicas.push_back(boost::json::object{{"Server", refused.server.to_string()}, {"Error", refused.error}});
    } else {
      report[refused.accepts_previous ? "NewLoginError" : "LoginError"] = refused.error;
    }
  }
  report["RefusingReplicas"] = std::move(replicas);
  auto& unresolved = report["Unresolved"].emplace_array();
  for (const auto& server : parts_.monitor.unresolved_servers()) unresolved.emplace_back(server.to_string());
  return boost::json::serialize(report);
}

// The nodes are not reloaded at the same instant.
void AgreementWatch::take_report(const std::string& member, std::string_view report) {
  const auto document = parsed_or_null(report);
  std::vector<std::string_view> keys;
  for (const auto& [key, digest] : own_settings_) {
    if (text_in(document, "/Settings/" + key).value_or(digest) != digest) keys.push_back(key);
  }
  if (text_in(document, "/Ports").value_or("") != port_names(parts_.configuration.ports.get())) {
    keys.emplace_back("NodeOptions::ports");
  }
  if (keys.empty()) differs_since_.erase(member);
  const bool has_lasted =
      !keys.empty() && differs_since_.try_emplace(member, Clock::now()).first->second + 10s < Clock::now();
  auto& status = members_[member];
  status.other_settings = has_lasted ? fmt::format("{}", fmt::join(keys, ", ")) : "";
  auto error = text_in(document, "/LoginError");
  // A replica that also refuses the leader is at fault itself, which the health of its cluster shows.
  const auto own = parts_.monitor.refused_logins();
  for (std::size_t at = 0; const auto name = text_in(document, fmt::format("/RefusingReplicas/{}/Server", at)); ++at) {
    if (!error && std::ranges::none_of(own, [&](const auto& each) { return each.server.to_string() == *name; })) {
      error = text_in(document, fmt::format("/RefusingReplicas/{}/Error", at));
    }
  }
  // The name of a server that is gone may have been removed on purpose.
  for (std::size_t at = 0; const auto name = text_in(document, fmt::format("/Unresolved/{}", at)); ++at) {
    const auto server = topology::parse_instance_key(*name);
    const auto& detector = parts_.monitor.detector();
    if (server &&
        (detector.sees(*server) == topology::VoterView::Word::master_answers || detector.held_session(*server))) {
      error = error.value_or(fmt::format(
          "it cannot resolve {}, so it could not publish that server either; correct DNS or /etc/hosts there",
          server->hostname));
    }
  }
  status.login_error = error.value_or(text_in(document, "/NewLoginError").value_or(""));
  status.has_previous_login = !error;
  status.expiring_certificates = text_in(document, "/ExpiringCertificates").value_or("");
}

asio::awaitable<void> AgreementWatch::compare() {
  const auto status = parts_.group.status();
  for (const auto& member : status.members) {
    if (!parts_.group.leads()) {
      members_.clear();
      differs_since_.clear();
    } else if (member.name == status.name) {
      take_report(member.name, own_report());
    } else if (member.heard) {
      auto question = member_question(parts_.configuration, "/api/node-settings", Clock::now() + 2s);
      const auto answer = co_await parts_.voters.send(member.name, std::move(question));
      if (answer) {
        take_report(member.name, answer->body);
      }
    }
  }
  parts_.health.set_agreement(members_);
}

asio::awaitable<std::string> AgreementWatch::order(std::string member, std::string step, const http::Request& request) {
  const auto own_name = parts_.group.status().name;
  if (member == own_name) co_return step == "check" ? parts_.check() : parts_.reload();
  auto question = member_question(parts_.configuration, "/api/node-reload/" + step, Clock::now() + 10s);
  question.effect = http::Effect::writes;
  // A call of an embedded node has no credentials of its own.
  if (request.headers.find("Authorization") || !question.headers.find("Authorization")) {
    question.headers = http::headers_for_leader(request, own_name);
  }
  const auto answer = co_await parts_.voters.send(member, std::move(question));
  if (!answer) co_return std::string("it does not answer; see raft-status");
  co_return answer->status == 200
      ? ""
      : text_in(parsed_or_null(answer->body), "/Message").value_or(fmt::format("HTTP status {}", answer->status));
}

asio::awaitable<api::ApiServices::Reloaded> AgreementWatch::reload_nodes(const http::Request& request) {
  const auto status = parts_.group.status();
  std::vector<std::string> names;
  std::string absent;
  for (const auto& member : status.members) {
    if (member.name != status.name && member.heard) names.push_back(member.name);
    absent += member.heard ? "" : "; " + member.name + " is not in contact and was left out";
  }
  names.push_back(status.name);
  api::ApiServices::Reloaded result;
  constexpr std::array<const char*, 2> steps{"check", "apply"};
  for (const auto* step : steps) {
    for (const auto& name : names) {
      const auto error = co_await order(name, step, request);
      result.message += error.empty() ? "" : fmt::format("{}: {}; ", name, error);
    }
    if (!result.message.empty()) {
      result.message += (result.has_begun ? "everything else is in effect" : "no node was reloaded") + absent;
      co_return result;
    }
    result.has_begun = true;
  }
  result.message = fmt::format("Reloaded {}{}", fmt::join(names, ", "), absent);
  result.is_complete = true;
  co_return result;
}

}  // namespace orchestrator
