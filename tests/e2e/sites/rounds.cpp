// Judges by the servers, the store and the clients; what the nodes say is compared with them.
#include "rounds.hpp"

#include <algorithm>
#include <fstream>
#include <regex>
#include <stdexcept>

#include "failover/cluster_state.hpp"
#include "text.hpp"

namespace e2e::sites {

using namespace std::chrono_literals;

namespace {

constexpr auto by_itself = "whole by itself";
constexpr auto after_damage = "whole after the rebuild of a server that the operator had damaged";

}  // namespace

Rounds::Rounds(Deployment& sites, std::uint64_t seed) : sites_(sites), random_(seed) {
  if (!within(60s, [this] { return defect().empty(); })) throw std::runtime_error("at the start " + defect());
  check_status();
}

void Rounds::play(const std::vector<const Fault*>& faults) {
  Scene scene{sites_, random_, sites_.published().value()};
  const auto step = 1 + scene.below(2);
  scene.replica = (scene.master + step) % all_sites.size();
  scene.other = (scene.replica + step) % all_sites.size();
  scene.leader = std::array{scene.master, scene.master, scene.replica, scene.other}.at(scene.below(4));
  sites_.make_leader(scene.leader);
  ++tally_["rounds"];
  for (const auto* fault : faults) {
    say("ROUND " + std::to_string(tally_["rounds"]) + ": " + std::string(fault->name) + "; master db" +
        std::to_string(scene.master) + ", leader node" + std::to_string(scene.leader));
    fault->strike(scene);
    scene.hold_up_to(3);
  }
  const auto demand = faults.size() == 1 ? faults.front()->demand : Fault::Demand::nothing;
  if (!sites_.takes_writes(demand == Fault::Demand::nothing ? 5s : 60s) && demand != Fault::Demand::nothing) {
    throw std::runtime_error("no writes for a minute while the fault lasts");
  }
  if (demand == Fault::Demand::same_master && within(4s, [&] { return sites_.published() != scene.master; })) {
    throw std::runtime_error("a working master was replaced");
  }
  scene.sessions.clear();
  sites_.heal();
  scene.commands.clear();
  for (const auto& follow_up : scene.follow_ups) follow_up();
  if (scene.damaged) {
    const auto rebuild = "rebuild --accept-data-loss " + sites_.server(*scene.damaged).endpoint();
    if (sites_.order_with_restarts(rebuild).exit_status != 0) throw std::runtime_error("the rebuild has failed");
  }
  auto how = make_whole();
  if (scene.damaged && how == by_itself) how = after_damage;
  say(how);
  ++tally_[how];
  check_acknowledged();
  check_replicas();
  check_workload();
  check_status();
}

// ---- Whole again ---------------------------------------------------------------------------------------------------

bool Rounds::follows(Site replica, Site master) {
  const auto status = sites_.sql(replica, "SHOW REPLICA STATUS");
  const auto runs = [&](const char* thread) {
    return status.text(sites_.pick("Slave_", "Replica_") + thread) == "Yes";
  };
  return !status.empty() && status.text(sites_.pick("Master_Host", "Source_Host")) == sites_.server(master).host() &&
         runs("IO_Running") && runs("SQL_Running");
}

std::string Rounds::defect() {
  const auto master = sites_.published();
  if (!master || !sites_.takes_writes(2s)) return "the published master takes no writes";
  for (const auto site : all_sites) {
    const auto name = sites_.server(site).name();
    if ((sites_.sql(site, "SELECT @@read_only + 0").scalar() == "0") != (site == *master))
      return name + " has the wrong read_only";
    if (site == *master ? !sites_.sql(site, "SHOW REPLICA STATUS").empty() : !follows(site, *master))
      return name + " has the wrong source, or does not replicate";
  }
  const auto status = [&](const std::string& name) {
    return sites_
        .sql(*master, "SHOW GLOBAL STATUS LIKE 'Rpl_semi_sync_" + sites_.pick("master_", "source_") + name + "'")
        .text("Value");
  };
  return status("status") == "ON" && std::stoi(status("clients")) >= 2
             ? ""
             : "semi-sync is not in effect with both replicas";
}

// Called while the cluster has a defect. status rests on probes, so it gets some seconds.
void Rounds::check_no_false_ok() {
  sites_.acknowledge_blocking();
  const auto now = std::chrono::steady_clock::now();
  falsely_ok_since_ =
      sites_.ask("status").exit_status == 0 ? std::optional(falsely_ok_since_.value_or(now)) : std::nullopt;
  if (falsely_ok_since_ && now > *falsely_ok_since_ + 8s) throw std::runtime_error("status says ok, but " + defect());
}

// One command at a time, since each changes what is left to do.
void Rounds::follow_status() {
  const auto status = sites_.order("status shop").output;
  std::smatch command;
  if (!std::regex_search(
          status, command,
          std::regex(R"(orchestrator-client ((?!explain|raft-|ack-|kv-status|failover-readiness)[^\n;,]+))")))
    return;
  if (sites_.order_with_restarts(command[1]).exit_status != 0)
    throw std::runtime_error("a remedy of status has failed: " + command.str(1));
}

std::string Rounds::make_whole() {
  auto next_check = std::chrono::steady_clock::now();
  falsely_ok_since_.reset();
  const auto is_whole = [&] {
    sites_.restart_rebuilt();
    if (defect().empty()) return true;
    if (std::chrono::steady_clock::now() >= next_check) {
      check_no_false_ok();
      next_check = std::chrono::steady_clock::now() + 2s;
    }
    return false;
  };
  const auto is_copying = [this] {
    return sites_.ask("status shop | grep -Eq '(rebuilding|incomplete)$'").exit_status == 0;
  };
  if (within(35s, is_whole) || (is_copying() && within(60s, is_whole))) return by_itself;
  for (int attempt = 0; attempt < 4; ++attempt) {
    follow_status();
    if (within(15s, is_whole)) return "whole after the commands of status";
  }
  throw std::runtime_error("the cluster does not become whole: " + defect());
}

// ---- Judging -------------------------------------------------------------------------------------------------------

// A second writer shows here too, because each site has a client that writes wherever it may.
void Rounds::check_acknowledged() {
  std::vector<Acknowledgement> rows;
  for (const auto& client : sites_.clients()) std::ranges::move(client.acknowledged(), std::back_inserter(rows));
  tally_["acknowledged rows"] = rows.size();
  const auto present = rows_of(sites_.server(sites_.published().value()));
  std::erase_if(rows, [&](const Acknowledgement& row) { return present.contains(row.number); });
  if (!rows.empty())
    throw std::runtime_error(std::to_string(rows.size()) + " acknowledged rows are lost; the first was written to " +
                             rows.front().server);
}

void Rounds::check_replicas() {
  auto& master = sites_.server(sites_.published().value());
  const auto earlier = rows_of(master);
  for (const auto site : all_sites) {
    const auto agrees = [&] {
      const auto rows = rows_of(sites_.server(site));
      return std::ranges::includes(rows, earlier) && std::ranges::includes(rows_of(master), rows);
    };
    if (&sites_.server(site) != &master && !within(30s, agrees))
      throw std::runtime_error(sites_.server(site).name() + " has other rows than its master");
  }
}

void Rounds::check_workload() {
  auto* const workload = sites_.workload();
  if (workload == nullptr) return;
  auto& master = sites_.server(sites_.published().value());
  const auto agrees = [&](Site site) {
    return Workload::checksums(sites_.server(site)) == Workload::checksums(master);
  };
  workload->pause();
  demand(within(30s, [&] { return std::ranges::all_of(all_sites, agrees); }), "the checksums of the servers differ");
  workload->resume();
  demand(workload->reaches_full_load(master), "the workload does not run");
  for (const auto& [what, message] : {std::pair("rewinds", "was rewound"), std::pair("copies", "was rebuilt from")}) {
    tally_[what] = 0;
    for (const auto site : all_sites) {
      std::ifstream log(sites_.node_directory(site) / "log");
      for (std::string line; std::getline(log, line);)
        tally_[what] += contains(line, " cluster shop: ") && contains(line, message) ? 1 : 0;
    }
  }
}

void Rounds::check_status() const {
  const auto is_ok = [this] {
    sites_.acknowledge_blocking();
    return sites_.ask("status").exit_status == 0;
  };
  if (!within(40s, is_ok)) throw std::runtime_error("the cluster is whole, and status does not say so");
}

std::string Rounds::summary() const {
  auto text = sites_.workload() == nullptr ? std::string() : sites_.workload()->summary();
  for (const auto& [what, count] : tally_) text += (text.empty() ? "" : ", ") + std::to_string(count) + " " + what;
  return text;
}

}  // namespace e2e::sites
