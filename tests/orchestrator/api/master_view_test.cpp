// What one node answers is what the other one reads.
#include "api/legacy/master_view.hpp"

#include <variant>

#include "catch.hpp"

namespace orchestrator::api {
namespace {

using Word = topology::VoterView::Word;

}  // namespace

TEST_CASE("another node's view of a master arrives as it was given, whatever the master's address is") {
  const auto master = GENERATE(topology::InstanceKey{"db1.example.com", 3306}, topology::InstanceKey{"fd00::1", 3307});
  for (const auto word : {Word::master_answers, Word::master_lost, Word::unknown}) {
    topology::InstanceKey asked;
    http::Router router;
    add_master_view_route(router, "/prefix", [&](const topology::InstanceKey& key) {
      asked = key;
      return word;
    });
    const auto found = router.find("/prefix" + master_view_target(master));
    REQUIRE(found);
    http::RequestContext context;
    context.parameters = found->parameters;
    const auto response = std::get<http::SyncHandler>(found->route->handler)(context);
    CHECK(asked == master);
    CHECK(parse_master_view(response.body) == word);
  }
}

}  // namespace orchestrator::api
