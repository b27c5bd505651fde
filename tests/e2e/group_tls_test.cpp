// Servers of a group that speak TLS with each other: who has no proper certificate is kept out, and everybody says why.
#include <filesystem>
#include <string>

#include "catch.hpp"
#include "certificates.hpp"
#include "group_of_servers.hpp"
#include "text.hpp"
#include "wait_until.hpp"

namespace {

using namespace std::chrono_literals;
using e2e::contains;
using e2e::GroupOfServers;
namespace fs = std::filesystem;

std::string quoted(const fs::path& path) {
  return "\"" + path.string() + "\"";
}

void replace(const fs::path& file, const fs::path& with) {
  fs::copy_file(with, file, fs::copy_options::overwrite_existing);
}

struct World {
  World() {
    for (std::size_t number = 0; number < group.size(); ++number) {
      const auto files = authority.issue("node" + std::to_string(number), "IP:127.0.0.1");
      group[number].configure({{"RaftSSLCAFile", quoted(authority.certificate())},
                               {"RaftSSLCertFile", quoted(files.certificate)},
                               {"RaftSSLPrivateKeyFile", quoted(files.key)}});
    }
  }

  [[nodiscard]] fs::path folder(const std::string& name) const {
    fs::create_directory(directory.path() / name);
    return directory.path() / name;
  }
  // With a certificate of another authority, or a late one, in the place of the server's own.
  void spoil(std::size_t number, const test::CertificateFiles& files) const {
    const auto own = folder("ours") / ("node" + std::to_string(number));
    replace(own.string() + ".pem", files.certificate);
    replace(own.string() + "-key.pem", files.key);
  }
  [[nodiscard]] bool says(std::size_t number, const std::string& text) {
    const bool said = support::wait_until([&] { return contains(group[number].log(), text); }, 20s);
    if (!said) WARN(group[number].log());
    return said;
  }

  sandbox::TemporaryDirectory directory;
  test::CertificateAuthority authority{folder("ours")};
  test::CertificateAuthority stranger{folder("strange")};
  GroupOfServers group{3};
};

}  // namespace

TEST_CASE("the doctor says of each peer whether this node and it accept each other's certificates, and why not") {
  World world;
  world.group.start();
  const auto examined = world.group.leader();
  const auto other = world.group.follower();
  const auto peer = "peer " + world.group.raft_address(other) + ": ";
  const auto report = [&](std::size_t number) {
    const auto run = e2e::run({.command = {e2e::program("orchestrator"), "-config",
                                           world.group[number].configuration_file().string(), "doctor"},
                               .environment = {}});
    INFO(run.errors);
    return run.output;
  };
  const auto says = [&](std::size_t number, const std::string& line) {
    const auto text = report(number);
    CAPTURE(text, line);
    CHECK(contains(text, line));
  };
  says(examined, "ok      " + peer + "a node of the group answers, and accepts this node's certificate\n");
  world.spoil(other, world.authority.issue("late", "IP:127.0.0.1", test::Validity::ended_an_hour_ago));
  says(examined, "error   " + peer);
  says(examined, "certificate refused: certificate has expired");
  says(examined, "-> give that node a certificate that an authority of RaftSSLCAFile has signed and that is valid now");
  // From there it is this node that refuses.
  says(other, "error   peer " + world.group.raft_address(examined) + ": ");
  says(other, "alert certificate expired");
  says(other, "-> that node refuses this one: look at RaftSSLCertFile here and RaftSSLCAFile there");
  world.spoil(other, world.stranger.issue("impostor", "IP:127.0.0.1"));
  says(examined, "certificate refused: ");
  world.spoil(other, world.authority.issue("misnamed", "DNS:orc9.example.com"));
  says(examined, "warning " + peer);
  says(examined, "is not for '127.0.0.1'");
  // The server takes no notice of the doctor.
  CHECK_FALSE(contains(world.group[other].log(), "doctor"));

  world.spoil(other, world.authority.issue("good", "IP:127.0.0.1"));
  world.group[other].kill();
  world.group[other].configure(
      {{"RaftSSLCAFile", R"("")"}, {"RaftSSLCertFile", R"("")"}, {"RaftSSLPrivateKeyFile", R"("")"}});
  says(other, "error   peer " + world.group.raft_address(examined) + ": ");
  says(other, "demand TLS (the RaftSSL... keys)");
  world.group[other].start();
  says(examined, "-> set the RaftSSL... keys on all nodes or on none");
}

