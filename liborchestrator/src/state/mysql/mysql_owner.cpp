// SQL of the owner's row. It needs no privilege that the state's tables do not need: no UPDATE.
#include "state/mysql/mysql_owner.hpp"

#include <fmt/chrono.h>
#include <fmt/format.h>

#include "state/process_mark.hpp"

namespace orchestrator::state {
namespace {

constexpr unsigned lock_wait_timeout = 1205;
constexpr unsigned deadlock = 1213;

// Microseconds since 1970 when the statement began. Free of time zones, other than UNIX_TIMESTAMP(NOW()).
constexpr std::string_view server_time = "TIMESTAMPDIFF(MICROSECOND, '1970-01-01 00:00:00', UTC_TIMESTAMP(6))";

constexpr std::string_view table =
    "CREATE TABLE IF NOT EXISTS `owner` (`id` BIGINT NOT NULL PRIMARY KEY, `token` VARCHAR(64) NOT NULL, "
    "`term` BIGINT NOT NULL, `node` VARCHAR(255) NOT NULL, `uri` VARCHAR(1000) NOT NULL, "
    "`process` VARCHAR(255) NOT NULL, `since` BIGINT NOT NULL, `renewals` BIGINT NOT NULL, "
    "`expires_at` BIGINT NOT NULL) ENGINE=InnoDB DEFAULT CHARACTER SET utf8mb4 COLLATE utf8mb4_bin";

// A row takes the place of the one that meets the condition; if there is another one, it is in the way of the key.
std::string replacement_text(std::string_view condition, std::string_view token, const MysqlOwner& owner,
                             std::string_view since, std::chrono::microseconds lease) {
  return fmt::format(
      "DELETE FROM `owner` WHERE `id` = 1 AND {}; "
      "INSERT INTO `owner` (`id`, `token`, `term`, `node`, `uri`, `process`, `since`, `renewals`, `expires_at`) "
      "VALUES (1, {}, {}, {}, {}, {}, {}, {}, {} + {}); ",
      condition, mysql_literal(token), owner.term, mysql_literal(owner.node), mysql_literal(owner.uri),
      mysql_literal(owner.process), since, owner.renewals, server_time, lease.count());
}

std::string replacement_by_itself(const MysqlOwner& owner, std::string_view token, std::chrono::microseconds lease) {
  return replacement_text("`token` = " + mysql_literal(owner.token), token, owner,
                          std::to_string(owner.since.time_since_epoch().count()), lease);
}

// An owner that was stopped in the middle of a transaction keeps the row locked for as long as its connection lives.
// Connections are seen, and may be ended, by their own account without a privilege.
void end_idle_connections(MysqlConnection& connection) {
  const auto self = connection.execute("SELECT SUBSTRING_INDEX(USER(), '@', 1), DATABASE(), CONNECTION_ID()");
  const auto all = connection.execute("SHOW PROCESSLIST");
  for (std::size_t i = 0; i < all.size(); ++i) {
    const auto row = all.row(i);
    const bool is_idle = row.text("User") == self.row(0).text(std::size_t{0}) &&
                         row.text("db") == self.row(0).text(std::size_t{1}) &&
                         row.text("Id") != self.row(0).text(std::size_t{2}) && row.text("Command") == "Sleep";
    if (is_idle) static_cast<void>(connection.query(fmt::format("KILL {}", row.text("Id"))));
  }
}

}  // namespace

bool MysqlOwner::is_as(const MysqlOwner& other) const {
  return token == other.token && renewals == other.renewals;
}

std::string MysqlOwner::description() const {
  const auto seconds = std::chrono::time_point_cast<std::chrono::seconds>(since);
  return fmt::format("{} ({}) since {:%F %T} UTC", node, uri, fmt::gmtime(seconds));
}

OwnerSilence::OwnerSilence(std::chrono::milliseconds lease, Grace grace)
    : lease_(lease), grace_(grace), since_(LeaseStatus::now()) {}

bool OwnerSilence::is_gone(const std::optional<MysqlOwner>& owner) {
  if (!owner || owner->token.empty() || has_ended(owner->process)) return true;
  const auto now = LeaseStatus::now();
  if (seen_ && !owner->is_as(*seen_)) {
    since_ = now;
    grace_ = Grace::none;
  }
  seen_ = owner;
  const auto silence = now - since_;
  // A server's clock may have been set back since the lease was renewed.
  if (silence > 2 * lease_) return true;
  return owner->overdue.count() > 0 && (grace_ == Grace::none || silence > lease_);
}

void make_owner_table(MysqlConnection& connection) {
  connection.execute(std::string(table));
}

std::optional<MysqlOwner> read_owner(MysqlConnection& connection) {
  const auto found = connection.execute(fmt::format(
      "SELECT `token`, `term`, `node`, `uri`, `process`, `since`, `renewals`, {} - `expires_at` AS `overdue` "
      "FROM `owner` WHERE `id` = 1",
      server_time));
  if (found.empty()) return std::nullopt;
  const auto row = found.row(0);
  MysqlOwner owner;
  owner.token = row.text("token");
  owner.term = row.number<std::uint64_t>("term").value_or(0);
  owner.node = row.text("node");
  owner.uri = row.text("uri");
  owner.process = row.text("process");
  owner.since = Time(std::chrono::microseconds(row.number<std::int64_t>("since").value_or(0)));
  owner.renewals = row.number<std::uint64_t>("renewals").value_or(0);
  owner.overdue = std::chrono::microseconds(row.number<std::int64_t>("overdue").value_or(0));
  return owner;
}

bool replace_owner(MysqlConnection& connection, const std::optional<MysqlOwner>& present, const MysqlOwner& next,
                   std::chrono::milliseconds lease) {
  const auto condition =
      present ? fmt::format("`token` = {} AND `renewals` = {}", mysql_literal(present->token), present->renewals)
              : std::string("FALSE");
  const auto done = connection.query("SET SESSION innodb_lock_wait_timeout = 1; START TRANSACTION; " +
                                     replacement_text(condition, next.token, next, server_time, lease) + "COMMIT");
  if (!done.failure) return true;
  static_cast<void>(connection.query("ROLLBACK"));
  switch (done.failure->number) {
    case lock_wait_timeout:
      // A transaction may take longer than the lease that it will renew when it is committed.
      if (present && (present->overdue > lease || has_ended(present->process))) end_idle_connections(connection);
      return false;
    case duplicate_key:
    case deadlock:
      return false;
    default:
      throw connection.failure_of(*done.failure);
  }
}

std::string renewal_text(const MysqlOwner& owner, std::chrono::milliseconds lease) {
  return replacement_by_itself(owner, owner.token, lease);
}

std::string release_text(const MysqlOwner& owner) {
  return replacement_by_itself(owner, "", {});
}

}  // namespace orchestrator::state
