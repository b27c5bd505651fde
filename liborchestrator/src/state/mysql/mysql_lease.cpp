// Takes, renews and returns the lease.
#include "state/mysql/mysql_lease.hpp"

#include <fmt/format.h>
#include <pthread.h>

#include <algorithm>
#include <random>
#include <utility>

#include "state/mysql/mysql_schema.hpp"
#include "state/process_mark.hpp"

namespace orchestrator::state {
namespace {

// Between two looks after the owner.
constexpr std::string_view pause = "DO SLEEP(0.1)";
// So often a lease is renewed before it runs out.
constexpr int renewals_in_a_lease = 4;

std::string new_token() {
  std::random_device random;
  return fmt::format("{:08x}{:08x}{:08x}{:08x}", random(), random(), random(), random());
}

DatabaseFailure in_use(const MysqlOptions& options, const std::string& by) {
  return {make_error(Errc::in_use,
                     fmt::format("{}: database {}: {}", options.connect.server.to_string(), options.database, by))};
}

MysqlOptions with_short_timeouts(MysqlOptions options) {
  constexpr std::chrono::milliseconds least{500};
  options.connect_timeout = std::max(least, options.lease * 3 / 4);
  options.statement_timeout = std::max(least, options.lease * 3 / 4);
  return options;
}

}  // namespace

std::unique_ptr<MysqlLease> MysqlLease::take(const MysqlOptions& options, MysqlConnection& connection) {
  MysqlOwner next{.token = new_token(), .node = options.node, .uri = options.uri, .process = options.process};
  if (next.process.empty()) next.process = own_process_mark();
  OwnerSilence silence(options.lease);
  const auto first = read_owner(connection);
  for (auto present = first;; present = read_owner(connection)) {
    if (silence.is_gone(present)) {
      next.term = present ? present->term + 1 : 1;
      const auto since = LeaseStatus::now();
      if (replace_owner(connection, present, next, options.lease)) {
        next.since = read_owner(connection).value_or(next).since;
        return std::unique_ptr<MysqlLease>(new MysqlLease(options, std::move(next), since));
      }
    } else if (!first || !present->is_as(*first)) {
      throw in_use(options, present->description());
    }
    connection.execute(std::string(pause));
  }
}

MysqlLease::MysqlLease(const MysqlOptions& options, MysqlOwner owner, LeaseStatus::Time since)
    : options_(with_short_timeouts(options)), status_(*options.lease_status), owner_(std::move(owner)) {
  status_.begin(owner_.term, owner_.token, since + options_.lease);
  thread_ = std::thread([this] { run(); });
  ::pthread_setname_np(thread_.native_handle(), "state-lease");
}

MysqlLease::~MysqlLease() {
  {
    const std::lock_guard lock(mutex_);
    is_ending_ = true;
  }
  changed_.notify_all();
  thread_.join();
  if (status_.holds()) release();
}

// Without success it runs out by itself.
void MysqlLease::release() {
  bool is_released = false;
  // The connection may have been lost since the last renewal, which shows only now.
  for (int attempt = 0; attempt < 2 && !is_released; ++attempt) {
    try {
      connect();
      is_released = !connection_->query("START TRANSACTION; " + release_text(owner_) + "COMMIT").failure;
    } catch (const DatabaseFailure&) {
      connection_.reset();
    }
  }
}

std::string MysqlLease::begin_text() {
  begun_ = LeaseStatus::now();
  const std::lock_guard lock(mutex_);
  ++owner_.renewals;
  return "START TRANSACTION; " + renewal_text(owner_, options_.lease);
}

void MysqlLease::committed() {
  renewed_ = begun_;
  status_.extend(begun_ + options_.lease);
}

void MysqlLease::refused(unsigned number) {
  if (number == duplicate_key) status_.lose();
}

void MysqlLease::run() {
  // With TLS and a busy machine a connection may take longer than there is between two renewals.
  try {
    connect();
  } catch (const DatabaseFailure&) {
    connection_.reset();
  }
  std::unique_lock lock(mutex_);
  while (!changed_.wait_for(lock, options_.lease / renewals_in_a_lease, [this] { return is_ending_; })) {
    lock.unlock();
    renew();
    lock.lock();
  }
}

void MysqlLease::connect() {
  if (connection_ && connection_->is_alive()) return;
  connection_ = std::make_unique<MysqlConnection>(options_);
  use_mysql_database(*connection_, options_.database);
  connection_->execute("SET SESSION innodb_lock_wait_timeout = 1");
}

void MysqlLease::renew() {
  const auto now = LeaseStatus::now();
  // A transaction has done it.
  if (now - renewed_.load() < options_.lease / renewals_in_a_lease) return;
  try {
    connect();
    std::string text;
    {
      const std::lock_guard lock(mutex_);
      ++owner_.renewals;
      text = "START TRANSACTION; " + renewal_text(owner_, options_.lease) + "COMMIT";
    }
    const auto done = connection_->query(std::move(text));
    if (!done.failure) {
      status_.extend(now + options_.lease);
      return;
    }
    refused(done.failure->number);
    static_cast<void>(connection_->query("ROLLBACK"));
  } catch (const DatabaseFailure&) {
    connection_.reset();
  }
  status_.tell();
}

}  // namespace orchestrator::state