TEST_CASE("three servers with certificates of one authority are a group that fails over") {
  World world;
  world.group.start();
  const auto first = world.group.leader();
  CHECK_FALSE(contains(world.group[first].log(), "without TLS"));
  world.group[first].kill();
  CHECK(world.group.leader() != first);
  world.group[first].start();
  CHECK(world.group.has_members(3));
}

TEST_CASE("a server without a proper certificate is kept out until it has one, and all say why") {
  World world;
  world.group.start();
  const auto victim = world.group.follower();
  const auto good = world.authority.issue("renewed", "IP:127.0.0.1");
  world.group[victim].kill();
  std::string reason;
  std::string own_view;
  SECTION("of another authority") {
    world.spoil(victim, world.stranger.issue("impostor", "IP:127.0.0.1"));
    reason = "certificate refused: certificate signature failure";  // both authorities have one name
    own_view = "alert decrypt error";
  }
  SECTION("one that has expired") {
    world.spoil(victim, world.authority.issue("late", "IP:127.0.0.1", test::Validity::ended_an_hour_ago));
    reason = "certificate refused: certificate has expired";
    own_view = "alert certificate expired";
    const auto doctor = e2e::run({.command = {e2e::program("orchestrator"), "-config",
                                              world.group[victim].configuration_file().string(), "doctor"},
                                  .environment = {}});
    CHECK(doctor.exit_status == 1);
    CHECK(contains(doctor.output, "expired"));
  }
  world.group[victim].start();
  const auto leader = world.group.leader();
  CHECK(world.says(leader, reason));
  CHECK(world.says(victim, own_view));
  CHECK(world.group[victim].get("raft-health").status == 500);
  // New connections take the new files, without a restart.
  world.spoil(victim, good);
  CHECK(world.group.has_members(3));
  CHECK(support::wait_until([&] { return world.group[victim].get("raft-health").status == 200; }, 20s));
}

TEST_CASE("a server without TLS and those with it do not understand each other, and say so") {
  World world;
  world.group.start();
  const auto victim = world.group.follower();
  world.group[victim].kill();
  world.group[victim].configure(
      {{"RaftSSLCAFile", R"("")"}, {"RaftSSLCertFile", R"("")"}, {"RaftSSLPrivateKeyFile", R"("")"}});
  world.group[victim].start();
  CHECK(world.says(world.group.leader(), "TLS handshake: "));
  CHECK(world.says(victim, "cannot communicate with "));
  CHECK(world.group[victim].get("raft-health").status == 500);
}

TEST_CASE("a certificate that is not there is named when the server starts") {
  World world;
  world.group[0].configure({{"RaftSSLCertFile", quoted("/nowhere/node0.pem")}});
  CHECK_THROWS_WITH(world.group[0].start(), Catch::Contains("/nowhere/node0.pem"));
}

TEST_CASE("a certificate of the same authority joins only once RaftSSLValidNames has its name") {
  const test::Certificate authority({.name = "authority"});
  const test::Certificate member({.alternative_names = "DNS:orc1.example.com"}, &authority);
  const test::Certificate wiki({.alternative_names = "DNS:wiki.example.com"}, &authority);
  const auto settings = [&](const test::Certificate& own) {
    return e2e::Settings{{"RaftSSLCAFile", e2e::quoted(authority.certificate_file())},
                         {"RaftSSLCertFile", e2e::quoted(own.certificate_file())},
                         {"RaftSSLPrivateKeyFile", e2e::quoted(own.key_file())}};
  };
  GroupOfServers group(1, settings(member));
  group[0].configure({{"AuthenticationMethod", R"("none")"}});
  CHECK(contains(group.command(0, {"check-config"}).output, "warning: RaftSSLValidNames"));
  group[0].configure({{"RaftSSLValidNames", R"(["orc1.example.com"])"}});
  CHECK_FALSE(contains(group.command(0, {"check-config"}).output, "RaftSSLValidNames"));
  group[0].configure({{"AuthenticationMethod", R"("")"}});
  group.start();
  const auto newcomer = group.add(settings(wiki));
  group[newcomer].start();
  CHECK(support::wait_until([&] { return contains(group[0].log(), "none of the permitted names"); }, 20s));
  CHECK_FALSE(contains(group[0].get("raft-status").body, group.raft_address(newcomer)));
  CHECK(contains(group.command(newcomer, {"doctor"}).output, "to RaftSSLValidNames on that node"));
  REQUIRE(group[0].stop() == 0);
  group[0].configure({{"RaftSSLValidNames", R"(["orc1.example.com", "wiki.example.com"])"}});
  group[0].start();
  CHECK(group.has_members(2));
}
