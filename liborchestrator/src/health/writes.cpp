// Decides whether a cluster takes writes, and on one server only.
#include <fmt/format.h>

#include <cmath>

#include "health/problem_codes.hpp"
#include "health/steps.hpp"
#include "topology/durability.hpp"

namespace orchestrator::api::health_steps {
namespace {

// MySQL 8.4 still counts a replica that has shut down as a semi-sync client, so the analysis sees enough of them.
bool waits_for_replicas(const topology::Finding& finding) {
  const auto& facts = finding.facts;
  return finding.code == Code::locked_semi_sync_master ||
         (finding.code == Code::locked_semi_sync_master_hypothesis && facts.cannot_commit) ||
         (finding.code == Code::master_cannot_commit && facts.is_blocked_by_semi_sync &&
          facts.count_valid_replicas == 0);
}

// Every voter pings the masters, so a new leader knows this before its first probe has ended.
bool is_shown_by_pings(const topology::AnalysisFacts& facts) {
  return facts.cannot_commit || facts.is_reached_by_no_node;
}

std::string describe_transfer(std::uint64_t bytes_left) {
  constexpr double megabyte = 1e6;
  return "its master waits for semi-sync replicas that are receiving its binary log" +
         (bytes_left == 0 ? ""
                          : fmt::format("; up to {:.1f} MB are left",
                                        std::ceil(static_cast<double>(bytes_left) / megabyte * 10) / 10));
}

class WriteAssessment {
 public:
  WriteAssessment(const topology::Topology& topology, const topology::Cluster& cluster, const HealthFacts& facts,
                  HealthVerdict& verdict)
      : topology_(topology),
        cluster_(cluster),
        facts_(facts),
        master_(topology.node(topology.writable_master(cluster).value_or(cluster.root))),
        verdict_(verdict) {}

  void run() {
    judge_master();
    for (const auto* former : facts_.former_masters) {
      if (is_writable(*former) && former != &master_ && !is_outdated(*former)) {
        add({Aspect::fencing, Level::critical, std::string(problem_code::former_master.name), former->key(),
             "it is an old master and is writable, so clients may write to two masters",
             make_remedy(Action{"set-read-only", former->key()})});
      }
    }
  }

 private:
  [[nodiscard]] const Point* find(Point::Kind kind) const { return find_point(verdict_, kind); }
  [[nodiscard]] bool is_outdated(const topology::Node& node) const {
    const auto* const member = find_member(verdict_, node.key());
    return member != nullptr && member->state == Member::State::unknown;
  }
  [[nodiscard]] Action on_master(const char* operation) const { return {operation, master_.key()}; }
  [[nodiscard]] Action forced_failover() const {
    return {.operation = "force-master-failover", .cluster = cluster_.alias, .is_conditional = true};
  }

  void add(HealthProblem problem) { verdict_.problems.push_back(std::move(problem)); }
  [[nodiscard]] Level outage_level() const {
    return facts_.expects_writes ? Level::critical : cluster_.members.size() > 1 ? Level::warning : Level::notice;
  }
  void add_outage(std::string_view code, const std::string& cause, Remedy remedy) {
    verdict_.takes_writes = Answer::no;
    add({Aspect::writes, outage_level(), std::string(code), master_.key(), "the cluster takes no writes: " + cause,
         std::move(remedy)});
  }

  // A replica notices a silent master only after its net timeout, unless it is tested. A hold prevents that test, and
  // `recover` makes it. If the replicas have noticed, something else keeps the master from counting as dead.
  void add_probable_outage(const topology::Finding& finding) {
    const bool is_unnoticed = finding.facts.count_valid_receiving_replicas > 0;
    const bool waits = find(Point::Kind::lost_host) != nullptr;
    add({Aspect::writes, outage_level(), std::string(topology::to_string(Code::unreachable_master)), master_.key(),
         std::string("writes have probably stopped: no node reaches its master") +
             (is_unnoticed ? ", which its replicas have not noticed yet" : ""),
         waits          ? make_remedy("make sure that it is down or has no clients, then run: ", forced_failover())
         : is_unnoticed ? dead_master_remedy()
                        : unreadable_master_remedy(0)});
  }

