// What a cluster is called: ids that last, aliases, domains.
#include "catch.hpp"
#include "fleet.hpp"

using namespace topology_test;

namespace {

// Nobody reaches the server any more, its replicas neither.
void die(Fleet& fleet, const std::string& name) {
  fleet.check(name).last_check_valid = false;
  for (const auto& observation : fleet.observations()) {
    if (observation->instance != nullptr && observation->instance->master_key() == key(name)) {
      fleet[observation->key.to_string()].channels.front().io_thread = topology::ThreadState::other;
    }
  }
}

}  // namespace

TEST_CASE("A cluster keeps its id when its master is swapped") {
  Fleet fleet;
  fleet.add("db1").add("db2", "db1").add("db3", "db1");
  CHECK(fleet.build().clusters().front().id == "c1");
  fleet.add("db2").add("db1", "db2").add("db3", "db2");
  const auto topology = fleet.build();
  CHECK(topology.clusters().front().id == "c1");
  CHECK(topology.clusters().front().name == "db2:3306");
}

TEST_CASE("After a failover the id stays with the survivors, the dead master gets a new one") {
  Fleet fleet;
  fleet.add("db1").add("db2", "db1").add("db3", "db1");
  (void)fleet.build();
  die(fleet, "db1");
  fleet.add("db2").add("db3", "db2");
  const auto topology = fleet.build();
  CHECK(cluster(topology, "db2").id == "c1");
  CHECK(cluster(topology, "db1").id == "c1/c2");
}

TEST_CASE("The id goes with the promoted replica though the others still hang on the dead master") {
  Fleet fleet;
  fleet.add("db1").add("db2", "db1").add("db3", "db1").add("db4", "db1");
  (void)fleet.build();
  die(fleet, "db1");
  fleet.add("db3");
  CHECK(cluster(fleet.build(), "db3").id == "c1");
  fleet.look_again().add("db2", "db3");
  CHECK(cluster(fleet.build(), "db2").id == "c1");
  fleet.look_again().add("db4", "db3");
  CHECK(cluster(fleet.build(), "db4").id == "c1");
  fleet.check("db1").last_check_valid = true;
  CHECK(cluster(fleet.look_again().build(), "db3").id == "c1");
  CHECK(cluster(fleet.build(), "db1").id != "c1");
}

TEST_CASE("A replica that is detached while its master is well becomes a cluster of its own, whatever its name") {
  Fleet fleet;
  fleet.add("db2").add("db1", "db2");
  (void)fleet.build();
  fleet.add("db1");
  CHECK(cluster(fleet.build(), "db2").id == "c1");
  (void)fleet.look_again().build();
  die(fleet, "db2");
  const auto topology = fleet.look_again().build();
  CHECK(cluster(topology, "db2").id == "c1");
  CHECK(cluster(topology, "db1").id == "c1/c2");
}

TEST_CASE("A replica that was promoted before its master was found dead gets the id") {
  Fleet fleet;
  fleet.add("db1").add("db2", "db1");
  (void)fleet.build();
  fleet.add("db2");
  CHECK(cluster(fleet.build(), "db1").id == "c1");
  die(fleet, "db1");
  CHECK(cluster(fleet.look_again().build(), "db2").id == "c1");
}

TEST_CASE("The successor of a recovery gets the id while the old master still looks writable") {
  Fleet fleet;
  fleet.add("db1").add("db2", "db1").add("db3", "db1");
  (void)fleet.build();
  fleet.inputs.roles["c1"] = {key("db2"), {key("db1")}};
  CHECK(cluster(fleet.build(), "db1").id == "c1");  // the promotion has not been seen yet
  SECTION("it is seen") {
    fleet.add("db2");
    CHECK(cluster(fleet.build(), "db2").id == "c1");
    CHECK(cluster(fleet.look_again().build(), "db2").id == "c1");
  }
  SECTION("it has restarted, and most members have stayed with the old master") {
    die(fleet, "db1");
    fleet.add("db2");
    fleet["db2"].read_only = true;
    CHECK(cluster(fleet.build(), "db2").id == "c1");
    CHECK(cluster(fleet.look_again().build(), "db2").id == "c1");
  }
  SECTION("it has failed, and an operator has promoted another member") {
    die(fleet, "db1");
    fleet.add("db2");
    (void)fleet.build();
    die(fleet, "db2");
    fleet.add("db3");
    CHECK(cluster(fleet.look_again().build(), "db3").id == "c1");
  }
  SECTION("it has failed, and the old master returns writable") {
    fleet.add("db2");
    (void)fleet.build();
    die(fleet, "db2");
    CHECK(cluster(fleet.look_again().build(), "db2").id == "c1");
  }
}

