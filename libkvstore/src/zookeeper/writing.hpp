// One transaction under way to ZooKeeper.
#pragma once

#include <memory>
#include <mutex>
#include <vector>

#include "kvstore/zookeeper.hpp"
#include "zookeeper/plan.hpp"
#include "zookeeper/session.hpp"

namespace kvstore::zookeeper {

class Writing {
 public:
  [[nodiscard]] static std::shared_ptr<Writing> start(std::shared_ptr<Session> session, const std::vector<Step>& steps,
                                                      ZooKeeperAccess access);
  [[nodiscard]] bool is_done() const;
  [[nodiscard]] bool was_sent() const { return was_sent_; }
  // Once it is done.
  [[nodiscard]] int error() const { return error_; }
  // The index of the step that has this error; the number of steps if none has.
  [[nodiscard]] std::size_t failed_step() const;

 private:
  Writing(std::shared_ptr<Session> session, std::size_t steps) : session_(std::move(session)), results_(steps) {}
  void finish(int error);
  static void on_end(int error, const void* request);

  const std::shared_ptr<Session> session_;
  std::vector<zoo_op_result_t> results_;  // the client fills them in
  bool was_sent_ = false;
  mutable std::mutex mutex_;
  bool is_done_ = false;
  int error_ = ZOK;
};

}  // namespace kvstore::zookeeper
