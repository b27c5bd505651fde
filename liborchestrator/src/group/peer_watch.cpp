// The rounds of questions to other nodes.
#include "group/peer_watch.hpp"

#include <fmt/format.h>

#include <algorithm>
#include <boost/asio/as_tuple.hpp>
#include <boost/asio/co_spawn.hpp>
#include <boost/asio/use_awaitable.hpp>
#include <utility>

#include "group/membership_rules.hpp"

namespace orchestrator::group {

namespace asio = boost::asio;
using namespace consensus;

namespace {

constexpr milliseconds round_interval{1000};
constexpr milliseconds round_timeout{250};  // slower answers count when they come
constexpr milliseconds answer_timeout{3000};
constexpr std::size_t most_removed_members = 64;
constexpr auto without_throwing = asio::as_tuple(asio::use_awaitable);

bool is_listed(const std::vector<std::string>& list, const std::string& text) {
  return std::ranges::contains(list, text);
}

std::string how_to_join(const GroupOptions& options) {
  return fmt::format("stop this node, move RaftDataDir ({}) away, and start it with RaftJoin naming a member",
                     options.folder.string());
}

}  // namespace

PeerWatch::PeerWatch(Parts parts) : parts_(std::move(parts)), pause_(parts_.runtime.executor()) {}

void PeerWatch::load_record() {
  if (!parts_.options.folder.empty()) {
    record_ = saved_ = load_group_record(parts_.options.folder, parts_.node.status().core.id);
  }
}

void PeerWatch::start() {
  is_running_ = true;
  update_blocker();
  spawn(run());
}

asio::awaitable<void> PeerWatch::stop() {
  is_running_ = false;
  while (tasks_ > 0) {
    pause_.cancel();
    asio::steady_timer timer(parts_.runtime.executor(), round_interval);
    waiting_.insert(&timer);
    co_await timer.async_wait(without_throwing);
    waiting_.erase(&timer);
  }
}

void PeerWatch::wake() {
  is_woken_ = true;
  pause_.cancel();
}

void PeerWatch::spawn(asio::awaitable<void> task) {
  ++tasks_;
  asio::co_spawn(parts_.runtime.executor(), std::move(task), [this](const std::exception_ptr& thrown) {
    --tasks_;
    for (asio::steady_timer* timer : waiting_) timer->cancel();
    if (thrown) std::rethrow_exception(thrown);
  });
}

asio::awaitable<void> PeerWatch::run() {
  while (is_running_) {
    is_woken_ = false;
    pause_.expires_after(round_interval);
    co_await ask_all(round_timeout);
    co_await maintain_record();
    co_await remove_replaced_voter();
    update_blocker();
    if (is_running_ && !is_woken_) co_await pause_.async_wait(without_throwing);
  }
}

// ---- asking ---------------------------------------------------------------------------------------------------------

NodeIdentity PeerWatch::identity() const {
  CoreStatus core = parts_.node.status().core;
  return {.id = std::move(core.id),
          .address = parts_.options.address,
          .group = record_,
          .configuration = std::move(core.configuration),
          .leader = core.leader.value_or(NodeId()),
          .is_configuration_committed = core.configuration_index <= core.commit,
          .last_term = core.last.term,
          .last_index = core.last.index,
          .api_key = parts_.options.api_key};
}

std::string PeerWatch::api_key_of(const NodeId& member) const {
  const auto found = api_keys_.find(member);
  return found == api_keys_.end() ? std::string() : found->second;
}

std::set<std::string> PeerWatch::addresses() const {
  const ConfiguredAddresses& configured = parts_.options.configured;
  std::set<std::string> all(configured.nodes.begin(), configured.nodes.end());
  all.insert(configured.join.begin(), configured.join.end());
  all.insert(record_.former_addresses.begin(), record_.former_addresses.end());
  for (const Member& member : parts_.node.status().core.configuration.members()) all.insert(member.address);
  all.erase(parts_.options.address);
  return all;
}

asio::awaitable<void> PeerWatch::ask_all(milliseconds timeout) {
  if (!is_running_ || parts_.node.status().blank) co_return;
  for (const std::string& address : addresses()) {
    if (asking_.insert(address).second) spawn(ask(address));
  }
  asio::steady_timer timer(parts_.runtime.executor(), timeout);
  waiting_.insert(&timer);
  while (!asking_.empty() && asio::steady_timer::clock_type::now() < timer.expiry()) {
    co_await timer.async_wait(without_throwing);
  }
  waiting_.erase(&timer);
}

asio::awaitable<void> PeerWatch::ask(std::string address) {
  const Result<NodeIdentity> other = co_await parts_.transport.identify(address, answer_timeout);
  asking_.erase(address);
  foreign_.erase(address);
  if (other && is_running_) on_answer(address, *other);
}

// ---- what the answers mean ------------------------------------------------------------------------------------------

// The configuration key that names the address; "" if none does.
std::string PeerWatch::key_of(const std::string& address) const {
  if (is_listed(parts_.options.configured.join, address)) return "RaftJoin";
  return is_listed(parts_.options.configured.nodes, address) ? "RaftNodes" : "";
}

void PeerWatch::on_answer(const std::string& address, const NodeIdentity& other) {
  on_caller(other);
  const NodeIdentity self = identity();
  const std::string key = key_of(address);
  gives_way_to_.erase(address);
  if (relation_of(other, self) == Relation::foreign && !key.empty()) {
    foreign_[address] = {address, std::string(member_name(other.id)), other.group.id};
    if (must_give_way(self, other, address, parts_.options.configured)) {
      gives_way_to_.insert(address);
    } else {
      warn_once(address, fmt::format("{0} names {1}, but node {2} there belongs to another group; groups are never "
                                     "merged. Take the address out of {0}, or, on each node of the group that is not "
                                     "wanted: stop it, move its RaftDataDir away, and start it with RaftJoin",
                                     key, address, member_name(other.id)));
    }
  }
  update_blocker();
}

void PeerWatch::on_caller(const NodeIdentity& caller) {
  if (!is_running_ || is_superseded_) return;
  const NodeIdentity self = identity();
  std::erase_if(api_keys_, [&](const auto& each) { return !self.configuration.contains(each.first); });
  if (!caller.api_key.empty()) api_keys_[caller.id] = caller.api_key;
  const Relation relation = relation_of(caller, self);
  if (relation == Relation::same_group) on_member(caller, self);
  if (relation == Relation::successor) {
    stand_down(fmt::format("the group of this node was refounded or restored without it, and goes on at {} ({})",
                           caller.address, member_name(caller.id)),
               caller.address);
  }
}

void PeerWatch::on_member(const NodeIdentity& other, const NodeIdentity& self) {
  const bool is_my_leader = other.id == self.leader && other.id != self.id;
  if (!other.group.id.empty() && (record_.id.empty() || is_my_leader) && record_ != other.group) {
    record_ = other.group;
    wake();
  }
  const bool is_removed =
      other.leader == other.id && other.is_configuration_committed && !other.configuration.contains(self.id);
  if (is_removed && is_listed(other.group.removed_members, self.id.name())) {
    stand_down("this node was removed from its group while it was silent", other.address);
  } else if (is_removed && self.leader.empty()) {
    warn_once("removed", "this node was removed from its group. To let it join again, " + how_to_join(parts_.options));
  }
}

void PeerWatch::stand_down(const std::string& reason, const std::string& address) {
  is_superseded_ = true;
  blocker_ = reason;
  parts_.on_blocker_changed();
  parts_.events.on_superseded(reason, address);
}

void PeerWatch::update_blocker() {
  if (is_superseded_ || !is_running_) return;
  const CoreStatus core = parts_.node.status().core;
  if (core.configuration.voters.size() != 1) gives_way_to_.clear();
  std::set<std::string> others = gives_way_to_;
  // A node with RaftJoin founds no group. So if its log has only the founding configuration, it was told to join
  // afterwards, and that holds even while the other group does not answer.
  if (core.configuration_index == Index(1) && core.configuration.is_voter(core.id)) {
    others.insert(parts_.options.configured.join.begin(), parts_.options.configured.join.end());
    others.erase(parts_.options.address);
  }
  std::string blocker;
  if (!others.empty()) {
    blocker = fmt::format(
        "this node has a group of its own, but {0} names {1}, which is not in that group; it does not act as a second "
        "leader. To join the other group, {2}. To keep its own group, take the address out of {0} and restart it",
        key_of(*others.begin()), *others.begin(), how_to_join(parts_.options));
  }
  if (blocker == blocker_) return;
  blocker_ = std::move(blocker);
  if (!blocker_.empty()) parts_.events.on_warning(blocker_);
  parts_.on_blocker_changed();
}

void PeerWatch::warn_once(const std::string& topic, const std::string& line) {
  if (std::exchange(warned_[topic], line) != line) parts_.events.on_warning(line);
}

std::vector<ForeignNode> PeerWatch::foreign_nodes() const {
  std::vector<ForeignNode> nodes;
  nodes.reserve(foreign_.size());
  for (const auto& [address, node] : foreign_) nodes.push_back(node);
  return nodes;
}

// ---- the leader's duties --------------------------------------------------------------------------------------------

asio::awaitable<void> PeerWatch::maintain_record() {
  const CoreStatus core = parts_.node.status().core;
  // A member that has the record may have answered only now, so a new id waits for a round as the leader.
  if (core.role == Role::leader && !is_woken_) {
    if (record_.id.empty()) record_.id = make_group_id(parts_.runtime.random());
    const auto is_in_contact = [&](const PeerStatus& peer) {
      return peer.learner || peer.in_contact || peer.id == core.id;
    };
    const std::uint64_t voters = core.configuration.voters.size();
    record_.full_size = std::ranges::all_of(core.peers, is_in_contact) ? voters : std::min(voters, record_.full_size);
  }
  if (record_ == saved_ || parts_.options.folder.empty() || !is_running_) co_return;
  const GroupRecord record = record_;
  std::error_code code;
  std::function<void()> work = [&] { code = save_group_record(parts_.options.folder, core.id, record); };
  co_await parts_.runtime.run(Lane::upkeep, std::move(work));
  if (code) {
    warn_once("record", fmt::format("cannot write {}: {}; retrying",
                                    (parts_.options.folder / group_record_file).string(), code.message()));
  } else {
    saved_ = record;
  }
}

asio::awaitable<void> PeerWatch::remove_replaced_voter() {
  const GroupOptions& options = parts_.options;
  const RemovalPolicy policy{options.remove_silent_after, record_.full_size, options.configured.nodes.size()};
  const std::optional<std::string> name = replaced_voter(parts_.members(), policy);
  if (!name || !is_running_ || is_superseded_) co_return;
  auto& removed = record_.removed_members;
  for (const Member& voter : parts_.node.status().core.configuration.voters) {
    if (member_name(voter.id) == *name && !is_listed(removed, voter.id.name())) removed.push_back(voter.id.name());
  }
  if (removed.size() > most_removed_members) removed.erase(removed.begin());
  std::string voter = *name;
  const TimePoint deadline = parts_.runtime.now() + answer_timeout;
  const Result<void> done = co_await parts_.node.remove(std::move(voter), deadline);
  if (done) {
    parts_.events.on_warning(
        fmt::format("removed voter {}: it was silent for RaftRemoveSilentVoterSeconds and its replacement votes; it "
                    "joins again if it returns",
                    *name));
    wake();
  } else if (is_running_) {
    warn_once("removal", fmt::format("cannot remove silent voter {}: {}; retrying", *name, done.error().message()));
  }
}

}  // namespace orchestrator::group
