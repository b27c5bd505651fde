// Each rule of the table, and the evidence next to it that must not lead there.
#include "topology/failure_judgement.hpp"

#include <functional>
#include <string>

#include "catch.hpp"

using namespace std::chrono_literals;
using namespace topology;
using Word = ReplicaTestimony::Word;
using Sees = VoterView::Word;

namespace {

ReplicaTestimony replica(Word word, bool tried_again = false) {
  return {{"replica", 3306}, word, tried_again};
}

// Enough to act at once.
FailureEvidence killed() {
  return {.suspected_for = 4ms,
          .connection_ended = true,
          .attempts = {{Contact::refused}, {Contact::refused}},
          .replicas = {replica(Word::lost_newly, true), replica(Word::lost_newly, true)},
          .voters = {},
          .patience = 0ms};
}

// Enough to act after 1.5 s.
FailureEvidence frozen() {
  auto evidence = killed();
  evidence.suspected_for = 1500ms;
  evidence.connection_ended = false;
  evidence.attempts = {{Contact::timed_out}, {Contact::timed_out}};
  return evidence;
}

struct Case {
  std::string name;
  FailureEvidence evidence;
  std::function<void(FailureEvidence&)> change;
  FailureVerdict verdict;
};

void check(const std::vector<Case>& cases) {
  for (auto [name, evidence, change, verdict] : cases) {
    change(evidence);
    const auto judgement = judge_failure(evidence);
    INFO(name << ": " << judgement.reason);
    CHECK(to_string(judgement.verdict) == to_string(verdict));
    CHECK_FALSE(judgement.reason.empty());
    CHECK((judgement.look_again > 0ms) == (judgement.verdict == FailureVerdict::wait));
  }
}

}  // namespace

TEST_CASE("A master is dead when it refuses and every reachable replica has lost it") {
  using enum FailureVerdict;
  check({
      {"all evidence is there", killed(), [](auto&) {}, dead},
      {"one replica is silent", killed(), [](auto& e) { e.replicas[0].word = Word::silent; }, dead},
      {"one replica was without it before", killed(), [](auto& e) { e.replicas[0] = replica(Word::lost_before); },
       dead},
      {"only one new connection was refused", killed(), [](auto& e) { e.attempts.pop_back(); }, wait},
      {"one replica has not answered", killed(), [](auto& e) { e.replicas[0].word = Word::not_asked; }, wait},
      {"one replica has not noticed", killed(), [](auto& e) { e.replicas[0].word = Word::connected; }, wait},
      {"the connection did not end", killed(), [](auto& e) { e.connection_ended = false; }, wait},
      {"one attempt timed out", killed(), [](auto& e) { e.attempts[1].contact = Contact::timed_out; }, wait},
      {"a refusal before an answer does not count", killed(),
       [](auto& e) { e.attempts = {{Contact::refused}, {Contact::answered}, {Contact::refused}}; }, wait},
  });
  auto with_silent = killed();
  with_silent.replicas.push_back({{"frozen", 3306}, Word::silent});
  CHECK(judge_failure(with_silent).silent_replicas == std::vector<InstanceKey>{{"frozen", 3306}});
  CHECK(judge_failure(killed()).reason ==
        "its connection ended, 2 new connections refused, and 2 of 2 reachable replicas lost it");
}

TEST_CASE("A master that answers is alive, whatever the rest says") {
  using enum FailureVerdict;
  for (const unsigned number : {1040U, 1203U, 1129U, 1130U, 1045U, 1044U, 1698U, 3032U, 3159U}) {
    auto evidence = killed();
    evidence.attempts.push_back({Contact::rejected, number, "no"});
    const auto judgement = judge_failure(evidence);
    CHECK(judgement.verdict == cannot_judge);
    CHECK(judgement.reason.find(std::to_string(number)) != std::string::npos);
  }
  check({
      {"it answered", killed(), [](auto& e) { e.attempts.push_back({Contact::answered}); }, alive},
      {"it refused an account and is gone now", killed(),
       [](auto& e) { e.attempts = {{Contact::rejected, 1045}, {Contact::refused}, {Contact::refused}}; }, dead},
  });
}

