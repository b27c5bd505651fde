// The recommended deployment loses no acknowledged commit, and writes come back; see README.md.
#include <algorithm>
#include <cstdio>
#include <cstdlib>
#include <sstream>

#include "catch.hpp"
#include "claims.hpp"
#include "rounds.hpp"

namespace {

using namespace e2e::sites;

std::string variable(const char* name, const char* otherwise) {
  const char* const value = std::getenv(name);
  return value != nullptr ? value : otherwise;
}

// "clock+crash"
std::vector<const Fault*> named_faults(const std::string& round, const std::vector<Fault>& known = faults()) {
  std::vector<const Fault*> found;
  std::istringstream names(round);
  for (std::string name; std::getline(names, name, '+');) {
    const auto fault = std::ranges::find(known, name, &Fault::name);
    if (fault == known.end()) throw std::invalid_argument("no fault is named " + name);
    found.push_back(&*fault);
  }
  return found;
}

enum class Services { consul, all };

void on_three_sites(const std::function<void(Rounds&, Deployment&)>& play,
                    const std::string& server_program = e2e::program("orchestrator"),
                    Services services = Services::consul) {
  const auto vendor = variable("CHAOS_DATABASE", "mariadb");
  const auto seed = std::stoull(variable("CHAOS_SEED", "1"));
  Deployment sites(vendor == "mysql" ? sandbox::Flavour::mysql : sandbox::Flavour::mariadb, server_program,
                   variable("CHAOS_LOAD", "light") == "busy" ? Load::busy : Load::light,
                   services == Services::all ? std::string(consul_management_token) : "");
  std::string violation;
  try {
    if (services == Services::all) add_site_services(sites);
    Rounds rounds(sites, seed);
    play(rounds, sites);
    std::printf("ran three sites on %s with seed %llu: %s\n", vendor.c_str(), seed, rounds.summary().c_str());
  } catch (const std::exception& error) {
    violation = error.what();
    say("VIOLATION: " + violation);
    for (const auto* command : {"status", "topology shop"}) sites.order(command);
    for (const auto site : all_sites) {
      say("node" + std::to_string(site) + ":\n" + sandbox::last_lines(sites.node_directory(site) / "log", 150));
      say("db" + std::to_string(site) + ":\n" + sandbox::last_lines(sites.server(site).log_file(), 60));
    }
  }
  CHECK(violation == "");
}

}  // namespace

TEST_CASE("Three sites lose no acknowledged commit in chosen faults") {
  on_three_sites([](Rounds& rounds, Deployment& /*sites*/) {
    std::istringstream chosen(
        variable("CHAOS_FAULTS",
                 "master-starts-last crash-with-full-disk hidden-acknowledger site-power "
                 "promote-by-hand nodes-lost-after-reopening unsaved-transactions "
                 "cut-after-switchover lagging-survivor lock-out-leader unseen-move-and-return "
                 "crash-with-fast-clock crash-after-kill-query toggle-on-old-master open-old-master "
                 "successor-returns-as-replica replica-returns-first replica-crashes-twice in-takeover "
                 "open-reset-replica master-returns-to-promotion switchover-after-restart holds-across-elections"));
    for (std::string round; chosen >> round;) rounds.play(named_faults(round));
  });
}

TEST_CASE("Three sites lose no acknowledged commit in any fault of the table", "[.][every-fault]") {
  on_three_sites([](Rounds& rounds, Deployment& sites) {
    for (const auto& fault : faults()) {
      if (sites.workload() == nullptr || fault.most_load == Load::busy) rounds.play({&fault});
    }
  });
}

TEST_CASE("FAILOVER yes and no are both true, whichever link is broken", "[.][claims]") {
  const auto play = [](Rounds& rounds, Deployment& /*sites*/) {
    const auto names = variable("CLAIM_LINKS", "descriptors-of-one-replica read-only-token disks-of-followers");
    std::istringstream chosen(names);
    for (std::string name; names != "all" && chosen >> name;) rounds.play(named_faults(name, broken_links()));
    for (const auto& link : names == "all" ? broken_links() : std::vector<Fault>()) rounds.play({&link});
  };
  on_three_sites(play, e2e::program("orchestrator"), Services::all);
}

TEST_CASE("A group of an earlier release fails over without loss at each step of its upgrade", "[.][upgrade]") {
  const auto earlier = variable("ORCHESTRATOR_TEST_RELEASE", "");
  INFO("ORCHESTRATOR_TEST_RELEASE must name the orchestrator program of release 0.7");
  REQUIRE(std::filesystem::is_regular_file(earlier));
  const auto upgrade = [](Rounds& rounds, Deployment& sites) {
    // As the upgrade notes say. Without it, MySQL servers are no longer rebuilt.
    sites.sql(0, "GRANT SHOW VIEW ON " + sites.pick("mysql.help_category", "*.*") + " TO guard");
    rounds.play(named_faults("crash"));
    for (const auto site : all_sites) {
      sites.upgrade_node(site);
      for (const auto leader : {site, all_sites.back()}) {  // a new node, then an old one while there is any
        sites.make_leader(leader);
        rounds.play(named_faults("crash"));
      }
      rounds.play(named_faults("holds-across-elections"));
    }
  };
  on_three_sites(upgrade, earlier);
}
