// Which clusters the filters of the configuration take in.
#include "catch.hpp"
#include "settings/recovery_policies.hpp"

namespace {

bool takes_in(const std::vector<std::string>& filters) {
  topology::Cluster cluster;
  cluster.name = "db1.example.com:3306";
  cluster.alias = "shop";
  return orchestrator::cluster_filter(filters)(cluster);
}

}  // namespace

TEST_CASE("A cluster is named by its name, its alias, or patterns for either") {
  for (const auto* const filter :
       {"*", "db1.example.com:3306", "shop", "alias=shop", "alias~=^sh", "example[.]com", "."}) {
    INFO(filter);
    CHECK(takes_in({filter}));
    CHECK(takes_in({"alias=other", filter}));
  }
}

TEST_CASE("What does not fit takes in nothing") {
  CHECK_FALSE(takes_in({}));
  for (const auto* const filter : {"", "sho", "alias=sho", "alias~=^hop", "db2", "alias=", "("}) {
    INFO(filter);
    CHECK_FALSE(takes_in({filter}));
  }
}
