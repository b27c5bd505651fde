// A cluster and the faults that happen to it, as one line of text.
#pragma once

#include "world/world.hpp"

namespace orchestrator::simulation {

struct Action {
  std::string verb;
  std::vector<std::string> targets{};
};

struct Event {
  enum class Trigger : char { delay = '+', statement = '#', store_write = '@' };

  Trigger trigger = Trigger::delay;
  std::int64_t amount = 0;  // milliseconds or a count, from the event before
  std::vector<Action> actions{};
};

// "mysql servers=3 pace=100 retry=60 seed=1; +500 kill A; #3 election & power M"; see docs/develop/simulator.md.
struct Schedule {
  WorldOptions world{};
  Time pace{100};  // between the rows of a client
  std::uint32_t seed = 1;
  std::chrono::seconds write_alone_after{0};
  std::vector<Event> events{};
};

// The protocol is the same in all of them. Under "lose" and "undeclared", semi-sync has a timeout.
inline constexpr std::array<std::string_view, 3> modes{"wait", "lose", "undeclared"};
[[nodiscard]] Schedule in_mode(Schedule schedule, std::string_view mode);

// Throws std::invalid_argument with the part that is wrong.
[[nodiscard]] Schedule parse_schedule(std::string_view text);
[[nodiscard]] std::string to_string(const Schedule& schedule);

// The same seed gives the same schedule on every machine.
[[nodiscard]] Schedule random_schedule(std::uint32_t seed);
// The same cluster, with two to four faults in the course of one operation or recovery.
[[nodiscard]] Schedule random_burst(std::uint32_t seed);

// Adds a "reader", makes the cluster a "standby" of one more server, or sets one of the modes; "" changes nothing.
[[nodiscard]] Schedule with_feature(Schedule schedule, std::string_view feature);

// Removes events, actions and servers, and rounds delays, for as long as the result still fails.
[[nodiscard]] Schedule shrink(Schedule schedule, const std::function<bool(const Schedule&)>& fails);

}  // namespace orchestrator::simulation
