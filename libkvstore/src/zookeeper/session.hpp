// A session with a ZooKeeper ensemble that is replaced when it expires.
#pragma once

#include <zookeeper/zookeeper.h>

#include <boost/asio/awaitable.hpp>
#include <chrono>
#include <condition_variable>
#include <functional>
#include <memory>
#include <mutex>
#include <string>
#include <string_view>
#include <vector>

#include "kvstore/kv_store.hpp"
#include "waiting_list.hpp"

namespace kvstore::zookeeper {

struct SessionOptions {
  std::string servers;  // as the C client wants them
  std::string digest;   // "user:password"; empty: no authentication
  std::chrono::milliseconds timeout;
};

// Called on a thread of the session, in order with the completions. May submit requests.
class Watcher {
 public:
  virtual ~Watcher() = default;
  // A watch on this node has fired, whoever set it.
  virtual void on_change(std::string_view path) = 0;
  // Watches can no longer be relied on.
  virtual void on_disconnect() = 0;
};

// Opening and closing block in the C client (it looks names up and joins its threads), so they happen on a thread of
// the session's own. Everything else only queues a request. Thread-safe.
class Session : public std::enable_shared_from_this<Session> {
 public:
  // Begins to connect.
  [[nodiscard]] static std::shared_ptr<Session> open(SessionOptions options);
  // Does not wait for the end.
  void close();

  // Waits for a connection. Errors: connection_failed.
  [[nodiscard]] boost::asio::awaitable<Result<void>> connected(Deadline deadline);

  // Calls request(handle), which must not block, and returns what it returns; ZINVALIDSTATE when there is no session.
  // Its completion is called on the client's own thread, whatever happens.
  int submit(const std::function<int(zhandle_t*)>& request);

  void add_watcher(std::weak_ptr<Watcher> watcher);

  // Woken when a connection comes or goes; also by those who complete a request.
  [[nodiscard]] const WaitingList& waiting() const { return waiting_; }

 private:
  explicit Session(SessionOptions options) : options_(std::move(options)) {}
  static void run(const std::shared_ptr<Session>& self);
  static void on_event(zhandle_t* handle, int type, int state, const char* path, void* session);
  [[nodiscard]] zhandle_t* make_handle();
  [[nodiscard]] bool is_connected() const;
  void wait_until_unusable(std::unique_lock<std::mutex>& lock);
  [[nodiscard]] std::vector<std::shared_ptr<Watcher>> watchers() const;

  const SessionOptions options_;
  const WaitingList waiting_;
  mutable std::mutex mutex_;
  std::condition_variable changed_;
  zhandle_t* handle_ = nullptr;
  bool has_expired_ = true;  // or was never there
  bool is_closed_ = false;
  bool is_reconnecting_ = false;
  std::vector<std::weak_ptr<Watcher>> watchers_;
  std::string trouble_;  // why there is no handle
};

}  // namespace kvstore::zookeeper
