// Starts, moves and wipes the members of a group.
#include "group_of_servers.hpp"

#include <algorithm>
#include <numeric>
#include <stdexcept>

#include "text.hpp"
#include "wait_until.hpp"

namespace e2e {

using namespace std::chrono_literals;

namespace {

std::string list_of(const std::vector<std::string>& texts) {
  std::string list = "[";
  for (const auto& text : texts) {
    list += (list.size() > 1 ? ", " : "") + quoted(text);
  }
  return list + "]";
}

std::size_t texts_in_list(const std::string& json, const std::string& name) {
  const auto begin = json.find("\"" + name + "\":[");
  if (begin == std::string::npos || json.compare(begin + name.size() + 4, 1, "]") == 0) {
    return 0;
  }
  const auto end = json.find("\"]", begin) + 1;  // an address may have brackets, too
  const auto quotes = std::count(json.begin() + static_cast<std::ptrdiff_t>(begin + name.size() + 4),
                                 json.begin() + static_cast<std::ptrdiff_t>(end), '"');
  return static_cast<std::size_t>(quotes) / 2;
}

}  // namespace

GroupOfServers::GroupOfServers(std::size_t count, const Settings& settings, const sandbox::Hosts* hosts)
    : hosts_(hosts) {
  std::vector<std::string> addresses;
  for (std::size_t number = 0; number < count; ++number) {
    nodes_.push_back(make_node(settings));
    addresses.push_back(raft_address(number));
  }
  for (std::size_t number = 0; number < count; ++number) {
    configure(number, addresses, {});
  }
}

GroupOfServers::Node GroupOfServers::make_node(const Settings& settings) const {
  const sandbox::Site site{hosts_, nodes_.size()};
  return {std::make_unique<RunningServer>(settings, site), std::make_unique<sandbox::PortLease>()};
}

void GroupOfServers::configure(std::size_t number, const std::vector<std::string>& nodes,
                               const std::vector<std::string>& join) {
  RunningServer& server = *nodes_[number].server;
  server.configure({{"RaftEnabled", "true"},
                    {"RaftNodeId", quoted("node" + std::to_string(number))},
                    {"RaftDataDir", quoted(raft_directory(number).string())},
                    {"RaftBind", quoted(raft_address(number))},
                    {"RaftNodes", list_of(nodes)},
                    {"RaftJoin", list_of(join)},
                    {"HTTPAdvertise", quoted(server.url())}});
}

std::string GroupOfServers::raft_address(std::size_t number) const {
  return nodes_[number].server->host() + ":" + std::to_string(nodes_[number].raft_port->port());
}

std::filesystem::path GroupOfServers::raft_directory(std::size_t number) const {
  return nodes_[number].server->directory() / "raft";
}

void GroupOfServers::start(const std::vector<std::string>& launcher) {
  for (auto& node : nodes_) {
    node.server->start(launcher);
  }
  const auto all_reach_leader = [&] {
    return std::all_of(nodes_.begin(), nodes_.end(),
                       [](const Node& node) { return node.server->get("routed-leader-check").status == 200; });
  };
  if (!has_members(size()) || !support::wait_until(all_reach_leader, 20s)) {
    std::string logs;
    for (const auto& node : nodes_) {
      logs += node.server->get("raft-status").body + "\n" + node.server->log() + "\n";
    }
    throw std::runtime_error("the servers did not become one group:\n" + logs);
  }
}

std::size_t GroupOfServers::add(const Settings& settings) {
  const auto number = add_stranger(settings);
  const auto member = std::ranges::find_if(nodes_, [](const Node& node) { return node.server->running(); });
  if (member != nodes_.end()) static_cast<void>(member->server->get("raft-add-peer/" + raft_address(number)));
  return number;
}

std::size_t GroupOfServers::add_stranger(const Settings& settings) {
  std::vector<std::string> members;
  for (std::size_t number = 0; number < size(); ++number) {
    members.push_back(raft_address(number));
  }
  nodes_.push_back(make_node(settings));
  configure(size() - 1, {}, members);
  return size() - 1;
}

void GroupOfServers::move(std::size_t number) {
  nodes_[number].raft_port = std::make_unique<sandbox::PortLease>();
  nodes_[number].server->configure({{"RaftBind", quoted(raft_address(number))}, {"RaftNodes", "[]"}});
}

void GroupOfServers::move_all() {
  std::vector<sandbox::PortLease> ports(size());  // taken while the old ones are held
  std::vector<std::string> addresses;
  for (std::size_t number = 0; number < size(); ++number) {
    nodes_[number].raft_port = std::make_unique<sandbox::PortLease>(std::move(ports[number]));
    addresses.push_back(raft_address(number));
  }
  for (std::size_t number = 0; number < size(); ++number) {
    configure(number, addresses, {});
  }
}

void GroupOfServers::kill_all() {
  for (auto& node : nodes_) {
    if (node.server->running()) node.server->kill();
  }
}

ProgramRun GroupOfServers::command(std::size_t number, const std::vector<std::string>& arguments) const {
  ProgramCall call;
  call.command = {program("orchestrator"), "-config", nodes_.at(number).server->configuration_file().string()};
  call.command.insert(call.command.end(), arguments.begin(), arguments.end());
  return run(call);
}

void GroupOfServers::wipe(std::size_t number) {
  std::filesystem::remove_all(raft_directory(number));
  const auto state = nodes_[number].server->state_file().string();
  for (const char* end : {"", "-wal", "-shm", "-lock"}) {
    std::filesystem::remove(state + end);
  }
}

std::vector<std::size_t> GroupOfServers::leaders_among(const std::vector<std::size_t>& numbers) {
  std::vector<std::size_t> leaders;
  for (const std::size_t number : numbers) {
    if (nodes_[number].server->running() && nodes_[number].server->get("leader-check").status == 200) {
      leaders.push_back(number);
    }
  }
  return leaders;
}

std::size_t GroupOfServers::leader() {
  std::vector<std::size_t> all(size());
  std::iota(all.begin(), all.end(), std::size_t{0});
  std::vector<std::size_t> found;
  const auto one_leads = [&] {
    found = leaders_among(all);
    return found.size() == 1;
  };
  if (!support::wait_until(one_leads, 20s, 5ms)) {
    throw std::runtime_error("no server leads:\n" + nodes_.front().server->log());
  }
  return found.front();
}

bool GroupOfServers::leads_among(const std::vector<std::size_t>& numbers) {
  return support::wait_until([&] { return leaders_among(numbers).size() == 1; }, 20s, 5ms);
}

bool GroupOfServers::let_lead(std::size_t number) {
  const auto leads = [&] {
    const std::size_t now = leader();
    if (now != number) static_cast<void>(nodes_[now].server->get("raft-yield/node" + std::to_string(number)));
    return now == number;
  };
  return support::wait_until(leads, 30s, 100ms);
}

std::size_t GroupOfServers::follower() {
  return (leader() + 1) % size();
}

bool GroupOfServers::has_members(std::size_t count) {
  return support::wait_until(
      [&] { return texts_in_list(nodes_[leader()].server->get("health").body, "RaftHealthyMembers") == count; }, 20s);
}

ProgramRun GroupOfServers::client(const std::vector<std::string>& arguments, std::chrono::milliseconds limit) const {
  ProgramCall call;
  call.limit = limit;
  call.command = {program("orchestrator-client")};
  call.command.insert(call.command.end(), arguments.begin(), arguments.end());
  for (const auto& node : nodes_) {
    auto& urls = call.environment["ORCHESTRATOR_API"];
    urls += (urls.empty() ? "" : " ") + node.server->url() + "/api";
  }
  return run(call);
}

}  // namespace e2e
