// Reading the text of a configuration file.
#include "configuration/parser.hpp"

#include "catch.hpp"

namespace orchestrator {
namespace {

std::string lines_of(std::string_view text) {
  return to_lines(parse_configuration(text, "f.json").diagnostics);
}
Configuration values_of(std::string_view text) {
  const auto outcome = parse_configuration(text, "f.json");
  INFO(to_lines(outcome.diagnostics));
  REQUIRE(outcome.diagnostics.empty());
  return outcome.draft.values;
}

}  // namespace

TEST_CASE("Every type of value is read") {
  const auto values = values_of(R"({
    "Debug": true, "ListenAddress": "[::1]:3000", "InstancePollSeconds": 7, "DefaultInstancePort": 3307,
    "DeadInstancePollSecondsMultiplyFactor": 1.5, "UnseenInstanceForgetHours": 12, "AuditPurgeDays": 3,
    "InstanceFlushIntervalMilliseconds": 20, "AuthenticationMethod": "Basic", "BackendDB": "sqlite3",
    "MySQLTopologyPassword": "s3cret", "DiscoverySeeds": ["a", "b:1"], "DataCenterPattern": "[.]([^.]+)[.]example",
    "DiscoveryIgnoreHostnameFilters": ["^test", "(?i)ARCHIVE"], "ClusterNameToAlias": {"^a": "one", "^b": "two"},
    "HostnameResolveMethod": "cname", "MySQLHostnameResolveMethod": "@@report_host", "ConsulScheme": "https"})");
  CHECK(values.general.debug);
  CHECK(values.http.listen_address == "[::1]:3000");
  CHECK(values.discovery.poll_interval == std::chrono::seconds(7));
  CHECK(values.topology.default_instance_port == 3307);
  CHECK(values.discovery.dead_poll_multiply_factor == 1.5);
  CHECK(values.discovery.unseen_forget == std::chrono::hours(12));
  CHECK(values.general.audit_purge_age == std::chrono::days(3));
  CHECK(values.discovery.flush_interval == std::chrono::milliseconds(20));
  CHECK(values.authentication.method == AuthenticationMethod::basic);
  CHECK(values.backend.kind == BackendKind::sqlite);
  CHECK(values.topology.password == Secret("s3cret"));
  CHECK(values.discovery.seeds == Strings{"a", "b:1"});
  CHECK(values.attributes.data_center_pattern->capture("db1.fra.example.com") == "fra");
  CHECK(any_matches(values.discovery.ignore_hostname_filters, "db-archive-1"));
  CHECK_FALSE(any_matches(values.discovery.ignore_hostname_filters, "db-test"));
  REQUIRE(values.attributes.cluster_name_to_alias.size() == 2);
  CHECK(values.attributes.cluster_name_to_alias[1].second == "two");
  CHECK(values.hostnames.method == HostnameResolveMethod::cname);
  CHECK(values.hostnames.mysql_method == MySqlHostnameResolveMethod::report_host);
  CHECK(values.kv.consul_scheme == ConsulScheme::https);
}

TEST_CASE("A mistake in Clusters is an error, not a cluster without a declaration") {
  const auto clusters = [](const std::string& entry) { return R"({"Clusters": [{"Match": "a"}, )" + entry + "]}"; };
  CHECK(values_of(clusters(R"({"Match": "alias=shop", "Durability": "wait"})")).recovery.clusters ==
        std::vector<ClusterEntry>{{"a"}, {"alias=shop", topology::Durability::wait}});
  CHECK_THAT(lines_of(clusters(R"({"Match": "b", "Durabilty": "wait"})")), Catch::Contains("entry 2: unknown key"));
  CHECK_THAT(lines_of(clusters(R"({"Match": "b", "Durability": true})")), Catch::Contains("Durability must be"));
  CHECK_THAT(lines_of(clusters(R"({"Durability": "wait"})")), Catch::Contains("Match must be"));
  CHECK_THAT(lines_of(clusters("7")), Catch::Contains("expected an object"));
}

