// Progress: shows the steps of an operation while the client waits for its answer.
#pragma once

#include <future>
#include <string>
#include <thread>

#include "client/request_id.hpp"
#include "client/run.hpp"

namespace orchestrator::client {

// From a second after its construction on, polls running-operations on a thread of its own and passes each new step
// of the operation named tag() to `show`. Failed polls are ignored. The destructor waits for a poll, two seconds at
// most. The options and `show` outlive it.
class Progress {
 public:
  Progress(const Options& options, const Warn& show);
  Progress(const Progress&) = delete;
  Progress& operator=(const Progress&) = delete;
  ~Progress();

  // Needs no percent-encoding.
  [[nodiscard]] const std::string& tag() const noexcept { return tag_; }

 private:
  void poll(const Options& options, const Warn& show) const;

  std::string tag_;
  std::promise<void> finish_;
  std::future<void> finished_ = finish_.get_future();
  std::thread thread_;
};

}  // namespace orchestrator::client
