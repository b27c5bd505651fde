// Everybody is asked at the same time; who is late is not waited for.
#include "node/voter_views.hpp"

#include <algorithm>
#include <chrono>
#include <utility>
#include <variant>

#include "api/legacy/master_view.hpp"
#include "http/forwarding.hpp"
#include "http/url_prefix.hpp"
#include "logging/logged_tasks.hpp"
#include "net/gather.hpp"
#include "node/api_settings.hpp"

namespace orchestrator {

namespace asio = boost::asio;
using topology::VoterView;

namespace {

constexpr std::chrono::milliseconds recheck_interval{20};

}  // namespace

std::shared_ptr<http::LeaderClient> VoterViews::client_of(const std::string& voter) {
  auto& client = clients_[voter];
  if (!client) {
    auto options = leader_client_options(configuration_);
    options.recheck_interval = recheck_interval;
    auto made = http::LeaderClient::make(executor_, std::move(options));
    if (made) {
      client = std::move(*made);
    }
  }
  return client;
}

asio::awaitable<std::optional<std::string>> VoterViews::get(std::string voter, std::string target,
                                                            topology::mysql::Deadline deadline) {
  auto question = member_question(configuration_, target, deadline);
  const auto response = co_await send(std::move(voter), std::move(question));
  co_return response ? std::optional<std::string>(response->body) : std::nullopt;
}

asio::awaitable<std::optional<http::Response>> VoterViews::send(std::string voter, http::Question question) {
  auto node = http::parse_node_address(nodes_.uri_of(voter));
  const auto client = client_of(voter);
  if (!node || !client) co_return std::nullopt;
  http::vouch(question.headers, group_.api_key_of(voter), http::Standing::owner);
  auto prefix = configuration_.http.url_prefix;
  auto address = std::move(*node);
  auto& connection = *client;
  const auto asked =
      co_await http::ask_below_prefix(connection, std::move(address), std::move(question), std::move(prefix));
  const auto* const response = std::get_if<http::Response>(&asked.answer);
  co_return response == nullptr ? std::nullopt : std::optional(*response);
}

asio::awaitable<VoterView> VoterViews::ask_one(std::string voter, topology::InstanceKey server,
                                               topology::mysql::Deadline deadline) {
  auto target = api::master_view_target(server);
  const auto body = co_await get(voter, std::move(target), deadline);
  co_return VoterView{std::move(voter), api::parse_master_view(body.value_or(""))};
}

asio::awaitable<std::vector<VoterView>> VoterViews::ask(topology::InstanceKey master,
                                                        topology::mysql::Deadline deadline) {
  const auto status = group_.status();
  std::vector<VoterView> views;
  std::vector<asio::awaitable<VoterView>> calls;
  for (const auto& member : status.members) {
    if (member.name == status.name || member.kind != group::GroupMember::Kind::voter) {
      continue;
    }
    views.emplace_back().voter = member.name;
    calls.push_back(ask_one(member.name, master, deadline));
  }
  const auto tasks = logged_tasks(executor_);
  const net::GatherLimits<VoterView> limits{.deadline = deadline};
  const auto answers = co_await net::gather(tasks, "asking a voter about a master", std::move(calls), limits);
  for (const auto& answer : answers) {
    if (answer) *std::ranges::find(views, answer->voter, &VoterView::voter) = *answer;
  }
  co_return views;
}

}  // namespace orchestrator
