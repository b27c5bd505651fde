// Draws and plays the rounds, and judges what should happen while a fault lasts.
#include "life.hpp"

#include <algorithm>
#include <array>
#include <format>
#include <future>
#include <ranges>
#include <regex>
#include <span>
#include <stdexcept>
#include <utility>

#include "installation.hpp"
#include "remedies.hpp"

namespace deployments {

using namespace std::chrono_literals;

namespace {

// Far above the times of figures.md and the ten seconds of WriteAloneAfterSeconds, for the sake of a busy machine.
constexpr auto failover_limit = 40s;
constexpr auto longest_pause_without_failover = 20s;

std::vector<const Work*> all_work() {
  std::vector<const Work*> all;
  for (const auto* list : {&guide_work(), &sql_work()}) {
    for (const auto& work : *list) all.push_back(&work);
  }
  return all;
}

Fault draw_fault(Random& random, std::span<const std::string_view> targets) {
  const Fault fault{fault_kinds.at(below(random, fault_kinds.size())), targets[below(random, targets.size())]};
  return fault.kind == "full-disk" && fault.target == "client" ? Fault{"kill", "client"} : fault;
}

class Player {
 public:
  Player(Scene& scene, const Round& round) : scene_(scene), deployment_(scene.deployment), round_(round) {}

  // Returns whether the deployment is healthy afterwards.
  bool play() {
    scene_.report.begin_round(round_.to_string());
    was_protected_ = read_status(deployment_.primary()).promises_failover;
    if (round_.timing == Round::Timing::during) {
      // The faults choose their hosts first, because the work draws from the same generator.
      const auto hosts = find_targets();
      const std::chrono::milliseconds delay(below(scene_.random, 800));
      Random own(scene_.random());
      Scene worker{deployment_, scene_.judge, scene_.report, own};
      const auto work = std::async(std::launch::async, [&] { work_under_faults(worker); });
      static_cast<void>(work.wait_for(delay));
      endure(hosts);
    } else {
      if (round_.work != nullptr && !work()) return false;
      endure(find_targets());
    }
    return recover();
  }

 private:
  std::vector<const Host*> find_targets() {
    return round_.faults |
           std::views::transform([this](const Fault& each) { return &find_target(scene_, each.target); }) |
           std::ranges::to<std::vector>();
  }

  // A fault may make the work fail in any way.
  void work_under_faults(Scene& scene) const {
    try {
      round_.work->run(scene);
    } catch (const std::runtime_error& error) {
      say(std::format("the work has failed: {}", error.what()));
    }
  }

  bool work() {
    scene_.has_cause_for_doubt = round_.work->kind == Work::Kind::damaging;
    try {
      round_.work->run(scene_);
    } catch (const Refusal& refusal) {
      scene_.report.add(Finding::useless_advice, refusal.what());
      scene_.has_cause_for_doubt = true;
      return recover();
    }
    scene_.hold(7s);  // for a probe of each server
    if (round_.timing == Round::Timing::after_remedies) return recover();
    scene_.judge.check_tables();
    return true;
  }

  bool recover() {
    const bool is_healthy = follow_status(scene_);
    if (within(0s, [this] { return !deployment_.master().sql("SELECT 1").empty(); })) {
      scene_.judge.check_history();
      scene_.judge.check_tables();
    }
    return is_healthy;
  }

  void endure(const std::vector<const Host*>& hosts) {
    if (hosts.empty()) return;
    std::vector<ActiveFault> active;
    const auto& last = round_.faults.back();
    if (hosts.size() > 1) {
      active.push_back(strike(scene_, round_.faults.front().kind, *hosts.front()));
      scene_.hold(15s);  // status refreshes its prediction every ten seconds
    }
    const auto before = read_status(deployment_.primary());
    static_cast<void>(scene_.judge.take_longest_pause());
    active.push_back(strike(scene_, last.kind, *hosts.back()));
    // A full disk takes time to show, and sessions take time to pile up.
    scene_.hold(last.kind == "full-disk" && last.target == "replica" ? 50s
                : last.kind == "full-disk" ? 12s
                                           : std::chrono::seconds(2 + below(scene_.random, 8)));
    const bool writes = within(last.target == "client" ? 0s : failover_limit, [this] {
      scene_.judge.observe();
      return deployment_.application.pool_writes();
    });
    if (round_.timing != Round::Timing::during) judge_outage(before, writes);
    say("the faults end");
  }

