// A session with a ZooKeeper ensemble that is replaced when it expires.
#include "zookeeper/session.hpp"

#include <pthread.h>

#include <cerrno>
#include <system_error>
#include <thread>
#include <utility>

namespace kvstore::zookeeper {
namespace {

constexpr std::chrono::seconds retry_interval{1};
constexpr std::chrono::seconds reconnect_timeout{1};

// The client would write to standard error otherwise. What matters comes back as a result.
void ignore_log(const char*) {}

void ignore_result(int, const void*) {}

}  // namespace

std::shared_ptr<Session> Session::open(SessionOptions options) {
  const std::shared_ptr<Session> session(new Session(std::move(options)));
  std::thread([session] { run(session); }).detach();
  return session;
}

void Session::close() {
  const std::scoped_lock lock(mutex_);
  is_closed_ = true;
  changed_.notify_all();
}

// The client's threads are started here and take this one's name over.
void Session::run(const std::shared_ptr<Session>& self) {
  pthread_setname_np(pthread_self(), "zookeeper");
  std::unique_lock lock(self->mutex_);
  while (true) {
    self->wait_until_unusable(lock);
    zhandle_t* const old = std::exchange(self->handle_, nullptr);
    const bool ends = self->is_closed_;
    self->has_expired_ = false;
    self->is_reconnecting_ = false;
    lock.unlock();
    // Calls the completions of all that is under way, which may want the lock.
    if (old != nullptr) zookeeper_close(old);
    if (ends) return;
    for (const auto& watcher : self->watchers()) watcher->on_disconnect();
    zhandle_t* const fresh = self->make_handle();
    const int why = errno;
    lock.lock();
    self->handle_ = fresh;
    if (fresh == nullptr) {
      self->trouble_ = std::generic_category().message(why);
      self->changed_.wait_for(lock, retry_interval, [&] { return self->is_closed_; });
      self->has_expired_ = true;
    }
    self->waiting_.wake_all();
  }
}

// Only a server can tell the client that its session has expired, and one that was restored from a backup hangs up on
// every client that has seen a later transaction (ZooKeeperServer::processConnectRequest). The client would try for
// ever. Nothing here depends on the session, so one that does not get its connection back soon is given up.
void Session::wait_until_unusable(std::unique_lock<std::mutex>& lock) {
  while (!is_closed_ && !has_expired_) {
    if (!is_reconnecting_) {
      changed_.wait(lock);
    } else if (changed_.wait_for(lock, reconnect_timeout) == std::cv_status::timeout && is_reconnecting_) {
      return;
    }
  }
}

zhandle_t* Session::make_handle() {
  const int timeout_ms = static_cast<int>(options_.timeout.count());
  zhandle_t* const handle =
      zookeeper_init2(options_.servers.c_str(), on_event, timeout_ms, nullptr, this, 0, ignore_log);
  if (handle != nullptr && !options_.digest.empty()) {
    // Sent after each connect, before everything else.
    zoo_add_auth(handle, "digest", options_.digest.data(), static_cast<int>(options_.digest.size()), ignore_result,
                 nullptr);
  }
  return handle;
}

// On the client's thread, which ends before the session does.
void Session::on_event(zhandle_t* handle, int type, int state, const char* path, void* session) {
  auto& self = *static_cast<Session*>(session);
  if (type != ZOO_SESSION_EVENT) {
    for (const auto& watcher : self.watchers()) watcher->on_change(path);
    return;
  }
  if (const std::scoped_lock lock(self.mutex_); handle == self.handle_) {
    self.has_expired_ = self.has_expired_ || state == ZOO_EXPIRED_SESSION_STATE || state == ZOO_AUTH_FAILED_STATE;
    self.is_reconnecting_ = state == ZOO_CONNECTING_STATE;
    self.changed_.notify_all();
  }
  if (state != ZOO_CONNECTED_STATE) {
    for (const auto& watcher : self.watchers()) watcher->on_disconnect();
  }
  self.waiting_.wake_all();
}

bool Session::is_connected() const {
  const std::scoped_lock lock(mutex_);
  return handle_ != nullptr && !has_expired_ && zoo_state(handle_) == ZOO_CONNECTED_STATE;
}

boost::asio::awaitable<Result<void>> Session::connected(Deadline deadline) {
  std::function<bool()> is_there = [this] { return is_connected(); };
  if (co_await waiting_.wait_until(std::move(is_there), deadline)) co_return Result<void>();
  const std::scoped_lock lock(mutex_);
  const std::string why = trouble_.empty() || handle_ != nullptr ? "no server of the ensemble answers" : trouble_;
  co_return make_error(Errc::connection_failed, why);
}

int Session::submit(const std::function<int(zhandle_t*)>& request) {
  const std::scoped_lock lock(mutex_);
  return handle_ == nullptr ? static_cast<int>(ZINVALIDSTATE) : request(handle_);
}

void Session::add_watcher(std::weak_ptr<Watcher> watcher) {
  const std::scoped_lock lock(mutex_);
  std::erase_if(watchers_, [](const auto& known) { return known.expired(); });
  watchers_.push_back(std::move(watcher));
}

std::vector<std::shared_ptr<Watcher>> Session::watchers() const {
  std::vector<std::shared_ptr<Watcher>> living;
  const std::scoped_lock lock(mutex_);
  for (const auto& known : watchers_) {
    if (auto watcher = known.lock()) living.push_back(std::move(watcher));
  }
  return living;
}

}  // namespace kvstore::zookeeper
