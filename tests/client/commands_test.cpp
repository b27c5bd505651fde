// Tests of the command table: names, paths, needed options.
#include "client/commands.hpp"

#include <algorithm>
#include <set>

#include "catch.hpp"
#include "client/arguments.hpp"
#include "client/option_check.hpp"
#include "client/typed_commands.hpp"
#include "orchestrator/detail/text.hpp"
#include "topology/remedy.hpp"

using namespace orchestrator::client;

namespace {

std::string path_of(std::string_view name, const Options& options) {
  const auto command = find_command(name);
  if (!command) return "error: " + command.error().message;
  const auto path = request_path(*command, options);
  return path ? *path : "error: " + path.error().message;
}

}  // namespace

TEST_CASE("each command requests its path", "[client]") {
  const Options options{.instance = "db1:3307",
                        .destination = "db4",
                        .path = "/clusters-info?x=1",
                        .owner = "me",
                        .reason = "new disk",
                        .promotion_rule = "prefer",
                        .tag = "a",
                        .pool = "web",
                        .hostname = "db2",
                        .file = "state.backup",
                        .key = "mysql/master/a",
                        .store = "dc2",
                        .name = "ci",
                        .role = "viewer",
                        .uid = "ab12",
                        .kill = "db1,db2"};
  const std::vector<std::pair<std::string, std::string>> expected{
      {"access-token", "access-token?owner=me"},
      {"api", "clusters-info?x=1"},
      {"discover", "discover/db1/3307"},
      {"async-discover", "async-discover/db1/3307"},
      {"forget", "forget/db1/3307"},
      {"forget-cluster", "forget-cluster/db1:3307"},
      {"clusters", "clusters-info"},
      {"clusters-alias", "clusters-info"},
      {"all-clusters-masters", "masters"},
      {"topology", "topology/db1:3307"},
      {"topology-tabulated", "topology-tabulated/db1:3307"},
      {"which-cluster", "cluster-info/db1:3307"},
      {"which-cluster-alias", "cluster-info/db1:3307"},
      {"which-cluster-domain", "cluster-info/db1:3307"},
      {"which-cluster-master", "master/db1:3307"},
      {"which-cluster-instances", "cluster/db1:3307"},
      {"dominant-dc", "masters"},
      {"instance", "instance/db1/3307"},
      {"which-instance", "instance/db1/3307"},
      {"which-master", "instance/db1/3307"},
      {"which-replicas", "instance-replicas/db1/3307"},
      {"which-broken-replicas", "instance-replicas/db1/3307"},
      {"which-gtid-errant", "instance/db1/3307"},
      {"is-replicating", "instance/db1/3307"},
      {"is-replication-stopped", "instance/db1/3307"},
      {"search", "search?s=db1:3307"},
      {"find", "all-instances"},
      {"all-instances", "all-instances"},
      {"submit-masters-to-kv-stores", "submit-masters-to-kv-stores"},
      {"topology-tags", "topology-tags/db1:3307"},
      {"snapshot-topologies", "snapshot-topologies"},
      {"bulk-instances", "bulk-instances"},
      {"downtimed", "downtimed/db1:3307"},
      {"which-downtimed-instances", "downtimed/db1:3307"},
      {"begin-downtime", "begin-downtime/db1/3307/me/new%20disk/10m"},
      {"end-downtime", "end-downtime/db1/3307"},
      {"begin-maintenance", "begin-maintenance/db1/3307/me/new%20disk"},
      {"end-maintenance", "end-maintenance/db1/3307"},
      {"in-maintenance", "in-maintenance/db1/3307"},
      {"register-candidate", "register-candidate/db1/3307/prefer"},
      {"bulk-promotion-rules", "bulk-promotion-rules"},
      {"register-hostname-unresolve", "register-hostname-unresolve/db1/3307/db2"},
      {"deregister-hostname-unresolve", "deregister-hostname-unresolve/db1/3307"},
      {"tags", "tags/db1/3307"},
      {"tag-value", "tag-value/db1/3307?tag=a"},
      {"tagged", "tagged?tag=a"},
      {"tag", "tag/db1/3307?tag=a"},
      {"untag", "untag/db1/3307?tag=a"},
      {"untag-all", "untag-all?tag=a"},
      {"submit-pool-instances", "submit-pool-instances/web?instances=db1:3307"},
      {"cluster-pool-instances", "cluster-pool-instances?cluster=db1:3307&pool=web"},
      {"which-heuristic-cluster-pool-instances", "heuristic-cluster-pool-instances/db1:3307/web"},
      {"replication-analysis", "replication-analysis"},
      {"explain", "explain/db1:3307"},
      {"failover-readiness", "failover-readiness/db1:3307?fresh=true"},
      {"kv-status", "kv-status/db1:3307"},
      {"audit-recovery", "audit-recovery"},
      {"recover", "recover/db1/3307/db4/3306"},
      {"recover-lite", "recover-lite/db1/3307/db4/3306"},
      {"force-master-failover", "force-master-failover/db1:3307"},
      {"force-master-takeover", "force-master-takeover/db1:3307/db4/3306"},
      {"make-master", "make-master/db1/3307"},
      {"create-api-token", "create-api-token?name=ci&role=viewer"},
      {"api-tokens", "api-tokens"},
      {"revoke-api-token", "revoke-api-token?name=ci"},
      {"resolve", "resolve/db1/3307"},
      {"show-resolve-hosts", "hostname-resolve-cache"},
      {"show-unresolve-hosts", "all-instances"},
      {"reset-hostname-resolve-cache", "reset-hostname-resolve-cache"},
      {"which-cluster-osc-replicas", "cluster-osc-replicas/db1:3307"},
      {"which-cluster-osc-running-replicas", "cluster-osc-replicas/db1:3307"},
      {"which-cluster-gh-ost-replicas", "cluster-gh-ost-replicas/db1:3307"},
      {"get-cluster-heuristic-lag", "cluster-info/db1:3307"},
      {"which-heuristic-domain-instance", "master/db1:3307"},
      {"set-heuristic-domain-instance", "master/db1:3307"},
      {"instance-status", "instance/db1/3307"},
      {"active-nodes", "health"},
      {"ack-all-recoveries", "ack-all-recoveries?comment=new%20disk"},
      {"accept-data", "accept-data/db1/3307?comment=new%20disk"},
      {"ack-errant-transactions", "ack-errant-transactions/db1/3307?comment=new%20disk"},
      {"drain", "drain?instances=db1:3307&owner=me"},
      {"undrain", "undrain?instances=db1:3307"},
      {"retire", "retire?instances=db1:3307&owner=me"},
      {"protect", "protect/db1:3307?owner=me"},
      {"unprotect", "unprotect/db1:3307"},
      {"pause", "pause/db1:3307?owner=me&reason=new%20disk"},
      {"resume", "resume/db1:3307"},
      {"reload", "reload-nodes"},
      {"ack-lost-protection", "ack-lost-protection/db1:3307?comment=new%20disk"},
      {"set-cluster-alias", "set-cluster-alias/db1:3307?alias=ci"},
      {"ack-cluster-recoveries", "ack-recovery/cluster/db1:3307?comment=new%20disk"},
      {"ack-instance-recoveries", "ack-recovery/instance/db1/3307?comment=new%20disk"},
      {"which-lost-in-recovery", "downtimed/db1:3307"},
      {"disable-global-recoveries", "disable-global-recoveries"},
      {"enable-global-recoveries", "enable-global-recoveries"},
      {"check-global-recoveries", "check-global-recoveries"},
      {"raft-leader", "raft-leader"},
      {"raft-leader-hostname", "health"},
      {"raft-health", "raft-health"},
      {"backup", "raft-backup"},
      {"raft-status", "raft-status"},
      {"raft-add-peer", "raft-add-peer/db2"},
      {"raft-remove-peer", "raft-remove-peer/db2"},
      {"retire-kv-key", "retire-kv-key?key=mysql%2Fmaster%2Fa"},
      {"retire-kv-store", "retire-kv-store?store=dc2"},
      {"what-if", "what-if?kill=db1%2Cdb2"},
      {"audit-recovery-steps", "v3/recoveries/ab12/steps"},
      {"status", "failover-readiness/db1:3307"},
      {"audit", "audit/instance/db1/3307"},
      {"proxysql-test", "proxysql-servers"},
      {"proxysql-servers", "proxysql-servers"},
      {"raft-elect-leader", "raft-yield-hint/db2"},
  };
  for (const auto& [name, path] : expected) {
    CAPTURE(name);
    CHECK(path_of(name, options) == path);
  }
  // help and which-api request nothing, and the three commands for sites and the three
  // for operations have no legacy route.
  const auto others = std::ranges::count_if(commands(), [](const Command& each) { return each.operation == nullptr; });
  CHECK(static_cast<std::size_t>(others) == expected.size() + 8);
}

