// Names, JSON and completion on the command line, with real servers.
#include <boost/json/parse.hpp>

#include "failover/watched_cluster.hpp"

namespace {

using Catch::Matchers::Contains;
using Catch::Matchers::EndsWith;

// Runs the program's completion function in bash, for the last of the words.
std::string completed(const std::string& program, const std::string& words, const std::string& api = {}) {
  const std::string script = R"bash(source <("$0" -completion bash)
      eval "COMP_WORDS=(\"\$0\" $2)"
      COMP_CWORD=$((${#COMP_WORDS[@]} - 1))
      "_${1/-/_}"
      echo -n "${COMPREPLY[*]}")bash";
  e2e::ProgramCall call;
  call.command = {"/bin/bash", "-c", script, e2e::program(program), program, words};
  call.environment = {{"ORCHESTRATOR_API", api}, {"ORCHESTRATOR_TIMEOUT", "20"}};
  return e2e::run(call).output;
}

}  // namespace

TEST_CASE("A cluster's alias is enough to recover its master and to rejoin the old one") {
  e2e::WatchedCluster shop;
  shop.start({{"InstancePollSeconds", "1"}, {"RecoverMasterClusterFilters", "[]"}, {"AuditToBackendDB", "true"}});
  const auto old_master = shop.servers[0].endpoint();
  CHECK(shop.node.answer({"which-master", "shop"}) == old_master + "\n");
  CHECK_THAT(shop.node.client({"recover", "shop"}).errors, Contains("nothing to recover: " + old_master));
  CHECK_THAT(shop.node.client({"rebuild", "shop"}).errors, Contains("shop is a cluster; rebuild needs one of"));

  shop.servers[0].kill();
  REQUIRE(shop.shows({"replication-analysis"}, 0, "DeadMaster"));
  const auto promoted = shop.node.answer({"recover", "shop"});
  const auto master = shop.servers[shop.master()].endpoint();
  CHECK(promoted == master + "\n");
  CHECK(shop.shows({"audit", "shop"}, 0, "\trecover\t" + old_master));
  CHECK(shop.shows({"audit-recovery", master}, 0, "DeadMaster of " + old_master));

  std::ofstream(shop.servers[0].directory() / "my.cnf", std::ios::app) << "\n[mysqld]\nread_only=ON\n";
  shop.servers[0].start();
  CHECK(shop.shows({"rejoin", "shop"}, 0, master));
  CHECK(shop.shows({"which-replicas", "shop"}, 0, old_master));
}

TEST_CASE("The names of a running cluster are suggested, completed and listed as JSON") {
  e2e::WatchedCluster shop;
  shop.start();
  const auto master = shop.servers[0].endpoint();
  for (const char* command :
       {"audit", "audit-recovery", "recover", "switchover", "topology", "undrain", "which-replicas"}) {
    CAPTURE(command);
    const auto run = shop.node.client({command, "shpo"});
    CHECK(run.exit_status == 1);
    CHECK_THAT(run.errors, EndsWith("Did you mean 'shop'?\n"));
  }
  const auto refused = shop.node.client({"rejoin", master});
  CHECK(refused.exit_status == 1);
  CHECK_THAT(refused.errors, !Contains("Did you mean") && !Contains("lists the"));
  CHECK(shop.node.answer({"tags", master}).empty());
  CHECK(shop.node.answer({"-c", "which-replicas", "-i", "shpo"}).empty());

  const auto tree = boost::json::parse(shop.node.answer({"topology", "shop", "--json"}));
  CHECK(tree.at("Details").is_string());
  CHECK(tree.at("Servers").as_array().size() == shop.servers.size());
  for (const auto& server : tree.at("Servers").as_array()) {
    CHECK((server.at("Source").is_null() ? server.at("Server") : server.at("Source")) == master.c_str());
  }

  CHECK(completed("orchestrator-client", "switchover s", shop.node.url()) == "shop");
  CHECK_THAT(completed("orchestrator-client", "drain ''", shop.node.url()), Contains(master) && !Contains("shop"));
}

TEST_CASE("The flags of setup are completed") {
  CHECK(completed("orchestrator", "setup db1 --semi") == "--semi-sync");
  CHECK(completed("orchestrator", "setup db1 --semi-sync w") == "wait");
  CHECK(completed("orchestrator", "setup") == "setup");
}