  void judge_outage(const Status& before, bool writes) {
    const auto& [kind, target] = round_.faults.back();
    const bool is_simple = round_.faults.size() == 1 && was_protected_ &&
                           (round_.work == nullptr || round_.work->kind != Work::Kind::damaging);
    const auto pause = std::chrono::floor<std::chrono::seconds>(scene_.judge.take_longest_pause());
    const auto now = [this] { return read_status(deployment_.primary()).summary(); };
    if (target != "master") {
      if (is_simple && target != "client" && pause > longest_pause_without_failover)
        scene_.report.add(Finding::needless_stop, std::format("no client has written for {}: {}", pause, now()));
      return;
    }
    // The client's own fault stops the writes, and failover.md does not promise to replace a master that answers.
    if (writes || round_.faults.front().target == "client" || kind == "full-disk" || kind == "restart" ||
        (before.excepts_lost_host && kind != "kill"))
      return;
    const auto has_every_row = [this](const Database* each) {
      return within(0s, [&] { return scene_.judge.has_acknowledged_rows(*each); });
    };
    if (before.promises_failover) {
      scene_.report.add(Finding::false_claim, "FAILOVER was yes, and no client writes: " + now());
    } else if (is_simple && std::ranges::any_of(deployment_.candidates(), has_every_row)) {
      scene_.report.add(Finding::needless_stop, "a replica has every row, and is not promoted: " + before.summary());
    }
  }

  Scene& scene_;
  Deployment& deployment_;
  const Round& round_;
  bool was_protected_ = false;
};

}  // namespace

std::string Round::to_string() const {
  std::string text(work == nullptr ? "" : work->name);
  for (const auto& fault : faults) {
    if (!text.empty()) text += &fault == &faults.front() ? std::to_underlying(timing) : ',';
    text += std::format("{}:{}", fault.kind, fault.target);
  }
  return text;
}

std::vector<Round> draw_rounds(const Choices& choices, Random& random, std::size_t count) {
  constexpr auto others =
      std::to_array<std::string_view>({"replica", "replica", "replica", "leader", "leader", "client"});
  constexpr auto master = std::to_array<std::string_view>({"master"});
  std::vector<const Work*> deck;
  for (const auto* work : all_work()) deck.insert(deck.end(), work->suits(choices) ? work->weight : 0, work);

  std::vector<Round> rounds(count);
  for (auto& round : rounds) {
    round.work = deck.at(below(random, deck.size()));
    const bool is_command = round.work->kind == Work::Kind::command;
    if (!is_command) std::erase(deck, round.work);
    if (below(random, 2) == 0) round.timing = is_command ? Round::Timing::during : Round::Timing::unattended;
    const auto shape = below(random, 5);
    if (shape < 3) round.faults.push_back(draw_fault(random, others));
    if (shape > 2 || (shape == 2 && round.timing != Round::Timing::during))
      round.faults.push_back(draw_fault(random, master));
  }
  return rounds;
}

Round parse_round(const std::string& text) {
  const auto known = [](const auto& names, const std::string& name) {
    const auto found = std::ranges::find(names, name);
    if (found == names.end()) throw std::invalid_argument("no fault or target is named " + name);
    return *found;
  };
  std::smatch parts;
  if (!std::regex_match(text, parts, std::regex(R"((?:([a-z-]+)([+/~]|$))?(?:([a-z-]+):(\w+)(?:,([a-z-]+):(\w+))?)?)")))
    throw std::invalid_argument(text + " is not a round such as switchover+kill:master");
  Round round;
  if (parts[1].matched) {
    const auto all = all_work();
    const auto work = std::ranges::find(all, parts.str(1), &Work::name);
    if (work == all.end()) throw std::invalid_argument("no work is named " + parts.str(1));
    round.work = *work;
  }
  if (parts[2].length() > 0) round.timing = static_cast<Round::Timing>(parts.str(2).front());
  for (const std::size_t at : {3UZ, 5UZ}) {
    if (parts[at].matched)
      round.faults.push_back({known(fault_kinds, parts.str(at)), known(fault_targets, parts.str(at + 1))});
  }
  return round;
}

void live(Scene& scene, const std::vector<Round>& rounds) {
  try {
    install(scene);
  } catch (const Refusal& refusal) {
    scene.report.add(Finding::useless_advice, refusal.what());
    scene.judge.check_history();
    return;
  }
  // The start is judged like a round in which nothing happens.
  const Round nothing;
  bool is_healthy = Player(scene, nothing).play();
  for (const auto& round : rounds) is_healthy = is_healthy && Player(scene, round).play();
  if (!is_healthy) say("the deployment ends early, because it does not become healthy");
}

}  // namespace deployments
