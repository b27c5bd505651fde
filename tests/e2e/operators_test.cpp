// What operators say of instances and clusters survives restarts and shows everywhere.
#include <fcntl.h>
#include <sys/stat.h>
#include <unistd.h>

#include <fstream>
#include <iterator>
#include <string>

#include "catch.hpp"
#include "running_server.hpp"
#include "sandbox/consul.hpp"
#include "sandbox/topology.hpp"
#include "text.hpp"
#include "wait_until.hpp"

namespace {

using namespace std::chrono_literals;
using e2e::contains;
using e2e::RunningServer;

sandbox::Layout pair() {
  static_cast<void>(sandbox::found_or_skip(sandbox::find_mariadb()));
  auto layout = sandbox::star(2);
  layout.flavour = sandbox::Flavour::mariadb;
  return layout;
}

std::string text_of(const std::filesystem::path& file) {
  std::ifstream stream(file);
  return {std::istreambuf_iterator<char>(stream), {}};
}

}  // namespace

TEST_CASE("downtime, maintenance, candidates, tags and the switch of recoveries survive a restart and a crash") {
  sandbox::Topology topology(pair());
  RunningServer server(e2e::Settings{{"AuditToBackendDB", "true"}});
  server.start();
  REQUIRE(server.discover(topology.master(), 2));
  const auto replica = topology.at("node2").endpoint();
  const auto line = replica + "\n";
  CHECK(server.answer({"-c", "begin-downtime", "-i", replica, "-o", "me", "-r", "new disk", "-u", "1h"}) == line);
  CHECK(server.answer({"-c", "begin-maintenance", "-i", replica, "-o", "me", "-r", "why"}) == line);
  CHECK(server.answer({"-c", "register-candidate", "-i", replica, "-R", "prefer"}) == line);
  CHECK(server.answer({"-c", "tag", "-i", replica, "-t", "role=backup"}) == line);
  CHECK(server.answer({"-c", "disable-global-recoveries"}) == "disabled\n");
  const auto all_is_there = [&] {
    const auto instance = server.instance(topology.at("node2"));
    CHECK(contains(instance, R"("IsDowntimed":true,"DowntimeReason":"new disk","DowntimeOwner":"me")"));
    CHECK(contains(instance, R"("IsCandidate":true,"PromotionRule":"prefer")"));
    CHECK(server.answer({"-c", "downtimed"}) == line);
    CHECK(server.answer({"-c", "in-maintenance", "-i", replica}) == line);
    CHECK(server.answer({"-c", "tagged", "-t", "role=backup"}) == line);
    CHECK(server.answer({"-c", "check-global-recoveries"}) == "disabled\n");
    CHECK(contains(server.answer({"-c", "topology", "-i", replica}), ",downtimed]"));
    CHECK(contains(server.answer({"-c", "topology-tags", "-i", replica}), "[role=backup]"));
    CHECK(contains(server.get("audit").body, R"("AuditType":"begin-downtime")"));
  };
  all_is_there();
  const auto second = server.client({"-c", "begin-maintenance", "-i", replica, "-o", "you", "-r", "too"});
  CHECK(second.exit_status == 1);
  CHECK(contains(second.errors, "Cannot begin maintenance for instance: " + replica + "; maintenance reason: too"));
  REQUIRE(server.stop() == 0);
  server.start();
  all_is_there();
  server.kill();
  server.start();
  all_is_there();

  CHECK(server.answer({"-c", "end-downtime", "-i", replica}) == line);
  CHECK(server.answer({"-c", "downtimed"}).empty());
  CHECK(server.answer({"-c", "end-maintenance", "-i", replica}) == line);
  CHECK(server.answer({"-c", "in-maintenance", "-i", replica}).empty());
  CHECK(server.answer({"-c", "untag-all", "-t", "role=backup"}) == line);
}

TEST_CASE("an alias that an operator gives counts at once, after a restart, and no more when it is taken away") {
  sandbox::Topology topology(pair());
  RunningServer server(e2e::Settings{{"ClusterNameToAlias", R"({".*": "shop"})"}});
  server.start();
  REQUIRE(server.discover(topology.master(), 2));
  const auto master = topology.master().endpoint();
  CHECK(server.get("set-cluster-alias/" + master + "?alias=store").status == 200);
  CHECK(server.answer({"-c", "which-cluster-alias", "-i", master}) == "store\n");
  CHECK(server.answer({"-c", "which-cluster-master", "-alias", "store"}) == master + "\n");
  CHECK(server.client({"-c", "which-cluster-master", "-alias", "shop"}).exit_status == 1);
  REQUIRE(server.stop() == 0);
  server.start();
  CHECK(server.answer({"-c", "which-cluster-alias", "-i", master}) == "store\n");
  CHECK(server.get("set-cluster-alias/store?alias=").status == 200);
  CHECK(server.answer({"-c", "which-cluster-alias", "-i", master}) == "shop\n");
  REQUIRE(server.stop() == 0);
  server.start();
  CHECK(server.answer({"-c", "which-cluster-alias", "-i", master}) == "shop\n");
}

