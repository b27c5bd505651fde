// Sends the questions and promotions of a supervisor through a Client of the other group.
#include "leader/other_groups.hpp"

#include <boost/json/value_to.hpp>

#include "client/calls.hpp"
#include "net/json.hpp"
#include "net/try.hpp"
#include "orchestrator/client.hpp"
#include "shared/site_link.hpp"

namespace orchestrator {
namespace {

using namespace std::chrono_literals;

class OtherGroups {
 public:
  template <class Value>
  using Pending = boost::asio::awaitable<topology::Result<Value>>;
  using Request = topology::operations::Request;

  explicit OtherGroups(const ApiTlsSettings& own)
      : options_{.certificate_file = own.use_mutual_tls ? own.cert_file : "",
                 .key_file = own.use_mutual_tls ? own.private_key_file : "",
                 .timeout = 4s,
                 .operation_timeout = 10s,
                 .concurrent_calls = 2} {}

  Pending<std::string> describe(std::string link, topology::supervisor::SiteReading reading) {
    const auto group = connect(link);
    if (!group) co_return group.error();
    const bool is_fresh = reading == topology::supervisor::SiteReading::fresh;
    auto request = client::calls::reading(is_fresh ? "site?fresh=true" : "site", group->cluster);
    request.form = client::ControlRequest::Form::bytes;
    co_return converted(co_await client::calls::perform<std::string>(*group->client, std::move(request)));
  }

  Pending<topology::operations::Report> promote(bool is_dry_run, std::string link, Request request) {
    CO_TRY_ASSIGN(const auto group, connect(link));
    SourceOptions options;
    options.dry_run = is_dry_run;
    options.accept_data_loss = request.accept_data_loss;
    options.allow = std::move(request.allow);
    options.id = std::move(request.id);
    co_return converted(co_await group.client->promote(group.cluster, options));
  }

 private:
  struct Group {
    std::shared_ptr<Client> client;
    std::string cluster;
    std::chrono::steady_clock::time_point used_at;
  };

  template <class Value>
  static topology::Result<Value> converted(ControlResult<Value> result) {
    if (!result) return topology::make_error(topology::Errc::connection_failed, result.error().message);
    return std::move(*result);
  }

  topology::Result<Group> connect(const std::string& text) {
    const auto now = std::chrono::steady_clock::now();
    std::erase_if(groups_, [&](const auto& each) { return now > each.second.used_at + 1min; });
    if (!groups_.contains(text)) {
      const auto link = boost::json::try_value_to<SiteLink>(net::parse_json_or_null(text));
      if (!link) return topology::make_error(topology::Errc::parse_error, "the invitation cannot be read");
      auto options = options_;
      options.urls = link->urls;
      options.token = link->token;
      options.ca_text = link->authority;
      TRY_ASSIGN(auto client, converted(Client::create(options)));
      groups_[text] = {std::move(client), link->cluster, now};
    }
    groups_[text].used_at = now;
    return groups_[text];
  }

  ClientOptions options_;
  std::map<std::string, Group> groups_;
};

}  // namespace

topology::supervisor::SitePort other_groups(const ApiTlsSettings& own) {
  const auto groups = std::make_shared<OtherGroups>(own);
  return {.describe = std::bind_front(&OtherGroups::describe, groups),
          .promote = std::bind_front(&OtherGroups::promote, groups, false),
          .predict = std::bind_front(&OtherGroups::promote, groups, true)};
}

}  // namespace orchestrator