  // The analysis leaves out a master that is in maintenance or ignored, so the probes count as well.
  void judge_master() {
    const auto found = std::ranges::find(facts_.findings, master_.key(), &topology::Finding::key);
    const auto* const finding = found == facts_.findings.end() ? nullptr : *found;
    const auto code = finding == nullptr ? Code::no_problem : finding->code;
    if (awaits_probe(master_) && !(finding != nullptr && is_shown_by_pings(finding->facts))) {
      add({Aspect::writes, Level::notice, std::string(problem_code::not_probed.name), master_.key(),
           "it has not been probed yet"});
    } else if (finding == nullptr ? seems_dead() : finding->facts.reachability == topology::Reachability::lost) {
      const auto name = topology::to_string(code == Code::no_problem ? Code::dead_master : code);
      may_wait_alone() ? add_outage(name, "its master is down, or waits for a semi-sync replica",
                                    {"start it or, if it runs, use attach-replica or reattach-replica"})
                       : add_outage(name, "its master is down", dead_master_remedy());
      verdict_.problems.back().analysis = Code::dead_master;
    } else if (finding != nullptr && finding->facts.bytes_to_send && code == Code::master_cannot_commit) {
      add_outage(topology::to_string(code), describe_transfer(*finding->facts.bytes_to_send),
                 {"wait; commits go on when the transfer ends. Smaller transactions or a faster link avoid this"});
    } else if (finding != nullptr && waits_for_replicas(*finding)) {
      add_outage(topology::to_string(code), "its master waits for semi-sync replicas",
                 make_remedy("start a semi-sync replica, or accept asynchronous commits: ",
                             conditional(on_master("disable-semi-sync-master"))));
    } else if (code == Code::master_cannot_commit) {
      add_outage(
          topology::to_string(code), "its master cannot commit",
          make_remedy("check its disk and its semi-sync replicas, or run: ", stuck_master_action(finding->facts)));
    } else if (finding != nullptr && finding->facts.is_reached_by_no_node && !is_cut_off_from_replicas()) {
      add_probable_outage(*finding);
    } else if (!answers(master_)) {
      judge_unreadable_master();
    } else if (const auto* other = find(Point::Kind::other_site); other != nullptr && master_.instance()->read_only) {
      add_outage(problem_code::read_only_master.name, "its master stays read-only: " + other->problem,
                 remedy_of(*other));
    } else if (const auto* lost = find(Point::Kind::lost_history); lost != nullptr && !master_.former_source) {
      add_outage(problem_code::read_only_master.name, "its master is read-only, and " + lost->problem,
                 remedy_of(*lost));
    } else if (const auto* standby = find(Point::Kind::standby);
               standby != nullptr && standby->severity == Point::Severity::note && master_.instance()->read_only) {
      verdict_.takes_writes = Answer::no;
      add({Aspect::writes, Level::notice, std::string(to_string(standby->kind)), master_.key(), standby->problem});
    } else if (master_.instance()->read_only) {
      add_outage(problem_code::read_only_master.name, "its master is read-only", read_only_remedy());
    } else {
      judge_writable_master();
    }
  }

  // Sessions that wait for a lock soon use up the connections, so a lock comes first.
  void judge_writable_master() {
    verdict_.takes_writes = is_outdated(master_) ? Answer::unknown : Answer::yes;
    const auto& points = verdict_.readiness.points;
    const auto lock = std::ranges::find_if(
        points, [&](const Point& each) { return each.kind == Point::Kind::locked && each.instance == master_.key(); });
    if (lock != points.end()) {
      add_outage("locked", "a global read lock blocks its master", remedy_of(*lock));
    } else if (const auto* wait = find(Point::Kind::lock_wait)) {
      add_outage("locked", wait->problem, remedy_of(*wait));
    }
    if (const auto* refusal = find(Point::Kind::connections_refused)) {
      add_outage(to_string(refusal->kind), refusal->problem, remedy_of(*refusal));
    } else if (const auto* limit = find(Point::Kind::connection_limit)) {
      add({Aspect::writes, Level::warning, std::string(to_string(limit->kind)), master_.key(), limit->problem,
           remedy_of(*limit)});
    }
  }

  // MariaDB answers no probe while its commits wait, and a master without replicas is not pinged.
  [[nodiscard]] bool may_wait_alone() const {
    const auto* const server = master_.instance();
    return server != nullptr && server->version.is_mariadb() && topology::waits_indefinitely(server->semi_sync) &&
           master_.replicas.empty() && master_.observation->check.error_number == 0;
  }

  [[nodiscard]] Remedy dead_master_remedy() const {
    if (const auto* replaced = find(Point::Kind::old_master); replaced != nullptr && !replaced->remedy.empty()) {
      return remedy_of(*replaced);
    }
    for (const auto kind : {Point::Kind::unconfirmed, Point::Kind::no_candidate}) {
      if (const auto* const point = find(kind); point != nullptr && point->action) {
        return remedy_of(*point);
      }
    }
    if (!verdict_.readiness.successor) {
      return {"start it; no replica can take its place"};
    }
    auto recover = on_master("recover");
    recover.accept_data_loss = find(Point::Kind::durability) != nullptr;
    return recover.accept_data_loss
               ? make_remedy("start it and any replica that is down; only if they are gone for good, use ",
                             mention(recover), " with --accept-data-loss")
               : make_remedy("start it, or run: ", recover);
  }

