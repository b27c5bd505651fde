// Reads, writes, draws and shrinks schedules.
#include "schedule.hpp"

#include <fmt/format.h>
#include <fmt/ranges.h>

#include <algorithm>
#include <random>

#include "world/text.hpp"

namespace orchestrator::simulation {
namespace {

// One letter for each target: "s" is a server, and "h" a server or a node.
const std::map<std::string_view, std::string_view> verbs{{"kill", "h"},
                                                         {"power", "h"},
                                                         {"freeze", "h"},
                                                         {"shut-down", "s"},
                                                         {"start", "h"},
                                                         {"isolate", "h"},
                                                         {"cut", "hh"},
                                                         {"heal", ""},
                                                         {"blackout", ""},
                                                         {"start-all", ""},
                                                         {"stop-nodes", ""},
                                                         {"start-nodes", ""},
                                                         {"election", ""},
                                                         {"lag", "s"},
                                                         {"slow-store", ""},
                                                         {"slow-publication", ""},
                                                         {"lose-answer", ""},
                                                         {"fail-write", ""},
                                                         {"bypass", "s"},
                                                         {"relax-flush", "s"},
                                                         {"persist-relaxed-flush", "s"},
                                                         {"relax-sync", "s"},
                                                         {"add-account", "s"},
                                                         {"stop-at-error", "s"},
                                                         {"skip-query", "s"},
                                                         {"skip-by-sql", "s"},
                                                         {"filter", "s"},
                                                         {"unfilter", "s"},
                                                         {"reset-logs", "s"},
                                                         {"write-on-replica", "s"},
                                                         {"delete-relay-log", "s"},
                                                         {"stop-applier", "s"},
                                                         {"start-receiver", "s"},
                                                         {"promote", "s"},
                                                         {"allow-writes", "s"},
                                                         {"backup", ""},
                                                         {"restore", ""},
                                                         {"ack-all-recoveries", ""},
                                                         {"switchover", "ss"},
                                                         {"recover", "s"},
                                                         {"force-master-failover", "s"},
                                                         {"set-writeable", "s"},
                                                         {"relocate", "ss"},
                                                         {"stop-replica", "s"},
                                                         {"start-replica", "s"},
                                                         {"restart-replica", "s"},
                                                         {"pause", ""},
                                                         {"resume", ""},
                                                         {"begin-downtime", "s"},
                                                         {"end-downtime", "s"},
                                                         {"drain", "s"},
                                                         {"undrain", "s"},
                                                         {"switch-site", ""},
                                                         {"close-site", ""},
                                                         {"promote-both", ""},
                                                         {"remedies", ""}};

// "X" becomes any server and "R" a replica; "/" begins a further event. Some faults matter only together.
constexpr auto kinds_of_fault =
    std::to_array<std::string_view>({"kill X",
                                     "power X",
                                     "freeze X",
                                     "isolate X",
                                     "kill X & start X",
                                     "kill R / start R",
                                     "shut-down X",
                                     "shut-down X & start X",
                                     "cut M A & cut M B / shut-down M",
                                     "promote R",
                                     "pause / kill M / promote R / resume",
                                     "stop-nodes / promote R / kill X / start-nodes",
                                     "stop-nodes / kill M & start M / allow-writes M / kill M / start-nodes",
                                     "stop-nodes / shut-down X & start X / start-nodes",
                                     "backup / kill X / restore",
                                     "backup / switchover M R / kill X & restore",
                                     "backup / kill M / blackout & restore / start X",
                                     "power X & power L",
                                     "cut M R",
                                     "cut M A & cut M B",
                                     "cut M L",
                                     "cut R L",
                                     "cut M R & cut M N1 & cut M N2 & cut M N3",
                                     "heal",
                                     "election",
                                     "kill L & start L",
                                     "freeze L",
                                     "isolate L",
                                     "election & power X",
                                     "blackout & start-all",
                                     "blackout & start-all & kill X",
                                     "lag R",
                                     "lag A & lag B",
                                     "slow-store",
                                     "slow-publication",
                                     "lose-answer",
                                     "fail-write",
                                     "fail-write & kill M / kill M & kill L",
                                     "cut M A & cut M B / bypass M",
                                     "relax-flush M",
                                     "relax-flush R / kill R & start R",
                                     "relax-sync R / power R & start R",
                                     "relax-sync A & stop-replica B / power A & start A / kill M",
                                     "add-account R",
                                     "add-account A & add-account B / kill M",
                                     "stop-at-error R / skip-query R",
                                     "stop-at-error A / skip-by-sql A / kill M",
                                     "filter R / unfilter R",
                                     "filter A / unfilter A / kill M",
                                     "reset-logs M / start-replica R",
                                     "write-on-replica R",
                                     "write-on-replica A / kill M",
                                     "delete-relay-log R",
                                     "stop-applier R",
                                     "stop-applier R & isolate M / heal",
                                     "switchover M R",
                                     "slow-publication & switchover M R",
                                     "force-master-failover M",
                                     "recover M",
                                     "set-writeable X",
                                     "relocate A B",
                                     "relocate A B / relocate A X",
                                     "stop-replica R / start-replica R",
                                     "restart-replica R",
                                     "pause",
                                     "pause / start-all / resume",
                                     "begin-downtime X",
                                     "begin-downtime R & kill R",
                                     "drain X",
                                     "drain R / kill R & start R / undrain R",
                                     "remedies"});

// What a burst interrupts, and with what.
constexpr auto long_actions = std::to_array<std::string_view>(
    {"switchover M R", "switchover M R", "kill M", "isolate M", "freeze M", "force-master-failover M",
     "kill M & start M", "relocate A B", "relocate A B / relocate A X", "drain X", "cut M A & cut M B",
     "kill R & start R", "restart-replica R"});
constexpr auto interruptions =
    std::to_array<std::string_view>({"kill M", "isolate M", "isolate X", "freeze X", "power X", "kill X & start X",
                                     "cut X L", "cut M R", "election", "freeze L", "heal & start-all", "fail-write"});

std::int64_t number_within(std::string_view text, std::int64_t least, std::int64_t most) {
  const auto number = leading_number(text);
  if (std::to_string(number) != text || number < least || number > most) {
    throw std::invalid_argument(fmt::format("'{}' is not a number from {} to {}", text, least, most));
  }
  return number;
}

Action parse_action(std::string_view text) {
  const auto words = split(text, ' ');
  const auto verb = verbs.find(words.front());
  if (verb == verbs.end()) throw std::invalid_argument(fmt::format("unknown action '{}'", words.front()));
  if (verb->second.size() != words.size() - 1) {
    throw std::invalid_argument(fmt::format("'{}' needs {} targets", text, verb->second.size()));
  }
  for (std::size_t at = 1; at < words.size(); ++at) {
    const auto known =
        split(verb->second[at - 1] == 's' ? "M A B C D 1 2 3 4 5" : "M A B C D 1 2 3 4 5 L N1 N2 N3", ' ');
    if (std::ranges::count(known, words[at]) == 0) {
      throw std::invalid_argument(fmt::format("in '{}', a target is one of {}", text, fmt::join(known, " ")));
    }
  }
  return {std::string(words.front()), {words.begin() + 1, words.end()}};
}

Event parse_event(std::string_view text) {
  if (!has("+#@", text.substr(0, 1)))
    throw std::invalid_argument(fmt::format("'{}' does not begin with +, # or @", text));
  Event event{static_cast<Event::Trigger>(text.front()), number_within(text.substr(1, text.find(' ') - 1), 0, 600'000)};
  for (const auto action : split(after(text, " "), '&')) event.actions.push_back(parse_action(action));
  return event;
}

void parse_option(std::string_view word, Schedule& schedule) {
  const auto value = after(word, "=");
  if (word == "mysql" || word == "mariadb") {
    schedule.world.vendor = word == "mysql" ? Vendor::mysql : Vendor::mariadb;
  } else if (word.starts_with("servers=")) {
    schedule.world.servers = static_cast<std::size_t>(number_within(value, 2, most_servers));
  } else if (word.starts_with("pace=")) {
    schedule.pace = Time(number_within(value, World::step.count(), 1000));
  } else if (word.starts_with("retry=")) {
    schedule.world.connect_retry = std::chrono::seconds(number_within(value, 1, 60));
  } else if (word == "full-names") {
    schedule.world.uses_full_names = true;
  } else if (std::ranges::count(modes, word) > 0) {
    schedule = in_mode(std::move(schedule), word);
  } else if (word == "implied-wait") {
    schedule.world.is_declared = false;
  } else if (word == "waits-for-silent") {
    schedule.world.waits_for_silent_master = true;
  } else if (word == "rewind") {
    schedule.world.rewinds = true;
  } else if (word == "reader") {
    schedule.world.has_reader = true;
  } else if (word == "standby") {
    schedule.world.is_standby = true;
  } else if (word == "sites") {
    schedule.world.has_two_sites = true;
  } else if (word == "role-in-file") {
    schedule.world.has_role_in_option_file = true;
  } else if (word.starts_with("alone=")) {
    schedule.write_alone_after = std::chrono::seconds(number_within(value, 0, 15));
  } else if (word.starts_with("seed=")) {
    schedule.seed = static_cast<std::uint32_t>(number_within(value, 0, UINT32_MAX));
  } else {
    throw std::invalid_argument(
        fmt::format("'{}' is not mysql, mariadb, servers=, pace=, retry=, wait, lose, undeclared, implied-wait, "
                    "waits-for-silent, rewind, reader, "
                    "standby, sites, role-in-file, full-names, alone= or seed=",
                    word));
  }
}

// The standard's distributions differ between libraries.
class Dice {
 public:
  explicit Dice(std::uint32_t seed) : engine_(seed) {}

  std::size_t below(std::size_t limit) { return engine_() % limit; }
  template <class Values>
  auto one_of(const Values& values) {
    return values[below(std::size(values))];
  }

 private:
  std::mt19937 engine_;
};

std::string random_trigger(Dice& dice) {
  const auto kind = dice.below(20);
  if (kind < 4) return fmt::format("#{}", 1 + dice.below(16));
  if (kind < 6) return fmt::format("@{}", 1 + dice.below(10));
  // A long downtime reaches the backoff of the probes.
  return fmt::format(
      "+{}", dice.below(kind == 6 ? 120'000 : dice.one_of(std::array<std::size_t, 4>{300, 1500, 7000, 15'000})));
}

std::string short_trigger(Dice& dice) {
  const auto kind = dice.below(5);
  return kind < 2   ? fmt::format("#{}", 1 + dice.below(16))
         : kind < 4 ? fmt::format("@{}", 1 + dice.below(14))
                    : fmt::format("+{}", dice.below(dice.one_of(std::array<std::size_t, 2>{300, 3000})));
}

void add_events(Schedule& schedule, std::string_view kind, Dice& dice, std::string (*trigger)(Dice&)) {
  const auto servers = std::string_view("MABCD").substr(0, schedule.world.servers);
  std::string text(kind);
  std::ranges::replace(text, 'X', dice.one_of(servers));
  std::ranges::replace(text, 'R', dice.one_of(servers.substr(1)));
  for (const auto actions : split(text, '/'))
    schedule.events.push_back(parse_event(fmt::format("{} {}", trigger(dice), actions)));
}

// Faults are crowded into each change of site. "X" is any server of the two sites.
Schedule with_two_sites(const Schedule& drawn) {
  constexpr auto changes = std::to_array<std::string_view>(
      {"switch-site", "switch-site", "promote-both", "close-site / switch-site & switch-site"});
  constexpr auto faults = std::to_array<std::string_view>(
      {"kill X", "kill X & start X", "power X", "freeze X", "isolate X", "cut X L", "cut 1 X", "election",
       "kill L & start L", "freeze L", "lag X", "slow-store", "lose-answer", "fail-write", "blackout & start-all",
       "heal & start-all", "switch-site"});
  Dice dice(~drawn.seed);
  auto schedule = in_mode(drawn, "wait");
  schedule.events.clear();
  schedule.write_alone_after = {};
  schedule.world.has_two_sites = true;
  schedule.world.has_role_in_option_file = false;
  schedule.world.servers = 4 + dice.below(2);
  for (auto round = 1 + dice.below(3); round > 0; --round) {
    if (dice.below(4) == 0) add_events(schedule, dice.one_of(faults), dice, random_trigger);
    const auto first = schedule.events.size();
    add_events(schedule, dice.one_of(changes), dice, short_trigger);
    schedule.events[first].trigger = Event::Trigger::delay;
    schedule.events[first].amount = static_cast<std::int64_t>(dice.below(12'000));
    for (auto count = dice.below(3); count > 0; --count) add_events(schedule, dice.one_of(faults), dice, short_trigger);
  }
  return schedule;
}

std::vector<Schedule> simpler_schedules(const Schedule& schedule) {
  std::vector<Schedule> simpler;
  const auto remove = [](auto& list, std::size_t at) { list.erase(list.begin() + static_cast<std::ptrdiff_t>(at)); };
  for (auto at = schedule.events.size(); at-- > 0;) remove(simpler.emplace_back(schedule).events, at);
  if (schedule.world.uses_full_names) simpler.emplace_back(schedule).world.uses_full_names = false;
  if (schedule.world.has_role_in_option_file) simpler.emplace_back(schedule).world.has_role_in_option_file = false;
  if (schedule.world.rewinds) simpler.emplace_back(schedule).world.rewinds = false;
  if (schedule.world.has_timeout || !schedule.world.is_declared) simpler.push_back(in_mode(schedule, "wait"));
  if (schedule.write_alone_after.count() > 0) simpler.emplace_back(schedule).write_alone_after = {};
  if (schedule.world.servers > (schedule.world.has_two_sites ? 4 : 3)) --simpler.emplace_back(schedule).world.servers;
  for (std::size_t at = 0; at < schedule.events.size(); ++at) {
    const auto& event = schedule.events[at];
    for (std::size_t action = 0; event.actions.size() > 1 && action < event.actions.size(); ++action) {
      remove(simpler.emplace_back(schedule).events[at].actions, action);
    }
    for (const auto unit : {1'000'000, 1000, 100}) {
      if (event.trigger == Event::Trigger::delay && event.amount % unit != 0) {
        simpler.emplace_back(schedule).events[at].amount -= event.amount % unit;
      }
    }
  }
  return simpler;
}

}  // namespace

Schedule in_mode(Schedule schedule, std::string_view mode) {
  schedule.world.has_timeout = mode != "wait";
  schedule.world.is_declared = mode != "undeclared";
  if (mode != "wait") schedule.write_alone_after = {};
  return schedule;
}

Schedule parse_schedule(std::string_view text) {
  Schedule schedule;
  for (const auto word : split(text.substr(0, text.find(';')), ' ')) parse_option(word, schedule);
  for (const auto event : split(after(text, ";"), ';')) schedule.events.push_back(parse_event(event));
  return schedule;
}

std::string to_string(const Schedule& schedule) {
  const auto& world = schedule.world;
  auto text = fmt::format("{} servers={} pace={} retry={} seed={}", world.vendor == Vendor::mysql ? "mysql" : "mariadb",
                          world.servers, schedule.pace.count(), world.connect_retry.count(), schedule.seed);
  if (world.has_timeout) text += world.is_declared ? " lose" : " undeclared";
  if (!world.has_timeout && !world.is_declared) text += " implied-wait";
  if (world.waits_for_silent_master) text += " waits-for-silent";
  if (world.rewinds) text += " rewind";
  if (world.has_reader) text += " reader";
  if (world.is_standby) text += " standby";
  if (world.has_two_sites) text += " sites";
  if (world.has_role_in_option_file) text += " role-in-file";
  if (world.uses_full_names) text += " full-names";
  if (const auto alone = schedule.write_alone_after.count(); alone > 0) text += fmt::format(" alone={}", alone);
  for (const auto& event : schedule.events) {
    text += fmt::format("; {}{}", static_cast<char>(event.trigger), event.amount);
    for (const auto& action : event.actions) {
      text += (&action == event.actions.data() ? " " : " & ") + action.verb;
      for (const auto& target : action.targets) text += " " + target;
    }
  }
  return text;
}

// Each schedule has only a few kinds of fault, so that they meet each other.
Schedule random_schedule(std::uint32_t seed) {
  Dice dice(seed);
  Schedule schedule{.seed = seed};
  schedule.world.vendor = dice.one_of(std::array{Vendor::mysql, Vendor::mariadb});
  schedule.world.servers = dice.one_of(std::array<std::size_t, 8>{2, 3, 3, 3, 3, 3, 4, 5});
  schedule.world.connect_retry = std::chrono::seconds(dice.one_of(std::array{2, 60}));
  schedule.pace = Time(dice.one_of(std::array{50, 100, 500}));
  std::vector<std::string_view> kinds{"kill M", "start X"};
  for (auto count = 2 + dice.below(4); count > 0; --count) kinds.push_back(dice.one_of(kinds_of_fault));
  for (auto count = 2 + dice.below(6); count > 0; --count)
    add_events(schedule, dice.one_of(kinds), dice, random_trigger);
  schedule.world.has_role_in_option_file = dice.below(5) == 0;
  schedule.write_alone_after = std::chrono::seconds(dice.below(schedule.world.servers == 2 ? 2 : 10) == 0 ? 3 : 0);
  schedule.world.uses_full_names = dice.below(2) == 0;
  schedule = in_mode(std::move(schedule), dice.one_of(modes));
  schedule.world.rewinds = dice.below(3) == 0;
  schedule.world.waits_for_silent_master = dice.below(2) == 0;
  return schedule;
}

Schedule random_burst(std::uint32_t seed) {
  Dice dice(~seed);
  auto schedule = random_schedule(seed);
  schedule.events.clear();
  if (dice.below(2) == 0) add_events(schedule, dice.one_of(kinds_of_fault), dice, short_trigger);
  add_events(schedule, dice.one_of(long_actions), dice, short_trigger);
  schedule.events.front().trigger = Event::Trigger::delay;  // an idle cluster has nothing to count
  for (auto count = 2 + dice.below(3); count > 0; --count) {
    add_events(schedule, dice.below(4) == 0 ? dice.one_of(kinds_of_fault) : dice.one_of(interruptions), dice,
               short_trigger);
  }
  return schedule;
}

Schedule with_feature(Schedule schedule, std::string_view feature) {
  auto& world = schedule.world;
  if (feature == "reader") {
    world.has_reader = world.is_declared = true;
    world.has_timeout = false;
  } else if (feature == "standby") {
    world.is_standby = true;
    world.servers = std::min(world.servers + 1, most_servers);
  } else if (feature == "sites") {
    return with_two_sites(schedule);
  } else if (std::ranges::count(modes, feature) > 0) {
    return in_mode(std::move(schedule), feature);
  } else if (!feature.empty()) {
    throw std::invalid_argument(fmt::format("'{}' is not reader, standby, sites, wait, lose or undeclared", feature));
  }
  return schedule;
}

Schedule shrink(Schedule schedule, const std::function<bool(const Schedule&)>& fails) {
  for (;;) {
    auto simpler = simpler_schedules(schedule);
    const auto found = std::ranges::find_if(simpler, fails);
    if (found == simpler.end()) return schedule;
    schedule = std::move(*found);
  }
}

}  // namespace orchestrator::simulation
