// The values of a recovery as commands see them.
#include "hooks/hook_values.hpp"

#include <algorithm>

#include "catch.hpp"
#include "hooks/hook_list.hpp"

namespace orchestrator {
namespace {

std::string text_of(const HookValues& values, std::string_view variable) {
  const auto texts = hook_texts(values);
  const auto found =
      std::find_if(texts.begin(), texts.end(), [&](const auto& text) { return text.variable == variable; });
  return found == texts.end() ? "(none)" : found->text;
}

}  // namespace

TEST_CASE("Values have the names and forms of the Go program") {
  HookValues values{.failure_type = "DeadMaster",
                    .instance_type = FailedInstanceType::co_master,
                    .failed = {"db1", 3307},
                    .replicas = {{"db2", 3306}, {"::1", 3306}},
                    .auto_master_recovery = true};
  CHECK(text_of(values, "ORC_FAILURE_TYPE") == "DeadMaster");
  CHECK(text_of(values, "ORC_INSTANCE_TYPE") == "co-master");
  CHECK(text_of(values, "ORC_IS_MASTER") == "false");
  CHECK(text_of(values, "ORC_IS_CO_MASTER") == "true");
  CHECK(text_of(values, "ORC_FAILED_PORT") == "3307");
  CHECK(text_of(values, "ORC_COUNT_REPLICAS") == "2");
  CHECK(text_of(values, "ORC_REPLICA_HOSTS") == "db2:3306,[::1]:3306");
  CHECK(text_of(values, "ORC_COUNT_LOST_REPLICAS") == "0");
  CHECK(text_of(values, "ORC_LOST_REPLICAS").empty());
  CHECK(text_of(values, "ORC_AUTO_MASTER_RECOVERY") == "true");
  CHECK(text_of(values, "ORC_SUCCESSOR_HOST") == "(none)");
  values.successor = {{"db2", 3306}, "two", "mysql-bin.000042:4711"};
  CHECK(text_of(values, "ORC_SUCCESSOR_HOST") == "db2");
  CHECK(text_of(values, "ORC_SUCCESSOR_ALIAS") == "two");
  CHECK(text_of(values, "ORC_SUCCESSOR_BINLOG_COORDINATES") == "mysql-bin.000042:4711");
}

TEST_CASE("Every value can be passed to a process, and none is an option") {
  HookValues values{.failed = {"-oProxyCommand=reboot", 1}};
  values.cluster_alias = std::string("a\0b", 3);
  values.replicas.assign(20'000, {"db-with-a-long-name.example.com", 3306});
  CHECK(text_of(values, "ORC_FAILED_HOST") == "_oProxyCommand=reboot");
  CHECK(text_of(values, "ORC_FAILURE_CLUSTER_ALIAS") == "ab");
  CHECK(text_of(values, "ORC_REPLICA_HOSTS").size() == 100'000);
}

TEST_CASE("of a command only a plain first word may be shown") {
  const HookList list{
      .commands = {" /usr/bin/move-vip.sh --password secret", "TOKEN=secret notify", "$(cat secret)", ""}};
  CHECK(programs_of(list) == std::vector<std::string>{"/usr/bin/move-vip.sh", "", "", ""});
}

}  // namespace orchestrator
