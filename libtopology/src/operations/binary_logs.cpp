// Rotates and purges binary logs.
#include <algorithm>

#include "engine/waits.hpp"
#include "net/try.hpp"
#include "operations/checks.hpp"
#include "operations/functions.hpp"

namespace topology::operations {

using namespace std::chrono_literals;

namespace {

constexpr std::uint64_t first_event = 4;  // follows the magic number of a binary log

// Old masters, lost replicas and guests that the topology still has, and that are to follow this server.
std::vector<Server*> absent_replicas(Operation& operation, const Server& master) {
  std::vector<Server*> absent;
  for (const auto* list : {&operation.options.fenced, &operation.options.lost_replicas}) {
    for (const auto& [key, successor] : *list) {
      if (auto& server = operation.server(key); successor == master.key() && server.instance != nullptr) {
        absent.push_back(&server);
      }
    }
  }
  for (const auto& key : master.instance == nullptr ? std::vector<InstanceKey>() : master.instance->replicas) {
    if (auto& guest = operation.server(key); guest.instance != nullptr && !guest.instance->outside_channels.empty()) {
      absent.push_back(&guest);
    }
  }
  return absent;
}

// One that lacks what has been purged already must be rebuilt in any case.
Done check_absent_replicas(Operation& operation, Server& master, std::string first_kept) {
  const auto absent = absent_replicas(operation, master);
  if (absent.empty()) {
    co_return Result<void>();
  }
  co_await operation.read_all(absent);
  co_await master.read_log_start();
  CO_TRY_ASSIGN(const auto purged, co_await master.ask(&mysql::ServerControl::read_logged_before, first_kept));
  for (const auto* server : absent) {
    const auto seen = TransactionSet::parse(server->instance->version.flavour, server->instance->executed_gtid_set);
    const auto has = server->is_read() || !seen ? transactions_of(*server) : *seen;
    if (has.contains(master.state.purged) && !has.contains(purged)) {
      co_return refusal(Refusal::needed_logs,
                        "{} needs the binary logs before {} to follow {}; let it rejoin, or forget it", server->key(),
                        first_kept, master.key());
    }
  }
  co_return Result<void>();
}

// The replicas get a moment, because a purge often follows a rotation at once.
Done check_needed_logs(Operation& operation, Server& server, BinlogCoordinates first_kept) {
  const auto replicas = operation.replicas_of(server.key());
  co_await operation.read_all(replicas);
  const auto deadline = Clock::now() + std::min<Clock::duration>(operation.options.catch_up_timeout, 3s);
  for (auto* replica : replicas) {
    const auto* channel = replica->is_read() ? channel_from(operation, *replica, server) : nullptr;
    if (channel != nullptr && channel->is_replicating() && channel->sql_delay == 0s &&
        channel->exec_coordinates < first_kept) {
      Target start(channel->name, BinlogCoordinates{first_kept.file, first_event});
      [[maybe_unused]] const auto applied =
          co_await wait_until_applied(operation, *replica, std::move(start), deadline);
      [[maybe_unused]] const auto read = co_await replica->read();
      channel = channel_from(operation, *replica, server);
    }
    if (!replica->is_read() || (channel != nullptr && !(channel->exec_coordinates >= first_kept))) {
      co_return refusal(Refusal::needed_logs, "{} {} the binary logs before {}", replica->key(),
                        replica->is_read() ? "has not applied" : "does not answer, and may still need",
                        first_kept.file);
    }
  }
  co_return co_await check_absent_replicas(operation, server, first_kept.file);
}

}  // namespace

Done flush_logs(Operation& operation, Server& server) {
  constexpr int most_rotations = 1000;
  const BinlogCoordinates wanted{operation.request.value};
  for (int rotations = 0; rotations < most_rotations; ++rotations) {
    const auto now = co_await server.ask(&mysql::ServerControl::read_log_position);
    if (!now || now->empty()) {
      co_return !now ? now.error() : refusal("log_bin is off on {}", server.key());
    }
    if (!wanted.empty() && now->file == wanted.file) {
      co_return Result<void>();
    }
    if (!wanted.empty() && !(*now < wanted)) {
      co_return refusal("{} writes to {}, so it will never reach {}", server.key(), now->file, wanted.file);
    }
    const auto done = co_await operation.attempt(server, mysql::FlushLogs());
    if (!done || wanted.empty() || server.connect_options().model) {
      co_return done;
    }
  }
  co_return refusal("{} has not reached {} after {} rotations", server.key(), wanted.file, most_rotations);
}

Done purge_logs(Operation& operation, Server& server) {
  CO_TRY_ASSIGN(const auto files, co_await server.ask(&mysql::ServerControl::read_binary_logs));
  const auto& value = operation.request.value;
  const BinlogCoordinates first_kept{value == "latest" && !files.empty() ? files.back() : value};
  if (std::ranges::count(files, first_kept.file) == 0) {
    co_return refusal("{} has no binary log {}", server.key(), value);
  }
  if (first_kept.file != files.front() && !operation.request.allows(Refusal::needed_logs)) {
    CO_TRY(co_await check_needed_logs(operation, server, first_kept));
  }
  Changes purge{mysql::PurgeLogs{first_kept.file}};
  co_return co_await operation.commit(server, std::move(purge));
}

}  // namespace topology::operations