TEST_CASE("In a planned takeover the id goes to the new master when it becomes writable") {
  Fleet fleet;
  fleet.add("db1").add("db2", "db1").add("db3", "db1");
  (void)fleet.build();
  fleet["db1"].read_only = true;
  fleet.add("db2");
  fleet["db2"].read_only = true;
  CHECK(cluster(fleet.build(), "db1").id == "c1");
  (void)fleet.look_again().build();
  fleet["db2"].read_only = false;
  CHECK(cluster(fleet.look_again().build(), "db2").id == "c1");
  fleet.add("db1", "db2").add("db3", "db2");
  const auto topology = fleet.look_again().build();
  REQUIRE(topology.clusters().size() == 1);
  CHECK(topology.clusters().front().id == "c1");
}

TEST_CASE("A replica that is detached and stays read-only leaves the id to the master, which comes back") {
  Fleet fleet;
  fleet.add("db2").add("db1", "db2");
  (void)fleet.build();
  die(fleet, "db2");
  fleet.add("db1");
  fleet["db1"].read_only = true;
  for (int hour = 0; hour < 3600; ++hour) fleet.look_again();
  CHECK(cluster(fleet.build(), "db2").id == "c1");
  SECTION("and was promoted meanwhile") {
    fleet["db1"].read_only = false;
    CHECK(cluster(fleet.look_again().build(), "db1").id == "c1");
    fleet.check("db2").last_check_valid = true;
    CHECK(cluster(fleet.look_again().build(), "db1").id == "c1");
  }
  SECTION("as it was") {
    fleet.check("db2").last_check_valid = true;
    CHECK(cluster(fleet.look_again().build(), "db2").id == "c1");
    fleet["db1"].read_only = false;
    CHECK(cluster(fleet.look_again().build(), "db2").id == "c1");
  }
}

TEST_CASE("A member that leaves its replication group leaves the alias there") {
  Fleet fleet;
  fleet.inputs.alias_of_name = [](const std::string&) { return "shop"; };
  const auto member = [](const std::string& role) {
    return [role](topology::Instance& instance) {
      instance.group = {.name = "g",
                        .single_primary = true,
                        .member_state = "ONLINE",
                        .member_role = role,
                        .members = {},
                        .primary = key("db2")};
      instance.read_only = role != "PRIMARY";
    };
  };
  fleet.add("db1", "", member("SECONDARY")).add("db2", "", member("PRIMARY")).add("db3", "", member("SECONDARY"));
  CHECK(cluster(fleet.build(), "db2").alias == "shop");
  fleet.add("db1");
  const auto topology = fleet.look_again().build();
  CHECK(cluster(topology, "db2").alias == "shop");
  CHECK(cluster(topology, "db2").id == "c1");
  CHECK(cluster(topology, "db1").alias == "db1:3306");
}

TEST_CASE("A master that only this program cannot reach keeps the id while a replica receives from it") {
  Fleet fleet;
  fleet.add("db1").add("db2", "db1").add("db3", "db1");
  (void)fleet.build();
  fleet.check("db1").last_check_valid = false;
  fleet.add("db2");
  CHECK(cluster(fleet.build(), "db1").id == "c1");
  die(fleet, "db1");
  CHECK(cluster(fleet.look_again().build(), "db2").id == "c1");
}

TEST_CASE("A copy that was split off long ago does not take the place of a master that is down") {
  Fleet fleet;
  fleet.add("db1").add("db2", "db1").add("copy", "db1").add("copy2", "copy").add("copy3", "copy");
  (void)fleet.build();
  fleet.add("copy");
  (void)fleet.build();
  (void)fleet.look_again().build();
  die(fleet, "db1");
  const auto topology = fleet.look_again().build();
  CHECK(cluster(topology, "db1").id == "c1");
  CHECK(cluster(topology, "copy").id == "c1/c2");
  fleet.add("db2");
  CHECK(cluster(fleet.look_again().build(), "db2").id == "c1");
}