TEST_CASE("Names match without case, and null puts the default back") {
  CHECK(values_of(R"({"instancepollseconds": 9})").discovery.poll_interval == std::chrono::seconds(9));
  auto base = parse_configuration(R"({"InstancePollSeconds": 9, "DiscoverySeeds": ["a"]})", "a.json").draft;
  const auto top = parse_configuration(R"({"InstancePollSeconds": null})", "b.json", base).draft;
  CHECK(top.values.discovery.poll_interval == Configuration{}.discovery.poll_interval);
  CHECK(top.values.discovery.seeds == Strings{"a"});
}

TEST_CASE("A later file overrides an earlier one and remembers where each value came from") {
  auto base = parse_configuration("{\"InstancePollSeconds\": 9,\n \"Debug\": true}", "a.json").draft;
  const auto top = parse_configuration("{\n\"InstancePollSeconds\": 3}", "b.json", base).draft;
  CHECK(top.values.discovery.poll_interval == std::chrono::seconds(3));
  CHECK(top.values.general.debug);
  CHECK(top.origins.at("InstancePollSeconds").file == "b.json");
  CHECK(top.origins.at("InstancePollSeconds").line == 2);
  CHECK(top.origins.at("Debug").file == "a.json");
}

TEST_CASE("Unknown and deprecated names are warnings; the nearest known name is given") {
  CHECK(lines_of("{\"InstancePolSeconds\": 1}") ==
        "f.json:1:2: warning: InstancePolSeconds: unknown and ignored; did you mean InstancePollSeconds?\n");
  CHECK(lines_of("{\"mysqltopologyusr\": \"x\"}") ==
        "f.json:1:2: warning: mysqltopologyusr: unknown and ignored; did you mean MySQLTopologyUser?\n");
  CHECK(lines_of("{\"Zzzzzzzzzzzzzzzz\": 1}") == "f.json:1:2: warning: Zzzzzzzzzzzzzzzz: unknown and ignored\n");
  CHECK(lines_of("{\"DiscoveryPollSeconds\": 1}") ==
        "f.json:1:2: warning: DiscoveryPollSeconds: no longer exists and is ignored\n");
}

TEST_CASE("A file full of unknown names gives a bounded number of warnings") {
  std::string text = "{";
  for (int i = 0; i < 1000; ++i) text += "\"name" + std::to_string(i) + "\": 1, ";
  const auto outcome = parse_configuration(text + "\"Debug\": true}", "f.json");
  CHECK(outcome.diagnostics.size() == 51);
  CHECK(outcome.diagnostics.back().message == "950 more unknown names");
  CHECK(outcome.draft.values.general.debug);
}

