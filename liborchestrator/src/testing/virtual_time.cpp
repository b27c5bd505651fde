// Asio sleeps in epoll_wait() until a timer descriptor fires (boost/asio/detail/impl/epoll_reactor.ipp). Here the
// descriptor is fired when the virtual time has come.
#include "virtual_time.hpp"

#include <arpa/inet.h>
#include <sys/epoll.h>
#include <sys/timerfd.h>

#include <cerrno>

#include "shared/offloaded_calls.hpp"
#include "world/text.hpp"

// NOLINTBEGIN(bugprone-reserved-identifier, readability-identifier-naming): the linker gives these names
extern "C" {
int __real_connect(int socket, const sockaddr* address, socklen_t size);
int __real_epoll_wait(int poll, epoll_event* events, int capacity, int timeout_ms);
int __real_timerfd_settime(int timer, int flags, const itimerspec* value, itimerspec* old);
std::chrono::nanoseconds::rep __real__ZNSt6chrono3_V212steady_clock3nowEv();
std::chrono::nanoseconds::rep __real__ZNSt6chrono3_V212system_clock3nowEv();
}

namespace orchestrator::simulation {
namespace {

thread_local VirtualTime* attached_time = nullptr;
thread_local bool is_frozen = false;

}  // namespace

void VirtualTime::attach() {
  attached_time = this;
  ClientHost::current = &host_;
}

void VirtualTime::freeze() {
  steady_origin = std::chrono::steady_clock::now() - (has_begun ? host_.world.now : Time());
  if (!std::exchange(has_begun, true)) {
    host_.world.options.start = std::chrono::ceil<std::chrono::seconds>(std::chrono::system_clock::now());
  }
  wakes_at_ = host_.world.now;  // so that the loop sets its timer again
  is_frozen = true;
}

VirtualTime* VirtualTime::of_this_thread() {
  return is_frozen ? attached_time : nullptr;
}

// Each reading takes a nanosecond, so that two events never have the same time.
std::chrono::nanoseconds VirtualTime::elapsed() {
  return host_.world.now + ++readings_;
}

void VirtualTime::set_timer(int descriptor, std::chrono::nanoseconds delay) {
  timer_ = descriptor;
  wakes_at_ = host_.world.now + std::chrono::ceil<Time>(delay);
}

std::future<void> VirtualTime::advance(Time time, std::function<void()> task) {
  const std::scoped_lock lock(mutex_);
  return advances_.emplace_back(time, std::move(task)).done.get_future();
}

bool VirtualTime::serve_advances() {
  const std::scoped_lock lock(mutex_);
  for (; !advances_.empty(); advances_.pop_front()) {
    auto& first = advances_.front();
    try {
      if (const auto task = std::exchange(first.task, nullptr)) {
        first.end = host_.world.now + first.time;
        task();
      }
      if (host_.world.now < first.end) return true;
      first.done.set_value();
    } catch (...) {
      first.done.set_exception(std::current_exception());
    }
  }
  return false;
}

bool VirtualTime::take_step() {
  auto& world = host_.world;
  if (orchestrator::offloaded_calls > 0) return false;
  if (wakes_at_ <= world.now) {
    wakes_at_ = Time::max();
    const itimerspec at_once{.it_interval = {}, .it_value = {.tv_sec = 0, .tv_nsec = 1}};
    return __real_timerfd_settime(timer_, TFD_TIMER_ABSTIME, &at_once, nullptr) != 0;
  }
  if (!serve_advances() && waiting_calls == 0) return false;
  const auto next_step = (world.now / World::step + 1) * World::step;
  world.now = std::min(wakes_at_, next_step);
  if (world.now == next_step) {
    try {
      on_step();
    } catch (...) {
      const std::scoped_lock lock(mutex_);
      if (!advances_.empty())
        advances_.front().task = [error = std::current_exception()] { std::rethrow_exception(error); };
    }
    world.advance();
    host_.notice_lost_links();
  }
  return true;
}

}  // namespace orchestrator::simulation

namespace simulation = orchestrator::simulation;
using simulation::VirtualTime;

// A time point is returned like its count of nanoseconds.
extern "C" std::chrono::nanoseconds::rep __wrap__ZNSt6chrono3_V212steady_clock3nowEv() {
  auto* const time = VirtualTime::of_this_thread();
  return time == nullptr ? __real__ZNSt6chrono3_V212steady_clock3nowEv()
                         : (time->steady_origin.time_since_epoch() + time->elapsed()).count();
}

extern "C" std::chrono::nanoseconds::rep __wrap__ZNSt6chrono3_V212system_clock3nowEv() {
  auto* const time = simulation::attached_time;  // a restarted node must not read an earlier time than it has stored
  return time == nullptr || !time->has_begun
             ? __real__ZNSt6chrono3_V212system_clock3nowEv()
             : (time->host().world.options.start.time_since_epoch() + time->elapsed()).count();
}

// Asio uses an absolute time only to fire at once.
extern "C" int __wrap_timerfd_settime(int timer, int flags, const itimerspec* value, itimerspec* old) {
  if (auto* const time = simulation::attached_time) {
    const auto delay = std::chrono::seconds(value->it_value.tv_sec) + std::chrono::nanoseconds(value->it_value.tv_nsec);
    time->set_timer(timer, flags == TFD_TIMER_ABSTIME ? delay.zero() : delay);
  }
  const itimerspec never{};
  return __real_timerfd_settime(timer, flags, simulation::is_frozen ? &never : value, old);
}

// After a step it returns without an event, so that the loop runs what the step has posted.
extern "C" int __wrap_epoll_wait(int poll, epoll_event* events, int capacity, int timeout_ms) {
  auto* const time = VirtualTime::of_this_thread();
  if (time == nullptr || timeout_ms == 0) return __real_epoll_wait(poll, events, capacity, timeout_ms);
  const int ready = __real_epoll_wait(poll, events, capacity, 0);
  return ready != 0 || time->take_step() ? ready : __real_epoll_wait(poll, events, capacity, timeout_ms);
}

// The detector's bare sockets only ask whether a port is closed. No packet leaves the node's thread.
extern "C" int __wrap_connect(int socket, const sockaddr* address, socklen_t size) {
  const auto* const time = VirtualTime::of_this_thread();
  if (time == nullptr || address->sa_family != AF_INET) return __real_connect(socket, address, size);
  const auto& [world, host, links] = time->host();
  const simulation::Host server = (ntohl(reinterpret_cast<const sockaddr_in*>(address)->sin_addr.s_addr) & 255U) - 1;
  const bool is_closed = server < world.servers.size() && world.contact(host, server) == simulation::Contact::refused;
  errno = is_closed ? ECONNREFUSED : ETIMEDOUT;
  return -1;
}
// NOLINTEND(bugprone-reserved-identifier, readability-identifier-naming)
