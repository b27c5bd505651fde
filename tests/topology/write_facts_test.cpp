// The assessment of a future writer, and which of its facts count on each occasion.
#include "cluster/write_facts.hpp"

#include "catch.hpp"
#include "fleet.hpp"
#include "safety/rules.hpp"

namespace topology::cluster {
namespace {

using safety::Occasion;
using topology_test::Fleet;
using topology_test::key;

template <class... Arguments>
constexpr bool can_assess = requires(Arguments... arguments) { assess_writes(arguments...); };

static_assert(can_assess<Readings, OwnPast, NoOtherMaster>);
static_assert(!can_assess<Readings, OwnPast> && !can_assess<Readings, NoOtherMaster> && !can_assess<Readings>);
static_assert(!std::is_default_constructible_v<WriteFacts> && !std::is_aggregate_v<WriteFacts>);
static_assert(!std::is_constructible_v<Readings, const Topology&, InstanceKey>);
static_assert(!std::is_constructible_v<safety::Vacancy, const recovery::LostMaster&>);

struct Shop : Fleet {
  Shop() {
    add("db1").add("db2", "db1").add("db3", "db1");
    for (const auto* name : {"db1", "db2", "db3"}) (*this)[name].read_only = true;
  }

  std::string veto(Occasion occasion, const std::string& server = "db1") {
    const auto topology = build();
    const Readings readings(topology, key(server), {}, [&](const InstanceKey& each) {
      auto reading = last_probe(topology, each);
      reading.replaced_by = each == key(server) ? successor : std::nullopt;
      return reading;
    });
    return first_veto(may_take_writes(assess_writes(readings, past, last), occasion));
  }

  std::optional<InstanceKey> successor;
  std::variant<UnreachableServer, OwnPast> past = OwnPast();
  LastWriter last = NoOtherMaster();
};

TEST_CASE("A fact that was not read refuses each occasion that needs it") {
  const auto occasion = GENERATE(Occasion::failover, Occasion::second_failover, Occasion::automatic_reopening,
                                 Occasion::reopening, Occasion::continuation, Occasion::handover);
  Shop shop;
  CHECK(shop.veto(occasion).empty());
  shop.past = {};
  shop.last = {};
  CHECK(shop.veto(occasion) == "has not been compared with its cluster");
}

TEST_CASE("A stopped writable replica is a rival, except in the takeover of a writable master") {
  Shop shop;
  shop["db2"].read_only = false;
  shop["db2"].channels.front().io_thread = ThreadState::stopped;
  CHECK(shop.veto(Occasion::takeover).empty());
  CHECK(shop.veto(Occasion::extra_writer).starts_with("db2:3306 takes writes too"));
  CHECK(shop.veto(Occasion::idle_takeover).starts_with("db2:3306 takes writes too"));
  CHECK(shop.veto(Occasion::reopening).starts_with("db2:3306 takes writes too"));
}

TEST_CASE("A successor that does not answer refuses a takeover, but not a failover") {
  Shop shop;
  shop.add("db4");
  shop.successor = key("db4");
  CHECK(shop.veto(Occasion::second_failover).starts_with("db1:3306 is fenced"));
  shop.check("db4").last_check_valid = false;
  CHECK(shop.veto(Occasion::second_failover).empty());
  CHECK(shop.veto(Occasion::takeover).starts_with("db1:3306 is fenced"));
  shop.last = NewerMaster{key("db4"), {key("db2"), key("db3")}};
  CHECK_THAT(shop.veto(Occasion::second_failover), Catch::Matchers::Contains("cannot be compared"));
}

TEST_CASE("A read-only master is not reopened while another server could be meant by its cluster's name") {
  Shop shop;
  CHECK(shop.veto(Occasion::automatic_reopening, "db9") == "it is not known any more");
  shop["db1"].attributes.cluster_alias = "shop";
  CHECK(shop.veto(Occasion::automatic_reopening).empty());
  shop.add("db4");  // an operator has promoted it, and has left the rest behind
  shop["db4"].attributes.cluster_alias = "shop";
  const auto topology = shop.build();
  const bool keeps_alias = topology.cluster_of(topology.node(*topology.find(key("db1")))).claimed_alias.empty();
  CHECK(shop.veto(Occasion::automatic_reopening, keeps_alias ? "db4" : "db1") == "another cluster is called shop");
}

}  // namespace
}  // namespace topology::cluster
