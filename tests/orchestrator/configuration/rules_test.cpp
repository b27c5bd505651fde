// What has to hold between keys.
#include "configuration/rules.hpp"

#include "catch.hpp"

namespace orchestrator {
namespace {

struct Ruled {
  Configuration values;
  std::string lines;
};

// The user is given so that the warning about a missing one does not appear everywhere.
Ruled apply(std::string text) {
  text.insert(1, text == "{}" ? R"("MySQLTopologyUser": "u")" : R"("MySQLTopologyUser": "u", )");
  auto outcome = parse_configuration(text, "f.json");
  INFO(text << to_lines(outcome.diagnostics));
  REQUIRE(outcome.diagnostics.empty());
  auto lines = to_lines(apply_rules(outcome.draft));
  return {outcome.draft.values, lines};
}

}  // namespace

TEST_CASE("The defaults break no rule") {
  CHECK(apply("{}").lines.empty());
  Draft draft;
  CHECK(to_lines(apply_rules(draft)) ==
        "warning: MySQLTopologyUser: is not set: no instance can be probed before it is\n");
}

TEST_CASE("A prefix that no store takes gives a warning, and so does a leading slash with etcd") {
  using Catch::Matchers::Contains;
  const auto lines_for = [](const std::string& prefix) {
    return apply(R"({"EtcdAddresses": ["etcd"], "KVClusterMasterPrefix": ")" + prefix + "\"}").lines;
  };
  for (const auto* prefix : {"a//b", "../a", "a/.", "a\\tb"}) {
    CHECK_THAT(lines_for(prefix), Contains("no master can be published"));
  }
  CHECK_THAT(lines_for("/a"), Contains("warning: KVClusterMasterPrefix") && Contains("must read a/ALIAS"));
  CHECK(lines_for("a.b/c").empty());
  CHECK(apply(R"({"ZkAddress": "zk", "KVClusterMasterPrefix": "/a"})").lines.empty());
}