TEST_CASE("an operation's path follows from its row", "[client]") {
  Options all{
      .instance = "db1", .destination = "db2", .query = "DO 1", .binlog = "bin.07:4", .seconds = "5", .process = "9"};
  all.source = "legacy";
  for (const Command& command : commands()) {
    if (command.operation == nullptr || command.name == "switchover") continue;  // a synonym
    CHECK_THAT(path_of(command.name, all),
               Catch::StartsWith(std::string(command.name) + "/db1") && Catch::Contains("?report=true"));
  }
  CHECK(path_of("rejoin", all) == "rejoin/db1/3306?report=true");
  CHECK(path_of("relocate-below", all) == "relocate/db1/3306/db2/3306?report=true");
  CHECK(path_of("graceful-master-takeover", all) == "graceful-master-takeover/db1/db2/3306?report=true");
  CHECK(path_of("graceful-master-takeover", {.alias = "a"}) == "graceful-master-takeover/a?report=true");
  CHECK(path_of("delay-replication", all) == "delay-replication/db1/3306/5?report=true");
  CHECK(path_of("kill-query", all) == "kill-query/db1/3306/9?report=true");
  CHECK(path_of("master-equivalent", all) == "master-equivalent/db1/3306/bin.07/4?report=true");
  CHECK(path_of("master-pos-wait", all) == "master-pos-wait/db1/3306?report=true&value=bin.07:4");
  CHECK(path_of("find-binlog-entry", all) == "find-binlog-entry/db1/3306?report=true&value=DO%201");
  CHECK(path_of("purge-binary-logs", {.instance = "db1", .binlog = "latest"}) ==
        "purge-binary-logs/db1/3306/latest?report=true");
  CHECK(path_of("move-up-replicas",
                {.instance = "db1", .pattern = "a|b", .channel = "c", .dry_run = true, .force = true}) ==
        "move-up-replicas/db1/3306?report=true&channel=c&pattern=a%7Cb&dry-run=true&force=true");
  CHECK(path_of("relocate", {.instance = "db1"}) == "error: destination must be provided (-d HOST[:PORT])");
  CHECK(path_of("master-equivalent", {.instance = "db1", .binlog = "bin.07"}) ==
        "error: coordinates must be provided (-n FILE:POSITION)");
  CHECK(path_of("make-master", {.instance = "db1", .dry_run = true}) ==
        "error: Command 'make-master' has no --dry-run; nothing was done");
}

