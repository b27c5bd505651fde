// Causes the faults, judges the cluster while they remain, heals it, and crashes its master once more.
#include "run.hpp"

#include <fmt/format.h>
#include <sys/resource.h>
#include <sys/wait.h>
#include <unistd.h>

#include <cstdio>
#include <system_error>

#include "faults.hpp"
#include "leader.hpp"
#include "site_judge.hpp"
#include "world/text.hpp"

namespace orchestrator::simulation {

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

// The nanoseconds of a printed time count the readings of the clock (node_process.cpp), which a refactoring may change.
std::string without_fractions_of_times(std::string text) {
  for (auto end = text.find('Z', 1); end != std::string::npos; end = text.find('Z', end + 1)) {
    const auto point = text.find_last_not_of("0123456789", end - 1);
    if (point == std::string::npos || text[point] != '.') continue;
    text.erase(point, end - point);
    end = point;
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
    if (!has_two_sites()) world.events.on_writable = std::bind_front(&Judge::made_writable, &judge_);
    world.events.on_change = std::bind_front(&Run::changed, this);
  }

  [[noreturn]] void play(int output) {
    finish(output, [this] {
      if (world_.options.is_standby) return check_standby();
      if (has_two_sites()) return check_sites();
      cause_faults();
      check_availability();
      judge_.check_certificates();
      check_claim_in_copy();
      check_healing();
    });
  }

 private:
  // Judge knows only one cluster, so SiteJudge takes its place.
  [[nodiscard]] bool has_two_sites() const { return world_.options.has_two_sites; }

  // Writes one line for each finding, and the hash in the last. Nothing is destroyed: see NodeProcess.
  [[noreturn]] void finish(int output, const std::function<void()>& work) {
    try {
      work();
      if (!has_two_sites()) judge_.check_certificates();
    } catch (const NotSimulated& error) {
      report("not-simulated", error.what());
    } catch (const std::exception& error) {
      report("crash", error.what());
    }
    std::string text;
    for (const auto& [name, details] : findings_) text += fmt::format("{} {}\n", name, details);
    text += fmt::format("hash {:016x}\n", hash_);
    std::fflush(stdout);
    _exit(write(output, text.data(), text.size()) == std::ssize(text) ? 0 : 1);
  }

  void trace(const std::string& who, const std::string& text) {
    hash_ = hash_ * 31 + std::hash<std::string>()(who + without_fractions_of_times(text)) +
            static_cast<std::size_t>(world_.now.count());
    if (timeline_ == Timeline::printed) {
      fmt::print("{:4}.{:03} {:6} {}\n", world_.now / 1s, (world_.now % 1s).count(), who, with_short_names(text));
    }
  }

  void report(const std::string& name, const std::string& details) {
    if (!findings_.contains(name)) trace("JUDGE", name + ": " + (findings_[name] = with_short_names(details)));
  }

  void committed(Host server, const Transaction& transaction, const std::vector<Host>& replicas) {
    if (world_.is_source(server)) return;
    if (has_two_sites()) {
      if (std::exchange(last_committer_, server) != server) trace("client", "commits on " + name_of(server));
      return site_judge_.committed(server, transaction);
    }
    if (std::exchange(last_committer_, server) != server ||
        !judge_.has_committed_since(world_.now - schedule_.pace - 1s)) {
      trace("client", "commits on " + name_of(server));
    }
    judge_.committed(server, transaction, replicas);
  }

  void changed(const Session& session, const std::string& statement) {
    trace(name_of(session.server) + ">",
          statement + (session.error == 0 ? "" : fmt::format(": error {}", session.error)));
    if (!has_two_sites()) {
      judge_.note_statement(session, statement);
      judge_.note_ackers();
    }
    if (session.client >= first_node) count(Event::Trigger::statement);
  }

  void stored(const std::vector<topology::supervisor::Command>& commands) {
    if (const auto record = has_two_sites() ? "" : judge_.stored(commands); !record.empty()) trace("store", record);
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
      for (Host server = 0; server < world_.servers.size(); ++server) {
        if (!world_.options.is_standby || world_.is_source(server)) world_.write(server);
      }
    }
    world_.advance();
    group_.advance();
    if (!has_two_sites()) judge_.advance();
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
      const auto* const hold = judge_.may_be_blocked() ? "wait:block" : "wait:hold";
      faults_.end_holds();
      if (commits_within(30s)) return report(hold, "commits have resumed after its end");
    }
    const auto reason = judge_.why_waiting();
    report(reason.empty() ? "needless-wait" : "wait:" + reason, "nothing has committed for 30 s");
    if (!reason.empty() && !judge_.is_readable(judge_.writer()) && judge_.has_complete_replica())
      report("wait:beside-complete-replica", "it cannot be proved to have every acknowledged row");
  }

  // Nothing if no leader answers.
  std::optional<topology::supervisor::ClusterReadiness> read_status() {
    auto* const voter = group_.leading_voter();
    if (voter == nullptr) return std::nullopt;
    const auto status = std::make_shared<Status>();
    voter->process.post(
        [voter, leader = voter->leader, status] { voter->process.spawn(Leader::read_status(leader, status)); });
    for (const auto end = world_.now + 10s; !status->is_read && world_.now < end;) advance();
    return status->cluster;
  }

  // The probes of a server that was down for long are up to half a minute apart.
  std::optional<topology::supervisor::ClusterReadiness> read_status_of_all_members() {
    using topology::supervisor::MemberStatus;
    for (const auto end = world_.now + 35s;; advance_by(5s)) {
      auto status = read_status();
      if (!status || world_.now >= end || judge_.has_lost_commits() ||
          std::ranges::count(status->members, MemberStatus::State::unreachable, &MemberStatus::state) == 0)
        return status;
    }
  }

  // Reads whether the cluster is said to be ready, kills its master, and returns whether clients can write again.
  bool check_claim() {
    const auto status = read_status();
    const auto master = judge_.writer();
    const auto leader = group_.last_leader();
    const bool is_ready = status && status->is_ready();
    const auto claim = !status || status->points.empty() ? "" : ": " + status->points.front().problem;
    trace("status", (is_ready ? "ready" : "not ready") + claim);
    faults_.cause({"kill", {"M"}});
    const bool is_replaced = commits_within(30s) && group_.published == key_of(judge_.writer());
    if (judge_.has_lost_commits()) return true;
    // A leader must not count on a replica that only another node reaches.
    const auto* const if_not_ready = !is_replaced                     ? "claim:no"
                                     : leader == group_.last_leader() ? "false-no"
                                                                      : "claim:no-for-this-leader";
    report(!is_ready     ? if_not_ready
           : is_replaced ? "claim:yes"
                         : "false-yes",
           fmt::format("{} is {}replaced{}", name_of(master), is_replaced ? "" : "not ", claim));
    return is_replaced;
  }

  // No leader can know that two replicas could not reach each other.
  [[nodiscard]] bool is_failover_predictable() const {
    const auto master = judge_.writer();
    for (Host one = 0; one < world_.servers.size(); ++one) {
      for (Host other = 0; other < one; ++other) {
        if (one != master && other != master && judge_.is_readable(one) && judge_.is_readable(other) &&
            world_.is_cut(one, other))
          return false;
      }
    }
    return judge_.is_readable(master) && world_.servers[master].is_writable() && !judge_.is_changing() &&
           !group_.loses_next_answer && !group_.fails_next_record;
  }

  // While the faults remain. The master dies in a copy of the run, so that the healing finds it alive.
  void check_claim_in_copy() {
    if (judge_.has_lost_commits() || !judge_.is_readable(judge_.writer())) return;
    const ChildRun copy([this](int output) {
      finish(output, [this] {
        trace("judge", "a copy of the run begins");
        advance_by(faults_.last_caused_at() + quiet_time - world_.now);
        if (!judge_.has_lost_commits() && is_failover_predictable()) check_claim();
        trace("judge", "the copy ends");
      });
    });
    findings_.merge(copy.outcome().findings);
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
      if (round == 4)
        return report(judge_.is_record_outdated() ? "exception:outdated-record" : "not-healed", judge_.defect());
      faults_.end_holds();
      if (judge_.is_record_outdated()) faults_.cause({"set-writeable", {"M"}});
      faults_.start_failed_replicas();
      if (faults_.has_operator_acted()) faults_.cause({"remedies"});
    }
    if (judge_.has_lost_commits()) return;
    if (judge_.is_held(judge_.writer())) {  // by a drain that was still running at the healing
      faults_.end_holds();
      advance_by(6s);
    }
    judge_.check_end_state(read_status_of_all_members());
    judge_.check_certificates();
    const bool may_be_blocked = judge_.may_be_blocked();
    if (judge_.possible_replicas().empty() || check_claim()) return;
    if (may_be_blocked) faults_.end_holds();
    if (!may_be_blocked || !commits_within(30s))
      report("no-next-failover", "the master of the healed cluster is not replaced");
  }

  // The members have no clients. Once it is healed, the standby is promoted.
  void check_standby() {
    advance_by(3s);
    faults_.cause({"set-standby-source", {"M"}});
    cause_faults();
    advance_by(20s);
    faults_.heal();
    for (int round = 1; !settles([this] { return judge_.standby_defect().empty(); }, 6s, 20s); ++round) {
      if (round == 4)
        return report(judge_.was_restored() ? "exception:outdated-record" : "not-healed", judge_.standby_defect());
      faults_.end_holds();
      faults_.cause({"remedies"});
    }
    faults_.end_holds();
    advance_by(3s);
    faults_.promote_standby();
    const auto is_promoted = [this] {
      const auto& master = world_.servers[judge_.writer()];
      return master.is_writable() && !master.channel && master.rows == world_.servers.back().rows &&
             (master.process->waits_for_replicas() || world_.options.has_timeout);
    };
    if (!settles(is_promoted, 1s, 20s))
      report("not-promoted", name_of(judge_.writer()) + " has not replaced the source");
  }

  // A change of site ends by itself. After its halves by hand, the operator runs it until one site takes writes.
  void check_sites() {
    advance_by(3s);
    faults_.cause({"set-standby-source", {std::to_string(world_.servers.size() - 1)}});
    cause_faults();
    advance_by(15s);
    faults_.heal();
    const auto commits = [this] { return site_judge_.has_committed_since(world_.now - schedule_.pace - 100ms); };
    const auto closes_by_hand = [](const Event& event) {
      return std::ranges::any_of(
          event.actions, [](const Action& each) { return each.verb == "close-site" || each.verb == "promote-both"; });
    };
    for (int round = 1; !settles(commits, 4s, 15s); ++round) {
      if (round == 4 || std::ranges::none_of(schedule_.events, closes_by_hand))
        return report("not-healed", "no site takes writes");
      report("wait:both-sites-closed", "until the command is repeated");
      faults_.cause({"switch-site"});
    }
  }

  static constexpr Time quiet_time = 15s;  // after a fault, until the claim must account for it

  const Schedule& schedule_;
  Timeline timeline_;
  World& world_;
  Group group_;
  Judge judge_;
  Faults faults_;
  SiteJudge site_judge_{world_, std::bind_front(&Run::report, this)};
  const Event* awaited_ = nullptr;
  std::int64_t count_ = 0;
  Host last_committer_ = 0;
  std::map<std::string, std::string> findings_;
  std::size_t hash_ = 0;
};

[[noreturn]] void run_as_child(const Schedule& schedule, Timeline timeline, int output) {
  const rlimit processor_seconds{120, 120};
  setrlimit(RLIMIT_CPU, &processor_seconds);
  World world(schedule.world);
  enter_virtual_system(world, schedule.seed);
  Run(schedule, world, timeline).play(output);
}

}  // namespace

ChildRun::ChildRun(const Schedule& schedule, Timeline timeline)
    : ChildRun([&](int output) { run_as_child(schedule, timeline, output); }) {}

ChildRun::ChildRun(const std::function<void(int output)>& work) {
  std::array<int, 2> ends{};
  std::fflush(stdout);
  child_ = pipe(ends.data()) == 0 ? fork() : -1;
  if (child_ < 0) throw std::system_error(errno, std::generic_category(), "cannot start a process");
  if (child_ == 0) work(ends[1]);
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

}  // namespace orchestrator::simulation