TEST_CASE("Masters that have not been checked since a restart keep their ids") {
  Fleet fleet;
  fleet.add("db1").add("db2", "db1").add("db3", "db1");
  (void)fleet.build();
  fleet.add("db2").add("db3", "db2");
  fleet.inputs.aliases["c1"] = "shop";
  CHECK(cluster(fleet.build(), "db1").alias == "shop");
  auto restarted = fleet;
  restarted.check("db1") = {};
  CHECK(cluster(restarted.build(), "db1").id == "c1");
  CHECK(cluster(restarted.build(), "db1").alias == "shop");
  CHECK(cluster(fleet.look_again().build(), "db1").alias == "shop");
}

TEST_CASE("When most instances move into another cluster, those left keep their id") {
  Fleet fleet;
  fleet.add("a1").add("a2", "a1").add("a3", "a1").add("a4", "a1").add("b1");
  for (const auto* name : {"b2", "b3", "b4", "b5", "b6"}) {
    fleet.add(name, "b1");
  }
  (void)fleet.build();
  for (const auto* name : {"a2", "a3", "a4"}) {
    fleet.add(name, "b1");
  }
  const auto topology = fleet.build();
  CHECK(cluster(topology, "a1").id == "c1");
  CHECK(cluster(topology, "a2").id == "c2");
}

TEST_CASE("Merged clusters take the id of the larger part, and split again without sharing one") {
  Fleet fleet;
  fleet.add("a1").add("a2", "a1").add("b1").add("b2", "b1").add("b3", "b1");
  (void)fleet.build();
  fleet.add("a1", "b1");
  CHECK(fleet.build().clusters().front().id == "c2");
  fleet.add("a1");
  const auto topology = fleet.build();
  CHECK(cluster(topology, "b1").id == "c2");
  CHECK(cluster(topology, "a1").id == "c2/c3");
}

TEST_CASE("Without a maker of ids the first name is the id, and never used twice") {
  topology::TopologyInputs inputs;
  Fleet fleet;
  inputs.observations = fleet.add("db1").add("db2", "db1").add("db3", "db1").observations();
  const auto first = topology::Topology::build(inputs);
  CHECK(first.clusters().front().id == "db1:3306");
  inputs.remember(first);
  die(fleet, "db1");
  inputs.observations = fleet.add("db2").add("db3", "db2").observations();
  const auto second = topology::Topology::build(inputs);
  CHECK(cluster(second, "db2").id == "db1:3306");
  CHECK(cluster(second, "db1").id == "db1:3306/db1:3306");
}

TEST_CASE("The alias is set by hand, else said by a master, else by pattern, else remembered, else the name") {
  Fleet fleet;
  fleet.add("db1").add("db2", "db1");
  fleet["db2"].attributes.cluster_alias = "not from a replica";
  const auto alias = [&fleet] { return fleet.build().clusters().front().alias; };
  CHECK(alias() == "db1:3306");
  fleet.inputs.aliases["c1"] = "remembered";
  CHECK(alias() == "remembered");
  fleet.inputs.alias_of_name = [](const std::string& name) { return "pattern of " + name; };
  CHECK(alias() == "pattern of db1:3306");
  fleet["db1"].attributes.cluster_alias = "said";
  CHECK(alias() == "said");
  fleet.inputs.alias_overrides["c1"] = "by hand";
  CHECK(alias() == "by hand");
}

TEST_CASE("A co-master speaks for the cluster when the root says nothing; domains are remembered") {
  Fleet fleet;
  fleet.add("db1", "db2").add("db2", "db1");
  fleet["db2"].read_only = false;
  fleet["db1"].attributes.cluster_alias = "co";
  CHECK(fleet.build().clusters().front().alias == "co");
  CHECK(fleet.build().clusters().front().domain.empty());
  fleet.inputs.domains["c1"] = "remembered.example";
  CHECK(fleet.build().clusters().front().domain == "remembered.example");
  fleet["db2"].attributes.cluster_domain = "db.example";
  CHECK(fleet.build().clusters().front().domain == "db.example");
}

TEST_CASE("An alias belongs to one cluster, the others are called by their names") {
  Fleet fleet;
  fleet.inputs.alias_of_name = [](const std::string&) { return "shop"; };
  fleet.add("a1").add("b1").add("b2", "b1");
  const auto topology = fleet.build();
  CHECK(cluster(topology, "b1").alias == "shop");
  CHECK(cluster(topology, "b1").reason == "it has more replicas (1)");
  CHECK(cluster(topology, "a1").alias == "a1:3306");
  CHECK(cluster(topology, "a1").claimed_alias == "shop");
  CHECK(topology.find_cluster("shop").value() == topology.find_cluster("b1").value());
  CHECK(topology.find_cluster("a1:3306").value() == 0);
  // Others may grow as they like.
  fleet.add("a2", "a1").add("a3", "a1");
  CHECK(cluster(fleet.build(), "b1").alias == "shop");
}

