// A copy of a tree of ZooKeeper that watches keep up to date.
#pragma once

#include <memory>
#include <mutex>
#include <set>
#include <string>

#include "zookeeper/reading.hpp"
#include "zookeeper/session.hpp"

namespace kvstore::zookeeper {

// Every node has a watch on its data and one on its children, and is read again when one of them fires. A client gets
// a watch's event before any answer that shows the change (ZooKeeper Programmer's Guide, "What ZooKeeper Guarantees
// about Watches"). So whenever no request is outstanding, the copy is the tree as it was at one moment.
//
// It lasts as long as the connection: after an error, start another. Thread-safe; wakes the session's waiting list.
class TreeCache final : public Watcher, public std::enable_shared_from_this<TreeCache> {
 public:
  struct Status {
    int error = ZOK;
    bool is_synchronized = false;          // `nodes` is no older than the last call of synchronize()
    std::shared_ptr<const Nodes> nodes{};  // null until the tree has been read
    Revision revision = Revision::none;    // of `nodes`
  };

  [[nodiscard]] static std::shared_ptr<TreeCache> start(const std::shared_ptr<Session>& session, std::string root);

  // Begins a round trip, by whose end the events of all earlier changes have arrived.
  void synchronize();
  [[nodiscard]] Status status() const;

  void on_change(std::string_view path) override;
  void on_disconnect() override;

 private:
  struct Request;
  TreeCache(std::shared_ptr<Session> session, std::string root)
      : session_(std::move(session)), root_(std::move(root)) {}

  // These three need the mutex held.
  template <class Call, class Completion>
  void send(Call call, const std::string& path, Completion completion);
  void advance();
  void finish(int error);

  static void on_stat(int error, const Stat* stat, const void* request);
  static void on_data(int error, const char* value, int size, const Stat* stat, const void* request);
  static void on_children(int error, const String_vector* names, const void* request);

  const std::shared_ptr<Session> session_;
  const std::string root_;
  mutable std::mutex mutex_;
  Nodes nodes_;
  std::set<std::string> stale_;       // paths that are yet to be asked for
  std::set<std::string> unreadable_;  // these get no watch, so synchronize() asks for them again
  std::size_t outstanding_ = 0;
  bool has_changed_ = false;  // since status_.nodes
  Status status_;
};

}  // namespace kvstore::zookeeper
