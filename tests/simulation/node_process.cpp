// Replaces the functions of the C library through which time, chance and the network reach the product.
#include "node_process.hpp"

#include <arpa/inet.h>
#include <sys/epoll.h>
#include <sys/syscall.h>
#include <sys/timerfd.h>
#include <unistd.h>

#include <boost/asio/co_spawn.hpp>
#include <boost/asio/post.hpp>
#include <cstdio>
#include <random>
#include <utility>

#include "world/text.hpp"

namespace orchestrator::simulation {
namespace {

World* virtual_world = nullptr;
NodeProcess* running_process = nullptr;
std::mt19937 virtual_entropy;

}  // namespace

void enter_virtual_system(World& world, std::uint32_t seed) {
  virtual_world = &world;
  virtual_entropy.seed(seed);
}

void NodeProcess::run() {
  current = running_process = this;
  wakes_at_ = Time::max();
  context.restart();
  context.run();
}

void NodeProcess::suspend(Time until) {
  wakes_at_ = until;
  context.stop();
}

void NodeProcess::post(std::function<void()> work) {
  boost::asio::post(context, std::move(work));
  wakes_at_ = world.now;
}

void NodeProcess::spawn(boost::asio::awaitable<void> task) {
  boost::asio::co_spawn(context, std::move(task), [](const std::exception_ptr& error) {
    if (error) std::rethrow_exception(error);
  });
  wakes_at_ = world.now;
}

void NodeProcess::wake_for_lost_links() {
  if (notice_lost_links()) wakes_at_ = world.now;
}

}  // namespace orchestrator::simulation

namespace simulation = orchestrator::simulation;

// Each reading takes a nanosecond, so that two events never have the same time.
extern "C" int clock_gettime(clockid_t clock, timespec* time) noexcept {
  using namespace std::chrono;
  if (simulation::virtual_world == nullptr) return static_cast<int>(syscall(SYS_clock_gettime, clock, time));
  static nanoseconds readings{};
  const auto origin = clock == CLOCK_REALTIME ? simulation::start_of_run.time_since_epoch() : hours(24);
  const auto now = origin + simulation::virtual_world->now + ++readings;
  *time = {now / seconds(1), (now % seconds(1)).count()};
  return 0;
}

// Without a timer descriptor, Asio passes the time until its next timer to epoll_wait.
extern "C" int timerfd_create(clockid_t /*clock*/, int /*flags*/) noexcept {
  errno = ENOSYS;
  return -1;
}

extern "C" int epoll_ctl(int /*poll*/, int /*operation*/, int /*descriptor*/, epoll_event* /*event*/) noexcept {
  return 0;
}

extern "C" int epoll_wait(int /*poll*/, epoll_event* /*events*/, int /*capacity*/, int timeout_ms) {
  auto& process = *simulation::running_process;
  if (timeout_ms > 0) process.suspend(process.world.now + simulation::Time(timeout_ms));
  return 0;
}

// The detector's bare sockets only ask whether a port is closed. No packet is sent.
extern "C" int connect(int /*socket*/, const sockaddr* address, socklen_t /*size*/) {
  using simulation::Contact;
  const auto& process = *simulation::running_process;
  const auto server = simulation::server_at(inet_ntoa(reinterpret_cast<const sockaddr_in*>(address)->sin_addr));
  const auto way = process.world.contact(process.host, server);
  errno = way == Contact::refused ? ECONNREFUSED : way == Contact::silent ? EINPROGRESS : ETIMEDOUT;
  return -1;
}

extern "C" int pthread_create(pthread_t* /*thread*/, const pthread_attr_t* /*attributes*/, void* (* /*start*/)(void*),
                              void* /*argument*/) noexcept {
  std::fputs("a thread was started, which would make the simulation irreproducible\n", stderr);
  std::abort();
}

// libstdc++ would ask the processor.
unsigned std::random_device::_M_getval() {
  return static_cast<unsigned>(simulation::virtual_entropy());
}
