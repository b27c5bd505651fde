// Tests of which masters are published.
#include "leader/published_masters.hpp"

#include <memory>
#include <string>
#include <utility>

#include "../../topology/fleet.hpp"
#include "catch.hpp"
#include "leader/published_keys.hpp"
#include "leader/repair_check.hpp"

using namespace orchestrator;
using topology::Instance;
using topology::InstanceKey;

namespace {

struct Member {
  std::string hostname;
  std::string master;
  enum class Access { writable, read_only } access = Access::writable;
  enum class Check { valid, failed } check = Check::valid;
};

std::string own_alias(const std::string& name) {
  return "alias of " + name;
}

std::string one_alias(const std::string&) {
  return "shop";
}

topology::Topology picture_of(const std::vector<Member>& members,
                              std::string (*alias)(const std::string&) = own_alias) {
  topology::TopologyInputs inputs;
  for (const auto& member : members) {
    Instance instance;
    instance.key = {member.hostname, 3306};
    instance.version = topology::parse_server_version("8.0.36", "");
    instance.read_only = member.access == Member::Access::read_only;
    if (!member.master.empty()) {
      instance.channels.push_back({});
      instance.channels.back().source = {member.master, 3306};
    }
    auto observation = std::make_shared<topology::Observation>();
    observation->key = instance.key;
    observation->instance = std::make_shared<const Instance>(std::move(instance));
    observation->check.last_check_valid = member.check == Member::Check::valid;
    inputs.observations.push_back(std::move(observation));
  }
  inputs.alias_of_name = alias;
  return topology::Topology::build(inputs);
}

using Masters = std::vector<PublishedMaster>;
constexpr auto read_only = Member::Access::read_only;
constexpr auto writable = Member::Access::writable;

}  // namespace

TEST_CASE("the writable master of each cluster is published under its alias") {
  const auto picture = picture_of({{"a1", ""}, {"a2", "a1", read_only}, {"b1", ""}});
  CHECK(masters_to_publish(picture) == Masters{{"alias of a1:3306", {"a1", 3306}}, {"alias of b1:3306", {"b1", 3306}}});
}

TEST_CASE("only the cluster asked for is published") {
  const auto picture = picture_of({{"a1", ""}, {"b1", ""}});
  const auto second = picture.find_cluster("b1:3306");
  REQUIRE(second);
  CHECK(masters_to_publish(picture, *second) == Masters{{"alias of b1:3306", {"b1", 3306}}});
}

TEST_CASE("a master that does not answer, and one that is read-only, are not published") {
  CHECK(masters_to_publish(picture_of({{"a1", "", writable, Member::Check::failed}, {"a2", "a1", read_only}})).empty());
  CHECK(masters_to_publish(picture_of({{"a1", "", read_only}})).empty());
}

TEST_CASE("of two co-masters the writable one is published") {
  const auto picture = picture_of({{"a1", "a2", read_only}, {"a2", "a1", writable}});
  const auto masters = masters_to_publish(picture);
  REQUIRE(masters.size() == 1);
  CHECK(masters[0].key == InstanceKey{"a2", 3306});
}

TEST_CASE("of two clusters with a claim to one alias only the one that has it is published") {
  const auto picture = picture_of({{"a1", ""}, {"b1", ""}, {"b2", "b1", read_only}}, one_alias);
  CHECK(masters_to_publish(picture) == Masters{{"shop", {"b1", 3306}}});
  const auto second_writers = topology::rival_masters(picture);
  REQUIRE(second_writers.size() == 1);
  CHECK(rival_warning(second_writers[0]) ==
        "shop: a1:3306 is writable, too; the master is still b1:3306: it has more replicas (1)");
}

TEST_CASE("a cluster without the alias it claims is published by its name when that is asked for") {
  const auto picture = picture_of({{"a1", ""}, {"b1", ""}, {"b2", "b1", read_only}}, one_alias);
  CHECK(masters_to_publish(picture, *picture.find_cluster("a1:3306")) == Masters{{"a1:3306", {"a1", 3306}}});
  CHECK(masters_to_publish(picture, *picture.find_cluster("shop")) == Masters{{"shop", {"b1", 3306}}});
}

TEST_CASE("a stored value is replaced only by a master that is writable now, and never if it names a rival") {
  topology_test::Fleet fleet;
  fleet.add("db1").add("db2", "db1").add("blog");
  (void)fleet.build();
  StoreRepair repair{{.master = {"shop", "db1", 3306}, .stored = "db2:3306", .has_published_alias = true}};
  auto expected = RepairVerdict::write;
  SECTION("a read-only replica") {}
  SECTION("a writable replica of the master") {
    fleet["db2"].read_only = false;
  }
  SECTION("a promoted replica") {
    fleet.add("db2");
    expected = RepairVerdict::rival;
  }
  SECTION("a promoted replica that is dead") {
    fleet.add("db2").check("db2").last_check_valid = false;
  }
  SECTION("a server without a free connection") {
    fleet.check("db2").last_check_valid = false;
    fleet.check("db2").error_number = 1040;
    expected = RepairVerdict::rival;
  }
  SECTION("another cluster's master") {
    repair.stored = "blog:3306";
  }
  SECTION("any writable server, when the alias was never published") {
    repair.stored = "blog:3306";
    repair.has_published_alias = false;
    expected = RepairVerdict::rival;
  }
  SECTION("the master has become read-only") {
    fleet["db1"].read_only = true;
    expected = RepairVerdict::master_unconfirmed;
  }
  SECTION("the master does not answer") {
    fleet.check("db1").last_check_valid = false;
    expected = RepairVerdict::master_unconfirmed;
  }
  const auto picture = fleet.build();
  const RepairProbes probes{topology_test::node(picture, "db1").observation.get(),
                            topology_test::node(picture, possible_rival(repair).value().hostname).observation.get()};
  CHECK(judge_repair(repair, probes, picture) == expected);
}

