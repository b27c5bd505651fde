// Notices what operators and hooks have changed since an operation was journaled. Their change wins over its undo.
#include <algorithm>

#include "engine/operation.hpp"

namespace topology::operations {

namespace {

// Null for a change that concerns the whole server.
const std::string* channel_changed_by(const mysql::Change& change) {
  return std::visit(
      [](const auto& each) -> const std::string* {
        if constexpr (requires { each.channel; }) {
          return &each.channel;
        } else {
          return nullptr;
        }
      },
      change);
}

// Whether a setting of a channel has a value that the operation has neither found nor set.
template <class... Setters>
bool is_changed_by_others(const Server& server, const std::string& channel) {
  bool is_known = false;
  for (const auto& each : server.journaled.expected) {
    if ((std::holds_alternative<Setters>(each) || ...) && *channel_changed_by(each) == channel) {
      if (is_in_effect(each, server.state) == true) {
        return false;
      }
      is_known = true;
    }
  }
  return is_known;
}

// Coordinates in the old source's log are void once the applier has run below the new one.
bool has_stale_coordinates(const Server& server, const std::string& channel) {
  const auto* const now = server.state.channel(channel);
  return now != nullptr && is_started(now->sql_thread) &&
         std::ranges::any_of(server.journaled.pending, [&](const auto& change) {
           const auto* const back = std::get_if<mysql::SourceChange>(&change);
           return back != nullptr && back->channel == channel && back->positioning == mysql::Positioning::coordinates &&
                  back->source != now->source;
         });
}

std::chrono::sys_seconds whole_seconds_now() {
  return std::chrono::floor<std::chrono::seconds>(std::chrono::system_clock::now());
}

}  // namespace

void Operation::note_expected(Server& server, const mysql::Change& change) {
  if (peers_.empty() && can_make_second_writer()) {
    note_peers();
  }
  const auto* const channel = channel_changed_by(change);
  if (channel == nullptr) {
    return;
  }
  auto& expected = server.journaled.expected;
  mysql::SourceChange any;
  any.channel = *channel;
  const auto is_of_channel = [&](const mysql::Change& each) { return *channel_changed_by(each) == *channel; };
  if (std::ranges::none_of(expected, is_of_channel) ||
      is_changed_by_others<mysql::SourceChange, mysql::ForgetSource>(server, *channel)) {
    expected.push_back(inverse(any, server.state)->front());
  }
  if (const auto* now = server.state.channel(*channel);
      now != nullptr && std::holds_alternative<mysql::SetDelay>(change)) {
    expected.emplace_back(mysql::SetDelay{*channel, now->sql_delay});
  }
  if (!std::holds_alternative<mysql::StartThreads>(change) && !std::holds_alternative<mysql::StopThreads>(change)) {
    expected.push_back(change);
  }
}

Result<void> Operation::drop_outdated(Server& server) {
  auto pending = server.journaled.pending;
  const auto dropped = std::erase_if(pending, [&](const mysql::Change& change) {
    const auto* const channel = channel_changed_by(change);
    return channel != nullptr &&
           (is_changed_by_others<mysql::SourceChange, mysql::ForgetSource>(server, *channel) ||
            is_changed_by_others<mysql::SetDelay>(server, *channel) || has_stale_coordinates(server, *channel));
  });
  if (dropped == 0) {
    return {};
  }
  server.journaled.pending = std::move(pending);
  has_committed_ = true;
  return refusal("{} has got other replication settings meanwhile, which are left as they are", server.key());
}

bool Operation::can_make_second_writer() const noexcept {
  return row != nullptr && !report.is_promoted &&
         (row->kind == Kind::takeover || (row->kind == Kind::read_only && row->variant == Variant::on));
}

void Operation::note_peers() {
  auto peers = replicas_of(request.instance);
  if (request.destination && std::ranges::count(peers, &server(*request.destination)) == 0) {
    peers.push_back(&server(*request.destination));
  }
  for (const auto* peer : peers) {
    const bool is_read_only =
        peer->is_read() ? peer->state.read_only : peer->instance != nullptr && peer->instance->read_only;
    peers_.push_back({peer->key(), is_read_only, whole_seconds_now()});
  }
}

// The journals of earlier releases have no peers.
boost::asio::awaitable<void> Operation::read_peers() {
  if (peers_.empty() && can_make_second_writer()) {
    note_peers();
  }
  std::vector<Server*> peers;
  for (const auto& peer : peers_) {
    peers.push_back(&server(peer.key));
  }
  co_await read_all(peers);
}

// A replica that has merely restarted without read_only is no master.
Result<void> Operation::yield_to_other_writer() {
  const auto is_writable = [this](const InstanceKey& key) {
    return server(key).is_read() && !server(key).state.read_only;
  };
  if (!can_make_second_writer() || (takeover && is_writable(takeover->candidate))) {
    return {};
  }
  for (const auto& peer : peers_) {
    const auto& state = server(peer.key).state;
    const bool has_restarted = whole_seconds_now() - state.uptime >= peer.seen_at;
    if (is_writable(peer.key) && (state.channels.empty() || (peer.was_read_only && !has_restarted))) {
      return yield_to(peer.key);
    }
  }
  return {};
}

Error Operation::yield_to(InstanceKey writer) {
  keep_all();
  takeover.reset();
  peers_.clear();
  auto error = refusal(
      "{} has been made writable meanwhile, so {} of {} is abandoned; check the replicas and the scheduled events",
      writer, request.operation, request.instance);
  error.refusal = info(Refusal::second_writer).name;
  report.successor = std::move(writer);
  return error;
}

}  // namespace topology::operations
