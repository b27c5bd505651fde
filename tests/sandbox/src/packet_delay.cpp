// Routes packets into a TUN device, and writes them back later. Sources: the kernel's networking/tuntap and
// networking/ip-sysctl pages, and ip-rule(8).
#include "sandbox/packet_delay.hpp"

#include <fcntl.h>
#include <linux/if_tun.h>
#include <net/if.h>
#include <poll.h>
#include <sys/ioctl.h>
#include <unistd.h>

#include <algorithm>
#include <atomic>
#include <cerrno>
#include <deque>
#include <fstream>
#include <random>
#include <sstream>
#include <stdexcept>
#include <string>
#include <system_error>
#include <utility>

#include "sandbox/private_network.hpp"
#include "sandbox/process.hpp"
#include "sandbox/temporary_directory.hpp"

namespace sandbox {
namespace {

constexpr const char* exempt_address = "127.0.0.254";
constexpr std::string_view delay_device = "delay";

std::atomic<bool>& is_delaying() {
  static std::atomic<bool> value = false;
  return value;
}

int open_delay_device() {
  const int device = ::open("/dev/net/tun", O_RDWR | O_CLOEXEC);
  ifreq request{};
  delay_device.copy(request.ifr_name, delay_device.size());
  request.ifr_flags = IFF_TUN | IFF_NO_PI;
  if (device < 0 || ::ioctl(device, TUNSETIFF, &request) != 0) {
    throw std::system_error(errno, std::generic_category(), "packets cannot be delayed: /dev/net/tun");
  }
  return device;
}

void run_ip(const std::string& commands) {
  const TemporaryDirectory directory;
  const auto script = directory.path() / "commands";
  std::ofstream(script) << commands;
  run_program({.command = {"/bin/ip", "-batch", script.string()},
               .log = directory.path() / "log",
               .working_directory = directory.path(),
               .environment = {}},
              std::chrono::seconds(10));
}

// The table of local addresses is consulted first unless its rule is moved. Only packets that are being sent have "iif
// lo", so those that come back from the device are delivered.
void route_through_delay_device(const std::string& only_address) {
  for (const auto& [name, value] : {std::pair{"all/route_localnet", 1}, std::pair{"all/accept_local", 1},
                                    std::pair{"all/rp_filter", 0}, std::pair{"delay/rp_filter", 0}}) {
    std::ofstream(std::string("/proc/sys/net/ipv4/conf/") + name) << value;
  }
  std::ostringstream commands;
  commands << "link set " << delay_device << " mtu 65000 txqueuelen 10000 up\n"
           << "route add 127.0.0.0/8 dev " << delay_device << " src 127.0.0.1 table 9\n"
           << "rule add priority 30 table local\nrule delete priority 0\n";
  for (const auto* end : {"from", "to"}) {
    commands << "rule add priority 10 " << end << ' ' << exempt_address << " table local\n";
    for (int first = 2, bits = 31; first < 128 && only_address.empty(); first *= 2, --bits) {
      commands << "rule add priority 20 iif lo " << end << " 127.0.0." << first << '/' << bits << " table 9\n";
    }
    if (!only_address.empty()) commands << "rule add priority 20 iif lo " << end << ' ' << only_address << " table 9\n";
  }
  run_ip(commands.str());
}

void forward_late(const std::stop_token& stop, int device, std::chrono::nanoseconds one_way, double loss) {
  using Clock = std::chrono::steady_clock;
  constexpr std::chrono::nanoseconds stop_interval = std::chrono::milliseconds(100);
  std::deque<std::pair<Clock::time_point, std::string>> packets;
  std::string buffer(std::size_t{1} << 16U, '\0');
  std::minstd_rand random(std::random_device{}());
  std::bernoulli_distribution is_lost(loss);
  while (!stop.stop_requested()) {
    const auto wait = packets.empty() ? stop_interval : packets.front().first - Clock::now();
    const timespec limit{.tv_sec = 0, .tv_nsec = std::clamp(wait, std::chrono::nanoseconds(0), stop_interval).count()};
    pollfd readable{.fd = device, .events = POLLIN, .revents = 0};
    if (::ppoll(&readable, 1, &limit, nullptr) > 0) {
      if (const auto size = ::read(device, buffer.data(), buffer.size()); size > 0 && !is_lost(random)) {
        packets.emplace_back(Clock::now() + one_way, buffer.substr(0, static_cast<std::size_t>(size)));
      }
    }
    for (; !packets.empty() && packets.front().first <= Clock::now(); packets.pop_front()) {
      const auto& packet = packets.front().second;
      [[maybe_unused]] const auto written = ::write(device, packet.data(), packet.size());  // else TCP sends it again
    }
  }
  ::close(device);
}

}  // namespace

PacketDelay::PacketDelay(std::chrono::milliseconds round_trip, const Options& options) {
  if (const auto reason = enter_private_network(); !reason.empty()) throw std::runtime_error(reason);
  const int device = open_delay_device();
  route_through_delay_device(options.only_address);
  is_delaying() = true;
  thread_ = std::jthread(forward_late, device, std::chrono::nanoseconds(round_trip) / 2, options.loss);
}

void PacketDelay::add_port(std::uint16_t port) {
  const auto rest = " " + std::to_string(port) + " table 9\n";
  run_ip("rule add priority 20 iif lo ipproto tcp sport" + rest + "rule add priority 20 iif lo ipproto tcp dport" +
         rest);
}

const char* PacketDelay::client_address() {
  return is_delaying() ? exempt_address : nullptr;
}

}  // namespace sandbox
