// Causes the faults, judges the cluster while they remain, heals it, and crashes its master once more.
#include "run.hpp"

#include <fmt/format.h>
#include <sys/resource.h>
#include <sys/wait.h>
#include <unistd.h>

#include <cstdio>
#include <system_error>

#include "faults.hpp"
#include "world/text.hpp"

namespace simulation {

using namespace std::chrono_literals;

namespace {

std::string with_short_names(std::string text) {
  for (Host host = 0; host < most_servers; ++host) {
    for (const auto& name : {key_of(host).to_string(), uuid_of(host)}) {
      for (auto at = text.find(name); at != std::string::npos; at = text.find(name, at))
        text.replace(at, name.size(), name_of(host));
    }
  }
  return text;
}

class Run {
 public:
  Run(const Schedule& schedule, World& world, Timeline timeline)
      : schedule_(schedule),
        timeline_(timeline),
        world_(world),
        group_(world, schedule.write_alone_after,
               {[this](Host node, const std::string& text) { trace(name_of(node), text); },
                std::bind_front(&Run::stored, this)}),
        judge_(group_, std::bind_front(&Run::report, this)),
        faults_(group_, judge_, [this](const std::string& text) { trace("FAULT", text); }) {
    world.events.on_commit = std::bind_front(&Run::committed, this);
    world.events.on_writable = std::bind_front(&Judge::made_writable, &judge_);
    world.events.on_change = std::bind_front(&Run::changed, this);
  }

  // One line for each finding, and the hash in the last.
  std::string play() {
    try {
      cause_faults();
      check_availability();
      check_healing();
      judge_.check_certificates();
    } catch (const NotSimulated& error) {
      report("not-simulated", error.what());
    } catch (const std::exception& error) {
      report("crash", error.what());
    }
    std::string text;
    for (const auto& [name, details] : findings_) text += fmt::format("{} {}\n", name, details);
    return text + fmt::format("hash {:016x}\n", hash_);
  }

 private:
  void trace(const std::string& who, const std::string& text) {
    hash_ = hash_ * 31 + std::hash<std::string>()(who + text) + static_cast<std::size_t>(world_.now.count());
    if (timeline_ == Timeline::printed) {
      fmt::print("{:4}.{:03} {:6} {}\n", world_.now / 1s, (world_.now % 1s).count(), who, with_short_names(text));
    }
  }

  void report(const std::string& name, const std::string& details) {
    if (!findings_.contains(name)) trace("JUDGE", name + ": " + (findings_[name] = with_short_names(details)));
  }

  void committed(Host server, const Transaction& transaction, const std::vector<Host>& replicas) {
    if (std::exchange(last_committer_, server) != server ||
        !judge_.has_committed_since(world_.now - schedule_.pace - 1s)) {
      trace("client", "commits on " + name_of(server));
    }
    judge_.committed(server, transaction, replicas);
  }

  void changed(const Session& session, const std::string& statement) {
    trace(name_of(session.server) + ">",
          statement + (session.error == 0 ? "" : fmt::format(": error {}", session.error)));
    judge_.note_statement(session, statement);
    judge_.note_ackers();
    if (session.client >= first_node) count(Event::Trigger::statement);
  }

  void stored(const std::vector<topology::supervisor::Command>& commands) {
    if (const auto record = judge_.stored(commands); !record.empty()) trace("store", record);
    count(Event::Trigger::store_write);
  }

  void count(Event::Trigger trigger) {
    if (awaited_ != nullptr && awaited_->trigger == trigger && ++count_ >= awaited_->amount) fire();
  }

  void fire() {
    for (const auto& action : std::exchange(awaited_, nullptr)->actions) faults_.cause(action);
  }

  // Each server has a client that writes whenever it can.
  void advance() {
    const auto next_step = (world_.now / World::step + 1) * World::step;
    world_.now = std::min(group_.run(), next_step);
    if (world_.now != next_step) return;
    faults_.advance();
    if (world_.now % schedule_.pace < World::step) {
      for (Host server = 0; server < world_.servers.size(); ++server) world_.write(server);
    }
    world_.advance();
    group_.advance();
    judge_.advance();
  }

  void advance_by(Time time) {
    for (const auto end = world_.now + time; world_.now < end && !judge_.has_lost_commits();) advance();
  }

  // Whether the condition comes to hold for so long. After a loss nothing more is demanded.
  bool settles(const std::function<bool()>& condition, Time duration, Time limit) {
    const auto end = world_.now + limit;
    for (auto since = world_.now; world_.now - since < duration && !judge_.has_lost_commits();) {
      advance_by(500ms);
      since = condition() ? since : world_.now;
      if (since >= end) return false;
    }
    return true;
  }

