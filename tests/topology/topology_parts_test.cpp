// A topology in which only the changed clusters are built again equals one that is built as a whole.
#include <algorithm>
#include <random>
#include <string>
#include <tuple>
#include <vector>

#include "catch.hpp"
#include "fleet.hpp"

namespace {

using topology::NodeIndex;
using topology::Topology;
using topology::TopologyInputs;
using topology_test::Fleet;
using topology_test::key;

constexpr std::size_t cluster_count = 6;
constexpr std::size_t cluster_size = 3;

std::string server(std::size_t cluster, std::size_t number) {
  return "h" + std::to_string(number) + "-" + std::to_string(cluster);
}

auto fields_of(const topology::Node& node) {
  return std::tie(node.key(), node.master, node.extra_masters, node.group_primary, node.replicas,
                  node.group_secondaries, node.same_server, node.cluster, node.depth, node.is_co_master, node.in_cycle,
                  node.is_detached, node.errant_gtid_set, node.extra_replicas, node.gtid_suspicion.gtid_set,
                  node.former_source, node.observation->check.last_check_valid);
}

auto fields_of(const topology::Cluster& cluster) {
  return std::tuple(cluster.id, cluster.name, cluster.alias, cluster.domain, cluster.root, cluster.members,
                    cluster.claimed_alias, cluster.reason, cluster.split_at != topology::SystemTime(),
                    cluster.is_guest);
}

bool are_equal(const Topology& left, const Topology& right) {
  const auto fields = [](const auto& each) { return fields_of(each); };
  return std::ranges::equal(left.nodes(), right.nodes(), {}, fields, fields) &&
         std::ranges::equal(left.clusters(), right.clusters(), {}, fields, fields);
}

class ChangingFleet {
 public:
  explicit ChangingFleet(std::uint64_t seed) : random_(seed) {
    for (std::size_t cluster = 0; cluster < cluster_count; ++cluster) {
      for (std::size_t number = 0; number < cluster_size; ++number) {
        fleet_.add(server(cluster, number), number == 0 ? "" : server(cluster, 0));
      }
      fleet_[server(cluster, 0)].attributes.cluster_alias = "alias" + std::to_string(cluster);
    }
    fleet_.inputs.are_roles_complete = true;
    settle();
  }

  // Returns whether the part could be replaced.
  bool change_and_compare() {
    const auto changed = change_a_server();
    std::vector<NodeIndex> nodes;
    std::ranges::transform(changed, std::back_inserter(nodes), [&](const auto& each) { return *now_.find(each); });
    const auto related = now_.related_nodes(nodes);

    auto whole_inputs = fleet_.inputs;
    whole_inputs.observations = fleet_.observations();
    whole_inputs.new_cluster_id = [id = "new" + std::to_string(++changes_)] { return id; };
    auto inputs = whole_inputs;
    std::erase_if(inputs.observations,
                  [&](const auto& each) { return !std::ranges::contains(related, *now_.find(each->key)); });
    const auto part = Topology::build(inputs);
    const auto patched = now_.with_part(part, inputs);
    if (patched) {
      const auto whole = Topology::build(whole_inputs);
      REQUIRE(are_equal(*patched, whole));
      inputs.remember_part(now_, part);
      whole_inputs.remember(whole);
      REQUIRE(inputs.masters == whole_inputs.masters);
      REQUIRE(inputs.cluster_ids == whole_inputs.cluster_ids);
      REQUIRE(inputs.aliases == whole_inputs.aliases);
      REQUIRE(inputs.splits.size() == whole_inputs.splits.size());
      REQUIRE(inputs.errant_gtids.size() == whole_inputs.errant_gtids.size());
    }
    settle();
    return patched.has_value();
  }

 private:
  std::size_t pick(std::size_t count) { return std::uniform_int_distribution<std::size_t>(0, count - 1)(random_); }

  // What is remembered of one topology can change the next, also without a new observation.
  void settle() {
    for (int builds = 0; builds < 4; ++builds) {
      now_ = fleet_.build();
    }
  }

  // Returns the servers that discovery would note as changed.
  std::vector<topology::InstanceKey> change_a_server() {
    const auto cluster = pick(cluster_count);
    const auto name = server(cluster, pick(cluster_size));
    const auto other = server(pick(5) == 0 ? pick(cluster_count) : cluster, pick(cluster_size));
    auto& instance = fleet_[name];
    std::vector changed{key(name)};
    switch (pick(12)) {
      case 0:
        instance.channels.clear();
        instance.read_only = false;
        break;
      case 1:
        Fleet::replicate(instance, other);
        break;
      case 2:
        Fleet::replicate(instance, "//" + other);
        break;
      case 3:
        instance.channels.emplace_back().name = "second";
        instance.channels.back().source = key(other);
        break;
      case 4:
        instance.read_only = !instance.read_only;
        break;
      case 5:
        instance.attributes.cluster_alias = "alias" + std::to_string(pick(cluster_count + 2));
        break;
      case 6:
        instance.server_uuid = "uuid-" + other;
        break;
      case 7:
        instance.replicas = {key(other)};
        break;
      case 8:
        instance.outside_channels.resize(instance.outside_channels.empty() ? 1 : 0);
        break;
      case 9:
        for (auto& each : now_.cluster_of(topology_test::node(now_, name)).members) {
          fleet_[now_.node(each).key().hostname].executed_gtid_set = "00000000-0000-0000-0000-000000000001:1-5";
        }
        instance.executed_gtid_set += ":7";
        break;
      case 10:
        changed.append_range(record_roles(name, other));
        break;
      default:
        fleet_.check(name).last_check_valid = !fleet_.check(name).last_check_valid;
    }
    return changed;
  }

  std::vector<topology::InstanceKey> record_roles(const std::string& old_master, const std::string& writer) {
    auto& roles = fleet_.inputs.roles[topology_test::cluster(now_, old_master).id];
    auto concerned = roles.old_masters;
    concerned.push_back(roles.writer.is_valid() ? roles.writer : key(writer));
    concerned.push_back(key(writer));
    roles = {.writer = key(writer), .old_masters = {key(old_master)}};
    return concerned;
  }

  std::mt19937_64 random_;
  Fleet fleet_;
  Topology now_;
  int changes_ = 0;
};

}  // namespace

TEST_CASE("A topology with a replaced part equals the one that is built as a whole") {
  int replaced = 0;
  int refused = 0;
  for (std::uint64_t seed = 0; seed < 150; ++seed) {
    ChangingFleet fleet(seed);
    for (int change = 0; change < 20; ++change) {
      CAPTURE(seed, change);
      ++(fleet.change_and_compare() ? replaced : refused);
    }
  }
  CHECK(replaced > refused);
  CHECK(refused > 100);
}
