// Takes calls from any thread to an event loop that is replaced now and then.
#pragma once

#include <boost/asio/io_context.hpp>
#include <boost/asio/post.hpp>
#include <deque>
#include <functional>
#include <mutex>
#include <utility>

namespace orchestrator {

// Calls run in order. Those that one receiver has not run wait for the next.
template <class Receiver>
class Mailbox {
 public:
  using Call = std::function<void(Receiver&)>;

  // While it exists, the calls run on this context, which must not run afterwards.
  class Attachment {
   public:
    Attachment(Mailbox& mailbox, Receiver& receiver, boost::asio::io_context& context) : mailbox_(mailbox) {
      const std::scoped_lock lock(mailbox.mutex_);
      mailbox.wake_ = [&mailbox, &receiver, &context] {
        boost::asio::post(context, [&mailbox, &receiver] {
          while (const auto call = mailbox.take()) call(receiver);
        });
      };
      mailbox.wake_();
    }
    Attachment(const Attachment&) = delete;
    Attachment& operator=(const Attachment&) = delete;
    ~Attachment() {
      const std::scoped_lock lock(mailbox_.mutex_);
      mailbox_.wake_ = nullptr;
    }

   private:
    Mailbox& mailbox_;
  };

  void post(Call call) {
    const std::scoped_lock lock(mutex_);
    if (is_closed_) return;
    calls_.push_back(std::move(call));
    if (wake_) wake_();
  }

  // Discards the waiting calls and all later ones.
  void close() {
    std::deque<Call> discarded;
    const std::scoped_lock lock(mutex_);
    is_closed_ = true;
    discarded.swap(calls_);
  }

 private:
  Call take() {
    const std::scoped_lock lock(mutex_);
    if (calls_.empty()) return nullptr;
    auto call = std::move(calls_.front());
    calls_.pop_front();
    return call;
  }

  std::mutex mutex_;
  std::deque<Call> calls_;
  std::function<void()> wake_;
  bool is_closed_ = false;
};

}  // namespace orchestrator