TEST_CASE("A master that a replica or another node reaches is lost only for us") {
  using enum FailureVerdict;
  const auto later = [](auto& e) { e.suspected_for = 5s; };
  const auto voters = [](Sees one, Sees other) {
    return [=](FailureEvidence& e) { e.voters = {{"a", one}, {"b", other}}; };
  };
  const auto after = [](auto first, auto then) {
    return [=](FailureEvidence& e) {
      first(e);
      then(e);
    };
  };
  check({
      {"a replica receives", killed(), [](auto& e) { e.replicas[1].word = Word::receives; }, only_for_us},
      {"a replica receives, and new connections are being tried", killed(),
       [](auto& e) {
         e.replicas[1].word = Word::receives;
         e.attempts.pop_back();
       },
       wait},
      {"a replica stays connected", killed(), after(later, [](auto& e) { e.replicas[1].word = Word::connected; }),
       only_for_us},
      {"a voter may not have noticed", killed(), voters(Sees::master_lost, Sees::master_answers), wait},
      {"a voter still reaches it", killed(), after(later, voters(Sees::master_lost, Sees::master_answers)),
       only_for_us},
      {"a voter agrees", killed(), voters(Sees::master_lost, Sees::unknown), dead},
      {"no voter knows yet", killed(), voters(Sees::unknown, Sees::unknown), wait},
      {"no voter will ever know", killed(), after(later, voters(Sees::unknown, Sees::unknown)), dead},
  });
}

TEST_CASE("Without a replica that can confirm it nobody is called dead") {
  using enum FailureVerdict;
  check({
      {"it has no replicas", killed(), [](auto& e) { e.replicas.clear(); }, cannot_judge},
      {"all are silent, just now", killed(),
       [](auto& e) { e.replicas = {replica(Word::silent), replica(Word::silent)}; }, wait},
      {"all are silent", frozen(), [](auto& e) { e.replicas = {replica(Word::silent), replica(Word::silent)}; },
       cannot_judge},
      {"all were without it before", killed(), [](auto& e) { e.replicas = {replica(Word::lost_before)}; }, wait},
      {"all were without it before, for long", frozen(),
       [](auto& e) {
         e.suspected_for = 5s;
         e.replicas = {replica(Word::lost_before)};
       },
       cannot_judge},
  });
}

TEST_CASE("Silence takes 1.5 s and a replica's fresh attempt") {
  using enum FailureVerdict;
  check({
      {"both are there", frozen(), [](auto&) {}, dead},
      {"it is too early", frozen(), [](auto& e) { e.suspected_for = 1499ms; }, wait},
      {"no replica has tried", frozen(), [](auto& e) { e.replicas = {replica(Word::lost_newly)}; }, wait},
      {"one that was without it before has tried", frozen(),
       [](auto& e) { e.replicas = {replica(Word::lost_before, true)}; }, dead},
      {"most replicas are silent too", frozen(),
       [](auto& e) { e.replicas = {replica(Word::lost_newly, true), replica(Word::silent), replica(Word::silent)}; },
       cannot_judge},
      {"most replicas are silent, but another node agrees", frozen(),
       [](auto& e) {
         e.replicas = {replica(Word::lost_newly, true), replica(Word::silent), replica(Word::silent)};
         e.voters = {{"a", Sees::master_lost}};
       },
       dead},
  });
}

TEST_CASE("Slow is not dead") {
  using enum FailureVerdict;
  check({
      {"it greets", frozen(), [](auto& e) { e.attempts.push_back({Contact::greeted}); }, cannot_judge},
      {"attempts before a greeting do not count", frozen(),
       [](auto& e) { e.attempts = {{Contact::timed_out}, {Contact::greeted}, {Contact::timed_out}}; }, wait},
      {"a login may still complete", frozen(), [](auto& e) { e.silence_limit = 2s; }, wait},
  });
}

TEST_CASE("A replica whose connection cannot be tested abstains unless it receives") {
  using enum FailureVerdict;
  auto evidence = frozen();
  evidence.replicas[1] = replica(Word::connected);
  evidence.replicas[1].cannot_reconnect = true;
  check({
      {"the other one has lost it", evidence, [](auto&) {}, dead},
      {"it receives", evidence, [](auto& e) { e.replicas[1].word = Word::receives; }, only_for_us},
      {"it has had no time to receive", killed(), [&](auto& e) { e.replicas = evidence.replicas; }, wait},
      {"nobody else has lost it", evidence, [](auto& e) { e.replicas[0] = replica(Word::lost_before); }, wait},
  });
}

