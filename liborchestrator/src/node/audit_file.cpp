// The thread that writes audit files, and its queue.
#include "node/audit_file.hpp"

#include <fcntl.h>
#include <pthread.h>
#include <unistd.h>

#include <cerrno>
#include <condition_variable>
#include <deque>
#include <mutex>
#include <system_error>
#include <thread>
#include <utility>

namespace orchestrator {
namespace {

struct Entry {
  std::filesystem::path file;
  std::string line;
};

// 0, or the error number.
int write_all(int descriptor, const std::string& text) {
  for (std::size_t done = 0; done < text.size();) {
    const auto written = ::write(descriptor, text.data() + done, text.size() - done);
    if (written < 0 && errno != EINTR) {
      return errno;
    }
    done += written < 0 ? 0 : static_cast<std::size_t>(written);
  }
  return 0;
}

int append_to(const Entry& entry) {
  constexpr mode_t for_owner_and_group = 0640;
  int descriptor = -1;
  do {
    descriptor = ::open(entry.file.c_str(), O_WRONLY | O_APPEND | O_CREAT | O_CLOEXEC | O_NOCTTY, for_owner_and_group);
  } while (descriptor < 0 && errno == EINTR);
  if (descriptor < 0) {
    return errno;
  }
  const int failed = write_all(descriptor, entry.line);
  const int not_closed = ::close(descriptor) != 0 ? errno : 0;
  return failed != 0 ? failed : not_closed;
}

std::string trouble_of(const Entry& entry, int number) {
  auto line = entry.line;
  while (line.ends_with('\n') || line.ends_with('\t')) {
    line.pop_back();
  }
  return "the audit line cannot be appended to " + entry.file.string() + ": " +
         std::generic_category().message(number) + ": " + line;
}

}  // namespace

// Held by its thread as well, which may outlive the AuditFile.
class AuditFile::Worker : public std::enable_shared_from_this<Worker> {
 public:
  Worker(OnTrouble on_trouble, const AuditFileOptions& options)
      : options_(options), on_trouble_(std::move(on_trouble)) {}

  bool append(Entry entry) {
    {
      const std::lock_guard lock(mutex_);
      if (queue_.size() >= options_.queued_lines) {
        return false;
      }
      queue_.push_back(std::move(entry));
      if (!thread_.joinable()) {
        thread_ = std::thread([self = shared_from_this()] { self->run(); });
        ::pthread_setname_np(thread_.native_handle(), "audit");
      }
    }
    wake_.notify_one();
    return true;
  }

  void finish() {
    std::unique_lock lock(mutex_);
    if (!thread_.joinable()) {
      return;
    }
    stopping_ = true;
    wake_.notify_one();
    if (ended_.wait_for(lock, options_.farewell, [this] { return has_ended_; })) {
      lock.unlock();
      thread_.join();
      return;
    }
    const auto left = queue_.size();
    queue_.erase(queue_.begin() + (queue_.empty() ? 0 : 1), queue_.end());  // the thread has the first in hand
    const auto tell = std::exchange(on_trouble_, [](const std::string&) {});
    lock.unlock();
    thread_.detach();
    tell(std::to_string(left) + " audit lines were not written, because their file blocks");
  }

 private:
  void run() {
    std::unique_lock lock(mutex_);
    for (;;) {
      wake_.wait(lock, [this] { return stopping_ || !queue_.empty(); });
      if (queue_.empty()) {
        break;
      }
      // References into a deque stay valid while others are put behind it.
      const auto& entry = queue_.front();
      lock.unlock();
      const int number = append_to(entry);
      lock.lock();
      if (number != 0) {
        const auto tell = on_trouble_;
        const auto trouble = trouble_of(entry, number);
        lock.unlock();
        tell(trouble);
        lock.lock();
      }
      queue_.pop_front();
    }
    has_ended_ = true;
    ended_.notify_one();
  }

  const AuditFileOptions options_;
  std::mutex mutex_;
  std::condition_variable wake_;
  std::condition_variable ended_;
  OnTrouble on_trouble_;
  std::deque<Entry> queue_;  // the one that is being written is its first
  bool stopping_ = false;
  bool has_ended_ = false;
  std::thread thread_;
};

AuditFile::AuditFile(OnTrouble on_trouble, const AuditFileOptions& options)
    : worker_(std::make_shared<Worker>(std::move(on_trouble), options)) {}

AuditFile::~AuditFile() {
  worker_->finish();
}

bool AuditFile::append(std::filesystem::path file, std::string line) {
  return worker_->append({std::move(file), std::move(line)});
}

}  // namespace orchestrator