TEST_CASE("what is in pools is printed as the former program did, by cluster, alias and pool") {
  sandbox::Topology topology(pair());
  RunningServer server(e2e::Settings{{"ClusterNameToAlias", R"({".*": "shop"})"}});
  server.start();
  REQUIRE(server.discover(topology.master(), 2));
  const auto master = topology.master().endpoint();
  const auto replica = topology.at("node2").endpoint();
  CHECK(server.answer({"-c", "submit-pool-instances", "-l", "w/eb", "-i", replica}) == "w/eb\n");
  CHECK(server.answer({"-c", "submit-pool-instances", "-l", "all", "-i", master}) == "all\n");
  const auto all = master + "\tshop\tall\t" + master + "\n";
  const auto web = master + "\tshop\tw/eb\t" + replica + "\n";
  CHECK(server.answer({"-c", "cluster-pool-instances"}) == all + web);
  CHECK(server.answer({"-c", "cluster-pool-instances", "-alias", "shop", "-l", "w/eb"}) == web);
  CHECK(server.client({"-c", "cluster-pool-instances", "-alias", "nowhere"}).exit_status == 1);
}

TEST_CASE("audit lines go to the file that the configuration names") {
  sandbox::Topology topology(pair());
  RunningServer server;
  const auto file = server.directory() / "audit";
  server.configure({{"AuditLogFile", "\"" + file.string() + "\""}});
  server.start();
  REQUIRE(server.discover(topology.master(), 2));
  const auto& replica = topology.at("node2");
  static_cast<void>(server.answer({"-c", "register-candidate", "-i", replica.endpoint(), "-R", "must_not"}));
  const auto line = "\tregister-candidate\t" + replica.host() + "\t" + std::to_string(replica.port()) + "\t[" +
                    topology.master().endpoint() + "]\tmust_not\t\n";
  CHECK(support::wait_until([&] { return contains(text_of(file), line); }, 10s));
  CHECK(server.get("audit").body == "[]");
  CHECK(contains(server.client({"audit"}).errors, "only if AuditToBackendDB is true"));
}

TEST_CASE("an audit file that blocks stops nothing, and gets its lines when it does not block any more") {
  RunningServer server;
  const auto fifo = server.directory() / "audit";
  REQUIRE(::mkfifo(fifo.c_str(), 0600) == 0);
  server.configure({{"AuditLogFile", "\"" + fifo.string() + "\""}});
  server.start();
  const auto downtime = [&](int number) {
    return server.get("begin-downtime/db" + std::to_string(number) + "/3306/me/why").status;
  };
  for (int number = 0; number < 20; ++number) {
    CHECK(downtime(number) == 200);
  }
  CHECK(server.get("health").status == 200);
  const int reader = ::open(fifo.c_str(), O_RDONLY | O_NONBLOCK | O_CLOEXEC);
  REQUIRE(reader >= 0);
  std::string received;
  const auto all_came = [&] {
    char piece[4096];
    const auto size = ::read(reader, piece, sizeof piece);
    received.append(piece, size > 0 ? static_cast<std::size_t>(size) : 0);
    return contains(received, "\tdb19\t");
  };
  CHECK(support::wait_until(all_came, 10s));
  std::size_t last = 0;
  for (int number = 0; number < 20; ++number) {
    const auto at = received.find("\tbegin-downtime\tdb" + std::to_string(number) + "\t3306\t");
    CAPTURE(number);
    CHECK((at != std::string::npos && at >= last));
    last = at;
  }
  ::close(reader);
  CHECK(downtime(20) == 200);
  CHECK(server.stop() == 0);
  CHECK(server.logs("1 audit lines were not written, because their file blocks"));
}

TEST_CASE("masters are published under the alias that an operator gave") {
  sandbox::ConsulAgent consul(sandbox::found_or_skip(sandbox::find_consul()));
  sandbox::Topology topology(pair());
  RunningServer server(e2e::Settings{{"ConsulAddress", "\"" + consul.address() + "\""}});
  server.start();
  REQUIRE(server.discover(topology.master(), 2));
  const auto master = topology.master().endpoint();
  REQUIRE(server.get("set-cluster-alias/" + master + "?alias=store").status == 200);
  CHECK(support::wait_until(
      [&] {
        return sandbox::http_request({.port = consul.http_port(), .target = "/v1/kv/mysql/master/store?raw"}).body ==
               master;
      },
      10s));
}