TEST_CASE("A wrong type or value is an error with place, expectation and what came; all of them at once") {
  CHECK(lines_of("{\n  \"InstancePollSeconds\": \"5s\",\n  \"Debug\": 1,\n  \"DiscoverySeeds\": \"a\"\n}") ==
        "f.json:2:3: error: InstancePollSeconds: expected an integer from 1 to 86400, got the string \"5s\"\n"
        "f.json:3:3: error: Debug: expected true or false, got the number 1\n"
        "f.json:4:3: error: DiscoverySeeds: expected a list of strings, got the string \"a\"\n");
  struct Case {
    const char* text;
    const char* message;
  };
  for (const auto& [text, message] : {
           Case{R"({"InstancePollSeconds": -1})", "expected an integer from 1 to 86400, got the number -1"},
           Case{R"({"InstancePollSeconds": 1.5})", "expected an integer from 1 to 86400, got the number 1.5"},
           Case{R"({"InstancePollSeconds": 99999999999999999999})", "expected an integer from 1 to 86400"},
           Case{R"({"DefaultInstancePort": 65536})", "expected an integer from 1 to 65535, got the number 65536"},
           Case{R"({"DeadInstancePollSecondsMultiplyFactor": 0.5})", "expected a number from 1 to 1000"},
           Case{R"({"DiscoveryIgnoreHostnameFilters": ["ok", "a["]})",
                "element 2: \"a[\" is not a regular expression: missing ]"},
           Case{R"({"DiscoveryIgnoreHostnameFilters": [""]})", "element 1: an empty regular expression"},
           Case{R"({"DiscoverySeeds": ["a", 1]})", "element 2: expected a string, got the number 1"},
           Case{R"({"DataCenterPattern": "("})", "\"(\" is not a regular expression: missing )"},
           Case{R"({"ClusterNameToAlias": {"a": 1}})", "\"a\": expected a string, got the number 1"},
           Case{R"({"ClusterNameToAlias": [[]]})", "expected an object of regular expression and alias, got a list"},
           Case{R"({"MasterFailoverPatienceMillisecondsByCluster": 5})", "expected an object of regular expression"},
           Case{R"({"MasterFailoverPatienceMillisecondsByCluster": {"a": -1}})", "\"a\": expected an integer from 0"},
           Case{R"({"MasterFailoverPatienceMillisecondsByCluster": {"(": 1}})", "\"(\" is not a regular expr"},
           Case{R"({"MasterFailoverPatienceMillisecondsByCluster": {"": 1}})", "an empty regular expression"},
           Case{R"({"AuthenticationMethod": "ldap"})", "proxy, token or oauth, got the string \"ldap\""},
           Case{R"({"ListenAddress": "a\u0000b"})", "the string holds a NUL character"},
       }) {
    CAPTURE(text, message);
    CHECK(lines_of(text).find(message) != std::string::npos);
  }
}

TEST_CASE("No message holds the value of a secret") {
  CHECK(lines_of(R"({"MySQLTopologyPassword": 12345})") ==
        "f.json:1:2: error: MySQLTopologyPassword: expected a string, got a number\n");
  CHECK(lines_of(R"({"MySQLTopologyPassword": ["hunter2"]})").find("hunter2") == std::string::npos);
  CHECK(lines_of(R"({"MySQLTopologyPassword": "<redacted>"})").find("cannot be read back") != std::string::npos);
  CHECK(lines_of("{\"MySQLTopologyPassword\": \"hunter2}").find("hunter2") == std::string::npos);
}

TEST_CASE("Of a name that comes again the last value counts, and a warning says which that is") {
  const auto outcome =
      parse_configuration("{\"InstancePollSeconds\": 4,\n\"Debug\": true,\n\"InstancePollSeconds\": 7}", "f");
  CHECK(outcome.draft.values.discovery.poll_interval == std::chrono::seconds(7));
  CHECK(outcome.draft.origins.at("InstancePollSeconds").line == 3);
  CHECK(to_lines(outcome.diagnostics) ==
        "f:3:1: warning: InstancePollSeconds: is given more than once; this value counts, not that of line 1, column "
        "2\n");
  CHECK(lines_of("{\"InstancePollSeconds\": 4,\n\"INSTANCEPOLLSECONDS\": 5,\n\"instance\\u0050ollSeconds\": 6}") ==
        "f.json:3:1: warning: InstancePollSeconds: is given more than once; this value counts, not that of line 1, "
        "column 2 and line 2, column 1\n");
  // What is not counted is not judged either.
  CHECK_FALSE(has_error(parse_configuration(R"({"Debug": "yes", "Debug": true})", "f").diagnostics));
  CHECK(has_error(parse_configuration(R"({"Debug": true, "Debug": "yes"})", "f").diagnostics));
}

TEST_CASE("A name that comes again with the same value misleads nobody") {
  const std::string same = "is given more than once, with the same value\n";
  CHECK(lines_of("{\"Debug\": true,\n\"Debug\": true}") == "f.json:2:1: warning: Debug: " + same);
  CHECK(lines_of("{\"Debug\": true,\n\"DEBUG\" : true }") == "f.json:2:1: warning: Debug: " + same);
  CHECK(lines_of("{\"DiscoverySeeds\": [\"a\",\"b\"],\n\"DiscoverySeeds\": [ \"a\", \"b\" ]}") ==
        "f.json:2:1: warning: DiscoverySeeds: " + same);
}

TEST_CASE("The same holds for names within a value") {
  CHECK(values_of(R"({"PreFailoverProcesses": ["echo {failureType}", "sync", "sync"]})").hooks.pre_failover.size() ==
        3);
  const auto outcome =
      parse_configuration(R"({"ClusterNameToAlias": {"^a": "x", "^b": "y", "^a": "z", "^b": "y"}})", "f.json");
  const auto& aliases = outcome.draft.values.attributes.cluster_name_to_alias;
  REQUIRE(aliases.size() == 2);
  CHECK(aliases[0].second == "z");
  CHECK(to_lines(outcome.diagnostics) ==
        "f.json:1:47: warning: ClusterNameToAlias: \"^a\" is given more than once; this value counts, not that of line "
        "1, "
        "column 25\n"
        "f.json:1:58: warning: ClusterNameToAlias: \"^b\" is given more than once, with the same value\n");
}

TEST_CASE("Members that are comments are passed over without a word, however often they come") {
  CHECK(values_of(R"({"#": "one", "#": "two", "_comment": 1, "_comment": {"a": 1, "a": 2}, "//": "x", "": 0,
                      "Comment": "c", "DebugComment": "d", "__doc__": [], "#MySQLTopologyUser": "old", "Debug": true})")
            .general.debug);
  // What is unknown and no comment is said once.
  CHECK(lines_of(R"({"Zzzzzzzzzzzzzzzz": 1, "Zzzzzzzzzzzzzzzz": 2})") ==
        "f.json:1:2: warning: Zzzzzzzzzzzzzzzz: unknown and ignored\n");
}

TEST_CASE("Two names of one setting have to agree within a file, unless one says nothing") {
  CHECK(values_of(R"({"SlaveLagQuery": "q"})").attributes.replication_lag_query == "q");
  CHECK(values_of(R"({"SlaveLagQuery": "q", "ReplicationLagQuery": "q"})").attributes.replication_lag_query == "q");
  CHECK(values_of(R"({"SlaveLagQuery": "", "ReplicationLagQuery": "q"})").attributes.replication_lag_query == "q");
  CHECK(values_of(R"({"SlaveLagQuery": "q", "ReplicationLagQuery": ""})").attributes.replication_lag_query == "q");
  CHECK(lines_of(R"({"SlaveLagQuery": "q", "ReplicationLagQuery": "r"})")
            .find("ReplicationLagQuery: is another name of SlaveLagQuery, and the two have different values") !=
        std::string::npos);
  CHECK_FALSE(values_of(R"({"DetachLostReplicasAfterMasterFailover": false})").recovery.detach_lost_replicas);
  CHECK_FALSE(values_of(R"({"DetachLostSlavesAfterMasterFailover": false})").recovery.detach_lost_replicas);
  for (const auto* text : {R"({"DetachLostSlavesAfterMasterFailover": false,
                               "DetachLostReplicasAfterMasterFailover": true})",
                           R"({"DetachLostSlavesAfterMasterFailover": true,
                               "DetachLostReplicasAfterMasterFailover": false})"}) {
    CHECK(parse_configuration(text, "f").draft.values.recovery.detach_lost_replicas);
    CHECK(lines_of(text).find("warning: DetachLostReplicasAfterMasterFailover: is another name of "
                              "DetachLostSlavesAfterMasterFailover; one of them is true, and that counts") !=
          std::string::npos);
  }
}

