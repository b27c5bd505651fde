// Reads many nodes of ZooKeeper at once.
#include "zookeeper/reading.hpp"

#include <utility>

namespace kvstore::zookeeper {

Node node_of(const char* value, int size, const Stat& stat) {
  Node node{
      .written = stat.mzxid, .children_changed = stat.pzxid, .version = stat.version, .children = stat.numChildren};
  if (size >= 0) node.value.emplace(value, static_cast<std::size_t>(size));
  return node;
}

std::string child_path(const std::string& parent, const char* name) {
  return (parent == "/" ? parent : parent + "/") + name;
}

// What a completion is given; it deletes it.
struct Reading::Request {
  std::shared_ptr<Reading> reading;
  std::string path;
};

std::shared_ptr<Reading> Reading::start(std::shared_ptr<Session> session, const std::vector<std::string>& paths,
                                        Depth depth) {
  const std::shared_ptr<Reading> reading(new Reading(std::move(session), depth));
  for (const std::string& path : paths) reading->read(path);
  reading->finish(ZOK);
  return reading;
}

bool Reading::is_done() const {
  const std::scoped_lock lock(mutex_);
  return pending_ == 0;
}

template <class Submit>
void Reading::submit(const std::string& path, Submit submit) {
  {
    const std::scoped_lock lock(mutex_);
    ++pending_;
  }
  auto request = std::make_unique<Request>(Request{shared_from_this(), path});
  const int error = session_->submit([&](zhandle_t* handle) { return submit(handle, request.get()); });
  if (error == ZOK) {
    static_cast<void>(request.release());
  } else {
    finish(error);
  }
}

void Reading::finish(int error) {
  bool is_last = false;
  {
    const std::scoped_lock lock(mutex_);
    // A node that is gone or unreadable is an answer.
    if (error != ZOK && error != ZNONODE && error != ZNOAUTH && error_ == ZOK) error_ = error;
    is_last = --pending_ == 0;
  }
  if (is_last) session_->waiting().wake_all();
}

void Reading::read(const std::string& path) {
  submit(path,
         [&](zhandle_t* handle, Request* request) { return zoo_aget(handle, path.c_str(), 0, on_data, request); });
}

void Reading::read_children(const std::string& path) {
  submit(path, [&](zhandle_t* handle, Request* request) {
    return zoo_aget_children(handle, path.c_str(), 0, on_children, request);
  });
}

void Reading::on_data(int error, const char* value, int size, const Stat* stat, const void* request) {
  const std::unique_ptr<const Request> mine(static_cast<const Request*>(request));
  Reading& reading = *mine->reading;
  if (error == ZOK) {
    Node node = node_of(value, size, *stat);
    if (node.children > 0 && reading.depth_ == Depth::trees) reading.read_children(mine->path);
    const std::scoped_lock lock(reading.mutex_);
    reading.nodes_.insert_or_assign(mine->path, std::move(node));
  } else if (error == ZNOAUTH) {
    const std::scoped_lock lock(reading.mutex_);
    reading.nodes_.insert_or_assign(mine->path, Node{.is_readable = false});
  }
  reading.finish(error);
}

void Reading::on_children(int error, const String_vector* names, const void* request) {
  const std::unique_ptr<const Request> mine(static_cast<const Request*>(request));
  for (int i = 0; error == ZOK && i < names->count; ++i) mine->reading->read(child_path(mine->path, names->data[i]));
  mine->reading->finish(error);
}

}  // namespace kvstore::zookeeper
