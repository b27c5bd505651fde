// Paired sites that reach each other only through proxies. After any failure, one of them takes writes.
#include <format>

#include "boundary/two_sites.hpp"

namespace {

using namespace e2e::boundary;
using e2e::patience;

struct PairedSites : TwoSites {
  explicit PairedSites(sandbox::Flavour flavour = sandbox::Flavour::mariadb)
      : TwoSites(flavour, {}, {}, Link::proxies) {
    REQUIRE(follows(west.servers[0], east.servers[0]));
    REQUIRE(east.dba.gets(with_group_of_west("pair-sites"), 0, "are paired"));
    REQUIRE(east.dba.sees({"status", "east"}, 0, " standby "));
    REQUIRE(west.dba.sees({"status", "west"}, 0, " primary "));
  }

  // The group of `west` cannot read `east` in any way, and `east` goes on.
  void promote_west_unseen(const Command& command) {
    east.node.freeze();
    east_proxy.reset();
    REQUIRE(west.dba.gets(command, 0, "takes writes"));
    REQUIRE_FALSE(east.is_closed());
    east.node.signal(SIGCONT);
  }
};

// The shell client, as a process that can be killed.
sandbox::Process start_change(const Site& from, const Site& to) {
  return sandbox::Process({{"/usr/bin/env", "ORCHESTRATOR_API=" + from.node.url(), e2e::program("orchestrator-client"),
                            "switch-site", from.servers.alias(), to.servers.alias()},
                           {},
                           {},
                           {}});
}

TEST_CASE("A change of site ends with one writing site if its caller or either leader is killed at any step") {
  PairedSites sites;
  auto* from = &sites.east;
  auto* to = &sites.west;
  const std::vector<std::function<bool()>> steps{
      [&] { return e2e::contains(from->node.get("running-operations").body, "switch-site"); },
      [&] { return is_read_only(from->servers[0]); }, [&] { return count_channels(from->servers[0]) == 1; },
      [&] { return !is_read_only(to->servers[0]); }};
  for (const std::string victim : {"caller", "primary's leader", "standby's leader"}) {
    for (std::size_t step = 0; step < steps.size(); ++step) {
      CAPTURE(victim, step);
      auto caller = start_change(*from, *to);
      REQUIRE(
          support::wait_until([&] { return steps[step]() || steps.back()(); }, patience, std::chrono::milliseconds(1)));
      if (victim == "caller") {
        caller.kill();
      } else {
        auto& node = (victim == "primary's leader" ? from : to)->node;
        node.kill();
        node.start();
      }
      const auto has_ended = [&] {
        const auto history = from->node.client({"operations"});
        return history.exit_status == 0 && !e2e::contains(history.output, "running") && caller.ended().has_value();
      };
      REQUIRE(support::wait_until(has_ended, patience));
      REQUIRE(from->is_closed() != to->is_closed());
      const auto history = from->node.answer({"operations"});
      INFO(history);
      CHECK(e2e::contains(history.substr(0, history.find('\n')), "\tdone\tswitch-site") == from->is_closed());
      CHECK((victim != "caller" || from->is_closed()));
      if (from->is_closed()) std::swap(from, to);
      REQUIRE(sites.client->makes_progress(5, patience));
      REQUIRE(follows(to->servers[0], from->servers[0]));
      REQUIRE(from->dba.sees({"status", from->servers.alias()}, 0, " standby "));
      REQUIRE(to->dba.sees({"status", to->servers.alias()}, 0, " primary "));
    }
  }
  sites.client->stop();
  CHECK(e2e::has_rows_of(*sites.client, from->servers[0]));
}

TEST_CASE("A closed primary is opened again if its standby has lost its master") {
  PairedSites sites;
  auto& east = sites.east;
  auto& west = sites.west;
  REQUIRE(east.dba.gets(sites.command("Change the site", 2), 0, "read-only standby"));
  REQUIRE(east.dba.sees({"status"}, 2, "no site takes writes"));
  REQUIRE(west.dba.sees({"status"}, 2, "orchestrator-client promote west"));
  for (const std::size_t number : {2U, 1U, 0U}) west.servers[number].kill();
  REQUIRE(east.dba.gets({"promote", "east"}, 0, "takes writes"));
  CHECK(east.dba.gets({"audit-recovery", "east"}, 0, "LOSSLESS"));
}

TEST_CASE("A change of site to a closed port is refused, and one to a proxy without a server is not") {
  PairedSites sites;
  const sandbox::PortLease closed;
  CHECK(sites.east.dba.gets({"switch-site", "east", "west", "--source", std::format("127.0.0.1:{}", closed.port())}, 1,
                            "nothing listens at"));
  CHECK_FALSE(sites.east.is_closed());
  const sandbox::PortLease port;
  const sandbox::Process idle_proxy(
      {{"/usr/bin/env", "socat", std::format("TCP-LISTEN:{},bind=127.0.0.1,fork,reuseaddr", port.port()), "/dev/null"},
       {},
       {},
       {}});
  REQUIRE(support::wait_until([&] { return sandbox::http_request({.port = port.port()}).connected; }, patience));
  REQUIRE(sites.east.dba.gets({"switch-site", "east", "west", "--source", std::format("127.0.0.1:{}", port.port())}, 0,
                              "LOSSLESS"));
  REQUIRE(sites.client->makes_progress(5, patience));
  sites.client->stop();
  CHECK(e2e::has_rows_of(*sites.client, sites.west.servers[0]));
}

void check_replaced_site(sandbox::Flavour flavour) {
  PairedSites sites(flavour);
  sites.promote_west_unseen(sites.command("When a site is lost", 0));
  CHECK(support::wait_until([&] { return sites.east.is_closed(); }, patience));
  sites.east.servers[0].kill();
  sites.east.servers.start(0);
  REQUIRE(sites.east.dba.sees({"status", "east"}, 2, "orchestrator-client rebuild"));
  CHECK(sites.east.is_closed());
}

TEST_CASE("A site that has been replaced while it was cut off is fenced, and stays read-only") {
  check_replaced_site(sandbox::Flavour::mariadb);
}

TEST_CASE("A MySQL site that has been replaced while it was cut off is fenced", "[.][mysql]") {
  check_replaced_site(sandbox::Flavour::mysql);
}

TEST_CASE("A drill leaves the primary alone, and is critical at both sites") {
  PairedSites sites;
  sites.promote_west_unseen({"promote", "west", "--accept-data-loss", "--allow", "second-writer"});
  REQUIRE(sites.east.dba.sees({"status", "east"}, 2, "west takes writes at another site"));
  REQUIRE(sites.west.dba.sees({"status", "west"}, 2, "east takes writes at another site"));
  CHECK_FALSE(sites.east.is_closed());
}

TEST_CASE("A lost site stays read-only if its standby is behind a proxy, and is not paired") {
  TwoSites sites(sandbox::Flavour::mariadb, {}, {}, Link::proxies);
  auto& east = sites.east;
  REQUIRE(east.dba.sees({"status", "east"}, 1, "its standby is not paired with it"));
  REQUIRE(east.dba.gets({"tag", east.servers[1].endpoint(), "stored"}, 0, ""));  // and so is every earlier change
  east.node.kill();
  for (const std::size_t number : {0U, 1U, 2U}) east.servers[number].kill();
  REQUIRE(sites.west.dba.gets(sites.command("When a site is lost", 0), 0, "takes writes"));
  for (const std::size_t number : {0U, 1U, 2U}) east.servers.start(number);
  east.node.start();
  REQUIRE(east.dba.sees({"status", "east"}, 2, "may have been promoted"));
  CHECK(east.is_closed());
}

}  // namespace
