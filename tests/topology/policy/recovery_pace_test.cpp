// How soon the next automatic recovery may begin.
#include "policy/recovery_pace.hpp"

#include "catch.hpp"

namespace topology::supervisor {
namespace {

using namespace std::chrono_literals;

const RecoveryPace::Clock::time_point start{1h};

}  // namespace

TEST_CASE("A cluster rests after each failed recovery, twice as long as before, and not after a successful one") {
  RecoveryPace pace;
  CHECK_FALSE(pace.is_resting("shop", start));
  pace.failed("shop", start);
  CHECK(pace.is_resting("shop", start + 9s));
  CHECK_FALSE(pace.is_resting("shop", start + 10s));
  CHECK_FALSE(pace.is_resting("web", start));
  pace.failed("shop", start + 10s);
  CHECK(pace.is_resting("shop", start + 29s));
  for (int attempt = 0; attempt < 20; ++attempt) pace.failed("shop", start);
  CHECK(pace.is_resting("shop", start + 599s));
  CHECK_FALSE(pace.is_resting("shop", start + 600s));
  pace.reset("shop");
  CHECK_FALSE(pace.is_resting("shop", start));
}

TEST_CASE("One that was begun on an old picture is begun anew a second later") {
  RecoveryPace pace;
  pace.outdated("shop", start);
  CHECK(pace.is_resting("shop", start + 999ms));
  CHECK_FALSE(pace.is_resting("shop", start + 1s));
}

TEST_CASE("Only so many recoveries begin within the period, and the others wait with the reason") {
  RecoveryPace pace;
  pace.limit(2, 60s);
  pace.begun(start);
  CHECK(pace.reason_to_wait(start + 1s).empty());
  pace.begun(start + 10s);
  CHECK(pace.reason_to_wait(start + 59s) ==
        "2 recoveries have begun within 60 s, and no more may (MaxAutomaticRecoveries)");
  CHECK(pace.reason_to_wait(start + 60s).empty());
  pace.limit(0, 60s);
  CHECK(pace.reason_to_wait(start + 11s).empty());
}

TEST_CASE("Proven failures neither count nor wait, unless a limit is set") {
  using Evidence = RecoveryPace::Evidence;
  RecoveryPace pace;
  pace.limit(std::nullopt, 60s);
  for (int count = 0; count < 50; ++count) pace.begun(start, Evidence::proof);
  for (int count = 0; count < 19; ++count) pace.begun(start, Evidence::timeouts);
  CHECK(pace.reason_to_wait(start, Evidence::timeouts).empty());
  pace.begun(start, Evidence::timeouts);
  CHECK_FALSE(pace.reason_to_wait(start, Evidence::timeouts).empty());
  CHECK(pace.reason_to_wait(start, Evidence::proof).empty());
  pace.limit(21, 60s);
  pace.begun(start, Evidence::proof);
  CHECK_FALSE(pace.reason_to_wait(start, Evidence::proof).empty());
}

TEST_CASE("An attempt that has ended the clients' sessions is not repeated for an hour") {
  RecoveryPace pace;
  pace.disturbed_clients("a", start);
  CHECK(pace.is_resting("a", start + 59min));
  CHECK_FALSE(pace.is_resting("a", start + 60min));
}

}  // namespace topology::supervisor