TEST_CASE("The alias of a server does not pass to the source that its first probe reveals") {
  Fleet fleet;
  fleet.inputs.alias_of_name = [](const std::string& name) { return name == "west1:3306" ? "west" : ""; };
  fleet.add_unmeasured("west1").add("west2", "west1");
  CHECK(cluster(fleet.build(), "west2").alias == "west");
  Fleet probed;
  probed.inputs = fleet.inputs;
  probed.add("east1").add("west1", "east1").add("west2", "west1");
  CHECK(cluster(probed.build(), "east1").alias == "east1:3306");
}

TEST_CASE("An alias stays with a cluster that waits for its failover, and leaves one that is gone") {
  Fleet fleet;
  fleet.inputs.alias_of_name = [](const std::string&) { return "shop"; };
  fleet.add("b1").add("b2", "b1");
  CHECK(cluster(fleet.build(), "b1").alias == "shop");
  fleet.add("a1").add("a2", "a1");
  die(fleet, "b1");
  CHECK(cluster(fleet.build(), "b1").alias == "shop");
  fleet.check("b2").last_check_valid = false;
  CHECK(cluster(fleet.look_again().build(), "a1").alias == "shop");
  fleet.check("b1").last_check_valid = fleet.check("b2").last_check_valid = true;
  CHECK(cluster(fleet.look_again().build(), "a1").alias == "shop");
  CHECK(cluster(fleet.build(), "b1").claimed_alias == "shop");
}

TEST_CASE("Without a record, an old master loses the alias to servers that have continued its history") {
  const std::string old_uuid = "00000000-0000-0000-0000-000000000001";
  const std::string continued = old_uuid + ":1-100,00000000-0000-0000-0000-000000000002:1-50";
  Fleet fleet;
  fleet.inputs.alias_of_name = [](const std::string&) { return "shop"; };
  fleet.add("a1");
  fleet["a1"].read_only = true;
  fleet["a1"].executed_gtid_set = old_uuid + ":1-102";
  REQUIRE(cluster(fleet.build(), "a1").alias == "shop");
  fleet.add("b1").add("b2", "b1");
  fleet["b1"].read_only = true;
  fleet["b1"].executed_gtid_set = fleet["b2"].executed_gtid_set = continued;
  std::string holder = "b1";
  SECTION("their master is read-only") {}
  SECTION("their master is down") {
    fleet.check("b1").last_check_valid = false;
  }
  SECTION("they have another history") {
    fleet["b1"].executed_gtid_set = fleet["b2"].executed_gtid_set = "00000000-0000-0000-0000-000000000002:1-500";
    holder = "a1";
  }
  SECTION("it has a replica that is down") {
    fleet.add("a2", "a1").check("a2").last_check_valid = false;
    holder = "a1";
  }
  CHECK(cluster(fleet.build(), holder).alias == "shop");
  CHECK(cluster(fleet.build(), holder).alias == "shop");
}

TEST_CASE("The old master that comes back is a rival, whatever gave the alias") {
  Fleet fleet;
  fleet.add("db1").add("db2", "db1").add("db3", "db1");
  (void)fleet.build();
  SECTION("a person") {
    fleet.inputs.alias_overrides["c1"] = "shop";
  }
  SECTION("a pattern that fits every master") {
    fleet.inputs.alias_of_name = [](const std::string&) { return "shop"; };
  }
  SECTION("a pattern that fits the first master") {
    fleet.inputs.alias_of_name = [](const std::string& name) { return name == "db1:3306" ? "shop" : ""; };
  }
  SECTION("a query") {
    for (const auto* name : {"db1", "db2", "db3"}) fleet[name].attributes.cluster_alias = "shop";
  }
  CHECK(cluster(fleet.build(), "db1").alias == "shop");
  CHECK(rival_masters(fleet.build()).empty());
  die(fleet, "db1");
  fleet.add("db2").add("db3", "db2");
  CHECK(cluster(fleet.look_again().build(), "db2").alias == "shop");
  CHECK(rival_masters(fleet.build()).empty());
  fleet.check("db1").last_check_valid = true;
  const auto topology = fleet.look_again().build();
  CHECK(cluster(topology, "db2").alias == "shop");
  CHECK(rival_masters(topology) ==
        std::vector<topology::RivalMaster>{{"shop", key("db2"), key("db1"), "its cluster had the alias before"}});
}

