// A copy of a tree of ZooKeeper that watches keep up to date.
#include "zookeeper/tree_cache.hpp"

#include <algorithm>
#include <utility>

namespace kvstore::zookeeper {
namespace {

// A session is served in order, so this is how many reads a write may have to wait for.
constexpr std::size_t max_outstanding = 128;
constexpr int with_watch = 1;

// Each change of a tree is the last one of some node or of its children.
Revision revision_of(const Nodes& nodes) {
  std::int64_t last = 1;
  for (const auto& [path, node] : nodes) last = std::max({last, node.written, node.children_changed});
  return Revision{static_cast<std::uint64_t>(last)};
}

}  // namespace

// What a completion is given; it deletes it.
struct TreeCache::Request {
  std::shared_ptr<TreeCache> cache;
  std::string path;
};

std::shared_ptr<TreeCache> TreeCache::start(const std::shared_ptr<Session>& session, std::string root) {
  const std::shared_ptr<TreeCache> cache(new TreeCache(session, std::move(root)));
  session->add_watcher(cache);
  cache->on_change(cache->root_);
  return cache;
}

void TreeCache::synchronize() {
  const std::scoped_lock lock(mutex_);
  status_.is_synchronized = false;
  stale_.insert(unreadable_.begin(), unreadable_.end());
  send(zoo_aexists, root_, on_stat);
  advance();
}

TreeCache::Status TreeCache::status() const {
  const std::scoped_lock lock(mutex_);
  return status_;
}

void TreeCache::on_change(std::string_view path) {
  if (path != root_ && !path.starts_with(child_path(root_, ""))) return;
  const std::scoped_lock lock(mutex_);
  stale_.emplace(path);
  advance();
}

void TreeCache::on_disconnect() {
  const std::scoped_lock lock(mutex_);
  status_.error = ZCONNECTIONLOSS;
  advance();
}

template <class Call, class Completion>
void TreeCache::send(Call call, const std::string& path, Completion completion) {
  auto request = std::make_unique<Request>(Request{shared_from_this(), path});
  const int error = session_->submit(
      [&](zhandle_t* handle) { return call(handle, path.c_str(), with_watch, completion, request.get()); });
  if (error != ZOK) {
    status_.error = error;
    return;
  }
  static_cast<void>(request.release());
  ++outstanding_;
}

void TreeCache::advance() {
  while (status_.error == ZOK && !stale_.empty() && outstanding_ < max_outstanding) {
    const std::string path = std::move(stale_.extract(stale_.begin()).value());
    // No parent tells when the root is created, and only this request leaves a watch on a node that does not exist.
    if (path == root_) send(zoo_aexists, path, on_stat);
    send(zoo_aget, path, on_data);
    send(zoo_aget_children, path, on_children);
  }
  if (status_.error == ZOK) {
    if (outstanding_ > 0) return;
    status_.is_synchronized = true;
    if (std::exchange(has_changed_, false)) {
      status_.nodes = std::make_shared<const Nodes>(nodes_);
      status_.revision = revision_of(nodes_);
    }
  }
  session_->waiting().wake_all();
}

void TreeCache::finish(int error) {
  if (error != ZOK && error != ZNONODE && error != ZNOAUTH) status_.error = error;
  --outstanding_;
  advance();
}

void TreeCache::on_stat(int error, const Stat*, const void* request) {
  const std::unique_ptr<const Request> mine(static_cast<const Request*>(request));
  const std::scoped_lock lock(mine->cache->mutex_);
  mine->cache->finish(error);
}

void TreeCache::on_data(int error, const char* value, int size, const Stat* stat, const void* request) {
  const std::unique_ptr<const Request> mine(static_cast<const Request*>(request));
  TreeCache& cache = *mine->cache;
  const std::scoped_lock lock(cache.mutex_);
  const bool was_unreadable = cache.unreadable_.erase(mine->path) > 0;
  if (error == ZOK) {
    cache.nodes_.insert_or_assign(mine->path, node_of(value, size, *stat));
  } else if (error == ZNOAUTH) {
    cache.nodes_.insert_or_assign(mine->path, Node{.is_readable = false});
    cache.unreadable_.insert(mine->path);
  } else {
    cache.nodes_.erase(mine->path);
  }
  cache.has_changed_ = cache.has_changed_ || !was_unreadable || error != ZNOAUTH;
  cache.finish(error);
}

// A child that is gone is reported by its own watch.
void TreeCache::on_children(int error, const String_vector* names, const void* request) {
  const std::unique_ptr<const Request> mine(static_cast<const Request*>(request));
  TreeCache& cache = *mine->cache;
  const std::scoped_lock lock(cache.mutex_);
  for (int i = 0; error == ZOK && i < names->count; ++i) {
    std::string child = child_path(mine->path, names->data[i]);
    if (!cache.nodes_.contains(child)) cache.stale_.insert(std::move(child));
  }
  cache.finish(error);
}

}  // namespace kvstore::zookeeper
