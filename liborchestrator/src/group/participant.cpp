// Finds the group, takes office as its leader, and proposes to it.
#include "group/participant.hpp"

#include <fmt/format.h>
#include <fmt/ranges.h>

#include <algorithm>
#include <functional>
#include <utility>

#include "group/backup_file.hpp"
#include "group/damaged_log.hpp"
#include "group/log_behind_state.hpp"
#include "group/node_ports.hpp"
#include "logging/logged_tasks.hpp"
#include "net/gather.hpp"
#include "net/try.hpp"

namespace orchestrator::group {

namespace asio = boost::asio;
using namespace consensus;

namespace {

// How long one attempt to find the group lasts before the log says what is in the way.
constexpr std::chrono::seconds search_patience{2};
constexpr std::chrono::milliseconds retry_pause{100};
// A node that has been without a leader for so long asks the others who they are before it acts, for at most
// identity_timeout: the group may have been refounded meanwhile. An ordinary change of leader does not wait.
constexpr std::chrono::seconds long_without_leader{2};
constexpr std::chrono::milliseconds identity_timeout{500};
constexpr std::chrono::seconds callback_timeout{1};

std::unique_ptr<LogStore> make_log(const GroupOptions& options, StateMachine& state) {
  auto log = make_log_store(options.folder);
  if (options.state_term == 0) return log;
  return std::make_unique<LogBehindState>(
      std::move(log), state, StateOwnership{options.state_term, options.folder, options.name, options.address});
}

bool contains(const std::string& text, const std::string& part) {
  return text.contains(part);
}

bool is_leader(const CoreStatus& status, const NodeId& id) {
  return status.leader && *status.leader == id;
}

}  // namespace

Participant::Participant(asio::any_io_executor executor, GroupOptions options, StateMachine& state, GroupEvents events)
    : options_(std::move(options)),
      events_(std::move(events)),
      runtime_(std::move(executor), "raft"),
      tasks_(logged_tasks(runtime_.executor())),
      policy_(runtime_),
      nobody_(runtime_, policy_),
      log_(make_log(options_, state)),
      snapshots_(make_snapshot_store(options_.folder)),
      transport_(runtime_, make_transport(),
                 {.identity = [this] { return watch_.identity(); },
                  .on_caller = [this](const NodeIdentity& caller) { watch_.on_caller(caller); },
                  .admits = options_.admits_anybody ? GuardedTransport::Admits()
                                                    : std::bind_front(&Participant::is_expected, this)}),
      node_(node_options(), {runtime_, *log_, *snapshots_, transport_, state},
            [this](const NodeEvent& event) { on_event(event); }),
      watch_({.runtime = runtime_,
              .node = node_,
              .transport = transport_,
              .options = options_,
              .events = events_,
              .members = [this] { return members(node_.status().core); },
              .on_blocker_changed =
                  [this] {
                    if (leads_) events_.on_leading(leads_in(term_));
                  }}) {}

NodeOptions Participant::node_options() const {
  NodeOptions options;
  options.name = options_.name;
  options.address = options_.address;
  options.core = options_.core;
  options.low_space_bytes = options_.low_space_bytes;
  options.other_addresses = options_.configured.nodes;
  options.other_addresses.insert(options.other_addresses.end(), options_.configured.join.begin(),
                                 options_.configured.join.end());
  return options;
}

std::unique_ptr<Transport> Participant::make_transport() {
  if (!has_others()) {
    return std::make_unique<MemoryTransport>(runtime_, nobody_,
                                             MemoryTransportOptions{std::string(transport_group), options_.address});
  }
  TcpTransportOptions options = tcp_options(options_);
  options.on_trouble = [this](const std::string& with, const Error& trouble) { tell_trouble(with, trouble); };
  auto transport = std::make_unique<TcpTransport>(runtime_, std::move(options));
  tcp_ = transport.get();
  return transport;
}

asio::awaitable<void> Participant::invite(std::vector<std::string> addresses) {
  invited_ = std::move(addresses);
  co_return;
}

// Calls the expected addresses back, because the caller's own address proves nothing behind NAT, or on a shared host.
asio::awaitable<bool> Participant::is_expected(NodeId caller) {
  const CoreStatus core = node_.status().core;
  if (caller == core.id || core.configuration.contains(caller)) co_return true;
  if (caller.empty() || tcp_ == nullptr) co_return false;
  auto addresses = watch_.addresses();
  addresses.insert(invited_.begin(), invited_.end());
  std::vector<asio::awaitable<bool>> calls;
  calls.reserve(addresses.size());
  for (const auto& address : addresses) calls.push_back(tcp_->listens_at(caller, address, callback_timeout));
  const net::GatherLimits<bool> limits{.is_enough = [](const bool& is_there) { return is_there; }};
  const auto answers = co_await net::gather(tasks_, "calling a node back", std::move(calls), limits);
  co_return std::ranges::count(answers, true) > 0;
}

// ---- finding the group ----------------------------------------------------------------------------------------------

asio::awaitable<Result<void>> Participant::start() {
  if (options_.led_by) co_return Result<void>();
  Result<void> started = co_await node_.start();
  if (!started) co_return started;
  watch_.load_record();
  if (has_others()) watch_.start();
  if (std::string address = rejoin_address(options_.folder); !address.empty()) {
    options_.seeds.insert(options_.seeds.begin(), std::move(address));
  }
  const NodeStatus status = node_.status();
  if (!status.blank) {
    if (status.core.configuration.is_learner(status.core.id)) seek_group();
    co_return started;
  }
  const bool alone = options_.seeds.empty() && options_.nodes.size() < 2;
  if (alone) {
    started = co_await node_.bootstrap();
    co_return started;
  }
  seek_group();
  co_return Result<void>();
}

void Participant::seek_group() {
  if (std::exchange(joining_, true)) return;
  tasks_.spawn_loop("finding the group", [self = shared_from_this()] { return find_group(self); });
}

asio::awaitable<void> Participant::find_group(std::shared_ptr<Participant> self) {
  self->events_.on_news(
      self->options_.seeds.empty()
          ? fmt::format("{} looks for its group at {}", self->options_.name, fmt::join(self->options_.nodes, ", "))
          : fmt::format("{} joins the group of {}", self->options_.name, fmt::join(self->options_.seeds, ", ")));
  while (!self->stopping_) {
    JoinOptions options;
    options.deadline = self->in(search_patience);
    std::vector<std::string> seeds = self->options_.seeds;
    std::vector<std::string> nodes = self->options_.nodes;
    Result<void> found;
    if (seeds.empty()) {
      found = co_await self->node_.form(std::move(nodes), options);
    } else {
      found = co_await self->node_.join(std::move(seeds), options);
    }
    if (found) {
      self->joining_ = false;
      self->searching_.clear();
      forget_rejoin_address(self->options_.folder);
      self->events_.on_news(self->options_.name + " belongs to its group");
      co_return;
    }
    if (self->stopping_) co_return;
    const std::string reason = found.error().message();
    if (reason != self->searching_) self->events_.on_news("no group yet: " + reason);
    self->searching_ = reason;
    const TimePoint next = self->in(retry_pause);
    co_await self->runtime_.sleep_until(next);
  }
}

// ---- leading --------------------------------------------------------------------------------------------------------

void Participant::on_event(const NodeEvent& event) {
  if (const auto* role = std::get_if<event::RoleChanged>(&event)) {
    on_role(*role);
  } else if (const auto* changed = std::get_if<event::ConfigurationChanged>(&event)) {
    watch_.wake();
    // A learner had been stopped on its way in, and learns now how far it had come.
    if (changed->configuration.is_learner(node_.status().core.id)) seek_group();
  } else if (const auto* failed = std::get_if<event::Failed>(&event)) {
    set_leads(false);
    events_.on_failed(failed->error);
  } else if (const auto* damaged = std::get_if<event::LogDamaged>(&event)) {
    events_.on_news("the log is damaged: " + damaged->damage.message());
  } else if (const auto* restored = std::get_if<event::SnapshotRestored>(&event)) {
    events_.on_news(fmt::format("the state was taken from a snapshot of {}", restored->meta.position.index.value()));
  } else if (const auto* unreadable = std::get_if<event::SnapshotUnreadable>(&event)) {
    events_.on_news(
        fmt::format("the newest snapshot cannot be used, so another is taken: {}", unreadable->error.message()));
  } else if (const auto* provisioned = std::get_if<event::PeerProvisioned>(&event)) {
    events_.on_news(provisioned->delivered ? fmt::format("{} was given a snapshot", member_name(provisioned->peer))
                                           : fmt::format("{} could not be given a snapshot: {}",
                                                         member_name(provisioned->peer), provisioned->reason));
  }
}

void Participant::on_role(const event::RoleChanged& changed) {
  term_ = changed.term;
  is_current_ = false;
  ++sight_;
  if (changed.leader) watch_.wake();
  if (changed.role == Role::leader) {
    leader_since_ = runtime_.now();
    tasks_.spawn_loop("becoming the leader",
                      [self = shared_from_this(), term = changed.term] { return take_office(self, term); });
    return;
  }
  leaderless_since_ = changed.leader ? std::nullopt : std::optional(leaderless_since_.value_or(runtime_.now()));
  set_leads(false);
  if (changed.leader) {
    tasks_.spawn_loop("catching up with the leader",
                      [self = shared_from_this(), sight = sight_] { return follow(self, sight); });
  }
  if (changed.leader && has_others()) {
    events_.on_news(fmt::format("{} leads in term {}", member_name(*changed.leader), changed.term.value()));
  }
  events_.on_other_leader(changed.leader ? std::string(member_name(*changed.leader)) : "");
}

// A leader acts on what was committed by those before it, so it applies that first.
asio::awaitable<void> Participant::take_office(std::shared_ptr<Participant> self, Term term) {
  if (self->leaderless_since_ && *self->leaderless_since_ < self->runtime_.now() - long_without_leader) {
    co_await self->watch_.ask_all(identity_timeout);
  }
  for (;;) {
    const Result<Index> applied = co_await self->node_.read_barrier(ReadMode::quorum, TimePoint::max());
    const bool still = self->term_ == term && self->node_.status().core.role == Role::leader;
    if (!still || self->stopping_ || self->node_.status().failed) co_return;
    if (applied) break;
    // A read does not wait for as long as a full disk may.
    const TimePoint next = self->in(retry_pause);
    co_await self->runtime_.sleep_until(next);
  }
  if (self->has_others() && self->watch_.blocker().empty())
    self->events_.on_news(fmt::format("this node leads in term {}", term.value()));
  self->is_current_ = true;
  self->leaderless_since_.reset();
  self->set_leads(true);
}

// Who has been away, or without a leader, answers with what he had then, until he has once had all that the leader had
// committed when it came into sight.
asio::awaitable<void> Participant::follow(std::shared_ptr<Participant> self, std::uint64_t sight) {
  while (!self->stopping_ && self->sight_ == sight) {
    const TimePoint deadline = self->in(search_patience);
    const Result<Index> reached = co_await self->node_.read_barrier(ReadMode::quorum, deadline);
    if (self->stopping_ || self->sight_ != sight || self->node_.status().failed) co_return;
    if (reached) {
      self->is_current_ = true;
      co_return;
    }
    const TimePoint next = self->in(retry_pause);
    co_await self->runtime_.sleep_until(next);
  }
}

void Participant::set_leads(bool leads) {
  if (leads_ == leads) return;
  leads_ = leads;
  events_.on_leading(leads && watch_.blocker().empty());
}

// Each trouble once, until there is another one with the same node or caller.
void Participant::tell_trouble(const std::string& with, const Error& trouble) {
  constexpr std::size_t most_told = 256;
  if (told_.size() > most_told) told_.clear();
  std::string text = trouble.message();
  const std::string name(member_name(NodeId(with)));
  std::string& told = told_[name];
  if (stopping_ || told == text) return;
  told = std::move(text);
  events_.on_news(fmt::format("cannot communicate with {}: {}", name, told));
}

// ---- using the group ------------------------------------------------------------------------------------------------

// Says which disk it is, when it is this node's.
Error Participant::explained(Error error) const {
  if (error.code != Errc::no_space || options_.folder.empty() || node_.status().core.role != Role::leader) return error;
  error.context = fmt::format("less than {} MiB are free for {}, or on a majority of the other nodes",
                              options_.low_space_bytes >> 20U, options_.folder.string());
  return error;
}

std::string Participant::new_key() {
  return fmt::format("{:016x}{:016x}", runtime_.random(), runtime_.random());
}

asio::awaitable<Result<std::string>> Participant::propose(std::string command, Repetition repetition,
                                                          milliseconds patience, std::optional<Term> as_leader) {
  if (!watch_.blocker().empty()) co_return make_error(Errc::not_leader, watch_.blocker());
  ProposeOptions options;
  options.deadline = in(patience);
  options.forward = !as_leader;
  if (repetition == Repetition::forbidden) options.idempotency_key = new_key();
  for (;;) {
    if (as_leader && !leads_in(*as_leader)) {
      co_return make_error(Errc::not_leader, options_.name + " does not lead, or not any more");
    }
    std::string bytes = command;
    ProposeOptions how = options;
    Result<Applied> applied = co_await node_.propose(std::move(bytes), std::move(how));
    if (applied) co_return std::move(applied->answer);
    // The key, or the command's own nature, makes another attempt safe.
    const bool again = is_outcome_unknown(applied.error()) && !stopping_ && runtime_.now() < options.deadline;
    if (!again) co_return explained(applied.error());
    const TimePoint next = std::min(options.deadline, in(retry_pause));
    co_await runtime_.sleep_until(next);
  }
}

asio::awaitable<Result<void>> Participant::catch_up(milliseconds patience) {
  CO_TRY(co_await node_.read_barrier(ReadMode::quorum, in(patience)));
  co_return Result<void>();
}

asio::awaitable<Result<void>> Participant::yield(std::string to, milliseconds patience) {
  std::optional<NodeId> target;
  const NodeStatus status = node_.status();
  for (const Member& member : status.core.configuration.voters) {
    const bool meant =
        !to.empty() && (contains(std::string(member_name(member.id)), to) || contains(member.address, to));
    if (meant) target = member.id;
    if (member_name(member.id) == to || member.address == to) break;  // "node1" is part of "node10", too
  }
  if (!to.empty() && !target) co_return make_error(Errc::not_member, to);
  if (target && *target == status.core.id) co_return Result<void>();
  co_return co_await node_.transfer(std::move(target), in(patience));
}

asio::awaitable<Result<void>> Participant::remove(std::string member, milliseconds patience) {
  const NodeStatus status = node_.status();
  std::string name = member;
  for (const Member& one : status.core.configuration.members()) {
    if (one.address == member) name = member_name(one.id);
  }
  const TimePoint deadline = in(patience);
  for (;;) {
    std::string whom = name;
    Result<void> removed = co_await node_.remove(std::move(whom), deadline);
    const bool again = !removed && removed.error().code == Errc::change_in_progress && runtime_.now() < deadline;
    if (!again) co_return removed;
    const TimePoint next = std::min(deadline, in(retry_pause));
    co_await runtime_.sleep_until(next);
  }
}

asio::awaitable<Result<void>> Participant::take_snapshot() {
  CO_TRY(co_await node_.take_snapshot());
  co_return Result<void>();
}

asio::awaitable<Result<std::string>> Participant::backup(milliseconds patience) {
  if (options_.led_by) co_return make_error(Errc::not_leader, options_.led_by().name + " has the state");
  const TimePoint deadline = in(patience);
  Result<void> done = co_await catch_up(patience);
  // A snapshot that is being written may be older than this call.
  for (bool again = done.has_value(); again;) {
    done = co_await take_snapshot();
    again = !done && done.error().code == Errc::change_in_progress && runtime_.now() < deadline;
    const TimePoint next = in(retry_pause);
    if (again) co_await runtime_.sleep_until(next);
  }
  if (!done) co_return done.error();
  Result<std::string> bytes = make_error(Errc::stopped, options_.name);
  const GroupRecord record = watch_.record();
  std::function<void()> work = [&] { bytes = encode_backup(*snapshots_, record); };
  co_await runtime_.run(Lane::snapshot, std::move(work));
  co_return bytes;
}

std::vector<GroupMember> Participant::members(const CoreStatus& core) const {
  std::vector<GroupMember> all;
  const auto add = [&](const Member& member, GroupMember::Kind kind) {
    const bool is_self = member.id == core.id;
    all.push_back({std::string(member_name(member.id)), member.address, kind, is_self || is_leader(core, member.id)});
    all.back().api_key = watch_.api_key_of(member.id);
    const auto peer = std::ranges::find(core.peers, member.id, &PeerStatus::id);
    if (peer == core.peers.end()) return;
    all.back().heard = all.back().heard || peer->in_contact;
    all.back().is_low_on_space = peer->space == consensus::Space::low;
    // The log of a refounded group begins at a very high index.
    all.back().lag = distance(peer->match.is_zero() ? core.first.index : peer->match, core.commit);
    const TimePoint now = runtime_.now();
    const TimePoint last = std::max(leader_since_, transport_.last_heard(member.id).value_or(now));
    all.back().silent_for = std::chrono::duration_cast<milliseconds>(now - last);
  };
  for (const Member& member : core.configuration.voters) add(member, GroupMember::Kind::voter);
  for (const Member& member : core.configuration.learners) add(member, GroupMember::Kind::learner);
  return all;
}

GroupStatus Participant::status() const {
  const NodeStatus node = node_.status();
  GroupStatus status;
  status.name = options_.name;
  status.address = options_.address;
  status.configured = options_.configured;
  status.role = node.core.role;
  status.term = node.core.term.value();
  status.committed = node.core.commit.value();
  status.applied = node.core.applied.value();
  status.configuration_index = node.core.configuration_index.value();
  status.members = members(node.core);
  status.group_id = watch_.record().id;
  status.is_restored = !watch_.record().former_members.empty();
  status.foreign_nodes = watch_.foreign_nodes();
  for (const Member& member : node.core.configuration.voters) {
    if (!is_leader(node.core, member.id) || !watch_.blocker().empty()) continue;
    status.leader_name = member_name(member.id);
    status.leader_address = member.address;
  }
  if (node.failed) {
    status.trouble = node.failed->message();
  } else if (!watch_.blocker().empty()) {
    status.role = Role::candidate;
    status.trouble = watch_.blocker();
  } else if (node.blank) {
    status.trouble = searching_.empty() ? "belongs to no group yet" : searching_;
  } else if (status.leader_address.empty()) {
    status.trouble = node.core.recovering ? "its log is damaged, and no leader brings it up" : "no leader is known";
  } else if (joining_ || !is_current_ || node.core.applied < node.core.first.index) {
    status.trouble = "has not all of the group's state yet";
  }
  status.is_part_of_quorum = status.trouble.empty();
  return status;
}

asio::awaitable<void> Participant::stop() {
  stopping_ = true;
  co_await node_.stop();
  co_await watch_.stop();
  set_leads(false);
}

}  // namespace orchestrator::group
