// Asks the other nodes, and judges their answers.
#include "group/old_group_check.hpp"

#include <fmt/format.h>
#include <fmt/ranges.h>

#include <algorithm>
#include <boost/asio/co_spawn.hpp>
#include <boost/asio/io_context.hpp>
#include <boost/asio/use_future.hpp>
#include <future>
#include <set>
#include <utility>

#include "consensus/asio_runtime.hpp"
#include "group/node_ports.hpp"

namespace orchestrator::group {

namespace asio = boost::asio;
using namespace consensus;

namespace {

bool is_unidentified(const Result<NodeIdentity>& answer) {
  if (answer) return false;
  const Error& error = answer.error();
  return error.code == Errc::incompatible || error.code == Errc::tls_failed || is_outcome_unknown(error);
}

std::set<std::string> all_of(const ConfiguredAddresses& configured) {
  std::set<std::string> addresses(configured.nodes.begin(), configured.nodes.end());
  addresses.insert(configured.join.begin(), configured.join.end());
  return addresses;
}

std::string has_leader(const std::string& address) {
  return fmt::format(
      "{} belongs to a group that has a leader. To add this node to it, start it with an empty "
      "RaftDataDir and RaftJoin",
      address);
}

}  // namespace

Answers ask_old_group(const GroupOptions& options, const Configuration& members) {
  constexpr Duration timeout = std::chrono::seconds(3);
  std::set<std::string> addresses = all_of(options.configured);
  for (const Member& member : members.members()) addresses.insert(member.address);
  addresses.erase(options.address);
  asio::io_context context;
  AsioRuntime runtime(context.get_executor());
  TcpTransport transport(runtime, tcp_options(options));
  std::map<std::string, std::future<Result<NodeIdentity>>> pending;
  for (const std::string& address : addresses) {
    pending[address] = asio::co_spawn(context, exchange_identities(transport, address, {}, timeout), asio::use_future);
  }
  Answers answers;
  for (auto& [address, answer] : pending) {
    while (answer.wait_for(Duration::zero()) != std::future_status::ready) context.run_one();
    answers.emplace(address, answer.get());
  }
  return answers;
}

std::string refound_blocker(const NodeIdentity& survivor, const Answers& answers) {
  std::set<std::string> alive;  // addresses of voters
  std::string ahead;
  if (survivor.configuration.is_voter(survivor.id)) alive.insert(survivor.address);
  for (const auto& [address, answer] : answers) {
    if (is_unidentified(answer)) alive.insert(address);
    const Relation relation = answer ? relation_of(*answer, survivor) : Relation::none;
    if (relation == Relation::successor) {
      return fmt::format("the group was already refounded or restored at {}. Start this node; it joins by itself",
                         address);
    }
    if (relation != Relation::same_group) continue;
    if (!answer->leader.empty()) return has_leader(address);
    const auto has_answered = [&name = answer->id](const Member& voter) {
      return member_name(voter.id) == member_name(name);
    };
    if (std::ranges::any_of(survivor.configuration.voters, has_answered)) alive.insert(answer->address);
    if (std::pair(answer->last_term, answer->last_index) > std::pair(survivor.last_term, survivor.last_index)) {
      ahead = address;
    }
  }
  const std::size_t voters = survivor.configuration.voters.size();
  if (alive.size() > voters / 2) {
    return fmt::format(
        "a quorum is alive ({} of {} voters: {}). Start this node, and remove lost voters with "
        "raft-remove-peer",
        alive.size(), voters, fmt::join(alive, ", "));
  }
  return ahead.empty() ? "" : fmt::format("{} has a newer log than this node. Refound the group there", ahead);
}

std::string restore_blocker(const NodeIdentity& original, const ConfiguredAddresses& configured,
                            const Answers& answers) {
  const std::set<std::string> listed = all_of(configured);
  for (const auto& [address, answer] : answers) {
    if (is_unidentified(answer)) {
      return fmt::format("a node that may belong to the group is running at {} ({}). Stop it first", address,
                         answer.error().message());
    }
    if (!answer || answer->configuration.voters.empty()) continue;
    if (!listed.contains(address) && relation_of(*answer, original) == Relation::foreign) continue;
    if (!answer->leader.empty()) return has_leader(address);
    return fmt::format(
        "{} still has the state of a group. Refound the group there, or stop that node to restore the "
        "backup all the same",
        address);
  }
  return {};
}

}  // namespace orchestrator::group