TEST_CASE("Paths and prefixes get the slashes they need") {
  CHECK(apply(R"({"URLPrefix": "orc/"})").values.http.url_prefix == "/orc");
  CHECK(apply(R"({"URLPrefix": "/"})").values.http.url_prefix.empty());
  CHECK(apply(R"({"StatusEndpoint": "health"})").values.http.status_endpoint == "/health");
  CHECK(apply(R"({"KVClusterMasterPrefix": "a/b"})").values.kv.cluster_master_prefix == "a/b/");
  CHECK(apply(R"({"KVClusterMasterPrefix": "a//"})").values.kv.cluster_master_prefix == "a/");
  CHECK(apply(R"({"KVClusterMasterPrefix": "/"})").values.kv.cluster_master_prefix == "/");
  CHECK(apply("{}").values.kv.cluster_master_prefix == "mysql/master/");
}

TEST_CASE("Contradictions and missing partners are errors that name file and line") {
  struct Case {
    const char* text;
    const char* message;
  };
  for (const auto& [text, message] : {
           Case{R"({"ListenAddress": "3000"})", "error: ListenAddress: expected \":PORT\", \"HOST:PORT\""},
           Case{R"({"URLPrefix": "/a b"})", "error: URLPrefix: expected a path"},
           Case{R"({"HTTPAdvertise": "http://h:1/x"})", "error: HTTPAdvertise: expected http://HOST:PORT"},
           Case{R"({"UseSSL": true})", "error: SSLCertFile: is needed by UseSSL"},
           Case{R"({"UseMutualTLS": true})", "error: UseSSL: is needed by UseMutualTLS"},
           Case{R"({"AuthenticationMethod": "basic"})", "error: HTTPAuthUser: is needed by"},
           Case{R"({"AuthenticationMethod": "multi"})", "error: HTTPAuthUser: is needed by"},
           Case{R"({"AuthenticationMethod": "oauth"})", "error: AuthenticationMethod: oauth does not exist"},
           Case{R"({"AuthenticationMethod": "proxy", "AuthUserHeader": ""})", "error: AuthUserHeader: is needed"},
           Case{R"({"AuthenticationMethod": "basic", "HTTPAuthUser": "u"})", "error: HTTPAuthPassword: is needed"},
           Case{R"({"BackendDB": "mysql"})", "error: MySQLOrchestratorHost: is needed by BackendDB mysql"},
           Case{R"({"SQLite3DataFile": ""})", "error: SQLite3DataFile: is empty"},
           Case{R"({"MySQLOrchestratorHost": "h"})", "error: MySQLOrchestratorUser: is needed by BackendDB mysql"},
           Case{R"({"MySQLTopologySSLCertFile": "c"})", "error: MySQLTopologySSLCertFile: and MySQLTopologySSLPriv"},
           Case{R"({"BackendDB": "mysql", "MySQLOrchestratorPort": 0})", "error: MySQLOrchestratorPort: is 0"},
           Case{R"({"InstancePollSeconds": 50, "DeadInstancePollSecondsMax": 20})",
                "error: DeadInstancePollSecondsMax: is 20, less than"},
           Case{R"({"DiscoverySeeds": ["h:0"]})", "error: DiscoverySeeds: expected host:port, got \"h:0\""},
           Case{R"({"DiscoverySeeds": [""]})", "error: DiscoverySeeds: expected host:port"},
           Case{R"({"FailMasterPromotionIfSQLThreadNotUpToDate": true,
                    "DelayMasterPromotionIfSQLThreadNotUpToDate": true})",
                "cannot both be true"},
           Case{R"({"FailMasterPromotionOnLagMinutes": 1})", "FailMasterPromotionOnLagMinutes: needs Replication"},
           Case{R"({"ReplicationPassword": "p"})", "error: ReplicationPassword: needs ReplicationUser"},
           Case{R"({"ReplicationUser": "r"})", "warning: ReplicationPassword: is not set"},
           Case{R"({"ReplicationUser": "r", "ReplicationCredentialsQuery": "q"})", "ReplicationUser: is ignored"},
           Case{R"({"ReplicationUser": "r", "ReplicationPassword": "123456789012345678901234567890123"})",
                "warning: ReplicationPassword: is longer"},
           Case{R"({"RaftEnabled": true, "RaftSSLValidNames": ["a"]})", "error: RaftSSLValidNames: needs RaftSSLCert"},
           Case{R"({"RaftEnabled": true, "RaftSSLValidNames": ["a:1"]})", "error: RaftSSLValidNames: expected"},
           Case{R"({"RaftEnabled": true, "RaftSSLValidNames": ["orc*"]})", "error: RaftSSLValidNames: expected"},
           Case{R"({"RaftEnabled": true})", "error: RaftDataDir: is needed by RaftEnabled"},
           Case{R"({"RaftEnabled": true, "RaftDataDir": "/d", "RaftBind": "0.0.0.0"})",
                "error: RaftAdvertise: is 0.0.0.0:10008, where no other node can reach this one"},
           Case{R"({"RaftEnabled": true, "RaftDataDir": "/d", "RaftBind": "db1"})",
                "warning: RaftBind: is open to other machines without TLS"},
           Case{R"({"RaftEnabled": true, "RaftDataDir": "/d", "RaftSSLCertFile": "c"})",
                "error: RaftSSLCertFile: needs RaftSSLPrivateKeyFile and RaftSSLCAFile"},
           Case{R"({"RaftEnabled": true, "RaftDataDir": "/d", "RaftJoin": [""]})",
                "error: RaftJoin: expected host or host:port"},
           Case{R"({"RaftEnabled": true, "RaftDataDir": "/d", "RaftNodeId": "a/b"})",
                "error: RaftNodeId: has to be printable"},
           Case{R"({"ConsulAddress": "ftp://h"})", "error: ConsulAddress: expected host:port, or http[s]://"},
           Case{R"({"ConsulAddress": "http://h:x/y"})", "error: ConsulAddress: expected host:port, or http[s]://"},
           Case{R"({"ConsulAddress": "http://h/a?b"})", "error: ConsulAddress: expected host:port, or http[s]://"},
           Case{R"({"ConsulAddress": "unix://"})", "error: ConsulAddress: expected host:port"},
           Case{R"({"ConsulAddress": "https://h"})", "info: ConsulAddress: the agent's certificate is checked"},
           Case{R"({"ConsulMaxKVsPerTransaction": 100})", "warning: ConsulMaxKVsPerTransaction: has to be from 5"},
           Case{R"({"ZkAddress": "tls://a:2281"})",
                "error: ZkAddress: takes no scheme: ZooKeeper's C client has no TLS"},
           Case{R"({"ZkAcl": "owner-only"})", "error: ZkAcl: needs an owner"},
           Case{R"({"EtcdAddresses": ["http://a", "grpc://b"]})", "error: EtcdAddresses: expected"},
           Case{R"({"EtcdAddresses": ["a"], "EtcdCAFile": "ca"})",
                "warning: EtcdAddresses: \"a\" is reached without TLS"},
           Case{R"({"ZkAddress": "a:2181,b:x"})", "error: ZkAddress: expected host:port, got \"b:x\""},
           Case{R"({"ProcessesShellCommand": ""})", "error: ProcessesShellCommand: is empty"},
           Case{R"({"ProcessesShellCommand": "/usr/bin/fish"})", "/usr/bin/fish is not known as a POSIX shell"},
           Case{R"({"ListenSocket": "/run/x", "UseSSL": true})", "error: ListenSocket: cannot be combined"},
       }) {
    CAPTURE(text, message);
    CHECK(apply(text).lines.find(message) != std::string::npos);
  }
}

TEST_CASE("A long poll interval needs no second key") {
  const auto outcome = apply(R"({"InstancePollSeconds": 500})");
  CHECK(outcome.lines.find("error") == std::string::npos);
  CHECK(outcome.values.discovery.dead_poll_max == std::chrono::seconds(500));
}

TEST_CASE("Values that follow from others are filled in") {
  CHECK_FALSE(apply("{}").values.recovery.is_recovery_block_given);
  CHECK(apply(R"({"RecoveryPeriodBlockMinutes": 60})").values.recovery.is_recovery_block_given);
  CHECK(apply(R"({"RecoveryPeriodBlockSeconds": 3600})").values.recovery.is_recovery_block_given);
  CHECK(apply(R"({"RecoveryPeriodBlockMinutes": 2})").values.recovery.recovery_block == std::chrono::minutes(2));
  CHECK(apply(R"({"RecoveryPeriodBlockMinutes": 2, "RecoveryPeriodBlockSeconds": 7})").values.recovery.recovery_block ==
        std::chrono::seconds(7));
  CHECK(apply(R"({"RaftBind": "h:1"})").values.raft.advertise == "h:1");
  CHECK(apply(R"({"ReasonableReplicationLagSeconds": 33})").values.recovery.reasonable_locked_semi_sync_master ==
        std::chrono::seconds(33));
  CHECK(apply(R"({"AutoPseudoGTID": true})").values.pseudo_gtid.pattern == "drop view if exists `_pseudo_gtid_`");
}

TEST_CASE("A Consul agent is named by its address or by a URL") {
  struct Case {
    const char* text;
    const char* address;
    ConsulScheme scheme;
  };
  for (const auto& [text, address, scheme] : {
           Case{R"({"ConsulAddress": "h:8501"})", "h:8501", ConsulScheme::http},
           Case{R"({"ConsulAddress": "http://h:8501"})", "h:8501", ConsulScheme::http},
           Case{R"({"ConsulAddress": "http://h/", "ConsulScheme": "https"})", "h:80", ConsulScheme::https},
           Case{R"({"ConsulAddress": "https://h/consul"})", "h:443/consul", ConsulScheme::https},
           Case{R"({"ConsulAddress": "https://[::1]:8501"})", "[::1]:8501", ConsulScheme::https},
           Case{R"({"ConsulAddress": "h:8500/consul"})", "h:8500/consul", ConsulScheme::http},
       }) {
    CAPTURE(text);
    const auto outcome = apply(text);
    CHECK(outcome.lines.find("error") == std::string::npos);
    CHECK(outcome.values.kv.consul_address == address);
    CHECK(outcome.values.kv.consul_scheme == scheme);
  }
}

TEST_CASE("The keys of recovery and hooks are honoured without a remark") {
  CHECK(apply(R"({"RecoverMasterClusterFilters": ["*"], "PreFailoverProcesses": ["true"],
                  "PreferConsistencyClusterFilters": [], "ProcessesShellCommand": "/bin/sh",
                  "RecoverNonWriteableMaster": true})")
            .lines.empty());
}

TEST_CASE("Each hook list has the common time limit unless it has its own") {
  const auto hooks = apply(R"({"HookTimeoutSeconds": 60, "PreFailoverProcessesTimeoutSeconds": 3600,
                               "PostFailoverProcessesTimeoutSeconds": 0})")
                         .values.hooks;
  CHECK(hooks.on_failure_detection_timeout == std::chrono::seconds(60));
  CHECK(hooks.post_take_master_timeout == std::chrono::seconds(60));
  CHECK(hooks.pre_failover_timeout == std::chrono::seconds(3600));
  CHECK(hooks.post_failover_timeout == std::chrono::seconds(0));
}

TEST_CASE("The first pattern that matches a cluster's name or alias decides how patient its failover is") {
  const auto recovery =
      apply(R"({"MasterFailoverPatienceMilliseconds": 100, "MasterFailoverPatienceMillisecondsByCluster":
                                  {"^billing$": 5000, "^db1[.]": 0, ".*old": 7}})")
          .values.recovery;
  using std::chrono::milliseconds;
  CHECK(recovery.patience_with("db1.example.com:3306", "billing") == milliseconds(5000));
  CHECK(recovery.patience_with("db1.example.com:3306", "old") == milliseconds(0));
  CHECK(recovery.patience_with("db1:3306", "old", "db1.example.com:3306") == milliseconds(0));
  CHECK(recovery.patience_with("db2.example.com:3306", "") == milliseconds(100));
}

TEST_CASE("Keys without effect in this release are listed in one remark") {
  CHECK(apply(R"({"SeedAcceptableBytesDiff": 1, "Debug": true, "WebMessage": "hello", "AgentPollMinutes": 1})").lines ==
        "info: without effect in this release: AgentPollMinutes, SeedAcceptableBytesDiff\n");
}

}  // namespace orchestrator
