// Chooses the statements by vendor and version.
#include "detection/receiver_restart.hpp"

#include <algorithm>
#include <string_view>

#include "core/message_text.hpp"

namespace topology {
namespace {

constexpr std::chrono::seconds lowered_timeout{1};

std::string channel_literal(const std::string& name) {
  std::string text = "'";
  for (const char letter : name) {
    text.append(letter == '\'' || letter == '\\' ? 2 : 1, letter);
  }
  return text + "'";
}

// Only the text tells this from a STOP during the retries, which keeps the error number too: "This was attempt 10/10,
// with a delay of …". Servers that word it differently retry 86400 times by default.
bool has_used_all_retries(std::string_view error) noexcept {
  constexpr std::string_view lead = "This was attempt ";
  const auto at = error.find(lead);
  if (at == std::string_view::npos) {
    return false;
  }
  error.remove_prefix(at + lead.size());
  const auto attempts = error.substr(0, error.find(','));
  const auto slash = attempts.find('/');
  return slash != std::string_view::npos && attempts.substr(0, slash) == attempts.substr(slash + 1);
}

}  // namespace

bool can_restart_receiver(const ServerVersion& version, const ReplicationChannel& channel) noexcept {
  const bool is_applying = channel.sql_thread == ThreadState::running;
  if (is_started(channel.io_thread)) {
    return is_applying || !version.is_mariadb();
  }
  return is_applying && has_used_all_retries(channel.last_io_error);
}

ReceiverRestart::ReceiverRestart(const ServerVersion& version, const std::string& channel, const Reconnect& how)
    : is_mariadb_(version.is_mariadb()),
      has_net_timeout_(is_mariadb_ ? version.has_uninterruptible_connect() && how.is_source_suspected
                                   : how.precedes_recovery) {
  if (is_mariadb_) {
    receiver_ = " SLAVE " + channel_literal(channel) + " IO_THREAD";
    timeouts_.push_back({"@@GLOBAL.rpl_semi_sync_slave_kill_conn_timeout", lowered_timeout});
  } else {
    const std::string replica = version.has_replica_words() ? " REPLICA" : " SLAVE";
    receiver_ = replica + " IO_THREAD FOR CHANNEL " + channel_literal(channel);
  }
  if (has_net_timeout_) {
    timeouts_.push_back({version.has_replica_words() ? "@@GLOBAL.replica_net_timeout" : "@@GLOBAL.slave_net_timeout",
                         std::max(lowered_timeout, std::chrono::ceil<std::chrono::seconds>(how.connect_limit))});
  }
}

std::string ReceiverRestart::lowering_check() const {
  std::vector<std::string> checks;
  checks.reserve(timeouts_.size());
  for (const auto& each : timeouts_) {
    checks.push_back(format("SELECT {} AS timeout; SET {} = {}", each.variable, each.variable, each.variable));
  }
  return join(checks, "; ");
}

void ReceiverRestart::take_timeouts(const mysql::StatementResults& answer) {
  for (std::size_t i = 0; i < timeouts_.size() && 2 * i + 1 < answer.results.size(); ++i) {
    if (const auto& rows = answer.results[2 * i]; !rows.empty()) {
      timeouts_[i].original = std::chrono::seconds(rows.row(0).number<std::uint32_t>("timeout").value_or(0));
    }
  }
}

std::string ReceiverRestart::assignments(std::chrono::seconds Timeout::* value) const {
  std::string text;
  for (const auto& each : timeouts_) {
    if (each.is_lowered()) {
      text += format("{} {} = {}", text.empty() ? "SET" : ",", each.variable, (each.*value).count());
    }
  }
  return text;
}

std::string ReceiverRestart::statements() const {
  // START returns before the new thread has read the variable.
  const auto restart = format("STOP{}; {}{}", receiver_, start(), shortens_attempt() ? "; DO SLEEP(0.03)" : "");
  return restore().empty() ? restart : format("{}; {}; {}", assignments(&Timeout::lowered), restart, restore());
}

ReceiverRestart::Duration ReceiverRestart::connect_limit(Duration usual, Duration took) const noexcept {
  if (shortens_attempt()) {  // it ends by itself, with an error
    return std::max<Duration>(usual, timeouts_.back().lowered + std::chrono::milliseconds(200));
  }
  // So slow a STOP was a login that failed, and its time counts.
  const bool has_tried_login = is_mariadb_ && took >= lowered_timeout;
  return has_tried_login ? std::max<Duration>(usual - took, std::chrono::milliseconds(25)) : usual;
}

}  // namespace topology
