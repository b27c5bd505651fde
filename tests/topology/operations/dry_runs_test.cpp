// Each operation of the table ends as its dry run has, on real servers.
#include "operated_cluster.hpp"
#include "topology/operations/table.hpp"

using namespace test;

namespace {

using topology::operations::Given;
using topology::operations::OperationRow;
using topology::operations::Value;

// Server 0 is the master of 1 and 2, and 3 replicates from 1.
constexpr std::string_view tree = "-001";

Request request_for(OperatedCluster& cluster, const OperationRow& row, std::size_t instance, std::size_t destination) {
  auto asked = cluster.request(row.name, instance);
  if (row.destination == Given::required) {
    asked.destination = cluster.key(destination);
  }
  if (row.value == Given::required) {
    asked.value = row.value_kind == Value::seconds ? "0" : row.value_kind == Value::log ? "latest" : "1000000";
  }
  return asked;
}

// One operation is tried on each server in turn, so the later tries meet what the earlier ones have left.
void compare_with_dry_runs(Positioning positioning, const std::function<void(OperatedCluster&)>& disturb) {
  for (const auto& row : topology::operations::table) {
    if (!row.changes_servers()) {
      continue;
    }
    auto& cluster = arranged(tree, positioning);
    disturb(cluster);
    for (const auto& [instance, destination] : {std::pair{3U, 2U}, {1U, 2U}, {2U, 0U}, {0U, 2U}}) {
      const auto asked = request_for(cluster, row, instance, destination);
      const auto before = cluster.shape();
      const auto dry = cluster.loop.run(topology::operations::dry_run(asked, cluster.snapshot(), cluster.options));
      CHECK(cluster.shape() == before);
      const auto real = cluster.run(asked);
      INFO(row.name << " of server " << instance << " in " << before << "\ndry run " << described(dry) << "real run "
                    << described(real));
      CHECK(to_string(dry.end) == to_string(real.end));
      CHECK(dry.error.refusal == real.error.refusal);
      CHECK(dry.successor == real.successor);
    }
  }
}

#ifdef TEST_WITH_MYSQL
constexpr auto dry_run_tags = "[.][long]";  // its servers take much longer to arrange
#else
constexpr auto dry_run_tags = "";
#endif

}  // namespace

TEST_CASE("Every operation ends as its dry run has", dry_run_tags) {
  compare_with_dry_runs(Positioning::gtid, [](OperatedCluster&) {});
}

TEST_CASE("Every operation ends as its dry run has, also in other states", "[.][long]") {
  compare_with_dry_runs(Positioning::file_position, [](OperatedCluster&) {});
  compare_with_dry_runs(Positioning::gtid, [](OperatedCluster& cluster) { cluster[1].execute("STOP REPLICA"); });
  compare_with_dry_runs(Positioning::gtid,
                        [](OperatedCluster& cluster) { cluster[2].execute("SET GLOBAL read_only = 0"); });
}