TEST_CASE("every part of a path is encoded", "[client]") {
  CHECK(path_of("topology", {.alias = "a/b c"}) == "topology/a%2Fb%20c");
  CHECK(path_of("topology", {.instance = "[::1]:3306"}) == "topology/%5B::1%5D:3306");
  CHECK(path_of("instance", {.instance = "::1"}) == "instance/::1/3306");
  CHECK(path_of("instance", {.instance = "[::1]:3307"}) == "instance/::1/3307");
  CHECK(path_of("instance", {.instance = "a/../b?x#y"}) == "instance/a%2F..%2Fb%3Fx%23y/3306");
  CHECK(path_of("search", {.instance = "5.7 & more"}) == "search?s=5.7%20%26%20more");
  CHECK(path_of("api", {.path = "cluster/my cluster\r\nX: y"}) == "cluster/my%20cluster%0D%0AX:%20y");
}

TEST_CASE("options choose the cluster, the port and the text", "[client]") {
  CHECK(path_of("which-cluster", {.instance = "db1", .alias = "main"}) == "cluster-info/main");
  CHECK(path_of("which-cluster", {.instance = "db1", .default_port = 3399}) == "cluster-info/db1");
  CHECK(path_of("instance", {.instance = "db1", .default_port = 3399}) == "instance/db1/3399");
  CHECK(path_of("search", {.instance = "db1", .pattern = "db2"}) == "search?s=db2");
  CHECK(path_of("submit-masters-to-kv-stores", {.instance = "db1"}) == "submit-masters-to-kv-stores");
  CHECK(path_of("submit-masters-to-kv-stores", {.alias = "my cluster"}) == "submit-masters-to-kv-stores/my%20cluster");
}

