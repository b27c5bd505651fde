// One round of requests and one look at the findings each second.
#include "node/group_watch.hpp"

#include <algorithm>
#include <chrono>

#include "api/group_json.hpp"
#include "http/forwarding.hpp"
#include "http/url_prefix.hpp"
#include "logging/log.hpp"
#include "logging/logged_tasks.hpp"
#include "node/api_settings.hpp"

namespace orchestrator {

namespace asio = boost::asio;

namespace {

constexpr std::chrono::seconds request_timeout{2};
constexpr std::uint64_t largest_status_bytes = 1U << 20U;
// A member that starts or stops fails one request, and an election or a restart causes findings for a moment.
constexpr int failures_to_report = 2;
constexpr int rounds_to_log = 4;

MemberContact contact_from(const http::PrefixedAnswer& asked, const api::MemberStatus& member) {
  MemberContact contact{.uri = member.uri, .prefix = asked.prefix};
  const auto* response = std::get_if<http::Response>(&asked.answer);
  if (response == nullptr) {
    contact.error = std::get<http::NoAnswer>(asked.answer).cause;
    return contact;
  }
  auto status = api::parse_group_status(response->body);
  if (response->status == 401) {
    contact.error = "the server there refuses this node; HTTPAuthUser, HTTPAuthPassword and SSLValidOUs must agree";
  } else if (response->status == 503) {
    contact.error = "the node that answers there is another one, or has just restarted";
  } else if (!status) {
    contact.error = fmt::format("raft-status gets HTTP status {} and no status of a node there", response->status);
  } else if (status->advertise != member.address) {
    contact.error = "the node that answers there is " + status->advertise;
  } else {
    contact.status = std::move(status);
  }
  return contact;
}

}  // namespace

asio::awaitable<void> GroupWatch::check() {
  const auto status = health_.group_status();
  ask_members(status);
  log(api::examine_group(status));
  co_return;
}

void GroupWatch::ask_members(const api::GroupStatus& status) {
  const auto is_wanted = [&](const api::MemberStatus& member) {
    return member.name != status.name && !member.uri.empty() && member.is_heard;
  };
  std::erase_if(links_, [&](const auto& link) {
    const auto member = std::ranges::find(status.members, link.first, &api::MemberStatus::name);
    const bool is_over = !link.second->is_busy && (member == status.members.end() || !is_wanted(*member));
    if (is_over) health_.forget_contact(link.first);
    return is_over;
  });
  for (const auto& member : status.members) {
    if (!is_wanted(member)) continue;
    auto& link = links_[member.name];
    if (!link) link = std::make_shared<Link>();
    if (std::exchange(link->is_busy, true)) continue;
    task_.tasks().spawn_loop("a status request to a member", [this, link, member] { return ask(link, member); });
  }
}

asio::awaitable<void> GroupWatch::ask(std::shared_ptr<Link> link, api::MemberStatus member) {
  http::PrefixedAnswer asked{http::NoAnswer{http::NoAnswer::Outcome::not_done, "it is not a valid URL"}, ""};
  if (!link->client) {
    auto options = leader_client_options(configuration_);
    options.answer_bytes = largest_status_bytes;
    auto made = http::LeaderClient::make(task_.executor(), std::move(options));
    if (made) {
      link->client = std::move(*made);
    } else {
      std::get<http::NoAnswer>(asked.answer).cause = made.error().message();
    }
  }
  auto node = http::parse_node_address(member.uri);
  if (link->client && node) {
    auto question =
        member_question(configuration_, "/api/raft-status", std::chrono::steady_clock::now() + request_timeout);
    http::vouch(question.headers, group_.api_key_of(member.name), http::Standing::owner);
    auto prefix = configuration_.http.url_prefix;
    auto& client = *link->client;
    auto address = std::move(*node);
    asked = co_await http::ask_below_prefix(client, std::move(address), std::move(question), std::move(prefix));
  }
  auto contact = contact_from(asked, member);
  link->is_busy = false;
  link->failures = contact.error.empty() ? 0 : std::min(link->failures + 1, failures_to_report);
  if (link->failures == 0 || link->failures == failures_to_report) health_.set_contact(member.name, std::move(contact));
}

void GroupWatch::log(const api::GroupReport& report) {
  decltype(ages_) ages;
  for (const auto& finding : report.findings) {
    const std::pair key(finding.kind, finding.address);
    const int age = ages[key] = std::min(ages_[key], rounds_to_log) + 1;
    if (age == rounds_to_log) log_warning("group: {}; {}", finding.message, finding.remedy);
  }
  for (const auto& [key, age] : ages_) {
    // Without the leader's view most findings are unknown, which is not the same as resolved.
    if (age >= rounds_to_log && !ages.contains(key) && report.failure_tolerance) {
      log_info("group: resolved: {}{}{}; {}", to_string(key.first), key.second.empty() ? "" : " ", key.second,
               report.summary);
    }
  }
  ages_ = std::move(ages);
}

}  // namespace orchestrator