TEST_CASE("A co-master that becomes writable is a rival of the master") {
  Fleet fleet;
  fleet.add("db2", "db1").add("db1", "db2").add("db3", "db1").add("db4", "db1");
  fleet["db2"].read_only = false;
  CHECK(fleet.build().clusters().front().name == "db2:3306");
  fleet["db1"].read_only = false;
  CHECK(fleet.build().clusters().front().name == "db2:3306");
  CHECK(rival_masters(fleet.build()) ==
        std::vector<topology::RivalMaster>{
            {"db2:3306", key("db2"), key("db1"), "it was the master before and is still writable"}});
  fleet["db2"].read_only = true;
  CHECK(fleet.build().clusters().front().name == "db1:3306");
  fleet["db2"].read_only = false;
  CHECK(fleet.build().clusters().front().name == "db1:3306");
  die(fleet, "db1");
  CHECK(fleet.look_again().build().clusters().front().name == "db2:3306");
}

TEST_CASE("A successor inherits a detected alias until its own result changes") {
  Fleet fleet;
  const auto alias_of = [&fleet](const std::string& name) {
    const auto topology = fleet.look_again().build();
    fleet.inputs.remember_detected_aliases(topology);
    return cluster(topology, name).alias;
  };
  fleet.add("db1").add("db2", "db1").add("db3", "db1");
  for (const auto* name : {"db1", "db2", "db3"}) fleet[name].attributes.cluster_alias = name;
  REQUIRE(alias_of("db1") == "db1");
  die(fleet, "db1");
  fleet["db2"].channels.clear();
  (void)alias_of("db2");  // apart from the others and still read-only
  fleet["db2"].read_only = false;
  Fleet::replicate(fleet["db3"], "db2");
  CHECK(alias_of("db2") == "db1");
  SECTION("after a restart") {
    fleet.inputs.detected_aliases.clear();
    fleet.inputs.inherit_aliases();
  }
  SECTION("after the query has failed once") {
    fleet["db2"].attributes.cluster_alias = "";
    CHECK(alias_of("db2") == "db1");
    fleet["db2"].attributes.cluster_alias = "db2";
  }
  SECTION("with the old master back") {
    fleet.check("db1").last_check_valid = true;
  }
  CHECK(alias_of("db2") == "db1");
  CHECK(alias_of("db2") == "db1");
  fleet["db2"].attributes.cluster_alias = "shop";
  CHECK(alias_of("db2") == "shop");
}

TEST_CASE("A master that was not a member of the cluster brings its own alias") {
  Fleet fleet;
  fleet.add("db2");
  fleet["db2"].attributes.cluster_alias = "alone";
  fleet.inputs.remember_detected_aliases(fleet.build());
  Fleet::replicate(fleet["db2"], "db1");
  Fleet found = fleet;
  fleet.add_unmeasured("db1");
  fleet.inputs.remember_detected_aliases(fleet.build());
  found.inputs = fleet.inputs;
  found.add("db1")["db1"].attributes.cluster_alias = "shop";
  CHECK(cluster(found.build(), "db2").alias == "shop");
}

TEST_CASE("A cluster that was switched back keeps its id and alias before its master is checked") {
  Fleet fleet;
  fleet.add("db1").add("db2", "db1").add("db3", "db1");
  fleet.inputs.alias_overrides[fleet.build().clusters().front().id] = "shop";
  die(fleet, "db1");
  fleet.add("db2").add("db3", "db2");
  REQUIRE(cluster(fleet.build(), "db2").alias == "shop");
  fleet.check("db1") = {};
  fleet.add("db2", "db1");
  if (GENERATE(false, true)) fleet["db3"].channels.clear();
  CHECK(cluster(fleet.build(), "db1").alias == "shop");
}

TEST_CASE("The master's full host name gives an alias to a cluster that has none") {
  Fleet fleet;
  fleet.add("db1").add("db2");
  fleet.inputs.alias_of_name = [](const std::string& name) {
    return name.ends_with(".shop.example:3306") ? "shop" : name == "db2:3306" ? "archive" : "";
  };
  for (const std::string name : {"db1", "db2"}) fleet[name].full_hostname = name + ".shop.example";
  const auto topology = fleet.build();
  CHECK(cluster(topology, "db1").alias == "shop");
  CHECK(cluster(topology, "db2").alias == "archive");
}