TEST_CASE("options go where the command wants them", "[client]") {
  CHECK(path_of("downtimed", {}) == "downtimed");
  CHECK(path_of("downtimed", {.alias = "main"}) == "downtimed/main");
  CHECK(path_of("begin-downtime", {.instance = "db1", .owner = "a b", .reason = "why? 100% sure", .duration = "1d"}) ==
        "begin-downtime/db1/3306/a%20b/why%3F%20100%25%20sure/1d");
  CHECK(path_of("submit-pool-instances", {.instance = "db1,db2:3307 [::1]:3308", .pool = "web & more"}) ==
        "submit-pool-instances/web%20%26%20more?instances=db1:3306%2Cdb2:3307%2C%5B::1%5D:3308");
  CHECK(path_of("cluster-pool-instances", {}) == "cluster-pool-instances");
  CHECK(path_of("cluster-pool-instances", {.pool = "a&b"}) == "cluster-pool-instances?pool=a%26b");
  CHECK(path_of("cluster-pool-instances", {.instance = "db1", .alias = "main"}) ==
        "cluster-pool-instances?cluster=main");
  CHECK(path_of("which-heuristic-cluster-pool-instances", {.alias = "main"}) ==
        "heuristic-cluster-pool-instances/main");
}

TEST_CASE("recovering commands take their options into the query", "[client]") {
  CHECK(path_of("recover", {.instance = "db1"}) == "recover/db1/3306");
  CHECK(path_of("recover", {.instance = "db1", .dry_run = true}) == "recover/db1/3306?dry-run=true");
  CHECK(path_of("recover-lite", {.instance = "db1", .destination = "[::1]:3307", .accept_data_loss = true}) ==
        "recover-lite/db1/3306/::1/3307?accept-data-loss=true");
  CHECK(path_of("force-master-failover", {.alias = "main", .dry_run = true, .accept_data_loss = true}) ==
        "force-master-failover/main?dry-run=true&accept-data-loss=true");
  CHECK(path_of("force-master-takeover", {.destination = "db2", .alias = "main", .dry_run = true}) ==
        "force-master-takeover/main/db2/3306?dry-run=true");
  CHECK(path_of("replication-analysis", {.alias = "main"}) == "replication-analysis/main");
}

TEST_CASE("a command that has no dry run is not carried out in its place", "[client]") {
  CHECK(path_of("forget", {.instance = "db1", .dry_run = true}) ==
        "error: Command 'forget' has no --dry-run; nothing was done");
  CHECK(path_of("api", {.path = "recover/db1/3306", .dry_run = true}) ==
        "error: Command 'api' has no --dry-run; nothing was done");
  CHECK(path_of("force-master-failover", {.alias = "main", .dry_run = true, .force = true}) ==
        "force-master-failover/main?dry-run=true&force=true");
  CHECK(path_of("discover", {.instance = "db1", .force = true}) ==
        "error: Command 'discover' has no --force; nothing was done");
  CHECK(path_of("discover", {.instance = "db1", .accept_data_loss = true}) ==
        "error: Command 'discover' has no --accept-data-loss; nothing was done");
  CHECK(path_of("explain", {.instance = "db1", .dry_run = true}) == "explain/db1");
}

