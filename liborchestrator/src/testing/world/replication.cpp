// The receivers, dump threads and appliers of the simulated servers.
#include <fmt/format.h>

#include <algorithm>
#include <utility>

#include "world/text.hpp"
#include "world/world.hpp"

namespace orchestrator::simulation {

using namespace std::chrono_literals;

namespace {

// Where a dump begins in the source's log; nothing if the source refuses the replica's position.
std::optional<std::size_t> start_of_dump(const World& world, const Server& replica) {
  const auto& channel = *replica.channel;
  const auto& source = world.servers[channel.source];
  if (channel.is_by_position) {
    return source.file_starts.at(channel.read.file - 1) +
           (channel.read.offset - offset_after(0)) / (offset_after(1) - offset_after(0));
  }
  if (!world.is_mariadb()) {
    const auto own = channel.source;
    const bool is_ahead = std::max(replica.logged[own], channel.last_retrieved[own]) > source.logged[own];
    const bool has_purged = std::ranges::equal(source.purged, replica.logged, std::less_equal());
    return is_ahead || !has_purged ? std::nullopt : std::optional<std::size_t>(0);
  }
  const auto& position = channel.io_position;
  for (auto at = source.log.size(); at > 0; --at) {
    if (source.log[at - 1].origin == position.origin && source.log[at - 1].sequence == position.sequence) return at;
  }
  const auto start = source.last_purged();
  if (position.sequence == start.sequence && (start.sequence == 0 || position.origin == start.origin)) return 0;
  // Without gtid_strict_mode, a source that lacks the position skips all up to a later transaction of the same server.
  const auto later = std::ranges::find_if(source.log, [&](const Transaction& each) {
    return each.origin == position.origin && each.sequence > position.sequence;
  });
  const bool is_gap = (source.reset_entries > 0 || source.log_gap > 0) &&
                      position.sequence > source.purged[position.origin] && later != source.log.end();
  return is_gap ? std::optional(static_cast<std::size_t>(later - source.log.begin())) : std::nullopt;
}

}  // namespace

void World::start_receiver(Host replica) {
  auto& channel = *servers[replica].channel;
  const auto& settings = servers[replica].process->settings;
  if (channel.receiver) return;
  channel.receiver = Receiver{.attempt_at = now,
                              .timeout = std::chrono::seconds(settings.net_timeout),
                              .is_semi_sync = settings.semi_sync_replica != 0};
  channel.receiver_error = 0;
  channel.receiver_error_text.clear();
}

void World::delete_relay_log(Host replica) {
  auto& channel = *servers[replica].channel;
  channel.relay_log.clear();
  channel.relay_file = 1;
  channel.read = channel.applied;
  channel.first_retrieved = channel.last_retrieved = {};
}

void World::connect_receiver(Host replica) {
  auto& channel = *servers[replica].channel;
  auto& receiver = *channel.receiver;
  const auto way = channel.source_name.starts_with("//") ? Contact::refused : contact(replica, channel.source);
  if (now < receiver.attempt_at + (way == Contact::silent ? receiver.timeout : 0s)) return;
  if (way != Contact::answers) {
    receiver.attempt_at = now + options.connect_retry;
    channel.receiver_error = 2003;
    channel.receiver_error_text = fmt::format("cannot connect ({})", way == Contact::refused ? 111 : 110);
    if (!is_mariadb()) channel.receiver_error_text += fmt::format(". This was attempt {}/86400,", ++receiver.attempts);
    return;
  }
  auto& dumps = servers[channel.source].process->dumps;
  std::erase_if(dumps, [&](const Dump& each) { return each.replica == replica; });
  channel.last_connected = channel.source;
  const auto start = start_of_dump(*this, servers[replica]);
  channel.receiver_error = start ? 0 : is_mariadb() ? 1236 : 13114;
  channel.receiver_error_text = start ? "" : "fatal error 1236: the replica's position is not in the binary log";
  if (!start) {
    channel.receiver.reset();
    return;
  }
  receiver.dump = ++last_id_;
  ++channel.relay_file;
  dumps.push_back(
      {.id = receiver.dump, .replica = replica, .is_semi_sync = receiver.is_semi_sync, .sent = *start, .heard = now});
  // The source takes the requested coordinates for an acknowledgement; a GTID request has none.
  if (channel.is_by_position) dumps.back().received = *start;
}

void World::receive(Host replica) {
  auto& server = servers[replica];
  if (server.channel && server.channel->receiver && !server.is_connected()) connect_receiver(replica);
  if (!server.is_connected()) return;
  auto& channel = *server.channel;
  auto& receiver = *channel.receiver;
  auto& source = servers[channel.source];
  const auto way = contact(replica, channel.source);
  if (way == Contact::silent && now - receiver.heard < receiver.timeout) return;
  if (way != Contact::answers || std::ranges::count(source.process->dumps, receiver.dump, &Dump::id) == 0) {
    receiver = {.attempt_at = now,
                .timeout = std::chrono::seconds(server.process->settings.net_timeout),
                .is_semi_sync = receiver.is_semi_sync};
    return;
  }
  auto& dump = *std::ranges::find(source.process->dumps, receiver.dump, &Dump::id);
  receiver.heard = now;
  while (dump.sent < source.log.size()) {
    const auto& transaction = source.log[dump.sent++];
    const auto origin = transaction.origin;
    if (!is_mariadb() && transaction.sequence <= std::max(server.logged[origin], channel.last_retrieved[origin]))
      continue;
    dump.received = dump.sent;
    channel.relay_log.push_back({transaction, coordinates_after(source, dump.sent), now});
    channel.io_position = transaction;
    channel.last_retrieved[origin] = transaction.sequence;
    if (channel.first_retrieved[origin] == 0) channel.first_retrieved[origin] = transaction.sequence;
  }
  channel.read = coordinates_after(source, source.log.size());
}

void World::apply(Host replica) {
  auto& server = servers[replica];
  if (!server.channel || !server.channel->is_applying) return;
  auto& channel = *server.channel;
  const auto is_locking = [](const auto& each) { return each.second->holds_global_lock; };
  for (; !channel.relay_log.empty(); channel.relay_log.pop_front()) {
    const auto& [transaction, end, received] = channel.relay_log.front();
    if (now < received + server.applier_lag || !server.process->waiting.empty() ||
        std::ranges::any_of(server.process->sessions, is_locking)) {
      return;
    }
    const bool is_skipped = std::exchange(server.process->settings.skip_counter, 0) > 0;
    if (transaction.origin == replica) {
      server.slave_position = transaction;
    } else if (!is_mariadb() && transaction.sequence <= server.logged[transaction.origin]) {
      server.fails_to_apply = false;  // an empty transaction has taken its place
    } else if (is_skipped || server.filter == Server::Filter::drops_rows) {
      server.may_lack_rows = true;
      server.fails_to_apply = false;
      server.slave_position = transaction;
      auto empty = transaction;
      empty.kind = Transaction::Kind::empty;
      if (!is_mariadb()) commit(replica, empty, WaitingCommit::Owner::server);
    } else if (server.fails_to_apply ||
               (transaction.kind == Transaction::Kind::rows && server.rows.test(transaction.row))) {
      channel.applier_error = server.fails_to_apply ? 1032 : 1062;
      channel.is_applying = false;
      return;
    } else {
      auto own = transaction;
      own.kind = own.kind == Transaction::Kind::injected ? Transaction::Kind::empty : own.kind;
      commit(replica, own, WaitingCommit::Owner::server);
    }
    channel.applied = end;
  }
  channel.applied = channel.read;
}

void World::collect_acknowledgements(Host source) {
  constexpr auto write_timeout = 120s;  // until the socket's buffer is full, and then net_write_timeout
  auto& process = *servers[source].process;
  std::erase_if(process.dumps, [&](const Dump& dump) {
    if (contact(source, dump.replica) == Contact::silent) return now - dump.heard > write_timeout;
    const auto& replica = servers[dump.replica];
    return dump.acknowledged == dump.received &&
           (!replica.is_connected() || replica.channel->receiver->dump != dump.id);
  });
  for (auto& dump : process.dumps) {
    if (contact(source, dump.replica) == Contact::silent) continue;
    dump.heard = now;
    dump.acknowledged = dump.received;
    if (dump.is_semi_sync && dump.acknowledged == servers[source].log.size()) process.has_timed_out = false;
  }
  if (options.has_timeout && !process.waiting.empty() && now - process.waiting.front().since >= semi_sync_timeout) {
    process.has_timed_out = true;
    release_commits(source);
  }
  while (!process.waiting.empty()) {
    std::vector<Host> replicas;
    for (const auto& dump : process.dumps) {
      if (dump.is_semi_sync && dump.acknowledged >= process.waiting.front().log_size) replicas.push_back(dump.replica);
    }
    if (std::ssize(replicas) < process.settings.wait_count) return;
    ++process.acknowledged_commits;
    complete_commit(source, replicas);
  }
}

}  // namespace orchestrator::simulation