namespace {

const KeyPlace place{"etcd", "p/"};

struct Lone {
  std::string hostname;
  std::string id;
  std::string alias{};
};

// Writable servers, each a cluster of its own.
topology::Topology clusters_of(const std::vector<Lone>& servers) {
  topology::TopologyInputs inputs;
  for (const auto& server : servers) {
    const auto alone = picture_of({{server.hostname, ""}});
    inputs.observations.push_back(alone.node(0).observation);
    inputs.cluster_ids[{server.hostname, 3306}] = server.id;
    if (!server.alias.empty()) inputs.alias_overrides[server.id] = server.alias;
  }
  return topology::Topology::build(inputs);
}

// One round of a new leader, which knows only the stored rows. Returns "alias=host " for each key.
std::string publish(PublishedKeys& keys, const topology::Topology& picture) {
  PublishedKeys loaded(place.prefix);
  for (const auto& [name, value] : keys.rows()) REQUIRE(loaded.load(name, value));
  keys = loaded;
  keys.update(picture, masters_to_publish(picture));
  std::string text;
  for (const auto& master : masters_of(keys.keys_in(place, picture), picture)) {
    keys.add(place, master, picture);
    text += master.alias + "=" + master.key.hostname + " ";
  }
  return text;
}

}  // namespace

TEST_CASE("a former key follows its cluster until another cluster has that alias") {
  PublishedKeys keys(place.prefix);
  CHECK(publish(keys, clusters_of({{"a", "x", "old"}})) == "old=a ");
  CHECK(publish(keys, clusters_of({{"b", "x", "new"}})) == "new=b old=b ");
  CHECK(publish(keys, clusters_of({{"b", "x", "new"}, {"c", "y", "old"}})) == "new=b old=c ");
}

TEST_CASE("of two clusters whose keys overlap, the one that had them first keeps them") {
  const auto both = clusters_of({{"a", "x", "shop"}, {"b", "y", "shop/port"}});
  PublishedKeys keys(place.prefix);
  CHECK(publish(keys, clusters_of({{"a", "x", "shop"}})) == "shop=a ");
  CHECK(publish(keys, both) == "shop=a ");
  CHECK(keys.warnings(both).size() == 1);
  CHECK_FALSE(keys.promotion(place, {"shop/port", {"b", 3306}}, both).writes_alias);
  PublishedKeys reversed(place.prefix);
  CHECK(publish(reversed, clusters_of({{"b", "y", "shop/port"}})) == "shop/port=b ");
  CHECK(publish(reversed, both) == "shop/port=b ");
}

TEST_CASE("an old master that returns writable does not get the key with its name until that is retired") {
  PublishedKeys keys(place.prefix);
  CHECK(publish(keys, clusters_of({{"a", "x"}})) == "a:3306=a ");
  const auto split = clusters_of({{"a", "x/1"}, {"b", "x"}});
  CHECK(publish(keys, split) == "b:3306=b a:3306=b ");
  CHECK(keys.warnings(split).size() == 1);
  CHECK_FALSE(keys.promotion(place, {"a:3306", {"a", 3306}}, split).writes_alias);
  CHECK(keys.promotion(place, {"b:3306", {"b", 3306}}, split).former.contains("a:3306"));
  REQUIRE(keys.retire_key("p/a:3306", split));
  CHECK(publish(keys, split) == "a:3306=a b:3306=b ");
}

TEST_CASE("the keys of a forgotten cluster are reported, and follow it again when it is discovered") {
  PublishedKeys keys(place.prefix);
  publish(keys, clusters_of({{"a", "x", "old"}}));
  const auto forgotten = clusters_of({});
  CHECK(publish(keys, forgotten).empty());
  CHECK(keys.warnings(forgotten).size() == 1);
  CHECK(publish(keys, clusters_of({{"a", "y", "new"}})) == "new=a old=a ");
  REQUIRE(keys.retire_key("/p", forgotten));
  CHECK(keys.rows().empty());
  CHECK_FALSE(keys.load("published-key/0", "{"));
}

TEST_CASE("a cluster without an alias gets a limited number of keys, which all follow it") {
  PublishedKeys keys(place.prefix);
  for (std::size_t master = 0; master < PublishedKeys::max_name_keys + 3; ++master) {
    publish(keys, clusters_of({{"db" + std::to_string(master), "x"}}));
  }
  const auto picture = clusters_of({{"last", "x"}});
  CHECK_THAT(publish(keys, picture), Catch::Matchers::StartsWith("db0:3306=last "));
  CHECK(keys.rows().size() == PublishedKeys::max_name_keys);
  CHECK(keys.warnings(picture).size() == 1);
}