TEST_CASE("a missing option is named before anything is sent", "[client]") {
  CHECK(path_of("discover", {}) == "error: instance must be provided (-i HOST[:PORT] or ORCHESTRATOR_INSTANCE)");
  CHECK(path_of("topology", {}) == "error: instance or alias must be provided (-i HOST[:PORT] or -alias ALIAS)");
  CHECK(path_of("begin-downtime", {.instance = "db1", .owner = "me"}) == "error: reason must be provided (-r REASON)");
  CHECK(path_of("begin-downtime", {.instance = "db1", .reason = "why"}) == "error: owner must be provided (-o OWNER)");
  CHECK(path_of("register-candidate", {.instance = "db1"}) == "error: promotion rule must be provided (-R RULE)");
  CHECK(path_of("tag", {.instance = "db1"}) == "error: tag must be provided (-t TAG)");
  CHECK(path_of("raft-elect-leader", {}) == "error: hostname must be provided (-H HOST)");
  CHECK(path_of("submit-pool-instances", {.pool = "web"}) ==
        "error: instances must be provided (-i HOST[:PORT],HOST[:PORT] ...)");
  CHECK(path_of("force-master-takeover", {.alias = "main"}) == "error: destination must be provided (-d HOST[:PORT])");
  CHECK(path_of("ack-all-recoveries", {}) == "error: reason must be provided (-r REASON)");
  CHECK(path_of("search", {}) == "error: text to search for must be provided (-i TEXT)");
  CHECK(path_of("find", {}) == "error: pattern must be provided (-pattern REGEX or -i REGEX)");
  CHECK(path_of("api", {.path = "/"}) == "error: path must be provided (-P PATH)");
  CHECK(path_of("discover", {.instance = "db1:x"}) == "error: Invalid port 'x': expected a number from 1 to 65535");
  CHECK_THAT(path_of("find", {.pattern = "db("}), Catch::StartsWith("error: Invalid regular expression: "));
}

TEST_CASE("old names are understood", "[client]") {
  CHECK(find_command("which-slaves").value().name == "which-replicas");
  CHECK(find_command("which-broken-slaves").value().name == "which-broken-replicas");
  CHECK(find_command("stop-slave").value().name == "stop-replica");
  CHECK(find_command("enslave-master").value().name == "take-master");
  CHECK(find_command("detach-slave").value().name == "detach-replica-master-host");
}

TEST_CASE("a command that does not exist names the nearest", "[client]") {
  CHECK(find_command("topolgy").error().message ==
        "Unknown command 'topolgy'. Did you mean 'topology'? orchestrator-client help all lists the commands");
  CHECK(find_command("make-coffee-please").error().message ==
        "Unknown command 'make-coffee-please'. orchestrator-client help all lists the commands");
  CHECK(find_command("").error().message ==
        "No command given. Try orchestrator-client status; orchestrator-client --help lists the commands");
  CHECK(find_command("regroup-slaves-bls").error().message ==
        "Command 'regroup-slaves-bls' is not available: binlog servers are not supported; use regroup-replicas");
}

TEST_CASE("a command is either available or not, once", "[client]") {
  std::set<std::string_view> names;
  for (const Command& command : commands()) CHECK(names.insert(command.name).second);
  for (const UnavailableCommand& command : unavailable_commands()) {
    const std::string_view name = command.name;
    CAPTURE(name);
    CHECK(names.insert(name).second);
    CHECK(name.find("slave") == std::string_view::npos);
  }
}

