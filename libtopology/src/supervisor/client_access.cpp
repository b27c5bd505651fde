// A refusal counts once two readings have shown it, since a burst of connections ends by itself.
#include "supervisor/client_access.hpp"

#include "control/control_statements.hpp"
#include "core/format.hpp"

namespace topology::supervisor {

using namespace std::chrono_literals;

void ClientAccess::note_sessions(const mysql::WaitingWriters& writers) {
  if (std::exchange(sessions_, writers.sessions) != writers.sessions) {
    sessions_changed_at_ = Clock::now();
  }
  if (writers.lock != lock_) {
    holders_ = {};
  }
  lock_ = writers.lock.value_or(lock_);
}

void ClientAccess::note_failed_login(const Error& error) {
  constexpr unsigned too_many_connections = 1040;
  note(error.number == too_many_connections ? Admission::full : Admission::open);
}

void ClientAccess::note(Admission admission) {
  admission_read_at_ = Clock::now();
  if (std::exchange(admission_, admission) != admission) {
    admission_since_ = admission_read_at_;
  }
}

boost::asio::awaitable<void> ClientAccess::read_admission(mysql::ServerControl& control, Clock::duration interval) {
  const bool is_idle =
      admission_ == Admission::open && std::max(committed_at_, sessions_changed_at_) < admission_read_at_;
  if (Clock::now() < admission_read_at_ + (is_idle ? 12 : 1) * interval) {
    co_return;
  }
  const auto deadline = Clock::now() + 2s;
  const auto question = mysql::no_free_connection_statement().text;
  const auto full = co_await control.select(question, question, deadline);
  auto admission = full && !full->empty() ? Admission::full : Admission::open;
  if (!control.version().is_mariadb()) {
    const auto offline = co_await control.read_variable("offline_mode", deadline);
    admission = offline && (*offline == "1" || *offline == "ON") ? Admission::offline : admission;
  }
  note(admission);
}

boost::asio::awaitable<void> ClientAccess::read_lock_holders(mysql::ServerControl& control) {
  if (Clock::now() >= next_holders_) {
    const auto deadline = Clock::now() + 2s;
    holders_ = co_await mysql::read_lock_holders(control, lock_, deadline);
    next_holders_ = Clock::now() + 5s;
  }
}

ReadinessPoint ClientAccess::lock_point(const InstanceKey& master) const {
  using Lock = mysql::WaitingWriters::Lock;
  const auto holders = holders_.sessions.empty() ? ""
                       : holders_.are_certain    ? "; the lock is held by " + join(holders_.sessions, " and ")
                                                 : "; the lock may be held by " + join(holders_.sessions, " or ");
  if (lock_ == Lock::global) {
    return {ReadinessPoint::Severity::weakens, ReadinessPoint::Kind::locked, master,
            "a global read lock blocks its writes",
            "end the backup, or KILL the session that ran FLUSH TABLES WITH READ LOCK" + holders};
  }
  return {
      ReadinessPoint::Severity::weakens, ReadinessPoint::Kind::lock_wait, master,
      format("its writers wait for a {} lock, and nothing commits{}", lock_ == Lock::row ? "row" : "table or metadata",
             holders),
      format("end the transaction that holds the lock, or KILL its session{}",
             lock_ == Lock::row ? "" : "; if a DDL statement waits ahead of the writers, you can cancel that instead")};
}

std::optional<ReadinessPoint> ClientAccess::admission_point(const InstanceKey& master) const {
  using enum ReadinessPoint::Kind;
  if (admission_ == Admission::open || admission_read_at_ == admission_since_) {
    return std::nullopt;
  }
  if (admission_ == Admission::offline) {
    return ReadinessPoint{ReadinessPoint::Severity::weakens, connections_refused, master,
                          "its master is in offline mode", "SET GLOBAL offline_mode = OFF"};
  }
  const bool commits = Clock::now() < committed_at_ + 10s;
  return ReadinessPoint{
      ReadinessPoint::Severity::weakens, commits ? connection_limit : connections_refused, master,
      commits ? "it has too many connections, and admits no new client" : "its master has too many connections",
      "end idle sessions, or raise max_connections"};
}

}  // namespace topology::supervisor