  // An event whose count is not reached happens after five seconds.
  void cause_faults() {
    advance_by(4s);
    for (const auto& event : schedule_.events) {
      awaited_ = &event;
      count_ = 0;
      const auto end = world_.now + (event.trigger == Event::Trigger::delay ? Time(event.amount) : 5s);
      while (awaited_ != nullptr && world_.now < end && !judge_.has_lost_commits()) advance();
      if (judge_.has_lost_commits()) return;
      if (awaited_ != nullptr) fire();
    }
  }

  bool commits_within(Time limit) {
    return settles([this] { return judge_.has_committed_since(world_.now - schedule_.pace - 100ms); }, 4s, limit);
  }

  // A hold may delay anything, so the time counts from its end.
  void check_availability() {
    if (commits_within(30s)) return;
    if (judge_.has_holds()) {
      faults_.end_holds();
      if (commits_within(30s)) return;
    }
    const auto reason = judge_.why_waiting();
    reason.empty() ? report("needless-wait", "nothing has committed for 30 s")
                   : trace("judge", "the wait is justified: " + reason);
  }

  // What an operator has broken may need the commands that status names.
  void check_healing() {
    if (judge_.has_lost_commits()) return;
    faults_.heal();
    for (int round = 0; round < 3 && judge_.has_holds(); ++round) {
      advance_by(8s);  // the servers return first
      faults_.end_holds();
      advance_by(2s);
    }
    const auto is_whole = [this] { return judge_.defect().empty(); };
    for (int round = 1; !settles(is_whole, 6s, 30s); ++round) {
      if (world_.servers[judge_.writer()].has_crashed_unflushed) {
        if (round > 1) return report("exception:unflushed-master", "no replica can replace it");
        faults_.cause({"force-master-failover", {"M"}});
      }
      if (round == 4) return report("not-healed", judge_.defect());
      faults_.end_holds();
      if (faults_.has_operator_acted()) faults_.cause({"remedies"});
    }
    if (judge_.has_lost_commits() || judge_.possible_replicas().empty()) return;
    if (judge_.is_held(judge_.writer())) {  // by a drain that was still running at the healing
      faults_.end_holds();
      advance_by(6s);
    }
    faults_.cause({"kill", {"M"}});
    if (!commits_within(30s)) report("no-next-failover", "the master of the healed cluster is not replaced");
  }

  const Schedule& schedule_;
  Timeline timeline_;
  World& world_;
  Group group_;
  Judge judge_;
  Faults faults_;
  const Event* awaited_ = nullptr;
  std::int64_t count_ = 0;
  Host last_committer_ = 0;
  std::map<std::string, std::string> findings_;
  std::size_t hash_ = 0;
};

// Nothing is destroyed: see NodeProcess.
[[noreturn]] void run_as_child(const Schedule& schedule, Timeline timeline, int output) {
  const rlimit processor_seconds{120, 120};
  setrlimit(RLIMIT_CPU, &processor_seconds);
  World world(schedule.world);
  enter_virtual_system(world, schedule.seed);
  Run one(schedule, world, timeline);
  const auto text = one.play();
  std::fflush(stdout);
  _exit(write(output, text.data(), text.size()) == std::ssize(text) ? 0 : 1);
}

}  // namespace

ChildRun::ChildRun(const Schedule& schedule, Timeline timeline) {
  std::array<int, 2> ends{};
  std::fflush(stdout);
  child_ = pipe(ends.data()) == 0 ? fork() : -1;
  if (child_ < 0) throw std::system_error(errno, std::generic_category(), "cannot start a process");
  if (child_ == 0) run_as_child(schedule, timeline, ends[1]);
  close(ends[1]);
  output_ = ends[0];
}

Outcome ChildRun::outcome() const {
  std::string text;
  std::array<char, 4096> buffer{};
  for (ssize_t size = 0; (size = read(output_, buffer.data(), buffer.size())) > 0;)
    text.append(buffer.data(), static_cast<std::size_t>(size));
  close(output_);
  int status = 0;
  waitpid(child_, &status, 0);
  if (status != 0) return {{{"crash", fmt::format("the run ended with wait status {}", status)}}};
  Outcome outcome;
  for (std::string_view rest = text; !rest.empty(); rest = after(rest, "\n")) {
    const auto line = rest.substr(0, rest.find('\n'));
    (line.starts_with("hash ") ? outcome.trace_hash : outcome.findings[std::string(line.substr(0, line.find(' ')))]) =
        after(line, " ");
  }
  return outcome;
}

}  // namespace simulation