  // A master whose probe hangs may accept no login, and cannot be fenced then.
  [[nodiscard]] Action stuck_master_action(const topology::AnalysisFacts& facts) const {
    auto failover = forced_failover();
    if (!answers(master_)) failover.allow = {"failed-fence"};
    return facts.is_stuck_on_acknowledgements ? on_master("recover") : failover;
  }

  // It waits for acknowledgements without a limit, and all of its replicas say that they send none.
  [[nodiscard]] bool is_cut_off_from_replicas() const {
    const auto is_disconnected = [&](topology::NodeIndex index) {
      const auto& replica = topology_.node(index);
      return answers(replica) && replica.instance()->primary_channel()->io_thread != topology::ThreadState::running;
    };
    return master_.instance() != nullptr && topology::waits_indefinitely(master_.instance()->semi_sync) &&
           !master_.replicas.empty() && std::ranges::all_of(master_.replicas, is_disconnected);
  }

  // Error numbers from 2000 to 2999 are the client library's; only a living server sends others.
  [[nodiscard]] bool seems_dead() const {
    const auto& check = master_.observation->check;
    const auto receives = [&](topology::NodeIndex index) {
      const auto& replica = topology_.node(index);
      const auto* const channel = answers(replica) ? replica.instance()->primary_channel() : nullptr;
      return channel != nullptr && channel->io_thread == topology::ThreadState::running;
    };
    return !check.last_check_valid && !check.partial_success &&
           (check.error_number == 0 || check.error_number / 1000 == 2) &&
           std::ranges::none_of(master_.replicas, receives);
  }

  void judge_unreadable_master() {
    constexpr unsigned too_many_connections = 1040;
    constexpr unsigned offline_mode = 3032;
    const auto& check = master_.observation->check;
    if (check.error_number == too_many_connections) {
      add_outage("connections-refused", "its master has too many connections",
                 {"end idle sessions, or raise max_connections"});
    } else if (check.error_number == offline_mode) {
      add_outage("connections-refused", "its master is in offline mode", {"SET GLOBAL offline_mode = OFF"});
    } else if (is_cut_off_from_replicas()) {
      add_outage(topology::to_string(Code::unreachable_master), "no semi-sync replica reaches its master",
                 make_remedy("repair the network, or run: ", forced_failover()));
    } else {
      add({Aspect::writes, Level::warning, std::string(topology::to_string(Code::unreachable_master)), master_.key(),
           "whether it takes writes is unknown: " + check.error, unreadable_master_remedy(check.error_number)});
    }
  }

  // A master that rejects orchestrator's login is alive, and a failover could not fence it.
  [[nodiscard]] Remedy unreadable_master_remedy(unsigned error_number) const {
    constexpr unsigned host_is_blocked = 1129;
    constexpr unsigned tls_failed = 2026;
    constexpr std::array access_denied{1044U, 1045U, 1130U, 1698U};
    if (error_number == host_is_blocked) {
      return {"unblock orchestrator's host on it with mysqladmin flush-hosts"};
    }
    if (error_number == tls_failed) {
      return {"correct its TLS setup, or the MySQLTopologySSL settings"};
    }
    if (std::ranges::count(access_denied, error_number) > 0) {
      return {"check the password, the allowed hosts and the privileges of the MySQLTopologyUser account on it"};
    }
    return make_remedy("if applications cannot write, run: ", forced_failover());
  }

  // Making it writable must not create a second writer.
  [[nodiscard]] Remedy read_only_remedy() const {
    const auto open = on_master("set-writeable");
    for (const auto index : cluster_.members) {
      if (const auto& other = topology_.node(index); is_writable(other)) {
        return make_remedy(other.key().to_string(), " is writable; unless it was promoted by hand, run: ",
                           conditional(Action{"set-read-only", other.key()}), ", then ", conditional(open));
      }
    }
    if (const auto* unconfirmed = find(Point::Kind::unconfirmed)) {
      return remedy_of(*unconfirmed);
    }
    if (const auto* standby = find(Point::Kind::standby)) {
      return make_remedy(standby->remedy, "; if it is meant to take writes, run: ", conditional(open));
    }
    const bool has_source = master_.instance()->is_replica() && !master_.is_co_master;
    return has_source ? make_remedy("unless its source ", master_.instance()->master_key().to_string(),
                                    " takes the writes, run: ", conditional(open))
                      : make_remedy(open);
  }

  const topology::Topology& topology_;
  const topology::Cluster& cluster_;
  const HealthFacts& facts_;
  const topology::Node& master_;
  HealthVerdict& verdict_;
};

}  // namespace

void judge_writes(const topology::Topology& topology, const topology::Cluster& cluster, const HealthFacts& facts,
                  HealthVerdict& verdict) {
  WriteAssessment(topology, cluster, facts, verdict).run();
}

}  // namespace orchestrator::api::health_steps
