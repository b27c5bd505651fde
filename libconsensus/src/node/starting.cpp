// How a node begins: what its stores have, and founding a group.
#include <algorithm>
#include <utility>

#include "net/try.hpp"
#include "node/damage.hpp"
#include "node/envelope.hpp"
#include "node/running.hpp"

namespace consensus {
namespace {

// What the blocking part of opening finds.
struct Opened {
  BootState boot;
  LogPosition applied;
  ConfigurationAt configuration;  // in force at what is applied
  RememberedKeys keys;
  std::optional<LogDamage> damage;
  bool damage_accepted = false;
  std::optional<Error> unreadable_snapshot;  // which is gone on without
};

Result<RememberedKeys> keys_of_snapshot(SnapshotStore& snapshots, const std::string& id) {
  TRY_ASSIGN(auto reader, snapshots.read(id));
  SnapshotHeaderReader header;
  while (!header.complete()) {
    TRY_ASSIGN(auto piece, reader->read());
    if (piece.empty()) return make_error(Errc::malformed, "snapshot " + id + " ends within its header");
    TRY(header.take(piece));
  }
  return RememberedKeys::from_bytes(header.keys());
}

ConfigurationAt configuration_at(const BootState& boot, Index applied) {
  ConfigurationAt found = boot.log.base_configuration;
  if (boot.snapshot && boot.snapshot->configuration_index > found.index && boot.snapshot->position.index <= applied) {
    found = {boot.snapshot->configuration_index, boot.snapshot->configuration};
  }
  for (const ConfigurationAt& configuration : boot.log.configurations) {
    if (configuration.index <= applied && configuration.index > found.index) found = configuration;
  }
  return found;
}

// Goes through the log between the snapshot and what is applied: for the keys, and for the position.
Result<LogPosition> walk_log(LogStore& log, const BootState& boot, Index through, Applier& keys) {
  const Index from = std::max(boot.snapshot ? boot.snapshot->position.index : Index(0), boot.log.base.index);
  LogPosition position =
      boot.snapshot && boot.snapshot->position.index == from ? boot.snapshot->position : boot.log.base;
  for (Index next = from.next(); next <= through;) {
    TRY_ASSIGN(auto entries, log.read(next, through, std::size_t{4} << 20U));
    TRY(keys.remember(entries));
    position = entries.back().position();
    next = entries.back().index.next();
  }
  return position;
}

struct History {
  LogPosition applied;
  RememberedKeys keys;
};

// What the snapshot with this id and the log behind it tell.
Result<History> read_history(NodePorts& ports, const BootState& boot, const std::string& snapshot, Index through) {
  RememberedKeys known;
  if (boot.snapshot) {
    TRY_ASSIGN(auto keys, keys_of_snapshot(ports.snapshots, snapshot));
    known = std::move(keys);
  }
  Applier reader(ports.state_machine);
  reader.start_at({}, {}, std::move(known));
  TRY_ASSIGN(const auto position, walk_log(ports.log, boot, through, reader));
  return History{position, reader.keys()};
}

// Empty, or why this cannot be gone on with.
std::string gap_in(const BootState& boot, const std::optional<LogDamage>& damage, const NodeId& id) {
  const Index snapshot = boot.snapshot ? boot.snapshot->position.index : Index(0);
  const std::string at = "the state machine is at " + std::to_string(boot.applied.value());
  if (std::max(boot.applied, snapshot) < boot.log.base.index) {
    return at + ", the log begins after " + std::to_string(boot.log.base.index.value()) +
           ", and no snapshot fills the gap: empty this node and let it join again";
  }
  // The keys of commands in what was compacted are in the snapshot alone, and the members must agree on them.
  if (snapshot < boot.log.base.index && !is_only_voter(boot, id)) {
    return at + ", the log begins after " + std::to_string(boot.log.base.index.value()) +
           ", and its snapshot is gone or damaged: empty this node and let it join again";
  }
  if (boot.applied <= std::max(boot.log.last.index, snapshot)) return {};
  if (damage && damage->healing == LogDamage::Healing::by_operator) return at + "; " + damage->message();
  return at + ", the log ends at " + std::to_string(boot.log.last.index.value()) +
         ": it has lost entries; empty this node and let it join again";
}

struct Stores {
  BootState boot;
  std::string newest_snapshot;  // its id
};

Result<Stores> open_stores(NodePorts& ports) {
  TRY_ASSIGN(auto log, ports.log.open());
  TRY_ASSIGN(auto newest, ports.snapshots.open());
  TRY_ASSIGN(auto applied, ports.state_machine.applied());
  Stores stores{.boot = {.log = std::move(log), .snapshot = {}, .applied = applied}, .newest_snapshot = {}};
  if (newest) {
    stores.boot.snapshot = newest->meta;
    stores.newest_snapshot = newest->id;
  }
  return stores;
}

Result<void> accept_damage_of(NodePorts& ports, Stores& stores) {
  const Index known = std::min(stores.boot.applied, stores.boot.log.last.index);
  TRY_ASSIGN(const auto history, read_history(ports, stores.boot, stores.newest_snapshot, known));
  TRY_ASSIGN(auto made, accept_damage(ports, stores.boot, history.keys));
  if (!made.empty()) stores.newest_snapshot = std::move(made);
  return {};
}

// The state machine has what the snapshot has, but for the keys of commands, and those only the members must agree on:
// where there is one voter, he goes on without those, if nothing else is missing.
Result<History> read_history_of(NodePorts& ports, Stores& stores, Opened& opened, const NodeId& id) {
  BootState& boot = stores.boot;
  Result<History> history = read_history(ports, boot, stores.newest_snapshot, boot.applied);
  const bool is_rotten = !history && (history.error().code == Errc::corrupt || history.error().code == Errc::malformed);
  if (!is_rotten || !boot.snapshot || opened.damage) return history;
  const std::optional<SnapshotMeta> rotten = std::exchange(boot.snapshot, std::nullopt);
  if (!is_only_voter(boot, id) || !gap_in(boot, opened.damage, id).empty()) {
    boot.snapshot = rotten;
    return history;
  }
  opened.unreadable_snapshot = history.error();
  return read_history(ports, boot, {}, boot.applied);
}

Result<Opened> open_ports(NodePorts& ports, const NodeOptions& options) {
  TRY_ASSIGN(auto stores, open_stores(ports));
  Opened opened;
  BootState& boot = stores.boot;
  const NodeId id = make_node_id(options.name, ports.log.incarnation());
  opened.damage = find_damage(boot, id);
  if (opened.damage && options.accept_damage_at == opened.damage->last && can_accept(boot, *opened.damage)) {
    TRY(accept_damage_of(ports, stores));
    opened.damage_accepted = true;
  }
  if (std::string gap = gap_in(boot, opened.damage, id); !gap.empty()) return make_error(Errc::corrupt, std::move(gap));
  const Index snapshot = boot.snapshot ? boot.snapshot->position.index : Index(0);
  if (boot.applied >= snapshot) {  // else the core will have the snapshot restored
    TRY_ASSIGN(auto history, read_history_of(ports, stores, opened, id));
    opened.applied = history.applied;
    opened.configuration = configuration_at(boot, boot.applied);
    opened.keys = std::move(history.keys);
  }
  opened.boot = std::move(boot);
  return opened;
}

}  // namespace

boost::asio::awaitable<Result<void>> Node::Running::start() {
  Result<BootState> found = co_await open();
  Result<void> started = found ? Result<void>() : Result<void>(found.error());
  if (started) started = co_await ports_.transport.start(*this, id_);
  if (!started) {
    stopping_ = true;
    failed_ = started.error();
    co_return started;
  }
  if (options_.address.empty()) options_.address = ports_.transport.address();
  const bool lacks_snapshot = !found->snapshot && (unreadable_snapshot_ || !found->log.base.index.is_zero());
  begin(std::move(*found));
  if (damage_ && damage_accepted_) tell(event::DamageAccepted{*damage_});
  if (damage_ && !damage_accepted_) tell(event::LogDamaged{*damage_});
  if (unreadable_snapshot_) tell(event::SnapshotUnreadable{*unreadable_snapshot_});
  housekeeping_ = spawn_cancellable(keep_house());
  push(input::Tick{});
  pump();
  // Nobody could be given the state.
  if (lacks_snapshot) enqueue(SnapshotItem{});
  co_return Result<void>();
}

boost::asio::awaitable<Result<BootState>> Node::Running::open() {
  std::optional<Result<Opened>> opened;
  std::function<void()> work = [this, &opened] { opened.emplace(open_ports(ports_, options_)); };
  co_await run_on(Lane::log, std::move(work), opened);
  if (!*opened) co_return opened->error();
  Opened& found = **opened;
  incarnation_ = ports_.log.incarnation();
  id_ = make_node_id(options_.name, incarnation_);
  damage_ = std::move(found.damage);
  damage_accepted_ = found.damage_accepted;
  unreadable_snapshot_ = std::move(found.unreadable_snapshot);
  newest_snapshot_ = found.boot.snapshot;
  applied_ = found.applied.index;
  const Index snapshot = found.boot.snapshot ? found.boot.snapshot->position.index : Index();
  if (found.boot.log.damaged && applied_ > std::max(found.boot.log.commit, snapshot)) doubtful_through_ = applied_;
  applier_.start_at(found.applied, std::move(found.configuration), std::move(found.keys));
  co_return std::move(found.boot);
}

void Node::Running::begin(BootState boot) {
  CoreOptions core = options_.core;
  core.id = id_;
  core_.emplace(std::move(core), std::move(boot), ports_.runtime.random(), now());
  const CoreStatus status = core_->status();
  blank_ = status.configuration.voters.empty();
  core_deadline_ = now();
  notice_changes();
  // Nobody else could lead: why wait for it.
  const std::vector<Member>& voters = status.configuration.voters;
  if (!status.recovering && voters.size() == 1 && voters.front().id == id_ && !status.configuration.is_joint()) {
    push(input::Campaign{});
  }
}

// A group of one begins with a log whose first entry says so.
boost::asio::awaitable<Result<void>> Node::Running::bootstrap() {
  if (!active()) co_return make_error(Errc::stopped, options_.name);
  if (!blank_) co_return make_error(Errc::invalid_argument, options_.name + " belongs to a group already");
  Configuration alone;
  alone.voters.push_back({id_, options_.address});
  Write write;
  write.hard_state = HardState{Term(1), std::nullopt};
  write.append.push_back(make_entry({}, Term(1), EntryKind::configuration, encode(alone)));
  write.must_sync = true;
  BootState boot;
  boot.log.hard_state = *write.hard_state;
  boot.log.last = write.append.front().position();
  boot.log.terms.push_back({Index(1), Term(1)});
  boot.log.configurations.push_back({Index(1), alone});
  boot.log.tail = write.append;
  blank_ = false;
  std::optional<Result<void>> written;
  std::function<void()> work = [this, &write, &written] { written.emplace(ports_.log.write(write)); };
  co_await run_on(Lane::log, std::move(work), written);
  if (!*written) {
    fail(written->error());
    co_return *written;
  }
  if (!active()) co_return make_error(Errc::stopped, options_.name);
  begin(std::move(boot));
  pump();
  // Alone it wins; then it can take commands.
  CO_TRY(co_await read_barrier(ReadMode::quorum, TimePoint::max()));
  co_return Result<void>();
}

}  // namespace consensus
