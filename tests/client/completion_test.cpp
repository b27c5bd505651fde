// What completion offers for the words that bash passes.
#include "client/completion.hpp"

#include <algorithm>

#include "catch.hpp"
#include "http_server.hpp"

namespace {

// Blanks separate the words, in both directions.
std::string offered(std::string words, const std::string& api = "no://node") {
  std::ranges::replace(words, ' ', '\n');
  auto text =
      orchestrator::client::complete_words(words + "\n", {{"ORCHESTRATOR_API", api}, {"ORCHESTRATOR_TIMEOUT", "20"}});
  std::ranges::replace(text, '\n', ' ');
  return text;
}

}  // namespace

TEST_CASE("commands, their own options and fixed values are completed without a node", "[client]") {
  CHECK(offered("swi") == "switch-site switchover ");
  CHECK(offered("-c topology-t") == "topology-tabulated topology-tags ");
  CHECK(offered("help conn") == "connection ");
  CHECK(offered("pause shop --") == "--duration --help --json --owner --reason ");
  CHECK(offered("pause shop --ca") == "--ca-file ");
  CHECK(offered("-c topology -al") == "-alias ");
  CHECK(offered("rebuild db1 : 3306 --method ") == "copy rewind ");
  CHECK(offered("rebuild db1 --method =") == "copy rewind ");
  CHECK(offered("rebuild db1 --method = r") == "rewind ");
  CHECK(offered("switchover shop --allow cycle,semi") == "cycle,semi-sync ");
  CHECK(offered("register-candidate db1 m") == "must_not ");
  for (const char* words : {"topology ", "topology shop ", "nonsense ", "status -b ", ":", "="}) {
    CAPTURE(words);
    CHECK(offered(words).empty());
  }
}

TEST_CASE("a name that a shell or the client would interpret is not offered", "[client]") {
  const client_test::HttpServer server([](const std::string&) {
    return client_test::json(R"([{"ClusterName":"a:1","ClusterAlias":"shop"},{"ClusterName":"b:1","ClusterAlias":"a;b"},
      {"ClusterName":"c:1","ClusterAlias":"--force"},{"ClusterName":"d:1","ClusterAlias":"x\ny"}])");
  });
  CHECK(offered("switchover ", server.url()) == "shop ");
}
