// Reads the owner's row again and again.
#include "state/mysql/mysql_owner_watch.hpp"

#include <pthread.h>

#include <algorithm>
#include <chrono>
#include <utility>

#include "state/mysql/mysql_schema.hpp"

namespace orchestrator::state {
namespace {

constexpr std::chrono::milliseconds interval{200};
constexpr std::chrono::milliseconds timeout{2000};

}  // namespace

MysqlOwnerWatch::MysqlOwnerWatch(const MysqlOptions& options, std::function<void()> on_free)
    : options_(options), on_free_(std::move(on_free)), silence_(options.lease) {
  options_.connect_timeout = std::min(options_.connect_timeout, timeout);
  options_.statement_timeout = std::min(options_.statement_timeout, timeout);
  static_cast<void>(look());
  thread_ = std::thread([this] { run(); });
  ::pthread_setname_np(thread_.native_handle(), "state-owner");
}

MysqlOwnerWatch::~MysqlOwnerWatch() {
  {
    const std::lock_guard lock(mutex_);
    is_ending_ = true;
  }
  changed_.notify_all();
  thread_.join();
}

MysqlOwnerWatch::Seen MysqlOwnerWatch::seen() const {
  const std::lock_guard lock(mutex_);
  return seen_;
}

void MysqlOwnerWatch::run() {
  for (;;) {
    {
      std::unique_lock lock(mutex_);
      if (changed_.wait_for(lock, interval, [this] { return is_ending_; })) return;
    }
    if (!look()) continue;
    on_free_();
    return;
  }
}

// Whether nobody has it.
bool MysqlOwnerWatch::look() {
  try {
    if (!connection_ || !connection_->is_alive()) {
      connection_ = std::make_unique<MysqlConnection>(options_);
      use_mysql_database(*connection_, options_.database);
    }
    const auto owner = read_owner(*connection_);
    const bool is_free = silence_.is_gone(owner);
    const std::lock_guard lock(mutex_);
    seen_ = {owner.value_or(MysqlOwner()), ""};
    return is_free;
  } catch (const DatabaseFailure& failure) {
    connection_.reset();
    silence_ = OwnerSilence(options_.lease, OwnerSilence::Grace::lease);
    const std::lock_guard lock(mutex_);
    seen_.trouble = failure.error.message();
    return false;
  }
}

}  // namespace orchestrator::state
