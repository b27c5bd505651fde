// Chooses the statements by vendor and version.
#include "detection/receiver_restart.hpp"

#include <algorithm>
#include <string_view>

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

ReceiverRestart::ReceiverRestart(const ServerVersion& version, const std::string& channel)
    : is_mariadb_(version.is_mariadb()) {
  if (is_mariadb_) {
    receiver_ = " SLAVE " + channel_literal(channel) + " IO_THREAD";
    variable_ = "rpl_semi_sync_slave_kill_conn_timeout";
  } else {
    const std::string replica = version.has_replica_words() ? " REPLICA" : " SLAVE";
    receiver_ = replica + " IO_THREAD FOR CHANNEL " + channel_literal(channel);
    variable_ = version.number >= VersionNumber{8, 0, 26} ? "replica_net_timeout" : "slave_net_timeout";
  }
}

std::string ReceiverRestart::lowering_check() const {
  const auto global = "@@GLOBAL." + variable_;
  return "SELECT " + global + " AS timeout; SET " + global + " = " + global;
}

std::optional<std::uint32_t> ReceiverRestart::timeout_to_lower(const mysql::StatementResults& answer) {
  if (answer.failure || answer.results.empty() || answer.results.front().empty()) {
    return std::nullopt;
  }
  const auto timeout = answer.results.front().row(0).number<std::uint32_t>("timeout");
  return timeout == 1U ? std::nullopt : timeout;
}

std::string ReceiverRestart::statements(std::optional<std::uint32_t> timeout) const {
  auto restart = "STOP" + receiver_ + "; " + start();
  if (!timeout) {
    return restart;
  }
  // START returns before the new thread has read the variable.
  const auto* const pause = is_mariadb_ ? "; " : "; DO SLEEP(0.03); ";
  return restore(lowered_timeout.count()) + "; " + restart + pause + restore(*timeout);
}

std::string ReceiverRestart::restore(std::uint32_t timeout) const {
  return "SET @@GLOBAL." + variable_ + " = " + std::to_string(timeout);
}

ReceiverRestart::Duration ReceiverRestart::connect_limit(Duration usual, Duration took,
                                                         std::optional<std::uint32_t> timeout) const noexcept {
  if (is_mariadb_) {
    // So slow a STOP was a login that failed, and its time counts.
    return took < lowered_timeout ? usual : std::max<Duration>(usual - took, std::chrono::milliseconds(25));
  }
  // The attempt ends by itself, with an error.
  return timeout ? std::max<Duration>(usual, lowered_timeout + std::chrono::milliseconds(200)) : usual;
}

}  // namespace topology