TEST_CASE("Where consistency is preferred, a silent master that may still commit is not dead") {
  using enum FailureVerdict;
  auto evidence = frozen();
  evidence.prefer_consistency = AcknowledgementRule{.required = 1};
  evidence.replicas[1] = replica(Word::silent);
  evidence.replicas[0].is_semi_sync = evidence.replicas[1].is_semi_sync = true;
  const auto all_lost = [](auto& e) { e.replicas[1].word = Word::lost_newly; };
  check({
      {"a semi-sync replica is silent too", evidence, [](auto&) {}, cannot_judge},
      {"other nodes agree", evidence, [](auto& e) { e.voters = {{"a", Sees::master_lost}}; }, cannot_judge},
      {"consistency is not preferred", evidence, [](auto& e) { e.prefer_consistency.reset(); }, dead},
      {"the silent replica is asynchronous", evidence, [](auto& e) { e.replicas[1].is_semi_sync = false; }, dead},
      {"it needs two", evidence, [](auto& e) { e.prefer_consistency = {{.required = 2}}; }, dead},
      {"it refuses connections", evidence, [](auto& e) { e.attempts = killed().attempts; }, dead},
      {"all have lost it", evidence, all_lost, dead},
      {"it has a semi-sync client that nobody knows", frozen(),
       [](auto& e) { e.prefer_consistency = {{.required = 1, .unknown_replicas = 1}}; }, cannot_judge},
      {"it waits for nobody", frozen(), [](auto& e) { e.prefer_consistency = AcknowledgementRule{}; }, cannot_judge},
  });
  CHECK(judge_failure(evidence).reason.find("PreferConsistencyClusterFilters") != std::string::npos);
  CHECK(judge_failure(evidence).reason.find("force-master-failover") != std::string::npos);
}

TEST_CASE("A death is proven by refused connections, or by a majority of at least three voters") {
  const auto is_proven_with = [](const std::vector<Sees>& others) {
    auto evidence = frozen();
    for (const auto word : others) evidence.voters.push_back({"node", word});
    return judge_failure(evidence).is_proven;
  };
  CHECK(judge_failure(killed()).is_proven);
  CHECK_FALSE(is_proven_with({}));
  CHECK_FALSE(is_proven_with({Sees::master_lost}));
  CHECK(is_proven_with({Sees::master_lost, Sees::unknown}));
  CHECK_FALSE(is_proven_with({Sees::master_lost, Sees::unknown, Sees::unknown}));
  CHECK_FALSE(is_proven_with({Sees::master_lost, Sees::master_answers}));
}

TEST_CASE("A cluster's patience postpones the verdict to the moment it ends") {
  auto evidence = killed();
  evidence.patience = 3s;
  CHECK(judge_failure(evidence).verdict == FailureVerdict::wait);
  evidence.suspected_for = 2990ms;
  CHECK(judge_failure(evidence).look_again == 10ms);
  evidence.suspected_for = 3s;
  CHECK(judge_failure(evidence).verdict == FailureVerdict::dead);
}

TEST_CASE("The rules can be shown") {
  const auto rules = failure_rules();
  REQUIRE_FALSE(rules.empty());
  CHECK(rules.front().verdict == FailureVerdict::alive);
  CHECK(rules.back().verdict == FailureVerdict::dead);
}

TEST_CASE("No node reaches a master unless a voter does, or a replica has received from it") {
  auto evidence = frozen();
  evidence.suspected_for = 6s;
  evidence.replicas = {replica(Word::connected)};
  const auto is_unreached = [&] { return judge_failure(evidence).is_reached_by_no_node; };
  CHECK(is_unreached());
  evidence.voters.resize(2);
  CHECK_FALSE(is_unreached());  // their views are not known
  evidence.voters[0].word = Sees::master_lost;
  CHECK(is_unreached());
  SECTION("a voter") {
    evidence.voters[1].word = Sees::master_answers;
  }
  SECTION("a replica") {
    evidence.replicas.push_back(replica(Word::receives));
  }
  SECTION("a refused login") {
    evidence.attempts.push_back({Contact::rejected});
  }
  CHECK_FALSE(is_unreached());
}
