// Reads many nodes of ZooKeeper at once.
#pragma once

#include <cstdint>
#include <map>
#include <memory>
#include <mutex>
#include <optional>
#include <string>
#include <vector>

#include "zookeeper/session.hpp"

namespace kvstore::zookeeper {

struct Node {
  std::optional<std::string> value{};  // null: only a folder
  std::int64_t written = 0;            // the transaction that wrote the value last (mzxid)
  std::int64_t children_changed = 0;   // the last one that made or removed a child (pzxid)
  std::int32_t version = 0;            // number of writes since it was made
  std::int32_t children = 0;
  bool is_readable = true;  // otherwise its ACL hides all of the above
  friend bool operator==(const Node&, const Node&) = default;
};
using Nodes = std::map<std::string, Node>;  // by path, those that exist

// From what the C client gives a completion.
[[nodiscard]] Node node_of(const char* value, int size, const Stat& stat);
[[nodiscard]] std::string child_path(const std::string& parent, const char* name);

enum class Depth { nodes, trees };

// One reading: all requests are sent without waiting for each other, those of a tree as its children become known.
class Reading : public std::enable_shared_from_this<Reading> {
 public:
  [[nodiscard]] static std::shared_ptr<Reading> start(std::shared_ptr<Session> session,
                                                      const std::vector<std::string>& paths, Depth depth);
  [[nodiscard]] bool is_done() const;
  // Once it is done: ZOK, or the first error.
  [[nodiscard]] int error() const { return error_; }
  [[nodiscard]] Nodes take_nodes() { return std::move(nodes_); }

 private:
  struct Request;
  Reading(std::shared_ptr<Session> session, Depth depth) : session_(std::move(session)), depth_(depth) {}
  void read(const std::string& path);
  void read_children(const std::string& path);
  template <class Submit>
  void submit(const std::string& path, Submit submit);
  void finish(int error);
  static void on_data(int error, const char* value, int size, const Stat* stat, const void* request);
  static void on_children(int error, const String_vector* names, const void* request);

  const std::shared_ptr<Session> session_;
  const Depth depth_;
  mutable std::mutex mutex_;
  std::size_t pending_ = 1;  // requests, and start() itself
  int error_ = ZOK;
  Nodes nodes_;
};

}  // namespace kvstore::zookeeper
