// One transaction under way to ZooKeeper.
#include "zookeeper/writing.hpp"

#include <algorithm>
#include <array>
#include <utility>

namespace kvstore::zookeeper {
namespace {

// The client's lists are not const.
ACL_vector* access_list(ZooKeeperAccess access) {
  static std::array<ACL, 2> owner_writes{ACL{ZOO_PERM_READ, ZOO_ANYONE_ID_UNSAFE}, ACL{ZOO_PERM_ALL, ZOO_AUTH_IDS}};
  static ACL_vector owner_writes_list{static_cast<int>(owner_writes.size()), owner_writes.data()};
  switch (access) {
    case ZooKeeperAccess::open:
      return &ZOO_OPEN_ACL_UNSAFE;
    case ZooKeeperAccess::owner_writes:
      return &owner_writes_list;
    case ZooKeeperAccess::owner_only:
      return &ZOO_CREATOR_ALL_ACL;
  }
  return &ZOO_OPEN_ACL_UNSAFE;
}

// Points into the step, which outlives the submission.
zoo_op_t operation_of(const Step& step, ZooKeeperAccess access) {
  zoo_op_t operation{};
  const char* const path = step.path.c_str();
  const char* const value = step.value ? step.value->data() : nullptr;
  const int size = step.value ? static_cast<int>(step.value->size()) : -1;
  switch (step.kind) {
    case Step::Kind::create:
      zoo_create_op_init(&operation, path, value, size, access_list(access), 0, nullptr, 0);
      break;
    case Step::Kind::set:
      zoo_set_op_init(&operation, path, value, size, step.version, nullptr);
      break;
    case Step::Kind::remove:
      zoo_delete_op_init(&operation, path, step.version);
      break;
    case Step::Kind::check:
      zoo_check_op_init(&operation, path, step.version);
      break;
  }
  return operation;
}

}  // namespace

std::shared_ptr<Writing> Writing::start(std::shared_ptr<Session> session, const std::vector<Step>& steps,
                                        ZooKeeperAccess access) {
  const std::shared_ptr<Writing> writing(new Writing(std::move(session), steps.size()));
  std::vector<zoo_op_t> operations;
  for (const Step& step : steps) operations.push_back(operation_of(step, access));
  auto request = std::make_unique<std::shared_ptr<Writing>>(writing);
  writing->was_sent_ = true;
  const int error = writing->session_->submit([&](zhandle_t* handle) {
    return zoo_amulti(handle, static_cast<int>(operations.size()), operations.data(), writing->results_.data(), on_end,
                      request.get());
  });
  if (error == ZOK) {
    static_cast<void>(request.release());
  } else {
    writing->was_sent_ = false;
    writing->finish(error);
  }
  return writing;
}

bool Writing::is_done() const {
  const std::scoped_lock lock(mutex_);
  return is_done_;
}

std::size_t Writing::failed_step() const {
  return static_cast<std::size_t>(std::ranges::find(results_, error_, &zoo_op_result_t::err) - results_.begin());
}

void Writing::finish(int error) {
  {
    const std::scoped_lock lock(mutex_);
    error_ = error;
    is_done_ = true;
  }
  session_->waiting().wake_all();
}

void Writing::on_end(int error, const void* request) {
  const std::unique_ptr<const std::shared_ptr<Writing>> mine(static_cast<const std::shared_ptr<Writing>*>(request));
  (*mine)->finish(error);
}

}  // namespace kvstore::zookeeper
