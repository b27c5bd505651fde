// Drops pings that are old, close together, or too much text.
#include "detection/ping_history.hpp"

#include <algorithm>
#include <chrono>
#include <cstddef>
#include <iterator>
#include <utility>

namespace topology {
namespace {

constexpr std::chrono::seconds kept_time{10};
// Between two pings that are kept, but for the newest.
constexpr std::chrono::milliseconds shortest_interval{200};
constexpr std::size_t text_limit = std::size_t{256} * 1024;

std::size_t text_size(const MasterLastSeen& ping) noexcept {
  return ping.gtid.size() + ping.gtid_binlog_state.size();
}

}  // namespace

// Only MariaDB has a binary log state. An empty set is the same for both vendors.
void PingHistory::compare_with_previous(const MasterLastSeen& ping) {
  if (!pings_.empty() && pings_.back().gtid == ping.gtid && pings_.back().gtid_binlog_state == ping.gtid_binlog_state) {
    return;
  }
  auto committed = ping.gtid_binlog_state.empty() ? TransactionSet::parse(Flavour::mysql, ping.gtid)
                                                  : TransactionSet::parse(Flavour::mariadb, ping.gtid_binlog_state);
  if (!committed) {
    return;
  }
  if (!committed->contains(committed_)) {
    lost_commits_ = lost_commits_.united(committed_.subtracted(*committed));
  }
  committed_ = std::move(*committed);
}

void PingHistory::add(const MasterLastSeen& ping) {
  // An address may have been given to another server.
  if (!pings_.empty() && pings_.back().server_id != ping.server_id) {
    *this = {};
  }
  compare_with_previous(ping);
  const auto count = pings_.size();
  if (count >= 2 && pings_[count - 1].at - pings_[count - 2].at < shortest_interval) {
    pings_.pop_back();
  }
  pings_.push_back(ping);
  std::size_t size = 0;
  auto first = pings_.end();
  while (first != pings_.begin()) {
    const auto& older = *std::prev(first);
    size += text_size(older);
    const bool is_newest = first == pings_.end();
    if (!is_newest && (ping.at - older.at > kept_time || size > text_limit)) {
      break;
    }
    --first;
  }
  // The last ping at which it took writes stays: it shows that the server has been watched since then.
  const auto writable = std::find_if(pings_.rbegin(), pings_.rend(), [](const auto& each) { return !each.read_only; });
  if (writable != pings_.rend() && writable.base() <= first) {
    std::iter_swap(writable, --first);
  }
  pings_.erase(pings_.begin(), first);
}

}  // namespace topology