TEST_CASE("Whole numbers may be written with a point") {
  CHECK(values_of(R"({"InstancePollSeconds": 2.0})").discovery.poll_interval == std::chrono::seconds(2));
  CHECK(lines_of(R"({"Debug": 2.0})") == "f.json:1:2: error: Debug: expected true or false, got the number 2.0\n");
}

TEST_CASE("Text that is not one JSON object is an error with line and column") {
  struct Case {
    std::string text;
    const char* message;
  };
  for (const auto& [text, message] : {
           Case{"", "f.json:1:1: error: the file is empty"},
           Case{"  \n", "f.json:1:1: error: the file is empty"},
           Case{"[]", "f.json:1:1: error: the file has to hold one JSON object"},
           Case{"{\n  \"Debug\": true,\n}", "f.json:3:1: error: this is not valid JSON: unexpected }"},
           Case{"{\n  // note\n}", "f.json:2:3: error: this is not valid JSON: unexpected / (comments are not"},
           Case{"{\"Debug\": yes}", "f.json:1:11: error: this is not valid JSON"},
           Case{"{\"Debug\": true", "error: the file ends in the middle"},
           Case{"{\"A\":" + std::string(1000, '[') + std::string(1000, ']') + "}",
                "error: lists and objects are nested"},
           Case{std::string(largest_configuration_file + 1, ' '), "error: the file is larger than 1048576 bytes"},
       }) {
    CAPTURE(text.substr(0, 50), message);
    CHECK(lines_of(text).find(message) != std::string::npos);
  }
}