// This list may only shrink: a new command is a call of Control, or a row in the table of operations.
TEST_CASE("only the commands of the Go release have no typed call", "[client]") {
  const auto legacy = orchestrator::words_of(
      "access-token ack-all-recoveries ack-cluster-recoveries ack-instance-recoveries active-nodes "
      "all-clusters-masters all-instances api async-discover begin-downtime begin-maintenance bulk-instances "
      "bulk-promotion-rules check-global-recoveries cluster-pool-instances clusters clusters-alias "
      "deregister-hostname-unresolve disable-global-recoveries discover dominant-dc downtimed "
      "enable-global-recoveries end-downtime end-maintenance find force-master-failover force-master-takeover "
      "forget forget-cluster get-cluster-heuristic-lag help in-maintenance instance instance-status "
      "is-replicating is-replication-stopped make-master raft-add-peer raft-elect-leader raft-health raft-leader "
      "raft-leader-hostname raft-remove-peer recover recover-lite register-candidate register-hostname-unresolve "
      "replication-analysis reset-hostname-resolve-cache resolve search set-heuristic-domain-instance "
      "show-resolve-hosts show-unresolve-hosts snapshot-topologies submit-masters-to-kv-stores "
      "submit-pool-instances tag tag-value tagged tags topology topology-tabulated topology-tags untag untag-all "
      "which-api which-broken-replicas which-cluster which-cluster-alias which-cluster-domain "
      "which-cluster-gh-ost-replicas which-cluster-instances which-cluster-master which-cluster-osc-replicas "
      "which-cluster-osc-running-replicas which-downtimed-instances which-gtid-errant "
      "which-heuristic-cluster-pool-instances which-heuristic-domain-instance which-instance "
      "which-lost-in-recovery which-master which-replicas "
      // Planned operations:
      "can-replicate-from can-replicate-from-gtid change-master-credentials correlate-binlog-pos "
      "correlate-relaylog-pos delay-replication detach-replica-master-host disable-gtid disable-semi-sync-master "
      "disable-semi-sync-replica enable-gtid enable-semi-sync-master enable-semi-sync-replica find-binlog-entry "
      "flush-binary-logs get-candidate-replica graceful-master-takeover graceful-master-takeover-auto "
      "gtid-errant-inject-empty gtid-errant-reset-master kill-query last-executed-relay-entry last-pseudo-gtid "
      "locate-gtid-errant make-co-master make-local-master master-equivalent master-pos-wait match match-replicas "
      "match-up match-up-replicas move-below move-equivalent move-gtid move-replicas-gtid move-up move-up-replicas "
      "purge-binary-logs reattach-replica-master-host regroup-replicas regroup-replicas-gtid regroup-replicas-pgtid "
      "relocate relocate-replicas rematch repoint repoint-replicas reset-replica restart-replica "
      "restart-replica-statements set-read-only set-writeable skip-query start-replica stop-replica "
      "stop-replica-nice take-master take-siblings ",
      " ");
  for (const Command& command : commands()) {
    CAPTURE(command.name);
    const bool is_typed = find_typed_command(command.name) != nullptr;
    CHECK(std::ranges::count(legacy, command.name) == (is_typed ? 0 : 1));
  }
}

TEST_CASE("a name in a remedy never becomes an option", "[client]") {
  const std::string name = GENERATE("shop", "--api=http://other", "-f");
  const auto line = topology::client_command("resume", name);
  const auto words = orchestrator::words_of(line, " ");
  const auto options = parse_options(std::vector<std::string>(words.begin() + 1, words.end()), {}).value();
  CHECK(options.alias + options.instance == name);
  CHECK(options.api == Options().api);
}

TEST_CASE("the example of each command is accepted without a warning", "[client]") {
  for (const Command& command : commands()) {
    CAPTURE(example_line(command));
    auto options = parse_options(example_arguments(command), {}).value();
    CHECK(check_options(command, options).value().warnings.empty());
    options.owner = "me";  // run() fills it in
    CHECK(request_path(command, options).has_value());
  }
}
