// What the next leader reads of the journal that this one has written.
#include "policy/recovery_history.hpp"

#include "catch.hpp"
#include "supervisor/recovery/stored_journal.hpp"

namespace topology::supervisor {
namespace {

using topology::recovery::Step;

RecoveryStep step(std::string name, std::string phase, std::string record = "{}") {
  RecoveryStep step;
  step.name = std::move(name);
  step.phase = std::move(phase);
  step.record = std::move(record);
  return step;
}

}  // namespace

TEST_CASE("Steps become the entries that they were, and remarks do not") {
  const auto journal = journal_of(
      {step("save-evidence", "begins", facts_json({{"db2:3306/session", "17"}})), step("", "done"),
       step("hooks", "ended"), step("promote", "begins", facts_json({{"instance", "db2:3306"}, {"received", "0-1-5"}})),
       step("post-hooks", "begins"), step("freeze", "begins", "no JSON")});
  REQUIRE(journal.size() == 3);
  CHECK(journal[0].step == Step::save_evidence);
  CHECK(journal[0].facts == std::vector<std::pair<std::string, std::string>>{{"db2:3306/session", "17"}});
  CHECK(journal[1].step == Step::promote);
  CHECK(journal[1].instance == topology::InstanceKey{"db2", 3306});
  CHECK(journal[1].facts == std::vector<std::pair<std::string, std::string>>{{"received", "0-1-5"}});
  CHECK(journal[2].step == Step::freeze);
  CHECK(journal[2].facts.empty());
}

TEST_CASE("Texts that are no UTF-8 do not keep a step out of the journal") {
  CHECK(facts_json({{"error", "Acc\xe8s refus\xe9"}}) == R"({"error":"Acc\\xe8s refus\\xe9"})");
}

TEST_CASE("The next leader reads what an operator asked for") {
  const RecoveryOrder takeover{.command = "force-master-takeover",
                               .candidate = topology::InstanceKey{"db2", 3306},
                               .may_live = true,
                               .force = true};
  const RecoveryOrder lite{.command = "recover-lite", .without_hooks = true, .accept_data_loss = true};
  for (const auto& order : {takeover, lite}) {
    CHECK(read_order({step("freeze", "begins"), order_remark({}, order)}) == order);
  }
  CHECK(read_order({step("freeze", "begins")}).is_automatic());
}

}  // namespace topology::supervisor