TEST_CASE("What stands behind the object is ignored with a warning") {
  const auto outcome = parse_configuration("{\"Debug\": true}\n}", "f.json");
  CHECK(outcome.draft.values.general.debug);
  CHECK(to_lines(outcome.diagnostics) ==
        "f.json:2:1: warning: what comes after the end of the JSON object is ignored\n");
}

TEST_CASE("A file in another encoding is read as far as possible") {
  const std::string utf16_with_mark("\xff\xfe{\0\"\0D\0e\0b\0u\0g\0\"\0:\0t\0r\0u\0e\0}\0", 30);
  CHECK(values_of(utf16_with_mark).general.debug);
  CHECK(lines_of(utf16_with_mark.substr(2)).find("UTF-16 without a byte order mark") != std::string::npos);
  CHECK(lines_of(utf16_with_mark.substr(0, 29)).find("in the middle of a UTF-16 character") != std::string::npos);
  CHECK(lines_of(utf16_with_mark + "\x01\xdc").find("not valid UTF-16") != std::string::npos);
  const auto latin1 = parse_configuration("{\n\"#\": \"f\xfcr db1\", \"Debug\": true}", "f.json");
  CHECK(latin1.draft.values.general.debug);
  CHECK(to_lines(latin1.diagnostics) ==
        "f.json:2:8: warning: the file is not UTF-8 here; U+FFFD stands for what cannot be read\n");
}

TEST_CASE("A secret that is not UTF-8 is refused instead of being altered") {
  for (const auto* text : {"{\"MySQLTopologyPassword\": \"gr\xfcn\"}",
                           "{\"Servers\": [{\"Match\": \"db\", \"MySQLTopologyPassword\": \"gr\xfcn\"}]}"}) {
    CHECK(lines_of(text).find("error: MySQLTopologyPassword: is not UTF-8") != std::string::npos);
  }
}

TEST_CASE("A byte order mark is skipped, and messages stay on one line") {
  CHECK(values_of("\xef\xbb\xbf{\"Debug\": true}").general.debug);
  CHECK(lines_of("{\"a\\nerror: b\": 1}") == "f.json:1:2: warning: a error: b: unknown and ignored\n");
}

TEST_CASE("ClusterNameToAlias may be a list, whose order counts") {
  const auto outcome = parse_configuration(R"({"ClusterNameToAlias": [{"^b": "x"}, {"^a": "y"}]})", "f.json");
  CHECK(outcome.diagnostics.empty());
  CHECK_THAT(dump_configuration(outcome.draft.values), Catch::Contains(R"({"^b":"x","^a":"y"})"));
}

}  // namespace orchestrator
