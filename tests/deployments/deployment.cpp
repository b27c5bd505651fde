// Each possible host has a fixed number, which gives its address and its server_id.
#include "deployment.hpp"

#include <algorithm>
#include <array>
#include <format>
#include <ranges>

namespace deployments {
namespace {

constexpr auto host_names =
    std::to_array<std::string_view>({"test", "db1", "db2", "db3", "db4", "db5", "legacy", "orc1", "orc2", "orc3",
                                     "orc4", "orc5", "orc6", "shop-db", "east-db", "west-db", "desk"});

std::size_t number_of(std::string_view name) {
  return static_cast<std::size_t>(std::ranges::find(host_names, name) - host_names.begin());
}

sandbox::Hosts::Side numbers_of(std::initializer_list<std::string_view> names) {
  return names | std::views::transform(number_of) | std::ranges::to<std::vector>();
}

}  // namespace

Deployment::Deployment(const Choices& drawn, std::filesystem::path directory)
    : choices(drawn),
      directory_(std::move(directory)),
      network_(sandbox::hosts_or_skip(host_names.size())),
      own_host_(network_, number_of("test")),
      application(network_, choices),
      passwords{dba_account.password} {
  connect();
}

const Host& Deployment::host(const std::string& name) {
  const auto [entry, is_new] = hosts_.try_emplace(name, network_, number_of(name), name, directory_ / name);
  if (is_new) {
    std::string names = "127.0.0.1 localhost\n";
    for (const auto each : host_names) names += std::format("{} {}\n", sandbox::Hosts::address(number_of(each)), each);
    entry->second.write("/etc/hosts", names);
    entry->second.write("/etc/nsswitch.conf", "passwd: files\ngroup: files\nshadow: files\nhosts: files\n");
  }
  return entry->second;
}

const Database& Deployment::add_server(const std::string& name) {
  captures_.emplace_back(network_, host(name));
  return servers_.try_emplace(name, host(name), choices).first->second;
}

std::vector<const Database*> Deployment::members() const {
  return sites | std::views::transform(&Site::servers) | std::views::join | std::ranges::to<std::vector>();
}

Site& Deployment::primary() {
  return std::ranges::contains(sites.front().servers, &master()) ? sites.front() : sites.back();
}

std::vector<const Database*> Deployment::candidates() {
  auto servers = primary().servers;
  std::erase_if(servers, [this](const Database* each) {
    return each == &master() || (choices.has("three-and-one") && each->name() == "db4");
  });
  return servers;
}

bool Deployment::is_whole() const {
  return application.pool_writes() && std::ranges::all_of(members(), [this](const Database* each) {
           return each == &master() || (each->is_read_only() && each->replicates());
         });
}

bool Deployment::has_sent_in_clear(const std::string& password) const {
  return std::ranges::any_of(captures_, [&](const LoginCapture& each) { return each.has_seen(password); });
}

void Deployment::disconnect(const Host& host) {
  disconnected_.insert(host.number());
  connect();
}

void Deployment::reconnect(const Host& host) {
  disconnected_.erase(host.number());
  connect();
}

void Deployment::join_sites_during(const std::function<void()>& copy) {
  const auto join = [this](bool are_joined) {
    are_sites_joined_ = are_joined;
    connect();
  };
  join(true);
  try {
    copy();
  } catch (...) {
    join(false);
    throw;
  }
  join(false);
}

// Each cable is set once, so that no packet passes a cut in between.
void Deployment::connect() {
  const auto east = numbers_of({"db1", "db2", "orc1", "orc2", "orc3"});
  const auto west = numbers_of({"db3", "db4", "orc4", "orc5", "orc6"});
  const auto crosses = [&](std::size_t one, std::size_t other) {
    return choices.has("two-sites") && !are_sites_joined_ && std::ranges::contains(east, one) &&
           std::ranges::contains(west, other) &&
           !(host_names.at(one).starts_with("orc") && host_names.at(other).starts_with("orc"));
  };
  const auto test = number_of("test");
  for (std::size_t from = 0; from < host_names.size(); ++from) {
    for (std::size_t to = 0; to < host_names.size(); ++to) {
      if (from == to || from == test || to == test) continue;
      if (disconnected_.contains(from) || disconnected_.contains(to) || crosses(from, to) || crosses(to, from)) {
        network_.lose(from, to);
      } else {
        network_.deliver(from, to);
      }
    }
  }
}

}  // namespace deployments
